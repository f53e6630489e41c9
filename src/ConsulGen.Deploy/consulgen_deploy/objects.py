"""Compares ACL objects, configuration entries and external services with the cluster's, and changes them."""

import base64
import hashlib
import re
import uuid
from typing import NamedTuple

from .bundle import fingerprint
from .errors import DeployError
from .machine import ApiError, call

MANAGEMENT = "management"
ANONYMOUS, ANONYMOUS_ID = "anonymous", "00000000-0000-0000-0000-000000000002"
AUTH_METHOD = "auth-method"
GLOBAL_MANAGEMENT = "00000000-0000-0000-0000-000000000001"  # the ID of Consul's built-in policy


class Change(NamedTuple):
    action: str  # create, update, delete, or expire: the value that a token had before it was rotated
    kind: str  # policy, role, token, auth-method, entry or service
    name: str
    request: dict = None
    token: str = ""  # the only token that uses this policy

    @property
    def is_removal(self):
        return self.action in ("delete", "expire")

    def __str__(self):
        state = {"create": "is missing", "update": "differs", "delete": "is left over"}
        return f"{self.kind} {self.name} {state.get(self.action, 'still has an old value')}"


def accessor_of(secret):
    """It follows from the secret, so a list of tokens shows which ones exist. It doesn't reveal the secret."""
    return str(uuid.UUID(bytes=hashlib.sha256(f"accessor of {secret}".encode()).digest()[:16]))


def mark_of(bundle):
    """Ends the description of our ACL objects. We never change others."""
    return f" (consulgen {bundle.name})"


def compare_acl(api, bundle, cluster, secrets):
    """Returns the changes in the order in which Consul accepts them."""
    wanted = bundle.read_acl(cluster)
    policies, roles, tokens, management = api.require(
        call("GET", "acl/policies?dc={}", cluster.name, fields=["ID", "Name", "Description", "Hash"]),
        call("GET", "acl/roles?dc={}", cluster.name),
        # In newer releases, this list contains the secrets. They stay on the server.
        call(
            "GET", "acl/tokens?dc={}", cluster.name, fields=["AccessorID", "Description", "CreateTime", *TOKEN_RIGHTS]
        ),
        call("GET", "acl/token/self"),
    )
    mark = mark_of(bundle)
    kept = {management["AccessorID"], ANONYMOUS_ID}
    wanted = leave_out_old_tokens(api, wanted, [t for t in tokens if t["AccessorID"] not in kept], mark, secrets)
    changes = compare_policies(wanted["policies"], policies, mark)
    changes += compare_roles(wanted.get("roles", {}), roles or [], mark)
    changes += compare_anonymous(wanted.get(ANONYMOUS), tokens, mark)
    previous = secrets.previous(cluster.management_token)
    for response in api.send(*[call("GET", "acl/token/self", token=previous)] * bool(previous)):
        kept.update([response.body["AccessorID"]] if response.ok else [])
    changes += compare_tokens(wanted["tokens"], tokens, mark, secrets, kept, cluster.management_token)
    # Tokens go before the roles and policies that they use.
    removals = [change for change in changes if change.is_removal]
    removals.sort(key=lambda change: ("token", "role", "policy").index(change.kind))
    return [change for change in changes if not change.is_removal] + removals


def leave_out_old_tokens(api, wanted, listed, mark, secrets):
    """A token that the cluster had before we took it over stays as it is, so it needs no policies of ours.

    listed: the cluster's tokens, except for the anonymous one and the management token.
    """
    ours = {token["AccessorID"] for token in listed if is_ours(token, mark)}
    values = {name: secrets.resolve(token) for name, token in wanted["tokens"].items()}
    others = [name for name, value in values.items() if accessor_of(value) not in ours]
    others = [name for name in others if len(ours) < len(listed) or values[name] == api.token]
    responses = api.send(*(call("GET", "acl/token/self", token=values[name]) for name in others))
    # A token that has lost our mark still has the accessor that we gave it.
    old = {n for n, r in zip(others, responses) if r.ok and r.body["AccessorID"] != accessor_of(values[n])}
    tokens = {name: token for name, token in wanted["tokens"].items() if name not in old}
    grants = [*tokens.values(), *wanted.get("roles", {}).values(), wanted.get(ANONYMOUS) or {}]
    unused = {policy for name in old for policy in wanted["tokens"][name].get("policies", [])}
    unused -= {policy for grant in grants for policy in grant.get("policies", [])}
    policies = {name: policy for name, policy in wanted["policies"].items() if name not in unused}
    return {**wanted, "tokens": tokens, "policies": policies}


