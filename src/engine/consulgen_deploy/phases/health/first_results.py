"""Waits for the first results of the health checks that a run is about to change.

Consul lists a check as critical until it has run, which happens at a random moment of its first interval. The health
gate tolerates checks that failed before a change, so it would take a broken change of such a check for harmless.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence, Set
from functools import partial

from ...consul.api import Api, call
from ...model.contract import Host, group_by_datacenter
from ...model.errors import TimedOut
from ...model.options import FAILING_CHECKS
from ...policy.facts import Facts
from ...policy.host_actions import list_changed_checks
from ...run.run import Run
from ..step import Step
from .checks import AGENT_CHECKS, CHECK_FIELDS, PASSIVE_TYPES, Check, count_check_seconds


def decide_first_results(facts: Facts) -> Iterator[Step]:
    if FAILING_CHECKS in facts.options.accept:
        return
    changing = [host for host in facts.compared_hosts if list_changed_checks(facts.observed, facts.state, host)]
    for datacenter, hosts in group_by_datacenter(changing).items():
        if facts.observed.is_available(datacenter):
            yield Step(partial(await_first_results, datacenter=datacenter, hosts=hosts))


def await_first_results(run: Run, datacenter: str, hosts: Sequence[Host]) -> None:
    """Waits at most until each of the old checks must have run. What is still critical then counts as failing.

    The catalog can lack the output of a failing check: an agent reports a new output without a new status only after
    `check_update_interval` (agent/local/state.go, UpdateCheck).
    """
    new_seconds = {
        (host.node.lower(), service): host.checks[service]["seconds"]
        for host in hosts
        for service in list_changed_checks(run.observed, run.state, host)
    }
    read_missing = partial(read_checks_without_result, run.connections.apis[datacenter], new_seconds.keys())

    def describe_missing() -> list[str]:
        return [f"{check['Node']} hasn't run the health check {check['CheckID']} yet" for check in read_missing()]

    with contextlib.suppress(TimedOut):
        missing = run.connections.retry(f"{datacenter} to answer", read_missing)
        if not missing:
            return
        # Old versions of Consul don't list the interval. The new check's is the best guess then.
        guesses = [new_seconds[identify_service(check)] for check in missing if not check.get("Interval")]
        seconds = max([count_check_seconds(missing), *guesses])
        run.connections.wait_until("the first results of health checks", describe_missing, seconds)


def read_checks_without_result(api: Api, services: Set[tuple[str, str]]) -> list[Check]:
    """Returns the checks of these services that an agent runs, and that are critical without an output.

    Raises ApiError.
    """
    [critical] = api.read(call("GET", "health/state/critical", fields=("Node", *CHECK_FIELDS)))
    return [
        check
        for check in critical or []
        if identify_service(check) in services
        and check["CheckID"] not in AGENT_CHECKS
        and check["Type"] not in PASSIVE_TYPES
        and not check["Output"]
    ]


def identify_service(check: Check) -> tuple[str, str]:
    """Returns the name of the check's node in lower case, and that of its service."""
    return check["Node"].lower(), check["ServiceName"]
