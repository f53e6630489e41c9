"""The endpoints for what Raft replicates, as far as the engine uses them."""

from __future__ import annotations

import base64
import json
from typing import Any

from consulgen_deploy.objects.acl import ANONYMOUS_ID, hash_policy

from .api import NOT_FOUND, OK, Answer, Call
from .model import Store


class StoreCall(Call):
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
        return 200, [{"Node": key, "ModifyIndex": 1, **nodes[key]} for key in selected]

    def answer_health(self, what: str, name: str) -> Answer:
        nodes = self.open_store().nodes
        if what == "node":
            return 200, self.list_checks(name, nodes[name.lower()]) if name.lower() in nodes else []
        if what == "service":
            keys = [key for key, node in nodes.items() if name in node["Services"]]
            checks = {key: self.list_checks(key, nodes[key]) for key in keys}
            own = {key: [check for check in checks[key] if check["ServiceName"] in ("", name)] for key in keys}
            return 200, [{"Node": {"Node": key}, "Checks": own[key]} for key in keys]
        checks = [check for key, node in nodes.items() for check in self.list_checks(key, node)]
        return 200, [check for check in checks if check["Status"] == name]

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
            "ModifyIndex": self.datacenter.write(),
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
            return 200, {"Results": [{"KV": item} for item in items]}
        kv = self.open_store().kv
        if any(kv.get(one["Key"], {"ModifyIndex": 0})["ModifyIndex"] != one["Index"] for one in operations):
            return 409, "index is stale"
        for one in operations:
            kv[one["Key"]] = {"Flags": 0, **one, "ModifyIndex": self.datacenter.write()}
            if one["Verb"] == "delete-cas":
                del kv[one["Key"]]
        return OK

    def answer_query(self, query_id: str = "") -> Answer:
        queries = self.open_store().queries
        if self.method == "DELETE":
            del queries[query_id]
        elif self.method != "GET":
            query_id = query_id or self.world.create_id()
            queries[query_id] = {**self.body, "ID": query_id, "Session": "", "Template": {"Type": ""}}
        return 200, list(queries.values())

    def answer_peerings(self) -> Answer:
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
        entries = store.entries
        if self.method == "PUT":
            name = f"{self.body['Kind']}/{self.body.get('Name') or self.body['Kind']}"
            if name not in entries:
                store.entry_indexes[name] = self.datacenter.write()
            entries[name] = self.body
        elif self.method == "DELETE":
            entries.pop(name, None)
        elif "/" not in name:
            names = [other for other in entries if other.startswith(f"{name}/")]
            names = [other for other in names if "stale" not in self.query or other not in self.agent.data.skipped]
            return 200, [{**entries[other], "CreateIndex": store.entry_indexes[other]} for other in names]
        elif name not in entries:
            return NOT_FOUND
        return (200, {**entries[name], "CreateIndex": store.entry_indexes[name]}) if self.method == "GET" else OK

    def answer_acl(self, kind: str, name: str = "") -> Answer:
        store = self.open_global_store()
        if kind == "bootstrap":
            if store.is_bootstrapped:
                return 403, "ACL bootstrap no longer allowed"
            store.is_bootstrapped, accessor = True, self.world.create_id()
            store.tokens[accessor] = {"AccessorID": accessor, "SecretID": accessor, "Description": "Bootstrap Token"}
            return 200, store.tokens[accessor]
        if kind.startswith("token"):
            return self.answer_tokens(store, kind, name)
        if kind.endswith("s"):
            prefix = kind.removesuffix("s").replace("policie", "policy") + "/"
            items = [item for key, item in store.objects.items() if key.startswith(prefix)]
            return 200, [item for item in items if item.get("AuthMethod") == self.query.get("authmethod")]
        if self.method == "GET":
            return 200, store.objects[f"{kind}/{name}"]
        if self.method == "DELETE":
            del store.objects[f"{kind}/{name}"]
            return OK
        name = name or (self.body["Name"] if kind == "auth-method" else self.world.create_id())
        policy_hash = {"Hash": hash_policy(self.body)} if kind == "policy" else {}
        store.objects[f"{kind}/{name}"] = {**self.body, "ID": name, **policy_hash}
        return 200, store.objects[f"{kind}/{name}"]

    def answer_tokens(self, store: Store, kind: str, accessor: str) -> Answer:
        tokens = store.tokens
        tokens.setdefault(ANONYMOUS_ID, {"AccessorID": ANONYMOUS_ID, "SecretID": "anonymous", "Description": ""})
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
        policies = {item["Name"] for key, item in store.objects.items() if key.startswith("policy/")}
        links = [link["Name"] for link in self.body.get("Policies", []) if "Name" in link]
        if any(name not in policies and not name.startswith(("global-", "builtin/")) for name in links):
            return 500, "No such ACL policy"
        self.body = {"AccessorID": self.world.create_id(), "SecretID": self.world.create_id(), **self.body}
        if not accessor and any(token["SecretID"] == self.body["SecretID"] for token in tokens.values()):
            return 500, "Invalid Token: SecretID is already in use"
        secret = tokens[accessor]["SecretID"] if accessor else self.body["SecretID"]
        tokens[self.body["AccessorID"]] = {**self.body, "SecretID": secret}
        return 200, tokens[self.body["AccessorID"]]
