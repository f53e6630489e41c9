"""A model of autoscaling groups, and of what consul_pool.py does on their machines."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from consulgen_deploy.consul.api import Request, Response
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import CLIENT, FILES_KEY, POOL_KEY, SECRETS_KEY, SERVER, Host, Pool
from consulgen_deploy.model.secrets import Secrets

from .machine import Machine, Unit
from .model import Agent, Data, Installation, Store
from .store_api import StoreCall
from .world import World

DATA_DIR = "/opt/consul"


class CloudWorld(World):
    """The cloud can act between any two commands of a run."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        self.interruptions: dict[int, Callable[[], object]] = {}  # by the number of commands until then

    def count_command(self) -> None:
        super().count_command()
        action = self.interruptions.get(0)
        self.interruptions = {number - 1: other for number, other in self.interruptions.items() if number}
        if action:
            action()


class PoolMachine(Machine):
    def __init__(self, world: World, number: int, pool: Pool, config: bytes) -> None:
        """config: consul.hcl of its image."""
        super().__init__(world, f"10.0.{1 + number // 250}.{1 + number % 250}")
        self.pool = pool
        name, role = f"{pool.prefix}{number:012x}", SERVER if pool.size else CLIENT
        host = Host(pool.datacenter, name, name, role, self.address, name, name, pool.version)
        host = replace(host, security={"gossip": 3, "tls": 3, "acl": 2}, services=[] if pool.size else ["web"])
        self.unit = self.units["consul"] = Unit(Installation(host, {"data_dir": [DATA_DIR]}, {"a.hcl": config}, {}))

    @property
    def agent(self) -> Agent | None:
        return self.unit.agent

    def boot(self, store: Secrets | None, bundle: Bundle) -> None:
        """store: None while it is down."""
        old = self.unit.installed
        if self.agent or (store is None and DATA_DIR not in self.data):
            return
        new = self.unit.installed = Installation(old.host, old.conf, old.files, {})
        new.agent_token, new.meta = old.agent_token, old.meta
        if store:
            key = bundle.contract.clusters[0].gossip_key
            data = self.data.setdefault(DATA_DIR, Data(self.world.create_id()))
            data.keyring = list(filter(None, [store.find_previous(key), store.resolve(key)]))
            new.agent_token = store.get(f"tokens.json#dc1.{self.pool.name}.agent")
            new.configured_token = store.resolve(self.pool.management_token)
            new.meta = {FILES_KEY: self.pool.files, SECRETS_KEY: store.compute_version(self.pool.secrets)}
            new.meta[POOL_KEY] = self.pool.name
        self.start(self.unit)

    def shut_down(self) -> None:
        """With SIGTERM."""
        if self.agent and self.pool.size and self.unit.installed.find_setting("leave_on_terminate") == "true":
            self.leave()
        elif self.agent:
            self.stop(self.agent, leaves=not self.pool.size)

    def leave(self) -> None:
        assert self.agent
        request = Request("PUT", "/v1/agent/leave", token="")
        StoreCall(self.agent, vars(request)).leave()

    def may_retire(self) -> bool:
        """As consul-retire decides."""
        if self.agent is None or not self.pool.size:
            return self.agent is not None
        datacenter = self.world.datacenters[self.pool.datacenter]
        leader = datacenter.find_leader()
        if leader is None:
            return False
        voters = {address for address, peer in leader.data.peers.items() if peer.is_voter} - {self.agent.raft}
        working = [server for server in datacenter.list_followers(leader) if server.raft in voters]
        return len(working) > max(len(voters), self.pool.size) // 2


class Cloud:
    """It is also the transport for `deploy.api`, whose name has the addresses of all servers that run."""

    name = "https://consul.example.org:8501"

    def __init__(self, world: World) -> None:
        self.world = world
        self.machines: list[PoolMachine] = []
        self.files: dict[str, Store] = {}  # snapshots on the operator's machine, by path
        self._launched = 0

    def launch(self, pool: Pool, image: Path) -> PoolMachine:
        """image: the bundle's directory."""
        self._launched += 1
        config = image / f"pools/{pool.key}/rootfs/etc/consul-pool/templates/etc/consul.d/consul.hcl"
        self.machines.append(PoolMachine(self.world, self._launched, pool, config.read_bytes()))
        return self.machines[-1]

    def list_one_host_per_machine(self, pool: str) -> list[PoolMachine]:
        """The oldest first."""
        return [machine for machine in self.machines if machine.pool.name == pool]

    def delete(self, machine: PoolMachine) -> None:
        machine.power_off()
        self.machines.remove(machine)

    def send(self, requests: list[Request]) -> list[Response]:
        self.world.count_command()
        self.world.sleep(0.1)
        agents = [machine.agent for machine in self.list_one_host_per_machine("servers") if machine.agent]
        if not agents:
            return [Response(0, "Connection refused")] * len(requests)
        agent = self.world.random.choice(agents)
        return [self._answer(agent, request) for request in requests]

    def _answer(self, agent: Agent, request: Request) -> Response:
        if request.upload:
            agent.machine.snapshots[request.upload] = self.files[request.upload]
        response = Response(*StoreCall(agent, vars(request)).answer())
        if response.ok and request.snapshot_name:
            self.files[request.snapshot_name] = agent.machine.snapshots[response.body]
        return response

    def read_file(self, path: str) -> str:
        return ""
