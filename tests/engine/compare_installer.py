"""Runs in the lab: the simulator's model of install.sh must report what the real one does on the same history.

Usage: compare_installer.py SECRETS FIRST RELOAD RESTART MOVED, each a bundle with one more change than the one before.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from consulgen_deploy.hosts import installer
from consulgen_deploy.hosts.machines import CommandResult, ShellMachine
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.secrets import Secrets, decrypt_with_command

from simulator.world import World

# What the engine decides by. Its other fields are only shown, or are about things that the model doesn't have.
FIELDS = "action is_pending is_installed occupant has_data lost_data changed_files removed_files drift is_rolled_back"
HISTORY = [
    ("first", "stop"),
    ("first", "check"),
    ("first", "apply"),
    ("first", "check"),
    ("first", "check --restart --repair reload"),
    ("reload", "check"),
    ("reload", "apply --keep-rollback"),
    ("reload", "rollback"),
    ("reload", "rollback"),
    ("first", "check"),
    ("restart", "check"),
    ("restart", "apply"),
    ("restart", "apply --restart"),
    ("restart", "check"),
    ("restart", "stop"),
    ("restart", "start"),
    ("restart", "check"),
    ("moved", "check"),
    ("moved", "apply"),
    ("restart", "reset"),
    ("restart", "apply"),
    ("restart", "remove"),
    ("restart", "remove"),
    ("restart", "check"),
]


class SshShell:
    python = ""

    def __init__(self, address: str) -> None:
        self.name = address

    def run(self, command: str, data: bytes = b"") -> CommandResult:
        result = subprocess.run(["ssh", f"root@{self.name}", command], input=data, capture_output=True, check=False)
        return CommandResult(result.returncode, result.stdout.decode(), result.stderr.decode())


def describe(machine: object, arguments: list[str], files: dict[str, bytes]) -> dict[str, object]:
    try:
        report = installer.run_installer(machine, "host", arguments, files)
    except DeployError:
        return {"fails": True}
    values = {name: getattr(report, name) for name in FIELDS.split()}
    # The model has no binary, doesn't know the order of the files, and has no unit that is disabled.
    values["drift"] = [text for text in report.drift if not text.endswith("is disabled")]
    values["changed_files"] = sorted(path for path in report.changed_files if not path.endswith("bin/consul"))
    return values


def main(secrets_directory: str, *directories: str) -> int:
    bundles = {name: Bundle(Path(path)) for name, path in zip(("first", "reload", "restart", "moved"), directories)}
    world, differences = World(seed=0), 0
    for key in ("dc1/server1", "dc1/web1"):
        for name, command in HISTORY:
            bundle = bundles[name]
            host, cluster = bundle.contract.hosts[key], bundle.contract.clusters[0]
            world.use(bundle)
            installer.INSTALL_SCRIPT = bundle.root / "install.sh"
            secrets = Secrets(bundle.contract.name, cluster, secrets_directory, decrypt_with_command)
            files = installer.pack_host(bundle, host, secrets, with_initial_token=False)
            real = describe(ShellMachine(SshShell(host.address)), command.split(), files)
            model = describe(world.machine_of(host), command.split(), files)
            for field in sorted(real.keys() | model.keys()):
                if real.get(field) != model.get(field):
                    print(f"{key}, {name}, {command}: {field} is {real.get(field)}, in the model {model.get(field)}")
                    differences += 1
    print(f"{2 * len(HISTORY)} reports, {differences} differences")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
