"""Reads and writes ACL auth methods, and their binding rules.

A binding rule has its own item, with the method's name, and with the rule's name from the inventory as its qualifier.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..consul.api import Api, Json, call
from ..model.errors import ApiError, count
from ..model.options import IN_USE
from .acl import manages_acls
from .acl_items import add_label, complete_acl_item, match_by_name
from .changes import Change, Item, Loss, Verb, WriteResult, send_changes
from .fields import count_seconds, fingerprint_fields, flatten
from .kind import ObjectKind, Scope, ScopeView
from .records import is_as_recorded

KIND = "auth-method"
# Consul 1.22.7 and later store this TokenNameFormat if a method has none (agent/consul/acl_endpoint.go).
DEFAULT_NAME_FORMAT = "${auth_method_type}-${auth_method_name}"


class AuthMethods(ObjectKind):
    names = (KIND,)
    plural = "auth methods"

    def is_wanted(self, scope: ScopeView) -> bool:
        return bool(scope.read_directory("auth-methods"))

    def read(self, scope: Scope) -> list[Item]:
        """Returns an item for each method, and one for each of its binding rules."""
        wanted = scope.read_directory("auth-methods")
        if not scope.has_token or not manages_acls(scope) or not (wanted or scope.list_known(KIND)):
            return []
        [listed] = scope.api.send(call("GET", "acl/auth-methods"))
        if not listed.ok and not wanted and "local tokens" in str(listed.body).lower():
            return []  # A secondary datacenter without token replication can't have any.
        if not listed.ok:
            scope.api.require(call("GET", "acl/auth-methods"))  # If the token lacks a right, this error names it.
            raise ApiError(f"{scope.api.transport.name}: can't list the auth methods: {listed}")
        pairs = match_by_name(scope, KIND, wanted, listed.body or [])
        return [
            item for name, found in pairs for item in read_method(scope, name, wanted.get(name), exists=bool(found))
        ]

    def before_changes(self, scope: Scope) -> None:
        """Notes that ConsulGen manages these methods. No host owns them, so their owner is empty."""
        scope.state.owners.update((f"{KIND}:{name}", "") for name in scope.read_directory("auth-methods"))

    def write(self, scope: Scope, changes: Sequence[Change]) -> WriteResult:
        """Writes the methods.

        A method stays pending if Consul can't fetch its keys, because its app doesn't run yet.
        """
        methods = scope.read_directory("auth-methods")
        result = WriteResult()
        for name in dict.fromkeys(change.name for change in changes):
            method_result = send_changes(scope.api, [change for change in changes if change.name == name])
            method = methods.get(name, {})
            if method_result.rejections and "fetching keys" in method_result.rejections[0] and "waits_for" in method:
                result.pending[f"{KIND}:{name}"] = (
                    f"Start {method['waits_for']} in {scope.datacenter}, and deploy again. For the auth method {name}, "
                    f"Consul's servers must be able to fetch {method['config'].get('JWKSURL')}."
                )
                method_result.rejections = []
            result.add(method_result)
        return result


def read_method(scope: Scope, name: str, method: Json | None, exists: bool) -> list[Item]:
    """Returns the items of one method and of its rules.

    method: None if the bundle lacks the method. exists: whether Consul has it.
    """
    stored: Json = {}
    rules: list[Json] = []
    if exists:
        stored, listed_rules = scope.api.require(
            call("GET", "acl/auth-method/{}", name), call("GET", "acl/binding-rules?authmethod={}", name)
        )
        rules = listed_rules or []
    body = create_body(scope, name, method) if method is not None else None
    item = complete_acl_item(scope, Item(KIND, name), "auth-method", body, stored, list_fields)
    rule_items = list_rule_items(scope, name, (method or {}).get("binding_rules", {}), rules)
    if body or not stored:
        return [item, *rule_items]

    # The run deletes the method. Consul deletes all of its rules with it, so these need no items.
    managed_rules = [rule for rule in rule_items if is_as_recorded(scope.state, rule)]
    if len(managed_rules) < len(rules):
        # Somebody else has added or changed a rule. The extra field makes the method count as changed by others.
        item = replace(item, live={**list_fields(stored), "BindingRules": len(rules)}, revision=0)
    return [replace(item, losses=read_lost_logins(scope.api, name))]


def create_body(scope: Scope, name: str, method: Json) -> Json:
    body = {
        "Name": name,
        "Type": "jwt",
        "Description": add_label(scope, method.get("description", "")),
        "Config": method.get("config", {}),
        "MaxTokenTTL": method.get("max_token_ttl", "0s"),
    }
    # Old versions of Consul reject TokenLocality, so the body has it only if the inventory sets it.
    return {**body, "TokenLocality": method["token_locality"]} if "token_locality" in method else body


def list_fields(method: Json) -> Json:
    """Returns the flat fields of a method, without Consul's defaults."""
    seconds = count_seconds(method.get("MaxTokenTTL") or "")
    fields = flatten({**method, "MaxTokenTTL": f"{seconds:.0f}s"})
    defaults = {"MaxTokenTTL": "0s", "TokenLocality": "local", "TokenNameFormat": DEFAULT_NAME_FORMAT}
    return {path: value for path, value in fields.items() if defaults.get(path) != value}


