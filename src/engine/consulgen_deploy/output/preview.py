"""Shows what a deployment would do, and lets the operator confirm it.

The preview is a JSON object. `consulgen apply` gets it through its socket, and combines it with its plan
(EngineMessage.cs). For a run of the playbook with --check, this module prints it.
"""

from collections.abc import Sequence
from dataclasses import asdict, replace
from typing import Any

from ..consul.api import Json
from ..hosts.report import Action
from ..model.contract import Host
from ..model.errors import DeployError, count
from ..model.options import DATA_LOST
from ..phases.health.instances import read_single_instance_warnings
from ..phases.inspection.apps import read_app_leaders
from ..phases.inspection.datacenters import observe_datacenter
from ..phases.inspection.sessions import read_session_warnings
from ..phases.step import Phase, list_titles
from ..policy.approvals import is_takeover, list_deployed_sources, list_sources_by_datacenter
from ..policy.apps import describe_handovers
from ..policy.difference_kinds import Difference, DifferenceKind
from ..policy.differences import lacks_backup, list_differences
from ..policy.downgrades import list_other_versions
from ..policy.facts import Facts
from ..policy.federation import describe_federation
from ..policy.host_actions import compute_host_hash, find_action, is_new, is_unproven
from ..policy.leaderless import is_new_datacenter
from ..policy.leftovers import list_leftovers
from ..policy.lost import list_hosts_with_wrong_fences
from ..policy.observations import Observations
from ..policy.ownership import list_adoptions, list_all_losses
from ..policy.registrations import describe_frozen_registrations, list_registration_warnings
from ..policy.secondaries import describe_losses
from ..policy.unreachable import describe_left_out_hosts
from ..run.connections import Connections
from ..run.run import Run


def confirm_deployment(run: Run, phases: Sequence[Phase]) -> bool:
    """Returns whether the run may go on. Raises DeployError if the cluster changes while the operator decides."""
    if not run.options.is_check and not run.options.launcher:
        run.result.notes += list_registration_warnings(run.facts)  # The playbook shows no preview.
        return True
    preview = create_preview(run.connections, phases)
    if run.options.is_check:
        report_differences(run, preview)
    if not ask_operator(run, preview):
        return False
    if run.options.asks and preview["steps"] and not run.options.is_check:
        # A person can take a long time to answer, so look again.
        for datacenter in run.observed.connected_datacenters:
            observe_datacenter(run, datacenter)
        again = create_preview(run.connections, phases)
        if any(again[key] != preview[key] for key in ("differences", "losses")):
            raise DeployError(f"{run.contract.name} has changed since the preview. Run the command again.")
    return True


def confirm_loss(run: Run, lines: Sequence[str], phases: Sequence[Phase], **fields: Any) -> bool:
    """Shows what may be lost, and the steps. Raises DeployError if nobody is asked, and no option accepts the loss."""
    text = "\n".join([*lines, "", *(f"  {title}" for title in list_titles(run.facts, phases))])
    if not run.options.asks and DATA_LOST not in run.options.accept:
        raise DeployError(f"{text}\nTo go on, add {run.options.format_accept(DATA_LOST)}.")
    return ask_operator(run, {"text": text, **fields})


def ask_operator(run: Run, preview: Json) -> bool:
    """Shows the preview, and returns whether the operator agrees. It keeps the plan's approvals from the answer."""
    approvals = run.operator.confirm(preview)
    if approvals is None:
        return False
    run.confirmed = replace(run.confirmed, approvals={*run.confirmed.approvals, *approvals})
    if run.options.asks and not run.options.is_check:  # A person can take longer than the lock lasts.
        run.verify_lock()
    return True


def describe_for_planner(facts: Facts) -> dict[str, Any]:
    """Returns the fields of the preview with which `consulgen` plans and approves the change of the inventory."""
    sources = list_deployed_sources(facts)
    sources_by_datacenter = list_sources_by_datacenter(facts)
    leftovers = [] if facts.selection.is_limited else list_leftovers(facts)
    return {
        "deploys": True,
        "prune": list(dict.fromkeys(leftover.name for leftover in leftovers if leftover.needs_confirmation)),
        "sources": sources,
        "source_indexes": {
            name: [sources.index(source) for source in deployed] for name, deployed in sources_by_datacenter.items()
        },
        "harmless_risks": list_harmless_risks(facts),
        "other_versions": list_other_versions(facts),
    }


def list_harmless_risks(facts: Facts) -> list[str]:
    """Returns the names of the risks that the plan may report, and that don't apply to the running cluster."""
    risks = []

    # The plan expects an older Consul to start on newer data. In a restore into empty servers, it doesn't.
    restores_all = all(facts.is_restoring(name) for name in facts.selection.datacenters)
    has_data = any(facts.observed.reports[host.key].has_data for host in facts.compared_hosts if host.is_server)
    if restores_all and not has_data and facts.compared_hosts and not facts.contract.server_pool:
        risks.append("version-downgraded")

    # The plan takes each old server for a voter that the new ones must join. A lost server has no node ID, and isn't.
    old_servers = [record for record in facts.old_hosts if record.is_server]
    if old_servers and all(record.machine and not record.node_id for record in old_servers):
        if all(facts.is_restoring(record.datacenter) for record in old_servers):
            risks += ["all-servers-replaced", "retry-join-servers-removed", "no-safe-order"]
        risks.append("too-many-servers-removed")
    return risks


