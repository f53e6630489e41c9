"""The health gate: after a change, each agent must prove that it works at least as well as before.

An agent passes if it is a member, its services are in the catalog, and each health check that passed before passes
again. A server must also vote and replicate. New certificates must work for a new connection.

What passed before is in the host's `Attempt`, which checks.py reads before the change.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence

from ...consul.api import Json, call
from ...consul.members import Members, ask_to_refute_leave, call_members, describe_membership, is_alive, parse_members
from ...consul.raft import find_peer, read_has_applied, read_peers, write_probe
from ...hosts.machines import NoPython
from ...hosts.relay_client import LockLost
from ...hosts.report import Action, Report
from ...model.answer import Answer
from ...model.contract import OUTGOING_TLS_PHASE, Host
from ...model.errors import ApiError, DeployError, Problem, ProblemKind, TimedOut, Unreachable
from ...model.options import FAILING_CHECKS, UNKNOWN_HEALTH
from ...policy.addresses import describe_move
from ...policy.host_actions import list_changed_checks
from ...run.run import Run
from ..hosts.installing import run_without_files
from .checks import (
    CHECK_FIELDS,
    Check,
    count_sync_retry_seconds,
    describe_check,
    describe_checks,
    has_fresh_results,
    has_new_result,
    list_critical,
    list_services,
    was_healthy,
)

GOSSIP_SECONDS = 10  # After this time, a join has reached all members.


class HealthGate:
    """Checks the agents of one datacenter that have just changed. `reports` say what install.sh has done on each."""

    def __init__(self, run: Run, datacenter: str, reports: Mapping[Host, Report]) -> None:
        self._run = run
        self._api = run.connections.apis[datacenter]
        self._reports = reports
        self._start = self._asked_to_refute_at = run.connections.clock.seconds()
        self._probe_index = 0  # the Raft index of a test write after the change. 0 until a server needs one.
        self._has_probed_client = False  # One client has opened a TLS connection with the new certificates.
        self._pinged: set[str] = set()  # For these services, one client has confirmed that it reaches the servers.
        self._obstacles = {host: Problem(f"{host.name} wasn't checked") for host in reports}

    def await_all(self) -> dict[Host, Problem]:
        """Waits until all agents pass, or for the timeout. Returns why each of the others has failed."""
        moves = {host: problem for host in self._reports if (problem := self._read_move(host))}
        for host in moves:  # Waiting can't repair that.
            del self._obstacles[host]
        seconds = self._run.options.timeout + max(self._count_seconds_to_run(host) for host in self._reports)
        with contextlib.suppress(TimedOut):
            self._run.connections.wait_until("the changed agents to be healthy", self._check_remaining, seconds)
        return moves | {
            host: Problem(f"{self._describe(host, obstacle)}. Timed out after {seconds} s.", obstacle.kind, host.key)
            for host, obstacle in self._obstacles.items()
        }

    def _read_move(self, host: Host) -> Problem | None:
        """Asks an agent that must keep its address. Gossip would show another one only after half a minute."""
        attempt = self._run.state.find_attempt(host)
        if attempt is None or not attempt.address:
            return None
        agent = self._ask_restarted_agent(host, "agent/self")
        if agent is None or agent["Member"]["Addr"] == attempt.address:
            return None
        return Problem(f"{describe_move(host, attempt.address, agent['Member']['Addr'])}.", subject=host.key)

    def _describe(self, host: Host, obstacle: Problem) -> str:
        """Returns the obstacle's text, with the agent's own output of its failing checks if it can be asked.

        A restarted agent begins with critical checks. If one stays critical, the catalog gets the reason only after
        `check_update_interval` (agent/local/state.go, UpdateCheck).
        """
        if obstacle.kind is not ProblemKind.FAILING_CHECK:
            return obstacle.text
        broken = self._list_broken(host, self._read_own_checks(host) or [])
        return describe_checks(host, broken) or obstacle.text

    def _check_remaining(self) -> list[str]:
        """Checks each agent that hasn't passed yet. Returns the obstacles that remain."""
        hosts = list(self._obstacles)
        requests = [call("GET", "catalog/node/{}", host.node) for host in hosts]
        requests += [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in hosts]
        try:
            members_body, *bodies = self._api.read(call_members(), *requests)
            members = parse_members(members_body)
            now = self._run.connections.clock.seconds()
            if now - self._asked_to_refute_at >= GOSSIP_SECONDS:
                # Gossip can keep a restarted agent listed as leaving, until somebody makes it object.
                self._asked_to_refute_at = now
                ask_to_refute_leave(self._api, members, (host.node for host in hosts))
            for host, node, checks in zip(hosts, bodies, bodies[len(hosts) :]):
                obstacle = self._check_agent(host, members, node or {}, checks or [])
                if obstacle:
                    self._obstacles[host] = obstacle
                else:
                    del self._obstacles[host]
        except ApiError as error:
            self._obstacles = {host: Problem(f"{host.name} can't be checked: {error}") for host in self._obstacles}
        self._run.operator.show_count(len(self._reports) - len(self._obstacles), len(self._reports), "healthy")
        return [obstacle.text for obstacle in self._obstacles.values()]

    def _check_agent(self, host: Host, members: Members, node: Json, checks: Sequence[Check]) -> Problem | None:
        membership = describe_membership(host, members)
        if membership:
            return Problem(membership)
        attempt = self._run.state.find_attempt(host)
        member = members.get(host.node.lower())
        if attempt and member and attempt.address not in ("", member.address):
            return Problem(describe_move(host, attempt.address, member.address))
        texts = self._check_raft(host) or find_catalog_obstacles(host, members, node)
        if texts:
            return Problem("; ".join(texts))
        return self._check_health_checks(host, members, checks) or self._check_tls(host, members)

    def _check_raft(self, host: Host) -> list[str]:
        """Returns why a server doesn't count as a working voter yet.

        Autopilot can miss a short restart, so the server itself must show a write that is newer.
        """
        stays_up = self._reports[host].action in (Action.RELOAD, Action.FILES)
        if not host.is_server or (stays_up and not self._count_seconds_to_run(host)):
            return []
        self._probe_index = self._probe_index or write_probe(self._api, self._run.contract.name)
        peer = find_peer(read_peers(self._api), host)
        if peer is None or not peer.is_healthy:
            return [f"{host.name} is not a healthy Raft peer"]
        if host.votes and not peer.is_voter:
            return [f"{host.name} is not a voter yet"]
        if not read_has_applied(self._run.connections.api_of(host), self._probe_index):
            return [f"{host.name} is still catching up"]
        return []

    def _check_health_checks(self, host: Host, members: Members, checks: Sequence[Check]) -> Problem | None:
        """Returns why the host's health checks don't prove yet that it works. None if they do.

        Once they do, it lists the failing checks that the gate tolerates as pending.
        """
        broken = self._list_broken(host, checks)
        if broken and FAILING_CHECKS not in self._run.options.accept:
            return Problem(describe_checks(host, broken), ProblemKind.FAILING_CHECK)
        obstacle = self._check_freshness(host, members, checks)
        if obstacle:
            return obstacle
        for check in list_critical(checks):
            is_new = check["ServiceName"] in list_changed_checks(self._run.observed, self._run.state, host)
            if check in broken or (is_new and check["Output"]):
                self._run.result.pending.append(f"{describe_check(host, check)}. Start or fix that service.")
        return None

    def _list_broken(self, host: Host, checks: Sequence[Check]) -> list[Check]:
        """Returns the critical checks that the gate requires to pass."""
        attempt = self._run.state.find_attempt(host)
        return [check for check in list_critical(checks) if attempt and was_healthy(check, attempt)]

    def _check_freshness(self, host: Host, members: Members, checks: Sequence[Check]) -> Problem | None:
        """Returns why the catalog's `checks` may still be from before the change. None if they are new."""
        # The catalog keeps the last status of a check until it has run again, at a random moment of its interval.
        attempt = self._run.state.find_attempt(host)
        has_new_results = bool(attempt and all(has_new_result(check, attempt) for check in checks))
        seconds = self._count_seconds_to_run(host, has_new_results)
        if not seconds:
            return None
        waited = self._run.connections.clock.seconds() - self._start
        own_checks = self._read_own_checks(host)
        if waited < seconds and (own_checks is None or not has_fresh_results(own_checks, checks)):
            return Problem(f"{host.name} hasn't run its health checks since the change")
        # If its first sync fails, a restarted agent reports nothing until the next one. So ask it, or wait for that.
        unreported = self._list_broken(host, own_checks or [])
        if unreported:
            return Problem(describe_checks(host, unreported), ProblemKind.FAILING_CHECK)
        may_lack_sync = self._reports[host].action is Action.RESTART and not has_new_results
        if may_lack_sync and own_checks is None and waited < count_sync_retry_seconds(len(members)):
            obstacle = self._report_unknown_health(host)
            if obstacle:
                return obstacle
        return None if host.is_server else self._ping_servers(host)

    def _read_own_checks(self, host: Host) -> list[Check] | None:
        """Asks a restarted agent for its checks. Returns None if it hasn't restarted, or can't be asked."""
        checks_by_id = self._ask_restarted_agent(host, "agent/checks")
        return None if checks_by_id is None else list(checks_by_id.values())

    def _ask_restarted_agent(self, host: Host, path: str) -> Json | None:
        """Returns the answer of the agent's own API. None if it hasn't restarted, or can't be asked."""
        if self._reports[host].action is not Action.RESTART or not self._run.bundle.settings_of(host).api["api"]:
            return None
        try:
            [body] = self._run.connections.own_api_of(host).require(call("GET", path))
        except LockLost:
            raise
        except DeployError:  # A client may lack Python, which this request needs.
            return None
        return dict(body)

    def _ping_servers(self, client: Host) -> Problem | None:
        """Asks the client itself whether it reaches the servers, and returns the problem if not.

        A client that only gossips stays alive, and the catalog keeps its last good checks.
        """
        run = self._run
        attempt = self._run.state.find_attempt(client)
        services = attempt.select_healthy(client.checks) if attempt else set()
        if services <= self._pinged:
            return None
        try:
            answer = run_without_files(run.connections, client, ["ping"]).reaches_servers
        except Unreachable:
            answer = Answer.UNKNOWN
        if answer is Answer.YES:
            self._pinged |= services
            return None
        if answer is Answer.NO:
            text = f"{client.name} can't report its health checks, because it gets no answer from the servers"
            return Problem(text, ProblemKind.FAILING_CHECK)
        return self._report_unknown_health(client)

    def _report_unknown_health(self, host: Host) -> Problem | None:
        """Returns the problem of an agent that can't be asked. If the operator accepts that, only notes it."""
        if UNKNOWN_HEALTH in self._run.options.accept:
            note = "Can't query the agent's API as root on HOSTS, so the catalog may have outdated health checks."
            self._run.progress.unverified.append((host.name, note))
            return None
        text = (
            f"{host.name} may have outdated health checks in the catalog, and root can't query its API to verify them"
        )
        return Problem(text, ProblemKind.UNKNOWN_HEALTH)

    def _count_seconds_to_run(self, host: Host, has_new_results: bool = False) -> int:
        """Returns how long the agent needs to run each check whose result in the catalog may be from before the change.

        After a restart, these are all checks, unless the catalog already `has_new_results`. Otherwise, they are the
        changed checks.
        """
        attempt = self._run.state.find_attempt(host)
        if attempt is None or FAILING_CHECKS in self._run.options.accept:
            return 0
        is_stale = self._reports[host].action is Action.RESTART and not has_new_results
        names = list(host.checks) if is_stale else list_changed_checks(self._run.observed, self._run.state, host)
        seconds = max((host.checks[name]["seconds"] for name in attempt.select_healthy(names)), default=0)
        return max(seconds, attempt.check_seconds) if is_stale else seconds

    def _check_tls(self, host: Host, members: Members) -> Problem | None:
        """Opens a new TLS connection with the host's certificate, and returns the problem if that fails.

        An agent keeps its open connections, so a bad certificate would otherwise go unnoticed. The test needs Python on
        the host, so one client's success counts for all clients.
        """
        run = self._run
        report = self._reports[host]
        settings = run.bundle.settings_of(host)
        # If install.sh had nothing to do, a killed run has installed the files, which can include certificates.
        has_new_files = report.action is Action.NONE or set(report.changed_files) & set(settings.rpc_tls.values())
        if not settings.rpc_tls or not has_new_files or (self._has_probed_client and not host.is_server):
            return None
        servers = run.facts.list_reachable_servers(host.datacenter)
        servers = [server for server in servers if server.raft and is_alive(members, server.node)]
        other = next((server for server in servers if server is not host), host if host.is_server else None)
        if other is None:
            return None
        pairs = [(host, other)]
        # Between two servers, test the other direction too, if the other server already runs with outgoing TLS.
        both_have_certificates = host.is_server and run.bundle.settings_of(other).rpc_tls
        if both_have_certificates and run.observed.agents[other.key].security.get("tls", 0) >= OUTGOING_TLS_PHASE:
            pairs.append((other, host))
        for source, target in pairs:
            try:
                error = run.connections.relay_of(source).probe_tls(target.raft, run.bundle.settings_of(source).rpc_tls)
            except NoPython:
                # An agent that has just started has opened new connections itself, which is proof enough.
                if report.action not in (Action.START, Action.RESTART):
                    note = "Python is missing on HOSTS, so the new certificates weren't tested."
                    run.progress.unverified.append((host.name, note))
                return None
            if error:
                text = (
                    f"{host.name}: the TLS handshake from {source.name} to {target.name} fails with the new "
                    f"certificates: {error}"
                )
                return Problem(text)
        self._has_probed_client |= not host.is_server
        return None


def find_catalog_obstacles(host: Host, members: Members, node: Json) -> list[str]:
    """Returns what the catalog still lacks of the host. `node` is the answer of /v1/catalog/node."""
    member = members.get(host.node.lower())
    registered_id = (node.get("Node") or {}).get("ID")
    if member and member.node_id and registered_id and registered_id != member.node_id:
        return [f"{host.name} has a different node ID in the catalog"]
    registered = list_services(node)
    return [f"{host.name} hasn't registered {name} in the catalog" for name in host.services if name not in registered]
