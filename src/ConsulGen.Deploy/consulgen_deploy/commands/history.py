"""The runs that have changed the cluster, for `status --history`. They are part of the deployment state."""

from __future__ import annotations

from dataclasses import asdict, replace

from ..model.clock import format_unix_time
from ..model.errors import DeployError, list_names
from ..model.state import RunRecord
from ..phases.survey import ask_agents, read_kv_state
from ..run.deployment import Deployment

RUNS_KEPT = 100
LONGEST_TEXT = 200  # characters


def record_start(deployment: Deployment, titles: list[str], deploys: bool) -> RunRecord | None:
    """Adds this run to the history, and returns it.

    Returns None if `titles` has no step. The steps save the state before their first change.
    """
    if not titles:
        return None
    options, holder = deployment.options, deployment.lock.holder
    now = format_unix_time(deployment.clock.read_unix_time())
    standing = {risk.name for risk in deployment.contract.accepted_risks if risk.covers(risk.name, [], now[:10])}
    run = RunRecord(
        id=deployment.lock.run_id,
        time=now,
        user=f"{holder['user']}@{holder['controller']}",
        command="apply" if options.command == "deploy" else options.command,
        commit=options.commit.removesuffix("-dirty") or None,
        is_clean=not options.commit.endswith("-dirty") if options.commit else None,
        change=shorten(deployment, deployment.environment.operator.change or list_names(titles, 3)),
        accepted=sorted(standing | set(options.accept)),
    )
    record_run(deployment, run, deploys)
    return run


def record_end(deployment: Deployment, run: RunRecord | None, deploys: bool) -> None:
    error = shorten(deployment, deployment.result.errors[0].text) if deployment.result.errors else ""
    if run:
        record_run(deployment, replace(run, result="failed" if error else "succeeded", error=error), deploys)


def shorten(deployment: Deployment, text: str) -> str:
    line = deployment.hide_secrets(text).partition("\n")[0]
    return line if len(line) <= LONGEST_TEXT else line[: LONGEST_TEXT - 3] + "..."


def record_run(deployment: Deployment, run: RunRecord, deploys: bool) -> None:
    """Adds or updates it, and saves nothing. Only a run that deploys may give a datacenter its first state."""
    for datacenter in deployment.datacenters:
        state = deployment.state[datacenter]
        if deploys or state.serial:
            state.history = [*(other for other in state.history if other.id != run.id), run][-RUNS_KEPT:]


def show_history(deployment: Deployment) -> None:
    runs: dict[str, RunRecord] = {}
    for datacenter in deployment.datacenters:
        read_state(deployment, datacenter)
        history = deployment.state[datacenter].history
        for run in history:
            # A later run has had the lock.
            is_killed = run.result == "unfinished" and run is not history[-1]
            if run.id not in runs or run.result != "unfinished" or is_killed:
                runs[run.id] = replace(run, result="killed") if is_killed else run
    newest = sorted(runs.values(), key=lambda run: run.time)[-RUNS_KEPT:]
    deployment.result.data = {"runs": [asdict(run) for run in newest]}
    deployment.result.lines += [line for run in newest for line in format_run(run)]
    deployment.result.summary = "these times are in UTC." if newest else "no run is recorded."


def read_state(deployment: Deployment, datacenter: str) -> None:
    """Makes sure that the run has the datacenter's state. Raises DeployError if nothing provides it."""
    servers = deployment.contract.servers_in(datacenter)
    missing = [host.name for host in servers if host.key not in deployment.inspections]
    if missing and 2 * len(missing) >= len(servers):
        deployment.result.add_error(f"The history may be incomplete, because {list_names(missing)} can't be reached.")
    if not servers and deployment.contract.is_primary(datacenter):
        if datacenter not in deployment.apis or not any(agent.leader for agent in ask_agents(deployment, datacenter)):
            raise DeployError(f"The history is in the KV store of {datacenter}, and no agent there reports a leader.")
        read_kv_state(deployment, datacenter)


def format_run(run: RunRecord) -> list[str]:
    commit = f"{run.commit[:10]}{'' if run.is_clean else ' with uncommitted changes'}" if run.commit else "no commit"
    result = "running or killed" if run.result == "unfinished" else run.result
    lines = [f"{run.time[:-1].replace('T', ' ')}  {run.command}  {result}  {run.user}  {commit}", f"  {run.change}"]
    if run.accepted:
        lines.append(f"  accepted: {', '.join(run.accepted)}")
    if run.error:
        lines.append(f"  error: {run.error}")
    return lines
