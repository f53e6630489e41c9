"""The gate after a change: each agent must prove that it works at least as well as before."""

from __future__ import annotations

import contextlib
import math
import re
from typing import Any

from ..consul.api import Json, call
from ..consul.members import Members, ask_to_refute_leave, call_members, describe_membership, is_alive, parse_members
from ..consul.raft import find_peer, has_applied, read_peers, write_probe
from ..hosts.installer import Action, Report
from ..hosts.machines import NoPython
from ..hosts.relay_client import LockLost
from ..model.answer import Answer
from ..model.contract import Host, name_hosts
from ..model.errors import ApiError, DeployError, Problem, ProblemKind, TimedOut, Unreachable
from ..model.options import FAILING_CHECKS, OUTAGE, UNKNOWN_HEALTH
from ..model.state import Attempt
from ..policy.host_actions import find_action, list_changed_checks
from ..run.deployment import Deployment
from .installing import run_without_files

Check = dict[str, Any]  # of /v1/health/node

CHECK_FIELDS = ("CheckID", "Name", "Status", "ServiceName", "Output", "Type", "Interval", "CreateIndex", "ModifyIndex")
MAINTENANCE_CHECK = "_node_maintenance"  # It is critical, and says nothing about health.
AGENT_CHECKS = (MAINTENANCE_CHECK, "serfHealth")  # No agent runs these.
GOSSIP_SECONDS = 10  # After this time, a join has reached all members.
CHECK_TIMEOUT_SECONDS = 10  # Consul's default
UNIT_SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}


def note_health(deployment: Deployment, datacenter: str, hosts: list[Host]) -> dict[Host, Attempt]:
    """Returns what works before a change. A check that already fails must not block the change that may repair it."""
    requests = [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in hosts]
    restarting = [host for host in hosts if may_lose_registrations(deployment, host)]
    requests += [call("GET", "catalog/node/{}", host.node) for host in restarting]
    bodies = deployment.retry(f"{datacenter} to answer", lambda: deployment.apis[datacenter].read(*requests))
    nodes = dict(zip(restarting, bodies[len(hosts) :]))
    status = deployment.statuses[datacenter]
    attempts = {}
    for host, checks in zip(hosts, bodies):
        services = set(host.services) - set(status.list_missing_services(host))
        is_member, record = is_alive(status.members, host.node), deployment.state.find_record(host)
        if is_member and record:  # The catalog can lack a service that works, as after a restore.
            services |= set(list_changed_checks(deployment, host)) & set(record.checks)
        undeclared = list_services(nodes.get(host) or {}) - {"consul", *host.services}
        attempts[host] = Attempt(is_member, list_healthy(checks or [], services | undeclared))
        working = attempts[host].select_healthy(undeclared)
        attempts[host].check_seconds = count_check_seconds(
            [one for one in checks or [] if one["ServiceName"] in working]
        )
        attempts[host].checks_index = max((check["CreateIndex"] for check in checks or []), default=0)
    return attempts


def may_lose_registrations(deployment: Deployment, host: Host) -> bool:
    """Whether the agent restarts, and the catalog shows what runs there. After a restore, it is out of date."""
    record = deployment.state.find_record(host)
    if deployment.options.command == "restore" or (record and record.must_restart):
        return False
    is_member = is_alive(deployment.statuses[host.datacenter].members, host.node)
    return is_member and find_action(deployment, host) is Action.RESTART


def list_services(node: Json) -> set[str]:
    """Returns the names of the services in an answer of /v1/catalog/node."""
    return {service["Service"] for service in (node.get("Services") or {}).values()}


def count_check_seconds(checks: list[Check]) -> int:
    """Returns the time after which an agent has run each of these checks. Old versions don't list the interval."""
    longest = 0
    for check in checks:
        if check["Type"] not in ("ttl", "alias"):
            parts = re.findall(r"([\d.]+)(ms|[hms])", check.get("Interval") or "")
            interval = sum(float(number) * UNIT_SECONDS[unit] for number, unit in parts)
            longest = max(longest, math.ceil(interval) + CHECK_TIMEOUT_SECONDS)
    return longest


def has_new_result(check: Check, attempt: Attempt) -> bool:
    """Whether the catalog's entry is from after the change, and isn't just the check's initial `status`."""
    if check["CreateIndex"] <= attempt.checks_index:
        return False
    if check["Status"] == "critical" or check["Type"] == "ttl":
        return True
    has_run = bool(check["Output"]) or (check.get("ModifyIndex") or 0) > check["CreateIndex"]
    return bool(has_run and check["Status"] == "passing")  # A warning can be the first of several failures.