def read_lost_logins(api: Api, name: str) -> tuple[Loss, ...]:
    """Returns a loss if the method has tokens, because Consul deletes them with it."""
    [tokens] = api.require(call("GET", "acl/tokens?authmethod={}", name, fields=("AuthMethod",)))
    logins = sum(token["AuthMethod"] == name for token in tokens or [])
    text = f"The auth method {name} still has {count(logins, 'token')} from logins, which Consul deletes with it"
    return (Loss(IN_USE, text),) if logins else ()


def list_rule_items(scope: ScopeView, method: str, wanted: Json, listed: Sequence[Json]) -> list[Item]:
    """Returns the items of a method's binding rules. Rules that somebody else has made get no item, and stay.

    A rule has no name in Consul. So an item is matched by its recorded ID, or else to a rule with the same effect.
    """
    known = [rule_name for name, rule_name in scope.list_known(KIND) if name == method and rule_name]
    items = [Item(KIND, method, rule_name, removal=Verb.UPDATE) for rule_name in dict.fromkeys([*wanted, *known])]

    unmatched = {rule["ID"]: rule for rule in listed}
    matched_by_id = {}
    for item in items:
        for record in scope.state.list_object_records(item.key):
            if record.identity in unmatched:
                matched_by_id[item.key] = unmatched.pop(record.identity)
                break

    completed = []
    for item in items:
        rule = wanted.get(item.qualifier)
        body = create_rule_body(scope, item, rule) if rule else None
        stored = matched_by_id.get(item.key, {})
        if not stored and (rule_id := find_rule_with_same_effect(scope, item, body, unmatched)):
            stored = unmatched.pop(rule_id)
        completed.append(complete_acl_item(scope, item, "binding-rule", body, stored, list_effect))
    return completed


def create_rule_body(scope: ScopeView, item: Item, rule: Json) -> Json:
    return {
        "AuthMethod": item.name,
        "Description": add_label(scope, item.qualifier),
        "Selector": rule.get("selector", ""),
        "BindType": rule["bind_type"],
        "BindName": rule["bind_name"],
    }


def find_rule_with_same_effect(scope: ScopeView, item: Item, body: Json | None, rules: Mapping[str, Json]) -> str:
    """Returns the ID of a rule that does what the bundle wants, or what a killed run was writing. Empty if none."""
    effects = []
    if item.key in scope.state.intents:
        effects.append(scope.state.intents[item.key].stored)
    if body:
        effects.append(fingerprint_fields(list_effect(body)))
    return next((rule_id for rule_id, rule in rules.items() if fingerprint_fields(list_effect(rule)) in effects), "")


def list_effect(rule: Json) -> Json:
    """Returns the flat fields of a binding rule that decide what it does."""
    return flatten({"BindingRule": {key: rule.get(key) for key in ("Selector", "BindType", "BindName", "BindVars")}})
