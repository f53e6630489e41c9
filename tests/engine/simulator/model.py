"""A model of an agent: its files, its data and its process. As in Consul, a reload keeps a check's last status."""

from __future__ import annotations

import copy
import functools
import re
import uuid
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import consulgen_deploy
from consulgen_deploy.model.contract import Host

if TYPE_CHECKING:
    from .machine import Machine
    from .world import World

# What marks a bad change in an inventory of the simulator.
BREAKS_AGENT = b"99h"
BREAKS_CHECK = b":81/"
IS_BLOCKED = b"corp"  # another DNS domain, which the planner blocks


class BrokenPromise(AssertionError):
    pass


class ConfKey(NamedTuple):
    """A row of install-conf.tsv."""

    name: str
    repeats: str
    value: str
    readers: str
    meaning: str


def read_conf_keys(reader: str = "") -> dict[str, ConfKey]:
    """By name. With a reader, only the keys that it reads."""
    lines = (Path(consulgen_deploy.__file__).parents[1] / "host/install-conf.tsv").read_text().splitlines()
    keys = [ConfKey(*line.split("\t")) for line in lines if not line.startswith("#")]
    return {key.name: key for key in keys if not reader or reader in key.readers.split()}


MODELED_KEYS = read_conf_keys("simulator")


@dataclass
class Installation:
    """What install.sh has put on a machine for one unit."""

    host: Host
    conf: dict[str, list[str]]
    files: dict[str, bytes]  # by path, with secrets
    effects: dict[str, str]
    cluster_id: str = ""
    gossip_key: str = ""
    agent_token: str = ""
    recovery_token: str = ""
    initial_token: str = ""  # from the engine's temporary file
    configured_token: str = ""  # the same from the agent's own configuration
    meta: dict[str, str] = field(default_factory=dict)  # what a machine of a pool adds to node_meta

    def get(self, name: str) -> str:
        assert name in MODELED_KEYS, f"install-conf.tsv doesn't say that the simulator reads {name}"
        return self.conf.get(name, [""])[0]

    def find_setting(self, key: str) -> str:
        values = (
            find_in_file(content, key) for path, content in self.files.items() if path.endswith((".hcl", ".json"))
        )
        return next(filter(None, values), "")

    def contains(self, marker: bytes) -> bool:
        return any(marker in content for path, content in self.files.items() if path.endswith((".hcl", ".json")))


@dataclass
class Store:
    """What Raft replicates."""

    kv: dict[str, dict[str, Any]] = field(default_factory=dict)
    tokens: dict[str, dict[str, Any]] = field(default_factory=dict)  # by accessor ID
    objects: dict[str, dict[str, Any]] = field(default_factory=dict)  # policies, roles and the like, by KIND/ID
    entries: dict[str, dict[str, Any]] = field(default_factory=dict)
    entry_indexes: dict[str, dict[str, int]] = field(default_factory=dict)  # their CreateIndex and ModifyIndex
    queries: dict[str, dict[str, Any]] = field(default_factory=dict)  # by ID
    peerings: dict[str, dict[str, Any]] = field(default_factory=dict)  # by the peer's name
    nodes: dict[str, dict[str, Any]] = field(default_factory=dict)  # ID, services and checks, by name in lower case
    autopilot: dict[str, Any] = field(default_factory=dict)
    datacenter: str = ""
    epoch: str = ""  # A restore changes it.
    mesh_root: str = ""  # its trust domain, and a plus for each rotation
    mesh_key: str = ""  # the root whose key it has
    is_bootstrapped: bool = False

    def find_token(self, secret: str) -> dict[str, Any] | None:
        return next((token for token in self.tokens.values() if token["SecretID"] == secret), None)


@dataclass(eq=False)
class Log:
    """One cluster's writes. A server has a prefix of it."""

    store: Store = field(default_factory=Store)
    index: int = 1
    acknowledged: int = 0  # the index of the last write that a client was told about
    is_abandoned: bool = False  # The cluster went on with another log, after a recovery or a restore.


@dataclass
class RaftPeer:
    id: str
    name: str
    is_voter: bool


@dataclass
class Data:
    """An agent's data_dir."""

    node_id: str
    keyring: list[str] = field(default_factory=list)  # The first key is the primary one.
    log: Log | None = None
    index: int = 0
    peers: dict[str, RaftPeer] = field(default_factory=dict)  # by address
    external_services: dict[str, dict[str, Any]] = field(default_factory=dict)
    maintenance: str = ""  # its reason
    peers_file: dict[str, RaftPeer] = field(default_factory=dict)  # raft/peers.json
    last_seen: float | None = None  # server_metadata.json: when it was stopped
    skipped: set[str] = field(default_factory=set)  # the configuration entries that its own copy lacks
    skips: list[set[str]] = field(default_factory=list)  # what each of its next starts skips


