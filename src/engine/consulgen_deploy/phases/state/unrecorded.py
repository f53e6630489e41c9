"""Tells the operator about objects that no run will ever remove, because the deployment state has lost their records.

That happens if the whole state is lost, or if a primary datacenter is lost with the newest copy of its state.
"""

import contextlib
from functools import partial

from ...model.errors import DeployError
from ...objects import acl
from ...run.run import Run
from ..inspection.object_status import create_scope


def record_unrecorded_objects(run: Run, datacenter: str) -> None:
    """Remembers the ACL objects that have ConsulGen's label, but no record. Raises DeployError."""
    read = partial(acl.AclObjects().read_unrecorded, create_scope(run, datacenter))
    run.state[datacenter].unrecorded = run.connections.retry(f"{datacenter} to answer", read)


def report_lost_records(run: Run) -> None:
    """Reports what a lost state has left, at the end of the first complete run after the loss."""
    datacenters = [name for name in run.observed.datacenters if run.state[name].has_lost_records]
    if not datacenters or run.selection.is_limited:
        return
    for datacenter in datacenters:
        record_unrecorded_objects(run, datacenter)
        run.state[datacenter].has_lost_records = False
        run.result.pending.append(
            f"The record of earlier runs in {datacenter} was lost. Remove the hosts and objects that they have added, "
            "such as entries, keys, auth methods and peerings, unless the inventory still has them."
        )
    report_unrecorded_objects(run)


def report_unrecorded_objects(run: Run) -> None:
    """Lists the ACL objects without a record, until somebody deletes, relabels or adopts them."""
    for datacenter, api in run.connections.apis.items():
        state = run.state[datacenter]
        if not state.unrecorded:
            continue
        with contextlib.suppress(DeployError):  # Without an answer, assume that all objects still exist.
            current = acl.read_descriptions(api)
            managed = {record.identity for record in state.objects.values()}
            state.unrecorded = {
                name: description
                for name, description in state.unrecorded.items()
                if current.get(name) == description and name.partition(" ")[2] not in managed  # A name is "KIND ID".
            }
        if state.unrecorded:
            objects = ", ".join(f'{name} "{description}"' for name, description in sorted(state.unrecorded.items()))
            run.result.pending.append(
                f"These ACL objects stay valid, because their record was lost: {objects}. Stop Consul on the hosts "
                "that they name, unless the inventory has them, and delete the objects. If the inventory has a token "
                "with the same name, this is an older value: first give the new one to all of its users. To keep an "
                "object, such as a clone, change its description."
            )
