"""How a run talks to the operator who has started it: through the playbook's output, or through `consulgen`."""

from __future__ import annotations

import contextlib
import json
import os
import select
import socket
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ..model.errors import DeployError, Problem
from ..model.secrets import Unsaved

COUNT_SECONDS = 15  # the time between two lines of the playbook about how many hosts are done


@dataclass
class Result:
    """How a run has ended. If it has succeeded, the cluster is what the bundle says, except for what is pending."""

    has_succeeded: bool = False  # It decides the exit code.
    errors: list[Problem] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)  # what only a person can do
    summary: str = ""  # the last line
    lines: list[str] = field(default_factory=list)  # the answer of a command that only asks
    data: dict[str, Any] = field(default_factory=dict)  # the same answer, for `--format json`
    changed_machines: list[str] = field(default_factory=list)  # by their Ansible names
    failed_machines: list[str] = field(default_factory=list)  # the Ansible names of the hosts that have errors

    def add_error(self, text: str, subject: str = "") -> None:
        self.errors.append(Problem(text, subject=subject))

    def format(self) -> list[str]:
        lines = self.lines + [f"Error: {error.text}" for error in self.errors]
        lines += [f"Note: {text}" for text in self.notes]
        return lines + [f"Pending: {text}" for text in self.pending] + [self.summary]


class Operator:
    """The operator of a plain playbook run. They only read lines, and their variables confirm everything in advance."""

    def __init__(self, print_line: Callable[[str], None]) -> None:
        self._print_line = print_line
        self._parent = os.getppid()
        self._quiet_since = time.monotonic()
        self.change = ""  # a line about the plan that was confirmed, if there was one

    def start_step(self, title: str) -> None:
        self._quiet_since = time.monotonic()
        self._print_line(f"> {title}")

    def show_wait(self, text: str) -> None:
        """Shows what the current step waits for."""

    def end_wait(self, text: str) -> None:
        """Stops showing this text of `show_wait`, unless another one has replaced it."""

    @contextlib.contextmanager
    def waiting(self, text: str) -> Iterator[None]:
        """Shows what the current step waits for, until the context ends."""
        self.show_wait(text)
        try:
            yield
        finally:
            self.end_wait(text)

    def show_count(self, done: int, total: int, verb: str) -> None:
        """Shows a text such as "3 of 50 hosts compared" if the work takes long, until all hosts are done."""
        if total > 1:
            self._show_count(f"{done} of {total} hosts {verb}" if done < total else "")

    def _show_count(self, text: str) -> None:
        if text and time.monotonic() - self._quiet_since >= COUNT_SECONDS:
            self._quiet_since = time.monotonic()
            self._print_line(text)

    def show(self, text: str) -> None:
        self._print_line(text)

    def read_unsaved_secrets(self) -> Unsaved:
        return {}

    def confirm(self, preview: dict[str, Any]) -> list[str] | None:
        """Shows what is about to happen. Returns the approvals of its plans, or None if the operator declines."""
        if preview.get("text"):
            self._print_line(preview["text"])
        return []

    def run_session(self, variables: dict[str, str]) -> None:
        """Returns when the user's command has ended. An empty value removes a variable from its environment."""
        raise DeployError("Only `consulgen exec` can run a command.")

    def exchange(self, responses: list[dict[str, Any]]) -> list[str]:
        """Passes on Consul's answers for the command read, and returns the next paths. Empty at the end."""
        return []

    def wants_to_stop(self) -> bool:
        """Whether the run must stop after the current step.

        A run must not go on alone after a CI system has killed ansible-playbook.
        """
        return os.getppid() != self._parent

    def finish(self, result: Result) -> None:
        """Receives the result. Here it does nothing, because Ansible's last task prints the result."""


class Launcher(Operator):
    """The operator behind a command such as `consulgen apply`. Both sides write lines of JSON to a Unix socket."""

    def __init__(self, path: str) -> None:
        super().__init__(lambda text: self._send("line", text=text))
        self._socket = socket.socket(socket.AF_UNIX)
        self._received = b""
        self._is_stopped = False
        try:
            self._socket.connect(path)
        except OSError as error:
            raise DeployError(f"Can't connect to consulgen at {path}: {error.strerror}.") from None

    def start_step(self, title: str) -> None:
        self._send("step", text=title)

    def show_wait(self, text: str) -> None:
        self._send("wait", text=text)

    def end_wait(self, text: str) -> None:
        self._send("wait-end", text=text)

    def _show_count(self, text: str) -> None:
        self._send("count", text=text)

    def read_unsaved_secrets(self) -> Unsaved:
        """Returns the secrets that consulgen has created for this run.

        They come through the socket, so that no disk has them before the operator confirms.
        """
        return dict(self._ask("secrets").get("files", {}))

    def confirm(self, preview: dict[str, Any]) -> list[str] | None:
        answer = self._ask("preview", **preview)
        self.change = answer.get("change") or ""
        approvals: list[str] | None = answer.get("approvals")
        return approvals

    def run_session(self, variables: dict[str, str]) -> None:
        self._ask("session", variables=variables)

    def exchange(self, responses: list[dict[str, Any]]) -> list[str]:
        return self._ask("responses", responses=responses).get("paths") or []

    def decrypt(self, path: Path, content: bytes) -> bytes:
        """Lets consulgen decrypt a file, for a run without Ansible. Raises DeployError."""
        answer = self._ask("decrypt", path=str(path), text=content.decode())
        if "text" not in answer:
            raise DeployError(answer.get("error", "consulgen has exited."))
        return str(answer["text"]).encode()

    def wants_to_stop(self) -> bool:
        """Whether consulgen has asked the run to stop, or has ended.

        While a step runs, the only message is the one to stop.
        """
        has_message = self._received or select.select([self._socket], [], [], 0)[0]
        return self._is_stopped or bool(has_message) or super().wants_to_stop()

    def finish(self, result: Result) -> None:
        self._send("result", **asdict(result))
        self._socket.close()

    def _send(self, event: str, **values: Any) -> None:
        try:
            self._socket.sendall(json.dumps({"event": event, **values}).encode() + b"\n")
        except OSError:
            self._is_stopped = True

    def _ask(self, event: str, **values: Any) -> dict[str, Any]:
        """Sends an event, and returns the answer. That is empty if the launcher has ended."""
        self._send(event, **values)
        answer = self._receive()
        # A request to stop can arrive before the answer. Remember it for `wants_to_stop`, and read on.
        if "stop" in answer:
            self._is_stopped = True
            answer = self._receive()
        return answer

    def _receive(self) -> dict[str, Any]:
        chunks = [self._received]
        while b"\n" not in chunks[-1]:
            try:
                chunks.append(self._socket.recv(1 << 16))
            except OSError:
                return {}
            if not chunks[-1]:
                return {}
        line, _, self._received = b"".join(chunks).partition(b"\n")
        return dict(json.loads(line))
