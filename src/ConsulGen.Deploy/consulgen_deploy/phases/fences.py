"""Moves the data of lost servers aside, and keeps all agents away from those that are out of reach."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..model.contract import Host
from ..model.errors import DeployError, Unreachable, count, list_names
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
from ..rollout.installing import run_on_old_host, run_without_files
from ..rollout.step import Step
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    records = [record for record in list_lost_servers(deployment) if can_reset(deployment, record)]
    if records:
        yield ResetLostServers(records)
    old_servers = [record for record in deployment.old_hosts if record.id in deployment.inspections]
    old_servers = [record for record in old_servers if record.fenced != list_kept_fences(deployment, record)]
    if old_servers and not deployment.is_limited:
        yield LiftOldFences(old_servers)
    hosts = list_hosts_with_wrong_fences(deployment)
    if hosts:
        yield UpdateFences(hosts)


def decide_after_repair(deployment: Deployment) -> Iterator[Step]:
    if any(not deployment.contract.is_primary(name) for name in deployment.progress.repaired):
        hosts = [host for host in list_hosts_with_wrong_fences(deployment) if host.is_server]
        if hosts:
            yield UpdateFences(hosts)


@dataclass
class ResetLostServers(Step):
    records: list[HostRecord]

    @property
    def title(self) -> str:
        return f"Move the old data of {list_names(record.name for record in self.records)} aside"

    def execute(self, deployment: Deployment) -> None:
        deployment.environment.machines.in_parallel(lambda record: self._reset(deployment, record), self.records)
        for record in self.records:
            del deployment.state[record.datacenter].lost[record.id]
        deployment.save_state()

    def _reset(self, deployment: Deployment, record: HostRecord) -> None:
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


@dataclass
class LiftOldFences(Step):
    """A server that the bundle no longer has can still be the leader, and must reach the ones that come back."""

    records: list[HostRecord]

    @property
    def title(self) -> str:
        return f"Update the fences on {list_names(record.name for record in self.records)}"

    def execute(self, deployment: Deployment) -> None:
        for record in self.records:
            staying = list_kept_fences(deployment, record)
            run_on_old_host(deployment, record, create_arguments(staying))
            record.fenced = staying


def create_arguments(addresses: list[str]) -> list[str]:
    return ["fence", ",".join(addresses)] if addresses else ["fence"]


@dataclass
class UpdateFences(Step):
    hosts: list[Host]

    @property
    def title(self) -> str:
        return f"Update the fences on {count(len(self.hosts), 'host')}"

    def execute(self, deployment: Deployment) -> None:
        errors = []
        for host, outcome in deployment.for_each(self.hosts, lambda host: self._update(deployment, host)).items():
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

    def _update(self, deployment: Deployment, host: Host) -> None:
        addresses = list_fenced(deployment, host)
        run_without_files(deployment, host, create_arguments(addresses))
        deployment.progress.changed.add(host.key)
        if host.key in deployment.reports:
            deployment.reports[host.key].fenced = addresses
        record = deployment.state.find_record(host)
        if record:
            record.fenced = addresses