@dataclass
class Check:
    status: str
    next_run: float
    interval: float
    passes: bool
    output: str = ""  # of its last run


class Agent:
    """A process of Consul."""

    def __init__(self, world: World, machine: Machine, loaded: Installation, data: Data) -> None:
        self.world = world
        self.machine = machine
        self.host = loaded.host
        self.name = self.host.node.lower()
        self.raft = self.host.raft or f"{self.host.address}:8300"
        self.wan_address = self.host.wan_address or self.host.address
        primary = loaded.find_setting("(?:primary|acl)_datacenter")
        self.primary = "" if primary.lower() == self.host.datacenter.lower() else primary  # of a secondary datacenter
        self.started_with = loaded
        self.loaded = loaded
        self.data = data
        self.is_broken = loaded.contains(BREAKS_AGENT)
        self.has_left = False
        self.expected_servers = int(loaded.find_setting("bootstrap_expect") or 1)
        self.checks: dict[str, Check] = {}
        if data.peers_file and data.log:  # Its log continues without the servers that it no longer knows.
            data.log = Log(copy.deepcopy(data.log.store), data.index)
            data.peers, data.peers_file = data.peers_file, {}
        if loaded.gossip_key and not data.keyring:
            data.keyring = [loaded.gossip_key]
        self.reload(loaded)

    def reload(self, loaded: Installation) -> None:
        self.loaded = loaded
        for service_id in loaded.host.definitions:  # A file wins over a registration with the same ID.
            self.data.external_services.pop(service_id, None)
        old = self.checks
        self.checks = {}
        for service, checks in loaded.host.checks.items():
            interval = max(1, checks["seconds"] - 10)
            status = old[service].status if service in old else "critical"
            next_run = self.world.now + self.world.random.uniform(0, interval)
            output = old[service].output if service in old else ""
            self.checks[service] = Check(status, next_run, interval, not loaded.contains(BREAKS_CHECK), output)

    def set_maintenance(self, reason: str) -> None:
        """An empty reason ends it. As in Consul, an earlier reason stays."""
        self.data.maintenance = reason and (self.data.maintenance or reason)

    @property
    def is_harmful(self) -> bool:
        return self.is_broken or any(not check.passes for check in self.checks.values())

    @property
    def has_abandoned_data(self) -> bool:
        return bool(self.data.log and self.data.log.is_abandoned)

    @property
    def works(self) -> bool:
        return not self.is_harmful and all(check.status == "passing" for check in self.checks.values())

    def can_dial(self, other: Agent) -> bool:
        return (self.host.address, other.host.address) not in self.world.cut_links

    def can_gossip(self, other: Agent) -> bool:
        if self is other:
            return not self.has_left
        if self.is_broken or other.is_broken or self.has_left or other.has_left:
            return False
        if not self.machine.admits(other.host.address) or not other.machine.admits(self.host.address):
            return False
        if not self.can_dial(other) and not other.can_dial(self):
            return False
        mine, theirs = self.data.keyring, other.data.keyring
        return not mine or not theirs or (mine[0] in theirs and theirs[0] in mine)

    def can_replicate(self, other: Agent) -> bool:
        """Whether it can open a connection for Raft or RPC to the other agent. That needs no gossip key."""
        if self is other:
            return True
        if self.is_broken or other.is_broken or self.machine.blocks_raft or other.machine.blocks_raft:
            return False
        if any(agent.host.is_server and agent.machine.disk_fault for agent in (self, other)):
            return False
        if not self.can_dial(other):
            return False
        return self.machine.admits(other.host.address) and other.machine.admits(self.host.address)


@functools.lru_cache(maxsize=20_000)
def find_in_file(content: bytes, key: str) -> str:
    match = re.search(rf'^ *"?{key}"? *[=:] *"?([^",\n]*)', content.decode(), re.MULTILINE)
    return match[1] if match else ""


def describe_autopilot(installation: Installation) -> dict[str, Any]:
    return {
        "CleanupDeadServers": installation.find_setting("cleanup_dead_servers") != "false",
        "MaxTrailingLogs": int(installation.find_setting("max_trailing_logs") or 250),
        "MinQuorum": int(installation.find_setting("min_quorum") or 0),
    }


def format_id(number: int) -> str:
    return str(uuid.UUID(int=number))
