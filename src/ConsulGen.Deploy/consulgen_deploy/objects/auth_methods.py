"""Auth methods, with their binding rules."""

import re
from dataclasses import replace

from ..consul.api import Api, Json, Request, call
from ..model.contract import fingerprint
from ..model.errors import ApiError, count
from ..model.options import IN_USE
from .acl import Ownership, has_mark, manages_acls, match_by_name
from .changes import Change, Loss, Verb, WriteResult, adopt, send_changes
from .kind import ObjectKind, Scope

KIND = "auth-method"
SECONDS = {"h": 3600, "m": 60, "s": 1}
KNOWN_FIELDS = ("Name", "Type", "Description", "Config", "MaxTokenTTL", "TokenLocality")
# Consul 1.22.7 and later store this TokenNameFormat if a method has none (agent/consul/acl_endpoint.go).
DEFAULT_NAME_FORMAT = "${auth_method_type}-${auth_method_name}"


class AuthMethods(ObjectKind):
    names = (KIND,)
    plural = "auth methods"

    def is_wanted(self, scope: Scope) -> bool:
        return bool(scope.read_directory("auth-methods"))

    def compare(self, scope: Scope) -> list[Change]:
        if not scope.has_token or not manages_acls(scope):
            return []
        return compare_auth_methods(scope.api, scope.read_directory("auth-methods"), Ownership.from_scope(scope))

    def record_intent(self, scope: Scope) -> None:
        scope.state.owners.update((f"{KIND}:{name}", "") for name in scope.read_directory("auth-methods"))

    def record_adoption(self, scope: Scope, change: Change) -> None:
        rules = scope.read_directory("auth-methods")[change.name].get("binding_rules", {}).values()
        scope.state.records_of(KIND)[change.name] = [fingerprint_rule(list_fields(rule)) for rule in rules]

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        """Consul fetches a method's keys when it is written. If they come from an app, that may not run yet."""
        methods, result = scope.read_directory("auth-methods"), WriteResult()
        for name in dict.fromkeys(change.name for change in changes):
            own = send_changes(scope.api, [change for change in changes if change.name == name])
            result.made += own.made
            method = methods.get(name, {})
            if own.rejections and "fetching keys" in own.rejections[0] and "waits_for" in method:
                result.pending[f"{KIND}:{name}"] = (
                    f"Start {method['waits_for']} in {scope.datacenter}, and deploy again. For the auth method {name}, "
                    f"Consul's servers must be able to fetch {method['config'].get('JWKSURL')}."
                )
            else:
                result.rejections += own.rejections
        return result


def compare_auth_methods(api: Api, wanted: Json, owned: Ownership) -> list[Change]:
    """The API must be of their datacenter. A change of a binding rule counts as one of its method."""
    [listed] = api.send(call("GET", "acl/auth-methods"))
    if not listed.ok and not wanted and "local tokens" in str(listed.body).lower():
        return []  # A secondary datacenter without token replication can't have any.
    if not listed.ok:
        raise ApiError(f"{api.transport.name}: can't list the auth methods: {listed}")
    changes = []
    for name, current in match_by_name(KIND, wanted, listed.body or [], owned):
        rules: list[Json] = []
        if current:
            paths = ("acl/auth-method/{}", "acl/binding-rules?authmethod={}")
            current, rules = api.require(*(call("GET", path, name) for path in paths))
        if name not in wanted:
            removal = owned.remove(KIND, name, f"auth-method/{name}", current)
            changes.append(replace(removal, losses=find_logins(api, name)))
            continue
        request = call("PUT", "acl/auth-method", body=create_body(name, wanted[name], owned))
        adopted = owned.state.objects.get(KIND, {}).get(name, [])
        rule_requests = compare_binding_rules(
            name, wanted[name].get("binding_rules", {}), rules or [], owned.mark, adopted
        )
        if not current:
            changes += [Change(Verb.CREATE, KIND, name, one) for one in (request, *rule_requests)]
            continue
        request = call("PUT", "acl/auth-method/{}", name, body=request.body)
        own = owned.compare(KIND, name, request, normalize(current, request.body), KNOWN_FIELDS)
        if owned.includes(KIND, current):
            changes += own + [Change(Verb.UPDATE, KIND, name, one) for one in rule_requests]
        else:
            changes += own + [adopt(KIND, name, one, [describe_rule(one)]) for one in rule_requests]
    return changes


def create_body(name: str, method: Json, owned: Ownership) -> Json:
    body = {
        "Name": name,
        "Type": "jwt",
        "Description": owned.add_mark(method.get("description", "")),
        "Config": method.get("config", {}),
        "MaxTokenTTL": method.get("max_token_ttl", "0s"),
    }
    # Old versions reject this key.
    return {**body, "TokenLocality": method["token_locality"]} if "token_locality" in method else body


def normalize(current: Json, body: Json) -> Json:
    """Spells the same values as the body does, and hides the configuration of other types, which has secrets."""
    result = {**current, "Config": current["Config"] if current["Type"] == "jwt" else "hidden"}
    if count_seconds(current.get("MaxTokenTTL", "")) == count_seconds(body["MaxTokenTTL"]):
        result["MaxTokenTTL"] = body["MaxTokenTTL"]
    if (current.get("TokenLocality") or "local") == body.get("TokenLocality", "local"):
        result["TokenLocality"] = body.get("TokenLocality")
    if current.get("TokenNameFormat") == DEFAULT_NAME_FORMAT:
        del result["TokenNameFormat"]
    return result


def count_seconds(duration: str) -> int:
    return sum(int(number) * SECONDS[unit] for number, unit in re.findall(r"(\d+)([hms])", duration))


def find_logins(api: Api, name: str) -> tuple[Loss, ...]:
    """Consul deletes the tokens of a method with it."""
    [tokens] = api.require(call("GET", "acl/tokens?authmethod={}", name, fields=("AuthMethod",)))
    logins = sum(token["AuthMethod"] == name for token in tokens or [])
    text = f"The auth method {name} still has {count(logins, 'token')} from logins, which Consul deletes with it"
    return (Loss(IN_USE, text),) if logins else ()


def describe_rule(request: Request) -> str:
    if not request.body:
        return "An old binding rule is deleted"
    return f"Binding rule for {request.body['BindName']}: not set -> set"


def compare_binding_rules(
    method: str, wanted: Json, listed: list[Json], mark: str, adopted: list[str]
) -> list[Request]:
    """A rule has no name, so one with the same effect counts as that of the bundle. Rules of others stay.

    adopted: the fingerprints of the rules that the inventory had when the method was adopted.
    """
    requests = []
    others = sorted(listed, key=lambda rule: not has_mark(rule, mark))
    for name, rule in wanted.items():
        same = [other for other in others if fingerprint_rule(other) == fingerprint_rule(list_fields(rule))]
        if same:
            others.remove(same[0])
        else:
            body = {"AuthMethod": method, "Description": name + mark, **list_fields(rule)}
            requests.append(call("PUT", "acl/binding-rule", body=body))
    old = [rule for rule in others if has_mark(rule, mark) or fingerprint_rule(rule) in adopted]
    return requests + [call("DELETE", "acl/binding-rule/{}", rule["ID"]) for rule in old]


def list_fields(rule: Json) -> Json:
    """Of a rule of the bundle, in Consul's keys."""
    return {"Selector": rule.get("selector", ""), "BindType": rule["bind_type"], "BindName": rule["bind_name"]}


def fingerprint_rule(rule: Json) -> str:
    return fingerprint([rule.get(key, "") for key in ("Selector", "BindType", "BindName")])
