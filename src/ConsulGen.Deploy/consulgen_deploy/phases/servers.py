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
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..consul.members import is_alive
from ..consul.raft import compute_quorum, find_peer, is_peer
from ..hosts.installer import Action
from ..model.contract import Host
from ..model.state import HostRecord
from ..policy.host_actions import (
    find_action,
    gets_initial_token,
    is_leader,
    is_new,
    is_unproven,
    is_up,
    joins_without_proxy_tokens,
    needs_initial_token,
    needs_own_step,
    stays_up,
)
from ..policy.leaderless import is_new_datacenter
from ..policy.leftovers import list_replaced, may_remove
from ..run.deployment import Deployment
from .catalog import decide_repairs
from .host_changes import change_hosts, create_options, keep_services_up
from .installing import compare_again, run_on_host
from .records import record_host, record_node_id
from .removal import decide_removal
from .replicas import repair_replicas
from .snapshots import decide_snapshot, release_first_snapshot
from .step import Step
from .stopping import prepare_stop, shorten_replay
from .survey import survey_again


class Rank(enum.IntEnum):
    """The order of servers. Those that are down or new raise the failure tolerance, so they come first."""

    BROKEN_AND_ALONE = enum.auto()  # Only its restart lets others join.
    DOWN = enum.auto()
    NEW = enum.auto()
    FAILED_BEFORE = enum.auto()
    FOLLOWER = enum.auto()
    LEADER = enum.auto()
    REPLACES_FOLLOWER = enum.auto()
    REPLACES_LEADER = enum.auto()


