"""The last steps for pools, whose machines boot from an image at any time, without the engine.

They keep the old gossip key valid for machines that still boot with it, and record which files and secrets each pool
should have.
"""

from collections.abc import Iterator
from functools import partial

from ...consul import keyring
from ...policy.facts import Facts
from ...policy.federation import may_change_keyring
from ...policy.pools import (
    compute_ca_version,
    compute_secrets_version,
    describe_store_update,
    find_running_images,
    has_pools,
    list_observed_meta,
    list_pools,
)
from ...run.run import Run
from ..step import Step


def decide_pool_updates(facts: Facts) -> Iterator[Step]:
    for cluster in facts.clusters:
        datacenter = cluster.primary_datacenter
        previous_key = facts.secrets[datacenter].find_previous(cluster.gossip_key)
        if previous_key and needs_previous_key(facts, datacenter, previous_key):
            title = "Install the old gossip key for the machines of pools"
            yield Step(partial(install_previous_key, datacenter=datacenter, key=previous_key), title)
    yield Step(record_pools)


def needs_previous_key(facts: Facts, datacenter: str, key: str) -> bool:
    """Whether the cluster has pools, and some member may lack the gossip key from before the current rotation."""
    status = facts.observed.datacenters.get(datacenter)
    if status is None or not has_pools(facts.contract, datacenter) or not may_change_keyring(facts, datacenter):
        return False
    has_new_agent = any(
        host.is_agent and not facts.observed.reports[host.key].has_data for host in facts.compared_hosts
    )
    return has_new_agent or status.keyring.lacks(key) or not status.keyring.is_complete


def install_previous_key(run: Run, datacenter: str, key: str) -> None:
    """Adds the old gossip key to all members again.

    During a rotation, a machine of a pool boots with the old key first. A host that starts empty lacks that key.
    """
    api = run.connections.apis[datacenter]
    run.connections.retry("all members to install the old gossip key", lambda: keyring.install_key(api, key))


def record_pools(run: Run) -> None:
    for datacenter in run.observed.datacenters:
        record_images(run, datacenter)
        record_pool_secrets(run, datacenter)


def record_images(run: Run, datacenter: str) -> None:
    """Records the inventory behind each image that still runs, and behind the bundle's images.

    Plans start from these.
    """
    pools = list_pools(run.contract, datacenter)
    images = {}
    for pool in pools:
        images.update(find_running_images(run.observed, run.state, pool))
    for pool in pools:
        images[pool.files] = run.bundle.read_source()
    run.state[datacenter].images = images


def record_pool_secrets(run: Run, datacenter: str) -> None:
    """Records the version of each pool's secrets, and reminds the operator to store new ones for an empty pool."""
    state = run.state[datacenter]
    versions = {}
    for pool in list_pools(run.contract, datacenter):
        versions[pool.name] = {
            "secrets": compute_secrets_version(run.facts, pool),
            "ca": compute_ca_version(run.facts, pool),
        }
        # Running machines report their secrets' version, so each run notices old ones. An empty pool reports nothing.
        has_new_secrets = pool.secrets and versions[pool.name] != state.pools.get(pool.name)
        if has_new_secrets and not list_observed_meta(run.observed, pool):
            run.result.pending.append(f"{describe_store_update(pool)}, before a machine boots.")
    state.pools = versions
