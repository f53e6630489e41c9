"""Runs commands as Ansible would, with the team's user, sudo and bastion, but without Python on the host.

The engine is one task, and decides for itself which machine it needs next. So this module creates a connection for
each machine in the way that Ansible's TaskExecutor does for a task.
"""

from __future__ import annotations

import contextlib
import contextvars
import os
import queue
import shlex
import subprocess
import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO, Any

import ansible.errors
from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.inventory.host import Host
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import become_loader, connection_loader

from ..hosts.channel import Channel
from ..hosts.logins import retry_dropped_login
from ..hosts.machines import STARTED, CommandResult, Item, Machine, Outcome, ShellMachine, ShowWait, describe_ssh_error
from ..model.clock import Clock
from ..model.errors import NoConnection, Unreachable

# Ansible's error if sudo has refused, and ssh then takes more than a second to exit, as on a busy machine.
SLOW_EXIT = "Timeout (1s) waiting for privilege escalation"
# With ansible-core 2.19 and later, a template that returns `omit` raises this. Earlier versions return a placeholder.
OMITTED_ERROR: Any = getattr(ansible.errors, "AnsibleValueOmittedError", ())
LOCAL_CONNECTIONS = ("local", "ansible.builtin.local", "ansible.legacy.local")


class AnsibleMachines:
    def __init__(self, action: Any, variables: dict[str, Any], show_wait: ShowWait) -> None:
        self._action = action
        self._show_wait = show_wait
        self._passwords = find_passwords(action, variables)
        self._machines: dict[str, Machine] = {}
        self._lock = threading.RLock()  # for Ansible's variables and plugin loaders

    def connect(self, name: str) -> Machine:
        with self._lock:
            if name not in self._machines:
                try:
                    self._machines[name] = ShellMachine(self._create_shell(name), self._show_wait)
                except AnsibleError as error:
                    raise Unreachable(f"{name}: {error}") from None
            return self._machines[name]

    def in_parallel(self, function: Callable[[Item], Outcome], items: Sequence[Item]) -> list[Outcome]:
        """Calls the function for each item, for as many at a time as Ansible's `forks` allow."""
        if len(items) < 2:
            return [function(item) for item in items]
        with ThreadPoolExecutor(context.CLIARGS.get("forks") or constants.DEFAULT_FORKS) as pool:
            futures = [pool.submit(contextvars.copy_context().run, function, item) for item in items]
            return [future.result() for future in futures]

    def _create_shell(self, name: str) -> AnsibleShell:
        """Creates a shell with the Ansible variables of this host.

        A name that isn't in the Ansible inventory is an address, with the variables of `all`.
        """
        original = self._action
        task = original._task.copy(exclude_parent=True)
        task._parent = original._task._parent
        task.delegate_to = None
        play = task._parent._play
        task.connection = play.connection  # With ansible-core 2.21 and later, the task has that of localhost.
        manager = task.get_variable_manager()
        host = manager._inventory.get_host(name) or Host(name)
        variables = manager.get_vars(play=play, host=host, task=task)
        templar = original._templar.copy_with_new_env(available_variables=variables)
        play_context = PlayContext(play, self._passwords)
        play_context = play_context.set_task_and_variable_override(task, variables, templar)
        play_context.post_validate(templar)
        play_context.remote_addr = play_context.remote_addr or host.address

        def create_action() -> Any:
            with self._lock:
                connection = create_connection(task, play_context, variables, templar)
                if connection.transport == "local":
                    require_local_choice(host, variables, templar)
            return type(original)(
                task, connection, play_context, original._loader, templar, original._shared_loader_obj
            )

        interpreter = constants.config.get_config_value("INTERPRETER_PYTHON", variables=variables)
        python = str(render_value(templar, interpreter) or "auto")
        return AnsibleShell(name, create_action, "" if python.startswith("auto") else python)


def render_value(templar: Any, value: Any) -> Any:
    """Returns the value of a variable with its templates filled in, or None if it is `omit`."""
    try:
        rendered = templar.template(value)
    except OMITTED_ERROR:
        return None
    return None if rendered == templar.available_variables.get("omit") else rendered


def require_local_choice(host: Any, variables: dict[str, Any], templar: Any) -> None:
    """Raises AnsibleError unless the user has chosen the local connection for this host.

    It doesn't ask the task or the play, which Ansible can rewrite. For a loopback address that isn't in the inventory,
    Ansible makes up an implicit host, whose variables are not the user's.
    """
    chosen = render_value(templar, variables.get("ansible_connection")) or context.CLIARGS.get("connection")
    if host.implicit or chosen not in LOCAL_CONNECTIONS:
        raise AnsibleError(
            "Ansible would run this host's commands on your own machine. Set `ansible_connection` for the host in "
            "your Ansible inventory: `ssh`, or `local` if it is this machine"
        )


