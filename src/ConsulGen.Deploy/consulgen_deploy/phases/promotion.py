"""Makes a secondary datacenter the primary one. A deployment has these steps if its bundle says so.

A restart with another `primary_datacenter` isn't enough. Consul replicates neither the key of the mesh CA, nor the mark
that the ACLs are bootstrapped. So the new primary would sign nothing, and would give anybody a management token.
"""

import contextlib
import copy
import hmac
import uuid
from collections.abc import Iterator
from functools import partial

from ..consul.api import Json, call
from ..consul.federation import create_ca_key, read_mesh_root, replace_ca_key, require_signing
from ..model.errors import ApiError
from ..model.state import DatacenterState, ObjectRecord
from ..objects import acl, entries
from ..objects.fields import fingerprint_fields
from ..policy.facts import Facts
from ..policy.federation import find_old_primary
from ..policy.host_actions import list_addresses, list_agents, list_management_tokens
from ..run.deployment import Deployment
from . import servers, unrecorded
from .credentials import decide_management_token
from .installing import compare_again
from .objects import create_scope
from .step import Step
from .survey import survey_again, survey_datacenter


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in list_promoted(deployment):
        token = derive_bootstrap_token(deployment, datacenter)
        if token:
            settings = {"acl": {"tokens": {"initial_management": token}}}
            yield Step(partial(use_temporary_settings, deployment, datacenter, settings))
        yield from decide_restarts(deployment, datacenter)
        if token:
            yield Step(partial(disable_bootstrap, deployment, datacenter), f"Disable ACL bootstrap in {datacenter}")
        if datacenter not in deployment.statuses or any(one.mesh_ca for one in list_agents(deployment, datacenter)):
            title = f"Give the service mesh a new root CA in {datacenter}, and keep trusting the old one"
            yield Step(partial(replace_mesh_root, deployment, datacenter), title)


def decide_end(deployment: Deployment) -> Iterator[Step]:
    """Yields the last steps of a promotion.

    They follow the secondaries, which reject new mesh certificates until they follow the new primary. Until it
    restarts, a server creates the bootstrap token again whenever it becomes the leader.
    """
    for datacenter in list_promoted(deployment):
        has_acls = bool(derive_bootstrap_token(deployment, datacenter))
        afterwards = f"Restart the servers of {datacenter} again, without the bootstrap token" if has_acls else ""
        yield Step(partial(end_promotion, deployment, datacenter), afterwards=afterwards)
        if deployment.login_of(datacenter).is_outdated:
            yield decide_management_token(deployment, datacenter)
        if has_acls:
            yield Step(partial(use_temporary_settings, deployment, datacenter, {}))
            yield from decide_restarts(deployment, datacenter)


def decide_restarts(deployment: Deployment, datacenter: str) -> Iterator[Step]:
    if datacenter in deployment.statuses:  # Only a preview can lack it.
        yield from servers.decide(deployment, datacenter)


def list_promoted(facts: Facts) -> list[str]:
    return [name for name in facts.datacenters if find_old_primary(facts, name)]


def derive_bootstrap_token(facts: Facts, datacenter: str) -> str:
    """Returns the token with which the new primary bootstraps its ACLs.

    Only a token that doesn't exist yet closes the bootstrap. A repeated run gets the same. Empty without ACLs.
    """
    management_token = list_management_tokens(facts, datacenter)[0]
    if not management_token:
        return ""
    token = str(uuid.UUID(bytes=hmac.digest(management_token.encode(), datacenter.encode(), "sha256")[:16]))
    facts.secrets_of(datacenter).values.add(token)
    return token


def inspect_promotion(deployment: Deployment) -> None:
    """Examines each datacenter that the bundle promotes.

    The new primary's part of the deployment state takes over what concerns all datacenters.
    """
    for datacenter in (name for name in list_promoted(deployment) if name in deployment.statuses):
        inherit_state(deployment, datacenter, find_old_primary(deployment, datacenter))
        deployment.retry(f"{datacenter} to answer", partial(record_missed_deletions, deployment, datacenter))
        unrecorded.note_objects(deployment, datacenter)
        report_unknown_changes(deployment, find_old_primary(deployment, datacenter))
        survey_datacenter(deployment, datacenter)
        survey_mesh_root(deployment, datacenter)
    for cluster in deployment.clusters:  # A former primary that comes back has no secondaries to wait for.
        for name in cluster.secondaries if not find_old_primary(deployment, cluster.primary_datacenter) else []:
            if deployment.covers(name):
                deployment.state[name].unsaved_secondaries = []
    # This run makes these machines secondaries, or removes them.
    inspected = [record for record in deployment.old_hosts if record.id in deployment.inspections]
    for cluster in deployment.clusters if not deployment.is_limited else []:
        state = deployment.state[cluster.primary_datacenter]
        if state.old_primary_servers:
            reached = list_addresses([*deployment.hosts, *inspected])
            state.old_primary_servers = [one for one in state.old_primary_servers if one not in reached]


