"""`Facts` is all that a decision may read: the run's inputs, its observations, the deployment state and its progress.

`Facts` has no connection to hosts or to Consul, and its types are read-only. So mypy rejects a function that takes
`Facts` and changes something. A function that needs only one or two of its parts takes just these parts.
"""

from __future__ import annotations

from collections.abc import Mapping, Set
from dataclasses import dataclass
from typing import Final, Protocol

from ..consul.api import LoginView
from ..model.bundle import Bundle
from ..model.contract import Cluster, Host
from ..model.options import DATA_LOST, Options
from ..model.secrets import Secrets
from ..model.state import HostRecord
from ..model.state_view import StateView
from ..objects.changes import Loss
from .observations import Observations
from .progress import ProgressView
from .selection import Selection


@dataclass(frozen=True)
class Confirmations:
    """What the operator has confirmed, either with options, or by answering "yes" to the preview."""

    prune: Set[str]  # the hosts and objects that the run may remove, as --prune names them
    adopt: Set[str]  # the objects of others that ConsulGen may manage from now on, as --adopt names them
    new_cluster: bool  # The run may start a datacenter without data.
    approvals: Set[str]  # the IDs of approved plans: see approvals.py
    secondaries: Set[str] = frozenset()  # An earlier run has confirmed that these datacenters may lose objects.
    losses: Set[Loss] = frozenset()  # the harm to unmanaged objects that the preview shows


class RunView(Protocol):
    """The attributes of a `Run` that decisions may read, with read-only types. run/run.py explains each one."""

    @property
    def bundle(self) -> Bundle: ...
    @property
    def options(self) -> Options: ...
    @property
    def secrets(self) -> Mapping[str, Secrets]: ...
    @property
    def logins(self) -> Mapping[str, LoginView]: ...
    @property
    def ansible_inventory(self) -> Set[str]: ...
    @property
    def machine_names(self) -> Mapping[str, str]: ...
    @property
    def run_id(self) -> str: ...
    @property
    def selection(self) -> Selection: ...
    @property
    def observed(self) -> Observations: ...
    @property
    def confirmed(self) -> Confirmations: ...
    @property
    def state(self) -> StateView: ...
    @property
    def progress(self) -> ProgressView: ...


class Facts:
    """A read-only view of a run. It always shows the run's latest values, so a phase sees what its steps have found."""

    def __init__(self, run: RunView) -> None:
        self._run: Final = run
        self.bundle: Final = run.bundle
        self.contract: Final = run.bundle.contract
        self.options: Final = run.options
        self.secrets: Final = run.secrets
        self.logins: Final = run.logins
        self.ansible_inventory: Final = run.ansible_inventory
        self.machine_names: Final = run.machine_names
        self.run_id: Final = run.run_id
        self.state: Final = run.state
        self.progress: Final = run.progress

    @property
    def selection(self) -> Selection:
        return self._run.selection

    @property
    def observed(self) -> Observations:
        return self._run.observed

    @property
    def confirmed(self) -> Confirmations:
        return self._run.confirmed

    @property
    def clusters(self) -> list[Cluster]:
        """The clusters whose primary datacenter is selected."""
        selected = self.selection.datacenters
        return [cluster for cluster in self.contract.clusters if cluster.primary_datacenter in selected]

    @property
    def compared_hosts(self) -> list[Host]:
        """The selected hosts that the run has reached, and on which `install.sh check` has compared the files."""
        reports = self.observed.reports
        return [host for host in self.selection.hosts if host.key in reports]

    @property
    def old_hosts(self) -> list[HostRecord]:
        """The latest records of the hosts that the cluster has, and that the bundle no longer has."""
        return [self.state.find_record(record) or record for record in self.observed.old_hosts]

    def list_reachable_servers(self, datacenter: str) -> list[Host]:
        return [host for host in self.contract.servers_in(datacenter) if host.key in self.observed.inspections]

    def covers(self, datacenter: str) -> bool:
        """Whether the run may change the datacenter.

        If the bundle no longer has the datacenter, any run without --limit that selects a primary may change it.
        """
        if datacenter in self.contract.datacenters:
            return datacenter in self.selection.datacenters
        return not self.selection.is_limited and bool(self.clusters)

    def list_selected_datacenters(self, cluster: Cluster) -> list[str]:
        """Returns the selected datacenters of the cluster. If the primary datacenter is selected, it comes first."""
        return [name for name in cluster.datacenters if name in self.selection.datacenters]

    def is_first_of_cluster(self, datacenter: str) -> bool:
        """Whether this is its cluster's first selected datacenter. The run checks the shared secrets only there."""
        return self.list_selected_datacenters(self.contract.cluster_of(datacenter))[:1] == [datacenter]

    def has_only_clients(self, datacenter: str) -> bool:
        """Whether another team runs the servers, and the run reaches Consul only through the inventory's clients."""
        return self.contract.cluster_of(datacenter).is_guest and not self.options.api

    def gossip_key_of(self, datacenter: str) -> str:
        """Returns the bundle's gossip key, which is empty without gossip encryption."""
        return self.secrets[datacenter].resolve(self.contract.cluster_of(datacenter).gossip_key)

    def is_restoring(self, datacenter: str) -> bool:
        """Whether the run replaces the datacenter's data with a snapshot."""
        if self.contract.server_pool or self.contract.is_external:  # These can restore only a single datacenter.
            return self.options.command == "restore"
        snapshot = self.observed.snapshot
        return snapshot is not None and snapshot.datacenter == datacenter

    def accepts_loss(self, datacenter: str) -> bool:
        """Whether the operator accepts that the datacenter's data is lost."""
        if self.is_restoring(datacenter):
            return True
        # In a restore, `--accept data-lost` means only the restored datacenter. Any other also needs --new-cluster.
        if self.observed.snapshot and not self.confirmed.new_cluster:
            return False
        return DATA_LOST in self.options.accept

    def hide_secrets(self, text: str) -> str:
        """Replaces each token, and each other secret that the run has seen, with ***."""
        for cluster in self.contract.clusters:
            text = self.secrets[cluster.primary_datacenter].hide(text)
        return text
