"""What the engine must know about a kind of object. Survey, preview, writing, pruning and the state use only this."""

import abc
import enum
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ..consul.api import Api, Json
from ..model.bundle import Bundle
from ..model.contract import Cluster, Host
from ..model.secrets import Secrets
from ..model.state import DatacenterState
from .changes import Change, WriteResult, send_changes


class Stage(enum.Enum):
    """When a deployment writes the objects of a kind. Old ones are always deleted at its end."""

    BEFORE_SERVERS = enum.auto()  # Agents need them.
    AFTER_SERVERS = enum.auto()
    AFTER_CLIENTS = enum.auto()  # They need the agents.


@dataclass(frozen=True)
class Scope:
    """One datacenter in one run."""

    bundle: Bundle
    datacenter: str
    state: DatacenterState
    cluster_states: list[DatacenterState]  # of all datacenters of its cluster
    secrets: Secrets
    hosts: list[Host]  # those that the run has selected
    empty_hosts: list[Host]  # those of them that had no data at the start of the run
    is_limited: bool
    has_token: bool  # All servers that answer accept the management token.
    is_restored: bool  # The run replaces its data. Then the inventory wins over the values and locks of others.
    api: Api
    connect: Callable[[Host], Api]  # to the agent of one host
    apis: dict[str, Api]  # of all datacenters of the run
    changes_servers: bool  # The run changes a server of any datacenter.
    wait_until: Callable[[str, Callable[[], list[str]], float], None]  # see Deployment

    @property
    def cluster(self) -> Cluster:
        return self.bundle.contract.cluster_of(self.datacenter)

    def read_json(self, name: str) -> Json:
        """A file in the datacenter's directory below cluster/. Empty if the bundle has no such file."""
        return self.bundle.read_json(f"cluster/{self.datacenter}/{name}")

    def read_directory(self, name: str) -> Json:
        """The JSON files of a directory there, by their path below it, without the extension."""
        return self.bundle.read_directory(f"cluster/{self.datacenter}/{name}/")


class ObjectKind(abc.ABC):
    names: tuple[str, ...]  # as in --prune NAME:OBJECT. There are several if one listing covers them.
    plural: str  # for the titles of steps
    stage = Stage.AFTER_SERVERS
    # If false, Consul's rejection of a change is final, unless the deletion of an old object of this kind ends it.
    retries_rejections = True

    @abc.abstractmethod
    def is_wanted(self, scope: Scope) -> bool:
        """Whether the bundle has such objects. It sends no request, because the datacenter may not run yet."""

    @abc.abstractmethod
    def compare(self, scope: Scope) -> list[Change]:
        """Lists the objects in Consul, and returns what differs from the bundle. Raises ApiError if that is unknown."""

    def expects_changes(self, scope: Scope) -> bool:
        """Whether `compare` may find differences once the hosts have changed, although it finds none before."""
        return False

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        """Creates, updates and deletes. Raises ApiError if the agent fails."""
        return send_changes(scope.api, changes)

    # --- Secondary datacenters. A kind that Consul doesn't replicate needs none of these. ---

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        """A fingerprint of each managed object that the API's datacenter has, by its prune name.

        scope: of the primary datacenter. Raises ApiError if that is unknown.
        """
        return {}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        """Like `read_replicated`, for the objects that others have made."""
        return {}

    def replicate_again(self, scope: Scope, names: set[str]) -> None:
        """Makes the secondaries copy the managed objects with these prune names, which they have missed."""
        return

    # --- The deployment state. A kind whose objects have a mark in Consul overrides none of these. ---

    def record_intent(self, scope: Scope) -> None:
        """Before the first change, so that a later run can delete what a killed one has written."""
        return

    def record_deletions(self, scope: Scope, changes: list[Change]) -> None:
        """Before these objects are deleted."""
        return

    def record_adoption(self, scope: Scope, change: Change) -> None:
        """The operator has adopted this object, and it has the bundle's content now."""
        scope.state.records_of(change.kind).setdefault(change.name, True)

    def forget(self, scope: Scope, change: Change) -> None:
        """The object was deleted or released."""
        scope.state.records_of(change.kind).pop(change.name, None)

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        """The objects match the bundle now, except for these changes."""
        return

    def forget_host(self, state: DatacenterState, name: str) -> None:
        """The host with this name was removed."""
        return

    def list_recorded(self, state: DatacenterState) -> set[str]:
        """The names for --prune of the objects that earlier runs have written."""
        return {f"{kind}:{name}" for kind in self.names for name in state.objects.get(kind, {})}


def list_intended(state: DatacenterState, kind: str) -> Json:
    """For objects without a mark: those that a run was about to create. With the bundle's value, they are its work."""
    return state.records_of(f"intended {kind}")


def record_ownership(state: DatacenterState, kind: str, wanted: Iterable[str], changes: list[Change]) -> None:
    """For objects without a mark: what has the bundle's value is managed now, and stays so until it is deleted."""
    before = set(state.records_of(kind))
    different = {change.name for change in changes}
    owned = set(wanted) - (different - before)
    owned |= {change.name for change in changes if change.is_removal}
    state.note_pruned(*(f"{kind}:{name}" for name in before - owned))
    state.objects[kind] = dict.fromkeys(sorted(owned), True)
    for name in owned:
        list_intended(state, kind).pop(name, None)
