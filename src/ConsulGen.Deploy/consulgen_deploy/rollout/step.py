"""What a phase consists of."""

import abc
from collections.abc import Callable, Iterable, Iterator
from typing import Union

from ..run.deployment import Deployment


class Step(abc.ABC):
    """One thing that a run does. A run that is killed between any two steps is finished by the next run."""

    @property
    def title(self) -> str:
        """What the operator reads when it starts, and in a preview. Empty only if it reads, or keeps records."""
        return ""

    def describe_next(self, deployment: Deployment) -> str:
        """For a preview: the steps that later phases can only decide on once this one has run."""
        return ""

    @abc.abstractmethod
    def execute(self, deployment: Deployment) -> None:
        """Raises DeployError, which ends the run."""


# A phase is one step, or a function that decides on its steps and changes nothing itself. Each step runs before the
# next one is asked for, so a function sees what its earlier steps have found. A preview asks for all, and runs none.
Phase = Union[Step, Callable[[Deployment], Iterable[Step]]]


def list_titles(deployment: Deployment, phases: list[Phase]) -> list[str]:
    """What these phases would do."""
    titles = (
        title for step in list_steps(deployment, phases) for title in (step.title, step.describe_next(deployment))
    )
    return list(dict.fromkeys(title for title in titles if title))


def list_steps(deployment: Deployment, phases: list[Phase]) -> Iterator[Step]:
    for phase in phases:
        yield from [phase] if isinstance(phase, Step) else phase(deployment)
