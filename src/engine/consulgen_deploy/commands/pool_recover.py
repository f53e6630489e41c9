"""The command `recover` for a pool of servers.

Without SSH, ConsulGen can't write peers.json. So it only saves a snapshot of what a surviving server still has, and
tells the operator to restore that into new servers.
"""

import os
from collections.abc import Iterator

from ..model.errors import ApiError, DeployError
from ..phases.inspection.agents import observe_agents
from ..phases.servers.snapshots import download_snapshot
from ..phases.step import Step
from ..policy.facts import Facts
from ..run.run import Run


def decide_pool_recovery(facts: Facts) -> Iterator[Step]:
    yield Step(save_stale_snapshot, "Take a snapshot of a surviving server")


def require_survivor(run: Run) -> None:
    """Raises DeployError unless `deploy.api` leads to a server that answers, and that knows no leader."""
    datacenter = run.selection.datacenters[0]
    options = run.options
    [agent] = observe_agents(run, datacenter, waits_for_election=True)
    if agent.error:
        raise DeployError(
            f"{options.api} doesn't answer: {agent.error}. If a server is left, don't restart it: make "
            "`deploy.api` reach it, and run this command again. If all are gone, start new ones, and run "
            "`consulgen restore` with a backup."
        )
    if agent.leader:
        raise DeployError(
            f"{datacenter} has a leader, so there is nothing to recover. To bring old data back, run "
            f"`consulgen restore`."
        )
    if options.is_check:
        raise DeployError(f"{datacenter} has no leader. Without --check, this saves a snapshot of a survivor.")


def save_stale_snapshot(run: Run) -> None:
    """Saves a survivor's data below the current directory.

    It ends with an error, because the datacenter still has no leader.
    """
    datacenter = run.selection.datacenters[0]
    directory = os.path.abspath(f"{run.contract.name}-{datacenter}-stale-{run.run_id}")
    text = f"{datacenter} has no leader. If the lost servers still have their disks, start them, and no data is lost."
    try:
        path = download_snapshot(run.connections.apis[datacenter], "snapshot?stale", directory)
    except OSError as error:
        raise DeployError(f"Can't create {directory}: {error.strerror}. Use another directory.") from None
    except ApiError as error:
        raise DeployError(
            f"{text} The server that answers can't save a snapshot: {error}. If another one is left, make "
            "`deploy.api` reach that one. Otherwise copy its `data_dir`, replace all servers, and run "
            "`consulgen restore` with a backup. All writes since that backup are then lost."
        ) from None
    run.result.summary = f"saved {path}, but {datacenter} still has no leader."
    raise DeployError(
        f"{text} Otherwise replace all servers, and run `consulgen restore` with {path}. Writes that this server "
        "hadn't received are then lost. If it has restarted without a leader, your last backup may be newer. Keep "
        "the file safe, because it contains all tokens."
    )
