"""What the servers of a datacenter without a leader still have, and whether a recovery is the right way out."""

from __future__ import annotations

import re
from typing import NamedTuple, Union

from ..consul.api import call
from ..consul.raft import compute_quorum, find_leader
from ..consul.settings import find_log_position
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, list_names
from ..model.options import NEWER_DATA_LOST, NO_FENCE, Options
from ..model.state import HostRecord
from ..phases.records import record_host
from ..phases.survey import ask_old_servers
from ..policy.facts import Facts
from ..policy.leaderless import spell_restore
from ..policy.lost import describe_missing_fences, find_host, find_inspection
from ..policy.observations import Recovery
from ..policy.voters import had_data, has_data
from ..run.deployment import Deployment

Server = Union[Host, HostRecord]


class RaftStatus(NamedTuple):
    position: tuple[int, int]  # the term and index of its last entry
    voters: set[str]  # their addresses in its last configuration


def ask_raft(deployment: Deployment, server: Host) -> RaftStatus | None:
    """Returns the server's Raft status, or None if it is stopped or accepts no token.

    Only the recovery token is sure to work without a leader.
    """
    reference, secrets = deployment.settings_of(server).recovery_token, deployment.secrets_of(server.datacenter)
    tokens: list[str | None] = [None]
    if secrets.has(reference):
        tokens = [*filter(None, [secrets.get(reference), secrets.find_previous({"secret": reference})]), None]
    for token in tokens:
        [agent] = deployment.api_of(server).send(call("GET", "agent/self", token=token))
        if agent.ok:
            configuration = agent.body["Stats"]["raft"]["latest_configuration"]
            voters = re.findall(r"Suffrage:Voter ID:\S+ Address:(\S+?)}", configuration)
            return RaftStatus(find_log_position(agent.body), set(voters))
    return None


def has_leader(deployment: Deployment, datacenter: str) -> bool:
    trusted = [host for host in deployment.list_reachable_servers(datacenter) if not deployment.state.is_lost(host)]
    knows_leader = deployment.for_each(trusted, lambda host: bool(find_leader(deployment.api_of(host))))
    return True in knows_leader.values() or bool(ask_old_servers(deployment, datacenter))


def is_named(facts: Facts, server: Server) -> bool:
    return not facts.options.lost.isdisjoint([server.name, server.key])


def list_datacenters_of_lost(facts: Facts) -> list[str]:
    """Returns the datacenters of the servers that the operator has named, or else all.

    Raises DeployError for an unknown name.
    """
    servers: list[Server] = [host for host in facts.scope if host.is_server]
    servers += [record for record in facts.old_hosts if record.is_server]
    unknown = facts.options.lost - {name for server in servers for name in (server.name, server.key)}
    if unknown:
        raise DeployError(f"{facts.contract.name} has no server {list_names(sorted(unknown))}. Check the names.")
    named = {server.datacenter for server in servers if is_named(facts, server) or not facts.options.lost}
    named &= set(facts.options.datacenter or named)
    datacenters = [name for name in facts.datacenters if name in named and facts.contract.servers_in(name)]
    if not datacenters:
        raise DeployError(f"ConsulGen manages no servers of {facts.contract.name}, so it can't recover them.")
    return datacenters


def examine_datacenter(deployment: Deployment, datacenter: str) -> Recovery:
    """Returns the recovery that the datacenter needs.

    Raises DeployError, with the state of each server, unless a recovery is both required and possible.
    """
    state, in_bundle = deployment.state[datacenter], deployment.contract.servers_in(datacenter)
    is_repeated = bool(state.unfinished == "recover" or state.lost.keys() & state.hosts.keys())
    if not any(has_data(deployment, host) and not is_named(deployment, host) for host in in_bundle):
        deployment.state.unmark_lost(datacenter)  # The survivor of the last recovery is lost too.
    hosts = [host for host in in_bundle if had_data(deployment, host)]
    # A killed run can have started these, so it is unknown whether they have joined.
    attempted = [record for record in state.hosts.values() if record.is_server and record.id in state.attempts]
    attempted = [record for record in attempted if not record.node_id and find_host(deployment, record) not in hosts]
    old = [record for record in deployment.old_hosts if record.datacenter == datacenter and record.node_id]
    statuses = {host: ask_raft(deployment, host) for host in hosts if has_data(deployment, host)}
    # A server that has started, but has never joined, has an empty log.
    statuses = {host: status for host, status in statuses.items() if status is None or status.position > (0, 0)}
    survivors = [host for host in statuses if not is_named(deployment, host)]
    lost = [record_host(deployment, host) for host in hosts if host not in survivors] + old + attempted
    servers: list[Server] = [*hosts, *old]
    lines = [
        f"  {server.name:<15} {describe_server(deployment, server, statuses)}" for server in [*servers, *attempted]
    ]
    abandoned = [host for host in in_bundle if deployment.state.is_lost(host)]
    reachable = [host for host in abandoned if host.key in deployment.inspections]
    returned = {host: ask_raft(deployment, host) for host in reachable if deployment.inspections[host.key].has_data}
    lines += [
        f"  {host.name:<15} was marked as lost during a recovery, and {describe_server(deployment, host, returned)}"
        for host in abandoned
    ]
    running = [host for host, status in {**statuses, **returned}.items() if status]
    recovery = Recovery(datacenter, survivors, lost, lines, [record_host(deployment, host) for host in abandoned])
    recovery.discarded = [host for host in running if host not in survivors]
    obstacle = "" if is_repeated else describe_quorum(servers, statuses)
    obstacle = obstacle or describe_newer_data(deployment, recovery, {**statuses, **returned})
    obstacle = obstacle or find_obstacle(deployment, recovery)
    if obstacle:
        raise DeployError("\n".join([f"{datacenter} has no leader.", *lines, obstacle]))
    return recovery


