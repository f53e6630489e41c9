"""Compares ACL objects, configuration entries and external services with the cluster's, and changes them."""

import hashlib
import uuid
from typing import NamedTuple

from .bundle import fingerprint
from .errors import DeployError
from .machine import ApiError, call

MANAGEMENT = "management"
GLOBAL_MANAGEMENT = "00000000-0000-0000-0000-000000000001"  # the ID of Consul's built-in policy


class Change(NamedTuple):
    action: str  # create, update, delete, or expire: the value that a token had before it was rotated
    kind: str  # policy, token, entry or service
    name: str
    request: dict = None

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
    policies, tokens, management = api.require(
        call("GET", "acl/policies?dc={}", cluster.name, fields=["ID", "Name", "Description"]),
        # In newer releases, this list contains the secrets. They stay on the server.
        call("GET", "acl/tokens?dc={}", cluster.name, fields=["AccessorID", "Description", *TOKEN_RIGHTS]),
        call("GET", "acl/token/self"),
    )
    mark = mark_of(bundle)
    changes = compare_policies(api, wanted["policies"], policies, mark, cluster.name)
    kept = {management["AccessorID"]}
    previous = secrets.previous(cluster.management_token)
    for response in api.send(*[call("GET", "acl/token/self", token=previous)] * bool(previous)):
        kept.update([response.body["AccessorID"]] if response.ok else [])
    changes += compare_tokens(api, wanted["tokens"], tokens, mark, secrets, kept)
    # Tokens go before the policies that they use.
    return sorted(changes, key=lambda change: (change.is_removal, change.is_removal == (change.kind == "policy")))


def compare_policies(api, wanted, listed, mark, datacenter):
    found = {policy["Name"].lower(): policy for policy in listed}
    ours = [policy for policy in listed if policy["Description"].endswith(mark)]
    details = api.require(*(call("GET", "acl/policy/{}?dc={}", policy["ID"], datacenter) for policy in ours))
    details = {policy["Name"].lower(): policy for policy in details}
    changes = []
    for name, policy in wanted.items():
        body = {"Name": name, "Description": policy["description"] + mark, "Rules": policy["rules"]}
        current = details.pop(name.lower(), None)
        if current is None and name.lower() in found:
            raise DeployError(
                f"The cluster has a policy {name} that ConsulGen didn't create. Rename or delete it. To let "
                f"ConsulGen overwrite it, end its description with `{mark}`."
            )
        if current is None:
            changes.append(Change("create", "policy", name, call("PUT", "acl/policy", body=body)))
        elif current.get("Datacenters") or any(current[key] != value for key, value in body.items()):
            changes.append(Change("update", "policy", name, call("PUT", "acl/policy/{}", current["ID"], body=body)))
    for policy in details.values():
        changes.append(Change("delete", "policy", policy["Name"], call("DELETE", "acl/policy/{}", policy["ID"])))
    return changes


TOKEN_RIGHTS = ("Policies", "Roles", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies")


def rights_of(token):
    """A policy that was deleted and created again is no longer among a token's links."""
    return {(kind, item.get("Name") or fingerprint(item)) for kind in TOKEN_RIGHTS for item in token.get(kind) or []}


def compare_tokens(api, wanted, listed, mark, secrets, kept):
    found = {token["AccessorID"]: token for token in listed}
    changes, missing = [], []
    for name, token in wanted.items():
        secret, previous = secrets.resolve(token), secrets.previous(token)
        body = {"AccessorID": accessor_of(secret), "Description": name + mark}
        body["Policies"] = [{"Name": policy} for policy in token["policies"]]
        if token.get("node_identities"):  # Consul before 1.8.1 rejects the key.
            body["NodeIdentities"] = token["node_identities"]
        kept.update(accessor_of(value) for value in (secret, previous) if value)
        current = found.get(body["AccessorID"])
        if current is None:
            missing.append(Change("create", "token", name, call("PUT", "acl/token", body={**body, "SecretID": secret})))
        elif rights_of(current) != rights_of(body) or current["Description"] != body["Description"]:
            changes.append(Change("update", "token", name, call("PUT", "acl/token/{}", body["AccessorID"], body=body)))
    # A token that the cluster had before we took it over stays as it is.
    known = api.send(*(call("GET", "acl/token/self", token=change.request["body"]["SecretID"]) for change in missing))
    changes += [change for change, response in zip(missing, known) if not response.ok]
    for accessor, token in found.items():
        if accessor not in kept and token["Description"].endswith(mark):
            name = token["Description"][: -len(mark)]
            action = "expire" if name in wanted or name == MANAGEMENT else "delete"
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
