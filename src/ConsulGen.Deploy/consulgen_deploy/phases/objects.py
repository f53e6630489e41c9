"""Writes and deletes the objects that live in Consul, for each kind of objects/table.py in the same way.

The phase `credentials` writes those that agents need.
"""

from collections.abc import Iterator
from functools import partial

from ..consul.api import SEE_PERMISSIONS
from ..model.errors import DeployError, list_names
from ..objects import records
from ..objects.changes import OUTDATED, Change, Verb, WriteResult
from ..objects.kind import ObjectKind, Scope, Stage
from ..objects.table import OBJECT_KINDS
from ..policy.facts import Facts
from ..policy.host_actions import accepts_token, stays_up
from ..policy.leaderless import has_lost_all_data
from ..policy.leftovers import may_delete_any, select_changes
from ..policy.ownership import describe_conflicts
from ..run.deployment import Deployment
from .snapshots import save_snapshot
from .step import Step


def decide_snapshots(deployment: Deployment) -> Iterator[Step]:
    """Yields a step for each datacenter in which the run destroys a value that ConsulGen didn't write."""
    for datacenter, status in deployment.statuses.items():
        changes = select_changes(deployment, status.changes, deletes=True)
        if list_unsaved_values(deployment, datacenter, changes):
            title = f"Take a snapshot of {datacenter}"
            if not deployment.contract.servers_in(datacenter):
                title = f"Take no snapshot of {datacenter}, because ConsulGen manages no server that could keep it"
            yield Step(partial(save_foreign_values, deployment, datacenter, changes), title)


def list_unsaved_values(facts: Facts, datacenter: str, changes: list[Change]) -> set[tuple[str, str, str]]:
    """Returns the values of others that the changes destroy, and that no snapshot of this run has."""
    if facts.is_restoring(datacenter) and facts.state[datacenter].unfinished:  # The restored snapshot has them.
        return set()
    return {
        (datacenter, one.item.key, one.lost_value) for one in changes if one.lost_value
    } - facts.progress.saved_values


def save_foreign_values(deployment: Deployment, datacenter: str, changes: list[Change]) -> None:
    values = list_unsaved_values(deployment, datacenter, changes)
    if values and deployment.contract.servers_in(datacenter):
        save_snapshot(deployment, datacenter, f"{datacenter}-before-overwrite")
    elif values:
        deployment.result.notes.append(f"No snapshot has the values of others that this run replaces in {datacenter}.")
    deployment.progress.saved_values |= values


def decide_after_servers(deployment: Deployment) -> Iterator[Step]:
    return decide(deployment, Stage.AFTER_SERVERS)


def decide_after_clients(deployment: Deployment) -> Iterator[Step]:
    return decide(deployment, Stage.AFTER_CLIENTS)


def decide(deployment: Deployment, stage: Stage) -> Iterator[Step]:
    for datacenter in deployment.apis:
        for kind in OBJECT_KINDS:
            if kind.stage is not stage:
                continue
            if needs_write(deployment, kind, datacenter):
                waits_for_deletions = not kind.retries_rejections and may_delete_any(deployment, datacenter, kind)
                yield decide_write(deployment, kind, datacenter, is_final=not waits_for_deletions)
            elif datacenter in deployment.statuses:
                yield Step(partial(record_matches, deployment, kind, datacenter))


def record_matches(deployment: Deployment, kind: ObjectKind, datacenter: str) -> None:
    changes = deployment.statuses[datacenter].list_changes(*kind.names)
    if all(change.is_removal for change in changes):
        kind.after_changes(create_scope(deployment, datacenter))


def create_scope(deployment: Deployment, datacenter: str) -> Scope:
    hosts = [host for host in deployment.scope if host.datacenter == datacenter]
    return Scope(
        bundle=deployment.bundle,
        datacenter=datacenter,
        state=deployment.state[datacenter],
        states=deployment.state,
        save_state=deployment.save_state,
        secrets=deployment.secrets_of(datacenter),
        hosts=hosts,
        empty_hosts=[
            host for host in hosts if host.key in deployment.reports and not deployment.reports[host.key].has_data
        ],
        is_limited=deployment.is_limited,
        has_token=accepts_token(deployment, datacenter),
        is_restoring=deployment.is_restoring,
        has_lost_data=has_lost_data(deployment, datacenter),
        released=deployment.options.release,
        notes=deployment.result.notes,
        api=deployment.apis[datacenter],
        connect=deployment.api_of,
        apis=deployment.apis,
        changes_servers=changes_servers(deployment),
        wait_until=deployment.wait_until,
        clock=deployment.clock,
    )


def has_lost_data(facts: Facts, datacenter: str) -> bool:
    return facts.is_restoring(datacenter) or (facts.accepts_loss(datacenter) and has_lost_all_data(facts, datacenter))


