"""Policies, roles and tokens. One listing covers them, because they link to each other."""

from __future__ import annotations

import base64
import functools
import hashlib
import uuid
from collections.abc import Callable

from ..consul.api import Api, Json, call
from ..model.contract import fingerprint
from ..model.errors import ApiError, list_names
from ..model.options import IN_USE, TOKENS_REPLACED, UNKNOWN_USE
from ..model.state import ObjectRecord, abbreviate_accessor
from .changes import Item, Loss, Verb
from .fields import LINKS, flatten, flatten_rules
from .kind import ObjectKind, Scope, Stage

KINDS = ("token", "role", "policy")  # in the order of deletion: tokens go before what they use
MANAGEMENT = "management"
ANONYMOUS_NAME = "anonymous"
ANONYMOUS_ID = "00000000-0000-0000-0000-000000000002"
GLOBAL_MANAGEMENT_ID = "00000000-0000-0000-0000-000000000001"  # of Consul's built-in policy
BUILT_IN = "00000000-0000-0000-0000-"  # starts the IDs of the objects that Consul itself creates
DERIVED_KEYS = ("CreateIndex", "CreateTime", "Hash", "ModifyIndex")  # Consul sets them.
TOKEN_FIELDS = ("AccessorID", "Description", "Local", "ModifyIndex", *LINKS)
POLICY_FIELDS = ("ID", "Name", "Description", "Hash", "ModifyIndex")


class AclObjects(ObjectKind):
    """The policies, roles and tokens of a cluster. Its primary datacenter has them."""

    names = KINDS
    plural = "policies, roles and tokens"
    stage = Stage.BEFORE_SERVERS

    def is_wanted(self, scope: Scope) -> bool:
        return scope.datacenter == scope.cluster.primary_datacenter and manages_acls(scope)

    def read(self, scope: Scope) -> list[Item]:
        """Returns the items in the order in which Consul accepts their changes."""
        if not scope.has_token or not self.is_wanted(scope):
            return []
        policies, roles, tokens, login = scope.api.require(
            call("GET", "acl/policies?dc={}", scope.cluster.name, fields=POLICY_FIELDS),
            call("GET", "acl/roles?dc={}", scope.cluster.name),
            # In newer versions, this list contains the secrets. They stay on the server.
            call("GET", "acl/tokens?dc={}", scope.cluster.name, fields=TOKEN_FIELDS),
            call("GET", "acl/token/self"),
        )
        wanted = scope.bundle.read_acl(scope.cluster) or {"policies": {}, "tokens": {}}
        wanted = leave_out_adopted_tokens(scope, wanted, {token["AccessorID"] for token in tokens}, login["AccessorID"])
        items = [
            *list_policies(scope, wanted["policies"], policies),
            *list_roles(scope, wanted.get("roles", {}), roles or []),
            *list_anonymous(scope, wanted.get(ANONYMOUS_NAME), tokens),
            *list_tokens(scope, wanted["tokens"], tokens, login["AccessorID"]),
        ]
        old = sorted((item for item in items if item.wanted is None), key=lambda item: KINDS.index(item.kind))
        add_users(scope, items, tokens, roles or [])
        return [item for item in items if item.wanted is not None] + old

    def read_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        contents: dict[str, list[str]] = {}  # During a rotation, a token has two values.
        for name, kind, stored in self._list_global_objects(scope, api):
            if name:
                contents.setdefault(name, []).append(fingerprint_replicated(kind, stored))
        return {name: fingerprint(sorted(values)) for name, values in contents.items()}

    def read_foreign_replicated(self, scope: Scope, api: Api) -> dict[str, str]:
        foreign = [(kind, stored) for name, kind, stored in self._list_global_objects(scope, api) if not name]
        own = api.require(call("GET", "acl/token/self"))[0]["AccessorID"] if foreign else ""
        return {
            f"{kind}:{stored.get('Name') or find_id(stored)}": fingerprint_replicated(kind, stored)
            for kind, stored in foreign
            if not find_id(stored).startswith(BUILT_IN) and find_id(stored) != own
        }

    def list_unrecorded(self, scope: Scope) -> dict[str, str]:
        """Returns the global objects with ConsulGen's label that no run would ever delete, as `read_descriptions`."""
        items = self.read(scope)
        known = {item.accessor for item in items} | {item.identity for item in items}
        found = {}
        for prune_name, kind, stored in self._list_global_objects(scope, scope.api):
            name = remove_mark(scope, stored.get("Description"))
            has_mark = stored.get("Description") == add_mark(scope, name) and name not in (MANAGEMENT, ANONYMOUS_NAME)
            if has_mark and not prune_name and find_id(stored) not in known:
                found[f"{kind} {find_id(stored)}"] = stored["Description"]
        return found

    def replicate_again(self, scope: Scope, names: set[str]) -> None:
        """Writes the objects again, as they are.

        A secondary can get the list from one server, and the objects from another one that lags. It then misses a new
        object for minutes (seen with 1.21.4), and a change until it gets a new leader (acl_replication.go).
        """
        for name, kind, listed in self._list_global_objects(scope, scope.api):
            if name in names:
                [stored] = scope.api.require(call("GET", "acl/{}/{}", kind, find_id(listed)))
                body = {key: value for key, value in stored.items() if key not in DERIVED_KEYS}
                scope.api.require(call("PUT", "acl/{}/{}", kind, find_id(listed), body=body))

    def _list_global_objects(self, scope: Scope, api: Api) -> list[tuple[str, str, Json]]:
        """Returns each object with its kind, and with its prune name if a run has ever recorded it.

        A secondary datacenter that doesn't replicate tokens lists those of the primary one.
        """
        if not scope.has_token or not self.is_wanted(scope):
            return []
        names = {
            record.identity: key.partition("\n")[0]
            for state in scope.states.datacenters.values()
            for key in (*state.former_objects, *state.objects)
            for record in state.list_object_records(key)
        }
        if f"token:{ANONYMOUS_NAME}" in scope.state.objects:
            names[ANONYMOUS_ID] = f"token:{ANONYMOUS_NAME}"
        return [(names.get(find_id(one), ""), kind, one) for kind, one in read_global_objects(api)]

    def before_changes(self, scope: Scope) -> None:
        """Notes which host owns each object. The removal of the host then confirms that of the object."""
        wanted = scope.bundle.read_acl(scope.cluster) if self.is_wanted(scope) else {}
        for kind, key in (("policy", "policies"), ("role", "roles"), ("token", "tokens")):
            for name, item in wanted.get(key, {}).items():
                scope.state.owners[f"{kind}:{name}"] = item.get("owner", "")
        for name, owner in find_remote_owners(wanted, scope.datacenter).items():
            scope.state.owners[f"policy:{name}"] = wanted["policies"][name].get("owner", owner)
        if ANONYMOUS_NAME in wanted:
            scope.state.owners[f"token:{ANONYMOUS_NAME}"] = ""


