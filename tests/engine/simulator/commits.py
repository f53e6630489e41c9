"""The inventories and secrets that the simulator deploys. The real generator builds them once, into a directory."""

from __future__ import annotations

import json
import random
import shutil
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from . import pool_commits

SERVERS = (
    ("server1", "server2", "server3"),
    ("server2", "server3", "server4"),
    ("server1", "server2", "server3", "server4", "server5"),
    ("server3", "server4", "server5"),
    ("server1", "server2@16", "server3"),  # moved to another machine
    ("server1", "server3", "app3"),  # A client has become a server.
)
CLIENTS = (("web1", "web2"), ("web1", "web2", "web3"), ("web1", "app3"), ("web2", "web3"), ("web1", "web2", "web4"))
ADDRESSES = {"server2@16": "10.0.0.16", "app3": "10.0.1.3"}
# The options of `consulgen secrets` that lead from each generation of the secrets to the next.
ROTATIONS = (
    (("--rotate", "gossip.key"),),
    (("--rotate", "tokens.json"), ("--rotate", "management.token"), ("--rotate", "hosts/dc1/server3-key.pem")),
    (("--drop-previous", "tokens.json"), ("--drop-previous", "management.token"), ("--drop-previous", "gossip.key")),
    (("--rotate", "management.token"), ("--drop-previous", "management.token")),
)
# The copies that the second operator has changed without fetching first. Each has its parent generation, and the
# options that lead to it. With none, the copy has lacked web1 and web3, and has invented their secrets.
FORKS = {
    5: (0, ()),
    6: (0, (("--rotate", "gossip.key"), ("--rotate", "dc1.web2.agent"), ("--drop-previous", "dc1.web2.agent"))),
    7: (3, (("--rotate", "tokens.json"), ("--drop-previous", "tokens.json"), ("--rotate", "hosts/dc1/web1-key.pem"))),
}
# The steps of a new CA, in the same form. Random histories don't use them, because the model has no TLS.
CA_ADDED, CA_ACTIVATED, CA_CANCELLED = 8, 9, 10
COPIES = {
    **FORKS,
    CA_ADDED: (0, (("--rotate", "ca"),)),
    CA_ACTIVATED: (CA_ADDED, (("--activate", "ca"),)),
    CA_CANCELLED: (CA_ADDED, (("--cancel", "ca"),)),
}


def list_ancestors(generation: int) -> list[int]:
    """The generations whose values this one has, or once had."""
    if generation not in COPIES:
        return list(range(generation + 1))
    parent, rotations = COPIES[generation]
    return [*list_ancestors(parent), generation] if rotations else [generation]


@dataclass(frozen=True)
class Variant:
    """Everything that tests/lab/scenarios/chain.sh changes, and three kinds of bad changes."""

    servers: tuple[str, ...] = SERVERS[0]
    clients: tuple[str, ...] = CLIENTS[0]
    reloads: bool = False
    restarts: bool = False
    has_second_service: bool = False
    has_second_entry: bool = False
    has_external_service: bool = False
    moves_data: bool = False
    renames_unit: bool = False
    has_load_balancer: bool = False
    has_second_datacenter: bool = False
    far_hosts: int = 0  # With a number, there are three datacenters, and dc2 has that many clients.
    primary: str = "dc1"
    left_out: str = ""  # a datacenter
    has_firewall: bool = True
    has_slow_check: bool = False
    sets_autopilot: bool = False
    unmanaged: str = ""  # a client
    optional: str = ""  # a client
    bind_template: str = ""
    breaks_check: bool = False
    breaks_agent: bool = False
    breaks_dns: bool = False  # No gate of the engine notices it, but the planner blocks it.

    @property
    def is_bad(self) -> bool:
        return self.breaks_check or self.breaks_agent or self.breaks_dns

    def __str__(self) -> str:
        flags = [name for name, value in vars(self).items() if value is True]
        return f"[{' '.join([*self.servers, *self.clients, *flags])} {self.far_hosts} {self.primary} -{self.left_out}]"


# Fixed ones for tests that tell a story.
BASE = Variant()
RESTART = replace(BASE, restarts=True)
ONE_MORE_CLIENT = replace(BASE, clients=CLIENTS[1])
FIVE_SERVERS = replace(BASE, servers=SERVERS[2])
REPLACED_SERVER = replace(BASE, servers=SERVERS[1])
TWO_REPLACED_SERVERS = replace(BASE, servers=SERVERS[3])
MOVED_SERVER = replace(BASE, servers=SERVERS[4])
ALL_NEW_SERVERS = replace(BASE, servers=("server2", "server4", "server5"))  # after MOVED_SERVER
BAD_CHECK = replace(BASE, breaks_check=True)
BAD_SLOW_CHECK = replace(BAD_CHECK, has_slow_check=True)
BAD_AGENT = replace(BASE, breaks_agent=True)
BLOCKED = replace(BASE, breaks_dns=True)
AUTOPILOT = replace(BASE, sets_autopilot=True)
OTHER_KEYS = replace(BASE, has_second_entry=True)
TWO_DATACENTERS = replace(BASE, has_second_datacenter=True)
STORIES = [
    BASE,
    RESTART,
    ONE_MORE_CLIENT,
    FIVE_SERVERS,
    REPLACED_SERVER,
    TWO_REPLACED_SERVERS,
    MOVED_SERVER,
    BAD_CHECK,
    BAD_SLOW_CHECK,
    BAD_AGENT,
    AUTOPILOT,
    TWO_DATACENTERS,
    OTHER_KEYS,
    BLOCKED,
    ALL_NEW_SERVERS,
]


