"""The command `restore` for servers without SSH. It uploads a local file through the API, and a deployment follows."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ..consul.raft import write_probe
from ..model.errors import DeployError
from ..output.preview import confirm_loss, describe_for_planner
from ..phases.data.restore import INVENTORY_WINS, adopt_restored_data, list_removals, upload_snapshot
from ..phases.inspection.apps import require_stopped_apps
from ..phases.inspection.datacenters import observe_after_change
from ..phases.servers.snapshots import download_snapshot, go_on_without_snapshot, retry_snapshot
from ..phases.step import Phase, Step
from ..policy.facts import Facts
from ..policy.pools import is_new_pool_cluster
from ..run.run import Run
from .backups import check_content


def confirm_pool_restore(run: Run, phases: Sequence[Phase]) -> bool:
    lines = [
        f"This replaces all data of {run.selection.datacenters[0]} with {run.options.snapshot}. Newer writes are lost.",
        INVENTORY_WINS,
        "Lost servers must never come back: delete their machines first.",
        *require_stopped_apps(run.connections, run.selection.datacenters[0]).warnings,
    ]
    return confirm_loss(run, lines, phases, **describe_for_planner(run.facts))


def decide_pool_restore(facts: Facts) -> Iterator[Step]:
    datacenter = facts.selection.datacenters[0]
    if not is_new_pool_cluster(facts, datacenter):
        yield Step(partial(save_current_data, datacenter=datacenter), "Take a snapshot")
    restore = partial(restore_file, datacenter=datacenter)
    yield Step(restore, f"Restore the snapshot in {datacenter}", "Reapply the inventory to the restored data")


def check_snapshot_file(run: Run) -> None:
    """Raises DeployError unless the options name a local snapshot that fits the inventory's only datacenter."""
    path = run.options.snapshot
    if run.options.list or run.options.is_check or run.selection.is_limited or not os.path.isfile(path):
        raise DeployError(
            "ConsulGen has no SSH to these servers, so it can't reach their backups, or test one there. Pass a local "
            "file, such as one that `backup.after` has copied. Don't use --list, --check or --limit."
        )
    if len(run.contract.datacenters) > 1:
        raise DeployError(
            "With several datacenters, `restore` needs SSH to save the secondary ones before they copy older data. "
            "Remove `deploy.hosts: external` for this run."
        )
    check_content(run.connections, run.selection.datacenters[0], path, path, relay=None)


def save_current_data(run: Run, datacenter: str) -> None:
    """Saves a snapshot of the data that the restore replaces. Without SSH, it goes next to the operator's file."""
    api = run.connections.apis[datacenter]
    directory = os.path.abspath(f"{run.options.snapshot}.before-restore-{run.run_id}")

    def save() -> None:
        write_probe(api, run.contract.name)  # After a server has joined or left, Raft needs a write first.
        path = download_snapshot(api, "snapshot", directory)
        run.result.notes.append(f"The data from before the restore is in {path}. It contains all tokens.")

    try:
        retry_snapshot(run, datacenter, save)
    except OSError as error:
        go_on_without_snapshot(run, datacenter, f"Can't create {directory}: {error.strerror}.")


def restore_file(run: Run, datacenter: str) -> None:
    path = run.options.snapshot
    left_over = list_removals(run.facts, datacenter)
    state_before = {datacenter: run.state[datacenter].encode()}
    upload_snapshot(run, datacenter, run.connections.apis[datacenter], path, name=path)

    # The KV store now has the lock and the deployment state of the snapshot. So the run forgets what it has seen, and
    # locks and loads both again. The newer of the two states wins.
    del run.stores[datacenter]
    run.observe(replace(run.observed, datacenters={}))
    run.lock.replaces_others = True
    observe_after_change(run, datacenter)
    run.state.merge(state_before, ignored=set(), hosts=run.contract.hosts)
    run.state[datacenter].unfinished = "restore"
    adopt_restored_data(run, datacenter, left_over)
    run.result.pending.append(
        "Run `install.sh restart` on the servers, one at a time, to empty their caches, and then on the clients."
        if run.contract.is_external
        else "Replace the servers, one at a time, to empty their caches. Also replace the clients that `consul-ready` "
        "rejects, such as those that have booted since the servers were lost."
    )
