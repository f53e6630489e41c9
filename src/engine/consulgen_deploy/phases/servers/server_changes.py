"""Adds, restarts and removes the servers of a datacenter that has a leader, one at a time.

A server restarts if `install.sh check` has reported that its new files need that, or if it doesn't work as its files
say. After one snapshot, the servers are ordered by Rank. For each, `change_server` does this:

1. The other servers must replicate a new write, and be a quorum of those that should vote (quorum.py).
2. A leader hands over its leadership.
3. The deployment state records the attempt. `install.sh apply --restart` swaps the files and restarts Consul.
4. The server must be a member and a voter again, apply a write made after its restart, pass the health checks that it
   passed before, and open new TLS connections. Otherwise it is rolled back, and the run ends.
5. It must have the same data as the other servers (replicas.py).
"""

from __future__ import annotations

import enum
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...consul.members import is_alive
from ...consul.raft import compute_quorum, find_peer, is_peer
from ...hosts.report import Action
from ...model.contract import Host
from ...model.state import HostRecord
from ...policy.facts import Facts
from ...policy.host_actions import find_action, is_leader, is_new, is_unproven, is_up, needs_own_step, stays_up
from ...policy.install_options import create_apply_options
from ...policy.leaderless import is_new_datacenter
from ...policy.leftovers import may_remove
from ...policy.observations import Observations
from ...policy.old_hosts import list_replaced_hosts
from ...policy.tokens import gets_initial_token, joins_without_proxy_tokens, needs_initial_token
from ...run.run import Run
from ..health.outages import await_spare_instances
from ..hosts.host_changes import change_hosts
from ..hosts.installing import observe_server_again, run_on_host
from ..hosts.removal import decide_removal, decide_removal_before_successors, decide_removal_when_replaced
from ..hosts.stale_nodes import decide_node_repairs
from ..inspection.datacenters import observe_after_change
from ..state.records import record_node_id, record_required_restart
from ..step import Step
from .replicas import repair_replicas
from .snapshots import decide_snapshot, release_first_snapshot
from .stopping import prepare_stop, shorten_replay


class Rank(enum.IntEnum):
    """The order of servers. Those that are down or new raise the failure tolerance, so they come first."""

    BROKEN_AND_ALONE = enum.auto()  # The only server has a bad change, and no other can join until it restarts.
    DOWN = enum.auto()
    NEW = enum.auto()
    FAILED_BEFORE = enum.auto()
    FOLLOWER = enum.auto()
    LEADER = enum.auto()
    REPLACES_FOLLOWER = enum.auto()
    REPLACES_LEADER = enum.auto()


