"""The options of a run: the playbook's variables, without their prefix `consulgen_`.

The "launcher" is a command such as `consulgen apply`, which starts the engine. Without one, the operator has run the
playbook directly.
"""

import os
import re
import shlex
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field, fields
from functools import partial
from typing import Any, Optional
from urllib.parse import unquote

from .apps import AppKind, CallerCache, KeyReader
from .errors import DeployError

# The names for --accept. They count for one run, and `risks` in the inventory can't accept them.
OLDER_SECRETS = "older-secrets"
UNKNOWN_SECRETS = "unknown-secrets"
NO_SNAPSHOT = "no-snapshot"
DATA_LOST = "data-lost"
NEWER_DATA_LOST = "newer-data-lost"
STATE_LOST = "state-lost"
UNSIGNED_STATE = "unsigned-state"
FAILING_CHECKS = "failing-checks"
FOREIGN_SNAPSHOT = "foreign-snapshot"
IN_USE = "in-use"
UNKNOWN_USE = "unknown-use"
OTHER_CLUSTER = "other-cluster"
TOKENS_REPLACED = "agent-tokens-replaced"
NO_FENCE = "lost-servers-stay-off"
OLD_MACHINES = "old-machines-fail"
UNKNOWN_INVENTORY = "unknown-inventory"
UNKNOWN_HEALTH = "unknown-health"
LONG_OUTAGE = "long-outage"
PRIMARY_UNREACHABLE = "primary-unreachable"
NO_MAINTENANCE = "no-maintenance"
OUTAGE = "outage"
PRIMARY_CHANGED = "primary-datacenter-changed"
STORE_HAS_BOTH_KEYS = "store-has-both-keys"
STORE_HAS_NEW_KEY = "store-has-only-new-key"
HOSTS_HAVE_SECRETS = "hosts-have-new-secrets"
APPS_RUNNING = "apps-running"

# These variables have shell commands or patterns, so Ansible must not treat {{ in them as a template.
SHELL_COMMANDS = (
    "consulgen_only_if",
    "consulgen_handover",
    "consulgen_before",
    "consulgen_after",
    "consulgen_inventory_arguments",
    "consulgen_output_arguments",
    "consulgen_limit",
    "consulgen_limit_names",
)
SET_BY_ANSIBLE = ("is_check", "shows_diff")  # options without a variable


@dataclass(frozen=True)
class Options:
    secrets: str = ""  # the path of the secrets directory
    new_cluster: bool = False
    prune: Set[str] = frozenset()
    prune_all: bool = False
    adopt: Set[str] = frozenset()  # names as for `prune`
    adopt_all: bool = False
    release: Set[str] = frozenset()  # objects that stay, although the bundle no longer has them
    accept: Set[str] = frozenset()
    approval: Set[str] = frozenset()  # from `consulgen plan`: see policy/approvals.py
    fail_on_drift: bool = False
    take_lock: bool = False
    allow_downgrade: bool = False  # A newer ConsulGen may have deployed the cluster.
    timeout: int = 120  # seconds for each wait
    binaries: str = ""  # the directory for `consul.install: local`
    mirror: str = "https://releases.hashicorp.com/consul"
    changed: bool = False  # Skip hosts whose hash is the one in the deployment state.
    api: str = ""  # the URL of `deploy.api`
    allow_http: bool = False  # `deploy.allow_http`
    command: str = "deploy"  # see workflows.py
    destroy: str = ""  # for destroy: the cluster's name, as a confirmation
    lost: Set[str] = frozenset()  # for recover: the servers that are gone for good
    snapshot: str = ""  # for restore: a local file, or a backup. Empty for the newest backup.
    datacenter: Set[str] = frozenset()  # the datacenters that the command concerns. Empty for all.
    list: bool = False  # for restore: only list the backups
    history: bool = False  # for status: only list the earlier runs
    reboot: bool = False  # for restart, like the next five
    only_if: str = ""
    handover: str = ""
    before: str = ""
    after: str = ""
    drain: Optional[int] = None  # seconds. None drains only hosts with services.
    token: str = ""  # for exec: the name of the token that the command gets
    commit: str = ""  # for the history. It ends with -dirty if there are uncommitted changes.
    log: str = ""  # the path of the log
    # What only a launcher such as `consulgen apply` sets:
    launcher: str = ""  # the path of its socket
    default_log: str = ""  # for a run that changes something. It is kept only after a failure.
    inventory_arguments: str = "INVENTORY"  # its path and the options for its secrets, quoted for a shell
    output_arguments: str = ""  # the option for the bundle's directory, unless that is the default
    apps: Sequence[AppKind] = ()  # what ConsulGen knows about Vault, Patroni and the other presets
    caller_caches: Sequence[CallerCache] = ()
    key_readers: Sequence[KeyReader] = ()
    limit: Optional[str] = None  # the pattern of its --limit
    limit_names: Mapping[str, Sequence[str]] = field(default_factory=dict)  # host keys, by host, role and group
    asks: bool = False  # A person confirms the preview, with its removals and new datacenters.
    # What Ansible's own options set:
    is_check: bool = False  # Nothing is written, not even the lock.
    shows_diff: bool = False

    @property
    def request_seconds(self) -> int:
        """How long a request to Consul may wait for data. 0 for the default."""
        return 4 if self.command == "status" else 0

    def format_option(self, name: str, values: Iterable[str] = ()) -> str:
        """Returns an option as the operator must write it. Without values, it is a flag."""
        text = join_names(values)
        text = shlex.quote(text) if text else ""
        if self.launcher:
            return f"--{name.replace('_', '-')} {text}".strip()
        return f"-e consulgen_{name}={text or 'true'}"

    def format_command(self, command: str, *arguments: str) -> str:
        """Returns a command of consulgen for the same inventory, for a shell."""
        output = "" if command == "export" else self.output_arguments  # There, -o names the export.
        return " ".join(filter(None, ["consulgen", command, self.inventory_arguments, output, shlex.join(arguments)]))

    def format_rotation(self, name: str) -> str:
        """Returns the command that rotates this secret, for a shell."""
        # `consulgen secrets` takes the secrets directory as -o, and the other commands take it as --secrets.
        words = ["-o" if word == "--secrets" else word for word in shlex.split(self.inventory_arguments)]
        return shlex.join(["consulgen", "secrets", *words, "--rotate", name])

    def format_accept(self, risk: str) -> str:
        return self.format_option("accept", [risk])

    def format_removal(self, names: Iterable[str]) -> str:
        """Returns what the operator must do to remove these hosts, as a clause.

        Not all commands have the option for it.
        """
        option = self.format_option("prune", names)
        return f"deploy with {option}" if self.command in ("restart", "destroy") else f"add {option}"


