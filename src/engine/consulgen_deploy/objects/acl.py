"""Reads and writes ACL policies, roles and tokens. One kind covers all three, because they link to each other.

The bundle has them in cluster/PRIMARY/acl.json. tokens.py has what is special about tokens.
"""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Sequence
from dataclasses import replace

from ..consul.api import Api, Json, call
from ..model.contract import fingerprint
from ..model.errors import DeployError, list_names
from ..model.options import IN_USE, UNKNOWN_USE
from .acl_items import (
    add_label,
    complete_acl_item,
    create_links,
    find_id,
    list_grant_fields,
    list_links,
    match_by_name,
    remove_label,
)
from .acl_rules import flatten_rules
from .changes import Item, Loss, split_object_key
from .fields import LINKS
from .kind import ObjectKind, Scope, ScopeView, Stage
from .tokens import (
    ANONYMOUS_ID,
    ANONYMOUS_NAME,
    MANAGEMENT,
    POOL_MANAGEMENT,
    describe_foreign_token,
    describe_replaced_token,
    leave_out_imported_tokens,
    list_anonymous_items,
    read_foreign_tokens,
    read_replaced_tokens,
    read_token_items,
)

KINDS = ("token", "role", "policy")  # in the order of deletion: tokens go before what they use
BUILT_IN = "00000000-0000-0000-0000-"  # starts the IDs of the objects that Consul itself creates
DERIVED_KEYS = ("CreateIndex", "CreateTime", "Hash", "ModifyIndex")  # Consul sets these fields itself.
TOKEN_FIELDS = ("AccessorID", "Description", "Local", "ModifyIndex", *LINKS)
POLICY_FIELDS = ("ID", "Name", "Description", "Hash", "ModifyIndex")


