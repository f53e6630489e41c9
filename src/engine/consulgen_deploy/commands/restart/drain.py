"""Waits after the start of a maintenance, until callers no longer use what they have looked up before it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...consul.api import Json, call
from ...model.apps import CallerCache
from ...model.contract import Host, group_by_datacenter
from ...run.connections import Connections
from ...run.run import Run

DRAIN_SECONDS = 10


def drain(run: Run, agents: Sequence[Host]) -> None:
    """Waits for --drain, or as long as the callers of the agents' services need. Raises TimedOut."""
    seconds = run.options.drain
    if seconds is None:
        services = read_services(run.connections, agents)
        caches = list_caller_caches(run.options.caller_caches, services)
        seconds = max([DRAIN_SECONDS, *(cache.drain_seconds for cache in caches)]) if services else 0
    if seconds:
        run.operator.show_wait(f"draining for {seconds} s")
        run.connections.clock.sleep(seconds)


def read_drain_notes(connections: Connections, hosts: Sequence[Host]) -> Iterator[str]:
    """Yields why the hosts drain longer than usual, or why --drain is too short. Raises TimedOut."""
    options = connections.facts.options
    # There can be thousands of hosts, so one stands for all that have the same services.
    by_services = {}
    for host in hosts:
        names = frozenset([*host.services, *connections.facts.observed.reports[host.key].registered_services])
        if names:
            by_services[host.datacenter, names] = host
    services = read_services(connections, list(by_services.values()))
    for cache in list_caller_caches(options.caller_caches, services):
        seconds = cache.drain_seconds if options.drain is None else options.drain
        if seconds < cache.drain_seconds:
            yield f"Warning: Calls can fail with a drain of {seconds} s, because {cache.reason}. {cache.advice}"
        else:
            yield f"The drain takes {seconds} s, because {cache.reason}. {cache.advice}"


def list_caller_caches(caches: Sequence[CallerCache], services: Sequence[Json]) -> list[CallerCache]:
    """Returns the caches that can hold one of these instances."""
    meta_keys = {key for service in services for key in service.get("Meta") or {}}
    return [cache for cache in caches if cache.meta_key in meta_keys or (services and cache.is_declared)]


def read_services(connections: Connections, agents: Sequence[Host]) -> list[Json]:
    """Returns the catalog's instances on the agents, also those that applications have registered. Raises TimedOut.

    It leaves out the service `consul`, because nothing finds the servers through DNS.
    """

    def read_nodes() -> list[Json]:
        nodes = []
        for datacenter, hosts in group_by_datacenter(agents).items():
            nodes += connections.apis[datacenter].read(*(call("GET", "catalog/node/{}", host.node) for host in hosts))
        return [node for node in nodes if node]

    nodes = connections.retry("the catalog to answer", read_nodes)
    services = [service for node in nodes for service in (node["Services"] or {}).values()]
    return [service for service in services if service["Service"] != "consul"]
