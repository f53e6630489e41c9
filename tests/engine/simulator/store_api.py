"""The endpoints for what Raft replicates, as far as the engine uses them."""

from __future__ import annotations

import base64
import json
from typing import Any

from consulgen_deploy.objects.acl import hash_policy
from consulgen_deploy.objects.tokens import ANONYMOUS_ID

from .api import NOT_FOUND, OK, Answer, Call
from .model import Store
from .writer import Foreign, check_losses, list_foreign

ALWAYS_PRESENT = {"service-defaults": {"MeshGateway": {}, "Expose": {}}}  # what Consul adds to entries


class StoreCall(Call):
    def answer(self) -> Answer:
        log = self.datacenter.log
        before = list(list_foreign(log.store)) if log and self.method != "GET" and not self.upload else []
        answer = super().answer()
        if before and self.datacenter.log is log:
            check_losses(self.world, before, log.store)
        for item in list_foreign(self.datacenter.log.store) if self.upload and self.datacenter.log else []:
            item.is_restored = bool(item.name)
        return answer

    def create_indexes(self, old: dict[str, Any] | None) -> dict[str, int]:
        """For a write that replaces this object."""
        index = self.datacenter.write()
        return {"CreateIndex": (old or {}).get("CreateIndex", index), "ModifyIndex": index}

    def answer_catalog(self, what: str, name: str = "") -> Answer:
        nodes = self.open_store().nodes
        if what == "deregister":
            nodes.pop(self.body["Node"].lower(), None)
            return OK
        if what == "services":
            return 200, {service: [] for node in nodes.values() for service in node["Services"]}
        if what == "node":
            node = nodes.get(name.lower())
            return 200, node and {"Node": {"ID": node["ID"]}, "Services": node["Services"]}
        selected = [key for key, node in nodes.items() if what == "nodes" or name in node["Services"]]
        unsynced = {"ModifyIndex": 1, "Meta": None, "TaggedAddresses": None}
        return 200, [{"Node": key, **unsynced, **nodes[key]} for key in selected]

    def answer_health(self, what: str, name: str) -> Answer:
        nodes = self.open_store().nodes
        if what == "node":
            return 200, self.list_checks(name, nodes[name.lower()]) if name.lower() in nodes else []
        if what == "service":
            keys = [key for key, node in nodes.items() if name in node["Services"]]
            return 200, [instance for key in keys for instance in self.list_instances(key, nodes[key], name)]
        checks = [check for key, node in nodes.items() for check in self.list_checks(key, node)]
        return 200, [check for check in checks if check["Status"] == name]

    def list_instances(self, name: str, node: dict[str, Any], service: str) -> list[dict[str, Any]]:
        """The model has one status for all checks of a service, so this repeats it for each of their IDs."""
        checks = self.list_checks(name, node)
        of_node = [check for check in checks if not check["ServiceName"]]
        of_service = [check for check in checks if check["ServiceName"] == service]
        definitions = {key: one for key, one in node.get("Definitions", {}).items() if one["name"] == service}
        instances = []
        for service_id, definition in (definitions or {service: {}}).items():
            fields = {key.title(): definition.get(key) for key in ("port", "address", "tags")}
            own = [{**check, "CheckID": key} for check in of_service for key in definition.get("checks", {})]
            listed = {"ID": service_id, **fields, **node["Services"][service]}
            instances.append({"Node": {"Node": name}, "Service": listed, "Checks": of_node + (own or of_service)})
        return instances

    def list_checks(self, name: str, node: dict[str, Any]) -> list[dict[str, Any]]:
        member = self.datacenter.members.get(name.lower())
        checks = [("serfHealth", "", "passing" if member and member.status == 1 else "critical")]
        checks += [(f"service:{service}", service, status) for service, status in node["Checks"].items()]
        checks += [("_node_maintenance", "", "critical")] if node.get("Maintenance") else []
        keys = ("CheckID", "ServiceName", "Status")
        common = {"Node": name, "Output": "", "Type": "http", "CreateIndex": node["CreateIndex"]}
        return [
            {**dict(zip(keys, check)), "Name": check[0], "Notes": node.get("Maintenance"), **common} for check in checks
        ]

    def answer_kv(self, *parts: str) -> Answer:
        kv, key = self.open_store().kv, "/".join(parts)
        keys = [other for other in kv if other == key or ("recurse" in self.query and other.startswith(key))]
        if "keys" in self.query:
            return 200, [other for other in kv if other.startswith(key)]
        if self.method == "GET":
            return (200, [kv[other] for other in keys]) if keys else NOT_FOUND
        if self.method == "DELETE":
            for other in keys:
                del kv[other]
            return OK
        if "acquire" in self.query and kv.get(key, {}).get("Session"):
            return 200, False
        if "cas" in self.query and int(self.query["cas"]) != kv.get(key, {}).get("ModifyIndex", 0):
            return 200, False
        value = base64.b64encode(json.dumps(self.body).encode()).decode()
        kv[key] = {
            "Key": key,
            "Value": value,
            "Flags": 0,
            **self.create_indexes(kv.get(key)),
            "Session": self.query.get("acquire"),
        }
        return OK

    def answer_txn(self) -> Answer:
        operations = [operation["KV"] for operation in self.body]
        if operations[0]["Verb"].startswith("get"):
            self.method = "GET"
            kv, items = self.open_store().kv, []
            for one in operations:
                if one["Verb"] == "get-tree":
                    items += [item for key, item in kv.items() if key.startswith(one["Key"])]
                else:
                    items.append(kv.get(one["Key"], {**one, "ModifyIndex": 0}))
            return 200, {"Results": [{"KV": item} for item in items if self.allows("key", item["Key"])]}
        kv = self.open_store().kv
        if not all(self.allows("key", one["Key"], "write") for one in operations):
            return 409, "Permission denied"
        if len(json.dumps(self.body)) > 512 * 1024:
            return 413, "Request body too large"
        checked = [one for one in operations if one["Verb"] != "set"]
        if any(kv.get(one["Key"], {"ModifyIndex": 0})["ModifyIndex"] != one["Index"] for one in checked):
            return 409, "index is stale"
        for one in operations:
            kv[one["Key"]] = {"Flags": 0, **one, **self.create_indexes(kv.get(one["Key"]))}
            if one["Verb"] == "delete-cas":
                del kv[one["Key"]]
        return OK

    def answer_query(self, query_id: str = "") -> Answer:
        queries = self.open_store().queries
        if self.method == "GET":
            return 200, [query for query in queries.values() if self.allows("query", query["Name"])]
        self.require("query", (self.body or queries[query_id])["Name"])
        if self.method == "DELETE":
            del queries[query_id]
            return OK
        if not self.body["Service"].get("Service"):
            return 500, "Must provide a Service name to query"
        query_id = query_id or self.world.create_id()
        queries[query_id] = {**self.body, "ID": query_id, "Session": "", "Template": {"Type": ""}}
        return 200, {"ID": query_id}

    def answer_peerings(self) -> Answer:
        self.require("peering")
        return 200, [self.answer_peering(name)[1] for name in self.open_store().peerings]

    def answer_peering(self, name: str) -> Answer:
        """Only the records. Nothing is exported."""
        records = self.open_store().peerings
        if self.method == "POST":
            peer = self.body["PeerName"]
            record = records.setdefault(peer, {"ID": self.world.create_id(), "Name": peer, "Meta": self.body["Meta"]})
            if name == "establish":
                record.update(PeerID=self.body["PeeringToken"], PeerServerAddresses=["known"])
            return 200, {"PeeringToken": record["ID"]}
        if self.method == "DELETE":
            records.pop(name, None)
            return OK
        if name not in records:
            return NOT_FOUND
        log = self.world.datacenters[name].log
        own, theirs = records[name], log.store.peerings.get(self.datacenter.name, {"ID": ""}) if log else {"ID": ""}
        is_active = own.get("PeerID") == theirs["ID"] or theirs.get("PeerID") == own["ID"]
        return 200, {**own, "State": "ACTIVE" if is_active else "FAILING"}

    def answer_session(self, action: str, session: str = "") -> Answer:
        kv = self.open_store().kv
        if action == "list":
            return 200, [{"ID": item["Session"], "Node": "web1"} for item in kv.values() if item.get("Session")]
        for key in [key for key, item in kv.items() if action == "destroy" and item.get("Session") == session]:
            del kv[key]
        return 200, {"ID": self.world.create_id()}

    def answer_config(self, *parts: str) -> Answer:
        store, name = self.open_global_store(), "/".join(parts)
        entries, indexes = store.entries, store.entry_indexes

        def describe(key: str) -> dict[str, Any]:
            return {**ALWAYS_PRESENT.get(entries[key]["Kind"], {}), **entries[key], **indexes[key]}

        if self.method == "GET" and "/" not in name:
            keys = [key for key in entries if key.startswith(f"{name}/")]
            keys = [key for key in keys if "stale" not in self.query or key not in self.agent.data.skipped]
            return 200, [describe(key) for key in keys if self.allows("service", key.partition("/")[2])]
        name = name or f"{self.body['Kind']}/{self.body.get('Name') or self.body['Kind']}"
        self.require("service", name.partition("/")[2])
        old = indexes[name] if name in entries else {"ModifyIndex": 0}
        if self.method == "GET":
            return (200, describe(name)) if name in entries else NOT_FOUND
        if int(self.query.get("cas", old["ModifyIndex"])) != old["ModifyIndex"]:
            return 200, False
        if self.method == "DELETE":
            entries.pop(name, None)
        elif "Unknown" in self.body:
            return 400, "Request decode failed"
        else:
            entries[name], indexes[name] = self.body, self.create_indexes(old)
        return OK

    def answer_acl(self, kind: str, name: str = "") -> Answer:
        store = self.open_global_store()
        if kind == "bootstrap":
            if store.is_bootstrapped:
                return 403, "ACL bootstrap no longer allowed"
            store.is_bootstrapped, accessor = True, self.world.create_id()
            token = {"AccessorID": accessor, "SecretID": accessor, "Description": "Bootstrap Token"}
            store.tokens[accessor] = {**token, "Policies": [{"Name": "global-management"}], "ModifyIndex": 1}
            return 200, store.tokens[accessor]
        if name != "self":
            self.require("acl")
        if self.method == "PUT" and not is_valid(store, self.body):
            return 500, "Invalid ACL object, or no such ACL policy"
        if kind.startswith("token"):
            return self.answer_tokens(store, kind, name)
        if kind.endswith("s"):
            prefix = kind.removesuffix("s").replace("policie", "policy") + "/"
            items = [item for key, item in store.objects.items() if key.startswith(prefix)]
            return 200, [item for item in items if item.get("AuthMethod") == self.query.get("authmethod")]
        if self.method == "GET":
            return 200, store.objects[f"{kind}/{name}"]
        if self.method == "DELETE":
            delete_acl_object(store, kind, name)
            return OK
        name = name or (self.body["Name"] if kind == "auth-method" else self.world.create_id())
        policy_hash = {"Hash": hash_policy(self.body)} if kind == "policy" else {}
        identity = {} if kind == "auth-method" else {"ID": name}
        indexes = self.create_indexes(store.objects.get(f"{kind}/{name}"))
        store.objects[f"{kind}/{name}"] = {**self.body, **identity, **policy_hash, **indexes}
        return 200, store.objects[f"{kind}/{name}"]

    def answer_tokens(self, store: Store, kind: str, accessor: str) -> Answer:
        tokens = store.tokens
        anonymous = {"AccessorID": ANONYMOUS_ID, "SecretID": "anonymous", "Description": "", "ModifyIndex": 1}
        tokens.setdefault(ANONYMOUS_ID, anonymous)
        if kind == "tokens":
            return 200, list(tokens.values())
        if accessor == "self":
            return 200, self.find_token()
        if accessor and accessor not in tokens:
            return 403, "ACL not found"
        if self.method == "GET":
            return 200, tokens[accessor]
        if self.method == "DELETE":
            del tokens[accessor]
            return OK
        self.body = {"AccessorID": self.world.create_id(), "SecretID": self.world.create_id(), **self.body}
        if not accessor and any(token["SecretID"] == self.body["SecretID"] for token in tokens.values()):
            return 500, "Invalid Token: SecretID is already in use"
        secret = tokens[accessor]["SecretID"] if accessor else self.body["SecretID"]
        tokens[self.body["AccessorID"]] = {**self.body, "SecretID": secret, "ModifyIndex": self.datacenter.write()}
        return 200, tokens[self.body["AccessorID"]]


def is_valid(store: Store, body: dict[str, Any]) -> bool:
    """Whether Consul accepts the body of an ACL object."""
    policies = {item["Name"] for key, item in store.objects.items() if key.startswith("policy/")}
    links = [link["Name"] for link in body.get("Policies") or [] if "Name" in link]
    has_links = all(name in policies or name.startswith(("global-", "builtin/")) for name in links)
    return has_links and "invalid" not in (body.get("Rules"), body.get("BindType"), body.get("MaxTokenTTL"))


def delete_acl_object(store: Store, kind: str, name: str) -> None:
    """Consul drops the links to a policy, but keeps the ModifyIndex of their owners. A method takes its rules along."""
    deleted = store.objects.pop(f"{kind}/{name}")
    for table in (store.objects, store.tokens):
        for key, item in list(table.items()):
            links = [link for link in item.get("Policies") or [] if link.get("Name") != deleted.get("Name")]
            if kind == "policy" and links != (item.get("Policies") or []):
                table[key] = item if isinstance(item, Foreign) else dict(item)
                table[key]["Policies"] = links
            if kind == "auth-method" and item.get("AuthMethod") == name:
                del table[key]
