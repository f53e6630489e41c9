"""An object as the bundle and Consul have it (`Item`), and the change that removes the difference (`Change`)."""

from __future__ import annotations

import enum
from collections.abc import Sequence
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
    ADOPT = "adopt"  # Somebody else has made the object with the bundle's content. Only the state changes.
    RELEASE = "release"  # The object stays in Consul, and ConsulGen no longer manages it.


STATES = {
    Verb.CREATE: "is missing",
    Verb.UPDATE: "differs",
    Verb.DELETE: "is left over",
    Verb.EXPIRE: "still has its secret from before the rotation",
    Verb.RELEASE: "stays, and ConsulGen no longer manages it",
}


class Loss(NamedTuple):
    """Harm that a change does or may do to something that ConsulGen doesn't manage."""

    risk: str  # the name for --accept
    text: str  # a sentence, without its period


@dataclass(frozen=True)
class Item:
    """One object that the bundle has, or that the deployment state knows. Its values are flattened: see fields.py."""

    kind: str  # one of `ObjectKind.names`
    name: str
    qualifier: str = ""  # It tells objects with the same name apart, such as the two values of a rotated token.

    # What the bundle wants:
    wanted: Json | None = None  # None if the bundle lacks the object
    write: Request | None = None  # creates or updates the object
    source: str = ""  # the fingerprint of the request's body. Only set if Consul returns something else than it got.
    is_partial: bool = False  # Consul shows only a part of the object, so equal values prove nothing.
    is_derived: bool = False  # ConsulGen needs the object for its own agents, and repairs it without asking.
    grants_access: bool = False  # Its deletion may have locked someone out on purpose, so recreating it needs --adopt.

    # What Consul has:
    live: Json | None = None  # None if Consul lacks the object
    identity: str = ""  # an ID or CreateIndex, which changes if somebody deletes the object and creates it again
    revision: int = 0  # its ModifyIndex. Only set if Consul can return other fields although nobody has written them.
    problems: tuple[str, ...] = ()  # why the object needs a repair, although it has the right value
    missing_right: str = ""  # the ACL rule that the run's token lacks to see whether the object exists
    is_locked: bool = False  # A session holds the key.
    side_effect: str = ""  # a warning for the preview about what else a write changes
    advice: tuple[str, ...] = ()  # how the operator can keep a value that somebody else has written

    # If the bundle lacks the object:
    remove: Request | None = None
    removal: Verb = Verb.DELETE  # With another verb, the removal needs no confirmation.
    release: Request | None = None  # for --release: removes ConsulGen's label from the description

    losses: tuple[Loss, ...] = ()  # the harm that the write or the removal does to unmanaged objects
    agent: str = ""  # for an external service: the key of the host whose own agent must get the requests
    accessor: str = ""  # for a token: its accessor ID

    @property
    def prune_name(self) -> str:
        """KIND:NAME, as the options --prune, --adopt and --release take it."""
        return f"{self.kind}:{self.name}"

    @property
    def key(self) -> str:
        """The object's key in the deployment state. A line break separates the qualifier."""
        return f"{self.prune_name}\n{self.qualifier}" if self.qualifier else self.prune_name


def split_object_key(key: str) -> tuple[str, str]:
    """Returns the KIND:NAME and the qualifier of an `Item.key`."""
    prune_name, _, qualifier = key.partition("\n")
    return prune_name, qualifier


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
        """Whether the change brings back access that somebody else has taken away."""
        return self.verb is Verb.CREATE and self.is_foreign

    @property
    def accessor(self) -> str:
        """The accessor ID of the token that the change deletes. Empty for other changes."""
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
    refused: list[Change] = field(default_factory=list)  # the failed changes that have certainly had no effect
    pending: dict[str, str] = field(default_factory=dict)  # what a person must do first, by the object's prune name

    def add(self, other: WriteResult) -> None:
        """Adds the other result's changes and rejections, but not what is pending."""
        self.made += other.made
        self.rejections += other.rejections
        self.refused += other.refused


def send_changes(api: Api, changes: Sequence[Change]) -> WriteResult:
    """Sends the requests of the changes. Raises ApiError if the agent fails.

    Objects can depend on each other. So it sends the rejected requests again, as long as each round makes progress.
    """
    made = [change for change in changes if not change.request]
    remaining = [change for change in changes if change.request]
    while True:
        responses = api.send(*(change.request for change in remaining if change.request))
        failed = []
        for change, response in zip(remaining, responses):
            if response.body is False:  # A check-and-set has failed.
                failed.append((change, Response(409, OUTDATED)))
            elif response.ok:
                made.append(change)
            else:
                failed.append((change, response))
        if not failed:
            return WriteResult(made)

        rejections = [
            f"Can't {change.verb.value} the {change.kind} {change.name}: {response}" for change, response in failed
        ]
        _, first_response = failed[0]
        if not made and is_agent_failure(first_response):
            raise ApiError(rejections[0])
        if len(failed) == len(remaining):
            return WriteResult(
                made, rejections, refused=[change for change, response in failed if is_refusal(response)]
            )
        remaining = [change for change, _ in failed]
