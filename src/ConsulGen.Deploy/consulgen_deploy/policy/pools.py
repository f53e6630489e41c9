"""What the machines of pools run, and what a gossip key rotation may do beside them. Nothing here changes anything.

Such a machine can boot at any time, with whatever its secret store has then. The engine can't see that store.
"""

import enum
from collections.abc import Iterator
from typing import NamedTuple

from ..consul.members import ALIVE, SEGMENT_KEY, Member, Members
from ..model.contract import FILES_KEY, POOL_KEY, SECRETS_KEY, Pool, fingerprint
from ..model.errors import count, list_names
from ..model.options import HOSTS_HAVE_SECRETS, STORE_HAS_BOTH_KEYS, STORE_HAS_NEW_KEY
from .external import keeps_old_gossip_key
from .facts import Facts


class PoolStatus(NamedTuple):
    machines: int  # that are alive
    old_files: int
    old_secrets: int


class KeyStep(enum.IntEnum):
    """The steps of a gossip key rotation."""

    INSTALL = enum.auto()
    USE = enum.auto()
    REMOVE_OLD = enum.auto()


def list_pools(facts: Facts, datacenter: str) -> list[Pool]:
    return [pool for pool in facts.contract.pools if pool.datacenter == datacenter]


def has_pools(facts: Facts, datacenter: str) -> bool:
    """Whether any datacenter of its cluster has one."""
    return any(list_pools(facts, name) for name in facts.contract.cluster_of(datacenter).datacenters)


def is_in_pool(pool: Pool, member: Member, node_meta: dict[str, dict[str, str]]) -> bool:
    """Whether the member is a machine of the pool. Names decide only until its agent has written its node meta."""
    meta = node_meta.get(member.name.lower(), {})
    if POOL_KEY in meta or SEGMENT_KEY in meta:
        return meta.get(POOL_KEY) == pool.name
    return member.name.lower().startswith(pool.prefix.lower()) and member.is_server == bool(pool.size)


def list_meta(pool: Pool, members: Members, node_meta: dict[str, dict[str, str]]) -> list[dict[str, str]]:
    """Returns the node metadata of each machine that is alive. It is empty until the agent has registered."""
    alive = {name: member for name, member in members.items() if member.status == ALIVE}
    return [node_meta.get(name, {}) for name, member in alive.items() if is_in_pool(pool, member, node_meta)]


def compute_secrets_version(facts: Facts, pool: Pool) -> str:
    return facts.secrets_of(pool.datacenter).compute_version(pool.secrets)


def shares_names(facts: Facts, pool: Pool) -> bool:
    """Whether a node name can fit both this pool and another one."""
    others = [one for one in list_pools(facts, pool.datacenter) if one != pool and bool(one.size) == bool(pool.size)]
    prefix = pool.prefix.lower()
    return any(prefix.startswith(one.prefix.lower()) or one.prefix.lower().startswith(prefix) for one in others)


def count_machines(facts: Facts, pool: Pool, metas: list[dict[str, str]]) -> PoolStatus:
    if shares_names(facts, pool):  # A machine that may be another pool's must not hide that this one is empty.
        metas = [meta for meta in metas if POOL_KEY in meta]
    version = compute_secrets_version(facts, pool)
    return PoolStatus(
        machines=len(metas),
        old_files=sum(meta.get(FILES_KEY, pool.files) != pool.files for meta in metas),
        old_secrets=sum(meta.get(SECRETS_KEY) not in (None, "", version) for meta in metas),
    )


def list_surveyed_meta(facts: Facts, pool: Pool) -> list[dict[str, str]]:
    status = facts.statuses.get(pool.datacenter)
    return list_meta(pool, status.members, status.node_meta) if status else []


def find_running_images(facts: Facts, pool: Pool) -> dict[str, str]:
    """Returns the items of DatacenterState.images that the pool's machines run."""
    hashes = {meta.get(FILES_KEY) for meta in list_surveyed_meta(facts, pool)}
    return {files: source for files, source in facts.state[pool.datacenter].images.items() if files in hashes}


def list_image_sources(facts: Facts, pool: Pool) -> list[str]:
    """Returns the inventories of the pool's machines if the bundle has new files for it, because no deployment has
    changed.
    """
    is_new = pool.files not in facts.state[pool.datacenter].images
    return list(find_running_images(facts, pool).values()) if is_new else []


