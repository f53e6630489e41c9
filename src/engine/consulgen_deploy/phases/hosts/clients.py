"""Changes hosts in batches: clients, load balancers, and the servers that only need a reload.

The hosts of a batch change at the same time, and must pass their health gate before the next batch starts. The first
batches have single hosts, the canaries, so that a bad change breaks as little as possible.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from ...hosts.report import Action
from ...model.constants import RESTART_PERCENT
from ...model.contract import Host, name_hosts
from ...policy.addresses import find_address_to_keep
from ...policy.facts import Facts
from ...policy.host_actions import find_action, is_new, list_changed_checks, needs_change, needs_own_step, stays_up
from ...policy.install_options import create_apply_options
from ...policy.old_hosts import list_replaced_hosts
from ...run.connections import Connections
from ...run.run import Run
from ..health.checks import list_tested_checks, read_attempts
from ..health.outages import await_spare_instances
from ..step import Step
from .host_changes import change_hosts
from .removal import decide_removal_before_successors
from .stale_nodes import decide_node_repairs


def decide_primary_gateways(facts: Facts) -> Iterator[Step]:
    """Changes the clients with the mesh gateways through which secondary datacenters reach the primary."""
    return decide_batches(facts, [host for host in facts.compared_hosts if host.primary_gateway])


def decide_client_changes(facts: Facts) -> Iterator[Step]:
    return decide_batches(facts, [host for host in facts.compared_hosts if not host.primary_gateway])


def decide_batches(facts: Facts, hosts: Sequence[Host]) -> Iterator[Step]:
    hosts = [host for host in hosts if needs_change(facts, host) and not is_changed_elsewhere(facts, host)]
    for datacenter in facts.selection.datacenters:
        yield from decide_node_repairs(
            facts, datacenter, [host for host in hosts if host.datacenter == datacenter and not host.is_server]
        )
    for batch in create_batches(facts, hosts):
        # An old host keeps serving until just before the batch of the host that replaces it.
        replaced = [record for host in batch for record in list_replaced_hosts(facts, host)]
        for record in replaced:
            if record.is_server:
                yield from decide_removal_before_successors([record])
        yield from decide_removal_before_successors([record for record in replaced if not record.is_server])
        yield Step(partial(change_batch, hosts=batch), f"{find_verb(facts, batch)} {name_hosts(batch)}")


def is_changed_elsewhere(facts: Facts, host: Host) -> bool:
    """Whether an earlier phase changes this server. That matters in a preview, which hasn't executed that phase."""
    if not facts.observed.is_available(host.datacenter):
        return host.is_server
    return host.is_server and needs_own_step(facts, host)


def create_batches(facts: Facts, hosts: Sequence[Host]) -> list[list[Host]]:
    """Returns the hosts in the batches in which they change.

    Hosts on which a change has failed before come first, and the first of them alone.
    """
    failed = [host for host in hosts if facts.state.find_attempt(host)]
    others = [host for host in hosts if not facts.state.find_attempt(host)]
    batches = [failed[:1], *order_batches(facts, failed[1:]), *order_batches(facts, others)]
    return [batch for batch in batches if batch]


def order_batches(facts: Facts, hosts: Sequence[Host]) -> list[list[Host]]:
    """Returns the batches from the least to the most disruptive: reloads, starts, restarts, and load balancers."""
    staying_up = [host for host in hosts if stays_up(facts, host)]
    reloading = [host for host in staying_up if not facts.observed.reports[host.key].restarts_proxy]
    restarting_proxy = [host for host in staying_up if facts.observed.reports[host.key].restarts_proxy]
    starting = [host for host in hosts if host.is_agent and find_action(facts, host) is Action.START]
    restarting = [host for host in hosts if host.is_agent and find_action(facts, host) is Action.RESTART]

    batches = []
    for datacenter in facts.selection.datacenters:
        batches += split_off_canaries(facts, [host for host in reloading if host.datacenter == datacenter])

    # Replacing an old agent interrupts its services, like a restart. All other agents can start at once.
    # Hosts that bring more instances of a service come first, because they can answer while others are replaced.
    replacing = [host for host in starting if list_replaced_hosts(facts, host)]
    batches.append([host for host in starting if host not in replacing])
    batches += group_by_batch(facts, [host for host in replacing if has_more_services(facts, host)])
    batches += group_by_batch(facts, [host for host in replacing if not has_more_services(facts, host)])

    # The restart of a proxy interrupts a service just as the restart of its agent does.
    batches += [[host] for host in restarting_proxy if host.is_server]
    batches += group_by_batch(facts, restarting + [host for host in restarting_proxy if not host.is_server])

    balancers = [host for host in hosts if not host.is_agent]
    batches += [[host] for host in balancers if find_action(facts, host) is not Action.START]
    batches += [[host] for host in balancers if find_action(facts, host) is Action.START]
    return batches


def has_more_services(facts: Facts, host: Host) -> bool:
    """Whether the host has a service that the old hosts which it replaces lack."""
    return bool(set(host.services) - {name for record in list_replaced_hosts(facts, host) for name in record.services})


