"""Runs `install.sh check` on each selected host, which reports how the host differs from the bundle."""

from collections.abc import Mapping
from dataclasses import replace

from ...hosts.report import Report, parse_report
from ...model.contract import Host
from ...model.errors import CantWrite, DeployError, Problem, Unreachable, count, list_names
from ...model.ranges import describe_alike
from ...policy.facts import Facts
from ...policy.host_actions import compute_host_hash
from ...policy.lost import list_fenced_addresses
from ...policy.selection import Selection
from ...policy.unreachable import group_by_cause
from ...run.run import Run
from ..hosts.installing import read_report


def observe_hosts(run: Run) -> None:
    """Gives the run a report for each reachable host.

    Raises DeployError if a host fails, or a server is unreachable.
    """
    run.bundle.verify(run.selection.hosts)
    outcomes = run.connections.for_each(
        list_hosts_to_compare(run.selection),
        lambda host: read_report(run.connections, host, admitted=[]),
        counted_as="compared",
    )
    reports = {}
    bad_disks = []
    unreachable = {}
    errors: list[str | Problem] = []
    for host, outcome in outcomes.items():
        if isinstance(outcome, Report):
            reports[host.key] = outcome.after_reset() if run.state.is_lost(host) else outcome
        elif isinstance(outcome, CantWrite) and run.options.reboot:
            # install.sh can't run on a bad disk, but a reboot may repair that. Assume that nothing differs.
            bad_disks.append(host.key)
            reports[host.key] = parse_report("has_data yes")
        elif isinstance(outcome, Unreachable) and not host.is_server:
            unreachable[host] = outcome
        else:
            errors += outcome.problems
    report_unreachable(run, unreachable)
    run.observe(run.observed.with_reports(reports).with_bad_disks(bad_disks))

    errors += describe_missing_requirements(run.facts)
    if errors:
        raise DeployError(*errors)


def skip_unchanged_hosts(run: Run) -> None:
    """With --changed, removes the hosts whose files and secrets haven't changed from the run's selection."""
    # Before a token is deleted, each host must say whether it has registered services with that token.
    deletes_token = any(change.accessor for change in run.observed.list_changes())
    if not run.options.changed or deletes_token:
        return
    hosts = list_hosts_that_may_differ(run.facts)
    skipped = len(run.selection.hosts) - len(hosts)
    run.selection = replace(run.selection, hosts=hosts, skipped_host_count=skipped)
    if skipped:
        run.result.notes.append(f"The run didn't check {count(skipped, 'host')} with unchanged files.")


def list_hosts_that_may_differ(facts: Facts) -> list[Host]:
    """Returns the selected hosts that --changed must not skip."""
    changes = facts.observed.list_changes()
    with_external_services = {change.item.agent for change in changes}
    old_nodes = {(record.datacenter, record.node) for record in facts.old_hosts if record.is_agent}

    def may_differ(host: Host) -> bool:
        if host.key in with_external_services or (host.datacenter, host.node) in old_nodes:
            return True
        if host.key in facts.observed.inspections:  # The run has connected to this server anyway.
            return True
        record = facts.state.find_record(host)
        if record is None or facts.state.find_attempt(host) or record.admits_others or record.has_open_tasks:
            return True
        if changes and facts.bundle.settings_of(host).proxies:  # A proxy can reject a changed configuration entry.
            return True
        return record.hash != compute_host_hash(facts, host) or record.fenced != list_fenced_addresses(facts, host)

    return [host for host in facts.selection.hosts if may_differ(host)]


def report_unreachable(run: Run, errors: Mapping[Host, DeployError]) -> None:
    """Reports unreachable clients as errors, or as pending if they are optional.

    In a large cluster, some clients are always down. So the run goes on with the other hosts, but it can't succeed.
    """
    optional = [host.name for host in errors if host.optional]
    if optional:
        subject = "it is" if len(optional) == 1 else "they are"
        state = describe_alike(optional, "off or unreachable")
        run.result.pending.append(f"{state}. Run this again when {subject} back.")
    required = [(host, error) for host, error in errors.items() if not host.optional]
    for text, hosts in group_by_cause(required).items():
        for host in hosts:  # Each one counts as failed, and the result has their text only once.
            run.result.add_error(f"{text}. If a host may be off, set `optional: true`.", host.key)


def list_hosts_to_compare(selection: Selection) -> list[Host]:
    """Returns the hosts on which install.sh must compare.

    The load balancers of a machine have the same files, so the first one stands for all.
    """
    hosts = []
    machines_with_balancer = set()
    for host in selection.hosts:
        if host.is_agent or host.machine not in machines_with_balancer:
            hosts.append(host)
        if not host.is_agent:
            machines_with_balancer.add(host.machine)
    return hosts


def describe_missing_requirements(facts: Facts) -> list[str]:
    """Returns an error for each required program or package, with all hosts that lack it."""
    hosts: dict[str, list[str]] = {}
    for host in facts.compared_hosts:
        for text in facts.observed.reports[host.key].lacks:
            hosts.setdefault(text, []).append(host.name)
    return [
        f"{list_names(names, limit=len(names))} {'lacks' if len(names) == 1 else 'lack'} {text}"
        for text, names in hosts.items()
    ]
