"""Decides how far a run may rotate the gossip key.

A rotation has three steps: all members install the new key, they use it, and they remove the old key. A member that
misses a step can no longer gossip.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator

from ..hosts.report import Action
from ..model.contract import Host, fingerprint
from ..model.options import HOSTS_HAVE_SECRETS, STORE_HAS_BOTH_KEYS, STORE_HAS_NEW_KEY
from .external import keeps_old_gossip_key
from .facts import Facts
from .host_actions import find_action, find_repair
from .pools import has_pools, list_unknown_members


def covers_keyring(facts: Facts, datacenter: str) -> bool:
    """Whether the run has all hosts that share the gossip key."""
    cluster = facts.contract.cluster_of(datacenter)
    return not facts.selection.is_limited and facts.list_selected_datacenters(cluster) == cluster.datacenters


def lacks_gossip_key(facts: Facts, datacenter: str) -> bool:
    """Whether the cluster's keyring still lacks the bundle's key."""
    names = [name for name in facts.contract.cluster_of(datacenter).datacenters if facts.observed.is_available(name)]
    if not names and not covers_keyring(facts, datacenter):  # The omitted hosts may still use an old key.
        return has_recorded_other_key(facts, datacenter)
    return any(facts.observed.datacenters[name].keyring.lacks(facts.gossip_key_of(datacenter)) for name in names)


def may_hide_gossip_keys(facts: Facts, datacenter: str) -> bool:
    """Whether an agent with fences is cut off from the cluster, so that the run hasn't seen its gossip keys."""
    cluster = facts.contract.cluster_of(datacenter)
    hosts = [
        host
        for host in facts.compared_hosts
        if host.datacenter in cluster.datacenters and facts.observed.reports[host.key].fenced
    ]
    return bool(cluster.gossip_key) and any(find_repair(facts, host) is Action.RESTART for host in hosts)


def has_recorded_other_key(facts: Facts, datacenter: str) -> bool:
    """Whether the deployment state says that the agents use another gossip key than the bundle's."""
    recorded = facts.state[facts.contract.primary_of(datacenter)].gossip_key
    return recorded != "" and recorded != fingerprint_gossip_key(facts, datacenter)


def needs_key_switch(facts: Facts, host: Host) -> bool:
    """Whether install.sh should make the bundle's gossip key the primary one in the host's keyring.

    A host that was off during a rotation may have the new key, and still encrypt with an old one that the others have
    removed. The switch needs a restart, so only a host that starts or restarts anyway gets it. And the cluster must
    already use the new key.
    """
    primary = facts.contract.primary_of(host.datacenter)
    if not facts.observed.is_available(primary) or find_action(facts, host) not in (Action.START, Action.RESTART):
        return False
    is_only_key = facts.observed.datacenters[primary].keyring.keys == {facts.gossip_key_of(primary)}
    return is_only_key or primary in facts.progress.switched_keyrings


class KeyStep(enum.IntEnum):
    """The steps of a gossip key rotation, in order."""

    INSTALL = enum.auto()
    USE = enum.auto()
    REMOVE_OLD = enum.auto()


def fingerprint_gossip_key(facts: Facts, datacenter: str) -> str:
    return fingerprint(facts.gossip_key_of(datacenter))


def find_last_key_step(facts: Facts, datacenter: str) -> KeyStep:
    """Returns how far a rotation may go in this run.

    Without pools and unknown members, a run does all steps at once. With them, the operator must confirm before each
    step that new machines get the right keys.
    """
    datacenters = facts.contract.cluster_of(datacenter).datacenters
    has_others = any(list_unknown_members(facts, name) for name in datacenters if facts.observed.is_available(name))
    if STORE_HAS_NEW_KEY in facts.options.accept or not (has_pools(facts.contract, datacenter) or has_others):
        return KeyStep.USE if keeps_old_gossip_key(facts, datacenter) else KeyStep.REMOVE_OLD
    is_in_use = facts.state[datacenters[0]].gossip_key == fingerprint_gossip_key(facts, datacenter)
    return KeyStep.USE if is_in_use or STORE_HAS_BOTH_KEYS in facts.options.accept else KeyStep.INSTALL


def describe_next_key_step(facts: Facts, datacenter: str) -> Iterator[str]:
    step = find_last_key_step(facts, datacenter)
    how = "For a pool, store the output of `consulgen secrets --show pools/DATACENTER/NAME`."
    if step is KeyStep.INSTALL:
        yield (
            "The new gossip key is installed, but not in use yet. Give both keys to the machines that boot from now "
            f"on. {how} Then deploy again with {facts.options.format_accept(STORE_HAS_BOTH_KEYS)}."
        )
    elif step is KeyStep.USE and (has_pools(facts.contract, datacenter) or not keeps_old_gossip_key(facts, datacenter)):
        risks = [STORE_HAS_NEW_KEY]
        if facts.contract.is_external or keeps_old_gossip_key(facts, datacenter):
            risks.append(HOSTS_HAVE_SECRETS)
        yield (
            "The new gossip key is used, and the old one still works. Run `consulgen secrets --drop-previous "
            f"gossip.key`, and give only the new key to the machines that boot from now on. {how} Then deploy again "
            f"with {facts.options.format_option('accept', risks)}."
        )


def list_pending_key_steps(facts: Facts) -> Iterator[str]:
    """Yields what the operator must do next for each rotation that hasn't ended."""
    for cluster in facts.clusters:
        status = facts.observed.datacenters.get(cluster.primary_datacenter)
        if status and len(status.keyring.keys) > 1:
            yield from describe_next_key_step(facts, cluster.primary_datacenter)
