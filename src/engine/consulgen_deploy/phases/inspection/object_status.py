"""Compares the objects in Consul with the bundle, and gives the classes of objects/ their `Scope` for that."""

from __future__ import annotations

from collections.abc import Sequence, Set
from dataclasses import replace

from ...objects.changes import Change
from ...objects.kind import ObjectKind, Scope, ScopeView
from ...objects.records import compare_and_record
from ...objects.table import OBJECT_KINDS
from ...policy.facts import Facts
from ...policy.host_actions import stays_up
from ...policy.leaderless import has_lost_all_data
from ...policy.tokens import accepts_token
from ...run.run import Run


def compare_and_record_objects(run: Run, datacenter: str) -> list[Change]:
    """Returns the changes that the datacenter's objects need, and updates their records. Raises ApiError."""
    scope = create_scope(run, datacenter)
    return [change for kind in OBJECT_KINDS for change in compare_and_record(scope, kind)]


def observe_kind(run: Run, scope: Scope, kind: ObjectKind, just_written: Set[str] = frozenset()) -> list[Change]:
    """Compares the objects of one kind again, and returns the changes that they need. Raises DeployError."""
    changes = compare_and_record(scope, kind, just_written)
    status = run.observed.datacenters[scope.datacenter]
    of_other_kinds = [change for change in status.changes if change.kind not in kind.names]
    observe_object_changes(run, scope.datacenter, of_other_kinds + changes)
    return changes


def observe_object_changes(run: Run, datacenter: str, changes: Sequence[Change]) -> None:
    """Replaces the changes that the datacenter's objects need, and keeps the rest of its status."""
    status = run.observed.datacenters[datacenter]
    run.observe(run.observed.with_datacenter(datacenter, replace(status, changes=changes)))


def create_scope(run: Run, datacenter: str) -> Scope:
    """Returns the fields of the view, together with the run's connections, and with a state that may be changed."""
    return Scope(
        **vars(create_scope_view(run.facts, datacenter)),
        save_state=run.save_state,
        notes=run.result.notes,
        api=run.connections.apis[datacenter],
        apis=run.connections.apis,
        connect=run.connections.api_of,
        wait_until=run.connections.wait_until,
        clock=run.connections.clock,
    )


def create_scope_view(facts: Facts, datacenter: str) -> ScopeView:
    hosts = [host for host in facts.selection.hosts if host.datacenter == datacenter]
    reports = facts.observed.reports
    return ScopeView(
        bundle=facts.bundle,
        datacenter=datacenter,
        state=facts.state[datacenter],
        states=facts.state,
        secrets=facts.secrets[datacenter],
        hosts=hosts,
        empty_hosts=[host for host in hosts if host.key in reports and not reports[host.key].has_data],
        is_limited=facts.selection.is_limited,
        has_token=accepts_token(facts.observed, datacenter),
        is_restoring=facts.is_restoring,
        has_lost_data=has_lost_data(facts, datacenter),
        released=facts.options.release,
        changes_servers=changes_servers(facts),
    )


def has_lost_data(facts: Facts, datacenter: str) -> bool:
    """Whether the operator has confirmed that the datacenter has older data, or none at all."""
    return facts.is_restoring(datacenter) or (facts.accepts_loss(datacenter) and has_lost_all_data(facts, datacenter))


def changes_servers(facts: Facts) -> bool:
    """Whether the run has changed a server, or is going to start or restart one."""
    servers = [host for name in facts.selection.datacenters for host in facts.contract.servers_in(name)]
    return any(host.key in facts.progress.applied or not stays_up(facts, host) for host in servers)
