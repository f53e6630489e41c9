"""What must happen before a server stops: it saves its own Raft snapshot, and a leader hands over its leadership."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from functools import partial

from ...consul.api import call
from ...consul.raft import Peer, is_peer, read_peers, write_probe
from ...model.bundle import Bundle
from ...model.contract import Contract, Host, parse_version
from ...model.errors import DeployError, TimedOut, Unreachable
from ...policy.facts import Facts
from ...policy.federation import needs_primary_for_election
from ...policy.observations import Observations
from ...run.connections import Connections
from ...run.run import Run
from ..health.quorum import await_quorum_without
from ..inspection.federation import await_primary
from ..step import Step

SNAPSHOT_SECONDS = 15


def prepare_stop(run: Run, servers: Sequence[Host], needs_quorum: bool = True) -> None:
    """Waits until these servers of one datacenter may stop together, and moves the leadership away from them.

    Raises DeployError.
    """
    datacenter = servers[0].datacenter
    if needs_primary_for_election(run.facts, datacenter):
        stops_leader = read_successors(run.connections, servers) is not None
        if stops_leader:
            await_primary(run.connections, datacenter, servers)
    if needs_quorum:
        await_quorum_without(run.connections, *servers)

    successors = read_successors(run.connections, servers)
    if not successors:
        return
    # Raft picks the best successor itself. But if several servers stop, it could pick one of those.
    query = f"?id={successors[0].id}" if len(servers) > 1 else ""
    [response] = run.connections.apis[datacenter].send_with_any_token(
        call("POST", "operator/raft/transfer-leader" + query)
    )
    # Consul before 1.15 rejects the request. The other servers then elect a leader a few seconds after the stop.
    if response.ok:
        await_quorum_without(run.connections, *servers)


def read_successors(connections: Connections, servers: Sequence[Host]) -> list[Peer] | None:
    """Returns the other voters, the most up to date first. None unless one of the servers is the leader now."""
    datacenter = servers[0].datacenter
    peers = connections.retry(f"{datacenter} to answer", lambda: read_peers(connections.apis[datacenter]))
    others = [peer for peer in peers if not any(is_peer(server, peer) for server in servers)]
    if not any(peer.is_leader for peer in peers if peer not in others):
        return None
    return sorted((peer for peer in others if peer.is_voter), key=lambda peer: -peer.last_index)


def shorten_replay(run: Run, server: Host) -> None:
    """Makes a server save its own snapshot before a restart, if replaying its Raft log could give it wrong data.

    Some versions can skip entries of the log at a start. And another minor version can apply the entries differently:
    Consul 1.17 assigns virtual IPs for the configuration entries of 1.15. A failed snapshot is no error, because the
    run compares the servers' data after the restart.
    """
    running = run.observed.reports[server.key].running_version
    is_upgrade = running and parse_version(running)[:2] != parse_version(server.version)[:2]
    if not can_save_own_snapshot(run.observed, server):
        return
    if has_proxy_tokens(run.bundle, run.contract, server):
        save_proxy_tokens(run, server)
    elif server.skips_entries or is_upgrade:
        with contextlib.suppress(DeployError):
            save_own_snapshot(run, server)


def decide_proxy_token_snapshots(facts: Facts) -> Iterator[Step]:
    """Saves the tokens of each server with proxies, so that it can reboot at any time.

    A run without changes does this too, because the run that created a token may have failed.
    """
    for host in facts.compared_hosts:
        if can_save_own_snapshot(facts.observed, host) and has_proxy_tokens(facts.bundle, facts.contract, host):
            yield Step(partial(save_proxy_tokens, server=host))


def can_save_own_snapshot(observed: Observations, host: Host) -> bool:
    """Whether this is a reachable server with complete data. A snapshot would make a gap in its data permanent."""
    return host.is_server and host.key in observed.inspections and host not in observed.missing_data


def has_proxy_tokens(bundle: Bundle, contract: Contract, server: Host) -> bool:
    has_acls = bool(contract.cluster_of(server.datacenter).management_token)
    return has_acls and bool(bundle.settings_of(server).proxies)


def save_proxy_tokens(run: Run, server: Host) -> None:
    """Makes a server save its own snapshot, or adds a note to the result if that fails.

    A server starts with only the tokens of its last snapshot. If the token that registers an API gateway is missing,
    the gateway gets no configuration, even after the replay. Nor do other proxies with that token
    (submatview/local_materializer.go; run with 1.21.4 and 1.22.7).
    """

    def save() -> None:
        # After a server has joined or left, Raft takes no snapshot until the next write.
        write_probe(run.connections.apis[server.datacenter], run.contract.name)
        save_own_snapshot(run, server)

    try:
        run.connections.retry(f"{server.name} to save a snapshot", save, SNAPSHOT_SECONDS)
    except (TimedOut, Unreachable) as error:
        run.result.notes.append(f"After a restart, the proxies of {server.name} may get no updates: {error}")


def save_own_snapshot(run: Run, server: Host) -> None:
    """Makes this server save a Raft snapshot, and deletes the downloaded copy. Raises DeployError."""
    [path] = run.connections.api_of(server).read(call("GET", "snapshot?stale", snapshot_name="own"))
    run.connections.relay_of(server).remove_file(path)
