"""Removes the hosts that the bundle no longer has from the cluster, their machines, and the deployment state."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ...consul.api import Api, call
from ...consul.members import can_force_leave_wan, deregister_nodes
from ...consul.raft import find_peer
from ...model.contract import name_hosts
from ...model.errors import ApiError, TimedOut, Unreachable, list_names
from ...model.ranges import join_ranges
from ...model.state import DatacenterState, HostRecord
from ...objects.changes import split_object_key
from ...objects.services import KIND as SERVICE
from ...policy.facts import Facts
from ...policy.federation import needs_primary_for_election
from ...policy.host_actions import is_leader
from ...policy.leftovers import list_prune_names, may_remove
from ...policy.old_hosts import list_replaced_hosts
from ...policy.unreachable import group_by_cause
from ...run.run import Run
from ...run.stores import DiskStore
from ..health.outages import await_replacements
from ..health.quorum import await_successors
from ..inspection.agents import observe_agents
from ..inspection.federation import await_primary
from ..step import Step
from .installing import run_on_old_host
from .stale_nodes import forget_members


class Removal(NamedTuple):
    """What has happened on the machine of an old host."""

    record: HostRecord
    was_installed: bool = False
    moved_data: str = ""  # the directory that has its data now
    error: Unreachable | None = None  # why the machine keeps everything


def decide_remaining_removals(facts: Facts) -> Iterator[Step]:
    """Removes the old hosts that are still there at the end of a run.

    Earlier phases remove the old servers of a datacenter that stays, one at a time, and the hosts that a new host
    replaces.
    """
    replaced = [record for host in facts.compared_hosts for record in list_replaced_hosts(facts, host)]
    old = [record for record in facts.old_hosts if may_remove(facts, record) and record not in replaced]
    yield from decide_removal_when_replaced([record for record in old if not record.is_server])
    # These servers can all go at once: a removed datacenter needs no quorum, and external servers have already stopped.
    staying = [] if facts.contract.is_external else facts.contract.datacenters
    yield from decide_removal([record for record in old if record.is_server and record.datacenter not in staying])


def decide_removal_when_replaced(records: Sequence[HostRecord]) -> Iterator[Step]:
    """Removes hosts whose successors already run, once those are healthy."""
    if records:
        yield Step(partial(await_removable, records=records, awaits_absent_hosts=True))
    yield from decide_removal(records)


def decide_removal_before_successors(records: Sequence[HostRecord]) -> Iterator[Step]:
    """Removes hosts whose successors can't start beside them, once the instances on other hosts are healthy."""
    if records:
        yield Step(partial(await_removable, records=records, awaits_absent_hosts=False))
    yield from decide_removal(records)


def await_removable(run: Run, records: Sequence[HostRecord], awaits_absent_hosts: bool) -> None:
    # After a reverted move, a current agent has the node name of an old host, and stays.
    agents = [find_removable_identity(run.facts, record) for record in records if record.is_agent]
    await_replacements(run, [record for record in agents if record.node], awaits_absent_hosts)


def decide_removal(records: Sequence[HostRecord]) -> Iterator[Step]:
    if records:
        yield Step(partial(remove_hosts, records=records), f"Remove {name_hosts(records)}")


def remove_hosts(run: Run, records: Sequence[HostRecord]) -> None:
    """Removes the hosts from the cluster and from their machines.

    At most one is a server of a datacenter that stays.
    """
    for record in records:
        if record.is_server and run.observed.is_available(record.datacenter) and not run.contract.is_external:
            prepare_quorum(run, find_removable_identity(run.facts, record))
        if record.id in run.observed.agents:
            stop_using_old_server(run, record)
    remove = run.connections.count_calls(partial(leave_and_uninstall, run), len(records), "done")
    run.result.notes += describe_remains(run.connections.in_parallel(remove, records))
    # After a failed move, two old hosts can have the same name. Only the removal of the last one frees that name.
    removed_ids = {record.id for record in records}
    later = {record.key for record in run.facts.old_hosts if record.id not in removed_ids}
    agents = [
        find_removable_identity(run.facts, record) for record in records if record.is_agent and record.key not in later
    ]
    for datacenter in run.observed.datacenters:
        forget_agents(run, datacenter, agents)
    for datacenter in run.observed.datacenters:
        forget_remote_servers(run, datacenter, agents)
    for record in records:
        forget_record(run, record)
    show_removed(run, records)
    run.save_state()


