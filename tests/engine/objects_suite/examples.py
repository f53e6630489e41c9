"""An example of each kind of object: its files in a bundle, and how a person writes, reads and deletes it.

Its value is one of the letters a, b and c.
"""

from __future__ import annotations

import base64
import uuid
from typing import Any, ClassVar

from consulgen_deploy.model.secrets import derive_accessor
from consulgen_deploy.objects.tokens import ANONYMOUS_ID

from .clusters import NODE, Clusters
from .runs import Files

SECRET = "Bearer-made-up"
PUBLIC_KEY = """-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEsZJ3WTze86v43BgrggF+Hc8JK6/t
umIglMN6QsuwTlJyL8WIAIkS6AJhAxhRc0hu4N34DbmDS6BBPuCx4mfXvQ==
-----END PUBLIC KEY-----
"""
JWT_CONFIG = {"JWTValidationPubKeys": [PUBLIC_KEY], "JWTSupportedAlgs": ["ES256"], "ClaimMappings": {"name": "name"}}
NO_BLOCKS = {"empty block": "It has no block that can be empty."}


class Example:
    kind: str  # as in --prune KIND:NAME
    since: tuple[int, ...] = (1, 7)  # the first version of Consul that has it
    datacenters: ClassVar[list[str]] = ["dc1"]
    exceptions: ClassVar[dict[str, str]] = {}  # why a case can't apply, by its name
    rights = 'acl = "write"'  # with which a narrow token manages it
    missing_right = "`acl`"  # what an error says without them

    def __init__(self, clusters: Clusters) -> None:
        """Consul doesn't have the object yet."""
        self.clusters = clusters
        self.send = clusters.send
        self.name = f"x{uuid.uuid4().hex[:8]}"

    @property
    def prune_names(self) -> set[str]:
        return {f"{self.kind}:{self.name}"}

    def create_files(self, value: str) -> Files:
        """Consul rejects the value "invalid". The value "empty" has an empty block."""
        raise NotImplementedError

    def create_files_without(self) -> Files:
        return {"cluster/dc1/acl.json": {"policies": {}, "tokens": {}}} if self.rights == Example.rights else {}

    def put(self, value: str) -> None:
        """Creates or changes it. The value can also be SECRET or "empty"."""
        raise NotImplementedError

    def get(self) -> str | None:
        raise NotImplementedError

    def delete(self) -> None:
        raise NotImplementedError

    def put_twin(self, value: str) -> None:
        """Replaces it with another object that looks the same."""
        self.delete()
        self.put(value)


class Key(Example):
    kind, exceptions = "key", NO_BLOCKS
    rights, missing_right = 'key_prefix "x" { policy = "write" }', 'key "x'

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/kv.json": {"managed": {self.name: "x" * 600_000 if value == "invalid" else value}}}

    def put(self, value: str) -> None:
        operation = {"Verb": "set", "Key": self.name, "Value": base64.b64encode(value.encode()).decode()}
        self.send("PUT", "txn", [{"KV": operation}])

    def get(self) -> str | None:
        items = self.send("GET", f"kv/{self.name}")
        return base64.b64decode(items[0]["Value"]).decode() if items else None

    def delete(self) -> None:
        self.send("DELETE", f"kv/{self.name}")


class Entry(Example):
    kind = "entry"
    exceptions: ClassVar = {"empty block": "EntryWithBlocks has this case."}
    rights, missing_right = 'service_prefix "x" { policy = "write" }', 'service "x'

    @property
    def prune_names(self) -> set[str]:
        return {f"entry:service-defaults/{self.name}"}

    def create_body(self, value: str) -> dict[str, Any]:
        body = {"Kind": "service-defaults", "Name": self.name, "ExternalSNI": value}
        return {**body, "Unknown": 1} if value == "invalid" else body

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/config/1.json": self.create_body(value)}

    def put(self, value: str) -> None:
        self.send("PUT", "config", self.create_body(value))

    def get(self) -> str | None:
        return (self.send("GET", f"config/service-defaults/{self.name}") or {}).get("ExternalSNI")

    def delete(self) -> None:
        self.send("DELETE", f"config/service-defaults/{self.name}")


