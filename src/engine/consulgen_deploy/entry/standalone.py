"""The command line of deploy/run.py, which runs the engine without Ansible, through `deploy.api` alone."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

from ..hosts.machines import Item, Machine, Outcome
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.errors import DeployError, Unreachable
from ..model.options import parse_flag, parse_options
from ..run.environment import Environment
from ..run.operator import Launcher, Operator
from .engine import run_command
from .vault_command import VaultCommand


class NoMachines:
    def connect(self, name: str) -> Machine:
        raise Unreachable(f"{name} can't be reached without Ansible")

    def in_parallel(self, function: Callable[[Item], Outcome], items: Sequence[Item]) -> list[Outcome]:
        return [function(item) for item in items]


def main(default_bundle: Path, arguments: list[str], usage: str) -> int | str:
    """Returns the exit code, or an error message."""
    if len(arguments) != 1 or arguments[0].startswith("-"):
        print(usage, file=sys.stderr)
        return 2
    try:
        variables = dict(json.loads(Path(arguments[0]).read_bytes()))
        is_check = parse_flag("consulgen_check", variables.get("consulgen_check", False))
        options = replace(parse_options(variables.get), is_check=is_check)
        bundle = Bundle(Path(variables.get("consulgen_bundle", default_bundle)))
        operator = Launcher(options.launcher) if options.launcher else Operator(print)
    except (DeployError, OSError, TypeError, ValueError) as error:
        return f"run.py: {error}"
    decrypt = operator.decrypt if isinstance(operator, Launcher) else VaultCommand().decrypt
    environment = Environment(
        NoMachines(), operator, Clock(), decrypt, set(), unsaved_secrets=operator.read_unsaved_secrets()
    )
    result = run_command(bundle, options, environment)
    print("\n".join(result.format()))
    return 0 if result.has_succeeded else 1
