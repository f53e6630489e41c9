"""Saves how far `restart` has got with each host, so that the same command can go on after an interruption.

`now` is always a Unix time.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...hosts.registrations import Heartbeat
from ...model.contract import Host, fingerprint
from ...model.errors import DeployError
from ...model.state import Restart, identify
from ...phases.hosts.installing import run_without_files
from ...policy.facts import Facts
from ...policy.selection import create_selection
from ...run.connections import Connections
from ...run.run import Run

RESUME_SECONDS = 24 * 3600  # A run repeats an older restart, because the host may have got a newer kernel since.


def compute_job_fingerprint(facts: Facts) -> str:
    """Returns a fingerprint of the options. A run only resumes an interrupted run with the same options."""
    options = facts.options
    return fingerprint([options.reboot, options.only_if, options.handover, options.before, options.after])


def find_progress(facts: Facts, host: Host, now: float) -> Restart | None:
    """Returns how far a recent, interrupted run with the same options has got with the host.

    None without such a run.
    """
    restart = facts.state[host.datacenter].restarts.get(identify(host))
    is_recent = restart and now - restart.time < RESUME_SECONDS
    return restart if restart and is_recent and restart.job == compute_job_fingerprint(facts) else None


def list_already_restarted(facts: Facts, hosts: Sequence[Host], now: float) -> list[Host]:
    """Returns the hosts that an interrupted run has finished. With --only-if, it ignores the saved progress."""
    if facts.options.only_if:
        return []
    return [host for host in hosts if (restart := find_progress(facts, host, now)) and restart.is_done]


def read_has_rebooted(connections: Connections, host: Host) -> bool:
    """Whether the host's machine has booted since a run was about to reboot it."""
    restart = find_progress(connections.facts, host, connections.clock.read_unix_time())
    return bool(restart and restart.boot_id and restart.boot_id != read_boot_id(connections, host))


def read_boot_id(connections: Connections, host: Host) -> str:
    """Returns the ID that Linux makes up at each boot. Raises DeployError."""
    result = connections.machine_of(host).run_command("cat /proc/sys/kernel/random/boot_id")
    if result.exit_code != 0:
        raise DeployError(f"{host.name} can't read its boot ID: {result.describe_failure()}")
    return result.output.split()[-1]


def read_heartbeats(connections: Connections, host: Host) -> Sequence[Heartbeat]:
    """Returns the last heartbeat of each TTL check. Raises DeployError."""
    return run_without_files(connections, host, ["heartbeats"]).heartbeats if host.is_agent else []


def record_progress(run: Run, hosts: Sequence[Host], is_done: bool = False, boots: bool = False) -> None:
    """Saves that the hosts' restart has begun, or is done. With `boots`, it also saves what the boot will change."""
    now = int(run.connections.clock.read_unix_time())
    for host in hosts:
        restart = Restart(now, compute_job_fingerprint(run.facts), "", is_done)
        if boots:
            ttl_checks = {heartbeat.check_id: heartbeat.ttl for heartbeat in read_heartbeats(run.connections, host)}
            restart = replace(restart, boot_id=read_boot_id(run.connections, host), ttl_checks=ttl_checks)
        run.state[host.datacenter].restarts[identify(host)] = restart
    run.save_state()


def forget_finished_restarts(run: Run) -> None:
    """Deletes the progress of all hosts that the options select, so that the next run restarts them again."""
    for host in create_selection(run.contract, run.options, run.machine_names, run.ansible_limit).hosts:
        restarts = run.state[host.datacenter].restarts
        if identify(host) in restarts and restarts[identify(host)].is_done:
            del restarts[identify(host)]
