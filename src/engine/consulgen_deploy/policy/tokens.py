"""Decides whether the cluster has the management token, and which servers need it to bootstrap the ACLs."""

from __future__ import annotations

from ..model.contract import Host
from ..model.secrets import derive_accessor
from ..model.state import abbreviate_accessor
from .facts import Facts
from .observations import AgentStatus, Observations, TokenStatus


def find_management_token(facts: Facts, datacenter: str) -> str:
    """Returns the bundle's management token, which the cluster may not have yet. Empty without ACLs."""
    return facts.secrets[datacenter].resolve(facts.contract.cluster_of(datacenter).management_token)


def list_management_tokens(facts: Facts, datacenter: str) -> list[str]:
    """Returns the current management token, and the one before a rotation. Each is empty if it doesn't exist."""
    previous = facts.secrets[datacenter].find_previous(facts.contract.cluster_of(datacenter).management_token)
    return [find_management_token(facts, datacenter), previous]


def list_pool_tokens(facts: Facts) -> list[str]:
    """Returns the token with which a pool of servers bootstraps its ACLs, and the one before a rotation.

    The first run logs in with that token, and creates the management token. The list is empty without such a pool.
    """
    pool = facts.contract.server_pool
    if pool is None:
        return []
    secrets = facts.secrets[pool.datacenter]
    return [secrets.resolve(pool.management_token), secrets.find_previous(pool.management_token)]


def runs_with_revoked_token(facts: Facts, host: Host) -> bool:
    """Whether the server was started with a management token that has been replaced.

    Until it restarts, a server creates its `initial_management` token again whenever it becomes the leader.
    """
    record = facts.state.find_record(host)
    if record is None or not record.initial_token:
        return False
    return record.initial_token not in map(derive_accessor, list_management_tokens(facts, host.datacenter))


def needs_initial_token(facts: Facts, host: Host) -> bool:
    """Whether the server must get the management token as `initial_management`, because the cluster lacks it.

    The first leader with ACLs creates the token from that setting. The end of the run removes the setting again.
    """
    if not host.is_server or host.key not in facts.observed.reports or host.key in facts.progress.with_initial_token:
        return False
    primary = facts.contract.primary_of(host.datacenter)
    return facts.bundle.settings_of(host).takes_initial_token and not accepts_token(facts.observed, primary)


def gets_initial_token(facts: Facts, host: Host) -> bool:
    """Whether the server has got `initial_management` in this run, or is going to get it."""
    return host.key in facts.progress.with_initial_token or needs_initial_token(facts, host)


def joins_without_proxy_tokens(facts: Facts, host: Host) -> bool:
    """Whether this is a server with proxies that joins a primary datacenter without data, and so without any token."""
    settings = facts.bundle.settings_of(host)
    if not settings.proxies or not settings.takes_initial_token:
        return False
    return not facts.observed.reports[host.key].has_data and not gets_initial_token(facts, host)


def list_agents(observed: Observations, datacenter: str) -> list[AgentStatus]:
    return [agent for key, agent in observed.agents.items() if key.startswith(f"{datacenter}/")]


def accepts_token(observed: Observations, datacenter: str) -> bool:
    """Whether the datacenter accepts the management token, and all of its servers have ACLs.

    While ACLs are being turned on, only some servers have them.
    """
    statuses = {agent.token for agent in list_agents(observed, datacenter)}
    return TokenStatus.ACCEPTED in statuses and TokenStatus.ACLS_OFF not in statuses


def skips_acl_objects(facts: Facts, datacenter: str) -> bool:
    """Whether the run can't read the bundle's ACL objects, because the management token doesn't work yet."""
    has_acl_objects = bool(facts.bundle.read_acl(facts.contract.cluster_of(datacenter)))
    return has_acl_objects and not accepts_token(facts.observed, datacenter)


def describe_token_error(facts: Facts, datacenter: str) -> str:
    """Returns a message if only errors keep the run from reading the ACL objects of a primary. Otherwise it is empty.

    While ACLs are being turned on, errors are normal: the leader may not have ACLs yet.
    """
    agents = list_agents(facts.observed, datacenter)
    errors = [agent.token_error for agent in agents if agent.token_error]
    if not errors or not facts.contract.is_primary(datacenter) or not skips_acl_objects(facts, datacenter):
        return ""
    if any(agent.token is TokenStatus.ACLS_OFF for agent in agents):
        return ""
    return f"{datacenter} can't verify the token with which ConsulGen logs in. {errors[0]}"


def list_token_obstacles(facts: Facts, datacenter: str) -> list[str]:
    """Returns a sentence if the run must wait for the management token to work.

    A run with --limit never waits, because it may leave some servers without ACLs.
    """
    if not facts.selection.is_limited and skips_acl_objects(facts, datacenter):
        return [f"{datacenter} doesn't accept the management token"]
    return []


def list_token_accessors(facts: Facts, host: Host) -> list[str]:
    """Returns the accessor IDs of the tokens that the bundle gives the host, as in HostRecord.tokens."""
    secrets = facts.secrets[host.datacenter]
    tokens = facts.bundle.list_token_references(facts.contract.cluster_of(host.datacenter))
    references = tokens.intersection(facts.bundle.settings_of(host).sources.values())
    return sorted(abbreviate_accessor(secrets.find_accessor(reference)) for reference in references)
