"""Takes agents out of DNS with Consul's maintenance mode, which survives a restart, and puts them back."""

from collections.abc import Callable, Sequence

from ...consul.api import call
from ...hosts.machines import NoPython
from ...model.contract import Host, group_by_datacenter
from ...model.errors import DeployError
from ...model.options import FAILING_CHECKS, NO_MAINTENANCE
from ...phases.health.checks import CHECK_FIELDS, MAINTENANCE_CHECK, describe_check, list_critical, was_healthy
from ...phases.hosts.installing import run_without_files
from ...run.connections import Connections, require_all
from ...run.run import Run

REASON = "consulgen restart"  # By this reason, a run recognizes its own maintenance. host/restart.sh has it too.
ALIAS_SECONDS = 60  # An alias check can notice the end of a maintenance this late (agent/checks/alias.go).


def read_maintenance_reasons(connections: Connections, agents: Sequence[Host]) -> dict[Host, str]:
    """Returns the reason of each agent that the catalog has in maintenance. Raises ApiError."""
    reasons: dict[Host, str] = {}
    for datacenter, hosts in group_by_datacenter(agents).items():
        requests = [call("GET", "health/node/{}", host.node, fields=("CheckID", "Notes")) for host in hosts]
        for host, checks in zip(hosts, connections.apis[datacenter].read(*requests)):
            reasons.update((host, check["Notes"]) for check in checks or [] if check["CheckID"] == MAINTENANCE_CHECK)
    return reasons


def start_maintenance(run: Run, agents: Sequence[Host]) -> list[Host]:
    """Puts the agents into maintenance. Returns those whose maintenance the run must end later. Raises DeployError.

    The result leaves out an agent that somebody else has put into maintenance. It includes an agent with a bad disk:
    that can't start a maintenance now, but an interrupted run may have started one.
    """
    writable = [host for host in agents if host.key not in run.observed.bad_disks]
    reasons = run.connections.retry("the catalog to answer", lambda: read_maintenance_reasons(run.connections, agents))

    def read_obstacles() -> list[str]:
        reasons.update(read_maintenance_reasons(run.connections, agents))
        return [f"{host.name} is not in maintenance in the catalog" for host in writable if host not in reasons]

    switch_maintenance(run, writable, True, read_obstacles)
    for host, reason in reasons.items():
        if reason != REASON:
            run.result.notes.append(f"{host.name} stays in maintenance, which was enabled outside ConsulGen.")
    return [host for host in agents if reasons.get(host, REASON) == REASON]


def end_maintenance(run: Run, agents: Sequence[Host]) -> None:
    """Takes the agents out of maintenance, and waits until the catalog shows that. Raises DeployError."""

    def read_obstacles() -> list[str]:
        return [f"{host.name} is still in maintenance" for host in read_maintenance_reasons(run.connections, agents)]

    switch_maintenance(run, agents, False, read_obstacles)
    run.connections.wait_until("maintenance mode to end", read_obstacles)
    if FAILING_CHECKS not in run.options.accept:
        seconds = run.options.timeout + ALIAS_SECONDS
        run.connections.wait_until(
            "the alias checks to pass", lambda: read_failing_aliases(run.connections, agents), seconds
        )


def read_failing_aliases(connections: Connections, agents: Sequence[Host]) -> list[str]:
    """Returns a sentence for each alias check that passed before the restart, and fails now. Raises ApiError.

    The health gate couldn't test these checks, because they are critical during the maintenance.
    """
    failing = []
    for datacenter, hosts in group_by_datacenter(agents).items():
        requests = [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in hosts]
        for host, checks in zip(hosts, connections.apis[datacenter].read(*requests)):
            attempt = connections.facts.state.find_attempt(host)
            aliases = [check for check in list_critical(checks or []) if check["Type"] == "alias"]
            failing += [describe_check(host, check) for check in aliases if attempt and was_healthy(check, attempt)]
    return failing


def switch_maintenance(run: Run, agents: Sequence[Host], is_on: bool, read_obstacles: Callable[[], list[str]]) -> None:
    """Turns maintenance mode on or off, and waits until the catalog shows that, as `read_obstacles` tells.

    Raises DeployError, unless the operator accepts a restart without maintenance.
    """

    def switch_agent(host: Host) -> None:
        if not run.bundle.settings_of(host).api["api"]:
            raise DeployError(f"{host.name} has no HTTP API, which maintenance mode requires.")
        api = run.connections.own_api_of(host)
        try:
            api.require(call("PUT", "agent/maintenance?enable={}&reason={}", str(is_on).lower(), REASON))
        except NoPython:
            # This is only the fallback, because `consul maint` of Consul 1.7 needs agent:read, which the token lacks.
            run_without_files(run.connections, host, ["drain" if is_on else "undrain"], api.login.token)

    try:
        require_all(run.connections.for_each(agents, switch_agent))
        run.connections.wait_until("the catalog to show the change of maintenance mode", read_obstacles)
    except DeployError as error:
        if NO_MAINTENANCE not in run.options.accept:
            option = run.options.format_accept(NO_MAINTENANCE)
            raise DeployError(*error.problems, f"To restart without maintenance mode, add {option}.") from None
        run.result.notes += [problem.text for problem in error.problems]
