"""What the bundle says: deploy/contract.json, cluster/ and each host's install.conf."""

import functools
import hashlib
import json
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple, Optional

from .errors import DeployError, list_names


class Member(NamedTuple):
    """What identifies an agent in its cluster. If any of it changes, a new agent replaces the old one."""

    role: str  # server, client or load_balancer
    node: str
    address: str
    gossip_port: int = 0  # of servers
    raft: str = ""  # ADDRESS:PORT of servers

    def __str__(self):
        return json.dumps(self)


@dataclass
class Host:
    datacenter: str
    name: str
    role: str
    address: str
    machine: str  # the same for hosts that share an operating system
    identity: str = ""
    batch: int = 0
    node: str = ""
    gossip_port: int = 0
    raft: str = ""
    wan_address: str = ""
    version: str = ""
    ansible_name: Optional[str] = None
    managed: bool = True
    votes: bool = True  # false for read replicas and spare servers of a redundancy zone
    listed: bool = True  # false in segments and partitions, which a server's list of members leaves out
    security: dict = field(default_factory=dict)  # of servers: the phase of gossip, tls and acl, from 0
    services: list = field(default_factory=list)
    groups: list = field(default_factory=list)  # of its apps. Most hosts of a group must stay up.
    directory: Path = None

    @property
    def key(self):
        return f"{self.datacenter}/{self.name}"

    @property
    def member(self):
        is_server = self.role == "server"
        return Member(self.role, self.node, self.address, self.gossip_port if is_server else 0, self.raft)

    @functools.cached_property
    def conf(self):
        """install.conf: a list of values for each name."""
        conf = {}
        for line in (self.directory / "install.conf").read_text("utf-8").split("\n"):
            name, equals, value = line.partition("=")
            if equals and not name.startswith("#"):
                conf.setdefault(name, []).append(value)
        return conf

    def setting(self, name):
        return self.conf.get(name, [""])[0]

    @property
    def has_service(self):
        return self.setting("service_manager") != "none"

    @property
    def firewall_rules(self):
        """The path of the file with the rules. None without a firewall."""
        unit = self.setting("unit") + "-firewall.service "
        return next((line[len(unit) :] for line in self.conf.get("helper", []) if line.startswith(unit)), None)


@dataclass
class Cluster:
    """Datacenters that share their secrets."""

    name: str  # its primary datacenter
    secrets: str  # its subdirectory in the directory of secrets
    needs_secrets: bool
    datacenters: list  # those with managed hosts, in the order of changes
    federated: bool = False
    gossip_key: Optional[dict] = None  # {"secret": REFERENCE} or {"value": TEXT}
    management_token: Optional[dict] = None
    prometheus: dict = field(default_factory=dict)  # the reference of each file that Prometheus needs, by its path

    @property
    def home(self):
        """The datacenter through which we change what all of them share."""
        return self.datacenters[0]


