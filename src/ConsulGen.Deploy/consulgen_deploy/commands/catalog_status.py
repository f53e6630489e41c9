"""Finds what only looks healthy, for `status`. `audit` has the same checks, and LiveHealthTests compares the two."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from ..consul.api import Api, call
from ..consul.members import ALIVE, SEGMENT_KEY, call_members, parse_members
from ..consul.raft import Peer, read_peers
from ..model.clock import format_unix_time
from ..model.errors import list_names
from ..run.deployment import Deployment

PAUSES = (1, 2, 4, 8)  # in seconds. An agent that has just joined syncs within three.
MAX_SILENCE = 300  # of a peering, in seconds. Heartbeats come every 15.
NEVER_SYNCED = (
    "These agents are alive, but have never synced with the catalog: {}. Check their agent tokens, and that they "
    "can reach the servers' RPC port."
)
GONE = (
    "These nodes are no longer members, so their services keep their last status: {}. Restart their agents, or "
    "remove them through /v1/catalog/deregister."
)
OUTDATED = "The catalog differs from these services and checks of servers: {}. Read the logs of these servers."

Suspects = set[tuple[str, str]]  # each with the message that describes it, and its name


def confirm(deployment: Deployment, suspects: Suspects, look: Callable[[], Suspects]) -> Suspects:
    """Returns the suspects that each further look finds too. It waits only while there are some."""
    for seconds in PAUSES:
        if suspects:
            deployment.clock.sleep(seconds)
            suspects = suspects & look()
    return suspects


def report_catalog(deployment: Deployment, datacenter: str) -> None:
    """Reports where the catalog differs from the members and from the servers. Raises ApiError."""
    if deployment.is_remote(datacenter):  # An agent knows only the members of its own datacenter.
        text = f"The catalog of {datacenter} wasn't checked, because `deploy.api` leads to another datacenter."
        deployment.result.notes.append(text)
        return
    look = partial(find_mismatches, deployment, datacenter)
    found = confirm(deployment, look(), look)
    for message in sorted({message for message, _ in found}):
        deployment.result.add_error(message.format(list_names(sorted(name for one, name in found if one == message))))


def find_mismatches(deployment: Deployment, datacenter: str) -> Suspects:
    """Returns the differences of this moment. The leader registers a member without TaggedAddresses."""
    listed, nodes = deployment.apis[datacenter].read(
        call_members(), call("GET", "catalog/nodes", fields=("Node", "Meta", "TaggedAddresses"))
    )
    members = parse_members(listed)
    synced = {node["Node"].lower() for node in nodes if node["TaggedAddresses"] is not None}
    found = {(NEVER_SYNCED, one.name) for name, one in members.items() if one.status == ALIVE and name not in synced}
    if deployment.has_only_clients(datacenter):  # The other nodes belong to another team.
        own = {host.node for host in deployment.contract.clients_in(datacenter)}
        return {(message, name) for message, name in found if name in own}
    for node in nodes:
        meta = node["Meta"] or {}
        had_agent = meta.get(SEGMENT_KEY) == "" or (not meta and "lan" in (node["TaggedAddresses"] or {}))
        if had_agent and meta.get("external-node") != "true" and node["Node"].lower() not in members:
            found.add((GONE, node["Node"]))
    for host in deployment.list_reachable_servers(datacenter):
        found |= {(OUTDATED, f"{one} on {host.name}") for one in compare_agent(deployment.api_of(host), host.node)}
    return found


def compare_agent(api: Api, node: str) -> set[str]:
    """Returns the services that only the agent or only the catalog has, and the checks whose status differs."""
    services, checks, catalog, health = api.read(
        call("GET", "agent/services"),
        call("GET", "agent/checks"),
        call("GET", "catalog/node/{}", node),
        call("GET", "health/node/{}", node, fields=("CheckID", "Status")),
    )
    own = {(check["CheckID"], check["Status"]) for check in checks.values()}
    listed = {(check["CheckID"], check["Status"]) for check in health or []}
    different = (set(services) ^ set((catalog or {}).get("Services") or {})) | {name for name, _ in own ^ listed}
    return different - {"consul", "serfHealth"}  # The leader registers these.


def find_stalled_servers(deployment: Deployment, datacenter: str, peers: list[Peer]) -> set[str]:
    """Returns the followers that autopilot calls healthy, but that don't reach the leader's index. Raises ApiError."""
    index = max((peer.last_index for peer in peers if peer.is_leader), default=0)

    def list_behind(peers: list[Peer]) -> Suspects:
        return {("", peer.node) for peer in peers if peer.last_index < index}

    suspects = list_behind([peer for peer in peers if peer.is_healthy])
    stalled = confirm(deployment, suspects, lambda: list_behind(read_peers(deployment.apis[datacenter])))
    return {node for _, node in stalled}


def report_silent_peerings(deployment: Deployment, datacenter: str) -> None:
    """Reports active peerings over which nothing arrives. Consul answers with an error if it has no peering."""
    [response] = deployment.apis[datacenter].send(call("GET", "peerings"))
    limit = format_unix_time(deployment.clock.read_unix_time() - MAX_SILENCE)
    for peering in (response.body or []) if response.ok else []:
        stream = peering.get("StreamStatus") or {}
        latest = max(stream.get("LastHeartbeat") or "", stream.get("LastReceive") or "")  # Consul sends them in UTC.
        if peering["State"] == "ACTIVE" and stream and latest < limit:
            deployment.result.add_error(
                f"The peering of {datacenter} with {peering['Name']} is active, but has had no heartbeat or data for "
                "more than 5 minutes. Check the connection to the peer's gRPC port."
            )
