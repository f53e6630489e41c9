"""Runs install.sh, the relay and other commands on a machine.

`Machine` is the interface that the engine uses, and that the simulator implements. `ShellMachine` is the real one. It
only needs a `Shell` that runs commands as root, which Ansible provides.
"""

from __future__ import annotations

import base64
import contextvars
import io
import json
import os
import re
import shlex
import tarfile
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import Future, wait
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, Protocol, TypeVar

from ..model.errors import CantWrite, DeployError, NoConnection, Unreachable
from ..model.log import LOG
from .channel import Channel
from .relay_answers import ANSWER, mask
from .relay_data import DATA_OPERATIONS

Item = TypeVar("Item")
Outcome = TypeVar("Outcome")
ShowWait = Callable[[str], AbstractContextManager[object]]  # The operator sees the text until the context ends.
STARTED = "consulgen-started"  # A command prints it first, so that sudo's messages can be told from its own.
# The most specific ones come first. Behind a bastion, ssh prints the cause, and then that the connection is closed.
SSH_CAUSES = (
    r"Host key verification failed",
    r"Permission denied( \([\w,-]+\))?",
    r"Could not resolve hostname [\w.-]+",
    r"No route to host|Network is unreachable|Connection refused",
    r"(Connection|Operation) timed out",
    r"Connection (closed|reset)",
)


class CommandResult(NamedTuple):
    exit_code: int
    output: str
    error: str

    def describe_failure(self) -> str:
        last_lines = (self.error.strip() or self.output.strip()).splitlines()[-5:]
        return "\n  ".join([f"exit code {self.exit_code}.", *last_lines])


class Machine(Protocol):
    """Each method is one round trip, and raises Unreachable if commands can't run there."""

    def run_installer(self, arguments: list[str], files: dict[str, bytes]) -> CommandResult:
        """Runs install.sh in a directory with these files."""

    def run_command(self, command: str) -> CommandResult:
        """Runs the command with sh, and without input."""

    def forwarding(self, local: Path, remote: str) -> AbstractContextManager[None]:
        """Forwards the local Unix socket to the remote one, while a command runs in this context."""

    def start_relay(self) -> None:
        """Starts one command that answers all later requests to the relay, if the kind of connection allows that."""

    def run_relay(self, request: dict[str, Any]) -> dict[str, Any]:
        """Returns what `handle` of relay.py returns."""

    def copy_binary(self, source: Path, checksum: str, destination: str) -> None:
        """Copies Consul to the machine. Raises DeployError unless the copy has this SHA-256."""

    def copy_snapshot(self, source: Path, destination: str) -> None:
        """Copies a snapshot to the machine, where only root can read it. Raises DeployError."""


class Machines(Protocol):
    def connect(self, name: str) -> Machine:
        """Returns the machine with this name in the Ansible inventory, or with this address."""

    def in_parallel(self, function: Callable[[Item], Outcome], items: Sequence[Item]) -> list[Outcome]:
        """Returns the results in the order of the items."""


class Shell(Protocol):
    """Runs commands as root on one machine."""

    name: str
    python: str  # the command for Python. Empty if the operator has set none.

    def run(self, command: str, data: bytes = b"") -> CommandResult: ...

    def open_channel(self, command: str, line: bytes) -> Channel | None:
        """Returns once the command has answered the line. None if its input can't stay open, or if it has ended."""

    def upload(self, source: Path) -> AbstractContextManager[str]:
        """Provides the path of a temporary copy on the machine."""

    def forwarding(self, local: Path, remote: str) -> AbstractContextManager[None]: ...


class NoPython(DeployError):
    """The machine can't run the relay."""


NOTICE_SECONDS = 4  # After this time, the operator learns what the run waits for.
# The timeouts for commands that send no heartbeats. They only matter if a disk hangs in the middle of a command.
INSTALLER_SECONDS = 15 * 60  # install.sh can wait for another install.sh, and then for a backup.
DATA_SECONDS = 45 * 60  # for copies of Consul and of its data
NOT_FOUND = 127  # a shell's exit code for a missing program
RELAY_TASKS = {"send_all": "Consul's API", "probe_tls": "a TLS handshake", "read_certificate": "a TLS handshake"}

# Unpacks the archive from standard input, and runs its install.sh. /run is in memory, so no secret reaches a disk.
INSTALL = """
for program in bash tar; do
    command -v $program >/dev/null || missing="$missing $program"
done
if [ -n "$missing" ]; then
    cat >/dev/null
    for program in $missing; do echo "lacks $program. Install the package $program."; done
    echo "summary can't be compared"
    exit 3
fi
directory=$(mktemp -d /run/consulgen.XXXXXX 2>/dev/null || mktemp -d) || exit
trap 'rm -rf "$directory"' EXIT
trap 'exit 1' HUP INT TERM PIPE
tar -xf - -C "$directory" && bash "$directory/install.sh" """

