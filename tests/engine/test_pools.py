"""Pools and disasters, in the simulator."""

from __future__ import annotations

import random
import re
from dataclasses import replace
from typing import Any
from unittest import mock

from consulgen_deploy.consul.members import Member
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import POOL_KEY, Host
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.policy.pool_refusals import find_early_upgrade
from consulgen_deploy.policy.pools import count_machines
from consulgen_deploy.run.operator import Operator
from consulgen_deploy.run.stores import KvStore

from simulator import commits, history
from simulator.pools import PoolStory, invent_events
from simulator.store_api import StoreCall
from test_keys import KeyCase
from test_stories import DIRECTORY, Case


class PoolOfServers(Case):
    story: PoolStory

    def setUp(self) -> None:
        self.story = PoolStory(DIRECTORY)
        self.story.begin("pools")

    def test_an_empty_cluster_is_not_healthy(self) -> None:
        self.succeeds(self.story.status(), "last backup     0 minutes ago")
        self.story.replace_servers()
        self.story.back_up()
        self.fails(self.story.status(), "or its data is lost", "No backup of the deployed data")

    def test_status_names_the_leader_although_the_state_is_unreadable(self) -> None:
        with mock.patch.object(KvStore, "load", side_effect=DeployError("The state is forged.")):
            outcomes = self.story.status()
        self.fails(outcomes, "The state is forged", "tolerates 1 failure")
        self.assertNotRegex(outcomes.text, "has a leader|its data is lost|No backup")

    def test_a_machine_without_node_meta_counts_only_if_its_name_tells_its_pool(self) -> None:
        [workers] = [pool for pool in self.story.bundle.contract.pools if not pool.size]
        facts = mock.MagicMock()
        for prefix, machines in (("search-", 2), (workers.prefix, 1), (f"{workers.prefix}large-", 1), ("", 1)):
            facts.contract.pools = [workers, replace(workers, name="search", prefix=prefix)]
            self.assertEqual(machines, count_machines(facts, workers, [{}, {POOL_KEY: workers.name}]).machines)

    def test_restart_says_to_replace_the_machines(self) -> None:
        self.fails(self.story.run(command="restart"), "Replace its machines, one at a time", "Nothing was changed")

    def test_exec_deletes_its_token_and_the_policies_that_killed_sessions_have_left(self) -> None:
        store, found = self.story.datacenter.log.store, []
        before = set(store.objects), set(store.tokens)

        def look(_: Operator, variables: dict[str, str]) -> None:
            [link] = store.find_token(variables["CONSUL_HTTP_TOKEN"])["Policies"]
            found.append((variables["CONSUL_HTTP_ADDR"], "write" in store.objects[f"policy/{link['ID']}"]["Rules"]))

        with mock.patch.object(Operator, "run_session", lambda *_: self.story.world.stop_run()):
            self.story.run(command="exec")
        self.story.skip_hours(13)
        store.tokens = {key: token for key, token in store.tokens.items() if "ExpirationTTL" not in token}
        self.assertNotEqual(set(store.objects), before[0])
        with mock.patch.object(Operator, "run_session", look):
            self.succeeds(self.story.run(command="exec"))
        self.assertEqual(found, [(self.story.cloud.name, False)])
        self.assertEqual((set(store.objects), set(store.tokens)), before)

    def test_an_old_backup_and_a_pool_without_machines_are_problems(self) -> None:
        self.story.skip_hours(4)
        self.story.kill("workers")
        self.story.kill("workers")
        self.fails(self.story.status(), "more than three intervals old", "No machine of workers has joined")

    def test_two_servers_elect_a_leader_after_all_have_shut_down(self) -> None:
        for number in range(3):
            self.story.shut_down("servers", number)
            self.story.wait(5)
        self.story.switch_store(is_up=False)
        self.story.reboot("servers", 0)
        self.story.reboot("servers", 1)
        self.story.wait(10)
        self.assertIsNotNone(self.story.datacenter.find_leader())

    def test_writes_since_the_last_backup_survive_a_lost_quorum(self) -> None:
        self.fails(self.story.recover_pool(), "nothing to recover")
        self.story.data.kv["newest"] = {"Key": "newest", "Value": ""}
        self.story.kill("servers")
        self.story.kill("servers")
        self.fails(self.story.apply(), "leave the others running")
        self.fails(self.story.recover_pool(), "still has no leader")
        self.story.replace_servers()
        self.succeeds(self.story.restore_pool())
        self.assertIn("newest", self.story.data.kv)

    def test_hosts_are_not_upgraded_before_the_servers(self) -> None:
        server = Member("servers-1", "10.0.0.1", "alive", "1.21.4", "", True, "8300")
        hosts = [Host("dc1", name, name, "client", "", "", version="2.0.4") for name in ("old", "done")]
        facts = mock.Mock(
            compared_hosts=hosts, observed=mock.Mock(datacenters={"dc1": mock.Mock(members={"servers-1": server})})
        )
        facts.observed.reports = {
            "dc1/old": mock.Mock(running_version="1.21.4"),
            "dc1/done": mock.Mock(running_version="2.0.4"),
        }
        pool = self.story.bundle.contract.server_pool
        self.assertRegex("".join(find_early_upgrade(facts, pool)), "^old would get a newer Consul")
        facts.observed.datacenters["dc1"].members = {"servers-1": replace(server, version="2.0.1")}
        self.assertEqual(list(find_early_upgrade(facts, pool)), [])

    def test_a_restore_deletes_what_was_pruned_since(self) -> None:
        self.succeeds(self.story.apply(commit=2))
        self.succeeds(self.story.restore_pool(), "deleted key app/maintenance", "deleted query web")

    def test_a_seed_always_gives_the_same_history(self) -> None:
        stories = [history.play(DIRECTORY, 102, list(invent_events(random.Random(102))), PoolStory)[0] for _ in "12"]
        first, second = (re.sub(r"/\S+/", "", "\n".join(story.log)) for story in stories)  # without directories
        self.assertEqual(first, second)

    def test_status_knows_an_unfinished_restore(self) -> None:
        self.succeeds(self.story.apply(commit=2))

        def lose_power(title: str) -> None:
            if title.startswith("Write keys"):
                self.story.world.stop_run()

        self.story.world.before_step = lose_power
        self.fails(self.story.restore_pool(), "killed")
        self.fails(self.story.status(), "`restore` hasn't finished")


