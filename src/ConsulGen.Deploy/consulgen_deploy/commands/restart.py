"""The command `restart`. It installs nothing, and has the order and the gates of a deployment that restarts all hosts.

The deployment state records each host before its maintenance starts, and again when that has ended.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from functools import partial

from ..consul.raft import compute_quorum, read_peers
from ..hosts.installer import Action, Report
from ..hosts.relay_client import LockLost
from ..model.answer import Answer
from ..model.contract import Host, fingerprint, group_by_datacenter, name_hosts
from ..model.errors import DeployError, TimedOut, count, list_names
from ..model.options import NO_MAINTENANCE, OUTAGE
from ..model.state import Restart, identify
from ..output.preview import ask_operator
from ..phases.apps import describe_handovers, find_leaders
from ..phases.clients import create_batches
from ..phases.compare import report_unreachable
from ..phases.federation import ask_federation
from ..phases.host_changes import (
    GATE_RISKS,
    await_gates,
    keep_services_up,
    record_attempts,
    record_success,
    require_all,
)
from ..phases.installing import check_host, describe_log, run_without_files
from ..phases.instances import describe_only_instances
from ..phases.maintenance import drain, end_maintenance, start_maintenance
from ..phases.replicas import repair_replicas
from ..phases.servers import find_rank
from ..phases.sessions import describe_ending_sessions
from ..phases.snapshots import decide_snapshot
from ..phases.step import Phase, Step, list_titles
from ..phases.stopping import prepare_stop, shorten_replay
from ..phases.survey import ELECTION_SECONDS
from ..policy.differences import describe_gaps
from ..policy.facts import Facts
from ..policy.federation import find_unsafe_election
from ..policy.host_actions import compute_hash, describe_interrupted, list_interrupted
from ..policy.voters import describe_missing_voters, list_voting_servers
from ..run.deployment import Deployment

RESUME_SECONDS = 24 * 3600  # An older restart doesn't count, because there can be a newer kernel since.
BOOT_TIMEOUTS = 5  # A machine gets this many times the timeout to boot.


def identify_job(deployment: Deployment) -> str:
    """Returns a fingerprint of what the run does to each host."""
    options = deployment.options
    return fingerprint([options.reboot, options.only_if, options.handover, options.before, options.after])


def find_progress(deployment: Deployment, host: Host) -> Restart | None:
    """Returns what a recent run of the same job has done, if it hasn't finished."""
    restart = deployment.state[host.datacenter].restarts.get(identify(host))
    is_recent = restart and deployment.clock.read_unix_time() - restart.time < RESUME_SECONDS
    return restart if restart and is_recent and restart.job == identify_job(deployment) else None


def list_machines(hosts: list[Host]) -> list[Host]:
    """Returns one host of each machine."""
    return list({host.machine: host for host in hosts}.values())


def select_hosts(deployment: Deployment) -> None:
    """Narrows the scope. A host that an earlier run has left in maintenance stays in it."""
    options = deployment.options
    hosts = [host for host in deployment.scope if host.is_agent or options.reboot]
    omitted = {host.machine for host in deployment.contract.all_hosts if host.datacenter in deployment.omitted}
    shared = [host for host in hosts if options.reboot and host.machine in omitted]
    if shared:
        raise DeployError(f"A reboot of {name_hosts(shared)} would also stop an agent of another datacenter.")
    if not hosts:
        raise DeployError(*describe_pools(deployment), "No agent is selected that ConsulGen can restart.")
    done = [host for host in hosts if (restart := find_progress(deployment, host)) and restart.is_done]
    if options.only_if:  # The condition knows better.
        done = []
    left = [host for host in hosts if host not in done]
    if options.reboot:
        machines = {host.machine for host in left}
        left = [host for host in hosts if host.machine in machines]
    if len(left) < len(hosts):
        deployment.result.notes.append(f"An interrupted run has already restarted {name_hosts(done)}.")
    machines = select_machines(deployment, left) | {host.machine for host in list_interrupted(deployment)}
    deployment.scope = [host for host in left if host.machine in machines]


