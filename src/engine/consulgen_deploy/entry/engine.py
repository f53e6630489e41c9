"""Executes the workflow of a command. Whatever happens, a run ends with a result, and releases its lock."""

import contextlib
import os
from collections.abc import Iterable
from dataclasses import replace

from ..commands.history import record_end, record_start
from ..model.bundle import Bundle
from ..model.errors import DeployError
from ..model.log import LOG, open_log
from ..model.options import Options
from ..output.summary import finish_result
from ..phases.inspection.connect import release_locks
from ..phases.state.kv_state import copy_state
from ..phases.step import Phase, Step, list_titles
from ..policy.approvals import require_approvals
from ..policy.downgrades import refuse_downgrade
from ..run.environment import Environment, apply_limit
from ..run.operator import Result
from ..run.run import Run
from ..workflows import Workflow, choose_workflow


def run_command(bundle: Bundle, options: Options, environment: Environment) -> Result:
    """Runs the command, and also sends its result to the operator. A DeployError becomes a part of the result."""
    try:
        workflow = choose_workflow(bundle, options)
        # A workflow without phases that change something always runs in check mode.
        options = replace(options, is_check=options.is_check or not workflow.change)
        environment = apply_limit(bundle, options, environment)
        result = run_with_log(Run(bundle, options, environment), workflow)
    except DeployError as error:
        result = Result(errors=error.problems, summary=f"{bundle.contract.name}: failed. Nothing was changed.")
    if result.errors and environment.failure_note:
        result.notes.append(environment.failure_note)
    environment.operator.finish(result)
    return result


def run_with_log(run: Run, workflow: Workflow) -> Result:
    """Runs the workflow, and logs its requests. The default log is deleted again if the run succeeds."""
    options = run.options
    # In check mode, there is a log only if the operator has asked for one.
    path = options.log or ("" if options.is_check else options.default_log)
    with open_log(path, run.facts.hide_secrets) as is_open:
        LOG.info("%s of %s has started", options.command, run.contract.name)
        result = run_workflow(run, workflow)
        LOG.info("%s", result.summary)
    if is_open and result.errors:
        result.notes.append(f"The log of this run is in {path}.")
    elif is_open and not options.log:
        with contextlib.suppress(OSError):
            os.remove(path)
    elif options.log and not is_open:
        result.notes.append(f"The log can't be written to {path}.")
    return result


def run_workflow(run: Run, workflow: Workflow) -> Result:
    """Inspects the cluster, and changes it once confirmed, except in check mode. Always releases the locks."""
    is_complete = False
    try:
        inspect_cluster(run, workflow)
        if workflow.confirm(run, workflow.change) and not run.options.is_check:
            if workflow.deploys:
                require_approvals(run.facts)
            is_complete = change_cluster(run, workflow)
    except DeployError as error:
        run.result.errors = error.problems + run.result.errors  # What has stopped the run comes first.
    finally:
        release_locks(run)
    return finish_result(run, workflow.deploys, is_complete)


def change_cluster(run: Run, workflow: Workflow) -> bool:
    """Executes the phases that change something, and records the run. Returns whether all of their steps succeeded."""
    record = None
    is_complete = False
    try:
        record = record_start(run, list_titles(run.facts, workflow.change), workflow.deploys)
        run_phases(run, workflow.change)
        is_complete = True
    except DeployError as error:
        run.result.errors = error.problems + run.result.errors

    if workflow.deploys or run.has_saved_state:
        if record:
            record_end(run, record, workflow.deploys)
        # Each step has saved what safety requires before its change. So it is no error if this last save fails.
        with contextlib.suppress(DeployError):
            run.save_state(seconds=1)
    if is_complete and workflow.deploys:
        try:
            copy_state(run)
        except DeployError as error:
            run.result.errors += error.problems
    return is_complete


def inspect_cluster(run: Run, workflow: Workflow) -> None:
    for inspect in workflow.inspect:
        execute_step(run, Step(inspect))
        # Check this after each step. Which step reads the deployment state depends on where that is stored.
        if workflow.change:
            refuse_downgrade(run.facts)


def run_phases(run: Run, phases: Iterable[Phase]) -> None:
    for phase in phases:
        for step in phase(run.facts):
            execute_step(run, step)


def execute_step(run: Run, step: Step) -> None:
    """Raises DeployError if the step fails, the lock is lost, or the operator has interrupted the run."""
    run.lock.require()
    if run.operator.wants_to_stop():
        raise DeployError("The run was interrupted. Run the same command again to finish it.")
    if step.title:
        run.progress.has_started = True
        LOG.info("step: %s", step.title)
        run.operator.start_step(step.title)
    step.execute(run)
