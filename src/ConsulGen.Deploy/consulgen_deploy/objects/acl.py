"""Policies, roles and tokens. One listing covers them, because they link to each other."""

from __future__ import annotations

import base64
import functools
import hashlib
import uuid
from dataclasses import dataclass, replace

from ..consul.api import Api, Json, Request, call
from ..model.contract import Cluster, fingerprint
from ..model.errors import ApiError, list_names
from ..model.options import IN_USE, TOKENS_REPLACED, UNKNOWN_USE
from ..model.secrets import Secrets
from ..model.state import DatacenterState
from .changes import Change, Loss, Verb, adopt
from .fields import describe_differences, find_lost_fields, flatten, flatten_rules
from .kind import ObjectKind, Scope, Stage

KINDS = ("token", "role", "policy")  # in the order of deletion: tokens go before what they use
MANAGEMENT = "management"
ANONYMOUS_NAME = "anonymous"
ANONYMOUS_ID = "00000000-0000-0000-0000-000000000002"
GLOBAL_MANAGEMENT_ID = "00000000-0000-0000-0000-000000000001"  # of Consul's built-in policy
BUILT_IN = "00000000-0000-0000-0000-"  # starts the IDs of the objects that Consul itself creates
DERIVED_KEYS = ("CreateIndex", "CreateTime", "Hash", "ModifyIndex")  # Consul sets them.
TOKEN_RIGHTS = ("Policies", "Roles", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies")
TOKEN_FIELDS = ("AccessorID", "Description", "Local", *TOKEN_RIGHTS)


@dataclass(frozen=True)
class Ownership:
    """ConsulGen marks the ACL objects that it writes. The state has those that it has adopted as they were."""

    mark: str
    state: DatacenterState

    @classmethod
    def from_scope(cls, scope: Scope) -> Ownership:
        return cls(create_mark(scope.bundle.contract.name), scope.state)

    def includes(self, kind: str, item: Json) -> bool:
        is_anonymous = item.get("AccessorID") == ANONYMOUS_ID
        name = ANONYMOUS_NAME if is_anonymous else item.get("Name", "")
        return has_mark(item, self.mark) or name in self.state.objects.get(kind, {})

    def compare(self, kind: str, name: str, request: Request, current: Json, known: tuple[str, ...]) -> list[Change]:
        """request: writes the object. known: the fields that an inventory can set."""
        live, wanted = (self._flatten(item) for item in (current, request.body))
        details = describe_differences(live, wanted)
        if not self.includes(kind, current):
            return [adopt(kind, name, request, details)]
        losses = find_lost_fields(f"{kind} {name}", live, known)
        return [Change(Verb.UPDATE, kind, name, request, losses=losses)] if details else []

    def remove(self, kind: str, name: str, path: str, item: Json) -> Change:
        """path: below acl/. item: the complete object."""
        body = {**item, "Description": item["Description"].removesuffix(self.mark)}
        release = call("PUT", "acl/{}", path, body=body) if has_mark(item, self.mark) else None
        return Change(Verb.DELETE, kind, name, call("DELETE", "acl/{}", path), release=release)

    def add_mark(self, description: str) -> str:
        return description.removesuffix(self.mark) + self.mark

    def _flatten(self, item: Json) -> Json:
        links = {key: sorted(link["Name"] for link in item.get(key) or []) for key in ("Policies", "Roles")}
        own = {"Description": item.get("Description", "").removesuffix(self.mark), **links}
        fields = flatten({**item, **own, "ID": "", "AccessorID": "", "Local": False, "Rules": ""})
        return {**fields, **flatten_rules(item.get("Rules", ""))}


class AclObjects(ObjectKind):
    """The primary datacenter has them for the whole cluster."""

    names = KINDS
    plural = "policies, roles and tokens"
    stage = Stage.BEFORE_SERVERS

    def is_wanted(self, scope: Scope) -> bool:
        return scope.datacenter == scope.cluster.primary_datacenter and manages_acls(scope)

    def compare(self, scope: Scope) -> list[Change]:
        if not scope.has_token or not self.is_wanted(scope):
            return []
        wanted = scope.bundle.read_acl(scope.cluster) or {"policies": {}, "tokens": {}}
        return compare_acl(scope.api, wanted, scope.cluster, scope.secrets, Ownership.from_scope(scope))

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        mark = create_mark(scope.bundle.contract.name)
        contents: dict[str, list[object]] = {}  # During a rotation, a token has two values.
        for kind, item in list_global_objects(api) if scope.has_token and self.is_wanted(scope) else []:
            if has_mark(item, mark):
                content = item["Hash"] if kind == "policy" else [item.get("AccessorID"), sorted(list_rights(item))]
                contents.setdefault(f"{kind}:{name_managed(item, mark)}", []).append(content)
        return {name: fingerprint(sorted(values, key=str)) for name, values in contents.items()}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        mark = create_mark(scope.bundle.contract.name)
        if not scope.has_token or not self.is_wanted(scope):
            return {}
        [login] = api.require(call("GET", "acl/token/self"))
        contents = {}
        for kind, item in list_global_objects(api):
            identifier = item.get("AccessorID") or item["ID"]
            if not has_mark(item, mark) and not identifier.startswith(BUILT_IN) and identifier != login["AccessorID"]:
                content = item["Hash"] if kind == "policy" else sorted(list_rights(item))
                contents[f"{kind}:{item.get('Name') or identifier}"] = fingerprint([identifier, content])
        return contents

    def replicate_again(self, scope: Scope, names: set[str]) -> None:
        """A secondary can get the list from one server, and the objects from another one that lags. It then misses a
        new object for minutes (seen with 1.21.4), and a change until it gets a new leader (acl_replication.go)."""
        mark = create_mark(scope.bundle.contract.name)
        for kind, item in list_global_objects(scope.api) if scope.has_token and self.is_wanted(scope) else []:
            if has_mark(item, mark) and f"{kind}:{name_managed(item, mark)}" in names:
                identifier = item.get("AccessorID") or item["ID"]
                [stored] = scope.api.require(call("GET", "acl/{}/{}", kind, identifier))
                body = {key: value for key, value in stored.items() if key not in DERIVED_KEYS}
                scope.api.require(call("PUT", "acl/{}/{}", kind, identifier, body=body))

    def record_intent(self, scope: Scope) -> None:
        wanted = scope.bundle.read_acl(scope.cluster) if self.is_wanted(scope) else {}
        for kind, key in (("policy", "policies"), ("role", "roles"), ("token", "tokens")):
            for name, item in wanted.get(key, {}).items():
                scope.state.owners[f"{kind}:{name}"] = item.get("owner", "")
        for name, owner in find_remote_owners(wanted, scope.datacenter).items():
            scope.state.owners[f"policy:{name}"] = wanted["policies"][name].get("owner", owner)
        if ANONYMOUS_NAME in wanted:
            scope.state.owners[f"token:{ANONYMOUS_NAME}"] = ""


def manages_acls(scope: Scope) -> bool:
    """Whether the bundle has ACL objects, or an earlier one had some that are still there."""
    return bool(scope.bundle.read_acl(scope.cluster)) or (
        not scope.cluster.management_token and any(state.owners for state in scope.cluster_states)
    )


def find_remote_owners(wanted: Json, primary: str) -> dict[str, str]:
    """A policy that only the hosts of other datacenters use goes with the first of them. Its owner is DATACENTER/."""
    users: dict[str, set[str]] = {name: set() for name in wanted.get("policies", {})}
    for token in wanted.get("tokens", {}).values():
        for name in users.keys() & set(token.get("policies", [])):
            users[name].add(token.get("owner", primary).partition("/")[0])
    return {name: f"{min(names)}/" for name, names in users.items() if names and primary not in names}


def list_global_objects(api: Api) -> list[tuple[str, Json]]:
    """Each with its kind. A secondary datacenter that doesn't replicate tokens lists those of the primary one."""
    policies, roles, tokens = api.require(
        call("GET", "acl/policies", fields=("ID", "Name", "Description", "Hash")),
        call("GET", "acl/roles"),
        call("GET", "acl/tokens", fields=TOKEN_FIELDS),
    )
    lists = {"policy": policies, "role": roles, "token": tokens}
    return [(kind, item) for kind, items in lists.items() for item in items or [] if not item.get("Local")]


@functools.cache
def derive_accessor(secret: str) -> str:
    """It follows from the secret, so a list of tokens shows which ones exist. It doesn't reveal the secret."""
    return str(uuid.UUID(bytes=hashlib.sha256(f"accessor of {secret}".encode()).digest()[:16]))


def create_mark(bundle_name: str) -> str:
    """Ends the description of the ACL objects that ConsulGen writes. See Ownership."""
    return f" (consulgen {bundle_name})"


def has_mark(item: Json, mark: str) -> bool:
    return str(item.get("Description") or "").endswith(mark)


def name_managed(item: Json, mark: str) -> str:
    """A token has no name, so its description holds it."""
    return str(item.get("Name") or item["Description"].removesuffix(mark))


def compare_acl(api: Api, wanted: Json, cluster: Cluster, secrets: Secrets, owned: Ownership) -> list[Change]:
    """wanted: acl.json of the bundle. Returns the changes in the order in which Consul accepts them."""
    policies, roles, tokens, login = api.require(
        call("GET", "acl/policies?dc={}", cluster.name, fields=("ID", "Name", "Description", "Hash")),
        call("GET", "acl/roles?dc={}", cluster.name),
        # In newer versions, this list contains the secrets. They stay on the server.
        call("GET", "acl/tokens?dc={}", cluster.name, fields=TOKEN_FIELDS),
        call("GET", "acl/token/self"),
    )
    mark, kept = owned.mark, {login["AccessorID"], ANONYMOUS_ID}
    wanted = leave_out_adopted_tokens(api, wanted, [t for t in tokens if t["AccessorID"] not in kept], mark, secrets)
    changes = compare_policies(api, wanted["policies"], policies, owned)
    changes += compare_roles(wanted.get("roles", {}), roles or [], owned)
    changes += compare_anonymous(wanted.get(ANONYMOUS_NAME), tokens, owned)
    previous = secrets.find_previous(cluster.management_token)
    if previous:
        [response] = api.send(call("GET", "acl/token/self", token=previous))
        if response.ok:
            kept.add(response.body["AccessorID"])
    # A restore, or a server's `initial_management`, brings a dropped token back without the mark.
    for response in api.send(*(call("GET", "acl/token/self", token=old) for old in secrets.list_retired_tokens())):
        accessor = response.body["AccessorID"] if response.ok else login["AccessorID"]
        if accessor not in kept:
            kept.add(accessor)
            changes.append(Change(Verb.EXPIRE, "token", MANAGEMENT, call("DELETE", "acl/token/{}", accessor)))
    changes += compare_tokens(api, wanted["tokens"], tokens, owned, secrets, kept)
    removals = sorted((change for change in changes if change.is_removal), key=lambda change: KINDS.index(change.kind))
    removals = add_users(api, cluster, removals, tokens, roles or [], owned)
    return [change for change in changes if not change.is_removal] + removals


def add_users(
    api: Api, cluster: Cluster, removals: list[Change], tokens: list[Json], roles: list[Json], owned: Ownership
) -> list[Change]:
    """Consul deletes a policy or role although tokens link to it. They lose its rights."""
    if all(change.kind == "token" for change in removals):
        return removals
    requests = [call("GET", "acl/tokens?dc={}", name, fields=TOKEN_FIELDS) for name in cluster.secondaries]
    responses = dict(zip(cluster.secondaries, api.send(*requests)))
    tokens = tokens + [one for answer in responses.values() if answer.ok for one in answer.body if one.get("Local")]
    silent = [name for name, response in responses.items() if not response.ok]
    foreign = {f"the token {token['AccessorID']}": token for token in tokens if not owned.includes("token", token)} | {
        f"the role {role['Name']}": role for role in roles if not owned.includes("role", role)
    }
    rights = {name: list_rights(item) for name, item in foreign.items()}

    def find_losses(change: Change) -> tuple[Loss, ...]:
        link = ({"policy": "Policies", "role": "Roles"}.get(change.kind), change.name)
        users = [name for name, own in rights.items() if link in own]
        subject = f"The {change.kind} {change.name}"
        if users:
            return (Loss(IN_USE, f"{subject} is still used by {list_names(users)}"),)
        if silent and link[0] and not owned.state.owners.get(change.prune_name):
            return (Loss(UNKNOWN_USE, f"{subject} may be used by local tokens in {list_names(silent)}"),)
        return ()

    return [replace(change, losses=find_losses(change)) for change in removals]


def leave_out_adopted_tokens(api: Api, wanted: Json, listed: list[Json], mark: str, secrets: Secrets) -> Json:
    """A token that the cluster had before it was taken over stays as it is, so it needs no managed policies.

    listed: the cluster's tokens, except for the anonymous one and the management token.
    """
    marked = {token["AccessorID"] for token in listed if has_mark(token, mark)}
    has_foreign_tokens = len(marked) < len(listed)
    candidates = {}
    for name, token in wanted["tokens"].items():
        value = secrets.resolve(token)
        if derive_accessor(value) not in marked and (has_foreign_tokens or value == api.login.token):
            candidates[name] = value
    responses = api.send(*(call("GET", "acl/token/self", token=value) for value in candidates.values()))
    adopted = set()
    for (name, value), response in zip(candidates.items(), responses):
        # A token that has lost the mark still has the accessor that ConsulGen gave it.
        if response.ok and response.body["AccessorID"] != derive_accessor(value):
            adopted.add(name)
    tokens = {name: token for name, token in wanted["tokens"].items() if name not in adopted}
    grants = [*tokens.values(), *wanted.get("roles", {}).values(), wanted.get(ANONYMOUS_NAME) or {}]
    unused = {policy for name in adopted for policy in wanted["tokens"][name].get("policies", [])}
    unused -= {policy for grant in grants for policy in grant.get("policies", [])}
    policies = {name: policy for name, policy in wanted["policies"].items() if name not in unused}
    return {**wanted, "tokens": tokens, "policies": policies}


def match_by_name(kind: str, wanted: Json, listed: list[Json], owned: Ownership) -> list[tuple[str, Json]]:
    """Each wanted name with the cluster's object, which is empty if it is missing. Then our other objects."""
    found = {item["Name"].lower(): item for item in listed}
    pairs = [(name, found.pop(name.lower(), {})) for name in wanted]
    return pairs + [(item["Name"], item) for item in found.values() if owned.includes(kind, item)]


def hash_policy(body: Json) -> str:
    """As in Consul's list of policies, if the policy is for all datacenters. It saves a request for each policy."""
    text = body["Name"] + body["Description"] + body["Rules"]
    return base64.b64encode(hashlib.blake2b(text.encode(), digest_size=32).digest()).decode()


def compare_policies(api: Api, wanted: Json, listed: list[Json], owned: Ownership) -> list[Change]:
    bodies = {
        name: {"Name": name, "Description": owned.add_mark(policy["description"]), "Rules": policy["rules"]}
        for name, policy in wanted.items()
    }
    pairs = match_by_name("policy", wanted, listed, owned)
    changes = [
        Change(Verb.CREATE, "policy", name, call("PUT", "acl/policy", body=bodies[name]))
        for name, one in pairs
        if not one
    ]
    pairs = [
        (name, one) for name, one in pairs if one and (name not in bodies or one["Hash"] != hash_policy(bodies[name]))
    ]
    complete = api.require(*(call("GET", "acl/policy/{}", current["ID"]) for _, current in pairs))
    for (name, _), current in zip(pairs, complete):
        path = f"policy/{current['ID']}"
        if name in bodies:
            request = call("PUT", "acl/{}", path, body=bodies[name])
            changes += owned.compare("policy", name, request, current, ("Name", "Description", "Rules"))
        else:
            changes.append(owned.remove("policy", name, path, current))
    return changes


def compare_roles(wanted: Json, listed: list[Json], owned: Ownership) -> list[Change]:
    changes = []
    for name, current in match_by_name("role", wanted, listed, owned):
        if name not in wanted:
            changes.append(owned.remove("role", name, f"role/{current['ID']}", current))
            continue
        body = {
            "Name": name,
            "Description": owned.add_mark(wanted[name].get("description", "")),
            **list_links(wanted[name]),
        }
        if current:
            request = call("PUT", "acl/role/{}", current["ID"], body=body)
            changes += owned.compare("role", name, request, current, ("Name", "Description", "Policies"))
        else:
            changes.append(Change(Verb.CREATE, "role", name, call("PUT", "acl/role", body=body)))
    return changes


def compare_anonymous(wanted: Json | None, listed: list[Json], owned: Ownership) -> list[Change]:
    """Consul has this token from the start, so only its rights can be set and reset."""
    current = next((token for token in listed if token["AccessorID"] == ANONYMOUS_ID), {"Description": ""})
    path, empty = f"token/{ANONYMOUS_ID}", {"AccessorID": ANONYMOUS_ID, "Description": "Anonymous Token"}
    if wanted is None:
        reset = replace(
            owned.remove("token", ANONYMOUS_NAME, path, current), request=call("PUT", "acl/{}", path, body=empty)
        )
        return [reset] if owned.includes("token", current) else []
    request = call(
        "PUT", "acl/{}", path, body={**empty, "Description": ANONYMOUS_NAME + owned.mark, **list_links(wanted)}
    )
    if not list_rights(current) and not owned.includes("token", current):
        return [Change(Verb.UPDATE, "token", ANONYMOUS_NAME, request)]
    # The inventory has no description for it.
    current = {**current, "Description": ANONYMOUS_NAME + owned.mark * has_mark(current, owned.mark)}
    return owned.compare("token", ANONYMOUS_NAME, request, current, ("Description", "Policies", "Roles"))


def compare_tokens(
    api: Api, wanted: Json, listed: list[Json], owned: Ownership, secrets: Secrets, kept: set[str]
) -> list[Change]:
    """kept: the accessor IDs of other tokens that must stay."""
    found = {token["AccessorID"]: token for token in listed}
    kept, mark = set(kept), owned.mark
    updates, creations, removals = [], [], []
    for name, token in wanted.items():
        secret, previous = secrets.resolve(token), secrets.find_previous(token)
        accessor = derive_accessor(secret)
        kept.update([accessor, derive_accessor(previous)])
        body = {"AccessorID": accessor, "Description": name + mark, **list_links(token)}
        if token.get("node_identities"):  # Consul before 1.8.1 rejects the key.
            body["NodeIdentities"] = token["node_identities"]
        if accessor not in found:
            request = call("PUT", "acl/token", body={**body, "SecretID": secret})
            is_of_others = previous and derive_accessor(previous) not in found
            losses = find_lost_rights(api, name, previous, body) if is_of_others else ()
            creations.append(Change(Verb.CREATE, "token", name, request, losses=losses))
        elif differs(found[accessor], body):
            losses = find_lost_fields(
                f"token {name}", flatten(found[accessor]), (*body, "Policies", "Roles", "NodeIdentities")
            )
            request = call("PUT", "acl/token/{}", accessor, body=body)
            updates.append(Change(Verb.UPDATE, "token", name, request, losses=losses))
    for accessor, token in found.items():
        if accessor not in kept and has_mark(token, mark):
            name = token["Description"].removesuffix(mark)
            verb = Verb.EXPIRE if name in wanted or name == MANAGEMENT else Verb.DELETE
            removal = owned.remove("token", name, f"token/{accessor}", {key: one for key, one in token.items() if one})
            removals.append(replace(removal, verb=verb, accessor=accessor))
    return updates + creations + removals


def find_lost_rights(api: Api, name: str, previous: str, new: Json) -> tuple[Loss, ...]:
    """For a token that replaces one from before the takeover, or one that Consul has made from a server's files."""
    [old] = api.send(call("GET", "acl/token/self", token=previous))
    if not old.ok or list_rights(old.body) <= list_rights(new):
        return ()
    links = [link["Name"] for key in ("Policies", "Roles") for link in old.body.get(key) or []]
    rights = list_names(links) or "its identities"
    return (Loss(TOKENS_REPLACED, f"The token {name} replaces a token that gets its permissions from {rights}"),)


def list_links(grant: Json) -> Json:
    keys = {"policies": "Policies", "roles": "Roles"}
    return {link: [{"Name": name} for name in grant[key]] for key, link in keys.items() if key in grant}


def list_rights(token: Json) -> set[tuple[str, str]]:
    """A policy that was deleted and created again is no longer among a token's links."""
    return {(kind, item.get("Name") or fingerprint(item)) for kind in TOKEN_RIGHTS for item in token.get(kind) or []}


def differs(current: Json, body: Json) -> bool:
    return list_rights(current) != list_rights(body) or bool(current["Description"] != body["Description"])


def rotate_management_token(api: Api, token: str, mark: str, keeps_old: bool) -> None:
    """The API logs in with an older token. That gets the mark, so it is deleted once the secrets have dropped it."""
    [old] = api.require(call("GET", "acl/token/self"))
    if not keeps_old:
        mark_as_old_management_token(api, old["AccessorID"], mark)
    [existing] = api.send(call("GET", "acl/token/{}", derive_accessor(token)))
    if not existing.ok:
        body = {**describe_management_token(derive_accessor(token), mark), "SecretID": token}
        api.require(call("PUT", "acl/token", body=body))


def mark_as_old_management_token(api: Api, accessor: str, mark: str) -> None:
    api.require(call("PUT", "acl/token/{}", accessor, body=describe_management_token(accessor, mark)))


def describe_management_token(accessor: str, mark: str) -> Json:
    return {"AccessorID": accessor, "Description": MANAGEMENT + mark, "Policies": [{"ID": GLOBAL_MANAGEMENT_ID}]}


def close_bootstrap(api: Api) -> None:
    """Consul allows one. Raises ApiError unless that is used up afterwards."""
    [response] = api.send(call("PUT", "acl/bootstrap"))
    if response.ok:
        api.require(call("DELETE", "acl/token/{}", response.body["AccessorID"]))
    elif "no longer allowed" not in str(response.body):
        raise ApiError(f"{api.transport.name}: can't verify that ACL bootstrap is disabled: {response}")
