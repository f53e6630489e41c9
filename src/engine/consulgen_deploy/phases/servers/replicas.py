"""Finds and repairs servers whose own copy of Consul's data lacks something.

Some versions of Consul can skip entries of their Raft log when a server starts. Another restart replays the log, and
repairs that. But the server's next snapshot makes the gap permanent, so these steps come before any snapshot or backup.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ...consul.members import is_alive
from ...consul.raft import find_peer, read_has_applied, read_peers, write_probe
from ...consul.replicas import Replica, find_gaps, read_log_progress, read_replica
from ...model.bundle import Bundle
from ...model.contract import Host, name_hosts
from ...model.errors import ApiError, DeployError, Problem, TimedOut, list_names
from ...model.options import Options
from ...objects.entries import REPLICATED_KINDS, knows_kind
from ...policy.differences import describe_missing_data
from ...policy.facts import Facts
from ...policy.host_actions import is_leader
from ...policy.tokens import skips_acl_objects
from ...run.connections import Connections
from ...run.run import Run
from ..hosts.installing import run_without_files
from ..step import Step
from .stopping import prepare_stop

ENTRY_KINDS = (*REPLICATED_KINDS, "exported-services")
ROUNDS = 3  # A write in progress looks like a gap. So only a gap that this many more comparisons find is real.
RESTARTS = 3  # A server gets this many restarts, because each restart can skip entries again.
CATCH_UP_SECONDS = 15  # A server that the run hasn't restarted gets this long to apply its log.


def observe_replicas(run: Run) -> None:
    for datacenter in run.observed.datacenters:
        if run.facts.is_restoring(datacenter) or skips_acl_objects(run.facts, datacenter):
            continue
        try:
            observe_missing_data(
                run, datacenter, read_missing_data(run.connections, datacenter, seconds=CATCH_UP_SECONDS)
            )
        except TimedOut as error:  # The comparison only waits once it has seen a difference.
            raise DeployError(f"The data of the servers of {datacenter} differs. {error}") from error
        except ApiError as error:
            run.result.notes.append(f"The data of the servers of {datacenter} wasn't compared: {error}")


def observe_missing_data(run: Run, datacenter: str, missing: Mapping[Host, Sequence[str]]) -> None:
    elsewhere = {host: names for host, names in run.observed.missing_data.items() if host.datacenter != datacenter}
    run.observe(replace(run.observed, missing_data={**elsewhere, **missing}))


def read_missing_data(
    connections: Connections, datacenter: str, restarted: Sequence[Host] = (), seconds: float = 0
) -> dict[Host, list[str]]:
    """Returns the names of what each server lacks, for the servers that replicate. Raises ApiError or TimedOut.

    restarted: the servers that must answer. seconds: how long a server may take to catch up.
    """
    others = [server for server in list_comparable_servers(connections.facts, datacenter) if server not in restarted]
    replicas = {**read_replicas(connections, restarted, are_required=True), **read_replicas(connections, others)}
    servers = list(replicas)
    gaps = find_gaps(replicas) if len(servers) > 1 else set()
    for _ in range(ROUNDS):
        if not gaps:
            break
        await_replay(connections, servers, seconds)
        connections.clock.sleep(0.5)
        gaps &= find_gaps(read_replicas(connections, servers, are_required=True))
    missing = {server: sorted(gap.name for other, gap in gaps if other is server) for server in servers}
    return {server: names for server, names in missing.items() if names}


def list_comparable_servers(facts: Facts, datacenter: str) -> list[Host]:
    """Returns the reachable servers that know a leader, or that this run has started."""
    servers = facts.list_reachable_servers(datacenter)
    return [
        server for server in servers if server.key in facts.progress.applied or facts.observed.agents[server.key].leader
    ]


def read_replicas(connections: Connections, servers: Sequence[Host], are_required: bool = False) -> dict[Host, Replica]:
    """Returns the data of the servers that answer. Raises ApiError for one that is required.

    If a server that isn't required has stopped since the run's start, the checks of the quorum notice that.
    """

    def read(server: Host) -> Replica:
        # A server logs an error for each kind that it doesn't know.
        kinds = [kind for kind in ENTRY_KINDS if knows_kind(server.version, kind)]
        return read_replica(connections.api_of(server), kinds)

    outcomes = connections.for_each(list(servers), read)
    for outcome in outcomes.values():
        if isinstance(outcome, DeployError) and are_required:
            raise ApiError(str(outcome))
    return {server: outcome for server, outcome in outcomes.items() if isinstance(outcome, dict)}


def await_replay(connections: Connections, servers: Sequence[Host], seconds: float) -> None:
    """Waits until each server has applied all that any of them has applied by now. Raises ApiError or TimedOut."""

    def read_progress() -> list[tuple[int, int]]:
        return connections.in_parallel(lambda server: read_log_progress(connections.api_of(server)), servers)

    def read_obstacles() -> list[str]:
        behind = [server for server, (applied, pending) in zip(servers, read_progress()) if applied - pending < target]
        return [f"{server.name} hasn't applied its Raft log yet" for server in behind]

    target = max(applied for applied, _ in read_progress())
    connections.wait_until("the servers to apply their logs", read_obstacles, seconds)


def decide_replica_repairs(facts: Facts) -> Iterator[Step]:
    """Repairs the gaps that the run has seen at its start, and checks each datacenter that the run has started."""
    for datacenter in facts.observed.datacenters:
        lacking = [server for server in facts.observed.missing_data if server.datacenter == datacenter]
        if datacenter in facts.progress.repaired and not facts.is_restoring(datacenter):
            yield Step(partial(repair_replicas, datacenter=datacenter))
        elif lacking and not are_all_up(facts, datacenter):
            # A restart isn't safe while a server is missing. That server joins first, and copies the leader's data.
            yield Step(partial(require_complete_leader, lacking=lacking))
        elif lacking:
            title = f"Restart {name_hosts(lacking)} to replay the Raft log"
            yield Step(partial(repair_replicas, datacenter=datacenter), title)


def decide_final_replica_repairs(facts: Facts) -> Iterator[Step]:
    """Repairs the gaps that had to wait for a missing server, and checks each secondary that the run has started."""
    for datacenter in facts.observed.datacenters:
        is_started = datacenter in facts.progress.repaired and not facts.contract.is_primary(datacenter)
        if is_started or any(server.datacenter == datacenter for server in facts.observed.missing_data):
            yield Step(partial(repair_replicas, datacenter=datacenter))


def are_all_up(facts: Facts, datacenter: str) -> bool:
    status = facts.observed.datacenters[datacenter]
    servers = facts.contract.servers_in(datacenter)
    is_complete = len(list_comparable_servers(facts, datacenter)) == len(servers)
    return is_complete and all(
        is_alive(status.members, server.node) and find_peer(status.peers, server) for server in servers
    )


def require_complete_leader(run: Run, lacking: Sequence[Host]) -> None:
    """Raises DeployError if the leader is among the servers that lack data."""
    for server in lacking:
        if is_leader(run.observed, server):
            transfer = ["--token", "management", "--", "consul", "operator", "raft", "transfer-leader"]
            raise DeployError(
                f"{describe_missing_data(server, run.observed.missing_data[server])}. It is the leader, so a new "
                "server would copy that. Start the other servers, or run: "
                f"{run.options.format_command('exec', *transfer)}"
            )


def repair_replicas(run: Run, datacenter: str, restarted: Sequence[Host] = ()) -> None:
    """Restarts servers that lack data, one at a time, until none does. Raises DeployError if restarts don't help.

    restarted: only repair these servers, which have just restarted. Without any, it repairs all selected servers.
    """
    restart_counts = dict.fromkeys(restarted or run.facts.compared_hosts, 0)
    while True:
        must_answer = restarted or [server for server, number in restart_counts.items() if number]
        missing = run.connections.retry(
            "the servers to show their data", partial(read_missing_data, run.connections, datacenter, must_answer)
        )
        observe_missing_data(run, datacenter, missing)
        lacking = [server for server in missing if server in restart_counts]
        if not lacking:
            return

        lacking.sort(key=lambda server: is_leader(run.observed, server))  # The leader goes last.
        candidates = [server for server in lacking if restart_counts[server] < RESTARTS]
        if not candidates and len(missing) > len(run.contract.servers_in(datacenter)) / 2:
            raise DeployError(describe_split(run.options, datacenter, missing))
        if not candidates:
            raise DeployError(
                *(describe_rebuild(run.bundle, run.options, server, missing[server]) for server in lacking)
            )

        server = candidates[0]
        restart_counts[server] += 1
        run.operator.show(f"{describe_missing_data(server, missing[server])}. Restarting it.")
        restart_server(run, server)


def restart_server(run: Run, server: Host) -> None:
    api = run.connections.apis[server.datacenter]
    api.avoid(run.connections.relays[server.key])
    prepare_stop(run, [server])
    run_without_files(run.connections, server, ["restart"])
    run.progress.changed.add(server.key)
    # Until the server has heard from the leader, it forwards even stale reads, so its data would look complete.
    index = run.connections.retry("a test write", partial(write_probe, api, run.contract.name))
    obstacle = [f"{server.name} hasn't caught up with the leader"]
    run.connections.wait_until(
        "its log to be replayed", lambda: [] if read_has_applied(run.connections.api_of(server), index) else obstacle
    )
    peers = run.connections.retry("a leader", partial(read_peers, api))
    status = replace(run.observed.datacenters[server.datacenter], peers=peers)
    run.observe(run.observed.with_datacenter(server.datacenter, status))


def describe_split(options: Options, datacenter: str, missing: Mapping[Host, list[str]]) -> str:
    """Returns the message for data that most servers lack. The others may have skipped its deletion."""
    names = sorted({name for lacked in missing.values() for name in lacked})
    return (
        f"{name_hosts(missing)} lack data that another server of {datacenter} has: {list_names(names, 3)}. Restarts "
        "don't change that. Either they have lost it, or the other server has missed its deletion. Write these objects "
        f"again or delete them, as you want them to be. Then run: {options.format_command('apply')}"
    )


def describe_rebuild(bundle: Bundle, options: Options, server: Host, names: Sequence[str]) -> Problem:
    data_dir = bundle.settings_of(server).data_dir
    text = (
        f"{describe_missing_data(server, names)}, also after {RESTARTS} restarts. To rebuild it from the leader, stop "
        f"Consul there, move {data_dir} away, and run `{options.format_command('apply')}`. Rebuild one server at a "
        "time."
    )
    return Problem(text, subject=server.key)
