"""The gate for services that applications register: after a restart, each has as many healthy instances as before.

Such an instance can be missing altogether, so no critical check shows the loss. It may come back on any host, as the
job of a scheduler does.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from functools import partial

from ..consul.api import Api, call
from ..model.contract import Host, group_by_datacenter
from ..model.errors import Problem, ProblemKind, TimedOut, count, list_names
from ..model.options import FAILING_CHECKS
from ..model.state import Attempt
from ..run.deployment import Deployment
from .health import list_critical, may_lose_registrations


def read_instances(api: Api, services: list[str]) -> dict[str, list[str]]:
    """Returns the node of each healthy instance in lower case, by service. Raises ApiError.

    A node's maintenance doesn't count, because `restart` ends it only after the gates.
    """
    bodies = api.read(*(call("GET", "health/service/{}", name, fields=("Node", "Checks")) for name in services))
    return {
        name: [instance["Node"]["Node"].lower() for instance in body or [] if not list_critical(instance["Checks"])]
        for name, body in zip(services, bodies)
    }


def describe_only_instances(deployment: Deployment) -> Iterator[str]:
    """Yields a warning for each selected host that has all healthy instances of a service. Raises TimedOut."""
    for datacenter, hosts in group_by_datacenter(host for host in deployment.hosts if host.is_agent).items():
        names = {name for host in hosts for name in [*host.services, *deployment.reports[host.key].registered_services]}
        if not names:
            continue
        read = partial(read_instances, deployment.apis[datacenter], sorted(names))
        by_node: dict[str, list[str]] = {}
        for name, nodes in deployment.retry(f"{datacenter} to answer", read).items():
            if len(set(nodes)) == 1:
                by_node.setdefault(nodes[0], []).append(name)
        for host in hosts:
            if services := by_node.get(host.node.lower()):
                yield (
                    f"Warning: {host.name} has the only healthy instance of {list_names(services)}. Lookups return an "
                    "empty list while it restarts."
                )


def count_instances(deployment: Deployment, datacenter: str, attempts: dict[Host, Attempt]) -> None:
    """Adds to each attempt how many instances its services had before the first of their hosts restarted."""
    known = deployment.progress.instances.setdefault(datacenter, {})
    # A scheduler can have moved a service since the hosts have reported theirs.
    reports = [deployment.reports[host.key] for host in deployment.hosts if host.datacenter == datacenter]
    registered = {name for report in reports for name in report.registered_services}
    services = {
        host: attempt.select_healthy(registered) - set(host.services)
        for host, attempt in attempts.items()
        if may_lose_registrations(deployment, host)
    }
    new = sorted({name for names in services.values() for name in names} - known.keys())
    if new:
        api = deployment.apis[datacenter]
        known.update(deployment.retry(f"{datacenter} to answer", lambda: read_instances(api, new)))
    removed = {record.node.lower() for record in deployment.progress.removed if record.datacenter == datacenter}
    for host, names in services.items():
        attempts[host].instances = {name: sum(node not in removed for node in known[name]) for name in sorted(names)}


def await_instances(deployment: Deployment, datacenter: str, hosts: list[Host]) -> dict[Host, Problem]:
    """Waits until the counted instances are back. Returns what each host's services lack after the timeout."""
    attempts = {host: deployment.state.find_attempt(host) for host in hosts}
    expected = {host: attempt.instances for host, attempt in attempts.items() if attempt and attempt.instances}
    if not expected or FAILING_CHECKS in deployment.options.accept:
        return {}
    services = sorted({name for numbers in expected.values() for name in numbers})
    obstacles = {host: f"Can't count the instances of the services of {host.name}" for host in expected}

    def find_obstacles() -> list[str]:
        found = read_instances(deployment.apis[datacenter], services)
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
        deployment.wait_until("the services to have all of their instances", find_obstacles)
    return {
        host: Problem(f"{text}. Timed out after {deployment.options.timeout} s.", ProblemKind.FAILING_CHECK, host.key)
        for host, text in obstacles.items()
    }
