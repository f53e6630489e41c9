"""deploy/contract.json: what the generator has decided. The engine obeys it, and derives none of it again."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, TypedDict

from .errors import DeployError, list_names

SERVER = "server"
CLIENT = "client"
LOAD_BALANCER = "load_balancer"
FILES_KEY = "consulgen-files"  # of node_meta
SECRETS_KEY = "consulgen-secrets"
POOL_KEY = "consulgen-pool"


class SecretLocation(TypedDict, total=False):
    """Has one of the two keys."""

    secret: str  # a reference in the secrets directory
    value: str


class ServiceChecks(TypedDict):
    """The health checks of one service on one host."""

    hash: str  # of their definitions
    seconds: int  # after which each has run, and has reported a failure


class ServiceDefinition(TypedDict, total=False):
    """A service on one host. It lacks the fields that only the host knows, or that applications may change."""

    name: str
    port: int
    address: str  # empty for that of its node
    tags: list[str]
    checks: dict[str, str]  # the type of each, by its ID


@dataclass(eq=False)
class NamedHost:
    """What the contract and the deployment state both say about a host."""

    datacenter: str
    name: str
    identity: str  # If it changes, a new host replaces the old one.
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


@dataclass(eq=False)
class Host(NamedHost):
    address: str
    machine: str  # the same for hosts that share an operating system
    node: str = ""  # empty for a load balancer
    version: str = ""
    raft: str = ""  # ADDRESS:PORT of a server. Empty if it is unknown before the server starts.
    wan_address: str = ""
    ansible_name: str = ""
    managed: bool = True
    optional: bool = False  # It may be off.
    votes: bool = True  # false for read replicas and spare servers of a redundancy zone
    listed: bool = True  # false in segments and partitions, which a server's list of members leaves out
    batch: int = 0  # Clients of one batch and datacenter may restart at the same time.
    primary_gateway: bool = False  # Secondary datacenters reach the primary one through a gateway on this client.
    security: dict[str, int] = field(default_factory=dict)  # of a server: the phase of gossip, tls and acl, from 0
    protections: str = ""  # the security settings that are on, with spaces between them: see Protections.cs
    rejoin_seconds: int = 0  # After a longer stop, a server refuses to start. 0 if its version has no such limit.
    skips_entries: bool = False  # A start of this server can skip entries of its Raft log: see RaftReplay.cs.
    services: list[str] = field(default_factory=list)
    definitions: dict[str, ServiceDefinition] = field(default_factory=dict)  # of these services, by their IDs
    checks: dict[str, ServiceChecks] = field(default_factory=dict)  # by service, or "" for the node's own


@dataclass(eq=False)
class Pool:
    """Machines that boot from an image. The engine never connects to them."""

    datacenter: str
    name: str
    version: str
    prefix: str  # of the node names of its machines
    files: str  # their hash
    secrets: list[str]  # the references of those that a machine gets only at boot
    size: int = 0  # the number of servers. 0 for clients.
    optional: bool = False  # It may have no machines.
    backup_max_age: int = 0  # in seconds. 0 without backups.
    management_token: SecretLocation | None = None  # of servers

    @property
    def key(self) -> str:
        return f"{self.datacenter}/{self.name}"


@dataclass(eq=False)
class Cluster:
    """Datacenters that share their secrets."""

    name: str  # of the datacenter that has its ACLs
    secrets: str  # its subdirectory in the secrets directory
    needs_secrets: bool
    datacenters: list[str]  # in the order of changes
    federated: bool = False
    primaries: dict[str, str] = field(default_factory=dict)  # the one that each secondary datacenter copies
    gossip_key: SecretLocation | None = None
    management_token: SecretLocation | None = None
    # With ACLs, but without a management token. A run has CONSUL_HTTP_TOKEN, or else the tokens of its clients.
    is_guest: bool = False
    mesh_ca_secrets: dict[str, SecretLocation] = field(default_factory=dict)  # by their key in `connect.ca_config`

    @property
    def primary_datacenter(self) -> str:
        """The datacenter through which the engine changes what all of them share."""
        return self.datacenters[0]

    @property
    def secondaries(self) -> list[str]:
        """The datacenters that copy the ACLs, configuration entries and mesh CA of `primary_datacenter`."""
        return [name for name in self.datacenters if self.primaries.get(name) == self.primary_datacenter.lower()]


@dataclass
class AcceptedRisk:
    name: str
    hosts: list[str] = field(default_factory=list)  # empty for all
    until: str = ""  # the last day, such as 2027-01-31

    def covers(self, name: str, hosts: list[Host], today: str) -> bool:
        if self.name != name or (self.until and self.until < today):
            return False
        return not self.hosts or all(host.name in self.hosts for host in hosts)


class Contract:
    def __init__(self, data: dict[str, Any]) -> None:
        self.name: str = data["name"]
        self.id: str = data.get("id", "")  # tells inventories with the same name apart
        self.imported_from: list[str] = data.get("imported_from", [])  # the start of each ID that the cluster had
        self.is_imported: bool = data.get("imported", False)  # The cluster ran before ConsulGen.
        self.accepted_risks = [AcceptedRisk(**risk) for risk in data["accepted_risks"]]
        # The oldest version from which servers can upgrade to each version.
        self.upgrades_from: dict[str, str] = {name: item["upgrades_from"] for name, item in data["versions"].items()}
        # The values of `autopilot` that each datacenter sets, as text.
        self.autopilot: dict[str, dict[str, str]] = data["autopilot"]
        self.ui_urls: list[str] = data.get("ui", [])  # one for each datacenter that has the web UI
        self.has_prometheus_discovery: bool = data.get("prometheus_discovery", False)  # It finds targets in Consul.
        self.clusters = [Cluster(**cluster) for cluster in data["clusters"]]
        self.pools = [Pool(**pool) for pool in data["pools"]]
        # It has all servers of the inventory, which then has only one datacenter.
        self.server_pool = next((pool for pool in self.pools if pool.size), None)
        self.all_hosts = [Host(**host) for host in data["hosts"]]
        # With `deploy.hosts: external`, the bundle has the hosts' files, but a run treats them like unmanaged hosts.
        self.is_external: bool = data["external_hosts"]
        self.external = [host for host in self.all_hosts if host.managed and self.is_external]
        self.hosts = {host.key: host for host in self.all_hosts if host.managed and not self.is_external}
        self.unmanaged = [host for host in self.all_hosts if host.key not in self.hosts]
        self._clusters = {name: cluster for cluster in self.clusters for name in cluster.datacenters}
        self._unmanaged_servers = [host for host in self.unmanaged if host.is_server]
        self._hosts: dict[tuple[str, str], list[Host]] = {}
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

    def servers_in(self, datacenter: str) -> list[Host]:
        """Returns the datacenter's managed servers."""
        return self._hosts.get((datacenter, SERVER), [])

    def clients_in(self, datacenter: str) -> list[Host]:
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


def parse_version(text: str) -> tuple[int, ...]:
    """Returns the three numbers at the start of a text such as 1.21.4+ent or 1.21.4:abc123."""
    match = re.match(r"v?(\d+)\.(\d+)\.(\d+)", text)
    if match is None:
        raise DeployError(f"`{text}` is not a version of Consul.")
    return tuple(int(number) for number in match.groups())


def fingerprint(value: object) -> str:
    """Returns 16 hex digits for a JSON value."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]
