"""Reads prepared queries. Consul has no check-and-set for them, so a write can replace a concurrent change."""

from __future__ import annotations

from dataclasses import replace

from ..consul.api import Json, call
from .changes import Item
from .fields import flatten
from .kind import ObjectKind, Scope, ScopeView

KIND = "query"


class PreparedQueries(ObjectKind):
    """The queries of queries.json. It has their bodies by name, in lower case."""

    names = (KIND,)
    plural = "prepared queries"

    def is_wanted(self, scope: ScopeView) -> bool:
        return bool(scope.read_json("queries.json"))

    def read(self, scope: Scope) -> list[Item]:
        wanted = scope.read_json("queries.json")
        names = scope.list_names(KIND, wanted)
        if not names:
            return []
        [listed] = scope.api.read(call("GET", "query"))
        # ConsulGen can't tell unnamed queries apart. The exception is a template, because only one can be unnamed.
        stored = {query["Name"].lower(): query for query in listed or [] if query["Name"] or query["Template"]["Type"]}
        missing_rights = scope.api.read_missing_rights(KIND, [name for name in names if name not in stored])
        return [
            create_query_item(name, wanted.get(name), stored.get(name), missing_rights.get(name, "")) for name in names
        ]


def create_query_item(name: str, wanted: Json | None, stored: Json | None, missing_right: str) -> Item:
    """Returns the item for the bundle's query and Consul's query. Each of them is None if it doesn't exist."""
    item = Item(KIND, name, missing_right=missing_right)
    write = call("POST", "query", body=wanted)
    if stored:
        path = f"query/{stored['ID']}"
        write = call("PUT", path, body=wanted)
        item = replace(item, live=flatten_query(stored), identity=stored["ID"], remove=call("DELETE", path))
    if wanted is not None:
        item = replace(item, wanted=flatten_query(wanted), write=write)
    return item


def flatten_query(query: Json) -> Json:
    """Returns the fields by which two queries are compared.

    It leaves out the name, whose case an update can change, and the token's secret. Consul returns unset fields with
    zero values, so it leaves those out too, except in filters for metadata.
    """
    fields = flatten({**query, "ID": "", "Name": "", "Token": query.get("Token") and "hidden"})
    return {path: value for path, value in fields.items() if value or "Meta[" in path}
