"""Reads the health checks of agents before a change, and says which of them must pass afterwards.

A check that already fails must not block a change, because the change may repair it. So a run first records what works
as the host's `Attempt`, and the health gate (gate.py) later requires only that.
"""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ...consul.api import Json, call
from ...consul.members import is_alive
from ...hosts.report import Action
from ...model.contract import Host
from ...model.state import Attempt
from ...model.state_view import StateView
from ...policy.facts import Facts
from ...policy.host_actions import find_action, list_changed_checks
from ...policy.observations import Observations
from ...run.connections import Connections

Check = dict[str, Any]  # an item in the answer of /v1/health/node or /v1/agent/checks
CHECK_FIELDS = ("CheckID", "Name", "Status", "ServiceName", "Output", "Type", "Interval", "CreateIndex", "ModifyIndex")
MAINTENANCE_CHECK = "_node_maintenance"  # This check is critical during maintenance, and says nothing about health.
AGENT_CHECKS = (MAINTENANCE_CHECK, "serfHealth")  # Consul itself sets these checks, and no agent runs them.
PASSIVE_TYPES = ("ttl", "alias", "maintenance")  # An agent doesn't run checks of these types.
CHECK_TIMEOUT_SECONDS = 10  # Consul's default
SYNC_SECONDS = 5  # how long an agent takes to update the catalog
SYNC_RETRY_SECONDS = 15  # how long an agent waits at least before it repeats a failed sync
UNIT_SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}


def read_attempts(connections: Connections, datacenter: str, hosts: Sequence[Host]) -> dict[Host, Attempt]:
    """Returns what works on each agent now. Raises TimedOut."""
    facts = connections.facts
    restarting = [host for host in hosts if may_lose_registrations(facts, host)]
    requests = [call("GET", "health/node/{}", host.node, fields=CHECK_FIELDS) for host in hosts]
    requests += [call("GET", "catalog/node/{}", host.node) for host in restarting]
    bodies = connections.retry(f"{datacenter} to answer", lambda: connections.apis[datacenter].read(*requests))
    checks = dict(zip(hosts, bodies))
    nodes = dict(zip(restarting, bodies[len(hosts) :]))
    return {
        host: create_attempt(facts.observed, facts.state, host, checks[host] or [], nodes.get(host) or {})
        for host in hosts
    }


def create_attempt(
    observed: Observations, state: StateView, host: Host, checks: Sequence[Check], node: Json
) -> Attempt:
    """Returns what works on the agent.

    `node` is the answer of /v1/catalog/node if the agent restarts, or else empty.
    """
    status = observed.datacenters[host.datacenter]
    is_member = is_alive(status.members, host.node)
    declared = set(host.services) - set(status.list_missing_services(host))
    record = state.find_record(host)
    if is_member and record:  # The catalog can lack a service that works, as after a restore.
        declared |= set(list_changed_checks(observed, state, host)) & set(record.checks)
    registered_by_apps = list_services(node) - {"consul", *host.services}

    attempt = Attempt(is_member, list_healthy(checks, declared | registered_by_apps))
    healthy_apps = attempt.select_healthy(registered_by_apps)
    return replace(
        attempt,
        check_seconds=count_check_seconds([check for check in checks if check["ServiceName"] in healthy_apps]),
        checks_index=max((check["CreateIndex"] for check in checks), default=0),
    )


def may_lose_registrations(facts: Facts, host: Host) -> bool:
    """Whether the agent restarts, so that the services that applications have registered there must come back.

    It is false after a restore, because the catalog then doesn't show which services really run.
    """
    record = facts.state.find_record(host)
    if facts.options.command == "restore" or (record and record.must_restart):
        return False
    is_member = is_alive(facts.observed.datacenters[host.datacenter].members, host.node)
    return is_member and find_action(facts, host) is Action.RESTART


def list_services(node: Json) -> set[str]:
    """Returns the names of the services in an answer of /v1/catalog/node."""
    return {service["Service"] for service in (node.get("Services") or {}).values()}