def find_passwords(action: Any, variables: dict[str, Any]) -> dict[str, Any]:
    """Returns the passwords of -k and -K.

    The task runs on localhost, whose own passwords must not reach other machines.
    """
    local = variables.get("ansible_delegated_vars", {}).get("localhost", {})
    passwords = {}
    for key, attribute in (("conn_pass", "password"), ("become_pass", "become_pass")):
        if not any(name in local for name in constants.MAGIC_VARIABLE_MAPPING[attribute]):
            passwords[key] = getattr(action._play_context, attribute)
    return passwords


def create_connection(task: Any, play_context: Any, variables: dict[str, Any], templar: Any) -> Any:
    """Returns Ansible's connection plugin for one machine, with its shell and become plugins, and all their options."""

    def get_variable(name: str, default: Any) -> Any:
        value = render_value(templar, variables.get(name))
        return default if value is None else value

    def set_options(kind: str, plugin: Any) -> None:
        names = constants.config.get_plugin_vars(kind, plugin._load_name)
        values = {name: render_value(templar, variables[name]) for name in names if name in variables}
        options = {name: value for name, value in values.items() if value is not None}
        plugin.set_options(task_keys=task_keys, var_options=options)

    play_context.connection = get_variable("ansible_connection", task.connection)
    connection = connection_loader.get(
        play_context.connection,
        play_context,
        new_stdin=None,
        task_uuid=task._uuid,
        ansible_playbook_pid=str(os.getppid()),
    )
    if not connection:
        raise AnsibleError(f"Ansible has no connection plugin {play_context.connection}")
    task_keys = {**task.dump_attrs(), "timeout": play_context.timeout}
    del task_keys["retries"]  # A task's `retries` must not become the connection's option of the same name.
    for name in ("password", "become_pass"):
        if getattr(play_context, name):
            task_keys[name] = getattr(play_context, name)
    play_context.set_attributes_from_plugin(connection)
    set_options("connection", connection)
    if connection.transport == "ssh":
        # Without keepalives, a command waits forever if its machine is cut off. ssh uses the first value of an option,
        # so the team's own ServerAliveInterval wins.
        arguments = connection.get_option("ssh_common_args") or ""
        connection.set_option("ssh_common_args", f"{arguments} -oServerAliveInterval=15")
    set_options("shell", connection._shell)
    if boolean(get_variable("ansible_become", task.become)):
        method = get_variable("ansible_become_method", task.become_method)
        become = become_loader.get(method)
        if not become:
            raise AnsibleError(f"Ansible has no become method {method}")
        connection.set_become_plugin(become)
        play_context.set_become_plugin(become.name)
        set_options("become", become)
    return connection


