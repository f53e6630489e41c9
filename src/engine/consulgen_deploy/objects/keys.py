"""Reads and writes the inventory's keys in the KV store. Each write is a check-and-set, and many share a transaction.

A key with `once: true` is only created. After that, it belongs to the application that writes it.
"""

from __future__ import annotations

import base64
import json
import os
import string
from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..consul.api import Api, Json, Request, call, is_refusal
from ..model.errors import list_names
from .changes import Change, Item, WriteResult
from .kind import ObjectKind, Scope, ScopeView

KIND = "key"
ONCE = "once"  # With this qualifier, the deployment state remembers that a key has had `once: true`.
# The limits of a transaction (agent/txn_endpoint.go): 64 operations in Consul 1.7, and 512 KiB of JSON.
MAX_OPERATIONS = 64
MAX_BYTES = 500_000
MAX_READS = 4 * MAX_OPERATIONS  # If there are more keys than this, one operation reads all keys with a common prefix.
MIN_GROUP = 8  # A prefix is only worth reading if it covers at least this many of the inventory's keys.


class Keys(ObjectKind):
    """The keys of kv.json. That file has two tables of values by key name: "managed", and "once"."""

    names = (KIND,)
    plural = "keys"

    def is_wanted(self, scope: ScopeView) -> bool:
        return any(scope.read_json("kv.json").values())

    def read(self, scope: Scope) -> list[Item]:
        """Returns an item for each wanted or known key, except for existing keys with `once: true`."""
        tables = scope.read_json("kv.json")
        once = tables.get("once", {})
        wanted = {**tables.get("managed", {}), **once}
        names = sorted(scope.list_names(KIND, wanted))
        stored = read_keys(scope.api, names)
        missing_rights = scope.api.read_missing_rights(KIND, [name for name in names if name not in stored])
        # A restore replaces all sessions, so their locks don't count then.
        respects_locks = not scope.is_restoring(scope.datacenter)
        items = []
        for name in names:
            if name in once and name in stored:
                continue
            item = create_key_item(name, wanted.get(name), stored.get(name), respects_locks)
            if name in missing_rights:
                item = replace(item, missing_right=missing_rights[name])
            # If the inventory drops `once`, and nobody has changed the key, ConsulGen takes it back without --adopt.
            if item.live and item.live == item.wanted and Item(KIND, name, ONCE).key in scope.state.former_objects:
                item = replace(item, is_derived=True)
            items.append(item)
        return items

    def write(self, scope: Scope, changes: Sequence[Change]) -> WriteResult:
        return send_in_transactions(scope.api, changes)

    def after_changes(self, scope: Scope) -> None:
        """Releases the keys that are created only once, because they belong to others from then on."""
        for name in scope.read_json("kv.json").get("once", {}):
            scope.state.release_object(Item(KIND, name).key)
            scope.state.release_object(Item(KIND, name, ONCE).key)
        for name in scope.read_json("kv.json").get("managed", {}):
            scope.state.former_objects.pop(Item(KIND, name, ONCE).key, None)


def create_key_item(name: str, text: str | None, stored: Json | None, respects_locks: bool) -> Item:
    """Returns the item for the bundle's value and Consul's key. Each of them is None if it doesn't exist."""
    item = Item(KIND, name)
    index = stored["ModifyIndex"] if stored else 0  # With the index 0, a check-and-set only creates the key.
    if stored:
        item = replace(
            item,
            live={"Value": base64.b64decode(stored["Value"] or "").decode(errors="surrogateescape")},
            identity=str(stored["CreateIndex"]),
            is_locked=respects_locks and bool(stored.get("Session")),
        )
    if text is None:
        return replace(item, remove=call_key("delete-cas", name, Index=index))
    flags = stored["Flags"] if stored else 0  # A write keeps the key's flags.
    return replace(
        item,
        wanted={"Value": text},
        advice=("If an application writes this key, give it `once: true`. Then it stays as it is.",),
        write=call_key("cas", name, Value=base64.b64encode(text.encode()).decode(), Index=index, Flags=flags),
    )


