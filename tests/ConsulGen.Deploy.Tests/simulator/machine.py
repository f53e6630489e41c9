"""A model of a machine: of install.sh, the relay, the firewall and the disk."""

from __future__ import annotations

import base64
import copy
import fnmatch
import functools
import ipaddress
import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from consulgen_deploy.errors import Unreachable
from consulgen_deploy.hosts.machines import CommandResult

from .api import Call
from .model import Agent, Data, Installation, RaftPeer, Store

if TYPE_CHECKING:
    from .world import World


@dataclass
class Unit:
    """One agent or load balancer of a machine."""

    installed: Installation
    rollback: Installation | None = None
    agent: Agent | None = None
    has_backup: bool = False
    had_data: bool = False


@dataclass
class Firewall:
    rules: bytes = b""
    admitted: tuple[str, ...] = ()


@dataclass
class Request:
    """A call of install.sh."""

    options: dict[str, str]
    wanted: Installation
    lines: list[str] = field(default_factory=list)


@functools.cache
def is_in_rules(rules: bytes, address: str) -> bool:
    if not re.fullmatch(r"[\d.]+", address):
        return True
    ip = ipaddress.ip_address(address)
    for first, last, bits in re.findall(r"(\d+\.\d+\.\d+\.\d+)(?:-(\d+\.\d+\.\d+\.\d+)|(/\d+))?", rules.decode()):
        network = ipaddress.ip_network(first + bits, strict=False)
        if int(network[0]) <= int(ip) <= int(ipaddress.ip_address(last) if last else network[-1]):
            return True
    return False


