"""Protects a secondary datacenter's data before it replicates from a primary that is empty, restored, or new to it.

A secondary deletes the policies, roles, global tokens and configuration entries that its primary lacks, as soon as the
primary accepts its replication token. So a run first saves a snapshot of it. Until then, the state lists it in
`unsaved_secondaries`. Afterwards, its servers restart, because only a new leader replicates the changed objects and the
mesh CA.
"""

import contextlib
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ...consul.api import Login
from ...model.contract import Cluster, name_hosts
from ...model.errors import ApiError
from ...policy.facts import Facts
from ...policy.federation import describe_federation, reports_leader
from ...policy.secondaries import find_old_primary, list_unsaved_secondaries
from ...policy.tokens import accepts_token
from ...run.connections import Connections
from ...run.run import Run
from ..inspection.agents import read_accepted_older_token
from ..inspection.datacenters import observe_keyring
from ..inspection.federation import observe_settled_federation, read_foreign_objects, read_missing_tokens
from ..servers.snapshots import save_snapshot
from ..state.records import record_required_restart
from ..step import Step


def observe_secondaries(run: Run) -> None:
    """Observes and reports each federation, and records which secondaries need a snapshot and what they would lose."""
    for cluster in run.contract.clusters:
        observe_settled_federation(run, cluster)
        if cluster.secondaries and run.observed.is_available(cluster.primary_datacenter):
            # A keyring request goes to all datacenters. Read it again, now that the run knows which of them answer.
            observe_keyring(run, cluster.primary_datacenter)
        carry_over_confirmations(run, cluster)
        record_unsaved_secondaries(run, cluster)
        for name in cluster.secondaries:
            if name in run.observed.federation and run.observed.is_available(name):
                observe_secondary(run, name, cluster.primary_datacenter)

        has_preview = run.options.launcher or run.options.is_check
        if not has_preview:
            for text in describe_federation(run.contract, run.observed, cluster):
                run.operator.show(f"{text}.")


def carry_over_confirmations(run: Run, cluster: Cluster) -> None:
    """Counts the losses that the operator of an interrupted run has confirmed as confirmed for this run too."""
    state = run.state[cluster.primary_datacenter]
    # An earlier run has recorded these secondaries, so its operator has confirmed their losses. That doesn't hold in a
    # promotion, because a secondary can have replicated more from the old primary since then.
    if not find_old_primary(run.facts, cluster.primary_datacenter):
        run.confirmed = replace(run.confirmed, secondaries={*run.confirmed.secondaries, *state.unsaved_secondaries})


def record_unsaved_secondaries(run: Run, cluster: Cluster) -> None:
    run.state[cluster.primary_datacenter].unsaved_secondaries = list_unsaved_secondaries(run.facts, cluster)


def observe_secondary(run: Run, name: str, primary: str) -> None:
    """Adds to the secondary's status which objects it would lose, and which tokens it lacks."""
    status = run.observed.federation[name]
    if name in run.state[primary].unsaved_secondaries:
        endangered = run.connections.retry(
            f"{name} to answer", lambda: read_endangered_objects(run.connections, name, primary)
        )
        status = replace(status, foreign_objects=endangered)
    # A run without the primary can't create tokens, so the secondary must have them already.
    if primary in run.selection.omitted_datacenters and accepts_token(run.observed, name):
        missing = run.connections.retry(f"{name} to answer", lambda: read_missing_tokens(run.connections, name))
        status = replace(status, missing_tokens=missing)
    run.observe(replace(run.observed, federation={**run.observed.federation, name: status}))


def decide_secondary_snapshots(facts: Facts) -> Iterator[Step]:
    for cluster in facts.contract.clusters:
        for name in list(facts.state[cluster.primary_datacenter].unsaved_secondaries):
            if reports_leader(facts.observed, name):
                save = partial(save_secondary, name=name)
                yield Step(save, f"Take a snapshot of {name}", describe_restarts(facts, name))


def describe_restarts(facts: Facts, secondary: str) -> str:
    """Returns the preview's line about the restarts that follow the snapshot. Empty without managed servers."""
    names = name_hosts(facts.contract.servers_in(secondary))
    primary = facts.contract.primary_of(secondary)
    if not names:
        return ""
    if facts.observed.is_available(primary) and not facts.is_restoring(primary):
        return f"Restart {names}"
    return f"Restart {names} later, when {primary} is ready"


def save_secondary(run: Run, name: str) -> None:
    """Saves a snapshot of the secondary, and marks its servers for a restart. From then on, it may copy its primary."""
    api = run.connections.apis[name]
    # The secondary has a leader. If the run still can't read it, it has missed a rotation of the management token.
    if not run.observed.is_available(name):
        with contextlib.suppress(ApiError):  # The snapshot then fails, which the operator can accept.
            api.login = Login(read_accepted_older_token(run.connections, name, api))
    save_snapshot(run, name, f"{name}-before-replication-{run.run_id}")
    api.login = run.logins[name]
    for server in run.contract.servers_in(name):
        record_required_restart(run, server)
    primary = run.contract.primary_of(name)
    run.state[primary].unsaved_secondaries.remove(name)
    run.save_state()
    if name in run.progress.snapshots:
        run.result.notes.append(
            f"A snapshot of {name} from before it replicated from {primary} is in "
            f"{run.progress.snapshots[name]}. It includes the old service mesh CA."
        )


def read_endangered_objects(connections: Connections, secondary: str, primary: str) -> list[str]:
    """Returns the foreign objects that the secondary would lose, or get with other content, as KIND:NAME.

    Raises ApiError.
    """
    facts = connections.facts
    restores_primary = facts.observed.snapshot is not None and facts.is_restoring(primary)
    primary_keeps_data = facts.observed.is_available(primary) and not restores_primary
    kept = read_foreign_objects(connections, primary) if primary_keeps_data else {}
    return [name for name, content in read_foreign_objects(connections, secondary).items() if kept.get(name) != content]
