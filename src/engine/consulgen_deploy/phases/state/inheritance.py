"""Prepares the deployment state for the promotion of a secondary datacenter.

The primary's part of the state has the records of all that the datacenters share: secrets, ACL objects and
configuration entries. So the new primary inherits these records. They are saved only once the operator has confirmed
the run.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ...consul.federation import read_mesh_root
from ...model.state import DatacenterState, ObjectRecord
from ...objects import acl, entries
from ...objects.fields import fingerprint_fields
from ...policy.install_options import list_addresses
from ...policy.promotion import derive_bootstrap_token, list_promoted
from ...policy.secondaries import find_old_primary
from ...run.run import Run
from ..inspection.datacenters import observe_datacenter
from ..inspection.object_status import create_scope
from .unrecorded import record_unrecorded_objects


def inherit_from_old_primaries(run: Run) -> None:
    """Gives each datacenter that the bundle promotes the old primary's records, and observes it again with these."""
    for datacenter in list_promoted(run.facts):
        if not run.observed.is_available(datacenter):
            continue
        old_primary = find_old_primary(run.facts, datacenter)
        if token := derive_bootstrap_token(run.facts, datacenter):
            # A killed promotion can have left it in a file that --diff shows.
            run.secrets[datacenter].hide_in_messages(token)
        inherit_state(run, datacenter, old_primary)
        run.connections.retry(f"{datacenter} to answer", partial(record_missed_deletions, run, datacenter))
        record_unrecorded_objects(run, datacenter)
        report_unknown_changes(run, old_primary)
        observe_datacenter(run, datacenter)
        observe_mesh_root(run, datacenter)


def record_returned_primaries(run: Run) -> None:
    """Updates the state for a former primary datacenter that is reachable again after a promotion."""
    # The former primary is a secondary now, so it no longer has secondaries whose snapshots it must wait for.
    for cluster in run.facts.clusters:
        if find_old_primary(run.facts, cluster.primary_datacenter):
            continue
        for name in cluster.secondaries:
            if run.facts.covers(name):
                run.state[name].unsaved_secondaries = []

    # A full run makes the former primary's servers secondaries, or removes them. So those that it reaches need no
    # fence.
    if run.selection.is_limited:
        return
    reachable_old_hosts = [record for record in run.facts.old_hosts if record.id in run.observed.inspections]
    for cluster in run.facts.clusters:
        state = run.state[cluster.primary_datacenter]
        if not state.old_primary_servers:
            continue
        leaving = set(list_addresses(reachable_old_hosts))
        # An interrupted promotion keeps its fences, because a secondary can still follow the old primary. It would copy
        # the objects that the new primary lacks, and delete them later in this run.
        if find_old_primary(run.facts, cluster.primary_datacenter):
            leaving -= {address for report in run.observed.reports.values() for address in report.fenced}
        reached = {*list_addresses(run.facts.compared_hosts), *leaving}
        state.old_primary_servers = [address for address in state.old_primary_servers if address not in reached]


def inherit_state(run: Run, datacenter: str, old_primary: str) -> None:
    """Copies the records of the shared secrets and objects, and notes the addresses of the old primary's servers."""
    state = run.state[datacenter]
    members = run.observed.datacenters[datacenter].wan_members
    addresses = {member.address for name, member in members.items() if name.endswith(f".{old_primary}")}
    for name, old in run.state.datacenters.items():
        if name.lower() == old_primary:
            addresses.update(list_addresses(record for record in old.hosts.values() if record.is_server))
            state.secrets = dict(old.secrets or state.secrets)
            state.gossip_key = old.gossip_key or state.gossip_key
            inherit_objects(state, old)
    state.old_primary_servers = sorted({*state.old_primary_servers, *addresses})


def inherit_objects(state: DatacenterState, old: DatacenterState) -> None:
    """Copies the records of the replicated objects from the old primary's state."""
    prefixes = tuple(f"{kind}:" for kind in (*acl.KINDS, entries.KIND))
    for key, records in old.former_objects.items():
        if key.startswith(prefixes):
            state.former_objects[key] = list(records)
    # If this datacenter was the primary once before, it still has records of objects that runs have deleted since.
    for key in state.objects.keys() - old.objects.keys():
        if key.startswith(prefixes) and old.former_objects.get(key):
            state.retire_object(key)
    # The replicated copies can be older, and have other indexes. An empty record accepts any value and any identity.
    for key in (*old.objects, *old.intents):
        if key.startswith(prefixes):
            state.record_object(key, ObjectRecord())


def record_missed_deletions(run: Run, datacenter: str) -> None:
    """Records the entries that the old primary has deleted, and that the new one still has. Raises ApiError."""
    scope = create_scope(run, datacenter)
    # A replicated entry has another CreateIndex, so only its value shows that ConsulGen has written it.
    for item in entries.ConfigEntries().read(scope):
        former = [record.stored for record in scope.state.former_objects.get(item.key, [])]
        if item.live is not None and not scope.manages(item) and fingerprint_fields(item.live) in former:
            scope.state.record_object(item.key, ObjectRecord(item.identity, fingerprint_fields(item.live)))


def report_unknown_changes(run: Run, old_primary: str) -> None:
    """Warns if the run has reached no server of the old primary. Other servers can have an older copy of its state."""
    inspections = [
        inspection for key, inspection in run.observed.inspections.items() if key.lower().startswith(f"{old_primary}/")
    ]
    if not any(inspection.state for inspection in inspections):
        run.result.pending.append(
            f"If your last runs changed only {old_primary}, their record is lost. Remove the hosts and configuration "
            "entries that they have added, unless the inventory still has them."
        )


def observe_mesh_root(run: Run, datacenter: str) -> None:
    root = run.connections.retry(f"{datacenter} to answer", lambda: read_mesh_root(run.connections.apis[datacenter]))
    run.observe(run.observed.with_datacenter(datacenter, replace(run.observed.datacenters[datacenter], mesh_root=root)))
