"""Connects tasks.py with Ansible. It works with ansible-core 2.14 to 2.20."""

import contextlib
import os
import shlex

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .bundle import load_bundle, match_machines
from .errors import DeployError, Unreachable
from .run import Run, parse_variables
from .tasks import Task, list_steps

# The first lookup imports this module, in the main process of ansible-playbook.
PLAYBOOK_PID = os.getpid()


def find_run(variables):
    return Run(load_bundle(str(variables["playbook_dir"])), constants.DEFAULT_LOCAL_TMP)


def look_up(variables, question, name=None):
    if context.CLIARGS.get("syntax"):
        return []
    run = find_run(variables)
    if question == "machines":
        try:
            machines = match_machines(run.bundle, map(str, variables["groups"]["all"]))
        except DeployError as error:
            raise AnsibleError(str(error)) from None
        return list(dict.fromkeys(machines.values()))
    if question == "batch_sizes":
        return run.has_started and run.load("batch sizes") or [1]
    if not run.has_started:  # --tags or --limit left out the first play.
        return []
    if question == "steps":
        return list_steps(run, name, variables["ansible_play_batch"])
    if question == "driver":  # Any host will do, because each step is delegated.
        has_steps = name == "verify" or (run.load("has work") and not run.is_stopped)
        return [run.load("driver")] if has_steps else []
    return [] if run.is_stopped else list(run.load(f"work {name}", {}))


class Connection:
    """Runs commands as Ansible would, with the team's user, sudo and bastion, but without Python on the host."""

    def __init__(self, action, variables):
        self._action = action
        self.name = str(action._task.delegate_to or variables["inventory_hostname"])
        own = variables.get("ansible_delegated_vars", {}).get(self.name) or variables
        python = str(action._templar.template(own.get("ansible_python_interpreter", "auto")))
        self.python = "python3" if python.startswith("auto") else python

    def run(self, command, data=None):
        """Returns the exit code, standard output and standard error. The module `raw` uses the same method."""
        with self._reporting_errors():
            result = self._action._low_level_execute_command(command, in_data=data)
            if data and "must have a tty" in result["stderr"] + result["stdout"]:
                # With sudo's requiretty, a command gets no input.
                with self._temporary_file() as path:
                    self._action._transfer_data(path, data)
                    result = self._action._low_level_execute_command(f"({command}) <{shlex.quote(path)}")
                    result["stderr"] += result["stdout"] if result["rc"] else ""
        return result["rc"], result["stdout"], result["stderr"]

    @contextlib.contextmanager
    def upload(self, source):
        with self._reporting_errors(), self._temporary_file() as path:
            self._action._transfer_file(source, path)
            yield path

    @contextlib.contextmanager
    def _temporary_file(self):
        directory = self._action._make_tmp_path()
        try:
            yield f"{directory}/consulgen"
        finally:
            self._action._remove_tmp_path(directory)

    @contextlib.contextmanager
    def _reporting_errors(self):
        try:
            yield
        except AnsibleError as error:
            raise Unreachable(f"{self.name}: {str(error).strip()}") from None


def run_task(action, variables):
    arguments, run = action._task.args, find_run(variables)
    kind = arguments["do"]

    def read_secret(path):
        """Decrypts in memory if Ansible Vault has encrypted the file."""
        content = path.read_bytes()
        try:
            is_encrypted = content.startswith(b"$ANSIBLE_VAULT")
            return (action._loader._vault.decrypt(content) if is_encrypted else content).decode("utf-8")
        except AnsibleError as error:
            raise DeployError(f"Can't decrypt {path}: {error}") from None

    task = Task(run, Connection(action, variables), read_secret, Display().display)
    if kind == "start":
        return start(task, action, variables)
    if kind == "summarize":
        lines, errors = task.summarize()
        Display().display("\n".join([f"Error: {error}" for error in errors] + lines))
        result = {"failed": True, "msg": " ".join(errors)} if errors else {}
        return {**result, "summary": lines[-1]}
    step = dict(arguments.get("step", {}))
    if run.is_stopped and kind != "decide" and step.get("name") != "unlock":
        return {"skipped": True, "msg": "An error has stopped the deployment."}
    try:
        if kind == "step":
            task.step(**step)
        elif kind == "work":
            task.work(arguments["stage"])
        else:
            {"compare": task.compare, "decide": task.decide}[kind]()
    except DeployError as error:
        run.stop(task.hide_secrets(str(error)))
    diff = {"diff": [{"prepared": task.hide_secrets("\n".join(task.diff))}]} if task.diff else {}
    return {"changed": task.is_changed, "lines": task.lines, **diff}


def start(task, action, variables):
    run, inventory = task.run, {str(name) for name in variables["groups"]["all"]}
    try:
        settings = parse_variables(lambda name, default: action._templar.template(variables.get(name, default)))
        settings.update(is_check=bool(action._task.check_mode), inventory=inventory)
        compared = {str(name) for name in variables["ansible_play_hosts_all"]}
        machines = match_machines(run.bundle, inventory)
        run.start(settings, machines, compared, bool(variables.get("ansible_limit")), PLAYBOOK_PID)
        run.save("driver", str(variables["inventory_hostname"]))
        task.prepare()
    except DeployError as error:
        return {"failed": True, "msg": task.hide_secrets(str(error))}
    return {"changed": False}
