"""Takes agents out of DNS with Consul's maintenance mode, which outlives a restart, and puts them back."""

from collections.abc import Callable

from ..consul.api import call
from ..hosts.machines import NoPython
from ..model.contract import Host, group_by_datacenter
from ..model.errors import DeployError
from ..model.options import FAILING_CHECKS, NO_MAINTENANCE
from ..run.deployment import Deployment
from .health import CHECK_FIELDS, MAINTENANCE_CHECK, describe_check, list_critical, was_healthy
from .host_changes import require_all
from .installing import run_without_files

REASON = "consulgen restart"  # as in host/restart.sh
DRAIN_SECONDS = 10
ALIAS_SECONDS = 60  # An alias check can notice the end of a maintenance this late (agent/checks/alias.go).


def read_reasons(deployment: Deployment, agents: list[Host]) -> dict[Host, str]:
    """Returns the reason of each agent that the catalog has in maintenance. Raises ApiError."""
    reasons: dict[Host, str] = {}
    for datacenter, own in group_by_datacenter(agents).items():
        requests = [call("GET", "health/node/{}", host.node, fields=("CheckID", "Notes")) for host in own]
        for host, checks in zip(own, deployment.apis[datacenter].read(*requests)):
            reasons.update((host, check["Notes"]) for check in checks or [] if check["CheckID"] == MAINTENANCE_CHECK)
    return reasons


def start_maintenance(deployment: Deployment, agents: list[Host]) -> list[Host]:
    """Returns the agents without those for which somebody else has started it. Raises DeployError.

    An agent with a bad disk can't start it, but an interrupted run may have done that before.
    """
    writable = [host for host in agents if host.key not in deployment.bad_disks]
    reasons = deployment.retry("the catalog to answer", lambda: read_reasons(deployment, agents))

    def find_obstacles() -> list[str]:
        reasons.update(read_reasons(deployment, agents))
        return [f"{host.name} is not in maintenance in the catalog" for host in writable if host not in reasons]

    switch(deployment, writable, True, find_obstacles)
    for host, reason in reasons.items():
        if reason != REASON:
            deployment.result.notes.append(f"{host.name} stays in maintenance, which was enabled outside ConsulGen.")
    return [host for host in agents if reasons.get(host, REASON) == REASON]


def drain(deployment: Deployment, agents: list[Host]) -> None:
    """Gives those who have looked up the agents' services the time to finish. Raises DeployError."""
    seconds = deployment.options.drain
    if seconds is None:
        names = deployment.retry("the catalog to answer", lambda: read_services(deployment, agents))
        seconds = DRAIN_SECONDS if names - {"consul"} else 0  # Agents and load balancers don't look servers up.
    if seconds:
        deployment.environment.operator.show_wait(f"draining for {seconds} s")
        deployment.clock.sleep(seconds)


def read_services(deployment: Deployment, agents: list[Host]) -> set[str]:
    """Returns the names of the agents' services, also of those that applications have registered. Raises ApiError."""
    nodes = [deployment.apis[host.datacenter].read(call("GET", "catalog/node/{}", host.node))[0] for host in agents]
    return {service["Service"] for node in nodes if node for service in (node["Services"] or {}).values()}


def end_maintenance(deployment: Deployment, agents: list[Host]) -> None:
    """Takes the agents out of maintenance, and waits until the catalog shows that. Raises DeployError."""

    def find_obstacles() -> list[str]:
        return [f"{host.name} is still in maintenance" for host in read_reasons(deployment, agents)]

    switch(deployment, agents, False, find_obstacles)
    deployment.wait_until("maintenance mode to end", find_obstacles)
    if FAILING_CHECKS not in deployment.options.accept:
        seconds = deployment.options.timeout + ALIAS_SECONDS
        deployment.wait_until("the alias checks to pass", lambda: list_failing_aliases(deployment, agents), seconds)


def list_failing_aliases(deployment: Deployment, agents: list[Host]) -> list[str]:
    """Returns those that have passed before. The health gate couldn't test them during the maintenance."""
    failing = []
    for datacenter, own in group_by_datacenter(agents).items():
        requests = [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in own]
        for host, checks in zip(own, deployment.apis[datacenter].read(*requests)):
            attempt = deployment.state.find_attempt(host)
            aliases = [check for check in list_critical(checks or []) if check["Type"] == "alias"]
            failing += [describe_check(host, check) for check in aliases if attempt and was_healthy(check, attempt)]
    return failing


def switch(deployment: Deployment, agents: list[Host], is_on: bool, find_obstacles: Callable[[], list[str]]) -> None:
    def run(host: Host) -> None:
        if not deployment.settings_of(host).api["api"]:
            raise DeployError(f"{host.name} has no HTTP API, which maintenance mode requires.")
        api = deployment.own_api_of(host)
        try:
            api.require(call("PUT", "agent/maintenance?enable={}&reason={}", str(is_on).lower(), REASON))
        except NoPython:  # In Consul 1.7, `consul maint` also needs agent:read, which the token lacks.
            run_without_files(deployment, host, ["drain" if is_on else "undrain"], api.login.token)

    try:
        require_all(deployment.for_each(agents, run))
        deployment.wait_until("the catalog to show the change of maintenance mode", find_obstacles)
    except DeployError as error:
        if NO_MAINTENANCE not in deployment.options.accept:
            option = deployment.options.spell_accept(NO_MAINTENANCE)
            raise DeployError(*error.problems, f"To restart without maintenance mode, add {option}.") from None
        deployment.result.notes += [problem.text for problem in error.problems]
