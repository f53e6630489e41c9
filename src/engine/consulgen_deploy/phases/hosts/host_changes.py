"""Changes a group of hosts: it records what works, runs `install.sh apply`, and waits for the health gate.

A host that fails its gate is rolled back, and the run ends.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...hosts.installer import InstallOptions
from ...hosts.report import Action, Report
from ...model.contract import Host, group_by_datacenter
from ...model.errors import DeployError, Problem, Unreachable
from ...model.log import LOG
from ...model.ranges import join_ranges
from ...run.run import Run
from ..health.checks import list_tested_checks
from ..health.gate import HealthGate
from ..health.instances import await_instances
from ..health.proxies import await_proxies
from ..state.attempts import (
    record_attempts,
    record_installation,
    record_source,
    record_success,
    record_tokens_and_restarts,
    record_ungated_attempts,
)
from .installing import run_on_host
from .rollback import describe_snapshot, roll_back_and_advise


def change_hosts(run: Run, options: Mapping[Host, InstallOptions]) -> None:
    """Changes the hosts at the same time. If any fails, it rolls that one back, and raises DeployError."""
    # The health gate asks the catalog, so a datacenter without a leader has no gate.
    gated = [host for host in options if host.is_agent and run.observed.is_available(host.datacenter)]
    without_leader = [host for host in options if not run.observed.is_available(host.datacenter)]

    for datacenter, hosts in group_by_datacenter(gated).items():
        record_attempts(run, datacenter, hosts)
    unproven = record_ungated_attempts(run, without_leader)
    record_tokens_and_restarts(run, options)
    run.save_state()

    reports, errors = apply_files(run, options)
    failures = await_gates(run, {host: reports[host] for host in gated if host in reports})

    passed = [host for host in reports if host not in failures and host not in unproven]
    for host in passed:
        tested = list_tested_checks(run.observed, run.state, host, run.state.find_attempt(host))
        run.progress.proven_checks.setdefault(host.datacenter, set()).update(tested)
        record_success(run, host)
    for datacenter in group_by_datacenter(passed):
        record_source(run, datacenter)

    rollbacks = run.connections.for_each(
        list(failures), lambda host: roll_back_and_advise(run, host, failures[host]), counted_as="rolled back"
    )
    for host, outcome in rollbacks.items():
        errors.append(replace(failures[host], text=f"{failures[host].text} {outcome}"))
    if errors:
        raise DeployError(*errors)


def await_gates(run: Run, reports: Mapping[Host, Report]) -> dict[Host, Problem]:
    """Waits for the health gates of agents that have just changed.

    Returns why each one has failed after the timeout.
    """
    failures: dict[Host, Problem] = {}
    for datacenter, datacenter_hosts in group_by_datacenter(reports).items():
        failures.update(HealthGate(run, datacenter, {host: reports[host] for host in datacenter_hosts}).await_all())
        failures.update(
            await_instances(run.connections, datacenter, [host for host in datacenter_hosts if host not in failures])
        )
    return {**failures, **await_proxies(run, [host for host in reports if host not in failures])}


def apply_files(run: Run, options: Mapping[Host, InstallOptions]) -> tuple[dict[Host, Report], list[Problem]]:
    """Runs `install.sh apply` on the hosts. Returns the report of each success, and an error for each failure."""

    def apply(host: Host) -> Report:
        arguments = ["apply", "--keep-rollback", *options[host].to_arguments()]
        return run_on_host(run.connections, host, arguments, options[host].with_initial_token)

    reports = {}
    errors = []
    for host, outcome in run.connections.for_each(list(options), apply, counted_as="done").items():
        if isinstance(outcome, DeployError):
            errors.append(Problem(f"{outcome}{describe_snapshot(run.state, host)}", subject=host.key))
            attempt = run.state.find_attempt(host)
            if attempt and not isinstance(outcome, Unreachable):
                # install.sh rolls back by itself when it fails.
                run.state.set_attempt(host, replace(attempt, is_rolled_back=True))
        elif outcome.is_pending:
            text = f"{host.name} has changed during this run, and now needs a restart. Deploy again."
            errors.append(Problem(text, subject=host.key))
        else:
            reports[host] = outcome
            record_installation(run, host, options[host], outcome)
    show_changes(run, reports)
    return reports, errors


def show_changes(run: Run, reports: Mapping[Host, Report]) -> None:
    """Shows one line for all hosts with the same result. The log gets one for each host."""
    names: dict[str, list[str]] = {}
    for host, report in reports.items():
        if report.action is Action.NONE:
            continue
        result = report.summary + (f" (before: {'; '.join(report.problems)})" if report.problems else "")
        LOG.info("%s: %s", host.name, result)
        names.setdefault(result, []).append(host.name)
    for result, alike in names.items():
        run.operator.show(f"{join_ranges(alike)}: {result}")
