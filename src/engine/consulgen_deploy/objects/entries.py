"""Reads and writes configuration entries.

An item's name is KIND/NAME, and its qualifier is the namespace and partition.

Consul adds defaults to an entry, and changes the spelling of some values. So the deployment state also records a
fingerprint of the body that a run has sent.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from urllib.parse import urlencode

from ..consul.api import Api, Json, Request, Response, call
from ..model.bundle import Bundle
from ..model.constants import ENTRY_KINDS
from ..model.contract import fingerprint, parse_version
from ..model.errors import ApiError
from .changes import Item
from .fields import count_seconds, fingerprint_fields, flatten, fold
from .kind import ObjectKind, Scope, ScopeView

KIND = "entry"
DEFAULTED_KEYS = ("weight", "clockskewseconds")  # Consul sets or rounds these (agent/structs/config_entry_*.go).
# Secondary datacenters replicate these kinds, but not exported-services (agent/consul/config_replication.go).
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
# These kinds grant access. If somebody has deleted such an entry, a run doesn't create it again without --adopt.
GRANTING_KINDS = (
    "api-gateway",
    "exported-services",
    "http-route",
    "ingress-gateway",
    "jwt-provider",
    "service-intentions",
    "tcp-route",
    "terminating-gateway",
)


class ConfigEntries(ObjectKind):
    names = (KIND,)
    plural = "configuration entries"
    retries_rejections = False

    def is_wanted(self, scope: ScopeView) -> bool:
        return bool(read_entries(scope.bundle, scope.datacenter))

    def read(self, scope: Scope) -> list[Item]:
        """Returns an item for each entry that the bundle has, or that the deployment state knows."""
        # A secondary gets its entries by replication. It can still have records from its time as a primary.
        if scope.datacenter in scope.cluster.secondaries:
            return []
        entries = read_entries(scope.bundle, scope.datacenter)
        wanted = {(name, find_tenancy(entry)): entry for name, entry in entries.items()}
        items = [Item(KIND, name, tenancy) for name, tenancy in dict.fromkeys([*wanted, *scope.list_known(KIND)])]
        stored, unlisted = read_entry_lists(scope.api, items)

        # A list silently leaves out what the token may not read. So ask for each missing entry that should exist.
        expected = [item for item in items if (item.name, item.qualifier) in wanted or scope.manages(item)]
        missing = {item.key: item for item in [*expected, *unlisted] if item.key not in stored}
        responses = scope.api.send_with_any_token(*(call_entry("GET", item) for item in missing.values()))
        unreadable = set()
        for item, response in zip(missing.values(), responses):
            if scope.api.login.lacks_right([str(response)]):
                unreadable.add(item.key)
            elif has_entry(item.name, response, is_wanted=(item.name, item.qualifier) in wanted):
                stored[item.key] = response.body

        return [
            complete_entry_item(
                item,
                wanted.get((item.name, item.qualifier)),
                stored.get(item.key),
                is_unreadable=item.key in unreadable,
            )
            for item in items
        ]

    def fingerprint_intent(self, fields: Json) -> str:
        """Returns a fingerprint that ignores empty fields, the fields that Consul sets, and spelling."""
        kept = {path: value for path, value in fields.items() if value and not fold(path).endswith(DEFAULTED_KEYS)}
        return fingerprint_fields({path: normalize(value) for path, value in kept.items()})

    def read_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        known = scope.list_known(KIND)
        items = [Item(KIND, name, tenancy) for name, tenancy in known if name.startswith(REPLICATED_KINDS)]
        stored, unlisted = read_entry_lists(api, items)
        responses = api.send_with_any_token(*(call_entry("GET", item) for item in unlisted))
        for item, response in zip(unlisted, responses):
            if has_entry(item.name, response):
                stored[item.key] = response.body
        present = [item for item in items if item.key in stored]
        return {item.prune_name: fingerprint_fields(list_fields(stored[item.key])) for item in present}

    def read_foreign_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        # A server logs an error for each kind that it doesn't know.
        versions = {server.version for server in scope.bundle.contract.servers_in(scope.datacenter)}
        kinds = [kind for kind in REPLICATED_KINDS if not versions or any(knows_kind(one, kind) for one in versions)]
        responses = api.send_with_any_token(*(call("GET", "config/{}", kind) for kind in kinds))
        lists = [response.body for kind, response in zip(kinds, responses) if has_entry(kind, response)]
        wanted = read_entries(scope.bundle, scope.datacenter)
        found = {name_entry(entry): entry for entries in lists for entry in entries or []}
        foreign = {name: entry for name, entry in found.items() if name not in wanted}
        return {f"{KIND}:{name}": fingerprint_fields(list_fields(entry)) for name, entry in foreign.items()}


def knows_kind(version: str, kind: str) -> bool:
    """Whether a Consul such as 2.1.1 or 1.21.4+ent has this kind of config entry. An unknown version may have it."""
    if not version:
        return True
    since = ENTRY_KINDS[kind]
    return parse_version(version) >= parse_version(since) and (version.endswith("+ent") or not since.endswith("+ent"))


def complete_entry_item(item: Item, wanted: Json | None, stored: Json | None, is_unreadable: bool) -> Item:
    """Returns the item with the bundle's entry and Consul's entry. Each of them is None if it doesn't exist."""
    if is_unreadable:
        item = replace(item, missing_right=describe_right(item.name))
    if stored:
        item = replace(
            item,
            live=list_fields(stored),
            identity=str(stored["CreateIndex"]),
            revision=stored["ModifyIndex"],
            side_effect=describe_lost_intention_ids(stored),
        )
    if not wanted:
        return replace(item, remove=call_entry("DELETE", item, cas=item.revision))
    return replace(
        item,
        wanted=list_fields(wanted),
        source=fingerprint(wanted),
        grants_access=wanted["Kind"] in GRANTING_KINDS,
        write=call("PUT", "config?cas={}", str(item.revision), body=wanted),
    )