def read_global_objects(api: Api) -> list[tuple[str, Json]]:
    """Returns each policy, role and global token, with its kind. Raises ApiError."""
    lists = api.require(
        call("GET", "acl/tokens", fields=TOKEN_FIELDS),
        call("GET", "acl/roles"),
        call("GET", "acl/policies", fields=POLICY_FIELDS),
    )
    return [(kind, one) for kind, listed in zip(KINDS, lists) for one in listed or [] if not one.get("Local")]


def read_descriptions(api: Api) -> dict[str, str]:
    """Returns the description of each global object, by "KIND ID". Raises ApiError."""
    return {f"{kind} {find_id(one)}": one.get("Description") or "" for kind, one in read_global_objects(api)}


def manages_acls(scope: Scope) -> bool:
    """Whether the bundle has ACL objects, or an earlier one had some that are still there."""
    owned = (name for datacenter in scope.cluster.datacenters for name in scope.states[datacenter].owners)
    has_old_objects = any(name.startswith((*KINDS, "auth-method")) for name in owned)
    return bool(scope.bundle.read_acl(scope.cluster)) or (not scope.cluster.management_token and has_old_objects)


def find_remote_owners(wanted: Json, primary: str) -> dict[str, str]:
    """Returns the owner DATACENTER/ for each policy that only the hosts of other datacenters use: the first of them."""
    users: dict[str, set[str]] = {name: set() for name in wanted.get("policies", {})}
    for token in wanted.get("tokens", {}).values():
        for name in users.keys() & set(token.get("policies", [])):
            users[name].add(token.get("owner", primary).partition("/")[0])
    return {name: f"{min(names)}/" for name, names in users.items() if names and primary not in names}


def find_id(stored: Json) -> str:
    """Returns what an object's path ends with. An auth method has only its name."""
    return str(stored.get("AccessorID") or stored.get("ID") or stored["Name"])


