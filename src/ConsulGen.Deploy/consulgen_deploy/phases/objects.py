"""Writes and deletes the objects that live in Consul, for each kind of objects/table.py in the same way.

The phase `credentials` writes those that agents need.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..model.errors import DeployError, list_names
from ..objects.changes import Change, Verb, WriteResult
from ..objects.kind import ObjectKind, Scope, Stage
from ..objects.table import OBJECT_KINDS
from ..policy.facts import Facts
from ..policy.host_actions import accepts_token, stays_up
from ..policy.leftovers import may_delete_any, select_changes
from ..policy.ownership import describe_conflicts
from ..run.deployment import Deployment
from .step import Step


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
    kind.record_matches(create_scope(deployment, datacenter), changes)


def create_scope(deployment: Deployment, datacenter: str) -> Scope:
    hosts = [host for host in deployment.scope if host.datacenter == datacenter]
    return Scope(
        bundle=deployment.bundle,
        datacenter=datacenter,
        state=deployment.state[datacenter],
        cluster_states=[deployment.state[name] for name in deployment.contract.cluster_of(datacenter).datacenters],
        secrets=deployment.secrets_of(datacenter),
        hosts=hosts,
        empty_hosts=[
            host for host in hosts if host.key in deployment.reports and not deployment.reports[host.key].has_data
        ],
        is_limited=deployment.is_limited,
        has_token=accepts_token(deployment, datacenter),
        is_restored=deployment.is_restoring(datacenter),
        api=deployment.apis[datacenter],
        connect=deployment.api_of,
        apis=deployment.apis,
        changes_servers=changes_servers(deployment),
        wait_until=deployment.wait_until,
    )


def changes_servers(facts: Facts) -> bool:
    servers = [host for name in facts.datacenters for host in facts.contract.servers_in(name)]
    return any(host.key in facts.progress.applied or not stays_up(facts, host) for host in servers)


def compare_objects(deployment: Deployment, datacenter: str) -> list[Change]:
    """Returns the changes that the datacenter's objects need. Raises ApiError unless Consul answers for all kinds."""
    scope = create_scope(deployment, datacenter)
    return [change for kind in OBJECT_KINDS for change in compare_kind(deployment, scope, kind)]


def compare_kind(deployment: Deployment, scope: Scope, kind: ObjectKind) -> list[Change]:
    def release(change: Change) -> Change:
        if change.verb is not Verb.DELETE or change.prune_name not in deployment.options.release:
            return change
        return replace(change, verb=Verb.RELEASE, request=change.release, accessor="", is_locked=False, losses=())

    return [release(change) for change in kind.compare(scope)]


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
    """Besides the other changes, it makes the removals that are confirmed."""
    write = partial(write_objects, deployment, kind, datacenter, deletes=True, is_final=True)
    return Step(write, f"Delete old {kind.plural} in {datacenter}")


def write_objects(deployment: Deployment, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> None:
    attempt = partial(try_to_write, deployment, kind, datacenter, deletes, is_final)
    deployment.wait_until(f"{datacenter} to accept {kind.plural}", attempt)


def try_to_write(deployment: Deployment, kind: ObjectKind, datacenter: str, deletes: bool, is_final: bool) -> list[str]:
    """Compares again, because a request that has failed can still have had its effect."""
    scope, status = create_scope(deployment, datacenter), deployment.statuses[datacenter]
    changes = compare_kind(deployment, scope, kind)
    status.replace_changes(kind.names, changes)
    conflicts = list(describe_conflicts(deployment, datacenter, changes))
    if conflicts:
        raise DeployError(*conflicts)
    selected = select_changes(deployment, changes, deletes)
    deletions = [change for change in selected if change.verb is Verb.DELETE]
    if deletions:
        kind.record_deletions(scope, deletions)
        # If the run is killed, the same command must still be valid.
        scope.state.note_pruned(*(change.prune_name for change in deletions))
        deployment.save_state()
    result = kind.write(scope, selected)
    record_writes(deployment, scope, kind, result)
    if not is_final:
        return []
    if result.rejections and (not kind.retries_rejections or scope.api.login.lacks_right(result.rejections)):
        raise DeployError(*result.rejections)
    return result.rejections


def record_writes(deployment: Deployment, scope: Scope, kind: ObjectKind, result: WriteResult) -> None:
    datacenter = scope.datacenter
    show_changes(deployment, datacenter, result.made)
    status = deployment.statuses[datacenter]
    done = {(change.verb, change.prune_name, change.agent) for change in result.made}
    status.changes = [one for one in status.changes if (one.verb, one.prune_name, one.agent) not in done]
    for name, task in result.pending.items():
        deployment.progress.waiting_objects[datacenter, name] = task
    for change in result.made:
        if change.accessor:
            deployment.progress.revoked_tokens.append(change.name)
        if change.is_foreign:
            kind.record_adoption(scope, change)
        if change.verb in (Verb.DELETE, Verb.RELEASE):
            kind.forget(scope, change)
            scope.state.owners.pop(change.prune_name, None)
        if change.verb is Verb.RELEASE:  # The same command must still be valid.
            scope.state.note_pruned(change.prune_name)
    kind.record_matches(scope, status.list_changes(*kind.names))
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
