"""The deployment state: what a run must remember about earlier runs. It has no secrets.

Each server keeps a copy on its disk, outside of Consul's data, so a restore doesn't rewind it, and an application
can't forge it. Runs can concern different datacenters, so each datacenter has a part with its own serial number. The
highest one wins. A run writes only the parts that it has locked, and only if they are still those that it has read.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import json
import zlib
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from .contract import Host, NamedHost
from .errors import DeployError

# A copy of the state: "serial", "run" and "data" for each datacenter.
Parts = dict[str, dict[str, Any]]

# Increase FORMAT when a field of the state is added, is removed, or gets another meaning. In an older state, a new
# field has its default. DatacenterState.decode must convert all other differences.
FORMAT = 3
OLDEST_FORMAT = 3  # that of the first release
MIXED_FILES = "mixed"  # in place of the hash of a host that has files of two bundles


@dataclass
class HostRecord(NamedHost):
    """A host that a run has installed, or was about to install."""

    node: str
    address: str
    raft: str = ""
    wan_address: str = ""
    votes: bool = True
    machine: str = ""  # its name in the Ansible inventory. Empty for a server that ConsulGen didn't install.
    node_id: str = ""  # of a server that had data
    initial_token: str = ""  # the accessor ID of the management token with which the running server was started
    must_restart: bool = False  # It has run since before a restore, or since before its proxies' tokens.
    fenced: list[str] = field(default_factory=list)  # the addresses of lost servers that it can't talk to
    admits_others: bool = False  # Its firewall may let addresses through that its files don't have.
    was_left_over: bool = False  # A bundle has lacked it, so the firewalls of others may admit it only for now.
    has_open_tasks: bool = False  # It needs a person, so no run may skip it.
    # What it had when it last passed its health gate:
    hash: str = ""  # of its files and secrets
    source: str = ""  # see abbreviate_source
    unit: str = ""
    firewall: str = ""  # its tool
    servers: list[str] = field(default_factory=list)  # the addresses of those that its firewall admits
    checks: dict[str, str] = field(default_factory=dict)  # the hash of each service's health checks
    services: list[str] = field(default_factory=list)
    agent_token: str = ""  # its accessor ID
    tokens: list[str] = field(default_factory=list)  # see abbreviate_accessor. A change adds its tokens in advance.
    expires: str = ""  # when its first certificate expires
    trusts: list[str] = field(default_factory=list)  # the key IDs of its CAs: see secrets.Certificate
    issuer: str = ""  # of its own certificate

    @property
    def id(self) -> str:
        """The host's key and identity. An old and a new agent with one name have different records."""
        return identify(self)


def identify(host: NamedHost) -> str:
    """Returns the host's ID, as install.sh reports an occupant."""
    return f"{host.key} {host.identity}"


@dataclass
class Attempt:
    """A change of a host that hasn't passed its health gate. It is recorded before the host changes."""

    was_member: bool
    healthy: list[str]  # what was healthy before: see health.list_healthy
    is_rolled_back: bool = False
    checks_index: int = 0  # the Raft index at which the catalog got the last of its health checks
    # Before a restart, about the services that applications have registered:
    instances: dict[str, int] = field(default_factory=dict)  # how many of each were healthy in the datacenter
    check_seconds: int = 0  # after which each of their checks has run

    @property
    def healthy_services(self) -> set[str]:
        return {item.removeprefix("service:") for item in self.healthy if item.startswith("service:")}

    def select_healthy(self, services: Iterable[str]) -> set[str]:
        """Returns the services that were healthy before the change."""
        return self.healthy_services.intersection(services)


@dataclass
class SecretHistory:
    """The newest value of one secret that a run has started to deploy."""

    lineage: list[str]  # see Secrets.find_lineage
    settled: str  # the fingerprint of the value that all hosts had last. Empty if a run has removed the secret.
    has_previous: bool = False  # Its rotation hasn't ended.

    def is_known_to(self, lineage: list[str]) -> bool:
        """Whether a directory with this lineage has the value, or has replaced it. A rotation can repeat a value."""
        newest = self.lineage[-1]
        return newest == lineage[-1] or (newest in lineage and lineage != self.lineage[: len(lineage)])

    def is_settled(self, fingerprint: str) -> bool:
        """Whether all hosts have this value, or have no value at all."""
        return self.settled in ("", fingerprint)


@dataclass(frozen=True)
class Restart:
    """How far the command restart has got with a host, until that command has finished."""

    time: int  # Unix time
    job: str  # a fingerprint of the options. Only the same job resumes.
    boot_id: str  # from just before the reboot. Empty until then.
    is_done: bool


