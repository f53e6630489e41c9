"""Waits for the first results of the health checks that a run is about to change.

Consul lists a check as critical until it has run, which happens at a random moment of its first interval. The health
gate tolerates checks that failed before a change, so it would take a broken change of such a check for harmless.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from ...consul.api import Api, call
from ...model.contract import Host, group_by_datacenter
from ...model.errors import TimedOut
from ...model.options import FAILING_CHECKS
from ...policy.facts import Facts
from ...policy.host_actions import list_changed_checks
from ...run.run import Run
from ..step import Step
from .checks import AGENT_CHECKS, CHECK_FIELDS


def decide_first_results(facts: Facts) -> Iterator[Step]:
    if FAILING_CHECKS in facts.options.accept:
        return
    changing = [host for host in facts.compared_hosts if list_changed_checks(facts.observed, facts.state, host)]
    for datacenter, hosts in group_by_datacenter(changing).items():
        if facts.observed.is_available(datacenter):
            yield Step(partial(await_first_results, datacenter=datacenter, hosts=hosts))


def await_first_results(run: Run, datacenter: str, hosts: Sequence[Host]) -> None:
    """Waits at most as long as the health gate will for the new checks. What is still critical then counts as failing.

    The catalog can lack the output of a failing check: an agent reports a new output without a new status only after
    `check_update_interval` (agent/local/state.go, UpdateCheck).
    """
    changed = {host.node.lower(): list_changed_checks(run.observed, run.state, host) for host in hosts}
    seconds = max(host.checks[name]["seconds"] for host in hosts for name in changed[host.node.lower()])
    if not seconds:  # No agent runs the new checks, such as those with a TTL.
        return
    read = partial(read_missing_results, run.connections.apis[datacenter], changed)
    with contextlib.suppress(TimedOut):
        run.connections.wait_until("the first results of health checks", read, seconds)


def read_missing_results(api: Api, changed: Mapping[str, Sequence[str]]) -> list[str]:
    """Returns a sentence for each check that is critical without an output. Raises ApiError.

    changed: the names of the services whose checks count, by the name of their node in lower case.
    """
    [critical] = api.read(call("GET", "health/state/critical", fields=("Node", *CHECK_FIELDS)))
    return [
        f"{check['Node']} has no result of the health check {check['CheckID']} yet"
        for check in critical or []
        if check["ServiceName"] in changed.get(check["Node"].lower(), ())
        and check["CheckID"] not in AGENT_CHECKS
        and not check["Output"]
    ]
