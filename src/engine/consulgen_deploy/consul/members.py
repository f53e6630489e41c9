"""Reads the members of a gossip pool, and makes the pool forget or readmit a member."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..model.contract import Contract, Host, is_at_least, parse_version
from ..model.state import HostRecord
from .api import Api, Request, call
from .raft import find_peer, parse_peers

ALIVE = "alive"
LEAVING = "leaving"
LEFT = "left"
FAILED = "failed"
STATUSES = {1: ALIVE, 2: LEAVING, 3: LEFT, 4: FAILED}  # serf's MemberStatus
# The WAN pool suspects a server for up to 180 s if few others can confirm it (memberlist's DefaultWANConfig), and
# probing it takes time too. When three of six servers were lost, it took 210 s.
WAN_FAILURE_SECONDS = 300
SEGMENT_KEY = "consul-network-segment"  # Each agent puts it into its node meta. It is empty outside of segments.


@dataclass(frozen=True)
class Member:
    name: str
    address: str
    status: str
    version: str
    node_id: str
    is_server: bool
    rpc_port: str  # Only a server has this port.
    gossip_port: int = 0  # 0 if the member comes from the catalog


# By name in lower case. In the WAN pool, a name ends with a dot and the datacenter.
Members = Mapping[str, Member]
# The metadata of each node in the catalog, by node name in lower case.
NodeMeta = Mapping[str, Mapping[str, str]]


def call_members(wan: bool = False) -> Request:
    path = "agent/members?wan=1" if wan else "agent/members"
    return call("GET", path, fields=("Name", "Addr", "Port", "Status", "Tags"))


def parse_members(body: Sequence[dict[str, Any]] | None) -> Members:
    """Parses the answer to `call_members`.

    It sorts the members by name. Consul's order changes with each request, and a run compares its preview with a later
    one.
    """
    members = {}
    for item in sorted(body or [], key=lambda item: str(item["Name"])):
        tags = item["Tags"]
        members[item["Name"].lower()] = Member(
            name=item["Name"],
            address=item["Addr"],
            status=STATUSES.get(item["Status"], "unknown"),
            version=tags.get("build", "").partition(":")[0],
            node_id=tags.get("id", ""),
            is_server=tags.get("role") == "consul",
            rpc_port=tags.get("port", ""),
            gossip_port=item["Port"],
        )
    return members


def read_catalog_members(api: Api) -> Members:
    """Returns the members as the catalog has them, which an agent of another datacenter can ask. Raises ApiError.

    Their versions are empty before Consul 1.16.1, which added `consul-version` to the metadata of nodes.
    """
    nodes, servers, checks = api.read(
        call("GET", "catalog/nodes", fields=("Node", "ID", "Address", "Meta")),
        call("GET", "catalog/service/consul", fields=("Node",)),
        call("GET", "health/state/critical", fields=("Node", "CheckID")),
    )
    server_names = {server["Node"] for server in servers or []}
    failed = {check["Node"] for check in checks or [] if check["CheckID"] == "serfHealth"}
    return {
        node["Node"].lower(): Member(
            name=node["Node"],
            address=node["Address"],
            status=FAILED if node["Node"] in failed else ALIVE,
            version=(node["Meta"] or {}).get("consul-version", ""),
            node_id=node["ID"],
            is_server=node["Node"] in server_names,
            rpc_port="",
        )
        for node in nodes
    }


def parse_node_meta(nodes: Sequence[dict[str, Any]]) -> NodeMeta:
    """Returns each node's metadata by its name in lower case, from the body of /v1/catalog/nodes."""
    return {node["Node"].lower(): node["Meta"] for node in nodes if node.get("Meta")}


def is_alive(members: Members, name: str) -> bool:
    member = members.get(name.lower())
    return member is not None and member.status == ALIVE


