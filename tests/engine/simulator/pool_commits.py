"""The inventories with pools, and their secrets. The servers are a pool too, or they are hosts."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, NamedTuple

KINDS = ("pools", "mixed")
COMMITS = 3  # The second one needs new images. The third one has other keys, and with hosts an external service.
# The inventories without pools use it too.
EXTERNAL_SERVICES = {"nas": {"address": "10.0.9.1", "registered_by": "server3", "services": {"nfs": {"port": 2049}}}}
EXTERNAL_SERVICE_ID = "nas-nfs"


class Stage(NamedTuple):
    """A step of the rotations in docs/integrations/pools.md."""

    secrets: int  # the generation in the secrets directory
    store: int  # the generation in the secret store
    accept: str = ""


STAGES = (
    Stage(0, 0),
    Stage(1, 0),
    Stage(1, 1, "store-has-both-keys"),
    Stage(2, 2, "store-has-only-new-key"),
    Stage(3, 2),
    Stage(3, 3),
    Stage(4, 4),
)


def create_inventory(kind: str, commit: int) -> dict[str, Any]:
    servers = {"pool": {"size": 3}} if kind == "pools" else {"hosts": {"server[1:3]": {"address": "10.0.0.[1:3]"}}}
    workers = {"pool": {}, "services": {"web": {"port": 80}}}
    dc1 = {"networks": ["10.0.0.0/16"], "servers": servers, "clients": {"groups": {"workers": workers}}}
    if kind == "mixed" and commit == 2:
        dc1["external_services"] = EXTERNAL_SERVICES
    return {
        "name": "prod",
        "consul": {"version": "1.21.4"},
        "deploy": {"vendor": True, "api": "http://127.0.0.1:8500"} if kind == "pools" else {"vendor": True},
        "agent": {"retry_join": ["consul.example.org"], "node_meta": {"rack": "b" if commit else "a"}},
        **{key: {} for key in ("gossip", "tls", "acl")},
        "backup": {"every": "1h", "after": ["upload", "${file}"]},
        "kv": {"app/rack": f"{commit}", **({"app/database": "db"} if commit == 2 else {"app/maintenance": "on"})},
        "prepared_queries": {"db" if commit == 2 else "web": {"service": "web"}},
        "datacenters": {"dc1": dc1},
    }


def list_commands(directory: Path) -> list[list[str]]:
    """As in commits.py."""
    commands = []
    for kind in KINDS:
        path = directory / kind
        path.mkdir(parents=True, exist_ok=True)
        for commit in range(COMMITS):
            (path / f"{commit}.yml").write_text(json.dumps(create_inventory(kind, commit)))
            commands.append(["build", f"{path}/{commit}.yml", "-o", f"{path}/{commit}", "--quiet"])
        secrets = ["secrets", f"{path}/0.yml", "--quiet", "-o"]
        commands.append([*secrets, f"{path}/secrets0", "--new-cluster"])
        tokens = ["dc1.workers.agent", *(["dc1.servers.management"] if kind == "pools" else [])]
        steps = [(option, names) for names in (["gossip.key"], tokens) for option in ("--rotate", "--drop-previous")]
        for generation, (option, names) in enumerate(steps, start=1):
            commands.append(["cp", f"{path}/secrets{generation - 1}", f"{path}/secrets{generation}"])
            commands += [[*secrets, f"{path}/secrets{generation}", option, name] for name in names]
    return commands
