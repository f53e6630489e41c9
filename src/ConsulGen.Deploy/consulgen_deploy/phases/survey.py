"""Asks the running cluster."""

from collections.abc import Iterator

from ..consul.raft import read_peers
from ..model.errors import ApiError
from ..policy.voters import describe_full_disks
from ..rollout.step import Step
from ..rollout.survey import Survey
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.apis:
        yield Survey(datacenter)


class ReportWeakServers(Step):
    """For --check. A deployment can't repair these."""

    def execute(self, deployment: Deployment) -> None:
        notes = deployment.result.notes
        for datacenter in deployment.datacenters if deployment.options.is_check else []:
            if deployment.contract.server_pool:
                notes.append(f"The free space on the servers of {datacenter} is unknown, because they are a pool.")
            notes += describe_full_disks(deployment, datacenter)
            if datacenter not in deployment.statuses or deployment.login_of(datacenter).is_given:
                continue
            try:
                peers = read_peers(deployment.apis[datacenter])
                notes += [
                    f"{peer.node} is not a healthy voter." for peer in peers if peer.is_voter and not peer.is_healthy
                ]
            except ApiError as error:
                notes.append(f"The health of the voters of {datacenter} is unknown: {error}")
