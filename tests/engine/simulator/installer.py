"""A model of install.sh."""

from __future__ import annotations

import json
from dataclasses import dataclass, field

from consulgen_deploy.hosts.machines import CommandResult
from consulgen_deploy.model.identities import is_same_host
from consulgen_deploy.model.secrets import derive_accessor
from consulgen_deploy.model.state import abbreviate_accessor

from .machine import Firewall, Machine, Unit
from .model import BrokenPromise, Installation


@dataclass
class Request:
    """A call of install.sh."""

    options: dict[str, str]
    wanted: Installation
    lines: list[str] = field(default_factory=list)


class StartFailed(Exception):
    """install.sh has brought the old files back."""


class SimulatedMachine(Machine):
    def run_installer(self, arguments: list[str], files: dict[str, bytes]) -> CommandResult:
        self._connect()
        words = [*arguments[1:], "--"]
        options = {word[2:]: following for word, following in zip(words, words[1:]) if word.startswith("--")}
        conf = self.world.parse_conf(files["install.conf"])
        unit = self._find_unit(conf["unit"][0], f"{conf['datacenter'][0]}/{conf['node'][0]}")
        if arguments[0] == "remove" and self.disk_fault and "dry-run" not in options and unit:
            self.stop_for_engine(unit)
        if "dry-run" not in options and arguments[0] not in ("heartbeats", "reboot"):
            self._require_disk()
        if arguments[0] in ("stop", "start", "log") and (unit is None or is_other_host(unit.installed, conf)):
            lines = ["summary not installed"]
        elif arguments[0] in ("fence", "reset", "stop", "start"):
            lines = self._recover(arguments, conf, unit)
        elif arguments[0] in ("drain", "undrain"):
            if not self._set_maintenance(unit, arguments[0] == "drain", files["agent.token"].decode()):
                return CommandResult(1, "", f"{conf['node'][0]}: can't change the maintenance mode")
            lines = ["summary done"]
        elif arguments[0] == "reboot":
            self._reboot()
            lines = ["summary done"]
        elif arguments[0] in ("restart", "halt"):
            assert unit
            self._restart(unit, arguments[0])
            lines = ["summary done"]
        elif arguments[0] == "heartbeats":
            lines = [*self._list_heartbeats(), "summary listed"]
        elif arguments[0] == "ping":
            lines = [f"reaches_servers {self._ping(unit)}", "summary asked"]
        elif arguments[0] == "proxies":  # The model has no Envoy.
            lines = ["summary asked"]
        elif arguments[0] == "log":
            is_too_old = unit and self.refuses_to_rejoin(unit.installed)
            lines = ["installed yes", f"summary {'refusing to rejoin cluster' if is_too_old else 'an error'}"]
            agents = self.world.datacenter_of(unit.installed.host).agents if unit else []
            lines += [f"without_udp {agent.name}" for agent in agents if agent.machine.drops_udp]
        elif arguments[0] in ("admit", "remove"):
            lines = self._change_old_host(arguments, conf, unit)
        else:
            request = Request(options, self.world.create_installation(files))
            if unit and is_other_host(unit.installed, conf) and arguments[0] != "check":
                return CommandResult(1, "", f"{conf['node'][0]}: another agent has this unit")
            if unit is None and arguments[0] == "firewall":
                return CommandResult(1, "", f"{conf['node'][0]}: the firewall's unit is missing")
            try:
                getattr(self, f"_run_{arguments[0]}")(request, unit)
            except StartFailed:
                return CommandResult(1, "", f"{conf['node'][0]}: consul did not start: address already in use")
            lines = request.lines + self._try_gossip_peer(arguments[0], unit, files.get("gossip.peer", b"").decode())
        self.world.count_command()
        return CommandResult(0, "\n".join(lines), "")

    def _try_gossip_peer(self, subcommand: str, unit: Unit | None, peer: str) -> list[str]:
        if subcommand == "check" and peer and unit and unit.agent and not self.can_connect(peer.split()[0]):
            return [f"blocked_gossip {peer.strip()} {self.source_address}"]
        return []

    def _set_maintenance(self, unit: Unit | None, is_on: bool, token: str) -> bool:
        agent = unit.agent if unit else None
        if agent is None or token != agent.loaded.agent_token:
            return False
        agent.set_maintenance("consulgen restart" if is_on else "")
        return True

    def _list_heartbeats(self) -> list[str]:
        return [
            "heartbeat " + json.dumps({"check_id": check_id, "ttl": ttl, "is_new": self.sends_heartbeats})
            for check_id, ttl in self.ttl_checks.items()
        ]

    def _reboot(self) -> None:
        for unit in self.units.values():
            self._halt(unit)
        self.is_on, self.boots_at, self.disk_fault = False, self.world.now + self.boot_seconds, ""

    def _restart(self, unit: Unit, subcommand: str) -> None:
        self._halt(unit)
        if subcommand == "restart":
            self.world.restarted.add(self)
            self.world.sleep(2)
            self.start(unit)

    def _halt(self, unit: Unit) -> None:
        if unit.agent is None:
            return
        datacenter = self.world.datacenter_of(unit.agent.host)
        node = datacenter.log.store.nodes.get(unit.agent.name, {}) if datacenter.log else {}
        leaves = bool(self.disk_fault) and not unit.agent.host.is_server
        is_in_dns = unit.installed.host.services and node.get("Maintenance") == "" and not leaves
        if is_in_dns and not self.world.may_stop_in_dns:
            raise BrokenPromise(f"{unit.agent.name} was stopped while it was in DNS")
        with self.world.keeping_quorum(datacenter, f"{unit.agent.name} was restarted"):
            self.stop(unit.agent, leaves)

    def _ping(self, unit: Unit | None) -> str:
        if unit is None or unit.agent is None or not unit.installed.get("api"):
            return "unknown"
        leader = self.world.datacenter_of(unit.agent.host).find_leader()
        return "yes" if leader and unit.agent.can_replicate(leader) else "no"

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
            self.data.pop(unit.installed.get("data_dir") if unit else conf.get("data_dir", [""])[0], None)
            self.unmounted.clear()  # The server is about to start, and nobody mounts a volume over its new data.
            if unit:
                unit.had_data = False
        return ["installed yes", "summary done"] if arguments[0] in ("stop", "start") else ["summary done"]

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
            if not self.units and not conf.get("is_reused", [""])[0]:
                self.state, self.lock = {}, {}
        return ["installed yes", "summary done", *self._list_registrations(unit)]

    def _list_registrations(self, unit: Unit) -> list[str]:
        data = self.data.get(unit.installed.get("data_dir"))
        lines = []
        for service_id, service in data.external_services.items() if data else []:
            fields = {"service_id": service_id, "service": service["Service"], "address": service.get("Address") or ""}
            token = abbreviate_accessor(derive_accessor(service["Token"])) if service.get("Token") else ""
            lines.append(f"registration {json.dumps({**fields, 'token': token})}")
        return lines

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
                *(
                    f"change {path}"
                    for path, content in wanted.files.items()
                    if unit.installed.files.get(path) != content
                ),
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
        if action == "restart" and wanted.host.is_server and "restart" not in request.options:
            lines += ["pending restart", "action files", "summary needs a restart"]
            return ""
        has_problems = any(line.startswith("problem") for line in lines)
        action = action or ("files" if changed or removed or has_problems else "")
        lines += [f"action {action}", f"summary {len(changed)} files changed, consul {action}ed"]
        return action

    def _describe_unit(self, request: Request, unit: Unit, changed: list[str], is_alone: bool) -> None:
        installed, wanted, lines = unit.installed, request.wanted, request.lines
        lines += ["installed yes", *self._list_registrations(unit)]
        if unit.is_standalone:
            lines.append("standalone yes")
        if installed.get("data_dir") in self.data:
            lines.append("has_data yes")
        elif unit.had_data:
            lines.append("had_data yes")
        if unit.agent:
            lines.append(f"running {unit.agent.host.version}")
        elif wanted.host.is_agent:
            lines += [f"{key} {wanted.get('unit')} is stopped" for key in ("problem", "drift")]
        if installed.initial_token:
            lines.append("initial_token yes")
        if wanted.get("backup"):
            lines.append("has_backup yes" if unit.has_backup else "backup unproven")
        rules, firewall = wanted.get("firewall_rules"), self.firewalls.get(wanted.get("unit"))
        if rules in changed and all(installed.get(name) == wanted.get(name) for name in ("firewall", "unit")):
            lines += ["firewall rules", "firewall only"] if is_alone and len(changed) == 1 else ["firewall rules"]
        elif self.lacks_firewall(installed) or (
            firewall
            and (firewall.has_dropped_admitted or ",".join(firewall.admitted) != request.options.get("admit", ""))
        ):
            lines += ["problem the loaded firewall rules are out of date", "stale_firewall yes"]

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
        action = request.options.get("keyring", "keep")
        if data is None or not data.keyring or action == "keep":
            return False
        return request.wanted.gossip_key not in (data.keyring[:1] if action == "switch" else data.keyring)

    def _run_apply(self, request: Request, unit: Unit | None) -> None:
        action = self._run_check(request, unit)
        wanted = request.wanted
        if action in ("start", "restart") and wanted.host.is_agent and self.failing_starts:
            self._fail_to_start(unit)
        if unit is None:
            unit = self.units[wanted.get("unit")] = Unit(wanted)
        elif action:
            unit.rollback = unit.installed if "keep-rollback" in request.options else None
        if action:
            self._install(unit, wanted, action, request)
            unit.is_standalone = False
        if "backup" in request.options and wanted.get("backup"):
            if unit.agent and not unit.has_backup:
                self.save_backup(unit.agent)
            unit.has_backup = True
            request.lines.append("has_backup yes")

    def _fail_to_start(self, unit: Unit | None) -> None:
        self.failing_starts -= 1
        self.world.changed.add(self)
        if unit and unit.agent:
            self.stop_for_engine(unit)
            self.world.sleep(5)
            self.start(unit)
        raise StartFailed

    def _run_rollback(self, request: Request, unit: Unit | None) -> None:
        if unit is None or unit.rollback is None:
            request.lines.append("summary nothing to roll back")
            return
        request.wanted, unit.rollback = unit.rollback, None
        action = self._compare_service(request, unit, [])
        self._install(unit, request.wanted, action or "reload", request)
        request.lines += ["rolled_back yes", "summary rolled back"]

    def _install(self, unit: Unit, wanted: Installation, action: str, request: Request) -> None:
        old = unit.installed
        self.world.note_installation(self, wanted)
        datacenter = self.world.datacenter_of(old.host)
        was_working = unit.agent and unit.agent.works and datacenter.has_quorum() and datacenter.serves(unit.agent)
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


def is_other_host(installed: Installation, conf: dict[str, list[str]]) -> bool:
    if installed.get("role") == conf["role"][0] == "load_balancer":
        return False
    has_other_name = any(installed.conf[name] != conf[name] for name in ("datacenter", "node"))
    return has_other_name or not is_same_host(installed.get("identity"), conf["identity"][0])
