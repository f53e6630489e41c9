"""Asks the running cluster."""

from collections.abc import Iterator

from ..consul.raft import read_peers
from ..model.errors import ApiError
from ..rollout.step import Step
from ..rollout.survey import Survey
from ..run.deployment import Deployment

LOW_BYTES = 128 * 10**6  # Consul 1.21 reserves 64 MB for each segment of its log.


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.apis:
        yield Survey(datacenter)


class ReportWeakServers(Step):
    """For --check. A deployment can't repair these, and a server with a full disk can pass for a healthy one."""

    def execute(self, deployment: Deployment) -> None:
        notes = deployment.result.notes
        for datacenter in deployment.datacenters if deployment.options.is_check else []:
            if deployment.contract.server_pool:
                notes.append(f"The free space on the servers of {datacenter} is unknown, because they are a pool.")
            for host in deployment.list_reachable_servers(datacenter):
                free = deployment.inspections[host.key].free_bytes
                if free is not None and free < LOW_BYTES:
                    notes.append(f"{host.name} has only {free // 10**6} MB of free space in its `data_dir`.")
            try:
                peers = read_peers(deployment.apis[datacenter]) if datacenter in deployment.statuses else []
                notes += [
                    f"{peer.node} is not a healthy voter." for peer in peers if peer.is_voter and not peer.is_healthy
                ]
            except ApiError as error:
                notes.append(f"The health of the voters of {datacenter} is unknown: {error}")