def split_off_canaries(facts: Facts, hosts: Sequence[Host]) -> list[list[Host]]:
    """Returns the batches of one datacenter's reloads.

    One server tries the change, then one client, because their files differ. Then one host for each service whose
    health checks change. Then all others follow at once.
    """
    # Servers come before clients. Within a role, a host that really reloads is a better test than one that doesn't.
    hosts = sorted(hosts, key=lambda host: (not host.is_server, find_action(facts, host) is not Action.RELOAD))
    first_of_role: dict[str, Host] = {}
    for host in hosts:
        first_of_role.setdefault(host.role, host)
    tried = {
        service for host in first_of_role.values() for service in list_changed_checks(facts.observed, facts.state, host)
    }
    canaries = []
    others = []
    for host in hosts:
        services = set(list_changed_checks(facts.observed, facts.state, host))
        if services - tried:
            canaries.append(host)
            tried |= services
        elif host is not first_of_role[host.role]:
            others.append(host)
    return [*([host] for host in first_of_role.values()), canaries, others]


def group_by_batch(facts: Facts, hosts: Sequence[Host]) -> list[list[Host]]:
    """Groups the hosts by `Host.batch`. The generator has chosen these batches so that each service stays up.

    It doesn't know the services that applications register, so these can split a batch.
    """
    batches: dict[tuple[int, int], list[Host]] = {}
    for host in hosts:
        batches.setdefault((facts.selection.datacenters.index(host.datacenter), host.batch), []).append(host)
    limits = {name: find_restart_limits(facts, name) for name in {host.datacenter for host in hosts}}
    ordered = [batches[position] for position in sorted(batches)]
    return [part for batch in ordered for part in split_batch(facts, batch, limits[batch[0].datacenter])]


def list_services(facts: Facts, host: Host) -> set[str]:
    """Returns the names of the services in the host's files, and of those that applications have registered there."""
    return {*host.services, *facts.observed.reports[host.key].registered_services}


def find_restart_limits(facts: Facts, datacenter: str) -> dict[str, int]:
    """Returns how many hosts may restart at once, for each service that an application has registered."""
    hosts = [host for host in facts.compared_hosts if host.datacenter == datacenter]
    host_counts = Counter(name for host in hosts for name in list_services(facts, host))
    registered = {name for host in hosts for name in facts.observed.reports[host.key].registered_services}
    return {name: max(1, host_counts[name] * RESTART_PERCENT // 100) for name in registered}


def split_batch(facts: Facts, batch: Sequence[Host], limits: Mapping[str, int]) -> Iterator[list[Host]]:
    """Yields parts of the batch, in which no service has more hosts than its limit."""
    waiting = list(batch)
    while waiting:
        part, later = [], []
        restarting: Counter[str] = Counter()
        for host in waiting:
            services = list_services(facts, host) & limits.keys()
            if all(restarting[name] < limits[name] for name in services):
                part.append(host)
                restarting.update(services)
            else:
                later.append(host)
        yield part
        waiting = later


def find_verb(facts: Facts, batch: Sequence[Host]) -> str:
    """Returns the first word of the batch's title, such as "Restart"."""
    if all(is_new(facts, host) for host in batch):
        return "Add"
    verbs = {Action.START: "Start", Action.RESTART: "Restart", Action.RELOAD: "Reload", Action.NONE: "Check"}
    found = {verbs.get(find_action(facts, host), "Change") for host in batch}
    return found.pop() if len(found) == 1 else "Change"


def change_batch(run: Run, hosts: Sequence[Host]) -> None:
    # One host tries another spelling of its address, because only the hosts know what a template gives.
    first = [host for host in hosts if find_address_to_keep(run.facts, host)][:1]
    rest = [host for host in hosts if host not in first]
    canaries = read_missing_canaries(run.connections, rest) if len(rest) > 1 else []
    others = [host for host in rest if host not in canaries]
    for group in (first, canaries, others):
        if not group:
            continue
        restarting = [host for host in group if find_action(run.facts, host) is Action.RESTART]
        await_spare_instances(run.connections, group, restarting)
        # install.sh always restarts a client that needs it. It must not restart a server, which has no quorum check
        # here.
        change_hosts(run, {host: create_apply_options(run.facts, host, may_restart_server=False) for host in group})


def read_missing_canaries(connections: Connections, hosts: Sequence[Host]) -> list[Host]:
    """Returns the hosts that must try a changed health check before the rest of their batch. Raises TimedOut.

    If a service was already failing on the earlier canaries, nothing has tested its new checks yet. Each datacenter
    needs its own test, because a service can have other checks there.
    """
    facts = connections.facts
    canaries = []
    for datacenter in facts.observed.datacenters:
        tested = set(facts.progress.proven_checks.get(datacenter, ()))
        agents = [host for host in hosts if host.datacenter == datacenter and host.is_agent]
        candidates = [host for host in agents if set(list_changed_checks(facts.observed, facts.state, host)) - tested]
        if not candidates:
            continue
        for host, attempt in read_attempts(connections, datacenter, candidates).items():
            services = list_tested_checks(facts.observed, facts.state, host, attempt)
            if services - tested:
                canaries.append(host)
                tested |= services
    return canaries
