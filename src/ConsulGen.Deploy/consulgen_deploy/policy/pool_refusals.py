"""Why a run would lock out the machines of a pool, or take an empty cluster for the real one."""

from collections.abc import Iterator

from ..consul.members import ALIVE, is_alive
from ..model.contract import POOL_KEY, SECRETS_KEY, Pool, parse_version
from ..model.errors import count, list_names
from ..model.options import OLD_MACHINES, STORE_HAS_BOTH_KEYS, STORE_HAS_NEW_KEY
from ..objects.changes import Verb
from .facts import Facts
from .host_actions import is_new, lacks_gossip_key
from .pools import (
    KeyStep,
    compute_ca_version,
    compute_secrets_version,
    find_last_key_step,
    has_pools,
    is_new_pool_cluster,
    list_pools,
    list_surveyed_meta,
)


def find_missing_pool_confirmation(facts: Facts, datacenter: str) -> Iterator[str]:
    is_confirmed = facts.confirmed.new_cluster or facts.is_restoring(datacenter)
    if is_new_pool_cluster(facts, datacenter) and not is_confirmed:
        yield (
            f"{datacenter} runs, but was never deployed. If it is new, add {facts.options.spell('new_cluster')}. "
            f"If its earlier servers had data, run `consulgen restore` with a backup."
        )


def find_pool_refusals(facts: Facts, datacenter: str) -> Iterator[str]:
    pools = list_pools(facts, datacenter)
    if pools and datacenter not in facts.connected:
        yield f"Can't reach any agent in {datacenter}, because ConsulGen doesn't use SSH for pools. Set `deploy.api`."
    elif facts.contract.server_pool and datacenter not in facts.statuses:
        cause = facts.agents[f"{datacenter}/"].error or "it has no leader, or rejects the tokens"
        yield (
            f"{facts.options.api} doesn't work: {cause}. Start the servers, and wait for `consul-ready`. "
            f"If most of them are lost, leave the others running, and run `consulgen recover`."
        )
    for pool in pools if OLD_MACHINES not in facts.options.accept else []:
        yield from find_old_machines(facts, pool)
        if pool.size and datacenter in facts.statuses:
            yield from find_early_upgrade(facts, pool)
    if facts.contract.is_primary(datacenter) and datacenter in facts.statuses:
        yield from find_early_key_step(facts, datacenter)


def find_old_machines(facts: Facts, pool: Pool) -> Iterator[str]:
    """Yields a refusal if machines of the pool still have old secrets.

    A step of a rotation needs the step before it on all machines.
    """
    primary = facts.statuses.get(facts.contract.primary_of(pool.datacenter))
    expiring = [change.name for change in primary.changes if change.verb is Verb.EXPIRE] if primary else []
    # An old management token has lost its own name.
    tokens = [
        name for name in expiring if f"tokens.json#{name}" in pool.secrets or (pool.size and name == "management")
    ]
    earlier = facts.state[pool.datacenter].pools.get(pool.name)
    working = {None, "", compute_secrets_version(facts, pool)}
    if tokens:
        change = f"deletes the old value of the token {list_names(tokens)}"
    elif earlier and earlier["ca"] != compute_ca_version(facts, pool):
        change = "takes the next step of a CA rotation"
        working.add(earlier["secrets"])
    else:
        return
    old = sum(meta.get(SECRETS_KEY) not in working for meta in list_surveyed_meta(facts, pool))
    if old:
        yield (
            f"{pool.name} has {count(old, 'machine')} with old secrets, and this run {change}. Replace them first. To "
            f"go on anyway, add {facts.options.spell_accept(OLD_MACHINES)}."
        )


def find_early_upgrade(facts: Facts, servers: Pool) -> Iterator[str]:
    """Yields a refusal for clients that would get a newer Consul than a pool of servers.

    Servers must be upgraded before their clients, and a run can't do that for a pool.
    """
    members = facts.statuses[servers.datacenter].members.values()
    running = [parse_version(member.version)[:2] for member in members if member.is_server and member.status == ALIVE]
    changing = [one for one in facts.hosts if one.is_agent and facts.reports[one.key].running_version != one.version]
    names = [host.name for host in changing if any(parse_version(host.version)[:2] > one for one in running)]
    if names:
        yield (
            f"{list_names(names)} would get a newer Consul than the machines of {servers.name} run. Replace those "
            f"first. To go on anyway, add {facts.options.spell_accept(OLD_MACHINES)}."
        )


def list_machines_of_removed_pools(facts: Facts) -> list[str]:
    """Returns the live machines of pools that the bundle no longer has. No run can stop them."""
    names = []
    for datacenter, status in facts.statuses.items():
        removed = set(facts.state[datacenter].pools) - {pool.name for pool in list_pools(facts, datacenter)}
        machines = [name for name, meta in status.node_meta.items() if meta.get(POOL_KEY) in removed]
        names += [name for name in machines if is_alive(status.members, name)]
    return names


def find_early_key_step(facts: Facts, datacenter: str) -> Iterator[str]:
    cluster, step = facts.contract.cluster_of(datacenter), find_last_key_step(facts, datacenter)
    old_key = facts.secrets_of(datacenter).find_previous(cluster.gossip_key)
    if step is KeyStep.REMOVE_OLD and old_key and has_pools(facts, datacenter):
        yield (
            "The secrets of pools still have the old gossip key. Run `consulgen secrets --drop-previous gossip.key`, "
            f"and update your secret store, before you add {facts.options.spell_accept(STORE_HAS_NEW_KEY)}."
        )
    is_rotating = lacks_gossip_key(facts, datacenter) or len(facts.statuses[datacenter].keyring.keys) > 1
    agents = [host for host in facts.hosts if host.is_agent and host.datacenter in cluster.datacenters]
    new = [host.name for host in agents if is_new(facts, host)]
    if new and is_rotating and step is KeyStep.INSTALL:
        yield (
            f"{list_names(new)} would get only the new gossip key, which the cluster can't use yet. Give both keys to "
            f"the machines that boot from now on, and add {facts.options.spell_accept(STORE_HAS_BOTH_KEYS)}."
        )
