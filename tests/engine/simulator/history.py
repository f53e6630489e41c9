"""Makes up changes and faults for one cluster, and checks the promises along the way."""

from __future__ import annotations

import itertools
import random
import re
import traceback
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.hosts import relay_lock
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.options import Options
from consulgen_deploy.policy.approvals import compute_approval

from . import promises, secrets, writer
from .commits import ALL_VARIANTS, BASE, FEDERATED_VARIANTS, FORKS, PROMOTED, ROTATIONS, SWITCHED, VARIANTS, Variant
from .installer import SimulatedMachine
from .model import IS_BLOCKED, Agent, BrokenPromise, Store
from .replication import HAND_MADE
from .world import Outcomes, World, load_bundle

TIMEOUT = 45  # seconds. It is longer than the slowest check.
# With these, the operator agrees that the run replaces secrets that the directory never had.
REPLACES_SECRETS = {"older-secrets", "unknown-secrets", "state-lost"}
ADVISED_OPTION = r"-e consulgen_(prune|accept|adopt|adopt_all|new_cluster)=(\S*[^\s.])"
DISK_FAULTS = ("unmounted", "disk_lost", "read_only", "hung")
HOST_FAULTS = ("off", "unreachable", "slow", "blocks_raft", "stopped", "start_fails", *DISK_FAULTS)


@dataclass(frozen=True)
class Event:
    kind: str  # the name of a method of Story
    arguments: dict[str, Any]

    def __str__(self) -> str:
        return f"{self.kind}({', '.join(f'{name}={value}' for name, value in self.arguments.items())})"


@dataclass(frozen=True)
class Colleague:
    """A second operator, who deploys while the question of the first one is open."""

    variant: Variant
    # "waits" until the lock has expired, or "takes" it. "races" leaves the first run's lock in place afterwards, as if
    # that run had passed its check of the lock just before the colleague took it.
    way: str


