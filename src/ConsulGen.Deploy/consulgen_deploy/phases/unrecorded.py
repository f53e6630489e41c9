"""Names what no run will remove, because its record was lost: with the old primary, or with the whole state."""

import contextlib
from functools import partial

from ..model.errors import DeployError
from ..objects import acl
from ..run.deployment import Deployment
from .objects import create_scope


def note_objects(deployment: Deployment, datacenter: str) -> None:
    """Remembers the ACL objects that have ConsulGen's label, but no record. Raises DeployError."""
    read = partial(acl.AclObjects().list_unrecorded, create_scope(deployment, datacenter))
    deployment.state[datacenter].unrecorded = deployment.retry(f"{datacenter} to answer", read)


def report_lost_records(deployment: Deployment) -> None:
    """Reports what a lost state has left, at the end of the first complete run after the loss."""
    datacenters = [name for name in deployment.statuses if deployment.state[name].has_lost_records]
    if not datacenters or deployment.is_limited:
        return
    for datacenter in datacenters:
        note_objects(deployment, datacenter)
        deployment.state[datacenter].has_lost_records = False
        deployment.result.pending.append(
            f"The record of earlier runs in {datacenter} was lost. Remove the hosts and objects that they have added, "
            "such as entries, keys, auth methods and peerings, unless the inventory still has them."
        )
    report_objects(deployment)


def report_objects(deployment: Deployment) -> None:
    """Lists the ACL objects without a record, until somebody deletes, relabels or adopts them."""
    for datacenter, api in deployment.apis.items():
        state = deployment.state[datacenter]
        if not state.unrecorded:
            continue
        with contextlib.suppress(DeployError):  # Without an answer, they may all be there.
            current = acl.read_descriptions(api)
            managed = {record.identity for record in state.objects.values()}
            state.unrecorded = {
                name: description
                for name, description in state.unrecorded.items()
                if current.get(name) == description and name.partition(" ")[2] not in managed
            }
        if state.unrecorded:
            objects = ", ".join(f'{name} "{description}"' for name, description in sorted(state.unrecorded.items()))
            deployment.result.pending.append(
                f"These ACL objects stay valid, because their record was lost: {objects}. Stop Consul on the hosts "
                "that they name, unless the inventory has them, and delete the objects. If the inventory has a token "
                "with the same name, this is an older value: first give the new one to all of its users. To keep an "
                "object, such as a clone, change its description."
            )