def inherit_state(deployment: Deployment, datacenter: str, old_primary: str) -> None:
    state, members = deployment.state[datacenter], deployment.statuses[datacenter].wan_members
    addresses = {member.address for name, member in members.items() if name.endswith(f".{old_primary}")}
    for name, old in deployment.state.datacenters.items():
        if name.lower() == old_primary:
            addresses.update(list_addresses(record for record in old.hosts.values() if record.is_server))
            state.secrets = copy.deepcopy(old.secrets or state.secrets)
            state.gossip_key = old.gossip_key or state.gossip_key
            inherit_objects(state, old)
    state.old_primary_servers = sorted({*state.old_primary_servers, *addresses})


def inherit_objects(state: DatacenterState, old: DatacenterState) -> None:
    """Copies the records of the global objects. The new primary's copies can be older, and entries have new indexes."""
    kinds = tuple(f"{kind}:" for kind in (*acl.KINDS, entries.KIND))
    state.former_objects.update((key, list(one)) for key, one in old.former_objects.items() if key.startswith(kinds))
    # A datacenter that was the primary before still has the records of what runs have deleted since.
    for key in state.objects.keys() - old.objects.keys():
        if key.startswith(kinds) and old.former_objects.get(key):
            state.retire_object(key)
    for key in (key for key in (*old.objects, *old.intents) if key.startswith(kinds)):
        state.record_object(key, ObjectRecord())


def record_missed_deletions(deployment: Deployment, datacenter: str) -> None:
    """Records the entries that the old primary has deleted, and that the new one still has. Raises ApiError."""
    scope = create_scope(deployment, datacenter)
    # A copy has another index, so only the value shows whose it is.
    for item in entries.ConfigEntries().read(scope):
        former = [record.stored for record in scope.state.former_objects.get(item.key, [])]
        if item.live is not None and not scope.manages(item) and fingerprint_fields(item.live) in former:
            scope.state.record_object(item.key, ObjectRecord(item.identity, fingerprint_fields(item.live)))


def report_unknown_changes(deployment: Deployment, old_primary: str) -> None:
    """Says so if no server of the old primary has given its deployment state. The copies can be older."""
    own = [one for key, one in deployment.inspections.items() if key.lower().startswith(f"{old_primary}/")]
    if not any(inspection.state for inspection in own):
        deployment.result.pending.append(
            f"If your last runs changed only {old_primary}, their record is lost. Remove the hosts and configuration "
            "entries that they have added, unless the inventory still has them."
        )


def survey_mesh_root(deployment: Deployment, datacenter: str) -> None:
    root = deployment.retry(f"{datacenter} to answer", lambda: read_mesh_root(deployment.apis[datacenter]))
    deployment.statuses[datacenter].mesh_root = root


def use_temporary_settings(deployment: Deployment, datacenter: str, settings: Json) -> None:
    """Gives the servers additional settings for this run.

    Later steps install them on the servers, with a restart. Empty ones remove them.
    """
    deployment.progress.temporary_settings[datacenter] = settings
    for server in deployment.contract.servers_in(datacenter):
        compare_again(deployment, server)


def disable_bootstrap(deployment: Deployment, datacenter: str) -> None:
    """Proves that nobody can bootstrap the ACLs, and leaves the token that has closed it to the phase `prune`."""
    deployment.retry("ACL bootstrap to be disabled", lambda: try_to_disable_bootstrap(deployment, datacenter))
    survey_again(deployment, datacenter)


def try_to_disable_bootstrap(deployment: Deployment, datacenter: str) -> None:
    api = deployment.apis[datacenter]
    [token] = api.require(call("GET", "acl/token/self", token=derive_bootstrap_token(deployment, datacenter)))
    acl.record_management_tokens(create_scope(deployment, datacenter), [token["AccessorID"]])
    acl.close_bootstrap(api)


def replace_mesh_root(deployment: Deployment, datacenter: str) -> None:
    """Gives the service mesh a new root CA, unless its CA can sign already.

    The key is only in Consul's data and its backups, as that of the first root was.
    """
    api, key = deployment.apis[datacenter], create_ca_key()
    deployment.secrets_of(datacenter).values.update(key.splitlines()[1:-1])
    with contextlib.suppress(ApiError):
        require_signing(api)
        return  # An earlier run has got this far.
    deployment.retry("the new root CA of the service mesh", lambda: replace_ca_key(api, key))
    deployment.retry(f"{datacenter} to sign mesh certificates", lambda: require_signing(api))
    deployment.show_consul_change(datacenter, "created a new root CA for the service mesh")


def end_promotion(deployment: Deployment, datacenter: str) -> None:
    deployment.login_of(datacenter).fallback = ""
    deployment.state[datacenter].primary = ""
    deployment.save_state()