class Story:
    """One cluster. Its methods are what can happen to it."""

    def __init__(self, directory: Path, seed: int = 0) -> None:
        self.directory = directory
        self.world = World(seed)
        self.deployments = 0
        self.log: list[str] = []
        self.snapshot: Store | None = None
        self.sources: set[str] = set()  # of all inventories that a run has tried
        self.before_restart: list[Agent] = []  # the processes from before the first try of a restart
        self.unshared: set[str] = set()  # hosts and objects that only the state on the servers of dc1 knows
        self.forgotten: set[str] = set()  # those that existed when no host of a run had a state
        self.failed: set[SimulatedMachine] = set()  # that ever had a fault

    def load(self, variant: Variant) -> Bundle:
        return load_bundle(self.directory / str(ALL_VARIANTS.index(variant)) / "prod")

    def find_machine(self, name: str) -> SimulatedMachine | None:
        machines = self.world.machines.values()
        return next((m for m in machines if any(u.installed.host.name == name for u in m.units.values())), None)

    def list_hosts_with(self, text: bytes) -> list[str]:
        """The names of those whose configuration of Consul has this text."""
        units = [unit for machine in self.world.machines.values() for unit in machine.units.values()]
        return sorted(unit.installed.host.name for unit in units if unit.installed.contains(text))

    def deploy(
        self,
        variant: Variant = BASE,
        generation: int = 0,
        limit: set[str] | None = None,
        killed_after: int = -1,
        fault_at_step: tuple[int, str, str] | None = None,
        write_at_step: tuple[int, str, int] | None = None,
        colleague: Colleague | None = None,
        **values: Any,
    ) -> Outcomes:
        """fault_at_step: the number of a step, and the fault and host that come just before it. values: of Options.

        write_at_step: the same for the second writer.
        """
        self.deployments += 1
        bundle, steps = self.load(variant), []

        def before_step(title: str) -> None:
            steps.append(title)
            if fault_at_step and len(steps) == fault_at_step[0]:
                intact = secrets.list_uses(self.world)
                self.world.hit_machines.update(filter(None, [self.fail(*fault_at_step[1:])]))
                uses.difference_update(intact - secrets.list_uses(self.world))
            if write_at_step and len(steps) == write_at_step[0]:
                self.world.hit_objects.update(filter(None, [self.write_by_hand(*write_at_step[1:])]))

        def during_question() -> None:
            if colleague:
                may_install_blocked = self.world.may_install_blocked
                self._let_colleague_deploy(colleague, generation)
                self.world.use(bundle)
                self.world.before_step = before_step
                self.world.may_install_blocked = may_install_blocked

        options = self.create_apply_options(variant, generation, {"asks": bool(colleague), **values})
        self.world.before_step = before_step
        installed = {machine for machine in self.world.machines.values() if machine.units}
        down = {machine for machine in installed if machine.boots_at is not None or not machine.is_on}
        working = self.world.list_working_agents(reach_leader=True)
        has_record = any(machine.state for machine in self.world.machines.values())
        uses = secrets.list_uses(self.world) if has_record and options.accept.isdisjoint(REPLACES_SECRETS) else set()
        before = self._list_hosts_and_objects()
        if not any(self.world.machine_of(host).state for host in bundle.contract.all_hosts):
            self.forgotten |= before
        outcomes = self.world.run(bundle, options, limit, killed_after, during_question=during_question)
        if options.datacenter == {"dc1"}:
            self.unshared |= self._list_hosts_and_objects() - before
        elif self.unshared and self._is_state_shared():
            self.unshared.clear()
        if "The record of earlier runs in dc1 was lost" in outcomes.text:
            self.world.unrecorded |= self.forgotten
        for listed in re.findall(r"These ACL objects stay valid.*", outcomes.text):
            self.world.listed_objects.update(re.findall(r'(?:token|policy) (\S+) "', listed))
        self.log.append(outcomes.text)
        self._note_abandoned(installed, down, outcomes)
        if options.is_check or options.command not in ("deploy", "restore"):
            return outcomes
        known = secrets.list_known_values(self.directory, generation)
        secrets.check_losses(uses - secrets.list_uses(self.world), bundle, known)
        if options.command == "deploy" and not colleague:
            promises.check_preview(outcomes.announced, steps, self.world.hit_objects)
            if not outcomes.is_green and "old-machines-fail" not in options.accept:
                promises.check_untouched_agents(self.world, bundle, working)
        if outcomes.is_green:
            left_out = re.search(r"This run skipped (.*?)\.", outcomes.text)
            self._check_success(bundle, options, limit, set(left_out[1].split(", ")) if left_out else set())
        return outcomes

    def _list_hosts_and_objects(self) -> set[str]:
        """The keys of the installed hosts, of the services that they have registered, and of dc1's global objects."""
        machines = self.world.machines.values()
        hosts = {unit.installed.host.key for machine in machines for unit in machine.units.values()}
        services = {name for machine in machines for data in machine.data.values() for name in data.external_services}
        log = self.world.datacenters["dc1"].log if "dc1" in self.world.datacenters else None
        objects = {*log.store.entries, *log.store.objects, *log.store.tokens} if log else set()
        return hosts | services | objects

    def _is_state_shared(self) -> bool:
        """Whether a server of dc2 has the newest record of dc1."""
        serials = {one: one.state.get("dc1", {}).get("serial", 0) for one in self.world.machines.values()}
        servers = self.world.datacenters["dc2"].servers if "dc2" in self.world.datacenters else []
        return any(serials[server.machine] == max(serials.values()) for server in servers)

    def create_apply_options(self, variant: Variant, generation: int, values: dict[str, Any]) -> Options:
        """As the planner does, the operator approves each change that isn't blocked."""
        bundle, values = self.load(variant), {"asks": False, **values}
        self.sources.add(bundle.read_source())
        if self._leaves_cluster_behind(bundle):
            values.pop("new_cluster", None)
            values["asks"] = False
        has_record = any(machine.state for machine in self.world.machines.values())
        if (values.get("new_cluster") or values["asks"]) and not has_record:
            self.allow_loss()  # Nothing is left that could contradict the operator, or name other hosts.
            wanted = set(map(self.world.machine_of, bundle.contract.all_hosts))
            for machine in set(self.world.machines.values()) - wanted:
                for name in list(machine.units):
                    abandon(machine, name)
        selected = [host for name in values.get("datacenter", ()) for host in bundle.contract.servers_in(name)]
        if values["asks"] and selected and not any(self.world.machine_of(host).state for host in selected):
            for datacenter in map(self.world.datacenter_of, selected):  # The question says that it starts empty.
                datacenter.may_lose_data |= not datacenter.has_quorum()
        self.world.may_lose_objects |= "data-lost" in values.get("accept", ())
        if "data-lost" in values.get("accept", ()) and values.get("command") != "recover":
            self.world.kept_objects.clear()
        approved = set() if variant.breaks_dns else self.sources
        self.world.may_install_blocked = (
            not variant.breaks_dns or not has_record or bool(self.list_hosts_with(IS_BLOCKED))
        )
        defaults = {
            "secrets": str(self.directory / f"secrets{generation}"),
            "timeout": TIMEOUT,
            "launcher": "simulator" if values["asks"] else "",
            "approval": {compute_approval(source, bundle.read_source()) for source in approved},
        }
        return Options(**{**defaults, **values})

    def _let_colleague_deploy(self, colleague: Colleague, generation: int) -> None:
        locks = {machine: machine.lock for machine in self.world.machines.values()}
        if colleague.way == "waits":
            self.world.now += relay_lock.LOCK_SECONDS  # Nothing else happens in this time.
        self.deploy(colleague.variant, generation, prune_all=True, take_lock=colleague.way != "waits")
        if colleague.way == "races":
            for machine, lock in locks.items():
                machine.lock = lock

    def _check_success(self, bundle: Bundle, options: Options, limit: set[str] | None, omitted: set[str]) -> None:
        if omitted & options.datacenter or (omitted and not options.datacenter):
            raise BrokenPromise(f"the run has left out {omitted}")
        ignored = set(self.world.hit_machines)
        if options.changed:  # The run says that it hasn't looked for faults on clients.
            clients = [host for host in bundle.contract.hosts.values() if not host.is_server]
            ignored |= self.failed & set(map(self.world.machine_of, clients))
        differences = list(promises.list_differences(self.world, bundle, options.secrets, limit, ignored, omitted))
        if differences:
            raise BrokenPromise(f"the run was green, but {'; '.join(differences)}")

    def _leaves_cluster_behind(self, bundle: Bundle) -> bool:
        """No server of the bundle knows the running cluster. An operator who confirms a new one then gets two."""
        with_state = [machine for machine in self.world.machines.values() if machine.state]
        is_primary_lost = not self.world.datacenters.get("dc1") or not self.world.datacenters["dc1"].servers
        names = bundle.contract.datacenters if is_primary_lost else ["dc1"]
        own = [self.world.machine_of(host) for name in names for host in bundle.contract.servers_in(name)]
        return bool(with_state) and not any(machine in with_state for machine in own)

    def _note_abandoned(
        self, installed: set[SimulatedMachine], down: set[SimulatedMachine], outcomes: Outcomes
    ) -> None:
        """The operator does what the run says about a removed host that it couldn't reach: it stays off for good.

        down: the machines that were off or booting when the run started.
        """
        removed = outcomes.list_names(r"^(.*): removed$")
        missed = outcomes.list_names(r"data of (.*) stay on")
        for machine in installed:
            for name, unit in list(machine.units.items()):
                is_reachable = machine.is_on and machine.has_ssh and not machine.disk_fault
                host = unit.installed.host
                was_missed = machine in down and host.name in missed
                if (was_missed or not is_reachable) and host.name in removed:
                    abandon(machine, name)

    def fail(self, fault: str, host: str) -> SimulatedMachine | None:
        machine = self.find_machine(host)
        if machine is None:
            return None
        self.failed.add(machine)
        if fault in ("off", "unmounted", "disk_lost", "stopped"):
            machine.power_off()
            machine.is_on = fault != "off"
        if fault == "unmounted":
            machine.unmounted.update(machine.data)
        if fault in ("unmounted", "disk_lost"):
            machine.data.clear()
        if fault == "disk_lost":
            machine.units.clear()
            machine.firewalls.clear()
            machine.fenced.clear()
            machine.snapshots.clear()
            machine.unmounted.clear()
            machine.state, machine.lock = {}, {}
        if fault in ("read_only", "hung"):
            machine.disk_fault = fault
        machine.has_ssh &= fault != "unreachable"
        machine.blocks_raft |= fault == "blocks_raft"
        machine.failing_starts += fault == "start_fails"
        machine.delay = 5 if fault == "slow" else machine.delay
        return machine

    def heal(self, host: str = "") -> None:
        """Ends the faults of a host, or all faults. A lost disk stays lost."""
        for machine in self.world.machines.values():
            if not host or machine is self.find_machine(host):
                machine.has_ssh, machine.blocks_raft, machine.delay = True, False, 0
                machine.failing_starts, machine.disk_fault = 0, ""
                machine.data = {**machine.unmounted, **machine.data}
                machine.unmounted = {}
                machine.power_on()
        if not host:
            self.world.fails_snapshots = False
            self.world.cut_links.clear()

    def partition(self, group: list[str], way: str = "both") -> None:
        """Cuts these hosts off from all others: only their connections "in" or "out", or "both"."""
        inside = {machine for machine in map(self.find_machine, group) if machine}
        self.failed |= set(self.world.machines.values())
        for own, other in itertools.product(inside, set(self.world.machines.values()) - inside):
            links = {"out": (own.address, other.address), "in": (other.address, own.address)}
            self.world.cut_links.update(link for name, link in links.items() if way in (name, "both"))

    def cut_off(self, servers: list[str], way: str = "both") -> None:
        """Cuts the datacenter of these servers off from the others, like `partition`."""
        hosts = [unit.installed.host for machine in self.world.machines.values() for unit in machine.units.values()]
        datacenters = {host.datacenter for host in hosts if host.name in servers}
        self.partition([host.name for host in hosts if host.datacenter in datacenters], way)

    def wait(self, seconds: int) -> None:
        self.world.sleep(seconds)

    def break_snapshots(self) -> None:
        self.world.fails_snapshots = True

    def save_backup(self) -> None:
        self.snapshot = self.world.datacenters["dc1"].retry_snapshot() or self.snapshot

    def restore_backup(self) -> None:
        if self.snapshot:
            self.world.datacenters["dc1"].restore(self.snapshot)

    def run_backup(self) -> str:
        """As the timer does. Returns the name for `restore`."""
        leader = self.world.datacenters["dc1"].find_leader()
        return f"{leader.host.name}:{leader.machine.save_backup(leader)}" if leader else ""

    def recover(self, variant: Variant = BASE, generation: int = 0, **options: Any) -> Outcomes:
        """The operator names as lost whatever the command suggests."""
        options = {"command": "recover", "take_lock": True, "accept": {"data-lost"}, **options}
        outcomes = self.deploy(variant, generation, **{**options, "is_check": True, "killed_after": -1})
        suggested = re.search(r"consulgen_lost=(\S*[^\s.])", outcomes.text)
        lost = set(suggested[1].split(",")) if suggested else set()
        self.allow_loss()
        outcomes = self.deploy(variant, generation, **{"lost": lost, **options})
        silent = re.findall(r"(\w+) doesn't report its last Raft index", outcomes.text)
        return self.deploy(variant, generation, **{**options, "lost": {*lost, *silent}}) if silent else outcomes

    def restore(self, variant: Variant = BASE, generation: int = 0, **options: Any) -> Outcomes:
        self.allow_loss()
        survivors = self.world.datacenters["dc1"].servers if self._leaves_cluster_behind(self.load(variant)) else []
        accepted = set() if survivors else {"data-lost"}  # Nobody restores beside a cluster that still runs.
        return self.deploy(variant, generation, **{"command": "restore", "accept": accepted, **options})

    def restart(self, variant: Variant = BASE, generation: int = 0, **options: Any) -> Outcomes:
        """It installs nothing. If it succeeds, it has restarted each agent, and has left none in maintenance."""
        hosts = [host for host in self.load(variant).contract.hosts.values() if host.is_agent]
        machines = {host: self.world.machine_of(host) for host in hosts}
        self.before_restart = self.before_restart or [
            agent for datacenter in self.world.datacenters.values() for agent in datacenter.agents
        ]
        outcomes = self.deploy(variant, generation, command="restart", **options)
        if self.world.changed:
            raise BrokenPromise("restart has installed something")
        if outcomes.is_green and not options.keys() & {"limit", "only_if", "is_check", "fault_at_step"}:
            for host, machine in machines.items():
                units = [unit for unit in machine.units.values() if unit.installed.host.key == host.key]
                agent = units[0].agent if units else None
                if agent is None or agent in self.before_restart or agent.data.maintenance == "consulgen restart":
                    if host.name not in outcomes.list_names(r"^Pending: (.*) (?:is|are) off or unreachable"):
                        raise BrokenPromise(f"restart was green, but {host.name} is down, old or in maintenance")
            self.before_restart = []
        return outcomes

    def lose_primary(self, servers: list[str], fault: str) -> None:
        """What all secondaries have must survive a promotion."""
        for name in servers:
            self.fail(fault, name)
        if fault in ("off", "disk_lost"):
            self.world.unrecorded |= self.unshared
        stores = [one.log.store for name, one in self.world.datacenters.items() if name != "dc1" and one.log]
        common = set.intersection(*(set(store.objects) for store in stores))
        self.world.kept_objects = {key for key in common if key.startswith(HAND_MADE)}

    def allow_loss(self) -> None:
        for datacenter in self.world.datacenters.values():
            datacenter.may_lose_data |= not datacenter.has_quorum()

    def make_policy(self) -> None:
        """By hand, in the primary datacenter."""
        leader, name = self.world.datacenters["dc1"].find_leader(), f"hand-made-{int(self.world.now)}"
        if leader and leader.data.log:
            leader.data.log.store.objects[f"policy/{name}"] = {"ID": name, "Name": name, "Description": "", "Hash": ""}

    def write_by_hand(self, action: str, choice: int) -> str:
        return writer.write(self.world.datacenters["dc1"], action, choice)

    def delete_kv(self) -> None:
        log = self.world.datacenters["dc1"].log
        if log:
            log.store.kv.clear()

    def find_way_out(self, variant: Variant, generation: int = len(ROTATIONS)) -> None:
        """The third promise: once the faults are gone, a run succeeds, or its error names what lets it succeed."""
        self.heal()
        self.wait(20)
        options: dict[str, Any] = {"prune": set(), "accept": set(), "adopt": set()}
        for _ in range(8):
            outcomes = self.deploy(variant, generation, take_lock=True, **options)
            needs_other_inventory = re.search(
                "keep one old server|first add another server|leave out the new hosts|"
                "remove it from the inventory for the promotion",
                outcomes.text,
                re.IGNORECASE,
            )
            if outcomes.is_green or needs_other_inventory:
                return
            if "run `consulgen recover`" in outcomes.text:
                outcomes = self.recover(variant, generation)
                if outcomes.is_green:
                    continue
                if "is no longer in the inventory" in outcomes.text:
                    return  # The operator must go back to an inventory with the servers that have the data.
                if "move their `data_dir` away" in outcomes.text:
                    for name in re.findall(r"^  (\w+) +has started without", outcomes.text, re.MULTILINE):
                        self.fail("unmounted", name)
            for name, value in re.findall(ADVISED_OPTION, outcomes.text):
                if name in ("new_cluster", "adopt_all"):
                    options[name] = True
                elif value != "NAME":
                    options[name] |= set(value.split(","))
            for name in re.findall(
                r"(\w+): its service unit already belongs to the agent .* `install.sh remove --force`", outcomes.text
            ):
                machine = self.find_machine(name)
                for unit in list(machine.units) if machine else []:
                    abandon(machine, unit)
            for name in re.findall(r"(\w+) runs without its data", outcomes.text):
                self.fail("stopped", name)
            for datacenter in self.world.datacenters.values():
                datacenter.may_lose_data = "data-lost" in options["accept"] and not datacenter.has_quorum()
        raise BrokenPromise("no run succeeds, although all faults are gone")


