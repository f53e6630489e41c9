"""The frozen values that `status` reads from a datacenter. None stands for something that is unknown."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import NamedTuple, Union

from ...consul.members import Members
from ...consul.raft import Peer
from ...hosts.proxy_status import ProxyStatus
from ...model.answer import Answer
from ...model.contract import Host, Pool
from ...model.errors import DeployError, Problem
from ...objects.changes import Change
from ...policy.observations import AgentStatus
from ...policy.pools import PoolStatus
from .catalog_status import Mismatch


@dataclass(frozen=True)
class RaftHealth:
    leader: str | None  # its node name, or its ADDRESS:PORT if the token may not read the peers
    peers: Sequence[Peer] | None = None  # without the stalled servers. None if the token may not read the peers.
    stalled: Set[str] = frozenset()  # the node names of the servers that look healthy, but store no new writes


class MeshCaHealth(NamedTuple):
    verdict: str  # "signs", "fails", or "none" without a service mesh
    error: str = ""


@dataclass(frozen=True)
class LeaderAnswers:
    """What only a datacenter with a leader can answer.

    The fields are read in this order. After an error, the later ones keep their defaults.
    """

    raft: RaftHealth | None = None
    has_state: bool = False  # The run has loaded what the KV store has of the deployment state.
    wan_members: Members = field(default_factory=dict)
    lacks_gossip_key: bool = False
    pools: Mapping[Pool, PoolStatus] = field(default_factory=dict)
    failing_checks: Sequence[str] | None = None  # "CHECK on NODE" for each critical check
    hidden_checks: str = ""  # why the token doesn't see all checks, as a clause that follows "the token"
    mesh_ca: MeshCaHealth | None = None
    acl_changes: Sequence[Change] = ()
    missing_data: Mapping[Host, Sequence[str]] | None = None  # what each server lacks that another one has
    catalog_mismatches: Set[Mismatch] = frozenset()
    silent_peerings: Sequence[str] = ()  # the names of the active peerings over which nothing arrives
    peering_changes: Sequence[Change] = ()
    error: str = ""


@dataclass(frozen=True)
class BackupHealth:
    exists: Answer  # whether there is a backup of the data that the datacenter has now
    age_seconds: int | None = None  # the age of the newest backup that the run can see
    errors: Sequence[Problem] = ()


@dataclass(frozen=True)
class CertificateHealth:
    expiries: Mapping[str, str]  # the end of each certificate, by a name such as "RPC of server1", sorted by name
    errors: Sequence[Problem]


@dataclass(frozen=True)
class DatacenterHealth:
    name: str
    agents: Sequence[AgentStatus]
    members: Members | None
    members_error: str
    answers: LeaderAnswers
    backup: BackupHealth
    certificates: CertificateHealth

    @property
    def has_leader(self) -> Answer:
        """YES if a leader has answered a consistent read. NO only if agents answer, and none of them knows a leader."""
        if self.answers.raft and self.answers.raft.leader:
            return Answer.YES
        answering = [agent for agent in self.agents if not agent.error]
        if answering and not any(agent.leader for agent in answering):
            return Answer.NO
        return Answer.UNKNOWN


# The proxies of each host that has some, or why the run couldn't ask them.
ProxyAnswers = Mapping[Host, Union[Sequence[ProxyStatus], DeployError]]
