"""Decides whose each object is, and what a run does with it. docs/engine.md has the table.

For each managed object, the deployment state records its identity, and the value that a run last wrote or adopted.
Before a write, it gets an intent. That becomes a record only if Consul has the intended value.
"""

from __future__ import annotations

from collections.abc import Set

from ..model.errors import DeployError
from ..model.state import DatacenterState, ObjectRecord
from .changes import Change, Item, Verb, WriteResult
from .fields import describe_differences, fingerprint_fields
from .kind import ObjectKind, Scope


def compare(scope: Scope, kind: ObjectKind, just_written: Set[str] = frozenset()) -> list[Change]:
    """Returns the changes that the objects of this kind need, and updates their records.

    just_written: the keys of the objects whose write has just succeeded. Raises ApiError if Consul doesn't answer, and
    DeployError if the token may not read an object.
    """
    changes, unknown = [], []
    for item in kind.read(scope):
        if not item.missing_right:
            settle_intent(scope.state, kind, item, item.key in just_written)
            changes.append(decide_removal(scope, item) if item.wanted is None else decide_write(scope, item))
        elif item.wanted is None and item.prune_name in scope.released and scope.manages(item):
            changes.append(Change(Verb.RELEASE, item, None))
        elif item.wanted is not None or scope.manages(item):
            unknown.append(
                f"The token may not read the {item.kind} {item.name}, so its state is unknown. The token needs "
                f"`{item.missing_right}`, and `write` to change it."
            )
    if unknown:
        raise DeployError(*unknown[:20])
    return [change for change in changes if change]


def settle_intent(state: DatacenterState, kind: ObjectKind, item: Item, is_just_written: bool) -> None:
    """Turns the object's intent into a record, if Consul has the intended value."""
    intent = state.intents.get(item.key)
    if intent is None:
        return
    # Nobody knows all that Consul makes of such a body. Right after a check-and-set, the value is ours.
    is_ours = is_just_written and item.source and not item.is_partial
    if item.live is not None and (is_ours or kind.fingerprint_intent(item.live) == intent.stored):
        state.record_object(item.key, ObjectRecord(item.identity, written=intent.written))
    elif item.wanted is None and not item.is_derived:
        del state.intents[item.key]


def find_record(state: DatacenterState, item: Item) -> ObjectRecord | None:
    """Returns the record of the object that Consul has. A restore can have brought back one that was deleted."""
    for record in state.list_object_records(item.key) if item.live is not None else []:
        if record.identity in ("", item.identity):
            return record
    return None


def is_unchanged(record: ObjectRecord, item: Item, stored: str) -> bool:
    """Whether nobody else has written the object. An upgrade, or a dropped link, leaves its revision as it is."""
    return record.stored in ("", stored) or (item.revision != 0 and item.revision == record.revision)


def is_as_recorded(state: DatacenterState, item: Item) -> bool:
    """Whether Consul has the object as a run has written it, or was about to."""
    record = find_record(state, item) or state.intents.get(item.key)
    return item.live is not None and record is not None and is_unchanged(record, item, fingerprint_fields(item.live))


def decide_creation(scope: Scope, item: Item) -> Change:
    record = scope.state.objects.get(item.key)
    # A record without a value is from a promotion or a restore, so Consul may never have had the object.
    was_there = bool(record and record.stored) and item.key not in scope.state.intents and not scope.has_lost_data
    is_changed = record is not None and not item.problems
    return Change(Verb.CREATE, item, item.write, is_foreign=was_there and item.grants_access, is_changed=is_changed)


def decide_write(scope: Scope, item: Item) -> Change | None:
    """Returns the change for an object that the bundle has. None if it needs none."""
    assert item.wanted is not None
    if item.live is None:
        return decide_creation(scope, item)
    state = scope.state
    record, stored = find_record(state, item), fingerprint_fields(item.live)
    is_equal = item.live == item.wanted or stored == fingerprint_fields(item.wanted)
    is_ours = record is not None and is_unchanged(record, item, stored)
    written = record.written if record else ""
    if is_ours and written:
        is_done = written == item.source
    else:
        is_done = is_equal and (not item.is_partial or written == item.source)
    if is_ours or (is_equal and (record or item.is_derived)):
        written = item.source if is_done else written
        state.record_object(item.key, ObjectRecord(item.identity, stored, written, item.revision))
        return None if is_done and not item.problems else Change(Verb.UPDATE, item, item.write)
    if is_done and not item.problems:
        return Change(Verb.ADOPT, item, None, is_foreign=True)
    return Change(
        Verb.UPDATE,
        item,
        item.write,
        is_foreign=not item.is_derived,
        is_changed=record is not None,
        lost_value="" if is_equal else stored,
        details=item.problems or (*describe_differences(item.live, item.wanted), *item.advice),
    )


def decide_removal(scope: Scope, item: Item) -> Change | None:
    """Returns the change for an object that the bundle lacks. None if Consul doesn't have the recorded one."""
    state, record = scope.state, find_record(scope.state, item)
    if item.live is None or not (record or item.is_derived):
        if item.key in state.objects and item.removal is Verb.DELETE and item.prune_name not in state.pruned:
            scope.notes.append(
                f"The {item.kind} {item.name} was deleted or replaced outside ConsulGen, which no longer manages it."
            )
        if item.key in state.objects:
            forget(state, item)
        return None
    if item.removal is Verb.DELETE and item.prune_name in scope.released:
        return Change(Verb.RELEASE, item, item.release)
    stored = fingerprint_fields(item.live)
    if record and not item.is_derived and not is_unchanged(record, item, stored):
        is_foreign = item.removal is Verb.UPDATE
        return Change(item.removal, item, item.remove, is_foreign, is_changed=True, lost_value=stored)
    if record and not item.is_derived:
        state.record_object(item.key, ObjectRecord(item.identity, stored, record.written, item.revision))
    return Change(item.removal, item, item.remove)


def record_intents(state: DatacenterState, kind: ObjectKind, changes: list[Change]) -> None:
    """Notes what the changes are about to do, so that the same command can finish a run that is killed."""
    for change in changes:
        if change.item.wanted is not None:
            state.intents[change.item.key] = ObjectRecord(stored=kind.fingerprint_intent(change.item.wanted))
    state.note_pruned(*(change.prune_name for change in changes if change.verb in (Verb.DELETE, Verb.RELEASE)))


def record_result(state: DatacenterState, result: WriteResult) -> None:
    """Notes what the writes have done. The next `compare` records the values that Consul has made of them."""
    for change in result.refused:
        state.intents.pop(change.item.key, None)
    for change in result.made:
        item = change.item
        if change.verb is Verb.RELEASE:
            known = {*state.objects, *state.former_objects, *state.intents}
            for key in {item.key, *(key for key in known if key.startswith(f"{item.prune_name}\n"))}:
                state.release_object(key)
            state.owners.pop(item.prune_name, None)
        elif item.wanted is None:
            forget(state, item)
        elif item.key in state.intents:
            state.intents[item.key] = state.intents[item.key]._replace(written=item.source)


def forget(state: DatacenterState, item: Item) -> None:
    state.retire_object(item.key)
    if item.removal is Verb.DELETE:
        state.owners.pop(item.prune_name, None)
