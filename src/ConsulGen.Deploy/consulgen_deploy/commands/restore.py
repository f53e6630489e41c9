"""The command `restore` chooses a snapshot, and asks. Then it is a deployment with the steps of phases/restore.py."""

from dataclasses import replace

from ..model.contract import SERVER
from ..model.errors import DeployError
from ..model.state import HostRecord
from ..output.preview import confirm_loss, describe_for_planner
from ..phases.apps import check_restore
from ..phases.contacts import ignore_lost_servers
from ..phases.records import record_host
from ..phases.restore import INVENTORY_WINS
from ..phases.step import Phase
from ..policy.federation import describe_losses
from ..policy.host_actions import list_addresses
from ..policy.leaderless import has_lost_all_data, is_new_datacenter, list_lost
from ..policy.lost import can_reset, describe_missing_fences, list_lost_servers
from ..policy.observations import Snapshot
from ..run.deployment import Deployment
from .backups import check_snapshot, choose_snapshot


def select_snapshot(deployment: Deployment) -> None:
    if deployment.is_limited:
        raise DeployError(f"{deployment.contract.name} can't be restored with --limit.")
    snapshot = choose_snapshot(deployment)
    deployment.snapshot = replace(snapshot, origin=check_snapshot(deployment, snapshot))
    mark_empty_servers_lost(deployment, deployment.snapshot.datacenter)


def mark_empty_servers_lost(deployment: Deployment, datacenter: str) -> None:
    """Marks the servers as lost if all have lost their data. Some can run, with the data of a new and empty cluster."""
    if has_lost_all_data(deployment, datacenter):
        for host in list_lost(deployment, datacenter):
            deployment.state.mark_as_lost(record_host(deployment, host))
        ignore_lost_servers(deployment, datacenter)


def mark_old_servers_lost(deployment: Deployment, datacenter: str, unrecorded: list[HostRecord]) -> None:
    """Marks the old servers as lost, before a datacenter starts empty.

    Raises DeployError if one of them could come back without a fence.
    """
    recorded = [record for record in deployment.old_hosts if record.datacenter == datacenter and record.node_id]
    for record in recorded + unrecorded:
        deployment.state.mark_as_lost(record)
    lost = [record for record in list_lost_servers(deployment) if not can_reset(deployment, record)]
    obstacle = describe_missing_fences(deployment, lost)
    if obstacle:
        raise DeployError(obstacle)


def confirm(deployment: Deployment, phases: list[Phase]) -> bool:
    assert deployment.snapshot
    datacenter = deployment.snapshot.datacenter
    lines = [f"This replaces all data of {datacenter} with {deployment.snapshot}. Newer writes are lost."]
    lines += check_restore(deployment, datacenter)
    if is_new_datacenter(deployment, datacenter):
        deployment.state[datacenter].unfinished = "restore"
        mark_old_servers_lost(deployment, datacenter, list_unrecorded_servers(deployment, deployment.snapshot))
        lines.append("The servers start empty. Hosts with systemd are fenced off from the old ones.")
    lines.append(INVENTORY_WINS)
    if deployment.bundle.read_json(f"cluster/{datacenter}/peerings.json"):
        lines.append("A peering whose imports are wrong afterwards is replaced. Its imports are missing for seconds.")
    lines += [f"{text}." for text in describe_losses(deployment, datacenter)]
    primary = deployment.contract.primary_of(datacenter)
    if primary in deployment.omitted:
        lines.append(f"Afterwards, {datacenter} can't sign mesh certificates until it reaches {primary}.")
    return confirm_loss(deployment, lines, phases, **describe_for_planner(deployment))


def list_unrecorded_servers(deployment: Deployment, snapshot: Snapshot) -> list[HostRecord]:
    """Returns the servers that only the snapshot names.

    If all disks are gone, so is the deployment state. Then only the snapshot knows them.
    """
    datacenter = snapshot.datacenter
    known = {"", *list_addresses(deployment.contract.all_hosts), *list_addresses(deployment.old_hosts)}
    addresses = [one for one in (snapshot.origin.servers if snapshot.origin else "").split(",") if one not in known]
    return [HostRecord(datacenter, address, "restored", SERVER, "", address) for address in addresses]
