"""Deletes what no host needs any more. It comes late, because an agent whose token is deleted keeps stale health."""

from collections.abc import Iterator
from dataclasses import dataclass

from ..consul import keyring
from ..objects.table import OBJECT_KINDS
from ..policy.differences import describe_keyring
from ..policy.host_actions import covers_keyring
from ..policy.leftovers import may_delete_any
from ..policy.pools import KeyStep, find_last_key_step
from ..rollout.federation import await_links
from ..rollout.objects import WriteObjects
from ..rollout.step import Step
from ..rollout.survey import SurveyKeyring
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    for kind in reversed(OBJECT_KINDS):
        for datacenter in deployment.statuses:
            if may_delete_any(deployment, datacenter, kind):
                yield WriteObjects(kind, datacenter, deletes=True)
    for cluster in deployment.clusters:
        datacenter = cluster.primary_datacenter
        if datacenter not in deployment.statuses or not covers_keyring(deployment, datacenter):
            continue
        if deployment.statuses[datacenter].keyring.error:  # The run may have repaired the cause since.
            yield SurveyKeyring(datacenter)
        if (
            describe_keyring(deployment, datacenter)
            and find_last_key_step(deployment, datacenter) is KeyStep.REMOVE_OLD
        ):
            yield RemoveGossipKeys(datacenter)


@dataclass
class RemoveGossipKeys(Step):
    datacenter: str

    title = "Remove old gossip keys"

    def execute(self, deployment: Deployment) -> None:
        api, secrets = deployment.apis[self.datacenter], deployment.secrets_of(self.datacenter)
        key = deployment.gossip_key_of(self.datacenter)

        def remove() -> None:
            keyring.use_key(api, key)  # A member can have joined since the key was installed.
            old_keys = keyring.read_keyring(api, asks_members=True).keys - {key}
            secrets.values.update(old_keys)
            for old_key in old_keys:
                keyring.remove_key(api, old_key)
                deployment.show_consul_change(self.datacenter, "removed an old gossip key")

        await_links(deployment, deployment.contract.cluster_of(self.datacenter))
        deployment.retry("the old gossip keys to be removed", remove)
