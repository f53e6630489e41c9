"""What a run has seen of the hosts and of Consul.

All of these values are frozen. When a run looks again, it builds a new `Observations`, and passes that to
`Run.observe`. phases/inspection/ has the functions that read them.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace

from ..consul.catalog import Instances
from ..consul.federation import MeshRoot
from ..consul.keyring import Keyring
from ..consul.members import Members, NodeMeta
from ..consul.origin import Origin
from ..consul.raft import Peer
from ..hosts.relay_client import Inspection
from ..hosts.report import Report
from ..model.apps import App
from ..model.contract import Host
from ..model.state import HostRecord
from ..objects.changes import Change
from ..objects.permissions import Permissions


class TokenStatus(enum.Enum):
    """What an agent says about the management token."""

    UNKNOWN = "unknown"  # The run has no token, or the agent knows no leader or can't answer.
    ACLS_OFF = "off"
    ACCEPTED = "accepted"
    REJECTED = "rejected"


@dataclass(frozen=True)
class AgentStatus:
    """What an agent says about itself. The agent is a server, or a client through which the run reaches servers."""

    error: str = ""  # why the agent's API doesn't answer. Empty if it answers.
    leader: str = ""  # the ADDRESS:PORT of the leader. Empty if the agent knows none.
    token: TokenStatus = TokenStatus.UNKNOWN
    token_error: str = ""  # why the agent can't say whether it accepts the token, although it knows a leader
    is_denied: bool = False  # The agent requires a token that the run doesn't have.
    is_elsewhere: bool = False  # The agent belongs to another datacenter, and only forwards the requests.
    is_server: bool = False  # The agent runs as a server of this datacenter. Only then are the fields below set.
    security: Mapping[str, int] = field(default_factory=dict)  # how far gossip, tls and acl are on: see Host.security
    ca_keys: Set[str] = frozenset()  # the public keys in the server's CA file
    ca_expires: str = ""  # the latest expiry in the server's CA file
    tls_ports: Mapping[str, str] = field(default_factory=dict)  # the ADDRESS:PORT of each TLS port, by its name
    primary: str = ""  # the datacenter that the server replicates, in lower case. Empty in a primary datacenter.
    mesh_ca: str = ""  # the CA provider in the server's configuration. Empty without a service mesh.
    replicates_tokens: bool = False
    log_position: tuple[int, int] = (0, 0)  # the term and index of the server's last Raft entry


@dataclass(frozen=True)
class DatacenterStatus:
    """What a datacenter with a leader has answered."""

    members: Members
    wan_members: Members
    peers: Sequence[Peer]
    node_ids: Mapping[str, str]  # the ID of each node in the catalog, by node name in lower case
    services: Instances
    changes: Sequence[Change]  # the changes that would make the datacenter's objects match the bundle
    keyring: Keyring  # It is empty in a secondary datacenter, if the run could read the primary's keyring.
    ignored_ca_keys: Sequence[str]  # the changed settings of `connect` that Consul reads only at its first start
    origin: Origin | None  # None if the KV store lacks the key with the origin
    node_meta: NodeMeta
    mesh_root: MeshRoot | None = None  # The run reads it only before a promotion.

    def list_missing_services(self, host: Host) -> list[str]:
        """Returns the host's services that the catalog lacks on its node."""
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


@dataclass(frozen=True)
class FederationStatus:
    """What a datacenter with a leader says about the other datacenters, and about the data that it shares with them."""

    unreachable: Sequence[str] = ()  # This datacenter can't send a request to these datacenters.
    objects: Mapping[str, str] | None = None  # a fingerprint of each managed object, by KIND:NAME. None if unknown.
    mesh_root: MeshRoot | None = None
    errors: Sequence[str] = ()  # what has failed, as clauses that follow "DATACENTER: "
    foreign_objects: Sequence[str] = ()  # the unmanaged objects that it would lose to an empty, older or new primary
    missing_tokens: Sequence[str] = ()  # the tokens that its hosts need, and that only the omitted primary can create


@dataclass(frozen=True)
class Recovery:
    """The servers of a datacenter that has lost its quorum."""

    datacenter: str
    survivors: Sequence[Host]  # the reachable servers that have their data
    lost: Sequence[HostRecord]  # the servers that this recovery gives up
    lost_earlier: Sequence[HostRecord]  # the servers that an earlier recovery has given up
    discarded: Sequence[Host]  # the servers of both lists that still run with data
    lines: Sequence[str]  # a line about each server's data, for the operator


@dataclass(frozen=True)
class Snapshot:
    """The snapshot that `restore` has chosen."""

    datacenter: str
    server: Host  # This server's API restores the snapshot.
    path: str
    is_local: bool  # The path is on the operator's machine, and not on that server.
    origin: Origin | None = None  # None until the snapshot is checked, and if it has no origin

    def __str__(self) -> str:
        return self.path if self.is_local else f"{self.server.name}:{self.path}"


@dataclass(frozen=True)
class OldAgent:
    """An agent that the bundle no longer has, as the run has found it on its machine."""

    report: Report  # the answer of `install.sh remove --dry-run`
    machine_stays: bool  # A host of the bundle has this machine, so its applications keep running.


