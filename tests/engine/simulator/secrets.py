"""No run takes away a secret that is in use, unless the operator's directory has or once had that value.

It compares the values themselves, and trusts neither the index's fingerprints nor the deployment state.
"""

from __future__ import annotations

import functools
import json
from pathlib import Path
from typing import NamedTuple

from consulgen_deploy.model.bundle import Bundle

from .commits import list_ancestors
from .model import BrokenPromise
from .world import World


class Use(NamedTuple):
    host: str  # its key and identity
    what: str
    value: str


@functools.cache
def list_known_values(directory: Path, generation: int) -> set[str]:
    values = set()
    for ancestor in list_ancestors(generation):
        root = directory / f"secrets{ancestor}"
        for reference, entry in json.loads((root / "index.json").read_text())["secrets"].items():
            text = (root / entry.get("file", reference)).read_text()
            values.add(json.loads(text)[reference.partition("#")[2]] if "file" in entry else text.strip())
    return values


def list_uses(world: World) -> set[Use]:
    """What the hosts have installed, and which of that their keyring and their datacenter accept."""
    uses = set()
    for machine in world.machines.values():
        for unit in machine.units.values():
            installed = unit.installed
            values = {path: text.decode().strip() for path, text in installed.files.items() if path.endswith(".pem")}
            values.update({"its token": installed.agent_token, "its gossip key": installed.gossip_key})
            log = world.datacenter_of(installed.host).log
            if log and any(token["SecretID"] == installed.agent_token for token in log.store.tokens.values()):
                values["its token in Consul"] = installed.agent_token
            data = machine.data.get(installed.get("data_dir"))
            if data and installed.gossip_key in data.keyring:
                values["its gossip key in the keyring"] = installed.gossip_key
            host = f"{installed.host.key} {installed.host.identity}"
            uses.update(Use(host, what, value) for what, value in values.items() if value)
    return uses


def check_losses(lost: set[Use], bundle: Bundle, known: set[str]) -> None:
    staying = {f"{host.key} {host.identity}" for host in bundle.contract.all_hosts}
    for use in sorted(lost):
        if use.host in staying and use.value not in known:
            raise BrokenPromise(f"{use.host.split()[0]} lost {use.what} to a directory that never had that value")
