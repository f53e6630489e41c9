"""Prepared queries. They have no check-and-set."""

from ..consul.api import Json, call
from .changes import Item
from .fields import flatten
from .kind import ObjectKind, Scope

KIND = "query"


class PreparedQueries(ObjectKind):
    """The queries of queries.json. It has their bodies by name, in lower case."""

    names = (KIND,)
    plural = "prepared queries"

    def is_wanted(self, scope: Scope) -> bool:
        return bool(scope.read_json("queries.json"))

    def read(self, scope: Scope) -> list[Item]:
        wanted = scope.read_json("queries.json")
        names = list(dict.fromkeys([*wanted, *(name for name, _ in scope.list_known(KIND))]))
        if not names:
            return []
        [listed] = scope.api.read(call("GET", "query"))
        # Many queries can be without a name, but only one template.
        stored = {query["Name"].lower(): query for query in listed or [] if query["Name"] or query["Template"]["Type"]}
        unreadable = scope.api.find_missing_rights(KIND, [name for name in names if name not in stored])
        items = []
        for name in names:
            item, query = Item(KIND, name, missing_right=unreadable.get(name, "")), stored.get(name)
            method, path = ("PUT", f"query/{query['ID']}") if query else ("POST", "query")
            if query:
                item.live, item.identity, item.remove = flatten_query(query), query["ID"], call("DELETE", path)
            if name in wanted:
                item.wanted, item.write = flatten_query(wanted[name]), call(method, path, body=wanted[name])
            items.append(item)
        return items


def flatten_query(query: Json) -> Json:
    """Returns the fields that aren't 0, because Consul returns all. An update can change the case of the name."""
    fields = flatten({**query, "ID": "", "Name": "", "Token": query.get("Token") and "hidden"})
    return {path: value for path, value in fields.items() if value or "Meta[" in path}
