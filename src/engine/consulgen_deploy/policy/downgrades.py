"""Keeps an older ConsulGen from undoing what a newer one has deployed."""

import re

from ..model.errors import DeployError
from .facts import Facts


def parse_release(version: str) -> list[int]:
    """Returns the three numbers of a version such as 0.10.1 or 0.2.0-rc.1."""
    return [int(number) for number in re.findall(r"\d+", version)[:3]]


def list_other_versions(facts: Facts) -> list[str]:
    """Returns the versions of ConsulGen that last changed the run's datacenters, without its own. Oldest first."""
    versions = {state.written_by for name, state in facts.state.datacenters.items() if facts.covers(name)}
    return sorted(versions - {"", facts.bundle.version}, key=parse_release)


def refuse_downgrade(facts: Facts) -> None:
    """Raises DeployError if a newer ConsulGen has changed the cluster, unless the operator allows that."""
    own = facts.bundle.version
    newer = [version for version in list_other_versions(facts) if parse_release(version) > parse_release(own)]
    if newer and not facts.options.allow_downgrade:
        raise DeployError(
            f"ConsulGen {newer[-1]} has deployed this cluster, and this is {own}. Update ConsulGen. To go back to "
            f"this version on purpose, add {facts.options.format_option('allow_downgrade')}."
        )
