"""The final check of a deployment.

It asks the cluster and the changed hosts again, and fails unless they match the bundle.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ...consul.members import ask_to_refute_leave, ask_to_refute_wan_leave
from ...consul.raft import read_has_applied
from ...hosts.report import Action, Report
from ...model.contract import Cluster, Host
from ...model.errors import DeployError, Problem, TimedOut, Unreachable
from ...policy.differences import list_differences
from ...policy.facts import Facts
from ...policy.federation import describe_federation
from ...policy.tokens import list_token_obstacles
from ...run.connections import Connections, require_all
from ...run.run import Run
from ..hosts.installing import read_report
from ..inspection.agents import observe_agents
from ..inspection.datacenters import observe_datacenter_status, try_to_observe
from ..inspection.federation import observe_settled_federation, rewrite_stale_objects
from ..inspection.host_reports import report_unreachable
from ..inspection.reachability import read_blocked_gossip
from ..state.attempts import record_open_tasks
from ..step import Step
from .proxies import verify_proxies
from .quorum import ReplicationCheck

WAN_GOSSIP_SECONDS = 3  # The WAN pool gossips twice a second (memberlist's DefaultWANConfig).


def decide_verification(facts: Facts) -> Iterator[Step]:
    for cluster in facts.contract.clusters:
        had_problems = bool(describe_federation(facts.contract, facts.observed, cluster))
        if cluster.federated and (facts.progress.has_started or had_problems):
            yield Step(partial(verify_federation, cluster=cluster))
    for datacenter in facts.observed.connected_datacenters:
        yield Step(partial(verify_datacenter, datacenter=datacenter))
    yield Step(verify_proxies)
    yield Step(verify_hosts)


def verify_datacenter(run: Run, datacenter: str) -> None:
    """Waits until the servers replicate a new write, and the datacenter matches the bundle. Raises DeployError."""
    servers = [host for host in run.contract.servers_in(datacenter) if host.key in run.observed.reports]
    check = ReplicationCheck(run.connections, datacenter)
    # If the run has changed nothing, and has found nothing wrong, what it saw at its start is still good.
    must_look_again = bool(
        run.progress.has_started
        or list_token_obstacles(run.facts, datacenter)
        or list_differences(run.facts, datacenter)
    )

    def read_obstacles() -> list[str]:
        if servers and (lagging := read_lagging_servers(run.connections, check, servers)):
            return lagging
        if must_look_again:
            if token_obstacles := try_to_observe(run, datacenter):
                return token_obstacles
            rejoin_leaving_agents(run, datacenter, servers)
        return [difference.text for difference in list_differences(run.facts, datacenter)]

    try:
        run.connections.wait_until(f"{datacenter} to match the bundle", read_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error}\nLook at Consul's log there, fix the cause, and deploy again.") from None


def rejoin_leaving_agents(run: Run, datacenter: str, servers: Sequence[Host]) -> None:
    """Makes the restarted agents join again that the LAN pool, or the primary's WAN pool, still lists as leaving.

    The message with which an agent left for its restart can arrive after the agent has passed its health gate.
    """
    api = run.connections.apis[datacenter]
    changed = [host for host in run.facts.compared_hosts if host.key in run.progress.applied]
    nodes = [host.node for host in changed if host.datacenter == datacenter]
    ask_to_refute_leave(api, run.observed.datacenters[datacenter].members, nodes)

    primary = run.contract.primary_of(datacenter)
    if primary != datacenter and primary in run.observed.connected_datacenters:
        observe_datacenter_status(run, primary)
    if run.observed.is_available(primary):
        has_asked = ask_to_refute_wan_leave(api, run.observed.datacenters[primary].wan_members, servers, run.contract)
        if has_asked:  # Wait for the servers' answers, because another request would override them.
            run.connections.clock.sleep(WAN_GOSSIP_SECONDS)


def read_lagging_servers(connections: Connections, check: ReplicationCheck, servers: Sequence[Host]) -> list[str]:
    """Returns a sentence for each server that doesn't replicate.

    Each server must have applied a write that was made just now. Asking them is faster than autopilot.
    """
    index = check.write()
    outcomes = connections.for_each(servers, lambda server: read_has_applied(connections.api_of(server), index))
    return [f"{host.name} doesn't replicate new writes" for host, outcome in outcomes.items() if outcome is not True]


def verify_federation(run: Run, cluster: Cluster) -> None:
    """Waits until the datacenters reach each other, and the secondaries have the primary's objects. Raises TimedOut."""

    def read_obstacles() -> list[str]:
        names = [name for name in run.facts.list_selected_datacenters(cluster) if run.observed.is_available(name)]
        for name in names:
            observe_agents(run, name)
        observe_settled_federation(run, cluster)
        rewrite_stale_objects(run, cluster)
        without_leader = [f"{name} has no leader" for name in names if name not in run.observed.federation]
        return without_leader + describe_federation(run.contract, run.observed, cluster)

    run.connections.wait_until("the federation to be healthy", read_obstacles)


def verify_hosts(run: Run) -> None:
    """Raises DeployError if a changed host differs from the bundle again. Reports what install.sh can't repair."""
    touched = run.progress.changed | run.progress.applied
    changed = [host for host in run.facts.compared_hosts if host.key in touched]
    reports = {host: run.observed.reports[host.key] for host in run.facts.compared_hosts}
    outcomes = run.connections.for_each(
        changed, lambda host: read_report(run.connections, host, run.facts.old_hosts), counted_as="compared again"
    )
    for host, outcome in outcomes.items():
        if isinstance(outcome, DeployError):
            raise outcome
        reports[host] = outcome
        if outcome.action is not Action.NONE:
            details = "; ".join([*outcome.changed_files, *outcome.removed_files, *outcome.problems])
            raise DeployError(f"{host.name} differs from the bundle again: {details or outcome.summary}. Deploy again.")
    for host, report in reports.items():
        run.result.errors += [Problem(f"{host.name}: {text}", subject=host.key) for text in report.unrepairable]
        record_open_tasks(run, host, report)
    if run.progress.has_started or run.observed.blocked_gossip:
        verify_reachability(run, reports)


def verify_reachability(run: Run, reports: Mapping[Host, Report]) -> None:
    """Reports an error for each agent whose gossip connection from or to a server keeps failing."""
    connections = run.connections
    latest = dict(reports)
    blocked = read_blocked_gossip(connections, latest)
    if blocked:
        # A report can be older than a server's new firewall rules. And one lost packet shouldn't fail the run.
        outcomes = connections.for_each(list(blocked), lambda host: read_report(connections, host, run.facts.old_hosts))
        switched_off = {
            host: error for host, error in outcomes.items() if host.optional and isinstance(error, Unreachable)
        }
        report_unreachable(run, switched_off)
        for host in switched_off:
            del outcomes[host], latest[host]
        latest.update(require_all(outcomes))
        blocked = read_blocked_gossip(connections, latest)
    for host, text in blocked.items():
        run.result.add_error(f"{text}.", host.key)
        record = run.state.find_record(host)
        if record:  # A run with --changed must try this host again.
            run.state.update_record(replace(record, has_open_tasks=True))
