"""Computes whether a token may write a service or a node. Consul can't answer that for a change that is still to come.

Source: acl/policy_merger.go, acl/policy_authorizer.go and agent/structs/acltemplatedpolicy of Consul 1.22.7.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace

from ..consul.api import Api, Json, call
from ..model.answer import Answer
from ..model.secrets import Secrets
from ..model.state import abbreviate_accessor
from .acl_items import create_links
from .acl_rules import ACCESS_RANKS, NO_RULE_RANK, RULE_PATH, flatten_rules, rank_rule
from .changes import Change, Verb
from .fields import LINKS
from .tokens import ANONYMOUS_ID, ANONYMOUS_NAME, GLOBAL_MANAGEMENT_ID

NO_TOKEN = ""  # the key of the anonymous token in `Permissions.tokens`
PRECEDENCE = ("read", "list", "write", "deny")  # If two rules have the same subject, the later one here wins.
MANAGEMENT_RULES = 'service_prefix "" { policy = "write" } node_prefix "" { policy = "write" }'
READS_ALL = 'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }'
WRITES_SERVICE = 'service "NAME" { policy = "write" }'
NOMAD_RULES = 'service_prefix "" { policy = "write" } node_prefix "" { policy = "read" }'
# The rules of Consul's templated policies for services and nodes. The first two are also those of the identities.
TEMPLATES = {
    "builtin/service": f'{READS_ALL} {WRITES_SERVICE} service "NAME-sidecar-proxy" {{ policy = "write" }}',
    "builtin/node": 'service_prefix "" { policy = "read" } node "NAME" { policy = "write" }',
    "builtin/api-gateway": f"{READS_ALL} {WRITES_SERVICE}",
    "builtin/dns": READS_ALL,
    "builtin/nomad-client": NOMAD_RULES,
    "builtin/nomad-server": NOMAD_RULES,
}


@dataclass(frozen=True)
class Permissions:
    """The ACL objects of one datacenter, either as Consul has them, or as they will be after the run."""

    datacenter: str
    # The links of each token as in Consul's API, by the hash of its secret: see `Registration.token`.
    tokens: Mapping[str, Json] = field(default_factory=dict)
    has_all_tokens: bool = False  # A token that `tokens` lacks doesn't exist.
    roles: Mapping[str, Json] = field(default_factory=dict)  # the links of each, by its name
    policies: Mapping[str, str] = field(default_factory=dict)  # the rules of those that were read, by name

    def may_write(self, token: str, resource: str, name: str, allows_by_default: bool) -> Answer:
        """Answers for the hash of a token, and the resource "service" or "node"."""
        if token not in self.tokens:
            return Answer.NO if self.has_all_tokens else Answer.UNKNOWN
        texts = [text for grant in self._list_grants(token) for text in self._list_rules(grant)]
        rules = merge_rules(texts)
        if rules is None or self.tokens[token].get("Legacy"):
            return Answer.UNKNOWN
        rank = rank_rule(rules, f'Rules[{resource} "{name}"]')
        is_allowed = allows_by_default if rank == NO_RULE_RANK else rank == ACCESS_RANKS["write"]
        return Answer.YES if is_allowed else Answer.NO

    def list_policy_names(self, tokens: Iterable[str]) -> set[str]:
        """Returns the policies that these tokens have, also through their roles."""
        grants = [grant for token in tokens if token in self.tokens for grant in self._list_grants(token)]
        return {link.get("Name", "") for grant in grants for link in grant.get("Policies") or []}

    def with_bundle(self, acl: Json, secrets: Secrets) -> Permissions:
        """Returns the permissions once a run has written the objects of acl.json. Imported tokens stay as they are."""
        tokens = dict(self.tokens)
        for token in acl.get("tokens", {}).values():
            accessor = secrets.resolve_accessor(token)
            key = abbreviate_accessor(accessor)
            if key not in tokens or tokens[key].get("AccessorID") == accessor:
                tokens[key] = create_links(token)
        if ANONYMOUS_NAME in acl:
            tokens[NO_TOKEN] = create_links(acl[ANONYMOUS_NAME])
        roles = {name: create_links(role) for name, role in acl.get("roles", {}).items()}
        policies = {name: policy["rules"] for name, policy in acl.get("policies", {}).items()}
        return replace(self, tokens=tokens, roles={**self.roles, **roles}, policies={**self.policies, **policies})

    def without(self, removals: Sequence[Change]) -> Permissions:
        """Returns the permissions after these removals of policies, roles, and the rights of the anonymous token."""
        roles: dict[str, Json] = {change.name: {} for change in removals if change.kind == "role"}
        policies = {change.name: "" for change in removals if change.kind == "policy"}
        tokens = dict(self.tokens)
        if any(change.prune_name == f"token:{ANONYMOUS_NAME}" for change in removals):
            tokens[NO_TOKEN] = {}
        return replace(self, tokens=tokens, roles={**self.roles, **roles}, policies={**self.policies, **policies})

    def _list_grants(self, token: str) -> list[Json]:
        """Returns the token and its roles."""
        links = self.tokens[token].get("Roles") or []
        return [self.tokens[token], *(self.roles.get(link["Name"], {}) for link in links)]

    def _list_rules(self, grant: Json) -> list[str | None]:
        """Returns the rules of each policy, identity and template of a token or role. None stands for unknown ones."""
        texts = []
        for link in grant.get("Policies") or []:
            is_management = link.get("ID") == GLOBAL_MANAGEMENT_ID or link["Name"] == "global-management"
            texts.append(MANAGEMENT_RULES if is_management else self.policies.get(link["Name"]))
        for link in grant.get("NodeIdentities") or []:
            if link["Datacenter"] == self.datacenter:
                texts.append(render_template("builtin/node", link["NodeName"]))
        for link in grant.get("ServiceIdentities") or []:
            if is_valid_in(link, self.datacenter):
                texts.append(render_template("builtin/service", link["ServiceName"]))
        for link in grant.get("TemplatedPolicies") or []:
            if is_valid_in(link, self.datacenter):
                variables = link.get("TemplateVariables") or {}
                texts.append(render_template(link["TemplateName"], variables.get("Name") or variables.get("name", "")))
        return texts


def is_valid_in(scoped: Json, datacenter: str) -> bool:
    """Whether a policy, service identity or templated policy applies in the datacenter."""
    return not scoped.get("Datacenters") or datacenter in scoped["Datacenters"]


def render_template(template: str, name: str) -> str | None:
    """Returns None for a template that is newer than ConsulGen."""
    return TEMPLATES[template].replace("NAME", name) if template in TEMPLATES else None


def merge_rules(policies: Iterable[str | None]) -> Json | None:
    """Returns the rules of all policies, as `flatten_rules` does. None if one is unknown, or can't be understood."""
    merged: Json = {}
    for policy in policies:
        if policy is None:
            return None
        for path, access in flatten_rules(policy).items():
            levels = [*access.split(), merged.get(path, "read")]
            if not set(levels) <= set(PRECEDENCE):
                return None
            merged[path] = max(levels, key=PRECEDENCE.index)
    return merged


