"""What a run has seen of the running cluster. phases/survey.py fills it in."""

from __future__ import annotations

import enum
from dataclasses import dataclass, field

from ..consul.catalog import Instances
from ..consul.federation import MeshRoot
from ..consul.keyring import Keyring
from ..consul.members import Members
from ..consul.origin import Origin
from ..consul.raft import Peer
from ..model.contract import Host
from ..model.state import HostRecord
from ..objects.changes import Change, Verb


class TokenStatus(enum.Enum):
    """What an agent says about the management token."""

    UNKNOWN = "unknown"  # There is no token, or no leader.
    ACLS_OFF = "off"
    ACCEPTED = "accepted"
    REJECTED = "rejected"


@dataclass
class AgentStatus:
    """A server, or a client through which the run reaches servers that something else manages."""

    error: str = ""  # why its API doesn't answer
    leader: str = ""  # ADDRESS:PORT, as far as it knows
    token: TokenStatus = TokenStatus.UNKNOWN
    is_denied: bool = False  # It needs a token that the run doesn't have.
    is_elsewhere: bool = False  # It is in another datacenter, and forwards requests, as the one at `deploy.api` can.
    is_server: bool = False  # It runs as a server of this datacenter. Only then are the fields below set.
    security: dict[str, int] = field(default_factory=dict)  # like Host.security
    ca_keys: set[str] = field(default_factory=set)
    ca_expires: str = ""  # when the last certificate of its CA file does
    tls_ports: dict[str, str] = field(default_factory=dict)  # see settings.list_tls_ports
    primary: str = ""  # the datacenter that a running server copies, in lower case. Empty in a primary one.
    mesh_ca: str = ""  # the provider in its files. Empty without a service mesh.
    replicates_tokens: bool = False
    log_position: tuple[int, int] = (0, 0)  # the term and index of its last Raft entry


@dataclass
class DatacenterStatus:
    """A datacenter that has a leader."""

    members: Members
    wan_members: Members
    peers: list[Peer]
    node_ids: dict[str, str]  # of the catalog, by node name in lower case
    services: Instances
    changes: list[Change]
    keyring: Keyring  # empty in a secondary datacenter, unless the primary one had no status
    ignored_ca_keys: list[str]  # of `connect`, which Consul reads only at its first start
    origin: Origin | None  # None if the KV store lacks it
    node_meta: dict[str, dict[str, str]]  # by node name in lower case
    mesh_root: MeshRoot | None = None  # only read before a promotion

    def list_missing_services(self, host: Host) -> list[str]:
        return [name for name in host.services if (host.node.lower(), name) not in self.services]

    def has_other_node_id(self, host: Host) -> bool:
        """Whether the catalog has another ID for the node than its agent.

        Consul then rejects everything that the agent registers, as after a restore.
        """
        member = self.members.get(host.node.lower())
        registered = self.node_ids.get(host.node.lower())
        return bool(member and member.node_id and registered and registered != member.node_id)

    def list_changes(self, *kinds: str) -> list[Change]:
        return [change for change in self.changes if change.kind in kinds]

    def replace_changes(self, kinds: tuple[str, ...], changes: list[Change]) -> None:
        self.changes = [change for change in self.changes if change.kind not in kinds] + changes


@dataclass
class FederationStatus:
    """What a datacenter with a leader says about the others, and about what it shares with them."""

    unreachable: list[str] = field(default_factory=list)  # the datacenters to which it can't send a request
    objects: dict[str, str] | None = None  # see ObjectKind.read_replicated. None if unknown.
    mesh_root: MeshRoot | None = None
    errors: list[str] = field(default_factory=list)  # what it couldn't say or do, to follow its name
    foreign_objects: list[str] = field(default_factory=list)  # that it would lose. Only if it is about to.
    missing_tokens: list[str] = field(default_factory=list)  # that its hosts need. Only without the primary.


@dataclass
class Recovery:
    """A datacenter that has lost its quorum."""

    datacenter: str
    survivors: list[Host]  # reachable servers with their data
    lost: list[HostRecord]
    lines: list[str]  # what each server has, for the operator
    abandoned: list[HostRecord]  # by an earlier recovery
    discarded: list[Host] = field(default_factory=list)  # lost or given up, but they run with data


@dataclass(frozen=True)
class Snapshot:
    datacenter: str
    server: Host  # whose API restores it
    path: str
    is_local: bool  # The path is on the operator's machine, and not on that server.
    origin: Origin | None = None  # once it is checked

    def __str__(self) -> str:
        return self.path if self.is_local else f"{self.server.name}:{self.path}"


class DifferenceKind(str, enum.Enum):
    """A launcher leaves out a difference if its plan has a change with the same subject that explains it."""

    DRIFT = "drift"  # No change of the inventory explains it.
    OUTDATED = "outdated"  # The subject is the key of a host, or a datacenter, that doesn't run the bundle yet.
    OLD_HOST = "old-host"  # The subject is its key.
    OBJECT = "object"  # The subject is its prune name.
    OWNERSHIP = "ownership"  # The object with this prune name is released, or has a value of others.


@dataclass(frozen=True)
class Difference:
    kind: DifferenceKind
    subject: str
    text: str  # a sentence, without its period
    details: tuple[str, ...] = ()  # lines below it
    verb: str = ""  # what a deployment does to an object, such as create


def describe_change(change: Change) -> Difference:
    concerns_others = change.is_foreign or change.lost_value or change.verb is Verb.RELEASE
    kind = DifferenceKind.OWNERSHIP if concerns_others else DifferenceKind.OBJECT
    return Difference(kind, change.prune_name, str(change), change.details, change.verb.value)
