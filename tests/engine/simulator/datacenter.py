"""A model of gossip, Raft and autopilot. It is as unkind as Consul: verdicts are stale, autopilot drops dead voters,
votes come late, and an empty server votes for anybody."""

from __future__ import annotations

import copy
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from consulgen_deploy.model.contract import Host

from .model import Agent, BrokenPromise, Log, RaftPeer, Store, describe_autopilot
from .replication import Replication, find_source

if TYPE_CHECKING:
    from .world import World

FAILED_AFTER = 6  # seconds until gossip notices that an agent is gone
WAN_FAILED_AFTER = 60
DROPPED_AFTER = 10  # seconds until autopilot removes a failed server
STABLE_AFTER = 10  # seconds until autopilot promotes a new server
ELECTION_SECONDS = 3


@dataclass
class GossipMember:
    host: Host
    node_id: str
    status: int  # 1 alive, 3 left, 4 failed
    seen_at: float

    def find_wan_status(self, now: float) -> int:
        return 1 if self.status == 4 and now - self.seen_at < WAN_FAILED_AFTER else self.status


class Datacenter:
    def __init__(self, world: World, name: str) -> None:
        self.world = world
        self.name = name
        self.agents: list[Agent] = []
        self.members: dict[str, GossipMember] = {}
        self.stuck_leaving: set[str] = set()  # running members that are listed as leaving, until they refute a leave
        self.leader: Agent | None = None
        self.log: Log | None = None  # of the last leader
        self.verdicts: dict[str, tuple[bool, int]] = {}  # autopilot's: healthy, and the last index, by address
        self.may_lose_data = False
        self.replication = Replication(self)
        self._had_leader_at = 0.0
        self._healthy_since: dict[str, float] = {}

    @property
    def servers(self) -> list[Agent]:
        return [agent for agent in self.agents if agent.host.is_server]

    def list_followers(self, leader: Agent) -> list[Agent]:
        """With the leader itself."""
        peers = leader.data.peers
        return [server for server in self.servers if server.raft in peers and leader.can_replicate(server)]

    def has_majority(self, server: Agent, supporters: list[Agent]) -> bool:
        peers = server.data.peers
        votes = sum(peers[supporter.raft].is_voter for supporter in supporters)
        return votes > sum(peer.is_voter for peer in peers.values()) // 2

    def find_leader(self) -> Agent | None:
        leader = self.leader
        if leader and not (leader in self.agents and self.has_majority(leader, self.list_followers(leader))):
            self.leader = None
        return self.leader

    def list_electable(self) -> list[Agent]:
        """Servers with an abandoned log can elect a leader too, but _check_fences makes sure that nobody hears it."""
        electable = []
        for server in self.servers:
            own = server.data.peers.get(server.raft)
            if own and own.is_voter and not server.has_abandoned_data:
                followers = self.list_followers(server)
                if self.has_majority(server, [one for one in followers if one.data.index <= server.data.index]):
                    electable.append(server)
        return electable

    def has_quorum(self) -> bool:
        """Whether it has a leader, or will elect one."""
        return bool(self.find_leader() or self.list_electable())

    def write(self) -> int:
        """Returns the index. There must be a leader."""
        assert self.leader
        log = self.leader.data.log
        assert log
        log.index += 1
        for server in self.list_followers(self.leader):
            server.data.log = log
            server.data.index = log.index
            server.data.peers = self.leader.data.peers
        return log.index

    def change_peers(self, address: str, peer: RaftPeer | None) -> None:
        assert self.leader
        peers = {other: item for other, item in self.leader.data.peers.items() if other != address}
        if peer:
            peers[address] = peer
        for server in self.list_followers(self.leader):
            server.data.peers = peers
        self.leader.data.peers = peers
        self.write()
        if self.leader.raft not in peers:
            self.leader = None

    def become_leader(self, server: Agent) -> None:
        log = server.data.log
        assert log
        loses_writes = self.log and self.log.acknowledged > (server.data.index if log is self.log else 0)
        if loses_writes and not self.may_lose_data:
            raise BrokenPromise(f"{server.name} became the leader of {self.name} without an acknowledged write")
        if loses_writes and self.log and log is not self.log:
            self.log.is_abandoned = True
        self.may_lose_data = False
        self.leader = server
        self.log = log
        self.verdicts = {}
        self.replication = Replication(self)
        log.store.datacenter = self.name
        log.store.epoch = log.store.epoch or f"{self.name} at {self.world.now}"
        if not log.store.mesh_root and not server.primary:
            log.store.mesh_root = log.store.mesh_key = log.store.epoch
        log.store.autopilot = log.store.autopilot or describe_autopilot(server.started_with)
        token = server.started_with.configured_token or server.started_with.initial_token
        if token and not server.primary and log.store.find_token(token) is None:
            log.store.is_bootstrapped = True
            accessor = self.world.create_id()
            rights = [{"Name": "global-management"}]
            log.store.tokens[accessor] = {
                "AccessorID": accessor,
                "SecretID": token,
                "Description": "",
                "Policies": rights,
                "ModifyIndex": 1,
            }
        is_open = len(log.store.tokens) > 1 and not log.store.is_bootstrapped and not server.primary
        if is_open and self.world.command != "restore":
            raise BrokenPromise(f"anybody can bootstrap the ACLs of {self.name}")
        self.write()

    # --- Each second ---

    def tick(self) -> None:
        self._check_fences()
        self._gossip()
        if self.find_leader() is None and self.world.now - self._had_leader_at >= ELECTION_SECONDS:
            self._elect()
        leader = self.leader
        if leader is None:
            return
        self._had_leader_at = self.world.now
        assert leader.data.log
        leader.data.log.acknowledged = self.write()  # A client writes all the time.
        self._update_catalog(leader, leader.data.log.store)
        if leader.primary:
            self.replication.tick(leader, leader.data.log.store)
        if int(self.world.now) % 2 == 0:
            self._run_autopilot(leader)

    def _check_fences(self) -> None:
        """Consul would make such a server a healthy voter with other data."""
        for lost in (server for server in self.servers if server.has_abandoned_data):
            current = [one for one in self.servers if one.data.log and not one.has_abandoned_data]
            for other in self.servers:
                # An empty server that was given up too is as harmless as the other lost ones.
                if other.data.log is None and any(other.host.address in one.machine.fenced for one in current):
                    continue
                if not other.has_abandoned_data and lost.can_replicate(other):
                    raise BrokenPromise(f"{lost.name} reaches {other.name} with the data from before a disaster")

    def _gossip(self) -> None:
        now, servers = self.world.now, self.servers
        if not self.agents:  # Only running agents know the members.
            self.members.clear()
        # The pool is what the leader sees, or else what any server sees.
        hubs = [self.leader] if self.leader in servers else [one for one in servers if not one.has_abandoned_data]
        for agent in self.agents:
            member = self.members.get(agent.name)
            is_in_the_way = member and member.status != 3 and member.host.address != agent.host.address
            if not is_in_the_way and any(hub and agent.can_gossip(hub) for hub in hubs):
                self.members[agent.name] = GossipMember(agent.host, agent.data.node_id, 1, now)
        for member in self.members.values():
            if member.status == 1 and now - member.seen_at >= FAILED_AFTER:
                member.status = 4

    def _elect(self) -> None:
        electable = self.list_electable()
        if electable:
            self.become_leader(min(electable, key=lambda server: (server.data.index, self.world.random.random())))
            return
        for server in self.servers:
            seen = [other for other in self.servers if server.can_gossip(other) and other.host.votes]
            if seen and len(seen) >= server.expected_servers and not any(other.data.log for other in seen):
                log = Log()
                peers = {other.raft: RaftPeer(other.data.node_id, other.host.node, True) for other in seen}
                for other in seen:
                    other.data.log, other.data.index, other.data.peers = log, log.index, peers
                return

    def _run_autopilot(self, leader: Agent) -> None:
        now, followers = self.world.now, {server.raft: server for server in self.list_followers(leader)}
        for address, peer in list(leader.data.peers.items()):
            member = self.members.get(peer.name.lower())
            is_healthy = address in followers and member is not None and member.status == 1
            last_index = (
                followers[address].data.index if address in followers else self.verdicts.get(address, (0, 0))[1]
            )
            self.verdicts[address] = (is_healthy, last_index)
            if not is_healthy:
                self._healthy_since.pop(address, None)
            elif now - self._healthy_since.setdefault(address, now) >= STABLE_AFTER:
                if not peer.is_voter and followers[address].host.votes:
                    self.change_peers(address, RaftPeer(peer.id, peer.name, True))
            if self._may_drop(leader, member):
                self.change_peers(address, None)
                if member:
                    member.status = 3
                return
        for server in self.servers:
            member, known = self.members.get(server.name), leader.data.peers.get(server.raft)
            is_member = member and member.status == 1 and member.node_id == server.data.node_id
            if is_member and (known is None or known.id != server.data.node_id):
                self._healthy_since.pop(server.raft, None)
                self.change_peers(server.raft, RaftPeer(server.data.node_id, server.host.node, False))

    def _may_drop(self, leader: Agent, member: GossipMember | None) -> bool:
        if member is None or member.status == 3:
            return len(leader.data.peers) > 1
        is_dead = member.status == 4 and self.world.now - member.seen_at >= FAILED_AFTER + DROPPED_AFTER
        assert leader.data.log
        return is_dead and len(leader.data.peers) > max(2, leader.data.log.store.autopilot["MinQuorum"])

    def _update_catalog(self, leader: Agent, store: Store) -> None:
        now = self.world.now
        for name in [name for name in store.nodes if name not in self.members or self.members[name].status == 3]:
            del store.nodes[name]
        for agent in self.agents:
            for check in agent.checks.values():
                if now >= check.next_run:
                    check.status = check.output = "passing" if check.passes else "critical"
                    check.next_run = now + check.interval
            member = self.members.get(agent.name)
            if member is None or member.status != 1 or member.node_id != agent.data.node_id:
                continue
            node = store.nodes.setdefault(agent.name, {"ID": member.node_id, "Services": {}, "Checks": {}})
            node.setdefault("CreateIndex", int(now))
            node["Address"] = agent.host.address
            if node["ID"] == member.node_id and agent.can_replicate(leader) and self.may_register(agent):
                names = [*agent.loaded.host.services, *(["consul"] if agent.host.is_server else [])]
                node["Services"] = {name: {"Service": name} for name in names}
                node["Definitions"] = agent.loaded.host.definitions
                node["Services"].update(agent.data.external_services)
                node["Meta"] = agent.loaded.meta
                node["TaggedAddresses"] = {"lan": agent.host.address}
                node["Maintenance"] = agent.data.maintenance
                node["Checks"] = {service: check.status for service, check in agent.checks.items()}

    def serves(self, agent: Agent) -> bool:
        """False while the catalog has a failing check of it, as if the agent couldn't report since its start."""
        node = self.log.store.nodes.get(agent.name, {}) if self.log else {}
        return "critical" not in node.get("Checks", {}).values()

    def may_register(self, agent: Agent) -> bool:
        token = agent.loaded.agent_token
        is_enforced = self.leader is not None and self.leader.host.security.get("acl") == 2
        if not token or not is_enforced:
            return True
        return self.find_token(token) is not None

    def find_token(self, secret: str) -> dict[str, Any] | None:
        """A secondary datacenter asks its primary only about a token that it doesn't have."""
        token = self.log.store.find_token(secret) if self.log else None
        if token:
            return token
        source = next((find_source(server) for server in self.servers if server.primary), None)
        return source.find_token(secret) if source else None

    def can_sign(self) -> bool:
        if self.leader is None or self.log is None:
            return False
        return (
            bool(self.replication.epoch) if self.leader.primary else self.log.store.mesh_key == self.log.store.mesh_root
        )

    # --- What a test can do ---

    def retry_snapshot(self) -> Store | None:
        leader = self.find_leader()
        return copy.deepcopy(leader.data.log.store) if leader and leader.data.log else None

    def restore(self, snapshot: Store) -> None:
        leader = self.find_leader()
        if leader and leader.data.log:
            leader.data.log.store = copy.deepcopy(snapshot)
            leader.data.log.store.epoch = ""
            self.become_leader(leader)  # Consul sets its leader up again.
