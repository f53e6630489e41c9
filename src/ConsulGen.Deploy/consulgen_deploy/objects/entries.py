"""Configuration entries.

Consul adds defaults and renames keys, so the deployment state has two fingerprints for each: of what was written, and
of what Consul returned then. The second is empty if Consul doesn't have the object. Both are empty for an entry that a
run was about to write. With the "fields" that Consul returned, a run can tell which ones somebody else has added.

The state also has the CreateIndex of each deleted entry. If Consul has the entry again with that index, a restore has
brought it back. With another index, it is somebody else's.
"""

from __future__ import annotations

from ..consul.api import Api, Json, Request, Response, call
from ..model.bundle import Bundle
from ..model.contract import fingerprint
from ..model.errors import ApiError
from .changes import Change, Verb, WriteResult, adopt, send_changes
from .fields import describe_differences, find_lost_fields, flatten
from .kind import ObjectKind, Scope

KIND = "entry"
DELETED = "deleted-entry"  # for the records of their "tenancy" and "indexes"
VOLATILE_KEYS = ("CreateIndex", "ModifyIndex", "Hash", "Status")  # Consul itself changes them.
# All but exported-services (agent/consul/config_replication.go), and those that only Consul itself writes.
REPLICATED_KINDS = (
    "api-gateway",
    "control-plane-request-limit",
    "file-system-certificate",
    "http-route",
    "ingress-gateway",
    "inline-certificate",
    "jwt-provider",
    "mesh",
    "proxy-defaults",
    "sameness-group",
    "service-defaults",
    "service-intentions",
    "service-resolver",
    "service-router",
    "service-splitter",
    "tcp-route",
    "terminating-gateway",
)
TENANCY_PARAMETERS = {"namespace": "ns", "partition": "partition"}


class ConfigEntries(ObjectKind):
    names = (KIND,)
    plural = "configuration entries"
    retries_rejections = False

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_entries(scope.bundle, scope.datacenter))

    def compare(self, scope: Scope) -> list[Change]:
        if scope.datacenter in scope.cluster.secondaries:  # It can have records from its time as a primary.
            return []
        wanted = read_entries(scope.bundle, scope.datacenter)
        recorded = scope.state.records_of(KIND)
        # A datacenter that has become the primary one has copied the entries of the old one.
        copied = {name: one for state in scope.cluster_states for name, one in state.objects.get(KIND, {}).items()}
        changes = compare_entries(scope.api, wanted, {**copied, **recorded})
        return changes + list_old_entries(scope.api, wanted, recorded, scope.state.records_of(DELETED))

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        wanted, records = read_entries(scope.bundle, scope.datacenter), scope.state.records_of(KIND)
        result = send_changes(scope.api, changes)
        written = {change.name: wanted[change.name] for change in result.made if change.name in wanted}
        records.update(describe_entries(scope.api, written))
        return result

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        known = {**scope.state.records_of(DELETED), **scope.state.records_of(KIND)}
        records = {name: one for name, one in known.items() if name.startswith(REPLICATED_KINDS)}
        return {f"{KIND}:{name}": fingerprint_stored(body) for name, body in read_recorded(api, records).items()}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        responses = api.send_with_any_token(*(call("GET", "config/{}", kind) for kind in REPLICATED_KINDS))
        lists = [response.body for kind, response in zip(REPLICATED_KINDS, responses) if exists(kind, response)]
        wanted = read_entries(scope.bundle, scope.datacenter)
        found = {name_entry(entry): entry for entries in lists for entry in entries or []}
        return {f"{KIND}:{name}": fingerprint_stored(entry) for name, entry in found.items() if name not in wanted}

    def record_intent(self, scope: Scope) -> None:
        records = scope.state.records_of(KIND)
        for name, entry in read_entries(scope.bundle, scope.datacenter).items():
            records.setdefault(name, {"written": "", "stored": "", "tenancy": find_tenancy(entry)})

    def record_adoption(self, scope: Scope, change: Change) -> None:
        """`write` has recorded it."""

    def forget(self, scope: Scope, change: Change) -> None:
        super().forget(scope, change)
        if change.verb is Verb.RELEASE:
            scope.state.records_of(DELETED).pop(change.name, None)

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        records, different = scope.state.records_of(KIND), {change.name for change in changes}
        wanted = read_entries(scope.bundle, scope.datacenter)
        unwritten = {name for name, record in records.items() if not record["written"]} - different
        records.update(describe_entries(scope.api, {name: wanted[name] for name in wanted if name in unwritten}))

    def record_deletions(self, scope: Scope, changes: list[Change]) -> None:
        recorded, deleted = scope.state.records_of(KIND), scope.state.records_of(DELETED)
        records = {change.name: recorded[change.name] for change in changes if change.name in recorded}
        for name, index in read_create_indexes(scope.api, records).items():
            deleted.setdefault(name, {"tenancy": records[name]["tenancy"], "indexes": []})["indexes"].append(index)


def read_entries(bundle: Bundle, datacenter: str) -> Json:
    """By KIND/NAME, in the order in which Consul accepts them."""
    entries = bundle.read_directory(f"cluster/{datacenter}/config/").values()
    return {name_entry(entry): entry for entry in entries}