def describe_membership(host: Host, members: Members) -> str:
    """Returns why the agent isn't the member that the bundle says. Empty if it is."""
    member = members.get(host.node.lower())
    if not host.listed:  # Servers don't list the agents of network segments and partitions.
        return ""
    if member is None:
        return f"{host.name} is not a member of {host.datacenter}"
    if member.status != ALIVE:
        return f"{host.name} has the status {member.status} in {host.datacenter}"
    if member.version and parse_version(member.version) != parse_version(host.version):
        return f"{host.name} runs Consul {member.version}, expected {host.version}"
    return ""


def can_force_leave_wan(members: Members, contract: Contract) -> bool:
    """Whether all servers are new enough to force out a server of another datacenter."""
    first = contract.first_versions.force_leave_wan
    return all(is_at_least(member.version, first) for member in members.values() if member.is_server)


def force_leave(api: Api, datacenter: str, agents: Iterable[Host | HostRecord]) -> list[str]:
    """Makes the API's datacenter forget agents that have stopped. Returns a sentence for each trace that it found.

    It leaves a member alone until gossip reports it as failed. If it pruned a member that still ran, or that came back
    soon, Consul would never list it again: Serf erases it, but its failure detector doesn't (1.7.3 and 1.21.4).
    """
    lan_body, wan_body, raft = api.read(
        call_members(), call_members(wan=True), call("GET", "operator/raft/configuration")
    )
    lan = parse_members(lan_body)
    wan = parse_members(wan_body)
    peers = parse_peers(raft)
    obstacles = []
    requests = []
    for agent in agents:
        pools = []
        if agent.is_server:
            pools.append((wan, f"{agent.node}.{agent.datacenter}", "agent/force-leave/{}?prune=1&wan=1"))
        if agent.datacenter == datacenter:
            pools.append((lan, agent.node, "agent/force-leave/{}?prune=1"))
        for members, name, path in pools:
            member = members.get(name.lower())
            if member and member.status == FAILED:
                requests.append(call("PUT", path, name))
                obstacles.append(f"{name} is still a member")
            elif member and member.status != LEFT:
                obstacles.append(
                    f"Gossip hasn't reported {name} as failed yet. If Consul still runs at {member.address}, stop it"
                )
                break  # The request for the LAN pool prunes both pools (agent/consul/server.go, RemoveFailedNode).
        peer = find_peer(peers, agent) if agent.datacenter == datacenter else None
        if peer:
            requests.append(call("DELETE", "operator/raft/peer?id={}", peer.id))
            obstacles.append(f"{agent.node} is still a Raft peer")
    api.send(*requests)
    return obstacles


def ask_to_refute_leave(api: Api, members: Members, nodes: Iterable[str]) -> None:
    """Makes running agents that gossip lists as leaving join again.

    After a restart, other members can spread an agent's old leave with a later time than its new join, without telling
    the agent (Serf's MergeRemoteState). It then stays listed as leaving, and gets no serfHealth. But an agent does hear
    of a forced leave, and answers that with a new join.
    """
    leaving = [node for node in nodes if node.lower() in members and members[node.lower()].status == LEAVING]
    api.send(*(call("PUT", "agent/force-leave/{}", node) for node in leaving))


def ask_to_refute_wan_leave(api: Api, wan_members: Members, servers: Iterable[Host], contract: Contract) -> bool:
    """Makes running servers that the WAN pool lists as leaving join it again. Returns whether there were any.

    Autopilot causes that during a restart of about 20 s, which only the LAN pool notices (1.7.3 and 1.21.4).
    api: of the servers' datacenter. Before Consul 1.11, only the request for its LAN pool reaches the WAN pool.
    """
    requests = []
    for server in servers:
        member = wan_members.get(f"{server.node}.{server.datacenter}".lower())
        if member is None or member.status != LEAVING:
            continue
        if can_force_leave_wan(wan_members, contract):
            requests.append(call("PUT", "agent/force-leave/{}?wan=1", member.name))
        else:
            requests.append(call("PUT", "agent/force-leave/{}", server.node))
    api.send(*requests)
    return bool(requests)


def deregister_nodes(api: Api, nodes: Iterable[str]) -> None:
    api.require(*(call("PUT", "catalog/deregister", body={"Node": node}) for node in nodes))
