"""Finds the changes that would harm what others have made or still use, and checks that they are confirmed."""

from collections.abc import Iterator, Sequence

from ..model.errors import list_names
from ..model.options import UNKNOWN_USE, Options
from ..model.state import abbreviate_accessor
from ..objects.changes import Change, Loss, Verb
from ..objects.permissions import may_take_write_right
from .facts import Facts
from .leftovers import find_owner, select_changes
from .observations import Observations
from .registrations import list_registration_losses, list_unchecked_members

# ConsulGen creates these tokens for its own purposes, and nobody registers services with them.
SHARED_TOKENS = ("management", "prometheus", "snapshots")


def list_adoptions(observed: Observations) -> list[str]:
    """Returns the KIND:NAME of each object that needs --adopt."""
    return list(dict.fromkeys(change.prune_name for change in observed.list_changes() if change.is_foreign))


def list_losses(facts: Facts, changes: Sequence[Change]) -> list[Loss]:
    """Returns what others would lose through the changes that the run would make."""
    selected = select_changes(facts, changes, deletes=True)
    losses = [loss for change in selected if change.verb is not Verb.RELEASE for loss in change.item.losses]
    return losses + [loss for change in selected if change.accessor for loss in find_unknown_use(facts, change)]


def list_all_losses(facts: Facts) -> list[Loss]:
    statuses = [status for name, status in facts.observed.datacenters.items() if not facts.is_restoring(name)]
    of_objects = dict.fromkeys(loss for status in statuses for loss in list_losses(facts, status.changes))
    return [*of_objects, *list_registration_losses(facts)]


def find_unknown_use(facts: Facts, token: Change) -> Iterator[Loss]:
    """Yields a loss if a token that the run deletes can have registered services on agents that the run can't read.

    An omitted datacenter doesn't count, because it must not keep the operator from revoking a token.
    """
    # The tokens of hosts and pools have a dot in their name, and only that host or pool uses them.
    if "." in token.name or token.name in SHARED_TOKENS or find_owner(facts.state, token):
        return
    used = {one.token for report in facts.observed.reports.values() for one in report.registrations}
    if abbreviate_accessor(token.accessor) in used:  # It is certainly in use, which registrations.py reports.
        return
    unchecked = list_unchecked_members(facts, facts.observed.datacenters)
    if unchecked or not facts.compared_hosts:
        where = list_names(unchecked) or "any agent"
        yield Loss(UNKNOWN_USE, f"Consul can't tell whether the old token {token.name} is in use on {where}")


def describe_locks(facts: Facts, changes: Sequence[Change]) -> Iterator[str]:
    """Yields a refusal for keys that a session has locked.

    A write doesn't respect a lock, and a deletion would let a second holder in.
    """
    selected = select_changes(facts, changes, deletes=True)
    names = [change.name for change in selected if change.request and change.item.is_locked]
    if names:
        yield (
            f"A session has locked {list_names(names)}. Stop the application that holds the lock, or set `once: true` "
            "for the key."
        )


def advise_rotations(options: Options, changes: Sequence[Change]) -> list[str]:
    """Returns the advice to rotate a token that somebody else has deleted, for up to five such tokens."""
    return [
        f"If the token {change.name} has leaked, give it a new secret: {options.format_rotation(change.name)}"
        for change in changes
        if change.is_revoked and change.kind == "token"
    ][:5]


def describe_unconfirmed(facts: Facts, datacenter: str, changes: Sequence[Change]) -> Iterator[str]:
    """Yields a refusal for each adoption and loss that nobody has confirmed. After a restore, the inventory wins."""
    if facts.is_restoring(datacenter):
        return
    options = facts.options
    foreign = [change for change in changes if change.is_foreign and change.prune_name not in facts.confirmed.adopt]
    if foreign and not options.adopt_all:
        names = list(dict.fromkeys(change.prune_name for change in foreign))
        # The objects that get overwritten come last, because a terminal shows only the end of a long list.
        foreign.sort(key=lambda change: change.request is not None)
        lines = [line for change in foreign for line in (f"{change}.", *(f"  {text}" for text in change.details))]
        option = options.format_option("adopt", names) if len(names) <= 20 else options.format_option("adopt_all")
        advice = [*advise_rotations(facts.options, foreign), f"To let ConsulGen manage these objects, add {option}"]
        yield "\n".join(advice if options.is_check else lines + advice)
    yield from describe_unaccepted(facts, list_losses(facts, changes))


def describe_unaccepted(facts: Facts, losses: Sequence[Loss]) -> Iterator[str]:
    """Yields a refusal for each of the losses that neither an option nor the preview has confirmed."""
    options = facts.options
    for loss in losses:
        if loss.risk not in options.accept and loss not in facts.confirmed.losses:
            yield f"{loss.text}. To go on anyway, add {options.format_accept(loss.risk)}."


def describe_conflicts(facts: Facts, datacenter: str, changes: Sequence[Change]) -> Iterator[str]:
    """Yields the refusals for locked keys, and for unconfirmed adoptions and losses."""
    yield from describe_locks(facts, changes)
    yield from describe_unconfirmed(facts, datacenter, changes)
    # If the run has only now got a leader, it hasn't seen these changes before.
    if any(change.accessor or may_take_write_right(change) for change in changes):
        yield from describe_unaccepted(facts, list_registration_losses(facts))
