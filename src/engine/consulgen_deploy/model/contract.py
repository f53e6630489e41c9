"""Reads deploy/contract.json, in which the generator tells the engine all that follows from the inventory."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, TypedDict

from .errors import DeployError, list_names

SERVER = "server"
CLIENT = "client"
LOAD_BALANCER = "load_balancer"
# Two values of Host.security["tls"]:
CERTIFICATES_PHASE = 1  # The agent has certificates, but doesn't use them for outgoing connections yet.
OUTGOING_TLS_PHASE = 2
# The values of Host.security["acl"]:
ACLS_OFF = 0
ACLS_ALLOW = 1  # `default_policy: allow`
ACLS_DENY = 2

# The keys in `node_meta` with which a pool's machine tells the hash of its files, that of its secrets, and its pool:
FILES_KEY = "consulgen-files"
SECRETS_KEY = "consulgen-secrets"
POOL_KEY = "consulgen-pool"


class SecretLocation(TypedDict, total=False):
    """Where the value of a secret is. It has exactly one of the two keys."""

    secret: str  # its reference: a file of the secrets directory, such as gossip.key or tokens.json#dns
    value: str  # the value itself, if the inventory has it


class ServiceChecks(TypedDict):
    """The health checks of one service on one host."""

    hash: str  # the hash of their definitions
    seconds: int  # After this time, each check has run often enough to report a failure.


class ServiceDefinition(TypedDict, total=False):
    """A service on one host. It lacks the fields that only the host knows, or that applications may change."""

    name: str
    port: int
    address: str  # empty for that of its node
    tags: list[str]
    checks: dict[str, str]  # the type of each, by its ID


@dataclass(frozen=True, eq=False)
class NamedHost:
    """What the contract and the deployment state both say about a host."""

    datacenter: str
    name: str
    identity: str  # The role, node name and address: see identities.py. A host with another one replaces the old one.
    role: str

    @property
    def key(self) -> str:
        return f"{self.datacenter}/{self.name}"

    @property
    def is_server(self) -> bool:
        return self.role == SERVER

    @property
    def is_agent(self) -> bool:
        return self.role != LOAD_BALANCER


@dataclass(frozen=True, eq=False)
class Host(NamedHost):
    """A Consul agent or a load balancer of the inventory. Several hosts can share one machine."""

    address: str
    machine: str  # an ID that is the same for hosts that share an operating system
    node: str = ""  # Consul's `node_name`. Empty for a load balancer.
    version: str = ""  # of Consul
    raft: str = ""  # the ADDRESS:PORT of a server. Empty if it is unknown before the server starts.
    wan_address: str = ""
    # What gives the agent's address: an IP address, a template, or "detected". Empty if that is `address` itself.
    advertises: str = ""
    ansible_name: str = ""
    managed: bool = True  # The bundle has files for the host.
    secrets: Sequence[str] = ()  # Without `managed`: the references of the secrets that its owner must install.
    optional: bool = False  # The host may be switched off during a run.
    votes: bool = True  # false for read replicas, and for the spare servers of a redundancy zone
    listed: bool = True  # A server lists the host as a member. That is false in network segments and partitions.
    batch: int = 0  # Clients of one batch and datacenter may restart at the same time.
    primary_gateway: bool = False  # Secondary datacenters reach the primary one through a gateway on this client.
    # For a server: how far "gossip", "tls" and "acl" are turned on, as a phase of `consulgen transition`. 0 is off.
    security: Mapping[str, int] = field(default_factory=dict)
    protections: str = ""  # the security settings that are on, with spaces between them: see Protections.cs
    rejoin_seconds: int = 0  # After a longer stop, a server refuses to start. 0 if its version has no such limit.
    skips_entries: bool = False  # A start of this server can skip entries of its Raft log: see RaftReplay.cs.
    services: Sequence[str] = ()  # the names of the services in the host's files
    definitions: Mapping[str, ServiceDefinition] = field(default_factory=dict)  # the same services, by their IDs
    checks: Mapping[str, ServiceChecks] = field(default_factory=dict)  # by service name, or "" for the node's checks


@dataclass(frozen=True, eq=False)
class Pool:
    """Machines that boot from an image. The engine never connects to them."""

    datacenter: str
    name: str
    version: str
    prefix: str  # The node name of each machine starts with this.
    files: str  # the hash of the files in the pool's image
    secrets: Sequence[str]  # the references of the secrets that a machine gets only at boot
    size: int = 0  # the number of servers. 0 for clients.
    optional: bool = False  # It may have no machines.
    backup_max_age: int = 0  # in seconds. 0 without backups.
    management_token: SecretLocation | None = None  # With this token, a pool of servers bootstraps its ACLs.

    @property
    def key(self) -> str:
        return f"{self.datacenter}/{self.name}"


@dataclass(frozen=True, eq=False)
class Cluster:
    """Datacenters that share their secrets."""

    name: str  # the name of the datacenter that has the cluster's ACLs
    secrets: str  # its subdirectory in the secrets directory
    needs_secrets: bool
    datacenters: Sequence[str]  # in the order of changes
    federated: bool = False
    primaries: Mapping[str, str] = field(default_factory=dict)  # the primary of each secondary, in lower case
    gossip_key: SecretLocation | None = None
    management_token: SecretLocation | None = None
    # The cluster has ACLs, but another team has its management token. A run uses CONSUL_HTTP_TOKEN, or clients' tokens.
    is_guest: bool = False
    mesh_ca_secrets: Mapping[str, SecretLocation] = field(default_factory=dict)  # by their key in `connect.ca_config`

    @property
    def primary_datacenter(self) -> str:
        """The datacenter through which the engine changes what all of them share."""
        return self.datacenters[0]

    @property
    def secondaries(self) -> list[str]:
        """The datacenters that copy the ACLs, configuration entries and mesh CA of `primary_datacenter`."""
        return [name for name in self.datacenters if self.primaries.get(name) == self.primary_datacenter.lower()]


@dataclass(frozen=True)
class AcceptedRisk:
    """An entry of `risks` in the inventory."""

    name: str
    hosts: Sequence[str] = ()  # the names of the hosts that it applies to. Empty for all hosts.
    until: str = ""  # the last day, such as 2027-01-31

    def covers(self, name: str, hosts: Sequence[Host], today: str) -> bool:
        """Whether this entry accepts the named risk for all of these hosts, and hasn't expired."""
        if self.name != name or (self.until and self.until < today):
            return False
        return not self.hosts or all(host.name in self.hosts for host in hosts)