def abandon(machine: SimulatedMachine, unit: str) -> None:
    """The operator removes by hand what no run can."""
    agent = machine.units.pop(unit).agent
    if agent:
        machine.stop(agent)
    machine.data.clear()
    machine.unmounted.clear()
    machine.firewalls.clear()
    machine.state, machine.lock = {}, {}


@dataclass
class SecondOperator:
    """Somebody with an own copy of the secrets, who doesn't always fetch the first operator's before a deployment."""

    generator: random.Random
    generation: int = 0

    def invent_deployment(self, variant: Variant, latest: int) -> Iterator[Event]:
        generator = self.generator
        if generator.random() < 0.6:
            return
        forks = [fork for fork, (parent, _) in FORKS.items() if parent == self.generation]
        if generator.random() < 0.25:
            self.generation = latest
        elif forks and generator.random() < 0.3:
            self.generation = generator.choice(forks)
        arguments = {"variant": variant, "generation": self.generation, "prune_all": True, "adopt_all": True}
        if generator.random() < 0.2:
            arguments.update(killed_after=generator.randrange(200))
        yield Event("deploy", arguments)


def invent_events(generator: random.Random) -> Iterator[Event]:
    position = generator.randrange(len(VARIANTS))
    while VARIANTS[position].is_bad:
        position -= 1
    generation, second = 0, SecondOperator(generator)
    yield Event("deploy", {"variant": VARIANTS[position], "new_cluster": True})
    for _ in range(generator.randint(3, 12)):
        names = [name.partition("@")[0] for name in (*VARIANTS[position].servers * 2, *VARIANTS[position].clients)]
        yield from invent_faults(generator, names)
        for _ in range(generator.choice([0, 0, 0, 1, 2])):
            yield Event(
                "write_by_hand", {"action": generator.choice(writer.ACTIONS), "choice": generator.randrange(10**9)}
            )
        if generator.random() < 0.1:
            yield Event("fail", {"fault": "unreachable", "host": generator.choice(VARIANTS[position].clients)})
        if generator.random() < 0.08 and not VARIANTS[position].is_bad:
            yield from invent_disaster(generator, VARIANTS[position], generation)
        if generator.random() < 0.25:
            yield from invent_restart(generator, VARIANTS[position], generation, names)
        # A retry, a small change, or an old commit.
        position = (position + generator.choice([0, 0, 1, 1, 1, 2, -1, generator.randrange(len(VARIANTS))])) % len(
            VARIANTS
        )
        generation = min(len(ROTATIONS), generation + generator.choice([0, 0, 0, 0, 1, 2, 3]))
        arguments: dict[str, Any] = {"variant": VARIANTS[position], "generation": generation}
        surprises = {
            "generation": generator.randint(0, generation),
            "limit": set(generator.sample(sorted({*names, "web3"}), generator.randint(1, 2))),
            "killed_after": generator.choice([generator.randrange(60), generator.randrange(300)]),
            "fault_at_step": (generator.randint(1, 8), generator.choice(HOST_FAULTS), generator.choice(names)),
            "write_at_step": (generator.randint(1, 6), generator.choice(writer.ACTIONS), generator.randrange(10**9)),
            "changed": True,
        }
        arguments.update((name, value) for name, value in surprises.items() if generator.random() < 0.15)
        if generator.random() < 0.8:
            arguments.update(prune_all="limit" not in arguments, new_cluster=True, adopt_all=generator.random() < 0.5)
        if generator.random() < 0.3:
            arguments.update(asks=True)
        elif generator.random() < 0.2 and "killed_after" not in arguments:
            other = generator.choice([one for one in VARIANTS[max(0, position - 2) : position + 3] if not one.is_bad])
            arguments.update(colleague=Colleague(other, generator.choice(["waits", "takes", "races"])))
        yield Event("deploy", arguments)
        yield from second.invent_deployment(VARIANTS[position], generation)
    yield Event("find_way_out", {"variant": next(v for v in [*VARIANTS[position::-1], BASE] if not v.is_bad)})


