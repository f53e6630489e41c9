"""Decides in which order, and in which groups, `restart` restarts the hosts."""

from __future__ import annotations

from collections.abc import Sequence

from ...consul.raft import compute_quorum
from ...model.contract import Contract, Host, group_by_datacenter, group_by_machine
from ...phases.hosts.clients import create_batches
from ...phases.servers.server_changes import find_rank
from ...policy.facts import Facts
from ...policy.host_actions import list_interrupted
from ...policy.observations import Observations
from ...policy.voters import list_voting_servers


def list_restart_groups(facts: Facts) -> list[list[Host]]:
    """Returns the groups of hosts that restart together, in order: single servers, and then batches of clients."""
    batches = []
    for datacenter in facts.selection.datacenters:
        servers = [host for host in facts.compared_hosts if host.is_server and host.datacenter == datacenter]
        batches += [[host] for host in sorted(servers, key=lambda host: find_rank(facts, host, replaced=[]))]
    batches += create_batches(facts, [host for host in facts.compared_hosts if not host.is_server])
    batches = put_app_leaders_last(facts.observed, batches)

    urgent_hosts = list_urgent_hosts(facts)
    urgent = [batch for batch in batches if any(host in urgent_hosts for host in batch)]
    others = [batch for batch in batches if not any(host in urgent_hosts for host in batch)]
    return join_hosts_of_machines(facts.compared_hosts, urgent + others) if facts.options.reboot else urgent + others


def list_urgent_hosts(facts: Facts) -> set[Host]:
    """Returns the hosts that go first: those at which the last run has stopped, and those with a bad disk."""
    with_bad_disk = [host for host in facts.compared_hosts if host.key in facts.observed.bad_disks]
    return {*list_interrupted(facts), *with_bad_disk}


def join_hosts_of_machines(hosts: Sequence[Host], batches: Sequence[Sequence[Host]]) -> list[list[Host]]:
    """Moves all hosts of a machine into the batch of the machine's first host, because they reboot together."""
    waiting = group_by_machine(hosts)
    groups = []
    for batch in batches:
        group = []
        for host in batch:
            group += waiting.pop(host.machine, [])
        if group:
            groups.append(group)
    return groups


def put_app_leaders_last(observed: Observations, batches: Sequence[Sequence[Host]]) -> list[list[Host]]:
    """Moves the hosts that lead an application to the end, so that the application fails over only once."""
    machines = {host.machine for host, _ in observed.app_leaders}
    early = [[host for host in batch if host.machine not in machines] for batch in batches]
    late = [[host for host in batch if host.machine in machines] for batch in batches]
    return [batch for batch in early + late if batch]


def group_servers(facts: Facts, hosts: Sequence[Host]) -> dict[str, list[Host]]:
    """Returns the servers that stop with these hosts, by datacenter.

    A reboot also stops those that something else manages.
    """
    machines = {host.machine for host in hosts} if facts.options.reboot else set()
    stopping = [*hosts, *(host for host in facts.contract.unmanaged if host.machine in machines)]
    return group_by_datacenter(
        host for host in stopping if host.is_server and facts.observed.is_available(host.datacenter)
    )


def has_outage(contract: Contract, servers: Sequence[Host]) -> bool:
    """Whether the datacenter has no quorum while these servers are down."""
    voters = list_voting_servers(contract, servers[0].datacenter)
    return len(set(voters) - set(servers)) < compute_quorum(len(voters))


def list_one_host_per_machine(hosts: Sequence[Host]) -> list[Host]:
    """Returns one host of each machine."""
    return list({host.machine: host for host in hosts}.values())
