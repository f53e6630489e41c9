"""Stops `restart` before its first change, if the cluster is damaged, or if a restart would cause an outage."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence

from ...consul.raft import Peer, read_peers
from ...hosts.report import Action
from ...model.contract import Host, name_hosts
from ...model.errors import DeployError, TimedOut
from ...model.options import OUTAGE
from ...phases.inspection.agents import ELECTION_SECONDS
from ...phases.inspection.federation import observe_federation
from ...policy.differences import describe_missing_data
from ...policy.facts import Facts
from ...policy.federation import find_unsafe_election
from ...policy.host_actions import compute_host_hash, list_interrupted
from ...policy.voters import describe_missing_voters, list_voting_servers
from ...run.connections import Connections
from ...run.run import Run
from .order import group_servers, has_outage, list_restart_groups, list_urgent_hosts


def refuse_damaged_cluster(run: Run) -> None:
    """Raises DeployError if a server is down, or if a host doesn't have the files of its last deployment."""
    problems: list[str] = []
    for datacenter in run.selection.datacenters:
        if run.observed.is_available(datacenter) and not run.state[datacenter].unfinished:
            problems += find_down_servers(run.facts, datacenter, read_settled_peers(run.connections, datacenter))
        else:
            problems.append(f"{datacenter} has no leader, or its recovery hasn't finished. Run `consulgen status`.")
    problems += find_hosts_that_need_apply(run.facts)
    if problems:
        raise DeployError(*problems)


def refuse_outages(run: Run) -> None:
    """Raises DeployError if a restart would leave a secondary without its mesh CA, or a datacenter without a quorum."""
    for cluster in run.facts.clusters:
        observe_federation(run, cluster)
    problems = [text for name in run.selection.datacenters for text in find_unsafe_election(run.facts, name)]
    problems += find_shared_machines(run.facts)
    if problems:
        raise DeployError(*problems)


def read_settled_peers(connections: Connections, datacenter: str) -> list[Peer]:
    """Returns the Raft peers with autopilot's verdicts. Raises TimedOut.

    For some seconds after an election, autopilot calls even the leader unhealthy. So it first waits for that to end.
    """
    api = connections.apis[datacenter]

    def read_obstacles() -> list[str]:
        leaders = [peer for peer in read_peers(api) if peer.is_leader]
        return [f"Autopilot hasn't noticed that {peer.node} leads" for peer in leaders if not peer.is_healthy]

    with contextlib.suppress(TimedOut):
        connections.wait_until("autopilot", read_obstacles, ELECTION_SECONDS)
    return connections.retry(f"{datacenter} to answer", lambda: read_peers(api))


def find_down_servers(facts: Facts, datacenter: str, peers: Sequence[Peer]) -> Iterator[str]:
    """Yields a refusal if a server is down, unless this run begins by starting or rebooting that server."""
    ignored = [host for host in facts.compared_hosts if host.is_server and host in list_urgent_hosts(facts)]
    texts = describe_missing_voters(facts.contract, datacenter, peers, ignored)
    # Autopilot takes some seconds to notice a failure, so also go by each server's own answer.
    for host in facts.contract.servers_in(datacenter):
        agent = facts.observed.agents.get(host.key)
        if host not in ignored and not (agent and agent.leader):
            texts.append(f"{host.name} doesn't answer, or reports no leader.")
    if texts:
        yield f"{' '.join(texts)} Nothing restarts while a server is down. Bring it back, or run `consulgen apply`."


def find_hosts_that_need_apply(facts: Facts) -> Iterator[str]:
    """Yields a refusal for the hosts that are missing, lack data, or have other files than the bundle."""
    interrupted = list_interrupted(facts)
    for host in interrupted:
        if host in facts.selection.hosts and host.key not in facts.observed.reports:
            yield f"{host.name} hasn't come back from the last run. Bring it back, or remove it from the inventory."
    for server, names in facts.observed.missing_data.items():
        yield (
            f"{describe_missing_data(server, names)}. A snapshot would make that permanent. Run `consulgen apply` "
            "first."
        )
    different = [host for host in facts.compared_hosts if differs_from_bundle(facts, host, host in interrupted)]
    if different:
        yield (
            f"These hosts are stopped, or differ from the inventory: {name_hosts(different)}. A restart could load "
            "files that no run has tested. Run `consulgen apply` first."
        )


def differs_from_bundle(facts: Facts, host: Host, is_interrupted: bool) -> bool:
    """Whether the host has other files than the bundle, or is stopped, unless an interrupted restart has stopped it."""
    report = facts.observed.reports[host.key]
    record = facts.state.find_record(host)
    if record is None or record.hash != compute_host_hash(facts, host) or report.changed_files or report.removed_files:
        return True
    if report.action is Action.START:
        return not is_interrupted or (host.is_agent and not report.has_data)
    return report.action is Action.FILES


def find_shared_machines(facts: Facts) -> Iterator[str]:
    """Yields a refusal for each machine whose reboot would cost a quorum.

    Only a datacenter of two servers may accept that, because it has an outage with any restart.
    """
    for hosts in list_restart_groups(facts):
        for name, servers in group_servers(facts, hosts).items():
            if len(servers) == 1 or not has_outage(facts.contract, servers):
                continue
            text = f"{name_hosts(servers)} share a machine, so {name} would lose its quorum during the reboot."
            if len(list_voting_servers(facts.contract, name)) > 2:
                yield f"{text} Leave the machine out with --limit, and reboot it yourself when an outage is acceptable."
            elif OUTAGE not in facts.options.accept:
                yield f"{text} To go on anyway, add {facts.options.format_accept(OUTAGE)}."
