"""Reads the agents' security settings and the imported tokens' rights, in a cluster that ran before ConsulGen.

policy/takeover.py then refuses a bundle that would weaken the settings, or that needs rights which the tokens lack.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ...consul.api import ANONYMOUS, Json, call
from ...consul.settings import list_protections
from ...model.contract import Host, group_by_datacenter, is_at_least
from ...model.errors import ApiError, DeployError
from ...model.secrets import derive_accessor
from ...objects.rights import list_required_rights, read_missing_rights
from ...run.connections import Connections, select_successes
from ...run.run import Run


def observe_protections(run: Run) -> None:
    """Observes the security settings of the agents that the run takes over, and of their datacenters' servers."""
    hosts = [host for host in run.facts.compared_hosts if run.observed.reports[host.key].is_takeover]
    for datacenter in group_by_datacenter(hosts):
        hosts += [server for server in run.facts.list_reachable_servers(datacenter) if server not in hosts]
    answers = select_successes(read_agent_settings(run.connections, hosts))
    run.observe(replace(run.observed, protections={host: list_protections(answer) for host, answer in answers.items()}))


def read_agent_settings(connections: Connections, hosts: Sequence[Host]) -> dict[Host, Json | DeployError]:
    """Returns each agent's answer to /v1/agent/self, or its error. A client is asked only with its own token."""

    def read_one(host: Host) -> Json:
        if not connections.facts.bundle.settings_of(host).api["api"]:
            raise ApiError("It has no HTTP API.")
        api = connections.own_api_of(host)
        for token in (api.login.token, ANONYMOUS):
            [response] = api.send(call("GET", "agent/self", token=token))
            if response.ok:
                return dict(response.body)
        raise ApiError("Its own tokens lack `agent:read`." if response.status == 403 else f"{response}.")

    return connections.for_each(hosts, read_one, counted_as="asked") if hosts else {}


def observe_imported_tokens(run: Run) -> None:
    if not run.contract.is_imported:
        return
    first = run.contract.first_versions.authorize_endpoint
    missing_rights = {}
    for datacenter in run.observed.datacenters:
        if not all(is_at_least(host.version, first) for host in run.contract.servers_in(datacenter)):
            run.result.notes.append(f"The Consul of {datacenter} is too old to check the rights of tokens.")
        else:
            read = partial(read_missing_token_rights, run.connections, datacenter)
            missing_rights[datacenter] = run.connections.retry("the rights of the imported tokens", read)
    run.observe(replace(run.observed, missing_rights=missing_rights))


def read_missing_token_rights(connections: Connections, datacenter: str) -> dict[str, list[str]]:
    """Returns the ACL rules that each imported token of the datacenter lacks, by the token's name. Raises ApiError.

    ConsulGen derives the accessor ID of its own tokens from their secret. So a token with another accessor ID is
    imported.
    """
    facts = connections.facts
    api = connections.apis[datacenter]
    cluster = facts.contract.cluster_of(datacenter)
    acl = facts.bundle.read_acl(cluster)
    managed = {record.identity for record in facts.state[cluster.primary_datacenter].objects.values()}
    secrets = {
        name: facts.secrets[datacenter].resolve(token)
        for name, token in acl.get("tokens", {}).items()
        if token.get("owner", cluster.primary_datacenter).partition("/")[0] == datacenter
        and facts.secrets[datacenter].resolve_accessor(token) not in managed
    }
    tokens = api.read_tokens(secrets.values())
    required: dict[str, dict[str, Json]] = {}  # the rights that the bundle needs, by the token's secret
    for (name, secret), token in zip(secrets.items(), tokens):
        if token and token["AccessorID"] != derive_accessor(secret):
            required.setdefault(secret, {}).update(list_required_rights(acl, acl["tokens"][name]))
    missing = read_missing_rights(api, required)
    return {name: missing[secret] for name, secret in secrets.items() if missing.get(secret)}
