"""Asks install.sh on each host what differs from the bundle."""

from ..hosts.installer import Report
from ..model.contract import Host
from ..model.errors import CantWrite, DeployError, Problem, Unreachable, count, list_names
from ..policy.host_actions import compute_hash
from ..policy.lost import list_fenced
from ..run.deployment import Deployment
from .installing import check_host


def compare_hosts(deployment: Deployment) -> None:
    # Only a host can tell whether it has registered services with a token.
    if deployment.options.changed and not any(change.accessor for change in deployment.list_changes()):
        skip_unchanged_hosts(deployment)
    deployment.bundle.verify(deployment.scope)
    errors: list[str | Problem] = []
    outcomes = deployment.for_each(list_hosts_to_compare(deployment), lambda host: check_host(deployment, host, []))
    for host, outcome in outcomes.items():
        if isinstance(outcome, Report):
            deployment.reports[host.key] = outcome
            if deployment.state.is_lost(host):
                outcome.anticipate_reset()
        elif isinstance(outcome, CantWrite) and deployment.options.reboot:
            deployment.bad_disks.add(host.key)
            deployment.reports[host.key] = Report("has_data yes")  # It boots with the files of its record.
        elif not isinstance(outcome, Unreachable) or host.is_server:
            errors += outcome.problems
        else:
            report_unreachable(deployment, host, outcome)
    errors += describe_missing_requirements(deployment)
    if errors:
        raise DeployError(*errors)


def skip_unchanged_hosts(deployment: Deployment) -> None:
    """Takes the hosts whose files and secrets haven't changed out of the run.

    Servers stay in the run, because it has contacted them anyway.
    """
    old_nodes = {(record.datacenter, record.node) for record in deployment.old_hosts if record.is_agent}
    changes_objects = bool(deployment.list_changes())

    def may_skip(host: Host) -> bool:
        if (host.datacenter, host.node) in old_nodes:
            return False
        record = deployment.state.find_record(host)
        if host.key in deployment.relays or record is None or deployment.state.find_attempt(host):
            return False
        if record.admits_others or record.has_open_tasks:
            return False
        if changes_objects and deployment.settings_of(host).proxies:  # They can reject a configuration entry.
            return False
        return record.hash == compute_hash(deployment, host) and record.fenced == list_fenced(deployment, host)

    registering = {change.item.agent for change in deployment.list_changes()}
    selected = [host for host in deployment.scope if host.key in registering or not may_skip(host)]
    deployment.skipped_hosts = len(deployment.scope) - len(selected)
    deployment.scope = selected
    if deployment.skipped_hosts:
        deployment.result.notes.append(
            f"The run didn't check {count(deployment.skipped_hosts, 'host')} with unchanged files."
        )


def report_unreachable(deployment: Deployment, host: Host, error: DeployError) -> None:
    """Reports an unreachable client as an error, or as pending if it is optional.

    Some of many clients are always down. The others can change, but the run can't succeed.
    """
    if host.optional:
        deployment.result.pending.append(f"{host.name} is off or unreachable. Run this again when it is back.")
    else:
        deployment.result.add_error(f"{error}. If the host may be off, set `optional: true`.", host.key)


def list_hosts_to_compare(deployment: Deployment) -> list[Host]:
    """Returns the hosts on which install.sh must compare.

    The load balancers of a machine have the same files, so the first one stands for all.
    """
    hosts = []
    machines_with_balancer = set()
    for host in deployment.scope:
        if host.is_agent or host.machine not in machines_with_balancer:
            hosts.append(host)
        if not host.is_agent:
            machines_with_balancer.add(host.machine)
    return hosts


def describe_missing_requirements(deployment: Deployment) -> list[str]:
    hosts: dict[str, list[str]] = {}
    for host in deployment.hosts:
        for text in deployment.reports[host.key].lacks:
            hosts.setdefault(text, []).append(host.name)
    return [
        f"{list_names(names, limit=len(names))} {'lacks' if len(names) == 1 else 'lack'} {text}"
        for text, names in hosts.items()
    ]
