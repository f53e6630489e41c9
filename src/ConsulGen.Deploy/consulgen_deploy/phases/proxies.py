"""Asks each Envoy whether it has its listeners, is connected to its agent, and accepts what it gets."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from functools import partial

from ..consul.api import call
from ..hosts.proxy_status import ProxyState, ProxyStatus
from ..model.contract import Host, group_by_datacenter
from ..model.errors import DeployError, Problem, ProblemKind, TimedOut, Unreachable
from ..model.options import FAILING_CHECKS, UNKNOWN_HEALTH
from ..objects.entries import ConfigEntries
from ..objects.peerings import Peerings
from ..policy.host_actions import joins_without_proxy_tokens
from ..policy.leftovers import may_delete_any
from ..run.deployment import Deployment
from .installing import run_without_files
from .objects import needs_write

UPDATE_SECONDS = 3  # for a change to get from the servers or the agent to Envoy


def select_with_proxies(deployment: Deployment, hosts: list[Host]) -> list[Host]:
    return [host for host in hosts if deployment.settings_of(host).proxies]


def ask_proxies(deployment: Deployment, host: Host) -> list[ProxyStatus]:
    """Raises DeployError, also if the host has an Envoy that Consul wouldn't start."""
    return list(run_without_files(deployment, host, ["proxies"]).proxies.values())


def await_proxies(deployment: Deployment, hosts: list[Host], is_final: bool = False) -> dict[Host, Problem]:
    """Waits until the hosts' proxies work. Returns why each host has failed. A rejected update needs no timeout."""
    waiting = select_with_proxies(deployment, hosts)
    failures: dict[Host, Problem] = {}
    if not waiting:
        return failures
    restarts_later = any(joins_without_proxy_tokens(deployment, host) for host in waiting)
    is_early = not is_final and (restarts_later or has_pending_objects(deployment))
    if deployment.progress.has_started:
        deployment.clock.sleep(UPDATE_SECONDS)

    def find_obstacles() -> list[str]:
        outcomes = deployment.for_each(waiting, lambda host: find_problem(deployment, host, is_early))
        for host, outcome in outcomes.items():
            failures.pop(host, None)
            if outcome:
                failures[host] = outcome if isinstance(outcome, Problem) else outcome.problems[0]
        waiting[:] = [host for host, problem in failures.items() if problem.kind is not ProblemKind.REJECTED_UPDATE]
        return [failures[host].text.rstrip(".") for host in waiting]

    with contextlib.suppress(TimedOut):
        deployment.wait_until("the proxies to work", find_obstacles)
    return failures


def has_pending_objects(deployment: Deployment) -> bool:
    """Whether the run has yet to change entries or peerings, which can add a listener or repair a proxy."""
    return deployment.options.command != "restart" and any(
        needs_write(deployment, kind, datacenter) or may_delete_any(deployment, datacenter, kind)
        for kind in (ConfigEntries(), Peerings())
        for datacenter in deployment.statuses
    )


def find_problem(deployment: Deployment, host: Host, is_early: bool) -> Problem | None:
    """Compares the host's proxies with how the run has found them. Raises DeployError.

    is_early: objects or a restart are pending, so only what has worked before must work. The end of the run asks for
    the rest.
    """
    baseline = deployment.reports[host.key].proxies
    for proxy in ask_proxies(deployment, host):
        before = baseline.get(proxy.unit)
        if is_early and before and (before.state is not ProxyState.CONNECTED or before.describe_rejection()):
            baseline[proxy.unit] = proxy
            continue
        rejection = proxy.describe_rejection(before)
        may_be_repaired = deployment.progress.has_started and proxy.only_repeats_rejections(before)
        if rejection and not may_be_repaired:
            return Problem(f"{host.name}: {rejection}.", ProblemKind.REJECTED_UPDATE, host.key)
        fault = (ignore_new_ports(proxy, before) if is_early else proxy).describe_fault()
        if not fault:
            note_old_rejection(deployment, host, proxy)
        elif proxy.state is not ProxyState.UNKNOWN:
            return Problem(f"{host.name}: {fault}.", subject=host.key)
        elif UNKNOWN_HEALTH in deployment.options.accept:
            deployment.result.notes.append(f"{host.name}: {fault}.")
        else:
            return Problem(f"{host.name}: {fault}.", ProblemKind.UNKNOWN_HEALTH, host.key)
    return None


def ignore_new_ports(proxy: ProxyStatus, before: ProxyStatus | None) -> ProxyStatus:
    """Returns the status with only those missing ports that were open before."""
    lost = [port for port in proxy.missing_ports if before and port not in before.missing_ports]
    return replace(proxy, missing_ports=lost)


def note_old_rejection(deployment: Deployment, host: Host, proxy: ProxyStatus) -> None:
    """Envoy's counters don't show whether it has accepted a newer update since."""
    rejection = proxy.describe_rejection()
    if rejection:
        deployment.result.notes.append(
            f"{host.name}: earlier, {rejection}. It may still use older settings. Once the cause is gone, restart it."
        )


def verify_proxies(deployment: Deployment) -> None:
    """Asks all proxies, because an entry also changes those of hosts whose files stay. Raises DeployError."""
    hosts = select_with_proxies(deployment, deployment.hosts)
    failures = await_proxies(deployment, hosts, is_final=True)
    if failures:
        for host in failures:
            record = deployment.state.find_record(host)
            if record:
                record.has_open_tasks = True  # A retry with --changed must ask it again.
        deployment.save_state()
        advice = "Fix the cause, or revert your change, and deploy again."
        if any(failure.kind is ProblemKind.UNKNOWN_HEALTH for failure in failures.values()):
            advice += f" To go on without an answer, add {deployment.options.spell_accept(UNKNOWN_HEALTH)}."
        raise DeployError(*failures.values(), advice)
    if FAILING_CHECKS not in deployment.options.accept:
        deployment.wait_until("the proxies' health checks to pass", lambda: list_failing_checks(deployment, hosts))


def list_failing_checks(deployment: Deployment, hosts: list[Host]) -> list[str]:
    """Callers avoid a proxy that has just started until its check has run again. Raises ApiError."""
    failing = []
    for datacenter, own in group_by_datacenter(hosts).items():
        ours = {(host.node, proxy) for host in own for proxy in deployment.settings_of(host).proxies}
        request = call("GET", "health/state/critical", fields=("Node", "ServiceID", "Type"))
        for check in deployment.apis[datacenter].read(request)[0] or []:
            if check["Type"] == "tcp" and (check["Node"], check["ServiceID"]) in ours:
                failing.append(f"{check['Node']} fails the health check of {check['ServiceID']}")
    return failing


def report_proxies(deployment: Deployment) -> None:
    """For `status`: each proxy that doesn't work, or that the run can't ask, is an error."""
    hosts = select_with_proxies(deployment, deployment.scope)
    for host, outcome in deployment.for_each(hosts, partial(ask_proxies, deployment)).items():
        if isinstance(outcome, Unreachable):
            text = f"The health of the proxies on {host.name} is unknown. {outcome}."
            if host.optional:
                deployment.result.notes.append(text)
            else:
                deployment.result.add_error(text, host.key)
        elif isinstance(outcome, DeployError):
            deployment.result.errors += outcome.problems
        else:
            for proxy in outcome:
                if fault := proxy.describe_fault():
                    deployment.result.add_error(f"{host.name}: {fault}.", host.key)
                else:
                    note_old_rejection(deployment, host, proxy)
