"""Finds out which servers still have their Raft data, and whether `recover` is necessary and possible."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple, Union

from ..consul.api import call
from ..consul.raft import compute_quorum, read_leader
from ..consul.settings import find_log_position
from ..model.contract import Contract, Host, name_hosts
from ..model.errors import DeployError, list_names
from ..model.options import NEWER_DATA_LOST, NO_FENCE, Options
from ..model.state import HostRecord
from ..phases.inspection.agents import observe_old_servers
from ..phases.state.records import record_host
from ..policy.facts import Facts
from ..policy.leaderless import describe_restore_options
from ..policy.lost import describe_missing_fences, find_host, find_inspection
from ..policy.observations import Observations, Recovery
from ..policy.voters import had_data, has_data
from ..run.connections import Connections
from ..run.run import Run

Server = Union[Host, HostRecord]


class RaftStatus(NamedTuple):
    position: tuple[int, int]  # the term and index of the server's last entry
    voters: set[str]  # the addresses of the voters in the server's last Raft configuration


def read_raft_status(connections: Connections, server: Host) -> RaftStatus | None:
    """Returns the server's Raft status, or None if it is stopped or accepts no token.

    Only the recovery token is sure to work without a leader.
    """
    facts = connections.facts
    reference = facts.bundle.settings_of(server).recovery_token
    secrets = facts.secrets[server.datacenter]
    tokens: list[str | None] = [None]  # None stands for the management token.
    if secrets.has(reference):
        tokens = [*filter(None, [secrets.get(reference), secrets.find_previous({"secret": reference})]), None]
    for token in tokens:
        [agent] = connections.api_of(server).send(call("GET", "agent/self", token=token))
        if agent.ok:
            configuration = agent.body["Stats"]["raft"]["latest_configuration"]
            voters = re.findall(r"Suffrage:Voter ID:\S+ Address:(\S+?)}", configuration)
            return RaftStatus(find_log_position(agent.body), set(voters))
    return None


def observe_has_leader(run: Run, datacenter: str) -> bool:
    """Asks the servers that aren't lost, and then the old servers. Returns whether any of them knows a leader."""
    trusted = [host for host in run.facts.list_reachable_servers(datacenter) if not run.state.is_lost(host)]
    knows_leader = run.connections.for_each(trusted, lambda host: bool(read_leader(run.connections.api_of(host))))
    return True in knows_leader.values() or bool(observe_old_servers(run, datacenter))


def is_named_as_lost(options: Options, server: Server) -> bool:
    """Whether the option --lost names the server."""
    return not options.lost.isdisjoint([server.name, server.key])


def list_datacenters_of_lost(facts: Facts) -> list[str]:
    """Returns the datacenters of the servers that the operator has named, or else all.

    Raises DeployError for an unknown name.
    """
    servers: list[Server] = [host for host in facts.selection.hosts if host.is_server]
    servers += [record for record in facts.old_hosts if record.is_server]
    unknown = facts.options.lost - {name for server in servers for name in (server.name, server.key)}
    if unknown:
        raise DeployError(f"{facts.contract.name} has no server {list_names(sorted(unknown))}. Check the names.")
    named = {
        server.datacenter for server in servers if is_named_as_lost(facts.options, server) or not facts.options.lost
    }
    named &= set(facts.options.datacenter or named)
    datacenters = [name for name in facts.selection.datacenters if name in named and facts.contract.servers_in(name)]
    if not datacenters:
        raise DeployError(f"ConsulGen manages no servers of {facts.contract.name}, so it can't recover them.")
    return datacenters


