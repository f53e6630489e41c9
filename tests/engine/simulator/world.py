"""All machines and datacenters, the clock, and the engine's environment."""

from __future__ import annotations

import collections
import contextlib
import functools
import random
import re
import runpy
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from consulgen_deploy.entry import engine
from consulgen_deploy.hosts import installer
from consulgen_deploy.hosts.machines import Item, Outcome
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.clock import Clock
from consulgen_deploy.model.contract import Host
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.secrets import decrypt_with_command
from consulgen_deploy.run.environment import Environment
from consulgen_deploy.run.operator import Operator, Result

from .datacenter import Datacenter
from .installer import SimulatedMachine
from .machine import Machine
from .model import IS_BLOCKED, Agent, BrokenPromise, Installation, format_id

ORDER = runpy.run_path(str(Path(__file__).parents[2] / "lab/order.py"))  # The lab reads the same output.

NO_PROCESS = 2**22 + 1  # above Linux's highest process ID

load_bundle = functools.cache(Bundle)


class Killed(BaseException):
    """The engine's process is gone, so nothing that it does afterwards has an effect."""


@dataclass
class Outcomes:
    """Of one run."""

    lines: list[str] = field(default_factory=list)
    result: Result | None = None  # None if it was killed
    announced: list[str] | None = None  # the steps of its preview, if it had one

    @property
    def is_green(self) -> bool:
        return self.result is not None and self.result.has_succeeded

    @property
    def text(self) -> str:
        return "\n".join(self.lines + (self.result.format() if self.result else ["killed"]))

    def list_names(self, pattern: str) -> list[str]:
        """Returns the hosts that the pattern's group matches in any line. It expands ranges such as web[1:3]."""
        lists = re.findall(pattern, self.text, re.MULTILINE)
        return [name for names in lists for part in names.split(", ") for name in ORDER["expand"](part)]


class Watcher(Operator):
    """Somebody who runs the playbook. With `during_question`, it is a launcher, whose plan has approved the change."""

    def __init__(self, world: World, outcomes: Outcomes, during_question: Callable[[], None] | None) -> None:
        super().__init__(outcomes.lines.append)
        self._world = world
        self._outcomes = outcomes
        self._during_question = during_question

    def start_step(self, title: str) -> None:
        super().start_step(title)
        if self._world.before_step:
            self._world.before_step(title)

    def confirm(self, preview: dict[str, Any]) -> list[str] | None:
        self._outcomes.announced = preview.get("steps")
        confirmed = self._world.confirmed
        if self._during_question:
            self._during_question()
        self._world.confirmed = {*confirmed, *preview.get("adopt", []), *preview.get("prune", [])}
        return super().confirm(preview)


