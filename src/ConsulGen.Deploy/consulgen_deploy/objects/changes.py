"""An object as the bundle and Consul have it, and the change that removes their difference."""

from __future__ import annotations

import enum
from dataclasses import dataclass, field
from typing import NamedTuple

from ..consul.api import Api, Json, Request, Response, is_agent_failure, is_refusal
from ..model.errors import ApiError

OUTDATED = "It has changed since it was read"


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


@dataclass
class Item:
    """One object that the bundle has, or that the deployment state knows. Its values are flat: see fields.py."""

    kind: str  # one of the names of its ObjectKind
    name: str
    place: str = ""  # tells objects with the same name apart, such as the two values of a rotated token

    wanted: Json | None = None  # None if the bundle lacks it
    write: Request | None = None
    source: str = ""  # the fingerprint of its body, if Consul doesn't return that as it was written
    is_partial: bool = False  # Consul shows only a part of it, so equal values prove nothing.
    is_derived: bool = False  # ConsulGen needs it for its own agents, and repairs it without a question.
    grants_access: bool = False  # Whoever deletes it may want to lock someone out, so it doesn't come back unasked.

    live: Json | None = None  # None if Consul lacks it
    identity: str = ""  # changes if somebody deletes the object and creates another one. Empty if Consul has none.
    revision: int = 0  # its ModifyIndex, if Consul can return other fields although nobody has written it
    problems: tuple[str, ...] = ()  # why it needs a repair, although it has the right value
    missing_right: str = ""  # the ACL rule without which the token can't tell whether Consul has it
    is_locked: bool = False  # A session holds the key.
    side_effect: str = ""  # of a write, as a warning for the preview
    advice: tuple[str, ...] = ()  # how to keep the value that somebody else has written

    remove: Request | None = None
    removal: Verb = Verb.DELETE  # With another verb, its removal needs no confirmation.
    release: Request | None = None  # what removes the mark, if it stays
    losses: tuple[Loss, ...] = ()  # of its change
    agent: str = ""  # the key of the host whose own agent must get the requests
    accessor: str = ""  # of a token

    @property
    def prune_name(self) -> str:
        return f"{self.kind}:{self.name}"

    @property
    def key(self) -> str:
        """The object's key in the deployment state."""
        return f"{self.prune_name}\n{self.place}" if self.place else self.prune_name


@dataclass(frozen=True)
class Change:
    verb: Verb
    item: Item
    request: Request | None  # None if only the deployment state changes
    is_foreign: bool = False  # Somebody else has made or changed the object. The operator must adopt it.
    is_changed: bool = False  # It is a managed object that somebody else has changed or deleted.
    lost_value: str = ""  # the fingerprint of the value that the request destroys, if ConsulGen didn't write that
    details: tuple[str, ...] = ()  # a line for each field in which that value differs

    @property
    def kind(self) -> str:
        return self.item.kind

    @property
    def name(self) -> str:
        return self.item.name

    @property
    def prune_name(self) -> str:
        return self.item.prune_name

    @property
    def is_removal(self) -> bool:
        return self.verb in (Verb.DELETE, Verb.EXPIRE)

    @property
    def is_revoked(self) -> bool:
        """Whether it brings back access that somebody else has taken away."""
        return self.verb is Verb.CREATE and self.is_foreign

    @property
    def accessor(self) -> str:
        """The accessor ID of the token that it deletes. Empty for other changes."""
        return self.item.accessor if self.is_removal else ""

    def __str__(self) -> str:
        subject = f"The {self.kind} {self.name or 'without a name'}"
        if self.is_revoked:
            return f"{subject} is missing, and was deleted outside ConsulGen. If you adopt it, it grants access again"
        if self.is_foreign:
            state = "was changed outside ConsulGen" if self.is_changed else "exists already"
            return f"{subject} {state}. If you adopt it, it {'is overwritten' if self.request else 'stays as it is'}"
        text = "; ".join(self.item.problems) or f"{subject} {STATES[self.verb]}"
        if self.is_changed:
            return f"{text}, and was {'deleted' if self.verb is Verb.CREATE else 'changed'} outside ConsulGen"
        return text


@dataclass
class WriteResult:
    made: list[Change] = field(default_factory=list)
    rejections: list[str] = field(default_factory=list)  # a sentence for each change that has failed
    refused: list[Change] = field(default_factory=list)  # those of them that have certainly had no effect
    pending: dict[str, str] = field(default_factory=dict)  # what a person must do first, by the object's prune name

    def add(self, other: WriteResult) -> None:
        self.made += other.made
        self.rejections += other.rejections
        self.refused += other.refused


def send_changes(api: Api, changes: list[Change]) -> WriteResult:
    """Sends the requests. It repeats rejected ones while others succeed, because objects depend on each other.

    Raises ApiError if the agent fails.
    """
    made = [change for change in changes if not change.request]
    changes = [change for change in changes if change.request]
    while True:
        failed = []
        for change, response in zip(changes, api.send(*(change.request for change in changes if change.request))):
            if response.body is False:  # from a check-and-set
                failed.append((change, Response(409, OUTDATED)))
            elif response.ok:
                made.append(change)
            else:
                failed.append((change, response))
        texts = [f"Can't {change.verb.value} the {change.kind} {change.name}: {why}" for change, why in failed]
        if not made and failed and is_agent_failure(failed[0][1]):
            raise ApiError(texts[0])
        if len(failed) in (0, len(changes)):
            return WriteResult(made, texts, [change for change, why in failed if is_refusal(why)])
        changes = [change for change, _ in failed]
