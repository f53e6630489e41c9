"""The deployment state: what a run must know about earlier runs. It has no secrets.

Each server keeps a copy on its disk, outside of Consul's data. So a restore doesn't rewind it, and an application can't
forge it.

Runs can concern different datacenters, so each datacenter has its own part, with a serial number. Of several copies of
a part, the one with the highest number wins. A run writes only the parts that it has locked, and only if nobody has
changed them since it has read them.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import json
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from .contract import Host, NamedHost
from .errors import DeployError
from .identities import convert_identity, is_same_host

# A copy of the state: "serial", "run" and "data" for each datacenter.
Parts = dict[str, dict[str, Any]]

# Increase FORMAT when a field of the state is added, is removed, or gets another meaning. In an older state, a new
# field has its default. DatacenterState.decode must convert all other differences.
FORMAT = 5
OLDEST_FORMAT = 3  # that of the first release
MIXED_FILES = "mixed"  # A host that has files of two bundles gets this in place of its hash.


@dataclass(frozen=True)
class HostRecord(NamedHost):
    """A host that a run has installed, or was about to install. `Host` explains the fields that both have."""

    node: str
    address: str
    raft: str = ""
    wan_address: str = ""
    votes: bool = True
    machine: str = ""  # the host's name in the Ansible inventory. Empty for a server that ConsulGen didn't install.
    node_id: str = ""  # It is set only for a server that has had Raft data.
    initial_token: str = ""  # the accessor ID of the management token with which the running server was started
    must_restart: bool = False  # The server was started before a restore, or before its proxies' tokens existed.
    fenced: Sequence[str] = field(default_factory=list)  # the addresses of lost servers that the host blocks
    admits_others: bool = False  # The host's firewall may admit addresses that its files don't have.
    # An earlier bundle has dropped the host, so other hosts can have installed firewall rules without its address.
    was_left_over: bool = False
    has_open_tasks: bool = False  # A person must do something on the host, so --changed must not skip it.

    # What the host had when it last passed its health gate:
    hash: str = ""  # the hash of its files and secrets
    source: str = ""  # the hash of its inventory: see abbreviate_source
    address_source: str = ""  # its address, a space, and its `advertises`
    unit: str = ""  # the name of its service unit
    firewall: str = ""  # the firewall's tool, such as nftables. Empty without a firewall.
    servers: Sequence[str] = field(default_factory=list)  # the addresses of the servers that its firewall admits
    checks: Mapping[str, str] = field(default_factory=dict)  # the hash of each service's health checks
    services: Sequence[str] = field(default_factory=list)
    agent_token: str = ""  # the accessor ID of its agent token
    # The abbreviated accessor IDs of its tokens. A change adds the new tokens before it installs them.
    tokens: Sequence[str] = field(default_factory=list)
    expires: str = ""  # when the first of its certificates expires
    trusts: Sequence[str] = field(default_factory=list)  # the key IDs of the CAs that it trusts
    issuer: str = ""  # the key ID of the CA that has signed its certificate

    @property
    def id(self) -> str:
        """The host's key and identity. An old and a new agent with one name have different records."""
        return identify(self)

    def is_occupant(self, occupant: str) -> bool:
        """Whether install.sh reports this host, whose own record can spell its identity differently."""
        key, _, identity = occupant.partition(" ")
        return key == self.key and is_same_host(identity, self.identity)


def identify(host: NamedHost) -> str:
    """Returns the ID of the host's record. install.sh reports the agent that occupies a unit in the same form."""
    return f"{host.key} {host.identity}"


@dataclass(frozen=True)
class Attempt:
    """What worked on a host before a change. The state keeps it until the host has passed its health gate."""

    was_member: bool  # The agent was alive in the gossip pool.
    healthy: Sequence[str]  # "check:ID" for each healthy check, and "service:NAME" for each healthy service
    is_rolled_back: bool = False
    checks_index: int = 0  # the Raft index at which the catalog got the newest of the host's health checks
    address: str = ""  # The agent must keep this IP address. Empty unless the change spells its address differently.

    # Only before a restart, and only for the services that applications have registered through the API:
    instances: Mapping[str, int] = field(default_factory=dict)  # the datacenter's healthy instances, by service
    check_seconds: int = 0  # After this time, the agent has run each check of these services.

    @property
    def healthy_services(self) -> set[str]:
        return {item.removeprefix("service:") for item in self.healthy if item.startswith("service:")}

    def select_healthy(self, services: Iterable[str]) -> set[str]:
        """Returns the services that were healthy before the change."""
        return self.healthy_services.intersection(services)


