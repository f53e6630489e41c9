"""A second writer, who changes, clones and deletes objects. No run may destroy such a value without a confirmation."""

from __future__ import annotations

import base64
import random
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from consulgen_deploy.objects.acl import hash_policy

from .model import BrokenPromise, Store

if TYPE_CHECKING:
    from .datacenter import Datacenter
    from .world import World

ACTIONS = ("change", "change", "replace", "clone", "delete")
# What the inventories of commits.py can have, by prune name.
NAMES = ("key:app/rack", "key:app/database", "entry:service-defaults/web", "entry:service-defaults/db")
NAMES += ("query:web", "policy:billing")


class Foreign(dict[str, Any]):
    """An object as the second writer has left it. Each write of the engine replaces it with a plain dict."""

    name = ""  # its prune name
    is_restored = False  # The question of a restore has said that the inventory wins.


def list_foreign(store: Store) -> Iterator[Foreign]:
    tables = (store.kv, store.entries, store.queries, store.objects, store.tokens)
    return (item for table in tables for item in table.values() if isinstance(item, Foreign))


def write(datacenter: Datacenter, action: str, choice: int) -> str:
    """Returns the prune name of the object that it has changed, if any.

    Each value is unique. "replace" deletes the object first, so that it gets another identity.
    """
    leader = datacenter.find_leader()
    if leader is None or leader.data.log is None:
        return ""
    store, index, world = leader.data.log.store, datacenter.write(), datacenter.world
    prune_name, text = random.Random(choice).choice(NAMES), f"by-hand-{choice}"
    kind, _, name = prune_name.partition(":")
    if action == "clone":
        ours = sorted(key for key, token in store.tokens.items() if "(consulgen " in token["Description"])
        for original in ours[choice % max(1, len(ours)) :][:1]:
            accessor = world.create_id()
            store.tokens[accessor] = Foreign(store.tokens[original], AccessorID=accessor, SecretID=world.create_id())
        return ""
    table = {"key": store.kv, "entry": store.entries, "query": store.queries, "policy": store.objects}[kind]
    keys = [key for key, item in table.items() if name in (key, item.get("Name") if kind != "entry" else "")]
    if action != "change" and keys:
        del table[keys.pop()]
    if action == "delete":
        return prune_name
    key = keys[0] if keys else {"query": world.create_id(), "policy": f"policy/{world.create_id()}"}.get(kind, name)
    old = (store.entry_indexes if kind == "entry" else table)[key] if keys else {}
    indexes = {"CreateIndex": old.get("CreateIndex", index), "ModifyIndex": index}
    if kind == "entry":
        item = Foreign(Kind="service-defaults", Name=name.partition("/")[2], ExternalSNI=text)
        store.entry_indexes[key] = indexes
    elif kind == "key":
        item = Foreign(indexes, Key=key, Value=base64.b64encode(text.encode()).decode(), Flags=0)
    elif kind == "query":
        item = Foreign(ID=key, Name=name, Service={"Service": text}, Session="", Template={"Type": ""})
    else:
        item = Foreign(indexes, ID=key.partition("/")[2], Name=name, Description=text, Rules="")
        item["Hash"] = hash_policy(item)
    table[key], item.name = item, prune_name
    return prune_name


def check_losses(world: World, before: list[Foreign], store: Store) -> None:
    """After a request of the engine."""
    left = [id(item) for item in list_foreign(store)]
    for item in (item for item in before if id(item) not in left and not item.is_restored):
        name = item.name or f"the clone of {item['Description']}"
        adopts = "adopt-all" in world.confirmed or world.command == "restore"  # Its question says so.
        if name not in world.confirmed and not (item.name and adopts and is_there(store, item)):
            raise BrokenPromise(f"the value of others for {name} was lost without a confirmation")
        snapshots = (one for machine in world.machines.values() for one in machine.snapshots.values())
        if "no-snapshot" not in world.confirmed and not any(item in list(list_foreign(one)) for one in snapshots):
            raise BrokenPromise(f"no snapshot has the value of others for {name}")


def is_there(store: Store, lost: Foreign) -> bool:
    """Whether the object was overwritten, and not deleted."""
    name = lost.name.partition(":")[2]
    return (
        name in store.kv
        or name in store.entries
        or lost.get("ID") in store.queries
        or f"policy/{lost.get('ID')}" in store.objects
    )
