"""The command `destroy`. It removes all agents, units and files, and moves the data aside. Backups stay."""

from collections.abc import Iterator
from functools import partial

from ..model.contract import name_hosts
from ..model.errors import DeployError, Unreachable, count
from ..model.state import HostRecord
from ..phases.installing import run_on_old_host
from ..phases.records import record_host
from ..phases.removal import uninstall
from ..phases.snapshots import decide_snapshot
from ..phases.step import Step
from ..phases.survey import ask_agents
from ..policy.federation import reports_leader
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.datacenters:
        if deployment.contract.servers_in(datacenter) and reports_leader(deployment, datacenter):
            yield decide_snapshot(deployment, datacenter, f"{datacenter}-before-destroy")
    # The servers go last, because they have the deployment state for a second run.
    for is_server in (False, True):
        records = [record for record in deployment.old_hosts if record.is_server == is_server]
        if records:
            yield Step(partial(remove_all, deployment, records), f"Remove {name_hosts(records)}")
    yield Step(partial(summarize_removal, deployment))


def find_installed_hosts(deployment: Deployment) -> None:
    """Finds the installed hosts, and makes all of them old hosts.

    An unreachable one stops the run before anything has changed.
    """
    if deployment.options.destroy != deployment.contract.name or deployment.is_limited or deployment.omitted:
        raise DeployError(f"To destroy {deployment.contract.name}, confirm its name, and use no --limit.")
    for datacenter in deployment.apis:
        ask_agents(deployment, datacenter)
    for host in deployment.scope:
        record_host(deployment, host)
    optional = {host.key for host in deployment.scope if host.optional}

    def is_installed(record: HostRecord) -> bool:
        try:
            return run_on_old_host(deployment, record, ["remove", "--dry-run"]) is not None
        except Unreachable as error:
            if record.key not in optional:
                raise DeployError(f"{error}. If it is gone for good, remove it with a deployment first.") from None
            deployment.result.pending.append(f"{record.name} is off. When it is back, destroy the cluster again.")
            return False

    records = deployment.state.list_records()
    installed = deployment.in_parallel(is_installed, records)
    deployment.old_hosts = [record for record, is_there in zip(records, installed) if is_there]
    if deployment.options.is_check:
        deployment.result.summary = f"would remove {name_hosts(deployment.old_hosts) or 'nothing'}."


def remove_all(deployment: Deployment, records: list[HostRecord]) -> None:
    def remove(record: HostRecord) -> None:
        if uninstall(deployment, record):
            deployment.progress.removed.append(record)
            deployment.show(f"{record.name}: removed")

    deployment.in_parallel(remove, records)


def summarize_removal(deployment: Deployment) -> None:
    deployment.result.pending += [f"Delete the machines of the pool {pool.key}." for pool in deployment.contract.pools]
    deployment.result.summary = (
        f"{count(len(deployment.progress.removed), 'host')} removed. Snapshots, backups and secrets stay."
    )
