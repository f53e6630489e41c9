"""Runs the phases of a command, and always ends with a result and without a lock."""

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
from ..phases.contacts import unlock
from ..phases.records import copy_state
from ..phases.step import Phase, as_phase, list_titles
from ..policy.approvals import require_approvals
from ..policy.downgrades import refuse_downgrade
from ..run.deployment import Deployment, Environment, apply_limit
from ..run.operator import Result
from ..workflows import Workflow, choose_workflow


def run_command(bundle: Bundle, options: Options, environment: Environment) -> Result:
    try:
        workflow = choose_workflow(bundle, options)
        options = replace(options, is_check=options.is_check or not workflow.change)
        environment = apply_limit(bundle, options, environment)
        result = run_with_log(Deployment(bundle, options, environment), workflow)
    except DeployError as error:
        result = Result(errors=error.problems, summary=f"{bundle.contract.name}: failed. Nothing was changed.")
    if result.errors and environment.failure_note:
        result.notes.append(environment.failure_note)
    environment.operator.finish(result)
    return result


def run_with_log(deployment: Deployment, workflow: Workflow) -> Result:
    options = deployment.options
    path = options.log or ("" if options.is_check else options.default_log)
    with open_log(path, deployment.hide_secrets) as is_open:
        LOG.info("%s of %s has started", options.command, deployment.contract.name)
        result = run_workflow(deployment, workflow)
        LOG.info("%s", result.summary)
    if is_open and result.errors:
        result.notes.append(f"The log of this run is in {path}.")
    elif is_open and not options.log:
        with contextlib.suppress(OSError):
            os.remove(path)
    elif options.log and not is_open:
        result.notes.append(f"The log can't be written to {path}.")
    return result


def run_workflow(deployment: Deployment, workflow: Workflow) -> Result:
    is_confirmed = is_complete = False
    run = None
    try:
        try:
            inspect_cluster(deployment, workflow)
            if workflow.confirm(deployment, workflow.change) and not deployment.options.is_check:
                if workflow.deploys:
                    require_approvals(deployment)  # the one gate of all commands, with or without a launcher
                is_confirmed = True
                run = record_start(deployment, list_titles(deployment, workflow.change), workflow.deploys)
                run_phases(deployment, workflow.change)
                is_complete = True
        except DeployError as error:
            deployment.result.errors[:0] = error.problems
        if is_confirmed and (workflow.deploys or deployment.has_saved_state):
            # The state has all that safety needs before each change. This adds what the run has learned since.
            record_end(deployment, run, workflow.deploys)
            with contextlib.suppress(DeployError):
                deployment.save_state(seconds=1)
        if is_complete and workflow.deploys:
            copy_state(deployment)
    except DeployError as error:
        deployment.result.errors += error.problems
    finally:
        unlock(deployment)
    return finish_result(deployment, workflow.deploys, is_complete)


def inspect_cluster(deployment: Deployment, workflow: Workflow) -> None:
    """Stops a downgrade as soon as the state shows it. Which phase reads that depends on where it is stored."""
    for inspect in workflow.inspect:
        run_phases(deployment, [as_phase(inspect)])
        if workflow.change:
            refuse_downgrade(deployment)


def run_phases(deployment: Deployment, phases: Iterable[Phase]) -> None:
    operator = deployment.environment.operator
    for step in (step for phase in phases for step in phase(deployment)):
        deployment.lock.require()
        if operator.wants_to_stop():
            raise DeployError("The run was interrupted. Run the same command again to finish it.")
        if step.title:
            deployment.progress.has_started = True
            LOG.info("step: %s", step.title)
            operator.start_step(step.title)
        step.execute()
