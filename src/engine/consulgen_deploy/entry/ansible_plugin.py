"""Connects the playbook, site.yml, to the engine. Only the modules ansible_*.py import Ansible.

The first play has one task that runs the whole engine, and saves its result in a file. The second play reports that
result, so that Ansible's recap shows which hosts have changed or failed.
"""

import functools
import hashlib
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..hosts.ansible_names import match_machines
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.errors import DeployError
from ..model.options import SHELL_COMMANDS, parse_options
from ..run.environment import Environment
from ..run.operator import Launcher, Operator, Result
from .ansible_shell import AnsibleMachines, render_value
from .ansible_version import describe_untested_version
from .engine import run_command

Variables = dict[str, Any]


def list_hosts(variables: Variables, kind: str) -> list[str]:
    """Returns the Ansible names for `hosts:` of a play.

    `kind` is "machines" for the first play, which gets the bundle's machines, or "affected" for the second play, which
    gets the changed and failed ones.
    """
    # "syntax" is Ansible's --syntax-check, and "subset" is --limit. `consulgen_launcher` is set if the `consulgen`
    # command has started the playbook.
    if context.CLIARGS.get("syntax"):
        return []
    if kind == "affected" and variables.get("consulgen_launcher"):  # `consulgen` already has the result.
        return []
    if kind == "affected":
        path = find_result_path(variables)
        return json.loads(path.read_bytes())["hosts"] if path.exists() else []  # --tags can skip the first play.
    try:
        machines = match_machines(load_bundle(variables).contract, map(str, variables["groups"]["all"]))
    except DeployError as error:
        raise AnsibleError(str(error)) from None
    names = list(dict.fromkeys(machines.values()))
    if not names:  # Ansible would skip the play, and report success.
        raise AnsibleError(
            "The playbook deploys through SSH, and this inventory has no host for that. Run `consulgen apply`. To "
            "let the playbook install your hosts, remove `deploy.hosts: external` or `managed: false`, and run "
            "`consulgen prepare`."
        )
    # Ansible needs about 25 ms for each host of a play. Only --limit, earlier plays and the recap require all of them.
    if variables.get("consulgen_launcher") and not context.CLIARGS.get("subset"):
        return names[:1]
    return names


def run_task(action: Any, variables: Variables) -> dict[str, Any]:
    """Does what the task's argument `do` says: "run" the engine, "count" a changed host, or else print the result."""
    kind = action._task.args["do"]
    if kind == "run":
        return run_engine(action, variables)
    report = json.loads(find_result_path(variables).read_bytes())
    if kind == "count":
        return {"changed": variables["inventory_hostname"] in report["changed_machines"]}
    print_line(report["output"])
    return dict(report["task"])


def run_engine(action: Any, variables: Variables) -> dict[str, Any]:
    """Runs the engine, and saves its result.

    A failure is left to the second play, which first counts the changed hosts.
    """
    lines: list[str] = []

    def show(line: str) -> None:
        lines.append(line)
        print_line(line)

    def decrypt(path: Path, content: bytes) -> bytes:
        try:
            return bytes(action._loader._vault.decrypt(content))
        except AnsibleError as error:
            raise DeployError(f"Can't decrypt {path}: {error}") from None

    def get_variable(name: str) -> object:
        """Returns the variable with its templates filled in, except for shell commands, which stay as they are."""
        value = variables.get(name)
        return value if value is None or name in SHELL_COMMANDS else render_value(action._templar, value)

    selected = {str(name) for name in variables["ansible_play_hosts_all"]}
    active = [str(name) for name in variables["ansible_play_hosts"]]
    try:
        options = parse_options(get_variable)
        options = replace(options, is_check=bool(action._task.check_mode), shows_diff=bool(action._task.diff))
        operator = Launcher(options.launcher) if options.launcher else Operator(show)
        environment = Environment(
            machines=AnsibleMachines(action, variables, operator.waiting),
            operator=operator,
            clock=Clock(),
            decrypt=decrypt,
            inventory={str(name) for name in variables["groups"]["all"]},
            limit=selected if variables.get("ansible_limit") else None,
            groups={str(group): [str(name) for name in names] for group, names in variables["groups"].items()},
            dropped=selected - set(active),
            unsaved_secrets=operator.read_unsaved_secrets(),
            failure_note=describe_untested_version(),
        )
        result = run_command(load_bundle(variables), options, environment)
    except DeployError as error:
        if variables.get("consulgen_launcher"):  # `consulgen` shows Ansible's output if it gets no result.
            return {"failed": True, "msg": str(error)}
        result = Result(errors=error.problems, summary="Nothing was changed.")
    find_result_path(variables).write_text(json.dumps(create_report(result, active)), "utf-8")
    return {"changed": False, "lines": lines}


def create_report(result: Result, active: list[str]) -> dict[str, Any]:
    """Returns what the second play shows. `active` are the hosts that haven't failed in an earlier play.

    Ansible counts an error on the play's first host, so a host that has failed comes first.
    """
    failed = [name for name in result.failed_machines if name in active]
    changed = set(result.changed_machines)
    hosts = list(dict.fromkeys(failed[:1] + [name for name in active if name in changed])) or active[:1]
    task: dict[str, Any] = {name: getattr(result, name) for name in ("summary", "notes", "pending", "lines")}
    if not result.has_succeeded:
        task.update(failed=True, msg="\n".join(error.text for error in result.errors) or result.summary)
    output = "\n".join(result.format())
    return {"hosts": hosts, "changed_machines": result.changed_machines, "output": output, "task": task}


def print_line(text: str) -> None:
    """Prints the line, unless Ansible's callback prints JSON.

    A callback that prints JSON has the same text in the results of the tasks.
    """
    if "json" not in str(constants.DEFAULT_STDOUT_CALLBACK):
        Display().display(text)


def load_bundle(variables: Variables) -> Bundle:
    return read_bundle(str(variables.get("consulgen_bundle") or Path(variables["playbook_dir"]).parent))


@functools.cache
def read_bundle(directory: str) -> Bundle:
    """Reads the bundle once. Ansible forks a process for each task, which inherits what the first lookup has read."""
    return Bundle(Path(directory))


def find_result_path(variables: Variables) -> Path:
    """Returns the file in which the first play leaves its result.

    Ansible deletes this directory at the end. The file has no secrets.
    """
    name = hashlib.sha256(str(variables["playbook_dir"]).encode()).hexdigest()[:12]
    return Path(constants.DEFAULT_LOCAL_TMP, f"consulgen-{name}.json")
