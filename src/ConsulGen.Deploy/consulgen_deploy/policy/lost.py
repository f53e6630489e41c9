"""Servers that a recovery or a restore has left behind. Nothing here changes anything.

With its old data, such a server can become a healthy voter that has other keys, and two of them can elect a leader of
their own. So no agent may talk to them until their data is moved aside.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..hosts.relay_client import Inspection
from ..model.contract import Host
from ..model.errors import list_names
from ..model.options import NO_FENCE
from ..model.state import HostRecord
from .facts import Facts
from .federation import reports_leader
from .host_actions import list_addresses
from .leaderless import list_old_servers_with_data


def list_lost_servers(facts: Facts) -> list[HostRecord]:
    return [record for datacenter in facts.state.datacenters.values() for record in datacenter.lost.values()]


def find_host(facts: Facts, record: HostRecord) -> Host | None:
    """Returns the server in the bundle, or None if the bundle no longer has it."""
    host = facts.contract.hosts.get(record.key)
    return host if host and host.identity == record.identity else None


def can_reset(facts: Facts, record: HostRecord) -> bool:
    """Whether this run can make sure that the machine at its address doesn't have the old data."""
    if facts.is_limited or facts.recoveries or not facts.covers(record.datacenter):
        return False
    if find_host(facts, record):
        return record.key in facts.inspections
    return record.id in facts.inspections or any(host.address == record.address for host in facts.hosts)


def is_exposed(facts: Facts, host: Host, record: HostRecord) -> bool:
    """Whether the host would talk to that server: in its datacenter, or through the WAN pool."""
    if not host.is_agent or host.address == record.address:
        return False
    is_federated = record.datacenter in facts.contract.cluster_of(host.datacenter).datacenters
    return host.datacenter == record.datacenter or (host.is_server and is_federated)


def can_fence(facts: Facts, host: Host) -> bool:
    return host.managed and facts.settings_of(host).service_manager == "systemd"


def list_unfenced(facts: Facts, record: HostRecord) -> list[str]:
    """Returns the names of the hosts and pools that would talk to that server, and that can't get a fence
    against it.
    """
    hosts = [host for host in facts.contract.all_hosts if host.datacenter in facts.contract.datacenters]
    hosts = [host for host in hosts if is_exposed(facts, host, record)]
    hosts = [host for host in hosts if facts.options.lost.isdisjoint([host.name, host.key])]
    names = [host.name for host in hosts if not can_fence(facts, host) or not list_addresses([record])]
    return names + [f"the pool {pool.name}" for pool in facts.contract.pools if pool.datacenter == record.datacenter]


def describe_missing_fences(facts: Facts, lost: list[HostRecord]) -> str:
    """Returns a refusal if a host can't be fenced off from a lost server, unless the operator keeps these
    servers off.
    """
    for record in lost if NO_FENCE not in facts.options.accept else []:
        names = list_unfenced(facts, record)
        if names:
            return (
                f"ConsulGen can't fence {list_names(names)} off from {record.name}. If that server came back, Consul "
                "would acknowledge writes that are then lost. Make sure that all lost servers stay off, and add "
                f"{facts.options.spell_accept(NO_FENCE)}."
            )
    return ""


def list_fenced(facts: Facts, host: Host) -> list[str]:
    """Returns the addresses that the host must not talk to after this run."""
    lost = [record for record in list_lost_servers(facts) if not can_reset(facts, record)]
    addresses = set(list_addresses(record for record in lost if is_exposed(facts, host, record)))
    if host.is_server:
        addresses.update(list_fenced_datacenters(facts, host.datacenter))
    return sorted(addresses) if addresses and can_fence(facts, host) else []


def list_unsaved_servers(facts: Facts, primary: str) -> list[Host | HostRecord]:
    """Returns the servers of the secondary datacenters that must not copy this one, because this run can't save their
    snapshots.
    """
    names = [name for name in facts.state[primary].unsaved_secondaries if not reports_leader(facts, name)]
    if not names:
        return []
    hosts: list[Host | HostRecord] = [*facts.contract.all_hosts, *facts.old_hosts]
    return [host for host in hosts if host.is_server and host.datacenter in names]


def list_kept_fences(facts: Facts, record: HostRecord) -> list[str]:
    """Returns the fences that an old server keeps in this run. It can't get new ones."""
    if record.datacenter not in facts.contract.datacenters:  # It can be an empty primary that a promotion replaces.
        return record.fenced
    lost = [one for one in list_lost_servers(facts) if not can_reset(facts, one)]
    needed = [*list_addresses(lost), *list_fenced_datacenters(facts, record.datacenter)]
    return [address for address in record.fenced if address in needed]


def find_unfenced_servers(facts: Facts, primary: str) -> Iterator[str]:
    addresses = set(list_addresses(list_unsaved_servers(facts, primary)))
    running = [record for record in list_old_servers_with_data(facts, primary) if not facts.state.is_lost(record)]
    names = [record.name for record in running if not addresses <= set(record.fenced)]
    if names:
        yield (
            f"The inventory no longer has {list_names(names)}, so ConsulGen can't block the other datacenters from "
            f"replicating from {primary}. Keep the old servers in the inventory for this run."
        )


def list_hosts_with_wrong_fences(facts: Facts) -> list[Host]:
    return [host for host in facts.hosts if facts.reports[host.key].fenced != list_fenced(facts, host)]


def find_inspection(facts: Facts, record: HostRecord) -> Inspection | None:
    """Returns the inspection of the server's machine. None if that is unreachable."""
    return facts.inspections.get(record.key if find_host(facts, record) else record.id)


def list_fenced_datacenters(facts: Facts, datacenter: str) -> list[str]:
    """Returns the addresses in other datacenters that this one's servers must avoid: a former primary, and secondaries
    without a snapshot.
    """
    primary = facts.contract.primary_of(datacenter)
    return [*facts.state[primary].old_primary_servers, *list_addresses(list_unsaved_servers(facts, datacenter))]
