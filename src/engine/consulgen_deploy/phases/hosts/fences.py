"""Keeps lost servers out of the cluster. policy/lost.py says why.

If the run reaches a lost server, it moves that server's data aside. Otherwise, each agent gets a fence: a rule in its
systemd unit that blocks the lost server's addresses.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...model.contract import Host, name_hosts
from ...model.errors import DeployError, Unreachable, count
from ...model.options import NO_FENCE
from ...model.state import HostRecord
from ...policy.facts import Facts
from ...policy.lost import (
    can_reset,
    find_host,
    list_fenced_addresses,
    list_hosts_with_wrong_fences,
    list_kept_fences,
    list_lost_servers,
)
from ...run.run import Run
from ..step import Step
from .installing import run_on_old_host, run_without_files


def decide_fences(facts: Facts) -> Iterator[Step]:
    records = [record for record in list_lost_servers(facts.state) if can_reset(facts, record)]
    if records:
        title = f"Move the old data of {name_hosts(records)} aside"
        yield Step(partial(reset_lost_servers, records=records), title)
    old_servers = [record for record in facts.old_hosts if record.id in facts.observed.inspections]
    old_servers = [record for record in old_servers if record.fenced != list_kept_fences(facts, record)]
    if old_servers and not facts.selection.is_limited:
        yield Step(partial(lift_old_fences, records=old_servers), f"Update the fences on {name_hosts(old_servers)}")
    yield from decide_fence_update(list_hosts_with_wrong_fences(facts))


def decide_fences_after_repair(facts: Facts) -> Iterator[Step]:
    """Lifts the fences against a secondary datacenter that has got a leader, and has saved its snapshot since."""
    if any(not facts.contract.is_primary(name) for name in facts.progress.repaired):
        servers = [host for host in list_hosts_with_wrong_fences(facts) if host.is_server]
        yield from decide_fence_update(servers)


def decide_fence_update(hosts: Sequence[Host]) -> Iterator[Step]:
    if hosts:
        yield Step(partial(update_fences, hosts=hosts), f"Update the fences on {count(len(hosts), 'host')}")


def reset_lost_servers(run: Run, records: Sequence[HostRecord]) -> None:
    """Stops the lost servers, and moves their data aside. They then count as new servers, and no longer as lost."""
    reset_keys = run.connections.in_parallel(lambda record: reset_server(run, record), records)
    emptied = {key: replace(run.observed.inspections[key], has_data=False, node_id="") for key in reset_keys if key}
    run.observe(run.observed.with_inspections(emptied))
    for record in records:
        del run.state[record.datacenter].lost[record.id]
    run.save_state()


def reset_server(run: Run, record: HostRecord) -> str | None:
    """Runs `install.sh reset`, and returns the key of the server's inspection. None if another host has its address."""
    host = find_host(run.contract, record)
    if host:
        report = run_without_files(run.connections, host, ["reset"])
        run.connections.apis[host.datacenter].add(run.connections.relays[host.key])
        run.progress.changed.add(host.key)
    elif record.id in run.observed.inspections and (found := run_on_old_host(run.connections, record, ["reset"])):
        _, report = found
    else:
        return None
    if report.moved_data:
        run.result.notes.append(f"The old data of {record.name} is in {report.moved_data} on its machine.")
    return host.key if host else record.id


def lift_old_fences(run: Run, records: Sequence[HostRecord]) -> None:
    """Removes the fences that old servers no longer need.

    A server that the bundle no longer has can still be the leader, and must reach the ones that come back.
    """
    for record in records:
        staying = list_kept_fences(run.facts, record)
        run_on_old_host(run.connections, record, create_fence_arguments(staying))
        run.state.update_record(replace(record, fenced=staying))


def create_fence_arguments(addresses: Sequence[str]) -> list[str]:
    return ["fence", ",".join(addresses)] if addresses else ["fence"]


def update_fences(run: Run, hosts: Sequence[Host]) -> None:
    """Gives each host exactly the fences that it needs. Raises DeployError, except for an unreachable client."""
    outcomes = run.connections.for_each(hosts, lambda host: update_fence(run, host), counted_as="done")
    reports = {}
    errors = []
    for host, outcome in outcomes.items():
        if not isinstance(outcome, DeployError):
            if host.key in run.observed.reports:
                reports[host.key] = replace(run.observed.reports[host.key], fenced=outcome)
        elif isinstance(outcome, Unreachable) and host.key not in run.observed.inspections:
            run.result.pending.append(f"{outcome}. Keep the lost servers off until you have deployed to this host.")
        elif NO_FENCE in run.options.accept:
            run.result.notes.append(str(outcome))
        else:
            errors.append(str(outcome))
    run.observe(run.observed.with_reports(reports))
    if errors:
        advice = f"If you are sure that the lost servers stay off, add {run.options.format_accept(NO_FENCE)}."
        raise DeployError("\n".join([*errors, advice]))


def update_fence(run: Run, host: Host) -> list[str]:
    """Sets and records the host's fences. Returns the addresses that the host blocks now."""
    addresses = list_fenced_addresses(run.facts, host)
    run_without_files(run.connections, host, create_fence_arguments(addresses))
    run.progress.changed.add(host.key)
    record = run.state.find_record(host)
    if record:
        run.state.update_record(replace(record, fenced=addresses))
    return addresses
