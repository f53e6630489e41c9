"""Moves the data of lost servers aside, and keeps all agents away from those that are out of reach."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, Unreachable, count
from ..model.options import NO_FENCE
from ..model.state import HostRecord
from ..policy.lost import (
    can_reset,
    find_host,
    list_fenced,
    list_hosts_with_wrong_fences,
    list_kept_fences,
    list_lost_servers,
)
from ..run.deployment import Deployment
from .installing import run_on_old_host, run_without_files
from .step import Step


def decide(deployment: Deployment) -> Iterator[Step]:
    records = [record for record in list_lost_servers(deployment) if can_reset(deployment, record)]
    if records:
        title = f"Move the old data of {name_hosts(records)} aside"
        yield Step(partial(reset_lost_servers, deployment, records), title)
    old_servers = [record for record in deployment.old_hosts if record.id in deployment.inspections]
    old_servers = [record for record in old_servers if record.fenced != list_kept_fences(deployment, record)]
    if old_servers and not deployment.is_limited:
        yield Step(partial(lift_old_fences, deployment, old_servers), f"Update the fences on {name_hosts(old_servers)}")
    yield from decide_update(deployment, list_hosts_with_wrong_fences(deployment))


def decide_after_repair(deployment: Deployment) -> Iterator[Step]:
    if any(not deployment.contract.is_primary(name) for name in deployment.progress.repaired):
        servers = [host for host in list_hosts_with_wrong_fences(deployment) if host.is_server]
        yield from decide_update(deployment, servers)


def decide_update(deployment: Deployment, hosts: list[Host]) -> Iterator[Step]:
    if hosts:
        yield Step(partial(update_fences, deployment, hosts), f"Update the fences on {count(len(hosts), 'host')}")


def reset_lost_servers(deployment: Deployment, records: list[HostRecord]) -> None:
    deployment.in_parallel(lambda record: reset_server(deployment, record), records)
    for record in records:
        del deployment.state[record.datacenter].lost[record.id]
    deployment.save_state()


def reset_server(deployment: Deployment, record: HostRecord) -> None:
    host = find_host(deployment, record)
    if host:
        report, key = run_without_files(deployment, host, ["reset"]), host.key
        deployment.apis[host.datacenter].add(deployment.relays[key])
        deployment.progress.changed.add(key)
    elif record.id in deployment.inspections and (found := run_on_old_host(deployment, record, ["reset"])):
        report, key = found[1], record.id
    else:
        return  # Another host has its address.
    deployment.inspections[key] = replace(deployment.inspections[key], has_data=False, node_id="")
    if report.moved_data:
        deployment.result.notes.append(f"The old data of {record.name} is in {report.moved_data} on its machine.")


def lift_old_fences(deployment: Deployment, records: list[HostRecord]) -> None:
    """Removes the fences that old servers no longer need.

    A server that the bundle no longer has can still be the leader, and must reach the ones that come back.
    """
    for record in records:
        staying = list_kept_fences(deployment, record)
        run_on_old_host(deployment, record, create_arguments(staying))
        record.fenced = staying


def create_arguments(addresses: list[str]) -> list[str]:
    return ["fence", ",".join(addresses)] if addresses else ["fence"]


def update_fences(deployment: Deployment, hosts: list[Host]) -> None:
    errors = []
    for host, outcome in deployment.for_each(hosts, lambda host: update_fence(deployment, host)).items():
        if isinstance(outcome, Unreachable) and host.key not in deployment.relays:
            deployment.result.pending.append(
                f"{outcome}. Keep the lost servers off until you have deployed to this host."
            )
        elif outcome and NO_FENCE in deployment.options.accept:
            deployment.result.notes.append(f"{outcome}")
        elif outcome:
            errors.append(f"{outcome}\n")
    if errors:
        raise DeployError(
            f"{''.join(errors)}If you are sure that the lost servers stay off, add "
            f"{deployment.options.spell_accept(NO_FENCE)}."
        )


def update_fence(deployment: Deployment, host: Host) -> None:
    addresses = list_fenced(deployment, host)
    run_without_files(deployment, host, create_arguments(addresses))
    deployment.progress.changed.add(host.key)
    if host.key in deployment.reports:
        deployment.reports[host.key].fenced = addresses
    record = deployment.state.find_record(host)
    if record:
        record.fenced = addresses
