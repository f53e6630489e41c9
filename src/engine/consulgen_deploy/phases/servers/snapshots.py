"""Saves a snapshot of a datacenter before a risky change, and copies a snapshot to a server for a restore."""

import contextlib
import os
import shutil
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from ...consul.api import Api, call
from ...consul.raft import write_probe
from ...hosts.direct import DirectTransport
from ...hosts.relay_files import DIRECTORY
from ...hosts.relay_http import INSUFFICIENT_STORAGE
from ...model.errors import ApiError, CantWrite, DeployError, TimedOut
from ...model.options import NO_SNAPSHOT
from ...policy.differences import describe_missing_data
from ...policy.host_actions import is_leader, servers_have_bundle
from ...policy.observations import Snapshot
from ...run.run import Run
from ..step import Step

COPIES = f"{DIRECTORY}/snapshots"  # the directory on each server for the snapshots that runs save


def decide_snapshot(datacenter: str, name: str = "") -> Step:
    """Returns the step that saves a snapshot on a server. The servers keep the last three snapshots of each name.

    Without a name, it is the snapshot before a change of the servers. The state remembers that one until the change has
    succeeded.
    """
    return Step(partial(save_snapshot, datacenter=datacenter, name=name), f"Take a snapshot of {datacenter}")


def save_snapshot(run: Run, datacenter: str, name: str) -> None:
    """Saves the snapshot that `decide_snapshot` describes. Raises DeployError, also if the leader lacks data."""
    for server, names in run.observed.missing_data.items():
        if server.datacenter == datacenter and is_leader(run.observed, server):
            raise DeployError(
                f"{describe_missing_data(server, names)}. It is the leader, so a snapshot would make that permanent. "
                f"To repair it, run: {run.options.format_command('apply')}"
            )
    retry_snapshot(run, datacenter, lambda: save_on_server(run, datacenter, name))
    if not name:
        run.save_state()


def save_on_server(run: Run, datacenter: str, name: str) -> None:
    """Tries once to save the snapshot, and notes where it is. Raises ApiError, or CantWrite for a full disk."""
    api = run.connections.apis[datacenter]
    # Ask the leader itself. With TLS, a follower sometimes loses the end of the snapshot that it forwards.
    for host in run.facts.list_reachable_servers(datacenter):
        if is_leader(run.observed, host) and run.observed.agents[host.key].leader:
            api.prefer(run.connections.relays[host.key])
    # After a server has joined or left, Raft takes no snapshot until the next write.
    write_probe(api, run.contract.name)
    server = api.transport.name
    state = run.state[datacenter]
    # The snapshot from before the first attempt can be the only good one, so retries must not replace it.
    file = name or (f"{datacenter}-retry" if state.first_snapshot else datacenter)
    [response] = api.send_with_any_token(call("GET", "snapshot", snapshot_name=file))
    if response.status == INSUFFICIENT_STORAGE:
        raise CantWrite(f"{server} can't save a snapshot: {response.body}.")
    if not response.ok:
        raise ApiError(f"{server} can't save a snapshot: {response}")
    place = "this machine" if isinstance(api.transport, DirectTransport) else server
    run.progress.snapshots[datacenter] = f"{response.body} on {place}"
    if not name and not state.first_snapshot:
        state.first_snapshot = run.progress.snapshots[datacenter]
    run.operator.show(f"{datacenter}: saved a snapshot on {place} as {response.body}")


def download_snapshot(api: Api, endpoint: str, directory: str) -> str:
    """Downloads a snapshot through `deploy.api`, and returns its path. Raises OSError or ApiError.

    A snapshot has all tokens, so it gets a new directory that only its owner can open, and that Git ignores.
    """
    path = os.path.join(directory, "consul.snap")
    os.mkdir(directory, 0o700)
    try:
        Path(directory, ".gitignore").write_text("# The snapshot has all tokens and keys.\n*\n", "utf-8")
        os.close(os.open(path, os.O_CREAT | os.O_EXCL, 0o600))
        [response] = api.send(call("GET", endpoint, snapshot_name=path))
        if response.status == INSUFFICIENT_STORAGE:
            raise OSError(None, response.body)
        if not response.ok:
            raise ApiError(f"{api.transport.name} can't save a snapshot: {response}")
    except BaseException:
        shutil.rmtree(directory)
        raise
    return path


def retry_snapshot(run: Run, datacenter: str, save: Callable[[], None]) -> None:
    """Calls `save` until it raises no ApiError. Raises DeployError if that takes too long, or the disk fails."""
    try:
        run.connections.retry("a snapshot to be saved", save, seconds=1 if NO_SNAPSHOT in run.options.accept else 0)
    except (CantWrite, TimedOut) as error:
        go_on_without_snapshot(run, datacenter, str(error))


def go_on_without_snapshot(run: Run, datacenter: str, cause: str) -> None:
    """Notes that there is no snapshot. Raises DeployError unless the operator has accepted that."""
    if NO_SNAPSHOT not in run.options.accept:
        raise DeployError(f"{cause} To go on without a snapshot, add {run.options.format_accept(NO_SNAPSHOT)}.")
    run.result.notes.append(f"{datacenter} was changed without a snapshot. {cause}")


def release_first_snapshot(run: Run, datacenter: str) -> None:
    """Lets later snapshots replace the one from before this change.

    The change of the servers has succeeded, so the next snapshot is the first one of another change.
    """
    if not run.selection.is_limited or servers_have_bundle(run.facts, datacenter):
        run.state[datacenter].first_snapshot = ""


@contextlib.contextmanager
def provide_on_server(run: Run, snapshot: Snapshot) -> Iterator[str]:
    """Yields the snapshot's path on its server. It uploads a local file first, and deletes that copy afterwards."""
    if not snapshot.is_local:
        yield snapshot.path
        return
    path = f"{COPIES}/uploaded"
    run.connections.machine_of(snapshot.server).copy_snapshot(Path(snapshot.path), path)
    try:
        yield path
    finally:
        with contextlib.suppress(DeployError):
            run.connections.relay_of(snapshot.server).remove_file(path)
