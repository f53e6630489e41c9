"""Makes a secondary datacenter the primary one. A deployment has these steps if its bundle says so.

A restart with another `primary_datacenter` isn't enough. Consul replicates neither the key of the mesh CA, nor the mark
that the ACLs are bootstrapped. So the new primary would sign nothing, and would give anybody a management token.
"""

import contextlib
import copy
import hmac
import uuid
from collections.abc import Iterator
from dataclasses import dataclass

from ..consul.api import Json, call
from ..consul.federation import create_ca_key, read_mesh_root, replace_ca_key, require_signing
from ..model.errors import ApiError
from ..objects import acl, entries
from ..phases import leaders, servers
from ..phases.credentials import CreateManagementToken
from ..policy.facts import Facts
from ..policy.federation import find_old_primary
from ..policy.host_actions import list_addresses, list_agents, list_management_tokens
from ..rollout.installing import compare_again
from ..rollout.step import Step
from ..rollout.survey import Survey, SurveyAgain
from ..run.deployment import Deployment


def decide(deployment: Deployment) -> Iterator[Step]:
    for datacenter in list_promoted(deployment):
        token = derive_bootstrap_token(deployment, datacenter)
        if token:
            yield UseTemporarySettings(datacenter, {"acl": {"tokens": {"initial_management": token}}})
        yield from leaders.decide(deployment, datacenter)  # An interrupted rebuild can have lost its leader.
        yield from decide_restarts(deployment, datacenter)
        if token:
            yield CloseBootstrap(datacenter)
        if datacenter not in deployment.statuses or any(one.mesh_ca for one in list_agents(deployment, datacenter)):
            yield ReplaceMeshRoot(datacenter)


def decide_end(deployment: Deployment) -> Iterator[Step]:
    """After the secondaries, which reject new mesh certificates until they follow the new primary.

    Until it restarts, a server creates the bootstrap token again whenever it becomes the leader.
    """
    for datacenter in list_promoted(deployment):
        yield EndPromotion(datacenter)
        if deployment.login_of(datacenter).is_outdated:
            yield CreateManagementToken(datacenter)
        if derive_bootstrap_token(deployment, datacenter):
            yield UseTemporarySettings(datacenter, {})
            yield from decide_restarts(deployment, datacenter)


def decide_restarts(deployment: Deployment, datacenter: str) -> Iterator[Step]:
    if datacenter in deployment.statuses:  # Only a preview can lack it.
        yield from servers.decide(deployment, datacenter)


def list_promoted(facts: Facts) -> list[str]:
    return [name for name in facts.datacenters if find_old_primary(facts, name)]


def derive_bootstrap_token(facts: Facts, datacenter: str) -> str:
    """Only a token that doesn't exist yet closes the bootstrap. A repeated run gets the same. Empty without ACLs."""
    management_token = list_management_tokens(facts, datacenter)[0]
    if not management_token:
        return ""
    token = str(uuid.UUID(bytes=hmac.digest(management_token.encode(), datacenter.encode(), "sha256")[:16]))
    facts.secrets_of(datacenter).values.add(token)
    return token


class InspectPromotion(Step):
    """The new primary's part of the deployment state takes over what concerns all datacenters."""

    def execute(self, deployment: Deployment) -> None:
        for datacenter in (name for name in list_promoted(deployment) if name in deployment.statuses):
            self._inherit(deployment, datacenter, find_old_primary(deployment, datacenter))
            Survey(datacenter).execute(deployment)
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

    def _inherit(self, deployment: Deployment, datacenter: str, old_primary: str) -> None:
        state, members = deployment.state[datacenter], deployment.statuses[datacenter].wan_members
        addresses = {member.address for name, member in members.items() if name.endswith(f".{old_primary}")}
        for name, old in deployment.state.datacenters.items():
            if name.lower() == old_primary:
                addresses.update(list_addresses(record for record in old.hosts.values() if record.is_server))
                state.secrets = copy.deepcopy(old.secrets or state.secrets)
                state.gossip_key = old.gossip_key or state.gossip_key
                for kind in (*acl.KINDS, entries.KIND, entries.DELETED):
                    state.records_of(kind).update(copy.deepcopy(old.objects.get(kind, {})))
        state.old_primary_servers = sorted({*state.old_primary_servers, *addresses})


def survey_mesh_root(deployment: Deployment, datacenter: str) -> None:
    root = deployment.retry(f"{datacenter} to answer", lambda: read_mesh_root(deployment.apis[datacenter]))
    deployment.statuses[datacenter].mesh_root = root


@dataclass
class UseTemporarySettings(Step):
    """Later steps install them on the servers, with a restart. Empty ones remove them."""

    datacenter: str
    settings: Json

    def execute(self, deployment: Deployment) -> None:
        deployment.progress.temporary_settings[self.datacenter] = self.settings
        for server in deployment.contract.servers_in(self.datacenter):
            compare_again(deployment, server)


@dataclass
class CloseBootstrap(Step):
    """Proves that nobody can bootstrap the ACLs, and leaves the token that has closed it to the phase `prune`."""

    datacenter: str

    @property
    def title(self) -> str:
        return f"Disable ACL bootstrap in {self.datacenter}"

    def execute(self, deployment: Deployment) -> None:
        deployment.retry("ACL bootstrap to be disabled", lambda: self._close(deployment))
        SurveyAgain(self.datacenter).execute(deployment)

    def _close(self, deployment: Deployment) -> None:
        api, mark = deployment.apis[self.datacenter], acl.create_mark(deployment.contract.name)
        [token] = api.require(call("GET", "acl/token/self", token=derive_bootstrap_token(deployment, self.datacenter)))
        acl.mark_as_old_management_token(api, token["AccessorID"], mark)
        acl.close_bootstrap(api)


@dataclass
class ReplaceMeshRoot(Step):
    """The key is only in Consul's data and its backups, as that of the first root was."""

    datacenter: str

    @property
    def title(self) -> str:
        return f"Give the service mesh a new root CA in {self.datacenter}, and keep trusting the old one"

    def execute(self, deployment: Deployment) -> None:
        api, key = deployment.apis[self.datacenter], create_ca_key()
        deployment.secrets_of(self.datacenter).values.update(key.splitlines()[1:-1])
        with contextlib.suppress(ApiError):
            require_signing(api)
            return  # An earlier run has got this far.
        deployment.retry("the new root CA of the service mesh", lambda: replace_ca_key(api, key))
        deployment.retry(f"{self.datacenter} to sign mesh certificates", lambda: require_signing(api))
        deployment.show_consul_change(self.datacenter, "created a new root CA for the service mesh")


@dataclass
class EndPromotion(Step):
    datacenter: str

    def describe_next(self, deployment: Deployment) -> str:
        if not derive_bootstrap_token(deployment, self.datacenter):
            return ""
        return f"Restart the servers of {self.datacenter} again, without the bootstrap token"

    def execute(self, deployment: Deployment) -> None:
        deployment.login_of(self.datacenter).fallback = ""
        deployment.state[self.datacenter].primary = ""
        deployment.save_state()