class Bundle:
    def __init__(self, root):
        self.root = Path(root)
        data = json.loads((self.root / "deploy/contract.json").read_text("utf-8"))
        self.name = data["name"]
        self.accepted_risks = data["accepted_risks"]
        self.releases = data["versions"]
        self.clusters = [Cluster(**cluster) for cluster in data["clusters"]]
        hosts = [
            Host(**host, directory=self.root / "hosts" / host["datacenter"] / host["name"]) for host in data["hosts"]
        ]
        self.unmanaged = [host for host in hosts if not host.managed]
        self.hosts = {host.key: host for host in hosts if host.managed}
        self._clusters = {name: cluster for cluster in self.clusters for name in cluster.datacenters}
        self._datacenters = {name: [] for name in self._clusters}
        for host in self.hosts.values():
            self._datacenters[host.datacenter].append(host)

    @property
    def datacenters(self):
        return list(self._datacenters)

    def cluster_of(self, datacenter):
        return self._clusters[datacenter]

    def hosts_in(self, datacenter, *roles):
        return [host for host in self._datacenters.get(datacenter, []) if not roles or host.role in roles]

    def contacts_in(self, datacenter):
        """The agents whose API we use: the servers, or one client if something else manages those."""
        clients = (host for host in self.hosts_in(datacenter, "client") if host.setting("api"))
        return self.hosts_in(datacenter, "server") or [host for host in [next(clients, None)] if host]

    def read_acl(self, cluster):
        """cluster/PRIMARY/acl.json, with the rules of each policy. None if we create no ACL objects."""
        directory = self.root / "cluster" / cluster.name
        if not (directory / "acl.json").exists():
            return None
        acl = json.loads((directory / "acl.json").read_text("utf-8"))
        for name, policy in acl["policies"].items():
            policy["rules"] = (directory / "policies" / f"{name}.hcl").read_text("utf-8")
        return acl

    def read_auth_methods(self, datacenter):
        paths = sorted((self.root / "cluster" / datacenter / "auth-methods").glob("*.json"))
        return {path.stem: json.loads(path.read_text("utf-8")) for path in paths}

    def read_entries(self, datacenter):
        """Configuration entries by KIND/NAME, in the order in which Consul accepts them."""
        entries = self._read_all(self.root / "cluster" / datacenter / "config")
        return {f"{entry['Kind']}/{entry.get('Name') or entry['Kind']}": entry for entry in entries}

    def read_external_services(self, host):
        """The services that this agent registers for machines without an agent, by ID."""
        services = self._read_all(self.root / "cluster" / host.datacenter / "services" / host.name)
        return {service.get("ID") or service["Name"]: service for service in services}

    def registering_hosts(self, datacenter):
        directory = self.root / "cluster" / datacenter / "services"
        keys = (f"{datacenter}/{name}" for name in (sorted(os.listdir(directory)) if directory.is_dir() else []))
        return [self.hosts[key] for key in keys if key in self.hosts]

    @staticmethod
    def _read_all(directory):
        return [json.loads(path.read_text("utf-8")) for path in sorted(directory.glob("*.json"))]


@functools.lru_cache(maxsize=None)
def load_bundle(playbook_directory):
    """Ansible forks a process for each task and host. They inherit what the first lookup has read."""
    return Bundle(Path(playbook_directory).parent)


def parse_version(text):
    return tuple(int(number) for number in re.match(r"v?(\d+)\.(\d+)\.(\d+)", text).groups())


def fingerprint(value):
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]


def match_machines(bundle, inventory_names):
    """Returns the Ansible name for each host's key. Raises DeployError unless each machine has exactly one."""
    known = set(inventory_names)
    by_prefix = {}
    for name in known:
        for dot in re.finditer(r"\.", name):
            by_prefix.setdefault(name[: dot.start()], []).append(name)
    machines, namesakes = {}, {}
    for host in bundle.hosts.values():
        machines.setdefault(host.machine, []).append(host)
        namesakes.setdefault(host.name, set()).add(host.machine)

    def find(hosts):
        chosen = [host.ansible_name for host in hosts if host.ansible_name]
        if chosen:
            return [name for name in chosen[:1] if name in known]
        names = [f"{host.name}.{host.datacenter}" for host in hosts]
        names += [host.name for host in hosts if len(namesakes[host.name]) == 1]
        candidates = [[name] for name in names if name in known]
        candidates += [sorted(by_prefix[name]) for name in names if name in by_prefix]
        candidates += [[host.address] for host in hosts if host.address in known]
        return candidates[0] if candidates else []

    matches, owners, missing = {}, {}, []
    for hosts in machines.values():
        found = find(hosts)
        if not found:
            missing.append(hosts[0].ansible_name or hosts[0].name)
        elif len(found) > 1:
            raise DeployError(f"{hosts[0].name} can be {list_names(found)}. Set its `ansible_name` in the inventory.")
        elif owners.setdefault(found[0], hosts[0]) is not hosts[0]:
            raise DeployError(
                f"{owners[found[0]].key} and {hosts[0].key} have different addresses, but both are {found[0]} "
                "in Ansible's inventory. Set their `ansible_name`."
            )
        matches.update((host.key, name) for host in hosts for name in found)
    if missing:
        raise DeployError(
            f"Ansible's inventory lacks {list_names(missing)}. Pass your inventory with -i, or use "
            f"-i {bundle.root}/deploy/inventory.yml. If a host has another name there, set its `ansible_name`."
        )
    return matches
