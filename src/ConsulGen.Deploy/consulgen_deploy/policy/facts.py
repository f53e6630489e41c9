"""What a run was given, what it has seen, and what it has done. The functions of this package read nothing else."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..consul.api import Json, Login
from ..hosts.installer import Report
from ..hosts.machines import match_machines
from ..hosts.relay_client import Inspection
from ..model.apps import App
from ..model.bundle import Bundle, HostSettings
from ..model.contract import Cluster, Contract, Host
from ..model.errors import DeployError, list_names
from ..model.options import DATA_LOST, Options
from ..model.secrets import Secrets
from ..model.state import DeploymentState, HostRecord
from ..objects.changes import Change, Loss
from .observations import AgentStatus, DatacenterStatus, FederationStatus, Recovery, Snapshot


@dataclass
class Progress:
    """What the run has done so far. Sets of hosts have their keys."""

    has_started: bool = False  # A step that changes something has started.
    applied: set[str] = field(default_factory=set)  # hosts that have all their files
    changed: set[str] = field(default_factory=set)  # hosts on which anything has changed
    opened_firewalls: set[str] = field(default_factory=set)  # hosts whose new rules were loaded early
    with_initial_token: set[str] = field(default_factory=set)  # servers that have the management token in a file
    temporary_settings: dict[str, Json] = field(default_factory=dict)  # that the servers of a datacenter get for now
    # By datacenter: the services whose new checks have passed on a healthy host.
    proven_checks: dict[str, set[str]] = field(default_factory=dict)
    instances: dict[str, dict[str, list[str]]] = field(default_factory=dict)  # by datacenter: see phases/instances.py
    reports: list[tuple[Host, Report]] = field(default_factory=list)  # of each change
    unverified: list[tuple[str, str]] = field(default_factory=list)  # a host's name, and what a gate couldn't see
    removed: list[HostRecord] = field(default_factory=list)
    consul_changes: int = 0
    restored_apps: list[App] = field(default_factory=list)  # those that get older data
    repaired: set[str] = field(default_factory=set)  # datacenters that had no leader, and have one now
    switched_keyrings: set[str] = field(default_factory=set)  # primaries whose members were told to use the gossip key
    written_objects: set[tuple[str, str]] = field(default_factory=set)  # the datacenter and the prune name of each
    revoked_tokens: list[str] = field(default_factory=list)  # their names
    snapshots: dict[str, str] = field(default_factory=dict)  # "PATH on HOST", by datacenter
    saved_values: set[tuple[str, str, str]] = field(default_factory=set)  # see phases/objects.py
    # What a person must do before an object can be written, by its datacenter and its prune name.
    waiting_objects: dict[tuple[str, str], str] = field(default_factory=dict)


@dataclass
class Confirmations:
    """What the options confirm, and what the operator confirms by answering the question."""

    prune: set[str]  # the names of what may be removed
    adopt: set[str]  # the prune names of objects that somebody else has made
    new_cluster: bool
    approvals: set[str]  # see approvals.py
    secondaries: set[str] = field(default_factory=set)  # datacenters whose loss an earlier run has confirmed
    losses: set[Loss] = field(default_factory=set)  # that the question has named


def list_omitted(contract: Contract, options: Options) -> list[str]:
    """Returns the datacenters that the run leaves out.

    Raises DeployError for an unknown name. A restore and a recovery go on with all that they can reach.
    """
    unknown = sorted(options.datacenter - set(contract.datacenters))
    if unknown:
        raise DeployError(
            f"{contract.name} has no datacenter {list_names(unknown)}, only {list_names(contract.datacenters)}."
        )
    if options.command == "exec":
        if len(options.datacenter) > 1:
            raise DeployError(f"A session reaches one datacenter, not {list_names(sorted(options.datacenter))}.")
        chosen = min(options.datacenter, default=contract.datacenters[0])
        return [name for name in contract.datacenters if name != chosen]
    if not options.datacenter or options.command in ("restore", "recover"):
        return []
    return [name for name in contract.datacenters if name not in options.datacenter]


class Facts:
    """Data only. `Deployment` adds the connections to machines, to Consul and to the operator."""

    def __init__(
        self,
        bundle: Bundle,
        options: Options,
        secrets: dict[Cluster, Secrets],
        inventory: set[str],
        limit: set[str] | None,
    ) -> None:
        """Decides which hosts and datacenters the run concerns.

        inventory: the names in the Ansible inventory. limit: those that --limit selects, or None without it. Raises
        DeployError if the Ansible inventory doesn't fit the bundle.
        """
        self.bundle = bundle
        self.contract = bundle.contract
        self.options = options
        self.confirmed = Confirmations(
            set(options.prune), set(options.adopt), options.new_cluster, set(options.approval)
        )
        self.inventory = inventory
        self.machine_names = match_machines(self.contract, inventory)
        self._secrets = secrets
        self._logins = {cluster: Login(own.resolve(cluster.management_token)) for cluster, own in secrets.items()}

        # What the run concerns:
        self.omitted = list_omitted(self.contract, options)  # datacenters that it neither locks nor changes
        hosts = [host for host in self.contract.hosts.values() if host.datacenter not in self.omitted]
        self.scope = [host for host in hosts if limit is None or self.machine_names[host.key] in limit]
        self.is_limited = len(self.scope) < len(hosts)
        self.skipped_hosts = 0  # because their files haven't changed
        self.datacenters = self._list_datacenters()

        # What it has seen. The keys are those of hosts, or the names of datacenters.
        self.connected: list[str] = []  # the datacenters in which it can send requests to an agent
        self.inspections: dict[str, Inspection] = {}  # of the agents whose API it uses. Old servers have their ID.
        self.unreachable: dict[str, str] = {}  # why it can't use the others
        self.bad_disks: set[str] = set()  # those that can't write. Only --reboot goes on with them.
        self.agents: dict[str, AgentStatus] = {}
        self.statuses: dict[str, DatacenterStatus] = {}  # only of datacenters with a leader
        self.federation: dict[str, FederationStatus] = {}  # only of clusters with several datacenters
        self.missing_data: dict[Host, list[str]] = {}  # what a server lacks that another one has
        self.reports: dict[str, Report] = {}  # of `install.sh check`
        self.protections: dict[Host, set[str]] = {}  # of the running agents that have answered before a takeover
        self.missing_rights: dict[str, dict[str, list[str]]] = {}  # of imported tokens, by datacenter and name
        self.old_hosts: list[HostRecord] = []  # that the bundle no longer has
        self.state = DeploymentState()
        self.lost_states: set[str] = set()  # primary datacenters that had a deployment state, and have none
        self.copied_states: set[str] = set()  # primary datacenters whose KV store gets a copy of the disks' state
        self.awaited_secrets: dict[str, list[Host]] = {}  # the external hosts that may lack a new value, by reference
        self.running_old_hosts: dict[str, HostRecord] = {}  # external ones, which only their team can stop
        self.recoveries: list[Recovery] = []  # for the command recover
        self.snapshot: Snapshot | None = None  # for the command restore

        self.progress = Progress()

    def _list_datacenters(self) -> list[str]:
        names = {host.datacenter for host in self.scope} if self.is_limited else set(self.contract.datacenters)
        names |= {self.contract.primary_of(name) for name in names}
        return [name for name in self.contract.datacenters if name in names and name not in self.omitted]

    def omit(self, datacenter: str) -> None:
        self.omitted.append(datacenter)
        self.datacenters.remove(datacenter)
        self.connected = [name for name in self.connected if name != datacenter]
        self.scope = [host for host in self.scope if host.datacenter != datacenter]

    def covers(self, datacenter: str) -> bool:
        """Whether the run may change the datacenter. One that the bundle no longer has goes with the primary."""
        if datacenter in self.contract.datacenters:
            return datacenter in self.datacenters
        return not self.is_limited and bool(self.clusters)

    def list_covered(self, cluster: Cluster) -> list[str]:
        """Returns the cluster's datacenters that the run may change.

        The primary datacenter is the first, unless it is omitted.
        """
        return [name for name in cluster.datacenters if name in self.datacenters]

    def is_first_of_cluster(self, datacenter: str) -> bool:
        """Whether the run asks this datacenter about the secrets that they share."""
        return self.list_covered(self.contract.cluster_of(datacenter))[:1] == [datacenter]

    @property
    def clusters(self) -> list[Cluster]:
        return [cluster for cluster in self.contract.clusters if cluster.primary_datacenter in self.datacenters]

    @property
    def hosts(self) -> list[Host]:
        """The hosts that were compared."""
        return [host for host in self.scope if host.key in self.reports]

    def settings_of(self, host: Host) -> HostSettings:
        return self.bundle.settings_of(host)

    def secrets_of(self, datacenter: str) -> Secrets:
        return self._secrets[self.contract.cluster_of(datacenter)]

    def login_of(self, datacenter: str) -> Login:
        return self._logins[self.contract.cluster_of(datacenter)]

    def has_only_clients(self, datacenter: str) -> bool:
        """Whether the run reaches another team's cluster only through its own clients, whose disks have its state."""
        return self.contract.cluster_of(datacenter).is_guest and not self.options.api

    def is_remote(self, datacenter: str) -> bool:
        """Whether the run reaches the datacenter only through `deploy.api`, at an agent of another datacenter."""
        agent = self.agents.get(f"{datacenter}/")
        return agent is not None and agent.is_elsewhere

    def gossip_key_of(self, datacenter: str) -> str:
        """Returns the bundle's gossip key, which is empty without gossip encryption."""
        return self.secrets_of(datacenter).resolve(self.contract.cluster_of(datacenter).gossip_key)

    def is_restoring(self, datacenter: str) -> bool:
        """Whether the run replaces the datacenter's data with a snapshot."""
        if self.contract.server_pool or self.contract.is_external:
            return self.options.command == "restore"
        return self.snapshot is not None and self.snapshot.datacenter == datacenter

    def accepts_loss(self, datacenter: str) -> bool:
        """Whether the operator accepts that the datacenter's data is lost.

        For a restore, the option means the restored datacenter. Others also need the option for a new cluster.
        """
        is_meant = not self.snapshot or self.confirmed.new_cluster
        return self.is_restoring(datacenter) or (is_meant and DATA_LOST in self.options.accept)

    def hide_secrets(self, text: str) -> str:
        for secrets in self._secrets.values():
            for value in list(secrets.values):  # Other threads can add some.
                text = text.replace(value, "***")
        return text

    def list_changes(self) -> list[Change]:
        """Returns the changes of the objects in all datacenters."""
        return [change for status in self.statuses.values() for change in status.changes]

    def list_reachable_servers(self, datacenter: str) -> list[Host]:
        return [host for host in self.contract.servers_in(datacenter) if host.key in self.inspections]