class PoolOfClients(Case):
    def setUp(self) -> None:
        self.story = PoolStory(DIRECTORY)
        self.story.begin("mixed")

    def test_recover_needs_to_hear_that_lost_servers_stay_off(self) -> None:
        self.story.fail("off", "server2")
        self.story.fail("off", "server3")
        self.story.datacenter.may_lose_data = True
        lost, accept = {"server2", "server3"}, {"data-lost", "lost-servers-stay-off"}
        self.fails(self.story.recover_pool(lost=lost, accept={"data-lost"}), "the pool workers", "Nothing was changed")
        self.succeeds(self.story.recover_pool(lost=lost, accept=accept), "Keep the other servers off")

    def test_a_plan_also_starts_from_the_inventory_of_old_machines(self) -> None:
        oldest = self.story.bundle.read_source()
        self.succeeds(self.story.apply(commit=1))
        self.story.sources.remove(oldest)  # No plan from there is approved.
        self.succeeds(self.story.apply(commit=2))  # The pool's files stay the same.
        [pool] = self.story.bundle.contract.pools
        with mock.patch.dict(vars(pool), files="newer"):
            self.fails(self.story.apply(), "no plan has approved", "2 of 2 machines in workers run old files")
        self.story.roll_out("workers")
        with mock.patch.dict(vars(pool), files="newer"):
            self.succeeds(self.story.apply(settles=30))

    def test_a_removed_pool_keeps_its_token_while_its_machines_run(self) -> None:
        bundle = self.story.bundle
        acl = bundle.read_acl(bundle.contract.clusters[0])
        tokens = {name: token for name, token in acl["tokens"].items() if "workers" not in name}
        self.succeeds(self.story.apply())
        with mock.patch.object(bundle.contract, "pools", []), mock.patch.dict(acl, tokens=tokens):
            self.fails(self.story.apply(), "no longer has the pool of workers-", "token dc1.workers.agent")
            self.story.retire("workers")
            self.story.retire("workers")
            self.succeeds(self.story.apply(settles=30), "deleted token dc1.workers.agent")

    def test_new_servers_join_the_machines_of_the_snapshot(self) -> None:
        server, _, path = self.story.run_backup().partition(":")
        machine = self.story.find_machine(server)
        snapshot = machine.snapshots[path]
        for name in ("server1", "server2", "server3"):
            self.story.fail("disk_lost", name)
        self.story.heal()
        self.story.allow_loss()
        machine.snapshots[path] = snapshot
        with mock.patch.object(StoreCall, "answer", autospec=True, side_effect=StoreCall.answer) as answer:
            self.succeeds(self.story.restore_pool(snapshot=f"{server}:{path}"))
        joined = {call.args[0].parts[2] for call in answer.mock_calls if call.args[0].parts[:2] == ["agent", "join"]}
        self.assertTrue(joined)
        self.assertLessEqual(joined, {one.address for one in self.story.cloud.machines})

    def test_a_rotation_that_begins_during_a_restore_has_a_way_out(self) -> None:
        self.story.lose_quorum()
        self.story.world.before_step = lambda title: self.story.world.stop_run() if "Restore" in title else None
        self.fails(self.story.restore_pool(), "killed")
        self.story.world.before_step = None
        self.fails(self.story.apply(rotates=True), "would get only the new gossip key")
        self.story.find_way_out()

    def test_a_host_that_starts_empty_during_a_rotation_accepts_both_keys(self) -> None:
        for _ in range(2):
            self.succeeds(self.story.apply(rotates=True))
        machine = self.story.fail("disk_lost", "server1")
        self.succeeds(self.story.apply(settles=30))
        self.assertEqual(len(machine.data["/opt/consul"].keyring), 2)

    def test_a_copy_from_the_middle_of_a_rotation_does_not_bring_the_old_key_back(self) -> None:
        for _ in range(3):
            self.succeeds(self.story.apply(rotates=True))
        self.story.stage -= 1
        self.fails(self.story.apply(), "has newer secrets than this directory: gossip.key")


