"""Writes and deletes the objects that live in Consul, in the same way for each kind of objects/table.py.

A write is "final" if no later step of the run repeats it. Only then is it an error if Consul rejects an object.
"""

from collections.abc import Iterator, Sequence
from functools import partial

from ...consul.api import SEE_PERMISSIONS
from ...model.errors import DeployError, list_names
from ...objects.changes import OUTDATED, Change, Verb, WriteResult
from ...objects.kind import ObjectKind, Scope, Stage
from ...objects.records import record_intents, record_writes
from ...objects.table import OBJECT_KINDS
from ...policy.facts import Facts
from ...policy.leftovers import may_delete_any, select_changes
from ...policy.observations import Observations
from ...policy.ownership import describe_conflicts
from ...run.run import Run
from ..inspection.object_status import create_scope, create_scope_view, observe_kind
from ..servers.snapshots import save_snapshot
from ..step import Step


def decide_snapshots_before_overwrites(facts: Facts) -> Iterator[Step]:
    """Yields a step for each datacenter in which the run destroys a value that ConsulGen didn't write."""
    for datacenter, status in facts.observed.datacenters.items():
        changes = select_changes(facts, status.changes, deletes=True)
        if list_unsaved_values(facts, datacenter, changes):
            title = f"Take a snapshot of {datacenter}"
            if not facts.contract.servers_in(datacenter):
                title = f"Take no snapshot of {datacenter}, because ConsulGen manages no server that could keep it"
            yield Step(partial(save_foreign_values, datacenter=datacenter, changes=changes), title)


def list_unsaved_values(facts: Facts, datacenter: str, changes: Sequence[Change]) -> set[tuple[str, str, str]]:
    """Returns the values of others that the changes destroy, and that no snapshot of this run has yet.

    Each value is given as its datacenter, its object's key, and its fingerprint.
    """
    if facts.is_restoring(datacenter) and facts.state[datacenter].unfinished:  # The restored snapshot has all values.
        return set()
    destroyed = {(datacenter, change.item.key, change.lost_value) for change in changes if change.lost_value}
    return destroyed - facts.progress.saved_values


def save_foreign_values(run: Run, datacenter: str, changes: Sequence[Change]) -> None:
    """Takes a snapshot if the changes destroy a value that ConsulGen didn't write, and that no snapshot has yet."""
    values = list_unsaved_values(run.facts, datacenter, changes)
    if values and run.contract.servers_in(datacenter):
        save_snapshot(run, datacenter, f"{datacenter}-before-overwrite")
    elif values:
        run.result.notes.append(f"No snapshot has the values of others that this run replaces in {datacenter}.")
    run.progress.saved_values |= values


def decide_objects_after_servers(facts: Facts) -> Iterator[Step]:
    return decide_object_writes(facts, Stage.AFTER_SERVERS)


def decide_objects_after_clients(facts: Facts) -> Iterator[Step]:
    return decide_object_writes(facts, Stage.AFTER_CLIENTS)


def decide_object_writes(facts: Facts, stage: Stage) -> Iterator[Step]:
    for datacenter in facts.observed.connected_datacenters:
        for kind in OBJECT_KINDS:
            if kind.stage is not stage:
                continue
            if needs_write(facts, kind, datacenter):
                # An old object can make Consul reject a new one. The step that deletes it then writes the new one
                # again.
                waits_for_deletions = not kind.retries_rejections and may_delete_any(facts, datacenter, kind)
                yield decide_write_step(facts.observed, kind, datacenter, is_final=not waits_for_deletions)
            elif facts.observed.is_available(datacenter):
                yield Step(partial(record_matches, kind=kind, datacenter=datacenter))


def record_matches(run: Run, kind: ObjectKind, datacenter: str) -> None:
    """Tells the kind if Consul has all of the bundle's objects, so that it can note that in the deployment state."""
    changes = run.observed.datacenters[datacenter].list_changes(*kind.names)
    if all(change.is_removal for change in changes):
        kind.after_changes(create_scope(run, datacenter))


