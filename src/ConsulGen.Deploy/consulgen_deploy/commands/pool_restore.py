"""The command `restore` for servers without SSH. It uploads a local file through the API, and a deployment follows."""

import os
from collections.abc import Iterator
from functools import partial

from ..consul.raft import write_probe
from ..model.errors import DeployError
from ..output.preview import confirm_loss, describe_for_planner
from ..phases.apps import check_restore
from ..phases.restore import INVENTORY_WINS, adopt_restored_data, list_removals, upload_snapshot
from ..phases.snapshots import download_snapshot, go_on_without_snapshot, take_snapshot
from ..phases.step import Phase, Step
from ..phases.survey import survey_again
from ..policy.pools import is_new_pool_cluster
from ..run.deployment import Deployment
from .backups import check_content


def confirm(deployment: Deployment, phases: list[Phase]) -> bool:
    lines = [
        f"This replaces all data of {deployment.datacenters[0]} with {deployment.options.snapshot}. "
        "Newer writes are lost.",
        INVENTORY_WINS,
        "Lost servers must never come back: delete their machines first.",
        *check_restore(deployment, deployment.datacenters[0]),
    ]
    return confirm_loss(deployment, lines, phases, **describe_for_planner(deployment))


def decide(deployment: Deployment) -> Iterator[Step]:
    datacenter = deployment.datacenters[0]
    if not is_new_pool_cluster(deployment, datacenter):
        yield Step(partial(save_current_data, deployment, datacenter), "Take a snapshot")
    restore = partial(restore_file, deployment, datacenter)
    yield Step(restore, f"Restore the snapshot in {datacenter}", "Reapply the inventory to the restored data")


def check_file(deployment: Deployment) -> None:
    path = deployment.options.snapshot
    if deployment.options.list or deployment.options.is_check or deployment.is_limited or not os.path.isfile(path):
        raise DeployError(
            "ConsulGen has no SSH to these servers, so it can't reach their backups, or test one there. Pass a local "
            "file, such as one that `backup.after` has copied. Don't use --list, --check or --limit."
        )
    if len(deployment.contract.datacenters) > 1:
        raise DeployError(
            "With several datacenters, `restore` needs SSH to save the secondary ones before they copy older data. "
            "Remove `deploy.hosts: external` for this run."
        )
    check_content(deployment, deployment.datacenters[0], path, path, relay=None)


def save_current_data(deployment: Deployment, datacenter: str) -> None:
    """Saves a snapshot of the data that the restore replaces.

    No server is within reach, so the copy is beside the file.
    """
    api = deployment.apis[datacenter]
    path = os.path.abspath(f"{deployment.options.snapshot}.before-restore-{deployment.lock.run_id}")

    def save() -> None:
        write_probe(api, deployment.contract.name)  # After a server has joined or left, Raft needs a write first.
        download_snapshot(api, "snapshot", path)
        deployment.result.notes.append(f"The data from before the restore is in {path}. It contains all tokens.")

    try:
        take_snapshot(deployment, datacenter, save)
    except OSError as error:
        go_on_without_snapshot(deployment, datacenter, f"Can't create {path}: {error.strerror}.")


def restore_file(deployment: Deployment, datacenter: str) -> None:
    path = deployment.options.snapshot
    left_over, state = list_removals(deployment, datacenter), {datacenter: deployment.state[datacenter].encode()}
    upload_snapshot(deployment, datacenter, deployment.apis[datacenter], path, path)

    # The lock and the deployment state are now those of the snapshot. The newer of the two states wins.
    del deployment.stores[datacenter], deployment.statuses[datacenter]
    deployment.lock.replaces_others = True
    survey_again(deployment, datacenter)
    deployment.state.merge(state, ignored=set())
    deployment.state[datacenter].unfinished = "restore"
    adopt_restored_data(deployment, datacenter, left_over)
    deployment.result.pending.append(
        "Run `install.sh restart` on the servers, one at a time, to empty their caches, and then on the clients."
        if deployment.contract.is_external
        else "Replace the servers, one at a time, to empty their caches. Also replace the clients that `consul-ready` "
        "rejects, such as those that have booted since the servers were lost."
    )
