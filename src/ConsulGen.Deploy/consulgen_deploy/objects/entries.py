"""Configuration entries. Consul adds defaults to them, and changes the spelling of some values."""

from __future__ import annotations

import re
from urllib.parse import urlencode

from ..consul.api import Api, Json, Request, Response, call
from ..model.bundle import Bundle
from ..model.contract import fingerprint
from ..model.errors import ApiError
from .changes import Item
from .fields import count_seconds, fingerprint_fields, flatten, fold
from .kind import ObjectKind, Scope

KIND = "entry"
DEFAULTED_KEYS = ("weight", "clockskewseconds")  # Consul sets or rounds these (agent/structs/config_entry_*.go).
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

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_entries(scope.bundle, scope.datacenter))

    def read(self, scope: Scope) -> list[Item]:
        if scope.datacenter in scope.cluster.secondaries:  # It can have records from its time as a primary.
            return []
        wanted = {
            (name, find_tenancy(entry)): entry for name, entry in read_entries(scope.bundle, scope.datacenter).items()
        }
        items = [Item(KIND, *pair) for pair in dict.fromkeys([*wanted, *scope.list_known(KIND)])]
        stored, unlisted = list_stored(scope.api, items)
        # A list leaves out what the token may not read. So only for a deleted entry it is proof enough.
        needed = [item for item in items if (item.name, item.place) in wanted or scope.manages(item)]
        others = list({item.key: item for item in [*needed, *unlisted] if item.key not in stored}.values())
        for item, response in zip(others, scope.api.send_with_any_token(*(call_entry("GET", one) for one in others))):
            if scope.api.login.lacks_right([str(response)]):
                item.missing_right = describe_right(item.name)
            elif exists(item.name, response, is_wanted=(item.name, item.place) in wanted):
                stored[item.key] = response.body
        for item in items:
            body, entry = stored.get(item.key), wanted.get((item.name, item.place))
            if body:
                item.live, item.identity = list_fields(body), str(body["CreateIndex"])
                item.revision = body["ModifyIndex"]
                if any(source.get("LegacyID") for source in body.get("Sources") or []):
                    item.side_effect = (
                        f"The intentions of {body['Name']} lose their IDs (`LegacyID`). After this change, "
                        "`consul intention create` and other tools that use IDs fail for that service."
                    )
            if entry:
                item.wanted, item.source = list_fields(entry), fingerprint(entry)
                item.grants_access = entry["Kind"] in GRANTING_KINDS
                item.write = call("PUT", "config?cas={}", str(item.revision), body=entry)
            else:
                item.remove = call_entry("DELETE", item, cas=item.revision)
        return items

    def fingerprint_intent(self, fields: Json) -> str:
        kept = {path: value for path, value in fields.items() if value and not fold(path).endswith(DEFAULTED_KEYS)}
        return fingerprint_fields({path: normalize(value) for path, value in kept.items()})

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        items = [Item(KIND, name, place) for name, place in scope.list_known(KIND) if name.startswith(REPLICATED_KINDS)]
        stored, unlisted = list_stored(api, items)
        responses = api.send_with_any_token(*(call_entry("GET", item) for item in unlisted))
        stored.update((item.key, one.body) for item, one in zip(unlisted, responses) if exists(item.name, one))
        return {one.prune_name: fingerprint_fields(list_fields(stored[one.key])) for one in items if one.key in stored}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        responses = api.send_with_any_token(*(call("GET", "config/{}", kind) for kind in REPLICATED_KINDS))
        lists = [response.body for kind, response in zip(REPLICATED_KINDS, responses) if exists(kind, response)]
        wanted = read_entries(scope.bundle, scope.datacenter)
        found = {name_entry(entry): entry for entries in lists for entry in entries or []}
        foreign = {name: entry for name, entry in found.items() if name not in wanted}
        return {f"{KIND}:{name}": fingerprint_fields(list_fields(entry)) for name, entry in foreign.items()}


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
    query = "&".join(filter(None, [item.place, urlencode(parameters)]))
    return call(method, f"config/{{}}?{query}".removesuffix("?"), item.name)


def list_stored(api: Api, items: list[Item]) -> tuple[Json, list[Item]]:
    """Returns the entries that one request for each kind finds, by their keys, and the items whose list has failed."""
    groups: dict[tuple[str, str], list[Item]] = {}
    for item in items:
        groups.setdefault((item.name.partition("/")[0], item.place), []).append(item)
    responses = api.send_with_any_token(*(call_entry("GET", Item(KIND, *group)) for group in groups))
    stored: Json = {}
    unlisted = []
    for (kind, place), response in zip(groups, responses):
        if response.ok:
            stored.update((Item(KIND, name_entry(entry), place).key, entry) for entry in response.body or [])
        else:
            unlisted += groups[kind, place]
    return stored, unlisted


def exists(name: str, response: Response, is_wanted: bool = False) -> bool:
    """Whether the response to a request for that entry has it. Raises ApiError if the response doesn't say."""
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
    return count_seconds(text) if re.fullmatch(r"(\d+(\.\d+)?(ms|[hms]))+", text) else text
