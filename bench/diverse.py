"""Writes fleets in which each host has its own metadata, tags and services, in up to five datacenters.

listed    The inventory lists each host with its services.
template  The same, with an own template for the agent's unit that names each host.
mesh      The first service of each listed host has a sidecar with an upstream.
ansible   The hosts and their tables of services come from Ansible, through `vars` and `loop`.
teams     The same, and each dozen of hosts is a group that `where` selects, with an app. Prometheus scrapes all.
"""

from __future__ import annotations

import json
import random
from dataclasses import dataclass
from pathlib import Path
from typing import Any

SHAPES = ["listed", "template", "mesh", "ansible", "teams"]
SERVERS = 3
TEAM_SIZE = 12
MOST_SERVICES = 250
FIRST_PORT = 12000
UNIT_TEMPLATE = "unit.liquid"
MOTD = "{{ node_name }} is in {{ zone }} of {{ datacenter }}.\n"
HEAD = """\
name: fleet
consul: { version: 1.22.7 }
agent: { primary_datacenter: dc1, addresses: { https: "127.0.0.1 ${address}" } }
gossip: true
tls: { https: true }
acl: true
firewall: nftables
files: { motd: { dest: /etc/motd.d/consul, template: motd.liquid } }
"""
CHECK = 'checks: [{ http: "http://${address}:%s/ready", interval: 15s }]'
FROM_ANSIBLE = """\
      zone: "${vars.rack}"
      agent: { node_meta: { rack: "${vars.rack}", serial: "${vars.serial}" } }
      services:
        app:
          id: "${item.name}"
          name: "${item.name}"
          loop: "${vars.apps}"
          port: "${item.port}"
          tags: "${item.tags}"
          """


@dataclass(frozen=True)
class Client:
    name: str
    address: str
    rack: str
    serial: str
    apps: list[dict[str, Any]]


def invent_clients(datacenter: int, count: int, is_changed: bool) -> list[Client]:
    """Each service runs in each datacenter."""
    chance = random.Random(datacenter)
    services = min(count, MOST_SERVICES)
    clients = []
    for index in range(count):
        numbers = dict.fromkeys([index % services, *chance.choices(range(services), k=chance.randint(1, 3))])
        apps: list[dict[str, Any]] = [
            {"name": f"app{number}", "port": FIRST_PORT + number, "tags": [f"build{chance.randrange(900)}", "live"]}
            for number in numbers
        ]
        if is_changed and (datacenter, index) == (1, 1):
            apps[0]["tags"].append("canary")
        address = f"10.{datacenter}.{1 + index // 250}.{1 + index % 250}"
        clients.append(Client(f"n{datacenter}-{index}", address, f"r{index % 23}", f"s{datacenter}x{index}", apps))
    return clients


def format_client(client: Client, upstream: str | None) -> str:
    text = f"            {client.name}:\n              address: {client.address}\n              zone: {client.rack}\n"
    text += f"              agent: {{ node_meta: {{ rack: {client.rack}, serial: {client.serial} }} }}\n"
    text += "              services:\n"
    for app in client.apps:
        keys = f"port: {app['port']}, tags: [{', '.join(app['tags'])}], {CHECK % app['port']}"
        if upstream and app is client.apps[0]:
            upstreams = f"upstreams: [{{ destination_name: {upstream}, local_bind_port: 9100 }}]"
            keys += f", connect: {{ sidecar_service: {{ proxy: {{ {upstreams} }} }} }}"
        text += f"                {app['name']}: {{ {keys} }}\n"
    return text


def format_teams(datacenter: int, clients: list[Client], has_mesh: bool) -> str:
    text = "      envoy: true\n" * has_mesh + "      groups:\n"
    for index, client in enumerate(clients):
        neighbor = clients[(index + 1) % len(clients)].apps[0]["name"]
        if index % TEAM_SIZE == 0:
            text += f"        team{datacenter}-{index}:\n          uses: {{ services: [{neighbor}] }}\n"
            text += "          hosts:\n"
        text += format_client(client, neighbor if has_mesh else None)
    return text


def format_selections(datacenter: int, count: int) -> str:
    text = "      groups:\n"
    for team in range(0, count, TEAM_SIZE):
        name = f"team{datacenter}-{team}"
        text += f"        {name}:\n          hosts_from: {{ group: dc{datacenter}, where: {{ team: {name} }} }}\n"
        text += f"          apps: {{ consul-template: {{ uses: {{ keys: [{name}/] }} }} }}\n"
    return text


def write(directory: Path, shape: str, hosts: int, is_changed: bool = False) -> None:
    """With `is_changed`, one service of one host has one more tag. The caller writes the UNIT_TEMPLATE."""
    datacenters = 5 if hosts >= 50 else 1
    is_exported = shape in ("ansible", "teams")
    text = HEAD
    export: dict[str, Any] = {"_meta": {"hostvars": {}}}
    if shape == "mesh":
        text += "config_entries: [{ kind: service-intentions, name: '*', sources: [{ name: '*', action: allow }] }]\n"
    if shape == "template":
        text += f"templates: {{ consul.service: {UNIT_TEMPLATE} }}\n"
    if shape == "teams":
        text += "prometheus: { address: 10.200.0.1, scrape_agents: true, jobs: { apps: { tags: [live] } } }\n"
    if is_exported:
        text += "hosts_from: { file: hosts.json, vars: [rack, serial, apps] }\n"
    text += "datacenters:\n"
    for number in range(1, datacenters + 1):
        clients = invent_clients(number, hosts // datacenters - SERVERS, is_changed)
        text += f"  dc{number}:\n    networks: [10.{number}.0.0/16]\n    servers:\n"
        text += f'      hosts: {{ "s{number}-[1:{SERVERS}]": {{ address: "10.{number}.0.[1:{SERVERS}]" }} }}\n'
        text += "    clients:\n"
        if not is_exported:
            text += format_teams(number, clients, shape == "mesh")
            continue
        text += f"{FROM_ANSIBLE}{CHECK % '${port}'}\n"
        whole = f"      hosts_from: {{ group: dc{number} }}\n"
        text += format_selections(number, len(clients)) if shape == "teams" else whole
        export[f"dc{number}"] = {"hosts": [client.name for client in clients]}
        for index, client in enumerate(clients):
            team = f"team{number}-{index - index % TEAM_SIZE}"
            facts = {"ansible_host": client.address, "rack": client.rack, "serial": client.serial, "apps": client.apps}
            export["_meta"]["hostvars"][client.name] = {**facts, "team": team}
    directory.mkdir(exist_ok=True)
    (directory / "inventory.yml").write_text(text)
    (directory / "motd.liquid").write_text(MOTD)
    if is_exported:
        (directory / "hosts.json").write_text(json.dumps(export, indent=2))
