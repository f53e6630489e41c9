"""Decides whether ConsulGen owns an object in Consul, and what a run does with it. See docs/contributing/engine.md.

For each managed object, the deployment state has a record: the object's identity, and a fingerprint of the value that a
run last wrote or adopted. If Consul has something else, somebody else has changed the object.

A run can be killed during a write. So it first saves an intent, with the value that it is about to write. The next
comparison turns the intent into a record if Consul has that value.

A "derived" object is one that ConsulGen needs for its own agents, and so repairs without --adopt.
"""

from __future__ import annotations

from collections.abc import Sequence, Set
from dataclasses import replace
from typing import NamedTuple

from ..model.errors import DeployError
from ..model.state import DatacenterState, ObjectRecord
from ..model.state_view import DatacenterStateView
from .changes import Change, Item, Verb, WriteResult
from .fields import describe_differences, fingerprint_fields
from .kind import ObjectKind, Scope, ScopeView


class Decision(NamedTuple):
    """What a run does with one object, and with its record."""

    change: Change | None = None  # None if the object needs no change
    record: ObjectRecord | None = None  # the new record. None if the record stays as it is.
    is_gone: bool = False  # Neither the bundle nor Consul has the recorded object, so the state forgets it.


def compare_and_record(scope: Scope, kind: ObjectKind, just_written: Set[str] = frozenset()) -> list[Change]:
    """Reads the objects of this kind, updates their records, and returns the changes that they need.

    just_written: the keys of the objects whose write has just succeeded.
    Raises ApiError if Consul doesn't answer, and DeployError if the token may not read an object.
    """
    changes = []
    errors = []
    for item in kind.read(scope):
        if not item.missing_right:
            settle_intent(scope.state, kind, item, is_just_written=item.key in just_written)
            decision = (
                decide_about_old_object(scope, item) if item.wanted is None else decide_about_wanted_object(scope, item)
            )
            record_decision(scope, item, decision)
            if decision.change:
                changes.append(decision.change)
        # In the other cases, the token may not read the object. Only a release works then, as it needs no request.
        elif item.wanted is None and item.prune_name in scope.released and scope.manages(item):
            changes.append(Change(Verb.RELEASE, item, request=None))
        elif item.wanted is not None or scope.manages(item):
            errors.append(
                f"The token may not read the {item.kind} {item.name}, so its state is unknown. The token needs "
                f"`{item.missing_right}`, and `write` to change it."
            )
    if errors:
        raise DeployError(*errors[:20])
    return changes


def settle_intent(state: DatacenterState, kind: ObjectKind, item: Item, is_just_written: bool) -> None:
    """Turns the object's intent into a record, if Consul has the intended value.

    Otherwise, it deletes the intent if the bundle no longer has the object, unless the object is derived.
    """
    intent = state.intents.get(item.key)
    if intent is None:
        return
    # Consul can rewrite a body in unknown ways. But right after a check-and-set, its value is the result of that write.
    # Only an item whose body Consul rewrites has a `source`, which is the fingerprint of that body.
    is_result_of_write = is_just_written and item.source and not item.is_partial
    if item.live is not None and (is_result_of_write or kind.fingerprint_intent(item.live) == intent.stored):
        state.record_object(item.key, ObjectRecord(item.identity, written=intent.written))
    elif item.wanted is None and not item.is_derived:
        del state.intents[item.key]


def find_record(state: DatacenterStateView, item: Item) -> ObjectRecord | None:
    """Returns the record with the identity that Consul has. After a restore, it can be that of a deleted object."""
    if item.live is None:
        return None
    for record in state.list_object_records(item.key):
        # A record without an identity matches any object with its key.
        if record.identity in ("", item.identity):
            return record
    return None


def is_unchanged(record: ObjectRecord, item: Item, live_fingerprint: str) -> bool:
    """Whether nobody else has written the object since the record.

    An upgrade of Consul, or the deletion of a linked policy, changes an object's fields, but not its ModifyIndex.
    """
    # A record without a value matches any value. The revision is 0 for kinds that don't compare the ModifyIndex.
    return record.stored in ("", live_fingerprint) or (item.revision != 0 and item.revision == record.revision)


def is_as_recorded(state: DatacenterStateView, item: Item) -> bool:
    """Whether Consul has the object as a run has written it, or was about to."""
    record = find_record(state, item) or state.intents.get(item.key)
    return item.live is not None and record is not None and is_unchanged(record, item, fingerprint_fields(item.live))


def decide_creation(scope: ScopeView, item: Item) -> Change:
    """Returns the change that creates a missing object.

    The change needs --adopt if the object grants access, and somebody else has deleted it.
    """
    record = scope.state.objects.get(item.key)
    # A record without a value is from a promotion or a restore, so Consul may never have had the object.
    has_existed = record is not None and record.stored != ""
    was_deleted_by_others = has_existed and item.key not in scope.state.intents and not scope.has_lost_data
    return Change(
        Verb.CREATE,
        item,
        item.write,
        is_foreign=was_deleted_by_others and item.grants_access,
        is_changed=record is not None and not item.problems,
    )