def read_keys(api: Api, names: Sequence[str]) -> Json:
    """Returns those of the keys that exist, by name. Raises ApiError."""
    prefixes = group_by_prefix(names)
    responses = api.send_with_any_token(*create_read_transactions(prefixes, "get-or-empty"))
    bodies = [response.body for response in responses]
    if not all(response.ok for response in responses):
        # Old versions lack the verb get-or-empty, and take it for a write. For any other error, `api.read` raises.
        lacks_verb = any(text in str(bodies) for text in ("unknown KV verb", "Permission denied"))
        bodies = api.read(*create_read_transactions(prefixes, "get-tree" if lacks_verb else "get-or-empty"))
    found = {result["KV"]["Key"]: result["KV"] for body in bodies for result in body["Results"] or []}
    # get-tree also returns other keys with the prefix, and get-or-empty returns a missing key with the index 0.
    return {name: found[name] for name in names if name in found and found[name]["ModifyIndex"]}


def create_read_transactions(prefixes: Mapping[str, list[str]], single_key_verb: str) -> list[Request]:
    """Returns requests that read the groups of `group_by_prefix`. A lone key is read with `single_key_verb`."""
    operations = []
    for prefix, names in prefixes.items():
        verb = single_key_verb if names == [prefix] else "get-tree"
        operations.append({"KV": {"Verb": verb, "Key": prefix}})
    starts = range(0, len(operations), MAX_OPERATIONS)
    return [call("PUT", "txn", body=operations[start : start + MAX_OPERATIONS]) for start in starts]


def group_by_prefix(names: Sequence[str]) -> dict[str, list[str]]:
    """Groups the key names by prefix, so that MAX_READS operations can read them. Returns the names by their prefix.

    It tries shorter and shorter prefixes, and stops at the first length that is enough, so that it reads few unmanaged
    keys. A prefix always includes the whole top-level directory, because another directory can hold all of Vault's
    data.
    """
    reads: list[list[str]] = []
    for length in range(max(map(len, names), default=0), 0, -1):
        groups: dict[str, list[str]] = {}
        for name in names:
            shortest = name.find("/") + 1 or len(name)  # the top-level directory, or else the whole name
            groups.setdefault(name[: max(length, shortest)], []).append(name)
        reads = [group for group in groups.values() if len(group) >= MIN_GROUP]
        reads += [[name] for group in groups.values() if len(group) < MIN_GROUP for name in group]
        if len(reads) <= MAX_READS:
            break
    prefixes: dict[str, list[str]] = {}
    for covered in reads:
        # Consul 2.0 and later refuse a name that ends with a space or with "..", also as a prefix.
        prefix = covered[0] if len(covered) == 1 else os.path.commonprefix(covered).rstrip(string.whitespace + ".")
        prefixes.setdefault(prefix, []).extend(covered)
    return prefixes


def call_key(verb: str, name: str, **fields: object) -> Request:
    return call("PUT", "txn", body=[{"KV": {"Verb": verb, "Key": name, **fields}}])


def send_in_transactions(api: Api, changes: Sequence[Change]) -> WriteResult:
    """Sends the changes in as few transactions as Consul's limits allow. A transaction succeeds or fails as a whole."""
    batches: list[list[Change]] = []
    size = 0
    operations = {change.name: change.request.body[0] for change in changes if change.request}
    for change in (change for change in changes if change.request):
        operation_size = len(json.dumps(operations[change.name])) + len(", ")
        if not batches or len(batches[-1]) == MAX_OPERATIONS or size + operation_size > MAX_BYTES:
            batches.append([])
            size = 0
        batches[-1].append(change)
        size += operation_size
    requests = [call("PUT", "txn", body=[operations[change.name] for change in batch]) for batch in batches]
    result = WriteResult([change for change in changes if not change.request])
    for batch, response in zip(batches, api.send(*requests)):
        if response.ok:
            result.made += batch
        else:
            result.rejections.append(f"Can't write {list_names(change.name for change in batch)}: {response}")
            result.refused += batch if is_refusal(response) else []
    return result
