"""Prepared queries. They have no check-and-set, and no place for a mark."""

from collections.abc import Container

from ..consul.api import Api, Json, call
from .changes import Change, Verb, adopt
from .fields import describe_differences, find_lost_fields, flatten
from .kind import ObjectKind, Scope, list_intended, record_ownership

KIND = "query"
SERVICE_KEYS = ("Service", "OnlyPassing", "Tags", "NodeMeta", "ServiceMeta", "Near", "Connect")
FAILOVER_KEYS = ("NearestN", "Datacenters", "Targets")
# The fields that an inventory can set.
KNOWN = (
    "DNS.TTL",
    "Template",
    *(f"Service.{key}" for key in SERVICE_KEYS),
    *(f"Service.Failover[{key}]" for key in FAILOVER_KEYS),
)


class PreparedQueries(ObjectKind):
    names = (KIND,)
    plural = "prepared queries"

    def is_wanted(self, scope: Scope) -> bool:
        return bool(scope.read_json("queries.json"))

    def compare(self, scope: Scope) -> list[Change]:
        owned, intended = set(scope.state.records_of(KIND)), list_intended(scope.state, KIND)
        return compare_queries(scope.api, scope.read_json("queries.json"), owned, intended)

    def record_intent(self, scope: Scope) -> None:
        names = scope.read_json("queries.json").keys() - scope.state.records_of(KIND).keys()
        list_intended(scope.state, KIND).update(dict.fromkeys(sorted(names), True))

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        record_ownership(scope.state, KIND, scope.read_json("queries.json"), changes)


def compare_queries(api: Api, wanted: Json, owned: set[str], intended: Container[str]) -> list[Change]:
    """wanted: bodies by name, in lower case. owned: the names that earlier runs have written."""
    if not wanted and not owned:
        return []
    # Many queries can be without a name, but only one template.
    listed = [query for query in api.read(call("GET", "query"))[0] or [] if query["Name"] or query["Template"]["Type"]]
    stored = {query["Name"].lower(): query for query in listed}
    changes = []
    for name, body in wanted.items():
        if name not in stored:
            changes.append(Change(Verb.CREATE, KIND, name, call("POST", "query", body=body)))
            continue
        live, request = flatten_query(stored[name]), call("PUT", "query/{}", stored[name]["ID"], body=body)
        details = describe_differences(live, flatten_query(body))
        if name not in owned and (details or name not in intended):
            changes.append(adopt(KIND, name, request, details))
        elif details:
            losses = find_lost_fields(f"query {name}", live, KNOWN)
            changes.append(Change(Verb.UPDATE, KIND, name, request, losses=losses))
    for name in sorted((owned - wanted.keys()) & stored.keys()):
        changes.append(Change(Verb.DELETE, KIND, name, call("DELETE", "query/{}", stored[name]["ID"])))
    return changes


def flatten_query(query: Json) -> Json:
    """Consul returns every field, also if it is 0. An update that names a query in another case keeps the query."""
    fields = flatten({**query, "ID": "", "Name": "", "Token": query.get("Token") and "hidden"})
    return {path: value for path, value in fields.items() if value or "Meta[" in path}
