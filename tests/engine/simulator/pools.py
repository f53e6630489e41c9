"""Makes up changes, rotations and disasters for a cluster with pools, and checks the promises along the way."""

from __future__ import annotations

import base64
import contextlib
import functools
import os
import random
import re
import shutil
import tempfile
import weakref
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.hosts import relay_data
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import FILES_KEY, POOL_KEY, SECRETS_KEY
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.secrets import Secrets, decrypt_with_command
from consulgen_deploy.phases.inspection import connect
from consulgen_deploy.policy.approvals import compute_approval

from . import promises
from .cloud import Cloud, CloudWorld, PoolMachine
from .datacenter import Datacenter
from .history import TIMEOUT, Event, Story
from .machine import dump_store
from .model import BrokenPromise, Store
from .pool_commits import COMMITS, KINDS, STAGES
from .world import Outcomes, load_bundle

SETTLE_SECONDS = 40  # for gossip and autopilot
CLOUD_EVENTS = ("launch", "launch", "kill", "retire", "reboot", "shut_down", "reboot_all")


@functools.cache
def load_secrets(directory: Path, generation: int) -> Secrets:
    [cluster] = load_bundle(directory / "0/prod").contract.clusters
    return Secrets("prod", cluster, str(directory / f"secrets{generation}"), decrypt_with_command)