def decide_about_wanted_object(scope: ScopeView, item: Item) -> Decision:
    """Decides about an object that the bundle has."""
    assert item.wanted is not None
    if item.live is None:
        return Decision(decide_creation(scope, item))

    record = find_record(scope.state, item)
    live_fingerprint = fingerprint_fields(item.live)
    has_wanted_value = item.live == item.wanted or live_fingerprint == fingerprint_fields(item.wanted)
    has_recorded_value = record is not None and is_unchanged(record, item, live_fingerprint)

    # For some kinds, Consul adds defaults or hides fields. Then the body of the last write is the better evidence.
    last_body = record.written if record else ""
    if has_recorded_value and last_body:
        is_up_to_date = last_body == item.source
    else:
        is_up_to_date = has_wanted_value and (not item.is_partial or last_body == item.source)
    needs_write = not is_up_to_date or bool(item.problems)

    is_managed = has_recorded_value or (has_wanted_value and (record is not None or item.is_derived))
    if is_managed:
        body = item.source if is_up_to_date else last_body
        new_record = ObjectRecord(item.identity, stored=live_fingerprint, written=body, revision=item.revision)
        return Decision(Change(Verb.UPDATE, item, item.write) if needs_write else None, new_record)
    if not needs_write:
        return Decision(Change(Verb.ADOPT, item, request=None, is_foreign=True))
    overwrite = Change(
        Verb.UPDATE,
        item,
        item.write,
        is_foreign=not item.is_derived,
        is_changed=record is not None,
        lost_value="" if has_wanted_value else live_fingerprint,
        details=item.problems or (*describe_differences(item.live, item.wanted), *item.advice),
    )
    return Decision(overwrite)


def decide_about_old_object(scope: ScopeView, item: Item) -> Decision:
    """Decides about an object that the bundle lacks."""
    record = find_record(scope.state, item)
    # Consul lacks the object, or has only somebody else's object with the same name.
    if item.live is None or not (record or item.is_derived):
        return Decision(is_gone=True)
    if item.removal is Verb.DELETE and item.prune_name in scope.released:
        return Decision(Change(Verb.RELEASE, item, item.release))

    removal = Change(item.removal, item, item.remove)
    if record is None or item.is_derived:
        return Decision(removal)
    live_fingerprint = fingerprint_fields(item.live)
    if is_unchanged(record, item, live_fingerprint):
        return Decision(removal, ObjectRecord(item.identity, live_fingerprint, record.written, item.revision))
    # A removal that counts as an update, such as that of a binding rule, needs no --prune. So it needs --adopt.
    needs_adoption = item.removal is Verb.UPDATE
    return Decision(replace(removal, is_foreign=needs_adoption, is_changed=True, lost_value=live_fingerprint))


def record_decision(scope: Scope, item: Item, decision: Decision) -> None:
    """Updates the object's record. If the object is gone, the state forgets it.

    The operator gets a note if an object that needs --prune has vanished without that option.
    """
    if decision.record:
        scope.state.record_object(item.key, decision.record)
    if decision.is_gone and item.key in scope.state.objects:
        if item.removal is Verb.DELETE and item.prune_name not in scope.state.pruned:
            scope.notes.append(
                f"The {item.kind} {item.name} was deleted or replaced outside ConsulGen, which no longer manages it."
            )
        forget_object(scope.state, item)


def record_intents(state: DatacenterState, kind: ObjectKind, changes: Sequence[Change]) -> None:
    """Notes what the changes are about to do, so that the same command can finish a run that is killed."""
    for change in changes:
        if change.item.wanted is not None:
            state.intents[change.item.key] = ObjectRecord(stored=kind.fingerprint_intent(change.item.wanted))
    state.note_pruned(*(change.prune_name for change in changes if change.verb in (Verb.DELETE, Verb.RELEASE)))


def record_writes(state: DatacenterState, result: WriteResult) -> None:
    """Records what the writes have done. The next comparison records the values that Consul has stored."""
    for change in result.refused:
        state.intents.pop(change.item.key, None)
    for change in result.made:
        item = change.item
        if change.verb is Verb.RELEASE:
            known = {*state.objects, *state.former_objects, *state.intents}
            with_qualifier = {key for key in known if key.startswith(f"{item.prune_name}\n")}
            for key in {item.key, *with_qualifier}:
                state.release_object(key)
            state.owners.pop(item.prune_name, None)
        elif item.wanted is None:
            forget_object(state, item)
        elif item.key in state.intents:
            state.intents[item.key] = state.intents[item.key]._replace(written=item.source)


def forget_object(state: DatacenterState, item: Item) -> None:
    """Retires the object's record. For a removal that needs --prune, it also forgets the object's owner."""
    state.retire_object(item.key)
    if item.removal is Verb.DELETE:
        state.owners.pop(item.prune_name, None)
