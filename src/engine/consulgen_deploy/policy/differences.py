"""Lists what the bundle has, and the running cluster lacks. leftovers.py lists the opposite.

The preview shows these differences, and a deployment succeeds only once there are none.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ..consul.members import describe_membership, is_alive
from ..consul.raft import find_peer
from ..model.bundle import Bundle
from ..model.contract import Contract, Host
from ..model.errors import list_names
from .difference_kinds import Difference, DifferenceKind, describe_change
from .facts import Facts
from .federation import list_cut_links
from .gossip import KeyStep, covers_keyring, find_last_key_step
from .host_actions import compute_host_hash
from .observations import DatacenterStatus, Observations
from .services import describe_replaced_services


def list_differences(facts: Facts, datacenter: str) -> list[Difference]:
    """Returns how the datacenter differs from the bundle. Hosts outside of the limit don't count."""
    status = facts.observed.datacenters.get(datacenter)
    if status is None:
        return [Difference(DifferenceKind.OUTDATED, datacenter, f"{datacenter} has no leader")]
    differences = []
    for host in facts.compared_hosts:
        if host.datacenter == datacenter and host.is_agent:
            differences += list_agent_differences(facts, host, status)
    for change in status.changes:
        if not change.is_removal and (datacenter, change.prune_name) not in facts.progress.waiting_objects:
            difference = describe_change(change)
            if not facts.contract.is_primary(datacenter):  # A secondary can have objects with the same names.
                difference = replace(difference, text=f"{datacenter}: {difference.text}")
            differences.append(difference)
    if facts.contract.is_primary(datacenter):
        texts = [describe_keyring(facts, datacenter)] if covers_keyring(facts, datacenter) else []
        if facts.logins[datacenter].is_outdated:
            texts.append("The cluster lacks the new management token")
        differences += [Difference(DifferenceKind.DRIFT, datacenter, text) for text in texts if text]
    return list(dict.fromkeys(differences))


def list_agent_differences(facts: Facts, host: Host, status: DatacenterStatus) -> list[Difference]:
    """Returns how the agent's membership, services, node ID and server role differ from the bundle."""
    record = facts.state.find_record(host)

    def describe(text: str, was_right_before: bool = True) -> Difference:
        # It is drift if an earlier deployment had made this right. Otherwise, the host just doesn't run the bundle yet.
        # A record has a hash once the host has passed its health gate.
        is_drift = record is not None and bool(record.hash) and was_right_before
        return Difference(DifferenceKind.DRIFT if is_drift else DifferenceKind.OUTDATED, host.key, text)

    membership = describe_membership(host, status.members)
    if membership:  # If the agent is alive, it runs another version of Consul.
        return [describe(membership, was_right_before=not is_alive(status.members, host.node))]
    differences = []
    for name in status.list_missing_services(host):
        had_service = record is not None and name in record.services
        differences.append(describe(f"The catalog lacks {name} on {host.name}", had_service))
    replaced = list(describe_replaced_services(facts.observed, facts.progress, host))
    if replaced and record and record.hash == compute_host_hash(facts, host):
        # The host already has the bundle's files, so no outstanding change explains why its services differ.
        differences += map(describe, replaced)
    if status.has_other_node_id(host):
        differences.append(
            describe(f"{host.name} has a different node ID in the catalog, so Consul rejects its services and checks")
        )
    if host.is_server:
        differences += map(describe, list_server_problems(facts.contract, facts.observed, host, status))
        running = facts.observed.agents[host.key].security
        for kind, phase in host.security.items():
            if running.get(kind, phase) != phase:
                text = f"{host.name} runs with {kind} settings that differ from the bundle's"
                differences.append(describe(text, was_right_before=False))
    return differences


def list_server_problems(
    contract: Contract, observed: Observations, host: Host, status: DatacenterStatus
) -> Iterator[str]:
    """Yields a sentence if the server lacks data, lacks its place in Raft, or isn't alive in the WAN pool."""
    if host in observed.missing_data:
        yield describe_missing_data(host, observed.missing_data[host])
    peer = find_peer(status.peers, host)
    if peer is None or (host.votes and not peer.is_voter):
        yield f"{host.name} is not a voter"
    cluster = contract.cluster_of(host.datacenter)
    primary = observed.datacenters.get(cluster.primary_datacenter)
    sees_wan = cluster.federated and contract.servers_in(cluster.primary_datacenter)
    if primary and sees_wan and not is_alive(primary.wan_members, f"{host.node}.{host.datacenter}"):
        yield f"`consul members -wan` in {cluster.primary_datacenter} doesn't list {host.name} as alive"


def describe_missing_data(server: Host, names: Sequence[str]) -> str:
    return f"{server.name} lacks data that another server has, or has an older version: {list_names(names, 3)}"


def describe_keyring(facts: Facts, datacenter: str) -> str:
    """Returns how the keyring differs from the bundle's, or an empty text."""
    key = facts.gossip_key_of(datacenter)
    keyring = facts.observed.datacenters[datacenter].keyring
    if key in keyring.keys and len(keyring.keys) > 1 and find_last_key_step(facts, datacenter) < KeyStep.REMOVE_OLD:
        return ""  # The rotation waits for the operator, which the run lists as pending.
    if list_cut_links(facts, facts.contract.cluster_of(datacenter)):
        # A cut link explains the error, and is reported itself.
        keyring = replace(keyring, error="")
    return keyring.describe_difference(key)


def list_servers_with_backups(bundle: Bundle, contract: Contract, datacenter: str) -> list[Host]:
    return [host for host in contract.servers_in(datacenter) if bundle.settings_of(host).backup_dir]


def lacks_backup(facts: Facts, datacenter: str) -> bool:
    """Whether a server's backup has never run with its current configuration, or no server has saved any backup."""
    servers = list_servers_with_backups(facts.bundle, facts.contract, datacenter)
    if not servers or any(host.key not in facts.observed.reports for host in servers):
        return False
    reports = [facts.observed.reports[host.key] for host in servers]
    return any(report.is_backup_unproven for report in reports) or not any(report.has_backup for report in reports)