def fingerprint_replicated(kind: str, stored: Json) -> str:
    return fingerprint([find_id(stored), stored["Hash"] if kind == "policy" else list_links(stored)])


@functools.cache
def derive_accessor(secret: str) -> str:
    """Returns the accessor ID that ConsulGen gives a token. It follows from the secret, but doesn't reveal it."""
    return str(uuid.UUID(bytes=hashlib.sha256(f"accessor of {secret}".encode()).digest()[:16]))


def add_mark(scope: Scope, description: str) -> str:
    """Returns the description with a label for people at its end. Only the deployment state says what is managed."""
    return f"{remove_mark(scope, description)} (consulgen {scope.bundle.contract.name})"


def remove_mark(scope: Scope, description: str | None) -> str:
    return (description or "").removesuffix(f" (consulgen {scope.bundle.contract.name})")


def describe_object(
    scope: Scope, item: Item, endpoint: str, body: Json | None, current: Json, list_fields: Callable[[Json], Json]
) -> Item:
    """Fills in the item of an ACL object, and returns it.

    endpoint: below acl/. body: None if the bundle lacks the object. current: empty if Consul lacks it.
    """

    def unmark(one: Json) -> Json:
        return {**one, "Description": remove_mark(scope, one.get("Description"))}

    item.grants_access = item.kind == "token" or not item.is_derived  # Any token can have leaked.
    path = f"{endpoint}/{find_id(current)}" if current else endpoint
    if current:
        item.live, item.revision = list_fields(unmark(current)), current["ModifyIndex"]
        item.identity = str(current["CreateIndex"]) if endpoint == "auth-method" else find_id(current)
    if body is not None:
        item.wanted, item.write = list_fields(unmark(body)), call("PUT", "acl/{}", path, body=body)
    elif current:
        item.remove = call("DELETE", "acl/{}", path)
        if unmark(current)["Description"] != current.get("Description"):
            kept = {key: value for key, value in unmark(current).items() if value}
            item.release = call("PUT", "acl/{}", path, body=kept)
    return item


def match_by_name(scope: Scope, kind: str, wanted: Json, listed: list[Json]) -> list[tuple[str, Json]]:
    """Returns each wanted or known name with the cluster's object, which is empty if it is missing."""
    found = {stored["Name"].lower(): stored for stored in listed}
    names = dict.fromkeys([*wanted, *(name for name, _ in scope.list_known(kind))])
    return [(name, found.pop(name.lower(), {})) for name in names]


def add_users(scope: Scope, items: list[Item], tokens: list[Json], roles: list[Json]) -> None:
    """Gives each old policy or role a loss if others use it. Consul deletes it although tokens link to it."""
    old = [item for item in items if item.wanted is None and item.live is not None and item.kind != "token"]
    if not old:
        return
    requests = [call("GET", "acl/tokens?dc={}", name, fields=TOKEN_FIELDS) for name in scope.cluster.secondaries]
    responses = dict(zip(scope.cluster.secondaries, scope.api.send(*requests)))
    tokens = tokens + [one for answer in responses.values() if answer.ok for one in answer.body if one.get("Local")]
    silent = [name for name, response in responses.items() if not response.ok]
    own = {record.identity for item in items for record in scope.state.list_object_records(item.key)}
    own |= {item.accessor for item in items if item.is_derived or scope.manages(item)}
    foreign = {f"the token {find_id(one)}": list_links(one) for one in tokens if find_id(one) not in own}
    foreign |= {f"the role {role['Name']}": list_links(role) for role in roles if role["ID"] not in own}
    for item in old:
        link, subject = f"{'Roles' if item.kind == 'role' else 'Policies'}[{item.name}]", f"The {item.kind} {item.name}"
        users = [name for name, links in foreign.items() if link in links]
        if users:
            item.losses = (Loss(IN_USE, f"{subject} is still used by {list_names(users)}"),)
        elif silent and not scope.state.owners.get(item.prune_name):
            item.losses = (Loss(UNKNOWN_USE, f"{subject} may be used by local tokens in {list_names(silent)}"),)