def list_variants() -> list[Variant]:
    """A walk in which neighbors differ in up to three ways. It is the same for all seeds."""
    walk, generator = list(STORIES), random.Random(1)
    flags = [name for name, value in vars(BASE).items() if isinstance(value, bool) and not name.startswith("breaks")]
    current = BASE
    for number in range(36):
        changes: dict[str, Any] = {}
        for name in generator.sample([*flags, *["servers", "clients"] * 4], generator.choice([1, 2])):
            choices = {"servers": SERVERS, "clients": CLIENTS}.get(name)
            changes[name] = generator.choice(choices) if choices else not getattr(current, name)
        changes["has_external_service"] = number % 6 >= 3  # Chance alone never chooses it.
        current = replace(current, **changes)
        walk.append(current)
        if number % 4 == 0:
            walk.append(replace(current, breaks_check=number % 8 == 0, breaks_agent=number % 8 != 0))
        elif number % 12 == 2:
            walk.append(replace(current, breaks_dns=True))
    return walk


VARIANTS = list_variants()
THREE_DATACENTERS = replace(BASE, far_hosts=1)
FEDERATED = [
    THREE_DATACENTERS,
    replace(THREE_DATACENTERS, restarts=True),
    replace(THREE_DATACENTERS, has_second_entry=True, far_hosts=2),
    replace(THREE_DATACENTERS, reloads=True, clients=CLIENTS[1]),
    replace(THREE_DATACENTERS, servers=SERVERS[1], has_second_service=True),
]
# In random histories, an external service comes and goes with web3.
FEDERATED_VARIANTS = [replace(one, has_external_service="web3" in one.clients) for one in FEDERATED]
SWITCHED = replace(THREE_DATACENTERS, primary="dc2")
PROMOTED = replace(SWITCHED, left_out="dc1")
RENAMED_CLIENT = replace(BASE, clients=("web1", "web2", "app3"))  # after ONE_MORE_CLIENT
SECOND_SERVICE = replace(BASE, has_second_service=True)
UNMANAGED_CLIENT = replace(BASE, unmanaged="web2")
EXTERNAL_SERVICE = replace(BASE, has_external_service=True)
ONE_CLIENT = replace(BASE, clients=("web1",))
OPTIONAL_SUCCESSOR = replace(BASE, clients=("web2",), optional="web2")
TEMPLATE = replace(BASE, bind_template="{{ GetPrivateIP }}")
ALL_VARIANTS = [
    *VARIANTS,
    *dict.fromkeys([*FEDERATED, *FEDERATED_VARIANTS]),
    SWITCHED,
    PROMOTED,
    RENAMED_CLIENT,
    SECOND_SERVICE,
    UNMANAGED_CLIENT,
    EXTERNAL_SERVICE,
    ONE_CLIENT,
    OPTIONAL_SUCCESSOR,
    TEMPLATE,
]


def describe_hosts(names: tuple[str, ...], network: int) -> dict[str, Any]:
    return {name.partition("@")[0]: {"address": ADDRESSES.get(name, f"10.0.{network}.{name[-1]}")} for name in names}


