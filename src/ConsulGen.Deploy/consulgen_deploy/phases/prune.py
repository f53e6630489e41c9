"""Deletes what no host needs any more. It comes late, because an agent whose token is deleted keeps stale health."""

from collections.abc import Iterator
from functools import partial

from ..consul import keyring
from ..objects.table import OBJECT_KINDS
from ..policy.differences import describe_keyring
from ..policy.host_actions import covers_keyring, may_hide_gossip_keys
from ..policy.leftovers import may_delete_any
from ..policy.pools import KeyStep, find_last_key_step
from ..run.deployment import Deployment
from .federation import await_links
from .objects import decide_deletion
from .step import Step
from .survey import update_keyring


def decide(deployment: Deployment) -> Iterator[Step]:
    for kind in reversed(OBJECT_KINDS):
        for datacenter in deployment.statuses:
            if may_delete_any(deployment, datacenter, kind):
                yield decide_deletion(deployment, kind, datacenter)
    for cluster in deployment.clusters:
        datacenter = cluster.primary_datacenter
        if datacenter not in deployment.statuses or not covers_keyring(deployment, datacenter):
            continue
        if deployment.statuses[datacenter].keyring.error:  # The run may have repaired the cause since.
            yield Step(partial(update_keyring, deployment, datacenter))
        may_remove = find_last_key_step(deployment, datacenter) is KeyStep.REMOVE_OLD
        title = "Remove old gossip keys"
        if may_remove and may_hide_gossip_keys(deployment, datacenter):
            yield Step(partial(update_keyring, deployment, datacenter), afterwards=title)
        if may_remove and describe_keyring(deployment, datacenter):
            yield Step(partial(remove_gossip_keys, deployment, datacenter), title)


def remove_gossip_keys(deployment: Deployment, datacenter: str) -> None:
    api, secrets = deployment.apis[datacenter], deployment.secrets_of(datacenter)
    key = deployment.gossip_key_of(datacenter)

    def remove() -> None:
        keyring.use_key(api, key)  # A member can have joined since the key was installed.
        old_keys = keyring.read_keyring(api, asks_members=True).keys - {key}
        secrets.values.update(old_keys)
        for old_key in old_keys:
            keyring.remove_key(api, old_key)
            deployment.show_consul_change(datacenter, "removed an old gossip key")

    await_links(deployment, deployment.contract.cluster_of(datacenter))
    deployment.retry("the old gossip keys to be removed", remove)
