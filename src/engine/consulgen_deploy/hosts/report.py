"""What install.sh reports about a host: what is installed there, what differs from the bundle, and what it has done."""

from __future__ import annotations

import enum
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ..model.answer import Answer
from .proxy_status import ProxyStatus, parse_proxies
from .registrations import Heartbeat, Registration


class Action(enum.Enum):
    """What a host needs, or what install.sh did."""

    NONE = ""
    FILES = "files"  # Only files change that the service doesn't read.
    RELOAD = "reload"
    RESTART = "restart"
    START = "start"


class FailedConnection(NamedTuple):
    """A TCP connection that a machine couldn't open."""

    address: str
    port: int
    source: str  # the machine's own address on that route. Empty if it has no route.


@dataclass(frozen=True)
class Report:
    """The answer of one subcommand of install.sh. The fields that a subcommand doesn't report are empty or false."""

    summary: str  # one line for the operator
    action: Action
    is_pending: bool  # The service needs a restart, but install.sh wasn't allowed to restart it.

    # What the machine has:
    lacks: Sequence[str]  # the required programs and packages that are missing
    architecture: str
    needed_binary: str  # the path to which the run must copy Consul. Empty if the right version is there.
    running_version: str  # Empty if Consul doesn't run.
    is_installed: bool  # ConsulGen has installed this host.
    is_standalone: bool  # Only other tools have run install.sh here, such as the playbook of an export.
    is_takeover: bool  # An agent has data here, but ConsulGen didn't install it.
    is_copy: bool  # Another tool has installed all files and secrets of the bundle, and the agent runs with no others.
    occupant: str  # the record ID of another agent that is installed under the same unit
    known_members: Sequence[str]  # before a takeover: "NAME ADDRESS" for each member that the agent remembers
    has_data: bool
    lost_data: bool  # The agent had data, but its data directory is empty now.
    has_backup: bool
    is_backup_unproven: bool  # The backup has never succeeded with its current configuration.
    foreign_files: Sequence[str]  # the configuration files that Consul reads, and that ConsulGen didn't write
    fenced: Sequence[str]  # the addresses of lost servers that the agent can't talk to
    proxies: Mapping[str, ProxyStatus]  # the status of each Envoy before any change, by unit

    # What the network blocks:
    blocked_gossip: FailedConnection | None  # from `check`: the connection to the server in the file gossip.peer
    members_without_udp: Sequence[str]  # from `log`: the members that have answered a probe only over TCP

    # What applications have registered through the agent's API:
    registrations: Sequence[Registration]
    default_token: str  # The agent uses it for those without a token. It is hashed like theirs, and empty for none.
    new_default_token: str  # the same, once the agent has the bundle's files
    own_addresses: Sequence[str]  # from `remove --dry-run`: the machine's name, IP addresses and container networks
    heartbeats: Sequence[Heartbeat]  # from `heartbeats`

    # What differs from the bundle:
    changed_files: Sequence[str]
    removed_files: Sequence[str]
    diff: Sequence[str]  # the changed lines, only with --diff
    problems: Sequence[str]  # the differences that aren't in the content of files
    drift: Sequence[str]  # a sentence for each difference that no change of the bundle explains
    unrepairable: Sequence[str]  # a sentence for each problem that install.sh can't repair
    has_initial_token: bool  # A first start has left the management token in a file.
    changes_firewall: bool
    changes_only_firewall: bool
    has_stale_firewall: bool  # The loaded rules differ from those in the host's files.
    restarts_proxy: bool  # The change restarts an installed Envoy.
    interrupted_proxies: Sequence[str]  # the service IDs of the running proxies that the change restarts

    # The answers of `rollback` and `ping`:
    is_rolled_back: bool
    reaches_servers: Answer

    # For the operator:
    manual_tasks: Sequence[str]
    apps: Sequence[str]  # "reload NAME" or "restart NAME" for each application whose files have changed
    apps_without_user: Sequence[str]  # the applications whose system user doesn't exist yet
    old_files_archive: str  # where a takeover has archived the original files
    moved_data: str  # where install.sh has moved the agent's data

    @property
    def has_bundle(self) -> bool:
        """Whether the host has the bundle's files and secrets. It may also have the token of its first start."""
        removed = [path for path in self.removed_files if not path.endswith("/initial-management.json")]
        return self.is_copy or (self.is_installed and not self.changed_files and not removed)

    @property
    def registered_services(self) -> set[str]:
        """The names of the services in `registrations`."""
        return {one.service for one in self.registrations if not one.check_id}

    @property
    def registered_checks(self) -> dict[str, str]:
        """The type of each check in `registrations` that has one, by its ID."""
        return {one.check_id: one.check_type for one in self.registrations if one.check_type}

    def after_reset(self) -> Report:
        """Returns what a lost server will report once `install.sh reset` has moved its data aside."""
        problems = ["it was lost, and starts without its old data"]
        return replace(
            self,
            action=Action.START,
            has_data=False,
            lost_data=False,
            is_takeover=False,
            running_version="",
            known_members=[],
            problems=problems,
            drift=problems,
        )


