"""Asks the running cluster."""

from ..consul.raft import read_peers
from ..model.errors import ApiError
from ..policy.voters import describe_full_disks
from ..rollout.survey import survey_datacenter
from ..run.deployment import Deployment


def survey_datacenters(deployment: Deployment) -> None:
    for datacenter in deployment.apis:
        survey_datacenter(deployment, datacenter)


def report_weak_servers(deployment: Deployment) -> None:
    """For --check. A deployment can't repair these."""
    notes = deployment.result.notes
    for datacenter in deployment.datacenters if deployment.options.is_check else []:
        if deployment.contract.server_pool:
            notes.append(f"The free space on the servers of {datacenter} is unknown, because they are a pool.")
        notes += describe_full_disks(deployment, datacenter)
        if datacenter not in deployment.statuses or deployment.login_of(datacenter).is_given:
            continue
        try:
            peers = read_peers(deployment.apis[datacenter])
            notes += [f"{peer.node} is not a healthy voter." for peer in peers if peer.is_voter and not peer.is_healthy]
        except ApiError as error:
            notes.append(f"The health of the voters of {datacenter} is unknown: {error}")
