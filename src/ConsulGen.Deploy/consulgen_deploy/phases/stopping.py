"""What must happen before a server stops."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from functools import partial

from ..consul.api import call
from ..consul.raft import Peer, is_peer, read_peers, write_probe
from ..model.contract import Host, parse_version
from ..model.errors import DeployError, TimedOut, Unreachable
from ..policy.federation import needs_primary_for_election
from ..run.deployment import Deployment
from .federation import await_primary
from .quorum import await_quorum_without
from .step import Step

SNAPSHOT_SECONDS = 15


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
    """
    running = deployment.reports[server.key].running_version
    is_upgrade = running and parse_version(running)[:2] != parse_version(server.version)[:2]
    if not can_save_own_snapshot(deployment, server):
        return
    if has_proxy_tokens(deployment, server):
        save_proxy_tokens(deployment, server)
    elif server.skips_entries or is_upgrade:
        with contextlib.suppress(DeployError):
            save_own_snapshot(deployment, server)


def decide_for_reboots(deployment: Deployment) -> Iterator[Step]:
    """Saves the tokens of each server with proxies, so that it can reboot at any time.

    A run without changes does this too, because the run that created a token may have failed.
    """
    for host in deployment.hosts:
        if can_save_own_snapshot(deployment, host) and has_proxy_tokens(deployment, host):
            yield Step(partial(save_proxy_tokens, deployment, host))


def can_save_own_snapshot(deployment: Deployment, host: Host) -> bool:
    return host.is_server and host.key in deployment.relays and host not in deployment.missing_data


def has_proxy_tokens(deployment: Deployment, server: Host) -> bool:
    has_acls = bool(deployment.contract.cluster_of(server.datacenter).management_token)
    return has_acls and bool(deployment.settings_of(server).proxies)


def save_proxy_tokens(deployment: Deployment, server: Host) -> None:
    """Makes a server save its own snapshot, or adds a note to the result if that fails.

    A server starts with only the tokens of its last snapshot. If the token that registers an API gateway is missing,
    the gateway gets no configuration, even after the replay. Nor do other proxies with that token
    (submatview/local_materializer.go; run with 1.21.4 and 1.22.7).
    """

    def save() -> None:
        # After a server has joined or left, Raft takes no snapshot until the next write.
        write_probe(deployment.apis[server.datacenter], deployment.contract.name)
        save_own_snapshot(deployment, server)

    try:
        deployment.retry(f"{server.name} to save a snapshot", save, SNAPSHOT_SECONDS)
    except (TimedOut, Unreachable) as error:
        deployment.result.notes.append(f"After a restart, the proxies of {server.name} may get no updates: {error}")


def save_own_snapshot(deployment: Deployment, server: Host) -> None:
    """Makes this server save a Raft snapshot, and deletes the downloaded copy. Raises DeployError."""
    [path] = deployment.api_of(server).read(call("GET", "snapshot?stale", snapshot_name="own"))
    deployment.relay_of(server).remove_file(path)
