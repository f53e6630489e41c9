"""The endpoints of agents and operators, as far as the engine uses them."""

from __future__ import annotations

import re
from typing import Any
from urllib.parse import parse_qsl, unquote

from consulgen_deploy.hosts.relay_http import select_fields
from consulgen_deploy.model.contract import parse_version

from .datacenter import Datacenter
from .model import Agent, BrokenPromise, Store, describe_autopilot
from .replication import can_reach, find_source

Answer = tuple[int, Any]

NO_LEADER_SECONDS = 7  # for which Consul holds a request
NOT_FOUND: Answer = (404, "")
OK: Answer = (200, True)


class Refused(Exception):
    def __init__(self, status: int, text: str) -> None:
        self.answer = (status, text)


class Call:
    """One request to one agent."""

    def __init__(self, agent: Agent, request: dict[str, Any]) -> None:
        self.agent = agent
        self.world = agent.world
        self.datacenter: Datacenter = agent.world.datacenters[agent.host.datacenter]
        self.method: str = request["method"]
        self.body: Any = request["body"]
        self.token: str = request["token"]
        self.snapshot_name: str = request["snapshot_name"]
        self.fields: list[str] = request["fields"]
        self.upload: str = request["upload"]
        path, _, query = request["path"].removeprefix("/v1/").partition("?")
        self.parts = unquote(path).split("/")
        self.query = dict(parse_qsl(query, keep_blank_values=True))

    def answer(self) -> Answer:
        try:
            if "stale" in self.query and "dc" in self.query:
                return self.forward()
            if self.may_be_stale_by_default():
                raise BrokenPromise(f"discovery_max_stale lets any server answer {'/'.join(self.parts)}")
            if self.parts[0] != "status":
                self.authorize()
            handler = getattr(self, f"answer_{self.parts[0]}")
            answer: Answer = handler(*self.parts[1:])
        except Refused as refused:
            return refused.answer
        if self.fields and isinstance(answer[1], list):  # as relay_http.py does
            return answer[0], [select_fields(item, self.fields) for item in answer[1]]
        return answer

    def may_be_stale_by_default(self) -> bool:
        reads_catalog = self.method == "GET" and self.parts[0] in ("catalog", "health")
        return reads_catalog and not self.query.keys() & {"stale", "consistent", "leader"}

    def forward(self) -> Answer:
        other = self.world.datacenters.get(self.query["dc"])
        server = self.agent if self.agent.host.is_server else self.require_leader()
        return (200, []) if other and can_reach(server, other) else (500, "No path to datacenter")

    def find_token(self) -> dict[str, Any] | None:
        return self.datacenter.find_token(self.token)

    def authorize(self) -> None:
        phase = self.agent.started_with.host.security.get("acl", int(bool(self.agent.loaded.agent_token)))
        if self.parts[0] == "acl" and not phase:
            raise Refused(401, "ACL support disabled")
        if self.parts[0] == "agent" and self.token and self.token == self.agent.loaded.recovery_token:
            return
        if phase and self.token and self.find_token() is None:
            raise Refused(403, "ACL not found")
        if not self.token and (phase == 2 or self.parts[0] == "acl"):
            raise Refused(403, "Permission denied")

    def allows(self, resource: str, name: str = "", access: str = "read") -> bool:
        """Whether the token has this right. The model takes the rights of ConsulGen's own tokens for granted."""
        token = self.find_token() if self.token else None
        links = [link.get("Name") for link in (token or {}).get("Policies") or []]
        if token is None or "(consulgen " in token["Description"] or "global-management" in links:
            return True
        objects = self.datacenter.log.store.objects.items() if self.datacenter.log else []
        rules = " ".join(item["Rules"] for key, item in objects if key.startswith("policy/") and item["Name"] in links)
        found = re.findall(rf'\b{resource}(?:(_prefix)? "(.*?)" {{ policy)? = "(\w+)"', rules)
        fitting = [
            (len(label), level)
            for is_prefix, label, level in found
            if name == label or (is_prefix and name.startswith(label))
        ]
        return bool(fitting) and max(fitting)[1] in (access, "write")

    def require(self, resource: str, name: str = "") -> None:
        if not self.allows(resource, name, "read" if self.method == "GET" else "write"):
            raise Refused(403, "Permission denied")

    def answer_internal(self, *_: str) -> Answer:
        """acl/authorize"""
        return 200, [{**one, "Allow": self.allows(one["Resource"], one["Segment"], one["Access"])} for one in self.body]

    def require_leader(self) -> Agent:
        leader = self.datacenter.find_leader()
        if leader is None or not self.agent.can_replicate(leader):
            self.world.sleep(NO_LEADER_SECONDS if leader is None else 1)
            leader = self.datacenter.find_leader()
        if leader is None or not self.agent.can_replicate(leader) or not self.knows(leader):
            raise Refused(500, "No cluster leader")
        return leader

    def knows(self, leader: Agent) -> bool:
        return self.agent.raft in leader.data.peers if self.agent.host.is_server else self.agent.can_gossip(leader)

    def open_store(self) -> Store:
        log = self.require_leader().data.log
        assert log
        if self.method != "GET":
            self.datacenter.write()
        return log.store

    def open_global_store(self) -> Store:
        """A secondary datacenter forwards writes to its primary."""
        store, leader = self.open_store(), self.require_leader()
        source = find_source(leader) if leader.primary and self.method != "GET" else store
        if source is None:
            raise Refused(500, "No path to datacenter")
        return source

    def answer_status(self, what: str) -> Answer:
        leader = self.datacenter.find_leader()
        if what == "peers":
            return 200, list(leader.data.peers) if leader else []
        return 200, leader.raft if leader and self.agent.can_replicate(leader) and self.knows(leader) else ""

    def answer_snapshot(self) -> Answer:
        source = self.agent if "stale" in self.query else self.require_leader()
        if self.upload:
            self.datacenter.restore(self.agent.machine.snapshots[self.upload])
            return OK
        if self.world.fails_snapshots:
            return 500, "failed to create snapshot file"
        return 200, self.agent.machine.save_snapshot(source, "/var/lib/consulgen/snapshots/{}-" + self.snapshot_name)

    def answer_connect(self, *parts: str) -> Answer:
        if not self.has_mesh():
            return 500, "Connect must be enabled in order to use this endpoint"
        store = self.open_store()
        if parts == ("ca", "roots"):
            roots = [{"Name": "Consul CA Primary Cert", "Active": True}]
            return 200, {"TrustDomain": store.mesh_root.rstrip("+"), "ActiveRootID": store.mesh_root, "Roots": roots}
        if self.method == "PUT" and not self.require_leader().primary:
            store.mesh_root = store.mesh_key = store.mesh_root + "+"
        return 200, {"Provider": "consul", "Config": {}}

    def has_mesh(self) -> bool:
        return parse_version(self.agent.host.version or "0.0.0") >= (1, 14)

    # --- The agent ---

    def answer_agent(self, what: str, *names: str) -> Answer:
        services = self.agent.data.external_services
        is_own = self.agent.host.is_server or self.token == self.agent.loaded.agent_token
        if what in ("checks", "maintenance") and not is_own:
            raise BrokenPromise(f"{self.agent.name} got another token than its own")
        if what == "self":
            return 200, self.describe_agent()
        if what == "members":
            return 200, self.list_members()
        if what == "connect":
            return OK if self.datacenter.can_sign() else (500, "CA is uninitialized")
        if what == "services":
            return 200, {**{name: {"Service": name} for name in self.agent.loaded.host.services}, **services}
        if what == "checks":
            results = {f"service:{name}": (name, one.status, one.output) for name, one in self.agent.checks.items()}
            results.update({"_node_maintenance": ("", "critical", "")} if self.agent.data.maintenance else {})
            return 200, {
                name: {"CheckID": name, "ServiceName": service, "Status": status, "Output": output, "Type": "http"}
                for name, (service, status, output) in results.items()
            }
        if what == "service" and names[0] == "register":
            if not isinstance(self.body.get("Port", 0), int):
                return 400, "Request decode failed"
            fields = {key: self.body.get(key) for key in ("Address", "Port", "Tags", "Meta")}
            services[self.body.get("ID") or self.body["Name"]] = {"Service": self.body["Name"], **fields}
        elif what == "service":
            del services[names[1]]
        elif what == "maintenance":
            self.agent.set_maintenance(self.query["reason"] if self.query["enable"] == "true" else "")
        elif what == "leave":
            with self.world.keeping_quorum(self.datacenter, f"{self.agent.name} left"):
                self.leave()
        elif what == "force-leave":
            self.force_leave(names[0].lower())
        return OK

    def describe_agent(self) -> dict[str, Any]:
        agent, security = self.agent, self.agent.started_with.host.security
        gossip, tls, acl = (security.get(kind, 0) for kind in ("gossip", "tls", "acl"))
        config = {
            "DataDir": agent.loaded.get("data_dir"),
            "EncryptVerifyOutgoing": gossip >= 2,
            "EncryptVerifyIncoming": gossip >= 3,
            "CAFile": agent.loaded.get("ca_file"),
            "CertFile": "agent.pem" if tls else "",
            "RPCBindAddr": f"tcp://{agent.raft}",
            "VerifyOutgoing": agent.loaded.host.security.get("tls", 0) >= 2,
            "VerifyIncoming": agent.loaded.host.security.get("tls", 0) >= 3,
            "PrimaryDatacenter": agent.primary or agent.host.datacenter,
            "ConnectEnabled": self.has_mesh(),
            "ACLsEnabled": acl > 0,
            "ACLTokenReplication": agent.started_with.find_setting("enable_token_replication") == "true",
            "ACLDefaultPolicy": "deny" if acl == 2 else "allow",
            **{f"Autopilot{key}": value for key, value in describe_autopilot(agent.started_with).items()},
        }
        stats: dict[str, Any] = {"serf_lan": {"encrypted": str(bool(agent.data.keyring)).lower()}}
        if agent.host.is_server:
            index, term = str(agent.data.index), str(min(agent.data.index, 1))
            stats["raft"] = {"applied_index": index, "last_log_index": index, "last_log_term": term}
            stats["raft"].update(last_snapshot_index="0", last_snapshot_term="0")
            voters = [address for address, peer in agent.data.peers.items() if peer.is_voter]
            stats["raft"]["latest_configuration"] = " ".join(f"{{Suffrage:Voter ID:1 Address:{one}}}" for one in voters)
        member = {"Member": {"Addr": agent.host.address}}
        identity = {"NodeID": agent.data.node_id, "Datacenter": agent.host.datacenter}
        return {"Config": identity, "DebugConfig": config, "Stats": stats, "Meta": agent.loaded.meta, **member}

    def list_members(self) -> list[dict[str, Any]]:
        is_wan = "wan" in self.query
        members = []
        for datacenter in self.world.list_federated(self.datacenter) if is_wan else [self.datacenter]:
            for member in datacenter.members.values():
                host = member.host
                if (host.is_server or not is_wan) and host.listed:
                    role = "consul" if host.is_server else "node"
                    tags = {"build": f"{host.version}:abc", "id": member.node_id, "role": role, "port": "8300"}
                    name = f"{host.node}.{datacenter.name}" if is_wan else host.node
                    status = member.find_wan_status(self.world.now) if is_wan else member.status
                    if name in datacenter.stuck_leaving:
                        status = 2
                    port = 8302 if is_wan else 8301
                    members.append({"Name": name, "Addr": host.address, "Port": port, "Status": status, "Tags": tags})
        return members

    def leave(self) -> None:
        leader = self.datacenter.find_leader()
        if leader and len(leader.data.peers) > 1 and self.agent.raft in leader.data.peers:
            self.datacenter.change_peers(self.agent.raft, None)
        self.agent.machine.stop(self.agent, leaves=True)

    def force_leave(self, name: str) -> None:
        datacenter = self.datacenter
        if "prune" not in self.query:
            datacenter.stuck_leaving.discard(name)
            return
        if "wan" in self.query:
            name, _, other = name.rpartition(".")
            datacenter = next(one for one in self.world.datacenters.values() if one.name.lower() == other)
        member = datacenter.members.pop(name, None)
        if member and (member.find_wan_status(self.world.now) if member.host.is_server else member.status) == 1:
            raise BrokenPromise(f"{name} was pruned while it was alive, so Consul would hide it even if it runs")

    # --- The operator's endpoints ---

    def answer_operator(self, what: str, action: str = "") -> Answer:
        if what == "keyring":
            return self.change_keyring()
        leader = self.require_leader()
        peers = leader.data.peers
        if action == "health":
            verdicts = self.datacenter.verdicts
            return 200, {"Servers": [{"Address": a, "Healthy": v[0], "LastIndex": v[1]} for a, v in verdicts.items()]}
        if what == "autopilot":
            store = self.open_store()
            stored = {"ModifyIndex": 1, **store.autopilot}
            if self.method == "GET":
                return 200, stored
            if int(self.query.get("cas", stored["ModifyIndex"])) != stored["ModifyIndex"]:
                return 200, False
            store.autopilot = {**self.body, "ModifyIndex": self.datacenter.write()}
            return OK
        if action == "peer":
            with self.world.keeping_quorum(self.datacenter, "a peer was removed"):
                for address in [address for address, peer in peers.items() if peer.id == self.query["id"]]:
                    self.datacenter.change_peers(address, None)
        elif action == "transfer-leader":
            others = [server for server in self.datacenter.list_electable() if server is not leader]
            others = [server for server in others if self.query.get("id") in (None, server.data.node_id)]
            if not others:
                return 500, "leadership transfer timeout"
            self.datacenter.become_leader(self.world.random.choice(others))
        servers = [
            {
                "ID": peer.id,
                "Node": peer.name,
                "Address": address,
                "Voter": peer.is_voter,
                "Leader": address == leader.raft,
            }
            for address, peer in peers.items()
        ]
        return 200, {"Servers": servers}

    def change_keyring(self) -> Answer:
        """Members that are gone, but not yet marked as failed, make it fail."""
        leader = self.require_leader()
        reached, missing = [], 0
        for datacenter in self.world.list_federated(self.datacenter):
            alive = {name for name, member in datacenter.members.items() if member.status == 1}
            if datacenter is not self.datacenter and not can_reach(leader, datacenter):
                missing += len(alive)
                continue
            agents = [agent for agent in datacenter.agents if agent.name in alive and agent.data.keyring]
            reached += [agent.data for agent in agents if not agent.machine.drops_udp]
            missing += sum(agent.machine.drops_udp for agent in agents)
            missing += len(alive - {agent.name for agent in datacenter.agents})
        key = (self.body or {}).get("Key")
        for data in reached:
            if self.method == "POST" and key not in data.keyring:
                data.keyring = [*data.keyring, key]
            elif self.method == "PUT" and key in data.keyring:
                data.keyring = sorted(data.keyring, key=lambda other: other != key)
            elif self.method == "DELETE" and key != data.keyring[0]:
                data.keyring = [other for other in data.keyring if other != key]
        if missing:
            return 500, f"{len(reached)}/{len(reached) + missing} nodes reported success"
        keys = {key: sum(key in other.keyring for other in reached) for data in reached for key in data.keyring}
        return 200, [{"Keys": keys, "NumNodes": len(reached)}]
