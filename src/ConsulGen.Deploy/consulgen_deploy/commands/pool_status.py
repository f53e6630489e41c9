"""What `status` asks about pools. It can't connect to their machines, so all of it comes from Consul."""

from __future__ import annotations

import base64
import re

from ..consul.api import Json, call
from ..consul.members import call_members, parse_members, parse_node_meta
from ..model.answer import Answer
from ..model.contract import Pool
from ..model.errors import ApiError, Problem
from ..policy.pools import count_machines, describe_tasks, list_meta, list_pools
from ..run.deployment import Deployment

BACKUP_KEY = "consulgen/last-backup"  # The backup script writes the Unix time, a dot, and the ID of the data's origin.


def describe_pools(deployment: Deployment, datacenter: str) -> Json:
    """Returns the status of the pools of a datacenter with a leader.

    The deployment state must have been read. Raises ApiError.
    """
    if not list_pools(deployment, datacenter):
        return {}
    is_unknown = deployment.contract.server_pool and not deployment.state[datacenter].origin
    if is_unknown and deployment.contract.is_imported and datacenter not in deployment.lost_states:
        deployment.result.add_error(f"Nothing was deployed to {datacenter} yet. Run `consulgen apply`.")
    elif is_unknown:
        deployment.result.add_error(
            f"{datacenter} was never deployed, or its data is lost. If its earlier servers had data, run "
            f"`consulgen restore` with a backup. Otherwise run `consulgen apply`."
        )
    members, nodes = deployment.apis[datacenter].read(
        call_members(), call("GET", "catalog/nodes", fields=("Node", "Meta"))
    )
    pools = {}
    for pool in list_pools(deployment, datacenter):
        status = count_machines(deployment, pool, list_meta(pool, parse_members(members), parse_node_meta(nodes)))
        deployment.result.errors += map(Problem, describe_tasks(pool, status))
        pools[pool.name] = status._asdict()
    return {"pools": pools}


def find_pool_backup(deployment: Deployment, pool: Pool, has_leader: bool) -> tuple[Answer, int | None]:
    """Whether `backup.after` has copied a backup of the deployed data, and its age in seconds."""
    datacenter, add_error = pool.datacenter, deployment.result.add_error
    if not pool.backup_max_age:
        add_error(
            f"{datacenter} has no backups, so you lose its data if you lose the machines of {pool.name}. Set `backup`."
        )
        return Answer.NO, None
    if not has_leader:
        return Answer.UNKNOWN, None
    try:
        [items] = deployment.apis[datacenter].read(call("GET", "kv/{}", BACKUP_KEY))
    except ApiError as error:
        add_error(str(error))
        return Answer.UNKNOWN, None
    match = re.fullmatch(rb"(\d+)\.(\w+)", base64.b64decode(items[0]["Value"] or "")) if items else None
    advice = "Run `systemctl start consul-backup` on the leader, and look at its journal."
    if not match or match[2].decode() != deployment.state[datacenter].origin:
        add_error(f"No backup of the deployed data of {datacenter} has succeeded. {advice}")
        return Answer.NO, None
    age = max(0, int(deployment.clock.read_unix_time()) - int(match[1]))
    if age > pool.backup_max_age:
        add_error(f"The newest backup of {datacenter} is more than three intervals old. {advice}")
    return Answer.YES, age