def list_working_services(deployment: Deployment, datacenter: str, agents: list[Host]) -> set[str]:
    """Returns the names of the agents' healthy services, without Consul's own. Raises TimedOut."""
    attempts = note_health(deployment, datacenter, agents).values()
    return {name for attempt in attempts for name in attempt.healthy_services} - {"", "consul"}


def list_proxied_services(deployment: Deployment, host: Host) -> set[str]:
    """Returns the names of the running proxies that the host restarts, and of their services. Raises TimedOut."""
    api, request = deployment.apis[host.datacenter], call("GET", "catalog/node/{}", host.node)
    [node] = deployment.retry(f"{host.datacenter} to answer", lambda: api.read(request))
    services = (node or {}).get("Services") or {}
    names = set()
    for proxy_id in services.keys() & deployment.reports[host.key].interrupted_proxies:
        proxy = services[proxy_id]
        names.add(proxy["Service"])
        if destination := (proxy.get("Proxy") or {}).get("DestinationServiceName"):
            names.add(destination)
    return names


def await_other_instances(deployment: Deployment, datacenter: str, agents: list[Host], names: list[str]) -> None:
    """Waits until none of these services would lose its last healthy instance, unless it has no others.

    Raises DeployError.
    """
    nodes = {host.node.lower() for host in agents}
    others = [host for host in deployment.contract.all_hosts if host.datacenter == datacenter and host not in agents]

    def is_at_risk(name: str, instances: list[dict[str, Any]]) -> bool:
        serving = [one for one in instances if all(check["Status"] != "critical" for check in one["Checks"])]
        has_others = any(one["Node"]["Node"].lower() not in nodes for one in instances)
        has_others |= any(name in host.services and not host.optional for host in others)
        return has_others and bool(serving) and all(one["Node"]["Node"].lower() in nodes for one in serving)

    def find_obstacles() -> list[str]:
        requests = [call("GET", "health/service/{}", name, fields=("Node", "Checks")) for name in names]
        bodies = deployment.apis[datacenter].read(*requests)
        return [f"{name} has no other healthy instance" for name, body in zip(names, bodies) if is_at_risk(name, body)]

    try:
        if OUTAGE not in deployment.options.accept:
            deployment.wait_until(f"other hosts to take over from {name_hosts(agents)}", find_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} To go on anyway, add {deployment.options.spell_accept(OUTAGE)}.") from None


def list_critical(checks: list[Check]) -> list[Check]:
    """Leaves out a node's maintenance, and the alias checks that mirror it. Each sidecar has one."""
    critical = [check for check in checks if check["Status"] == "critical" and check["CheckID"] != MAINTENANCE_CHECK]
    is_in_maintenance = any(check["CheckID"] == MAINTENANCE_CHECK for check in checks)
    return [check for check in critical if not is_in_maintenance or check["Type"] != "alias"]


def list_healthy(checks: list[Check], services: set[str]) -> list[str]:
    """Returns "check:ID" for each check that isn't critical, and "service:NAME" for each service without a critical
    one.

    The node's own checks count as a service without a name.
    """
    critical = list_critical(checks)
    healthy = (services | {check["ServiceName"] for check in checks}) - {check["ServiceName"] for check in critical}
    passing = [f"check:{check['CheckID']}" for check in checks if check["Status"] != "critical"]
    return sorted(passing + [f"service:{name}" for name in healthy])


def was_healthy(check: Check, attempt: Attempt) -> bool:
    """Whether the gate requires this check to pass.

    A new check counts if its service was healthy, unless only the application can make it pass.
    """
    if f"check:{check['CheckID']}" in attempt.healthy:
        return True
    return bool(attempt.select_healthy([check["ServiceName"]])) and check["Type"] != "ttl"


def list_tested_checks(deployment: Deployment, host: Host, attempt: Attempt | None) -> set[str]:
    """Returns the services whose changed checks the host's gate tests.

    One that failed before can't show a bad change.
    """
    return attempt.select_healthy(list_changed_checks(deployment, host)) if attempt else set()


