"""Finds the old hosts: those that the cluster has, and that the bundle no longer has."""

from __future__ import annotations

from collections.abc import Sequence

from ..consul.members import ALIVE
from ..consul.raft import find_ip, is_peer
from ..hosts.report import Report
from ..model.contract import SERVER, Contract, Host
from ..model.state import HostRecord, identify
from .facts import Facts
from .observations import Observations


def find_old_hosts(facts: Facts) -> list[HostRecord]:
    """Returns recorded hosts that the bundle no longer has, and servers that it never had."""
    wanted = {identify(host) for host in facts.contract.hosts.values()}
    staying = {host.key for host in facts.contract.unmanaged} | facts.observed.running_old_hosts.keys()
    old = [record for record in facts.state.list_records() if record.id not in wanted and record.key not in staying]
    for datacenter in facts.observed.datacenters:
        if facts.contract.servers_in(datacenter):
            old += find_foreign_servers(facts.contract, facts.observed, datacenter, old)
    return sorted(old, key=lambda record: record.id)


def find_foreign_servers(
    contract: Contract, observed: Observations, datacenter: str, old: Sequence[HostRecord]
) -> list[HostRecord]:
    """Returns the unknown servers that are voters or alive.

    They have no machine, because ConsulGen didn't install them.
    """
    status = observed.datacenters[datacenter]
    known: list[Host | HostRecord] = [
        *contract.all_servers_in(datacenter),
        *(record for record in old if record.datacenter == datacenter and record.is_server),
    ]
    found = {}  # the Raft address, by node name
    for peer in status.peers:
        if peer.is_voter and not any(is_peer(server, peer) for server in known):
            found[find_ip(peer.address) if peer.node == "(unknown)" else peer.node] = peer.address
    names = {server.node.lower() for server in known}
    for name, member in status.members.items():
        if member.is_server and member.status == ALIVE and name not in names:
            host = f"[{member.address}]" if ":" in member.address else member.address
            found.setdefault(member.name, f"{host}:{member.rpc_port}")
    return [
        HostRecord(datacenter, name, f"foreign {raft}", SERVER, name, find_ip(raft), raft)
        for name, raft in found.items()
    ]


def list_replaced_hosts(facts: Facts, host: Host) -> list[HostRecord]:
    """Returns the old hosts that must be removed before this host can start."""
    report = facts.observed.reports.get(host.key)
    return [record for record in facts.old_hosts if is_in_the_way(record, host, report)]


def is_in_the_way(old: HostRecord, host: Host, report: Report | None) -> bool:
    """Whether the old host has the new host's name, service unit, node name, Raft address or ports."""
    if old.key == host.key or (report and old.is_occupant(report.occupant)):
        return True
    if old.datacenter != host.datacenter:
        return False
    if (host.node and old.node.lower() == host.node.lower()) or (host.raft and old.raft == host.raft):
        return True
    if host.is_server and old.is_server:  # Two servers with different Raft addresses can share a machine.
        return False
    # An old agent at the same address would keep the ports, even under another unit.
    is_new_agent = host.is_agent and report is not None and not report.is_installed
    return is_new_agent and old.is_agent and old.address == host.address


def list_machine_names(facts: Facts, record: HostRecord) -> list[str]:
    """Returns the Ansible names and addresses under which to look for an old host, the most likely one first.

    The list is empty if the run has nothing to remove from the host's machine.
    """
    # A record without a machine is a server that ConsulGen didn't install.
    if not record.machine or facts.contract.is_external:
        return []
    # The hosts of the bundle that have the old host's Ansible name now.
    successors = [facts.contract.hosts[key] for key, name in facts.machine_names.items() if name == record.machine]
    has_same_address = any(host.address == record.address for host in successors)

    # The load balancers of one machine share their files, so these stay as long as another one needs them.
    balancers = [identify(host) for host in successors if not host.is_agent]
    if not record.is_agent and has_same_address and balancers and record.id not in balancers:
        return []

    if record.machine not in facts.ansible_inventory:
        return [record.address]
    if not successors:
        return list(dict.fromkeys([record.machine, record.address]))
    reports = [facts.observed.reports[host.key] for host in successors if host.key in facts.observed.reports]
    is_same_machine = has_same_address or any(record.is_occupant(report.occupant) for report in reports)
    return [record.machine] if is_same_machine else [record.address]
