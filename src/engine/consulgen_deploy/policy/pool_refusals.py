"""Refuses a run that would lock out the machines of a pool, or that would take an empty cluster for the real one."""

from collections.abc import Iterator

from ..consul.members import ALIVE, is_alive
from ..model.contract import POOL_KEY, SECRETS_KEY, Pool, parse_version
from ..model.errors import count, list_names
from ..model.options import OLD_MACHINES, STORE_HAS_BOTH_KEYS, STORE_HAS_NEW_KEY
from ..objects.changes import Verb
from .facts import Facts
from .gossip import KeyStep, find_last_key_step, lacks_gossip_key
from .host_actions import is_new
from .observations import api_agent_key
from .pools import (
    compute_ca_version,
    compute_secrets_version,
    has_pools,
    is_new_pool_cluster,
    list_observed_meta,
    list_pools,
)


def find_missing_pool_confirmation(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if a pool of servers was never deployed, and nobody has confirmed that it is new."""
    is_confirmed = facts.confirmed.new_cluster or facts.is_restoring(datacenter)
    if is_new_pool_cluster(facts, datacenter) and not is_confirmed:
        yield (
            f"{datacenter} runs, but was never deployed. If it is new, add "
            f"{facts.options.format_option('new_cluster')}. If its earlier servers had data, run `consulgen restore` "
            "with a backup."
        )


def find_pool_refusals(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the pools' datacenter doesn't answer, or if the change would get ahead of their machines."""
    pools = list_pools(facts.contract, datacenter)
    if pools and datacenter not in facts.observed.connected_datacenters:
        yield f"Can't reach any agent in {datacenter}, because ConsulGen doesn't use SSH for pools. Set `deploy.api`."
    elif facts.contract.server_pool and not facts.observed.is_available(datacenter):
        cause = facts.observed.agents[api_agent_key(datacenter)].error or "it has no leader, or rejects the tokens"
        yield (
            f"{facts.options.api} doesn't work: {cause}. Start the servers, and wait for `consul-ready`. "
            f"If most of them are lost, leave the others running, and run `consulgen recover`."
        )
    if OLD_MACHINES not in facts.options.accept:
        for pool in pools:
            yield from find_old_machines(facts, pool)
            if pool is facts.contract.server_pool and facts.observed.is_available(datacenter):
                yield from find_early_upgrade(facts, pool)
    if facts.contract.is_primary(datacenter) and facts.observed.is_available(datacenter):
        yield from find_early_key_step(facts, datacenter)


def find_old_machines(facts: Facts, pool: Pool) -> Iterator[str]:
    """Yields a refusal if the run would invalidate old secrets that machines of the pool still have."""
    primary = facts.observed.datacenters.get(facts.contract.primary_of(pool.datacenter))
    expiring = [change.name for change in primary.changes if change.verb is Verb.EXPIRE] if primary else []
    # The old value of a server pool's bootstrap token is listed under the name "management".
    # Only a pool of servers has a size.
    tokens = [
        name for name in expiring if f"tokens.json#{name}" in pool.secrets or (pool.size and name == "management")
    ]
    earlier = facts.state[pool.datacenter].pools.get(pool.name)
    # The versions of the secrets that still work after this run. A machine that reports no version doesn't count.
    working = {None, "", compute_secrets_version(facts, pool)}
    if tokens:
        change = f"deletes the old value of the token {list_names(tokens)}"
    elif earlier and earlier["ca"] != compute_ca_version(facts, pool):
        change = "takes the next step of a CA rotation"
        working.add(earlier["secrets"])
    else:
        return
    old = sum(meta.get(SECRETS_KEY) not in working for meta in list_observed_meta(facts.observed, pool))
    if old:
        yield (
            f"{pool.name} has {count(old, 'machine')} with old secrets, and this run {change}. Replace them first. To "
            f"go on anyway, add {facts.options.format_accept(OLD_MACHINES)}."
        )


def find_early_upgrade(facts: Facts, servers: Pool) -> Iterator[str]:
    """Yields a refusal for clients that would get a newer Consul than a pool of servers.

    Servers must be upgraded before their clients, and a run can't do that for a pool.
    """
    members = facts.observed.datacenters[servers.datacenter].members.values()
    running = [parse_version(member.version)[:2] for member in members if member.is_server and member.status == ALIVE]
    changing = [
        host
        for host in facts.compared_hosts
        if host.is_agent and facts.observed.reports[host.key].running_version != host.version
    ]
    names = [host.name for host in changing if any(parse_version(host.version)[:2] > version for version in running)]
    if names:
        yield (
            f"{list_names(names)} would get a newer Consul than the machines of {servers.name} run. Replace those "
            f"first. To go on anyway, add {facts.options.format_accept(OLD_MACHINES)}."
        )


def list_machines_of_removed_pools(facts: Facts) -> list[str]:
    """Returns the live machines of pools that the bundle no longer has. No run can stop them."""
    names = []
    for datacenter, status in facts.observed.datacenters.items():
        removed = set(facts.state[datacenter].pools) - {pool.name for pool in list_pools(facts.contract, datacenter)}
        machines = [name for name, meta in status.node_meta.items() if meta.get(POOL_KEY) in removed]
        names += [name for name in machines if is_alive(status.members, name)]
    return names


def find_early_key_step(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the gossip key's rotation would take a step for which the pools' secret store isn't ready."""
    cluster = facts.contract.cluster_of(datacenter)
    step = find_last_key_step(facts, datacenter)
    old_key = facts.secrets[datacenter].find_previous(cluster.gossip_key)
    if step is KeyStep.REMOVE_OLD and old_key and has_pools(facts.contract, datacenter):
        yield (
            "The secrets of pools still have the old gossip key. Run `consulgen secrets --drop-previous gossip.key`, "
            f"and update your secret store, before you add {facts.options.format_accept(STORE_HAS_NEW_KEY)}."
        )
    is_rotating = lacks_gossip_key(facts, datacenter) or len(facts.observed.datacenters[datacenter].keyring.keys) > 1
    agents = [host for host in facts.compared_hosts if host.is_agent and host.datacenter in cluster.datacenters]
    new = [host.name for host in agents if is_new(facts, host)]
    if new and is_rotating and step is KeyStep.INSTALL:
        yield (
            f"{list_names(new)} would get only the new gossip key, which the cluster can't use yet. Give both keys to "
            f"the machines that boot from now on, and add {facts.options.format_accept(STORE_HAS_BOTH_KEYS)}."
        )
