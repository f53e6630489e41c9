"""Keeps the promise: asks the changed hosts and the cluster again, and fails unless they are what the bundle says."""

from collections.abc import Iterator
from functools import partial

from ..consul.members import ask_to_refute_leave, ask_to_refute_wan_leave
from ..consul.raft import has_applied
from ..hosts.installer import Action
from ..model.contract import Cluster, Host
from ..model.errors import DeployError, Problem, TimedOut
from ..policy.differences import list_differences
from ..policy.federation import describe_federation
from ..policy.host_actions import list_token_obstacles
from ..run.deployment import Deployment
from .federation import replicate_again, survey_federation
from .host_changes import record_open_tasks
from .installing import check_host
from .proxies import verify_proxies
from .quorum import ReplicationCheck
from .step import Step
from .survey import ask_agents, ask_datacenter, survey_with_token

WAN_GOSSIP_SECONDS = 3  # The WAN pool gossips twice a second (memberlist's DefaultWANConfig).


def decide(deployment: Deployment) -> Iterator[Step]:
    for cluster in deployment.contract.clusters:
        if cluster.federated and (deployment.progress.has_started or describe_federation(deployment, cluster)):
            yield Step(partial(verify_federation, deployment, cluster))
    for datacenter in deployment.apis:
        yield Step(partial(verify_datacenter, deployment, datacenter))
    yield Step(partial(verify_proxies, deployment))
    yield Step(partial(verify_hosts, deployment))


def verify_datacenter(deployment: Deployment, datacenter: str) -> None:
    servers = [host for host in deployment.contract.servers_in(datacenter) if host.key in deployment.reports]
    check = ReplicationCheck(deployment, datacenter)
    # Without a change, the survey is still fresh.
    is_fresh = not (
        deployment.progress.has_started
        or list_token_obstacles(deployment, datacenter)
        or list_differences(deployment, datacenter)
    )

    def find_obstacles() -> list[str]:
        obstacles = list_lagging(deployment, check, servers) if servers else []
        if not obstacles and not is_fresh:
            obstacles = survey_with_token(deployment, datacenter)
        if obstacles:
            return obstacles
        if not is_fresh and datacenter in deployment.statuses:  # The leave of a restart can arrive after its gate.
            changed = [host for host in deployment.hosts if host.key in deployment.progress.applied]
            nodes = [host.node for host in changed if host.datacenter == datacenter]
            ask_to_refute_leave(deployment.apis[datacenter], deployment.statuses[datacenter].members, nodes)
        primary = deployment.contract.primary_of(datacenter)
        if not is_fresh and primary != datacenter and primary in deployment.apis:
            ask_datacenter(deployment, primary)
        if not is_fresh and primary in deployment.statuses:
            wan_members = deployment.statuses[primary].wan_members
            if ask_to_refute_wan_leave(deployment.apis[datacenter], wan_members, servers):
                deployment.clock.sleep(WAN_GOSSIP_SECONDS)  # Another request would override the server's answer.
        return [difference.text for difference in list_differences(deployment, datacenter)]

    try:
        deployment.wait_until(f"{datacenter} to match the bundle", find_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error}\nLook at Consul's log there, fix the cause, and deploy again.") from None


def list_lagging(deployment: Deployment, check: ReplicationCheck, servers: list[Host]) -> list[str]:
    """Returns a sentence for each server that doesn't replicate.

    Each server must have applied a write that was made just now. Asking them is faster than autopilot.
    """
    index = check.write()
    outcomes = deployment.for_each(servers, lambda server: has_applied(deployment.api_of(server), index))
    return [f"{host.name} doesn't replicate new writes" for host, outcome in outcomes.items() if outcome is not True]


def verify_federation(deployment: Deployment, cluster: Cluster) -> None:
    def find_obstacles() -> list[str]:
        names = [name for name in deployment.list_covered(cluster) if name in deployment.statuses]
        for name in names:
            ask_agents(deployment, name)
        survey_federation(deployment, cluster)
        replicate_again(deployment, cluster)
        silent = [f"{name} has no leader" for name in names if name not in deployment.federation]
        return silent + describe_federation(deployment, cluster)

    deployment.wait_until("the federation to be healthy", find_obstacles)


def verify_hosts(deployment: Deployment) -> None:
    touched = deployment.progress.changed | deployment.progress.applied
    changed = [host for host in deployment.hosts if host.key in touched]
    reports = {host: deployment.reports[host.key] for host in deployment.hosts}
    outcomes = deployment.for_each(changed, lambda host: check_host(deployment, host, deployment.old_hosts))
    for host, outcome in outcomes.items():
        if isinstance(outcome, DeployError):
            raise outcome
        reports[host] = outcome
        if outcome.action is not Action.NONE:
            details = "; ".join([*outcome.changed_files, *outcome.removed_files, *outcome.problems])
            raise DeployError(f"{host.name} differs from the bundle again: {details or outcome.summary}. Deploy again.")
    for host, report in reports.items():
        deployment.result.errors += [Problem(f"{host.name}: {text}", subject=host.key) for text in report.unrepairable]
        record_open_tasks(deployment, host, report)
