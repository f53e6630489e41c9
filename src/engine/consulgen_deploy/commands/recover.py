"""The command `recover`, for a datacenter that has lost its quorum.

The survivor with the newest data becomes a cluster of one, as in Consul's guide "Disaster recovery" with peers.json.
Before that, the other agents get a fence that blocks the lost servers. A later deployment adds the other servers again.
"""

import contextlib
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ..consul.api import call
from ..consul.members import force_leave
from ..consul.raft import read_leader, write_probe
from ..model.apps import list_declared
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, list_names
from ..model.options import NO_FENCE
from ..model.state import HostRecord, identify
from ..output.preview import confirm_loss
from ..phases.hosts.fences import decide_fence_update
from ..phases.hosts.installing import run_on_old_host, run_without_files
from ..phases.inspection.agents import observe_agents
from ..phases.state.records import record_host
from ..phases.step import Phase, Step
from ..policy.apps import describe_endangered_apps
from ..policy.facts import Facts
from ..policy.install_options import list_addresses
from ..policy.leaderless import describe_restore_options, has_lost_all_data
from ..policy.lost import can_fence, find_host, find_inspection, is_exposed, list_lost_servers
from ..policy.observations import Recovery
from ..run.run import Run
from .survivors import (
    describe_recovery,
    describe_unstoppable,
    list_datacenters_of_lost,
    observe_has_leader,
    prepare_recovery,
    read_raft_status,
)

# The state with the highest serial number wins. A lost server can have states that the survivors never got, and these
# must not win when it comes back. So a recovery increases the serial number by this much.
SERIAL_LEAP = 1000


def decide_recovery(facts: Facts) -> Iterator[Step]:
    for recovery in facts.observed.recoveries.values():
        running = [*recovery.survivors, *recovery.discarded]
        yield Step(partial(save_stale_snapshots, servers=running), f"Back up the data of {name_hosts(running)}")
        if len(recovery.survivors) > 1:
            choose = partial(choose_survivor, recovery=recovery)
            yield Step(choose, f"Find the newest data in {recovery.datacenter}", "Stop Consul on the other survivors")
    lost = [
        record for recovery in facts.observed.recoveries.values() for record in [*recovery.lost, *recovery.lost_earlier]
    ]
    reachable = [record for record in lost if find_inspection(facts.contract, facts.observed, record)]
    title = f"Stop Consul on {name_hosts(reachable)}" if reachable else ""
    yield Step(partial(stop_lost_servers, records=lost, reachable=reachable), title)
    exposed = [host for host in facts.selection.hosts if needs_fence(facts, host)]
    # Only the servers get their fences before the election. With thousands of clients, the outage would last longer.
    yield from decide_fence_update([host for host in exposed if host.is_server])
    yield Step(record_lost_servers)
    for recovery in facts.observed.recoveries.values():
        survivor, *others = recovery.survivors  # There are several survivors only in a preview.
        name = "the newest survivor" if others else survivor.name
        yield Step(partial(make_only_server, server=survivor), f"Make {name} the leader of {recovery.datacenter}")
    yield from decide_fence_update([host for host in exposed if not host.is_server])
    yield Step(finish_recovery, "Remove the lost servers from the cluster")


def needs_fence(facts: Facts, host: Host) -> bool:
    """Whether the host must be fenced off from a lost server. In a preview, the lost servers aren't marked yet."""
    lost = list_lost_servers(facts.state)
    for recovery in facts.observed.recoveries.values():
        lost += recovery.lost
    is_installed = facts.state.find_record(host) is not None
    if not is_installed or not can_fence(facts.bundle, host) or any(record.id == identify(host) for record in lost):
        return False
    return bool(list_addresses(record for record in lost if is_exposed(facts.contract, host, record)))


def observe_survivors(run: Run) -> None:
    """Observes the servers of each datacenter that needs a recovery. Raises DeployError if none needs one."""
    if run.selection.is_limited:
        raise DeployError(f"{run.contract.name} can't be recovered with --limit.")
    for datacenter in list_datacenters_of_lost(run.facts):
        # Servers that have started without their data can have elected a leader by themselves.
        if has_lost_all_data(run.facts, datacenter) and observe_has_leader(run, datacenter):
            raise DeployError(
                f"All servers of {datacenter} have lost their data, so none can recover it. If the data is on volumes, "
                f"stop Consul, and mount them. Otherwise run {describe_restore_options(run.contract, datacenter)}."
            )
        if run.state[datacenter].unfinished == "recover" or not observe_has_leader(run, datacenter):
            recovery = prepare_recovery(run, datacenter)
            run.observe(run.observed.with_recovery(recovery))
    if not run.observed.recoveries:
        raise DeployError(
            f"{list_names(list_datacenters_of_lost(run.facts))} has a leader, so there is nothing to recover. To "
            f"replace a lost server, deploy. To bring old data back, run `consulgen restore`."
        )


def confirm_recovery(run: Run, phases: Sequence[Phase]) -> bool:
    lines = [line for recovery in run.observed.recoveries.values() for line in describe_recovery(run.options, recovery)]
    for recovery in run.observed.recoveries.values():
        if recovery.lost or recovery.lost_earlier:  # The survivor may lack writes that these servers had.
            apps = list_declared(run.options.apps, recovery.datacenter)
            lines += describe_endangered_apps(
                run.contract, run.options, recovery.datacenter, [app for app in apps if app.kind.before]
            )
    if run.options.is_check:
        run.result.lines += lines
        return False
    return confirm_loss(run, lines, phases)


