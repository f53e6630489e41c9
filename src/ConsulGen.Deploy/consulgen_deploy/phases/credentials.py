"""Creates what agents need to work: the gossip key, policies, roles and tokens. The phase `prune` deletes old ones."""

from collections.abc import Iterator
from dataclasses import dataclass

from ..consul import keyring
from ..model.contract import Cluster
from ..model.options import STORE_HAS_BOTH_KEYS
from ..objects import acl
from ..objects.kind import Stage
from ..objects.table import OBJECT_KINDS
from ..policy.federation import find_old_primary, may_change_keyring
from ..policy.host_actions import lacks_gossip_key, list_management_tokens, list_pool_tokens
from ..policy.pools import KeyStep, find_last_key_step, fingerprint_key
from ..rollout.objects import WriteObjects, choose_verb, compare_objects, needs_write
from ..rollout.step import Step
from ..run.deployment import Deployment


def plan_credentials_before_servers(deployment: Deployment) -> Iterator[Step]:
    """Old servers can reject what is meant for a new version, so this may leave something for `decide`."""
    for cluster in deployment.clusters:
        if cluster.primary_datacenter in deployment.statuses:
            yield from decide_for(deployment, cluster, is_final=False)


def decide_after_repair(deployment: Deployment) -> Iterator[Step]:
    for cluster in deployment.clusters:
        if cluster.primary_datacenter in deployment.progress.repaired:
            yield from decide_for(deployment, cluster, is_final=False)


def decide(deployment: Deployment) -> Iterator[Step]:
    for cluster in deployment.clusters:
        datacenter = cluster.primary_datacenter
        if datacenter in deployment.statuses:
            yield from decide_for(deployment, cluster, is_final=True)
        elif datacenter in deployment.apis:  # in the preview of a first start
            yield from decide_objects(deployment, datacenter, is_final=True)


def decide_for(deployment: Deployment, cluster: Cluster, is_final: bool) -> Iterator[Step]:
    datacenter = cluster.primary_datacenter
    # During a promotion, the secondaries still ask the old primary about a token that they don't have.
    if deployment.login_of(datacenter).is_outdated and not find_old_primary(deployment, datacenter):
        yield CreateManagementToken(datacenter)
    # With several keys, an earlier run can have stopped before all members used the new one.
    is_unfinished = len(deployment.statuses[datacenter].keyring.keys) > 1 and not is_final
    if (lacks_gossip_key(deployment, datacenter) or is_unfinished) and may_change_keyring(deployment, datacenter):
        step = find_last_key_step(deployment, datacenter)
        if (
            lacks_gossip_key(deployment, datacenter)
            or step is KeyStep.REMOVE_OLD
            or STORE_HAS_BOTH_KEYS in deployment.options.accept
        ):
            yield InstallGossipKey(datacenter, step)
    yield from decide_objects(deployment, datacenter, is_final)


def decide_objects(deployment: Deployment, datacenter: str, is_final: bool) -> Iterator[Step]:
    for kind in OBJECT_KINDS:
        if kind.stage is Stage.BEFORE_SERVERS and needs_write(deployment, kind, datacenter):
            yield WriteObjects(kind, datacenter, is_final=is_final, verb=choose_verb(deployment, kind, datacenter))


@dataclass
class CreateManagementToken(Step):
    datacenter: str

    title = "Create the new management token"

    def describe_next(self, deployment: Deployment) -> str:
        """The survey can't list the token that it has logged in with as an old one."""
        kept = [*list_management_tokens(deployment, self.datacenter), *list_pool_tokens(deployment)]
        is_dropped = deployment.login_of(self.datacenter).token not in kept and not deployment.is_limited
        return WriteObjects(acl.AclObjects(), self.datacenter, deletes=True).title if is_dropped else ""

    def execute(self, deployment: Deployment) -> None:
        api = deployment.apis[self.datacenter]
        token = list_management_tokens(deployment, self.datacenter)[0]
        mark = acl.create_mark(deployment.contract.name)
        is_of_pool = api.login.token in list_pool_tokens(deployment)
        deployment.retry(
            "the management token to be created", lambda: acl.rotate_management_token(api, token, mark, is_of_pool)
        )
        api.login.renew(token)
        deployment.show_consul_change(self.datacenter, "created the new management token")
        # The token that the run has logged in with can be one to delete.
        changes = deployment.retry("the management token to work", lambda: compare_objects(deployment, self.datacenter))
        deployment.statuses[self.datacenter].changes = changes


@dataclass
class InstallGossipKey(Step):
    datacenter: str
    last_step: KeyStep

    @property
    def title(self) -> str:
        return "Use the new gossip key" if self.last_step is KeyStep.USE else "Install the gossip key"

    def execute(self, deployment: Deployment) -> None:
        api, status = deployment.apis[self.datacenter], deployment.statuses[self.datacenter]
        key = deployment.gossip_key_of(self.datacenter)
        if self.last_step is KeyStep.INSTALL:
            deployment.retry("all members to install the gossip key", lambda: keyring.install_key(api, key))
        else:
            deployment.retry("all members to use the gossip key", lambda: keyring.use_key(api, key))
            deployment.state[self.datacenter].gossip_key = fingerprint_key(deployment, self.datacenter)
        if status.keyring.lacks(key):
            deployment.show_consul_change(self.datacenter, "installed the new gossip key")
        status.keyring = keyring.Keyring(status.keyring.keys | {key})