class SimulatedMachine:
    def __init__(self, world: World, address: str) -> None:
        self.world = world
        self.address = address
        self.units: dict[str, Unit] = {}
        self.data: dict[str, Data] = {}  # by data_dir
        self.unmounted: dict[str, Data] = {}
        self.firewalls: dict[str, Firewall] = {}  # by unit
        self.state = ""  # the deployment state
        self.snapshots: dict[str, Store] = {}  # by path
        self.saved_at: dict[str, float] = {}
        self.fenced: set[str] = set()
        self.is_on = True
        self.has_ssh = True
        self.blocks_raft = False
        self.delay = 0.0  # seconds for each command

    def admits(self, address: str) -> bool:
        if address in self.fenced:
            return False
        # The model has no ports, and each firewall of a machine is for other ones.
        return not self.firewalls or any(
            is_in_rules(firewall.rules, address) or address in (self.address, *firewall.admitted)
            for firewall in self.firewalls.values()
        )

    # --- Processes and power ---

    def start(self, unit: Unit) -> None:
        installed = unit.installed
        if installed.host.is_agent:
            data = self.data.setdefault(installed.get("data_dir"), Data(self.world.create_id()))
            unit.agent = Agent(self.world, self, installed, data)
            unit.had_data = installed.host.is_server
            self.world.datacenter_of(installed.host).agents.append(unit.agent)

    def stop(self, agent: Agent, leaves: bool = False) -> None:
        datacenter = self.world.datacenter_of(agent.host)
        member = datacenter.members.get(agent.name)
        if leaves and member and member.status == 1 and not agent.is_broken:
            member.status = 3
        datacenter.agents.remove(agent)
        for unit in self.units.values():
            if unit.agent is agent:
                unit.agent = None

    def stop_for_engine(self, unit: Unit) -> None:
        agent = unit.agent
        if agent:
            with self.world.keeping_quorum(self.world.datacenter_of(agent.host), f"{agent.name} was stopped"):
                self.stop(agent, leaves=not agent.host.is_server)

    def power_off(self) -> None:
        self.is_on = False
        for unit in self.units.values():
            if unit.agent:
                self.stop(unit.agent)

    def power_on(self) -> None:
        """Consul doesn't start without its data directory."""
        self.is_on = True
        for firewall in self.firewalls.values():
            firewall.admitted = ()
        for unit in self.units.values():
            if unit.agent is None and unit.installed.get("data_dir") in self.data:
                self.start(unit)

    def save_snapshot(self, agent: Agent, stem: str) -> str:
        """stem: the path without its extension. {} stands for the time."""
        path = stem.format(f"20270101T{len(self.snapshots):06}Z") + ".snap"
        self.snapshots[path] = copy.deepcopy(agent.data.log.store) if agent.data.log else Store()
        self.saved_at[path] = self.world.now
        return path

    def save_backup(self, agent: Agent) -> str:
        """As the backup script does."""
        origin = re.search(r"consulgen-origin \S+ (\w+)", dump_store(agent.data.log.store) if agent.data.log else "")
        name = f"{agent.host.datacenter}-{{}}-{agent.host.name}" + (f".{origin[1]}" if origin else "")
        return self.save_snapshot(agent, f"{agent.loaded.get('backup_dir')}/{name}")

    def _connect(self) -> None:
        self.world.count_command()
        if not self.is_on or not self.has_ssh:
            raise Unreachable(f"{self.address} is unreachable: Connection timed out")
        self.world.sleep(0.1 + self.delay)

    # --- The port of the engine ---

    def copy_binary(self, source: Path, checksum: str, destination: str) -> None:
        self._connect()

    def run_relay(self, request: dict[str, Any]) -> dict[str, Any]:
        self._connect()
        if request["operation"] == "inspect" and request["agent"]["address"] != self.address:
            return {"lacks_address": True}
        unit = self._find_unit(request["agent"]["unit"], request["agent"]["key_in_bundle"])
        data_dir = unit.installed.get("data_dir") if unit else request["agent"]["data_dir"]
        operation = getattr(self, f"_relay_{request['operation']}")
        return {"result": operation(unit, data_dir, **request["arguments"])}

    def _relay_inspect(self, unit: Unit | None, data_dir: str) -> dict[str, Any]:
        data = self.data.get(data_dir)
        return {
            "cluster": unit.installed.get("cluster") if unit else "",
            "cluster_id": unit.installed.cluster_id if unit else "",
            "has_data": bool(data and (unit is None or unit.installed.host.is_server)),
            "written_at": "2027-01-01 00:00:00",
            "node_id": data.node_id if data else "",
            "state": self.state,
        }

    def _relay_read_file(self, unit: Unit | None, data_dir: str, path: str) -> str:
        if path.endswith("local.keyring"):
            return json.dumps(self.data[data_dir].keyring)
        return unit.installed.files.get(path, b"").decode() if unit else ""

    def _relay_write_state(self, unit: Unit | None, data_dir: str, text: str) -> None:
        self.state = text

    def _relay_probe_tls(self, unit: Unit | None, data_dir: str, address: str, tls: dict[str, str]) -> str:
        return ""

    def _relay_copy_data(self, unit: Unit | None, data_dir: str, name: str) -> str:
        return f"/var/lib/consulgen/snapshots/{name}.tar"

    def _relay_write_peers(self, unit: Unit, data_dir: str, node_id: str, address: str) -> None:
        self.data[data_dir].peers_file = {address: RaftPeer(node_id, unit.installed.host.node, True)}

    def _relay_list_files(self, unit: Unit | None, data_dir: str, patterns: list[str]) -> list[list[Any]]:
        paths = [path for pattern in patterns for path in fnmatch.filter(self.snapshots, pattern)]
        return [[path, 5000, "2027-01-01 00:00:00", self.world.now - self.saved_at[path]] for path in paths]

    def _relay_search_snapshot(self, unit: Unit | None, data_dir: str, path: str, pattern: str) -> dict[str, Any]:
        return {"matches": [match[0] for match in re.finditer(pattern, dump_store(self.snapshots[path]))]}

    def _relay_send_all(self, unit: Unit | None, data_dir: str, requests: list[dict[str, Any]]) -> list[Any]:
        return [
            Call(unit.agent, one).answer() if unit and unit.agent else (0, "Connection refused") for one in requests
        ]

    def _find_unit(self, name: str, key: str) -> Unit | None:
        return self.units.get(name) or next((u for u in self.units.values() if u.installed.host.key == key), None)

    def run_installer(self, arguments: list[str], files: dict[str, bytes]) -> CommandResult:
        self._connect()
        words = [*arguments[1:], "--"]
        options = {word[2:]: following for word, following in zip(words, words[1:]) if word.startswith("--")}
        conf = self.world.parse_conf(files["install.conf"])
        unit = self._find_unit(conf["unit"][0], f"{conf['datacenter'][0]}/{conf['node'][0]}")
        if arguments[0] in ("fence", "reset", "stop", "start"):
            lines = self._recover(arguments, conf, unit)
        elif arguments[0] in ("admit", "remove"):
            lines = self._change_old_host(arguments, conf, unit)
        else:
            request = Request(options, self.world.create_installation(files))
            if unit and is_other_host(unit.installed, conf) and arguments[0] != "check":
                return CommandResult(1, "", f"{conf['node'][0]}: another agent has this unit")
            if unit is None and arguments[0] == "firewall":
                return CommandResult(1, "", f"{conf['node'][0]}: the firewall's unit is missing")
            getattr(self, f"_run_{arguments[0]}")(request, unit)
            lines = request.lines
        self.world.count_command()
        return CommandResult(0, "\n".join(lines), "")

    # --- install.sh ---

    def _recover(self, arguments: list[str], conf: dict[str, list[str]], unit: Unit | None) -> list[str]:
        if arguments[0] == "fence":
            self.fenced = set(arguments[2].split(",")) if arguments[2:] else set()
        elif unit and unit.agent and self.world.command == "restore":  # It has formed an empty cluster by itself.
            self.stop(unit.agent)
        elif unit:
            self.stop_for_engine(unit)
        if arguments[0] == "start" and unit:
            self.start(unit)
        elif arguments[0] == "reset":
            self.data.pop(unit.installed.get("data_dir") if unit else conf["data_dir"][0], None)
            self.unmounted.clear()  # The server is about to start, and nobody mounts a volume over its new data.
            if unit:
                unit.had_data = False
        return ["installed yes", "summary done"]

    def _change_old_host(self, arguments: list[str], conf: dict[str, list[str]], unit: Unit | None) -> list[str]:
        if unit is None or is_other_host(unit.installed, conf):
            return ["summary not installed"]
        name = unit.installed.get("unit")
        if arguments[0] == "admit" and name in self.firewalls:
            self.firewalls[name].admitted = tuple(arguments[-1].split(","))
        elif arguments[0] == "remove" and "--dry-run" not in arguments:
            self.stop_for_engine(unit)
            self.world.note_removal(unit.installed.host)
            del self.units[name]
            self.fenced = set()
            self.firewalls.pop(name, None)
            self.data.pop(unit.installed.get("data_dir"), None)
            self.unmounted.clear()
            if not self.units and not conf["is_reused"][0]:
                self.state = ""
        return ["installed yes", "summary done"]

    def _run_firewall(self, request: Request, unit: Unit | None) -> None:
        assert unit
        path = request.wanted.get("firewall_rules")
        installed = unit.installed
        unit.installed = Installation(
            **{**vars(installed), "files": {**installed.files, path: request.wanted.files[path]}}
        )
        self._load_firewall(unit.installed, request.options)
        request.lines.append("summary firewall rules loaded")

    def _load_firewall(self, installed: Installation, options: dict[str, str]) -> None:
        name = installed.get("unit")
        self.firewalls.pop(name, None)
        if installed.get("firewall"):
            admitted = tuple(options["admit"].split(",")) if "admit" in options else ()
            self.firewalls[name] = Firewall(installed.files[installed.get("firewall_rules")], admitted)

    def _run_check(self, request: Request, unit: Unit | None) -> str:
        """Returns the action."""
        wanted, lines = request.wanted, request.lines
        lines += [f"fence {address}" for address in self.fenced]
        if unit and is_other_host(unit.installed, wanted.conf):
            lines += [
                f"occupant {unit.installed.host.key} {unit.installed.host.identity}",
                "action start",
                "summary new",
            ]
            return "start"
        old = unit.installed.files if unit else {}
        changed = [path for path, content in wanted.files.items() if old.get(path) != content]
        removed = [path for path in old if path not in wanted.files]
        lines += [f"change {path}" for path in changed] + [f"remove {path}" for path in removed]
        action = self._compare_service(request, unit, changed + removed) if unit else "start"
        if unit:
            self._describe_unit(request, unit, changed, is_alone=not removed and not action)
        if wanted.get("service_manager") == "none":
            action = ""
            lines += ["pending restart"] if changed or removed else []
        elif action == "restart" and wanted.host.is_server and "restart" not in request.options:
            lines += ["pending restart", "action files", "summary needs a restart"]
            return ""
        has_problems = any(line.startswith("problem") for line in lines)
        action = action or ("files" if changed or removed or has_problems else "")
        lines += [f"action {action}", f"summary {len(changed)} files changed, consul {action}ed"]
        return action

    def _describe_unit(self, request: Request, unit: Unit, changed: list[str], is_alone: bool) -> None:
        installed, wanted, lines = unit.installed, request.wanted, request.lines
        lines.append("installed yes")
        if installed.get("data_dir") in self.data:
            lines.append("has_data yes")
        elif unit.had_data:
            lines.append("had_data yes")
        if unit.agent:
            lines.append(f"running {unit.agent.host.version}")
        if wanted.get("backup"):
            lines.append("has_backup yes" if unit.has_backup else "backup unproven")
        rules, firewall = wanted.get("firewall_rules"), self.firewalls.get(wanted.get("unit"))
        if rules in changed and installed.get("firewall") == wanted.get("firewall"):
            lines += ["firewall rules", "firewall only"] if is_alone and len(changed) == 1 else ["firewall rules"]
        elif firewall and ",".join(firewall.admitted) != request.options.get("admit", ""):
            lines.append("problem the firewall has loaded other rules")

    def _compare_service(self, request: Request, unit: Unit, paths: list[str]) -> str:
        installed, wanted = unit.installed, request.wanted
        if unit.agent is None and wanted.host.is_agent:
            return "start"
        effects = {
            wanted.effects.get(path) or installed.effects[path] for path in paths if path != wanted.get("unit_file")
        }
        effects.add(request.options.get("repair", ""))
        settings = ("restart_hash", "unit_hash", "version", "binary", "unit", "data_dir", "service_manager")
        if any(installed.get(name) != wanted.get(name) for name in settings):
            return "restart"
        if wanted.initial_token and not installed.initial_token:
            return "restart"
        if self._resets_keyring(request, installed) or "restart" in effects:
            return "restart"
        return "reload" if "reload" in effects else ""

    def _resets_keyring(self, request: Request, installed: Installation) -> bool:
        data = self.data.get(installed.get("data_dir"))
        if data is None or not data.keyring or request.options.get("keyring") != "reset":
            return False
        return request.wanted.gossip_key not in data.keyring

    def _run_apply(self, request: Request, unit: Unit | None) -> None:
        action = self._run_check(request, unit)
        wanted = request.wanted
        if unit is None:
            unit = self.units[wanted.get("unit")] = Unit(wanted)
        elif action:
            unit.rollback = unit.installed if "keep-rollback" in request.options else None
        if action:
            self._install(unit, wanted, action, request)
        if "backup" in request.options and wanted.get("backup"):
            if unit.agent and not unit.has_backup:
                self.save_backup(unit.agent)
            unit.has_backup = True
            request.lines.append("has_backup yes")

    def _run_rollback(self, request: Request, unit: Unit | None) -> None:
        if unit is None or unit.rollback is None:
            request.lines.append("summary nothing to roll back")
            return
        request.wanted, unit.rollback = unit.rollback, None
        action = self._compare_service(request, unit, [])
        self._install(unit, request.wanted, action or "reload", request)
        request.lines.append("summary rolled back")

    def _install(self, unit: Unit, wanted: Installation, action: str, request: Request) -> None:
        old = unit.installed
        was_working = unit.agent and unit.agent.works and self.world.datacenter_of(old.host).has_quorum()
        if action == "restart":
            self.stop_for_engine(unit)
        if action in ("start", "restart") and old.get("data_dir") in self.data:
            if self._resets_keyring(request, old):
                self.data[old.get("data_dir")].keyring = []
            self.data[wanted.get("data_dir")] = self.data.pop(old.get("data_dir"))
        self.firewalls.pop(old.get("unit"), None)
        self.units[wanted.get("unit")] = self.units.pop(old.get("unit"))
        unit.installed = wanted
        self._load_firewall(wanted, request.options)
        if action in ("start", "restart"):
            self.world.sleep(2)
            self.unmounted.clear()
            self.start(unit)
        elif action == "reload" and unit.agent:
            unit.agent.reload(wanted)
        if unit.agent and was_working and unit.agent.is_harmful:
            self.world.note_harm(unit.agent)


def dump_store(store: Store) -> str:
    """What a search finds in a snapshot."""
    values = [base64.b64decode(item["Value"]).decode() for item in store.kv.values()]
    return " ".join([*values, *(token["SecretID"] for token in store.tokens.values())])


def is_other_host(installed: Installation, conf: dict[str, list[str]]) -> bool:
    if installed.get("role") == conf["role"][0] == "load_balancer":
        return False
    return any(installed.conf[name] != conf[name] for name in ("datacenter", "node", "identity"))
