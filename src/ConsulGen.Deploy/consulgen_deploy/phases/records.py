"""Keeps the deployment state up to date: what a run is about to install, which servers have data, and the result."""

import uuid
from collections.abc import Iterator
from functools import partial

from ..consul.api import call
from ..consul.origin import Origin, call_origin
from ..consul.raft import find_ip, find_peer
from ..model.contract import Host, parse_version
from ..model.state import HostRecord, SecretHistory
from ..objects.table import OBJECT_KINDS
from ..policy.approvals import is_inventory_unknown, is_takeover, is_unused
from ..policy.federation import find_copied_datacenter
from ..policy.host_actions import list_addresses, list_admitted
from ..policy.leaderless import has_lost_all_data
from ..policy.leftovers import list_leftovers
from ..policy.pools import fingerprint_key
from ..policy.secrets import list_cluster_ids
from ..run.deployment import Deployment
from .host_changes import record_source, record_success
from .objects import create_scope
from .step import Step
from .survey import create_kv_store


def decide_origin(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.statuses:
        if deployment.contract.has_own_servers(datacenter):
            yield Step(partial(record_origin, deployment, datacenter))


def settle_secrets(deployment: Deployment) -> None:
    """Records that all reachable hosts have their secrets, and that the others are removed."""
    for cluster in deployment.clusters:
        current = deployment.secrets_of(cluster.primary_datacenter).list_fingerprints()
        histories = deployment.state[cluster.primary_datacenter].secrets
        changed = {name for name, history in histories.items() if history.settled != current.get(name, "")}
        if changed and (deployment.is_limited or deployment.omitted):
            others = [host for host in deployment.contract.hosts.values() if host.key not in deployment.reports]
            changed &= list_references(deployment, deployment.hosts) - list_references(deployment, others)
        if deployment.running_old_hosts or any(record.machine for record in deployment.old_hosts):
            changed &= set(current)  # A host that is left over still has its secrets.
        for name in changed - deployment.awaited_secrets.keys():
            histories[name].settled = current.get(name, "")
    deployment.save_state()


def list_references(deployment: Deployment, hosts: list[Host]) -> set[str]:
    return {reference for host in hosts for reference in deployment.settings_of(host).sources.values()}


def record_origin(deployment: Deployment, datacenter: str) -> None:
    """Marks the datacenter's data with its origin.

    The key in the KV store wins, because it belongs to the data. The state has the ID if somebody deletes it.
    """
    status, state = deployment.statuses[datacenter], deployment.state[datacenter]
    state.origin = status.origin.id if status.origin else state.origin or uuid.uuid4().hex[:8]
    versions = [member.version for member in status.members.values() if member.is_server and member.version]
    versions = versions or [host.version for host in deployment.contract.all_servers_in(datacenter)]
    version = ".".join(map(str, max(map(parse_version, versions))))
    servers = ",".join(list_addresses(record for record in state.hosts.values() if record.is_server))
    name, primary = deployment.contract.name, find_copied_datacenter(deployment, datacenter)
    origin = Origin(datacenter, state.origin, name, version, state.cluster_id, servers, primary)
    if origin != status.origin:
        request = call_origin(name, origin)
        deployment.retry(f"{datacenter} to accept a write", lambda: deployment.apis[datacenter].read(request))


def record_result(deployment: Deployment) -> None:
    for host in list_present_hosts(deployment):
        record_success(deployment, host)
        record = record_host(deployment, host)
        record.admits_others = bool(list_admitted(deployment, host, deployment.old_hosts))
        record.was_left_over &= deployment.is_limited
    is_complete = not deployment.is_limited and not deployment.result.errors and not list_leftovers(deployment)
    for datacenter in deployment.datacenters:
        if is_complete:
            deployment.state[datacenter].sources = [deployment.bundle.read_source()]
        elif deployment.progress.has_started:
            record_source(deployment, datacenter)
    deployment.save_state()


def copy_state(deployment: Deployment) -> None:
    """Copies the state from the disks into the KV store of each cluster. Raises DeployError."""
    for primary in sorted(deployment.copied_states):
        others = set(deployment.contract.datacenters) - set(deployment.contract.cluster_of(primary).datacenters)
        parts = {
            name: state.encode() for name, state in sorted(deployment.state.datacenters.items()) if name not in others
        }
        store = create_kv_store(deployment, primary)
        deployment.retry(f"{primary} to accept a write", partial(store.save_copy, parts))


def record_missing_rights(deployment: Deployment, datacenter: str) -> None:
    if datacenter in deployment.missing_rights:
        deployment.state[datacenter].missing_rights = deployment.missing_rights[datacenter]


def decide_intent(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.statuses:
        yield Step(partial(forget_lost_data, deployment, datacenter))
    yield Step(partial(record_intent, deployment))


def forget_lost_data(deployment: Deployment, datacenter: str) -> None:
    """Call it before the first write there. Servers that were empty at the start look so until the run ends."""
    if has_lost_all_data(deployment, datacenter):
        deployment.state[datacenter].forget_data()


def record_intent(deployment: Deployment) -> None:
    """Comes before the changes, so that a later run can remove what a killed one has installed."""
    takeovers = [name for name in deployment.datacenters if is_takeover(deployment, name)]
    for datacenter in deployment.datacenters:
        record_loss_of_state(deployment, datacenter)
    for host in list_present_hosts(deployment):
        record_host(deployment, host).admits_others |= bool(list_admitted(deployment, host, deployment.old_hosts))
    for record in deployment.old_hosts:
        record.was_left_over = True
    record_external_hosts(deployment)
    for datacenter in deployment.datacenters:
        if not deployment.state[datacenter].sources or is_unused(deployment, datacenter) or datacenter in takeovers:
            deployment.state[datacenter].sources = [deployment.bundle.read_source()]
        record_cluster_id(deployment, datacenter)
        deployment.state[datacenter].inventory_id = deployment.contract.id
        record_missing_rights(deployment, datacenter)
        record_peers(deployment, datacenter)
        record_gossip_key(deployment, datacenter)
        deployment.state[datacenter].primary = find_copied_datacenter(deployment, datacenter)
        if not deployment.is_restoring(datacenter):
            deployment.state[datacenter].unfinished = ""  # The operator has given it up.
    for datacenter in deployment.apis:
        for kind in OBJECT_KINDS:
            kind.before_changes(create_scope(deployment, datacenter))
    for datacenter in deployment.datacenters:
        record_secrets(deployment, datacenter)
    deployment.save_state(repairs_copies=True)


def record_loss_of_state(deployment: Deployment, datacenter: str) -> None:
    state = deployment.state[datacenter]
    if is_inventory_unknown(deployment, datacenter) and not state.pruned:  # A removed datacenter has lost nothing.
        state.has_lost_records = True


def record_external_hosts(deployment: Deployment) -> None:
    """Records the hosts that the team's tools install, so that a later run notices their removal.

    A run can't see their files, so it forgets what it knew about them.
    """
    hosts = [host for host in deployment.contract.external if deployment.covers(host.datacenter)]
    identities = {host.key: host.identity for host in hosts}
    for record in deployment.state.list_records():
        if identities.get(record.key, record.identity) != record.identity:  # The team has replaced it.
            del deployment.state[record.datacenter].hosts[record.id]
    for host in hosts:
        record = record_host(deployment, host)
        record.hash, record.tokens = "", []


def record_gossip_key(deployment: Deployment, datacenter: str) -> None:
    """Records the gossip key, if it is the only one in the keyring.

    A cluster that was taken over has had neither a first start nor a rotation.
    """
    status = deployment.statuses.get(datacenter)
    if status and status.keyring.keys == {deployment.gossip_key_of(datacenter)}:
        state = deployment.state[datacenter]
        state.gossip_key = state.gossip_key or fingerprint_key(deployment, datacenter)


def record_cluster_id(deployment: Deployment, datacenter: str) -> None:
    state, cluster_id = deployment.state[datacenter], deployment.secrets_of(datacenter).cluster_id
    state.former_cluster_ids = sorted(list_cluster_ids(deployment, datacenter) - {cluster_id})
    state.cluster_id = cluster_id


def record_secrets(deployment: Deployment, datacenter: str) -> None:
    """Records the values that the run is about to deploy, so that no older directory replaces them.

    The primary datacenter has the record. The others have one only after a run that has left the primary out.
    """
    histories, primary = deployment.state[datacenter].secrets, deployment.contract.primary_of(datacenter)
    if datacenter != primary and primary in deployment.datacenters:
        histories.clear()
        return
    secrets = deployment.secrets_of(datacenter)
    for reference, lineage in secrets.list_lineages().items():
        settled = histories[reference].settled if reference in histories else ""
        histories[reference] = SecretHistory(lineage, settled or lineage[-1], secrets.has_previous(reference))


def list_present_hosts(deployment: Deployment) -> list[Host]:
    """Returns the compared hosts, and the load balancers that share their files."""
    machines = {host.machine for host in deployment.hosts if not host.is_agent}
    return [
        host
        for host in deployment.scope
        if host.key in deployment.reports or (not host.is_agent and host.machine in machines)
    ]


def record_host(deployment: Deployment, host: Host) -> HostRecord:
    hosts = deployment.state[host.datacenter].hosts
    new = HostRecord(host.datacenter, host.name, host.identity, host.role, host.node, host.address)
    record = hosts.setdefault(new.id, new)
    record.raft = host.raft
    record.wan_address = host.wan_address
    record.votes = host.votes
    record.unit = record.unit or deployment.settings_of(host).unit
    record.machine = deployment.machine_names.get(host.key) or record.machine or host.name
    return record


def record_peers(deployment: Deployment, datacenter: str) -> None:
    """Notes which servers have data, so that no later run starts them empty without a leader."""
    status = deployment.statuses.get(datacenter)
    for record in deployment.state[datacenter].hosts.values() if status else ():
        member = status.members.get(record.node.lower()) if status and find_peer(status.peers, record) else None
        if member and member.address in (record.address, find_ip(record.raft)) and not deployment.state.is_lost(record):
            record.node_id = member.node_id


def record_node_id(deployment: Deployment, server: Host) -> None:
    """Records the node ID of a server that has just become a peer."""
    record = deployment.state.find_record(server)
    if record:
        api = deployment.api_of(server)
        [agent] = deployment.retry(f"{server.name} to answer", lambda: api.read(call("GET", "agent/self")))
        record.node_id = agent["Config"]["NodeID"]