class HealthGate:
    """For agents of one datacenter that have just changed."""

    def __init__(self, deployment: Deployment, datacenter: str, reports: dict[Host, Report]) -> None:
        self._deployment = deployment
        self._api = deployment.apis[datacenter]
        self._reports = reports
        self._start = self._asked_to_refute_at = deployment.clock.seconds()
        self._probe_index = 0
        self._has_probed_client = False
        self._pinged: set[str] = set()  # services for which one client can report a bad change
        self._obstacles = {host: Problem(f"{host.name} wasn't checked") for host in reports}

    def find_failures(self) -> dict[Host, Problem]:
        """Waits until all agents pass, or for the timeout. Returns why each of the others has failed."""
        seconds = self._deployment.options.timeout + max(self._count_seconds_to_run(host) for host in self._reports)
        with contextlib.suppress(TimedOut):
            self._deployment.wait_until("the changed agents to be healthy", self._update, seconds)
        return {
            host: Problem(f"{obstacle.text}. Timed out after {seconds} s.", obstacle.kind, host.key)
            for host, obstacle in self._obstacles.items()
        }

    def _update(self) -> list[str]:
        hosts = list(self._obstacles)
        requests = [call("GET", "catalog/node/{}", host.node) for host in hosts]
        requests += [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in hosts]
        try:
            members_body, *bodies = self._api.read(call_members(), *requests)
            members, now = parse_members(members_body), self._deployment.clock.seconds()
            if now - self._asked_to_refute_at >= GOSSIP_SECONDS:
                self._asked_to_refute_at = now
                ask_to_refute_leave(self._api, members, (host.node for host in hosts))
            for host, node, checks in zip(hosts, bodies, bodies[len(hosts) :]):
                obstacle = self._find_obstacle(host, members, node or {}, checks or [])
                if obstacle:
                    self._obstacles[host] = obstacle
                else:
                    del self._obstacles[host]
        except ApiError as error:
            self._obstacles = {host: Problem(f"{host.name} can't be checked: {error}") for host in self._obstacles}
        return [obstacle.text for obstacle in self._obstacles.values()]

    def _find_obstacle(self, host: Host, members: Members, node: Json, checks: list[Check]) -> Problem | None:
        membership = describe_membership(host, members)
        if membership:
            return Problem(membership)
        texts = self._find_raft_obstacles(host) or find_catalog_obstacles(host, members, node)
        if texts:
            return Problem("; ".join(texts))
        return self._find_check_obstacle(host, checks) or self._find_tls_obstacle(host, members)

    def _find_raft_obstacles(self, host: Host) -> list[str]:
        """Returns why a server doesn't count as a working voter yet.

        Autopilot can miss a short restart, so the server itself must show a write that is newer.
        """
        stays_up = self._reports[host].action in (Action.RELOAD, Action.FILES)
        if not host.is_server or (stays_up and not self._count_seconds_to_run(host)):
            return []
        self._probe_index = self._probe_index or write_probe(self._api, self._deployment.contract.name)
        peer = find_peer(read_peers(self._api), host)
        if peer is None or not peer.is_healthy:
            return [f"{host.name} is not a healthy Raft peer"]
        if host.votes and not peer.is_voter:
            return [f"{host.name} is not a voter yet"]
        if not has_applied(self._deployment.api_of(host), self._probe_index):
            return [f"{host.name} is still catching up"]
        return []

    def _find_check_obstacle(self, host: Host, checks: list[Check]) -> Problem | None:
        attempt = self._deployment.state.find_attempt(host)
        critical = list_critical(checks)
        gated = [check for check in critical if attempt and was_healthy(check, attempt)]
        if gated and FAILING_CHECKS not in self._deployment.options.accept:
            return Problem("; ".join(describe_check(host, check) for check in gated), ProblemKind.FAILING_CHECK)
        # The catalog keeps the last status of a check until it has run again, at a random moment of its interval.
        has_new_results = bool(attempt and all(has_new_result(check, attempt) for check in checks))
        seconds = self._count_seconds_to_run(host, has_new_results)
        if self._deployment.clock.seconds() - self._start < seconds and not self._has_reported_results(host, checks):
            return Problem(f"{host.name} hasn't run its health checks since the change")
        if seconds and not host.is_server and (obstacle := self._ping_servers(host)):
            return obstacle
        for check in critical:
            is_new = check["ServiceName"] in list_changed_checks(self._deployment, host)
            if check in gated or (is_new and check["Output"]):
                self._deployment.result.pending.append(f"{describe_check(host, check)}. Start or fix that service.")
        return None

    def _has_reported_results(self, host: Host, checks: list[Check]) -> bool:
        """Whether the restarted agent has run each of its checks, and the catalog has these results.

        An agent starts a check without output. Only a TTL check gets its old one back (agent.go, loadCheckState). A
        warning can be the first of the failures that make a check critical.
        """
        if self._reports[host].action is not Action.RESTART or not self._deployment.settings_of(host).api["api"]:
            return False
        try:
            [own] = self._deployment.own_api_of(host).require(call("GET", "agent/checks"))
        except LockLost:
            raise
        except DeployError:  # A client needs no Python.
            return False
        own.pop(MAINTENANCE_CHECK, None)
        final = [check for check in own.values() if check["Type"] != "ttl" and check["Status"] != "warning"]
        results = {check["CheckID"]: check["Status"] for check in final if check["Output"]}
        listed = {one["CheckID"]: one["Status"] for one in checks if one["CheckID"] not in AGENT_CHECKS}
        return len(results) == len(own) and results == listed

    def _ping_servers(self, client: Host) -> Problem | None:
        """Asks the client itself whether it reaches the servers, and returns the problem if not.

        A client that only gossips stays alive, and the catalog keeps its last good checks.
        """
        deployment, attempt = self._deployment, self._deployment.state.find_attempt(client)
        services = attempt.select_healthy(client.checks) if attempt else set()
        if services <= self._pinged:
            return None
        try:
            answer = run_without_files(deployment, client, ["ping"]).reaches_servers
        except Unreachable:
            answer = Answer.UNKNOWN
        if answer is Answer.YES:
            self._pinged |= services
            return None
        if answer is Answer.NO:
            text = f"{client.name} can't report its health checks, because it gets no answer from the servers"
            return Problem(text, ProblemKind.FAILING_CHECK)
        if UNKNOWN_HEALTH in deployment.options.accept:
            note = "Can't query the agent's API as root on HOSTS, so the catalog may have outdated health checks."
            deployment.progress.unverified.append((client.name, note))
            return None
        text = (
            f"{client.name} may have outdated health checks in the catalog, and root can't query its API to verify them"
        )
        return Problem(text, ProblemKind.UNKNOWN_HEALTH)

    def _count_seconds_to_run(self, host: Host, has_new_results: bool = False) -> int:
        """Returns how long the host needs until each gated check has run.

        has_new_results: the agent has left the catalog and come back, and each check has run since.
        """
        attempt = self._deployment.state.find_attempt(host)
        if attempt is None or FAILING_CHECKS in self._deployment.options.accept:
            return 0
        is_stale = self._reports[host].action is Action.RESTART and not has_new_results
        names = list(host.checks) if is_stale else list_changed_checks(self._deployment, host)
        seconds = max((host.checks[name]["seconds"] for name in attempt.select_healthy(names)), default=0)
        return max(seconds, attempt.check_seconds) if is_stale else seconds

    def _find_tls_obstacle(self, host: Host, members: Members) -> Problem | None:
        """Opens a new TLS connection with the host's certificate, and returns the problem if that fails.

        Open connections outlive a bad certificate. Clients need no Python, so one of them stands for all.
        """
        deployment, report = self._deployment, self._reports[host]
        settings = deployment.settings_of(host)
        has_new_files = report.action is Action.NONE or set(report.changed_files) & set(settings.rpc_tls.values())
        if not settings.rpc_tls or not has_new_files or (self._has_probed_client and not host.is_server):
            return None
        servers = deployment.list_reachable_servers(host.datacenter)
        servers = [server for server in servers if server.raft and is_alive(members, server.node)]
        other = next((server for server in servers if server is not host), host if host.is_server else None)
        if other is None:
            return None
        pairs = [(host, other)]
        # The other server has the files that the bundle names, unless it is still to change.
        is_possible = host.is_server and deployment.settings_of(other).rpc_tls
        if is_possible and deployment.agents[other.key].security.get("tls", 0) >= 2:
            pairs.append((other, host))
        for source, target in pairs:
            try:
                error = deployment.relay_of(source).probe_tls(target.raft, deployment.settings_of(source).rpc_tls)
            except NoPython:
                if report.action not in (Action.START, Action.RESTART):  # These open new connections.
                    note = "Python is missing on HOSTS, so the new certificates weren't tested."
                    deployment.progress.unverified.append((host.name, note))
                return None
            if error:
                text = (
                    f"{host.name}: the TLS handshake from {source.name} to {target.name} fails with the new "
                    f"certificates: {error}"
                )
                return Problem(text)
        self._has_probed_client |= not host.is_server
        return None


def find_catalog_obstacles(host: Host, members: Members, node: dict[str, Any]) -> list[str]:
    member = members.get(host.node.lower())
    registered_id = (node.get("Node") or {}).get("ID")
    if member and member.node_id and registered_id and registered_id != member.node_id:
        return [f"{host.name} has a different node ID in the catalog"]
    registered = list_services(node)
    return [f"{host.name} hasn't registered {name} in the catalog" for name in host.services if name not in registered]


def describe_check(host: Host, check: Check) -> str:
    output = check["Output"].strip()[:200] or "no output"
    return f"{host.name} fails the health check {check['CheckID']}: {output}"