def describe_server(facts: Facts, server: Server, statuses: dict[Host, RaftStatus | None]) -> str:
    inspection = facts.inspections.get(server.key) if isinstance(server, Host) else find_inspection(facts, server)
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


def describe_newer_data(deployment: Deployment, recovery: Recovery, statuses: dict[Host, RaftStatus | None]) -> str:
    """Returns a refusal if a server that an earlier recovery abandoned is back, and may have newer writes."""
    if not recovery.survivors or NEWER_DATA_LOST in deployment.options.accept:
        return ""
    positions = {host: status.position for host, status in statuses.items() if status}
    newest = max((positions[host] for host in recovery.survivors if host in positions), default=None)
    names = [
        host.name
        for host in recovery.discarded
        if deployment.state.is_lost(host)
        and (find_leader(deployment.api_of(host)) or (newest is not None and positions[host] > newest))
    ]
    if not names:
        return ""
    options, survivors = deployment.options, [host.name for host in recovery.survivors]
    return (
        f"There is a leader or newer data on {list_names(names)}, so clients may have written there. To keep that "
        f"data, and give up {list_names(survivors)}, use {options.spell('lost', survivors)} instead. To discard it, "
        f"add {options.spell_accept(NEWER_DATA_LOST)}."
    )


def find_obstacle(facts: Facts, recovery: Recovery) -> str:
    """Returns why the recovery is impossible, or an empty text."""
    options, survivors = facts.options, recovery.survivors
    if not survivors:
        return (
            "No reachable server has data to recover from. Bring one back, or mount its volume. Otherwise stop Consul "
            f"on all servers, move their `data_dir` away, and run {spell_restore(facts, recovery.datacenter)}."
        )
    unnamed = [record.name for record in recovery.lost if not is_named(facts, record)]
    if unnamed:
        return (
            f"If you can, bring {list_names(unnamed)} back with the data: then nothing is lost. If that is impossible, "
            f"add {options.spell('lost', sorted({*options.lost, *unnamed}))}."
        )
    manual = [host.name for host in facts.contract.unmanaged_servers_in(recovery.datacenter)]
    manual += [host.name for host in survivors if not can_control(facts, host)]
    if manual:
        return f"ConsulGen can't control {list_names(manual)}. Follow the manual steps in ConsulGen's docs/recover.md."
    inspections = {record.name: find_inspection(facts, record) for record in recovery.lost}
    foreign = [name for name, found in inspections.items() if found and found.has_data and not found.cluster]
    if foreign and NO_FENCE not in options.accept:
        return describe_unstoppable(options, foreign)
    return describe_missing_fences(facts, [*recovery.lost, *recovery.abandoned])


def describe_unstoppable(options: Options, names: list[str]) -> str:
    return (
        f"ConsulGen didn't install Consul on {list_names(names)}, so it can't tell whether it runs there. Stop it, "
        f"make sure that it stays off, and add {options.spell_accept(NO_FENCE)}."
    )


def can_control(facts: Facts, server: Host) -> bool:
    """Whether the run can stop and start the server. install.sh stops and starts only what it has installed."""
    return bool(facts.inspections[server.key].cluster and server.raft)


def describe_quorum(servers: list[Server], statuses: dict[Host, RaftStatus | None]) -> str:
    """Returns a refusal if the servers with data can elect a leader.

    One that autopilot has removed from Raft doesn't count.
    """
    voters = {server.raft for server in servers if server.votes}
    silent = [host.name for host, status in statuses.items() if status is None]
    if statuses and not silent:
        voters = max(filter(None, statuses.values()), key=lambda status: status.position).voters
    if sum(host.raft in voters for host in statuses) < compute_quorum(len(voters)):
        return ""
    if silent:
        return (
            f"The servers with data are a quorum, so nothing needs to be lost. Start Consul on {list_names(silent)}. "
            "A deployment does that, and shows Consul's error if a server doesn't start. Only if that error says that "
            "the data is damaged, move that server's `data_dir` away, and run this command again."
        )
    return "The servers with data are a quorum. Check that they reach each other, and look at Consul's log."


def describe_recovery(facts: Facts, recovery: Recovery) -> list[str]:
    survivors = name_hosts(recovery.survivors)
    lines = [f"{recovery.datacenter} has lost its quorum.", *recovery.lines, ""]
    subject = f"Of {survivors}, the one with the newest data" if len(recovery.survivors) > 1 else survivors
    lines.append(f"{subject} becomes the only server.")
    lost = name_hosts([*recovery.lost, *recovery.abandoned])
    if lost:
        lines.append(f"Writes that only {lost} had received are lost, even if Consul has acknowledged them.")
    if NO_FENCE in facts.options.accept:
        lines.append("Keep the other servers off until a deployment has moved their data aside.")
    else:
        lines.append("The other servers are fenced off until a deployment has moved their data aside.")
    return lines
