"""Asks single agents whether they know a leader and accept the management token, and how they are configured."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from dataclasses import replace

from ...consul import settings
from ...consul.api import ANONYMOUS, Api, call
from ...consul.federation import BUILT_IN_CA
from ...model.errors import ApiError
from ...model.secrets import parse_certificates
from ...policy.observations import AgentStatus, TokenStatus, api_agent_key
from ...policy.secondaries import find_old_primary
from ...policy.tokens import list_pool_tokens
from ...run.connections import Connections
from ...run.run import Run

ELECTION_SECONDS = 15  # Servers that reach each other elect a leader within this time.
TOKEN_STATUSES = {200: TokenStatus.ACCEPTED, 401: TokenStatus.ACLS_OFF, 403: TokenStatus.REJECTED}


def observe_agents(run: Run, datacenter: str, waits_for_election: bool = False) -> list[AgentStatus]:
    """Asks the datacenter's contacts, and makes its API prefer those that work. Returns their answers.

    It doesn't ask lost servers, which can have elected a leader of their own.
    """
    if datacenter not in run.observed.connected_datacenters:
        return []
    inspected = [run.contract.hosts[key] for key in run.observed.inspections if key in run.contract.hosts]
    contacts = [host for host in inspected if host.datacenter == datacenter]
    lost = {host.key: AgentStatus(error="it was marked as lost") for host in contacts if run.state.is_lost(host)}
    run.observe(run.observed.with_agents(lost))

    apis = {host.key: run.connections.api_of(host) for host in contacts if host.key not in lost}
    if not apis and not run.contract.servers_in(datacenter):  # The run uses `deploy.api`.
        apis = {api_agent_key(datacenter): run.connections.apis[datacenter]}

    def read(api: Api) -> AgentStatus:
        try:
            return read_agent(run.connections, datacenter, api, ELECTION_SECONDS if waits_for_election else 0)
        except ApiError as error:
            return AgentStatus(error=str(error))

    statuses = dict(zip(apis, run.connections.in_parallel(read, list(apis.values()))))
    run.observe(run.observed.with_agents(statuses))
    for key in list_agents_to_avoid(statuses, expects_servers=bool(run.contract.servers_in(datacenter))):
        run.connections.apis[datacenter].avoid(apis[key].transport)
    return list(statuses.values())


def list_agents_to_avoid(statuses: Mapping[str, AgentStatus], expects_servers: bool) -> list[str]:
    """Returns the keys of the agents that requests should go to only if no other agent works. The worst come last."""
    # A client that the run is about to turn into a server still has a client's settings.
    clients = [key for key, status in statuses.items() if expects_servers and not status.is_server]
    useless = [key for key, status in statuses.items() if not status.error and (not status.leader or status.is_denied)]
    not_answering = [key for key, status in statuses.items() if status.error]
    return clients + useless + not_answering


def observe_old_servers(run: Run, datacenter: str) -> list[AgentStatus]:
    """Asks the servers that the bundle no longer has, and returns the status of each one that knows a leader.

    The run then uses the API of these servers, until the bundle's servers work.
    """
    statuses = []
    deadline = run.connections.clock.seconds() + ELECTION_SECONDS
    for record in run.facts.old_hosts:
        is_reachable = record.datacenter == datacenter and record.id in run.observed.inspections
        if is_reachable and not run.state.is_lost(record):
            relay = run.connections.relays[record.id]
            with contextlib.suppress(ApiError):
                api = Api([relay], run.logins[datacenter])
                status = read_agent(run.connections, datacenter, api, deadline - run.connections.clock.seconds())
                if status.leader:
                    statuses.append(status)
                    run.observe(run.observed.with_agents({record.id: status}))
                    run.connections.apis[datacenter].add(relay)
                    run.connections.apis[datacenter].prefer(relay)
    return statuses


def read_agent(connections: Connections, datacenter: str, api: Api, election_seconds: float) -> AgentStatus:
    """Returns the status of the API's agent, after waiting up to `election_seconds` for a leader. Raises ApiError.

    If the agent accepts only an older management token, the API's login switches to that one: see `log_in`.
    """
    clock = connections.clock
    deadline = clock.seconds() + election_seconds
    while True:
        [response] = api.send(call("GET", "status/leader", token=ANONYMOUS))
        if response.status == 0:
            return AgentStatus(error=str(response))
        leader = response.body if response.ok else ""
        status = AgentStatus(leader=leader)
        if leader and api.login.token:
            try:
                status = replace(status, token=log_in(connections, datacenter, api))
            except ApiError as error:  # For example, the agent hasn't noticed yet that its leader is gone.
                status = replace(status, token_error=str(error))
        if (leader and not status.token_error) or clock.seconds() >= deadline:
            break
        clock.sleep(0.5)

    [agent] = api.send_with_any_token(call("GET", "agent/self"))
    if not agent.ok:
        # A token that the operator has given doesn't need the right to read the agent's settings.
        has_valid_given_token = api.login.is_given and status.token is TokenStatus.ACCEPTED
        return replace(status, is_denied=agent.status == 403 and not has_valid_given_token)
    is_elsewhere = agent.body["Config"]["Datacenter"].lower() != datacenter.lower()
    if is_elsewhere or "raft" not in agent.body["Stats"]:
        return replace(status, is_elsewhere=is_elsewhere)

    config = settings.flatten_config(agent.body)
    ca_file = config.get("CAFile")
    authorities = parse_certificates(api.transport.read_file(ca_file)) if ca_file else []
    return replace(
        status,
        is_server=True,
        security=settings.describe_security(agent.body),
        ca_keys={certificate.key for certificate in authorities},
        ca_expires=max((certificate.expires for certificate in authorities), default=""),
        tls_ports=settings.list_tls_ports(agent.body),
        primary=settings.find_primary(agent.body),
        mesh_ca=(config.get("ConnectCAProvider") or BUILT_IN_CA) if config.get("ConnectEnabled") else "",
        replicates_tokens=bool(config.get("ACLTokenReplication")),
        log_position=settings.find_log_position(agent.body),
    )


def log_in(connections: Connections, datacenter: str, api: Api) -> TokenStatus:
    """Returns what the agent says about the management token. Raises ApiError.

    If the agent rejects it, but accepts an older management token, the API's login switches to that one. That happens
    during a rotation, and after a restore.
    """
    facts = connections.facts
    [response] = api.send(call("GET", "acl/token/self"))
    status = TOKEN_STATUSES.get(response.status, TokenStatus.UNKNOWN)
    is_primary = facts.contract.is_primary(datacenter)
    if status is TokenStatus.UNKNOWN and is_primary:  # A secondary can't answer while it needs its lost primary.
        raise ApiError(f"{api.transport.name}: can't tell whether a token exists: {response}")
    primary = facts.contract.primary_of(datacenter)
    # In a promotion, a secondary gets a rotated token only once its servers have restarted. Their health gates need a
    # working token before that.
    is_promotion = facts.options.command == "deploy" and find_old_primary(facts, primary)
    if status is not TokenStatus.REJECTED or not (is_primary or is_promotion):
        return status
    token = read_accepted_older_token(connections, datacenter, api)
    if not token:
        return status
    if is_primary:
        api.login.token = token
        api.login.is_outdated = True
    else:
        api.login.fallback = token
    return TokenStatus.ACCEPTED


def read_accepted_older_token(connections: Connections, datacenter: str, api: Api) -> str:
    """Returns an earlier management token that the agent accepts. Empty if there is none. Raises ApiError."""
    facts = connections.facts
    secrets = facts.secrets[datacenter]
    previous = secrets.find_previous(facts.contract.cluster_of(datacenter).management_token)
    for token in filter(None, [previous, *list_pool_tokens(facts), *secrets.list_retired_tokens()]):
        [stored] = api.read_tokens([token])
        if stored:
            return token
    return ""