def create_inventory(variant: Variant) -> dict[str, Any]:
    port, interval = ":81" if variant.breaks_check else "", "30s" if variant.has_slow_check else "1s"
    services: dict[str, Any] = {
        "web": {"port": 80, "checks": [{"http": f"http://${{address}}{port}/", "interval": interval}]}
    }
    if variant.has_second_service:
        services["api"] = {"port": 82}
    servers = describe_hosts(variant.servers, 0)
    taken = {host["address"] for host in servers.values()}
    clients = {name: host for name, host in describe_hosts(variant.clients, 1).items() if host["address"] not in taken}
    if variant.unmanaged:
        clients[variant.unmanaged]["managed"] = False
    if variant.optional:
        clients[variant.optional]["optional"] = True
    dc1: dict[str, Any] = {"servers": {"hosts": servers}, "clients": {"services": services, "hosts": clients}}
    if variant.has_external_service:
        dc1["external_services"] = pool_commits.EXTERNAL_SERVICES
    if variant.has_load_balancer:
        dc1["load_balancers"] = {"listeners": {"clients": ["dns"]}, "hosts": {"lb1": {"address": "10.0.2.1"}}}
    agent: dict[str, Any] = {
        "data_dir": "/opt/consul/data" if variant.moves_data else "/opt/consul",
        "client_addr": "0.0.0.0",
        "primary_datacenter": variant.primary,
        "node_meta": {"rack": "b" if variant.reloads else "a"},
        "disable_coordinates": variant.restarts,
        "reconnect_timeout": "99h" if variant.breaks_agent else "72h",
    }
    if variant.bind_template:
        agent["bind_addr"] = variant.bind_template
    if variant.breaks_dns:
        agent["domain"] = "corp"
    if variant.sets_autopilot:
        dc1["servers"]["agent"] = {"autopilot": {"max_trailing_logs": 999}}
    inventory = {
        "name": "prod",
        "deploy": {"vendor": True},
        "consul": {
            "version": "1.21.4",
            **({"unit": "consul-agent", "config_format": "json"} if variant.renames_unit else {}),
        },
        "agent": agent,
        **{key: {} for key in ("gossip", "tls", "acl")},
        **({"firewall": "nftables"} if variant.has_firewall else {}),
        "backup": {"every": "1h", "token_file": "/etc/consul.d/backup.token"},
        "config_entries": [
            {"kind": "service-defaults", "name": name, "protocol": "http"}
            for name in (["web", "db"] if variant.has_second_entry else ["web"])
        ],
        "lint": {"ignore": {"api-unencrypted": "the model has no TLS"}},
        "kv": {"app/rack": "b" if variant.reloads else "a", "app/counter": {"value": 1, "once": True}},
        "datacenters": {"dc1": dc1},
    }
    if variant.has_second_entry:
        inventory["kv"] = {"app/database": "db"}
        inventory["acl"] = {
            "policies": {"billing": {"key_prefix": {"billing/": "write" if variant.reloads else "read"}}}
        }
        inventory["prepared_queries"] = {"web": {"service": "web", "only_passing": variant.reloads}}
    if variant.has_second_datacenter:
        far = {
            "servers": {"hosts": {"far1": {"address": "10.2.0.1"}}},
            "clients": {"hosts": {"far2": {"address": "10.2.1.1"}}},
        }
        inventory["datacenters"] = {"dc1": dc1, "dc2": far}
    if variant.far_hosts:
        inventory["datacenters"]["dc2"] = {
            "servers": {"hosts": {f"far{number}": {"address": f"10.2.0.{number}"} for number in (1, 3, 4)}},
            "clients": {
                "hosts": {f"far{number}": {"address": f"10.2.1.{number}"} for number in (2, 5)[: variant.far_hosts]}
            },
        }
        inventory["datacenters"]["dc3"] = {"servers": {"hosts": {"third1": {"address": "10.3.0.1"}}}}
    inventory["datacenters"].pop(variant.left_out, None)
    return inventory


def list_commands(directory: Path) -> list[list[str]]:
    """Writes the inventories. Returns the arguments of `consulgen`, or of `cp -r`, that create everything else."""
    directory.mkdir(parents=True, exist_ok=True)
    commands = []
    for number, variant in enumerate(ALL_VARIANTS):
        (directory / f"{number}.yml").write_text(json.dumps(create_inventory(variant)))
        commands.append(["build", f"{directory}/{number}.yml", "-o", f"{directory}/{number}", "--quiet"])
    # One directory has the secrets of all hosts.
    everything = create_inventory(
        replace(BASE, far_hosts=2, servers=SERVERS[2], clients=("web1", "web2", "web3", "web4"))
    )
    everything["datacenters"]["dc1"]["clients"]["hosts"]["app3"] = {"address": "10.0.1.9"}
    # Only a secondary has replication tokens.
    everything["agent"]["primary_datacenter"] = "dc4"
    everything["datacenters"]["dc4"] = {"servers": {"hosts": {"fourth1": {"address": "10.4.0.1"}}}}
    (directory / "all.yml").write_text(json.dumps(everything))
    secrets = ["secrets", f"{directory}/all.yml", "--quiet", "-o"]
    commands.append([*secrets, f"{directory}/secrets0", "--new-cluster"])
    for generation, rotations in enumerate(ROTATIONS, start=1):
        commands.append(["cp", f"{directory}/secrets{generation - 1}", f"{directory}/secrets{generation}"])
        commands += [[*secrets, f"{directory}/secrets{generation}", *options] for options in rotations]
    for name in ("web1", "web3"):
        del everything["datacenters"]["dc1"]["clients"]["hosts"][name]
    (directory / "fewer.yml").write_text(json.dumps(everything))
    for generation, (parent, rotations) in COPIES.items():
        copy = f"{directory}/secrets{generation}"
        commands.append(["cp", f"{directory}/secrets{parent}", copy])
        commands += [[*secrets, copy, *options] for options in rotations]
        if not rotations:
            fewer = ["secrets", f"{directory}/fewer.yml", "--quiet", "-o", copy]
            commands += [[*fewer, "--drop-previous", "unused"], [*secrets, copy]]
    return commands + pool_commits.list_commands(directory)


def build(program: Path, directory: Path) -> None:
    for arguments in list_commands(directory):
        if arguments[0] == "cp":
            shutil.copytree(arguments[1], arguments[2])
        else:
            subprocess.run([program, *arguments], check=True, stdout=subprocess.DEVNULL)