class AnsibleShell:
    def __init__(self, name: str, create_action: Callable[[], Any], python: str) -> None:
        """Each action that `create_action` returns has a connection of its own."""
        self.name = name
        self.python = python
        self._create_action = create_action
        self._action = create_action()
        self._requires_tty = False
        self._lock = threading.RLock()  # A connection runs one command at a time.

    def run(self, command: str, data: bytes = b"") -> CommandResult:
        """Runs the command as root, with this standard input. Raises Unreachable."""
        command = f"echo {STARTED}; echo {STARTED} >&2; {command}"
        with self._connected():
            result = None if self._requires_tty else self._run_with_pipe(command, data)
            return result or self._run_with_terminal(command, data)

    def _run_with_pipe(self, command: str, data: bytes) -> CommandResult | None:
        """Returns None if the command didn't start. With sudo's requiretty, a command that gets input never does."""
        try:
            result = self._execute(command, data)
        except AnsibleError as error:
            if data and SLOW_EXIT in str(error):
                return None
            raise
        if data and STARTED not in result.output:
            return None
        return CommandResult(result.exit_code, remove_preamble(result.output), remove_preamble(result.error))

    def _run_with_terminal(self, command: str, data: bytes) -> CommandResult:
        """Passes the input in a temporary file, so that Ansible gives the command a terminal."""
        with self._temporary_file() as path:
            with_login(lambda: self._action._transfer_data(path, data))
            result = self._execute(f"({command}) <{shlex.quote(path)}", b"")
        if STARTED not in result.output:
            raise Unreachable(f"{self.name}: can't become root: {result.output.strip() or result.error.strip()}")
        # Remember this only after a success, because sudo also fails while a machine shuts down.
        self._requires_tty = True
        output = remove_preamble(result.output)
        error = "" if result.exit_code == 0 else output.rstrip()  # A terminal mixes both streams.
        return CommandResult(result.exit_code, output, error)

    def open_channel(self, command: str, line: bytes) -> Channel | None:
        """Starts a command whose input stays open. Returns None if the connection doesn't allow that."""
        try:
            return with_login(lambda: self._open_channel(command, line))
        except AnsibleError as error:
            raise NoConnection(self.name, describe_ssh_error(str(error))) from None

    def _open_channel(self, command: str, line: bytes) -> Channel | None:
        """Makes one attempt of `open_channel`. Raises AnsibleError.

        Ansible has no API for this. Its ssh plugin calls `_send_initial_data` once it has become root, which writes the
        input and closes it. So this function runs the command in a thread, with a replacement for that method. The
        replacement hands the open pipes over as a `Channel`, and blocks until that is closed.

        Other plugins lack the method, and with sudo's requiretty it is never called. The command ends with the task at
        the latest, because Ansible runs each task in a process of its own.
        """
        if self._requires_tty or not hasattr(self._action._connection, "_send_initial_data"):
            return None
        action = self._create_action()
        timeout = action._connection.get_option("timeout") + 2  # as long as Ansible waits for sudo
        outcomes: queue.SimpleQueue[Channel | Exception | None] = queue.SimpleQueue()
        errors: list[str] = []  # the errors of ssh that the channel has read, so that Ansible can't report them

        def keep_input_open(stdin: IO[bytes], data: bytes, process: subprocess.Popen[bytes]) -> None:
            channel = Channel(process, stdin, timeout)
            try:
                channel.exchange(data)
            except TimeoutError as error:
                outcomes.put(AnsibleError(str(error)))
                return
            except OSError:
                errors.append(channel.error)
                return
            del action._connection._send_initial_data  # Ansible may repeat a command whose connection breaks.
            # ansible-core 2.19 and later keep the SSH password in shared memory until the command ends. The task
            # doesn't wait for that, so delete the password now.
            with contextlib.suppress(AttributeError, FileNotFoundError):
                action._connection.shm.unlink()
            outcomes.put(channel)
            channel.closed.wait()

        def run() -> None:
            try:
                action._low_level_execute_command(command, in_data=line)
                outcomes.put(None)
            except Exception as error:
                outcomes.put(error)

        action._connection._send_initial_data = keep_input_open
        threading.Thread(target=contextvars.copy_context().run, args=(run,), daemon=True).start()
        outcome = outcomes.get()
        if not isinstance(outcome, Exception):
            return outcome
        if not isinstance(outcome, AnsibleError):
            raise outcome
        if SLOW_EXIT in str(outcome):
            return None
        raise AnsibleError(" ".join([str(outcome), *errors]))

    @contextlib.contextmanager
    def upload(self, source: Path) -> Iterator[str]:
        with self._connected(), self._temporary_file() as path:
            with_login(lambda: self._action._transfer_file(str(source), path))
            yield path

    @contextlib.contextmanager
    def forwarding(self, local: Path, remote: str) -> Iterator[None]:
        connection = self._action._connection
        if connection.transport != "ssh":
            raise Unreachable(
                f"A tunnel to {self.name} requires SSH. Set `ansible_connection: ssh` for it, or set `deploy.api`."
            )
        before = connection.get_option("ssh_extra_args") or ""
        # With -S none, the socket ends with this command. A shared connection would keep it.
        added = ["-S", "none", "-L", f"{local}:{remote}", "-oStreamLocalBindUnlink=yes"]
        connection.set_option("ssh_extra_args", f"{before} {shlex.join(added)}")
        try:
            yield
        finally:
            connection.set_option("ssh_extra_args", before)

    def _execute(self, command: str, data: bytes) -> CommandResult:
        """Runs the command as Ansible's module `raw` does."""
        result = with_login(lambda: self._action._low_level_execute_command(command, in_data=data or None))
        return CommandResult(result["rc"], result["stdout"], result["stderr"])

    @contextlib.contextmanager
    def _temporary_file(self) -> Iterator[str]:
        directory = with_login(self._action._make_tmp_path)
        try:
            yield f"{directory}/consulgen"
        finally:
            self._action._remove_tmp_path(directory)

    @contextlib.contextmanager
    def _connected(self) -> Iterator[None]:
        """Reserves the connection for this thread, and turns Ansible's errors into Unreachable."""
        with self._lock:
            try:
                yield
            except AnsibleError as error:
                raise NoConnection(self.name, describe_ssh_error(str(error))) from None


def with_login(function: Callable[[], Outcome]) -> Outcome:
    """Calls a function of Ansible that may have to log in first. Raises AnsibleError."""
    return retry_dropped_login(function, AnsibleError, Clock())


def remove_preamble(output: str) -> str:
    """Returns the command's own output, without what the login and sudo have printed before it."""
    return output.rpartition(STARTED)[2].lstrip()
