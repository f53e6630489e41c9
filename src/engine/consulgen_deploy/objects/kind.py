"""The interface for one kind of object in Consul, such as prepared queries. table.py lists the implementations.

A kind only reads and writes its objects. records.py decides what to do with each object, for all kinds in the same way.

The deployment state knows an object by its key: its prune name (KIND:NAME), plus a qualifier if several objects can
share that name. `objects` has what runs have written, `intents` what a run was about to write, and `former_objects`
the earlier records.
"""

import abc
import enum
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass

from ..consul.api import Api, Json
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.contract import Cluster, Host
from ..model.secrets import Secrets
from ..model.state import DatacenterState, DeploymentState
from ..model.state_view import DatacenterStateView, StateView
from .changes import Change, Item, WriteResult, send_changes, split_object_key
from .fields import fingerprint_fields


class Stage(enum.Enum):
    """When a deployment writes the objects of a kind. Old ones are always deleted at its end."""

    BEFORE_SERVERS = enum.auto()  # The agents need these objects to work.
    AFTER_SERVERS = enum.auto()
    AFTER_CLIENTS = enum.auto()  # These objects need running agents.


@dataclass(frozen=True)
class ScopeView:
    """The read-only facts about one datacenter in one run, as far as they concern its objects."""

    bundle: Bundle
    datacenter: str
    state: DatacenterStateView
    states: StateView  # the state of all datacenters
    secrets: Secrets
    hosts: Sequence[Host]  # the selected hosts of the datacenter
    empty_hosts: Sequence[Host]  # the selected hosts that had no data at the start of the run
    is_limited: bool  # The run has --limit.
    has_token: bool  # All servers that answer accept the management token.
    is_restoring: Callable[[str], bool]  # Whether the run replaces the data of the named datacenter.
    has_lost_data: bool  # The operator has confirmed that the datacenter is empty, or has older data.
    released: Set[str]  # the objects that --release names, as KIND:NAME
    changes_servers: bool  # The run changes a server of any datacenter.

    @property
    def cluster(self) -> Cluster:
        return self.bundle.contract.cluster_of(self.datacenter)

    def read_json(self, name: str) -> Json:
        """Returns the bundle's file cluster/DATACENTER/NAME. It is empty if the bundle has no such file."""
        return self.bundle.read_json(f"cluster/{self.datacenter}/{name}")

    def read_directory(self, name: str) -> Json:
        """Returns the JSON files below cluster/DATACENTER/NAME, by their relative paths without the extension."""
        return self.bundle.read_directory(f"cluster/{self.datacenter}/{name}/")

    def list_known(self, kind: str) -> list[tuple[str, str]]:
        """Returns the name and qualifier of each object of this kind that earlier runs have written, or tried to."""
        former = [key for key, records in self.state.former_objects.items() if records]
        keys = [key for key in {*self.state.objects, *self.state.intents, *former} if key.startswith(f"{kind}:")]
        known = []
        for key in sorted(keys):
            prune_name, qualifier = split_object_key(key)
            known.append((prune_name.removeprefix(f"{kind}:"), qualifier))
        return known

    def list_names(self, kind: str, wanted: Iterable[str]) -> list[str]:
        """Returns the wanted names, and then the other names that `list_known` has, without duplicates."""
        known = [name for name, _ in self.list_known(kind)]
        return list(dict.fromkeys([*wanted, *known]))

    def manages(self, item: Item) -> bool:
        """Whether ConsulGen manages the object now. `list_known` also has the objects that it has deleted."""
        return item.key in self.state.objects or item.key in self.state.intents


@dataclass(frozen=True)
class Scope(ScopeView):
    """Adds what a step needs to read and write the datacenter's objects, and to record them in the state."""

    state: DatacenterState
    states: DeploymentState
    save_state: Callable[[], None]
    notes: list[str]  # The run prints these at its end.
    api: Api  # the API of this datacenter
    apis: Mapping[str, Api]  # the API of each datacenter of the run
    connect: Callable[[Host], Api]  # returns the API of one host's own agent
    wait_until: Callable[[str, Callable[[], list[str]], float], None]  # see Connections.wait_until
    clock: Clock


class ObjectKind(abc.ABC):
    names: tuple[str, ...]  # the KIND in `--prune KIND:NAME`. One class has several if it reads them together.
    plural: str  # for the titles of steps
    stage = Stage.AFTER_SERVERS
    # If true, a run retries a write that Consul rejects. If false, it retries it only after the run's deletions.
    retries_rejections = True

    @abc.abstractmethod
    def is_wanted(self, scope: ScopeView) -> bool:
        """Whether the bundle has such objects. It sends no request, because the datacenter may not run yet."""

    @abc.abstractmethod
    def read(self, scope: Scope) -> list[Item]:
        """Returns each object that the bundle has, or that `scope.list_known` names, with its value in Consul.

        records.py decides what to do with them. Raises ApiError if Consul doesn't answer.
        """

    def fingerprint_intent(self, fields: Json) -> str:
        """Returns a fingerprint that Consul's defaults and normalization don't change.

        A kind overrides this if Consul returns other fields than the run has written.
        """
        return fingerprint_fields(fields)

    def expects_changes(self, scope: ScopeView) -> bool:
        """Whether the objects may need a change after the hosts have changed, although they need none now."""
        return False

    def write(self, scope: Scope, changes: Sequence[Change]) -> WriteResult:
        """Creates, updates and deletes the objects. Raises ApiError if the agent fails."""
        return send_changes(scope.api, changes)

    # --- Secondary datacenters. A kind that Consul doesn't replicate needs none of these. ---

    def read_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        """Returns a fingerprint of each managed object that the API's datacenter has, by KIND:NAME. Raises ApiError.

        `scope` is that of the primary datacenter, and `api` can be that of a secondary.
        """
        return {}

    def read_foreign_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        """Returns the same as `read_replicated`, for the objects that others have made."""
        return {}

    def replicate_again(self, scope: Scope, names: set[str]) -> None:
        """Makes the secondaries copy the managed objects with these prune names, which they have missed."""
        return

    # --- What a kind keeps in the deployment state besides its records. ---

    def before_changes(self, scope: Scope) -> None:
        """Notes in the state what the kind must remember, before the run's first change."""
        return

    def after_changes(self, scope: Scope) -> None:
        """Notes in the state that the objects match the bundle now."""
        return
