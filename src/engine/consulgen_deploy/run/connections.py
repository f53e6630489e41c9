"""How a run reaches machines and Consul's API, and how it waits for their answers.

A function that takes `Connections`, and not the whole `Run`, can send requests. It can't change the run's observations,
the deployment state, the progress, or the result.
"""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Mapping, Sequence
from typing import Final, TypeVar

from ..consul.api import Api, Login
from ..hosts.machines import Item, Machine
from ..hosts.relay_client import Lock, LockLost, Relay
from ..model.contract import Host, group_by_machine
from ..model.errors import ApiError, DeployError, Problem, TimedOut
from ..model.log import LOG
from ..model.state import HostRecord
from ..policy.facts import Facts
from .environment import Environment

Outcome = TypeVar("Outcome")


class Connections:
    """Reaches the machines and agents of one run. phases/inspection/connect.py fills `relays` and `apis`."""

    def __init__(self, facts: Facts, environment: Environment, lock: Lock, logins: Mapping[str, Login]) -> None:
        self.facts: Final = facts  # What to ask depends on the bundle, and on what the run has seen so far.
        self._lock = lock
        self._logins = logins
        self._operator = environment.operator
        self.machines: Final = environment.machines
        self.dropped_machines: Final = environment.dropped  # the Ansible names that failed in an earlier play
        self.in_parallel: Final = environment.machines.in_parallel
        self.clock: Final = environment.clock
        # The relays of the machines that the run has locked, with the keys of `Observations.inspections`.
        self.relays: Final[dict[str, Relay]] = {}
        # The API of each datacenter, which sends each request to any of its agents that works.
        self.apis: Final[dict[str, Api]] = {}

    def machine_of(self, host: Host) -> Machine:
        return self.machines.connect(self.facts.machine_names[host.key])

    def relay_of(self, host: Host) -> Relay:
        """Returns the relay that holds the lock on the host's machine, or else a new relay without a lock."""
        if host.key in self.relays:
            return self.relays[host.key]
        settings = self.facts.bundle.settings_of(host)
        agent = {"unit": settings.unit, "binary": settings.binary, "data_dir": settings.data_dir, **settings.api}
        return self.create_relay(host, self.machine_of(host), agent)

    def create_relay(self, host: Host | HostRecord, machine: Machine, agent: Mapping[str, str]) -> Relay:
        """Returns a relay without a lock. `agent` tells hosts/relay.py where the agent's unit, data and API are."""
        options = self.facts.options
        works_with_bad_disk = options.command in ("exec", "read")
        settings = {
            **agent,
            "must_write": "" if works_with_bad_disk else "yes",
            "bundle": self.facts.contract.name,
            "key_in_bundle": host.key,
            "address": host.address,
        }
        return Relay(host.name, machine, settings, self._lock, options)

    def api_of(self, host: Host) -> Api:
        """Returns the API of this one agent, with the management token."""
        return Api([self.relay_of(host)], self._logins[host.datacenter], self.facts.options.request_seconds)

    def own_api_of(self, host: Host) -> Api:
        """Returns the API of this one agent. A client gets its agent token, so it never sees the management token."""
        if host.is_server:
            return self.api_of(host)
        reference = self.facts.bundle.settings_of(host).agent_token
        token = self.facts.secrets[host.datacenter].get(reference) if reference else ""
        return Api([self.relay_of(host)], Login(token))

    def count_calls(self, function: Callable[[Item], Outcome], total: int, verb: str) -> Callable[[Item], Outcome]:
        """Wraps a function that is about to run for `total` hosts, so that the operator sees "N of M hosts VERB"."""
        done = 0
        lock = threading.Lock()

        def call_and_count(item: Item) -> Outcome:
            nonlocal done
            try:
                return function(item)
            finally:
                with lock:
                    done += 1
                    LOG.info("%d of %d hosts %s", done, total, verb)
                    self._operator.show_count(done, total, verb)

        self._operator.show_count(0, total, verb)
        return call_and_count

    def for_each(
        self, hosts: Sequence[Host], function: Callable[[Host], Outcome], counted_as: str = ""
    ) -> dict[Host, Outcome | DeployError]:
        """Calls the function for each host, and returns its result or its DeployError. Raises LockLost.

        Machines work in parallel, and the hosts of one machine work one after the other.
        counted_as: the verb for `count_calls`. Pass one if the time grows with the number of clients.
        """
        if counted_as:
            function = self.count_calls(function, len(hosts), counted_as)

        def run_on_machine(machine_hosts: Sequence[Host]) -> dict[Host, Outcome | DeployError]:
            outcomes: dict[Host, Outcome | DeployError] = {}
            for host in machine_hosts:
                try:
                    outcomes[host] = function(host)
                except LockLost:
                    raise
                except DeployError as error:
                    error.assign_to(host.key)
                    outcomes[host] = error
            return outcomes

        results = self.in_parallel(run_on_machine, list(group_by_machine(hosts).values()))
        return {host: outcome for outcomes in results for host, outcome in outcomes.items()}

    def wait_until(self, goal: str, read_obstacles: Callable[[], list[str]], seconds: float = 0) -> None:
        """Calls `read_obstacles` until it returns an empty list. Raises TimedOut.

        goal: completes the sentence "Timed out waiting for ...".
        read_obstacles: returns what is still missing, as sentences without a period. An ApiError is an obstacle too.
        seconds: the timeout, or 0 for that of the option --timeout.
        """
        seconds = seconds or self.facts.options.timeout
        start = self.clock.seconds()
        shown = ""
        while True:
            asked_at = self.clock.seconds()
            try:
                obstacles = read_obstacles()
            except ApiError as error:
                obstacles = [str(error)]
            waited = self.clock.seconds() - start
            is_over = not obstacles or waited > seconds
            if shown and is_over:
                self._operator.end_wait(self.facts.hide_secrets(shown))
            if not obstacles:
                return
            if waited > seconds:
                others = "".join(f"\n  {obstacle}" for obstacle in obstacles[1:20])
                raise TimedOut(f"{obstacles[0]}. Timed out after {seconds:.0f} s waiting for {goal}.{others}")
            if obstacles[0] != shown:
                shown = obstacles[0]
                self._operator.show_wait(self.facts.hide_secrets(shown))
            # A server that answers slowly gets a longer pause, of up to three seconds, for its own work.
            usual_pause = 0.25 if waited < 15 else 1
            response_time = self.clock.seconds() - asked_at
            self.clock.sleep(min(3, max(usual_pause, response_time)))

    def poll_hosts(
        self, hosts: Sequence[Host], read_obstacle: Callable[[Host], str], seconds: float = 0
    ) -> dict[Host, Problem]:
        """Calls `read_obstacle` for each host until it returns an empty text, and raises no DeployError.

        Returns the last obstacle of each host that still has one after the timeout.
        """
        obstacles = dict.fromkeys(hosts, "")

        def read_obstacles() -> list[str]:
            nonlocal obstacles
            outcomes = self.for_each(list(obstacles), read_obstacle)
            obstacles = {host: str(outcome) for host, outcome in outcomes.items() if outcome}
            self._operator.show_count(len(hosts) - len(obstacles), len(hosts), "ready")
            return list(obstacles.values())

        with contextlib.suppress(TimedOut):
            self.wait_until("the hosts to be ready", read_obstacles, seconds)
        return {host: Problem(f"{text.rstrip('.')}.", subject=host.key) for host, text in obstacles.items()}

    def retry(self, goal: str, function: Callable[[], Outcome], seconds: float = 0) -> Outcome:
        """Calls the function until it raises no ApiError, and returns its result. Raises TimedOut like `wait_until`."""
        outcomes = []

        def attempt() -> list[str]:
            outcomes.append(function())
            return []

        self.wait_until(goal, attempt, seconds)
        return outcomes[0]


def require_all(outcomes: Mapping[Host, Outcome | DeployError]) -> dict[Host, Outcome]:
    """Returns the results of `Connections.for_each`. If any host has failed, raises one DeployError with all errors."""
    errors = [outcome for outcome in outcomes.values() if isinstance(outcome, DeployError)]
    if errors:
        raise DeployError(*(problem for error in errors for problem in error.problems))
    return select_successes(outcomes)


def select_successes(outcomes: Mapping[Host, Outcome | DeployError]) -> dict[Host, Outcome]:
    """Returns the results of `Connections.for_each`, without the hosts that have failed."""
    return {host: outcome for host, outcome in outcomes.items() if not isinstance(outcome, DeployError)}