def describe_tasks(pool: Pool, status: PoolStatus) -> Iterator[str]:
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


def list_pending(facts: Facts) -> Iterator[str]:
    for pool in facts.contract.pools:
        status = facts.statuses.get(pool.datacenter)
        if status is None:
            continue
        servers = [one for one in status.members.values() if one.is_server and one.status == ALIVE]
        old = [one.name for one in servers if not is_in_pool(pool, one, status.node_meta)]
        if old and pool.size:
            yield (
                f"Replace the old servers {list_names(old)} one at a time. {describe_store_update(pool)}. Then start a "
                "machine from the new image, wait for `consul-ready` on it, and run `consul leave` on one old server."
            )
        else:
            yield from describe_tasks(pool, count_machines(facts, pool, list_surveyed_meta(facts, pool)))
    for cluster in facts.clusters:
        datacenter = cluster.primary_datacenter
        if datacenter in facts.statuses and len(facts.statuses[datacenter].keyring.keys) > 1:
            yield from describe_next_key_step(facts, datacenter)


def list_unknown_members(facts: Facts, datacenter: str) -> list[str]:
    """Returns the members that are alive, and are neither hosts nor machines of a pool."""
    known = {host.node.lower() for host in facts.contract.all_hosts}
    known |= {record.node.lower() for record in (*facts.old_hosts, *facts.running_old_hosts.values())}
    pools, status = list_pools(facts, datacenter), facts.statuses[datacenter]
    others = [member for name, member in status.members.items() if name not in known and member.status == ALIVE]
    return [one.name for one in others if not any(is_in_pool(pool, one, status.node_meta) for pool in pools)]


def fingerprint_key(facts: Facts, datacenter: str) -> str:
    return fingerprint(facts.gossip_key_of(datacenter))


def find_last_key_step(facts: Facts, datacenter: str) -> KeyStep:
    """Returns how far a rotation may go in this run.

    Members that the inventory doesn't list have their key from somewhere.
    """
    datacenters = facts.contract.cluster_of(datacenter).datacenters
    has_others = any(list_unknown_members(facts, name) for name in datacenters if name in facts.statuses)
    if STORE_HAS_NEW_KEY in facts.options.accept or not (has_pools(facts, datacenter) or has_others):
        return KeyStep.USE if keeps_old_gossip_key(facts, datacenter) else KeyStep.REMOVE_OLD
    is_used = facts.state[datacenters[0]].gossip_key == fingerprint_key(facts, datacenter)
    return KeyStep.USE if is_used or STORE_HAS_BOTH_KEYS in facts.options.accept else KeyStep.INSTALL


def describe_next_key_step(facts: Facts, datacenter: str) -> Iterator[str]:
    step = find_last_key_step(facts, datacenter)
    how = "For a pool, store the output of `consulgen secrets --show pools/DATACENTER/NAME`."
    if step is KeyStep.INSTALL:
        yield (
            "The new gossip key is installed, but not in use yet. Give both keys to the machines that boot from now "
            f"on. {how} Then deploy again with {facts.options.spell_accept(STORE_HAS_BOTH_KEYS)}."
        )
    elif step is KeyStep.USE and (has_pools(facts, datacenter) or not keeps_old_gossip_key(facts, datacenter)):
        risks = [STORE_HAS_NEW_KEY, *([HOSTS_HAVE_SECRETS] if facts.contract.is_external else [])]
        yield (
            "The new gossip key is used, and the old one still works. Run `consulgen secrets --drop-previous "
            f"gossip.key`, and give only the new key to the machines that boot from now on. {how} Then deploy again "
            f"with {facts.options.spell('accept', risks)}."
        )


def compute_ca_version(facts: Facts, pool: Pool) -> str:
    return facts.secrets_of(pool.datacenter).compute_version(["ca.pem"])


def is_new_pool_cluster(facts: Facts, datacenter: str) -> bool:
    """Whether a pool of servers runs that no run has deployed.

    Servers that boot without others form a new cluster by themselves, also after all earlier ones were lost.
    """
    is_known = facts.state[datacenter].serial or datacenter in facts.lost_states
    is_known = is_known or facts.contract.is_imported
    return facts.contract.server_pool is not None and datacenter in facts.statuses and not is_known