def stop_using_old_server(run: Run, record: HostRecord) -> None:
    """Switches to the API of the bundle's servers.

    The run has used this old server, because only that knew a leader.
    """
    agents = {key: agent for key, agent in run.observed.agents.items() if key != record.id}
    run.observe(replace(run.observed, agents=agents))
    run.connections.apis[record.datacenter].remove(run.connections.relays[record.id])
    observe_agents(run, record.datacenter)


def find_removable_identity(facts: Facts, record: HostRecord) -> HostRecord:
    """Returns the old host's record without the node name, node ID and Raft address that a current agent uses.

    That happens if the move of a host was reverted. The removal then must not force the running agent to leave.
    """
    status = facts.observed.datacenters.get(record.datacenter)
    member = status.members.get(record.node.lower()) if status else None
    if member is None:
        return record
    if any((host.datacenter, host.node) == (record.datacenter, record.node) for host in facts.contract.external):
        return replace(record, node="", node_id="", raft="")
    for host in facts.compared_hosts:
        if (host.datacenter, host.node) != (record.datacenter, member.name):
            continue
        report = facts.observed.reports[host.key]
        is_running = host.key in facts.progress.applied or (report.is_installed and report.running_version)
        member_is_old_agent = member.address == record.address and host.address != record.address
        if is_running and not member_is_old_agent:
            return replace(record, node="", node_id="", raft="" if record.raft == host.raft else record.raft)
    return record


def prepare_quorum(run: Run, record: HostRecord) -> None:
    """Waits until the old server may leave without costing the quorum. Raises DeployError."""
    api = run.connections.apis[record.datacenter]
    if is_leader(run.observed, record) and needs_primary_for_election(run.facts, record.datacenter):
        await_primary(run.connections, record.datacenter, stopping=[])
    servers = run.contract.servers_in(record.datacenter)
    for host in servers:
        if record in list_replaced_hosts(run.facts, host):
            api.avoid(run.connections.relays[host.key])
    voters = await_successors(
        run.connections, record, [host for host in servers if host.votes and not list_replaced_hosts(run.facts, host)]
    )
    peer = find_peer(voters, record)
    if peer and len(voters) == 2:  # Remove it now, because a single remaining voter has no quorum for that.
        api.send(call("DELETE", "operator/raft/peer?id={}", peer.id))


def uninstall_without_leaving(run: Run, record: HostRecord) -> None:
    """Frees the machine of an old host in a datacenter without a leader."""
    run.result.notes += describe_remains([leave_and_uninstall(run, record, may_leave=False)])


def leave_and_uninstall(run: Run, record: HostRecord, may_leave: bool = True) -> Removal:
    """Stops the agent, removes its files and secrets, and moves its data aside. An unreachable machine keeps them.

    With `may_leave`, a server leaves the cluster before that. One that merely stops still counts for the quorum.
    """
    store = run.stores.get(record.datacenter)
    if isinstance(store, DiskStore):
        store.old_servers.pop(record.id, None)
    try:
        if may_leave and record.is_server and run_on_old_host(run.connections, record, ["remove", "--dry-run"]):
            leave_cluster(run, record)
        return uninstall(run, record)
    except Unreachable as error:
        return Removal(record, error=error)


def uninstall(run: Run, record: HostRecord) -> Removal:
    """Runs `install.sh remove`. Raises DeployError."""
    removed = run_on_old_host(run.connections, record, ["remove"])
    if removed is None:
        return Removal(record)
    name, report = removed
    run.result.changed_machines.append(name)
    return Removal(record, was_installed=True, moved_data=report.moved_data)


def describe_remains(removals: Sequence[Removal]) -> Iterator[str]:
    """Yields notes about what stays on the machines. Alike hosts share one."""
    errors = [(removal.record, removal.error) for removal in removals if removal.error]
    for cause, records in group_by_cause(errors).items():
        names = join_ranges(record.name for record in records)
        disks = "its disk" if len(records) == 1 else "their disks"
        yield f"The files, secrets and data of {names} stay on {disks}. {cause}"

    by_stem: dict[str, list[Removal]] = {}
    for removal in removals:
        if removal.moved_data:  # Its name has a random end, as in /opt/consul.removed-1nnBYm.
            by_stem.setdefault(removal.moved_data.rpartition("-")[0], []).append(removal)
    for stem, alike in by_stem.items():
        names = join_ranges(removal.record.name for removal in alike)
        place = f"{alike[0].moved_data} on its machine" if len(alike) == 1 else f"{stem}-* on their machines"
        yield f"The data of {names} is in {place}."


