"""Deletes the objects and gossip keys that the bundle no longer has.

This phase comes after all hosts have changed. If an agent's token were deleted earlier, the agent couldn't update its
health checks, and the catalog would keep their last status.
"""

from collections.abc import Iterator
from functools import partial

from ...consul import keyring
from ...objects.table import OBJECT_KINDS
from ...policy.differences import describe_keyring
from ...policy.facts import Facts
from ...policy.gossip import KeyStep, covers_keyring, find_last_key_step, may_hide_gossip_keys
from ...policy.leftovers import may_delete_any
from ...run.run import Run
from ..inspection.datacenters import observe_keyring
from ..inspection.federation import await_links
from ..step import Step
from .object_changes import decide_deletion_step


def decide_pruning(facts: Facts) -> Iterator[Step]:
    for kind in reversed(OBJECT_KINDS):
        for datacenter in facts.observed.datacenters:
            if may_delete_any(facts, datacenter, kind):
                yield decide_deletion_step(kind, datacenter)
    for cluster in facts.clusters:
        datacenter = cluster.primary_datacenter
        if facts.observed.is_available(datacenter) and covers_keyring(facts, datacenter):
            yield from decide_gossip_key_removal(facts, datacenter)


def decide_gossip_key_removal(facts: Facts, datacenter: str) -> Iterator[Step]:
    known = facts.observed.datacenters[datacenter].keyring
    title = "Remove old gossip keys"
    if known.error and known.keys == {facts.gossip_key_of(datacenter)}:
        title = "Wait until all members answer, and remove old gossip keys if they have any"
    read_keyring_again = partial(observe_keyring, datacenter=datacenter)
    # If the keyring couldn't be read at the start, the run may have repaired the cause since.
    if known.error:
        yield Step(read_keyring_again)
    if find_last_key_step(facts, datacenter) is not KeyStep.REMOVE_OLD:
        return

    # An agent that was cut off at the start can have old keys that the run hasn't seen yet.
    if may_hide_gossip_keys(facts, datacenter):
        yield Step(read_keyring_again, afterwards=title)
    if describe_keyring(facts, datacenter):
        yield Step(partial(remove_gossip_keys, datacenter=datacenter), title)


def remove_gossip_keys(run: Run, datacenter: str) -> None:
    """Leaves only the bundle's key in the keyring. It first waits until all datacenters are connected."""
    api = run.connections.apis[datacenter]
    secrets = run.secrets[datacenter]
    key = run.facts.gossip_key_of(datacenter)

    def remove() -> None:
        keyring.use_key(api, key)  # A member can have joined since the key was installed.
        old_keys = keyring.read_keyring(api, asks_members=True).keys - {key}
        secrets.hide_in_messages(*old_keys)
        for old_key in old_keys:
            keyring.remove_key(api, old_key)
            run.show_consul_change(datacenter, "removed an old gossip key")

    await_links(run, run.contract.cluster_of(datacenter))
    run.connections.retry("the old gossip keys to be removed", remove)