@dataclass(frozen=True)
class FirstVersions:
    """The first version of Consul with each feature that the engine asks about: see EngineFeatures.cs."""

    authorize_endpoint: str  # Consul can say whether a token has a right.
    force_leave_wan: str  # A server can force out a server of another datacenter.
    initial_management_key: str  # Before, the key was `acl.tokens.master`.
    peering_key: str
    plain_without_verify_outgoing: str  # Before, a CA was enough for outgoing TLS.
    promotion: str  # A secondary datacenter with ACLs or a service mesh can become the primary.


class Contract:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.name: Final[str] = data["name"]
        self.id: Final[str] = data.get("id", "")  # It tells inventories with the same name apart.
        self.is_imported: Final[bool] = data.get("imported", False)  # The cluster ran before ConsulGen.
        # The first characters of the IDs that the imported cluster's servers and mesh CA had.
        self.imported_from: Final[Sequence[str]] = data.get("imported_from", [])
        self.accepted_risks: Final = tuple(AcceptedRisk(**risk) for risk in data["accepted_risks"])
        # The oldest version from which servers can upgrade to each version.
        self.upgrades_from: Final[Mapping[str, str]] = {
            name: item["upgrades_from"] for name, item in data["versions"].items()
        }
        self.first_versions: Final = FirstVersions(**data["first_versions"])
        # The values of `autopilot` that each datacenter sets, as text.
        self.autopilot: Final[Mapping[str, Mapping[str, str]]] = data["autopilot"]
        self.ui_urls: Final[Sequence[str]] = data.get("ui", [])  # one for each datacenter that has the web UI
        # Whether Prometheus finds its targets through Consul.
        self.has_prometheus_discovery: Final[bool] = data.get("prometheus_discovery", False)
        self.clusters: Final = tuple(Cluster(**cluster) for cluster in data["clusters"])
        self.pools: Final = tuple(Pool(**pool) for pool in data["pools"])
        # If the servers are a pool, the inventory has no other servers, and only one datacenter.
        self.server_pool: Final = next((pool for pool in self.pools if pool.size), None)

        self.all_hosts: Final = tuple(Host(**host) for host in data["hosts"])
        # With `deploy.hosts: external`, the team's own tools install the files. Such hosts also count as unmanaged.
        self.is_external: Final[bool] = data["external_hosts"]
        self.external: Final = tuple(host for host in self.all_hosts if host.managed and self.is_external)
        # The hosts that a run installs over SSH, by their keys.
        self.hosts: Final[Mapping[str, Host]] = {
            host.key: host for host in self.all_hosts if host.managed and not self.is_external
        }
        self.unmanaged: Final = tuple(host for host in self.all_hosts if host.key not in self.hosts)

        self._clusters = {name: cluster for cluster in self.clusters for name in cluster.datacenters}
        self._unmanaged_servers = [host for host in self.unmanaged if host.is_server]
        self._hosts: dict[tuple[str, str], list[Host]] = {}  # by datacenter and role
        for host in self.hosts.values():
            self._hosts.setdefault((host.datacenter, host.role), []).append(host)

    @property
    def datacenters(self) -> list[str]:
        """The names of all datacenters, in the order of changes."""
        return list(self._clusters)

    def cluster_of(self, datacenter: str) -> Cluster:
        return self._clusters[datacenter]

    def primary_of(self, datacenter: str) -> str:
        return self.cluster_of(datacenter).primary_datacenter

    def is_primary(self, datacenter: str) -> bool:
        return self.primary_of(datacenter) == datacenter

    def servers_in(self, datacenter: str) -> Sequence[Host]:
        """Returns the datacenter's managed servers."""
        return self._hosts.get((datacenter, SERVER), [])

    def clients_in(self, datacenter: str) -> Sequence[Host]:
        """Returns the datacenter's managed clients."""
        return self._hosts.get((datacenter, CLIENT), [])

    def has_own_servers(self, datacenter: str) -> bool:
        """Whether the bundle configures the datacenter's servers, however they get their files."""
        has_external = any(host.is_server and host.datacenter == datacenter for host in self.external)
        return bool(self.servers_in(datacenter) or self.server_pool or has_external)

    def unmanaged_servers_in(self, datacenter: str) -> list[Host]:
        return [host for host in self._unmanaged_servers if host.datacenter == datacenter]

    def all_servers_in(self, datacenter: str) -> list[Host]:
        return [*self.servers_in(datacenter), *self.unmanaged_servers_in(datacenter)]


def name_hosts(hosts: Iterable[NamedHost]) -> str:
    """Lists the hosts' names, such as "web1, web2 and 3 more"."""
    return list_names(host.name for host in hosts)


def group_by_datacenter(hosts: Iterable[Host]) -> dict[str, list[Host]]:
    groups: dict[str, list[Host]] = {}
    for host in hosts:
        groups.setdefault(host.datacenter, []).append(host)
    return groups


def group_by_machine(hosts: Iterable[Host]) -> dict[str, list[Host]]:
    groups: dict[str, list[Host]] = {}
    for host in hosts:
        groups.setdefault(host.machine, []).append(host)
    return groups


def parse_version(text: str) -> tuple[int, ...]:
    """Returns the three numbers at the start of a text such as 1.21.4+ent or 1.21.4:abc123."""
    match = re.match(r"v?(\d+)\.(\d+)\.(\d+)", text)
    if match is None:
        raise DeployError(f"`{text}` is not a version of Consul.")
    return tuple(int(number) for number in match.groups())


def is_at_least(version: str, first: str) -> bool:
    return parse_version(version) >= parse_version(first)


def fingerprint(value: object) -> str:
    """Returns 16 hex digits for a JSON value."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]
