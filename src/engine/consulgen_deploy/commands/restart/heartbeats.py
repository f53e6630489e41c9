"""Waits for the first heartbeats after a reboot.

An agent that is back within a check's TTL restores the last heartbeat. So the health gate would pass, although the
application hasn't started.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...consul.api import call
from ...model.contract import Host
from ...model.errors import DeployError, list_names
from ...model.options import FAILING_CHECKS
from ...policy.facts import Facts
from ...run.connections import Connections
from ...run.run import Run
from .resume import find_progress, read_heartbeats

LONGEST_TTL_TIMEOUTS = 5  # A TTL of more than this many times the timeout is too long to wait for.


def require_new_heartbeats(run: Run, agents: Sequence[Host]) -> None:
    """Waits until each TTL check that was healthy has had a heartbeat since the boot. Raises DeployError."""
    if FAILING_CHECKS in run.options.accept:
        return
    now = run.connections.clock.read_unix_time()
    longest_ttl = LONGEST_TTL_TIMEOUTS * run.options.timeout
    awaited: dict[Host, dict[str, int]] = {}
    for host in agents:
        for check_id, ttl in find_healthy_ttl_checks(run.facts, host, now).items():
            if ttl <= longest_ttl:
                awaited.setdefault(host, {})[check_id] = ttl
            else:
                run.result.notes.append(
                    f"The health check {check_id} on {host.name} wasn't checked after the reboot, because its TTL is "
                    f"over {longest_ttl} s."
                )
    if not awaited:
        return

    def read_obstacle(host: Host) -> str:
        silent = read_silent_checks(run.connections, host, list(awaited[host]))
        return f"{host.name} has had no heartbeat for {list_names(silent)} since its boot" if silent else ""

    # An application gets the timeout to start, and then one TTL for its first heartbeat.
    seconds = run.options.timeout + max(ttl for checks in awaited.values() for ttl in checks.values())
    failures = run.connections.poll_hosts(list(awaited), read_obstacle, seconds)
    if failures:
        advice = f"Start the application. To go on without it, add {run.options.format_accept(FAILING_CHECKS)}."
        raise DeployError(*failures.values(), advice)


def find_healthy_ttl_checks(facts: Facts, host: Host, now: float) -> dict[str, int]:
    """Returns the TTL in seconds of each check that was healthy before the host's reboot, by the check's ID."""
    restart = find_progress(facts, host, now)
    attempt = facts.state.find_attempt(host)
    if restart is None or attempt is None:
        return {}
    return {check_id: ttl for check_id, ttl in restart.ttl_checks.items() if f"check:{check_id}" in attempt.healthy}


def read_silent_checks(connections: Connections, host: Host, check_ids: Sequence[str]) -> list[str]:
    """Returns the checks that still exist, and have had no heartbeat since the agent's start. Raises DeployError.

    An application that deregisters at the shutdown can come back with another ID. The gate counts its instances.
    """
    renewed = {heartbeat.check_id for heartbeat in read_heartbeats(connections, host) if heartbeat.is_new}
    [checks] = connections.apis[host.datacenter].read(call("GET", "health/node/{}", host.node, fields=("CheckID",)))
    existing = {check["CheckID"] for check in checks or []}
    return [check_id for check_id in check_ids if check_id in existing and check_id not in renewed]
