"""Packs the files that install.sh needs, and runs it on a machine."""

import enum
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..model.bundle import Bundle
from ..model.contract import Host
from ..model.errors import CantWrite, DeployError
from ..model.secrets import Secrets
from ..model.state import HostRecord
from .machines import Machine
from .report import Action, Report, parse_report

# install.sh belongs to the engine, which can be outside of the bundle.
INSTALL_SCRIPT = Path(__file__).parents[3] / "install.sh"
DIFFERS = 3  # the exit code of `install.sh check`
RESTART_PENDING = 4  # the exit code of `install.sh apply`
CANT_WRITE = 5  # the exit code for a disk that is read-only or full, or hangs


class KeyringAction(enum.Enum):
    """What install.sh does with an agent's keyring. A reset needs a restart."""

    KEEP = "keep"
    RESET = "reset"  # Resets the keyring if it lacks the bundle's gossip key.
    SWITCH = "switch"  # Also resets a keyring that has that key, if the agent encrypts with another one.


@dataclass(frozen=True)
class InstallOptions:
    """The options of `install.sh check`, `apply` and `firewall`. Its --help explains them."""

    restart: bool = False
    force: bool = False
    keyring: KeyringAction = KeyringAction.KEEP
    repair: Action = Action.NONE
    admit: tuple[str, ...] = ()
    with_initial_token: bool = False  # The archive has the management token.

    def to_arguments(self) -> list[str]:
        arguments = ["--keyring", self.keyring.value, *format_admit(self.admit)]
        if self.restart:
            arguments.append("--restart")
        if self.force:
            arguments.append("--force")
        if self.repair is not Action.NONE:
            arguments += ["--repair", self.repair.value]
        return arguments


def format_admit(addresses: Iterable[str]) -> list[str]:
    text = ",".join(addresses)
    return ["--admit", text] if text else []


def pack_host(
    bundle: Bundle, host: Host, secrets: Secrets, with_initial_token: bool, former_ids: Iterable[str] = ()
) -> dict[str, bytes]:
    """Returns the files that install.sh needs for a host, with its secrets.

    former_ids: the IDs of the lost secrets directories that this one replaces.
    """
    settings = bundle.settings_of(host)
    files = {"install.sh": INSTALL_SCRIPT.read_bytes(), **bundle.read_host_files(host)}
    for target, reference in settings.sources.items():
        files[target] = f"{secrets.get(reference)}\n".encode()
    token = bundle.contract.cluster_of(host.datacenter).management_token
    if with_initial_token and settings.takes_initial_token and token:
        files["management.token"] = f"{secrets.resolve(token)}\n".encode()
    origin = {"host": f"{bundle.contract.name}/{host.key}"}
    if secrets.cluster_id:
        origin["cluster_id"] = secrets.cluster_id
        origin["former_cluster_ids"] = ",".join(sorted(former_ids))
    files["secrets.conf"] = format_settings(origin)
    for reference in dict.fromkeys(settings.sources.values()):
        files["secrets.conf"] += f"lineage={','.join(secrets.find_lineage(reference))} {reference}\n".encode()
    return files


def pack_settings(bundle: Bundle, host: Host) -> dict[str, bytes]:
    """Returns the files for the subcommands that install nothing."""
    return {"install.sh": INSTALL_SCRIPT.read_bytes(), "install.conf": bundle.read_host_files(host)["install.conf"]}


def pack_old_host(bundle_name: str, record: HostRecord, is_reused: bool) -> dict[str, bytes]:
    """Returns the files for a host that the bundle no longer has. is_reused: another host gets its machine."""
    settings = {
        "cluster": bundle_name,
        "datacenter": record.datacenter,
        "node": record.name,
        "identity": record.identity,
        "role": record.role,
        "unit": record.unit,
        "service_manager": "",  # install.sh takes it from its own record on the machine.
        "is_reused": "yes" if is_reused else "",
    }
    return {"install.sh": INSTALL_SCRIPT.read_bytes(), "install.conf": format_settings(settings)}


def format_settings(settings: dict[str, str]) -> bytes:
    return "".join(f"{name}={value}\n" for name, value in settings.items()).encode()


def run_installer(machine: Machine, name: str, arguments: Sequence[str], files: dict[str, bytes]) -> Report:
    """Runs install.sh with these files, and returns its report.

    The first argument is the subcommand. Raises DeployError, whose message begins with the host's name.
    """
    result = machine.run_installer([arguments[0], "--porcelain", *arguments[1:]], files)
    report = parse_report(result.output)
    if report.lacks and arguments[0] != "check":
        raise DeployError(f"{name} lacks {' '.join(report.lacks)}")
    if result.exit_code in (0, DIFFERS, RESTART_PENDING) and report.summary:
        return report
    cause = result.error.strip() or f"install.sh failed with exit code {result.exit_code}."
    error = CantWrite if result.exit_code == CANT_WRITE else DeployError
    raise error(cause if cause.startswith(f"{name}: ") else f"{name}: {cause}")
