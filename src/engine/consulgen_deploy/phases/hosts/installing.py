"""Runs the subcommands of install.sh on a host, each with the files that it needs."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace

from ...hosts.installer import format_admit, pack_host, pack_old_host, pack_settings, run_installer
from ...hosts.report import Report
from ...model.contract import Host
from ...model.errors import DeployError, Unreachable
from ...model.state import HostRecord
from ...policy.facts import Facts
from ...policy.install_options import create_install_options, list_admitted
from ...policy.old_hosts import list_machine_names
from ...policy.reachability import find_gossip_peer, find_live_member
from ...policy.secrets import list_cluster_ids
from ...run.connections import Connections
from ...run.run import Run


def run_on_host(
    connections: Connections, host: Host, arguments: Sequence[str], with_initial_token: bool = False
) -> Report:
    """Runs install.sh with the host's files and secrets. Raises DeployError."""
    facts = connections.facts
    secrets = facts.secrets[host.datacenter]
    former_ids = list_cluster_ids(facts, host.datacenter) - {secrets.cluster_id}
    files = pack_host(facts.bundle, host, secrets, with_initial_token, former_ids)
    settings = facts.progress.temporary_settings.get(host.datacenter)
    if settings and host.is_server:
        files["temporary.json"] = json.dumps(settings, indent=2).encode()
    peer = find_gossip_peer(facts, host)
    if peer and (member := find_live_member(facts, peer)):
        files["gossip.peer"] = f"{member.address} {member.gossip_port}\n".encode()
    return run_installer(connections.machine_of(host), host.name, arguments, files)


def run_without_files(connections: Connections, host: Host, arguments: Sequence[str], agent_token: str = "") -> Report:
    """Runs a subcommand of install.sh that installs nothing. Raises DeployError."""
    files = {**pack_settings(connections.facts.bundle, host), "agent.token": agent_token.encode()}
    return run_installer(connections.machine_of(host), host.name, arguments, files)


def run_on_old_host(
    connections: Connections, record: HostRecord, arguments: Sequence[str]
) -> tuple[str, Report] | None:
    """Runs install.sh for a host that the bundle no longer has. Raises DeployError.

    It tries each machine on which the host may be. It returns the name of the machine that has the host, with its
    report, or None if no machine has it.
    """
    facts = connections.facts
    for number, name in enumerate(list_machine_names(facts, record)):
        is_reused = facts.options.command != "destroy" and is_in_use(facts, name, record)
        files = pack_old_host(facts.contract.name, record, is_reused)
        try:
            report = run_installer(connections.machines.connect(name), record.name, arguments, files)
        except Unreachable:
            if number == 0:  # The other names are only guesses, so it is no error if they lead nowhere.
                raise
            return None
        if report.is_installed:
            return name, report
    return None


def is_in_use(facts: Facts, machine_name: str, record: HostRecord) -> bool:
    """Whether a host of the bundle has the old host's machine. It can have another name in the Ansible inventory."""
    addresses = (host.address for host in facts.contract.hosts.values())
    return machine_name in facts.machine_names.values() or record.address in addresses


def read_log_error(connections: Connections, host: Host) -> str:
    """Returns a sentence with the error in Consul's log, for an agent that doesn't work."""
    try:
        return f"The log of {host.name} says: {run_without_files(connections, host, ['log']).summary.rstrip('.')}."
    except DeployError:
        return f"Look at Consul's log on {host.name}."


def read_report(connections: Connections, host: Host, admitted: Sequence[HostRecord]) -> Report:
    """Runs `install.sh check`, and returns what `apply` would do. Raises DeployError.

    `admitted` are the old hosts that the firewall should still let in.
    """
    facts = connections.facts
    if facts.machine_names[host.key] in connections.dropped_machines:
        raise Unreachable(f"{host.name} has failed in an earlier play")
    arguments = replace(create_install_options(facts, host, admitted), restart=True).to_arguments()
    if facts.options.shows_diff:
        arguments.append("--diff")
    return run_on_host(connections, host, ["check", *arguments])


def load_firewall(run: Run, host: Host, admitted: Sequence[HostRecord]) -> None:
    """Loads the bundle's rules, and also lets these old hosts in. Raises DeployError."""
    run_on_host(run.connections, host, ["firewall", *format_admit(list_admitted(run.bundle, host, admitted))])
    run.progress.changed.add(host.key)


def observe_server_again(run: Run, server: Host) -> None:
    """Compares a server that the run has already changed, so that a later phase can change it a second time."""
    run.progress.applied.discard(server.key)
    report = read_report(run.connections, server, run.facts.old_hosts)
    inspection = run.connections.relay_of(server).inspect()
    run.observe(run.observed.with_reports({server.key: report}).with_inspections({server.key: inspection}))
