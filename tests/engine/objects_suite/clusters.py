"""Two clusters, dc1 and dc2, with ACLs. They are real agents on loopback if CONSUL_BIN names a binary."""

from __future__ import annotations

import atexit
import contextlib
import functools
import os
import random
import signal
import subprocess
import time
import uuid
from pathlib import Path
from typing import Any

from consulgen_deploy.consul.api import Api, Login, Request, Response, Transport, call
from consulgen_deploy.hosts.direct import DirectTransport
from consulgen_deploy.model.clock import Clock
from consulgen_deploy.model.contract import parse_version
from consulgen_deploy.model.errors import ApiError

from simulator import commits
from simulator.history import Story
from simulator.store_api import StoreCall

NODE = "server1"  # of dc1


class Clusters:
    version: tuple[int, ...]
    clock: Clock
    token: str  # the management token of both

    def connect(self, datacenter: str) -> Transport:
        raise NotImplementedError

    def send(self, method: str, path: str, body: Any = None, datacenter: str = "dc1") -> Any:
        """As a person with the management token. Returns None for the status 404."""
        return Api([self.connect(datacenter)], Login(self.token)).read(call(method, path, body=body))[0]


class RealClusters(Clusters):
    def __init__(self, binary: str) -> None:
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # Then the agents end too.
        self._binary = binary
        self._network = f"127.{random.randrange(100, 250)}.{random.randrange(250)}"
        self._transports: dict[str, Transport] = {}
        self.version = parse_version(subprocess.check_output([binary, "version"], text=True).split()[1])
        self.clock, self.token = Clock(), str(uuid.uuid4())

    def connect(self, datacenter: str) -> Transport:
        """Starts the agent the first time."""
        if datacenter not in self._transports:
            address = f"{self._network}.{datacenter[-1]}"
            key = "initial_management" if self.version >= (1, 11) else "master"
            config = f"""
                datacenter = "{datacenter}", primary_datacenter = "{datacenter}", disable_update_check = true
                node_name = "{NODE}", bind_addr = "{address}", client_addr = "{address}"
                autopilot {{ max_trailing_logs = 250 }}
                acl {{
                    enabled = true, default_policy = "deny"
                    tokens {{ {key} = "{self.token}", agent = "{self.token}" }}
                }}
            """
            agent = subprocess.Popen([self._binary, "agent", "-dev", "-hcl", config], stdout=subprocess.DEVNULL)
            atexit.register(lambda: (agent.kill(), agent.wait()))
            self._transports[datacenter] = DirectTransport(f"http://{address}:8500", "", datacenter)
            self._await_agent(datacenter)
        return self._transports[datacenter]

    def _await_agent(self, datacenter: str) -> None:
        for _ in range(600):
            with contextlib.suppress(ApiError):
                self.send("GET", "acl/tokens", datacenter=datacenter)
                if self.send("GET", f"catalog/node/{NODE}", datacenter=datacenter):
                    return
            time.sleep(0.2)
        raise TimeoutError(f"The agent of {datacenter} doesn't work.")


class ModelClusters(Clusters):
    def __init__(self) -> None:
        directory = Path(os.environ["ENGINE_FIXTURES"], "simulator")
        story = Story(directory)
        assert story.deploy(commits.TWO_DATACENTERS, new_cluster=True).is_green
        self.version, self.clock = (1, 21, 4), story.world
        self.token = (directory / "secrets0/management.token").read_text().strip()
        self._world = story.world

    def connect(self, datacenter: str) -> Transport:
        return ModelTransport(self._world.datacenters[datacenter].servers)


class ModelTransport:
    name = NODE

    def __init__(self, servers: list[Any]) -> None:
        self._agent = min(servers, key=lambda server: server.name)

    def send(self, requests: list[Request]) -> list[Response]:
        responses = [Response(*StoreCall(self._agent, vars(request)).answer()) for request in requests]
        if any(request.path.startswith("/v1/agent/service/") for request in requests):
            self._agent.world.sleep(1)  # A real agent updates the catalog before it answers.
        return responses

    def read_file(self, path: str) -> str:
        return ""


@functools.cache
def start_clusters() -> Clusters:
    binary = os.environ.get("CONSUL_BIN")
    return RealClusters(binary) if binary else ModelClusters()
