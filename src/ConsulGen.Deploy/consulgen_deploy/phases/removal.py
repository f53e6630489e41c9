"""Takes old hosts out of the cluster, and removes their files.

The phases `servers` and `clients` remove those that are in the way of a new host.
"""

import contextlib
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..consul.api import Api, call
from ..consul.members import can_force_leave_wan, deregister_nodes
from ..consul.raft import find_peer
from ..model.contract import name_hosts
from ..model.errors import ApiError, TimedOut, Unreachable, list_names
from ..model.state import DatacenterState, HostRecord
from ..objects.services import KIND as SERVICE
from ..policy.federation import needs_primary_for_election
from ..policy.host_actions import is_leader
from ..policy.leftovers import list_names_for, list_replaced, may_remove
from ..run.deployment import Deployment
from ..run.stores import DiskStore
from .catalog import forget_members
from .federation import await_primary
from .installing import run_on_old_host
from .quorum import await_successors
from .step import Step
from .survey import ask_agents


def decide(deployment: Deployment) -> Iterator[Step]:
    replaced = [record for host in deployment.hosts for record in list_replaced(deployment, host)]
    old = [record for record in deployment.old_hosts if may_remove(deployment, record) and record not in replaced]
    yield from decide_removal(deployment, [record for record in old if not record.is_server])
    # The servers of a removed datacenter need no quorum, and external ones have already stopped.
    staying = [] if deployment.contract.is_external else deployment.contract.datacenters
    yield from decide_removal(deployment, [one for one in old if one.is_server and one.datacenter not in staying])


def decide_removal(deployment: Deployment, records: list[HostRecord]) -> Iterator[Step]:
    if records:
        yield Step(partial(remove_hosts, deployment, records), f"Remove {name_hosts(records)}")


def remove_hosts(deployment: Deployment, records: list[HostRecord]) -> None:
    """Removes the hosts from the cluster and from their machines.

    At most one is a server of a datacenter that stays.
    """
    for record in records:
        if record.is_server and record.datacenter in deployment.statuses and not deployment.contract.is_external:
            prepare_quorum(deployment, strip_reused(deployment, record))
        if deployment.agents.pop(record.id, None):
            deployment.apis[record.datacenter].remove(deployment.relays[record.id])
            ask_agents(deployment, record.datacenter)  # Only old servers had answered the survey.
    deployment.in_parallel(lambda record: leave_and_uninstall(deployment, record, record.is_server), records)
    # After a failed move, two old hosts have the same name. The last one takes it out of the cluster.
    later = {record.key for record in deployment.old_hosts if record not in records}
    agents = [strip_reused(deployment, record) for record in records if record.is_agent and record.key not in later]
    for datacenter in deployment.statuses:
        forget_agents(deployment, datacenter, agents)
    for datacenter in deployment.statuses:
        forget_remote_servers(deployment, datacenter, agents)
    for record in records:
        forget_record(deployment, record)
    deployment.save_state()


def strip_reused(deployment: Deployment, record: HostRecord) -> HostRecord:
    """Returns the record without the name, ID and Raft address that a running agent of the bundle has, as after a move
    that was reverted.
    """
    status = deployment.statuses.get(record.datacenter)
    member = status.members.get(record.node.lower()) if status else None
    if member is None:
        return record
    if any((host.datacenter, host.node) == (record.datacenter, record.node) for host in deployment.contract.external):
        return replace(record, node="", node_id="", raft="")
    for host in (host for host in deployment.hosts if (host.datacenter, host.node) == (record.datacenter, member.name)):
        report = deployment.reports[host.key]
        is_running = host.key in deployment.progress.applied or (report.is_installed and report.running_version)
        if is_running and (member.address != record.address or host.address == record.address):
            return replace(record, node="", node_id="", raft="" if record.raft == host.raft else record.raft)
    return record


def prepare_quorum(deployment: Deployment, record: HostRecord) -> None:
    api = deployment.apis[record.datacenter]
    if is_leader(deployment, record) and needs_primary_for_election(deployment, record.datacenter):
        await_primary(deployment, record.datacenter, stopping=[])
    servers = deployment.contract.servers_in(record.datacenter)
    for host in servers:
        if record in list_replaced(deployment, host):
            api.avoid(deployment.relays[host.key])
    voters = await_successors(
        deployment, record, [host for host in servers if host.votes and not list_replaced(deployment, host)]
    )
    peer = find_peer(voters, record)
    if peer and len(voters) == 2:  # Once one of two has stopped, the other one can't remove it.
        api.send(call("DELETE", "operator/raft/peer?id={}", peer.id))


