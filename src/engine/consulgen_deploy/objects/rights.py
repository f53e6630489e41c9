"""Asks Consul whether an imported token has the rights that the bundle needs. ConsulGen never changes such a token."""

import re
from collections.abc import Mapping

from ..consul.api import MAX_AUTHORIZATIONS, Api, Json, call
from .acl_rules import flatten_rules

# Matches a path of `flatten_rules`. Its groups are the whole subject, the resource, the name, and " intentions".
# For Rules[service_prefix "web"], these are `service_prefix "web"`, `service`, `web`, and nothing.
RULE = re.compile(r'Rules\[((\w+?)(?:_prefix)?(?: "(.*)")?( intentions)?)\]')


def list_required_rights(acl: Json, token: Json) -> dict[str, Json]:
    """Returns each right that acl.json gives the token, through its policies, roles and node identities.

    A key is a text such as `node "web1": write`. Its value is the matching question for /v1/internal/acl/authorize.
    """
    roles = [acl.get("roles", {}).get(name, {}) for name in token.get("roles", [])]
    names = [name for grant in (token, *roles) for name in grant.get("policies", [])]
    texts = [acl["policies"][name]["rules"] for name in names if name in acl["policies"]]
    texts += [f'node "{node["NodeName"]}" {{ policy = "write" }}' for node in token.get("node_identities", [])]
    rights = {}
    for text in texts:
        for path, access in flatten_rules(text).items():
            match = RULE.fullmatch(path)
            if match and access in ("read", "list", "write"):
                subject, resource, label, intentions = match.groups(default="")
                resource = "intention" if intentions else resource
                rights[f"{subject}: {access}"] = {"Resource": resource, "Segment": label, "Access": access}
    return rights


def read_missing_rights(api: Api, required: Mapping[str, dict[str, Json]]) -> dict[str, list[str]]:
    """Returns the required rights that each token lacks. Both are by the token's secret. Raises ApiError."""
    batches = [
        (secret, list(rights)[start : start + MAX_AUTHORIZATIONS])
        for secret, rights in required.items()
        for start in range(0, len(rights), MAX_AUTHORIZATIONS)
    ]
    requests = [
        call("POST", "internal/acl/authorize", token=secret, body=[required[secret][name] for name in names])
        for secret, names in batches
    ]
    missing: dict[str, list[str]] = {secret: [] for secret in required}
    for (secret, names), answers in zip(batches, api.require(*requests)):
        missing[secret] += [name for name, answer in zip(names, answers) if not answer["Allow"]]
    return missing
