"""Promotes a secondary datacenter to the primary, if the bundle has another `primary_datacenter` than the cluster.

A restart with the new setting isn't enough. Consul replicates neither the key of the mesh CA, nor the mark that the
ACLs are bootstrapped. So the new primary would sign no certificates, and would give anybody a management token. The
steps are:

1. The servers restart as a primary, with a temporary `initial_management` token. That marks the ACLs as bootstrapped.
2. The service mesh gets a new root CA.
3. Once the secondaries follow the new primary, its servers restart again, without the temporary token.
"""

import contextlib
from collections.abc import Iterator
from functools import partial

from ...consul.api import Json, call
from ...consul.federation import create_ca_key, replace_ca_key, require_signing
from ...model.errors import ApiError
from ...objects.tokens import close_bootstrap, record_management_tokens
from ...policy.facts import Facts
from ...policy.promotion import derive_bootstrap_token, list_promoted
from ...policy.tokens import list_agents
from ...run.run import Run
from ..hosts.installing import observe_server_again
from ..inspection.datacenters import observe_after_change
from ..inspection.object_status import create_scope
from ..servers.server_changes import decide_server_changes
from ..step import Step
from .credentials import decide_management_token


def decide_promotion(facts: Facts) -> Iterator[Step]:
    for datacenter in list_promoted(facts):
        token = derive_bootstrap_token(facts, datacenter)
        if token:
            yield Step(partial(use_bootstrap_token, datacenter=datacenter))
        yield from decide_promotion_restarts(facts, datacenter)
        if token:
            yield Step(partial(disable_bootstrap, datacenter=datacenter), f"Disable ACL bootstrap in {datacenter}")
        has_mesh = any(agent.mesh_ca for agent in list_agents(facts.observed, datacenter))
        if has_mesh or not facts.observed.is_available(datacenter):
            title = f"Give the service mesh a new root CA in {datacenter}, and keep trusting the old one"
            yield Step(partial(replace_mesh_root, datacenter=datacenter), title)


def decide_promotion_end(facts: Facts) -> Iterator[Step]:
    """Yields the last steps of a promotion, which come after the secondary datacenters have changed.

    The second restart is necessary because a server creates its `initial_management` token again whenever it becomes
    the leader.
    """
    for datacenter in list_promoted(facts):
        has_acls = bool(derive_bootstrap_token(facts, datacenter))
        afterwards = f"Restart the servers of {datacenter} again, without the bootstrap token" if has_acls else ""
        yield Step(partial(end_promotion, datacenter=datacenter), afterwards=afterwards)
        if facts.logins[datacenter].is_outdated:
            yield decide_management_token(facts, datacenter)
        if has_acls:
            yield Step(partial(use_temporary_settings, datacenter=datacenter, settings={}))
            yield from decide_promotion_restarts(facts, datacenter)


def decide_promotion_restarts(facts: Facts, datacenter: str) -> Iterator[Step]:
    if facts.observed.is_available(datacenter):  # Only in a preview can it still be without a leader.
        yield from decide_server_changes(facts, datacenter)


def use_temporary_settings(run: Run, datacenter: str, settings: Json) -> None:
    """Gives the datacenter's servers additional agent settings for this run. Empty settings remove them again.

    It only compares the servers again. The next steps then install the settings, with a restart.
    """
    run.progress.temporary_settings[datacenter] = settings
    for server in run.contract.servers_in(datacenter):
        observe_server_again(run, server)


def use_bootstrap_token(run: Run, datacenter: str) -> None:
    token = derive_bootstrap_token(run.facts, datacenter)
    run.secrets[datacenter].hide_in_messages(token)
    use_temporary_settings(run, datacenter, {"acl": {"tokens": {"initial_management": token}}})


def disable_bootstrap(run: Run, datacenter: str) -> None:
    """Makes sure that nobody can bootstrap the ACLs.

    It records the temporary token, so that the run deletes it later.
    """
    run.connections.retry("ACL bootstrap to be disabled", lambda: try_to_disable_bootstrap(run, datacenter))
    observe_after_change(run, datacenter)


def try_to_disable_bootstrap(run: Run, datacenter: str) -> None:
    api = run.connections.apis[datacenter]
    [token] = api.require(call("GET", "acl/token/self", token=derive_bootstrap_token(run.facts, datacenter)))
    record_management_tokens(create_scope(run, datacenter), [token["AccessorID"]])
    close_bootstrap(api)


def replace_mesh_root(run: Run, datacenter: str) -> None:
    """Gives the service mesh a new root CA, unless its CA can already sign.

    The new private key is kept only in Consul's data and its backups, as the first one was.
    """
    api = run.connections.apis[datacenter]
    key = create_ca_key()
    run.secrets[datacenter].hide_in_messages(*key.splitlines()[1:-1])  # These are the lines between BEGIN and END.
    with contextlib.suppress(ApiError):
        require_signing(api)
        return  # An earlier run has got this far.
    run.connections.retry("the new root CA of the service mesh", lambda: replace_ca_key(api, key))
    run.connections.retry(f"{datacenter} to sign mesh certificates", lambda: require_signing(api))
    run.show_consul_change(datacenter, "created a new root CA for the service mesh")


def end_promotion(run: Run, datacenter: str) -> None:
    """Records that the datacenter no longer replicates any other, and stops using an older management token."""
    run.logins[datacenter].fallback = ""
    run.state[datacenter].primary = ""
    run.save_state()
