"""Runs install.sh on a host, with the files that its subcommand needs."""

from __future__ import annotations

from .contract import Host
from .deployment import Deployment
from .errors import Unreachable
from .hosts.installer import Report, pack_host, pack_old_host, pack_settings, run_installer
from .leftovers import list_machine_names
from .state import HostRecord


def run_on_host(run: Deployment, host: Host, arguments: list[str], with_initial_token: bool = False) -> Report:
    """Runs install.sh with the host's files and secrets. Raises DeployError."""
    files = pack_host(run.bundle, host, run.secrets_of(host.datacenter), with_initial_token)
    return run_installer(run.machine_of(host), host.name, arguments, files)


def run_without_files(run: Deployment, host: Host, arguments: list[str]) -> Report:
    """Runs a subcommand of install.sh that installs nothing. Raises DeployError."""
    return run_installer(run.machine_of(host), host.name, arguments, pack_settings(run.bundle, host))


def run_on_old_host(run: Deployment, record: HostRecord, arguments: list[str]) -> tuple[str, Report] | None:
    """Runs install.sh where the host is installed. Returns the machine's name too. Raises DeployError."""
    for number, name in enumerate(list_machine_names(run, record)):
        is_reused = run.options.command != "destroy" and name in run.machine_names.values()
        files = pack_old_host(run.contract.name, record, is_reused)
        try:
            report = run_installer(run.environment.machines.connect(name), record.name, arguments, files)
        except Unreachable:
            if number == 0:
                raise
            return None
        if report.is_installed:
            return name, report
    return None