def invent_faults(generator: random.Random, names: list[str]) -> Iterator[Event]:
    for _ in range(generator.choice([0, 0, 1, 1, 2, 3])):
        kind = generator.choice(
            ["fail"] * 8
            + ["heal"] * 3
            + ["partition"] * 2
            + ["break_snapshots", "save_backup", "restore_backup", "delete_kv"]
        )
        if kind == "fail":
            yield Event(kind, {"fault": generator.choice(HOST_FAULTS), "host": generator.choice(names)})
        elif kind == "partition":
            group = sorted(set(generator.sample(names, generator.randint(1, 3))))
            yield Event(kind, {"group": group, "way": generator.choice(["in", "out", "both"])})
        else:
            yield Event(kind, {})
        yield Event("wait", {"seconds": generator.choice([0, 1, 5, 30])})
    if generator.random() < 0.3:
        yield Event("heal", {})


def invent_restart(generator: random.Random, variant: Variant, generation: int, names: list[str]) -> Iterator[Event]:
    """The first try can be killed, or meet a fault."""
    arguments = {"variant": variant, "generation": generation, "reboot": generator.random() < 0.6}
    surprises = [
        {"killed_after": generator.randrange(400)},
        {"fault_at_step": (generator.randint(1, 6), generator.choice(HOST_FAULTS), generator.choice(names))},
        {generator.choice(["before", "after"]): "false"},
    ]
    if generator.random() < 0.7:
        yield Event("restart", {**arguments, **generator.choice(surprises)})
        yield Event("wait", {"seconds": generator.choice([0, 30])})
    yield Event("restart", arguments)


