"""The health gate for Envoy: each proxy must have its listeners, be connected to its agent, and accept its updates.

While a run has yet to write configuration entries, a proxy can lack a new listener. So an "early" check requires only
what worked before. The final check, at the end of the run, requires everything.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ...consul.api import call
from ...hosts.proxy_status import ProxyState, ProxyStatus
from ...model.bundle import Bundle
from ...model.contract import Host, group_by_datacenter
from ...model.errors import DeployError, Problem, ProblemKind, TimedOut
from ...model.options import FAILING_CHECKS, UNKNOWN_HEALTH
from ...objects.entries import ConfigEntries
from ...objects.peerings import Peerings
from ...policy.facts import Facts
from ...policy.leftovers import may_delete_any
from ...policy.tokens import joins_without_proxy_tokens
from ...run.connections import Connections
from ...run.run import Run
from ..data.object_changes import needs_write
from ..hosts.installing import run_without_files

UPDATE_SECONDS = 3  # A change needs this long to get from the servers or the agent to Envoy.


@dataclass(frozen=True)
class ProxyVerdict:
    """The result of one look at the proxies of one host."""

    problem: Problem | None
    notes: Sequence[str]
    baseline: Mapping[str, ProxyStatus]  # what the next look compares the proxies with, by unit


def select_with_proxies(bundle: Bundle, hosts: Sequence[Host]) -> list[Host]:
    return [host for host in hosts if bundle.settings_of(host).proxies]


def read_proxies(connections: Connections, host: Host) -> list[ProxyStatus]:
    """Returns the status of the host's proxies. Raises DeployError, also for an Envoy that Consul doesn't support."""
    return list(run_without_files(connections, host, ["proxies"]).proxies.values())


def await_proxies(run: Run, hosts: Sequence[Host], is_final: bool = False) -> dict[Host, Problem]:
    """Waits until the hosts' proxies work, or for the timeout. Returns the problem of each host that has failed."""
    waiting = select_with_proxies(run.bundle, hosts)
    failures: dict[Host, Problem] = {}
    if not waiting:
        return failures
    restarts_later = any(joins_without_proxy_tokens(run.facts, host) for host in waiting)
    is_early = not is_final and (restarts_later or has_pending_objects(run.facts))
    if run.progress.has_started:
        run.connections.clock.sleep(UPDATE_SECONDS)

    def read_obstacles() -> list[str]:
        nonlocal waiting
        for host in waiting:
            failures.pop(host, None)
        failures.update(observe_proxies(run, waiting, is_early))
        # Waiting doesn't help against a rejected update.
        waiting = [host for host, problem in failures.items() if problem.kind is not ProblemKind.REJECTED_UPDATE]
        return [failures[host].text.rstrip(".") for host in waiting]

    with contextlib.suppress(TimedOut):
        run.connections.wait_until("the proxies to work", read_obstacles)
    return failures


def observe_proxies(run: Run, hosts: Sequence[Host], is_early: bool) -> dict[Host, Problem]:
    """Looks at the hosts' proxies once, and returns the problem of each host that has one."""
    problems = {}
    reports = {}
    outcomes = run.connections.for_each(hosts, lambda host: read_proxies(run.connections, host), counted_as="asked")
    for host, outcome in outcomes.items():
        if isinstance(outcome, DeployError):
            problems[host] = outcome.problems[0]
            continue
        verdict = judge_proxies(run.facts, host, outcome, is_early)
        run.result.notes += verdict.notes
        reports[host.key] = replace(run.observed.reports[host.key], proxies=verdict.baseline)
        if verdict.problem:
            problems[host] = verdict.problem
    run.observe(run.observed.with_reports(reports))
    return problems