def show_removed(run: Run, records: Sequence[HostRecord]) -> None:
    """Shows one line for the hosts, and counts them for the summary."""
    run.progress.removed += records
    if records:
        run.operator.show(f"{join_ranges(record.name for record in records)}: removed")


def leave_cluster(run: Run, record: HostRecord) -> None:
    """Makes an old server leave the cluster. Only a server of the same cluster gets the management token."""
    for datacenter, status in run.observed.datacenters.items():
        is_in_wan = f"{record.node}.{record.datacenter}".lower() in status.wan_members
        if (datacenter == record.datacenter or is_in_wan) and record.id in run.observed.inspections:
            try:
                Api([run.connections.relays[record.id]], run.logins[datacenter]).send(call("PUT", "agent/leave"))
            except ApiError as error:
                raise Unreachable(str(error)) from None
            return


def forget_agents(run: Run, datacenter: str, records: Sequence[HostRecord]) -> None:
    """Removes the agents from the datacenter's gossip pools, Raft and catalog, or says who must do that."""
    status = run.observed.datacenters[datacenter]
    local = [record for record in records if record.datacenter == datacenter]

    # The servers of a removed datacenter stay in the WAN pool, until the primary datacenter forces them to leave.
    remote = []
    if run.contract.is_primary(datacenter) and run.contract.servers_in(datacenter):
        remote = [record for record in records if record.is_server and not run.observed.is_available(record.datacenter)]
    if remote and not can_force_leave_wan(status.members, run.contract):
        names = list_names(f"{record.node}.{record.datacenter}" for record in remote)
        run.result.notes.append(f"If {names} didn't leave, the WAN pool lists them as failed for three days.")
        remote = []

    if local and run.facts.has_only_clients(datacenter):
        names = list_names(record.node for record in local)
        run.result.notes.append(
            f"If the catalog still has {names}, ask the team that runs the servers to run `consul force-leave -prune`."
        )
    elif local and run.observed.is_remote(datacenter):  # Only an agent of that datacenter can force a member to leave.
        names = list_names(record.node for record in local if record.node.lower() in status.members)
        if names:
            run.result.pending.append(f"On an agent of {datacenter}, run `consul force-leave -prune` for {names}.")
    elif local or remote:
        forget_members(run, datacenter, local + remote)
        api = run.connections.apis[datacenter]
        nodes = [record.node for record in local if record.node]
        run.connections.retry("the old nodes to be deregistered", lambda: deregister_nodes(api, nodes))

    removed = {record.node.lower() for record in local}
    members = {name: member for name, member in status.members.items() if name not in removed}
    run.observe(run.observed.with_datacenter(datacenter, replace(status, members=members)))


def forget_remote_servers(run: Run, datacenter: str, records: Sequence[HostRecord]) -> None:
    """Removes the old servers of other datacenters from this one's WAN pool.

    A server that has restarted doesn't know the dead ones, so it can't tell the other datacenters about them.
    """
    status = run.observed.datacenters[datacenter]
    remote = [record for record in records if record.datacenter != datacenter]
    remote = [record for record in remote if f"{record.node}.{record.datacenter}".lower() in status.wan_members]
    if remote and can_force_leave_wan(status.members, run.contract):
        with contextlib.suppress(TimedOut):  # If this datacenter is cut off, the run's final check reports that.
            forget_members(run, datacenter, remote)


def forget_record(run: Run, record: HostRecord) -> None:
    """Deletes the removed host from the deployment state."""
    state = run.state[record.datacenter]
    state.hosts.pop(record.id, None)
    state.attempts.pop(record.id, None)
    for key in list(state.objects):
        prune_name, qualifier = split_object_key(key)
        if prune_name.startswith(f"{SERVICE}:") and qualifier == record.name:  # The host's agent has registered it.
            state.retire_object(key)
    state.note_pruned(*list_prune_names(record.key))
    if record.datacenter not in run.contract.datacenters and not state.hosts:
        # Empty the state of a removed datacenter, because a later one with the same name has nothing to do with it.
        run.state.datacenters[record.datacenter] = DatacenterState(
            state.serial, state.run, owners=state.owners, pruned=state.pruned
        )
    remaining = [other for other in run.observed.old_hosts if other.id != record.id]
    run.observe(replace(run.observed, old_hosts=remaining))
