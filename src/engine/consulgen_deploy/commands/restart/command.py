"""The command `restart`, which restarts agents or reboots machines without installing anything.

It has the same order and the same health gates as a deployment that restarts all hosts. The deployment state records
each host before its maintenance starts, and again when that has ended. So the same command can finish an interrupted
run.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...model.contract import Contract, Host, name_hosts
from ...model.errors import DeployError, count
from ...output.preview import ask_operator
from ...phases.health.instances import read_single_instance_warnings
from ...phases.inspection.apps import read_app_leaders
from ...phases.inspection.host_reports import report_unreachable
from ...phases.inspection.sessions import read_session_warnings
from ...phases.servers.snapshots import decide_snapshot
from ...phases.step import Phase, Step, list_titles
from ...policy.apps import describe_handovers
from ...policy.facts import Facts
from ...policy.host_actions import describe_interrupted, list_interrupted
from ...policy.selection import Selection
from ...run.connections import select_successes
from ...run.run import Run
from .drain import read_drain_notes
from .order import group_servers, has_outage, list_one_host_per_machine, list_restart_groups
from .resume import forget_finished_restarts, list_already_restarted
from .steps import restart_hosts


def narrow_selection(run: Run) -> None:
    """Narrows the run's selection to the hosts that need a restart. Raises DeployError."""
    candidates = list_restart_candidates(run.facts)
    done = list_already_restarted(run.facts, candidates, run.connections.clock.read_unix_time())
    remaining = [host for host in candidates if host not in done]
    if run.options.reboot:  # A reboot affects all hosts of a machine, also those that are done.
        machines = {host.machine for host in remaining}
        remaining = [host for host in candidates if host.machine in machines]
    if len(remaining) < len(candidates):
        run.result.notes.append(f"An interrupted run has already restarted {name_hosts(done)}.")

    # A host that an earlier run has left in maintenance stays selected, whatever --only-if says now.
    machines = run_only_if(run, remaining) | {host.machine for host in list_interrupted(run.facts)}
    run.selection = replace(run.selection, hosts=[host for host in remaining if host.machine in machines])


def list_restart_candidates(facts: Facts) -> list[Host]:
    """Returns the selected agents, and for a reboot also the load balancers. Raises DeployError if there are none."""
    hosts = [host for host in facts.selection.hosts if host.is_agent or facts.options.reboot]
    omitted = facts.selection.omitted_datacenters
    omitted_machines = {host.machine for host in facts.contract.all_hosts if host.datacenter in omitted}
    shared = [host for host in hosts if host.machine in omitted_machines]
    if shared and facts.options.reboot:
        raise DeployError(f"A reboot of {name_hosts(shared)} would also stop an agent of another datacenter.")
    if not hosts:
        raise DeployError(
            *describe_skipped_pools(facts.contract, facts.selection), "No agent is selected that ConsulGen can restart."
        )
    return hosts


def run_only_if(run: Run, hosts: Sequence[Host]) -> set[str]:
    """Returns the machines on which the command of --only-if succeeds, or all without that option.

    Raises DeployError.
    """
    condition = run.options.only_if
    machines = set()
    if not condition:
        return {host.machine for host in hosts}
    outcomes = run.connections.for_each(
        list_one_host_per_machine(hosts),
        lambda host: run.connections.machine_of(host).run_command(condition),
        counted_as="asked",
    )
    report_unreachable(run, {host: error for host, error in outcomes.items() if isinstance(error, DeployError)})
    for host, outcome in select_successes(outcomes).items():
        if outcome.exit_code not in (0, 1):
            failure = outcome.describe_failure()
            raise DeployError(f"{host.name} can't run the condition, which must exit with 0 or 1: {failure}")
        if outcome.exit_code == 0:
            machines.add(host.machine)
    return machines


def describe_skipped_pools(contract: Contract, selection: Selection) -> list[str]:
    return [
        f"The pool {pool.key} can't be restarted. Replace its machines{', one at a time' if pool.size else ''}."
        for pool in contract.pools
        if not selection.is_limited
    ]


def observe_app_leaders(run: Run) -> None:
    """Observes which of the hosts lead an application such as Vault. Raises TimedOut."""
    leaders = run.connections.retry(
        "the locks of applications", lambda: read_app_leaders(run.connections, run.facts.compared_hosts)
    )
    run.observe(replace(run.observed, app_leaders=leaders))


def confirm_restart(run: Run, phases: Sequence[Phase]) -> bool:
    """Shows the order and the side effects of the restarts. Returns whether the run may go on."""
    titles = list_titles(run.facts, phases)
    lines = [
        "Order",
        *(f"  {number}. {title}" for number, title in enumerate(titles, start=1)),
        *describe_handovers(run.options, run.observed.app_leaders),
        *read_session_warnings(run.connections, run.facts.compared_hosts),
        *read_single_instance_warnings(run.connections, run.facts.compared_hosts),
        *read_drain_notes(run.connections, run.facts.compared_hosts),
    ]
    run.result.pending += describe_skipped_pools(run.contract, run.selection)
    return not titles or ask_operator(run, {"text": "\n".join(lines), "is_check": run.options.is_check})


def decide_restarts(facts: Facts) -> Iterator[Step]:
    for datacenter in dict.fromkeys(host.datacenter for host in facts.compared_hosts if host.is_server):
        # An interrupted run has already taken the snapshot, and its server may be down now.
        if not set(list_interrupted(facts)) & set(facts.contract.servers_in(datacenter)):
            yield decide_snapshot(datacenter, f"{datacenter}-before-restart")
    yield Step(observe_app_leaders)  # An application can have changed its leader since the preview.
    for hosts in list_restart_groups(facts):
        outage = any(has_outage(facts.contract, servers) for servers in group_servers(facts, hosts).values())
        title = f"{'Reboot' if facts.options.reboot else 'Restart'} {name_hosts(hosts)}"
        yield Step(partial(restart_hosts, hosts=hosts), f"{title}, with an outage" if outage else title)
    yield Step(finish_restart)


def finish_restart(run: Run) -> None:
    # After an error, such as an unreachable host, the progress stays, so that the next run does only the rest.
    if not run.result.errors:
        forget_finished_restarts(run)
    run.save_state()
    run.result.pending += describe_interrupted(run.facts)
    verb = "rebooted" if run.options.reboot else "restarted"
    run.result.summary = f"{count(len(run.progress.changed), 'host')} {verb}."
