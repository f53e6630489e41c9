"""The command `recover`: the survivor with the newest data becomes a cluster of one. A deployment adds the others.

The steps follow Consul's "Disaster recovery" with peers.json. The fence before them isn't in its manual.
"""

import contextlib
from collections.abc import Iterator
from functools import partial

from ..consul.api import call
from ..consul.members import force_leave
from ..consul.raft import find_leader, write_probe
from ..model.apps import list_declared
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, list_names
from ..model.options import NO_FENCE
from ..model.state import HostRecord, identify
from ..output.preview import confirm_loss
from ..phases import fences
from ..phases.apps import warn_about_apps
from ..phases.installing import run_on_old_host, run_without_files
from ..phases.records import record_host
from ..phases.step import Phase, Step
from ..phases.survey import ask_agents
from ..policy.facts import Facts
from ..policy.host_actions import list_addresses
from ..policy.leaderless import has_lost_all_data, spell_restore
from ..policy.lost import can_fence, find_host, find_inspection, is_exposed, list_lost_servers
from ..policy.observations import Recovery
from ..run.deployment import Deployment
from .survivors import (
    ask_raft,
    describe_recovery,
    describe_unstoppable,
    examine_datacenter,
    has_leader,
    list_datacenters_of_lost,
)

# Lost servers can have saved states that the survivors never got. Theirs must not win when they come back.
SERIAL_LEAP = 1000


def decide(deployment: Deployment) -> Iterator[Step]:
    for recovery in deployment.recoveries:
        running = [*recovery.survivors, *recovery.discarded]
        yield Step(partial(save_stale_snapshots, deployment, running), f"Back up the data of {name_hosts(running)}")
        if len(recovery.survivors) > 1:
            choose = partial(choose_survivor, deployment, recovery)
            yield Step(choose, f"Find the newest data in {recovery.datacenter}", "Stop Consul on the other survivors")
    lost = [record for recovery in deployment.recoveries for record in [*recovery.lost, *recovery.abandoned]]
    reachable = [record for record in lost if find_inspection(deployment, record)]
    title = f"Stop Consul on {name_hosts(reachable)}" if reachable else ""
    yield Step(partial(stop_lost_servers, deployment, lost, reachable), title)
    exposed = [host for host in deployment.scope if needs_fence(deployment, host)]
    # Servers first: with thousands of clients, writes would otherwise wait for long.
    yield from fences.decide_update(deployment, [host for host in exposed if host.is_server])
    yield Step(partial(record_lost_servers, deployment))
    for recovery in deployment.recoveries:
        survivor, *others = recovery.survivors  # Only a preview has several.
        name = "the newest survivor" if others else survivor.name
        yield Step(partial(elect, deployment, survivor), f"Make {name} the leader of {recovery.datacenter}")
    yield from fences.decide_update(deployment, [host for host in exposed if not host.is_server])
    yield Step(partial(finish_recovery, deployment), "Remove the lost servers from the cluster")


def needs_fence(facts: Facts, host: Host) -> bool:
    """Whether the host must be fenced off from a lost server. In a preview, the lost servers aren't marked yet."""
    lost = list_lost_servers(facts) + [record for recovery in facts.recoveries for record in recovery.lost]
    is_installed = facts.state.find_record(host) is not None
    if not is_installed or not can_fence(facts, host) or any(record.id == identify(host) for record in lost):
        return False
    return bool(list_addresses(record for record in lost if is_exposed(facts, host, record)))


def find_survivors(deployment: Deployment) -> None:
    if deployment.is_limited:
        raise DeployError(f"{deployment.contract.name} can't be recovered with --limit.")
    for datacenter in list_datacenters_of_lost(deployment):
        # Its empty servers can have elected a leader by themselves.
        if has_lost_all_data(deployment, datacenter) and has_leader(deployment, datacenter):
            raise DeployError(
                f"All servers of {datacenter} have lost their data, so none can recover it. If the data is on volumes, "
                f"stop Consul, and mount them. Otherwise run {spell_restore(deployment, datacenter)}."
            )
        if deployment.state[datacenter].unfinished == "recover" or not has_leader(deployment, datacenter):
            deployment.recoveries.append(examine_datacenter(deployment, datacenter))
    if not deployment.recoveries:
        raise DeployError(
            f"{list_names(list_datacenters_of_lost(deployment))} has a leader, so there is nothing to recover. To "
            f"replace a lost server, deploy. To bring old data back, run `consulgen restore`."
        )


def confirm(deployment: Deployment, phases: list[Phase]) -> bool:
    lines = [line for recovery in deployment.recoveries for line in describe_recovery(deployment, recovery)]
    for recovery in deployment.recoveries:
        if recovery.lost or recovery.abandoned:  # The survivor may lack writes that they had.
            apps = list_declared(deployment.options.apps, recovery.datacenter)
            lines += warn_about_apps(deployment, recovery.datacenter, [app for app in apps if app.kind.before])
    if deployment.options.is_check:
        deployment.result.lines += lines
        return False
    return confirm_loss(deployment, lines, phases)


