"""Makes the cluster forget old agents. Consul reserves a node's name for its old ID, and rejects a new one."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from functools import partial

from ..consul.members import WAN_FAILURE_SECONDS, deregister_nodes, force_leave
from ..consul.raft import find_peer
from ..model.contract import Host, name_hosts
from ..model.errors import ApiError
from ..model.state import HostRecord
from ..policy.host_actions import is_new
from ..policy.leftovers import list_replaced
from ..run.deployment import Deployment
from .federation import list_working_servers
from .quorum import await_quorum_without
from .step import Step


def decide_repairs(deployment: Deployment, hosts: list[Host]) -> Iterator[Step]:
    """Yields the steps that remove stale members and node IDs of these hosts, which are all in one datacenter."""
    status = deployment.statuses.get(hosts[0].datacenter) if hosts else None
    if status is None or deployment.has_only_clients(hosts[0].datacenter):
        return
    agents = [host for host in hosts if host.is_agent and not has_predecessor(deployment, host)]
    known = [host for host in agents if host.node.lower() in status.members or find_peer(status.peers, host)]
    empty = [host for host in known if is_new(deployment, host)]
    if empty:
        title = f"Remove the stale member and catalog entries of {name_hosts(empty)}"
        yield Step(partial(forget_lost_data, deployment, empty), title)
    mismatched = [host for host in agents if host not in empty and status.has_other_node_id(host)]
    if mismatched:
        title = f"Remove the old node IDs of {name_hosts(mismatched)} from the catalog"
        yield Step(partial(forget_node_ids, deployment, mismatched), title)


def has_predecessor(deployment: Deployment, host: Host) -> bool:
    """Whether an old host has its node name or its Raft address. The cluster forgets both when that is removed."""
    records = list_replaced(deployment, host)
    return any(
        record.node.lower() == host.node.lower() or (host.raft and record.raft == host.raft) for record in records
    )


def forget_lost_data(deployment: Deployment, hosts: list[Host]) -> None:
    """Makes the cluster forget agents that have lost their data, before they start empty."""
    datacenter = hosts[0].datacenter
    for host in hosts:
        if host.is_server:
            await_quorum_without(deployment, host)
    forget_members(deployment, datacenter, hosts)
    forget_node_ids(deployment, hosts)


def forget_members(deployment: Deployment, datacenter: str, agents: Sequence[Host | HostRecord]) -> None:
    """Waits until the datacenter has missed them, and removes them from its gossip pools and Raft. Raises TimedOut."""
    has_servers = any(agent.is_server for agent in agents)
    seconds = max(deployment.options.timeout, WAN_FAILURE_SECONDS if has_servers else 0)
    deployment.wait_until("the old agents to leave", partial(try_to_forget, deployment, datacenter, agents), seconds)


def try_to_forget(deployment: Deployment, datacenter: str, agents: Sequence[Host | HostRecord]) -> list[str]:
    """Returns what a server still knows about the agents. Raises ApiError.

    Each server has its own list of members. With an outdated one, a leader registers a removed client again, and any
    server fails to read the keyring of a removed datacenter.
    """
    obstacles = force_leave(deployment.apis[datacenter], datacenter, agents)
    for server in [] if obstacles else list_working_servers(deployment, datacenter):
        with contextlib.suppress(ApiError):  # The gates of later steps deal with a server that has stopped.
            obstacles += force_leave(deployment.api_of(server), datacenter, agents)
    return obstacles


def forget_node_ids(deployment: Deployment, hosts: list[Host]) -> None:
    """Deregisters agents that run with another ID than the catalog has, as after a restore. They register again."""
    api = deployment.apis[hosts[0].datacenter]
    deployment.retry("the old nodes to be deregistered", lambda: deregister_nodes(api, (h.node for h in hosts)))
