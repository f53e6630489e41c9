"""A bundle whose inventory differs from the deployed one needs an approval for exactly this pair of inventories.

Only the planner in C# knows all risks of a change. It approves a pair unless the change is blocked: see
InventorySource.cs. A "source" here is an inventory as the bundle's deploy/source.json has it. The deployment state
keeps the deployed sources.
"""

import hashlib
import re
from collections.abc import Iterator

from ..model.contract import AcceptedRisk
from ..model.errors import DeployError
from ..model.options import UNKNOWN_INVENTORY
from ..model.state import abbreviate_source
from ..objects.changes import Verb
from .facts import Facts
from .leaderless import is_new_datacenter
from .pools import list_image_sources, list_pools


def hash_text(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def compute_approval(deployed: str, wanted: str) -> str:
    """Returns the approval for the texts of two files deploy/source.json."""
    return hash_text(hash_text(deployed) + hash_text(wanted))[:12]


def convert_source(source: str) -> str:
    """Returns a recorded source as ConsulGen writes it today: without lines such as `tls: false`, which 0.2.0 kept."""
    line = r'\n    "(?:gossip|tls): (?i:false)"'
    return re.sub(f",{line}", "", re.sub(f"{line},", "", source))  # The last line has no comma of its own.


def is_unused(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter starts empty, and no deployment has ever been completed there."""
    has_completed_deployment = bool(facts.state[datacenter].origin)
    return is_new_datacenter(facts, datacenter) and not has_completed_deployment


def is_takeover(facts: Facts, datacenter: str) -> bool:
    """Whether this run is the first to manage the running agents of an imported datacenter."""
    state = facts.state[datacenter]
    # Recorded hosts or pools, or a state that has gone missing, show that an earlier run has managed the datacenter.
    if not facts.contract.is_imported or state.hosts or state.pools or datacenter in facts.observed.lost_states:
        return False
    has_agents = any(
        facts.observed.reports[host.key].is_takeover for host in facts.compared_hosts if host.datacenter == datacenter
    )
    return has_agents or (facts.contract.server_pool is not None and facts.observed.is_available(datacenter))


def list_sources_by_datacenter(facts: Facts) -> dict[str, list[str]]:
    """Returns the sources that might be running in each datacenter: its hosts', oldest first, and then its pools'."""
    sources = {}
    for name in facts.selection.datacenters:
        if not is_unused(facts, name) and not is_takeover(facts, name):
            images = [
                source
                for pool in list_pools(facts.contract, name)
                for source in list_image_sources(facts.observed, facts.state, pool)
            ]
            sources[name] = list(dict.fromkeys([*facts.state[name].sources, *images]))
    return sources


def list_deployed_sources(facts: Facts) -> list[str]:
    return list(dict.fromkeys(source for sources in list_sources_by_datacenter(facts).values() for source in sources))


def list_acceptances(facts: Facts) -> list[AcceptedRisk]:
    """Returns the inventory's accepted risks that still count.

    One without `until` ends once the inventory is deployed. This function doesn't compare `until` with today's date.
    """
    is_deployed = list_deployed_sources(facts) == [facts.bundle.read_source()]
    return [risk for risk in facts.contract.accepted_risks if risk.until or not is_deployed]


def find_missing_approvals(facts: Facts) -> Iterator[str]:
    """Yields a refusal for each deployed inventory that differs from the bundle's, unless that pair is approved."""
    wanted = facts.bundle.read_source()
    for deployed in list_deployed_sources(facts):
        # `apply` approves the recorded text, and `plan --base` the text that it writes for the deployed commit.
        forms = {deployed, convert_source(deployed)}
        if wanted in forms or any(compute_approval(form, wanted) in facts.confirmed.approvals for form in forms):
            continue
        text = (
            f"The inventory has changed since {facts.contract.name} was deployed, and no plan has approved that change."
        )
        if facts.options.launcher:
            yield f"{text} Run the command again to see the plan."
        else:
            yield (
                f"{text} Run `consulgen apply`. Or run `consulgen plan --base COMMIT`, and add the "
                f"{facts.options.format_option('approval', ['ID'])} that it prints. COMMIT is the deployed one: if its "
                f"bundle was vendored, the oldest in `git log -S {abbreviate_source(deployed)}`."
            )


def require_approvals(facts: Facts) -> None:
    """Raises DeployError if a change of the inventory lacks its approval."""
    missing = list(find_missing_approvals(facts))
    if missing:
        raise DeployError(*missing)


def is_inventory_unknown(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter has run before, and neither a record nor its hosts' files show with which inventory."""
    if facts.state[datacenter].sources or is_new_datacenter(facts, datacenter) or is_takeover(facts, datacenter):
        return False
    reports = {host: facts.observed.reports[host.key] for host in facts.compared_hosts if host.datacenter == datacenter}
    has_agents = any((report.has_data or report.is_installed) and not report.has_bundle for report in reports.values())
    uncompared = [host for host in facts.list_reachable_servers(datacenter) if host not in reports]
    has_servers = any(facts.observed.inspections[host.key].has_data for host in uncompared)
    return has_agents or has_servers or shows_earlier_run(facts, datacenter)


def shows_earlier_run(facts: Facts, datacenter: str) -> bool:
    """Whether a run can have deployed the datacenter. Hosts that other tools have installed don't show that."""
    status = facts.observed.datacenters.get(datacenter)
    changes = status.list_changes("policy", "role") if status else []
    has_objects = any(change.verb is not Verb.CREATE and not change.is_foreign for change in changes)
    reports = [facts.observed.reports[host.key] for host in facts.compared_hosts if host.datacenter == datacenter]
    has_hosts = any(report.is_installed and not report.is_standalone for report in reports)
    return has_objects or has_hosts or datacenter in facts.observed.lost_states


def find_unknown_inventory(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the inventory that the datacenter runs is unknown.

    A new datacenter runs no inventory, so it passes. That includes new machines that a snapshot is restored into.
    """
    if UNKNOWN_INVENTORY in facts.options.accept or is_new_datacenter(facts, datacenter):
        return
    advice = f"Review it with --check --diff. To deploy it, add {facts.options.format_accept(UNKNOWN_INVENTORY)}."
    # A run that asks its operator for confirmation shows the takeover in its preview instead.
    if is_takeover(facts, datacenter) and not facts.options.asks:
        yield f"This run takes over the agents of {datacenter}, so there is no earlier inventory to plan from. {advice}"
    elif is_inventory_unknown(facts, datacenter):
        yield (
            f"{datacenter} has no record of the inventory that it runs, so the risks of this deployment are unknown. "
            f"You must remove old hosts and tokens yourself. The run can list only the ACL objects. {advice}"
        )
