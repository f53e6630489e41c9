"""Changes hosts in batches: servers that only reload, clients, and load balancers."""

from collections.abc import Iterator
from functools import partial

from ..hosts.installer import Action
from ..model.contract import Host, name_hosts
from ..policy.facts import Facts
from ..policy.host_actions import (
    find_action,
    is_new,
    list_changed_checks,
    needs_change,
    needs_own_step,
    stays_up,
)
from ..policy.leftovers import list_replaced
from ..run.deployment import Deployment
from .catalog import decide_repairs
from .health import list_tested_checks, note_health
from .host_changes import change_hosts, create_options, keep_services_up
from .removal import decide_removal
from .step import Step


def decide_primary_gateways(deployment: Deployment) -> Iterator[Step]:
    return decide_batches(deployment, [host for host in deployment.hosts if host.primary_gateway])


def decide(deployment: Deployment) -> Iterator[Step]:
    return decide_batches(deployment, [host for host in deployment.hosts if not host.primary_gateway])


def decide_batches(deployment: Deployment, hosts: list[Host]) -> Iterator[Step]:
    hosts = [host for host in hosts if needs_change(deployment, host) and not is_changed_elsewhere(deployment, host)]
    for datacenter in deployment.datacenters:
        yield from decide_repairs(
            deployment, [host for host in hosts if host.datacenter == datacenter and not host.is_server]
        )
    for batch in create_batches(deployment, hosts):
        # A host that is replaced stays until its successor's turn.
        replaced = [record for host in batch for record in list_replaced(deployment, host)]
        for record in replaced:
            if record.is_server:
                yield from decide_removal(deployment, [record])
        yield from decide_removal(deployment, [record for record in replaced if not record.is_server])
        yield Step(partial(change_batch, deployment, batch), f"{find_verb(deployment, batch)} {name_hosts(batch)}")


def is_changed_elsewhere(facts: Facts, host: Host) -> bool:
    """Whether an earlier phase will change this server. Only a preview has to ask."""
    if host.datacenter not in facts.statuses:
        return host.is_server
    return host.is_server and needs_own_step(facts, host)


def create_batches(facts: Facts, hosts: list[Host]) -> list[list[Host]]:
    """Returns the hosts in the batches in which they change.

    Hosts on which a change has failed before come first, and the first of them alone.
    """
    failed = [host for host in hosts if facts.state.find_attempt(host)]
    others = [host for host in hosts if not facts.state.find_attempt(host)]
    batches = [failed[:1], *order_batches(facts, failed[1:]), *order_batches(facts, others)]
    return [batch for batch in batches if batch]


def order_batches(facts: Facts, hosts: list[Host]) -> list[list[Host]]:
    with_proxy = [host for host in hosts if stays_up(facts, host) and facts.reports[host.key].restarts_proxy]
    reloading = [host for host in hosts if stays_up(facts, host) and not facts.reports[host.key].restarts_proxy]
    agents = [host for host in hosts if host.is_agent and not stays_up(facts, host)]
    starting = [host for host in agents if find_action(facts, host) is Action.START]
    batches = []
    for datacenter in facts.datacenters:
        batches += split_off_canaries(facts, [host for host in reloading if host.datacenter == datacenter])
    # An old agent serves until it is replaced, so its successors start in the contract's batches.
    replacing = [host for host in starting if list_replaced(facts, host)]
    batches += group_by_batch(facts, replacing)
    batches.append([host for host in starting if host not in replacing])
    # A service is as unreachable while its proxy restarts as while its agent does.
    batches += [[host] for host in with_proxy if host.is_server]
    restarting = [host for host in agents if find_action(facts, host) is Action.RESTART]
    batches += group_by_batch(facts, restarting + [host for host in with_proxy if not host.is_server])
    balancers = [host for host in hosts if not host.is_agent]
    balancers.sort(key=lambda host: find_action(facts, host) is Action.START)
    return batches + [[host] for host in balancers]


def split_off_canaries(facts: Facts, hosts: list[Host]) -> list[list[Host]]:
    """Returns the batches of one datacenter's reloads.

    One server tries the change, then one client, because their files differ. Then one host for each service whose
    health checks change. Then all others follow at once.
    """
    hosts = sorted(hosts, key=lambda host: (not host.is_server, find_action(facts, host) is not Action.RELOAD))
    first_of_role: dict[str, Host] = {}
    for host in hosts:
        first_of_role.setdefault(host.role, host)
    tried = {service for host in first_of_role.values() for service in list_changed_checks(facts, host)}
    canaries, others = [], []
    for host in hosts:
        services = set(list_changed_checks(facts, host))
        if services - tried:
            canaries.append(host)
            tried |= services
        elif host is not first_of_role[host.role]:
            others.append(host)
    return [*([host] for host in first_of_role.values()), canaries, others]


def group_by_batch(facts: Facts, hosts: list[Host]) -> list[list[Host]]:
    batches: dict[tuple[int, int], list[Host]] = {}
    for host in hosts:
        batches.setdefault((facts.datacenters.index(host.datacenter), host.batch), []).append(host)
    return [batches[position] for position in sorted(batches)]


def find_verb(facts: Facts, batch: list[Host]) -> str:
    if all(is_new(facts, host) for host in batch):
        return "Add"
    verbs = {Action.START: "Start", Action.RESTART: "Restart", Action.RELOAD: "Reload", Action.NONE: "Check"}
    found = {verbs.get(find_action(facts, host), "Change") for host in batch}
    return found.pop() if len(found) == 1 else "Change"


def change_batch(deployment: Deployment, hosts: list[Host]) -> None:
    canaries = find_missing_canaries(deployment, hosts) if len(hosts) > 1 else []
    others = [host for host in hosts if host not in canaries]
    for group in filter(None, [canaries, others]):
        restarting = [host for host in group if find_action(deployment, host) is Action.RESTART]
        keep_services_up(deployment, group, restarting)
        # Without the option, install.sh restarts no server, even if one turns out to need it.
        change_hosts(deployment, {host: create_options(deployment, host, may_restart=False) for host in group})


def find_missing_canaries(deployment: Deployment, hosts: list[Host]) -> list[Host]:
    """Returns the hosts that must try a changed health check before the rest of their batch.

    If a service was failing on the hosts before these, nothing has tested its new checks yet. Each datacenter needs its
    own proof, because its services can have other checks.
    """
    canaries = []
    for datacenter in deployment.statuses:
        tested = set(deployment.progress.proven_checks.get(datacenter, ()))
        own = [host for host in hosts if host.datacenter == datacenter and host.is_agent]
        own = [host for host in own if set(list_changed_checks(deployment, host)) - tested]
        for host, attempt in note_health(deployment, datacenter, own).items() if own else ():
            services = list_tested_checks(deployment, host, attempt)
            if services - tested:
                canaries.append(host)
                tested |= services
    return canaries
