"""Takes agents out of DNS with Consul's maintenance mode, which outlives a restart, and puts them back."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ..consul.api import call
from ..hosts.machines import NoPython
from ..model.contract import Host, group_by_datacenter, name_hosts
from ..model.errors import DeployError, TimedOut
from ..model.options import NO_MAINTENANCE, OUTAGE
from ..run.deployment import Deployment
from .health import MAINTENANCE_CHECK, note_health
from .host_changes import require_all
from .installing import run_without_files

REASON = "consulgen restart"  # as in host/restart.sh


def await_other_instances(deployment: Deployment, datacenter: str, agents: list[Host]) -> None:
    """Returns once no service would lose its last healthy instance, unless it has no others. Raises DeployError."""
    healthy = {item for attempt in note_health(deployment, datacenter, agents).values() for item in attempt.healthy}
    names = sorted({item.removeprefix("service:") for item in healthy if item.startswith("service:")} - {"", "consul"})
    nodes = {host.node.lower() for host in agents}
    others = [host for host in deployment.contract.all_hosts if host.datacenter == datacenter and host not in agents]

    def is_at_risk(name: str, instances: list[dict[str, Any]]) -> bool:
        serving = [one for one in instances if all(check["Status"] != "critical" for check in one["Checks"])]
        has_others = any(one["Node"]["Node"].lower() not in nodes for one in instances)
        has_others |= any(name in host.services and not host.optional for host in others)
        return has_others and bool(serving) and all(one["Node"]["Node"].lower() in nodes for one in serving)

    def find_obstacles() -> list[str]:
        requests = [call("GET", "health/service/{}", name, fields=("Node", "Checks")) for name in names]
        bodies = deployment.apis[datacenter].read(*requests)
        return [f"{name} has no other healthy instance" for name, body in zip(names, bodies) if is_at_risk(name, body)]

    try:
        if OUTAGE not in deployment.options.accept:
            deployment.wait_until(f"other hosts to take over from {name_hosts(agents)}", find_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} To go on anyway, add {deployment.options.spell_accept(OUTAGE)}.") from None


def read_reasons(deployment: Deployment, agents: list[Host]) -> dict[Host, str]:
    """Returns the reason of each agent that the catalog has in maintenance. Raises ApiError."""
    reasons: dict[Host, str] = {}
    for datacenter, own in group_by_datacenter(agents).items():
        requests = [call("GET", "health/node/{}", host.node, fields=("CheckID", "Notes")) for host in own]
        for host, checks in zip(own, deployment.apis[datacenter].read(*requests)):
            reasons.update((host, check["Notes"]) for check in checks or [] if check["CheckID"] == MAINTENANCE_CHECK)
    return reasons


def start_maintenance(deployment: Deployment, agents: list[Host]) -> list[Host]:
    """Returns the agents without those for which somebody else has started it. Raises DeployError."""
    reasons = deployment.retry("the catalog to answer", lambda: read_reasons(deployment, agents))

    def find_obstacles() -> list[str]:
        reasons.update(read_reasons(deployment, agents))
        return [f"{host.name} is not in maintenance in the catalog" for host in agents if host not in reasons]

    switch(deployment, agents, True, find_obstacles)
    for host, reason in reasons.items():
        if reason != REASON:
            deployment.result.notes.append(f"{host.name} stays in maintenance, which was enabled outside ConsulGen.")
    return [host for host in agents if reasons.get(host, REASON) == REASON]


def end_maintenance(deployment: Deployment, agents: list[Host]) -> None:
    """Takes the agents out of maintenance, and waits until the catalog shows that. Raises DeployError."""

    def find_obstacles() -> list[str]:
        return [f"{host.name} is still in maintenance" for host in read_reasons(deployment, agents)]

    switch(deployment, agents, False, find_obstacles)
    deployment.wait_until("maintenance mode to end", find_obstacles)


def switch(deployment: Deployment, agents: list[Host], is_on: bool, find_obstacles: Callable[[], list[str]]) -> None:
    def run(host: Host) -> None:
        if not deployment.settings_of(host).api["api"]:
            raise DeployError(f"{host.name} has no HTTP API, which maintenance mode requires.")
        reference = deployment.settings_of(host).agent_token
        token = deployment.secrets_of(host.datacenter).get(reference) if reference else ""
        # Only servers may see the management token.
        request = call("PUT", "agent/maintenance?enable={}&reason={}", str(is_on).lower(), REASON)
        try:
            deployment.api_of(host).require(request if host.is_server else replace(request, token=token))
        except NoPython:  # In Consul 1.7, `consul maint` also needs agent:read, which the token lacks.
            run_without_files(deployment, host, ["drain" if is_on else "undrain"], token)

    try:
        require_all(deployment.for_each(agents, run))
        deployment.wait_until("the catalog to show the change of maintenance mode", find_obstacles)
    except DeployError as error:
        if NO_MAINTENANCE not in deployment.options.accept:
            option = deployment.options.spell_accept(NO_MAINTENANCE)
            raise DeployError(*error.problems, f"To restart without maintenance mode, add {option}.") from None
        deployment.result.notes += [problem.text for problem in error.problems]
