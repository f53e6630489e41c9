"""Stops a run before it changes anything, if the change isn't safe or isn't confirmed."""

from collections.abc import Iterator

from ..hosts.installer import Report
from ..model.errors import DeployError, list_names
from ..model.options import IN_USE
from ..policy.approvals import find_missing_approvals, find_unknown_inventory
from ..policy.federation import find_unconfirmed_losses, find_unsafe_election
from ..policy.leftovers import list_leftovers
from ..policy.ownership import describe_locks, list_adoptions, list_all_losses
from ..policy.refusals import find_missing_confirmations, find_refusals, find_unconfirmed_removals
from ..run.deployment import Deployment
from .installing import check_host


def refuse(deployment: Deployment) -> None:
    problems = [*find_refusals(deployment), *find_closed_firewalls(deployment)]
    if deployment.options.asks:  # The preview shows them, and the answer confirms them.
        deployment.confirmed.prune |= {
            leftover.name for leftover in list_leftovers(deployment) if leftover.needs_confirmation
        }
        deployment.confirmed.adopt.update(list_adoptions(deployment))
        deployment.confirmed.losses = {loss for loss in list_all_losses(deployment) if loss.risk != IN_USE}
        deployment.confirmed.new_cluster = True
    problems += describe_locks(deployment, deployment.list_changes())
    unconfirmed = [*find_missing_confirmations(deployment), *find_unconfirmed_removals(deployment)]
    for datacenter in deployment.datacenters:
        unconfirmed += find_unknown_inventory(deployment, datacenter)
        unconfirmed += find_unsafe_election(deployment, datacenter)
    for cluster in deployment.contract.clusters:
        unconfirmed += find_unconfirmed_losses(deployment, cluster.primary_datacenter)
    if not deployment.options.launcher:  # A launcher approves when it has seen the preview.
        unconfirmed += find_missing_approvals(deployment)
    if deployment.options.is_check and not problems:
        deployment.result.notes += unconfirmed
    else:
        problems += unconfirmed
    if problems:
        raise DeployError(*problems)


def find_closed_firewalls(deployment: Deployment) -> Iterator[str]:
    """Yields a refusal for agents that can't join in a limited run.

    A limited run can't add an agent if the firewalls of servers outside of the limit must change for it.
    """
    for datacenter, status in deployment.statuses.items() if deployment.is_limited else ():
        agents = [host for host in deployment.hosts if host.datacenter == datacenter and host.is_agent]
        joining = [host.name for host in agents if host.listed and host.node.lower() not in status.members]
        servers = deployment.list_reachable_servers(datacenter)
        servers = [host for host in servers if host not in deployment.scope and deployment.settings_of(host).firewall]
        if not joining or not servers:
            continue
        outcomes = deployment.for_each(servers, lambda host: check_host(deployment, host, []))
        closed = [
            host.name for host, report in outcomes.items() if isinstance(report, Report) and report.changes_firewall
        ]
        if closed:
            yield (
                f"{list_names(joining)} can't join, because the firewall rules of {list_names(closed)} must change "
                "first. Deploy without --limit."
            )
