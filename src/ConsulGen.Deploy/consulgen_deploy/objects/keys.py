"""Keys of the KV store. They are written with check-and-set.

Any write without flags resets a key's flags, so they can't mark our keys. The deployment state has their names.
"""

import base64
import json
import os
from collections.abc import Container
from dataclasses import replace

from ..consul.api import Api, Json, Request, call
from ..model.errors import ApiError, count, list_names
from .changes import Change, Verb, WriteResult
from .fields import show
from .kind import ObjectKind, Scope, list_intended, record_ownership

KIND = "key"
RELEASED = "released key"  # records of keys that were managed until `once` or --release left them to others
# The limits of a transaction (agent/txn_endpoint.go): 64 operations in Consul 1.7, and 512 KiB of JSON.
MAX_OPERATIONS = 64
MAX_BYTES = 500_000
MAX_READS = 4 * MAX_OPERATIONS  # For more keys, an operation reads all with a prefix,
MIN_GROUP = 8  # if at least this many of them have it.


class Keys(ObjectKind):
    """kv.json has the values by name: of the keys that are `managed`, and of those that are created only `once`."""

    names = (KIND,)
    plural = "keys"

    def is_wanted(self, scope: Scope) -> bool:
        return any(scope.read_json("kv.json").values())

    def compare(self, scope: Scope) -> list[Change]:
        wanted, owned = scope.read_json("kv.json"), set(scope.state.records_of(KIND))
        intended = list_intended(scope.state, KIND)
        changes = compare_keys(scope.api, wanted.get("managed", {}), wanted.get("once", {}), owned, intended)
        return [replace(change, is_locked=False) for change in changes] if scope.is_restored else changes

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        return send_in_transactions(scope.api, changes)

    def record_intent(self, scope: Scope) -> None:
        wanted = {name for part in scope.read_json("kv.json").values() for name in part}
        names = wanted - scope.state.records_of(KIND).keys()
        list_intended(scope.state, KIND).update(dict.fromkeys(sorted(names), True))

    def forget(self, scope: Scope, change: Change) -> None:
        super().forget(scope, change)
        if change.verb is Verb.RELEASE:  # A restore must not take it back.
            scope.state.records_of(RELEASED)[change.name] = True

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        wanted = scope.read_json("kv.json")
        managed, once = wanted.get("managed", {}), wanted.get("once", {})
        released = {*scope.state.records_of(RELEASED), *(once.keys() & scope.state.records_of(KIND).keys())}
        scope.state.objects[RELEASED] = dict.fromkeys(sorted(released - managed.keys()), True)
        record_ownership(scope.state, KIND, managed, changes)


def read_keys(api: Api, names: list[str]) -> Json:
    """Those that exist, by name. Consul's `get-tree` also returns all keys with longer names."""
    prefixes = shorten_names(names)

    def call_all(verb_for_one: str) -> list[Request]:
        operations = [
            {"KV": {"Verb": verb_for_one if covered == [prefix] else "get-tree", "Key": prefix}}
            for prefix, covered in prefixes.items()
        ]
        starts = range(0, len(operations), MAX_OPERATIONS)
        return [call("PUT", "txn", body=operations[start : start + MAX_OPERATIONS]) for start in starts]

    try:
        bodies = api.read(*call_all("get-or-empty"))
    except ApiError as error:
        if "unknown KV verb" not in str(error):  # as in old versions
            raise
        bodies = api.read(*call_all("get-tree"))
    items = {result["KV"]["Key"]: result["KV"] for body in bodies for result in body["Results"] or []}
    return {name: items[name] for name in names if name in items and items[name]["ModifyIndex"]}


def shorten_names(names: list[str]) -> dict[str, list[str]]:
    """Prefixes, each with the names that it stands for. They are as long as MAX_READS allows, so that they cover few
    keys of others. None leaves its top-level directory, because another one can have all of Vault's data."""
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


def compare_keys(
    api: Api, managed: dict[str, str], once: dict[str, str], owned: set[str], intended: Container[str] = ()
) -> list[Change]:
    """managed, once: values by name. The latter are only created. owned: the names that earlier runs have written."""
    wanted = {**managed, **once}
    stored = read_keys(api, sorted(wanted.keys() | owned))
    changes = []
    for name, text in wanted.items():
        value = base64.b64encode(text.encode()).decode()
        item = stored.get(name)
        if item is None:
            changes.append(Change(Verb.CREATE, KIND, name, call_key("cas", name, Value=value, Index=0)))
        elif name in managed and (item["Value"] or "") != value:
            request = call_key("cas", name, Value=value, Index=item["ModifyIndex"], Flags=item["Flags"])
            change = Change(Verb.UPDATE, KIND, name, request, is_locked=bool(item.get("Session")))
            if name not in owned:
                change = replace(change, is_foreign=True, details=describe_value(item["Value"] or "", text))
            changes.append(change)
        elif name in managed and name not in owned and name not in intended:
            changes.append(Change(Verb.ADOPT, KIND, name, None, is_foreign=True))
    for name in sorted((owned - wanted.keys()) & stored.keys()):
        request = call_key("delete-cas", name, Index=stored[name]["ModifyIndex"])
        changes.append(Change(Verb.DELETE, KIND, name, request, is_locked=bool(stored[name].get("Session"))))
    return changes


def describe_value(stored: str, text: str) -> tuple[str, ...]:
    """stored: in Base64. It isn't shown, because others keep secrets in keys, and the output gets into logs."""
    data = base64.b64decode(stored)
    return (f"Value: (hidden, {count(len(data), 'byte')}) -> {show(text)}",)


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
    return result
