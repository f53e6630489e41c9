"""Restarts or reboots one group of hosts.

It drains them, runs the operator's hooks, and waits until they are healthy again.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...hosts.relay_client import LockLost
from ...hosts.report import Action, Report
from ...model.answer import Answer
from ...model.contract import Host, group_by_datacenter, name_hosts
from ...model.errors import DeployError
from ...model.options import NO_MAINTENANCE
from ...phases.health.outages import await_spare_instances
from ...phases.hosts.host_changes import await_gates
from ...phases.hosts.installing import read_log_error, read_report, run_without_files
from ...phases.hosts.rollback import GATE_RISKS
from ...phases.servers.replicas import repair_replicas
from ...phases.servers.stopping import prepare_stop, shorten_replay
from ...phases.state.attempts import record_attempts, record_success
from ...run.connections import require_all
from ...run.run import Run
from .drain import drain
from .heartbeats import require_new_heartbeats
from .maintenance import end_maintenance, start_maintenance
from .order import group_servers, has_outage, list_one_host_per_machine
from .resume import read_has_rebooted, record_progress

BOOT_TIMEOUTS = 5  # A machine gets this many times the timeout to boot.


def restart_hosts(run: Run, hosts: Sequence[Host]) -> None:
    """Restarts one group of hosts in maintenance mode, and waits until they are healthy. Raises DeployError."""
    agents = [host for host in hosts if host.is_agent]

    # An interrupted run can have rebooted some of the hosts already, or left them stopped.
    stopping = [host for host in hosts if not read_has_rebooted(run.connections, host)]
    stopped = [host for host in hosts if run.observed.reports[host.key].action is Action.START]
    require_all(run_subcommand(run, stopped, "start"))
    await_agents(run, stopped)
    running = {host.key: replace(run.observed.reports[host.key], action=Action.NONE) for host in stopped}
    run.observe(run.observed.with_reports(running))

    prepare_hosts_to_stop(run, stopping)
    await_spare_instances(run.connections, agents, restarting=agents)
    for datacenter, datacenter_agents in group_by_datacenter(agents).items():
        record_attempts(run, datacenter, datacenter_agents)
    run_hook(run, stopping, "--handover", run.options.handover)
    record_progress(run, stopping)

    try:
        in_maintenance = start_maintenance(run, agents)
        if stopping:
            stop_and_start(run, stopping)
        run_hook(run, hosts, "--after", run.options.after)
        require_new_heartbeats(run, agents)
        require_healthy(run, agents)
        for datacenter, servers in group_servers(run.facts, hosts).items():
            repair_replicas(run, datacenter, servers)
        end_maintenance(run, in_maintenance)
    except LockLost:
        raise
    except DeployError as error:
        names = name_hosts(hosts)
        text = f"{names} may still be in maintenance mode. Fix the cause, and run the same command again to go on."
        raise DeployError(*error.problems, text) from None

    for host in hosts:
        record_success(run, host)
        run.progress.changed.add(host.key)
    record_progress(run, hosts, is_done=True)


def require_healthy(run: Run, agents: Sequence[Host]) -> None:
    """Waits for the health gates of the restarted agents. Raises DeployError."""
    failures = await_gates(
        run, {host: replace(run.observed.reports[host.key], action=Action.RESTART) for host in agents}
    )
    if failures:
        risks = {GATE_RISKS[failure.kind] for failure in failures.values() if failure.kind in GATE_RISKS}
        advice = [f"To go on anyway, add {run.options.format_accept(risk)}." for risk in sorted(risks)]
        raise DeployError(*failures.values(), *advice)


def prepare_hosts_to_stop(run: Run, hosts: Sequence[Host]) -> None:
    """Sends further requests to other agents, and waits until the servers among these hosts may stop."""
    for host in hosts:
        if host.key in run.observed.inspections:
            run.connections.apis[host.datacenter].avoid(run.connections.relays[host.key])
    for servers in group_servers(run.facts, hosts).values():
        if len(servers) == 1 or not has_outage(run.contract, servers):
            # Otherwise, the operator has accepted the outage.
            prepare_stop(run, servers)


def stop_and_start(run: Run, hosts: Sequence[Host]) -> None:
    options = run.options
    drain(run, [host for host in hosts if host.is_agent])
    run_hook(run, hosts, "--before", options.before)
    record_progress(run, hosts, boots=options.reboot)
    run.verify_lock()
    for host in hosts:
        shorten_replay(run, host)
    prepare_hosts_to_stop(run, hosts)  # Check again, because the drain and the hook can have taken minutes.
    if options.reboot:
        reboot(run, hosts)
    else:
        run.operator.show_wait("restarting")
        require_all(run_subcommand(run, hosts, "restart"))
    await_agents(run, hosts)


def reboot(run: Run, hosts: Sequence[Host]) -> None:
    machines = list_one_host_per_machine(hosts)
    seconds = BOOT_TIMEOUTS * run.options.timeout
    run.operator.show_wait(f"rebooting, which may take up to {seconds} s")
    # One host of each machine runs the reboot. The other hosts of that machine prepare for it first.
    require_all(run_subcommand(run, [host for host in hosts if host not in machines], "halt"))
    # An error is no failure here, because the shutdown can end the command.
    for host, report in run_subcommand(run, machines, "reboot").items():
        if not isinstance(report, DeployError) and report.problems:
            raise DeployError(f"{host.name}: {report.problems[0]}")

    def read_obstacle(host: Host) -> str:
        return "" if read_has_rebooted(run.connections, host) else f"{host.name} hasn't rebooted"

    failures = run.connections.poll_hosts(machines, read_obstacle, seconds)
    if failures:
        raise DeployError(f"{name_hosts(failures)} didn't come back within {seconds} s.", *failures.values())


def await_agents(run: Run, hosts: Sequence[Host]) -> None:
    """Waits until each agent itself confirms that it runs, and reaches the servers.

    Gossip and the catalog can still have what was true before the restart. Raises DeployError.
    """

    def read_obstacle(host: Host) -> str:
        if read_report(run.connections, host, []).action is Action.START:
            return f"{host.name} hasn't started. {read_log_error(run.connections, host).rstrip('.')}"
        answer = run_without_files(run.connections, host, ["ping"]).reaches_servers if host.is_agent else Answer.YES
        if answer is Answer.NO or (answer is Answer.UNKNOWN and NO_MAINTENANCE not in run.options.accept):
            return f"{host.name} hasn't confirmed that it can reach the servers"
        return ""

    failures = run.connections.poll_hosts(hosts, read_obstacle)
    if failures:
        raise DeployError(*failures.values())


def run_subcommand(run: Run, hosts: Sequence[Host], name: str) -> dict[Host, Report | DeployError]:
    return run.connections.for_each(
        hosts, lambda host: run_without_files(run.connections, host, [name]), counted_as="done"
    )


def run_hook(run: Run, hosts: Sequence[Host], option: str, command: str) -> None:
    """Runs the user's command once on each machine. Raises DeployError."""

    def run_on_machine(host: Host) -> None:
        result = run.connections.machine_of(host).run_command(command)
        if result.exit_code != 0:
            raise DeployError(f"{host.name}: the {option} command failed: {result.describe_failure()}")

    if command:
        run.operator.show_wait(f"running the {option} command")
        require_all(run.connections.for_each(list_one_host_per_machine(hosts), run_on_machine, counted_as="done"))
        run.operator.show_wait(f"the {option} command succeeded")
