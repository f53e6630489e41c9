"""Creates what agents need to work: the gossip key, policies, roles and tokens. The phase `prune` deletes old ones."""

from collections.abc import Iterator
from functools import partial

from ..consul import keyring
from ..model.contract import Cluster
from ..model.options import STORE_HAS_BOTH_KEYS
from ..objects import acl
from ..objects.kind import Stage
from ..objects.table import OBJECT_KINDS
from ..policy.federation import find_old_primary, may_change_keyring
from ..policy.host_actions import lacks_gossip_key, list_management_tokens, list_pool_tokens
from ..policy.pools import KeyStep, find_last_key_step, fingerprint_key
from ..run.deployment import Deployment
from .objects import compare_objects, create_scope, decide_deletion, decide_write, needs_write
from .step import Step


def decide_before_servers(deployment: Deployment) -> Iterator[Step]:
    """Yields the steps that create credentials before the servers change.

    Old servers can reject what is meant for a new version, so this may leave something for `decide`.
    """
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
        yield decide_management_token(deployment, datacenter)
    # With several keys, an earlier run can have stopped before all members used the new one.
    is_unfinished = len(deployment.statuses[datacenter].keyring.keys) > 1 and not is_final
    if (lacks_gossip_key(deployment, datacenter) or is_unfinished) and may_change_keyring(deployment, datacenter):
        step = find_last_key_step(deployment, datacenter)
        is_unused = deployment.state[datacenter].gossip_key != fingerprint_key(deployment, datacenter)
        may_use_key = step is KeyStep.REMOVE_OLD or (step is KeyStep.USE and is_unused)
        if lacks_gossip_key(deployment, datacenter) or may_use_key or STORE_HAS_BOTH_KEYS in deployment.options.accept:
            title = "Use the new gossip key" if step is KeyStep.USE else "Install the gossip key"
            yield Step(partial(install_gossip_key, deployment, datacenter, step), title)
    yield from decide_objects(deployment, datacenter, is_final)


def decide_objects(deployment: Deployment, datacenter: str, is_final: bool) -> Iterator[Step]:
    for kind in OBJECT_KINDS:
        if kind.stage is Stage.BEFORE_SERVERS and needs_write(deployment, kind, datacenter):
            yield decide_write(deployment, kind, datacenter, is_final)


def decide_management_token(deployment: Deployment, datacenter: str) -> Step:
    # The survey can't list the token that it has logged in with as an old one.
    kept = [*list_management_tokens(deployment, datacenter), *list_pool_tokens(deployment)]
    is_dropped = deployment.login_of(datacenter).token not in kept and not deployment.is_limited
    afterwards = decide_deletion(deployment, acl.AclObjects(), datacenter).title if is_dropped else ""
    return Step(partial(create_management_token, deployment, datacenter), "Create the new management token", afterwards)


def create_management_token(deployment: Deployment, datacenter: str) -> None:
    api = deployment.apis[datacenter]
    token = list_management_tokens(deployment, datacenter)[0]
    scope = create_scope(deployment, datacenter)
    is_of_pool = api.login.token in list_pool_tokens(deployment)
    deployment.retry(
        "the management token to be created", lambda: acl.rotate_management_token(scope, token, is_of_pool)
    )
    api.login.renew(token)
    deployment.show_consul_change(datacenter, "created the new management token")
    # The token that the run has logged in with can be one to delete.
    changes = deployment.retry("the management token to work", lambda: compare_objects(deployment, datacenter))
    deployment.statuses[datacenter].changes = changes


def install_gossip_key(deployment: Deployment, datacenter: str, last_step: KeyStep) -> None:
    api, status = deployment.apis[datacenter], deployment.statuses[datacenter]
    key = deployment.gossip_key_of(datacenter)
    if last_step is KeyStep.INSTALL:
        deployment.retry("all members to install the gossip key", lambda: keyring.install_key(api, key))
    else:
        deployment.retry("all members to use the gossip key", lambda: keyring.use_key(api, key))
        deployment.state[datacenter].gossip_key = fingerprint_key(deployment, datacenter)
        deployment.progress.switched_keyrings.add(datacenter)
    if status.keyring.lacks(key):
        deployment.show_consul_change(datacenter, "installed the new gossip key")
    status.keyring = keyring.Keyring(status.keyring.keys | {key})
