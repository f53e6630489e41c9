"""Creates what agents need before they can work: the gossip key, and the ACL policies, roles and tokens.

A deployment has three phases for this, because each one can do only what the cluster allows at that time. prune.py
deletes the old credentials at the end.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ...consul import keyring
from ...model.contract import Cluster
from ...model.options import STORE_HAS_BOTH_KEYS
from ...objects import acl
from ...objects.kind import Stage
from ...objects.table import OBJECT_KINDS
from ...objects.tokens import rotate_management_token
from ...policy.facts import Facts
from ...policy.federation import may_change_keyring
from ...policy.gossip import KeyStep, find_last_key_step, fingerprint_gossip_key, lacks_gossip_key
from ...policy.secondaries import find_old_primary
from ...policy.tokens import find_management_token, list_management_tokens, list_pool_tokens
from ...run.run import Run
from ..inspection.object_status import compare_and_record_objects, create_scope, observe_object_changes
from ..step import Step
from .object_changes import decide_deletion_step, decide_write_step, needs_write


def decide_first_credentials(facts: Facts) -> Iterator[Step]:
    """The first try, before any server changes. Servers with an older Consul may reject some objects for now."""
    for cluster in facts.clusters:
        if facts.observed.is_available(cluster.primary_datacenter):
            yield from decide_credentials(facts, cluster, is_final=False)


def decide_credentials_after_repair(facts: Facts) -> Iterator[Step]:
    """The second try, in a datacenter that the run has just started or restored."""
    for cluster in facts.clusters:
        if cluster.primary_datacenter in facts.progress.repaired:
            yield from decide_credentials(facts, cluster, is_final=False)


def decide_final_credentials(facts: Facts) -> Iterator[Step]:
    """The last try, after the servers have changed. Now a rejected object is an error."""
    for cluster in facts.clusters:
        datacenter = cluster.primary_datacenter
        if facts.observed.is_available(datacenter):
            yield from decide_credentials(facts, cluster, is_final=True)
        elif datacenter in facts.observed.connected_datacenters:  # This is the preview of a first start.
            yield from decide_acl_objects(facts, datacenter, is_final=True)


def decide_credentials(facts: Facts, cluster: Cluster, is_final: bool) -> Iterator[Step]:
    datacenter = cluster.primary_datacenter
    # A new management token must wait for the end of a promotion. Until then, secondaries ask the old primary about it.
    if facts.logins[datacenter].is_outdated and not find_old_primary(facts, datacenter):
        yield decide_management_token(facts, datacenter)
    yield from decide_gossip_key(facts, datacenter, is_final)
    yield from decide_acl_objects(facts, datacenter, is_final)


def decide_gossip_key(facts: Facts, datacenter: str, is_final: bool) -> Iterator[Step]:
    """Yields the step that starts a rotation of the gossip key, or goes on with the rotation of an earlier run."""
    lacks_key = lacks_gossip_key(facts, datacenter)
    is_rotating = len(facts.observed.datacenters[datacenter].keyring.keys) > 1
    # With several keys, an earlier run can have stopped halfway. The first try of this run goes on with that rotation.
    if not lacks_key and (is_final or not is_rotating):
        return
    if not may_change_keyring(facts, datacenter):
        return

    last_step = find_last_key_step(facts, datacenter)
    uses_old_key = facts.state[datacenter].gossip_key != fingerprint_gossip_key(facts, datacenter)
    # With pools, the operator confirms each step. Without them, `last_step` allows the whole rotation.
    may_switch = last_step is KeyStep.REMOVE_OLD or (last_step is KeyStep.USE and uses_old_key)
    if lacks_key or may_switch or STORE_HAS_BOTH_KEYS in facts.options.accept:
        title = "Use the new gossip key" if last_step is KeyStep.USE else "Install the gossip key"
        yield Step(partial(install_gossip_key, datacenter=datacenter, last_step=last_step), title)


def decide_acl_objects(facts: Facts, datacenter: str, is_final: bool) -> Iterator[Step]:
    for kind in OBJECT_KINDS:
        if kind.stage is Stage.BEFORE_SERVERS and needs_write(facts, kind, datacenter):
            yield decide_write_step(facts.observed, kind, datacenter, is_final)


def decide_management_token(facts: Facts, datacenter: str) -> Step:
    # The run is logged in with an older token, and the comparison never lists the run's own token as left over. If the
    # secrets have dropped that token, it is deleted later, so this step must announce that in the preview.
    kept = [*list_management_tokens(facts, datacenter), *list_pool_tokens(facts)]
    is_dropped = facts.logins[datacenter].token not in kept and not facts.selection.is_limited
    afterwards = decide_deletion_step(acl.AclObjects(), datacenter).title if is_dropped else ""
    return Step(partial(create_management_token, datacenter=datacenter), "Create the new management token", afterwards)


def create_management_token(run: Run, datacenter: str) -> None:
    api = run.connections.apis[datacenter]
    token = find_management_token(run.facts, datacenter)
    scope = create_scope(run, datacenter)
    pool_needs_old_token = api.login.token in list_pool_tokens(run.facts)
    run.connections.retry(
        "the management token to be created", lambda: rotate_management_token(scope, token, pool_needs_old_token)
    )
    api.login.renew(token)
    run.show_consul_change(datacenter, "created the new management token")
    # Compare again with the new token, because the older one may now be left over.
    changes = run.connections.retry("the management token to work", lambda: compare_and_record_objects(run, datacenter))
    observe_object_changes(run, datacenter, changes)


def install_gossip_key(run: Run, datacenter: str, last_step: KeyStep) -> None:
    """Adds the bundle's gossip key to all members.

    Unless `last_step` is INSTALL, they also start to encrypt with it.
    """
    api = run.connections.apis[datacenter]
    status = run.observed.datacenters[datacenter]
    key = run.facts.gossip_key_of(datacenter)
    if last_step is KeyStep.INSTALL:
        run.connections.retry("all members to install the gossip key", lambda: keyring.install_key(api, key))
    else:
        run.connections.retry("all members to use the gossip key", lambda: keyring.use_key(api, key))
        run.state[datacenter].gossip_key = fingerprint_gossip_key(run.facts, datacenter)
        run.progress.switched_keyrings.add(datacenter)
    if status.keyring.lacks(key):
        run.show_consul_change(datacenter, "installed the new gossip key")
    new_keyring = keyring.Keyring({*status.keyring.keys, key})
    run.observe(run.observed.with_datacenter(datacenter, replace(status, keyring=new_keyring)))
