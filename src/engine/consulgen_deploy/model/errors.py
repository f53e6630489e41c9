"""Errors whose message is for the operator, and helpers for their text."""

from __future__ import annotations

import enum
import socket
import ssl
import urllib.error
from collections.abc import Iterable
from dataclasses import dataclass, replace


class ProblemKind(str, enum.Enum):
    """What code may know about a problem. Nothing decides by its text."""

    OTHER = "other"
    WRONG_SECRETS = "wrong-secrets"  # The cluster has other secrets than the directory.
    FAILING_CHECK = "failing-check"  # A health check fails that passed before the change.
    UNKNOWN_HEALTH = "unknown-health"  # Nothing shows whether a changed host works.
    REJECTED_UPDATE = "rejected-update"  # A proxy has rejected an update. Waiting doesn't help.


@dataclass(frozen=True)
class Problem:
    text: str
    kind: ProblemKind = ProblemKind.OTHER
    subject: str = ""  # the key of the host that it concerns, if there is one


class DeployError(Exception):
    """Stops the run. Each text begins with the host or datacenter, then has the cause, and then the way out."""

    def __init__(self, *problems: str | Problem) -> None:
        self.problems = [
            Problem(problem) if isinstance(problem, str) else problem for problem in dict.fromkeys(problems)
        ]
        super().__init__("\n".join(problem.text for problem in self.problems))

    def assign_to(self, host_key: str) -> None:
        """Makes the host the subject of the problems that have none."""
        self.problems = [replace(problem, subject=problem.subject or host_key) for problem in self.problems]


class Unreachable(DeployError):
    """Commands can't run on a machine."""


class NoConnection(Unreachable):
    """The connection to a machine has failed. Machines with the same `cause` can share a message."""

    def __init__(self, machine: str, cause: str) -> None:
        super().__init__(f"{machine} is unreachable: {cause}")
        self.cause = cause


class CantWrite(Unreachable):
    """A machine's disk is read-only or full, or hangs."""


class ApiError(DeployError):
    """An agent doesn't answer, or rejects a request. Waiting can help."""


class TimedOut(DeployError):
    """A wait has ended without success."""


def describe_os_error(error: BaseException) -> str:
    """Returns the cause of a failed connection or file access in words, without Python's names and numbers."""
    if isinstance(error, urllib.error.HTTPError):
        return f"the server answers with status {error.code}"
    if isinstance(error, urllib.error.URLError):
        return describe_os_error(error.reason) if isinstance(error.reason, OSError) else str(error.reason)
    if isinstance(error, socket.gaierror):
        return "its host name doesn't resolve"
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"its certificate isn't valid ({error.verify_message.rstrip('.')})"
    if isinstance(error, ssl.SSLError):
        return "the TLS handshake has failed"
    if isinstance(error, OSError):
        return error.strerror or str(error)
    return "that isn't a valid URL" if isinstance(error, ValueError) else "the answer is incomplete, or isn't HTTP"


def list_names(names: Iterable[str], limit: int = 8) -> str:
    """Joins the first names, such as "a, b and 3 more"."""
    items = list(names)
    more = f" and {len(items) - limit} more" if len(items) > limit else ""
    return ", ".join(items[:limit]) + more


def count(number: int, noun: str) -> str:
    """Returns the number with its noun, such as "1 host" or "2 hosts"."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"
