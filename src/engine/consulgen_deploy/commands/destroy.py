"""The command `destroy`. It removes all agents, units and files, and moves the data aside. Backups stay."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ..model.contract import name_hosts
from ..model.errors import DeployError, Unreachable, count
from ..model.ranges import describe_alike
from ..model.state import HostRecord
from ..phases.hosts.installing import run_on_old_host
from ..phases.hosts.removal import describe_remains, show_removed, uninstall
from ..phases.inspection.agents import observe_agents
from ..phases.servers.snapshots import decide_snapshot
from ..phases.state.records import record_host
from ..phases.step import Step
from ..policy.facts import Facts
from ..policy.federation import reports_leader
from ..run.run import Run


def decide_destruction(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.selection.datacenters:
        if facts.contract.servers_in(datacenter) and reports_leader(facts.observed, datacenter):
            yield decide_snapshot(datacenter, f"{datacenter}-before-destroy")
    # The servers go last, because they have the deployment state for a second run.
    for is_server in (False, True):
        records = [record for record in facts.old_hosts if record.is_server == is_server]
        if records:
            yield Step(partial(remove_all, records=records), f"Remove {name_hosts(records)}")
    yield Step(summarize_removal)


def observe_installed_hosts(run: Run) -> None:
    """Finds out which hosts are installed, and treats all of them as old hosts, which the run then removes.

    Raises DeployError for an unreachable host, unless it is optional.
    """
    if run.options.destroy != run.contract.name or run.selection.is_limited or run.selection.omitted_datacenters:
        raise DeployError(f"To destroy {run.contract.name}, confirm its name, and use no --limit.")
    for datacenter in run.observed.connected_datacenters:
        observe_agents(run, datacenter)
    for host in run.selection.hosts:
        record_host(run, host)
    optional = {host.key for host in run.selection.hosts if host.optional}
    switched_off = []

    def is_installed(record: HostRecord) -> bool:
        try:
            return run_on_old_host(run.connections, record, ["remove", "--dry-run"]) is not None
        except Unreachable as error:
            if record.key not in optional:
                raise DeployError(f"{error}. If it is gone for good, remove it with a deployment first.") from None
            switched_off.append(record.name)
            return False

    records = run.state.list_records()
    installed = run.connections.in_parallel(run.connections.count_calls(is_installed, len(records), "asked"), records)
    if switched_off:
        run.result.pending.append(f"{describe_alike(switched_off, 'off')}. Run this again when all hosts are back.")
    run.observe(replace(run.observed, old_hosts=[record for record, is_there in zip(records, installed) if is_there]))
    if run.options.is_check:
        run.result.summary = f"would remove {name_hosts(run.facts.old_hosts) or 'nothing'}."


def remove_all(run: Run, records: Sequence[HostRecord]) -> None:
    removals = []

    def remove(record: HostRecord) -> None:
        removals.append(uninstall(run, record))

    try:
        run.connections.in_parallel(run.connections.count_calls(remove, len(records), "done"), records)
    finally:  # If one host fails, the operator must still learn where the data of the others is.
        run.result.notes += describe_remains(removals)
        show_removed(run, [removal.record for removal in removals if removal.was_installed])


def summarize_removal(run: Run) -> None:
    run.result.pending += [f"Delete the machines of the pool {pool.key}." for pool in run.contract.pools]
    run.result.summary = f"{count(len(run.progress.removed), 'host')} removed. Snapshots, backups and secrets stay."
