"""Rolls back a host that has failed its health gate, unless that would make things worse."""

from __future__ import annotations

from dataclasses import replace

from ...consul.api import call
from ...model.clock import format_utc_now
from ...model.contract import Host
from ...model.errors import ApiError, DeployError, Problem, ProblemKind
from ...model.options import FAILING_CHECKS, UNKNOWN_HEALTH
from ...model.state import HostRecord
from ...model.state_view import StateView
from ...policy.host_actions import compute_host_hash
from ...run.connections import Connections
from ...run.run import Run
from ..health.quorum import await_quorum_without
from .installing import read_log_error, run_on_host

ROLLBACK_GATE_SECONDS = 20  # The other servers get this long to prove a quorum before a server is rolled back.
# The name for --accept that lets a host pass its gate in spite of each kind of problem.
GATE_RISKS = {ProblemKind.FAILING_CHECK: FAILING_CHECKS, ProblemKind.UNKNOWN_HEALTH: UNKNOWN_HEALTH}


def roll_back_and_advise(run: Run, host: Host, failure: Problem) -> str:
    """Rolls the host back. Returns sentences that say what was done, and what the operator can do next."""
    if failure.kind in GATE_RISKS:
        option = run.options.format_accept(GATE_RISKS[failure.kind])
        return f"{roll_back(run, host)} Fix the cause. To deploy it anyway, add {option}."
    if failure.kind is ProblemKind.REJECTED_UPDATE:
        return f"{roll_back(run, host)} Consul keeps new configuration entries. Fix the cause, and deploy again."
    log = read_log_error(run.connections, host)  # Read the log first, because the rollback adds more lines.
    return f"{log} {roll_back(run, host)} Fix the cause, and deploy again.{describe_snapshot(run.state, host)}"


def roll_back(run: Run, host: Host) -> str:
    """Gives the host its old files back, if that is safe and helps. Returns a sentence about what was done.

    Raises DeployError if the rollback fails.
    """
    attempt = run.state.find_attempt(host)
    if attempt is None or not attempt.was_member:
        return "The host keeps the new files, because it didn't work before either."
    record = run.state.find_record(host)
    if record and record.hash == compute_host_hash(run.facts, host):
        return "The host keeps its files, because it has worked with these files before."
    reason = read_unusable_secrets(run.connections, host, record)
    if reason:
        return f"The host keeps the new files, because {reason}."
    if host.is_server and check_required_for_quorum(run.connections, host):
        return "The host keeps the new files, because the datacenter would lose its quorum during a rollback."
    report = run_on_host(run.connections, host, ["rollback"])
    if not report.is_rolled_back:
        return "The host has no older files to roll back to."
    run.state.set_attempt(host, replace(attempt, is_rolled_back=True))
    run.progress.changed.add(host.key)
    return "The change was rolled back."


def read_unusable_secrets(connections: Connections, host: Host, record: HostRecord | None) -> str:
    """Returns why the host must not get its old secrets back. Empty if it may."""
    facts = connections.facts
    if record is None:
        return ""
    if record.expires and record.expires < format_utc_now():
        return "its old certificate has expired"
    reference = facts.bundle.settings_of(host).agent_token
    if not reference or record.agent_token in ("", facts.secrets[host.datacenter].find_accessor(reference)):
        return ""
    try:
        [response] = connections.apis[host.datacenter].send(call("GET", "acl/token/{}", record.agent_token))
    except ApiError:
        return ""
    return "its old token was deleted" if response.status in (403, 404) else ""


def check_required_for_quorum(connections: Connections, server: Host) -> bool:
    """Whether writes would stop without this server.

    It is false if the datacenter has no leader anyway. The rollback can then only help.
    """
    try:
        await_quorum_without(connections, server, seconds=ROLLBACK_GATE_SECONDS)
        return False
    except DeployError:
        pass
    try:
        connections.apis[server.datacenter].read(call("GET", "operator/raft/configuration?consistent"))
        return True
    except ApiError:
        return False


def describe_snapshot(state: StateView, host: Host) -> str:
    """Returns a line that names the snapshot from before a server's change. Empty for other hosts."""
    snapshot = state[host.datacenter].first_snapshot
    return f"\nThe snapshot from before this change is {snapshot}." if snapshot and host.is_server else ""