class EntryWithBlocks(Entry):
    since = (1, 10)
    exceptions: ClassVar = {}

    def create_body(self, value: str) -> dict[str, Any]:
        defaults = {"ConnectTimeoutMs": 1000, **({"PassiveHealthCheck": {}} if value == "empty" else {})}
        return {**super().create_body("a" if value == "empty" else value), "UpstreamConfig": {"Defaults": defaults}}

    def get(self) -> str | None:
        return "empty" if "Passive" in str(self.send("GET", f"config/service-defaults/{self.name}")) else super().get()


class RewrittenEntry(Example):
    """Consul returns its timeout as 1m30s, and so it is adopted only with a write."""

    kind, rights, missing_right = Entry.kind, Entry.rights, Entry.missing_right
    exceptions: ClassVar = dict.fromkeys(["adopt", "lost state", "rejected", "secret", "empty block"], "Entry has it.")

    @property
    def prune_names(self) -> set[str]:
        return {f"entry:service-resolver/{self.name}"}

    def create_body(self, value: str) -> dict[str, Any]:
        body = {"Kind": "service-resolver", "Name": self.name, "ConnectTimeout": "90s"}
        return {**body, "DefaultSubset": value, "Subsets": {value: {}}}

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/config/1.json": self.create_body(value)}

    def put(self, value: str) -> None:
        self.send("PUT", "config", self.create_body(value))

    def get(self) -> str | None:
        return (self.send("GET", f"config/service-resolver/{self.name}") or {}).get("DefaultSubset")

    def delete(self) -> None:
        self.send("DELETE", f"config/service-resolver/{self.name}")


class Query(Example):
    kind, exceptions = "query", NO_BLOCKS
    rights, missing_right = 'query_prefix "x" { policy = "write" }', 'query "x'

    def create_body(self, value: str) -> dict[str, Any]:
        return {"Name": self.name, "Service": {"Service": "" if value == "invalid" else "web", "Tags": [value]}}

    def find(self) -> dict[str, Any]:
        return next((query for query in self.send("GET", "query") if query["Name"] == self.name), {})

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/queries.json": {self.name: self.create_body(value)}}

    def put(self, value: str) -> None:
        self.send(
            *(("PUT", f"query/{self.find()['ID']}") if self.find() else ("POST", "query")), self.create_body(value)
        )

    def get(self) -> str | None:
        return self.find()["Service"]["Tags"][0] if self.find() else None

    def delete(self) -> None:
        self.send("DELETE", f"query/{self.find()['ID']}")


class Role(Example):
    """Its value is its description."""

    kind, plural, exceptions = "role", "roles", NO_BLOCKS

    def find(self) -> dict[str, Any]:
        return next((one for one in self.send("GET", f"acl/{self.plural}") or [] if one["Name"] == self.name), {})

    def create_files(self, value: str) -> Files:
        role = {"description": value, "policies": ["missing"] if value == "invalid" else []}
        return {"cluster/dc1/acl.json": {"policies": {}, "tokens": {}, "roles": {self.name: role}}}

    def create_body(self, value: str) -> dict[str, Any]:
        return {"Name": self.name, "Description": value}

    def put(self, value: str) -> None:
        self.send("PUT", f"acl/{self.kind}/{self.find().get('ID', '')}".rstrip("/"), self.create_body(value))

    def get(self) -> str | None:
        return self.find()["Description"].split()[0] if self.find() else None

    def delete(self) -> None:
        self.send("DELETE", f"acl/{self.kind}/{self.find().get('ID', self.name)}")

    def put_twin(self, value: str) -> None:
        super().put_twin(f"{value} (consulgen prod)")


class Policy(Role):
    kind, plural = "policy", "policies"

    def create_files(self, value: str) -> Files:
        return {
            "cluster/dc1/acl.json": {"policies": {self.name: {"description": value, "declared": True}}, "tokens": {}},
            f"cluster/dc1/policies/{self.name}.hcl": "invalid" if value == "invalid" else '# ours\nacl = "read"',
        }

    def create_body(self, value: str) -> dict[str, Any]:
        return {**super().create_body(value), "Rules": 'acl = "read"'}


class AuthMethod(Role):
    kind, plural, since = "auth-method", "auth-methods", (1, 8)

    def create_files(self, value: str) -> Files:
        method = {"description": value, "config": JWT_CONFIG}
        method["max_token_ttl"] = "invalid" if value == "invalid" else "90m"
        return {**self.create_files_without(), f"cluster/dc1/auth-methods/{self.name}.json": method}

    def create_body(self, value: str) -> dict[str, Any]:
        return {**super().create_body(value), "Type": "jwt", "Config": JWT_CONFIG, "MaxTokenTTL": "1h30m"}