@dataclass(frozen=True)
class SecretHistory:
    """The newest value of one secret that a run has started to deploy."""

    lineage: Sequence[str]  # the fingerprints of all values that the secret has had, the newest last
    settled: str  # the fingerprint of the value that all hosts had last. Empty if a run has removed the secret.
    has_previous: bool = False  # The secret's rotation hasn't ended, so its previous value is still valid.

    def is_known_to(self, lineage: Sequence[str]) -> bool:
        """Whether a secrets directory with this lineage has the deployed value, or has replaced it with a newer one."""
        deployed = self.lineage[-1]
        if deployed == lineage[-1]:
            return True
        # A rotation can return to an earlier value, as a cancelled CA does. The directory must know of that return.
        return lineage.count(deployed) >= self.lineage.count(deployed)

    def is_settled(self, fingerprint: str) -> bool:
        """Whether all hosts have this value, or have no value at all."""
        return self.settled in ("", fingerprint)

    @property
    def is_removed(self) -> bool:
        """Whether a run has removed the secret from all hosts."""
        return self.settled == ""


@dataclass(frozen=True)
class Restart:
    """How far the command restart has got with a host, until that command has finished."""

    time: int  # Unix time
    job: str  # a fingerprint of the options. Only the same job resumes.
    boot_id: str  # from just before the reboot. Empty until then.
    is_done: bool
    ttl_checks: Mapping[str, int] = field(default_factory=dict)  # from just before the reboot: seconds, by check ID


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

    identity: str = ""  # see Item.identity. If it is empty, the record matches any object with this name.
    stored: str = ""  # the fingerprint of the value that Consul returned. If it is empty, any value matches.
    written: str = ""  # the fingerprint of the body that the run has sent: see Item.source
    revision: int = 0  # see Item.revision


