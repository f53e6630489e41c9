"""One run of the playbook. Each task is a process of its own, so they share their state through a directory.

Ansible deletes that directory at the end. It has no secrets, and the next run doesn't need it.
"""

import datetime
import functools
import getpass
import hashlib
import json
import os
import pickle
import re
import shutil
import socket
import uuid
from pathlib import Path

from .errors import DeployError


def parse_flag(name, value):
    text = str(value).lower()
    if text not in ("true", "yes", "1", "false", "no", "0"):
        raise DeployError(f"{name} must be true or false, not {value}.")
    return text in ("true", "yes", "1")


def parse_names(_, value):
    names = value if isinstance(value, (list, tuple)) else re.split(r"[,\s]+", str(value))
    return {"true" if str(name) == "True" else str(name) for name in names if name}


def parse_seconds(name, value):
    if not re.fullmatch(r"[1-9]\d*", str(value)):
        raise DeployError(f"{name} must be a number of seconds, not {value}.")
    return int(value)


def parse_path(_, value):
    return os.path.abspath(os.path.expanduser(str(value))) if value else ""


# The variables of the playbook, after `consulgen_`: how to read each, and its default.
VARIABLES = {
    "secrets": (parse_path, ""),
    "new_cluster": (parse_flag, False),
    "prune": (parse_names, ""),
    "accept": (parse_names, ""),
    "fail_on_drift": (parse_flag, False),
    "take_lock": (parse_flag, False),
    "timeout": (parse_seconds, 120),
    "binaries": (parse_path, ""),
    "mirror": (lambda _, value: str(value), "https://releases.hashicorp.com/consul"),
}


def parse_variables(get):
    """get: returns the value of a variable, or the default."""
    return {
        name: parse(f"consulgen_{name}", get(f"consulgen_{name}", default))
        for name, (parse, default) in VARIABLES.items()
    }


def identify_controller():
    """Equal for processes that can see each other by their process ID."""
    try:
        return Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip() + os.readlink("/proc/self/ns/pid")
    except OSError:
        return f"{socket.gethostname()} {uuid.getnode()}"


def create_lock_holder(pid):
    try:
        user = getpass.getuser()
    except (KeyError, OSError):  # Containers can run with a user that has no name.
        user = f"user {os.getuid()}"
    since = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%d %H:%M UTC")
    holder = {"run": str(uuid.uuid4()), "user": user, "controller": socket.gethostname(), "since": since}
    return {**holder, "processes": identify_controller(), "pid": pid}


def has_ended(holder):
    """True if the holder of a lock ran on this machine, and is gone."""
    if holder["processes"] != identify_controller():
        return False
    try:
        os.kill(holder["pid"], 0)
    except OSError as error:
        return isinstance(error, ProcessLookupError)
    return False


class Run:
    def __init__(self, bundle, temporary_directory):
        self.bundle = bundle
        name = hashlib.sha256(os.fsencode(bundle.root)).hexdigest()[:12]
        self.directory = Path(temporary_directory, f"consulgen-{name}")

    def start(self, settings, machines, compared_machines, is_limited, pid):
        """machines: the Ansible name of each host, by its key."""
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(mode=0o700)
        scope = {key for key, machine in machines.items() if machine in compared_machines or not is_limited}
        extra = {"scope": scope, "is_limited": len(scope) < len(machines), "holder": create_lock_holder(pid)}
        today = datetime.datetime.now(datetime.timezone.utc).date().isoformat()
        accepted = {risk["name"] for risk in self.bundle.accepted_risks if risk.get("until", today) >= today}
        extra["accept"] = settings["accept"] | accepted
        self.save("settings", {**settings, **extra, "machines": machines})

    @functools.cached_property
    def settings(self):
        return self.load("settings")

    @property
    def has_started(self):
        return self.directory.is_dir()

    @property
    def is_stopped(self):
        return (self.directory / "stopped").exists()

    def machine_of(self, host):
        return self.settings["machines"][host.key]

    def stop(self, error=None):
        """No later task changes anything."""
        if error:
            self.log("error", error)
        (self.directory / "stopped").touch()

    def load(self, name, default=None):
        path = self._path_of(name)
        return pickle.loads(path.read_bytes()) if path.exists() else default

    def save(self, name, value):
        self._path_of(name).write_bytes(pickle.dumps(value))

    def log(self, kind, text):
        """Notes something for the summary. Tasks of several hosts can call it at the same time."""
        with open(self.directory / "log", "ab", buffering=0) as file:
            file.write(json.dumps([kind, text]).encode() + b"\n")

    def logged(self, kind):
        path = self.directory / "log"
        entries = [json.loads(line) for line in path.read_bytes().splitlines()] if path.exists() else []
        return list(dict.fromkeys(text for found, text in entries if found == kind))

    def _path_of(self, name):
        return self.directory / hashlib.sha256(name.encode()).hexdigest()
