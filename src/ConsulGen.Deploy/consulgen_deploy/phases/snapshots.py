"""Saves a snapshot before servers change, and copies one to a server."""

import contextlib
import os
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from ..consul.api import Api, call
from ..consul.raft import write_probe
from ..hosts.direct import DirectTransport
from ..hosts.relay import DIRECTORY, INSUFFICIENT_STORAGE, removed_after_failure
from ..model.errors import ApiError, CantWrite, DeployError, TimedOut
from ..model.options import NO_SNAPSHOT
from ..policy.differences import describe_gaps
from ..policy.host_actions import is_leader, servers_have_bundle
from ..policy.observations import Snapshot
from ..run.deployment import Deployment
from .step import Step

COPIES = f"{DIRECTORY}/snapshots"  # what runs have saved before their changes


def decide_snapshot(deployment: Deployment, datacenter: str, name: str = "") -> Step:
    """Returns the step that saves a snapshot on a server.

    The servers keep the last three snapshots of each name. It is empty for a change of the servers.
    """
    return Step(partial(save_snapshot, deployment, datacenter, name), f"Take a snapshot of {datacenter}")


def save_snapshot(deployment: Deployment, datacenter: str, name: str) -> None:
    for server, names in deployment.missing_data.items():
        if server.datacenter == datacenter and is_leader(deployment, server):
            raise DeployError(
                f"{describe_gaps(server, names)}. It is the leader, so a snapshot would make that permanent. "
                f"To repair it, run: {deployment.options.spell_command('apply')}"
            )
    take_snapshot(deployment, datacenter, lambda: save_on_server(deployment, datacenter, name))
    if not name:
        deployment.save_state()


def save_on_server(deployment: Deployment, datacenter: str, name: str) -> None:
    api = deployment.apis[datacenter]
    # With TLS, a follower sometimes loses the end of the leader's answer.
    for host in deployment.list_reachable_servers(datacenter):
        if is_leader(deployment, host) and deployment.agents[host.key].leader:
            api.prefer(deployment.relays[host.key])
    # After a server has joined or left, Raft takes no snapshot until the next write.
    write_probe(api, deployment.contract.name)
    server = api.transport.name
    state = deployment.state[datacenter]
    # The snapshot from before the first attempt can be the only way back, so retries must not replace it.
    file = name or (f"{datacenter}-retry" if state.first_snapshot else datacenter)
    [response] = api.send_with_any_token(call("GET", "snapshot", snapshot_name=file))
    if response.status == INSUFFICIENT_STORAGE:
        raise CantWrite(f"{server} can't save a snapshot: {response.body}.")
    if not response.ok:
        raise ApiError(f"{server} can't save a snapshot: {response}")
    place = "this machine" if isinstance(api.transport, DirectTransport) else server
    deployment.progress.snapshots[datacenter] = f"{response.body} on {place}"
    if not name and not state.first_snapshot:
        state.first_snapshot = deployment.progress.snapshots[datacenter]
    deployment.show(f"{datacenter}: saved a snapshot on {place} as {response.body}")


def download_snapshot(api: Api, endpoint: str, path: str) -> None:
    """Downloads a snapshot through `deploy.api`, into a new file that only its owner can read.

    Raises OSError or ApiError.
    """
    os.close(os.open(path, os.O_CREAT | os.O_EXCL, 0o600))
    with removed_after_failure(path):
        [response] = api.send(call("GET", endpoint, snapshot_name=path))
        if response.status == INSUFFICIENT_STORAGE:
            raise OSError(None, response.body)
        if not response.ok:
            raise ApiError(f"{api.transport.name} can't save a snapshot: {response}")


def take_snapshot(deployment: Deployment, datacenter: str, save: Callable[[], None]) -> None:
    """Calls `save` until it raises no ApiError. Raises DeployError if that takes too long, or the disk fails."""
    try:
        deployment.retry("a snapshot to be saved", save, seconds=1 if NO_SNAPSHOT in deployment.options.accept else 0)
    except (CantWrite, TimedOut) as error:
        go_on_without_snapshot(deployment, datacenter, str(error))


def go_on_without_snapshot(deployment: Deployment, datacenter: str, cause: str) -> None:
    """Notes that there is no snapshot. Raises DeployError unless the operator has accepted that."""
    if NO_SNAPSHOT not in deployment.options.accept:
        raise DeployError(f"{cause} To go on without a snapshot, add {deployment.options.spell_accept(NO_SNAPSHOT)}.")
    deployment.result.notes.append(f"{datacenter} was changed without a snapshot. {cause}")


def release_first_snapshot(deployment: Deployment, datacenter: str) -> None:
    """Lets later snapshots replace the one from before this change.

    The change of the servers has succeeded, so the next snapshot is the first one of another change.
    """
    if not deployment.is_limited or servers_have_bundle(deployment, datacenter):
        deployment.state[datacenter].first_snapshot = ""


@contextlib.contextmanager
def provide_on_server(deployment: Deployment, snapshot: Snapshot) -> Iterator[str]:
    """Provides its path on its server."""
    if not snapshot.is_local:
        yield snapshot.path
        return
    path = f"{COPIES}/uploaded"
    deployment.machine_of(snapshot.server).copy_snapshot(Path(snapshot.path), path)
    try:
        yield path
    finally:
        with contextlib.suppress(DeployError):
            deployment.relay_of(snapshot.server).remove_file(path)
