"""What hosts need before the first agent changes: the Consul binary, and firewalls that let new hosts in."""

import contextlib
import tempfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from ..consul.members import is_alive
from ..hosts.binaries import find_binary, hash_file
from ..model.contract import Host, name_hosts
from ..model.errors import Unreachable, count
from ..model.state import MIXED_FILES, HostRecord
from ..policy.host_actions import compute_hash, is_new, list_addresses
from ..run.deployment import Deployment
from .host_changes import require_all
from .installing import load_firewall, run_on_old_host
from .step import Step


def decide_binaries(deployment: Deployment) -> Iterator[Step]:
    hosts = [host for host in deployment.hosts if deployment.reports[host.key].needed_binary]
    if hosts:
        yield Step(partial(copy_binaries, deployment, hosts), f"Copy Consul to {name_hosts(hosts)}")


def decide_firewalls(deployment: Deployment) -> Iterator[Step]:
    joining = [host for host in deployment.hosts if is_joining(deployment, host)]
    has_old_servers = any(record.is_server for record in deployment.old_hosts)
    running = [one for one in deployment.old_hosts if one.id in deployment.inspections and not deployment.is_limited]
    outdated = [record for record in running if may_have_firewall(deployment, record)]
    with_new_rules = []
    for host in deployment.hosts:
        record, report = deployment.state.find_record(host), deployment.reports[host.key]
        settings = deployment.settings_of(host)
        # A reboot drops the addresses that an earlier run has admitted, and an old server can still become the leader.
        has_dropped_servers = has_old_servers and report.has_stale_firewall
        # A run for another datacenter has added it there, and this host's rules have never had it.
        is_remote = any(one.is_server and one.datacenter != host.datacenter for one in running)
        has_dropped_servers |= is_remote and host.is_server and report.is_installed and not report.changes_firewall
        if record and record.firewall and (record.firewall, record.unit) != (settings.firewall, settings.unit):
            outdated.append(record)
        elif (joining and report.changes_firewall) or (has_dropped_servers and settings.firewall):
            with_new_rules.append(host)
    if with_new_rules:
        title = f"Load new firewall rules on {count(len(with_new_rules), 'host')}"
        yield Step(partial(open_firewalls, deployment, with_new_rules), title)
    # Servers too that an earlier run has started.
    addresses = list_addresses(
        [*joining, *(host for host in deployment.hosts if host.is_server), *deployment.old_hosts]
    )
    if joining and outdated and addresses:
        title = f"Let new hosts through the old firewall of {name_hosts(outdated)}"
        yield Step(partial(admit_in_old_firewalls, deployment, outdated, addresses), title)


def may_have_firewall(deployment: Deployment, record: HostRecord) -> bool:
    """Whether the host may have loaded firewall rules.

    The record has a host's firewall only once it has passed its gate with it.
    """
    is_unproven = record.hash in ("", MIXED_FILES) or record.id in deployment.state[record.datacenter].attempts
    return bool(record.firewall) or is_unproven


def is_joining(deployment: Deployment, host: Host) -> bool:
    """Whether the host is about to join.

    That includes an agent that an earlier run has started, and that couldn't join or isn't a voter.
    """
    status, record = deployment.statuses.get(host.datacenter), deployment.state.find_record(host)
    if status is None or is_new(deployment, host) or deployment.state.find_attempt(host):
        return True
    if record and record.was_left_over:
        return True
    return host.is_agent and host.listed and not is_alive(status.members, host.node)


def copy_binaries(deployment: Deployment, hosts: list[Host]) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        found: dict[tuple[str, ...], tuple[Path, str]] = {}
        copies: dict[Host, tuple[Path, str]] = {}
        destinations = set()
        for host in hosts:
            settings, report = deployment.settings_of(host), deployment.reports[host.key]
            kind = (host.version, report.architecture, settings.install, *settings.checksums.values())
            if kind not in found:
                path = find_binary(host, settings, report.architecture, deployment.options, Path(scratch))
                found[kind] = (path, hash_file(path))
            if (host.machine, report.needed_binary) not in destinations:
                destinations.add((host.machine, report.needed_binary))
                copies[host] = found[kind]

        def copy(host: Host) -> None:
            deployment.machine_of(host).copy_binary(*copies[host], deployment.reports[host.key].needed_binary)
            deployment.progress.changed.add(host.key)

        require_all(deployment.for_each(list(copies), copy))


def open_firewalls(deployment: Deployment, hosts: list[Host]) -> None:
    """Loads the new rules, and keeps old hosts admitted until they are removed."""
    for host in hosts:
        record = deployment.state.find_record(host)
        # If the run fails, --changed must not take the host for one that still has the files of the last bundle.
        if record and record.hash and record.hash != compute_hash(deployment, host):
            record.hash = MIXED_FILES
    deployment.save_state()
    require_all(deployment.for_each(hosts, lambda host: load_firewall(deployment, host, deployment.old_hosts)))
    deployment.progress.opened_firewalls.update(host.key for host in hosts)


def admit_in_old_firewalls(deployment: Deployment, records: list[HostRecord], addresses: tuple[str, ...]) -> None:
    """Lets these addresses through the firewalls that the hosts have now.

    The bundle has no rules for an old server, which may be the leader, or for a firewall that goes away.
    """

    def admit(record: HostRecord) -> None:
        # It may not matter. If it does, the wait for the new host says so.
        with contextlib.suppress(Unreachable):
            run_on_old_host(deployment, record, ["admit", ",".join(addresses)])

    for record in records:
        record.admits_others = True
    deployment.save_state()
    deployment.in_parallel(admit, records)