class Restores(KeyCase):
    def test_keys_that_are_locked_in_the_cluster_or_the_snapshot_are_written(self) -> None:
        self.put("app/rack", "theirs", session="held")
        backup = self.story.run_backup()
        self.succeeds(self.story.restore(snapshot=backup))
        self.assertEqual(self.get("app/rack"), "a")

    def test_pruned_keys_go_again_also_without_a_deployment_state(self) -> None:
        self.put("app/database", "theirs")
        server, _, path = self.story.run_backup().partition(":")
        machine = self.story.find_machine(server)
        snapshot = machine.snapshots[path]
        for name in ("server1", "server2", "server3"):
            self.story.fail("disk_lost", name)
        self.story.heal()
        machine.snapshots[path] = snapshot
        self.succeeds(self.story.restore(commits.OTHER_KEYS, snapshot=f"{server}:{path}"), "deleted key app/rack")
        self.assertEqual(self.get("app/database"), "db")

    def test_a_key_that_was_handed_over_to_an_application_stays(self) -> None:
        backup = self.story.run_backup()
        read_json = Bundle.read_json

        def hand_over(bundle: Bundle, path: str) -> Any:
            return {"once": {"app/rack": "a"}} if path.endswith("kv.json") else read_json(bundle, path)

        with mock.patch.object(Bundle, "read_json", hand_over):
            self.succeeds(self.story.deploy())
        self.succeeds(self.story.restore(commits.OTHER_KEYS, snapshot=backup))
        self.assertEqual(self.get("app/rack"), "a")

    def test_it_is_unfinished_until_the_keys_are_written(self) -> None:
        backup = self.story.run_backup()
        self.fails(self.story.restore(snapshot=backup, fault_at_step=(4, "off", "server1")))
        self.story.heal()
        self.story.wait(30)
        status = self.story.deploy(command="status")
        self.fails(status, "`restore` hasn't finished")
        self.assertNotIn("has a backup", status.text)


class SecondRecovery(Case):
    def setUp(self) -> None:
        """The first one is killed after it has stopped the survivor. Then the lost servers return."""
        super().setUp()
        self.options = {"command": "recover", "take_lock": True, "accept": {"data-lost"}}
        for name in ("server2", "server3"):
            self.story.fail("off", name)
        story, self.lost = self.story, {"server2", "server3"}
        story.world.before_step = lambda title: story.world.stop_run() if title.startswith("Make ") else None
        options = story.create_apply_options(commits.BASE, 0, {**self.options, "lost": self.lost})
        self.fails(story.world.run(story.load(commits.BASE), options), "killed")
        story.heal()
        story.wait(30)

    def test_it_offers_to_keep_servers_that_have_a_leader(self) -> None:
        self.fails(self.story.deploy(**self.options, lost=self.lost), "consulgen_lost=server1", "Nothing was changed")
        self.story.world.datacenters["dc1"].may_lose_data = True
        self.succeeds(self.story.deploy(**self.options, lost={"server1"}), "has the newest data")
        self.succeeds(self.story.deploy())

    def test_it_saves_what_it_discards(self) -> None:
        self.story.world.datacenters["dc1"].may_lose_data = True
        options = {**self.options, "accept": {"data-lost", "newer-data-lost"}}
        texts = ["Writes that only server2, server3", "before the recovery is server2:", "Stop Consul on server2"]
        self.succeeds(self.story.deploy(**options, lost=self.lost), *texts)
        self.succeeds(self.story.deploy())


class Checks(KeyCase):
    def test_check_names_a_full_disk_and_an_unhealthy_voter(self) -> None:
        leader = self.story.world.datacenters["dc1"].find_leader()
        name = next(name for name in ("server1", "server2") if name != leader.name)
        self.story.fail("blocks_raft", name).free_bytes = 0
        self.story.wait(4)
        self.succeeds(self.story.deploy(is_check=True), f"{name} has only 0 MB", f"{name} is not a healthy voter")

    def test_check_names_a_deleted_token_and_a_missing_key(self) -> None:
        store = self.story.world.datacenters["dc1"].log.store
        token = self.story.find_machine("web1").units["consul"].installed.agent_token
        store.tokens = {key: item for key, item in store.tokens.items() if item["SecretID"] != token}
        del self.kv["app/rack"]
        self.succeeds(self.story.deploy(is_check=True), "web1.agent is missing", "The key app/rack is missing")
