"""Undoes what hosts needed only during the run, and tests the backup.

During a run, servers can have the management token in a file, and firewalls still admit the hosts that are being
removed.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...hosts.installer import KeyringAction
from ...hosts.report import Action, Report
from ...model.contract import Host, name_hosts
from ...model.errors import DeployError, count, list_names
from ...model.state import HostRecord
from ...policy.differences import lacks_backup
from ...policy.facts import Facts
from ...policy.federation import reports_leader
from ...policy.host_actions import needs_change, needs_only_firewall
from ...policy.install_options import create_install_options, list_admitted
from ...policy.leftovers import may_remove
from ...policy.tokens import gets_initial_token
from ...run.connections import require_all
from ...run.run import Run
from ..step import Step
from .installing import load_firewall, run_on_host


def decide_cleanup(facts: Facts) -> Iterator[Step]:
    with_token = [host for host in facts.compared_hosts if gets_initial_token(facts, host)]
    with_backup = [host for host in facts.compared_hosts if needs_backup_test(facts, host)]
    servers = list(dict.fromkeys(with_token + with_backup))
    if servers:
        task = "Test the backup"
        if with_token:
            task = "Remove the bootstrap token" + (" and test the backup" if with_backup else "")
        yield Step(partial(finish_servers, servers=servers), f"{task} on {name_hosts(servers)}")
    hosts = [host for host in facts.compared_hosts if host not in servers and needs_final_rules(facts, host)]
    if hosts:
        title = f"Load the final firewall rules on {count(len(hosts), 'host')}"
        yield Step(partial(close_firewalls, hosts=hosts), title)


def list_unpruned(facts: Facts) -> list[HostRecord]:
    """Returns old hosts whose removal isn't confirmed. Firewalls keep admitting them."""
    return [record for record in facts.old_hosts if not may_remove(facts, record)]


def is_changed_by_run(facts: Facts, host: Host) -> bool:
    """Whether this run has changed the host. In a preview, it says whether the earlier phases would change it."""
    return host.key in facts.progress.applied or needs_change(facts, host)


def needs_backup_test(facts: Facts, host: Host) -> bool:
    """Whether this is a server with backups that the run changes, or whose datacenter has no tested backup yet."""
    if not host.is_server or not facts.bundle.settings_of(host).backup_dir:
        return False
    primary = facts.contract.primary_of(host.datacenter)
    # The run restarts the servers of a secondary once it has saved its snapshot: see secondaries.py.
    awaits_snapshot = host.datacenter in facts.state[primary].unsaved_secondaries
    will_restart = awaits_snapshot and reports_leader(facts.observed, host.datacenter)
    return is_changed_by_run(facts, host) or will_restart or lacks_backup(facts, host.datacenter)


def needs_final_rules(facts: Facts, host: Host) -> bool:
    """Whether the host must load its firewall rules now.

    That is so if nothing but its rules has changed, or if an earlier step has loaded rules that admit a removed host.
    """
    if not is_changed_by_run(facts, host) and host.key not in facts.progress.opened_firewalls:
        return needs_only_firewall(facts, host)
    removed = list(facts.progress.removed) + [record for record in facts.old_hosts if may_remove(facts, record)]
    return bool(list_admitted(facts.bundle, host, removed))


def finish_servers(run: Run, servers: Sequence[Host]) -> None:
    """Removes the file with the management token, loads the final firewall rules, and saves a backup."""

    def finish(host: Host) -> Report:
        options = create_install_options(run.facts, host, list_unpruned(run.facts))
        options = replace(options, keyring=KeyringAction.KEEP)
        if host.key in run.progress.with_initial_token:
            # The server has started before its tokens existed. A reload makes it register its services at once.
            options = replace(options, repair=Action.RELOAD)
        report = run_on_host(run.connections, host, ["apply", "--backup", *options.to_arguments()])
        if report.action is not Action.NONE:
            run.progress.changed.add(host.key)
        return report

    reports = require_all(run.connections.for_each(servers, finish))
    with_backup = {host.datacenter for host, report in reports.items() if report.has_backup}
    missing = [name for name in run.selection.datacenters if lacks_backup(run.facts, name) and name not in with_backup]
    if missing:
        raise DeployError(
            f"No server of {list_names(missing)} has saved a backup. Only the leader saves one, so set `backup` "
            "on all servers."
        )


def close_firewalls(run: Run, hosts: Sequence[Host]) -> None:
    staying = list_unpruned(run.facts)
    require_all(run.connections.for_each(hosts, lambda host: load_firewall(run, host, staying), counted_as="done"))