def prepare_recovery(run: Run, datacenter: str) -> Recovery:
    """Asks the servers about their data, updates their records, and returns the recovery that the datacenter needs.

    Raises DeployError, with a line about each server, unless a recovery is both necessary and possible.
    """
    state = run.state[datacenter]
    in_bundle = run.contract.servers_in(datacenter)
    # After an earlier recovery, servers are fenced off from each other. Then a quorum of servers with data proves
    # nothing.
    is_repeated = bool(state.unfinished == "recover" or state.lost.keys() & state.hosts.keys())
    if not any(has_data(run.facts, host) and not is_named_as_lost(run.options, host) for host in in_bundle):
        # The survivor of the last recovery is lost too. The servers that it has given up are the only hope now.
        run.state.unmark_lost(datacenter)

    members = [host for host in in_bundle if had_data(run.facts, host)]
    old_members = [record for record in run.facts.old_hosts if record.datacenter == datacenter and record.node_id]
    possible_members = list_possible_members(run.facts, datacenter, members)
    lost_earlier = [host for host in in_bundle if run.state.is_lost(host)]

    statuses = {host: read_raft_status(run.connections, host) for host in members if has_data(run.facts, host)}
    # A server that has started, but has never joined, has an empty log.
    statuses = {host: status for host, status in statuses.items() if status is None or status.position > (0, 0)}
    inspections = run.observed.inspections
    returned = {
        host: read_raft_status(run.connections, host)
        for host in lost_earlier
        if host.key in inspections and inspections[host.key].has_data
    }
    all_statuses = {**statuses, **returned}

    servers: list[Server] = [*members, *old_members]
    lines = [
        f"  {server.name:<15} {describe_server(run.contract, run.observed, server, statuses)}"
        for server in [*servers, *possible_members]
    ]
    lines += [
        f"  {host.name:<15} was marked as lost during a recovery, and "
        f"{describe_server(run.contract, run.observed, host, returned)}"
        for host in lost_earlier
    ]
    survivors = [host for host in statuses if not is_named_as_lost(run.options, host)]
    recovery = Recovery(
        datacenter=datacenter,
        survivors=survivors,
        lost=[record_host(run, host) for host in members if host not in survivors] + old_members + possible_members,
        lost_earlier=[record_host(run, host) for host in lost_earlier],
        discarded=[host for host, status in all_statuses.items() if status and host not in survivors],
        lines=lines,
    )

    refusal = "" if is_repeated else describe_quorum(servers, statuses)
    refusal = refusal or read_newer_data_refusal(run.connections, recovery, all_statuses)
    refusal = refusal or describe_impossible_recovery(run.facts, recovery)
    if refusal:
        raise DeployError("\n".join([f"{datacenter} has no leader.", *lines, refusal]))
    return recovery


def list_possible_members(facts: Facts, datacenter: str, members: Sequence[Host]) -> list[HostRecord]:
    """Returns the new servers that a killed run may have started. It is unknown whether they have joined."""
    state = facts.state[datacenter]
    attempted = [record for record in state.hosts.values() if record.is_server and record.id in state.attempts]
    return [record for record in attempted if not record.node_id and find_host(facts.contract, record) not in members]


def describe_server(
    contract: Contract, observed: Observations, server: Server, statuses: Mapping[Host, RaftStatus | None]
) -> str:
    """Returns what data the server has, as a clause that follows its name."""
    inspection = (
        observed.inspections.get(server.key)
        if isinstance(server, Host)
        else find_inspection(contract, observed, server)
    )
    if inspection is None:
        return "is unreachable"
    if not inspection.has_data:
        return "has no data"
    if not isinstance(server, Host):
        return "has data, but is no longer in the inventory"
    if server not in statuses:
        return "has started without the cluster's data"
    status = statuses[server]
    position = f"has data up to term {status.position[0]}, index {status.position[1]}" if status else "has data"
    return f"{position}, last written at {inspection.written_at} UTC" + ("" if status else ", but doesn't answer")


def read_newer_data_refusal(
    connections: Connections, recovery: Recovery, statuses: Mapping[Host, RaftStatus | None]
) -> str:
    """Returns a refusal if a server that an earlier recovery gave up is back, and may have newer writes."""
    facts = connections.facts
    if not recovery.survivors or NEWER_DATA_LOST in facts.options.accept:
        return ""
    positions = {host: status.position for host, status in statuses.items() if status}
    newest = max((positions[host] for host in recovery.survivors if host in positions), default=None)
    names = []
    for host in recovery.discarded:
        has_newer_log = newest is not None and positions[host] > newest
        if facts.state.is_lost(host) and (read_leader(connections.api_of(host)) or has_newer_log):
            names.append(host.name)
    if not names:
        return ""
    options = facts.options
    survivors = [host.name for host in recovery.survivors]
    return (
        f"There is a leader or newer data on {list_names(names)}, so clients may have written there. To keep that "
        f"data, and give up {list_names(survivors)}, use {options.format_option('lost', survivors)} instead. To "
        f"discard it, add {options.format_accept(NEWER_DATA_LOST)}."
    )


