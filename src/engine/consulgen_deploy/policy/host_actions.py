"""Decides what each host needs: nothing, new files, a reload, a restart or a start.

That depends on the host's report from `install.sh check`, and on what the cluster says about its agent.
"""

from __future__ import annotations

from ..consul.members import describe_membership
from ..consul.raft import find_peer
from ..hosts.report import Action
from ..model.contract import Host, fingerprint
from ..model.state import HostRecord, identify
from ..model.state_view import StateView
from .facts import Facts
from .observations import Observations
from .old_hosts import list_replaced_hosts
from .services import describe_replaced_services
from .tokens import needs_initial_token, runs_with_revoked_token


def find_action(facts: Facts, host: Host) -> Action:
    """Returns what the run still has to do on the host."""
    report = facts.observed.reports.get(host.key)
    if report is None or host.key in facts.progress.applied:
        return Action.NONE
    if report.action in (Action.START, Action.RESTART):
        return report.action
    if facts.options.command == "restart":
        return Action.RESTART
    repair = find_repair(facts, host)
    return report.action if repair is Action.NONE else repair


def find_repair(facts: Facts, host: Host) -> Action:
    """Returns what helps an agent whose files may be right, but that doesn't work as they say."""
    if not host.is_agent or host.key in facts.progress.applied:
        return Action.NONE
    report = facts.observed.reports[host.key]
    agent = facts.observed.agents.get(host.key)
    record = facts.state.find_record(host)
    if (agent and agent.error) or (record and record.must_restart):
        return Action.RESTART
    # The agent has started before the tokens of its proxies existed, so it sends them no updates.
    settings = facts.bundle.settings_of(host)
    is_first_run_on_copy = not report.is_installed and not report.is_takeover
    if is_first_run_on_copy and report.running_version and settings.proxies and settings.agent_token:
        return Action.RESTART
    # The files are right, but the agent runs with other security settings, from a file that somebody has since removed.
    has_right_files = report.action is Action.NONE and not report.unrepairable
    if agent and agent.security and agent.security != host.security and has_right_files:
        return Action.RESTART
    status = facts.observed.datacenters.get(host.datacenter)
    if status is None:
        return Action.NONE
    if runs_with_revoked_token(facts, host) or describe_membership(host, status.members):
        return Action.RESTART
    if status.list_missing_services(host) or status.has_other_node_id(host):
        return Action.RELOAD
    if any(describe_replaced_services(facts.observed, facts.progress, host)):
        return Action.RELOAD
    return Action.NONE


def is_new(facts: Facts, host: Host) -> bool:
    """Whether the host would start without data."""
    return find_action(facts, host) is Action.START and not facts.observed.reports[host.key].has_data


def needs_only_firewall(facts: Facts, host: Host) -> bool:
    return find_action(facts, host) is Action.FILES and facts.observed.reports[host.key].changes_only_firewall


def is_unproven(facts: Facts, host: Host) -> bool:
    """Whether an earlier run has changed the host, and ended before the host passed its gate or was rolled back."""
    attempt = facts.state.find_attempt(host)
    is_compared = host.key in facts.observed.reports and host.key not in facts.progress.applied
    return is_compared and attempt is not None and not attempt.is_rolled_back


def needs_change(facts: Facts, host: Host) -> bool:
    """Whether the host needs more than new firewall rules, or must still pass the gate of an earlier change."""
    if is_unproven(facts, host):
        return True
    return find_action(facts, host) is not Action.NONE and not needs_only_firewall(facts, host)


def stays_up(facts: Facts, host: Host) -> bool:
    """Whether an agent keeps running during its change."""
    return host.is_agent and find_action(facts, host) not in (Action.START, Action.RESTART)


def list_changed_checks(observed: Observations, state: StateView, host: Host) -> list[str]:
    """Returns the services whose health checks differ from those that last passed the gate. "" stands for the node."""
    record = state.find_record(host)
    # A host that has never passed the gate (no hash) and isn't installed has no earlier checks to compare with.
    if record is None or not (record.hash or observed.reports[host.key].is_installed):
        return []
    return [name for name, checks in host.checks.items() if checks["hash"] != record.checks.get(name)]


def compute_host_hash(facts: Facts, host: Host) -> str:
    """Returns the hash of the host's files and secrets in this bundle."""
    fingerprints = facts.secrets[host.datacenter].list_fingerprints()
    secrets = [fingerprints.get(reference) for reference in facts.bundle.settings_of(host).sources.values()]
    return fingerprint([facts.bundle.list_host_hashes(host), secrets])


def needs_own_step(facts: Facts, host: Host) -> bool:
    """Whether this server must change alone, with the checks of the quorum.

    A mere reload of a working server can't cost the quorum, so that happens in a batch with the clients.
    """
    if needs_initial_token(facts, host):
        return True
    only_reloads = is_up(facts, host) and stays_up(facts, host) and not list_replaced_hosts(facts, host)
    return needs_change(facts, host) and not only_reloads


def is_up(facts: Facts, host: Host) -> bool:
    """Whether the server runs, and knows a leader."""
    agent = facts.observed.agents.get(host.key)
    return bool(agent and agent.leader) and find_action(facts, host) is not Action.START


def is_leader(observed: Observations, server: Host | HostRecord) -> bool:
    """Whether the server was the leader when the run last looked."""
    status = observed.datacenters.get(server.datacenter)
    peer = find_peer(status.peers, server) if status else None
    return peer is not None and peer.is_leader


def servers_have_bundle(facts: Facts, datacenter: str) -> bool:
    """Whether each managed server has passed its gate with the bundle's files and secrets."""
    for server in facts.contract.servers_in(datacenter):
        record = facts.state.find_record(server)
        if record is None or record.hash != compute_host_hash(facts, server):
            return False
    return True


def list_interrupted(facts: Facts) -> list[Host]:
    """Returns the hosts at which a run of `restart` was interrupted."""
    hosts = [host for host in facts.contract.hosts.values() if facts.covers(host.datacenter)]
    restarts = {host: facts.state[host.datacenter].restarts.get(identify(host)) for host in hosts}
    return [host for host, restart in restarts.items() if restart and not restart.is_done]


def describe_interrupted(facts: Facts) -> list[str]:
    """Returns a sentence for each host at which `restart` was interrupted. The options of that run are unknown."""
    return [
        f"{host.name} may still be in maintenance mode, because its restart was interrupted. Run the same command "
        "again, with the same options."
        for host in list_interrupted(facts)
    ]
