"""Makes the cluster forget an agent's old node ID.

Consul reserves a node's name for the ID that it has seen first, and rejects the same name with another ID. An agent has
another ID if it has lost its data, or if a restore has brought back an older catalog.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from functools import partial

from ...consul.members import WAN_FAILURE_SECONDS, deregister_nodes, force_leave
from ...consul.raft import find_peer
from ...model.contract import Host, name_hosts
from ...model.errors import ApiError
from ...model.state import HostRecord
from ...policy.facts import Facts
from ...policy.federation import list_working_servers
from ...policy.host_actions import is_new
from ...policy.old_hosts import list_replaced_hosts
from ...run.run import Run
from ..health.quorum import await_quorum_without
from ..step import Step


def decide_node_repairs(facts: Facts, datacenter: str, hosts: Sequence[Host]) -> Iterator[Step]:
    """Yields the steps that remove the stale members and node IDs of these hosts."""
    status = facts.observed.datacenters.get(datacenter)
    if status is None or facts.has_only_clients(datacenter):  # The token of a client can't remove members.
        return
    agents = [host for host in hosts if host.is_agent and not has_predecessor(facts, host)]
    # Gossip still lists a server that has left, although its removal has freed its name.
    removed = {record.node.lower() for record in facts.progress.removed if record.datacenter == datacenter}
    members = status.members.keys() - removed
    known = [host for host in agents if host.node.lower() in members or find_peer(status.peers, host)]
    without_data = [host for host in known if is_new(facts, host)]
    if without_data:
        title = f"Remove the stale member and catalog entries of {name_hosts(without_data)}"
        yield Step(partial(forget_emptied_agents, hosts=without_data), title)
    with_other_id = [host for host in agents if host not in without_data and status.has_other_node_id(host)]
    if with_other_id:
        title = f"Remove the old node IDs of {name_hosts(with_other_id)} from the catalog"
        yield Step(partial(forget_node_ids, hosts=with_other_id), title)


def has_predecessor(facts: Facts, host: Host) -> bool:
    """Whether an old host has the same node name or Raft address. The removal of that old host frees both."""
    records = list_replaced_hosts(facts, host)
    return any(
        record.node.lower() == host.node.lower() or (host.raft and record.raft == host.raft) for record in records
    )


def forget_emptied_agents(run: Run, hosts: Sequence[Host]) -> None:
    """Makes the cluster forget agents that have lost their data, before they start empty."""
    datacenter = hosts[0].datacenter
    for host in hosts:
        if host.is_server:
            await_quorum_without(run.connections, host)
    forget_members(run, datacenter, hosts)
    forget_node_ids(run, hosts)


def forget_members(run: Run, datacenter: str, agents: Sequence[Host | HostRecord]) -> None:
    """Waits until gossip marks the agents as failed, and removes them from the gossip pools and Raft.

    Raises TimedOut.
    """
    has_servers = any(agent.is_server for agent in agents)
    seconds = max(run.options.timeout, WAN_FAILURE_SECONDS if has_servers else 0)
    run.connections.wait_until("the old agents to leave", partial(try_to_forget, run, datacenter, agents), seconds)


def try_to_forget(run: Run, datacenter: str, agents: Sequence[Host | HostRecord]) -> list[str]:
    """Forces the agents to leave, and returns what any server still knew about them. Raises ApiError.

    It asks each server, because each has its own list of members. A leader with an outdated list registers a removed
    client again. And any server with an outdated list fails to read the keyring of a removed datacenter.
    """
    obstacles = force_leave(run.connections.apis[datacenter], datacenter, agents)
    if obstacles:
        return obstacles
    for server in list_working_servers(run.facts, datacenter):
        with contextlib.suppress(ApiError):  # The gates of later steps deal with a server that has stopped.
            obstacles += force_leave(run.connections.api_of(server), datacenter, agents)
    return obstacles


def forget_node_ids(run: Run, hosts: Sequence[Host]) -> None:
    """Deletes the hosts' nodes from the catalog. Their agents then register again, with their current IDs."""
    api = run.connections.apis[hosts[0].datacenter]
    run.connections.retry(
        "the old nodes to be deregistered", lambda: deregister_nodes(api, (host.node for host in hosts))
    )