class AclObjects(ObjectKind):
    """The policies, roles and tokens of a cluster. Its primary datacenter has them."""

    names = KINDS
    plural = "policies, roles and tokens"
    stage = Stage.BEFORE_SERVERS

    def is_wanted(self, scope: ScopeView) -> bool:
        return scope.datacenter == scope.cluster.primary_datacenter and manages_acls(scope)

    def read(self, scope: Scope) -> list[Item]:
        """Returns the items in the order in which Consul accepts their changes."""
        if not scope.has_token or not self.is_wanted(scope):
            return []
        policies, roles, tokens, login = scope.api.require(
            call("GET", "acl/policies?dc={}", scope.cluster.name, fields=POLICY_FIELDS),
            call("GET", "acl/roles?dc={}", scope.cluster.name),
            # Newer versions of Consul list the secrets too. With `fields`, those never leave the server.
            call("GET", "acl/tokens?dc={}", scope.cluster.name, fields=TOKEN_FIELDS),
            call("GET", "acl/token/self"),
        )
        wanted = scope.bundle.read_acl(scope.cluster) or {"policies": {}, "tokens": {}}
        accessors = {token["AccessorID"] for token in tokens}
        foreign = read_foreign_tokens(scope, wanted["tokens"], accessors, login["AccessorID"])
        report_foreign_tokens(scope, foreign)
        wanted = leave_out_imported_tokens(wanted, foreign)
        replaced = read_replaced_tokens(scope, wanted["tokens"], tokens)
        if replaced and not scope.is_restoring(scope.datacenter):
            raise DeployError(*(describe_replaced_token(name, accessor) for name, accessor in replaced.items()))
        items = [
            *read_policy_items(scope, wanted["policies"], policies),
            *list_role_items(scope, wanted.get("roles", {}), roles or []),
            *list_anonymous_items(scope, wanted.get(ANONYMOUS_NAME), tokens),
            *read_token_items(scope, wanted["tokens"], tokens, login["AccessorID"]),
        ]
        losses = read_losses_of_users(scope, items, tokens, roles or [])
        items = [replace(item, losses=(losses[item.key],)) if item.key in losses else item for item in items]
        # The restore repairs these tokens. Until then, their records must not accept them, because it can still fail.
        items = [item for item in items if item.accessor not in replaced.values()]
        old = sorted((item for item in items if item.wanted is None), key=lambda item: KINDS.index(item.kind))
        return [item for item in items if item.wanted is not None] + old

    def read_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        contents: dict[str, list[str]] = {}  # During a rotation, a token has two values.
        for name, kind, stored in self._read_global_objects(scope, api):
            if name:
                contents.setdefault(name, []).append(fingerprint_replicated(kind, stored))
        return {name: fingerprint(sorted(values)) for name, values in contents.items()}

    def read_foreign_replicated(self, scope: ScopeView, api: Api) -> dict[str, str]:
        foreign = [(kind, stored) for name, kind, stored in self._read_global_objects(scope, api) if not name]
        login = api.require(call("GET", "acl/token/self"))[0]["AccessorID"] if foreign else ""
        return {
            f"{kind}:{stored.get('Name') or find_id(stored)}": fingerprint_replicated(kind, stored)
            for kind, stored in foreign
            if not find_id(stored).startswith(BUILT_IN) and find_id(stored) != login
        }

    def read_unrecorded(self, scope: Scope) -> dict[str, str]:
        """Returns the global objects that have ConsulGen's label, but no record, so that no run would ever delete them.

        The result has each object's description, by "KIND ID".
        """
        items = self.read(scope)
        known = {item.accessor for item in items} | {item.identity for item in items}
        found = {}
        for prune_name, kind, stored in self._read_global_objects(scope, scope.api):
            name = remove_label(scope, stored.get("Description"))
            has_label = stored.get("Description") == add_label(scope, name) and name not in (MANAGEMENT, ANONYMOUS_NAME)
            if has_label and not prune_name and find_id(stored) not in known:
                found[f"{kind} {find_id(stored)}"] = stored["Description"]
        return found

    def replicate_again(self, scope: Scope, names: set[str]) -> None:
        """Writes the objects again, as they are.

        A secondary can get the list from one server, and the objects from another one that lags. It then misses a new
        object for minutes (seen with 1.21.4), and a change until it gets a new leader (acl_replication.go).
        """
        for name, kind, listed in self._read_global_objects(scope, scope.api):
            if name in names:
                [stored] = scope.api.require(call("GET", "acl/{}/{}", kind, find_id(listed)))
                body = {key: value for key, value in stored.items() if key not in DERIVED_KEYS}
                scope.api.require(call("PUT", "acl/{}/{}", kind, find_id(listed), body=body))

    def _read_global_objects(self, scope: ScopeView, api: Api) -> list[tuple[str, str, Json]]:
        """Returns three values for each global object: its KIND:NAME, its kind, and the object as Consul lists it.

        KIND:NAME is empty if no run has ever recorded the object. A secondary datacenter that doesn't replicate tokens
        lists the tokens of the primary.
        """
        if not scope.has_token or not self.is_wanted(scope):
            return []
        names = {
            record.identity: split_object_key(key)[0]
            for state in scope.states.datacenters.values()
            for key in (*state.former_objects, *state.objects)
            for record in state.list_object_records(key)
        }
        if f"token:{ANONYMOUS_NAME}" in scope.state.objects:
            names[ANONYMOUS_ID] = f"token:{ANONYMOUS_NAME}"
        return [(names.get(find_id(stored), ""), kind, stored) for kind, stored in read_global_objects(api)]

    def before_changes(self, scope: Scope) -> None:
        """Notes which host owns each object. If the operator later prunes a host, its objects are pruned with it."""
        wanted = scope.bundle.read_acl(scope.cluster) if self.is_wanted(scope) else {}
        for kind, key in (("policy", "policies"), ("role", "roles"), ("token", "tokens")):
            for name, item in wanted.get(key, {}).items():
                scope.state.owners[f"{kind}:{name}"] = item.get("owner", "")
        for name, owner in find_remote_owners(wanted, scope.datacenter).items():
            scope.state.owners[f"policy:{name}"] = wanted["policies"][name].get("owner", owner)
        if ANONYMOUS_NAME in wanted:
            scope.state.owners[f"token:{ANONYMOUS_NAME}"] = ""


