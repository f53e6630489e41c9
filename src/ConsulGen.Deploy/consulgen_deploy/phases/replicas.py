"""Compares the servers' own data, and restarts a server that lacks some, so that it replays its Raft log.

That works only until the server takes its next snapshot. So these steps come before any snapshot and backup.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from ..consul.members import is_alive
from ..consul.raft import find_peer, has_applied, read_peers, write_probe
from ..consul.replicas import Replica, find_gaps, read_log_progress, read_replica
from ..model.contract import Host, name_hosts
from ..model.errors import ApiError, DeployError, Problem, TimedOut, list_names
from ..objects.entries import REPLICATED_KINDS
from ..policy.differences import describe_gaps
from ..policy.host_actions import is_leader, skips_acl_objects
from ..run.deployment import Deployment
from .installing import run_without_files
from .step import Step
from .stopping import prepare_stop

ENTRY_KINDS = (*REPLICATED_KINDS, "exported-services")
ROUNDS = 3  # A write that is on its way looks like a gap, but not like the same one each time.
RESTARTS = 3  # Each one can skip entries again.
CATCH_UP_SECONDS = 15  # for a server that this run hasn't restarted


def survey_replicas(deployment: Deployment) -> None:
    for datacenter in deployment.statuses:
        if not deployment.is_restoring(datacenter) and not skips_acl_objects(deployment, datacenter):
            try:
                deployment.missing_data.update(compare_servers(deployment, datacenter, seconds=CATCH_UP_SECONDS))
            except TimedOut as error:  # It waits only after it has seen a difference.
                raise DeployError(f"The data of the servers of {datacenter} differs. {error}") from error
            except ApiError as error:
                deployment.result.notes.append(f"The data of the servers of {datacenter} wasn't compared: {error}")


def compare_servers(
    deployment: Deployment, datacenter: str, restarted: Sequence[Host] = (), seconds: float = 0
) -> dict[Host, list[str]]:
    """Returns the names of what each server lacks, for the servers that replicate. Raises ApiError or TimedOut.

    restarted: the servers that must answer. seconds: how long a server may take to catch up.
    """
    others = [server for server in list_comparable(deployment, datacenter) if server not in restarted]
    replicas = {**read_replicas(deployment, restarted, are_required=True), **read_replicas(deployment, others)}
    servers = list(replicas)
    gaps = find_gaps(replicas) if len(servers) > 1 else set()
    for _ in range(ROUNDS):
        if not gaps:
            break
        await_replay(deployment, servers, seconds)
        deployment.clock.sleep(0.5)
        gaps &= find_gaps(read_replicas(deployment, servers, are_required=True))
    missing = {server: sorted(gap.name for other, gap in gaps if other is server) for server in servers}
    return {server: names for server, names in missing.items() if names}


def list_comparable(deployment: Deployment, datacenter: str) -> list[Host]:
    """Returns the reachable servers that know a leader, or that this run has started."""
    servers = deployment.list_reachable_servers(datacenter)
    return [one for one in servers if one.key in deployment.progress.applied or deployment.agents[one.key].leader]


def read_replicas(deployment: Deployment, servers: Sequence[Host], are_required: bool = False) -> dict[Host, Replica]:
    """Returns the data of the servers that answer. Raises ApiError for one that is required.

    The other gates deal with a server that has stopped since the survey.
    """
    outcomes = deployment.for_each(list(servers), lambda server: read_replica(deployment.api_of(server), ENTRY_KINDS))
    for outcome in outcomes.values():
        if isinstance(outcome, DeployError) and are_required:
            raise ApiError(str(outcome))
    return {server: outcome for server, outcome in outcomes.items() if isinstance(outcome, dict)}


def await_replay(deployment: Deployment, servers: list[Host], seconds: float) -> None:
    """Waits until each server has applied all that any of them has applied by now. Raises ApiError or TimedOut."""

    def ask_all() -> list[tuple[int, int]]:
        return deployment.in_parallel(lambda server: read_log_progress(deployment.api_of(server)), servers)

    def find_obstacles() -> list[str]:
        behind = [server for server, (applied, pending) in zip(servers, ask_all()) if applied - pending < target]
        return [f"{server.name} hasn't applied its Raft log yet" for server in behind]

    target = max(applied for applied, _ in ask_all())
    deployment.wait_until("the servers to apply their logs", find_obstacles, seconds)


def decide_repairs(deployment: Deployment) -> Iterator[Step]:
    """Yields the steps for what the survey has found, and for a datacenter that the run has started."""
    for datacenter in deployment.statuses:
        lacking = [server for server in deployment.missing_data if server.datacenter == datacenter]
        if datacenter in deployment.progress.repaired and not deployment.is_restoring(datacenter):
            yield Step(partial(repair_replicas, deployment, datacenter))
        elif lacking and not are_all_up(deployment, datacenter):  # First, a server must join with the leader's data.
            yield Step(partial(require_complete_leader, deployment, lacking))
        elif lacking:
            title = f"Restart {name_hosts(lacking)} to replay the Raft log"
            yield Step(partial(repair_replicas, deployment, datacenter), title)


def decide_final_repairs(deployment: Deployment) -> Iterator[Step]:
    """Yields the steps for the repairs that had to wait for another server, and for the secondary datacenters that the
    run has started.
    """
    for datacenter in deployment.statuses:
        is_started = datacenter in deployment.progress.repaired and not deployment.contract.is_primary(datacenter)
        if is_started or any(server.datacenter == datacenter for server in deployment.missing_data):
            yield Step(partial(repair_replicas, deployment, datacenter))


def are_all_up(deployment: Deployment, datacenter: str) -> bool:
    status, servers = deployment.statuses[datacenter], deployment.contract.servers_in(datacenter)
    is_complete = len(list_comparable(deployment, datacenter)) == len(servers)
    return is_complete and all(is_alive(status.members, one.node) and find_peer(status.peers, one) for one in servers)


def require_complete_leader(deployment: Deployment, lacking: list[Host]) -> None:
    for server in lacking:
        if is_leader(deployment, server):
            transfer = ["--token", "management", "--", "consul", "operator", "raft", "transfer-leader"]
            raise DeployError(
                f"{describe_gaps(server, deployment.missing_data[server])}. It is the leader, so a new server would "
                f"copy that. Start the other servers, or run: {deployment.options.spell_command('exec', *transfer)}"
            )


def repair_replicas(deployment: Deployment, datacenter: str, restarted: Sequence[Host] = ()) -> None:
    """Returns once these servers, or else all selected ones, have what the other servers have. Raises DeployError."""
    restarts = dict.fromkeys(restarted or deployment.hosts, 0)
    while True:
        required = restarted or [server for server, number in restarts.items() if number]
        compare = partial(compare_servers, deployment, datacenter, required)
        missing = deployment.retry("the servers to show their data", compare)
        others = {server: names for server, names in deployment.missing_data.items() if server.datacenter != datacenter}
        deployment.missing_data = {**others, **missing}
        lacking = sorted((one for one in missing if one in restarts), key=lambda one: is_leader(deployment, one))
        curable = [server for server in lacking if restarts[server] < RESTARTS]
        if not lacking:
            return
        if not curable and len(missing) > len(deployment.contract.servers_in(datacenter)) / 2:
            raise DeployError(describe_split(deployment, datacenter, missing))
        if not curable:
            raise DeployError(*(describe_rebuild(deployment, server, missing[server]) for server in lacking))
        restarts[curable[0]] += 1
        deployment.show(f"{describe_gaps(curable[0], missing[curable[0]])}. Restarting it.")
        restart_server(deployment, curable[0])


def restart_server(deployment: Deployment, server: Host) -> None:
    api = deployment.apis[server.datacenter]
    api.avoid(deployment.relays[server.key])
    prepare_stop(deployment, [server])
    run_without_files(deployment, server, ["restart"])
    deployment.progress.changed.add(server.key)
    # Until it has heard from the leader, it forwards stale reads, and looks complete.
    index = deployment.retry("a test write", partial(write_probe, api, deployment.contract.name))
    obstacle = [f"{server.name} hasn't caught up with the leader"]
    deployment.wait_until(
        "its log to be replayed", lambda: [] if has_applied(deployment.api_of(server), index) else obstacle
    )
    deployment.statuses[server.datacenter].peers = deployment.retry("a leader", partial(read_peers, api))


def describe_split(deployment: Deployment, datacenter: str, missing: dict[Host, list[str]]) -> str:
    """Returns the message for data that most servers lack. The others may have skipped its deletion."""
    names = sorted({name for own in missing.values() for name in own})
    return (
        f"{name_hosts(missing)} lack data that another server of {datacenter} has: {list_names(names, 3)}. Restarts "
        "don't change that. Either they have lost it, or the other server has missed its deletion. Write these objects "
        f"again or delete them, as you want them to be. Then run: {deployment.options.spell_command('apply')}"
    )


def describe_rebuild(deployment: Deployment, server: Host, names: list[str]) -> Problem:
    data_dir = deployment.settings_of(server).data_dir
    text = (
        f"{describe_gaps(server, names)}, also after {RESTARTS} restarts. To rebuild it from the leader, stop Consul "
        f"there, move {data_dir} away, and run `{deployment.options.spell_command('apply')}`. "
        "Rebuild one server at a time."
    )
    return Problem(text, subject=server.key)
