"""Finds the hosts and objects that the cluster has and the bundle doesn't, and decides whether the run may remove them.

The operator confirms a removal with `--prune NAME`. A host's name also confirms the objects that it owns, such as its
token.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ..model.options import Options
from ..model.ranges import join_ranges
from ..model.state import HostRecord
from ..model.state_view import StateView
from ..objects.changes import Change, Verb, split_object_key
from ..objects.kind import ObjectKind
from .difference_kinds import Difference, DifferenceKind, describe_change
from .external import keeps_old_token
from .facts import Facts
from .observations import Observations
from .selection import Selection

MOST_LINES = 5  # More leftovers of one kind share a line.


class Leftover(NamedTuple):
    difference: Difference
    name: str  # the name that --prune needs
    is_confirmed: bool
    needs_confirmation: bool = True  # false for the old value of a rotated token


def list_prune_names(key: str) -> set[str]:
    """Returns the names that confirm the removal of the host DATACENTER/NAME, and of what it owns."""
    datacenter, _, name = key.partition("/")
    return {name, key, f"datacenter:{datacenter}"}


def may_remove(facts: Facts, record: HostRecord) -> bool:
    """Whether the operator has confirmed the removal of the old host, and this run may do it."""
    if facts.selection.is_limited or not facts.covers(record.datacenter):
        return False
    is_foreign_server = not record.machine
    if is_foreign_server:  # --prune-all never removes a server that ConsulGen didn't install.
        return record.name in facts.confirmed.prune
    return facts.options.prune_all or bool(list_prune_names(record.key) & facts.confirmed.prune)


def find_owner(state: StateView, change: Change) -> str:
    """Returns the key of the host that owns the object. Empty if there is none."""
    for datacenter in state.datacenters.values():
        if change.prune_name in datacenter.owners:
            return datacenter.owners[change.prune_name]
    return ""


def waits_for_host(observed: Observations, state: StateView, change: Change) -> bool:
    """Whether an external host may still use the object that the change would delete."""
    return keeps_old_token(observed, change) or find_owner(state, change) in observed.running_old_hosts


def may_delete(facts: Facts, change: Change) -> bool:
    """Whether this run may delete the object. --prune-all doesn't cover one that somebody else has changed."""
    if facts.selection.is_limited or waits_for_host(facts.observed, facts.state, change):
        return False
    owner = find_owner(facts.state, change)
    names = {change.prune_name} | (list_prune_names(owner) if owner else set())
    is_covered_by_prune_all = (
        facts.options.prune_all
        and not change.is_changed
        and not is_owned_by_omitted(facts.state, facts.selection, change)
    )
    # EXPIRE deletes the old value of a rotated token, which needs no confirmation.
    return change.verb is Verb.EXPIRE or is_covered_by_prune_all or bool(names & facts.confirmed.prune)


def is_owned_by_omitted(state: StateView, selection: Selection, change: Change) -> bool:
    """Whether the object's old host is in a datacenter that the run leaves out, and so still runs."""
    return find_owner(state, change).partition("/")[0] in selection.omitted_datacenters


def select_changes(facts: Facts, changes: Sequence[Change], deletes: bool) -> list[Change]:
    """Returns the changes that create or update an object. With `deletes`, it adds the confirmed removals.

    It leaves out the external services of an agent that the run hasn't reached.
    """
    possible = [change for change in changes if not change.item.agent or change.item.agent in facts.observed.reports]
    return [change for change in possible if not change.is_removal or (deletes and may_delete(facts, change))]


