"""The gate before a server stops: the other servers must prove that they are a quorum without it."""

from __future__ import annotations

from ..consul.raft import Peer, compute_quorum, find_peer, is_peer, read_peers, write_probe
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, TimedOut, list_names
from ..model.state import HostRecord
from ..policy.voters import list_expected_voters, list_voting_servers
from ..run.deployment import Deployment

REWRITE_SECONDS = 6  # Autopilot asks each server for its last index every two seconds.


class ReplicationCheck:
    """Finds the voters that have replicated a write made after this object was created."""

    def __init__(self, deployment: Deployment, datacenter: str) -> None:
        self._api = deployment.apis[datacenter]
        self._bundle_name = deployment.contract.name
        self._clock = deployment.clock
        self._written_at = 0.0
        self._index = 0
        self.voters: list[Peer] = []
        self.in_sync: list[Peer] = []

    def write(self) -> int:
        """Returns the index of the write. A long wait writes again. Raises ApiError without a quorum."""
        if not self._index or self._clock.seconds() - self._written_at > REWRITE_SECONDS:
            self._index = write_probe(self._api, self._bundle_name)
            self._written_at = self._clock.seconds()
        return self._index

    def update(self) -> None:
        """Finds out which voters have replicated the write. Raises ApiError without a quorum."""
        index = self.write()
        self.voters = [peer for peer in read_peers(self._api) if peer.is_voter]
        self.in_sync = [peer for peer in self.voters if peer.has_replicated(index)]

    def list_others(self, server: HostRecord) -> list[Peer]:
        return [peer for peer in self.in_sync if not is_peer(server, peer)]


def await_quorum_without(deployment: Deployment, *servers: Host, seconds: float = 0) -> None:
    """Returns once stopping these servers of one datacenter can't stop writes. Raises DeployError after the timeout."""
    datacenter, names = servers[0].datacenter, name_hosts(servers)
    check = ReplicationCheck(deployment, datacenter)
    expected = list_expected_voters(deployment, datacenter)
    # A server can vote under another address than the inventory has.
    node_ids = {deployment.inspections[host.key].node_id for host in servers if host.key in deployment.inspections}

    def find_obstacles() -> list[str]:
        check.update()
        own = [peer for peer in check.voters if peer.id in node_ids or any(is_peer(one, peer) for one in servers)]
        others = len([peer for peer in check.in_sync if peer not in own])
        if not own or (not any(peer.is_healthy for peer in own) and others >= compute_quorum(len(check.voters))):
            return []  # The write didn't need them.
        unexpected = [peer.node for peer in check.voters if not any(is_peer(other, peer) for other in expected)]
        total = len(expected) + len(unexpected)
        required = compute_quorum(total)
        if total <= 2 and len(list_voting_servers(deployment, datacenter)) <= 2:
            required = total - 1  # `consulgen plan` announces this outage.
        if others >= required:
            return []
        missing = [other.name for other in expected if other not in servers and not find_peer(check.in_sync, other)]
        return [
            f"{datacenter} should have {total} voters, so {required} other servers must replicate a test write. Not "
            f"replicating: {list_names(missing or unexpected) or 'another server'}"
        ]

    try:
        deployment.wait_until(f"{datacenter} to have a quorum without {names}", find_obstacles, seconds)
    except TimedOut as error:
        old = [
            other.name for other in expected if other in deployment.old_hosts and not find_peer(check.in_sync, other)
        ]
        raise DeployError(
            f"{names} can't be stopped safely: {error} Bring the other servers back first. If one is gone for good, "
            f"replace it in the inventory, and {deployment.options.spell_removal(old or ['NAME'])}."
        ) from None


def await_successors(deployment: Deployment, record: HostRecord, staying: list[Host]) -> list[Peer]:
    """Returns the voters, once removing the old server can't stop writes. Raises TimedOut."""
    check = ReplicationCheck(deployment, record.datacenter)

    def find_obstacles() -> list[str]:
        check.update()
        own = find_peer(check.voters, record)
        others = len(check.list_others(record))
        if own is None or (not own.is_healthy and others >= compute_quorum(len(check.voters))):
            return []
        # An earlier run may have started a server that isn't a voter yet.
        obstacles = [f"{host.name} is not a healthy voter" for host in staying if not find_peer(check.in_sync, host)]
        if others < max(1, min(compute_quorum(len(check.voters)), len(check.voters) - 1)):
            obstacles.append(f"{record.name} is required for the quorum of {record.datacenter}")
        return obstacles

    deployment.wait_until(f"other servers to take over from {record.name}", find_obstacles)
    return check.voters
