"""Removes hosts that the bundle no longer has. The phases `servers` and `clients` remove those that are in the way."""

from collections.abc import Iterator

from ..policy.leftovers import list_replaced, may_remove
from ..rollout.removal import decide_removal
from ..rollout.step import Step
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    replaced = [record for host in deployment.hosts for record in list_replaced(deployment, host)]
    old = [record for record in deployment.old_hosts if may_remove(deployment, record) and record not in replaced]
    yield from decide_removal(deployment, [record for record in old if not record.is_server])
    # The servers of a removed datacenter need no quorum.
    gone = [record for record in old if record.is_server and record.datacenter not in deployment.contract.datacenters]
    yield from decide_removal(deployment, gone)
