"""The gate for services that applications register: after a restart, each has as many healthy instances as before.

Such an instance can be missing altogether, so no critical check shows the loss. It may come back on any host, as the
job of a scheduler does.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ...consul.api import Api, call
from ...model.contract import Host, group_by_datacenter
from ...model.errors import Problem, ProblemKind, TimedOut, count, list_names
from ...model.options import FAILING_CHECKS
from ...model.state import Attempt
from ...run.connections import Connections
from ...run.run import Run
from .checks import list_critical, may_lose_registrations


def read_instances(api: Api, services: Sequence[str]) -> dict[str, list[str]]:
    """Returns the node of each healthy instance in lower case, by service. Raises ApiError.

    A node's maintenance doesn't count, because `restart` ends it only after the gates.
    """
    bodies = api.read(*(call("GET", "health/service/{}", name, fields=("Node", "Checks")) for name in services))
    return {
        name: [instance["Node"]["Node"].lower() for instance in body or [] if not list_critical(instance["Checks"])]
        for name, body in zip(services, bodies)
    }


def read_single_instance_warnings(connections: Connections, restarting: Sequence[Host]) -> Iterator[str]:
    """Yields a warning for each of these hosts that has all healthy instances of a service. Raises TimedOut."""
    facts = connections.facts
    agents = [host for host in restarting if host.is_agent and facts.observed.is_available(host.datacenter)]
    for datacenter, hosts in group_by_datacenter(agents).items():
        names = {
            name for host in hosts for name in [*host.services, *facts.observed.reports[host.key].registered_services]
        }
        if not names:
            continue
        read = partial(read_instances, connections.apis[datacenter], sorted(names))
        by_node: dict[str, list[str]] = {}
        for name, nodes in connections.retry(f"{datacenter} to answer", read).items():
            if len(set(nodes)) == 1:
                by_node.setdefault(nodes[0], []).append(name)
        for host in hosts:
            if services := by_node.get(host.node.lower()):
                yield (
                    f"Warning: {host.name} has the only healthy instance of {list_names(services)}. Lookups return an "
                    "empty list while it restarts."
                )


def add_instance_counts(run: Run, datacenter: str, attempts: Mapping[Host, Attempt]) -> dict[Host, Attempt]:
    """Returns the attempts with the number of healthy instances that must be back after each host's restart.

    A run counts each service only once, before the first of its hosts restarts. Raises TimedOut.
    """
    # Take the services of all hosts, because a scheduler can have moved one since the hosts were compared.
    hosts = [host for host in run.facts.compared_hosts if host.datacenter == datacenter]
    registered = {name for host in hosts for name in run.observed.reports[host.key].registered_services}
    services = {
        host: attempt.select_healthy(registered) - set(host.services)
        for host, attempt in attempts.items()
        if may_lose_registrations(run.facts, host)
    }

    nodes_by_service = run.progress.instances.setdefault(datacenter, {})
    uncounted = sorted({name for names in services.values() for name in names} - nodes_by_service.keys())
    if uncounted:
        api = run.connections.apis[datacenter]
        nodes_by_service.update(
            run.connections.retry(f"{datacenter} to answer", lambda: read_instances(api, uncounted))
        )

    removed = {record.node.lower() for record in run.progress.removed if record.datacenter == datacenter}
    counted = dict(attempts)
    for host, names in services.items():
        instances = {name: sum(node not in removed for node in nodes_by_service[name]) for name in sorted(names)}
        counted[host] = replace(attempts[host], instances=instances)
    return counted


def await_instances(connections: Connections, datacenter: str, hosts: Sequence[Host]) -> dict[Host, Problem]:
    """Waits until the counted instances are back. Returns what each host's services lack after the timeout."""
    facts = connections.facts
    attempts = {host: facts.state.find_attempt(host) for host in hosts}
    expected = {host: attempt.instances for host, attempt in attempts.items() if attempt and attempt.instances}
    if not expected or FAILING_CHECKS in facts.options.accept:
        return {}
    services = sorted({name for numbers in expected.values() for name in numbers})
    obstacles = {host: f"Can't count the instances of the services of {host.name}" for host in expected}

    def read_obstacles() -> list[str]:
        found = read_instances(connections.apis[datacenter], services)
        obstacles.clear()
        for host, numbers in expected.items():
            missing = [
                f"{name} has {len(found[name])} of {count(number, 'healthy instance')}"
                for name, number in numbers.items()
                if len(found[name]) < number
            ]
            if missing:
                obstacles[host] = f"Since the restart of {host.name}, {', and '.join(missing)}"
        return list(obstacles.values())

    with contextlib.suppress(TimedOut):
        connections.wait_until("the services to have all of their instances", read_obstacles)
    return {
        host: Problem(f"{text}. Timed out after {facts.options.timeout} s.", ProblemKind.FAILING_CHECK, host.key)
        for host, text in obstacles.items()
    }