def leave_out_adopted_tokens(scope: Scope, wanted: Json, accessors: set[str], login: str) -> Json:
    """Returns acl.json without the tokens that the cluster had before it was taken over, and without their policies.

    accessors: of the cluster's tokens. login: the accessor ID of the run's token.
    """
    values = {name: scope.secrets.resolve(token) for name, token in wanted["tokens"].items()}
    recorded = {record.identity for record in scope.state.objects.values()}
    has_others = bool(accessors - recorded - set(map(derive_accessor, values.values())) - {ANONYMOUS_ID, login})
    candidates = {
        name: value
        for name, value in values.items()
        if derive_accessor(value) not in accessors and (has_others or value == scope.api.login.token)
    }
    responses = scope.api.send(*(call("GET", "acl/token/self", token=value) for value in candidates.values()))
    adopted = {
        name
        for (name, value), response in zip(candidates.items(), responses)
        if response.ok and response.body["AccessorID"] != derive_accessor(value)
    }
    tokens = {name: token for name, token in wanted["tokens"].items() if name not in adopted}
    grants = [*tokens.values(), *wanted.get("roles", {}).values(), wanted.get(ANONYMOUS_NAME) or {}]
    unused = {policy for name in adopted for policy in wanted["tokens"][name].get("policies", [])}
    unused -= {policy for grant in grants for policy in grant.get("policies", [])}
    policies = {name: policy for name, policy in wanted["policies"].items() if name not in unused}
    return {**wanted, "tokens": tokens, "policies": policies}


def hash_policy(body: Json) -> str:
    """Returns the hash that Consul's list has for a policy that is for all datacenters."""
    text = body["Name"] + body["Description"] + body["Rules"]
    return base64.b64encode(hashlib.blake2b(text.encode(), digest_size=32).digest()).decode()


def list_policies(scope: Scope, wanted: Json, listed: list[Json]) -> list[Item]:
    """Returns the items of the policies. The list lacks the rules, so a policy with another hash needs a request."""
    pairs = match_by_name(scope, "policy", wanted, listed)
    found = {name: {**one, "Rules": wanted.get(name, {}).get("rules", "")} for name, one in pairs if one}
    others = [name for name, one in found.items() if one["Hash"] != hash_policy(one)]
    found.update(zip(others, scope.api.require(*(call("GET", "acl/policy/{}", found[name]["ID"]) for name in others))))
    items = []
    for name, current in pairs:
        item, policy, body = Item("policy", name), wanted.get(name), None
        if policy:
            body = {"Name": name, "Description": add_mark(scope, policy["description"]), "Rules": policy["rules"]}
            is_ours = scope.manages(item) or current.get("Description") == body["Description"]
            item.is_derived = is_ours and not policy.get("declared")
        items.append(describe_object(scope, item, "policy", body, found.get(name, {}), list_policy_fields))
    return items


def list_policy_fields(policy: Json) -> Json:
    fields = {key: policy[key] for key in ("Name", "Description", "Datacenters") if policy.get(key)}
    return {**fields, **flatten_rules(policy["Rules"])}


def list_roles(scope: Scope, wanted: Json, listed: list[Json]) -> list[Item]:
    items = []
    for name, current in match_by_name(scope, "role", wanted, listed):
        role, body = wanted.get(name), None
        if role is not None:
            body = {"Name": name, "Description": add_mark(scope, role.get("description", "")), **create_links(role)}
        items.append(describe_object(scope, Item("role", name), "role", body, current, list_grant_fields))
    return items


def list_anonymous(scope: Scope, wanted: Json | None, listed: list[Json]) -> list[Item]:
    """Returns the item of the anonymous token. Consul always has it, so only its rights can be set and reset."""
    current = next((token for token in listed if token["AccessorID"] == ANONYMOUS_ID), {})
    item, empty = Item("token", ANONYMOUS_NAME), {"AccessorID": ANONYMOUS_ID, "Description": "Anonymous Token"}
    if wanted is None and not scope.manages(item):
        return []
    body = None if wanted is None else {**empty, "Description": add_mark(scope, ANONYMOUS_NAME), **create_links(wanted)}
    describe_object(scope, item, "token", body, {"ModifyIndex": 0, **empty, **current}, list_links)
    item.identity, item.remove = "", call("PUT", "acl/token/{}", ANONYMOUS_ID, body=empty)
    if not item.live and (wanted is None or item.key not in scope.state.objects):
        item.live = None
    return [item]


