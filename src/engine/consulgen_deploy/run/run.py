"""`Run` holds everything that belongs to one execution of a command.

Only steps take the whole run, because only they may change it. A function that decides takes `run.facts`, which is
read-only. A function that asks hosts or Consul takes `run.connections`, and returns what it has seen.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Final

from ..consul.api import Login
from ..hosts.ansible_names import match_machines
from ..hosts.relay_client import Lock, create_lock_holder
from ..model.bundle import Bundle
from ..model.contract import Contract
from ..model.errors import DeployError
from ..model.options import Options
from ..model.secrets import Secrets
from ..model.state import DeploymentState, Parts, to_json
from ..policy.facts import Confirmations, Facts
from ..policy.observations import Observations
from ..policy.progress import Progress
from ..policy.selection import create_selection
from .connections import Connections
from .environment import Environment
from .operator import Result
from .stores import StateStore


class Run:
    """One execution of a command, such as `apply` or `status`."""

    def __init__(self, bundle: Bundle, options: Options, environment: Environment) -> None:
        """Opens the secrets, and connects to nothing yet.

        Raises DeployError if the Ansible inventory or the secrets directory doesn't fit the bundle.
        """
        # The inputs:
        self.bundle: Final = bundle
        self.contract: Final = bundle.contract
        self.options: Final = options
        self.secrets: Final = open_secrets(self.contract, options, environment)  # by datacenter
        self.ansible_inventory: Final = environment.inventory  # the names of its machines
        self.ansible_limit: Final = environment.limit  # the names that --limit selects. None without --limit.
        self.machine_names: Final = match_machines(self.contract, environment.inventory)  # Ansible names, by host key

        # Frozen values, which steps replace as a whole:
        self.selection = create_selection(self.contract, options, self.machine_names, environment.limit)
        self.confirmed = Confirmations(options.prune, options.adopt, options.new_cluster, options.approval)
        self._observed = Observations()

        # What steps change in place:
        self.state: Final = DeploymentState()  # The next run sees a change only after `save_state`.
        self.progress: Final = Progress()
        self.result: Final = Result()
        self.logins: Final = create_logins(self.contract, self.secrets)  # the working management token, by datacenter

        # The lock that keeps other runs out, and the places where the deployment state is saved:
        self.lock: Final = Lock({} if options.is_check else create_lock_holder())
        self.run_id: Final = self.lock.run_id
        self.stores: Final[dict[str, StateStore]] = {}  # by datacenter
        self._saved_json: dict[str, str] = {}  # each datacenter's state, as it was last read or saved
        self._encoded_parts: Parts = {}  # a cache, because encoding the state of thousands of hosts is slow

        self.operator: Final = environment.operator
        self.facts: Final[Facts] = Facts(self)
        self.connections: Final = Connections(self.facts, environment, self.lock, self.logins)

    @property
    def observed(self) -> Observations:
        return self._observed

    def observe(self, observed: Observations) -> None:
        """Replaces what the run has seen. This is the only place that does so.

        Don't call it from a function that runs in parallel for several hosts. Let that function return what it saw.
        """
        self._observed = observed

    def note_state_as_saved(self) -> None:
        """Tells the run that the stores have the current state, because the run has just read it from them."""
        self._saved_json = {name: to_json(datacenter) for name, datacenter in self.state.datacenters.items()}
        self._encoded_parts = {}

    def save_state(self, repairs_copies: bool = False, seconds: float = 0) -> None:
        """Saves the deployment state if it has changed. Raises DeployError if the next run might not find it.

        repairs_copies: even without a change, it updates the servers that have an older copy.
        seconds: the timeout, or 0 for that of the option --timeout.
        """
        # The run holds the lock only in the datacenters that it may change.
        known = dict.fromkeys([*self.selection.datacenters, *self.state.datacenters])
        datacenters = [name for name in known if self.facts.covers(name)]
        for name in datacenters:
            # The serial is 0 until a run has saved the datacenter's state.
            if self.state[name].serial:  # In an existing state, another version of ConsulGen counts as a change.
                self.state[name].written_by = self.bundle.version
        changed = [name for name in datacenters if to_json(self.state[name]) != self._saved_json.get(name)]
        if not changed and not repairs_copies:
            return

        for name in changed:
            self.state[name].serial += 1
            self.state[name].run = self.run_id
            self.state[name].written_by = self.bundle.version
        for name in datacenters:
            if name in changed or name not in self._encoded_parts:
                self._encoded_parts[name] = self.state[name].encode()
        parts = {name: self._encoded_parts[name] for name in datacenters}
        for store in self.stores.values():
            self.connections.retry("the deployment state to be saved", partial(store.save, parts), seconds)
        for name in changed:
            self._saved_json[name] = to_json(self.state[name])

    @property
    def has_saved_state(self) -> bool:
        """Whether this run has saved a change of the deployment state, or has tried to."""
        return any(state.run == self.run_id for state in self.state.datacenters.values())

    def verify_lock(self) -> None:
        """Renews the lock. Raises LockLost if another run has had the lock, or has changed the state."""
        for store in self.stores.values():
            self.connections.retry("the lock to be renewed", store.verify_lock)

    def show_consul_change(self, datacenter: str, text: str, count: int = 1) -> None:
        """Shows what a step has changed in Consul, and counts it for the summary."""
        self.progress.consul_changes += count
        self.operator.show(f"{datacenter}: {text}")


def open_secrets(contract: Contract, options: Options, environment: Environment) -> Mapping[str, Secrets]:
    """Returns the secrets of each datacenter. The datacenters of a cluster share them. Raises DeployError."""
    by_datacenter = {}
    for cluster in contract.clusters:
        secrets = Secrets(contract.name, cluster, options.secrets, environment.decrypt, environment.unsaved_secrets)
        if contract.id and secrets.inventory_id not in ("", contract.id):
            raise DeployError(
                f"{options.secrets} belongs to another inventory with the name {contract.name}. Give this inventory "
                "another `name`, and create its own secrets."
            )
        by_datacenter.update(dict.fromkeys(cluster.datacenters, secrets))
    return by_datacenter


def create_logins(contract: Contract, secrets: Mapping[str, Secrets]) -> Mapping[str, Login]:
    """Returns the login of each datacenter. The datacenters of a cluster share it. Raises DeployError."""
    by_datacenter = {}
    for cluster in contract.clusters:
        login = Login(secrets[cluster.primary_datacenter].resolve(cluster.management_token))
        by_datacenter.update(dict.fromkeys(cluster.datacenters, login))
    return by_datacenter
