"""Shows what a deployment would do, and lets the operator confirm it."""

from dataclasses import asdict
from typing import Any

from ..hosts.installer import Action
from ..model.contract import Host
from ..model.errors import DeployError, count
from ..model.options import DATA_LOST
from ..phases.apps import describe_handovers
from ..phases.sessions import describe_ending_sessions
from ..phases.step import Phase, list_titles
from ..phases.survey import survey_datacenter
from ..policy.approvals import is_takeover, list_deployed_sources, list_sources_by_datacenter
from ..policy.differences import lacks_backup, list_differences
from ..policy.downgrades import list_other_versions
from ..policy.facts import Facts
from ..policy.federation import describe_federation, describe_losses
from ..policy.host_actions import compute_hash, find_action, is_new, is_unproven
from ..policy.leaderless import is_new_datacenter
from ..policy.leftovers import list_leftovers
from ..policy.lost import list_hosts_with_wrong_fences
from ..policy.observations import Difference, DifferenceKind
from ..policy.ownership import list_adoptions, list_all_losses
from ..run.deployment import Deployment


def confirm_deployment(deployment: Deployment, phases: list[Phase]) -> bool:
    """Whether the run may go on to these phases. Raises DeployError if the cluster changes during the question."""
    if not deployment.options.is_check and not deployment.options.launcher:
        return True
    preview = create_preview(deployment, phases)
    if deployment.options.is_check:
        report_differences(deployment, preview)
    if not ask_operator(deployment, preview):
        return False
    if deployment.options.asks and preview["steps"] and not deployment.options.is_check:
        for datacenter in deployment.apis:
            survey_datacenter(deployment, datacenter)
        again = create_preview(deployment, phases)
        if any(again[key] != preview[key] for key in ("differences", "losses")):
            raise DeployError(f"{deployment.contract.name} has changed since the preview. Run the command again.")
    return True


def confirm_loss(deployment: Deployment, lines: list[str], phases: list[Phase], **fields: Any) -> bool:
    """Shows what may be lost, and the steps. Raises DeployError if nobody is asked, and no option accepts the loss."""
    text = "\n".join([*lines, "", *(f"  {title}" for title in list_titles(deployment, phases))])
    if not deployment.options.asks and DATA_LOST not in deployment.options.accept:
        raise DeployError(f"{text}\nTo go on, add {deployment.options.spell_accept(DATA_LOST)}.")
    return ask_operator(deployment, {"text": text, **fields})


def ask_operator(deployment: Deployment, preview: dict[str, Any]) -> bool:
    approvals = deployment.environment.operator.confirm(preview)
    if approvals is None:
        return False
    deployment.confirmed.approvals.update(approvals)
    if deployment.options.asks and not deployment.options.is_check:  # A person can take longer than the lock lasts.
        deployment.verify_lock()
    return True


def describe_for_planner(facts: Facts) -> dict[str, Any]:
    """Returns what a launcher needs to plan and approve the change of the inventory."""
    sources, own_sources = list_deployed_sources(facts), list_sources_by_datacenter(facts)
    leftovers = [] if facts.is_limited else list_leftovers(facts)
    return {
        "deploys": True,
        "prune": list(dict.fromkeys(leftover.name for leftover in leftovers if leftover.needs_confirmation)),
        "sources": sources,
        "source_indexes": {name: [sources.index(source) for source in own] for name, own in own_sources.items()},
        "harmless_risks": list_harmless_risks(facts),
        "other_versions": list_other_versions(facts),
    }


def list_harmless_risks(facts: Facts) -> list[str]:
    """Returns the risks of the plan that don't apply to this run.

    The plan knows only the inventories, so it takes lost servers for voters that the new ones must join, and expects
    an older Consul to start on newer data.
    """
    restored = [name for name in facts.datacenters if facts.is_restoring(name)]
    starts_empty = restored == facts.datacenters and not any(
        facts.reports[host.key].has_data for host in facts.hosts if host.is_server
    )
    risks = ["version-downgraded"] if starts_empty and facts.hosts and not facts.contract.server_pool else []
    old_servers = [record for record in facts.old_hosts if record.is_server]
    if not old_servers or not all(record.machine and not record.node_id for record in old_servers):
        return risks
    if all(facts.is_restoring(record.datacenter) for record in old_servers):
        risks += ["all-servers-replaced", "retry-join-servers-removed", "no-safe-order"]
    return [*risks, "too-many-servers-removed"]


