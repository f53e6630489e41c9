"""The command `recover`: the survivor with the newest data becomes a cluster of one. A deployment adds the others.

The steps follow Consul's "Disaster recovery" with peers.json. The fence before them isn't in its manual.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

from ..consul.api import ANONYMOUS, call
from ..consul.members import force_leave
from ..consul.raft import write_probe
from ..contract import Host
from ..deployment import Deployment
from ..errors import DeployError, list_names
from ..lost import can_fence, is_exposed
from ..observations import Recovery
from ..rollout import run_without_files
from .fences import UpdateFences, decide_resets
from .record import record_host
from .step import Step
from .survey import ask_agents
from .survivors import ask_raft, describe_recovery, examine_datacenter, has_leader, list_datacenters_of_lost

# Lost servers can have saved states that the survivors never got. Theirs must not win when they come back.
SERIAL_LEAP = 1000


def decide_checks(run: Deployment) -> Iterator[Step]:
    yield FindSurvivors()


def decide(run: Deployment) -> Iterator[Step]:
    yield RecordLostServers()
    exposed = list_hosts_to_fence(run)
    # Servers first: with thousands of clients, writes would otherwise wait for long.
    servers, clients = ([host for host in exposed if host.is_server is is_server] for is_server in (True, False))
    if servers:
        yield UpdateFences(servers)
    for recovery in run.recoveries:
        if not has_leader(run, recovery.datacenter):
            yield SaveStaleSnapshots(recovery)
            if len(recovery.survivors) > 1:
                yield ChooseSurvivor(recovery)
    yield from decide_resets(run)
    for recovery in run.recoveries:
        yield Elect(recovery.survivors[0])
    if clients:
        yield UpdateFences(clients)
    yield FinishRecovery()


def list_hosts_to_fence(run: Deployment) -> list[Host]:
    lost = [record for recovery in run.recoveries for record in run.state[recovery.datacenter].lost.values()]
    unreachable = [record for record in lost if not {record.key, record.id} & run.inspections.keys()]
    installed = [host for host in run.scope if run.state.find_record(host) or host.key in run.inspections]
    hosts = [host for host in installed if can_fence(run, host) and not run.state.is_lost(host)]
    return [host for host in hosts if any(is_exposed(run, host, record) for record in unreachable)]


class FindSurvivors(Step):
    def run(self, run: Deployment) -> None:
        if run.is_limited:
            raise DeployError(f"{run.contract.name} can't be recovered with --limit.")
        for datacenter in list_datacenters_of_lost(run):
            if run.state[datacenter].unfinished == "recover" or not has_leader(run, datacenter):
                run.recoveries.append(examine_datacenter(run, datacenter))
        if not run.recoveries:
            raise DeployError(
                f"{list_names(list_datacenters_of_lost(run))} has a leader, so there is nothing to recover. To replace "
                f"a lost server, deploy. To bring old data back, run {run.options.spell_command('restore')}."
            )
        text = "\n".join(describe_recovery(recovery) for recovery in run.recoveries)
        if run.options.is_check:
            run.result.lines += text.split("\n")
        else:
            run.confirm_loss(text)


class RecordLostServers(Step):
    """From here on, no run trusts them, and no deployment starts until this command has finished."""

    def run(self, run: Deployment) -> None:
        for recovery in run.recoveries:
            for record in recovery.lost:
                run.state.mark_as_lost(record)
            run.state[recovery.datacenter].unfinished = "recover"
            run.state[recovery.datacenter].serial += SERIAL_LEAP
        run.save_state()


@dataclass
class SaveStaleSnapshots(Step):
    """After a restart without a leader, a server knows only its last local snapshot. So this is the last chance."""

    recovery: Recovery

    @property
    def title(self) -> str:
        return f"Save the data of {list_names(host.name for host in self.recovery.survivors)}"

    def run(self, run: Deployment) -> None:
        def save(server: Host) -> None:
            request = call("GET", "snapshot?stale", snapshot_name=name_copy(run, server))
            [response] = run.api_of(server).send(request)
            if response.ok:
                run.show(f"{server.name}: saved a snapshot as {response.body}")

        run.for_each(self.recovery.survivors, save)


def name_copy(run: Deployment, server: Host) -> str:
    """Each run has its own, so that no retry pushes out the first copy."""
    return f"{server.datacenter}-before-recovery-{run.state[server.datacenter].serial}"


@dataclass
class ChooseSurvivor(Step):
    """The others count as lost from here on. They keep their data in another directory."""

    recovery: Recovery

    @property
    def title(self) -> str:
        return f"Find the newest data in {self.recovery.datacenter}"

    def run(self, run: Deployment) -> None:
        survivors = self.recovery.survivors
        positions = {host: self._find_position(run, host) for host in survivors}
        survivors.sort(key=lambda host: positions[host], reverse=True)
        for host in survivors[1:]:
            run.state.mark_as_lost(record_host(run, host))
        run.save_state()
        del survivors[1:]
        run.show(f"{survivors[0].name}: has the newest data")

    def _find_position(self, run: Deployment, server: Host) -> tuple[int, int]:
        try:
            raft = ask_raft(run, server)
            if raft is None:
                run_without_files(run, server, ["start"])
                raft = ask_raft(run, server)
        except DeployError as error:
            raise DeployError(f"{error}\nRepair {server.name}, or name it as lost.") from None
        if raft is None:
            raise DeployError(f"{server.name} doesn't say how new its data is. Repair it, or name it as lost.")
        return raft.position


@dataclass
class Elect(Step):
    server: Host

    @property
    def title(self) -> str:
        return f"Make {self.server.name} the leader of {self.server.datacenter}"

    def run(self, run: Deployment) -> None:
        server, relay, api = self.server, run.relay_of(self.server), run.api_of(self.server)
        [leader] = api.send(call("GET", "status/leader", token=ANONYMOUS))
        if not leader.ok or leader.body != server.raft:  # An earlier run can have got this far.
            node_id = run.inspections[server.key].node_id or record_host(run, server).node_id
            run_without_files(run, server, ["stop"])
            run.show(f"{server.name}: copied its data to {relay.copy_data(name_copy(run, server))}")
            relay.write_peers(node_id, server.raft)
            run_without_files(run, server, ["start"])
            run.progress.changed.add(server.key)

        def write() -> None:
            ask_agents(run, server.datacenter)  # finds the management token that works
            write_probe(api, run.contract.name)

        run.retry(f"{server.datacenter} accepts a write", write)


class FinishRecovery(Step):
    def run(self, run: Deployment) -> None:
        for recovery in run.recoveries:
            datacenter, state, survivor = recovery.datacenter, run.state[recovery.datacenter], recovery.survivors[0]
            others = [record for record in state.hosts.values() if record.is_server and record.key != survivor.key]
            run.retry(f"{datacenter} answers", partial(force_leave, run.api_of(survivor), datacenter, others))
            state.unfinished = ""
        run.save_state()
        names = list_names(recovery.datacenter for recovery in run.recoveries)
        command = "`consulgen apply`" if run.options.launcher else "the playbook"
        run.result.summary = f"{names} accepts writes again, but has only one server. To add the others, run {command}."
