"""What a phase consists of."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import NamedTuple

from ..run.deployment import Deployment


class Step(NamedTuple):
    """One thing that a run does. A run that is killed between any two steps is finished by the next run."""

    execute: Callable[[], None]  # Its DeployError ends the run.
    title: str = ""  # The operator reads it when it starts, and in a preview. Empty only if it reads, or keeps records.
    afterwards: str = ""  # For a preview: the steps that later phases can only decide on once this one has run.


# A phase decides on its steps, and changes nothing itself. Each step runs before the next one is asked for, so a phase
# sees what its earlier steps have found. A preview asks for all, and runs none.
Phase = Callable[[Deployment], Iterable[Step]]


def as_phase(function: Callable[[Deployment], None]) -> Phase:
    """Returns a phase that always has this one step, without a title."""
    return lambda deployment: [Step(partial(function, deployment))]


def list_titles(deployment: Deployment, phases: list[Phase]) -> list[str]:
    """Returns what these phases would do."""
    steps = (step for phase in phases for step in phase(deployment))
    return list(dict.fromkeys(text for step in steps for text in (step.title, step.afterwards) if text))
