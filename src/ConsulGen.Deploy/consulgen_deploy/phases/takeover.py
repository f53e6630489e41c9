"""Asks about what the cluster had before ConsulGen: the settings of its agents, and the rights of its tokens."""

from __future__ import annotations

from functools import partial

from ..consul.api import ANONYMOUS, Json, call
from ..consul.settings import list_protections
from ..model.contract import Host, parse_version
from ..model.errors import ApiError, DeployError
from ..objects.acl import derive_accessor
from ..objects.rights import find_missing_rights, list_required_rights
from ..run.deployment import Deployment

AUTHORIZES_SINCE = (1, 7, 0)


def inspect_agents(deployment: Deployment) -> None:
    hosts = [host for host in deployment.hosts if deployment.reports[host.key].is_takeover]
    for datacenter in dict.fromkeys(host.datacenter for host in hosts):
        hosts += [server for server in deployment.list_reachable_servers(datacenter) if server not in hosts]
    for host, answer in ask_for_settings(deployment, hosts).items():
        if not isinstance(answer, DeployError):
            deployment.protections[host] = list_protections(answer)


def ask_for_settings(deployment: Deployment, hosts: list[Host]) -> dict[Host, Json | DeployError]:
    """Returns each agent's answer to /v1/agent/self. A client sees only its own tokens, which often lack the right."""

    def ask(host: Host) -> Json:
        if not deployment.settings_of(host).api["api"]:
            raise ApiError("It has no HTTP API.")
        api = deployment.own_api_of(host)
        for token in (api.login.token, ANONYMOUS):
            [response] = api.send(call("GET", "agent/self", token=token))
            if response.ok:
                return dict(response.body)
        raise ApiError("Its own tokens lack `agent:read`." if response.status == 403 else f"{response}.")

    return deployment.for_each(hosts, ask) if hosts else {}


def inspect_tokens(deployment: Deployment) -> None:
    for datacenter in deployment.statuses if deployment.contract.is_imported else ():
        if any(parse_version(host.version) < AUTHORIZES_SINCE for host in deployment.contract.servers_in(datacenter)):
            deployment.result.notes.append(f"The Consul of {datacenter} is too old to check the rights of tokens.")
        else:
            ask = partial(ask_for_rights, deployment, datacenter)
            deployment.missing_rights[datacenter] = deployment.retry("the rights of the imported tokens", ask)


def ask_for_rights(deployment: Deployment, datacenter: str) -> dict[str, list[str]]:
    """Returns what each imported token of the datacenter lacks, by its name. Raises ApiError."""
    api, cluster = deployment.apis[datacenter], deployment.contract.cluster_of(datacenter)
    acl = deployment.bundle.read_acl(cluster)
    managed = {record.identity for record in deployment.state[cluster.primary_datacenter].objects.values()}
    secrets = {
        name: deployment.secrets_of(datacenter).resolve(token)
        for name, token in acl.get("tokens", {}).items()
        if token.get("owner", cluster.primary_datacenter).partition("/")[0] == datacenter
    }
    secrets = {name: secret for name, secret in secrets.items() if derive_accessor(secret) not in managed}
    responses = api.send(*(call("GET", "acl/token/self", token=secret) for secret in secrets.values()))
    required: dict[str, dict[str, Json]] = {}
    for (name, secret), response in zip(secrets.items(), responses):
        if response.status not in (200, 401, 403, 404):
            raise ApiError(f"Can't read the token {name}: {response}")
        if response.ok and response.body["AccessorID"] != derive_accessor(secret):
            required.setdefault(secret, {}).update(list_required_rights(acl, acl["tokens"][name]))
    missing = find_missing_rights(api, required)
    return {name: missing[secret] for name, secret in secrets.items() if missing.get(secret)}