def create_preview(connections: Connections, phases: Sequence[Phase]) -> dict[str, Any]:
    """Returns the preview. It asks Consul which sessions and applications the restarts affect."""
    facts = connections.facts
    hosts = [host for host in facts.compared_hosts if find_action(facts, host) is not Action.NONE]
    restarting = [host for host in hosts if find_action(facts, host) is Action.RESTART]
    leftovers = [] if facts.selection.is_limited else list_leftovers(facts)
    differences = list_all_differences(facts) + [leftover.difference for leftover in leftovers]
    return {
        "is_check": facts.options.is_check,
        "selected": [host.key for host in facts.selection.hosts] if facts.selection.is_limited else None,
        "compared": len(facts.observed.reports),
        "skipped": facts.selection.skipped_host_count,
        "hosts": [describe_host(facts, host) for host in hosts],
        "differences": [asdict(difference) for difference in differences],
        "steps": list_titles(facts, phases),
        "adopt": list_adoptions(facts.observed),
        "overwrites": len(
            {change.prune_name for change in facts.observed.list_changes() if change.is_foreign and change.lost_value}
        ),
        "losses": [loss._asdict() for loss in list_all_losses(facts)],
        "side_effects": [
            *describe_left_out_hosts(facts),
            *list_side_effects(facts.observed),
            *describe_handovers(facts.options, read_app_leaders(connections, restarting)),
            *read_session_warnings(connections, restarting),
            *read_single_instance_warnings(connections, restarting),
            *(f"Warning: {text}" for text in list_registration_warnings(facts)),
        ],
        "takeovers": [name for name in facts.selection.datacenters if is_takeover(facts, name)],
        "new_datacenters": [name for name in facts.selection.datacenters if is_new_datacenter(facts, name)],
        **describe_for_planner(facts),
    }


def list_side_effects(observed: Observations) -> list[str]:
    updated = [change.item for change in observed.list_changes() if change.request and not change.is_removal]
    return [f"Warning: {item.side_effect}" for item in updated if item.side_effect]


def describe_host(facts: Facts, host: Host) -> dict[str, Any]:
    report = facts.observed.reports[host.key]
    record = facts.state.find_record(host)
    details = list(report.problems)
    if report.is_installed or report.is_takeover or report.has_data:
        removal = "{} will be archived" if report.is_takeover else "{}"
        explained = {problem.partition(": ")[0] for problem in report.problems}  # A problem can be "PATH: CAUSE".
        changed = [path for path in report.changed_files if path not in explained]
        details = changed + [removal.format(path) for path in report.removed_files] + details
    return {
        "key": host.key,
        "name": host.name,
        "action": find_action(facts, host).value,
        "is_new": is_new(facts, host),
        "is_drift": record is not None and record.hash == compute_host_hash(facts, host),
        "summary": report.summary,
        "details": details,
        "drift": report.drift,
        "diff": [facts.hide_secrets(line) for line in report.diff],
    }


def list_all_differences(facts: Facts) -> list[Difference]:
    """Returns the differences that aren't in a host's files."""
    differences = [
        difference
        for datacenter in facts.observed.connected_datacenters
        for difference in list_differences(facts, datacenter)
    ]
    for cluster in facts.contract.clusters:
        primary = cluster.primary_datacenter
        texts = [*describe_federation(facts.contract, facts.observed, cluster), *describe_losses(facts, primary)]
        differences += [Difference(DifferenceKind.DRIFT, primary, text) for text in texts]
    for name in facts.selection.datacenters:
        if lacks_backup(facts, name):
            text = f"The backup of {name} hasn't been tested with its current configuration"
            differences.append(Difference(DifferenceKind.OUTDATED, name, text))
    wrong_fences = set(list_hosts_with_wrong_fences(facts))
    for host in facts.compared_hosts:
        texts = [f"{host.name}: {text}" for text in facts.observed.reports[host.key].unrepairable]
        if facts.observed.reports[host.key].action is Action.NONE:
            faults = (proxy.describe_fault() for proxy in facts.observed.reports[host.key].proxies.values())
            texts += [f"{host.name}: {fault}" for fault in faults if fault]
        texts += describe_frozen_registrations(facts, host)
        if is_unproven(facts, host):
            texts.append(f"{host.name} hasn't passed its health checks since its last change")
        if host in facts.observed.blocked_gossip:
            texts.append(facts.observed.blocked_gossip[host])
        if host in wrong_fences:
            texts.append(f"{host.name} has outdated fences against lost or isolated servers")
        differences += [Difference(DifferenceKind.DRIFT, host.key, text) for text in texts]
    return differences


def report_differences(run: Run, preview: Json) -> None:
    """Counts and shows the differences, for a run with --check."""
    hosts = [host for host in preview["hosts"] if run.observed.reports[host["key"]].action is not Action.NONE]
    run.progress.difference_count = len(hosts) + len(preview["differences"])
    if preview["steps"] and not run.progress.difference_count:  # Work that is left to do counts as one difference.
        run.progress.difference_count = 1
    if run.progress.difference_count and run.options.fail_on_drift:
        run.result.add_error(f"The cluster has {count(run.progress.difference_count, 'difference')} from the bundle.")
    if run.options.launcher:
        return
    for host in hosts:
        details = f" ({'; '.join(host['details'])})" if host["details"] else ""
        run.operator.show(f"{host['name']}: {host['summary']}{details}")
        for line in host["diff"]:
            run.operator.show(line)
        run.progress.changed.add(host["key"])
    for difference in preview["differences"]:
        run.operator.show("\n  ".join([difference["text"], *difference["details"]]))
    for effect in preview["side_effects"]:
        run.operator.show(effect)
    for loss in preview["losses"]:
        run.operator.show(loss["text"])
    for number, title in enumerate(preview["steps"], start=1):
        run.operator.show(f"Step {number}: {title}")
