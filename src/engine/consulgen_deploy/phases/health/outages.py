"""The check before a restart or a removal: each service on these hosts must have a healthy instance elsewhere."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...consul.api import Json, call
from ...model.contract import Host, group_by_datacenter, name_hosts
from ...model.errors import DeployError, TimedOut
from ...model.options import OUTAGE
from ...model.state import HostRecord
from ...run.connections import Connections
from ...run.run import Run
from .checks import list_services, read_attempts


def await_spare_instances(connections: Connections, hosts: Sequence[Host], restarting: Sequence[Host]) -> None:
    """Returns once these hosts can change without an outage of a service. Raises DeployError.

    restarting: those of them whose agent restarts. The others interrupt only the services whose proxy restarts.
    """
    facts = connections.facts
    if facts.options.command == "restore":  # The restored catalog is out of date until these restarts are done.
        return
    affected = [host for host in hosts if host in restarting or facts.observed.reports[host.key].interrupted_proxies]
    agents = [host for host in affected if host.is_agent and facts.observed.is_available(host.datacenter)]
    for datacenter, datacenter_hosts in group_by_datacenter(agents).items():
        stopping = [host for host in datacenter_hosts if host in restarting]
        names = read_healthy_services(connections, datacenter, stopping) if stopping else set()
        for host in datacenter_hosts:
            if host not in stopping:
                names |= read_proxied_services(connections, host)
        await_other_instances(connections, datacenter, datacenter_hosts, sorted(names))


def read_healthy_services(connections: Connections, datacenter: str, agents: Sequence[Host]) -> set[str]:
    """Returns the names of the agents' healthy services, without the service `consul`. Raises TimedOut."""
    attempts = read_attempts(connections, datacenter, agents).values()
    return {name for attempt in attempts for name in attempt.healthy_services} - {"", "consul"}


def read_proxied_services(connections: Connections, host: Host) -> set[str]:
    """Returns the names of the running proxies that the host restarts, and of their services. Raises TimedOut."""
    api = connections.apis[host.datacenter]
    request = call("GET", "catalog/node/{}", host.node)
    [node] = connections.retry(f"{host.datacenter} to answer", lambda: api.read(request))
    services = (node or {}).get("Services") or {}
    names = set()
    for proxy_id in services.keys() & connections.facts.observed.reports[host.key].interrupted_proxies:
        proxy = services[proxy_id]
        names.add(proxy["Service"])
        if destination := (proxy.get("Proxy") or {}).get("DestinationServiceName"):
            names.add(destination)
    return names


def await_other_instances(
    connections: Connections, datacenter: str, agents: Sequence[Host], services: Sequence[str]
) -> None:
    """Waits until each service has a healthy instance outside of these agents. Raises DeployError.

    It doesn't wait for a service that runs only on these agents, or that has no healthy instance at all.
    """
    facts = connections.facts
    if OUTAGE in facts.options.accept:
        return
    stopping_nodes = {host.node.lower() for host in agents}
    other_hosts = [host for host in facts.contract.all_hosts if host.datacenter == datacenter and host not in agents]

    def would_lose_last_instance(service: str, instances: Sequence[Json]) -> bool:
        nodes = set()
        healthy_nodes = set()
        for instance in instances:
            node = instance["Node"]["Node"].lower()
            nodes.add(node)
            if is_healthy(instance):
                healthy_nodes.add(node)
        if not healthy_nodes or healthy_nodes - stopping_nodes:
            return False
        is_declared_elsewhere = any(service in host.services and not host.optional for host in other_hosts)
        return is_declared_elsewhere or bool(nodes - stopping_nodes)

    def read_obstacles() -> list[str]:
        requests = [call("GET", "health/service/{}", service, fields=("Node", "Checks")) for service in services]
        bodies = connections.apis[datacenter].read(*requests)
        return [
            f"{service} has no other healthy instance"
            for service, instances in zip(services, bodies)
            if would_lose_last_instance(service, instances)
        ]

    await_other_hosts(connections, name_hosts(agents), read_obstacles)


def await_replacements(run: Run, agents: Sequence[HostRecord], awaits_absent_hosts: bool) -> None:
    """Returns once these old agents can go without leaving a lookup empty that other instances are meant to answer.

    The checks of a new instance are critical until they have run, and no gate waits for that. Raises DeployError.

    awaits_absent_hosts: whether the services of hosts that the run skips, such as optional ones that are off, count as
    meant to answer. That is false if a successor is about to start, and to bring the services back.
    """
    facts = run.facts
    if OUTAGE in facts.options.accept or facts.options.command == "restore" or facts.contract.is_external:
        return
    for datacenter in facts.contract.datacenters:
        leaving = [record for record in agents if record.datacenter == datacenter]
        if not leaving or not facts.observed.is_available(datacenter):
            continue
        hosts = [host for host in facts.contract.hosts.values() if host.datacenter == datacenter]
        absent = [host for host in hosts if awaits_absent_hosts and host.key not in facts.observed.reports]
        await_replacements_in(run.connections, datacenter, leaving, {name for host in absent for name in host.services})


def await_replacements_in(
    connections: Connections, datacenter: str, records: Sequence[HostRecord], absent_services: set[str]
) -> None:
    api = connections.apis[datacenter]
    leaving_nodes = {record.node.lower() for record in records}
    requests = [call("GET", "catalog/node/{}", record.node) for record in records]
    nodes = connections.retry(f"{datacenter} to answer", lambda: api.read(*requests))
    services = sorted({name for node in nodes for name in list_services(node or {})} - {"consul"})

    def read_obstacles() -> list[str]:
        fields = ("Node", "Service", "Checks")
        bodies = api.read(*(call("GET", "health/service/{}", service, fields=fields) for service in services))
        return [
            f"{selection} has no other healthy instance"
            for instances in bodies
            for selection in list_lost_selections(instances or [], leaving_nodes, absent_services)
        ]

    if services:
        await_other_hosts(connections, name_hosts(records), read_obstacles)


def list_lost_selections(instances: Sequence[Json], leaving_nodes: set[str], absent_services: set[str]) -> list[str]:
    """Returns what selects a healthy instance on these nodes, and only unhealthy or absent instances elsewhere."""
    answered_by_leaving: set[str] = set()
    answered_by_others: set[str] = set()
    meant_for_others = set(absent_services)
    for instance in instances:
        selections = list_selections(instance["Service"])
        if instance["Node"]["Node"].lower() in leaving_nodes:
            if is_healthy(instance):
                answered_by_leaving |= selections
        elif is_healthy(instance):
            answered_by_others |= selections
        else:
            meant_for_others |= selections
    return sorted((answered_by_leaving & meant_for_others) - answered_by_others)


def list_selections(service: Json) -> set[str]:
    """Returns the ways to look up an instance: by its service alone, with one tag, or with one value of its meta."""
    name = service["Service"]
    with_tags = {f"{tag}.{name}" for tag in service.get("Tags") or []}
    with_meta = {f"{name} with {key}={value}" for key, value in (service.get("Meta") or {}).items()}
    return {name} | with_tags | with_meta


def is_healthy(instance: Json) -> bool:
    return all(check["Status"] != "critical" for check in instance["Checks"])


def await_other_hosts(connections: Connections, hosts: str, read_obstacles: Callable[[], list[str]]) -> None:
    """Waits until nothing keeps these hosts from stopping. Raises DeployError."""
    try:
        connections.wait_until(f"other hosts to take over from {hosts}", read_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} To go on anyway, add {connections.facts.options.format_accept(OUTAGE)}.") from None
