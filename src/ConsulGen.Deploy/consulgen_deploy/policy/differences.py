"""What the bundle has and the running cluster lacks. leftovers.py has the opposite."""

from collections.abc import Iterator
from dataclasses import replace

from ..consul.members import describe_membership, is_alive
from ..consul.raft import find_peer
from ..model.contract import Host
from ..model.errors import list_names
from .facts import Facts
from .federation import list_cut_off
from .host_actions import compute_hash, covers_keyring
from .observations import DatacenterStatus, Difference, DifferenceKind, describe_change
from .pools import KeyStep, find_last_key_step
from .services import describe_replaced_services


def list_differences(facts: Facts, datacenter: str) -> list[Difference]:
    """Returns how the datacenter differs from the bundle. Hosts outside of the limit don't count."""
    status = facts.statuses.get(datacenter)
    if status is None:
        return [Difference(DifferenceKind.OUTDATED, datacenter, f"{datacenter} has no leader")]
    differences = []
    for host in facts.hosts:
        if host.datacenter == datacenter and host.is_agent:
            differences += list_agent_differences(facts, host, status)
    for change in status.changes:
        if not change.is_removal and (datacenter, change.prune_name) not in facts.progress.waiting_objects:
            difference = describe_change(change)
            if not facts.contract.is_primary(datacenter):  # Its keys and queries can have the primary's names.
                difference = replace(difference, text=f"{datacenter}: {difference.text}")
            differences.append(difference)
    if facts.contract.is_primary(datacenter):
        texts = [describe_keyring(facts, datacenter)] if covers_keyring(facts, datacenter) else []
        if facts.login_of(datacenter).is_outdated:
            texts.append("The cluster lacks the new management token")
        differences += [Difference(DifferenceKind.DRIFT, datacenter, text) for text in texts if text]
    return list(dict.fromkeys(differences))


def list_agent_differences(facts: Facts, host: Host, status: DatacenterStatus) -> list[Difference]:
    record = facts.state.find_record(host)

    def describe(text: str, had_it: bool = True) -> Difference:
        is_drift = record is not None and bool(record.hash) and had_it
        return Difference(DifferenceKind.DRIFT if is_drift else DifferenceKind.OUTDATED, host.key, text)

    membership = describe_membership(host, status.members)
    if membership:  # One that is alive has another version.
        return [describe(membership, had_it=not is_alive(status.members, host.node))]
    differences = []
    for name in status.list_missing_services(host):
        had_service = record is not None and name in record.services
        differences.append(describe(f"The catalog lacks {name} on {host.name}", had_service))
    replaced = list(describe_replaced_services(facts, host))
    if replaced and record and record.hash == compute_hash(facts, host):  # Otherwise, its new files can explain them.
        differences += map(describe, replaced)
    if status.has_other_node_id(host):
        differences.append(
            describe(f"{host.name} has a different node ID in the catalog, so Consul rejects its services and checks")
        )
    if host.is_server:
        differences += map(describe, list_server_problems(facts, host, status))
        running = facts.agents[host.key].security
        for kind, phase in host.security.items():
            if running.get(kind, phase) != phase:
                text = f"{host.name} runs with {kind} settings that differ from the bundle's"
                differences.append(describe(text, had_it=False))
    return differences


def list_server_problems(facts: Facts, host: Host, status: DatacenterStatus) -> Iterator[str]:
    if host in facts.missing_data:
        yield describe_gaps(host, facts.missing_data[host])
    peer = find_peer(status.peers, host)
    if peer is None or (host.votes and not peer.is_voter):
        yield f"{host.name} is not a voter"
    cluster = facts.contract.cluster_of(host.datacenter)
    primary = facts.statuses.get(cluster.primary_datacenter)
    sees_wan = cluster.federated and facts.contract.servers_in(cluster.primary_datacenter)
    if primary and sees_wan and not is_alive(primary.wan_members, f"{host.node}.{host.datacenter}"):
        yield f"`consul members -wan` in {cluster.primary_datacenter} doesn't list {host.name} as alive"


def describe_gaps(server: Host, names: list[str]) -> str:
    return f"{server.name} lacks data that another server has, or has an older version: {list_names(names, 3)}"


def describe_keyring(facts: Facts, datacenter: str) -> str:
    """Returns how the keyring differs from the bundle's, or an empty text."""
    key = facts.gossip_key_of(datacenter)
    keyring = facts.statuses[datacenter].keyring
    if key in keyring.keys and len(keyring.keys) > 1 and find_last_key_step(facts, datacenter) < KeyStep.REMOVE_OLD:
        return ""  # The next step is pending.
    if list_cut_off(facts, facts.contract.cluster_of(datacenter)):  # That is why it can't be read.
        keyring = replace(keyring, error="")
    return keyring.describe_difference(key)


def lacks_backup(facts: Facts, datacenter: str) -> bool:
    """Whether a server's backup has never worked with its files, or no server that stays has saved one."""
    servers = [host for host in facts.contract.servers_in(datacenter) if facts.settings_of(host).backup_dir]
    if not servers or any(host.key not in facts.reports for host in servers):
        return False
    reports = [facts.reports[host.key] for host in servers]
    return any(report.is_backup_unproven for report in reports) or not any(report.has_backup for report in reports)
