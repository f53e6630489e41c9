"""Keeps the cluster open to the machines of pools, and remembers which files and secrets they should have."""

from collections.abc import Iterator
from functools import partial

from ..consul import keyring
from ..policy.federation import may_change_keyring
from ..policy.pools import (
    compute_ca_version,
    compute_secrets_version,
    describe_store_update,
    find_running_images,
    has_pools,
    list_pools,
    list_surveyed_meta,
)
from ..run.deployment import Deployment
from .step import Step


def decide_result(deployment: Deployment) -> Iterator[Step]:
    for cluster in deployment.clusters:
        datacenter = cluster.primary_datacenter
        key = deployment.secrets_of(datacenter).find_previous(cluster.gossip_key)
        is_rotating = key and datacenter in deployment.statuses
        if is_rotating and has_pools(deployment, datacenter) and may_change_keyring(deployment, datacenter):
            starts_empty = any(host.is_agent and not deployment.reports[host.key].has_data for host in deployment.hosts)
            keys = deployment.statuses[datacenter].keyring
            if starts_empty or keys.lacks(key) or not keys.is_complete:
                title = "Install the old gossip key for the machines of pools"
                yield Step(partial(install_previous_key, deployment, datacenter, key), title)
    yield Step(partial(record_pools, deployment))


def install_previous_key(deployment: Deployment, datacenter: str, key: str) -> None:
    """Adds the old gossip key to all members again.

    During a rotation, a machine of a pool boots with the old key first. A host that starts empty lacks that key.
    """
    api = deployment.apis[datacenter]
    deployment.retry("all members to install the old gossip key", lambda: keyring.install_key(api, key))


def record_pools(deployment: Deployment) -> None:
    for datacenter in deployment.statuses:
        state, pools = deployment.state[datacenter], list_pools(deployment, datacenter)
        running = dict(item for pool in pools for item in find_running_images(deployment, pool).items())
        state.images = {**running, **{pool.files: deployment.bundle.read_source() for pool in pools}}
        earlier, state.pools = state.pools, {}
        for pool in pools:
            versions = {
                "secrets": compute_secrets_version(deployment, pool),
                "ca": compute_ca_version(deployment, pool),
            }
            state.pools[pool.name] = versions
            # Running machines show what the store had. Without any, only this run can tell.
            if pool.secrets and versions != earlier.get(pool.name) and not list_surveyed_meta(deployment, pool):
                deployment.result.pending.append(f"{describe_store_update(pool)}, before a machine boots.")
