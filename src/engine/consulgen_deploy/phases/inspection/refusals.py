"""The last step before the preview: it stops the run if the change isn't safe, or isn't confirmed."""

from collections.abc import Iterator
from dataclasses import replace

from ...hosts.report import Report
from ...model.errors import DeployError, list_names
from ...model.options import IN_USE
from ...policy.approvals import find_missing_approvals, find_unknown_inventory
from ...policy.facts import Facts
from ...policy.federation import find_unsafe_election
from ...policy.leftovers import list_leftovers
from ...policy.ownership import describe_locks, list_adoptions, list_all_losses
from ...policy.refusals import find_missing_confirmations, find_refusals, find_unconfirmed_removals
from ...policy.secondaries import find_unconfirmed_losses
from ...run.connections import Connections
from ...run.run import Run
from ..hosts.installing import read_report


def refuse_unsafe_deployment(run: Run) -> None:
    """Raises one DeployError with all reasons against the run. With --check, a missing confirmation is only a note."""
    problems = [*find_refusals(run.facts), *read_closed_firewalls(run.connections)]
    if run.options.asks:
        assume_confirmed_preview(run)
    problems += describe_locks(run.facts, run.observed.list_changes())

    unconfirmed = list_all_missing_confirmations(run.facts)
    if run.options.is_check and not problems:
        run.result.notes += unconfirmed
    else:
        problems += unconfirmed
    if problems:
        raise DeployError(*problems)


def assume_confirmed_preview(run: Run) -> None:
    """Counts as confirmed what the preview is going to show. If the operator declines it, the run ends anyway."""
    removals = {leftover.name for leftover in list_leftovers(run.facts) if leftover.needs_confirmation}
    run.confirmed = replace(
        run.confirmed,
        prune={*run.confirmed.prune, *removals},
        adopt={*run.confirmed.adopt, *list_adoptions(run.observed)},
        new_cluster=True,
    )
    # The losses depend on the confirmed removals. To delete what is certainly in use always needs --accept.
    losses = {loss for loss in list_all_losses(run.facts) if loss.risk != IN_USE}
    run.confirmed = replace(run.confirmed, losses=losses)


def list_all_missing_confirmations(facts: Facts) -> list[str]:
    """Returns each reason against the run that an option can remove."""
    unconfirmed = [*find_missing_confirmations(facts), *find_unconfirmed_removals(facts)]
    for datacenter in facts.selection.datacenters:
        unconfirmed += find_unknown_inventory(facts, datacenter)
        unconfirmed += find_unsafe_election(facts, datacenter)
    for cluster in facts.contract.clusters:
        unconfirmed += find_unconfirmed_losses(facts, cluster.primary_datacenter)
    if not facts.options.launcher:  # `consulgen apply` sends its approvals later, once it has seen the preview.
        unconfirmed += find_missing_approvals(facts)
    return unconfirmed


def read_closed_firewalls(connections: Connections) -> Iterator[str]:
    """Yields a refusal for agents that can't join in a limited run.

    A limited run can't add an agent if the firewalls of servers outside of the limit must change for it.
    """
    facts = connections.facts
    if not facts.selection.is_limited:
        return
    for datacenter, status in facts.observed.datacenters.items():
        agents = [host for host in facts.compared_hosts if host.datacenter == datacenter and host.is_agent]
        joining = [host.name for host in agents if host.listed and host.node.lower() not in status.members]
        servers = facts.list_reachable_servers(datacenter)
        servers = [
            host for host in servers if host not in facts.selection.hosts and facts.bundle.settings_of(host).firewall
        ]
        if not joining or not servers:
            continue
        outcomes = connections.for_each(servers, lambda host: read_report(connections, host, []))
        closed = [
            host.name for host, report in outcomes.items() if isinstance(report, Report) and report.changes_firewall
        ]
        if closed:
            yield (
                f"{list_names(joining)} can't join, because the firewall rules of {list_names(closed)} must change "
                "first. Deploy without --limit."
            )