class PoolStory(Story):
    """The operator follows docs/integrations/pools.md. The cloud doesn't wait for anybody."""

    world: CloudWorld

    def begin(self, kind: str) -> None:
        self.world = CloudWorld(self.world.random.getrandbits(32))
        self.cloud = Cloud(self.world)
        self.directory /= kind
        self.commit = self.stage = 0
        self.is_stage_done = self.is_store_up = True
        self.backup = ""  # for the command restore
        self.backed_up_at = 0.0
        self.orphans: set[str] = set()  # A run has created them, and can have ended before it recorded them.
        self.touched: set[PoolMachine] = set()  # by the cloud, during the last run
        self.world.use(self.bundle)
        self._home = tempfile.mkdtemp()  # the operator's
        weakref.finalize(self, shutil.rmtree, self._home)
        if self.has_server_pool:
            self.replace_servers()
        self.require(self.apply(new_cluster=True))
        self.launch("workers")
        self.launch("workers")
        self.wait(SETTLE_SECONDS)
        self.back_up()

    @property
    def bundle(self) -> Bundle:
        return load_bundle(self.directory / f"{self.commit}/prod")

    @property
    def has_server_pool(self) -> bool:
        return self.bundle.contract.server_pool is not None

    @property
    def datacenter(self) -> Datacenter:
        return self.world.datacenters["dc1"]

    @property
    def data(self) -> Store:
        assert self.datacenter.log
        return self.datacenter.log.store

    @property
    def secrets(self) -> Secrets:
        return load_secrets(self.directory, STAGES[self.stage].secrets)

    def require(self, outcomes: Outcomes) -> None:
        if not outcomes.is_green:
            raise BrokenPromise("a run fails, although nothing is wrong")

    # --- What the cloud does. `number` selects a machine of the pool. ---

    def launch(self, pool: str, number: int | None = None) -> None:
        """number: selects the commit of its image. By default, that is the current one."""
        directory = self.directory / f"{self.commit if number is None else number % COMMITS}/prod"
        [found] = [one for one in load_bundle(directory).contract.pools if one.name == pool]
        self._boot(self.cloud.launch(found, directory))
        if found.size and not any(server.data.log for server in self.datacenter.servers):
            self.datacenter.may_lose_data = True  # While all old servers are off, new ones start an empty cluster.

    def kill(self, pool: str, number: int = 0) -> None:
        for machine in self._select(pool, number):
            self.cloud.delete(machine)
            self.datacenter.may_lose_data |= bool(machine.pool.size) and not self.datacenter.has_quorum()

    def retire(self, pool: str, number: int = 0) -> None:
        for machine in filter(PoolMachine.may_retire, self._select(pool, number)):
            machine.leave()
            self.cloud.delete(machine)

    def shut_down(self, pool: str, number: int = 0) -> None:
        for machine in self._select(pool, number):
            machine.shut_down()

    def reboot(self, pool: str, number: int = 0) -> None:
        for machine in self._select(pool, number):
            machine.shut_down()
            self._boot(machine)

    def reboot_all(self, pool: str, number: int = 0) -> None:
        """The machines start in another order than they have stopped."""
        machines, had_quorum = self.cloud.list_one_host_per_machine(pool), self.datacenter.has_quorum()
        for machine in machines:
            machine.shut_down()
        for machine in self.world.random.sample(machines, len(machines)):
            self._boot(machine)
        if had_quorum and not self.datacenter.has_quorum():
            raise BrokenPromise("a reboot has cost the quorum")

    def replace_servers(self) -> None:
        while self.cloud.list_one_host_per_machine("servers"):
            self.kill("servers")
        self.is_store_up = True
        for _ in range(3):
            self.launch("servers")
        self.datacenter.may_lose_data = True
        self.wait(SETTLE_SECONDS)

    def roll_out(self, pool: str) -> None:
        """Each machine gets a successor from the current image, and retires."""
        for machine in self.cloud.list_one_host_per_machine(pool):
            self.launch(pool)
            self.wait(20)
            number = self.cloud.list_one_host_per_machine(pool).index(machine)
            if machine.agent:
                self.retire(pool, number)
            else:
                self.kill(pool, number)

    def switch_store(self, is_up: bool) -> None:
        self.is_store_up = is_up

    def _select(self, pool: str, number: int) -> list[PoolMachine]:
        machines = self.cloud.list_one_host_per_machine(pool)
        selected = [machines[number % len(machines)]] if machines else []
        self.touched.update(selected)
        return selected

    def _boot(self, machine: PoolMachine) -> None:
        self.touched.add(machine)
        if any(data.log and data.log.is_abandoned for data in machine.data.values()):
            self.cloud.delete(machine)  # as `restore` tells the operator to
            return
        machine.boot(load_secrets(self.directory, STAGES[self.stage].store) if self.is_store_up else None, self.bundle)

    def back_up(self) -> None:
        """As the timer and `backup.after` do."""
        snapshot = self.datacenter.retry_snapshot() if self.has_server_pool else None
        origin = re.search(r"consulgen-origin \S+ (\w+)", dump_store(snapshot)) if snapshot else None
        if snapshot:
            value = base64.b64encode(f"{int(self.world.now)}{f'.{origin[1]}' if origin else ''}".encode()).decode()
            self.data.kv["consulgen/last-backup"] = {"Key": "consulgen/last-backup", "Value": value, "ModifyIndex": 1}
        if snapshot and origin:
            self.backup = f"{self._home}/backup"
            Path(self.backup).touch()
            self.cloud.files[self.backup], self.backed_up_at = snapshot, self.world.now
        elif not self.has_server_pool:
            self.run_backup()

    def skip_hours(self, hours: int) -> None:
        """In which no backup succeeds."""
        self.wait(SETTLE_SECONDS)
        self.world.now += hours * 3600

    # --- What the operator does ---

    def run(self, killed_after: int = -1, interruptions: dict[int, Event] | None = None, **values: Any) -> Outcomes:
        """interruptions: what the cloud does, by the number of commands until then. values: of Options."""
        self.deployments += 1
        stage, source = STAGES[self.stage], self.bundle.read_source()
        self.sources.add(source)
        values["accept"] = {*values.get("accept", ()), *filter(None, [stage.accept])}
        options = Options(
            secrets=str(self.directory / f"secrets{stage.secrets}"),
            timeout=TIMEOUT,
            take_lock=True,
            api=self.cloud.name if self.has_server_pool else "",
            approval={compute_approval(other, source) for other in self.sources},
            **values,
        )
        self.world.interruptions = {
            number: functools.partial(self._interrupt, event) for number, event in (interruptions or {}).items()
        }
        self.touched, objects = set(), self._list_objects()
        with contextlib.ExitStack() as stack:
            stack.enter_context(mock.patch.object(connect, "DirectTransport", lambda *_: self.cloud))
            stack.enter_context(mock.patch.object(relay_data, "search_snapshot", self._search_snapshot))
            stack.callback(os.chdir, os.getcwd())
            os.chdir(self._home)
            outcomes = self.world.run(self.bundle, options, killed_after=killed_after)
        self.world.interruptions = {}
        self.log.append(outcomes.text)
        self.orphans |= set() if outcomes.is_green else self._list_objects() - objects
        return outcomes

    def _interrupt(self, event: Event) -> None:
        """Servers that boot with only the new gossip key can't read a machine that still sends with the old one. That
        machine needs consul-rejoin, which the lab's pools-rotation.sh tries."""
        getattr(self, event.kind)(**event.arguments)
        stored = load_secrets(self.directory, STAGES[self.stage].store)
        key = self.bundle.contract.clusters[0].gossip_key
        for machine in self.cloud.machines:
            agent = machine.agent
            if agent and agent.data.keyring[0] not in (stored.resolve(key), stored.find_previous(key)):
                others = [server for server in self.datacenter.servers if server is not agent]
                self.touched.update([] if all(map(agent.can_gossip, others)) else [machine])

    def _list_objects(self) -> set[str]:
        """The names of keys and queries."""
        datacenter = self.world.datacenters.get("dc1")
        store = datacenter.log.store if datacenter and datacenter.log else Store()
        return {key for key in store.kv if key.startswith("app/")} | {one["Name"] for one in store.queries.values()}

    def _search_snapshot(self, _: object, path: str, pattern: str) -> dict[str, Any]:
        return {"matches": [match[0] for match in re.finditer(pattern, dump_store(self.cloud.files[path]))]}

    def apply(self, commit: int | None = None, rotates: bool = False, **values: Any) -> Outcomes:
        self.commit = self.commit if commit is None else commit
        if rotates and self.is_stage_done and self.stage + 1 < len(STAGES):
            self.stage, self.is_stage_done = self.stage + 1, False
        self.wait(values.pop("settles", 0))
        working = self.world.list_working_agents()
        outcomes = self.run(**{"prune_all": True, **values})
        still_working = self.world.list_working_agents()
        for machine in set(self.cloud.machines) - self.touched if self.datacenter.find_leader() else ():
            if machine.agent in working and machine.agent not in still_working:
                raise BrokenPromise(f"the run has cut off {machine.unit.installed.host.name}")
        self._check_deployment(outcomes)
        return outcomes

    def _check_deployment(self, outcomes: Outcomes) -> None:
        self.is_stage_done |= outcomes.is_green
        if not outcomes.is_green or any(machine.pool.size for machine in self.touched):
            return  # A server can have changed after the last check.
        [cluster] = self.bundle.contract.clusters
        differences = list(promises.compare_cluster(self.world, self.bundle, cluster, self.secrets, set()))
        keys, queries = (self.bundle.read_json(f"cluster/dc1/{name}.json") for name in ("kv", "queries"))
        found = self._list_objects() - self.orphans
        differences += [f"{name} is left over" for name in sorted(found - {*keys["managed"], *queries})]
        if differences:
            raise BrokenPromise(f"the run was green, but {'; '.join(differences)}")

    def status(self) -> Outcomes:
        self.wait(SETTLE_SECONDS)
        outcomes = self.run(command="status")
        faults = list(self._list_faults()) if outcomes.is_green else []
        if faults:
            raise BrokenPromise(f"status is green, but {'; '.join(faults)}")
        return outcomes

    def _list_faults(self) -> Iterator[str]:
        leader = self.datacenter.find_leader()
        if (
            leader is None
            or sum(leader.data.peers[one.raft].is_voter for one in self.datacenter.list_followers(leader)) < 3
        ):
            yield "it has fewer than three voters"
        if "app/rack" not in self.data.kv:
            yield "the cluster is empty"
        if self.has_server_pool and self.world.now - self.backed_up_at > 3 * 3600:
            yield "it has no recent backup"
        working = self.world.list_working_agents()
        for pool in self.bundle.contract.pools:
            metas = [
                one.unit.installed.meta
                for one in self.cloud.list_one_host_per_machine(pool.name)
                if one.agent in working
            ]
            version = self.secrets.compute_version(pool.secrets)
            wanted = {POOL_KEY: pool.name, FILES_KEY: pool.files, SECRETS_KEY: version}
            if not metas or any(meta != wanted for meta in metas):
                yield f"{pool.name} has no machine that works, or an old one"

    def restore_pool(self, **values: Any) -> Outcomes:
        outcomes = self.run(**{"command": "restore", "snapshot": self.backup, "accept": {"data-lost"}, **values})
        self._check_deployment(outcomes)
        return outcomes

    def recover_pool(self, **values: Any) -> Outcomes:
        """With a pool of servers, the operator takes the snapshot that it has saved as the backup."""
        before = set(self.cloud.files)
        outcomes = self.run(command="recover", **values)
        if outcomes.is_green and "lost-servers-stay-off" not in values.get("accept", ()):
            raise BrokenPromise("recover has succeeded, although the machines of a pool have no fence")
        for path in set(self.cloud.files) - before:
            self.backup = path if "consulgen-origin" in dump_store(self.cloud.files[path]) else self.backup
        return outcomes

    def lose_quorum(self, **values: Any) -> None:
        """Two servers are gone for good. values: for the first attempt to recover."""
        self.heal()
        if self.has_server_pool:
            while len(self.cloud.list_one_host_per_machine("servers")) > 1:
                self.kill("servers")
            self.recover_pool(**values)
            return
        if not self.apply(settles=SETTLE_SECONDS).is_green:
            return
        lost = set(self.world.random.sample(["server1", "server2", "server3"], 2))
        for name in sorted(lost):
            self.fail("disk_lost", name)
        self.allow_loss()
        self.recover_pool(lost=lost, accept={"data-lost"})
        accept = {"data-lost", "lost-servers-stay-off"}
        if not self.recover_pool(lost=lost, accept=accept, **values).is_green:
            self.recover_pool(lost=lost, accept=accept)

    def find_way_out(self, variant: object = None) -> None:
        """The third promise, for `apply` and for `status`."""
        self.is_store_up = True
        self.heal()
        options: dict[str, Any] = {"accept": set()}
        for _ in range(6):
            for pool in self.bundle.contract.pools:
                self.reboot_all(pool.name)
                while len(self.cloud.list_one_host_per_machine(pool.name)) < max(1, pool.size):
                    self.launch(pool.name)
            text = self.apply(settles=SETTLE_SECONDS, **options).text
            if "`consulgen recover`" in text:
                self.recover_pool()
                self.replace_servers()
            elif "`consulgen restore`" in text and "would get only the new gossip key" not in text:
                self.restore_pool(prune_all=True)
            elif STAGES[self.stage].store < STAGES[self.stage].secrets:
                self.is_stage_done |= "Give both keys to the machines" in text
                self.apply(rotates=True)
            else:
                options["accept"] |= set(re.findall(r"consulgen_accept=(state-lost|unknown-inventory)", text))
                options["adopt_all"] = "state-lost" in options["accept"]
                for pool in self.bundle.contract.pools:
                    self.roll_out(pool.name)
                self.back_up()
                if self.apply(settles=SETTLE_SECONDS).is_green and self.status().is_green:
                    return
        raise BrokenPromise("no run succeeds, although all faults are gone")