@dataclass(frozen=True)
class AccessStatus:
    """What a datacenter has allowed before the run."""

    phase: int  # that of its most permissive server, such as ACLS_ALLOW
    permissions: Permissions  # It has no tokens if they couldn't be read.


def api_agent_key(datacenter: str) -> str:
    """Returns the key in `Observations.agents` for the agent behind `deploy.api`, which has no host name."""
    return f"{datacenter}/"


@dataclass(frozen=True)
class Observations:
    """All that a run has seen so far. Each method whose name starts with `with` returns a changed copy."""

    # The agents whose API the run uses, by host key. A server that the bundle no longer has goes by its record's ID.
    inspections: Mapping[str, Inspection] = field(default_factory=dict)  # what is on each reachable machine
    unreachable: Mapping[str, str] = field(default_factory=dict)  # the error of each other machine
    agents: Mapping[str, AgentStatus] = field(default_factory=dict)

    # The hosts, by host key:
    reports: Mapping[str, Report] = field(default_factory=dict)  # the answer of `install.sh check`
    bad_disks: Set[str] = frozenset()  # These hosts can't write. Only `restart --reboot` goes on with them.
    # For each agent that can't open a gossip connection to a server, or accept one: the message that says so.
    blocked_gossip: Mapping[Host, str] = field(default_factory=dict)
    # The hosts that the bundle no longer has. Use `Facts.old_hosts`, which has their latest records.
    old_hosts: Sequence[HostRecord] = ()

    # The datacenters, by name:
    connected_datacenters: Sequence[str] = ()  # The run can send requests to an agent of these.
    datacenters: Mapping[str, DatacenterStatus] = field(default_factory=dict)  # only the available ones
    federation: Mapping[str, FederationStatus] = field(default_factory=dict)  # only the federated ones with a leader
    lost_states: Set[str] = frozenset()  # These primaries once had a deployment state, but no copy is left.
    copied_states: Set[str] = frozenset()  # These primaries have their state on disks, and a copy in the KV store.
    # The names of the keys and other objects that a server lacks, although another server has them.
    missing_data: Mapping[Host, Sequence[str]] = field(default_factory=dict)

    # For the services that applications have registered: see registrations.py.
    old_agents: Mapping[str, OldAgent] = field(default_factory=dict)  # the reachable ones, by their record's ID
    unselected_reports: Mapping[Host, Report] = field(default_factory=dict)  # only if a token there can lose a right
    access: Mapping[str, AccessStatus] = field(default_factory=dict)  # by each datacenter that has registrations

    # Only for a cluster that ran before ConsulGen:
    protections: Mapping[Host, Set[str]] = field(default_factory=dict)  # the security settings of each running agent
    # The ACL rules that imported tokens lack, by datacenter and then by the token's name.
    missing_rights: Mapping[str, Mapping[str, Sequence[str]]] = field(default_factory=dict)

    # The external and unmanaged hosts that may still have a secret's old value, by the secret's reference.
    awaited_secrets: Mapping[str, Sequence[Host]] = field(default_factory=dict)
    # The external hosts that the bundle no longer has, and that the team hasn't stopped yet, by host key.
    running_old_hosts: Mapping[str, HostRecord] = field(default_factory=dict)

    # Only for one command each:
    recoveries: Mapping[str, Recovery] = field(default_factory=dict)  # for `recover`, by datacenter
    snapshot: Snapshot | None = None  # for `restore`
    app_leaders: Sequence[tuple[Host, App]] = ()  # for `restart`: the hosts that lead an application such as Vault

    def is_available(self, datacenter: str) -> bool:
        """Whether the datacenter has a leader, and has let the run read its status."""
        return datacenter in self.datacenters

    def is_remote(self, datacenter: str) -> bool:
        """Whether the run reaches the datacenter only through `deploy.api`, at an agent of another datacenter."""
        agent = self.agents.get(api_agent_key(datacenter))
        return agent is not None and agent.is_elsewhere

    def list_changes(self) -> list[Change]:
        """Returns the changes of the objects in all datacenters."""
        return [change for status in self.datacenters.values() for change in status.changes]

    def with_inspections(self, inspections: Mapping[str, Inspection]) -> Observations:
        return replace(self, inspections={**self.inspections, **inspections})

    def with_agents(self, agents: Mapping[str, AgentStatus]) -> Observations:
        return replace(self, agents={**self.agents, **agents})

    def with_reports(self, reports: Mapping[str, Report]) -> Observations:
        return replace(self, reports={**self.reports, **reports})

    def with_bad_disks(self, keys: Iterable[str]) -> Observations:
        return replace(self, bad_disks={*self.bad_disks, *keys})

    def with_datacenter(self, datacenter: str, status: DatacenterStatus) -> Observations:
        return replace(self, datacenters={**self.datacenters, datacenter: status})

    def with_recovery(self, recovery: Recovery) -> Observations:
        return replace(self, recoveries={**self.recoveries, recovery.datacenter: recovery})
