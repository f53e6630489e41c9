"""Runs install.sh on a host, with the files that its subcommand needs."""

from __future__ import annotations

import json
from dataclasses import replace

from ..hosts.installer import Report, format_admit, pack_host, pack_old_host, pack_settings, run_installer
from ..model.contract import Host
from ..model.errors import DeployError, Unreachable
from ..model.state import HostRecord
from ..policy.facts import Facts
from ..policy.host_actions import create_install_options, list_admitted
from ..policy.leftovers import list_machine_names
from ..policy.secrets import list_cluster_ids
from ..run.deployment import Deployment


def run_on_host(deployment: Deployment, host: Host, arguments: list[str], with_initial_token: bool = False) -> Report:
    """Runs install.sh with the host's files and secrets. Raises DeployError."""
    secrets = deployment.secrets_of(host.datacenter)
    former_ids = list_cluster_ids(deployment, host.datacenter) - {secrets.cluster_id}
    files = pack_host(deployment.bundle, host, secrets, with_initial_token, former_ids)
    settings = deployment.progress.temporary_settings.get(host.datacenter)
    if settings and host.is_server:
        files["temporary.json"] = json.dumps(settings, indent=2).encode()
    return run_installer(deployment.machine_of(host), host.name, arguments, files)


def run_without_files(deployment: Deployment, host: Host, arguments: list[str], agent_token: str = "") -> Report:
    """Runs a subcommand of install.sh that installs nothing. Raises DeployError."""
    files = {**pack_settings(deployment.bundle, host), "agent.token": agent_token.encode()}
    return run_installer(deployment.machine_of(host), host.name, arguments, files)


def run_on_old_host(deployment: Deployment, record: HostRecord, arguments: list[str]) -> tuple[str, Report] | None:
    """Runs install.sh where the host is installed. Returns the machine's name too. Raises DeployError."""
    for number, name in enumerate(list_machine_names(deployment, record)):
        is_reused = deployment.options.command != "destroy" and is_in_use(deployment, name, record)
        files = pack_old_host(deployment.contract.name, record, is_reused)
        try:
            report = run_installer(deployment.environment.machines.connect(name), record.name, arguments, files)
        except Unreachable:
            if number == 0:
                raise
            return None
        if report.is_installed:
            return name, report
    return None


def is_in_use(facts: Facts, machine_name: str, record: HostRecord) -> bool:
    """Whether a host of the bundle has the old host's machine. It can have another name in the Ansible inventory."""
    addresses = (host.address for host in facts.contract.hosts.values())
    return machine_name in facts.machine_names.values() or record.address in addresses


def describe_log(deployment: Deployment, host: Host) -> str:
    """Returns a sentence with the error in Consul's log, for an agent that doesn't work."""
    try:
        return f"The log of {host.name} says: {run_without_files(deployment, host, ['log']).summary.rstrip('.')}."
    except DeployError:
        return f"Look at Consul's log on {host.name}."


def check_host(deployment: Deployment, host: Host, admitted: list[HostRecord]) -> Report:
    """Returns what a change would do if it may restart the host. Raises DeployError."""
    if deployment.machine_names[host.key] in deployment.environment.dropped:
        raise Unreachable(f"{host.name} has failed in an earlier play")
    arguments = replace(create_install_options(deployment, host, admitted), restart=True).to_arguments()
    if deployment.options.shows_diff:
        arguments.append("--diff")
    return run_on_host(deployment, host, ["check", *arguments])


def load_firewall(deployment: Deployment, host: Host, admitted: list[HostRecord]) -> None:
    """Loads the bundle's rules, and also lets these old hosts in. Raises DeployError."""
    run_on_host(deployment, host, ["firewall", *format_admit(list_admitted(deployment, host, admitted))])
    deployment.progress.changed.add(host.key)


def compare_again(deployment: Deployment, server: Host) -> None:
    """Compares the server again, so that a later phase can change it a second time."""
    deployment.progress.applied.discard(server.key)
    deployment.reports[server.key] = check_host(deployment, server, deployment.old_hosts)
    deployment.inspections[server.key] = deployment.relay_of(server).inspect()