def decide_primary_servers(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.selection.datacenters:
        if facts.contract.is_primary(datacenter):
            yield from decide_server_changes(facts, datacenter)


def decide_secondary_servers(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.selection.datacenters:
        if not facts.contract.is_primary(datacenter):
            yield from decide_server_changes(facts, datacenter)


def decide_restarts_after_bootstrap(facts: Facts) -> Iterator[Step]:
    """Restarts the servers that have started before the tokens of their proxies existed."""
    for server in facts.compared_hosts:
        if gets_initial_token(facts, server) and facts.bundle.settings_of(server).proxies:
            yield decide_second_start(server)


def decide_restarts_after_join(facts: Facts, datacenter: str) -> Iterator[Step]:
    """Restarts new servers with proxies. All must have joined first, or there may be no quorum without one."""
    for server in facts.compared_hosts:
        if server.datacenter == datacenter and joins_without_proxy_tokens(facts, server):
            yield decide_second_start(server)


def decide_second_start(server: Host) -> Step:
    """Returns the step that restarts a server once more.

    A proxy whose token was missing at the start gets no updates.
    """
    return Step(partial(restart_again, server=server), f"Restart {server.name} for its proxies")


def restart_again(run: Run, server: Host) -> None:
    observe_after_change(run, server.datacenter)
    observe_server_again(run, server)
    record_required_restart(run, server)
    # In a new datacenter, the other instances of its services can be on clients, which start later.
    was_running = server.datacenter not in run.progress.repaired
    change_server(run, server, Action.RESTART, needs_quorum=True, keeps_services=was_running)


def decide_server_changes(facts: Facts, datacenter: str) -> Iterator[Step]:
    if facts.contract.is_external:
        return
    old = [
        record
        for record in facts.old_hosts
        if record.datacenter == datacenter and record.is_server and may_remove(facts, record)
    ]
    if facts.observed.is_available(datacenter):
        yield from decide_with_leader(facts, datacenter, old)
    elif old and is_new_datacenter(facts, datacenter):  # This is the preview of an empty start.
        yield decide_snapshot(datacenter)
        for record in old:
            yield from decide_removal([record])


def decide_with_leader(facts: Facts, datacenter: str, old: Sequence[HostRecord]) -> Iterator[Step]:
    """Yields all steps for the servers of an available datacenter. `old` are the servers to remove."""
    servers = facts.contract.servers_in(datacenter)
    changing = [host for host in servers if needs_own_step(facts, host)]

    # An old server goes first if it is dead, just before its successor if it is in that one's way, and otherwise last.
    dead = [record for record in old if is_dispensable(facts.observed, record)]
    replaced_by = {
        host: [record for record in list_replaced_hosts(facts, host) if record not in dead] for host in changing
    }
    replaced = [record for records in replaced_by.values() for record in records]
    removed_last = [record for record in old if record not in dead and record not in replaced]
    # With the leader last, there is only one election.
    removed_last.sort(key=lambda record: is_leader(facts.observed, record))
    changing.sort(key=lambda host: find_rank(facts, host, replaced_by[host]))

    restarts = any(is_up(facts, host) and not stays_up(facts, host) for host in changing)
    if old or restarts or any(is_new(facts, host) for host in changing):
        yield decide_snapshot(datacenter)
    for record in dead:
        yield from decide_removal([record])
    yield from decide_node_repairs(facts, datacenter, [host for host in servers if host.key in facts.observed.reports])
    for host in changing:
        for record in replaced_by[host]:
            yield from decide_removal_before_successors([record])
        yield decide_change(facts, host)
    yield from decide_restarts_after_join(facts, datacenter)
    for record in removed_last:
        yield from decide_removal_when_replaced([record])

    primary_servers = facts.contract.servers_in(facts.contract.primary_of(datacenter))
    if old or changing or any(host.key in facts.progress.applied for host in primary_servers):
        yield Step(partial(observe_after_change, datacenter=datacenter))
    yield Step(partial(release_first_snapshot, datacenter=datacenter))


def decide_change(facts: Facts, server: Host) -> Step:
    action = find_action(facts, server)
    is_alone = is_broken_and_alone(facts, server)
    verbs = {Action.START: "Add" if is_new(facts, server) else "Start", Action.RESTART: "Restart"}
    outage = ", the only server, with an outage" if is_alone and action is Action.RESTART else ""
    change = partial(change_server, server=server, action=action, needs_quorum=not is_alone)
    return Step(change, f"{verbs.get(action, 'Change')} {server.name}{outage}")


def is_dispensable(observed: Observations, record: HostRecord) -> bool:
    """Whether the old server has failed, and the quorum doesn't need it. One that can't gossip may still replicate."""
    status = observed.datacenters[record.datacenter]
    if find_peer(status.peers, record) is None:
        return True
    voters = [peer for peer in status.peers if peer.is_voter]
    alive = [peer for peer in voters if is_alive(status.members, peer.node)]
    return not is_alive(status.members, record.node) and len(alive) >= compute_quorum(len(voters))


def is_broken_and_alone(facts: Facts, server: Host) -> bool:
    """Whether this is the only server, has a change that never passed a gate, and another one has failed to join it."""
    is_alone = all(is_peer(server, peer) for peer in facts.observed.datacenters[server.datacenter].peers)
    others = [host for host in facts.contract.servers_in(server.datacenter) if host is not server]
    return is_alone and is_unproven(facts, server) and any(is_unproven(facts, host) for host in others)


def find_rank(facts: Facts, host: Host, replaced: Sequence[HostRecord]) -> Rank:
    if any(record.is_server and record.datacenter == host.datacenter for record in replaced):
        replaces_leader = any(is_leader(facts.observed, record) for record in replaced)
        return Rank.REPLACES_LEADER if replaces_leader else Rank.REPLACES_FOLLOWER
    if is_broken_and_alone(facts, host):
        return Rank.BROKEN_AND_ALONE
    if is_new(facts, host):
        return Rank.NEW
    if not is_up(facts, host):
        return Rank.DOWN
    if facts.state.find_attempt(host):
        return Rank.FAILED_BEFORE
    return Rank.LEADER if is_leader(facts.observed, host) else Rank.FOLLOWER


def change_server(run: Run, server: Host, action: Action, needs_quorum: bool, keeps_services: bool = True) -> None:
    """Changes one server, with the checks that this module's docstring lists. Raises DeployError.

    needs_quorum: false only for a single server, which has no others to take over.
    keeps_services: whether the server's services must have a healthy instance on another host first.
    """
    options = create_apply_options(
        run.facts, server, may_restart_server=True, with_initial_token=needs_initial_token(run.facts, server)
    )
    if action not in (Action.START, Action.RESTART):  # Ask again, because the initial token can require a restart.
        report = run_on_host(run.connections, server, ["check", *options.to_arguments()], options.with_initial_token)
        action = report.action
    run.connections.apis[server.datacenter].avoid(run.connections.relays[server.key])
    if keeps_services:
        await_spare_instances(run.connections, [server], restarting=[server] if action is Action.RESTART else [])
    if action is Action.RESTART:
        shorten_replay(run, server)
        prepare_stop(run, [server], needs_quorum)
    else:
        options = replace(options, restart=False)
    change_hosts(run, {server: options})
    run.connections.apis[server.datacenter].prefer(run.connections.relays[server.key])
    record_node_id(run, server)
    if action in (Action.START, Action.RESTART):
        repair_replicas(run, server.datacenter, [server])