def save_stale_snapshots(deployment: Deployment, servers: list[Host]) -> None:
    """Saves a snapshot of each server's own data.

    After a restart without a leader, a server knows only its last local snapshot. So this is the last chance.
    """

    def save(server: Host) -> None:
        request = call("GET", "snapshot?stale", snapshot_name=name_copy(deployment, server))
        [response] = deployment.api_of(server).send(request)
        if response.ok:
            deployment.result.notes.append(f"A snapshot from before the recovery is {server.name}:{response.body}")
        else:
            deployment.result.notes.append(f"{server.name} can't save a snapshot, but keeps its Raft data: {response}")

    deployment.for_each(servers, save)


def name_copy(deployment: Deployment, server: Host) -> str:
    return f"{server.datacenter}-before-recovery-{deployment.lock.run_id}"


def choose_survivor(deployment: Deployment, recovery: Recovery) -> None:
    """Keeps the survivor with the newest data, and counts the others as lost."""
    survivors = recovery.survivors
    positions = {host: find_position(deployment, host) for host in survivors}
    survivors.sort(key=lambda host: positions[host], reverse=True)
    recovery.lost += [record_host(deployment, host) for host in survivors[1:]]
    del survivors[1:]
    deployment.show(f"{survivors[0].name}: has the newest data")


def find_position(deployment: Deployment, server: Host) -> tuple[int, int]:
    raft = ask_raft(deployment, server)
    if raft is None:
        with contextlib.suppress(DeployError):
            run_without_files(deployment, server, ["start"])
            raft = ask_raft(deployment, server)
    if raft is None:
        raise DeployError(
            f"{server.name} doesn't report its last Raft index. Repair it, or add it to the lost servers."
        )
    return raft.position


def stop_lost_servers(deployment: Deployment, records: list[HostRecord], reachable: list[HostRecord]) -> None:
    """Marks the servers as lost, and stops the reachable ones.

    Their data stays where it is, in case the survivor fails.
    """
    for record in records:
        deployment.state.mark_as_lost(record)
    for record in reachable:
        if not stop(deployment, record) and NO_FENCE not in deployment.options.accept:
            raise DeployError(describe_unstoppable(deployment.options, [record.name]))


def record_lost_servers(deployment: Deployment) -> None:
    """Saves which servers are lost.

    Until now, a deployment could undo everything. From here on, no run trusts them, and this command must finish.
    """
    # A lost server can be the survivor of an earlier recovery, and have made the same leap. The later one must win.
    milliseconds = int(deployment.clock.read_unix_time() * 1000)
    for recovery in deployment.recoveries:
        state = deployment.state[recovery.datacenter]
        state.unfinished = "recover"
        state.serial = max(state.serial, milliseconds) + SERIAL_LEAP
    deployment.save_state()


def elect(deployment: Deployment, server: Host) -> None:
    relay, api = deployment.relay_of(server), deployment.api_of(server)
    raft = ask_raft(deployment, server)
    # An earlier run can have got this far, and its election can still be going on.
    if find_leader(api) != server.raft and (raft is None or raft.voters != {server.raft}):
        node_id = deployment.inspections[server.key].node_id or record_host(deployment, server).node_id
        if not run_without_files(deployment, server, ["stop"]).is_installed:
            raise DeployError(f"{server.name} wasn't stopped, because its machine has another agent's files.")
        copy = relay.copy_data(name_copy(deployment, server))
        deployment.result.notes.append(f"The Raft data from before the recovery is in {server.name}:{copy}")
        relay.write_peers(node_id, server.raft)
        run_without_files(deployment, server, ["start"])
        deployment.progress.changed.add(server.key)

    def write() -> None:
        ask_agents(deployment, server.datacenter)  # finds the management token that works
        write_probe(api, deployment.contract.name)

    deployment.retry(f"{server.datacenter} to accept a write", write)


def finish_recovery(deployment: Deployment) -> None:
    for recovery in deployment.recoveries:
        datacenter, survivor = recovery.datacenter, recovery.survivors[0]
        state = deployment.state[datacenter]
        others = [record for record in state.hosts.values() if record.is_server and record.key != survivor.key]
        deployment.retry(  # The next deployment waits for those that gossip hasn't missed yet.
            f"{datacenter} to answer", partial(force_leave, deployment.api_of(survivor), datacenter, others)
        )
        state.unfinished = ""
    deployment.save_state()
    names = list_names(recovery.datacenter for recovery in deployment.recoveries)
    deployment.result.summary = (
        f"{names} accepts writes again, but has only one server. To add the others, run `consulgen apply`."
    )


def stop(deployment: Deployment, record: HostRecord) -> bool:
    """Whether the server is known to be stopped now. install.sh can't tell for an agent that it didn't install."""
    host = find_host(deployment, record)
    if host:
        is_stopped = run_without_files(deployment, host, ["stop"]).is_installed
    else:
        is_stopped = run_on_old_host(deployment, record, ["stop"]) is not None
    inspection = find_inspection(deployment, record)
    return is_stopped or (inspection is not None and not inspection.has_data)