def match_by_name(kind, wanted, listed, mark):
    """Returns the name and the cluster's object (or None) for each wanted name, and then for our other objects."""
    found = {item["Name"].lower(): item for item in listed}
    pairs = [(name, found.pop(name.lower(), None)) for name in wanted]
    for name, current in pairs:
        if current and not is_ours(current, mark):
            raise DeployError(
                f"The cluster has {'an' if kind[0] == 'a' else 'a'} {kind} {name} that ConsulGen didn't create. "
                f"Rename or delete it. To let ConsulGen overwrite it, end its description with `{mark}`."
            )
    return pairs + [(item["Name"], item) for item in found.values() if is_ours(item, mark)]


def is_ours(item, mark):
    return (item.get("Description") or "").endswith(mark)


def hash_policy(body):
    """As in Consul's list of policies, if the policy is for all datacenters. It saves a request for each policy."""
    text = body["Name"] + body["Description"] + body["Rules"]
    return base64.b64encode(hashlib.blake2b(text.encode(), digest_size=32).digest()).decode()


def compare_policies(wanted, listed, mark):
    changes = []
    for name, current in match_by_name("policy", wanted, listed, mark):
        if name not in wanted:
            token = re.match(r"For the token (\S+)", current["Description"]) if name.startswith("app-") else None
            request = call("DELETE", "acl/policy/{}", current["ID"])
            changes.append(Change("delete", "policy", name, request, token[1] if token else ""))
            continue
        body = {"Name": name, "Description": wanted[name]["description"] + mark, "Rules": wanted[name]["rules"]}
        if current is None:
            changes.append(Change("create", "policy", name, call("PUT", "acl/policy", body=body)))
        elif current["Hash"] != hash_policy(body):
            changes.append(Change("update", "policy", name, call("PUT", "acl/policy/{}", current["ID"], body=body)))
    return changes


def compare_roles(wanted, listed, mark):
    changes = []
    for name, current in match_by_name("role", wanted, listed, mark):
        if name not in wanted:
            changes.append(Change("delete", "role", name, call("DELETE", "acl/role/{}", current["ID"])))
            continue
        body = {"Name": name, "Description": wanted[name].get("description", "") + mark, **links_of(wanted[name])}
        if current is None:
            changes.append(Change("create", "role", name, call("PUT", "acl/role", body=body)))
        elif current["Name"] != name or differs(current, body):
            changes.append(Change("update", "role", name, call("PUT", "acl/role/{}", current["ID"], body=body)))
    return changes


def compare_anonymous(wanted, listed, mark):
    """Consul has this token from the start, so we can only set and reset its rights."""
    current = next((token for token in listed if token["AccessorID"] == ANONYMOUS_ID), {"Description": ""})
    if wanted is None:
        action, body = "delete", {"Description": "Anonymous Token"}
    else:
        action, body = "update", {"Description": ANONYMOUS + mark, **links_of(wanted)}
    if not is_ours(current, mark):
        if wanted is None:
            return []
        if rights_of(current):
            raise DeployError(
                "The anonymous token has rights that ConsulGen didn't give it. Remove them. To let ConsulGen "
                f"overwrite them, end the token's description with `{mark}`."
            )
    request = call("PUT", "acl/token/{}", ANONYMOUS_ID, body={**body, "AccessorID": ANONYMOUS_ID})
    return [Change(action, "token", ANONYMOUS, request)] if differs(current, body) else []


def links_of(grant):
    keys = {"policies": "Policies", "roles": "Roles"}
    return {link: [{"Name": name} for name in grant[key]] for key, link in keys.items() if key in grant}


def differs(current, body):
    return rights_of(current) != rights_of(body) or current["Description"] != body["Description"]


