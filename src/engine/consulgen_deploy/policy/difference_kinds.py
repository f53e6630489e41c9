"""One difference between the bundle and the running cluster, as the preview sends it to `consulgen apply`."""

from __future__ import annotations

import enum
from dataclasses import dataclass

from ..objects.changes import Change, Verb


class DifferenceKind(str, enum.Enum):
    """With the kind and the subject, `consulgen apply` hides a difference that its plan already shows as a change."""

    DRIFT = "drift"  # No change of the inventory explains the difference.
    OUTDATED = "outdated"  # The subject is a host key or a datacenter, which doesn't run the bundle yet.
    OLD_HOST = "old-host"  # The subject is the key of a host that the bundle no longer has.
    OBJECT = "object"  # The subject is the KIND:NAME of an object.
    OWNERSHIP = "ownership"  # The same, but the object is released, or has a value that somebody else has written.


@dataclass(frozen=True)
class Difference:
    kind: DifferenceKind
    subject: str
    text: str  # a sentence, without its period
    details: tuple[str, ...] = ()  # more lines below that sentence
    verb: str = ""  # what a deployment does to an object, such as "create"


def describe_change(change: Change) -> Difference:
    concerns_others = change.is_foreign or change.lost_value or change.verb is Verb.RELEASE
    kind = DifferenceKind.OWNERSHIP if concerns_others else DifferenceKind.OBJECT
    return Difference(kind, change.prune_name, str(change), change.details, change.verb.value)
