"""The command `status`. It changes nothing, and works without a leader.

It asks only the servers and the proxies, unless the team's own tools may have installed the bundle on other hosts.
"""

from __future__ import annotations

import datetime
from collections.abc import Sequence
from dataclasses import replace

from ...consul.keyring import read_keyring
from ...consul.members import call_members, parse_members
from ...model.contract import Host
from ...model.errors import ApiError, DeployError, count
from ...objects.acl import AclObjects
from ...objects.peerings import Peerings
from ...objects.records import compare_and_record
from ...phases.hosts.installing import read_report
from ...phases.inspection.agents import observe_agents
from ...phases.inspection.federation import observe_settled_federation
from ...phases.inspection.object_status import create_scope
from ...phases.servers.replicas import CATCH_UP_SECONDS, read_missing_data
from ...phases.state.kv_state import load_kv_state
from ...policy.tokens import describe_token_error
from ...run.connections import select_successes
from ...run.run import Run
from .catalog_status import read_lasting_mismatches, read_silent_peerings
from .formatting import create_status_json, format_status, list_status_notes
from .health import DatacenterHealth, LeaderAnswers
from .problems import find_status_problems, list_outdated_hosts
from .reading import (
    read_all_proxies,
    read_certificate_health,
    read_failing_checks,
    read_members,
    read_mesh_ca,
    read_pool_backup,
    read_pools,
    read_raft_health,
    read_server_backup,
    read_why_checks_are_hidden,
)


def show_status(run: Run) -> None:
    datacenters = [observe_health(run, name) for name in run.selection.datacenters]
    for cluster in run.contract.clusters:
        observe_settled_federation(run, cluster)
    for health in datacenters:
        if health.answers.has_state:
            observe_outdated_hosts(run, health.name)
    proxies = read_all_proxies(run.connections)

    problems = find_status_problems(run.facts, datacenters, proxies, datetime.datetime.now(datetime.timezone.utc))

    run.result.errors += problems
    run.result.notes += list_status_notes(run.facts, datacenters, proxies)
    run.result.data = create_status_json(run.facts, datacenters)
    run.result.lines += format_status(run.result.data)
    run.result.summary = f"{count(len(set(problems)), 'problem')}." if problems else "healthy."


def observe_outdated_hosts(run: Run, datacenter: str) -> None:
    """Compares the hosts to which no run has deployed the bundle, because another tool can have installed it.

    If runs have recorded the hosts, most teams use no other tool. So one host must first show that.
    """
    if datacenter in run.observed.lost_states:
        return
    selected = {host.key for host in run.selection.hosts}
    hosts = [host for host in list_outdated_hosts(run.facts, datacenter) if host.key in selected]
    if hosts and run.state[datacenter].hosts:
        first = min(hosts, key=lambda host: not host.is_server)
        compare_hosts(run, [first])
        report = run.observed.reports.get(first.key)
        hosts = [host for host in hosts if host is not first] if report and report.has_bundle else []
    if hosts:
        compare_hosts(run, hosts)


def compare_hosts(run: Run, hosts: Sequence[Host]) -> None:
    outcomes = run.connections.for_each(
        hosts, lambda host: read_report(run.connections, host, admitted=[]), counted_as="compared"
    )
    run.observe(run.observed.with_reports({host.key: one for host, one in select_successes(outcomes).items()}))


def observe_health(run: Run, datacenter: str) -> DatacenterHealth:
    """Observes the datacenter's agents, and returns its health. A request that fails becomes a part of the result."""
    agents = observe_agents(run, datacenter)
    members = None
    members_error = ""
    try:
        members = read_members(run.connections, datacenter, agents)
    except ApiError as error:
        members_error = str(error)

    answers = LeaderAnswers()
    if any(agent.leader for agent in agents):
        answers = observe_leader(run, datacenter, member_count=len(members or {}))
    if run.contract.server_pool:
        backup = read_pool_backup(run.connections, run.contract.server_pool, answers.has_state)
    else:
        backup = read_server_backup(run.connections, datacenter)
    certificates = read_certificate_health(run.connections, datacenter)
    return DatacenterHealth(datacenter, agents, members, members_error, answers, backup, certificates)


def observe_leader(run: Run, datacenter: str, member_count: int) -> LeaderAnswers:
    """Loads the deployment state from the KV store, and reads all that needs a leader, up to the first error."""
    api = run.connections.apis[datacenter]
    answers = LeaderAnswers()
    try:
        answers = replace(answers, raft=read_raft_health(run.connections, datacenter, member_count))
        if run.contract.is_primary(datacenter):
            load_kv_state(run, datacenter)
        answers = replace(answers, has_state=True)

        if run.contract.servers_in(datacenter):
            [wan_members] = api.read(call_members(wan=True))
            answers = replace(answers, wan_members=parse_members(wan_members))
        if gossip_key := run.facts.gossip_key_of(datacenter):
            keyring = read_keyring(api, asks_members=run.contract.is_external)
            answers = replace(answers, lacks_gossip_key=keyring.lacks(gossip_key))

        answers = replace(answers, pools=read_pools(run.connections, datacenter))
        answers = replace(answers, failing_checks=read_failing_checks(api))
        answers = replace(answers, hidden_checks=read_why_checks_are_hidden(run.connections, datacenter))
        if not api.login.is_given:  # The test needs the right to register a service, which a given token may lack.
            answers = replace(answers, mesh_ca=read_mesh_ca(api))

        if token_error := describe_token_error(run.facts, datacenter):
            return replace(answers, error=token_error)
        scope = create_scope(run, datacenter)
        answers = replace(answers, acl_changes=compare_and_record(scope, AclObjects()))
        answers = replace(
            answers, missing_data=read_missing_data(run.connections, datacenter, seconds=CATCH_UP_SECONDS)
        )
        mismatches = read_lasting_mismatches(run.connections, datacenter, member_count)
        answers = replace(answers, catalog_mismatches=mismatches)
        answers = replace(answers, silent_peerings=read_silent_peerings(run.connections, datacenter))
        return replace(answers, peering_changes=compare_and_record(scope, Peerings()))
    except DeployError as error:
        return replace(answers, error=str(error))