def list_tokens(scope: Scope, wanted: Json, listed: list[Json], login: str) -> list[Item]:
    """Returns an item for each value of a token. Its place is the start of its accessor ID.

    login: the accessor ID of the run's token.
    """
    found = {abbreviate_accessor(token["AccessorID"]): token for token in listed}
    items = []

    def add(name: str, accessor: str, body: Json | None = None, is_derived: bool = False) -> Item:
        item = Item("token", name, abbreviate_accessor(accessor), is_derived=is_derived)
        current = found.pop(item.place, {})
        item.accessor = current.get("AccessorID", "")
        item.removal = Verb.EXPIRE if name in wanted or name == MANAGEMENT else Verb.DELETE
        items.append(describe_object(scope, item, "token", body, current, list_grant_fields))
        return item

    for name, token in wanted.items():
        secret, previous = scope.secrets.resolve(token), scope.secrets.find_previous(token)
        accessor = derive_accessor(secret)
        body = {"AccessorID": accessor, "Description": add_mark(scope, name), **create_links(token)}
        is_new = abbreviate_accessor(accessor) not in found
        item = add(name, accessor, {**body, "SecretID": secret} if is_new else body, not token.get("declared"))
        old = found.get(abbreviate_accessor(derive_accessor(previous))) if previous else None
        if old:  # It stays as it is, until the secrets drop it.
            add(name, old["AccessorID"], old, is_derived=True)
        elif previous and is_new:
            item.losses = find_lost_rights(scope.api, name, previous, body)
    kept = {login, *find_accessors(scope.api, [scope.secrets.find_previous(scope.cluster.management_token)])}
    # A restore, or a server's `initial_management`, can bring a dropped token back with another accessor ID.
    for accessor in find_accessors(scope.api, scope.secrets.list_retired_tokens()) - kept:
        add(MANAGEMENT, accessor, is_derived=True)
    taken = {*map(abbreviate_accessor, kept), *(item.place for item in items)}
    for name, place in scope.list_known("token"):
        if place and place not in taken:
            add(name, place)
    return items


def find_accessors(api: Api, secrets: list[str]) -> set[str]:
    """Returns the accessor IDs of those of the tokens that exist."""
    responses = api.send(*(call("GET", "acl/token/self", token=secret) for secret in secrets if secret))
    return {response.body["AccessorID"] for response in responses if response.ok}


def find_lost_rights(api: Api, name: str, previous: str, new: Json) -> tuple[Loss, ...]:
    """Returns a loss if the token has fewer rights than the one that it replaces, and that ConsulGen didn't make."""
    [old] = api.send(call("GET", "acl/token/self", token=previous))
    if not old.ok or list_links(old.body).keys() <= list_links(new).keys():
        return ()
    links = [link["Name"] for key in ("Policies", "Roles") for link in old.body.get(key) or []]
    rights = list_names(links) or "its identities"
    return (Loss(TOKENS_REPLACED, f"The token {name} replaces a token that gets its permissions from {rights}"),)


def create_links(grant: Json) -> Json:
    """Returns the links of a token or role of the bundle, in Consul's keys."""
    keys = {"policies": "Policies", "roles": "Roles"}
    links = {link: [{"Name": name} for name in grant[key]] for key, link in keys.items() if key in grant}
    # Consul before 1.8.1 rejects this key.
    return {**links, "NodeIdentities": grant["node_identities"]} if grant.get("node_identities") else links


def list_links(grant: Json) -> Json:
    """Returns a flat field for each link of a token or role, such as Policies[dns]. Consul drops dead links."""

    def label(link: Json) -> str:
        return link.get("Name") or " ".join(str(value) for _, value in sorted(flatten(link).items(), reverse=True))

    return {f"{kind}[{label(link)}]": True for kind in LINKS for link in grant.get(kind) or []}


def list_grant_fields(grant: Json) -> Json:
    return {**{key: grant[key] for key in ("Name", "Description") if grant.get(key)}, **list_links(grant)}


def rotate_management_token(scope: Scope, token: str, keeps_old: bool) -> None:
    """Creates the management token, while the API logs in with an older one. Raises ApiError."""
    [old] = scope.api.require(call("GET", "acl/token/self"))
    accessor = derive_accessor(token)
    record_management_tokens(scope, [accessor] if keeps_old else [accessor, old["AccessorID"]])
    [existing] = scope.api.send(call("GET", "acl/token/{}", accessor))
    if not existing.ok:
        body = {"AccessorID": accessor, "SecretID": token, "Description": add_mark(scope, MANAGEMENT)}
        scope.api.require(call("PUT", "acl/token", body={**body, "Policies": [{"ID": GLOBAL_MANAGEMENT_ID}]}))


def record_management_tokens(scope: Scope, accessors: list[str]) -> None:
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