@dataclass(frozen=True)
class RunRecord:
    """A run that had steps to execute. `status --history --format json` prints these fields."""

    id: str
    time: str  # of its start, such as 2027-01-31T12:00:00Z
    user: str  # USER@MACHINE
    command: str
    commit: str | None  # of Git. None if it is unknown.
    is_clean: bool | None  # The working tree had no uncommitted changes.
    change: str  # one line
    accepted: list[str]  # the names of risks
    result: str = "unfinished"  # or succeeded, failed or killed
    error: str = ""


class ObjectRecord(NamedTuple):
    """An object in Consul, as a run last wrote or adopted it. See objects/records.py."""

    identity: str = ""  # see Item. An empty one fits each object with its name.
    stored: str = ""  # the fingerprint of the value that Consul returned. An empty one fits each value.
    written: str = ""  # Item.source
    revision: int = 0


@dataclass
class DatacenterState:
    serial: int = 0
    run: str = ""  # the ID of the run that has written this serial number
    format: int = FORMAT
    written_by: str = ""  # the version of ConsulGen
    # deploy/source.json of the last complete deployment, and then of the newer ones that hosts have got.
    sources: list[str] = field(default_factory=list)
    first_snapshot: str = ""  # "PATH on HOST", from before a change of the servers that hasn't succeeded yet
    cluster_id: str = ""  # of the secrets directory
    former_cluster_ids: list[str] = field(default_factory=list)  # of lost directories. Hosts and backups can have them.
    inventory_id: str = ""  # `id` of the inventory
    hosts: dict[str, HostRecord] = field(default_factory=dict)  # by ID
    attempts: dict[str, Attempt] = field(default_factory=dict)  # by the ID of the host
    secrets: dict[str, SecretHistory] = field(default_factory=dict)  # by reference: see record_secrets
    owners: dict[str, str] = field(default_factory=dict)  # the key of the host that owns an object, by KIND:NAME
    objects: dict[str, ObjectRecord] = field(default_factory=dict)  # the managed ones, by Item.key
    intents: dict[str, ObjectRecord] = field(default_factory=dict)  # of the writes that may or may not have happened
    # Of the objects that are gone, and that a restore can bring back. A released object has an empty list.
    former_objects: dict[str, list[ObjectRecord]] = field(default_factory=dict)
    autopilot: dict[str, str] = field(default_factory=dict)  # the settings of the inventory that Consul has got
    # What each imported token lacked at its takeover, or when the operator accepted that.
    missing_rights: dict[str, list[str]] = field(default_factory=dict)
    pruned: list[str] = field(default_factory=list)  # names of what earlier runs have removed
    lost: dict[str, HostRecord] = field(default_factory=dict)  # servers whose data must never come back, by ID
    unfinished: str = ""  # recover or restore, while a deployment must not take its place
    primary: str = ""  # the datacenter that it was seen to copy, in lower case, until a promotion has finished
    old_primary_servers: list[str] = field(default_factory=list)  # the addresses of those that would lead beside it
    has_lost_records: bool = False  # This state replaces a lost one, and no run has said yet what is left over.
    # Of a primary: the description of each ACL object whose record was lost, by "KIND ID".
    unrecorded: dict[str, str] = field(default_factory=dict)
    # Of a primary: the secondaries that would copy its empty or older data, until a run has saved their snapshots.
    unsaved_secondaries: list[str] = field(default_factory=list)
    origin: str = ""  # the ID of the datacenter's data: see consul/origin.py
    gossip_key: str = ""  # the fingerprint of the key that the agents use
    pools: dict[str, dict[str, str]] = field(default_factory=dict)  # by name: the versions of "secrets" and "ca"
    images: dict[str, str] = field(default_factory=dict)  # the source of the files of pools, by their hash
    restarts: dict[str, Restart] = field(default_factory=dict)  # by the ID of the host
    history: list[RunRecord] = field(default_factory=list)  # oldest first

    def encode(self) -> dict[str, Any]:
        """Returns this datacenter's part of a copy. The data is JSON, compressed with zlib, in Base64."""
        data = base64.b64encode(zlib.compress(to_json(self).encode(), 1)).decode()
        return {"serial": self.serial, "run": self.run, "data": data}

    @classmethod
    def decode(cls, part: dict[str, Any]) -> DatacenterState | None:
        """Reads a part of a copy.

        Returns None if the part is damaged. Raises DeployError if it is intact, but has an unknown format.
        """
        try:
            data = json.loads(zlib.decompress(base64.b64decode(part["data"])))
        except (ValueError, zlib.error):
            return None
        other_format = DeployError(
            f"ConsulGen {data.get('written_by') or 'of an unknown version'} has deployed this cluster, and this "
            "version can't read its deployment state. Use that version to build and deploy the bundle."
        )
        if data.get("format") not in range(OLDEST_FORMAT, FORMAT + 1):
            raise other_format
        try:
            state = cls(**data)
            state.format = FORMAT
            state.hosts = {name: HostRecord(**item) for name, item in data["hosts"].items()}
            state.lost = {name: HostRecord(**item) for name, item in data["lost"].items()}
            state.attempts = {name: Attempt(**item) for name, item in data["attempts"].items()}
            state.secrets = {name: SecretHistory(**item) for name, item in data["secrets"].items()}
            state.objects = {key: ObjectRecord(*item) for key, item in data["objects"].items()}
            state.intents = {key: ObjectRecord(*item) for key, item in data["intents"].items()}
            for key, items in data["former_objects"].items():
                state.former_objects[key] = [ObjectRecord(*item) for item in items]
            state.restarts = {name: Restart(**item) for name, item in data["restarts"].items()}
            state.history = [RunRecord(**item) for item in data["history"]]
        except (KeyError, TypeError):
            raise other_format from None
        return state

    def list_object_records(self, key: str) -> list[ObjectRecord]:
        """Returns the object's record, and then those of the earlier objects with its name."""
        return ([self.objects[key]] if key in self.objects else []) + self.former_objects.get(key, [])

    def record_object(self, key: str, record: ObjectRecord) -> None:
        old = self.objects.get(key)
        if old and old.identity != record.identity:
            self.retire_object(key)
        others = [one for one in self.former_objects.pop(key, []) if one.identity != record.identity]
        if others:
            self.former_objects[key] = others
        self.objects[key] = record
        self.intents.pop(key, None)

    def retire_object(self, key: str) -> None:
        """Stops managing an object that is gone. Its identity stays known."""
        record = self.objects.pop(key, None)
        if record and record.identity:
            self.former_objects.setdefault(key, []).append(record)
        self.intents.pop(key, None)

    def forget_data(self) -> None:
        """Notes that the datacenter starts empty, so nobody has deleted the objects that it lacks."""
        self.origin = ""
        for key in list(self.objects):
            self.retire_object(key)

    def release_object(self, key: str) -> None:
        """Leaves an object to others, so that no restore takes it back."""
        self.retire_object(key)
        self.former_objects[key] = []

    def note_pruned(self, *names: str) -> None:
        self.pruned = sorted({*self.pruned, *names})


