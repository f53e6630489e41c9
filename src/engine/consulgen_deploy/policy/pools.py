"""Finds the machines of pools, and counts those with old files or secrets.

A pool's machines boot from an image, and fetch their secrets from the team's secret store. The engine can reach neither
the machines nor that store. Each machine reports its pool and its versions in its node metadata.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..consul.members import ALIVE, SEGMENT_KEY, Member, Members, NodeMeta
from ..model.contract import FILES_KEY, POOL_KEY, SECRETS_KEY, Contract, Pool
from ..model.errors import count, list_names
from ..model.state_view import StateView
from .facts import Facts
from .observations import Observations


class PoolStatus(NamedTuple):
    machines: int  # the number of machines that are alive
    old_files: int  # how many of them run other files than the bundle's
    old_secrets: int  # how many of them have other secrets than the secrets directory


def list_pools(contract: Contract, datacenter: str) -> list[Pool]:
    return [pool for pool in contract.pools if pool.datacenter == datacenter]


def has_pools(contract: Contract, datacenter: str) -> bool:
    """Whether this datacenter, or another one of its cluster, has a pool."""
    return any(list_pools(contract, name) for name in contract.cluster_of(datacenter).datacenters)


def is_in_pool(pool: Pool, member: Member, node_meta: NodeMeta) -> bool:
    """Whether the member is a machine of the pool. Until its agent has written its node metadata, its name decides."""
    meta = node_meta.get(member.name.lower(), {})
    if POOL_KEY in meta or SEGMENT_KEY in meta:
        return meta.get(POOL_KEY) == pool.name
    is_server_pool = bool(pool.size)
    return member.name.lower().startswith(pool.prefix.lower()) and member.is_server == is_server_pool


def list_machine_meta(pool: Pool, members: Members, node_meta: NodeMeta) -> list[Mapping[str, str]]:
    """Returns the node metadata of each machine that is alive. It is empty until the agent has registered."""
    alive = {name: member for name, member in members.items() if member.status == ALIVE}
    return [node_meta.get(name, {}) for name, member in alive.items() if is_in_pool(pool, member, node_meta)]


def compute_secrets_version(facts: Facts, pool: Pool) -> str:
    return facts.secrets[pool.datacenter].compute_version(list(pool.secrets))


def shares_names(contract: Contract, pool: Pool) -> bool:
    """Whether a node name can fit both this pool and another one of the same role (servers or clients)."""
    others = [
        other
        for other in list_pools(contract, pool.datacenter)
        if other != pool and bool(other.size) == bool(pool.size)
    ]
    prefix = pool.prefix.lower()
    return any(prefix.startswith(other.prefix.lower()) or other.prefix.lower().startswith(prefix) for other in others)


def count_machines(facts: Facts, pool: Pool, metas: Sequence[Mapping[str, str]]) -> PoolStatus:
    """Counts the pool's machines. `metas` has the node metadata of each one."""
    if shares_names(facts.contract, pool):  # A machine that may be another pool's must not hide that this one is empty.
        metas = [meta for meta in metas if POOL_KEY in meta]
    version = compute_secrets_version(facts, pool)
    return PoolStatus(
        machines=len(metas),
        old_files=sum(meta.get(FILES_KEY, pool.files) != pool.files for meta in metas),
        old_secrets=sum(meta.get(SECRETS_KEY) not in (None, "", version) for meta in metas),
    )


def list_observed_meta(observed: Observations, pool: Pool) -> list[Mapping[str, str]]:
    """Returns the node metadata of the pool's live machines, as the run has last seen them."""
    status = observed.datacenters.get(pool.datacenter)
    return list_machine_meta(pool, status.members, status.node_meta) if status else []


def find_running_images(observed: Observations, state: StateView, pool: Pool) -> dict[str, str]:
    """Returns the inventory behind each image that the pool's machines run, by the hash of the image's files."""
    hashes = {meta.get(FILES_KEY) for meta in list_observed_meta(observed, pool)}
    return {files: source for files, source in state[pool.datacenter].images.items() if files in hashes}


def list_image_sources(observed: Observations, state: StateView, pool: Pool) -> list[str]:
    """Returns the inventories of the running images, if the bundle has a new image for the pool.

    A deployment doesn't replace machines. So the new image must also be planned against these older inventories.
    """
    is_new = pool.files not in state[pool.datacenter].images
    return list(find_running_images(observed, state, pool).values()) if is_new else []


def describe_pool_tasks(pool: Pool, status: PoolStatus) -> Iterator[str]:
    """Yields what the operator must do so that the pool has enough machines, with the newest files and secrets."""
    of_all = f"of {count(status.machines, 'machine')} in {pool.name}"
    if status.machines < pool.size:
        yield (
            f"{pool.name} has {status.machines} of {count(pool.size, 'server')}. Start the others. If their machines "
            "run, check `journalctl -u consul-boot` there."
        )
    elif not status.machines and not pool.optional:
        yield f"No machine of {pool.name} has joined. Start one. If the pool may be empty, set `optional: true`."
    if status.old_files:
        yield f"{status.old_files} {of_all} run old files. Replace them with machines from a new image."
    if status.old_secrets:
        yield f"{status.old_secrets} {of_all} have old secrets. {describe_store_update(pool)}, and replace them."


def describe_store_update(pool: Pool) -> str:
    return f"Put the output of `consulgen secrets --show pools/{pool.key}` into your secret store"


def list_pool_tasks(facts: Facts) -> Iterator[str]:
    """Yields what the operator must still do for the pools after a run."""
    for pool in facts.contract.pools:
        status = facts.observed.datacenters.get(pool.datacenter)
        if status is None:
            continue
        servers = [member for member in status.members.values() if member.is_server and member.status == ALIVE]
        old = [server.name for server in servers if not is_in_pool(pool, server, status.node_meta)]
        if old and pool.size:  # Only a pool of servers has a size.
            yield (
                f"Replace the old servers {list_names(old)} one at a time. {describe_store_update(pool)}. Then start a "
                "machine from the new image, wait for `consul-ready` on it, and run `consul leave` on one old server."
            )
        else:
            yield from describe_pool_tasks(pool, count_machines(facts, pool, list_observed_meta(facts.observed, pool)))


def list_unknown_members(facts: Facts, datacenter: str) -> list[str]:
    """Returns the members that are alive, and are neither hosts nor machines of a pool."""
    known = {host.node.lower() for host in facts.contract.all_hosts}
    known |= {record.node.lower() for record in (*facts.old_hosts, *facts.observed.running_old_hosts.values())}
    pools = list_pools(facts.contract, datacenter)
    status = facts.observed.datacenters[datacenter]
    others = [member for name, member in status.members.items() if name not in known and member.status == ALIVE]
    return [other.name for other in others if not any(is_in_pool(pool, other, status.node_meta) for pool in pools)]


def compute_ca_version(facts: Facts, pool: Pool) -> str:
    return facts.secrets[pool.datacenter].compute_version(["ca.pem"])


def is_new_pool_cluster(facts: Facts, datacenter: str) -> bool:
    """Whether a pool of servers runs that no run has deployed.

    Servers that boot without others form a new cluster by themselves, also after all earlier ones were lost.
    """
    has_saved_state = bool(facts.state[datacenter].serial)
    is_known = has_saved_state or datacenter in facts.observed.lost_states
    is_known = is_known or facts.contract.is_imported
    return facts.contract.server_pool is not None and facts.observed.is_available(datacenter) and not is_known
