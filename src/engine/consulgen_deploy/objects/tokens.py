"""Matches the bundle's ACL tokens with those in Consul, and rotates the management token.

ConsulGen derives each token's accessor ID from its secret. So it finds its tokens in Consul's list without sending any
secret, and the two values of a rotated token are two separate tokens in Consul.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import replace

from ..consul.api import Api, Json, call
from ..model.errors import ApiError, list_names
from ..model.options import TOKENS_REPLACED
from ..model.secrets import derive_accessor
from ..model.state import ObjectRecord, abbreviate_accessor
from .acl_items import add_label, complete_acl_item, create_links, list_grant_fields, list_links
from .changes import Item, Loss, Verb
from .kind import Scope, ScopeView

MANAGEMENT = "management"
# Such as dc1.servers.management. Consul itself creates this token, when a pool of servers starts.
POOL_MANAGEMENT = re.compile(r"[^.]+\.[^.]+\.management\b")
ANONYMOUS_NAME = "anonymous"
ANONYMOUS_ID = "00000000-0000-0000-0000-000000000002"
GLOBAL_MANAGEMENT_ID = "00000000-0000-0000-0000-000000000001"  # of Consul's built-in policy


def read_token_items(scope: Scope, wanted: Json, listed: Sequence[Json], login: str) -> list[Item]:
    """Returns an item for each value of each token. Its qualifier is the start of its accessor ID. Raises ApiError.

    wanted: the tokens of acl.json, by name. listed: the tokens in Consul. login: the accessor ID of the run's token.
    """
    unmatched = {abbreviate_accessor(token["AccessorID"]): token for token in listed}

    def match_token(name: str, accessor: str, body: Json | None = None, is_derived: bool = False) -> Item:
        """Takes the token out of `unmatched`, and returns its item. Without a body, the run deletes the token."""
        qualifier = abbreviate_accessor(accessor)
        stored = unmatched.pop(qualifier, {})
        has_newer_value = name in wanted or name == MANAGEMENT
        item = Item(
            "token",
            name,
            qualifier,
            is_derived=is_derived,
            accessor=stored.get("AccessorID", ""),
            removal=Verb.EXPIRE if has_newer_value else Verb.DELETE,
        )
        return complete_acl_item(scope, item, "token", body, stored, list_grant_fields)

    # The bundle's tokens. During a rotation, the previous value stays as it is, until the secrets drop it.
    items = []
    for name, token in wanted.items():
        accessor = scope.secrets.resolve_accessor(token)
        body = {"AccessorID": accessor, "Description": add_label(scope, name), **create_links(token)}
        is_new = abbreviate_accessor(accessor) not in unmatched
        if is_new:
            body["SecretID"] = scope.secrets.resolve(token)
        # A token that the inventory doesn't declare is for ConsulGen's own agents, so a run repairs it without asking.
        item = match_token(name, accessor, body, is_derived=not token.get("declared"))

        previous_secret = scope.secrets.find_previous(token)
        previous = unmatched.get(abbreviate_accessor(derive_accessor(previous_secret))) if previous_secret else None
        if previous:
            unchanged = match_token(name, previous["AccessorID"], body=previous, is_derived=True)
            items += [item, unchanged]
        elif previous_secret and is_new:
            items.append(replace(item, losses=read_lost_rights(scope.api, name, previous_secret, body)))
        else:
            items.append(item)

    # Retired management tokens. A restore, or a server's `initial_management`, can bring one back with another ID.
    kept = {login, *read_accessors(scope.api, [scope.secrets.find_previous(scope.cluster.management_token)])}
    for accessor in read_accessors(scope.api, scope.secrets.list_retired_tokens()) - kept:
        items.append(match_token(MANAGEMENT, accessor, is_derived=True))

    # The other tokens that earlier runs have written.
    handled = {*map(abbreviate_accessor, kept), *(item.qualifier for item in items)}
    for name, qualifier in scope.list_known("token"):
        if qualifier and qualifier not in handled:
            items.append(match_token(name, qualifier))
    return items


def read_replaced_tokens(scope: Scope, wanted: Json, listed: Sequence[Json]) -> dict[str, str]:
    """Returns the accessor ID of each token of the bundle that has another secret in Consul, by name.

    Somebody can delete a token, and give its accessor ID to a new one. That changes the ModifyIndex, so only the
    secrets of tokens with a new index are decrypted and tried. After a promotion, the records have no index, and the
    tokens are trusted. Raises ApiError.
    """
    revisions = {token["AccessorID"]: token["ModifyIndex"] for token in listed}
    changed = {}
    for name, token in wanted.items():
        accessor = scope.secrets.resolve_accessor(token)
        record = scope.state.objects.get(Item("token", name, abbreviate_accessor(accessor)).key)
        if record and record.revision and accessor in revisions and revisions[accessor] != record.revision:
            changed[name] = accessor
    stored = scope.api.read_tokens(scope.secrets.resolve(wanted[name]) for name in changed)
    return {name: changed[name] for name, token in zip(changed, stored) if token is None}


def describe_replaced_token(name: str, accessor: str) -> str:
    return (
        f"The token {name} was replaced outside ConsulGen by one with an unknown secret. Delete that token in Consul, "
        f"and try again. Its accessor ID is {accessor}."
    )


def delete_replaced_tokens(scope: Scope) -> list[str]:
    """Deletes the restored tokens that have an accessor ID of the bundle, but another secret. Returns their names.

    The indexes of restored tokens say nothing, so it tries each secret. Raises ApiError.
    """
    wanted = scope.bundle.read_acl(scope.cluster).get("tokens", {})
    if not wanted or not scope.has_token or scope.datacenter != scope.cluster.primary_datacenter:
        return []
    [listed] = scope.api.require(call("GET", "acl/tokens?dc={}", scope.cluster.name, fields=("AccessorID",)))
    existing = {token["AccessorID"] for token in listed}
    accessors = {name: scope.secrets.resolve_accessor(token) for name, token in wanted.items()}
    names = [name for name in wanted if accessors[name] in existing]
    stored = scope.api.read_tokens(scope.secrets.resolve(wanted[name]) for name in names)
    replaced = [name for name, token in zip(names, stored) if token is None]
    scope.api.require(*(call("DELETE", "acl/token/{}", accessors[name]) for name in replaced))
    return replaced


def list_anonymous_items(scope: ScopeView, wanted: Json | None, listed: Sequence[Json]) -> list[Item]:
    """Returns the item of the anonymous token, or nothing if ConsulGen doesn't manage that token.

    Consul always has this token. So it counts as absent while it has no rights, and its removal only resets its rights.
    """
    item = Item("token", ANONYMOUS_NAME)
    if wanted is None and not scope.manages(item):
        return []
    without_rights = {"AccessorID": ANONYMOUS_ID, "Description": "Anonymous Token"}
    body = None
    if wanted is not None:
        body = {**without_rights, "Description": add_label(scope, ANONYMOUS_NAME), **create_links(wanted)}
    stored = next((token for token in listed if token["AccessorID"] == ANONYMOUS_ID), {})
    item = complete_acl_item(scope, item, "token", body, {"ModifyIndex": 0, **without_rights, **stored}, list_links)
    item = replace(item, identity="", remove=call("PUT", "acl/token/{}", ANONYMOUS_ID, body=without_rights))

    # Without rights, `live` is empty. If a run has given it rights, that stays a change by somebody else, which needs
    # --adopt. Otherwise, None makes the token count as absent.
    should_have_rights = wanted is not None and item.key in scope.state.objects
    if not item.live and not should_have_rights:
        item = replace(item, live=None)
    return [item]


def read_foreign_tokens(scope: Scope, wanted: Json, accessors: set[str], login: str) -> dict[str, str]:
    """Returns the accessor ID of each token of the bundle that somebody else has created, by name. Raises ApiError.

    Consul accepts the secret of such a token, but has another accessor ID for it than `derive_accessor` returns.

    wanted: the tokens of acl.json, by name.
    accessors: the accessor IDs of the cluster's tokens.
    login: the accessor ID of the run's token.
    """
    derived = {name: scope.secrets.resolve_accessor(token) for name, token in wanted.items()}
    recorded = {record.identity for record in scope.state.objects.values()}
    # Asking about each missing token is only necessary if the cluster has tokens that ConsulGen didn't create.
    has_unmanaged_tokens = bool(accessors - recorded - set(derived.values()) - {ANONYMOUS_ID, login})
    missing = {name: scope.secrets.resolve(wanted[name]) for name in derived if derived[name] not in accessors}
    candidates = [name for name, value in missing.items() if has_unmanaged_tokens or value == scope.api.login.token]
    stored = scope.api.read_tokens(missing[name] for name in candidates)
    found = {name: token["AccessorID"] for name, token in zip(candidates, stored) if token}
    return {name: accessor for name, accessor in found.items() if accessor != derived[name]}


def describe_foreign_token(name: str, accessor: str) -> str:
    return (
        f"The token {name} was created outside ConsulGen, which can't change its permissions. Delete it in Consul, "
        f"and try again. The deployment then creates it with the same secret. Its accessor ID is {accessor}."
    )


def leave_out_imported_tokens(wanted: Json, imported: Collection[str]) -> Json:
    """Returns acl.json without these tokens, and without the policies that ConsulGen has derived only for them."""
    tokens = {name: token for name, token in wanted["tokens"].items() if name not in imported}
    grants = [*tokens.values(), *wanted.get("roles", {}).values(), wanted.get(ANONYMOUS_NAME) or {}]
    unused = {policy for name in imported for policy in wanted["tokens"][name].get("policies", [])}
    unused -= {policy for grant in grants for policy in grant.get("policies", [])}
    unused -= {name for name, policy in wanted["policies"].items() if policy.get("declared")}
    policies = {name: policy for name, policy in wanted["policies"].items() if name not in unused}
    return {**wanted, "tokens": tokens, "policies": policies}


def read_accessors(api: Api, secrets: Sequence[str]) -> set[str]:
    """Returns the accessor IDs of those of the tokens that exist. Raises ApiError."""
    return {token["AccessorID"] for token in api.read_tokens(filter(None, secrets)) if token}


def read_lost_rights(api: Api, name: str, previous: str, new: Json) -> tuple[Loss, ...]:
    """Returns a loss if a rotation replaces an imported token with one that has fewer rights. Raises ApiError.

    `previous` is the secret of the imported token, and `new` is the body of the token that replaces it.
    """
    [old] = api.read_tokens([previous])
    if old is None or list_links(old).keys() <= list_links(new).keys():
        return ()
    links = [link["Name"] for key in ("Policies", "Roles") for link in old.get(key) or []]
    rights = list_names(links) or "its identities"
    return (Loss(TOKENS_REPLACED, f"The token {name} replaces a token that gets its permissions from {rights}"),)


def rotate_management_token(scope: Scope, token: str, keeps_old: bool) -> None:
    """Creates the new management token, while the API still logs in with an older one. Raises ApiError.

    Unless `keeps_old` is set, it records the older token as managed, so that a later step can delete it.
    """
    [old] = scope.api.require(call("GET", "acl/token/self"))
    accessor = derive_accessor(token)
    record_management_tokens(scope, [accessor] if keeps_old else [accessor, old["AccessorID"]])
    [existing] = scope.api.send(call("GET", "acl/token/{}", accessor))
    if not existing.ok:
        body = {"AccessorID": accessor, "SecretID": token, "Description": add_label(scope, MANAGEMENT)}
        scope.api.require(call("PUT", "acl/token", body={**body, "Policies": [{"ID": GLOBAL_MANAGEMENT_ID}]}))


def record_management_tokens(scope: Scope, accessors: Sequence[str]) -> None:
    """Saves these tokens as managed, so that a run deletes them as soon as the secrets don't have them."""
    for accessor in accessors:
        scope.state.objects[Item("token", MANAGEMENT, abbreviate_accessor(accessor)).key] = ObjectRecord(accessor)
    scope.save_state()


def close_bootstrap(api: Api) -> None:
    """Uses up the one ACL bootstrap that Consul allows. Raises ApiError unless it is used up afterwards."""
    [response] = api.send(call("PUT", "acl/bootstrap"))
    if response.ok:
        api.require(call("DELETE", "acl/token/{}", response.body["AccessorID"]))
    elif "no longer allowed" not in str(response.body):
        raise ApiError(f"{api.transport.name}: can't verify that ACL bootstrap is disabled: {response}")
