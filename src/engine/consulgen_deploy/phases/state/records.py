"""Updates the deployment state at the start and at the end of a deployment.

Before its first change, a run records all hosts and secrets that it is about to install. If it is killed, the next run
then knows what may be there. At its end, it records what has succeeded.
"""

import uuid
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ...consul.api import call
from ...consul.origin import Origin, call_origin
from ...consul.raft import find_ip, find_peer
from ...model.contract import Host, parse_version
from ...model.state import HostRecord
from ...objects.table import OBJECT_KINDS
from ...policy.approvals import is_inventory_unknown, is_takeover, is_unused, shows_earlier_run
from ...policy.facts import Facts
from ...policy.install_options import list_addresses, list_admitted
from ...policy.leaderless import has_lost_all_data
from ...policy.leftovers import list_leftovers
from ...policy.secondaries import find_replicated_datacenter
from ...run.run import Run
from ..inspection.object_status import create_scope
from ..step import Step
from .attempts import record_source, record_success
from .secret_records import record_cluster_id, record_gossip_key, record_secrets


def decide_origin(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.observed.datacenters:
        if facts.contract.has_own_servers(datacenter):
            yield Step(partial(record_origin, datacenter=datacenter))


def record_origin(run: Run, datacenter: str) -> None:
    """Writes the key that tells which cluster a snapshot is from: see consul/origin.py."""
    status = run.observed.datacenters[datacenter]
    state = run.state[datacenter]
    # The ID in the KV store wins, because it belongs to the data. The state has it in case somebody deletes the key.
    if status.origin:
        state.origin = status.origin.id
    elif not state.origin:
        state.origin = uuid.uuid4().hex[:8]

    running = [member.version for member in status.members.values() if member.is_server and member.version]
    versions = running or [host.version for host in run.contract.all_servers_in(datacenter)]
    newest = max(parse_version(version) for version in versions)
    origin = Origin(
        datacenter=datacenter,
        id=state.origin,
        cluster=run.contract.name,
        version=".".join(map(str, newest)),
        cluster_id=state.cluster_id,
        servers=",".join(list_addresses(record for record in state.hosts.values() if record.is_server)),
        primary=find_replicated_datacenter(run.facts, datacenter),
    )
    if origin != status.origin:
        request = call_origin(run.contract.name, origin)
        run.connections.retry(f"{datacenter} to accept a write", lambda: run.connections.apis[datacenter].read(request))


def record_result(run: Run) -> None:
    """Records that the compared hosts run the bundle. After a complete run, later plans start from its inventory."""
    for host in list_present_hosts(run.facts):
        record_success(run, host)
        record = record_host(run, host)
        admits_others = bool(list_admitted(run.bundle, host, run.facts.old_hosts))
        was_left_over = record.was_left_over and run.selection.is_limited  # A full run has updated all firewalls.
        run.state.update_record(replace(record, admits_others=admits_others, was_left_over=was_left_over))
    is_complete = not run.selection.is_limited and not run.result.errors and not list_leftovers(run.facts)
    for datacenter in run.selection.datacenters:
        if is_complete:
            run.state[datacenter].sources = [run.bundle.read_source()]
        elif run.progress.has_started:
            record_source(run, datacenter)
    run.save_state()


def decide_intent(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.observed.datacenters:
        yield Step(partial(record_lost_data, datacenter=datacenter))
    yield Step(record_intent)


def record_lost_data(run: Run, datacenter: str) -> None:
    """Forgets the records of the datacenter's objects if all of its servers have lost their data.

    This step must come before the first write. Later, it would also forget the objects that this run has written.
    """
    if has_lost_all_data(run.facts, datacenter):
        run.state[datacenter].forget_data()


def record_intent(run: Run) -> None:
    """Saves what the run is about to install, so that a later run can finish or remove it if this one is killed."""
    # These two questions depend on whether the state has hosts, so they come before the hosts are recorded.
    takeovers = [name for name in run.selection.datacenters if is_takeover(run.facts, name)]
    for datacenter in run.selection.datacenters:
        record_loss_of_state(run, datacenter)

    old_hosts = run.facts.old_hosts
    for host in list_present_hosts(run.facts):
        record = record_host(run, host)
        if list_admitted(run.bundle, host, old_hosts):
            run.state.update_record(replace(record, admits_others=True))
    for record in old_hosts:
        run.state.update_record(replace(record, was_left_over=True))
    record_external_hosts(run)

    for datacenter in run.selection.datacenters:
        record_datacenter(run, datacenter, is_taken_over=datacenter in takeovers)
    for datacenter in run.observed.connected_datacenters:
        for kind in OBJECT_KINDS:
            kind.before_changes(create_scope(run, datacenter))
    for datacenter in run.selection.datacenters:
        record_secrets(run, datacenter)
    run.save_state(repairs_copies=True)


def record_datacenter(run: Run, datacenter: str, is_taken_over: bool) -> None:
    """Records to which inventory and secrets the datacenter belongs, and what the run has found there."""
    state = run.state[datacenter]
    if not state.sources or is_unused(run.facts, datacenter) or is_taken_over:  # There is no inventory to plan from.
        state.sources = [run.bundle.read_source()]
    record_cluster_id(run, datacenter)
    state.inventory_id = run.contract.id
    if datacenter in run.observed.missing_rights:
        state.missing_rights = run.observed.missing_rights[datacenter]
    record_peers(run, datacenter)
    record_gossip_key(run, datacenter)
    state.primary = find_replicated_datacenter(run.facts, datacenter)
    if not run.facts.is_restoring(datacenter):
        state.unfinished = ""  # A deployment only gets here if the operator has given up an unfinished restore.


def record_loss_of_state(run: Run, datacenter: str) -> None:
    """Notes if the datacenter runs without its old state, so that the end of the run lists what may be left over."""
    state = run.state[datacenter]
    if is_inventory_unknown(run.facts, datacenter) and shows_earlier_run(run.facts, datacenter) and not state.pruned:
        # `pruned` shows that a run has emptied the state.
        state.has_lost_records = True


def record_external_hosts(run: Run) -> None:
    """Records the hosts that the team's tools install, so that a later run notices their removal.

    A run can't see their files, so it forgets what it knew about them.
    """
    hosts = [host for host in run.contract.external if run.facts.covers(host.datacenter)]
    identities = {host.key: host.identity for host in hosts}
    for record in run.state.list_records():
        if identities.get(record.key, record.identity) != record.identity:  # The team has replaced this host.
            del run.state[record.datacenter].hosts[record.id]
    for host in hosts:
        record = record_host(run, host)
        run.state.update_record(replace(record, hash="", tokens=[]))


def list_present_hosts(facts: Facts) -> list[Host]:
    """Returns the compared hosts, and the load balancers that share their files."""
    machines = {host.machine for host in facts.compared_hosts if not host.is_agent}
    return [
        host
        for host in facts.selection.hosts
        if host.key in facts.observed.reports or (not host.is_agent and host.machine in machines)
    ]


def record_host(run: Run, host: Host) -> HostRecord:
    """Creates the host's record, or updates the addresses in it. Returns the record."""
    record = run.state.find_record(host)
    if record is None:
        record = HostRecord(host.datacenter, host.name, host.identity, host.role, host.node, host.address)
    record = replace(
        record,
        raft=host.raft,
        wan_address=host.wan_address,
        votes=host.votes,
        unit=record.unit or run.bundle.settings_of(host).unit,
        machine=run.machine_names.get(host.key) or record.machine or host.name,
    )
    run.state[host.datacenter].hosts[record.id] = record
    return record


def record_required_restart(run: Run, server: Host) -> None:
    """Makes a later phase, or the next run, restart the server even if its files stay the same."""
    run.state.update_record(replace(record_host(run, server), must_restart=True))


def record_peers(run: Run, datacenter: str) -> None:
    """Records the node ID of each Raft peer. Later runs then know that it had data, and never start it empty."""
    status = run.observed.datacenters.get(datacenter)
    if status is None:
        return
    for record in list(run.state[datacenter].hosts.values()):
        member = status.members.get(record.node.lower())
        if member is None or not find_peer(status.peers, record) or run.state.is_lost(record):
            continue
        if member.address in (record.address, find_ip(record.raft)):
            run.state.update_record(replace(record, node_id=member.node_id))


def record_node_id(run: Run, server: Host) -> None:
    """Records the node ID of a server that has just become a peer."""
    record = run.state.find_record(server)
    if record:
        api = run.connections.api_of(server)
        [agent] = run.connections.retry(f"{server.name} to answer", lambda: api.read(call("GET", "agent/self")))
        run.state.update_record(replace(record, node_id=agent["Config"]["NodeID"]))