def parse_options(get_variable: Callable[[str], object]) -> Options:
    """Reads the options from the playbook's variables.

    get_variable returns the value of a variable such as consulgen_prune, or None. Raises DeployError.
    """
    values: dict[str, Any] = {}
    for option in fields(Options):
        variable = f"consulgen_{option.name}"
        value = None if option.name in SET_BY_ANSIBLE else get_variable(variable)
        if value is not None:
            parse = PARSERS_BY_NAME.get(option.name) or PARSERS_BY_TYPE[option.type]
            values[option.name] = parse(variable, value)
    options = Options(**values)
    if options.command != "deploy" and not options.launcher:
        raise DeployError(f"The playbook only deploys. Run `consulgen {options.command}` instead.")
    return options


def parse_flag(name: str, value: object) -> bool:
    text = str(value).lower()
    if text not in ("true", "yes", "1", "false", "no", "0"):
        raise DeployError(f"{name} must be true or false, not {value}.")
    return text in ("true", "yes", "1")


def join_names(names: Iterable[str]) -> str:
    """Returns a text for parse_names, as NameList.cs does."""
    return ",".join(name.replace("%", "%25").replace(",", "%2C").replace(" ", "%20") for name in names)


def parse_names(_: str, value: object) -> frozenset[str]:
    """Accepts a list, or a text with commas or spaces, such as "web1,web2". There, %2C and %20 are part of a name."""
    names = value if isinstance(value, (list, tuple)) else map(unquote, re.split(r"[,\s]+", str(value)))
    return frozenset(str(name) for name in names if name)


def parse_seconds(name: str, value: object) -> int:
    if not re.fullmatch(r"[1-9]\d*", str(value)):
        raise DeployError(f"{name} must be a number of seconds, not {value}.")
    return int(str(value))


def parse_path(_: str, value: object) -> str:
    return os.path.abspath(os.path.expanduser(str(value))) if value else ""


def parse_text(_: str, value: object) -> str:
    return str(value)


def parse_list(item_type: Callable[..., object], _: str, value: Any) -> list[object]:
    """Accepts a list of JSON objects, each with the fields of the type."""
    return [item_type(**item) for item in value]


Parser = Callable[[str, object], object]
PARSERS_BY_TYPE: dict[object, Parser] = {bool: parse_flag, int: parse_seconds, str: parse_text, Set[str]: parse_names}
PARSERS_BY_NAME: dict[str, Parser] = {
    "secrets": parse_path,
    "binaries": parse_path,
    "log": parse_path,
    "apps": partial(parse_list, AppKind),
    "caller_caches": partial(parse_list, CallerCache),
    "key_readers": partial(parse_list, KeyReader),
    "limit": parse_text,
    "limit_names": lambda _, value: value,
    "drain": lambda name, value: 0 if str(value) == "0" else parse_seconds(name, value),
}
