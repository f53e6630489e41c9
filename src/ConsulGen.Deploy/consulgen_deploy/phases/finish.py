"""Takes back what was only needed during the run, and tries the backup."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..hosts.installer import Action, KeyringAction, Report
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, count, list_names
from ..model.state import HostRecord
from ..policy.differences import lacks_backup
from ..policy.facts import Facts
from ..policy.federation import reports_leader
from ..policy.host_actions import (
    create_install_options,
    gets_initial_token,
    list_admitted,
    needs_change,
    needs_only_firewall,
)
from ..policy.leftovers import may_remove
from ..run.deployment import Deployment
from .host_changes import require_all
from .installing import load_firewall, run_on_host
from .step import Step


def decide(deployment: Deployment) -> Iterator[Step]:
    with_token = [host for host in deployment.hosts if gets_initial_token(deployment, host)]
    with_backup = [host for host in deployment.hosts if needs_backup_test(deployment, host)]
    servers = list(dict.fromkeys(with_token + with_backup))
    if servers:
        task = "Test the backup"
        if with_token:
            task = "Remove the bootstrap token" + (" and test the backup" if with_backup else "")
        yield Step(partial(finish_servers, deployment, servers), f"{task} on {name_hosts(servers)}")
    hosts = [host for host in deployment.hosts if host not in servers and needs_final_rules(deployment, host)]
    if hosts:
        title = f"Load the final firewall rules on {count(len(hosts), 'host')}"
        yield Step(partial(close_firewalls, deployment, hosts), title)


def list_unpruned(facts: Facts) -> list[HostRecord]:
    """Returns old hosts whose removal isn't confirmed. Firewalls keep admitting them."""
    return [record for record in facts.old_hosts if not may_remove(facts, record)]


def is_changed(facts: Facts, host: Host) -> bool:
    """Whether this run has changed the host. In a preview: whether its earlier phases will."""
    return host.key in facts.progress.applied or needs_change(facts, host)


def needs_backup_test(facts: Facts, host: Host) -> bool:
    if not host.is_server or not facts.settings_of(host).backup_dir:
        return False
    primary = facts.contract.primary_of(host.datacenter)
    is_unsaved = host.datacenter in facts.state[primary].unsaved_secondaries
    restarts_once_saved = is_unsaved and reports_leader(facts, host.datacenter)
    return is_changed(facts, host) or restarts_once_saved or lacks_backup(facts, host.datacenter)


def needs_final_rules(facts: Facts, host: Host) -> bool:
    if not is_changed(facts, host) and host.key not in facts.progress.opened_firewalls:
        return needs_only_firewall(facts, host)
    removed = facts.progress.removed + [record for record in facts.old_hosts if may_remove(facts, record)]
    return bool(list_admitted(facts, host, removed))


def finish_servers(deployment: Deployment, servers: list[Host]) -> None:
    """Removes the file with the management token, loads the final firewall rules, and saves a backup."""

    def finish(host: Host) -> Report:
        options = create_install_options(deployment, host, list_unpruned(deployment))
        options = replace(options, keyring=KeyringAction.KEEP)
        if host.key in deployment.progress.with_initial_token:
            # The reload registers its services at once, now that their tokens exist.
            options = replace(options, repair=Action.RELOAD)
        report = run_on_host(deployment, host, ["apply", "--backup", *options.to_arguments()])
        if report.action is not Action.NONE:
            deployment.progress.changed.add(host.key)
        return report

    outcomes = deployment.for_each(servers, finish)
    require_all(outcomes)
    with_backup = {
        host.datacenter for host, report in outcomes.items() if isinstance(report, Report) and report.has_backup
    }
    missing = [name for name in deployment.datacenters if lacks_backup(deployment, name) and name not in with_backup]
    if missing:
        raise DeployError(
            f"No server of {list_names(missing)} has saved a backup. Only the leader saves one, so set `backup` "
            "on all servers."
        )


def close_firewalls(deployment: Deployment, hosts: list[Host]) -> None:
    staying = list_unpruned(deployment)
    require_all(deployment.for_each(hosts, lambda host: load_firewall(deployment, host, staying)))