def may_take_write_right(change: Change) -> bool:
    """Whether a token that stays can lose the right to write a service or a node through this change."""
    live, wanted = change.item.live or {}, change.item.wanted or {}
    if change.verb not in (Verb.UPDATE, Verb.DELETE) or change.accessor:
        return False
    if change.kind in ("role", "token"):
        return any(path.startswith(LINKS) for path in live.keys() - wanted.keys())
    for path in live.keys() | wanted.keys():
        rule = RULE_PATH.fullmatch(path)
        if rule is None or rule["resource"] not in ("service", "node"):
            continue
        before, after = rank_rule(live, path), rank_rule(wanted, path)
        if after < before and (before == ACCESS_RANKS["write"] or after == ACCESS_RANKS["deny"]):
            return True
    return False


def read_permissions(api: Api, datacenter: str, used: Set[str], acl: Json, secrets: Secrets) -> Permissions:
    """Returns all tokens and roles, and the policies that the used tokens have now or with acl.json.

    Raises DeployError. Old versions of Consul list no secrets. Only the tokens that ConsulGen has created are known
    then, because their accessor IDs follow from their secrets.
    """
    listed, roles, policies = api.require(
        call("GET", "acl/tokens", fields=("AccessorID", "SecretHash", "Legacy", *LINKS)),
        call("GET", "acl/roles"),
        call("GET", "acl/policies", fields=("ID", "Name")),
    )
    tokens = {token["SecretHash"] or abbreviate_accessor(token["AccessorID"]): token for token in listed}
    tokens[NO_TOKEN] = next((token for token in listed if token["AccessorID"] == ANONYMOUS_ID), {})
    found = Permissions(
        datacenter,
        tokens,
        has_all_tokens=all(token["SecretHash"] for token in listed),
        roles={role["Name"]: role for role in roles or []},
    )
    names = found.list_policy_names(used) | found.with_bundle(acl, secrets).list_policy_names(used)
    bodies = api.require(*(call("GET", "acl/policy/{}", one["ID"]) for one in policies if one["Name"] in names))
    rules = {body["Name"]: body["Rules"] if is_valid_in(body, datacenter) else "" for body in bodies}
    return replace(found, policies=rules)