def name_entry(entry: Json) -> str:
    return f"{entry['Kind']}/{entry.get('Name') or entry['Kind']}"


def find_tenancy(entry: Json) -> dict[str, str]:
    """As parameters of a URL."""
    return {TENANCY_PARAMETERS[key.lower()]: value for key, value in entry.items() if key.lower() in TENANCY_PARAMETERS}


def call_entry(method: str, name: str, tenancy: dict[str, str]) -> Request:
    query = "&".join(f"{key}={{}}" for key in tenancy)
    return call(method, "config/{}?" + query if query else "config/{}", name, *tenancy.values())


def list_stored(api: Api, tenancies: dict[str, dict[str, str]]) -> Json:
    """Of the entries with these names, KIND/NAME, those that one request for each kind finds.

    A list can fail, and leaves out what the token may not read. So each of the others needs a request of its own.
    """
    groups: dict[Request, list[str]] = {}
    for name, tenancy in tenancies.items():
        groups.setdefault(call_entry("GET", name.partition("/")[0], tenancy), []).append(name)
    groups = {request: names for request, names in groups.items() if len(names) > 1}
    stored: Json = {}
    for names, response in zip(groups.values(), api.send_with_any_token(*groups)):
        listed = {name_entry(entry): entry for entry in response.body or []} if response.ok else {}
        stored.update((name, listed[name]) for name in names if name in listed)
    return stored


def read_stored(api: Api, entries: Json) -> Json:
    """For the bundle's entries, by KIND/NAME. None for one that doesn't exist. Raises ApiError if that is unknown."""
    tenancies = {name: find_tenancy(entry) for name, entry in entries.items()}
    stored = list_stored(api, tenancies)
    others = [name for name in entries if name not in stored]
    return {**stored, **dict(zip(others, api.read(*(call_entry("GET", name, tenancies[name]) for name in others))))}


def read_recorded(api: Api, records: Json) -> Json:
    """The recorded entries that exist, by KIND/NAME. Raises ApiError unless Consul says of each one whether it does."""
    stored = list_stored(api, {name: record["tenancy"] for name, record in records.items()})
    others = [name for name in records if name not in stored]
    responses = api.send_with_any_token(*(call_entry("GET", name, records[name]["tenancy"]) for name in others))
    return {**stored, **{name: one.body for name, one in zip(others, responses) if exists(name, one)}}


def describe_entries(api: Api, entries: Json) -> Json:
    """What the deployment state records for each entry, by KIND/NAME."""
    stored = read_stored(api, entries)
    return {name: describe_entry(entry, stored[name]) for name, entry in entries.items()}


def describe_entry(entry: Json, body: Json | None) -> Json:
    stored, fields = fingerprint_stored(body) if body else "", list(flatten(body or {}))
    return {"written": fingerprint(entry), "stored": stored, "fields": fields, "tenancy": find_tenancy(entry)}


def fingerprint_stored(body: Json) -> str:
    return fingerprint({key: body[key] for key in body if key not in VOLATILE_KEYS})


def exists(name: str, response: Response) -> bool:
    """Raises ApiError if the response to a request for that entry doesn't say."""
    # Another version or edition can reject an old entry's kind or namespace.
    is_absent = response.status in (400, 404) or "invalid config entry kind" in str(response.body)
    if not response.ok and not is_absent:
        raise ApiError(f"The configuration entry {name} can't be read: {response}")
    return response.ok


def read_create_indexes(api: Api, records: Json) -> dict[str, int]:
    """Of the entries that exist. Raises ApiError if that is unknown."""
    return {name: body["CreateIndex"] for name, body in read_recorded(api, records).items()}


def compare_entries(api: Api, entries: Json, recorded: Json) -> list[Change]:
    changes = []
    stored = read_stored(api, entries)
    for name, entry in entries.items():
        request, record, body = call("PUT", "config", body=entry), recorded.get(name, {}), stored[name]
        if not body:
            changes.append(Change(Verb.CREATE, KIND, name, request))
        elif not record.get("written"):
            details = describe_differences(list_fields(body), list_fields(entry))
            changes += [adopt(KIND, name, request, details)] if details or not record else []
        elif (record["written"], record["stored"]) != (fingerprint(entry), fingerprint_stored(body)):
            losses = find_lost_fields(f"entry {name}", list_fields(body), [*list_fields(entry), *record["fields"]])
            changes.append(Change(Verb.UPDATE, KIND, name, request, losses=losses))
    return changes


def list_fields(entry: Json) -> Json:
    """The mesh entry has no name in some versions."""
    return flatten({**entry, "Name": ""})


def list_old_entries(api: Api, entries: Json, recorded: Json, deleted: Json) -> list[Change]:
    changes = []
    indexes = read_create_indexes(api, deleted)
    restored = {name: record for name, record in deleted.items() if indexes.get(name) in record["indexes"]}
    for name, record in {**restored, **recorded}.items():
        if name not in entries:
            changes.append(Change(Verb.DELETE, KIND, name, call_entry("DELETE", name, record["tenancy"])))
    return changes