def select_machines(deployment: Deployment, hosts: list[Host]) -> set[str]:
    """Returns the machines on which the condition holds. Raises DeployError."""
    condition, machines = deployment.options.only_if, set()
    if not condition:
        return {host.machine for host in hosts}
    outcomes = deployment.for_each(
        list_machines(hosts), lambda host: deployment.machine_of(host).run_command(condition)
    )
    for host, outcome in outcomes.items():
        if isinstance(outcome, DeployError):
            report_unreachable(deployment, host, outcome)
        elif outcome.exit_code not in (0, 1):
            failure = outcome.describe_failure()
            raise DeployError(f"{host.name} can't run the condition, which must exit with 0 or 1: {failure}")
        elif outcome.exit_code == 0:
            machines.add(host.machine)
    return machines


def describe_pools(facts: Facts) -> list[str]:
    return [
        f"The pool {pool.key} can't be restarted. Replace its machines{', one at a time' if pool.size else ''}."
        for pool in facts.contract.pools
        if not facts.is_limited
    ]


def refuse(deployment: Deployment) -> None:
    interrupted = list_interrupted(deployment)
    problems = [text for name in deployment.datacenters for text in find_down_servers(deployment, name, interrupted)]
    problems += [
        f"{host.name} hasn't come back from the last run. Bring it back, or remove it from the inventory."
        for host in interrupted
        if host in deployment.scope and host.key not in deployment.reports
    ]
    problems += [
        f"{describe_gaps(server, names)}. A snapshot would make that permanent. Run `consulgen apply` first."
        for server, names in deployment.missing_data.items()
    ]
    different = [host.name for host in deployment.hosts if differs(deployment, host, host in interrupted)]
    if different:
        problems.append(
            f"These hosts are stopped, or differ from the inventory: {list_names(different)}. A restart could load "
            "files that no run has tested. Run `consulgen apply` first."
        )
    if problems:
        raise DeployError(*problems)
    for host in deployment.hosts:  # The order and the gates go by the reports.
        if deployment.reports[host.key].action is not Action.START:
            deployment.reports[host.key].action = Action.RESTART
    for cluster in deployment.clusters:
        ask_federation(deployment, cluster)
    problems += [text for name in deployment.datacenters for text in find_unsafe_election(deployment, name)]
    problems += find_shared_machines(deployment)
    if problems:
        raise DeployError(*problems)


def find_shared_machines(deployment: Deployment) -> Iterator[str]:
    """Yields a refusal for each machine whose reboot would cost a quorum.

    Only a datacenter of two servers may accept that, because it has an outage with any restart.
    """
    for hosts in list_groups(deployment):
        for name, servers in group_servers(deployment, hosts).items():
            if len(servers) == 1 or not has_outage(deployment, servers):
                continue
            text = f"{name_hosts(servers)} share a machine, so {name} would lose its quorum during the reboot."
            if len(list_voting_servers(deployment, name)) > 2:
                yield f"{text} Leave the machine out with --limit, and reboot it yourself when an outage is acceptable."
            elif OUTAGE not in deployment.options.accept:
                yield f"{text} To go on anyway, add {deployment.options.spell_accept(OUTAGE)}."


def find_down_servers(deployment: Deployment, datacenter: str, interrupted: list[Host]) -> Iterator[str]:
    """Yields why the datacenter is too damaged for a restart.

    The server at which the last run has stopped may be down, because this run starts it. So may one that
    can't write, if this run reboots it.
    """
    if datacenter not in deployment.statuses or deployment.state[datacenter].unfinished:
        yield f"{datacenter} has no leader, or its recovery hasn't finished. Run `consulgen status`."
        return
    ignored = [host for host in deployment.hosts if host in interrupted or host.key in deployment.bad_disks]
    await_autopilot(deployment, datacenter)
    peers = deployment.retry(f"{datacenter} to answer", lambda: read_peers(deployment.apis[datacenter]))
    texts = describe_missing_voters(deployment, datacenter, peers, ignored)
    for host in deployment.contract.servers_in(datacenter):  # Autopilot takes some seconds to notice.
        agent = deployment.agents.get(host.key)
        if host not in ignored and not (agent and agent.leader):
            texts.append(f"{host.name} doesn't answer, or reports no leader.")
    if texts:
        yield f"{' '.join(texts)} Nothing restarts while a server is down. Bring it back, or run `consulgen apply`."