# Its arguments are the uploaded file, the destination, and the SHA-256.
COPY_BINARY = """
set -e
umask 022
echo "$3  $1" | sha256sum -c --quiet
mkdir -p "${2%/*}"
install -m 0755 "$1" "$2.new" || { rm -f "$2.new"; exit 1; }
sync "$2.new"
mv -f "$2.new" "$2"
install -d -m 0700 /var/lib/consulgen
echo "$2" >>/var/lib/consulgen/programs
sync "${2%/*}" /var/lib/consulgen/programs /var/lib/consulgen
"""

# Its arguments are the uploaded file and the destination.
COPY_SNAPSHOT = 'umask 077 && mkdir -p "${2%/*}" && cp "$1" "$2" || { rm -f "$2"; exit 1; }'

# Red Hat Enterprise Linux 8 has only platform-python.
FIND_PYTHON = "$(command -v python3 || command -v /usr/libexec/platform-python || echo python3)"
# The relay's modules. Each imports only earlier ones.
RELAY_MODULES = [*(f"relay_{part}" for part in ("answers", "files", "http", "probes", "lock", "state")), "relay"]
# Loads the relay's source code from the first line of standard input, which `format_start` writes.
START_RELAY = """
import json, sys, types
start = json.loads(sys.stdin.readline())
sys.modules["hosts"] = types.ModuleType("hosts")
for name, code in start["modules"]:
    module = sys.modules["hosts." + name] = types.ModuleType("hosts." + name)
    exec(code, vars(module))
if start["request"]:
    sys.modules["hosts.relay"].answer(start["request"])
else:
    sys.modules["hosts.relay"].serve()
"""


