"""One run: its facts, and its connections to machines, to Consul and to the operator. Every step gets it."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import TypeVar

from ..consul.api import Api, Login, Transport
from ..hosts.limit import Names, select_machines
from ..hosts.machines import Machine, Machines, match_machines
from ..hosts.relay_client import Lock, LockLost, Relay, create_lock_holder
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.contract import Host
from ..model.errors import ApiError, DeployError, Problem, TimedOut
from ..model.options import Options
from ..model.secrets import Decrypt, Secrets, Unsaved
from ..model.state import HostRecord, Parts, to_json
from ..policy.facts import Facts
from .operator import Operator, Result
from .stores import StateStore

Outcome = TypeVar("Outcome")


@dataclass(frozen=True)
class Environment:
    """Everything outside of the engine. Ansible provides one, and the simulator another."""

    machines: Machines
    operator: Operator
    clock: Clock
    decrypt: Decrypt
    inventory: set[str]  # the names in the Ansible inventory
    limit: set[str] | None = None  # the names that --limit selects. None without it.
    dropped: set[str] = field(default_factory=set)  # the names that failed in an earlier play
    unsaved_secrets: Unsaved = field(default_factory=dict)
    failure_note: str = ""  # a possible cause, for a run that ends with errors
    groups: Names = field(default_factory=dict)  # of the Ansible inventory


def apply_limit(bundle: Bundle, options: Options, environment: Environment) -> Environment:
    """Returns the environment with the launcher's --limit, within Ansible's own. Raises DeployError."""
    if options.limit is None:
        return environment
    machines = match_machines(bundle.contract, environment.inventory)
    own = {name: [machines[key] for key in keys if key in machines] for name, keys in options.limit_names.items()}
    ansible = {**environment.groups, **{name: [name] for name in sorted(environment.inventory)}}
    selected = select_machines(options.limit, ansible, own)
    return replace(environment, limit=selected if environment.limit is None else selected & environment.limit)


class Deployment(Facts):
    def __init__(self, bundle: Bundle, options: Options, environment: Environment) -> None:
        """Opens the secrets, and connects to nothing yet.

        Raises DeployError if the Ansible inventory or the secrets directory doesn't fit the bundle.
        """
        secrets = {
            cluster: Secrets(
                bundle.contract.name, cluster, options.secrets, environment.decrypt, environment.unsaved_secrets
            )
            for cluster in bundle.contract.clusters
        }
        super().__init__(bundle, options, secrets, environment.inventory, environment.limit)
        self.environment = environment
        self.clock = environment.clock
        self.in_parallel = environment.machines.in_parallel
        self.lock = Lock({} if options.is_check else create_lock_holder())
        self.relays: dict[str, Relay] = {}  # by the keys of `inspections`
        self.apis: dict[str, Api] = {}  # by datacenter
        self.stores: dict[str, StateStore] = {}
        self._saved: dict[str, str] = {}  # the JSON of each part of the state
        self._parts: Parts = {}  # the same, encoded
        self.differences = 0  # that a run with --check has found
        self.result = Result()

    def omit(self, datacenter: str) -> None:
        super().omit(datacenter)
        self.apis.pop(datacenter, None)
        self.stores.pop(datacenter, None)

    # --- Machines and agents ---

    def machine_of(self, host: Host) -> Machine:
        return self.environment.machines.connect(self.machine_names[host.key])

    def relay_of(self, host: Host) -> Relay:
        if host.key in self.relays:
            return self.relays[host.key]
        settings = self.settings_of(host)
        agent = {"unit": settings.unit, "binary": settings.binary, "data_dir": settings.data_dir, **settings.api}
        return self.create_relay(host, self.machine_of(host), agent)

    def create_relay(self, host: Host | HostRecord, machine: Machine, agent: dict[str, str]) -> Relay:
        must_write = "" if self.options.command in ("exec", "read") else "yes"  # These work with any disk.
        agent = {
            **agent,
            "must_write": must_write,
            "bundle": self.contract.name,
            "key_in_bundle": host.key,
            "address": host.address,
        }
        return Relay(host.name, machine, agent, self.lock, self.options)

    def api_of(self, host: Host) -> Api:
        """Returns the API of this agent only. `apis` has one for each datacenter, which uses any agent that works."""
        transport: Transport = self.relay_of(host)
        return Api([transport], self.login_of(host.datacenter), self.options.request_seconds)

    def own_api_of(self, host: Host) -> Api:
        """Returns the API of this agent with a token that it may see. Only servers may see the management token."""
        if host.is_server:
            return self.api_of(host)
        reference = self.settings_of(host).agent_token
        return Api([self.relay_of(host)], Login(self.secrets_of(host.datacenter).get(reference) if reference else ""))

    def for_each(self, hosts: list[Host], function: Callable[[Host], Outcome]) -> dict[Host, Outcome | DeployError]:
        """Machines work at the same time, and the hosts of one machine one after the other."""

        def run_on_machine(own_hosts: list[Host]) -> dict[Host, Outcome | DeployError]:
            outcomes: dict[Host, Outcome | DeployError] = {}
            for host in own_hosts:
                try:
                    outcomes[host] = function(host)
                except LockLost:
                    raise
                except DeployError as error:
                    error.assign_to(host.key)
                    outcomes[host] = error
            return outcomes

        machines: dict[str, list[Host]] = {}
        for host in hosts:
            machines.setdefault(host.machine, []).append(host)
        results = self.in_parallel(run_on_machine, list(machines.values()))
        return {host: outcome for outcomes in results for host, outcome in outcomes.items()}

    # --- The deployment state ---

    def note_state_as_saved(self) -> None:
        self._saved = {name: to_json(datacenter) for name, datacenter in self.state.datacenters.items()}
        self._parts = {}

    def save_state(self, repairs_copies: bool = False, seconds: float = 0) -> None:
        """Saves the deployment state. Raises DeployError if the next run might not find it.

        repairs_copies: without a change, it still updates the copies that are older. seconds: as for wait_until.
        """
        # The run has locked no server of the other datacenters.
        names = [name for name in dict.fromkeys([*self.datacenters, *self.state.datacenters]) if self.covers(name)]
        for name in names:
            if self.state[name].serial:  # Another version alone is a change too.
                self.state[name].written_by = self.bundle.version
        changed = [name for name in names if to_json(self.state[name]) != self._saved.get(name)]
        if not changed and not repairs_copies:
            return
        for name in changed:
            self.state[name].serial += 1
            self.state[name].run = self.lock.run_id
            self.state[name].written_by = self.bundle.version
        for name in names:
            if name in changed or name not in self._parts:
                self._parts[name] = self.state[name].encode()
        parts = {name: self._parts[name] for name in names}
        for store in self.stores.values():
            self.retry("the deployment state to be saved", functools.partial(store.save, parts), seconds)
        self._saved.update((name, to_json(self.state[name])) for name in changed)

    @property
    def has_saved_state(self) -> bool:
        return any(state.run == self.lock.run_id for state in self.state.datacenters.values())

    def verify_lock(self) -> None:
        """Renews the lock. Raises LockLost if another run has had the lock, or has changed the state."""
        for store in self.stores.values():
            self.retry("the lock to be renewed", store.verify_lock)

    # --- Waiting and talking ---

    def show(self, text: str) -> None:
        self.environment.operator.show(text)

    def show_consul_change(self, datacenter: str, text: str, count: int = 1) -> None:
        self.progress.consul_changes += count
        self.show(f"{datacenter}: {text}")

    def wait_until(self, goal: str, find_obstacles: Callable[[], list[str]], seconds: float = 0) -> None:
        """Calls find_obstacles until it returns nothing. Its sentences, or its ApiError, say what is missing.

        goal: follows "waiting for". Raises TimedOut after these seconds, or else after the timeout of the options.
        """
        seconds = seconds or self.options.timeout
        start = self.clock.seconds()
        shown = ""
        while True:
            asked_at = self.clock.seconds()
            try:
                obstacles = find_obstacles()
            except ApiError as error:
                obstacles = [str(error)]
            if not obstacles:
                return
            waited = self.clock.seconds() - start
            if waited > seconds:
                others = "".join(f"\n  {obstacle}" for obstacle in obstacles[1:20])
                raise TimedOut(f"{obstacles[0]}. Timed out after {seconds:.0f} s waiting for {goal}.{others}")
            if obstacles[0] != shown:
                shown = obstacles[0]
                self.environment.operator.show_wait(self.hide_secrets(shown))
            # A server that answers slowly gets more time for its own work.
            self.clock.sleep(min(3, max(0.25 if waited < 15 else 1, self.clock.seconds() - asked_at)))

    def poll_hosts(self, hosts: list[Host], ask: Callable[[Host], str], seconds: float = 0) -> dict[Host, Problem]:
        """Asks each host until it returns no obstacle and raises none. Returns those left after the timeout."""
        obstacles = dict.fromkeys(hosts, "")

        def find_obstacles() -> list[str]:
            outcomes = self.for_each(list(obstacles), ask)
            obstacles.clear()
            obstacles.update((host, str(outcome)) for host, outcome in outcomes.items() if outcome)
            return list(obstacles.values())

        with contextlib.suppress(TimedOut):
            self.wait_until("the hosts to be ready", find_obstacles, seconds)
        return {host: Problem(f"{text.rstrip('.')}.", subject=host.key) for host, text in obstacles.items()}

    def retry(self, goal: str, function: Callable[[], Outcome], seconds: float = 0) -> Outcome:
        """Calls the function until it raises no ApiError. Raises TimedOut like wait_until."""
        outcomes = []

        def attempt() -> list[str]:
            outcomes.append(function())
            return []

        self.wait_until(goal, attempt, seconds)
        return outcomes[0]