def compare_auth_methods(api, bundle, datacenter):
    """The API must be of that datacenter. A change of a binding rule counts as one of its method."""
    wanted, mark = bundle.read_auth_methods(datacenter), mark_of(bundle)
    listed = api.send(call("GET", "acl/auth-methods"))[0]
    if not listed.ok and not wanted and "local tokens" in str(listed.body).lower():
        return []  # A secondary datacenter without token replication can't have any.
    if not listed.ok:
        raise ApiError(f"Can't list the auth methods of {datacenter}: {listed}")
    changes = []
    for name, current in match_by_name("auth method", wanted, listed.body or [], mark):
        if name not in wanted:
            changes.append(Change("delete", AUTH_METHOD, name, call("DELETE", "acl/auth-method/{}", name)))
            continue
        method, rules, action = wanted[name], [], "update" if current else "create"
        body = {"Name": name, "Type": "jwt", "Description": method.get("description", "") + mark}
        body.update(Config=method.get("config", {}), MaxTokenTTL=method.get("max_token_ttl", "0s"))
        if current:
            paths = ("acl/auth-method/{}", "acl/binding-rules?authmethod={}")
            current, rules = api.require(*(call("GET", path, name) for path in paths))
        requests = [call("PUT", "acl/auth-method", body=body)] * (describe_method(current) != describe_method(body))
        requests += compare_binding_rules(name, method.get("binding_rules", {}), rules or [], mark)
        changes += [Change(action, AUTH_METHOD, name, request) for request in requests]
    return changes


def describe_method(method):
    if not method:
        return None
    units = {"h": 3600, "m": 60, "s": 1}
    seconds = sum(
        int(number) * units[unit] for number, unit in re.findall(r"(\d+)([hms])", method.get("MaxTokenTTL", ""))
    )
    return method["Type"], method["Description"], method["Config"], seconds, method.get("TokenLocality") or "local"


def compare_binding_rules(method, wanted, listed, mark):
    """Returns requests. A rule has no name, so its description is its key."""
    requests, others = [], [rule for rule in listed if is_ours(rule, mark)]
    for name, rule in wanted.items():
        body = {"AuthMethod": method, "Description": name + mark, "Selector": rule.get("selector", "")}
        body.update(BindType=rule["bind_type"], BindName=rule["bind_name"])
        current = next((other for other in others if all(other.get(key, "") == body[key] for key in body)), None)
        if current:
            others.remove(current)
        else:
            requests.append(call("PUT", "acl/binding-rule", body=body))
    return requests + [call("DELETE", "acl/binding-rule/{}", rule["ID"]) for rule in others]