def changes_servers(facts: Facts) -> bool:
    servers = [host for name in facts.datacenters for host in facts.contract.servers_in(name)]
    return any(host.key in facts.progress.applied or not stays_up(facts, host) for host in servers)


def compare_objects(deployment: Deployment, datacenter: str) -> list[Change]:
    """Returns the changes that the datacenter's objects need. Raises ApiError unless Consul answers for all kinds."""
    scope = create_scope(deployment, datacenter)
    return [change for kind in OBJECT_KINDS for change in records.compare(scope, kind)]


def needs_write(deployment: Deployment, kind: ObjectKind, datacenter: str) -> bool:
    scope, status = create_scope(deployment, datacenter), deployment.statuses.get(datacenter)
    if status is None:  # in a preview
        return kind.is_wanted(scope)
    changes = select_changes(deployment, status.list_changes(*kind.names), deletes=False)
    return bool(changes) or kind.expects_changes(scope)


def decide_write(deployment: Deployment, kind: ObjectKind, datacenter: str, is_final: bool) -> Step:
    """Returns the step that writes the objects of this kind.

    If it isn't final, a later step repeats what Consul rejects.
    """
    status = deployment.statuses.get(datacenter)
    verbs = {change.verb for change in status.list_changes(*kind.names) if not change.is_removal} if status else set()
    verb = verbs.pop().value.title() if verbs in ({Verb.ADOPT}, {Verb.RELEASE}) else "Write"
    write = partial(write_objects, deployment, kind, datacenter, deletes=False, is_final=is_final)
    return Step(write, f"{verb} {kind.plural} in {datacenter}")


def decide_deletion(deployment: Deployment, kind: ObjectKind, datacenter: str) -> Step:
    """Returns the step that makes the confirmed removals, besides the other changes."""
    write = partial(write_objects, deployment, kind, datacenter, deletes=True, is_final=True)
    return Step(write, f"Delete old {kind.plural} in {datacenter}")


def write_objects(deployment: Deployment, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> None:
    attempt = partial(try_to_write, deployment, kind, datacenter, deletes, is_final)
    deployment.wait_until(f"{datacenter} to accept {kind.plural}", attempt)


def try_to_write(deployment: Deployment, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> list[str]:
    """Returns why Consul has rejected changes. It first compares again, because a failed request can have an effect."""
    scope, status = create_scope(deployment, datacenter), deployment.statuses[datacenter]
    changes = records.compare(scope, kind)
    status.replace_changes(kind.names, changes)
    conflicts = list(describe_conflicts(deployment, datacenter, changes))
    if conflicts:
        raise DeployError(*conflicts)
    selected = select_changes(deployment, changes, deletes)
    save_foreign_values(deployment, datacenter, selected)
    records.record_intents(scope.state, kind, selected)
    deployment.save_state()
    result = kind.write(scope, selected)
    record_writes(deployment, scope, kind, result)
    if not is_final:
        return []
    if scope.api.login.lacks_right(result.rejections):
        raise DeployError(*result.rejections, f"The token needs `write` for these {kind.plural}. {SEE_PERMISSIONS}")
    is_outdated = any(OUTDATED in text for text in result.rejections)
    if result.rejections and not kind.retries_rejections and not is_outdated:
        raise DeployError(*result.rejections)
    return result.rejections


def record_writes(deployment: Deployment, scope: Scope, kind: ObjectKind, result: WriteResult) -> None:
    datacenter = scope.datacenter
    show_changes(deployment, datacenter, result.made)
    for name, task in result.pending.items():
        deployment.progress.waiting_objects[datacenter, name] = task
    deployment.progress.revoked_tokens += [change.name for change in result.made if change.accessor]
    deployment.progress.written_objects.update(
        (datacenter, change.prune_name) for change in result.made if change.request and not change.is_removal
    )
    records.record_result(scope.state, result)
    if result.made:
        written = {change.item.key for change in result.made if change.request}
        deployment.statuses[datacenter].replace_changes(kind.names, records.compare(scope, kind, written))
    record_matches(deployment, kind, datacenter)
    deployment.save_state()


def show_changes(deployment: Deployment, datacenter: str, made: list[Change]) -> None:
    groups: dict[str, list[str]] = {}
    for change in made:
        verb = "delete" if change.is_removal else change.verb.value
        name = f"{change.name} (an old value)" if change.verb is Verb.EXPIRE else change.name
        groups.setdefault(f"{verb.removesuffix('e')}ed {change.kind}", []).append(name)
    for text, names in groups.items():
        unique = list(dict.fromkeys(names))
        deployment.show_consul_change(datacenter, f"{text} {list_names(unique)}", len(unique))
