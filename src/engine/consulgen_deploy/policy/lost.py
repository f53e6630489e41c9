"""Decides which hosts must block the servers that a recovery or a restore has given up as lost.

With its old data, a lost server can come back as a healthy voter that has other keys. Two of them can even elect a
leader of their own. So no agent may talk to them until a run has moved their data aside, which is called a reset.

Until then, each agent has a "fence": a rule in its systemd unit that blocks these addresses. Fences also keep an empty
or former primary datacenter apart from the other datacenters.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..hosts.relay_client import Inspection
from ..model.bundle import Bundle
from ..model.contract import Contract, Host
from ..model.errors import list_names
from ..model.options import NO_FENCE
from ..model.state import HostRecord
from ..model.state_view import StateView
from .facts import Facts
from .federation import reports_leader
from .install_options import list_addresses
from .leaderless import list_old_servers_with_data
from .observations import Observations


def list_lost_servers(state: StateView) -> list[HostRecord]:
    return [record for datacenter in state.datacenters.values() for record in datacenter.lost.values()]


def find_host(contract: Contract, record: HostRecord) -> Host | None:
    """Returns the server in the bundle, or None if the bundle no longer has it."""
    host = contract.hosts.get(record.key)
    return host if host and host.identity == record.identity else None


def can_reset(facts: Facts, record: HostRecord) -> bool:
    """Whether this run reaches the machine at the lost server's address, and may move any old data there aside."""
    if facts.selection.is_limited or facts.observed.recoveries or not facts.covers(record.datacenter):
        return False
    if find_host(facts.contract, record):
        return record.key in facts.observed.inspections
    has_new_host = any(host.address == record.address for host in facts.compared_hosts)
    return record.id in facts.observed.inspections or has_new_host


def is_exposed(contract: Contract, host: Host, record: HostRecord) -> bool:
    """Whether the host would talk to the lost server: in its own datacenter, or through the WAN pool."""
    if not host.is_agent or host.address == record.address:
        return False
    is_federated = record.datacenter in contract.cluster_of(host.datacenter).datacenters
    return host.datacenter == record.datacenter or (host.is_server and is_federated)


def can_fence(bundle: Bundle, host: Host) -> bool:
    return host.managed and bundle.settings_of(host).service_manager == "systemd"


def list_unfenced(facts: Facts, record: HostRecord) -> list[str]:
    """Returns the names of the hosts and pools that would talk to the lost server, and that can't get a fence."""
    hosts = [host for host in facts.contract.all_hosts if host.datacenter in facts.contract.datacenters]
    hosts = [host for host in hosts if is_exposed(facts.contract, host, record)]
    hosts = [host for host in hosts if facts.options.lost.isdisjoint([host.name, host.key])]
    names = [host.name for host in hosts if not can_fence(facts.bundle, host) or not list_addresses([record])]
    return names + [f"the pool {pool.name}" for pool in facts.contract.pools if pool.datacenter == record.datacenter]


def describe_missing_fences(facts: Facts, lost: Sequence[HostRecord]) -> str:
    """Returns a refusal if a host can't block one of these servers. Empty if the operator promises to keep them off."""
    if NO_FENCE in facts.options.accept:
        return ""
    for record in lost:
        names = list_unfenced(facts, record)
        if names:
            return (
                f"ConsulGen can't fence {list_names(names)} off from {record.name}. If that server came back, Consul "
                "would acknowledge writes that are then lost. Make sure that all lost servers stay off, and add "
                f"{facts.options.format_accept(NO_FENCE)}."
            )
    return ""


def list_fenced_addresses(facts: Facts, host: Host) -> list[str]:
    """Returns the addresses that the host must not talk to after this run."""
    lost = [record for record in list_lost_servers(facts.state) if not can_reset(facts, record)]
    addresses = set(list_addresses(record for record in lost if is_exposed(facts.contract, host, record)))
    if host.is_server:
        addresses.update(list_fenced_datacenters(facts, host.datacenter))
    return sorted(addresses) if addresses and can_fence(facts.bundle, host) else []


def list_unsaved_servers(facts: Facts, primary: str) -> list[Host | HostRecord]:
    """Returns the servers that the primary must block, because their datacenter can't save its snapshot yet."""
    names = [name for name in facts.state[primary].unsaved_secondaries if not reports_leader(facts.observed, name)]
    if not names:
        return []
    hosts: list[Host | HostRecord] = [*facts.contract.all_hosts, *facts.old_hosts]
    return [host for host in hosts if host.is_server and host.datacenter in names]


def list_kept_fences(facts: Facts, record: HostRecord) -> list[str]:
    """Returns the addresses that an old server goes on blocking. The bundle lacks it, so it can't get new fences."""
    if record.datacenter not in facts.contract.datacenters:  # A removed primary must stay fenced off until it is gone.
        return list(record.fenced)
    lost = [server for server in list_lost_servers(facts.state) if not can_reset(facts, server)]
    needed = [*list_addresses(lost), *list_fenced_datacenters(facts, record.datacenter)]
    return [address for address in record.fenced if address in needed]


def find_unfenced_servers(facts: Facts, primary: str) -> Iterator[str]:
    """Yields a refusal if an old server of the primary would let an unsaved secondary replicate from it."""
    addresses = set(list_addresses(list_unsaved_servers(facts, primary)))
    running = [record for record in list_old_servers_with_data(facts, primary) if not facts.state.is_lost(record)]
    names = [record.name for record in running if not addresses <= set(record.fenced)]
    if names:
        yield (
            f"The inventory no longer has {list_names(names)}, so ConsulGen can't block the other datacenters from "
            f"replicating from {primary}. Keep the old servers in the inventory for this run."
        )


def list_hosts_with_wrong_fences(facts: Facts) -> list[Host]:
    return [
        host
        for host in facts.compared_hosts
        if facts.observed.reports[host.key].fenced != list_fenced_addresses(facts, host)
    ]


def find_inspection(contract: Contract, observed: Observations, record: HostRecord) -> Inspection | None:
    """Returns the inspection of the server's machine. None if that is unreachable."""
    return observed.inspections.get(record.key if find_host(contract, record) else record.id)


def list_fenced_datacenters(facts: Facts, datacenter: str) -> list[str]:
    """Returns the addresses in other datacenters that this datacenter's servers must block.

    These belong to a former primary, and to the secondaries that haven't saved their snapshot.
    """
    primary = facts.contract.primary_of(datacenter)
    return [*facts.state[primary].old_primary_servers, *list_addresses(list_unsaved_servers(facts, datacenter))]
