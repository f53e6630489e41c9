"""What a run would do to objects and tokens that others have made or still use, and whether the operator agrees."""

from collections.abc import Iterator

from ..consul.members import ALIVE
from ..model.errors import list_names
from ..model.options import IN_USE, UNKNOWN_USE
from ..model.state import abbreviate_accessor
from ..objects.changes import Change, Item, Loss, Verb
from ..objects.services import KIND as SERVICE
from .facts import Facts
from .leftovers import find_owner, select_changes

# No agent registers services with these.
SHARED_TOKENS = ("management", "prometheus", "snapshots")


def list_adoptions(facts: Facts) -> list[str]:
    """Returns the names for the option adopt."""
    return list(dict.fromkeys(change.prune_name for change in facts.list_changes() if change.is_foreign))


def list_losses(facts: Facts, changes: list[Change]) -> list[Loss]:
    """Returns what others would lose through the changes that the run would make."""
    selected = select_changes(facts, changes, deletes=True)
    losses = [loss for change in selected if change.verb is not Verb.RELEASE for loss in change.item.losses]
    return losses + [loss for change in selected if change.accessor for loss in find_registrations(facts, change)]


def list_all_losses(facts: Facts) -> list[Loss]:
    statuses = [status for name, status in facts.statuses.items() if not facts.is_restoring(name)]
    return list(dict.fromkeys(loss for status in statuses for loss in list_losses(facts, status.changes)))


def find_registrations(facts: Facts, token: Change) -> Iterator[Loss]:
    """Yields a loss if a token that the run deletes may have been used to register services.

    An agent keeps the token with which a service was registered through its API. If that is deleted, the catalog keeps
    the service's last health for good. Consul's API doesn't show these tokens, but the agent's disk does.
    """
    users = []
    for host in facts.hosts:
        external = facts.state[host.datacenter].objects  # The run registers these again.
        names = facts.reports[host.key].registrations.get(abbreviate_accessor(token.accessor), [])
        users += [f"{name} on {host.name}" for name in names if Item(SERVICE, name, host.name).key not in external]
    if users:
        text = (
            f"The old token {token.name} was used to register {list_names(users)}. Register them again with another "
            "token"
        )
        yield Loss(IN_USE, text)
    # The other tokens belong to hosts or pools, and have a dot in their name.
    elif "." not in token.name and token.name not in SHARED_TOKENS and not find_owner(facts, token):
        seen = {(host.datacenter, host.node.lower()) for host in facts.hosts}
        seen |= {(record.datacenter, record.node.lower()) for record in facts.old_hosts}
        unseen = [
            member.name
            for datacenter, status in facts.statuses.items()
            for name, member in status.members.items()
            if member.status == ALIVE and (datacenter, name) not in seen
        ]
        # A datacenter that is left out must not keep the operator from revoking a token. The summary names it.
        if unseen or not facts.hosts:
            where = list_names(unseen) or "any agent"
            yield Loss(UNKNOWN_USE, f"Consul can't tell whether the old token {token.name} is in use on {where}")


def describe_locks(facts: Facts, changes: list[Change]) -> Iterator[str]:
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


def advise_rotations(facts: Facts, changes: list[Change]) -> list[str]:
    """Returns a line for each of the first tokens that somebody has deleted."""
    return [
        f"If the token {change.name} has leaked, give it a new secret: {facts.options.spell_rotation(change.name)}"
        for change in changes
        if change.is_revoked and change.kind == "token"
    ][:5]


def describe_unconfirmed(facts: Facts, datacenter: str, changes: list[Change]) -> Iterator[str]:
    """Yields a refusal for each adoption and loss that nobody has confirmed. After a restore, the inventory wins."""
    if facts.is_restoring(datacenter):
        return
    options = facts.options
    foreign = [change for change in changes if change.is_foreign and change.prune_name not in facts.confirmed.adopt]
    if foreign and not options.adopt_all:
        names = list(dict.fromkeys(change.prune_name for change in foreign))
        foreign.sort(key=lambda change: change.request is not None)  # A terminal shows the end of a long list.
        lines = [line for change in foreign for line in (f"{change}.", *(f"  {text}" for text in change.details))]
        option = options.spell("adopt", names) if len(names) <= 20 else options.spell("adopt_all")
        advice = [*advise_rotations(facts, foreign), f"To let ConsulGen manage these objects, add {option}"]
        yield "\n".join(advice if options.is_check else lines + advice)
    for loss in list_losses(facts, changes):
        if loss.risk not in options.accept and loss not in facts.confirmed.losses:
            yield f"{loss.text}. To go on anyway, add {options.spell_accept(loss.risk)}."


def describe_conflicts(facts: Facts, datacenter: str, changes: list[Change]) -> Iterator[str]:
    yield from describe_locks(facts, changes)
    yield from describe_unconfirmed(facts, datacenter, changes)
