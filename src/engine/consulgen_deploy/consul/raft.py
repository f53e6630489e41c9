"""Reads the Raft peers, and proves with a test write which of them replicate.

Autopilot's verdicts are up to some seconds old, and it drops a dead voter after about ten seconds. So a damaged
datacenter of three servers looks like a healthy one of two. Only the index of a new write proves anything.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..model.contract import Host
from ..model.errors import ApiError
from ..model.state import HostRecord
from .api import ANONYMOUS, Api, call


@dataclass(frozen=True)
class Peer:
    id: str
    node: str  # "(unknown)" for a server that has left the gossip pool
    address: str  # ADDRESS:PORT
    is_voter: bool
    is_leader: bool
    is_healthy: bool = False  # autopilot's verdict
    last_index: int = 0  # the last index in the server's log, when autopilot last asked it

    def has_replicated(self, index: int) -> bool:
        return self.is_healthy and self.last_index >= index


def compute_quorum(voters: int) -> int:
    return voters // 2 + 1


def find_ip(raft_address: str) -> str:
    """Returns the IP address of ADDRESS:PORT."""
    return raft_address.rpartition(":")[0].strip("[]")


def parse_peers(configuration: Mapping[str, Any], health: Mapping[str, Any] | None = None) -> list[Peer]:
    verdicts = {server["Address"]: server for server in (health or {}).get("Servers") or []}
    peers = []
    for server in configuration["Servers"]:
        verdict = verdicts.get(server["Address"], {})
        peers.append(
            Peer(
                id=server["ID"],
                node=server["Node"],
                address=server["Address"],
                is_voter=server["Voter"],
                is_leader=server["Leader"],
                is_healthy=verdict.get("Healthy", False),
                last_index=verdict.get("LastIndex", 0),
            )
        )
    return peers


def read_leader(api: Api) -> str:
    """Returns the leader's ADDRESS:PORT, as far as the API's agent knows. Empty if it knows none, or doesn't answer."""
    [response] = api.send(call("GET", "status/leader", token=ANONYMOUS))
    return str(response.body) if response.ok else ""


def read_peers(api: Api) -> list[Peer]:
    """Returns the Raft peers with autopilot's verdicts. Raises ApiError without a leader."""
    return parse_peers(*api.read(call("GET", "operator/raft/configuration"), call("GET", "operator/autopilot/health")))


def is_peer(server: Host | HostRecord, peer: Peer) -> bool:
    """Whether the peer is this server. Its node ID stays the same if somebody moves it to another address."""
    if isinstance(server, HostRecord) and server.node_id == peer.id:
        return True
    if server.raft:  # Without a known Raft address, only the node name can tell.
        return peer.address == server.raft
    return server.is_server and peer.node.lower() == server.node.lower()


def find_peer(peers: Iterable[Peer], server: Host | HostRecord) -> Peer | None:
    return next((peer for peer in peers if is_peer(server, peer)), None)


def read_has_applied(api: Api, index: int) -> bool:
    """Whether the API's server has applied the write with this Raft index."""
    [agent] = api.read(call("GET", "agent/self"))
    return int(agent["Stats"]["raft"]["applied_index"]) >= index


def write_probe(api: Api, bundle_name: str) -> int:
    """Writes a key and deletes it again. Returns the Raft index of the write. Raises ApiError without a quorum."""
    key = f"consulgen/{bundle_name}/probe"
    _, stored, _ = api.read(
        call("PUT", "kv/{}", key, body=True), call("GET", "kv/{}?consistent", key), call("DELETE", "kv/{}", key)
    )
    if not stored:
        raise ApiError(f"{api.transport.name}: the test write failed, because another process deleted {key}")
    return int(stored[0]["ModifyIndex"])
