"""Finds what only looks healthy: an outdated catalog, a server that stores nothing, and a peering without traffic.

`audit` has the same checks in C#, and LiveHealthTests compares the two.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence, Set
from functools import partial
from typing import NamedTuple, TypeVar

from ...consul.api import Api, Json, call
from ...consul.members import ALIVE, SEGMENT_KEY, call_members, parse_members
from ...consul.raft import Peer, read_peers
from ...model.clock import Clock, format_unix_time
from ...model.errors import list_names
from ...run.connections import Connections

PAUSES = (1, 2, 4, 8)  # the seconds before each further look. An agent that has just joined syncs within 3 seconds.
LARGE_DATACENTER = 128  # Each doubling of the members beyond this number adds 3 seconds (agent/ae/ae.go).
LARGE_DATACENTER_PAUSES = (*PAUSES, 16)
MAX_SILENCE = 300  # A peering may be silent for this many seconds. Its heartbeats come every 15 seconds.
NEVER_SYNCED = (
    "These agents are alive, but have never synced with the catalog: {}. Check their agent tokens, and that they "
    "can reach the servers' RPC port."
)
GONE = (
    "These nodes are no longer members, so their services keep their last status: {}. Restart their agents, or "
    "remove them through /v1/catalog/deregister."
)
DIFFERS_FROM_SERVERS = (
    "The catalog differs from these services and checks of servers: {}. Read the logs of these servers."
)

Suspect = TypeVar("Suspect")


class Mismatch(NamedTuple):
    """Something that the catalog has wrong."""

    message: str  # one of the three templates above
    name: str  # the name of the node, service or check


def keep_lasting(
    clock: Clock, member_count: int, suspects: set[Suspect], look_again: Callable[[], set[Suspect]]
) -> set[Suspect]:
    """Returns the suspects that each further look finds too, so that a change in progress doesn't count."""
    pauses = LARGE_DATACENTER_PAUSES if member_count > LARGE_DATACENTER else PAUSES
    for seconds in pauses:
        if suspects:
            clock.sleep(seconds)
            suspects = suspects & look_again()
    return suspects


def read_lasting_mismatches(connections: Connections, datacenter: str, member_count: int) -> set[Mismatch]:
    """Returns where the catalog keeps differing from the members and from the servers. Raises ApiError."""
    if connections.facts.observed.is_remote(datacenter):  # An agent knows only the members of its own datacenter.
        return set()
    look = partial(read_mismatches, connections, datacenter)
    return keep_lasting(connections.clock, member_count, look(), look)


def describe_mismatches(mismatches: Set[Mismatch]) -> Iterator[str]:
    """Yields one message for each kind of mismatch."""
    for message in sorted({mismatch.message for mismatch in mismatches}):
        names = sorted(mismatch.name for mismatch in mismatches if mismatch.message == message)
        yield message.format(list_names(names))


def read_mismatches(connections: Connections, datacenter: str) -> set[Mismatch]:
    """Returns the mismatches of this moment. Raises ApiError."""
    facts = connections.facts
    listed, nodes = connections.apis[datacenter].read(
        call_members(), call("GET", "catalog/nodes", fields=("Node", "Meta", "TaggedAddresses"))
    )
    members = parse_members(listed)
    # The leader registers each new member without TaggedAddresses. Only the agent's own sync adds them.
    synced = {node["Node"].lower() for node in nodes if node["TaggedAddresses"] is not None}
    never_synced = {member.name for name, member in members.items() if member.status == ALIVE and name not in synced}
    if facts.has_only_clients(datacenter):  # The other nodes belong to another team.
        return {
            Mismatch(NEVER_SYNCED, host.node)
            for host in facts.contract.clients_in(datacenter)
            if host.node in never_synced
        }

    found = {Mismatch(NEVER_SYNCED, name) for name in never_synced}
    for node in nodes:
        if was_registered_by_agent(node) and node["Node"].lower() not in members:
            found.add(Mismatch(GONE, node["Node"]))
    for server in facts.list_reachable_servers(datacenter):
        for name in read_agent_differences(connections.api_of(server), server.node):
            found.add(Mismatch(DIFFERS_FROM_SERVERS, f"{name} on {server.name}"))
    return found


def was_registered_by_agent(node: Json) -> bool:
    """Whether a catalog node belongs to an agent of the default network segment, and not to an external service."""
    meta = node["Meta"]
    if not meta:
        return "lan" in (node["TaggedAddresses"] or {})
    return bool(meta.get(SEGMENT_KEY) == "" and meta.get("external-node") != "true")


def read_agent_differences(api: Api, node: str) -> set[str]:
    """Returns the services that only the agent or only the catalog has, and the checks whose status differs."""
    services, checks, catalog, health = api.read(
        call("GET", "agent/services"),
        call("GET", "agent/checks"),
        call("GET", "catalog/node/{}", node),
        call("GET", "health/node/{}", node, fields=("CheckID", "Status")),
    )
    on_agent = {(check["CheckID"], check["Status"]) for check in checks.values()}
    listed = {(check["CheckID"], check["Status"]) for check in health or []}
    different = (set(services) ^ set((catalog or {}).get("Services") or {})) | {name for name, _ in on_agent ^ listed}
    return different - {"consul", "serfHealth"}  # The leader registers these two, so the agent never has them.


def read_stalled_servers(
    connections: Connections, datacenter: str, peers: Sequence[Peer], member_count: int
) -> set[str]:
    """Returns the followers that autopilot calls healthy, but that don't reach the leader's index. Raises ApiError."""
    index = max((peer.last_index for peer in peers if peer.is_leader), default=0)

    def look_again() -> set[str]:
        return {peer.node for peer in read_peers(connections.apis[datacenter]) if peer.last_index < index}

    suspects = {peer.node for peer in peers if peer.is_healthy and peer.last_index < index}
    return keep_lasting(connections.clock, member_count, suspects, look_again)


def read_silent_peerings(connections: Connections, datacenter: str) -> list[str]:
    """Returns the names of the active peerings over which nothing arrives."""
    [response] = connections.apis[datacenter].send(call("GET", "peerings"))
    if not response.ok:  # Peering is turned off, or this version of Consul doesn't have it.
        return []
    limit = format_unix_time(connections.clock.read_unix_time() - MAX_SILENCE)
    names = []
    for peering in response.body or []:
        stream = peering.get("StreamStatus") or {}
        latest = max(stream.get("LastHeartbeat") or "", stream.get("LastReceive") or "")  # These times are in UTC.
        if peering["State"] == "ACTIVE" and stream and latest < limit:
            names.append(peering["Name"])
    return names