def report_foreign_tokens(scope: Scope, foreign: dict[str, str]) -> None:
    """Raises DeployError, because the plan has promised their permissions. An imported cluster keeps its tokens.

    foreign: the accessor IDs of the bundle's tokens that somebody else has created, by name.
    """
    foreign = {name: accessor for name, accessor in foreign.items() if not POOL_MANAGEMENT.match(name)}
    if not foreign:
        return
    # A restore must finish first. The next deployment then reports the tokens.
    if not scope.bundle.contract.is_imported and not scope.is_restoring(scope.datacenter):
        errors = [describe_foreign_token(name, accessor) for name, accessor in foreign.items()]
        raise DeployError(*errors[:20], "To keep tokens of an existing cluster as they are, set `imported: true`.")
    scope.notes.append(
        f"These tokens keep their permissions, because ConsulGen didn't create them: {list_names(list(foreign))}. To "
        "replace them with tokens that follow the inventory, run `consulgen secrets --rotate tokens.json`."
    )


def read_global_objects(api: Api) -> list[tuple[str, Json]]:
    """Returns each policy, role and global token, with its kind. Raises ApiError."""
    lists = api.require(
        call("GET", "acl/tokens", fields=TOKEN_FIELDS),
        call("GET", "acl/roles"),
        call("GET", "acl/policies", fields=POLICY_FIELDS),
    )
    found = []
    for kind, listed in zip(KINDS, lists):
        found += [(kind, stored) for stored in listed or [] if not stored.get("Local")]
    return found


def read_descriptions(api: Api) -> dict[str, str]:
    """Returns the description of each global object, by "KIND ID". Raises ApiError."""
    return {f"{kind} {find_id(stored)}": stored.get("Description") or "" for kind, stored in read_global_objects(api)}


def manages_acls(scope: ScopeView) -> bool:
    """Whether the bundle has ACL objects, or an earlier one had some that are still there."""
    owned = (name for datacenter in scope.cluster.datacenters for name in scope.states[datacenter].owners)
    has_old_objects = any(name.startswith((*KINDS, "auth-method")) for name in owned)
    return bool(scope.bundle.read_acl(scope.cluster)) or (not scope.cluster.management_token and has_old_objects)


def find_remote_owners(wanted: Json, primary: str) -> dict[str, str]:
    """Returns an owner for each policy that only the tokens of secondary datacenters use, by the policy's name.

    The owner is "DATACENTER/", for the first of these datacenters. `wanted` is the content of acl.json.
    """
    users: dict[str, set[str]] = {name: set() for name in wanted.get("policies", {})}
    for token in wanted.get("tokens", {}).values():
        for name in users.keys() & set(token.get("policies", [])):
            users[name].add(token.get("owner", primary).partition("/")[0])
    return {name: f"{min(names)}/" for name, names in users.items() if names and primary not in names}


def fingerprint_replicated(kind: str, stored: Json) -> str:
    """Returns a fingerprint that is the same in each datacenter that has replicated the object's rights."""
    return fingerprint([find_id(stored), stored["Hash"] if kind == "policy" else list_links(stored)])