class ShellMachine:
    def __init__(self, shell: Shell, show_wait: ShowWait = nullcontext) -> None:
        self._shell = shell
        self._show_wait = show_wait
        self._hang = ""  # why the run sends nothing more to this machine
        self._disk_hang = ""  # why the run sends nothing more to the relay. install.sh can still stop the agent.
        self._relay_command = f"{shell.python or FIND_PYTHON} -I -c {shlex.quote(START_RELAY)}"
        self._channel: Channel | None = None  # the connection to a relay that keeps running
        self._channel_lock = threading.RLock()

    def run_installer(self, arguments: list[str], files: dict[str, bytes]) -> CommandResult:
        run = partial(self._shell.run, INSTALL + shlex.join(arguments), create_archive(files))
        result = self._await(f"install.sh {arguments[0]}", run, INSTALLER_SECONDS)
        LOG.info("%s: install.sh %s has exit code %d", self._shell.name, shlex.join(arguments), result.exit_code)
        return result

    def run_command(self, command: str) -> CommandResult:
        if self._hang:  # The command that hangs still has the connection.
            raise Unreachable(self._hang)
        # A command with input gets no terminal from Ansible. So no pager can wait for a key, and the shell can tell a
        # refusal of sudo from the command's own exit code.
        result = self._shell.run(f"sh -c {shlex.quote(command)} </dev/null", b"\n")
        LOG.info("%s: a command has exit code %d", self._shell.name, result.exit_code)
        return result

    def forwarding(self, local: Path, remote: str) -> AbstractContextManager[None]:
        return self._shell.forwarding(local, remote)

    def start_relay(self) -> None:
        self._await("its connection", self._start_relay, INSTALLER_SECONDS)

    def _start_relay(self) -> None:
        """Starts a relay unless one is alive. `_channel` is None afterwards if the shell can't keep one running."""
        with self._channel_lock:
            try:
                if self._channel and self._channel.is_alive():
                    return
            except TimeoutError as error:
                raise NoConnection(self._shell.name, str(error)) from None
            self._channel = self._shell.open_channel(self._relay_command, format_start(RELAY_MODULES, None))

    def run_relay(self, request: dict[str, Any]) -> dict[str, Any]:
        if self._disk_hang:
            raise CantWrite(self._disk_hang)
        request = {**request, "mask_key": os.urandom(32).hex()}
        operation = request["operation"]
        is_tunnel = request["operation"] == "serve_tunnel"
        send = partial(self._send_to_relay, request)
        output = send() if is_tunnel else self._await(RELAY_TASKS.get(operation, "its disk"), send, DATA_SECONDS)
        # The answer is the first word after the last ANSWER marker. Masking it again with the same key unmasks it.
        masked = base64.b64decode(output.rpartition(ANSWER)[2].split()[0])
        answer: dict[str, Any] = json.loads(mask(masked, request["mask_key"]))
        if "disk_error" in answer:
            text = f"{self._shell.name} can't write to its disk: {answer['disk_error']}"
            self._disk_hang = text if answer.get("hangs") else ""
            raise CantWrite(text)
        if "error" in answer:
            raise DeployError(f"{self._shell.name}: {answer['error']}")
        return answer

    def _await(self, task: str, function: Callable[[], Outcome], seconds: float) -> Outcome:
        """Returns what the function returns. Raises Unreachable after these seconds, and from then on at once.

        The function runs in a thread of its own, because nothing can interrupt Ansible's connection.
        """
        if self._hang:
            raise Unreachable(self._hang)
        outcome: Future[Outcome] = Future()

        def run() -> None:
            try:
                outcome.set_result(function())
            except BaseException as error:
                outcome.set_exception(error)

        threading.Thread(target=contextvars.copy_context().run, args=(run,), daemon=True).start()
        if not wait([outcome], NOTICE_SECONDS).done:
            LOG.info("%s: waiting for %s", self._shell.name, task)
            with self._show_wait(f"{self._shell.name}: waiting for {task}"):
                wait([outcome], seconds)
        if not outcome.done():
            self._hang = f"{self._shell.name} hangs: the run has waited {seconds / 60:.0f} minutes for {task}"
            raise Unreachable(self._hang)
        return outcome.result()

    def _send_to_relay(self, request: dict[str, Any]) -> str:
        if needs_own_process(request):
            return self._run_relay_once([*RELAY_MODULES, "relay_data"], request)
        return self._ask_running_relay(request) or self._run_relay_once(RELAY_MODULES, request)

    def _ask_running_relay(self, request: dict[str, Any]) -> str:
        """Returns the running relay's answer, or an empty text if no relay runs.

        A request whose connection breaks may have had its effect. It isn't repeated.
        """
        with self._channel_lock:
            if self._channel:
                self._start_relay()
            try:
                return self._channel.exchange(json.dumps(request).encode() + b"\n") if self._channel else ""
            except OSError as error:
                raise NoConnection(self._shell.name, describe_ssh_error(str(error))) from None

    def _run_relay_once(self, modules: list[str], request: dict[str, Any]) -> str:
        """Starts a relay for only this request, and returns its output. Raises NoPython or another DeployError."""
        name = self._shell.name
        result = self._shell.run(self._relay_command, format_start(modules, request))
        if result.exit_code == NOT_FOUND:
            raise NoPython(f"{name}: Python 3 is missing. Install it, or set ansible_python_interpreter to its path.")
        if result.exit_code != 0:
            last_line = (result.error.strip() or result.output.strip()).rpartition("\n")[2]
            raise DeployError(f"{name}: {last_line}")
        return result.output

    def copy_binary(self, source: Path, checksum: str, destination: str) -> None:
        self._copy(COPY_BINARY, source, destination, checksum)

    def copy_snapshot(self, source: Path, destination: str) -> None:
        self._copy(COPY_SNAPSHOT, source, destination)

    def _copy(self, script: str, source: Path, destination: str, *arguments: str) -> None:
        """Uploads the file, and runs the script with the uploaded path, the destination, and the other arguments."""

        def copy() -> CommandResult:
            with self._shell.upload(source) as uploaded:
                return self._shell.run(shlex.join(["sh", "-c", script, "sh", uploaded, destination, *arguments]))

        result = self._await(f"the copy of {source.name}", copy, DATA_SECONDS)
        LOG.info("%s: copying to %s has exit code %d", self._shell.name, destination, result.exit_code)
        if result.exit_code != 0:
            cause = (result.output + result.error).strip()
            raise DeployError(f"{self._shell.name}: can't copy {source.name} to {destination}: {cause}")


def needs_own_process(request: dict[str, Any]) -> bool:
    return any(request["operation"] == operation.__name__ for operation in DATA_OPERATIONS)


def format_start(modules: list[str], request: dict[str, Any] | None) -> bytes:
    """Returns the first line of input for START_RELAY. Without a request, the relay reads more lines."""
    sources = [(name, Path(__file__).with_name(f"{name}.py").read_text("utf-8")) for name in modules]
    return json.dumps({"modules": sources, "request": request}).encode() + b"\n"


def create_archive(files: dict[str, bytes]) -> bytes:
    """Returns a tar archive, which exists only in memory."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for name, content in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(content)
            info.mode = 0o700 if name == "install.sh" else 0o600
            info.mtime = 10**9  # tar warns about 1970, and about a time that the host hasn't reached.
            archive.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


def describe_ssh_error(text: str) -> str:
    """Returns the cause in a few words, from the many lines that Ansible and ssh print."""
    for cause in SSH_CAUSES:
        match = re.search(cause, text)
        if match and "publickey" in match[0]:  # With ansible-core 2.19 and later, ssh can't ask for a passphrase.
            return f"{match[0]}. If your SSH key has a passphrase, run `ssh-add` first"
        if match:
            return match[0]
    if "waiting for privilege escalation" in text:  # Ansible also says this if the host doesn't answer at all.
        return "Timed out waiting for SSH or sudo"
    if STARTED in text:
        return "The connection broke during a command"
    return text.strip().rpartition("\n")[2].strip().rstrip(".")
