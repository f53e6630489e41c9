"""Records each run that changes the cluster in the deployment state, and lists these runs for `status --history`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, replace

from ..model.clock import format_unix_time
from ..model.errors import DeployError, list_names
from ..model.state import RunRecord
from ..phases.inspection.agents import observe_agents
from ..phases.state.kv_state import load_kv_state
from ..policy.facts import Facts
from ..run.run import Run

RUNS_KEPT = 100
LONGEST_TEXT = 200  # characters


def record_start(run: Run, titles: Sequence[str], deploys: bool) -> RunRecord | None:
    """Adds this run to the history, and returns its record. A run without steps gets none.

    It saves nothing, because the steps save the state before their first change.
    """
    if not titles:
        return None
    options = run.options
    now = format_unix_time(run.connections.clock.read_unix_time())
    today = now[:10]
    accepted_in_inventory = {risk.name for risk in run.contract.accepted_risks if risk.covers(risk.name, [], today)}
    record = RunRecord(
        id=run.run_id,
        time=now,
        user=f"{run.lock.holder['user']}@{run.lock.holder['controller']}",
        command="apply" if options.command == "deploy" else options.command,
        commit=options.commit.removesuffix("-dirty") or None,
        is_clean=not options.commit.endswith("-dirty") if options.commit else None,
        change=shorten(run.facts, run.operator.change or list_names(titles, 3)),
        accepted=sorted(accepted_in_inventory | set(options.accept)),
    )
    record_run(run, record, deploys)
    return record


def record_end(run: Run, record: RunRecord, deploys: bool) -> None:
    error = shorten(run.facts, run.result.errors[0].text) if run.result.errors else ""
    record_run(run, replace(record, result="failed" if error else "succeeded", error=error), deploys)


def shorten(facts: Facts, text: str) -> str:
    """Returns the start of the text's first line, without secrets."""
    line = facts.hide_secrets(text).partition("\n")[0]
    return line if len(line) <= LONGEST_TEXT else line[: LONGEST_TEXT - 3] + "..."


def record_run(run: Run, record: RunRecord, deploys: bool) -> None:
    """Adds or replaces the record in each selected datacenter. Only a run that deploys may create a first state."""
    for datacenter in run.selection.datacenters:
        state = run.state[datacenter]
        if deploys or state.serial:
            earlier = [other for other in state.history if other.id != record.id]
            state.history = [*earlier, record][-RUNS_KEPT:]


def show_history(run: Run) -> None:
    for datacenter in run.selection.datacenters:
        load_state(run, datacenter)
    records = merge_histories([run.state[datacenter].history for datacenter in run.selection.datacenters])
    run.result.data = {"runs": [asdict(record) for record in records]}
    run.result.lines += [line for record in records for line in format_run(record)]
    run.result.summary = "these times are in UTC." if records else "no run is recorded."


def merge_histories(histories: Sequence[Sequence[RunRecord]]) -> list[RunRecord]:
    """Returns the newest runs of all datacenters, oldest first. A datacenter that knows how a run has ended wins."""
    by_id: dict[str, RunRecord] = {}
    for history in histories:
        for record in history:
            if record.result != "unfinished":
                by_id[record.id] = record
            elif record.id not in by_id or by_id[record.id].result == "unfinished":
                has_later_run = record is not history[-1]  # That run has had the lock, so this one no longer runs.
                by_id[record.id] = replace(record, result="killed") if has_later_run else record
    return sorted(by_id.values(), key=lambda record: record.time)[-RUNS_KEPT:]


def load_state(run: Run, datacenter: str) -> None:
    """Makes sure that the run has the datacenter's state. Raises DeployError if nothing provides it."""
    servers = run.contract.servers_in(datacenter)
    missing = [host.name for host in servers if host.key not in run.observed.inspections]
    if missing and 2 * len(missing) >= len(servers):
        run.result.add_error(f"The history may be incomplete, because {list_names(missing)} can't be reached.")
    if not servers and run.contract.is_primary(datacenter):
        if not any(agent.leader for agent in observe_agents(run, datacenter)):
            raise DeployError(f"The history is in the KV store of {datacenter}, and no agent there reports a leader.")
        load_kv_state(run, datacenter)


def format_run(record: RunRecord) -> list[str]:
    commit = "no commit"
    if record.commit:
        commit = record.commit[:10] + ("" if record.is_clean else " with uncommitted changes")
    result = "running or killed" if record.result == "unfinished" else record.result
    time = record.time.removesuffix("Z").replace("T", " ")
    lines = [f"{time}  {record.command}  {result}  {record.user}  {commit}", f"  {record.change}"]
    if record.accepted:
        lines.append(f"  accepted: {', '.join(record.accepted)}")
    if record.error:
        lines.append(f"  error: {record.error}")
    return lines