def needs_write(facts: Facts, kind: ObjectKind, datacenter: str) -> bool:
    scope = create_scope_view(facts, datacenter)
    status = facts.observed.datacenters.get(datacenter)
    if status is None:  # This is the preview of a datacenter that doesn't run yet.
        return kind.is_wanted(scope)
    changes = select_changes(facts, status.list_changes(*kind.names), deletes=False)
    return bool(changes) or kind.expects_changes(scope)


def decide_write_step(observed: Observations, kind: ObjectKind, datacenter: str, is_final: bool) -> Step:
    """Returns the step that writes the objects of this kind.

    If it isn't final, a later step repeats what Consul rejects.
    """
    status = observed.datacenters.get(datacenter)
    verbs = {change.verb for change in status.list_changes(*kind.names) if not change.is_removal} if status else set()
    verb = "Write"
    if verbs == {Verb.ADOPT}:
        verb = "Adopt"
    elif verbs == {Verb.RELEASE}:
        verb = "Release"
    write = partial(write_objects, kind=kind, datacenter=datacenter, deletes=False, is_final=is_final)
    return Step(write, f"{verb} {kind.plural} in {datacenter}")


def decide_deletion_step(kind: ObjectKind, datacenter: str) -> Step:
    """Returns the step that makes the confirmed removals, besides the other changes."""
    write = partial(write_objects, kind=kind, datacenter=datacenter, deletes=True, is_final=True)
    return Step(write, f"Delete old {kind.plural} in {datacenter}")


def write_objects(run: Run, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> None:
    attempt = partial(try_to_write, run, kind, datacenter, deletes, is_final)
    run.connections.wait_until(f"{datacenter} to accept {kind.plural}", attempt)


def try_to_write(run: Run, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> list[str]:
    """Writes the objects once. Returns the rejections that are worth another try, and raises DeployError for others.

    It first compares again, because an earlier request can have had an effect although it failed.
    """
    scope = create_scope(run, datacenter)
    changes = observe_kind(run, scope, kind)
    conflicts = list(describe_conflicts(run.facts, datacenter, changes))
    if conflicts:
        raise DeployError(*conflicts)
    selected = select_changes(run.facts, changes, deletes)
    save_foreign_values(run, datacenter, selected)
    record_intents(scope.state, kind, selected)
    run.save_state()
    result = kind.write(scope, selected)
    finish_write(run, scope, kind, result)
    if not is_final:
        return []
    if scope.api.login.lacks_right(result.rejections):
        raise DeployError(*result.rejections, f"The token needs `write` for these {kind.plural}. {SEE_PERMISSIONS}")
    has_lost_race = any(OUTDATED in text for text in result.rejections)  # A check-and-set has failed.
    if result.rejections and not kind.retries_rejections and not has_lost_race:
        raise DeployError(*result.rejections)
    return result.rejections


def finish_write(run: Run, scope: Scope, kind: ObjectKind, result: WriteResult) -> None:
    """Shows what was written, adds it to the progress and the state, and compares the objects again."""
    datacenter = scope.datacenter
    show_object_changes(run, datacenter, result.made)
    for name, task in result.pending.items():
        run.progress.waiting_objects[datacenter, name] = task
    run.progress.revoked_tokens += [change.name for change in result.made if change.accessor]
    run.progress.written_objects.update(
        (datacenter, change.prune_name) for change in result.made if change.request and not change.is_removal
    )
    run.progress.deleted_objects.update((datacenter, change.item.key) for change in result.made if change.is_removal)
    record_writes(scope.state, result)
    if result.made:
        written = {change.item.key for change in result.made if change.request}
        observe_kind(run, scope, kind, written)
    record_matches(run, kind, datacenter)
    run.save_state()


def show_object_changes(run: Run, datacenter: str, made: Sequence[Change]) -> None:
    """Shows one line for each verb and kind, such as "created policy dns, web"."""
    groups: dict[str, list[str]] = {}
    for change in made:
        verb = "delete" if change.is_removal else change.verb.value
        name = f"{change.name} (an old value)" if change.verb is Verb.EXPIRE else change.name
        past_tense = verb.removesuffix("e") + "ed"
        groups.setdefault(f"{past_tense} {change.kind}", []).append(name)
    for text, names in groups.items():
        unique = list(dict.fromkeys(names))
        run.show_consul_change(datacenter, f"{text} {list_names(unique)}", len(unique))