TOKEN_RIGHTS = ("Policies", "Roles", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies")


def rights_of(token):
    """A policy that was deleted and created again is no longer among a token's links."""
    return {(kind, item.get("Name") or fingerprint(item)) for kind in TOKEN_RIGHTS for item in token.get(kind) or []}


def compare_tokens(wanted, listed, mark, secrets, kept, management=None):
    found = {token["AccessorID"]: token for token in listed}
    changes, missing = [], []
    for name, token in wanted.items():
        secret, previous = secrets.resolve(token), secrets.previous(token)
        body = {"AccessorID": accessor_of(secret), "Description": name + mark, **links_of(token)}
        if token.get("node_identities"):  # Consul before 1.8.1 rejects the key.
            body["NodeIdentities"] = token["node_identities"]
        kept.update(accessor_of(value) for value in (secret, previous) if value)
        current = found.get(body["AccessorID"])
        if current is None:
            missing.append(Change("create", "token", name, call("PUT", "acl/token", body={**body, "SecretID": secret})))
        elif differs(current, body):
            changes.append(Change("update", "token", name, call("PUT", "acl/token/{}", body["AccessorID"], body=body)))
    changes += missing
    for accessor, token in found.items():
        if accessor not in kept and token["Description"].endswith(mark):
            name = token["Description"][: -len(mark)]
            # An old copy of the secrets must not delete a newer value without consent.
            location = management if name == MANAGEMENT else wanted.get(name)
            action = "expire" if location and secrets.is_newer(location, token["CreateTime"]) else "delete"
            changes.append(Change(action, "token", name, call("DELETE", "acl/token/{}", accessor)))
    return changes


def rotate_management_token(api, bundle, token):
    """The API has the previous token. It gets our mark, so that it is deleted once the secrets no longer have it."""
    description = MANAGEMENT + mark_of(bundle)
    old = api.require(call("GET", "acl/token/self"))[0]
    body = {"Description": description, "Policies": [{"ID": GLOBAL_MANAGEMENT}]}
    api.require(
        call("PUT", "acl/token/{}", old["AccessorID"], body={**body, "AccessorID": old["AccessorID"]}),
        call("PUT", "acl/token", body={**body, "AccessorID": accessor_of(token), "SecretID": token}),
    )


def send_changes(api, changes):
    """Repeats rejected changes while others succeed, because objects depend on each other.

    Returns the changes that were made, and a sentence for each of the others.
    """
    made = []
    while True:
        responses = api.send(*(change.request for change in changes))
        made += [change for change, response in zip(changes, responses) if response.ok]
        failed = [(change, response) for change, response in zip(changes, responses) if not response.ok]
        if len(failed) in (0, len(changes)):
            return made, [f"Can't {change.action} {change.kind} {change.name}: {why}" for change, why in failed]
        changes = [change for change, _ in failed]


def entry_call(method, name, tenancy):
    query = "".join(f"&{key}={{}}" for key in tenancy).replace("&", "?", 1)
    return call(method, "config/{}" + query, name, *tenancy.values())


def tenancy_of(entry):
    names = {"namespace": "ns", "partition": "partition"}
    return {names[key.lower()]: value for key, value in entry.items() if key.lower() in names}


def describe_entries(api, entries):
    """What we record for each entry. Consul adds defaults and renames keys, so we also note what it returns."""
    stored = api.send(*(entry_call("GET", name, tenancy_of(entry)) for name, entry in entries.items()))
    records = {}
    for (name, entry), response in zip(entries.items(), stored):
        if not response.ok and response.status != 404:
            raise ApiError(f"Can't read the configuration entry {name}: {response}")
        # Consul itself changes these keys.
        volatile = ("CreateIndex", "ModifyIndex", "Hash", "Status")
        content = response.ok and fingerprint({key: response.body[key] for key in response.body if key not in volatile})
        records[name] = {"written": fingerprint(entry), "stored": content, "tenancy": tenancy_of(entry)}
    return records


def compare_entries(api, entries, stored):
    """stored: the values of the datacenter's Store."""
    recorded = {path[len("entries/") :]: value for path, value in stored.items() if path.startswith("entries/")}
    changes = [
        Change("update" if record["stored"] else "create", "entry", name, call("PUT", "config", body=entries[name]))
        for name, record in describe_entries(api, entries).items()
        if record != recorded.get(name)
    ]
    for name, record in recorded.items():
        if name not in entries:
            changes.append(Change("delete", "entry", name, entry_call("DELETE", name, record["tenancy"])))
    return changes


def describe_services(api, host, services):
    """What we record for each external service of an agent, by its path in the Store."""
    node = api.require(call("GET", "catalog/node/{}", host.node), missing=None)[0] if services else None
    found = (node or {}).get("Services") or {}
    records = {}
    for name, service in services.items():
        content = name in found and fingerprint([found[name].get(key) for key in ("Address", "Port", "Tags", "Meta")])
        records[f"services/{host.name}/{name}"] = {"written": fingerprint(service), "stored": content}
    return records


def compare_services(api, bundle, host, stored):
    """The requests are for the host's own agent. The API can be that of any agent in its datacenter."""
    services, prefix = bundle.read_external_services(host), f"services/{host.name}/"
    changes = []
    for path, record in describe_services(api, host, services).items():
        name = path[len(prefix) :]
        if record != stored.get(path):
            request = call("PUT", "agent/service/register?replace-existing-checks=true", body=services[name])
            changes.append(Change("update" if record["stored"] else "create", "service", name, request))
    for name in (path[len(prefix) :] for path in stored if path.startswith(prefix)):
        if name not in services:
            changes.append(Change("delete", "service", name, call("PUT", "agent/service/deregister/{}", name)))
    return changes