def await_autopilot(deployment: Deployment, datacenter: str) -> None:
    """Waits while autopilot calls even the leader unhealthy, as it does for some seconds after an election."""

    def find_obstacles() -> list[str]:
        leaders = [peer for peer in read_peers(deployment.apis[datacenter]) if peer.is_leader]
        return [f"Autopilot hasn't noticed that {peer.node} leads" for peer in leaders if not peer.is_healthy]

    with contextlib.suppress(TimedOut):
        deployment.wait_until("autopilot", find_obstacles, ELECTION_SECONDS)


def differs(facts: Facts, host: Host, is_interrupted: bool) -> bool:
    report, record = facts.reports[host.key], facts.state.find_record(host)
    if record is None or record.hash != compute_hash(facts, host) or report.changed_files or report.removed_files:
        return True
    if report.action is Action.START:
        return not is_interrupted or (host.is_agent and not report.has_data)
    return report.action is Action.FILES


def list_groups(deployment: Deployment) -> list[list[Host]]:
    """Returns the hosts that restart together, in order. A machine reboots at the turn of its first host."""
    batches = []
    for datacenter in deployment.datacenters:
        servers = [host for host in deployment.hosts if host.is_server and host.datacenter == datacenter]
        batches += [[host] for host in sorted(servers, key=lambda host: find_rank(deployment, host, []))]
    batches += create_batches(deployment, [host for host in deployment.hosts if not host.is_server])
    batches = put_app_leaders_last(deployment, batches)
    first = {*list_interrupted(deployment), *(host for host in deployment.hosts if host.key in deployment.bad_disks)}
    batches.sort(key=first.isdisjoint)
    if not deployment.options.reboot:
        return batches
    machines: dict[str, list[Host]] = {}
    for host in deployment.hosts:
        machines.setdefault(host.machine, []).append(host)
    groups = [[mate for host in batch for mate in machines.pop(host.machine, [])] for batch in batches]
    return [group for group in groups if group]


def put_app_leaders_last(deployment: Deployment, batches: list[list[Host]]) -> list[list[Host]]:
    """Moves the hosts that lead an application to the end, so that it fails over only once. Raises TimedOut."""
    leaders = deployment.retry("the locks of applications", lambda: dict(find_leaders(deployment, deployment.hosts)))
    machines = {host.machine for host in leaders}
    early = [[host for host in batch if host.machine not in machines] for batch in batches]
    late = [[host for host in batch if host.machine in machines] for batch in batches]
    return [batch for batch in early + late if batch]


def group_servers(facts: Facts, hosts: list[Host]) -> dict[str, list[Host]]:
    """Returns the servers that stop with these hosts, by datacenter.

    A reboot also stops those that something else manages.
    """
    machines = {host.machine for host in hosts} if facts.options.reboot else set()
    stopping = [*hosts, *(host for host in facts.contract.unmanaged if host.machine in machines)]
    return group_by_datacenter(host for host in stopping if host.is_server and host.datacenter in facts.statuses)


def has_outage(facts: Facts, servers: list[Host]) -> bool:
    voters = list_voting_servers(facts, servers[0].datacenter)
    return len(set(voters) - set(servers)) < compute_quorum(len(voters))


