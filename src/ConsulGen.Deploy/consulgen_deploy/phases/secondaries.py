"""Asks the datacenters about each other, and saves each secondary before it copies other data.

A secondary deletes the policies, roles, global tokens and configuration entries that its primary lacks, as soon as the
primary accepts its replication token. Changed objects and the mesh CA follow only once it has a new leader.
"""

from collections.abc import Iterator
from functools import partial

from ..consul.api import Login
from ..model.contract import name_hosts
from ..policy.federation import describe_federation, find_old_primary, list_unsaved_secondaries, reports_leader
from ..policy.host_actions import accepts_token
from ..run.deployment import Deployment
from .federation import list_missing_tokens, read_foreign_objects, survey_federation
from .records import record_host
from .snapshots import save_snapshot
from .step import Step
from .survey import find_older_token, update_keyring


def inspect_federation(deployment: Deployment) -> None:
    for cluster in deployment.contract.clusters:
        survey_federation(deployment, cluster)
        if cluster.secondaries and cluster.primary_datacenter in deployment.statuses:
            # Only now is it known whether the members of all datacenters can be asked.
            update_keyring(deployment, cluster.primary_datacenter)
        state = deployment.state[cluster.primary_datacenter]
        # During a promotion, a secondary can have copied more from the old primary since the last run has asked.
        if not find_old_primary(deployment, cluster.primary_datacenter):
            deployment.confirmed.secondaries.update(state.unsaved_secondaries)
        state.unsaved_secondaries = list_unsaved_secondaries(deployment, cluster)
        for name in cluster.secondaries:
            if name in deployment.federation and name in deployment.statuses:
                inspect_secondary(deployment, name, cluster.primary_datacenter)
        if not deployment.options.launcher and not deployment.options.is_check:  # A preview has them.
            for text in describe_federation(deployment, cluster):
                deployment.show(f"{text}.")


def inspect_secondary(deployment: Deployment, name: str, primary: str) -> None:
    status = deployment.federation[name]
    if name in deployment.state[primary].unsaved_secondaries:
        status.foreign_objects = deployment.retry(f"{name} to answer", lambda: list_losses(deployment, name, primary))
    if primary in deployment.omitted and accepts_token(deployment, name):
        status.missing_tokens = list_missing_tokens(deployment, name)


def decide(deployment: Deployment) -> Iterator[Step]:
    for cluster in deployment.contract.clusters:
        for name in list(deployment.state[cluster.primary_datacenter].unsaved_secondaries):
            if reports_leader(deployment, name):
                save = partial(save_secondary, deployment, name)
                yield Step(save, f"Take a snapshot of {name}", describe_restarts(deployment, name))


def describe_restarts(deployment: Deployment, secondary: str) -> str:
    primary = deployment.contract.primary_of(secondary)
    is_ready = primary in deployment.statuses and not deployment.is_restoring(primary)
    names = name_hosts(deployment.contract.servers_in(secondary))
    return names and f"Restart {names}" + ("" if is_ready else f" later, when {primary} is ready")


def save_secondary(deployment: Deployment, name: str) -> None:
    """Saves a snapshot of the secondary, and marks its servers for a restart. From then on, it may copy its primary."""
    api = deployment.apis[name]
    if name not in deployment.statuses:  # It was cut off when the management token was rotated.
        api.login = Login(find_older_token(deployment, name, api))
    save_snapshot(deployment, name, f"{name}-before-replication-{deployment.lock.run_id}")
    api.login = deployment.login_of(name)
    for server in deployment.contract.servers_in(name):
        record_host(deployment, server).must_restart = True
    primary = deployment.contract.primary_of(name)
    deployment.state[primary].unsaved_secondaries.remove(name)
    deployment.save_state()
    if name in deployment.progress.snapshots:
        deployment.result.notes.append(
            f"A snapshot of {name} from before it replicated from {primary} is in "
            f"{deployment.progress.snapshots[name]}. It includes the old service mesh CA."
        )


def list_losses(deployment: Deployment, secondary: str, primary: str) -> list[str]:
    """Returns the prune names of the objects of others that it would lose, or get with other content.

    Raises ApiError.
    """
    is_known = primary in deployment.statuses and not (deployment.snapshot and deployment.is_restoring(primary))
    kept = read_foreign_objects(deployment, primary) if is_known else {}
    return [name for name, content in read_foreign_objects(deployment, secondary).items() if kept.get(name) != content]