@dataclass
class DeploymentState:
    datacenters: dict[str, DatacenterState] = field(default_factory=dict)  # also of removed ones

    def __getitem__(self, datacenter: str) -> DatacenterState:
        if datacenter not in self.datacenters:
            self.datacenters[datacenter] = DatacenterState()
        return self.datacenters[datacenter]

    def list_records(self) -> list[HostRecord]:
        return [record for datacenter in self.datacenters.values() for record in datacenter.hosts.values()]

    def find_record(self, host: Host) -> HostRecord | None:
        return self[host.datacenter].hosts.get(identify(host))

    def find_attempt(self, host: Host) -> Attempt | None:
        return self[host.datacenter].attempts.get(identify(host))

    def is_lost(self, server: Host | HostRecord) -> bool:
        return identify(server) in self[server.datacenter].lost

    def mark_as_lost(self, record: HostRecord) -> None:
        """Marks the server as lost. From now on, it counts as a server that never had data."""
        self[record.datacenter].lost.setdefault(record.id, replace(record))
        record.node_id = ""
        self[record.datacenter].attempts.pop(record.id, None)

    def unmark_lost(self, datacenter: str) -> None:
        """Takes the mark from the lost servers that the datacenter still has."""
        state = self[datacenter]
        for name in state.lost.keys() & state.hosts.keys():
            state.hosts[name].node_id = state.lost.pop(name).node_id

    def merge(self, copy: Parts, ignored: set[str]) -> None:
        """Takes what is newer in the copy, except for the ignored datacenters. Raises DeployError like `decode`."""
        for name, part in copy.items():
            if name not in ignored and part["serial"] > self[name].serial:
                self.datacenters[name] = DatacenterState.decode(part) or self[name]


def abbreviate_accessor(accessor: str) -> str:
    """Returns enough of an accessor ID to tell the tokens of one cluster apart.

    The state of 20,000 hosts stays small.
    """
    return accessor[:13]


@functools.lru_cache(maxsize=8)
def abbreviate_source(source: str) -> str:
    """Returns the start of the hash of a file deploy/source.json, as `git log -S` finds it in manifest.json."""
    return hashlib.sha256(source.encode()).hexdigest()[:12]


def to_json(value: object) -> str:
    return json.dumps(value, default=vars, separators=(",", ":"))
