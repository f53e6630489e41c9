"""What the engine must know about a kind of object. Survey, preview, writing, pruning and the state use only this."""

import abc
import enum
from collections.abc import Callable, Set
from dataclasses import dataclass

from ..consul.api import Api, Json
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.contract import Cluster, Host
from ..model.secrets import Secrets
from ..model.state import DatacenterState, DeploymentState
from .changes import Change, Item, WriteResult, send_changes
from .fields import fingerprint_fields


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
    states: DeploymentState  # of all datacenters
    save_state: Callable[[], None]
    secrets: Secrets
    hosts: list[Host]  # those that the run has selected
    empty_hosts: list[Host]  # those of them that had no data at the start of the run
    is_limited: bool
    has_token: bool  # All servers that answer accept the management token.
    is_restoring: Callable[[str], bool]  # Whether the run replaces the data of a datacenter.
    has_lost_data: bool  # The operator has confirmed that the datacenter is empty, or has older data.
    released: Set[str]  # the names of the option release
    notes: list[str]  # for the end of the run
    api: Api
    connect: Callable[[Host], Api]  # to the agent of one host
    apis: dict[str, Api]  # of all datacenters of the run
    changes_servers: bool  # The run changes a server of any datacenter.
    wait_until: Callable[[str, Callable[[], list[str]], float], None]  # see Deployment
    clock: Clock

    @property
    def cluster(self) -> Cluster:
        return self.bundle.contract.cluster_of(self.datacenter)

    def read_json(self, name: str) -> Json:
        """Returns a file in the datacenter's directory below cluster/. Empty if the bundle has no such file."""
        return self.bundle.read_json(f"cluster/{self.datacenter}/{name}")

    def read_directory(self, name: str) -> Json:
        """Returns the JSON files of a directory there, by their path below it, without the extension."""
        return self.bundle.read_directory(f"cluster/{self.datacenter}/{name}/")

    def list_known(self, kind: str) -> list[tuple[str, str]]:
        """Returns the name and place of each object of this kind that earlier runs have written, or tried to."""
        former = [key for key, records in self.state.former_objects.items() if records]
        keys = [key for key in {*self.state.objects, *self.state.intents, *former} if key.startswith(f"{kind}:")]
        return [(name, place) for name, _, place in (key[len(kind) + 1 :].partition("\n") for key in sorted(keys))]

    def manages(self, item: Item) -> bool:
        """Whether the object is managed now. The deployment state also knows those that are gone."""
        return item.key in self.state.objects or item.key in self.state.intents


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
    def read(self, scope: Scope) -> list[Item]:
        """Returns each object that the bundle has, or that `scope.list_known` names, with its value in Consul.

        records.py decides what to do with them. Raises ApiError if Consul doesn't answer.
        """

    def fingerprint_intent(self, fields: Json) -> str:
        """Returns a fingerprint that is the same for a value of the bundle, and for what Consul makes of it."""
        return fingerprint_fields(fields)

    def expects_changes(self, scope: Scope) -> bool:
        """Whether there may be differences once the hosts have changed, although there are none before."""
        return False

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        """Creates, updates and deletes the objects. Raises ApiError if the agent fails."""
        return send_changes(scope.api, changes)

    # --- Secondary datacenters. A kind that Consul doesn't replicate needs none of these. ---

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        """Returns a fingerprint of each managed object that the API's datacenter has, by its prune name.

        scope: of the primary datacenter. Raises ApiError if that is unknown.
        """
        return {}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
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
