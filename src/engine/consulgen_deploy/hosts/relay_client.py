"""The engine's side of relay.py, the program that it runs on servers, and the lock that keeps two runs apart."""

from __future__ import annotations

import getpass
import os
import socket
import uuid
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..consul.api import Request, Response
from ..model.clock import format_utc_now
from ..model.errors import DeployError, list_names
from ..model.options import Options
from ..model.state import Parts
from .machines import Machine
from .report import FailedConnection


@dataclass(frozen=True)
class Inspection:
    """What is on the machine of an agent."""

    cluster: str  # the inventory that has installed it. Empty if ConsulGen didn't.
    cluster_id: str  # the ID of the secrets directory that the agent's secrets are from
    has_data: bool  # The agent has Raft data.
    written_at: str  # when that data last changed, in UTC
    node_id: str
    stopped_seconds: int  # the time since the server last ran. It can be an hour too high, and is 0 if unknown.
    free_bytes: int | None  # the free space for the Raft data. None without such data.
    lacks_firewall: bool  # ConsulGen has installed firewall rules, and the kernel doesn't show them.
    state: Parts  # its copy of the deployment state


class Locked(DeployError):
    """Another run has the lock."""

    def __init__(self, name: str, holder: dict[str, Any], options: Options) -> None:
        self.run_id = holder.get("run")
        self.may_take_over = options.take_lock or has_ended(holder)
        minutes = max(holder["expires_in"], 0) // 60 + 1
        super().__init__(
            f"{name} is locked: {holder.get('user')} on {holder.get('controller')} is deploying, since "
            f"{holder.get('since')}. The lock expires in {minutes} minutes. If that run has ended, add "
            f"{options.format_option('take_lock')}."
        )


class LockLost(DeployError):
    """Another run has had the lock since this one took it, so what this one knows may be outdated."""


class Lock:
    """The lock of one run, on all servers together. Once it is lost on one, it stays lost."""

    def __init__(self, holder: dict[str, Any]) -> None:
        """The holder is empty for a run that changes nothing, and ignores locks."""
        self.holder = holder
        self.run_id: str = holder.get("run", "")[:8]
        self.replaces_others = False  # After a restore, the KV store has the lock of the time of its snapshot.
        self._loss = ""  # why the lock was lost. Empty until then.

    def require(self) -> None:
        """Raises LockLost if the lock was lost. It asks no server."""
        if self._loss:
            raise LockLost(f"{self._loss}, so this run has stopped. Run the command again to get a new plan.")

    def lose(self, cause: str) -> None:
        """Notes that the lock is lost, and raises LockLost."""
        self._loss = self._loss or cause
        self.require()


class WrongMachine(DeployError):
    """The machine doesn't have the agent's address."""