def decide_primaries(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.datacenters:
        if deployment.contract.is_primary(datacenter):
            yield from decide(deployment, datacenter)


def decide_secondaries(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.datacenters:
        if not deployment.contract.is_primary(datacenter):
            yield from decide(deployment, datacenter)


def decide_for_proxies(deployment: Deployment) -> Iterator[Step]:
    """Restarts the servers that have started before the tokens of their proxies existed."""
    for server in deployment.hosts:
        if gets_initial_token(deployment, server) and deployment.settings_of(server).proxies:
            yield decide_second_start(deployment, server)


def decide_for_new_servers(deployment: Deployment, datacenter: str) -> Iterator[Step]:
    """Restarts new servers with proxies. All must have joined first, or there may be no quorum without one."""
    for server in deployment.hosts:
        if server.datacenter == datacenter and joins_without_proxy_tokens(deployment, server):
            yield decide_second_start(deployment, server)


def decide_second_start(deployment: Deployment, server: Host) -> Step:
    """Returns the step that restarts a server which lacked its proxies' tokens. save_proxy_tokens says why."""
    return Step(partial(restart_again, deployment, server), f"Restart {server.name} for its proxies")


def restart_again(deployment: Deployment, server: Host) -> None:
    survey_again(deployment, server.datacenter)
    compare_again(deployment, server)
    record_host(deployment, server).must_restart = True
    # In a new datacenter, the other instances of its services can be on clients, which start later.
    was_running = server.datacenter not in deployment.progress.repaired
    change_server(deployment, server, Action.RESTART, needs_quorum=True, keeps_services=was_running)


def decide(deployment: Deployment, datacenter: str) -> Iterator[Step]:
    if deployment.contract.is_external:
        return
    old = [r for r in deployment.old_hosts if r.datacenter == datacenter and r.is_server and may_remove(deployment, r)]
    if datacenter in deployment.statuses:
        yield from decide_with_leader(deployment, datacenter, old)
    elif old and is_new_datacenter(deployment, datacenter):  # in the preview of an empty start
        yield decide_snapshot(deployment, datacenter)
        for record in old:
            yield from decide_removal(deployment, [record])


def decide_with_leader(deployment: Deployment, datacenter: str, old: list[HostRecord]) -> Iterator[Step]:
    changing = [host for host in deployment.contract.servers_in(datacenter) if needs_own_step(deployment, host)]
    dead = [record for record in old if is_dispensable(deployment, record)]
    replaced = {host: [r for r in list_replaced(deployment, host) if r not in dead] for host in changing}
    changing.sort(key=lambda host: find_rank(deployment, host, replaced[host]))
    # The leader goes last, so that there is only one election.
    others = [record for record in old if record not in dead and not any(record in r for r in replaced.values())]
    others.sort(key=lambda record: is_leader(deployment, record))

    restarts = any(is_up(deployment, host) and not stays_up(deployment, host) for host in changing)
    if old or restarts or any(is_new(deployment, host) for host in changing):
        yield decide_snapshot(deployment, datacenter)
    for record in dead:
        yield from decide_removal(deployment, [record])
    yield from decide_repairs(
        deployment, [host for host in deployment.contract.servers_in(datacenter) if host.key in deployment.reports]
    )
    for host in changing:
        for record in replaced[host]:
            yield from decide_removal(deployment, [record])
        yield decide_change(deployment, host)
    yield from decide_for_new_servers(deployment, datacenter)
    for record in others:
        yield from decide_removal(deployment, [record])
    primary_servers = deployment.contract.servers_in(deployment.contract.primary_of(datacenter))
    if old or changing or any(host.key in deployment.progress.applied for host in primary_servers):
        yield Step(partial(survey_again, deployment, datacenter))
    yield Step(partial(release_first_snapshot, deployment, datacenter))


def decide_change(deployment: Deployment, server: Host) -> Step:
    action, is_alone = find_action(deployment, server), is_broken_and_alone(deployment, server)
    verbs = {Action.START: "Add" if is_new(deployment, server) else "Start", Action.RESTART: "Restart"}
    outage = ", the only server, with an outage" if is_alone and action is Action.RESTART else ""
    change = partial(change_server, deployment, server, action, needs_quorum=not is_alone)
    return Step(change, f"{verbs.get(action, 'Change')} {server.name}{outage}")


def is_dispensable(deployment: Deployment, record: HostRecord) -> bool:
    """Whether the old server has failed, and the quorum doesn't need it. One that can't gossip may still replicate."""
    status = deployment.statuses[record.datacenter]
    if find_peer(status.peers, record) is None:
        return True
    voters = [peer for peer in status.peers if peer.is_voter]
    alive = [peer for peer in voters if is_alive(status.members, peer.node)]
    return not is_alive(status.members, record.node) and len(alive) >= compute_quorum(len(voters))


def is_broken_and_alone(deployment: Deployment, server: Host) -> bool:
    """Whether this is the only server, has a change that never passed a gate, and another one has failed to join it."""
    is_alone = all(is_peer(server, peer) for peer in deployment.statuses[server.datacenter].peers)
    others = [host for host in deployment.contract.servers_in(server.datacenter) if host is not server]
    return is_alone and is_unproven(deployment, server) and any(is_unproven(deployment, host) for host in others)


def find_rank(deployment: Deployment, host: Host, replaced: list[HostRecord]) -> Rank:
    if any(record.is_server and record.datacenter == host.datacenter for record in replaced):
        replaces_leader = any(is_leader(deployment, record) for record in replaced)
        return Rank.REPLACES_LEADER if replaces_leader else Rank.REPLACES_FOLLOWER
    if is_broken_and_alone(deployment, host):
        return Rank.BROKEN_AND_ALONE
    if is_new(deployment, host):
        return Rank.NEW
    if not is_up(deployment, host):
        return Rank.DOWN
    if deployment.state.find_attempt(host):
        return Rank.FAILED_BEFORE
    return Rank.LEADER if is_leader(deployment, host) else Rank.FOLLOWER


def change_server(
    deployment: Deployment, server: Host, action: Action, needs_quorum: bool, keeps_services: bool = True
) -> None:
    """Stops a server only while the others prove a quorum. It must then vote and catch up, or it is rolled back."""
    options = create_options(
        deployment, server, may_restart=True, with_initial_token=needs_initial_token(deployment, server)
    )
    if action not in (Action.START, Action.RESTART):  # The management token can need a restart.
        action = run_on_host(deployment, server, ["check", *options.to_arguments()], options.with_initial_token).action
    deployment.apis[server.datacenter].avoid(deployment.relays[server.key])
    if keeps_services:
        keep_services_up(deployment, [server], restarting=[server] if action is Action.RESTART else [])
    if action is Action.RESTART:
        shorten_replay(deployment, server)
        prepare_stop(deployment, [server], needs_quorum)
    else:
        options = replace(options, restart=False)
    change_hosts(deployment, {server: options})
    deployment.apis[server.datacenter].prefer(deployment.relays[server.key])
    record_node_id(deployment, server)
    if action in (Action.START, Action.RESTART):
        repair_replicas(deployment, server.datacenter, [server])
