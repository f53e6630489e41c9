"""Reads what policy/registrations.py needs besides the reports of the selected hosts.

Most runs remove no agent and take away no right, and then this sends no command to a host.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from ...hosts.report import Report
from ...model.contract import ACLS_OFF
from ...model.errors import DeployError, Unreachable
from ...model.state import HostRecord
from ...objects.permissions import NO_TOKEN, Permissions, read_permissions
from ...policy.observations import AccessStatus, OldAgent
from ...policy.registrations import (
    group_reports,
    list_leaving_agents,
    list_running_phases,
    list_unselected_agents_at_risk,
)
from ...policy.tokens import accepts_token
from ...run.connections import Connections, select_successes
from ...run.run import Run
from ..hosts.installing import is_in_use, read_report, run_on_old_host


def observe_registrations(run: Run) -> None:
    """Observes old and unselected agents, and the rights of the registrations' tokens. Raises DeployError."""
    connections = run.connections
    records = [record for record in list_leaving_agents(run.facts) if record.id not in run.observed.unreachable]
    agents = connections.in_parallel(partial(read_old_agent, connections), records)
    old_agents = {record.id: agent for record, agent in zip(records, agents) if agent}

    hosts = [host for host in list_unselected_agents_at_risk(run.facts) if host.key not in run.observed.unreachable]
    reports = connections.for_each(hosts, lambda host: read_report(connections, host, admitted=[]))
    run.observe(replace(run.observed, old_agents=old_agents, unselected_reports=select_successes(reports)))

    access = {}
    for datacenter, by_host in group_reports(run.facts).items():
        phases = list_running_phases(run.observed, datacenter)
        if phases:
            permissions = read_used_permissions(connections, datacenter, min(phases), by_host.values())
            access[datacenter] = AccessStatus(min(phases), permissions)
    run.observe(replace(run.observed, access=access))


def read_old_agent(connections: Connections, record: HostRecord) -> OldAgent | None:
    """Returns None if its machine is unreachable, or no longer has the agent. Raises DeployError for other errors."""
    try:
        found = run_on_old_host(connections, record, ["remove", "--dry-run"])
    except Unreachable:
        return None
    if found is None:
        return None
    machine_name, report = found
    return OldAgent(report, machine_stays=is_in_use(connections.facts, machine_name, record))


def read_used_permissions(
    connections: Connections, datacenter: str, phase: int, reports: Iterable[Report]
) -> Permissions:
    """Returns what is known about the tokens in these reports. After an error, that is nothing."""
    facts = connections.facts
    if phase == ACLS_OFF:  # Tokens can exist anyway: in the primary datacenter, or from an earlier time with ACLs.
        return Permissions(datacenter, tokens={NO_TOKEN: {}})
    if not accepts_token(facts.observed, datacenter):
        return Permissions(datacenter)
    used = set()
    for report in reports:
        used |= {report.default_token, report.new_default_token, *(one.token for one in report.registrations)}
    acl = facts.bundle.read_acl(facts.contract.cluster_of(datacenter))
    try:
        return read_permissions(connections.apis[datacenter], datacenter, used, acl, facts.secrets[datacenter])
    except DeployError:
        return Permissions(datacenter)