class Relay:
    """Works on the machine of one agent. Each method is one round trip. Once it has the lock, each one renews it.

    relay.py and relay_data.py list the operations.
    """

    def __init__(self, name: str, machine: Machine, agent: dict[str, str], lock: Lock, options: Options) -> None:
        """`agent` has the settings that count until install.sh has recorded others."""
        self.name = name
        self._machine = machine
        self._agent = agent
        self._lock = lock
        self._options = options
        self._has_lock = False
        self._versions: dict[str, list[Any]] = {}  # the serial number and the run of each part of its state

    def lock_and_inspect(self) -> Inspection:
        """Takes the lock unless the run only reads, and returns what is on the machine. Raises Locked."""
        holder = self._lock.holder
        answer = self._ask("inspect", "take" if holder else "", holder, {})
        if "locked_by" in answer and Locked(self.name, answer["locked_by"], self._options).may_take_over:
            answer = self._ask("inspect", "take", {**holder, "replaces": answer["locked_by"]["run"]}, {})
        if "locked_by" in answer:
            raise Locked(self.name, answer["locked_by"], self._options)
        self._has_lock = bool(holder)
        inspection = Inspection(**answer["result"])
        self._versions = list_versions(inspection.state)
        return inspection

    def inspect(self) -> Inspection:
        return Inspection(**self._run("inspect"))

    def unlock(self) -> None:
        """Releases the lock of this run. The lock of another run stays."""
        # Each request needs an operation, so this one reads /dev/null.
        self._ask("read_file", "release", self._lock.holder, {"path": os.devnull})

    def send(self, requests: list[Request]) -> list[Response]:
        responses = self._run("send_all", requests=[vars(request) for request in requests])
        return [Response(*response) for response in responses]

    def read_file(self, path: str) -> str:
        """Returns the text of a file on the machine, which is empty if it can't be read."""
        return str(self._run("read_file", path=path))

    def write_state(self, parts: Parts) -> None:
        """Sends the parts that its copy lacks. Raises LockLost if another run has changed that copy."""
        versions = list_versions(parts)
        newer = {name: part for name, part in parts.items() if versions[name] != self._versions.get(name)}
        # `verify_lock` passes no parts, and needs the request only for its checks.
        if newer or not parts:
            conflicts = self._run("write_state", parts=newer, known=self._versions, run=self._lock.run_id)
            if conflicts:
                self._lock.lose(f"Another run has changed the state of {list_names(conflicts)} on {self.name}")
            self._versions.update(versions)

    def verify_lock(self) -> None:
        """Raises LockLost unless the server's lock and state are still those of this run."""
        self.write_state({})

    def probe_tls(self, address: str, tls: Mapping[str, str]) -> str:
        """Returns why a new connection to the server at ADDRESS:PORT fails. Empty if it works."""
        return str(self._run("probe_tls", address=address, tls=tls))

    def probe_ports(self, targets: list[tuple[str, int]]) -> list[FailedConnection]:
        """Connects to each address and port. If many connections fail, it returns only the first of them."""
        return [FailedConnection(*failure) for failure in self._run("probe_ports", targets=targets)]

    def read_certificate(self, address: str, tls: Mapping[str, str], is_rpc: bool) -> dict[str, str]:
        return dict(self._run("read_certificate", address=address, tls=tls, is_rpc=is_rpc))

    def serve_tunnel(self, local: Path) -> None:
        """Forwards the connections of this local Unix socket to the agent's API.

        Returns when the first connection ends.

        That first connection isn't forwarded. It only keeps the tunnel open.
        """
        remote = f"/run/consulgen-{uuid.uuid4().hex}.sock"
        with self._machine.forwarding(local, remote):
            self._run("serve_tunnel", path=remote)

    def copy_data(self, name: str) -> str:
        """Returns the path of the copy. The server keeps the last three with this name."""
        return str(self._run("copy_data", name=name))

    def write_peers(self, node_id: str, address: str) -> None:
        self._run("write_peers", node_id=node_id, address=address)

    def allow_rejoin(self) -> None:
        self._run("allow_rejoin")

    def list_files(self, patterns: list[str]) -> list[list[Any]]:
        return list(self._run("list_files", patterns=patterns))

    def remove_file(self, path: str) -> None:
        self._run("remove_file", path=path)

    def search_snapshot(self, path: str, pattern: str) -> dict[str, Any]:
        return dict(self._run("search_snapshot", path=path, pattern=pattern))

    def try_snapshot(
        self, path: str, user: str, config: dict[str, Any], token: str, paths: list[str]
    ) -> dict[str, Any]:
        return dict(self._run("try_snapshot", path=path, user=user, config=config, token=token, paths=paths))

    def _run(self, operation: str, **arguments: Any) -> Any:
        """Returns the operation's result, and renews the lock if this relay has taken it. Raises LockLost."""
        self._lock.require()
        answer = self._ask(operation, "keep" if self._has_lock else "", self._lock.holder, arguments)
        if "locked_by" in answer:
            other = answer["locked_by"]
            who = f"{other['user']} on {other['controller']}" if other else "Another run"
            self._lock.lose(f"{who} has taken the lock of {self.name}")
        return answer["result"]

    def _ask(
        self, operation: str, lock_action: str, holder: dict[str, Any], arguments: dict[str, Any]
    ) -> dict[str, Any]:
        request = {"agent": self._agent, "holder": holder, "lock_action": lock_action}
        answer = self._machine.run_relay({**request, "operation": operation, "arguments": arguments})
        if "lacks_address" in answer:
            raise WrongMachine(
                f"{self.name}: Ansible reaches a machine that doesn't have the address {self._agent['address']}. "
                "Check its `ansible_host`. A local connection, as in ansible-pull, isn't supported."
            )
        return answer


def list_versions(parts: Parts) -> dict[str, list[Any]]:
    """Returns the serial number and the run of each part of the deployment state."""
    return {name: [part["serial"], part["run"]] for name, part in parts.items()}


def create_lock_holder() -> dict[str, Any]:
    try:
        user = getpass.getuser()
    except (KeyError, OSError):  # Containers can run with a user that has no name.
        user = f"user {os.getuid()}"
    return {
        "run": str(uuid.uuid4()),
        "user": user,
        "controller": socket.gethostname(),
        "since": format_utc_now().replace("T", " ") + " UTC",
        "processes": identify_controller(),
        "pid": os.getpid(),
    }


def identify_controller() -> str:
    """Returns a text that is equal for processes that can see each other by their process ID."""
    try:
        return Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip() + os.readlink("/proc/self/ns/pid")
    except OSError:
        return f"{socket.gethostname()} {uuid.getnode()}"


def has_ended(holder: dict[str, Any]) -> bool:
    """Whether the holder of a lock ran on this machine, and is gone."""
    if holder.get("processes") != identify_controller():
        return False
    try:
        os.kill(holder["pid"], 0)
    except OSError as error:
        return isinstance(error, ProcessLookupError)
    return False
