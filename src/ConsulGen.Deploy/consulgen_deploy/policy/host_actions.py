"""What each host needs, from its report and from what the cluster says about it. Nothing here changes anything."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..consul.members import describe_membership
from ..consul.raft import find_ip, find_peer
from ..hosts.installer import Action, InstallOptions, KeyringAction
from ..model.contract import Contract, Host, fingerprint
from ..model.state import HostRecord, abbreviate_accessor, identify
from ..objects.acl import derive_accessor
from .facts import Facts
from .leftovers import list_replaced
from .observations import AgentStatus, TokenStatus
from .pools import fingerprint_key
from .services import describe_replaced_services


def find_action(facts: Facts, host: Host) -> Action:
    if host.key not in facts.reports or host.key in facts.progress.applied:
        return Action.NONE
    action = facts.reports[host.key].action
    repair = find_repair(facts, host)
    if action in (Action.START, Action.RESTART) or repair is Action.NONE:
        return action
    return repair


def find_repair(facts: Facts, host: Host) -> Action:
    """Returns what helps an agent whose files may be right, but that doesn't work as they say."""
    if not host.is_agent or host.key in facts.progress.applied:
        return Action.NONE
    report = facts.reports[host.key]
    agent = facts.agents.get(host.key)
    record = facts.state.find_record(host)
    if (agent and agent.error) or (record and record.must_restart):
        return Action.RESTART
    # Somebody has removed what overrode the settings, but the agent still runs with it.
    has_right_files = report.action is Action.NONE and not report.unrepairable
    if agent and agent.security and agent.security != host.security and has_right_files:
        return Action.RESTART
    status = facts.statuses.get(host.datacenter)
    if status is None:
        return Action.NONE
    if runs_with_revoked_token(facts, host) or describe_membership(host, status.members):
        return Action.RESTART
    if status.list_missing_services(host) or status.has_other_node_id(host):
        return Action.RELOAD
    if any(describe_replaced_services(facts, host)):
        return Action.RELOAD
    return Action.NONE


def runs_with_revoked_token(facts: Facts, host: Host) -> bool:
    """Whether the server was started with a management token that has been replaced.

    Until it restarts, a server creates its `initial_management` token again whenever it becomes the leader.
    """
    record = facts.state.find_record(host)
    if record is None or not record.initial_token:
        return False
    return record.initial_token not in map(derive_accessor, list_management_tokens(facts, host.datacenter))


def list_management_tokens(facts: Facts, datacenter: str) -> list[str]:
    """Returns the current management token, and the one before a rotation. They are empty if they don't exist."""
    secrets, location = facts.secrets_of(datacenter), facts.contract.cluster_of(datacenter).management_token
    return [secrets.resolve(location), secrets.find_previous(location)]


def list_pool_tokens(facts: Facts) -> list[str]:
    """Returns the management token of a pool of servers, and the one before a rotation.

    They work before the first run.
    """
    pool = facts.contract.server_pool
    if pool is None:
        return []
    secrets = facts.secrets_of(pool.datacenter)
    return [secrets.resolve(pool.management_token), secrets.find_previous(pool.management_token)]


def is_new(facts: Facts, host: Host) -> bool:
    """Whether the host would start without data."""
    return find_action(facts, host) is Action.START and not facts.reports[host.key].has_data


def needs_only_firewall(facts: Facts, host: Host) -> bool:
    return find_action(facts, host) is Action.FILES and facts.reports[host.key].changes_only_firewall


def is_unproven(facts: Facts, host: Host) -> bool:
    """Whether an earlier run has changed the host, and ended before the host passed its gate or was rolled back."""
    attempt = facts.state.find_attempt(host)
    is_compared = host.key in facts.reports and host.key not in facts.progress.applied
    return is_compared and attempt is not None and not attempt.is_rolled_back


def needs_change(facts: Facts, host: Host) -> bool:
    if is_unproven(facts, host):
        return True
    return find_action(facts, host) is not Action.NONE and not needs_only_firewall(facts, host)


def stays_up(facts: Facts, host: Host) -> bool:
    """Whether an agent keeps running during its change."""
    return host.is_agent and find_action(facts, host) not in (Action.START, Action.RESTART)