def invent_disaster(generator: random.Random, variant: Variant, generation: int) -> Iterator[Event]:
    """Most or all servers fail, or a backup must come back. The command can be killed, and the servers can return."""
    servers = [name.partition("@")[0] for name in variant.servers]
    count = generator.choice([0, len(servers) // 2 + 1, len(servers) // 2 + 1, len(servers)])
    yield Event("run_backup", {})
    for name in generator.sample(servers, count):
        faults = ["unmounted"] if count == len(servers) else ["off", "off", "disk_lost", "unmounted"]
        yield Event("fail", {"fault": generator.choice(faults), "host": name})
        yield Event("wait", {"seconds": generator.choice([0, 0, 3])})
    kind = "recover" if 0 < count < len(servers) else "restore"
    arguments = {"variant": variant, "generation": generation}
    if generator.random() < 0.4:
        yield Event(kind, {**arguments, "killed_after": generator.randrange(80)})
    yield Event(kind, arguments)
    if generator.random() < 0.7:
        yield Event("heal", {})
        yield Event("wait", {"seconds": 30})


def invent_federation_events(generator: random.Random) -> Iterator[Event]:
    """Three datacenters, with faults in each and between them."""
    variant, generation = generator.choice(FEDERATED_VARIANTS), 0
    second = SecondOperator(generator)
    yield Event("deploy", {"variant": variant, "new_cluster": True})
    for _ in range(generator.randint(3, 8)):
        servers = {"dc1": list(variant.servers), "dc2": ["far1", "far3", "far4"], "dc3": ["third1"]}
        damaged = generator.choice(list(servers))
        yield Event("make_policy", {})
        yield Event("wait", {"seconds": 4})
        yield from invent_federation_fault(generator, servers[damaged])
        arguments: dict[str, Any] = {"variant": variant, "generation": generation, "prune_all": True}
        if generator.random() < 0.15:
            yield from invent_restart(generator, variant, generation, servers[damaged])
        if generator.random() < 0.15:
            arguments.update(killed_after=generator.randrange(200))
        if generator.random() < 0.15:
            yield Event("run_backup", {})
            yield Event("make_policy", {})
            yield Event("wait", {"seconds": 4})
            yield Event("restore", {**arguments, "datacenter": {"dc1"}})
            continue
        if generator.random() < 0.1:
            yield from (Event("fail", {"fault": "unmounted", "host": name}) for name in variant.servers)
            yield Event("allow_loss", {})
            arguments.update(new_cluster=True, accept={"data-lost"})
        else:
            variant, generation = (
                generator.choice(FEDERATED_VARIANTS),
                min(len(ROTATIONS), generation + generator.choice([0, 0, 1])),
            )
            arguments.update(variant=variant, generation=generation, asks=generator.random() < 0.3)
        if generator.random() < 0.5:
            arguments.update(datacenter=generator.choice([set(servers) - {damaged}, {generator.choice(list(servers))}]))
        yield Event("deploy", arguments)
        yield from second.invent_deployment(variant, generation)
    yield Event("find_way_out", {"variant": variant})
    if generator.random() < 0.6:
        yield from invent_loss_of_primary(generator, variant)


def invent_loss_of_primary(generator: random.Random, variant: Variant) -> Iterator[Event]:
    """dc2 is promoted. Each attempt can be killed, or meet a fault."""
    servers = [*variant.servers, "far1", "far3", "far4", "third1"]
    yield Event("make_policy", {})
    yield Event("wait", {"seconds": generator.choice([1, 4, 4])})
    fault = generator.choice(["off", "off", "none", "disk_lost", "unmounted"])
    yield Event("lose_primary", {"servers": list(variant.servers), "fault": fault})
    variant = generator.choice([PROMOTED, PROMOTED, SWITCHED]) if fault in ("off", "none") else PROMOTED
    for _ in range(generator.randint(1, 3)):
        arguments: dict[str, Any] = {"variant": variant, "generation": len(ROTATIONS), "prune_all": True}
        if generator.random() < 0.2:
            yield Event("fail", {"fault": "off", "host": "third1"})
        if generator.random() < 0.6:
            arguments.update(killed_after=generator.randrange(400))
        elif generator.random() < 0.4:
            fault = generator.choice(["off", "stopped", "start_fails", "slow"])
            arguments.update(fault_at_step=(generator.randint(1, 16), fault, generator.choice(servers)))
        yield Event("deploy", {**arguments, "accept": {"primary-datacenter-changed"}, "take_lock": True})
        yield Event("wait", {"seconds": generator.choice([1, 30])})
    yield Event("find_way_out", {"variant": variant})


def invent_federation_fault(generator: random.Random, servers: list[str]) -> Iterator[Event]:
    kind = generator.choice(["none", "none", "none", "link", "off", "one"])
    yield Event("heal", {})
    if kind == "link":
        yield Event("cut_off", {"servers": servers, "way": generator.choice(["in", "out", "both"])})
    elif kind == "off":
        yield from (Event("fail", {"fault": "off", "host": name}) for name in servers)
    elif kind == "one":
        yield Event("fail", {"fault": generator.choice(["off", "stopped", "slow"]), "host": generator.choice(servers)})
    yield Event("wait", {"seconds": generator.choice([1, 10, 30])})


def play(directory: Path, seed: int, events: list[Event], kind: type[Story] = Story) -> tuple[Story, str]:
    """Returns the story, and the promise that was broken, if any."""
    story, ids = kind(directory, seed), random.Random(seed)
    try:
        with mock.patch.object(uuid, "uuid4", lambda: uuid.UUID(int=ids.getrandbits(128))):
            for event in events:
                story.log.append(f"--- {event}")
                getattr(story, event.kind)(**event.arguments)
    except BrokenPromise as error:
        story.log.append(str(error))
        return story, str(error).partition("\n")[0]
    except Exception as error:
        story.log.append(traceback.format_exc())
        return story, f"the engine or the model crashed: {error!r}"
    return story, ""


def shrink(directory: Path, seed: int, events: list[Event], kind: type[Story]) -> list[Event]:
    """Leaves out events for as long as the same promise stays broken."""
    story, broken = play(directory, seed, events, kind)
    events = events[: sum(line.startswith("--- ") for line in story.log)]
    position = len(events) - 2
    while position > 0:
        shorter = events[:position] + events[position + 1 :]
        if re.sub(r"\d", "", play(directory, seed, shorter, kind)[1]) == re.sub(r"\d", "", broken):
            events = shorter
        position -= 1
    return events


def simulate(
    directory: Path,
    first_seed: int,
    deployments: int,
    kind: type[Story] = Story,
    invent: Callable[[random.Random], Iterator[Event]] = invent_events,
) -> Iterator[tuple[int, str]]:
    """Yields the seed and the shortest history of each story that breaks a promise."""
    seed = first_seed
    while deployments > 0:
        events = list(invent(random.Random(seed)))
        story, broken = play(directory, seed, events, kind)
        if broken:
            shortest, again = play(directory, seed, shrink(directory, seed, events, kind), kind)
            shortest, broken = (shortest, again) if again else (story, f"{broken}, but only in the first try")
            yield seed, "\n".join([f"Seed {seed}: {broken}", *shortest.log])
        deployments -= story.deployments
        seed += 1