def leave_and_uninstall(deployment: Deployment, record: HostRecord, leaves_first: bool) -> None:
    """Stops the agent, removes its files and secrets, and moves its data aside. An unreachable machine keeps them.

    leaves_first: a server that only stops still counts for the quorum.
    """
    store = deployment.stores.get(record.datacenter)
    if isinstance(store, DiskStore):
        store.old_servers.pop(record.id, None)
    try:
        if leaves_first and run_on_old_host(deployment, record, ["remove", "--dry-run"]):
            leave(deployment, record)
        uninstall(deployment, record)
    except Unreachable as error:
        deployment.result.notes.append(f"The files, secrets and data of {record.name} stay on its disk. {error}")


def uninstall(deployment: Deployment, record: HostRecord) -> bool:
    """Returns whether the host was installed. Raises DeployError."""
    removed = run_on_old_host(deployment, record, ["remove"])
    if removed:
        name, report = removed
        deployment.result.changed_machines.append(name)
        if report.moved_data:
            deployment.result.notes.append(f"The data of {record.name} is in {report.moved_data} on its machine.")
    return removed is not None


def leave(deployment: Deployment, record: HostRecord) -> None:
    """Makes an old server leave the cluster. Only a server of the same cluster gets the management token."""
    for datacenter, status in deployment.statuses.items():
        is_in_wan = f"{record.node}.{record.datacenter}".lower() in status.wan_members
        if (datacenter == record.datacenter or is_in_wan) and record.id in deployment.inspections:
            try:
                Api([deployment.relays[record.id]], deployment.login_of(datacenter)).send(call("PUT", "agent/leave"))
            except ApiError as error:
                raise Unreachable(str(error)) from None
            return


def forget_agents(deployment: Deployment, datacenter: str, records: list[HostRecord]) -> None:
    """Removes the agents from the datacenter's gossip pools, Raft and catalog."""
    api = deployment.apis[datacenter]
    own = [record for record in records if record.datacenter == datacenter]
    # One datacenter tells the WAN pool about the servers of a removed one.
    is_primary = deployment.contract.is_primary(datacenter) and deployment.contract.servers_in(datacenter)
    remote = [
        record for record in records if is_primary and record.is_server and record.datacenter not in deployment.statuses
    ]
    if remote and not can_force_leave_wan(deployment.statuses[datacenter].members):
        names = list_names(f"{record.node}.{record.datacenter}" for record in remote)
        deployment.result.notes.append(f"If {names} didn't leave, the WAN pool lists them as failed for three days.")
        remote = []
    if own and deployment.has_only_clients(datacenter):
        names = list_names(record.node for record in own)
        text = (
            f"If the catalog still has {names}, ask the team that runs the servers to run `consul force-leave -prune`."
        )
        deployment.result.notes.append(text)
    elif own and deployment.is_remote(datacenter):  # Only an agent of that datacenter can force a member to leave.
        if names := list_names(one.node for one in own if one.node.lower() in deployment.statuses[datacenter].members):
            deployment.result.pending.append(
                f"On an agent of {datacenter}, run `consul force-leave -prune` for {names}."
            )
    elif own or remote:
        forget_members(deployment, datacenter, own + remote)
        nodes = [record.node for record in own if record.node]
        deployment.retry("the old nodes to be deregistered", lambda: deregister_nodes(api, nodes))
    for record in own:
        deployment.statuses[datacenter].members.pop(record.node.lower(), None)


def forget_remote_servers(deployment: Deployment, datacenter: str, records: list[HostRecord]) -> None:
    """Removes the old servers of other datacenters from this one's WAN pool.

    A server that has restarted doesn't know the dead ones, so it can't tell the other datacenters about them.
    """
    status = deployment.statuses[datacenter]
    remote = [one for one in records if one.datacenter != datacenter]
    remote = [one for one in remote if f"{one.node}.{one.datacenter}".lower() in status.wan_members]
    if remote and can_force_leave_wan(status.members):
        with contextlib.suppress(TimedOut):  # If it is cut off, the phase `verify` says so.
            forget_members(deployment, datacenter, remote)


def forget_record(deployment: Deployment, record: HostRecord) -> None:
    state = deployment.state[record.datacenter]
    state.hosts.pop(record.id, None)
    state.attempts.pop(record.id, None)
    for key in [key for key in state.objects if key.startswith(f"{SERVICE}:") and key.endswith(f"\n{record.name}")]:
        state.retire_object(key)
    state.note_pruned(*list_names_for(record.key))
    if record.datacenter not in deployment.contract.datacenters and not state.hosts:
        # A new datacenter with this name has nothing to do with the old one.
        deployment.state.datacenters[record.datacenter] = DatacenterState(
            state.serial, state.run, owners=state.owners, pruned=state.pruned
        )
    deployment.old_hosts.remove(record)
    deployment.progress.removed.append(record)
    deployment.show(f"{record.name}: removed")
