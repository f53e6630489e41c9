"""Decides which servers have Raft data, and which of them should be voters.

A server's record has a `node_id` only once the server has had data.
"""

from __future__ import annotations

from collections.abc import Container, Sequence

from ..consul.raft import Peer, find_peer
from ..model.contract import Contract, Host
from ..model.errors import count
from ..model.state import HostRecord
from .facts import Facts

LOW_BYTES = 128 * 10**6  # Consul 1.21 reserves 64 MB for each segment of its log.


def had_data(facts: Facts, server: Host) -> bool:
    """Whether the server has or had Raft data, as far as anything shows."""
    record = facts.state.find_record(server)
    report = facts.observed.reports.get(server.key)
    if (record and record.node_id) or (report and report.lost_data):
        return True
    if server.key in facts.observed.inspections:
        return has_data(facts, server)
    # The server is unreachable. If it is the only one without a record, it is new. If others lack a record too, the
    # state is incomplete, so assume that it has data.
    others = [other for other in facts.contract.servers_in(server.datacenter) if other is not server]
    return record is None and not all(facts.state.find_record(other) for other in others)


def has_data(facts: Facts, server: Host) -> bool:
    """Whether the server's machine has the data that it had before.

    Another node ID means that it has started empty since.
    """
    inspection = facts.observed.inspections.get(server.key)
    report = facts.observed.reports.get(server.key)
    # With an `occupant`, the data belongs to another agent. The data of a lost server has been given up.
    if inspection is None or not inspection.has_data or (report and report.occupant) or facts.state.is_lost(server):
        return False
    record = facts.state.find_record(server)
    # If either node ID is unknown, the data counts as the server's own.
    return record is None or not record.node_id or inspection.node_id in ("", record.node_id)


def list_expected_voters(facts: Facts, datacenter: str) -> list[Host | HostRecord]:
    """Returns the servers that should be voters now, even if Raft no longer lists them. New servers don't count yet."""
    servers: list[Host | HostRecord] = [host for host in facts.contract.servers_in(datacenter) if had_data(facts, host)]
    servers += facts.contract.unmanaged_servers_in(datacenter)
    servers += [record for record in facts.old_hosts if record.datacenter == datacenter and record.node_id]
    return [server for server in servers if server.votes]


def find_free_bytes(facts: Facts, datacenter: str) -> dict[str, int]:
    """Returns the free space in `data_dir`, by the name of each reachable server that has data."""
    free = {
        host.name: facts.observed.inspections[host.key].free_bytes for host in facts.list_reachable_servers(datacenter)
    }
    return {name: size for name, size in free.items() if size is not None}


def describe_full_disks(facts: Facts, datacenter: str) -> list[str]:
    """Returns a sentence for each server that is low on space. A server with a full disk can pass for a healthy one."""
    sizes = find_free_bytes(facts, datacenter).items()
    return [
        f"{name} has only {size // 10**6} MB of free space in its `data_dir`."
        for name, size in sizes
        if size < LOW_BYTES
    ]


def list_voting_servers(contract: Contract, datacenter: str) -> list[Host]:
    """Returns the inventory's voters, managed or not."""
    return [host for host in contract.all_servers_in(datacenter) if host.votes]


def describe_missing_voters(
    contract: Contract, datacenter: str, peers: Sequence[Peer], ignored: Container[Host] = ()
) -> list[str]:
    """Returns a sentence for each server that isn't a healthy voter.

    Autopilot forgets a dead voter, so this starts from the servers that should vote.
    """
    healthy = [peer for peer in peers if peer.is_voter and peer.is_healthy]
    servers = [host for host in list_voting_servers(contract, datacenter) if host not in ignored]
    texts = [f"{host.name} is not a healthy voter." for host in servers if not find_peer(healthy, host)]
    pool = contract.server_pool
    if pool and len(healthy) < pool.size:
        texts.append(f"{datacenter} has {len(healthy)} of {count(pool.size, 'healthy voter')}.")
    return texts