def confirm(deployment: Deployment, phases: list[Phase]) -> bool:
    titles = list_titles(deployment, phases)
    text = "\n".join(f"  {number}. {title}" for number, title in enumerate(titles, start=1))
    text += "".join(f"\n{line}" for line in describe_handovers(deployment, deployment.hosts))
    text += "".join(f"\n{line}" for line in describe_ending_sessions(deployment, deployment.hosts))
    text += "".join(f"\n{line}" for line in describe_only_instances(deployment))
    deployment.result.pending += describe_pools(deployment)
    return not titles or ask_operator(deployment, {"text": f"Order\n{text}", "is_check": deployment.options.is_check})


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in dict.fromkeys(host.datacenter for host in deployment.hosts if host.is_server):
        if not set(list_interrupted(deployment)) & set(deployment.contract.servers_in(datacenter)):
            yield decide_snapshot(deployment, datacenter, f"{datacenter}-before-restart")
    for hosts in list_groups(deployment):
        outage = any(has_outage(deployment, servers) for servers in group_servers(deployment, hosts).values())
        title = f"{'Reboot' if deployment.options.reboot else 'Restart'} {name_hosts(hosts)}"
        yield Step(partial(restart_hosts, deployment, hosts), f"{title}, with an outage" if outage else title)
    yield Step(partial(finish_restart, deployment))


def restart_hosts(deployment: Deployment, hosts: list[Host]) -> None:
    agents = [host for host in hosts if host.is_agent]
    stopping = [host for host in hosts if not has_rebooted(deployment, host)]
    stopped = [host for host in hosts if deployment.reports[host.key].action is Action.START]
    require_all(run_subcommand(deployment, stopped, "start"))
    await_agents(deployment, stopped)
    await_quorum(deployment, stopping)
    keep_services_up(deployment, agents, restarting=agents)
    for datacenter, own in group_by_datacenter(agents).items():
        record_attempts(deployment, datacenter, own)
    run_hook(deployment, stopping, "--handover", deployment.options.handover)
    record_progress(deployment, stopping)
    try:
        drained = start_maintenance(deployment, agents)
        if stopping:
            stop_and_start(deployment, stopping)
        run_hook(deployment, hosts, "--after", deployment.options.after)
        failures = await_gates(deployment, {host: deployment.reports[host.key] for host in agents})
        if failures:
            risks = {GATE_RISKS[failure.kind] for failure in failures.values() if failure.kind in GATE_RISKS}
            advice = [f"To go on anyway, add {deployment.options.spell_accept(risk)}." for risk in sorted(risks)]
            raise DeployError(*failures.values(), *advice)
        for datacenter, servers in group_servers(deployment, hosts).items():
            repair_replicas(deployment, datacenter, servers)
        end_maintenance(deployment, drained)
    except LockLost:
        raise
    except DeployError as error:
        names = name_hosts(hosts)
        text = f"{names} may still be in maintenance mode. Fix the cause, and run the same command again to go on."
        raise DeployError(*error.problems, text) from None
    for host in hosts:
        record_success(deployment, host)
        deployment.progress.changed.add(host.key)
    record_progress(deployment, hosts, is_done=True)


def record_progress(deployment: Deployment, hosts: list[Host], is_done: bool = False, boots: bool = False) -> None:
    now = int(deployment.clock.read_unix_time())
    for host in hosts:
        boot_id = read_boot_id(deployment, host) if boots else ""
        restart = Restart(now, identify_job(deployment), boot_id, is_done)
        deployment.state[host.datacenter].restarts[identify(host)] = restart
    deployment.save_state()


def read_boot_id(deployment: Deployment, host: Host) -> str:
    """Returns the ID that Linux makes up at each boot. Raises DeployError."""
    result = deployment.machine_of(host).run_command("cat /proc/sys/kernel/random/boot_id")
    if result.exit_code != 0:
        raise DeployError(f"{host.name} can't read its boot ID: {result.describe_failure()}")
    return result.output.split()[-1]


def has_rebooted(deployment: Deployment, host: Host) -> bool:
    """Whether the host's machine has booted since a run was about to reboot it."""
    restart = find_progress(deployment, host)
    return bool(restart and restart.boot_id and restart.boot_id != read_boot_id(deployment, host))


def await_quorum(deployment: Deployment, hosts: list[Host]) -> None:
    for host in hosts:
        if host.key in deployment.relays:
            deployment.apis[host.datacenter].avoid(deployment.relays[host.key])
    for servers in group_servers(deployment, hosts).values():
        if len(servers) == 1 or not has_outage(deployment, servers):  # See find_shared_machines.
            prepare_stop(deployment, servers)


