"""Keys of the KV store. They are written with check-and-set."""

from __future__ import annotations

import base64
import json
import os

from ..consul.api import Api, Json, Request, call, is_refusal
from ..model.errors import list_names
from .changes import Change, Item, WriteResult
from .kind import ObjectKind, Scope

KIND = "key"
ONCE = "once"  # the place under which the state notes that a key was only created
# The limits of a transaction (agent/txn_endpoint.go): 64 operations in Consul 1.7, and 512 KiB of JSON.
MAX_OPERATIONS = 64
MAX_BYTES = 500_000
MAX_READS = 4 * MAX_OPERATIONS  # For more keys, an operation reads all with a prefix,
MIN_GROUP = 8  # if at least this many of them have it.


class Keys(ObjectKind):
    """The keys of kv.json. It has the values by name: of those that are `managed`, and of those created only `once`."""

    names = (KIND,)
    plural = "keys"

    def is_wanted(self, scope: Scope) -> bool:
        return any(scope.read_json("kv.json").values())

    def read(self, scope: Scope) -> list[Item]:
        managed, once = (scope.read_json("kv.json").get(part, {}) for part in ("managed", "once"))
        wanted = {**managed, **once}
        names = sorted({*wanted, *(name for name, _ in scope.list_known(KIND))})
        stored = read_keys(scope.api, names)
        unreadable = scope.api.find_missing_rights(KIND, [name for name in names if name not in stored])
        items = []
        for name in names:
            if name in once and name in stored:
                continue
            item = describe_key(name, wanted.get(name), stored.get(name))
            item.missing_right = unreadable.get(name, "")
            if item.live and item.live == item.wanted:  # Nobody has changed a key that had `once` until now.
                item.is_derived = Item(KIND, name, ONCE).key in scope.state.former_objects
            item.is_locked &= not scope.is_restoring(scope.datacenter)
            items.append(item)
        return items

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        return send_in_transactions(scope.api, changes)

    def after_changes(self, scope: Scope) -> None:
        """Releases the keys that are created only once, because they belong to others from then on."""
        for name in scope.read_json("kv.json").get("once", {}):
            scope.state.release_object(Item(KIND, name).key)
            scope.state.release_object(Item(KIND, name, ONCE).key)
        for name in scope.read_json("kv.json").get("managed", {}):
            scope.state.former_objects.pop(Item(KIND, name, ONCE).key, None)


def describe_key(name: str, text: str | None, stored: Json | None) -> Item:
    """Returns the item for a value of the bundle, and a key in Consul. A write keeps the key's flags."""
    item = Item(KIND, name)
    index, flags = (stored["ModifyIndex"], stored["Flags"]) if stored else (0, 0)
    if stored:
        item.live = {"Value": base64.b64decode(stored["Value"] or "").decode(errors="surrogateescape")}
        item.identity, item.is_locked = str(stored["CreateIndex"]), bool(stored.get("Session"))
    if text is None:
        item.remove = call_key("delete-cas", name, Index=index)
    else:
        item.wanted = {"Value": text}
        item.advice = ("If an application writes this key, give it `once: true`. Then it stays as it is.",)
        item.write = call_key("cas", name, Value=base64.b64encode(text.encode()).decode(), Index=index, Flags=flags)
    return item


def read_keys(api: Api, names: list[str]) -> Json:
    """Returns the keys that exist, by name. Consul's `get-tree` also returns all keys with longer names."""
    prefixes = shorten_names(names)

    def call_all(verb_for_one: str) -> list[Request]:
        operations = [
            {"KV": {"Verb": verb_for_one if covered == [prefix] else "get-tree", "Key": prefix}}
            for prefix, covered in prefixes.items()
        ]
        starts = range(0, len(operations), MAX_OPERATIONS)
        return [call("PUT", "txn", body=operations[start : start + MAX_OPERATIONS]) for start in starts]

    responses = api.send_with_any_token(*call_all("get-or-empty"))
    bodies = [response.body for response in responses]
    if not all(response.ok for response in responses):
        # Old versions lack this verb, and take it for a write. `read` reports all other errors.
        is_old = any(text in str(bodies) for text in ("unknown KV verb", "Permission denied"))
        bodies = api.read(*call_all("get-tree" if is_old else "get-or-empty"))
    items = {result["KV"]["Key"]: result["KV"] for body in bodies for result in body["Results"] or []}
    return {name: items[name] for name in names if name in items and items[name]["ModifyIndex"]}


def shorten_names(names: list[str]) -> dict[str, list[str]]:
    """Returns prefixes to read, each with the names that it stands for.

    They are as long as MAX_READS allows, so that they cover few keys of others. None leaves its top-level directory,
    because another one can have all of Vault's data.
    """
    reads: list[list[str]] = []
    for length in range(max(map(len, names), default=0), 0, -1):
        groups: dict[str, list[str]] = {}
        for name in names:
            shortest = name.find("/") + 1 or len(name)
            groups.setdefault(name[: max(length, shortest)], []).append(name)
        reads = [group for group in groups.values() if len(group) >= MIN_GROUP]
        reads += [[name] for group in groups.values() if len(group) < MIN_GROUP for name in group]
        if len(reads) <= MAX_READS:
            break
    return {os.path.commonprefix(covered): covered for covered in reads}


def call_key(verb: str, name: str, **fields: object) -> Request:
    return call("PUT", "txn", body=[{"KV": {"Verb": verb, "Key": name, **fields}}])


def send_in_transactions(api: Api, changes: list[Change]) -> WriteResult:
    batches: list[list[Change]] = []
    size = 0
    operations = {change.name: change.request.body[0] for change in changes if change.request}
    for change in (change for change in changes if change.request):
        own_size = len(json.dumps(operations[change.name])) + 2
        if not batches or len(batches[-1]) == MAX_OPERATIONS or size + own_size > MAX_BYTES:
            batches.append([])
            size = 0
        batches[-1].append(change)
        size += own_size
    requests = [call("PUT", "txn", body=[operations[change.name] for change in batch]) for batch in batches]
    result = WriteResult([change for change in changes if not change.request])
    for batch, response in zip(batches, api.send(*requests)):
        if response.ok:
            result.made += batch
        else:
            result.rejections.append(f"Can't write {list_names(change.name for change in batch)}: {response}")
            result.refused += batch if is_refusal(response) else []
    return result
