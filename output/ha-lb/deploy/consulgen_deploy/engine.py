"""Runs the phases of a command, and always ends with a result and without a lock."""

from __future__ import annotations

import contextlib

from .bundle import Bundle
from .deployment import Deployment, Environment
from .errors import DeployError
from .operator import Result
from .options import Options
from .phases import DEPLOY
from .phases.connect import unlock
from .phases.step import Phase
from .preview import confirm
from .summary import summarize


def run_command(bundle: Bundle, options: Options, environment: Environment) -> Result:
    try:
        run = Deployment(bundle, options, environment)
    except DeployError as error:
        result = Result(errors=[str(error)], summary=f"{bundle.contract.name}: failed. Nothing was changed.")
    else:
        result = deploy(run)
    environment.operator.finish(result)
    return result


def deploy(run: Deployment) -> Result:
    is_confirmed = is_complete = False
    try:
        run_phases(run, DEPLOY.inspect)
        is_confirmed = confirm(run, DEPLOY.change)
        if is_confirmed:
            run_phases(run, DEPLOY.change)
            is_complete = True
    except DeployError as error:
        run.result.errors.insert(0, str(error))
        if is_confirmed:
            # The state has all that safety needs before each change. This adds what the run has learned since.
            with contextlib.suppress(DeployError):
                run.options.timeout = 1
                run.save_state()
    finally:
        unlock(run)
    result = run.result
    result.summary = f"{run.contract.name}: {summarize(run, is_complete)}"
    result.changed_machines += [run.machine_names[key] for key in sorted(run.progress.changed)]
    for texts in (result.errors, result.notes, result.pending):
        texts[:] = [run.hide_secrets(text) for text in dict.fromkeys(texts)]
    return result


def run_phases(run: Deployment, phases: list[Phase]) -> None:
    operator = run.environment.operator
    for phase in phases:
        for step in phase(run):
            if operator.wants_to_stop():
                raise DeployError("The run was interrupted. Run the same command again to finish it.")
            if step.title:
                run.progress.has_started = True
                operator.start_step(step.title)
            step.run(run)