def stop_and_start(deployment: Deployment, hosts: list[Host]) -> None:
    options = deployment.options
    drain(deployment, [host for host in hosts if host.is_agent])
    run_hook(deployment, hosts, "--before", options.before)
    record_progress(deployment, hosts, boots=options.reboot)
    deployment.verify_lock()
    for host in hosts:
        shorten_replay(deployment, host)
    await_quorum(deployment, hosts)  # The first proof is old by now.
    if options.reboot:
        reboot(deployment, hosts)
    else:
        deployment.environment.operator.show_wait("restarting")
        require_all(run_subcommand(deployment, hosts, "restart"))
    await_agents(deployment, hosts)


def reboot(deployment: Deployment, hosts: list[Host]) -> None:
    machines, seconds = list_machines(hosts), BOOT_TIMEOUTS * deployment.options.timeout
    deployment.environment.operator.show_wait(f"rebooting, which may take up to {seconds} s")
    require_all(run_subcommand(deployment, [host for host in hosts if host not in machines], "halt"))
    # An error is no failure here, because the shutdown can end the command.
    for host, report in run_subcommand(deployment, machines, "reboot").items():
        if not isinstance(report, DeployError) and report.problems:
            raise DeployError(f"{host.name}: {report.problems[0]}")

    def ask(host: Host) -> str:
        return "" if has_rebooted(deployment, host) else f"{host.name} hasn't rebooted"

    failures = deployment.poll_hosts(machines, ask, seconds)
    if failures:
        raise DeployError(f"{name_hosts(failures)} didn't come back within {seconds} s.", *failures.values())


def await_agents(deployment: Deployment, hosts: list[Host]) -> None:
    """Waits until each agent itself confirms that it runs, and reaches the servers.

    Gossip and the catalog can still have what was true before the restart. Raises DeployError.
    """

    def ask(host: Host) -> str:
        if check_host(deployment, host, []).action is Action.START:
            return f"{host.name} hasn't started. {describe_log(deployment, host).rstrip('.')}"
        answer = run_without_files(deployment, host, ["ping"]).reaches_servers if host.is_agent else Answer.YES
        if answer is Answer.NO or (answer is Answer.UNKNOWN and NO_MAINTENANCE not in deployment.options.accept):
            return f"{host.name} hasn't confirmed that it can reach the servers"
        deployment.reports[host.key].action = Action.RESTART
        return ""

    failures = deployment.poll_hosts(hosts, ask)
    if failures:
        raise DeployError(*failures.values())


def run_subcommand(deployment: Deployment, hosts: list[Host], name: str) -> dict[Host, Report | DeployError]:
    return deployment.for_each(hosts, lambda host: run_without_files(deployment, host, [name]))


def run_hook(deployment: Deployment, hosts: list[Host], option: str, command: str) -> None:
    """Runs the user's command once on each machine. Raises DeployError."""

    def run(host: Host) -> None:
        result = deployment.machine_of(host).run_command(command)
        if result.exit_code != 0:
            raise DeployError(f"{host.name}: the {option} command failed: {result.describe_failure()}")

    if command:
        deployment.environment.operator.show_wait(f"running the {option} command")
        require_all(deployment.for_each(list_machines(hosts), run))
        deployment.environment.operator.show_wait(f"the {option} command succeeded")


def finish_restart(deployment: Deployment) -> None:
    """Forgets the progress, so that the next run starts from the beginning. It stays if a host was unreachable."""
    limit = deployment.environment.limit
    for host in [] if deployment.result.errors else deployment.contract.hosts.values():
        if host.datacenter not in deployment.omitted and (limit is None or deployment.machine_names[host.key] in limit):
            restarts = deployment.state[host.datacenter].restarts
            if identify(host) in restarts and restarts[identify(host)].is_done:
                del restarts[identify(host)]
    deployment.save_state()
    deployment.result.pending += describe_interrupted(deployment)
    verb = "rebooted" if deployment.options.reboot else "restarted"
    deployment.result.summary = f"{count(len(deployment.progress.changed), 'host')} {verb}."
