"""What all ACL objects have in common: the label in their description, their links, and how they become an `Item`.

A "grant" here is a token or a role: something that gets its rights from links to policies, roles and identities.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ..consul.api import Json, call
from .changes import Item
from .fields import LINKS, flatten
from .kind import ScopeView


def add_label(scope: ScopeView, description: str) -> str:
    """Returns the description with a label for people at its end. Only the deployment state says what is managed."""
    return f"{remove_label(scope, description)} (consulgen {scope.bundle.contract.name})"


def remove_label(scope: ScopeView, description: str | None) -> str:
    return (description or "").removesuffix(f" (consulgen {scope.bundle.contract.name})")


def find_id(stored: Json) -> str:
    """Returns the ID by which Consul's API addresses an object. For an auth method, that is its name."""
    return str(stored.get("AccessorID") or stored.get("ID") or stored["Name"])


def complete_acl_item(
    scope: ScopeView, item: Item, endpoint: str, body: Json | None, stored: Json, list_fields: Callable[[Json], Json]
) -> Item:
    """Returns the item of an ACL object with its values and its requests.

    endpoint: the path below /v1/acl/, such as "policy".
    body: what the bundle wants to write. None if the bundle lacks the object.
    stored: what Consul has. Empty if Consul lacks the object.
    list_fields: returns the fields by which `body` and `stored` are compared.
    """

    def without_label(value: Json) -> Json:
        return {**value, "Description": remove_label(scope, value.get("Description"))}

    # Somebody can have deleted any token because it has leaked, even one that ConsulGen needs for its agents.
    item = replace(item, grants_access=item.kind == "token" or not item.is_derived)
    path = endpoint
    if stored:
        path = f"{endpoint}/{find_id(stored)}"
        identity = str(stored["CreateIndex"]) if endpoint == "auth-method" else find_id(stored)
        item = replace(item, live=list_fields(without_label(stored)), revision=stored["ModifyIndex"], identity=identity)
    if body is not None:
        return replace(item, wanted=list_fields(without_label(body)), write=call("PUT", "acl/{}", path, body=body))
    if not stored:
        return item

    unlabeled = without_label(stored)
    if unlabeled["Description"] != stored.get("Description"):
        release_body = {key: value for key, value in unlabeled.items() if value}
        item = replace(item, release=call("PUT", "acl/{}", path, body=release_body))
    return replace(item, remove=call("DELETE", "acl/{}", path))


def match_by_name(scope: ScopeView, kind: str, wanted: Json, listed: Sequence[Json]) -> list[tuple[str, Json]]:
    """Returns each wanted or known name with Consul's object, which is empty if it is missing. Consul ignores case."""
    unmatched = {stored["Name"].lower(): stored for stored in listed}
    return [(name, unmatched.pop(name.lower(), {})) for name in scope.list_names(kind, wanted)]


def create_links(grant: Json) -> Json:
    """Returns the policies, roles and identities of a token or role in acl.json, as Consul's API takes them."""
    links = {}
    if "policies" in grant:
        links["Policies"] = [{"Name": name} for name in grant["policies"]]
    if "roles" in grant:
        links["Roles"] = [{"Name": name} for name in grant["roles"]]
    if grant.get("node_identities"):  # Consul before 1.8.1 rejects NodeIdentities, even an empty list.
        links["NodeIdentities"] = grant["node_identities"]
    return links


def list_links(grant: Json) -> Json:
    """Returns a flat field for each policy, role and identity of a token or role, such as Policies[dns]."""
    return {f"{kind}[{name_link(link)}]": True for kind in LINKS for link in grant.get(kind) or []}


def name_link(link: Json) -> str:
    """Returns the name of a linked policy or role. An identity has none, so it gets its values, such as "web1 dc1"."""
    if link.get("Name"):
        return str(link["Name"])
    return " ".join(str(value) for _, value in sorted(flatten(link).items(), reverse=True))


def list_grant_fields(grant: Json) -> Json:
    return {**{key: grant[key] for key in ("Name", "Description") if grant.get(key)}, **list_links(grant)}
