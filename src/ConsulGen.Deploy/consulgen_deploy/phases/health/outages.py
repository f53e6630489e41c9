"""The check before a restart: each service on the restarting hosts must have a healthy instance somewhere else."""

from __future__ import annotations

from collections.abc import Sequence

from ...consul.api import Json, call
from ...model.contract import Host, group_by_datacenter, name_hosts
from ...model.errors import DeployError, TimedOut
from ...model.options import OUTAGE
from ...run.connections import Connections
from .checks import read_attempts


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
            if all(check["Status"] != "critical" for check in instance["Checks"]):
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

    try:
        connections.wait_until(f"other hosts to take over from {name_hosts(agents)}", read_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} To go on anyway, add {facts.options.format_accept(OUTAGE)}.") from None