def create_preview(deployment: Deployment, phases: list[Phase]) -> dict[str, Any]:
    hosts = [host for host in deployment.hosts if find_action(deployment, host) is not Action.NONE]
    restarting = [host for host in hosts if find_action(deployment, host) is Action.RESTART]
    leftovers = [] if deployment.is_limited else list_leftovers(deployment)
    differences = list_all_differences(deployment) + [leftover.difference for leftover in leftovers]
    return {
        "is_check": deployment.options.is_check,
        "selected": [host.key for host in deployment.scope] if deployment.is_limited else None,
        "compared": len(deployment.reports),
        "skipped": deployment.skipped_hosts,
        "hosts": [describe_host(deployment, host) for host in hosts],
        "differences": [asdict(difference) for difference in differences],
        "steps": list_titles(deployment, phases),
        "adopt": list_adoptions(deployment),
        "overwrites": len({one.prune_name for one in deployment.list_changes() if one.is_foreign and one.lost_value}),
        "losses": [loss._asdict() for loss in list_all_losses(deployment)],
        "side_effects": [
            *list_side_effects(deployment),
            *describe_handovers(deployment, restarting),
            *describe_ending_sessions(deployment, restarting),
        ],
        "takeovers": [name for name in deployment.datacenters if is_takeover(deployment, name)],
        "new_datacenters": [name for name in deployment.datacenters if is_new_datacenter(deployment, name)],
        **describe_for_planner(deployment),
    }


def list_side_effects(facts: Facts) -> list[str]:
    updated = [change.item for change in facts.list_changes() if change.request and not change.is_removal]
    return [f"Warning: {item.side_effect}" for item in updated if item.side_effect]


def describe_host(facts: Facts, host: Host) -> dict[str, Any]:
    report, record = facts.reports[host.key], facts.state.find_record(host)
    details = list(report.problems)
    if report.is_installed or report.is_takeover:
        removal = "{} will be archived" if report.is_takeover else "{}"
        explained = {problem.partition(": ")[0] for problem in report.problems}  # such as by another owner
        changed = [path for path in report.changed_files if path not in explained]
        details = changed + [removal.format(path) for path in report.removed_files] + details
    return {
        "key": host.key,
        "name": host.name,
        "action": find_action(facts, host).value,
        "is_new": is_new(facts, host),
        "is_drift": record is not None and record.hash == compute_hash(facts, host),
        "summary": report.summary,
        "details": details,
        "drift": report.drift,
        "diff": [facts.hide_secrets(line) for line in report.diff],
    }


def list_all_differences(facts: Facts) -> list[Difference]:
    """Returns the differences that aren't in a host's files."""
    differences = [one for datacenter in facts.connected for one in list_differences(facts, datacenter)]
    for cluster in facts.contract.clusters:
        primary = cluster.primary_datacenter
        texts = [*describe_federation(facts, cluster), *describe_losses(facts, primary)]
        differences += [Difference(DifferenceKind.DRIFT, primary, text) for text in texts]
    for name in facts.datacenters:
        if lacks_backup(facts, name):
            text = f"The backup of {name} hasn't been tested with its current configuration"
            differences.append(Difference(DifferenceKind.OUTDATED, name, text))
    wrong_fences = set(list_hosts_with_wrong_fences(facts))
    for host in facts.hosts:
        texts = [f"{host.name}: {text}" for text in facts.reports[host.key].unrepairable]
        if facts.reports[host.key].action is Action.NONE:
            faults = (proxy.describe_fault() for proxy in facts.reports[host.key].proxies.values())
            texts += [f"{host.name}: {fault}" for fault in faults if fault]
        if is_unproven(facts, host):
            texts.append(f"{host.name} hasn't passed its health checks since its last change")
        if host in wrong_fences:
            texts.append(f"{host.name} has outdated fences against lost or isolated servers")
        differences += [Difference(DifferenceKind.DRIFT, host.key, text) for text in texts]
    return differences


def report_differences(deployment: Deployment, preview: dict[str, Any]) -> None:
    """Counts and shows the differences, for a run with --check."""
    hosts = [host for host in preview["hosts"] if deployment.reports[host["key"]].action is not Action.NONE]
    deployment.differences = len(hosts) + len(preview["differences"]) or len(preview["steps"][:1])
    if deployment.differences and deployment.options.fail_on_drift:
        deployment.result.add_error(f"The cluster has {count(deployment.differences, 'difference')} from the bundle.")
    if deployment.options.launcher:
        return
    for host in hosts:
        details = f" ({'; '.join(host['details'])})" if host["details"] else ""
        deployment.show(f"{host['name']}: {host['summary']}{details}")
        for line in host["diff"]:
            deployment.show(line)
        deployment.progress.changed.add(host["key"])
    for difference in preview["differences"]:
        deployment.show("\n  ".join([difference["text"], *difference["details"]]))
    for effect in preview["side_effects"]:
        deployment.show(effect)
    for loss in preview["losses"]:
        deployment.show(loss["text"])
    for number, title in enumerate(preview["steps"], start=1):
        deployment.show(f"Step {number}: {title}")