def count_check_seconds(checks: Sequence[Check]) -> int:
    """Returns the time after which an agent has run each of these checks. Old versions don't list the interval."""
    longest = 0
    for check in checks:
        if check["Type"] not in PASSIVE_TYPES:
            parts = re.findall(r"([\d.]+)(ms|[hms])", check.get("Interval") or "")
            interval = sum(float(number) * UNIT_SECONDS[unit] for number, unit in parts)
            longest = max(longest, math.ceil(interval) + CHECK_TIMEOUT_SECONDS)
    return longest


def count_sync_retry_seconds(member_count: int) -> int:
    """Returns the time after which an agent has repeated a failed sync with the catalog.

    The delay has a random part, which grows with each doubling of the members beyond 128 (agent/ae/ae.go). Hosts that
    install an export wait as long, in `extend_watch_for_failed_sync` of health.sh.
    """
    doublings = math.ceil(math.log2(max(member_count, 128) / 128))
    return (2 + doublings) * SYNC_RETRY_SECONDS + SYNC_SECONDS


def has_new_result(check: Check, attempt: Attempt) -> bool:
    """Whether the catalog has a result of the check from after the change, and not just its initial `status`."""
    if check["CreateIndex"] <= attempt.checks_index:
        return False
    if check["Status"] == "critical" or check["Type"] == "ttl":
        return True
    has_run = bool(check["Output"]) or (check.get("ModifyIndex") or 0) > check["CreateIndex"]
    return bool(has_run and check["Status"] == "passing")  # A warning can be the first of several failures.


def has_fresh_results(own_checks: Sequence[Check], catalog_checks: Sequence[Check]) -> bool:
    """Whether a restarted agent has run each of its checks, and the catalog has these results.

    An agent starts a check without output. A TTL check gets its old result back (agent.go, loadCheckState). A check
    that an application has registered can get its old output back, but then as critical (loadChecks), which passes no
    gate. A warning can be the first of the failures that make a check critical.
    """
    expected = [check for check in own_checks if check["CheckID"] != MAINTENANCE_CHECK]
    final = [check for check in expected if check["Type"] != "ttl" and check["Status"] != "warning"]
    results = {check["CheckID"]: check["Status"] for check in final if check["Output"]}
    listed = {check["CheckID"]: check["Status"] for check in catalog_checks if check["CheckID"] not in AGENT_CHECKS}
    return len(results) == len(expected) and results == listed


def list_critical(checks: Sequence[Check]) -> list[Check]:
    """Returns the critical checks, without a node's maintenance, and without the alias checks that mirror it."""
    critical = [check for check in checks if check["Status"] == "critical" and check["CheckID"] != MAINTENANCE_CHECK]
    is_in_maintenance = any(check["CheckID"] == MAINTENANCE_CHECK for check in checks)
    return [check for check in critical if not is_in_maintenance or check["Type"] != "alias"]


def list_healthy(checks: Sequence[Check], services: set[str]) -> list[str]:
    """Returns "check:ID" for each check that isn't critical, and "service:NAME" for each service with only such checks.

    The node's own checks count as a service with an empty name.
    """
    critical = list_critical(checks)
    healthy = (services | {check["ServiceName"] for check in checks}) - {check["ServiceName"] for check in critical}
    passing = [f"check:{check['CheckID']}" for check in checks if check["Status"] != "critical"]
    return sorted(passing + [f"service:{name}" for name in healthy])


def was_healthy(check: Check, attempt: Attempt) -> bool:
    """Whether the gate requires this check to pass.

    A new check must pass if its service was healthy. The exception is a TTL check, which only the application can make
    pass.
    """
    if f"check:{check['CheckID']}" in attempt.healthy:
        return True
    return bool(attempt.select_healthy([check["ServiceName"]])) and check["Type"] != "ttl"


def list_tested_checks(observed: Observations, state: StateView, host: Host, attempt: Attempt | None) -> set[str]:
    """Returns the services whose changed checks the host's gate tests. A service that already failed tests nothing."""
    return attempt.select_healthy(list_changed_checks(observed, state, host)) if attempt else set()


def describe_check(host: Host, check: Check) -> str:
    output = check["Output"].strip()[:200] or "no output"
    return f"{host.name} fails the health check {check['CheckID']}: {output}"


def describe_checks(host: Host, checks: Sequence[Check]) -> str:
    return "; ".join(describe_check(host, check) for check in checks)