def list_leftovers(facts: Facts) -> list[Leftover]:
    """Returns the hosts and objects that the bundle no longer has.

    Those of omitted datacenters stay for a later run.
    """
    leftovers = []
    old_hosts = [record for record in facts.old_hosts if facts.selection.is_limited or facts.covers(record.datacenter)]
    for record in old_hosts:
        text = f"The host {record.key} is left over"
        is_foreign_server = not record.machine  # ConsulGen didn't install this server.
        if is_foreign_server:
            text = f"{record.name} is a server of {record.datacenter}, but is not in the inventory"
        # If a host in another datacenter has the same name, the advice names the datacenter too.
        has_namesake = any(f"{name}/{record.name}" in facts.contract.hosts for name in facts.contract.datacenters)
        needs_key = has_namesake and not is_foreign_server and record.key not in facts.contract.hosts
        name = record.key if needs_key else record.name
        difference = Difference(DifferenceKind.OLD_HOST, record.key, text)
        leftovers.append(Leftover(difference, name, may_remove(facts, record)))
    names = {record.key: leftover.name for record, leftover in zip(old_hosts, leftovers)}
    for change in facts.observed.list_changes():
        if not change.is_removal or waits_for_host(facts.observed, facts.state, change):
            continue
        if may_delete(facts, change) or not is_owned_by_omitted(facts.state, facts.selection, change):
            name = names.get(find_owner(facts.state, change), change.prune_name)
            is_confirmed = may_delete(facts, change)
            leftovers.append(
                Leftover(describe_change(change), name, is_confirmed, needs_confirmation=change.verb is Verb.DELETE)
            )
    return leftovers


def list_unknown_names(facts: Facts) -> list[str]:
    """Returns the names after --prune and --release that this cluster never had. They can be meant for another one."""
    known: set[str] = set()
    for record in facts.old_hosts:
        known |= list_prune_names(record.key)
    for name, datacenter in facts.state.datacenters.items():
        known.update(datacenter.pruned, datacenter.owners)
        known.update(split_object_key(key)[0] for key in (*datacenter.objects, *datacenter.former_objects))
        for record in datacenter.hosts.values():
            known.update([record.name, record.key, f"datacenter:{name}"])
    known.update(change.prune_name for change in facts.observed.list_changes())
    return sorted({*facts.options.prune, *facts.options.release} - known)


def may_delete_any(facts: Facts, datacenter: str, kind: ObjectKind) -> bool:
    status = facts.observed.datacenters.get(datacenter)
    changes = select_changes(facts, status.list_changes(*kind.names), deletes=True) if status else []
    return any(change.is_removal for change in changes)


def describe_leftovers(options: Options, leftovers: Sequence[Leftover]) -> str:
    """Returns lines about the leftovers, and the options that remove or keep them."""
    lines = [f"{text}." for text in summarize_leftovers(leftovers)]
    names = dict.fromkeys(leftover.name for leftover in leftovers)
    lines.append(f"To remove them, add {options.format_option('prune', names)}")
    releasable = dict.fromkeys(leftover.name for leftover in leftovers if is_releasable(leftover))
    if releasable:
        lines.append(f"To keep the objects, add {options.format_option('release', releasable)}")
    return "\n".join(lines)


def summarize_leftovers(leftovers: Sequence[Leftover]) -> list[str]:
    """Returns a sentence without a period for each leftover, or for many of one kind."""
    texts = []
    by_kind: dict[str, list[Difference]] = {}
    for difference in (leftover.difference for leftover in leftovers):
        if difference.kind is DifferenceKind.OLD_HOST:
            by_kind.setdefault("host", []).append(difference)
        elif difference.kind is DifferenceKind.OBJECT and difference.verb == Verb.DELETE.value:
            by_kind.setdefault(difference.subject.partition(":")[0], []).append(difference)
        else:
            texts.append(difference.text)
    for alike in by_kind.values():
        if len(alike) > MOST_LINES:
            texts.append(f"{join_ranges(difference.subject for difference in alike)} are left over")
        else:
            texts += [difference.text for difference in alike]
    return texts


def is_releasable(leftover: Leftover) -> bool:
    """Whether --release can keep it: it is an object, and neither an old host's object nor an old value of a token."""
    is_object = leftover.difference.kind is not DifferenceKind.OLD_HOST
    return is_object and leftover.needs_confirmation and leftover.name == leftover.difference.subject
