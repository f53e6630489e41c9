"""What hosts need before the first agent changes: the Consul binary, and firewalls that let new hosts in."""

import contextlib
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from ...consul.members import is_alive
from ...hosts.binaries import find_binary, hash_file
from ...model.contract import Host, name_hosts
from ...model.errors import Unreachable, count
from ...model.state import MIXED_FILES, HostRecord
from ...model.state_view import StateView
from ...policy.facts import Facts
from ...policy.host_actions import compute_host_hash, is_new
from ...policy.install_options import list_addresses
from ...run.connections import require_all
from ...run.run import Run
from ..step import Step
from .installing import load_firewall, run_on_old_host


def decide_binaries(facts: Facts) -> Iterator[Step]:
    hosts = [host for host in facts.compared_hosts if facts.observed.reports[host.key].needed_binary]
    if hosts:
        yield Step(partial(copy_binaries, hosts=hosts), f"Copy Consul to {name_hosts(hosts)}")


def decide_firewalls(facts: Facts) -> Iterator[Step]:
    """Yields the steps that make all firewalls admit the joining hosts, and the old servers that still run."""
    joining = [host for host in facts.compared_hosts if is_joining(facts, host)]
    old_servers = []
    if not facts.selection.is_limited:
        old_servers = [record for record in facts.old_hosts if record.id in facts.observed.inspections]

    # The bundle has no rules for an old server, or for a host's old firewall tool. Those only get more addresses.
    with_old_firewall = [record for record in old_servers if may_have_firewall(facts.state, record)]
    with_new_rules = []
    for host in facts.compared_hosts:
        record = facts.state.find_record(host)
        settings = facts.bundle.settings_of(host)
        must_admit_new_hosts = joining and facts.observed.reports[host.key].changes_firewall
        if record and record.firewall and (record.firewall, record.unit) != (settings.firewall, settings.unit):
            with_old_firewall.append(record)
        elif must_admit_new_hosts or (settings.firewall and may_block_old_servers(facts, host, old_servers)):
            with_new_rules.append(host)
    if with_new_rules:
        title = f"Load new firewall rules on {count(len(with_new_rules), 'host')}"
        yield Step(partial(open_firewalls, hosts=with_new_rules), title)

    # An earlier run can have added a server that the old firewalls don't know, so they must admit all servers.
    servers = [host for host in facts.compared_hosts if host.is_server]
    addresses = list_addresses([*joining, *servers, *facts.old_hosts])
    if joining and with_old_firewall and addresses:
        title = f"Let new hosts through the old firewall of {name_hosts(with_old_firewall)}"
        yield Step(partial(admit_in_old_firewalls, records=with_old_firewall, addresses=addresses), title)


def may_block_old_servers(facts: Facts, host: Host, reachable_old_servers: Sequence[HostRecord]) -> bool:
    """Whether the host's firewall may block a server that the bundle no longer has, and that can still be a leader."""
    report = facts.observed.reports[host.key]
    # An earlier run has admitted the old servers for the time being, but a reboot has dropped their addresses.
    if report.has_stale_firewall and any(record.is_server for record in facts.old_hosts):
        return True
    # A run for only another datacenter can have added the old server. Then this server's rules have never had it.
    has_remote_server = any(record.datacenter != host.datacenter for record in reachable_old_servers)
    return has_remote_server and host.is_server and report.is_installed and not report.changes_firewall


def may_have_firewall(state: StateView, record: HostRecord) -> bool:
    """Whether the old host may have loaded firewall rules.

    A record names the firewall only once the host has passed its health gate, so an unfinished change counts too.
    """
    is_unproven = record.hash in ("", MIXED_FILES) or record.id in state[record.datacenter].attempts
    return bool(record.firewall) or is_unproven


def is_joining(facts: Facts, host: Host) -> bool:
    """Whether the host is about to join.

    That includes an agent that an earlier run has started, and that couldn't join or isn't a voter.
    """
    status = facts.observed.datacenters.get(host.datacenter)
    record = facts.state.find_record(host)
    if status is None or is_new(facts, host) or facts.state.find_attempt(host):
        return True
    if record and record.was_left_over:
        return True
    return host.is_agent and host.listed and not is_alive(status.members, host.node)


def copy_binaries(run: Run, hosts: Sequence[Host]) -> None:
    """Fetches each required build of Consul once, and copies it once to each machine. Raises DeployError."""
    with tempfile.TemporaryDirectory() as scratch:
        binaries: dict[tuple[str, ...], tuple[Path, str]] = {}  # the local path and the SHA-256 of each build
        copies: dict[Host, tuple[Path, str]] = {}
        destinations = set()
        for host in hosts:
            settings = run.bundle.settings_of(host)
            report = run.observed.reports[host.key]
            build = (host.version, report.architecture, settings.install, *settings.checksums.values())
            if build not in binaries:
                path = find_binary(host, settings, report.architecture, run.options, Path(scratch))
                binaries[build] = (path, hash_file(path))
            if (host.machine, report.needed_binary) not in destinations:
                destinations.add((host.machine, report.needed_binary))
                copies[host] = binaries[build]

        def copy(host: Host) -> None:
            path, checksum = copies[host]
            run.connections.machine_of(host).copy_binary(path, checksum, run.observed.reports[host.key].needed_binary)
            run.progress.changed.add(host.key)

        require_all(run.connections.for_each(list(copies), copy, counted_as="done"))


def open_firewalls(run: Run, hosts: Sequence[Host]) -> None:
    """Loads the new rules, and keeps old hosts admitted until they are removed."""
    for host in hosts:
        record = run.state.find_record(host)
        # If the run fails, --changed must not take the host for one that still has the files of the last bundle.
        if record and record.hash and record.hash != compute_host_hash(run.facts, host):
            run.state.update_record(replace(record, hash=MIXED_FILES))
    run.save_state()
    old_hosts = run.facts.old_hosts
    require_all(run.connections.for_each(hosts, lambda host: load_firewall(run, host, old_hosts), counted_as="done"))
    run.progress.opened_firewalls.update(host.key for host in hosts)


def admit_in_old_firewalls(run: Run, records: Sequence[HostRecord], addresses: tuple[str, ...]) -> None:
    """Lets these addresses through the firewalls that the hosts have now.

    The bundle has no rules for an old server, which may be the leader, or for a firewall that goes away.
    """

    def admit(record: HostRecord) -> None:
        # An unreachable host may be off. If its firewall does block a new host, that host's health gate reports it.
        with contextlib.suppress(Unreachable):
            run_on_old_host(run.connections, record, ["admit", ",".join(addresses)])

    for record in records:
        latest = run.state.find_record(record) or record
        run.state.update_record(replace(latest, admits_others=True))
    run.save_state()
    run.connections.in_parallel(run.connections.count_calls(admit, len(records), "done"), records)