class World(Clock):
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.now = 0.0
        self.machines: dict[str, SimulatedMachine] = {}  # by the contract's name for the machine
        self.datacenters: dict[str, Datacenter] = {}
        self.inventory: dict[str, str] = {}  # the machine of each Ansible name
        self.fails_snapshots = False
        self.has_lagging_server = False  # It answers the secondaries.
        self.snapshot_count = 0
        self.cut_links: set[tuple[str, str]] = set()  # The first address can't open a connection to the second.
        self.changed: set[Machine] = set()  # on which the last run has installed something
        self.restarted: set[Machine] = set()  # by `install.sh restart`, in this run
        self.relays: set[Machine] = set()  # on which the last run has started one
        self.round_trips: collections.Counter[str] = collections.Counter()  # of the last run: see Machine._connect
        # What a fault or the second writer has hit during the last run, maybe after that run's last look at it.
        self.hit_machines: set[Machine] = set()
        self.hit_objects: set[str] = set()  # their prune names
        self.may_install_blocked = True
        self.may_lose_objects = False  # The operator has confirmed that secondaries copy an empty or older primary.
        self.may_stop_in_dns = False  # The operator has accepted a restart without maintenance.
        self.confirmed: set[str] = set()  # the objects and risks that the options or the question of the run name
        self.unrecorded: set[str] = set()  # hosts and objects whose only record was lost
        self.listed_objects: set[str] = set()  # the IDs of those that a run has said stay valid
        self.kept_objects: set[str] = set()  # that all secondaries had when the primary was lost
        self.harmed: list[Agent] = []  # that worked before this run, or an earlier try, gave them a bad change
        self.before_step: Callable[[str], None] | None = None
        self._bundle: Bundle | None = None
        self._primaries: dict[str, str] = {}
        self._commands_left = -1
        self.command = ""  # of the last run

    def create_id(self) -> str:
        return format_id(self.random.getrandbits(128))

    def datacenter_of(self, host: Host) -> Datacenter:
        if host.datacenter not in self.datacenters:
            self.datacenters[host.datacenter] = Datacenter(self, host.datacenter)
        return self.datacenters[host.datacenter]

    def machine_of(self, host: Host) -> SimulatedMachine:
        if host.machine not in self.machines:
            self.machines[host.machine] = SimulatedMachine(self, host.address)
        return self.machines[host.machine]

    def list_federated(self, datacenter: Datacenter) -> list[Datacenter]:
        primary = self._primaries.get(datacenter.name)
        return [other for name, other in self.datacenters.items() if self._primaries.get(name) == primary]

    # --- The engine's ports ---

    def seconds(self) -> float:
        return self.now

    def read_unix_time(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        end = self.now + seconds
        while int(self.now) + 1 <= end:
            self.now = int(self.now) + 1
            for machine in self.machines.values():
                if machine.boots_at is not None and self.now >= machine.boots_at:
                    machine.power_on()
            for datacenter in self.datacenters.values():
                datacenter.tick()
        self.now = end

    def connect(self, name: str) -> SimulatedMachine:
        if name in self.inventory:
            return self.machines[self.inventory[name]]
        return next(machine for machine in self.machines.values() if machine.address == name)

    def in_parallel(self, function: Callable[[Item], Outcome], items: Sequence[Item]) -> list[Outcome]:
        """In any order."""
        results = {index: function(items[index]) for index in self.random.sample(range(len(items)), len(items))}
        return [results[index] for index in range(len(items))]

    def count_command(self) -> None:
        if self._commands_left == 0:
            raise Killed
        self._commands_left -= 1

    def stop_run(self) -> None:
        """Kills the engine before its next command."""
        self._commands_left = 0

    # --- Running the engine ---

    def use(self, bundle: Bundle) -> None:
        """Provides the machines of the bundle, and names them in the Ansible inventory."""
        self._bundle = bundle
        installer.INSTALL_SCRIPT = Path(__file__)  # The model doesn't run it.
        named = set()
        for host in bundle.contract.all_hosts:
            self.machine_of(host)
            self.inventory.pop(f"{host.name}.{host.datacenter}", None)
        for host in bundle.contract.hosts.values():
            if host.machine not in named:
                named.add(host.machine)
                self.inventory[host.ansible_name or f"{host.name}.{host.datacenter}"] = host.machine
        for cluster in bundle.contract.clusters:
            for name in cluster.datacenters:
                self._primaries[name] = cluster.name if cluster.federated or cluster.management_token else name

    def run(
        self,
        bundle: Bundle,
        options: Options,
        limit: set[str] | None = None,
        killed_after: int = -1,
        operator: Operator | None = None,
        during_question: Callable[[], None] | None = None,
    ) -> Outcomes:
        """limit: names of hosts. killed_after: a number of commands on machines."""
        is_retry = bundle is self._bundle and limit is None
        self.use(bundle)
        self.harmed = self.harmed if is_retry else []
        self.command = options.command
        self.confirmed = {*options.adopt, *options.prune, *options.accept, "adopt-all" if options.adopt_all else ""}
        self.may_stop_in_dns = "no-maintenance" in options.accept
        self.restarted, self.hit_machines, self.hit_objects = set(), set(), set()
        self.changed, self.relays, self.round_trips = (set(), set(), collections.Counter())
        earlier_runs = {machine.lock.get("run") for machine in self.machines.values()}
        self._commands_left = killed_after
        outcomes = Outcomes()
        machines = {host.machine for host in bundle.contract.hosts.values() if host.name in (limit or ())}
        selected = None if limit is None else {name for name, machine in self.inventory.items() if machine in machines}
        operator = operator or Watcher(self, outcomes, during_question)
        environment = Environment(
            self,
            operator,
            self,
            decrypt_with_command,
            set(self.inventory),
            selected,
            unsaved_secrets=operator.read_unsaved_secrets(),
        )
        with contextlib.suppress(Killed):
            try:
                outcomes.result = engine.run_command(bundle, options, environment)
            except BrokenPromise as error:
                raise BrokenPromise("\n".join([str(error), *outcomes.lines])) from None
        self._commands_left = -1
        for machine in self.machines.values():
            if machine.lock and machine.lock["run"] not in earlier_runs:  # It has ended without releasing its lock.
                machine.lock = {**machine.lock, "pid": NO_PROCESS}
        return outcomes

    def list_working_agents(self, reach_leader: bool = False) -> list[Agent]:
        """Those that can gossip with a server of the quorum, and update the catalog."""
        agents = []
        for datacenter in self.datacenters.values():
            leader = datacenter.find_leader()
            servers = datacenter.list_followers(leader) if leader else []
            servers = [server for server in servers if server is leader or not reach_leader]
            working = (agent for agent in datacenter.agents if any(map(agent.can_gossip, servers)))
            agents += [agent for agent in working if datacenter.may_register(agent)]
        return agents

    def parse_conf(self, text: bytes) -> dict[str, list[str]]:
        return parse_conf(text)

    def create_installation(self, archive: dict[str, bytes]) -> Installation:
        """What install.sh would install from this archive."""
        assert self._bundle
        conf = parse_conf(archive["install.conf"])
        files, effects = {}, {}
        for line in conf.get("file", []) + conf.get("secret_file", []):
            *_, effect, path = line.split(" ", 4)
            for source in (f"templates{path}", f"rootfs{path}"):
                if source in archive:
                    files[path], effects[path] = archive[source], effect
        secrets = {
            name[8:]: content.decode().strip() for name, content in archive.items() if name.startswith("secrets/")
        }
        directory = conf.get("config_dir", [""])[0]
        if "secrets.json" in archive:
            parts = archive["secrets.json"].decode().split("@")
            parts[1::2] = [secrets.get(name, name) for name in parts[1::2]]
            files[f"{directory}/secrets.json"], effects[f"{directory}/secrets.json"] = "".join(parts).encode(), "reload"
        if "temporary.json" in archive:  # It comes first, because it wins.
            path = f"{directory}/zz-temporary.json"
            files, effects[path] = {path: archive["temporary.json"], **files}, "restart"
        host = self._bundle.contract.hosts[f"{conf['datacenter'][0]}/{conf['node'][0]}"]
        installation = Installation(host, conf, files, effects)
        installation.cluster_id = parse_conf(archive["secrets.conf"]).get("cluster_id", [""])[0]
        installation.gossip_key = secrets.get(installation.get("gossip_secret")) or installation.get("gossip_key")
        for line in conf.get("source", []):
            reference, target = line.split(" ", 1)
            if reference == installation.get("agent_token"):
                installation.agent_token = archive[target].decode().strip()
        installation.recovery_token = secrets.get("recovery_token", "")
        installation.initial_token = archive.get("management.token", b"").decode().strip()
        if installation.initial_token:
            files[f"{directory}/initial-management.json"], effects[f"{directory}/initial-management.json"] = b"", "none"
        if host.is_server:  # The inventory can name the first token itself.
            installation.configured_token = installation.find_setting("(?:initial_management|master|acl_master_token)")
        return installation

    # --- The second promise ---

    @contextlib.contextmanager
    def keeping_quorum(self, datacenter: Datacenter, action: str) -> Iterator[None]:
        """Only a datacenter with one or two servers may have an outage, and one that is removed."""
        assert self._bundle
        voters = [
            h for h in self._bundle.contract.all_hosts if h.datacenter == datacenter.name and h.is_server and h.votes
        ]
        leader = datacenter.find_leader()
        # A broken server that leads only itself serves nobody.
        had_quorum = len(voters) > 2 and self.command != "destroy" and leader is not None and not leader.is_broken
        is_given_up = self.command == "recover" and datacenter.may_lose_data
        yield
        if had_quorum and not is_given_up and not datacenter.has_quorum():
            raise BrokenPromise(f"{datacenter.name} lost its quorum, because {action}")

    def note_removal(self, host: Host) -> None:
        """A datacenter that was removed can start again without its data."""
        assert self._bundle
        self.datacenter_of(host).may_lose_data |= host.datacenter not in self._bundle.contract.datacenters

    def note_installation(self, machine: Machine, installation: Installation) -> None:
        self.changed.add(machine)
        if not self.may_install_blocked and installation.contains(IS_BLOCKED):
            raise BrokenPromise(f"{installation.host.name} got a change that the planner blocks")

    def note_harm(self, agent: Agent) -> None:
        """In these small clusters, a batch has one host."""
        self.harmed = [*(other for other in self.harmed if other is not agent), agent]
        harmed = [other for other in self.harmed if other in self.datacenter_of(other.host).agents and other.is_harmful]
        if len(harmed) > 1:
            raise BrokenPromise(f"a bad change has broken {harmed[0].name} and {agent.name}")


@functools.cache
def parse_conf(text: bytes) -> dict[str, Any]:
    conf: dict[str, list[str]] = {}
    for line in text.decode().split("\n"):
        name, _, value = line.partition("=")
        conf.setdefault(name, []).append(value)
    return conf