def needs_initial_token(facts: Facts, host: Host) -> bool:
    """Whether the server must get the management token.

    The first leader with ACLs creates the management token from a file, which the servers get for this one run.
    """
    if not host.is_server or host.key not in facts.reports or host.key in facts.progress.with_initial_token:
        return False
    primary = facts.contract.primary_of(host.datacenter)
    return facts.settings_of(host).takes_initial_token and not accepts_token(facts, primary)


def gets_initial_token(facts: Facts, host: Host) -> bool:
    return host.key in facts.progress.with_initial_token or needs_initial_token(facts, host)


def joins_without_proxy_tokens(facts: Facts, host: Host) -> bool:
    """Whether this is a server with proxies that joins a primary datacenter without data, and so without any token."""
    settings = facts.settings_of(host)
    if not settings.proxies or not settings.takes_initial_token:
        return False
    return not facts.reports[host.key].has_data and not gets_initial_token(facts, host)


def list_agents(facts: Facts, datacenter: str) -> list[AgentStatus]:
    return [agent for key, agent in facts.agents.items() if key.startswith(f"{datacenter}/")]


def accepts_token(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter accepts the management token, and all of its servers have ACLs.

    While ACLs are being turned on, only some servers have them.
    """
    statuses = {agent.token for agent in list_agents(facts, datacenter)}
    return TokenStatus.ACCEPTED in statuses and TokenStatus.ACLS_OFF not in statuses


def skips_acl_objects(facts: Facts, datacenter: str) -> bool:
    """Whether a survey leaves out the ACL objects, because the management token doesn't work yet."""
    return bool(facts.bundle.read_acl(facts.contract.cluster_of(datacenter))) and not accepts_token(facts, datacenter)


def list_token_obstacles(facts: Facts, datacenter: str) -> list[str]:
    """Returns why the run must wait for the management token.

    A limited run may leave servers without ACLs, so it can't wait for the token.
    """
    if not facts.is_limited and skips_acl_objects(facts, datacenter):
        return [f"{datacenter} doesn't accept the management token"]
    return []


def list_changed_checks(facts: Facts, host: Host) -> list[str]:
    """Returns the services whose health checks differ from those that last passed the gate. "" stands for the node."""
    record = facts.state.find_record(host)
    if record is None or not (record.hash or facts.reports[host.key].is_installed):
        return []
    return [name for name, checks in host.checks.items() if checks["hash"] != record.checks.get(name)]


def compute_hash(facts: Facts, host: Host) -> str:
    """Returns the hash of the host's files and secrets in this bundle."""
    fingerprints = facts.secrets_of(host.datacenter).list_fingerprints()
    secrets = [fingerprints.get(reference) for reference in facts.settings_of(host).sources.values()]
    return fingerprint([facts.bundle.list_host_hashes(host), secrets])


def covers_keyring(facts: Facts, datacenter: str) -> bool:
    """Whether the run has all hosts that share the gossip key."""
    cluster = facts.contract.cluster_of(datacenter)
    return not facts.is_limited and facts.list_covered(cluster) == cluster.datacenters


def lacks_gossip_key(facts: Facts, datacenter: str) -> bool:
    """Whether the cluster's keyring still lacks the bundle's key."""
    names = [name for name in facts.contract.cluster_of(datacenter).datacenters if name in facts.statuses]
    if not names and not covers_keyring(facts, datacenter):  # The hosts that the run leaves out may still use it.
        return has_recorded_other_key(facts, datacenter)
    return any(facts.statuses[name].keyring.lacks(facts.gossip_key_of(datacenter)) for name in names)


def may_hide_gossip_keys(facts: Facts, datacenter: str) -> bool:
    """Whether an agent with fences needs a repair. Its keyring may only show once they are lifted."""
    cluster = facts.contract.cluster_of(datacenter)
    hosts = [host for host in facts.hosts if host.datacenter in cluster.datacenters and facts.reports[host.key].fenced]
    return bool(cluster.gossip_key) and any(find_repair(facts, host) is Action.RESTART for host in hosts)


def has_recorded_other_key(facts: Facts, datacenter: str) -> bool:
    return facts.state[facts.contract.primary_of(datacenter)].gossip_key not in ("", fingerprint_key(facts, datacenter))


def needs_key_switch(facts: Facts, host: Host) -> bool:
    """Whether the host starts anyway, in a cluster that encrypts with the bundle's gossip key.

    If it was away when the others switched, it may have that key, and still send with one that they have removed.
    The key in the state proves nothing: a rotation can have been killed before it was recorded.
    """
    primary = facts.contract.primary_of(host.datacenter)
    if primary not in facts.statuses or find_action(facts, host) not in (Action.START, Action.RESTART):
        return False
    is_only_key = facts.statuses[primary].keyring.keys == {facts.gossip_key_of(primary)}
    return is_only_key or primary in facts.progress.switched_keyrings


def create_install_options(facts: Facts, host: Host, admitted: Iterable[HostRecord]) -> InstallOptions:
    """Returns the options of install.sh for the host.

    `admitted` are the old hosts that the firewall must still let in.
    """
    return InstallOptions(
        force="ca-changed" in facts.options.accept,
        # Until the keyring is rotated, it lacks the new key on every host. That is no reason for a restart.
        keyring=KeyringAction.KEEP if lacks_gossip_key(facts, host.datacenter) else KeyringAction.RESET,
        admit=list_admitted(facts, host, admitted),
    )


def list_admitted(facts: Facts, host: Host, records: Iterable[HostRecord]) -> tuple[str, ...]:
    if not facts.settings_of(host).firewall:
        return ()
    return list_addresses(record for record in records if record.datacenter == host.datacenter or record.is_server)


def list_addresses(hosts: Iterable[Host | HostRecord]) -> tuple[str, ...]:
    """Returns the hosts' IP addresses. It leaves out names, because a firewall takes no names."""
    addresses = {address for host in hosts for address in (host.address, host.wan_address, find_ip(host.raft))}
    return tuple(sorted(address for address in addresses if re.fullmatch(r"[\d.]+|[\da-f]*:[\da-f:.]+", address)))


def needs_own_step(facts: Facts, host: Host) -> bool:
    """Whether the phase `servers` must change this server.

    A reload of a server that works can't cost the quorum, so the phase `clients` does it.
    """
    if needs_initial_token(facts, host):
        return True
    return needs_change(facts, host) and not (
        is_up(facts, host) and stays_up(facts, host) and not list_replaced(facts, host)
    )


def is_up(facts: Facts, host: Host) -> bool:
    agent = facts.agents.get(host.key)
    return bool(agent and agent.leader) and find_action(facts, host) is not Action.START


def is_leader(facts: Facts, server: Host | HostRecord) -> bool:
    status = facts.statuses.get(server.datacenter)
    peer = find_peer(status.peers, server) if status else None
    return peer is not None and peer.is_leader


def list_token_accessors(facts: Facts, host: Host) -> list[str]:
    """Returns the accessor IDs of the tokens that the bundle gives the host, as in HostRecord.tokens."""
    secrets = facts.secrets_of(host.datacenter)
    tokens = facts.bundle.list_token_references(facts.contract.cluster_of(host.datacenter))
    references = tokens.intersection(facts.settings_of(host).sources.values())
    return sorted(abbreviate_accessor(derive_accessor(secrets.get(reference))) for reference in references)


def servers_have_bundle(facts: Facts, datacenter: str) -> bool:
    """Whether each managed server has passed its gate with the bundle's files and secrets."""
    for server in facts.contract.servers_in(datacenter):
        record = facts.state.find_record(server)
        if record is None or record.hash != compute_hash(facts, server):
            return False
    return True


def list_server_addresses(contract: Contract, datacenter: str) -> list[str]:
    return [server.address for server in contract.all_servers_in(datacenter)]


def list_interrupted(facts: Facts) -> list[Host]:
    """Returns the hosts at which the command restart has stopped."""
    hosts = [host for host in facts.contract.hosts.values() if facts.covers(host.datacenter)]
    restarts = {host: facts.state[host.datacenter].restarts.get(identify(host)) for host in hosts}
    return [host for host, restart in restarts.items() if restart and not restart.is_done]


def describe_interrupted(facts: Facts) -> list[str]:
    """Returns a sentence for each such host. It has no command, because only that run knew its limit and its hooks."""
    return [
        f"{host.name} may still be in maintenance mode, because its restart was interrupted. Run the same command "
        "again, with the same options."
        for host in list_interrupted(facts)
    ]