def save_stale_snapshots(run: Run, servers: Sequence[Host]) -> None:
    """Saves a snapshot of each server's own data.

    After a restart without a leader, a server knows only its last local snapshot. So this is the last chance.
    """

    def save(server: Host) -> None:
        request = call("GET", "snapshot?stale", snapshot_name=format_copy_name(run.facts, server))
        [response] = run.connections.api_of(server).send(request)
        if response.ok:
            run.result.notes.append(f"A snapshot from before the recovery is {server.name}:{response.body}")
        else:
            run.result.notes.append(f"{server.name} can't save a snapshot, but keeps its Raft data: {response}")

    run.connections.for_each(servers, save)


def format_copy_name(facts: Facts, server: Host) -> str:
    return f"{server.datacenter}-before-recovery-{facts.run_id}"


def choose_survivor(run: Run, recovery: Recovery) -> None:
    """Keeps the survivor with the newest Raft log, and counts the other survivors as lost."""
    positions = {host: start_and_read_log_position(run, host) for host in recovery.survivors}
    newest, *others = sorted(recovery.survivors, key=lambda host: positions[host], reverse=True)
    lost = [*recovery.lost, *(record_host(run, host) for host in others)]
    run.observe(run.observed.with_recovery(replace(recovery, survivors=[newest], lost=lost)))
    run.operator.show(f"{newest.name}: has the newest data")


def start_and_read_log_position(run: Run, server: Host) -> tuple[int, int]:
    """Returns the term and index of the server's last Raft entry. It starts a stopped server. Raises DeployError."""
    raft = read_raft_status(run.connections, server)
    if raft is None:
        with contextlib.suppress(DeployError):
            run_without_files(run.connections, server, ["start"])
            raft = read_raft_status(run.connections, server)
    if raft is None:
        raise DeployError(
            f"{server.name} doesn't report its last Raft index. Repair it, or add it to the lost servers."
        )
    return raft.position


def stop_lost_servers(run: Run, records: Sequence[HostRecord], reachable: Sequence[HostRecord]) -> None:
    """Marks the servers as lost, and stops the reachable ones.

    Their data stays where it is, in case the survivor fails.
    """
    for record in records:
        run.state.mark_as_lost(record)
    for record in reachable:
        if not stop_lost_server(run, record) and NO_FENCE not in run.options.accept:
            raise DeployError(describe_unstoppable(run.options, [record.name]))


def record_lost_servers(run: Run) -> None:
    """Saves which servers are lost.

    Before this step, a deployment could still undo everything. After it, no run trusts these servers, and `recover`
    must finish.
    """
    # A lost server can be the survivor of an earlier recovery, which has also increased its serial number. Starting
    # from the current time makes the later recovery win.
    milliseconds = int(run.connections.clock.read_unix_time() * 1000)
    for recovery in run.observed.recoveries.values():
        state = run.state[recovery.datacenter]
        state.unfinished = "recover"
        state.serial = max(state.serial, milliseconds) + SERIAL_LEAP
    run.save_state()


def make_only_server(run: Run, server: Host) -> None:
    """Restarts the server with a peers.json that lists only itself, and waits until it accepts a write."""
    relay = run.connections.relay_of(server)
    api = run.connections.api_of(server)
    raft = read_raft_status(run.connections, server)
    # An earlier run can have got this far, and its election can still be going on.
    if read_leader(api) != server.raft and (raft is None or raft.voters != {server.raft}):
        node_id = run.observed.inspections[server.key].node_id or record_host(run, server).node_id
        if not run_without_files(run.connections, server, ["stop"]).is_installed:
            raise DeployError(f"{server.name} wasn't stopped, because its machine has another agent's files.")
        copy = relay.copy_data(format_copy_name(run.facts, server))
        run.result.notes.append(f"The Raft data from before the recovery is in {server.name}:{copy}")
        relay.write_peers(node_id, server.raft)
        run_without_files(run.connections, server, ["start"])
        run.progress.changed.add(server.key)

    def write() -> None:
        observe_agents(run, server.datacenter)  # This finds a management token that the survivor's data has.
        write_probe(api, run.contract.name)

    run.connections.retry(f"{server.datacenter} to accept a write", write)


def finish_recovery(run: Run) -> None:
    for recovery in run.observed.recoveries.values():
        datacenter = recovery.datacenter
        survivor = recovery.survivors[0]
        state = run.state[datacenter]
        others = [record for record in state.hosts.values() if record.is_server and record.key != survivor.key]
        run.connections.retry(  # The next deployment removes the servers that gossip hasn't marked as failed yet.
            f"{datacenter} to answer", partial(force_leave, run.connections.api_of(survivor), datacenter, others)
        )
        state.unfinished = ""
    run.save_state()
    names = list_names(recovery.datacenter for recovery in run.observed.recoveries.values())
    run.result.summary = (
        f"{names} accepts writes again, but has only one server. To add the others, run `consulgen apply`."
    )


def stop_lost_server(run: Run, record: HostRecord) -> bool:
    """Stops the server, and returns whether it is certainly harmless now.

    install.sh can't stop an agent that it didn't install. Such a server is only harmless without data.
    """
    host = find_host(run.contract, record)
    if host:
        is_stopped = run_without_files(run.connections, host, ["stop"]).is_installed
    else:
        is_stopped = run_on_old_host(run.connections, record, ["stop"]) is not None
    inspection = find_inspection(run.contract, run.observed, record)
    return is_stopped or (inspection is not None and not inspection.has_data)
