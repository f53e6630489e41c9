"""The command `restore` over SSH.

It chooses a snapshot, and asks the operator. The rest is a deployment with extra steps.
"""

from collections.abc import Sequence
from dataclasses import replace

from ..model.contract import SERVER
from ..model.errors import DeployError
from ..model.state import HostRecord
from ..output.preview import confirm_loss, describe_for_planner
from ..phases.data.restore import INVENTORY_WINS
from ..phases.inspection.apps import require_stopped_apps
from ..phases.inspection.connect import ignore_lost_servers
from ..phases.state.records import record_host
from ..phases.step import Phase
from ..policy.facts import Facts
from ..policy.install_options import list_addresses
from ..policy.leaderless import has_lost_all_data, is_new_datacenter, list_emptied_servers
from ..policy.lost import can_reset, describe_missing_fences, list_lost_servers
from ..policy.observations import Snapshot
from ..policy.secondaries import describe_losses
from ..run.run import Run
from .backups import check_snapshot, choose_snapshot


def prepare_restore(run: Run) -> None:
    if run.selection.is_limited:
        raise DeployError(f"{run.contract.name} can't be restored with --limit.")
    snapshot = choose_snapshot(run.connections)
    origin = check_snapshot(run.connections, snapshot)
    run.observe(replace(run.observed, snapshot=replace(snapshot, origin=origin)))
    mark_empty_servers_lost(run, snapshot.datacenter)


def mark_empty_servers_lost(run: Run, datacenter: str) -> None:
    """Marks the servers as lost if all have lost their data. Some can run, with the data of a new and empty cluster."""
    if has_lost_all_data(run.facts, datacenter):
        for host in list_emptied_servers(run.facts, datacenter):
            run.state.mark_as_lost(record_host(run, host))
        ignore_lost_servers(run, datacenter)


def mark_old_servers_lost(run: Run) -> None:
    """If the restored datacenter starts empty, marks its old servers as lost, so that the hosts block them.

    Raises DeployError if one of these servers could come back without a fence.
    """
    snapshot = run.observed.snapshot
    assert snapshot
    if not is_new_datacenter(run.facts, snapshot.datacenter):
        return
    run.state[snapshot.datacenter].unfinished = "restore"
    recorded = [record for record in run.facts.old_hosts if record.datacenter == snapshot.datacenter and record.node_id]
    for record in recorded + list_unrecorded_servers(run.facts, snapshot):
        run.state.mark_as_lost(record)
    unreachable = [record for record in list_lost_servers(run.state) if not can_reset(run.facts, record)]
    obstacle = describe_missing_fences(run.facts, unreachable)
    if obstacle:
        raise DeployError(obstacle)


def confirm_restore(run: Run, phases: Sequence[Phase]) -> bool:
    """Shows what the restore loses. Returns whether the run may go on."""
    assert run.observed.snapshot
    datacenter = run.observed.snapshot.datacenter
    lines = [f"This replaces all data of {datacenter} with {run.observed.snapshot}. Newer writes are lost."]
    lines += require_stopped_apps(run.connections, datacenter).warnings
    if is_new_datacenter(run.facts, datacenter):
        lines.append("The servers start empty. Hosts with systemd are fenced off from the old ones.")
    lines.append(INVENTORY_WINS)
    if run.bundle.read_json(f"cluster/{datacenter}/peerings.json"):
        lines.append("A peering whose imports are wrong afterwards is replaced. Its imports are missing for seconds.")
    lines += [f"{text}." for text in describe_losses(run.facts, datacenter)]
    primary = run.contract.primary_of(datacenter)
    if primary in run.selection.omitted_datacenters:
        lines.append(f"Afterwards, {datacenter} can't sign mesh certificates until it reaches {primary}.")
    return confirm_loss(run, lines, phases, **describe_for_planner(run.facts))


def list_unrecorded_servers(facts: Facts, snapshot: Snapshot) -> list[HostRecord]:
    """Returns the servers that only the snapshot names.

    If all disks are gone, so is the deployment state. Then only the snapshot knows them.
    """
    datacenter = snapshot.datacenter
    known = {"", *list_addresses(facts.contract.all_hosts), *list_addresses(facts.old_hosts)}
    addresses = [
        address for address in (snapshot.origin.servers if snapshot.origin else "").split(",") if address not in known
    ]
    return [
        HostRecord(datacenter, name=address, identity="restored", role=SERVER, node="", address=address)
        for address in addresses
    ]