def read_losses_of_users(
    scope: Scope, items: Sequence[Item], tokens: Sequence[Json], roles: Sequence[Json]
) -> dict[str, Loss]:
    """Returns a loss for each old policy or role that unmanaged tokens or roles may still use, by `Item.key`.

    Consul deletes a policy although tokens link to it. `tokens` and `roles` are those of the primary datacenter.
    """
    # Consul has these policies and roles, and the bundle no longer does.
    old = [item for item in items if item.wanted is None and item.live is not None and item.kind != "token"]
    if not old:
        return {}
    all_tokens = list(tokens)
    unreachable = []
    requests = [call("GET", "acl/tokens?dc={}", name, fields=TOKEN_FIELDS) for name in scope.cluster.secondaries]
    for secondary, response in zip(scope.cluster.secondaries, scope.api.send(*requests)):
        if response.ok:
            all_tokens += [token for token in response.body if token.get("Local")]
        else:
            unreachable.append(secondary)

    managed_ids = {record.identity for item in items for record in scope.state.list_object_records(item.key)}
    managed_ids |= {item.accessor for item in items if item.is_derived or scope.manages(item)}
    links_by_user = {
        f"the token {find_id(token)}": list_links(token) for token in all_tokens if find_id(token) not in managed_ids
    }
    links_by_user |= {f"the role {role['Name']}": list_links(role) for role in roles if role["ID"] not in managed_ids}

    losses = {}
    for item in old:
        # This is the key that list_links gives a link to the item.
        link = f"Roles[{item.name}]" if item.kind == "role" else f"Policies[{item.name}]"
        subject = f"The {item.kind} {item.name}"
        users = [user for user, links in links_by_user.items() if link in links]
        if users:
            losses[item.key] = Loss(IN_USE, f"{subject} is still used by {list_names(users)}")
        # An object that has an owner, such as a host's policy, isn't assumed to have unseen users.
        elif unreachable and not scope.state.owners.get(item.prune_name):
            losses[item.key] = Loss(UNKNOWN_USE, f"{subject} may be used by local tokens in {list_names(unreachable)}")
    return losses


def hash_policy(body: Json) -> str:
    """Returns the hash that Consul's list has for a policy that is for all datacenters."""
    text = body["Name"] + body["Description"] + body["Rules"]
    return base64.b64encode(hashlib.blake2b(text.encode(), digest_size=32).digest()).decode()


def read_policy_items(scope: Scope, wanted: Json, listed: Sequence[Json]) -> list[Item]:
    """Returns the items of the policies. Raises ApiError.

    Consul's list has no rules, but it has a hash. So only a policy whose hash doesn't fit the bundle's rules is read.
    """
    pairs = match_by_name(scope, "policy", wanted, listed)
    stored = {name: {**policy, "Rules": wanted.get(name, {}).get("rules", "")} for name, policy in pairs if policy}
    with_other_rules = [name for name, policy in stored.items() if policy["Hash"] != hash_policy(policy)]
    bodies = scope.api.require(*(call("GET", "acl/policy/{}", stored[name]["ID"]) for name in with_other_rules))
    stored.update(zip(with_other_rules, bodies))

    items = []
    for name, listed_policy in pairs:
        item = Item("policy", name)
        body = None
        if policy := wanted.get(name):
            body = {"Name": name, "Description": add_label(scope, policy["description"]), "Rules": policy["rules"]}
            is_managed = scope.manages(item) or listed_policy.get("Description") == body["Description"]
            # A "declared" policy is written out in the inventory. ConsulGen derives all others from the hosts.
            item = replace(item, is_derived=is_managed and not policy.get("declared"))
        items.append(complete_acl_item(scope, item, "policy", body, stored.get(name, {}), list_policy_fields))
    return items


def list_policy_fields(policy: Json) -> Json:
    fields = {key: policy[key] for key in ("Name", "Description", "Datacenters") if policy.get(key)}
    return {**fields, **flatten_rules(policy["Rules"])}


def list_role_items(scope: ScopeView, wanted: Json, listed: Sequence[Json]) -> list[Item]:
    items = []
    for name, current in match_by_name(scope, "role", wanted, listed):
        role = wanted.get(name)
        body = None
        if role is not None:
            body = {"Name": name, "Description": add_label(scope, role.get("description", "")), **create_links(role)}
        items.append(complete_acl_item(scope, Item("role", name), "role", body, current, list_grant_fields))
    return items
