"""Tells the user if a run has failed with an untested Ansible.

The engine uses Ansible's internals, which each version can change. This module uses none, so that it still loads then.
"""

import contextlib
from collections.abc import Iterator
from typing import Any

from ansible.errors import AnsibleError
from ansible.release import __version__

from ..model.constants import NEWEST_ANSIBLE


def describe_untested_version() -> str:
    """Returns how to install a tested Ansible, or an empty text if this one isn't newer than those."""
    installed = tuple(int(number) for number in __version__.split(".")[:2])
    if installed <= NEWEST_ANSIBLE:
        return ""
    major, minor = NEWEST_ANSIBLE
    return (
        f"You have ansible-core {__version__}, but ConsulGen was tested only up to {major}.{minor}. "
        f"To install a tested version, run: pipx install --force 'ansible-core<{major}.{minor + 1}'"
    )


@contextlib.contextmanager
def explaining_errors(variables: dict[str, Any]) -> Iterator[None]:
    """Adds that advice to an exception. A launcher adds it itself, whenever Ansible ends without a result."""
    try:
        yield
    except Exception as error:
        advice = describe_untested_version()
        if not advice or variables.get("consulgen_launcher"):
            raise
        raise AnsibleError(f"{error}\n{advice}") from error