@dataclass
class DatacenterState:
    """One datacenter's part of the state."""

    serial: int = 0  # Each save of a change increases it. It is 0 if no run has saved this part yet.
    run: str = ""  # the ID of the run that has written this serial number
    format: int = FORMAT
    written_by: str = ""  # the version of ConsulGen

    # The inventories that hosts may run, each as the text of deploy/source.json. The first one is that of the last
    # complete deployment. The others are newer ones that only some hosts have got.
    sources: list[str] = field(default_factory=list)
    # The snapshot from before a change of the servers, as "PATH on HOST". It is empty once that change has succeeded.
    first_snapshot: str = ""
    cluster_id: str = ""  # the ID of the secrets directory
    # The IDs of lost secrets directories. Hosts and backups can still have them.
    former_cluster_ids: list[str] = field(default_factory=list)
    inventory_id: str = ""  # the inventory's `id`

    hosts: dict[str, HostRecord] = field(default_factory=dict)  # by HostRecord.id
    attempts: dict[str, Attempt] = field(default_factory=dict)  # by HostRecord.id
    secrets: dict[str, SecretHistory] = field(default_factory=dict)  # by the secret's reference

    # The objects in Consul, which objects/records.py explains:
    owners: dict[str, str] = field(default_factory=dict)  # the key of the host that owns an object, by KIND:NAME
    objects: dict[str, ObjectRecord] = field(default_factory=dict)  # the managed objects, by Item.key
    intents: dict[str, ObjectRecord] = field(default_factory=dict)  # the writes that may or may not have happened
    # The objects that are gone, and that a restore can bring back. A released object has an empty list.
    former_objects: dict[str, list[ObjectRecord]] = field(default_factory=dict)
    autopilot: dict[str, str] = field(default_factory=dict)  # the inventory's settings that Consul has got
    # The ACL rules that each imported token lacked at its takeover, or that the operator has accepted as missing.
    missing_rights: Mapping[str, Sequence[str]] = field(default_factory=dict)
    pruned: list[str] = field(default_factory=list)  # the names for --prune of all that earlier runs have removed

    # Recoveries, restores and promotions:
    lost: dict[str, HostRecord] = field(default_factory=dict)  # the servers whose data must never come back, by ID
    unfinished: str = ""  # "recover" or "restore" while that command must finish before any deployment
    primary: str = ""  # the datacenter that this one replicates, in lower case. A promotion clears it at its end.
    # After a promotion: the addresses of the former primary's servers, which this datacenter's servers block.
    old_primary_servers: list[str] = field(default_factory=list)
    has_lost_records: bool = False  # This state replaces a lost one. No run has listed the unrecorded objects yet.
    # In a primary: the description of each ACL object whose record was lost, by "KIND ID".
    unrecorded: dict[str, str] = field(default_factory=dict)
    # In a primary with empty or older data: the secondaries that must save a snapshot before they replicate it.
    unsaved_secondaries: list[str] = field(default_factory=list)

    origin: str = ""  # the ID of the datacenter's data: see consul/origin.py
    gossip_key: str = ""  # the fingerprint of the key with which the agents encrypt
    pools: dict[str, dict[str, str]] = field(default_factory=dict)  # each pool's versions of its "secrets" and "ca"
    images: dict[str, str] = field(default_factory=dict)  # the deploy/source.json of each image, by Pool.files
    restarts: dict[str, Restart] = field(default_factory=dict)  # by HostRecord.id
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
        for record in [*state.hosts.values(), *state.lost.values()]:
            state.move_host(record.id, replace(record, identity=convert_identity(record.identity)))
        return state

    def respell_addresses(self, hosts: Mapping[str, Host]) -> None:
        """Moves all that is known about each of these hosts to its new ID, if it is the same host as before."""
        for record in list(self.hosts.values()):
            host = hosts.get(record.key)
            if host is None or identify(host) in self.hosts or not is_same_host(record.identity, host.identity):
                continue
            self.move_host(record.id, replace(record, identity=host.identity, address=host.address))

    def move_host(self, old_id: str, record: HostRecord) -> None:
        """Moves all that is known under the old ID to that of the record."""
        if record.id == old_id:
            return
        if old_id in self.hosts:
            self.hosts[record.id] = replace(self.hosts.pop(old_id), identity=record.identity, address=record.address)
        if old_id in self.lost:
            self.lost[record.id] = replace(self.lost.pop(old_id), identity=record.identity)
        if old_id in self.attempts:
            self.attempts[record.id] = self.attempts.pop(old_id)
        if old_id in self.restarts:
            self.restarts[record.id] = self.restarts.pop(old_id)

    def list_object_records(self, key: str) -> list[ObjectRecord]:
        """Returns the object's record, and then those of the earlier objects with its name."""
        return ([self.objects[key]] if key in self.objects else []) + self.former_objects.get(key, [])

    def record_object(self, key: str, record: ObjectRecord) -> None:
        """Makes this the object's record. A record with another identity becomes that of a former object."""
        old = self.objects.get(key)
        if old and old.identity != record.identity:
            self.retire_object(key)
        others = [former for former in self.former_objects.pop(key, []) if former.identity != record.identity]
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
        """Retires all object records, so that a run recreates the objects of an empty datacenter without --adopt."""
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

    def find_record(self, host: NamedHost) -> HostRecord | None:
        return self[host.datacenter].hosts.get(identify(host))

    def find_attempt(self, host: Host) -> Attempt | None:
        return self[host.datacenter].attempts.get(identify(host))

    def is_lost(self, server: NamedHost) -> bool:
        return identify(server) in self[server.datacenter].lost

    def mark_as_lost(self, record: HostRecord) -> None:
        """Marks the server as lost. From now on, it counts as a server that never had data."""
        self[record.datacenter].lost.setdefault(record.id, record)
        self.update_record(replace(record, node_id=""))
        self[record.datacenter].attempts.pop(record.id, None)

    def unmark_lost(self, datacenter: str) -> None:
        """Undoes `mark_as_lost` for the servers that the datacenter still has."""
        state = self[datacenter]
        for host_id in state.lost.keys() & state.hosts.keys():
            lost = state.lost.pop(host_id)
            self.update_record(replace(state.hosts[host_id], node_id=lost.node_id))

    def merge(self, copy: Parts, ignored: set[str], hosts: Mapping[str, Host]) -> None:
        """Takes what is newer in the copy, except for the ignored datacenters. Raises DeployError like `decode`.

        hosts: those of the bundle, by their keys. Each keeps its record if its address only has another spelling.
        """
        for name, part in copy.items():
            if name not in ignored and part["serial"] > self[name].serial:
                self.datacenters[name] = DatacenterState.decode(part) or self[name]
                self.datacenters[name].respell_addresses(hosts)

    def update_record(self, record: HostRecord) -> None:
        """Replaces the record with the same ID. A server that ConsulGen didn't install has none, and gets none."""
        hosts = self[record.datacenter].hosts
        if record.id in hosts:
            hosts[record.id] = record

    def set_attempt(self, host: Host, attempt: Attempt) -> None:
        self[host.datacenter].attempts[identify(host)] = attempt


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
