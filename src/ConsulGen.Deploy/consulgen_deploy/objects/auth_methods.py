"""Auth methods, with their binding rules."""

from __future__ import annotations

from ..consul.api import Api, Json, call
from ..model.errors import ApiError, count
from ..model.options import IN_USE
from .acl import add_mark, describe_object, manages_acls, match_by_name
from .changes import Change, Item, Loss, Verb, WriteResult, send_changes
from .fields import count_seconds, fingerprint_fields, flatten
from .kind import ObjectKind, Scope
from .records import is_as_recorded

KIND = "auth-method"
# Consul 1.22.7 and later store this TokenNameFormat if a method has none (agent/consul/acl_endpoint.go).
DEFAULT_NAME_FORMAT = "${auth_method_type}-${auth_method_name}"


class AuthMethods(ObjectKind):
    names = (KIND,)
    plural = "auth methods"

    def is_wanted(self, scope: Scope) -> bool:
        return bool(scope.read_directory("auth-methods"))

    def read(self, scope: Scope) -> list[Item]:
        """Returns an item for each method, and one for each of its binding rules, with the rule's name as its place."""
        wanted = scope.read_directory("auth-methods")
        if not scope.has_token or not manages_acls(scope) or not (wanted or scope.list_known(KIND)):
            return []
        [listed] = scope.api.send(call("GET", "acl/auth-methods"))
        if not listed.ok and not wanted and "local tokens" in str(listed.body).lower():
            return []  # A secondary datacenter without token replication can't have any.
        if not listed.ok:
            scope.api.require(call("GET", "acl/auth-methods"))  # Its error names a missing right.
            raise ApiError(f"{scope.api.transport.name}: can't list the auth methods: {listed}")
        pairs = match_by_name(scope, KIND, wanted, listed.body or [])
        return [item for name, found in pairs for item in read_method(scope, name, wanted.get(name), bool(found))]

    def before_changes(self, scope: Scope) -> None:
        scope.state.owners.update((f"{KIND}:{name}", "") for name in scope.read_directory("auth-methods"))

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        """Writes the methods. One is pending if Consul must fetch its keys from an app that doesn't run yet."""
        methods, result = scope.read_directory("auth-methods"), WriteResult()
        for name in dict.fromkeys(change.name for change in changes):
            own = send_changes(scope.api, [change for change in changes if change.name == name])
            method = methods.get(name, {})
            if own.rejections and "fetching keys" in own.rejections[0] and "waits_for" in method:
                result.pending[f"{KIND}:{name}"] = (
                    f"Start {method['waits_for']} in {scope.datacenter}, and deploy again. For the auth method {name}, "
                    f"Consul's servers must be able to fetch {method['config'].get('JWKSURL')}."
                )
                own.rejections = []
            result.add(own)
        return result


def read_method(scope: Scope, name: str, method: Json | None, exists: bool) -> list[Item]:
    """Returns the items of one method. Consul deletes its rules with it, so an old method has none for them."""
    paths = ("acl/auth-method/{}", "acl/binding-rules?authmethod={}")
    current, rules = scope.api.require(*(call("GET", path, name) for path in paths)) if exists else ({}, [])
    body = create_body(scope, name, method) if method is not None else None
    item = describe_object(scope, Item(KIND, name), "auth-method", body, current, list_fields)
    rule_items = list_rules(scope, name, (method or {}).get("binding_rules", {}), rules or [])
    if body or not current:
        return [item, *rule_items]
    own = [one for one in rule_items if is_as_recorded(scope.state, one)]
    if len(own) < len(rules or []):  # A rule of others counts as a change of the method.
        item.live, item.revision = {**list_fields(current), "BindingRules": len(rules)}, 0
    item.losses = find_logins(scope.api, name)
    return [item]


def create_body(scope: Scope, name: str, method: Json) -> Json:
    body = {
        "Name": name,
        "Type": "jwt",
        "Description": add_mark(scope, method.get("description", "")),
        "Config": method.get("config", {}),
        "MaxTokenTTL": method.get("max_token_ttl", "0s"),
    }
    # Old versions reject this key.
    return {**body, "TokenLocality": method["token_locality"]} if "token_locality" in method else body


def list_fields(method: Json) -> Json:
    """Returns the flat fields of a method, without Consul's defaults."""
    seconds = count_seconds(method.get("MaxTokenTTL") or "")
    fields = flatten({**method, "MaxTokenTTL": f"{seconds:.0f}s"})
    defaults = {"MaxTokenTTL": "0s", "TokenLocality": "local", "TokenNameFormat": DEFAULT_NAME_FORMAT}
    return {path: value for path, value in fields.items() if defaults.get(path) != value}


def find_logins(api: Api, name: str) -> tuple[Loss, ...]:
    """Returns a loss if the method has tokens, because Consul deletes them with it."""
    [tokens] = api.require(call("GET", "acl/tokens?authmethod={}", name, fields=("AuthMethod",)))
    logins = sum(token["AuthMethod"] == name for token in tokens or [])
    text = f"The auth method {name} still has {count(logins, 'token')} from logins, which Consul deletes with it"
    return (Loss(IN_USE, text),) if logins else ()


def list_rules(scope: Scope, method: str, wanted: Json, listed: list[Json]) -> list[Item]:
    """Returns the items of a method's binding rules. Those of others have none, and stay.

    A rule has no name in Consul. So until its ID is recorded, one with the same effect counts as that of the bundle.
    """
    known = [place for name, place in scope.list_known(KIND) if name == method and place]
    items = [Item(KIND, method, place, removal=Verb.UPDATE) for place in dict.fromkeys([*wanted, *known])]
    others = {rule["ID"]: rule for rule in listed}
    found = {}
    for item in items:
        identities = [record.identity for record in scope.state.list_object_records(item.key)]
        found[item.place] = next((others.pop(one) for one in identities if one in others), {})
    for item in items:
        rule, body, intent = wanted.get(item.place), None, scope.state.intents.get(item.key)
        effects = [intent.stored] if intent else []
        if rule:
            effect = {
                "Selector": rule.get("selector", ""),
                "BindType": rule["bind_type"],
                "BindName": rule["bind_name"],
            }
            body = {"AuthMethod": method, "Description": add_mark(scope, item.place), **effect}
            effects.append(fingerprint_fields(list_effect(body)))
        same = [key for key, other in others.items() if fingerprint_fields(list_effect(other)) in effects]
        current = found[item.place] or (others.pop(same[0]) if same else {})
        describe_object(scope, item, "binding-rule", body, current, list_effect)
    return items


def list_effect(rule: Json) -> Json:
    """Returns the flat fields of a binding rule that decide what it does."""
    return flatten({"BindingRule": {key: rule.get(key) for key in ("Selector", "BindType", "BindName", "BindVars")}})