def invent_events(generator: random.Random) -> Iterator[Event]:
    kind = generator.choice(KINDS)
    pools = ["workers", "servers", "servers"] if kind == "pools" else ["workers"]

    def invent_cloud_event() -> Event:
        return Event(
            generator.choice(CLOUD_EVENTS), {"pool": generator.choice(pools), "number": generator.randrange(6)}
        )

    def invent_surprises() -> dict[str, Any]:
        surprises = {
            "killed_after": generator.randrange(80),
            "interruptions": {generator.randrange(80): invent_cloud_event() for _ in range(generator.randint(1, 3))},
        }
        return {name: value for name, value in surprises.items() if generator.random() < 0.3}

    yield Event("begin", {"kind": kind})
    for _ in range(generator.randint(3, 12)):
        for _ in range(generator.choice([0, 1, 1, 2, 3])):
            others = [
                Event("roll_out", {"pool": generator.choice(pools)}),
                Event("switch_store", {"is_up": generator.random() < 0.6}),
                Event("back_up", {}),
                Event("skip_hours", {"hours": 4}),
            ]
            yield invent_cloud_event() if generator.random() < 0.5 else generator.choice(others)
            yield Event("wait", {"seconds": generator.choice([0, 1, 5, 30])})
        if generator.random() < 0.1:
            yield Event("lose_quorum", invent_surprises())
        if generator.random() < 0.1 and kind == "pools":
            yield Event("replace_servers", {})
            yield Event("status", {})
        if generator.random() < 0.2:
            yield Event("restore_pool", invent_surprises())
        change = {"commit": generator.choice([None, None, *range(COMMITS)]), "rotates": generator.random() < 0.6}
        yield Event("apply", {**change, **invent_surprises()})
        if generator.random() < 0.4:
            yield Event("status", {})
    yield Event("find_way_out", {})