class BindingRule(Example):
    """Its value is the role that it binds. Its method is managed as long as the rule is."""

    kind, since = "auth-method", (1, 8)
    exceptions: ClassVar = {
        **NO_BLOCKS,
        **dict.fromkeys(["overwrite", "twin"], "The rules of others stay beside ours."),
    }

    def __init__(self, clusters: Clusters) -> None:
        super().__init__(clusters)
        self.method = AuthMethod(clusters)
        self.name = self.method.name

    def find(self) -> dict[str, Any]:
        return next(iter(self.send("GET", f"acl/binding-rules?authmethod={self.name}") or []), {})

    def create_files(self, value: str) -> Files:
        files = self.method.create_files("a")
        rule = {"bind_type": "invalid" if value == "invalid" else "role", "bind_name": value}
        files[f"cluster/dc1/auth-methods/{self.name}.json"]["binding_rules"] = {"all": rule}
        return files

    def create_files_without(self) -> Files:
        return self.method.create_files_without()

    def put(self, value: str) -> None:
        if not self.method.find():
            self.method.put("a")
        body = {"AuthMethod": self.name, "BindType": "role", "BindName": value}
        if value == SECRET:
            body.update(BindName="a", Selector=f'value.name == "{SECRET}"')
        self.send("PUT", f"acl/binding-rule/{self.find().get('ID', '')}".rstrip("/"), body)

    def get(self) -> str | None:
        return self.find().get("BindName")

    def delete(self) -> None:
        self.send("DELETE", f"acl/binding-rule/{self.find()['ID']}")


class Token(Example):
    """Its value is the end of the name of its policy."""

    kind, exceptions = "token", NO_BLOCKS

    def __init__(self, clusters: Clusters) -> None:
        super().__init__(clusters)
        self.secret = str(uuid.uuid4())
        self.accessor = derive_accessor(self.secret)
        names = {policy["Name"] for policy in self.send("GET", "acl/policies")}
        for name in {"grants-a", "grants-b", "grants-c"} - names:
            self.send("PUT", "acl/policy", {"Name": name, "Description": "", "Rules": ""})

    def find(self) -> dict[str, Any]:
        return next((one for one in self.send("GET", "acl/tokens") if one["AccessorID"] == self.accessor), {})

    def create_files(self, value: str) -> Files:
        token = {"value": self.secret, "policies": [f"grants-{value}"], "declared": True}
        return {"cluster/dc1/acl.json": {"policies": {}, "tokens": {self.name: token}}}

    def put(self, value: str) -> None:
        description, value = (SECRET, "a") if value == SECRET else (f"{self.name} (consulgen prod)", value)
        body = {"AccessorID": self.accessor, "Description": description, "Policies": [{"Name": f"grants-{value}"}]}
        if self.find():
            self.send("PUT", f"acl/token/{self.accessor}", body)
        else:
            self.send("PUT", "acl/token", {**body, "SecretID": self.secret})

    def get(self) -> str | None:
        return next((link["Name"][-1] for link in self.find().get("Policies") or []), None)

    def delete(self) -> None:
        self.send("DELETE", f"acl/token/{self.accessor}")

    def put_twin(self, value: str) -> None:
        """As `consul acl token clone` does. The original stays."""
        self.accessor, self.secret = str(uuid.uuid4()), str(uuid.uuid4())
        self.put(value)


class AnonymousToken(Token):
    exceptions: ClassVar = {
        **NO_BLOCKS,
        **dict.fromkeys(["twin", "deletion by hand"], "Consul always has this token."),
        "secret": "Only its links are compared.",
    }

    def __init__(self, clusters: Clusters) -> None:
        super().__init__(clusters)
        self.name, self.accessor = "anonymous", ANONYMOUS_ID
        self.find()
        self.send("PUT", f"acl/token/{ANONYMOUS_ID}", {"AccessorID": ANONYMOUS_ID, "Description": "Anonymous Token"})

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/acl.json": {"policies": {}, "tokens": {}, "anonymous": {"policies": [f"grants-{value}"]}}}


