"""A model of a machine: of the relay, the firewall and the disk."""

from __future__ import annotations

import base64
import copy
import fnmatch
import functools
import ipaddress
import json
import re
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from consulgen_deploy.hosts import relay_answers, relay_files, relay_lock, relay_state
from consulgen_deploy.hosts.machines import CommandResult, needs_own_process
from consulgen_deploy.model.errors import CantWrite, NoConnection, Unreachable
from consulgen_deploy.model.state import Parts

from .model import Agent, BrokenPromise, Data, Installation, RaftPeer, Store
from .store_api import StoreCall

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
    is_standalone: bool = False


@dataclass
class Firewall:
    rules: bytes = b""
    admitted: tuple[str, ...] = ()
    has_dropped_admitted: bool = False  # at a boot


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


class Machine:
    def __init__(self, world: World, address: str) -> None:
        self.world = world
        self.address = address
        self.units: dict[str, Unit] = {}
        self.data: dict[str, Data] = {}  # by data_dir
        self.unmounted: dict[str, Data] = {}
        self.firewalls: dict[str, Firewall] = {}  # by unit
        self.state: Parts = {}  # the deployment state
        self.lock: dict[str, Any] = {}  # its holder
        self.seen_states: dict[str, Parts] = {}  # what each run has read or written last, by its ID
        self.snapshots: dict[str, Store] = {}  # by path
        self.saved_at: dict[str, float] = {}
        self.fenced: set[str] = set()
        self.free_bytes = 10**10
        self.served_certificate = ""  # in place of the installed one
        self.boots = 0
        self.boots_at: float | None = None  # during a reboot
        self.boot_seconds = 25.0
        self.ttl_checks: dict[str, int] = {}  # the seconds of each check that has had a heartbeat, by its ID
        self.sends_heartbeats = True  # An application has sent them since the boot.
        self.commands: list[str] = []  # of the operator
        self.is_on = True
        self.has_ssh = True
        self.blocks_raft = False
        # With these three, its agents stay alive:
        self.drops_new_connections = False  # that others open
        self.drops_udp = False
        self.source_address = address  # of the gossip connections that it opens
        self.disk_fault = ""  # read_only or hung. Its agents keep running, but a server stores nothing.
        self.failing_starts = 0  # the number of starts with new files that will fail
        self.delay = 0.0  # seconds for each command

    def admits(self, address: str) -> bool:
        if address in self.fenced:
            return False
        return self.firewall_admits(address)

    def can_connect(self, address: str) -> bool:
        """Whether root can open a connection to the gossip port there. Fences affect only the agent's user."""
        other = next((one for one in self.world.machines.values() if one.address == address and one.is_on), None)
        if other is None or other.drops_new_connections or (self.address, address) in self.world.cut_links:
            return False
        return any(unit.agent for unit in other.units.values()) and other.firewall_admits(self.source_address)

    def firewall_admits(self, address: str) -> bool:
        # The model has no ports, and each firewall of a machine is for other ones.
        return not self.firewalls or any(
            is_in_rules(firewall.rules, address) or address in (self.address, *firewall.admitted)
            for firewall in self.firewalls.values()
        )

    def lacks_firewall(self, installed: Installation) -> bool:
        return bool(installed.get("firewall")) and installed.get("unit") not in self.firewalls

    # --- Processes and power ---

    def start(self, unit: Unit) -> None:
        installed = unit.installed
        if installed.host.is_agent:
            data = self.data.setdefault(installed.get("data_dir"), Data(self.world.create_id()))
            if self.refuses_to_rejoin(installed):
                return
            data.last_seen = None
            data.skipped = data.skips.pop(0) if data.skips else set()
            unit.agent = Agent(self.world, self, installed, data)
            unit.had_data = installed.host.is_server
            self.world.datacenter_of(installed.host).agents.append(unit.agent)

    def refuses_to_rejoin(self, installed: Installation) -> bool:
        data, limit = self.data.get(installed.get("data_dir")), installed.host.rejoin_seconds
        return bool(limit and data and data.last_seen is not None and self.world.now - data.last_seen > limit)

    def stop(self, agent: Agent, leaves: bool = False) -> None:
        datacenter = self.world.datacenter_of(agent.host)
        member = datacenter.members.get(agent.name)
        if leaves and member and member.status == 1 and not agent.is_broken:
            member.status = 3
        datacenter.agents.remove(agent)
        agent.data.last_seen = self.world.now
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
        self.boots += not self.is_on
        self.is_on, self.boots_at = True, None
        for firewall in self.firewalls.values():
            firewall.has_dropped_admitted |= bool(firewall.admitted)
            firewall.admitted = ()
        for unit in self.units.values():
            if unit.agent is None and unit.installed.get("data_dir") in self.data:
                self.start(unit)

    def save_snapshot(self, agent: Agent, stem: str) -> str:
        """stem: the path without its extension. {} stands for the time."""
        self.world.snapshot_count += 1
        path = stem.format(f"20270101T{self.world.snapshot_count:06}Z") + ".snap"
        self.snapshots[path] = copy.deepcopy(agent.data.log.store) if agent.data.log else Store()
        self.saved_at[path] = self.world.now
        if path.startswith(relay_files.DIRECTORY):
            for old in sorted(fnmatch.filter(self.snapshots, stem.format("*Z") + ".snap"))[: -relay_files.COPIES_KEPT]:
                del self.snapshots[old]
        return path

    def save_backup(self, agent: Agent) -> str:
        """As the backup script does."""
        origin = re.search(r"consulgen-origin \S+ (\w+)", dump_store(agent.data.log.store) if agent.data.log else "")
        name = f"{agent.host.datacenter}-{{}}-{agent.host.name}" + (f".{origin[1]}" if origin else "")
        return self.save_snapshot(agent, f"{agent.loaded.get('backup_dir')}/{name}")

    def _connect(self, kind: str = "command") -> None:
        """kind: `request` if it needs no SSH command of its own."""
        self.world.count_command()
        self.world.round_trips[kind] += 1
        if not self.is_on or not self.has_ssh:
            raise NoConnection(self.address, "Connection timed out")
        self.world.sleep(0.1 + self.delay)

    def _require_disk(self) -> None:
        """Raises what the engine makes of the answers of relay.py and install.sh."""
        if self.disk_fault:
            self.world.sleep(relay_answers.DISK_SECONDS if self.disk_fault == "hung" else 0)
            raise CantWrite(f"{self.address} can't write to its disk: {self.disk_fault}")

    # --- The port of the engine ---

    def copy_binary(self, source: Path, checksum: str, destination: str) -> None:
        self._connect()
        self._require_disk()

    def run_command(self, command: str) -> CommandResult:
        """Only `false` fails, and `on ADDRESS` on other machines."""
        self._connect()
        if command.endswith("/boot_id"):
            return CommandResult(0, f"boot-{self.boots}", "")
        self.commands.append(command)
        fails = command == "false" or (command.startswith("on ") and command != f"on {self.address}")
        return CommandResult(int(fails), "", "")

    def forwarding(self, local: Path, remote: str) -> AbstractContextManager[None]:
        raise Unreachable("The model has no tunnels")

    def start_relay(self) -> None:
        self._connect()
        self.world.relays.add(self)

    def run_relay(self, request: dict[str, Any]) -> dict[str, Any]:
        is_kept = self in self.world.relays and not needs_own_process(request)
        self._connect("request" if is_kept else "command")
        if request["operation"] == "inspect" and request["agent"]["address"] != self.address:
            return {"lacks_address": True}
        action, holder = request["lock_action"], request["holder"]
        if action or request["operation"] != "send_all":
            self._require_disk()
        if action and not relay_lock.may_use_lock(self.lock, holder, action, self.world.now):
            return {"locked_by": self.lock and {**self.lock, "expires_in": int(self.lock["expires"] - self.world.now)}}
        if action:
            self.lock = {} if action == "release" else {**holder, "expires": self.world.now + relay_lock.LOCK_SECONDS}
        if action == "take":
            self.seen_states[holder["run"][:8]] = self.state
        unit = self._find_unit(request["agent"]["unit"], request["agent"]["key_in_bundle"])
        data_dir = unit.installed.get("data_dir") if unit else request["agent"]["data_dir"]
        operation = getattr(self, f"_relay_{request['operation']}")
        return {"result": operation(unit, data_dir, **request["arguments"])}

    def _relay_inspect(self, unit: Unit | None, data_dir: str) -> dict[str, Any]:
        data = self.data.get(data_dir)
        users = [one.installed for one in self.units.values() if one.installed.get("data_dir") == data_dir]
        return {
            "cluster": unit.installed.get("cluster") if unit else "",
            "cluster_id": unit.installed.cluster_id if unit else "",
            "has_data": bool(data) and all(one.host.is_server for one in users),
            "written_at": "2027-01-01 00:00:00",
            "node_id": data.node_id if data else "",
            "stopped_seconds": int(self.world.now - data.last_seen) if data and data.last_seen is not None else 0,
            "free_bytes": self.free_bytes if data else None,
            "lacks_firewall": unit is not None and self.lacks_firewall(unit.installed),
            "state": self.state,
        }

    def _relay_read_file(self, unit: Unit | None, data_dir: str, path: str) -> str:
        if path.endswith("local.keyring"):
            return json.dumps(self.data[data_dir].keyring)
        return unit.installed.files.get(path, b"").decode() if unit else ""

    def _relay_write_state(
        self, unit: Unit | None, data_dir: str, parts: Parts, known: dict[str, Any], run: str
    ) -> list[str]:
        conflicts = relay_state.list_conflicts(self.state, known, run)
        if parts and not conflicts:
            if self.state != self.seen_states[run]:
                raise BrokenPromise(f"a run has overwritten a state on {self.address} that it hadn't read")
            self.state = self.seen_states[run] = {**self.state, **parts}
        return conflicts

    def _relay_allow_rejoin(self, unit: Unit | None, data_dir: str) -> None:
        self.data[data_dir].last_seen = None

    def _relay_probe_ports(self, unit: Unit | None, data_dir: str, targets: list[tuple[str, int]]) -> list[Any]:
        return [[address, port, self.source_address] for address, port in targets if not self.can_connect(address)]

    def _relay_probe_tls(self, unit: Unit | None, data_dir: str, address: str, tls: dict[str, str]) -> str:
        return ""

    def _relay_read_certificate(
        self, unit: Unit, data_dir: str, address: str, tls: dict[str, str], is_rpc: bool
    ) -> dict[str, str]:
        return {"pem": self.served_certificate or unit.installed.files.get(tls.get("cert", ""), b"").decode()}

    def _relay_remove_file(self, unit: Unit | None, data_dir: str, path: str) -> None:
        del self.snapshots[path]

    def _relay_copy_data(self, unit: Unit | None, data_dir: str, name: str) -> str:
        return f"/var/lib/consulgen/snapshots/{name}.tar"

    def _relay_write_peers(self, unit: Unit, data_dir: str, node_id: str, address: str) -> None:
        self.data[data_dir].peers_file = {address: RaftPeer(node_id, unit.installed.host.node, True)}
        self.data[data_dir].last_seen = None

    def _relay_list_files(self, unit: Unit | None, data_dir: str, patterns: list[str]) -> list[list[Any]]:
        paths = [path for pattern in patterns for path in fnmatch.filter(self.snapshots, pattern)]
        return [[path, 5000, "2027-01-01 00:00:00", self.world.now - self.saved_at[path]] for path in paths]

    def _relay_search_snapshot(self, unit: Unit | None, data_dir: str, path: str, pattern: str) -> dict[str, Any]:
        return {"matches": [match[0] for match in re.finditer(pattern, dump_store(self.snapshots[path]))]}

    def _relay_send_all(self, unit: Unit | None, data_dir: str, requests: list[dict[str, Any]]) -> list[Any]:
        self.world.round_trips["HTTP"] += len(requests)
        return [
            StoreCall(unit.agent, one).answer() if unit and unit.agent else (0, "Connection refused")
            for one in requests
        ]

    def _find_unit(self, name: str, key: str) -> Unit | None:
        return self.units.get(name) or next((u for u in self.units.values() if u.installed.host.key == key), None)


def dump_store(store: Store) -> str:
    """What a search finds in a snapshot."""
    values = [base64.b64decode(item["Value"]).decode() for item in store.kv.values()]
    return " ".join([*values, *(token["SecretID"] for token in store.tokens.values())])
