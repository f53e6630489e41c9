"""The check before a server stops or leaves: the other servers must prove that they are a quorum without it.

The proof is a new write that they replicate, because autopilot's verdicts can be some seconds old.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...consul.raft import Peer, compute_quorum, find_peer, is_peer, read_peers, write_probe
from ...model.contract import Host, name_hosts
from ...model.errors import DeployError, TimedOut, list_names
from ...model.state import HostRecord
from ...policy.voters import list_expected_voters, list_voting_servers
from ...run.connections import Connections

REWRITE_SECONDS = 6  # Autopilot asks each server for its last index every two seconds.


class ReplicationCheck:
    """Finds the voters that have replicated a write made after this object was created."""

    def __init__(self, connections: Connections, datacenter: str) -> None:
        self._api = connections.apis[datacenter]
        self._bundle_name = connections.facts.contract.name
        self._clock = connections.clock
        self._written_at = 0.0
        self._index = 0
        self.voters: list[Peer] = []
        self.in_sync: list[Peer] = []  # the healthy voters that have replicated the write

    def write(self) -> int:
        """Makes a test write, unless the last one is recent.

        Returns its Raft index. Raises ApiError without a quorum.
        """
        if not self._index or self._clock.seconds() - self._written_at > REWRITE_SECONDS:
            self._index = write_probe(self._api, self._bundle_name)
            self._written_at = self._clock.seconds()
        return self._index

    def update(self) -> None:
        """Finds out which voters have replicated the write. Raises ApiError without a quorum."""
        index = self.write()
        self.voters = [peer for peer in read_peers(self._api) if peer.is_voter]
        self.in_sync = [peer for peer in self.voters if peer.has_replicated(index)]


def await_quorum_without(connections: Connections, *servers: Host, seconds: float = 0) -> None:
    """Returns once stopping these servers of one datacenter can't stop writes. Raises DeployError after the timeout."""
    facts = connections.facts
    datacenter = servers[0].datacenter
    names = name_hosts(servers)
    check = ReplicationCheck(connections, datacenter)
    expected = list_expected_voters(facts, datacenter)
    # A server can vote under another address than the inventory has, so also look for its node ID.
    inspections = facts.observed.inspections
    node_ids = {inspections[host.key].node_id for host in servers if host.key in inspections}

    def read_obstacles() -> list[str]:
        check.update()
        stopping = [
            peer for peer in check.voters if peer.id in node_ids or any(is_peer(host, peer) for host in servers)
        ]
        others_in_sync = len([peer for peer in check.in_sync if peer not in stopping])
        if has_quorum_already_without(stopping, len(check.voters), others_in_sync):
            return []

        # Autopilot drops a dead voter, so count the servers that should vote, and not only those that Raft lists.
        unexpected = [peer.node for peer in check.voters if not any(is_peer(other, peer) for other in expected)]
        total = len(expected) + len(unexpected)
        required = count_required_to_stop(total, len(list_voting_servers(facts.contract, datacenter)))
        if others_in_sync >= required:
            return []
        missing = [other.name for other in expected if other not in servers and not find_peer(check.in_sync, other)]
        return [
            f"{datacenter} should have {total} voters, so {required} other servers must replicate a test write. Not "
            f"replicating: {list_names(missing or unexpected) or 'another server'}"
        ]

    try:
        connections.wait_until(f"{datacenter} to have a quorum without {names}", read_obstacles, seconds)
    except TimedOut as error:
        old = [other.name for other in expected if other in facts.old_hosts and not find_peer(check.in_sync, other)]
        raise DeployError(
            f"{names} can't be stopped safely: {error} Bring the other servers back first. If one is gone for good, "
            f"replace it in the inventory, and {facts.options.format_removal(old or ['NAME'])}."
        ) from None


def await_successors(connections: Connections, record: HostRecord, staying: Sequence[Host]) -> list[Peer]:
    """Returns the voters, once removing the old server can't stop writes. Raises TimedOut.

    staying: the servers that must be healthy voters first.
    """
    check = ReplicationCheck(connections, record.datacenter)

    def read_obstacles() -> list[str]:
        check.update()
        leaving = find_peer(check.voters, record)
        others_in_sync = len([peer for peer in check.in_sync if not is_peer(record, peer)])
        if leaving is None or has_quorum_already_without([leaving], len(check.voters), others_in_sync):
            return []
        # An earlier run may have started a server that isn't a voter yet.
        obstacles = [f"{host.name} is not a healthy voter" for host in staying if not find_peer(check.in_sync, host)]
        if others_in_sync < count_required_to_leave(len(check.voters)):
            obstacles.append(f"{record.name} is required for the quorum of {record.datacenter}")
        return obstacles

    connections.wait_until(f"other servers to take over from {record.name}", read_obstacles)
    return check.voters


def has_quorum_already_without(peers: Sequence[Peer], voters: int, others_in_sync: int) -> bool:
    """Whether the test write has succeeded without these voters, because there are none, or all are unhealthy."""
    if not peers:
        return True
    return not any(peer.is_healthy for peer in peers) and others_in_sync >= compute_quorum(voters)


def count_required_to_stop(voters: int, voters_in_inventory: int) -> int:
    """Returns how many other voters must replicate before a voter may stop."""
    # With one or two servers, each restart is an outage. `consulgen plan` announces that.
    if voters <= 2 and voters_in_inventory <= 2:
        return voters - 1
    return compute_quorum(voters)


def count_required_to_leave(voters: int) -> int:
    """Returns how many other voters must replicate before a voter may be removed. The last voter never may."""
    return 1 if voters <= 2 else compute_quorum(voters)