def judge_proxies(facts: Facts, host: Host, proxies: Sequence[ProxyStatus], is_early: bool) -> ProxyVerdict:
    """Compares the host's proxies with how the run has found them. It stops at the first problem."""
    baseline = dict(facts.observed.reports[host.key].proxies)
    notes: list[str] = []

    def fail(text: str, kind: ProblemKind = ProblemKind.OTHER) -> ProxyVerdict:
        return ProxyVerdict(Problem(f"{host.name}: {text}.", kind, host.key), notes, baseline)

    for proxy in proxies:
        before = baseline.get(proxy.unit)
        if is_early and before and (before.state is not ProxyState.CONNECTED or before.describe_rejection()):
            # The proxy was already broken, and the run may still repair it. Count only later rejections against it.
            baseline[proxy.unit] = proxy
            continue
        rejection = proxy.describe_rejection(before)
        may_be_repaired = facts.progress.has_started and proxy.only_repeats_rejections(before)
        if rejection and not may_be_repaired:
            return fail(rejection, ProblemKind.REJECTED_UPDATE)

        fault = ignore_new_ports(proxy, before).describe_fault() if is_early else proxy.describe_fault()
        if not fault:
            notes += describe_old_rejection(host, proxy)
        elif proxy.state is not ProxyState.UNKNOWN:
            return fail(fault)
        elif UNKNOWN_HEALTH in facts.options.accept:
            notes.append(f"{host.name}: {fault}.")
        else:
            return fail(fault, ProblemKind.UNKNOWN_HEALTH)
    return ProxyVerdict(None, notes, baseline)


def describe_old_rejection(host: Host, proxy: ProxyStatus) -> Iterator[str]:
    """Yields a note if the proxy has ever rejected an update.

    Envoy doesn't show whether a newer one has replaced it.
    """
    rejection = proxy.describe_rejection()
    if rejection:
        yield f"{host.name}: earlier, {rejection}. It may still use older settings. Once the cause is gone, restart it."


def has_pending_objects(facts: Facts) -> bool:
    """Whether the run has yet to change entries or peerings, which can add a listener or repair a proxy."""
    return facts.options.command != "restart" and any(
        needs_write(facts, kind, datacenter) or may_delete_any(facts, datacenter, kind)
        for kind in (ConfigEntries(), Peerings())
        for datacenter in facts.observed.datacenters
    )


def ignore_new_ports(proxy: ProxyStatus, before: ProxyStatus | None) -> ProxyStatus:
    """Returns the status with only those missing ports that were open before."""
    lost = [port for port in proxy.missing_ports if before and port not in before.missing_ports]
    return replace(proxy, missing_ports=lost)


def verify_proxies(run: Run) -> None:
    """The final check.

    It asks all proxies, because an entry also affects hosts whose files stay. Raises DeployError.
    """
    hosts = select_with_proxies(run.bundle, run.facts.compared_hosts)
    failures = await_proxies(run, hosts, is_final=True)
    if failures:
        for host in failures:
            record = run.state.find_record(host)
            if record:
                # A retry with --changed must ask this host again.
                run.state.update_record(replace(record, has_open_tasks=True))
        run.save_state()
        advice = "Fix the cause, or revert your change, and deploy again."
        if any(failure.kind is ProblemKind.UNKNOWN_HEALTH for failure in failures.values()):
            advice += f" To go on without an answer, add {run.options.format_accept(UNKNOWN_HEALTH)}."
        raise DeployError(*failures.values(), advice)
    if FAILING_CHECKS not in run.options.accept:
        run.connections.wait_until(
            "the proxies' health checks to pass", lambda: read_failing_proxy_checks(run.connections, hosts)
        )


def read_failing_proxy_checks(connections: Connections, hosts: Sequence[Host]) -> list[str]:
    """Returns a sentence for each proxy whose TCP check is critical. Raises ApiError.

    A proxy that has just started gets no traffic until that check has run again.
    """
    failing = []
    for datacenter, datacenter_hosts in group_by_datacenter(hosts).items():
        managed_proxies = {
            (host.node, proxy)
            for host in datacenter_hosts
            for proxy in connections.facts.bundle.settings_of(host).proxies
        }
        request = call("GET", "health/state/critical", fields=("Node", "ServiceID", "Type"))
        for check in connections.apis[datacenter].read(request)[0] or []:
            if check["Type"] == "tcp" and (check["Node"], check["ServiceID"]) in managed_proxies:
                failing.append(f"{check['Node']} fails the health check of {check['ServiceID']}")
    return failing