def parse_report(output: str) -> Report:
    """Parses what install.sh prints with --porcelain. Each line has a key, a space and a value. A key can repeat."""
    values = group_by_first_word(line.rstrip("\r") for line in output.split("\n"))

    def get_last(key: str) -> str:
        return values.get(key, [""])[-1]

    blocked_gossip = None
    if "blocked_gossip" in values:
        address, port, *source = get_last("blocked_gossip").split()
        blocked_gossip = FailedConnection(address, int(port), source[0] if source else "")

    return Report(
        summary=get_last("summary"),
        action=Action(get_last("action")),
        is_pending="pending" in values,
        lacks=values.get("lacks", []),
        architecture=get_last("architecture"),
        needed_binary=get_last("needs_program"),
        running_version=get_last("running"),
        is_installed="installed" in values,
        is_standalone="standalone" in values,
        is_takeover="takeover" in values,
        is_copy="copy" in values,
        occupant=get_last("occupant"),
        known_members=values.get("knows", []),
        has_data="has_data" in values,
        lost_data="had_data" in values,
        has_backup="has_backup" in values,
        is_backup_unproven="backup" in values,
        foreign_files=values.get("foreign", []),
        fenced=sorted(values.get("fence", [])),
        proxies=parse_proxies(values),
        blocked_gossip=blocked_gossip,
        members_without_udp=values.get("without_udp", []),
        registrations=[Registration(**json.loads(line)) for line in values.get("registration", [])],
        default_token=get_last("default_token"),
        new_default_token=get_last("new_default_token"),
        own_addresses=values.get("own_address", []),
        heartbeats=[Heartbeat(**json.loads(line)) for line in values.get("heartbeat", [])],
        changed_files=values.get("change", []),
        removed_files=values.get("remove", []),
        diff=values.get("diff", []),
        problems=values.get("problem", []),
        drift=values.get("drift", []),
        unrepairable=values.get("broken", []),
        has_initial_token="initial_token" in values,
        changes_firewall="firewall" in values,
        changes_only_firewall="only" in values.get("firewall", []),
        has_stale_firewall="stale_firewall" in values,
        restarts_proxy="restarts_proxy" in values,
        interrupted_proxies=values.get("interrupts_proxy", []),
        is_rolled_back="rolled_back" in values,
        reaches_servers=Answer(get_last("reaches_servers") or "unknown"),
        manual_tasks=values.get("manual", []),
        apps=values.get("app", []),
        apps_without_user=values.get("app_without_user", []),
        old_files_archive=get_last("old_files"),
        moved_data=get_last("data_moved"),
    )


def group_by_first_word(lines: Iterable[str]) -> dict[str, list[str]]:
    """Returns the rest of each line, by the line's first word."""
    groups: dict[str, list[str]] = {}
    for line in lines:
        word, _, rest = line.partition(" ")
        groups.setdefault(word, []).append(rest)
    return groups
