"""What must happen before a server stops."""

from __future__ import annotations

import contextlib

from ..consul.api import call
from ..consul.raft import Peer, is_peer, read_peers
from ..model.contract import Host, parse_version
from ..model.errors import DeployError
from ..policy.federation import needs_primary_for_election
from ..run.deployment import Deployment
from .federation import await_primary
from .quorum import await_quorum_without


def prepare_stop(deployment: Deployment, servers: list[Host], needs_quorum: bool = True) -> None:
    """Returns once these servers of one datacenter may stop together. Raises DeployError."""
    datacenter = servers[0].datacenter
    if needs_primary_for_election(deployment, datacenter) and find_successors(deployment, servers) is not None:
        await_primary(deployment, datacenter, servers)
    if needs_quorum:
        await_quorum_without(deployment, *servers)
    successors = find_successors(deployment, servers)
    if successors:  # Before Consul 1.15, this fails, and the other servers elect a leader after a few seconds.
        target = f"?id={successors[0].id}" if len(servers) > 1 else ""  # Otherwise Raft picks the best one.
        [response] = deployment.apis[datacenter].send_with_any_token(
            call("POST", "operator/raft/transfer-leader" + target)
        )
        if response.ok:
            await_quorum_without(deployment, *servers)


def find_successors(deployment: Deployment, servers: list[Host]) -> list[Peer] | None:
    """Returns the other voters, the most up to date first. None unless one of the servers is the leader now."""
    datacenter = servers[0].datacenter
    peers = deployment.retry(f"{datacenter} to answer", lambda: read_peers(deployment.apis[datacenter]))
    others = [peer for peer in peers if not any(is_peer(server, peer) for server in servers)]
    if not any(peer.is_leader for peer in peers if peer not in others):
        return None
    return sorted((peer for peer in others if peer.is_voter), key=lambda peer: -peer.last_index)


def shorten_replay(deployment: Deployment, server: Host) -> None:
    """Makes a server save its own snapshot, so that it has little to replay, if a replay could give it other data.

    A start can skip entries. And another minor version can apply them differently: Consul 1.17 assigns virtual IPs
    for the configuration entries of 1.15. The snapshot also makes what the server lacks permanent, so compare it
    first. If this fails, the next comparison finds a loss.

    Until its replay, a server also lacks newer tokens, and can stop watching the configuration of its proxies for good.
    """
    running = deployment.reports[server.key].running_version
    is_upgrade = running and parse_version(running)[:2] != parse_version(server.version)[:2]
    can_save = server.is_server and server.key in deployment.relays and server not in deployment.missing_data
    if can_save and (server.skips_entries or is_upgrade or deployment.settings_of(server).proxies):
        with contextlib.suppress(DeployError):
            [path] = deployment.api_of(server).read(call("GET", "snapshot?stale", snapshot_name="own"))
            deployment.relay_of(server).remove_file(path)
