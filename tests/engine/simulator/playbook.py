"""Stands in for ansible-playbook in LauncherTests.cs: it runs the real engine on the simulator's hosts.

The hosts live in a file of the current directory. With `--hosts CODE`, it runs Python code on them instead, such as
`story.fail("off", "web1")`.
"""

from __future__ import annotations

import argparse
import json
import os
import pickle
import signal
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.options import parse_options
from consulgen_deploy.run.operator import Launcher

from .history import TIMEOUT, Story

HOSTS = Path("hosts.pickle")


class SignalingLauncher(Launcher):
    """Like a terminal, it sends the signal in the variable SIGNAL to consulgen and to the engine."""

    def start_step(self, title: str) -> None:
        super().start_step(title)
        name = os.environ.pop("SIGNAL", "")
        if name:
            for process in (os.getppid(), os.getpid()):
                os.kill(process, signal.Signals[name])
            while not self.wants_to_stop():
                os.sched_yield()

    def confirm(self, preview: Any) -> Any:
        """Notes the files of the launcher's temporary directory."""
        names = [name for _, _, files in os.walk(os.environ["TMPDIR"]) for name in files]
        Path("temporary-files").write_text("\n".join(names))
        return super().confirm(preview)


def read_variables(arguments: list[str]) -> dict[str, Any]:
    variables: dict[str, Any] = {"consulgen_timeout": TIMEOUT}
    for argument in arguments:
        name, _, value = argument.partition("=")
        variables.update(json.loads(Path(name[1:]).read_text()) if name.startswith("@") else {name: value})
    return variables


def run_playbook(story: Story, arguments: argparse.Namespace) -> int:
    variables = read_variables(arguments.e)
    options = replace(parse_options(variables.get), is_check=arguments.check, shows_diff=arguments.diff)
    bundle = Bundle(Path(variables.get("consulgen_bundle") or Path(arguments.playbook).parents[1]))
    limit = set(arguments.limit.split(",")) if arguments.limit else None
    operator = SignalingLauncher(options.launcher) if options.launcher else None
    outcomes = story.world.run(bundle, options, limit, operator=operator)
    print(outcomes.text)
    return 0 if outcomes.is_green else 2


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("playbook", nargs="?")
    parser.add_argument("-i")
    parser.add_argument("-e", action="append", default=[])
    parser.add_argument("--limit")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--diff", action="store_true")
    parser.add_argument("--hosts", metavar="CODE")
    arguments = parser.parse_args()
    story = pickle.loads(HOSTS.read_bytes()) if HOSTS.exists() else Story(Path())
    exit_code = 0
    if arguments.hosts:
        exec(arguments.hosts, {"story": story})
    else:
        exit_code = run_playbook(story, arguments)
    HOSTS.write_bytes(pickle.dumps(story))
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