class ExternalService(Example):
    """Its value is its tag."""

    kind, rights = "service", ""
    exceptions: ClassVar = {
        **NO_BLOCKS,
        **dict.fromkeys(["adopt", "lost state"], "The catalog lacks its checks, so an adoption always writes."),
        "twin": "It has no identity, because its agent registers it again whenever the catalog has lost it.",
        "narrow token": "Its agent registers it with the agent's own token.",
    }

    def create_body(self, value: str) -> dict[str, Any]:
        return {"ID": self.name, "Name": self.name, "Tags": [value], "Port": "x" if value == "invalid" else 80}

    def create_files(self, value: str) -> Files:
        return {f"cluster/dc1/services/{NODE}/{self.name}.json": self.create_body(value)}

    def put(self, value: str) -> None:
        self.send("PUT", "agent/service/register", self.create_body(value))

    def get(self) -> str | None:
        return self.send("GET", "agent/services").get(self.name, {"Tags": [None]})["Tags"][0]

    def delete(self) -> None:
        self.send("PUT", f"agent/service/deregister/{self.name}")


class Autopilot(Example):
    """The agent's files have the value a."""

    kind, rights = "setting", ""
    exceptions: ClassVar = {
        **NO_BLOCKS,
        **dict.fromkeys(
            "create,adopt,overwrite,lost state,release,prune,changed leftover,twin,deletion by hand".split(","),
            "Each datacenter has these settings from its start.",
        ),
        **dict.fromkeys(["change", "rejected", "killed"], "Their values come from a restart: see test_stories.py."),
        "narrow token": "Only a run that manages the servers writes them.",
        "secret": "They are numbers.",
    }

    def __init__(self, clusters: Clusters) -> None:
        super().__init__(clusters)
        self.name = "autopilot"
        self.put("a")

    def create_files(self, value: str) -> Files:
        return {"contract": {"autopilot": {"dc1": {"max_trailing_logs": "250"}}}}

    def put(self, value: str) -> None:
        stored = self.send("GET", "operator/autopilot/configuration")
        self.send("PUT", "operator/autopilot/configuration", {**stored, "MaxTrailingLogs": 250 + "abc".index(value)})

    def get(self) -> str | None:
        return "abc"[self.send("GET", "operator/autopilot/configuration")["MaxTrailingLogs"] - 250]


class Peering(Example):
    """dc2 dials dc1. A working peering has the value a."""

    kind, since, rights = "peering", (1, 14), ""
    datacenters: ClassVar = ["dc1", "dc2"]
    exceptions: ClassVar = {
        **dict.fromkeys(
            ["change", "change by hand", "changed leftover", "overwrite", "rejected", "secret", "empty block"],
            "It has no value.",
        ),
        "narrow token": "One token can't be valid in both clusters.",
    }

    def __init__(self, clusters: Clusters) -> None:
        super().__init__(clusters)
        self.delete()

    @property
    def prune_names(self) -> set[str]:
        return {"peering:dc1", "peering:dc2"}

    def create_files(self, value: str) -> Files:
        return {"cluster/dc1/peerings.json": {"dc2": "accept"}, "cluster/dc2/peerings.json": {"dc1": "dial"}}

    def list_states(self) -> set[str | None]:
        records = [self.send("GET", "peering/dc2"), self.send("GET", "peering/dc1", datacenter="dc2")]
        return {record and record["State"] for record in records}

    def await_state(self, state: str | None) -> None:
        """For None, it deletes the peering. The end of the other side can turn DELETING into TERMINATED again."""
        for _ in range(300):
            if self.list_states() == {state}:
                return
            if state is None:
                self.send("DELETE", "peering/dc2")
                self.send("DELETE", "peering/dc1", datacenter="dc2")
            self.clusters.clock.sleep(0.1)
        raise TimeoutError(f"The peering is {self.list_states()}.")

    def put(self, value: str) -> None:
        meta = {"consulgen": "prod"}
        token = self.send("POST", "peering/token", {"PeerName": "dc2", "Meta": meta})["PeeringToken"]
        self.send("POST", "peering/establish", {"PeerName": "dc1", "PeeringToken": token, "Meta": meta}, "dc2")
        self.await_state("ACTIVE")

    def get(self) -> str | None:
        return "a" if self.list_states() == {"ACTIVE"} else None

    def delete(self) -> None:
        self.await_state(None)


EXAMPLES = (
    *(Key, Entry, EntryWithBlocks, RewrittenEntry, Query, Policy, Role, Token, AnonymousToken),
    *(AuthMethod, BindingRule, ExternalService, Autopilot, Peering),
)