def describe_lost_intention_ids(stored: Json) -> str:
    """Returns a warning if the entry has intentions from Consul's legacy API, or else an empty text."""
    if not any(source.get("LegacyID") for source in stored.get("Sources") or []):
        return ""
    return (
        f"The intentions of {stored['Name']} lose their IDs (`LegacyID`). After this change, "
        "`consul intention create` and other tools that use IDs fail for that service."
    )


def read_entries(bundle: Bundle, datacenter: str) -> Json:
    """Returns the bundle's entries by KIND/NAME, in the order in which Consul accepts them."""
    entries = bundle.read_directory(f"cluster/{datacenter}/config/").values()
    return {name_entry(entry): entry for entry in entries}


def name_entry(entry: Json) -> str:
    return f"{entry['Kind']}/{entry.get('Name') or entry['Kind']}"


def find_tenancy(entry: Json) -> str:
    """Returns the entry's namespace and partition, as the query of a URL."""
    return urlencode(
        {TENANCY_PARAMETERS[key.lower()]: entry[key] for key in entry if key.lower() in TENANCY_PARAMETERS}
    )


def call_entry(method: str, item: Item, **parameters: int) -> Request:
    """Returns a request for the item's entry, in its namespace and partition."""
    query = "&".join(filter(None, [item.qualifier, urlencode(parameters)]))
    return call(method, "config/{}?" + query if query else "config/{}", item.name)


def read_entry_lists(api: Api, items: Sequence[Item]) -> tuple[Json, list[Item]]:
    """Lists all entries of the items' kinds, with one request for each kind and tenancy.

    Returns the entries by `Item.key`, and the items for which Consul has rejected the request.
    """
    groups: dict[tuple[str, str], list[Item]] = {}
    for item in items:
        kind = item.name.partition("/")[0]
        groups.setdefault((kind, item.qualifier), []).append(item)
    responses = api.send_with_any_token(*(call_entry("GET", Item(KIND, kind, tenancy)) for kind, tenancy in groups))
    stored: Json = {}
    unlisted = []
    for (kind, tenancy), response in zip(groups, responses):
        if response.ok:
            for entry in response.body or []:
                stored[Item(KIND, name_entry(entry), tenancy).key] = entry
        else:
            unlisted += groups[kind, tenancy]
    return stored, unlisted


def has_entry(name: str, response: Response, is_wanted: bool = False) -> bool:
    """Whether Consul has the entry, by its response to a GET. Raises ApiError if the response doesn't tell."""
    # Another version or edition can reject an old entry's kind or namespace.
    is_unknown_kind = response.status == 400 or "invalid config entry kind" in str(response.body)
    if not response.ok and response.status != 404 and (is_wanted or not is_unknown_kind):
        raise ApiError(f"The configuration entry {name} can't be read: {response}")
    return response.ok


def describe_right(name: str) -> str:
    """Returns the ACL rule that a token needs to read the entry KIND/NAME."""
    kind, _, service = name.partition("/")
    if kind == "service-intentions":
        return f'service "{service}" {{ policy = "read", intentions = "read" }}'
    is_of_service = kind.startswith("service-") or kind.endswith("-gateway")
    return f'service "{service}" {{ policy = "read" }}' if is_of_service else 'operator = "read"'


def list_fields(entry: Json) -> Json:
    """Returns the entry's flat fields. They lack the name, because the mesh entry has none in some versions."""
    return flatten({**entry, "Name": ""})


def normalize(value: object) -> object:
    """Returns one spelling of a value. Consul turns 90s into 1m30s, and changes the case of protocols and methods."""
    text = str(value).lower()
    is_duration = re.fullmatch(r"(\d+(\.\d+)?(ms|[hms]))+", text)  # such as 1m30s or 0.5s
    return count_seconds(text) if is_duration else text
