"""Runs install.sh on a machine, and reads its report."""

import enum
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ..model.answer import Answer
from ..model.bundle import Bundle
from ..model.contract import Host
from ..model.errors import CantWrite, DeployError
from ..model.secrets import Secrets
from ..model.state import HostRecord
from .machines import Machine
from .proxy_status import parse_proxies

# It belongs to the engine, which can be outside of the bundle.
INSTALL_SCRIPT = Path(__file__).parents[3] / "install.sh"
DIFFERS = 3  # the exit code of `install.sh check`
RESTART_PENDING = 4  # the exit code of `install.sh apply`
CANT_WRITE = 5  # the exit code for a disk that is read-only or full, or hangs


class Action(enum.Enum):
    """What a host needs, or what install.sh did."""

    NONE = ""
    FILES = "files"  # Only files change that the service doesn't read.
    RELOAD = "reload"
    RESTART = "restart"
    START = "start"


class KeyringAction(enum.Enum):
    """What install.sh does with an agent's keyring. A reset needs a restart."""

    KEEP = "keep"
    RESET = "reset"  # if it lacks the gossip key
    SWITCH = "switch"  # also resets it if it has the key, but the agent encrypts with another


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


class Report:
    """What install.sh prints with --porcelain: a key and a value in each line."""

    def __init__(self, output: str) -> None:
        values: dict[str, list[str]] = {}
        for line in output.split("\n"):
            key, _, value = line.rstrip("\r").partition(" ")
            values.setdefault(key, []).append(value)

        def get(key: str) -> str:
            return values.get(key, [""])[-1]

        self.summary = get("summary")
        self.action = Action(get("action"))
        self.is_pending = "pending" in values  # The service needs a restart that install.sh may not do.
        self.lacks = values.get("lacks", [])  # programs and packages
        self.architecture = get("architecture")
        self.needed_binary = get("needs_program")  # its path
        self.running_version = get("running")
        # What is there:
        self.is_installed = "installed" in values
        self.is_takeover = "takeover" in values  # An agent has data, but ConsulGen didn't install it.
        self.occupant = get("occupant")  # the ID of another agent with the same unit
        self.known_members = values.get("knows", [])  # of an agent that is taken over: NAME ADDRESS
        self.has_data = "has_data" in values
        self.lost_data = "had_data" in values
        self.node_id = get("node_id")
        self.registrations: dict[str, list[str]] = {}  # the IDs of services and checks, by their token's accessor
        for line in values.get("registered", []):
            accessor, _, name = line.partition(" ")
            self.registrations.setdefault(accessor, []).append(name)
        self.registered_services = values.get("registered_service", [])  # through the agent's API, by name
        self.registered_checks: dict[str, str] = {}  # through the agent's API: the type of each, by its ID
        for line in values.get("registered_check", []):
            check_type, _, check_id = line.partition(" ")
            self.registered_checks[check_id] = check_type
        self.has_backup = "has_backup" in values
        self.is_backup_unproven = "backup" in values
        self.foreign_files = values.get("foreign", [])
        self.fenced = sorted(values.get("fence", []))  # the addresses that the agent can't talk to
        # What differs:
        self.changed_files = values.get("change", [])
        self.removed_files = values.get("remove", [])
        self.problems = values.get("problem", [])  # differences that aren't files
        self.drift = values.get("drift", [])  # a sentence for each difference that no change of the bundle explains
        self.has_initial_token = "initial_token" in values  # A first start has left the management token in a file.
        self.unrepairable = values.get("broken", [])
        self.diff = values.get("diff", [])
        self.changes_firewall = "firewall" in values
        self.changes_only_firewall = "only" in values.get("firewall", [])
        self.has_stale_firewall = "stale_firewall" in values  # It has loaded other rules than its files have.
        self.restarts_proxy = "restarts_proxy" in values  # an Envoy that is installed
        self.interrupted_proxies = values.get("interrupts_proxy", [])  # the service IDs of those of them that run
        self.proxies = parse_proxies(values)  # before any change
        # The answers of other subcommands:
        self.is_rolled_back = "rolled_back" in values
        self.reaches_servers = Answer(get("reaches_servers") or "unknown")
        # For the operator:
        self.manual_tasks = values.get("manual", [])
        self.apps = values.get("app", [])  # what each needs: reload or restart, and its name
        self.apps_without_user = values.get("app_without_user", [])
        self.old_files_archive = get("old_files")
        self.moved_data = get("data_moved")

    def anticipate_reset(self) -> None:
        """Changes this report to what the host will report after `install.sh reset`."""
        self.action = Action.START
        self.has_data = self.lost_data = self.is_takeover = False
        self.running_version = ""
        self.known_members = []
        self.problems = self.drift = ["it was lost, and starts without its old data"]


def pack_host(
    bundle: Bundle, host: Host, secrets: Secrets, with_initial_token: bool, former_ids: Iterable[str] = ()
) -> dict[str, bytes]:
    """Returns the files that install.sh needs for a host, with its secrets.

    former_ids: of the lost secrets directories that this one replaces.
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
        "service_manager": "",  # The host's record has it.
        "is_reused": "yes" if is_reused else "",
    }
    return {"install.sh": INSTALL_SCRIPT.read_bytes(), "install.conf": format_settings(settings)}


def format_settings(settings: dict[str, str]) -> bytes:
    return "".join(f"{name}={value}\n" for name, value in settings.items()).encode()


def run_installer(machine: Machine, name: str, arguments: list[str], files: dict[str, bytes]) -> Report:
    """Runs install.sh with these files, and returns its report.

    The first argument is the subcommand. Raises DeployError, whose message begins with the host's name.
    """
    result = machine.run_installer([arguments[0], "--porcelain", *arguments[1:]], files)
    report = Report(result.output)
    if report.lacks and arguments[0] != "check":
        raise DeployError(f"{name} lacks {' '.join(report.lacks)}")
    if result.exit_code in (0, DIFFERS, RESTART_PENDING) and report.summary:
        return report
    cause = result.error.strip() or f"install.sh failed with exit code {result.exit_code}."
    error = CantWrite if result.exit_code == CANT_WRITE else DeployError
    raise error(cause if cause.startswith(f"{name}: ") else f"{name}: {cause}")
