"""Phases decide, and steps act.

A phase is a function that reads the facts, and yields steps. The engine executes each step before it asks the phase for
the next one, so a phase sees what its earlier steps have found. A preview collects all steps, and executes none.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from ..policy.facts import Facts
from ..run.run import Run


class Step(NamedTuple):
    """One thing that a run does. If a run is killed between any two steps, the next run can finish its work."""

    # It may change hosts, Consul, the deployment state, and the run's progress. Its DeployError ends the run.
    execute: Callable[[Run], None]
    # The operator sees the title in the preview, and when the step starts. Only a step that merely reads, or updates
    # the deployment state, has no title.
    title: str = ""
    # A line for the preview about follow-up steps, which later phases can only decide on once this step has run.
    afterwards: str = ""


Phase = Callable[[Facts], Iterable[Step]]


def as_phase(function: Callable[[Run], None]) -> Phase:
    """Returns a phase that always has this function as its only step, without a title."""
    return lambda facts: [Step(function)]


def list_titles(facts: Facts, phases: Sequence[Phase]) -> list[str]:
    """Returns the lines that describe these phases in a preview, without duplicates. It executes no step."""
    steps = (step for phase in phases for step in phase(facts))
    return list(dict.fromkeys(text for step in steps for text in (step.title, step.afterwards) if text))
