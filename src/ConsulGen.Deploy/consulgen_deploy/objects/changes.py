"""A difference between the bundle and an object in Consul, with the request that removes it."""

from __future__ import annotations

import enum
from dataclasses import dataclass, field
from typing import NamedTuple

from ..consul.api import Api, Request, is_agent_failure
from ..model.errors import ApiError


class Verb(enum.Enum):
    CREATE = "create"
    UPDATE = "update"
    DELETE = "delete"  # needs confirmation
    EXPIRE = "expire"  # deletes the value that a token had before it was rotated
    ADOPT = "adopt"  # Somebody else has made it, with the bundle's content. Only the deployment state changes.
    RELEASE = "release"  # in place of DELETE: it stays, and ConsulGen forgets it


STATES = {
    Verb.CREATE: "is missing",
    Verb.UPDATE: "differs",
    Verb.DELETE: "is left over",
    Verb.EXPIRE: "still has its secret from before the rotation",
    Verb.RELEASE: "stays, and ConsulGen no longer manages it",
}


class Loss(NamedTuple):
    """Harm that a change does or may do to something that ConsulGen doesn't manage."""

    risk: str  # the name that accepts it
    text: str  # a sentence, without its period


@dataclass(frozen=True)
class Change:
    verb: Verb
    kind: str  # one of the names of its ObjectKind
    name: str
    request: Request | None  # None if only the deployment state changes
    agent: str = ""  # the key of the host whose own agent must get the request
    accessor: str = ""  # of a token that is deleted
    is_foreign: bool = False  # It exists, and ConsulGen doesn't manage it yet. The operator must adopt it.
    details: tuple[str, ...] = ()  # of a foreign object: a line for each field that differs
    losses: tuple[Loss, ...] = ()
    release: Request | None = None  # of a deletion: what removes the mark instead
    is_locked: bool = False  # A session holds the key.

    @property
    def is_removal(self) -> bool:
        return self.verb in (Verb.DELETE, Verb.EXPIRE)

    @property
    def prune_name(self) -> str:
        return f"{self.kind}:{self.name}"

    def __str__(self) -> str:
        subject = f"The {self.kind} {self.name or 'without a name'}"
        if self.is_foreign:
            effect = "is overwritten" if self.request else "stays as it is"
            return f"{subject} exists already. If you adopt it, it {effect}"
        return "; ".join(self.details) or f"{subject} {STATES[self.verb]}"


def adopt(kind: str, name: str, request: Request, details: list[str]) -> Change:
    """For a foreign object. The request is sent only if there are details, which say what it changes."""
    if details:
        return Change(Verb.UPDATE, kind, name, request, is_foreign=True, details=tuple(details))
    return Change(Verb.ADOPT, kind, name, None, is_foreign=True)


@dataclass
class WriteResult:
    made: list[Change] = field(default_factory=list)
    rejections: list[str] = field(default_factory=list)  # a sentence for each change that Consul has rejected
    pending: dict[str, str] = field(default_factory=dict)  # what a person must do first, by the object's prune name


def send_changes(api: Api, changes: list[Change]) -> WriteResult:
    """Repeats rejected changes while others succeed, because objects depend on each other.

    Raises ApiError if the agent fails.
    """
    made = [change for change in changes if not change.request]
    changes = [change for change in changes if change.request]
    while True:
        failed = []
        for change, response in zip(changes, api.send(*(change.request for change in changes if change.request))):
            if response.ok:
                made.append(change)
            else:
                failed.append((change, response))
        texts = [f"Can't {change.verb.value} the {change.kind} {change.name}: {why}" for change, why in failed]
        if not made and failed and is_agent_failure(failed[0][1]):
            raise ApiError(texts[0])
        if len(failed) in (0, len(changes)):
            return WriteResult(made, texts)
        changes = [change for change, _ in failed]
