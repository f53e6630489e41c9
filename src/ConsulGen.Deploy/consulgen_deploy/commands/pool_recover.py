"""The command `recover` for a pool of servers. It can't write peers.json, so it saves what a survivor still has."""

import os
from collections.abc import Iterator
from functools import partial

from ..model.errors import ApiError, DeployError
from ..phases.snapshots import download_snapshot
from ..phases.step import Step
from ..phases.survey import ask_agents
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    yield Step(partial(save_stale_snapshot, deployment), "Take a snapshot of a surviving server")


def find_survivor(deployment: Deployment) -> None:
    datacenter, options = deployment.datacenters[0], deployment.options
    [agent] = ask_agents(deployment, datacenter, waits_for_election=True)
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


def save_stale_snapshot(deployment: Deployment) -> None:
    """Saves a survivor's data in the current directory.

    It ends with an error, because the datacenter still has no leader.
    """
    datacenter = deployment.datacenters[0]
    path = os.path.abspath(f"{deployment.contract.name}-{datacenter}-stale-{deployment.lock.run_id}.snap")
    text = f"{datacenter} has no leader. If the lost servers still have their disks, start them, and no data is lost."
    try:
        download_snapshot(deployment.apis[datacenter], "snapshot?stale", path)
    except OSError as error:
        raise DeployError(f"Can't create {path}: {error.strerror}. Use another directory.") from None
    except ApiError as error:
        raise DeployError(
            f"{text} The server that answers can't save a snapshot: {error}. If another one is left, make "
            "`deploy.api` reach that one. Otherwise copy its `data_dir`, replace all servers, and run "
            "`consulgen restore` with a backup. All writes since that backup are then lost."
        ) from None
    deployment.result.summary = f"saved {path}, but {datacenter} still has no leader."
    raise DeployError(
        f"{text} Otherwise replace all servers, and run `consulgen restore` with {path}. Writes that this server "
        "hadn't received are then lost. If it has restarted without a leader, your last backup may be newer. Keep "
        "the file safe, because it contains all tokens."
    )