def describe_impossible_recovery(facts: Facts, recovery: Recovery) -> str:
    """Returns why the recovery is impossible, or an empty text."""
    options = facts.options
    survivors = recovery.survivors
    if not survivors:
        return (
            "No reachable server has data to recover from. Bring one back, or mount its volume. Otherwise stop Consul "
            "on all servers, move their `data_dir` away, and run "
            f"{describe_restore_options(facts.contract, recovery.datacenter)}."
        )
    unnamed = [record.name for record in recovery.lost if not is_named_as_lost(facts.options, record)]
    if unnamed:
        return (
            f"If you can, bring {list_names(unnamed)} back with the data: then nothing is lost. If that is impossible, "
            f"add {options.format_option('lost', sorted({*options.lost, *unnamed}))}."
        )
    manual = [host.name for host in facts.contract.unmanaged_servers_in(recovery.datacenter)]
    manual += [host.name for host in survivors if not can_control(facts.observed, host)]
    if manual:
        return (
            f"ConsulGen can't control {list_names(manual)}. "
            "Follow the manual steps in ConsulGen's docs/reference/recovery.md."
        )
    inspections = {record.name: find_inspection(facts.contract, facts.observed, record) for record in recovery.lost}
    # An inspection names no cluster if ConsulGen didn't install the agent.
    foreign = [name for name, found in inspections.items() if found and found.has_data and not found.cluster]
    if foreign and NO_FENCE not in options.accept:
        return describe_unstoppable(options, foreign)
    return describe_missing_fences(facts, [*recovery.lost, *recovery.lost_earlier])


def describe_unstoppable(options: Options, names: Sequence[str]) -> str:
    return (
        f"ConsulGen didn't install Consul on {list_names(names)}, so it can't tell whether it runs there. Stop it, "
        f"make sure that it stays off, and add {options.format_accept(NO_FENCE)}."
    )


def can_control(observed: Observations, server: Host) -> bool:
    """Whether the run can stop and start the server. install.sh stops and starts only what it has installed."""
    return bool(observed.inspections[server.key].cluster and server.raft)


def describe_quorum(servers: Sequence[Server], statuses: Mapping[Host, RaftStatus | None]) -> str:
    """Returns a refusal if the servers with data can elect a leader by themselves, or else an empty text.

    If all of them answer, the voters are those of the newest Raft configuration, from which autopilot can have removed
    some.
    """
    voters = {server.raft for server in servers if server.votes}
    not_answering = [host.name for host, status in statuses.items() if status is None]
    if statuses and not not_answering:
        voters = max(filter(None, statuses.values()), key=lambda status: status.position).voters
    if sum(host.raft in voters for host in statuses) < compute_quorum(len(voters)):
        return ""
    if not_answering:
        return (
            "The servers with data are a quorum, so nothing needs to be lost. Start Consul on "
            f"{list_names(not_answering)}. A deployment does that, and shows Consul's error if a server doesn't start. "
            "Only if that error says that the data is damaged, move that server's `data_dir` away, and run this "
            "command again."
        )
    return "The servers with data are a quorum. Check that they reach each other, and look at Consul's log."


def describe_recovery(options: Options, recovery: Recovery) -> list[str]:
    survivors = name_hosts(recovery.survivors)
    lines = [f"{recovery.datacenter} has lost its quorum.", *recovery.lines, ""]
    subject = f"Of {survivors}, the one with the newest data" if len(recovery.survivors) > 1 else survivors
    lines.append(f"{subject} becomes the only server.")
    lost = name_hosts([*recovery.lost, *recovery.lost_earlier])
    if lost:
        lines.append(f"Writes that only {lost} had received are lost, even if Consul has acknowledged them.")
    if NO_FENCE in options.accept:
        lines.append("Keep the other servers off until a deployment has moved their data aside.")
    else:
        lines.append("The other servers are fenced off until a deployment has moved their data aside.")
    return lines
