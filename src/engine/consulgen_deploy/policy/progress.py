"""What the steps of this run have done so far. Later phases decide by it, and the summary reports it.

Only steps change the progress. It ends with the run: what the next run must know belongs in the deployment state.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import Protocol

from ..consul.api import Json
from ..hosts.report import Report
from ..model.contract import Host
from ..model.state import HostRecord


@dataclass
class Progress:
    """Each set of hosts has their keys, DATACENTER/NAME."""

    has_started: bool = False  # A step that changes something has started.
    difference_count: int = 0  # A run with --check has found this many differences from the bundle.

    # Hosts:
    applied: set[str] = field(default_factory=set)  # `install.sh apply` has installed all files of these hosts.
    changed: set[str] = field(default_factory=set)  # Something has changed on these hosts, if only a firewall rule.
    opened_firewalls: set[str] = field(default_factory=set)  # These hosts got new rules before their other files.
    with_initial_token: set[str] = field(default_factory=set)  # These servers have the management token in a file.
    reports: list[tuple[Host, Report]] = field(default_factory=list)  # the report of each `install.sh apply`
    removed: list[HostRecord] = field(default_factory=list)
    # The additional agent settings that servers get during a promotion, by datacenter.
    temporary_settings: dict[str, Json] = field(default_factory=dict)

    # Health:
    # The services whose changed health checks have passed on at least one host, by datacenter.
    proven_checks: dict[str, set[str]] = field(default_factory=dict)
    # The nodes with a healthy instance before the first restart, by datacenter and then by service.
    instances: dict[str, dict[str, list[str]]] = field(default_factory=dict)
    # A host's name, and a note about something that the run couldn't check there.
    unverified: list[tuple[str, str]] = field(default_factory=list)

    # Datacenters:
    repaired: set[str] = field(default_factory=set)  # The run has given these datacenters a leader, or restored them.
    switched_keyrings: set[str] = field(default_factory=set)  # These primaries now use the bundle's gossip key.
    snapshots: dict[str, str] = field(default_factory=dict)  # the last snapshot as "PATH on HOST", by datacenter

    # Objects in Consul:
    consul_changes: int = 0
    written_objects: set[tuple[str, str]] = field(default_factory=set)  # each as its datacenter and KIND:NAME
    deleted_objects: set[tuple[str, str]] = field(default_factory=set)  # each as its datacenter and `Item.key`
    revoked_tokens: list[str] = field(default_factory=list)  # the names of the deleted tokens
    # The values of others that a snapshot has: each as its datacenter, its object's key, and its fingerprint.
    saved_values: set[tuple[str, str, str]] = field(default_factory=set)
    # What a person must do before an object can be written, by the object's datacenter and KIND:NAME.
    waiting_objects: dict[tuple[str, str], str] = field(default_factory=dict)


class ProgressView(Protocol):
    """The fields of `Progress` that decisions may read, with read-only types."""

    @property
    def has_started(self) -> bool: ...
    @property
    def difference_count(self) -> int: ...
    @property
    def applied(self) -> Set[str]: ...
    @property
    def changed(self) -> Set[str]: ...
    @property
    def opened_firewalls(self) -> Set[str]: ...
    @property
    def with_initial_token(self) -> Set[str]: ...
    @property
    def reports(self) -> Sequence[tuple[Host, Report]]: ...
    @property
    def removed(self) -> Sequence[HostRecord]: ...
    @property
    def temporary_settings(self) -> Mapping[str, Mapping[str, object]]: ...
    @property
    def proven_checks(self) -> Mapping[str, Set[str]]: ...
    @property
    def unverified(self) -> Sequence[tuple[str, str]]: ...
    @property
    def repaired(self) -> Set[str]: ...
    @property
    def switched_keyrings(self) -> Set[str]: ...
    @property
    def consul_changes(self) -> int: ...
    @property
    def written_objects(self) -> Set[tuple[str, str]]: ...
    @property
    def deleted_objects(self) -> Set[tuple[str, str]]: ...
    @property
    def revoked_tokens(self) -> Sequence[str]: ...
    @property
    def saved_values(self) -> Set[tuple[str, str, str]]: ...
    @property
    def waiting_objects(self) -> Mapping[tuple[str, str], str]: ...
