"""Several datacenters: a cut link, one that is off, and a primary that has lost its data."""

from __future__ import annotations

import unittest
from dataclasses import replace
from unittest import mock

from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Contract
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.phases.data import promotion, secondaries
from consulgen_deploy.phases.inspection import agents
from consulgen_deploy.phases.inspection.agents import read_agent

from simulator import commits
from simulator.history import Story
from simulator.model import BrokenPromise
from simulator.world import Outcomes
from test_stories import DIRECTORY, Case

BASE, RESTART, OTHER_ENTRIES, ONE_MORE_CLIENT, REPLACED_SERVER = commits.FEDERATED
DC1, DC2 = ["server1", "server2", "server3"], ["far1", "far3", "far4"]


class Federation(Case):
    def setUp(self) -> None:
        self.story = Story(DIRECTORY)
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, new_cluster=True))
        self.story.make_policy()
        self.story.wait(40)

    def status(self, variant: commits.Variant = ONE_MORE_CLIENT, **options: object) -> Outcomes:
        return self.story.deploy(variant, command="status", **options)

    def switch_off(self, hosts: list[str]) -> None:
        for host in hosts:
            self.story.fail("off", host)

    def has_token(self, datacenter: str, name: str) -> bool:
        tokens = self.story.world.datacenters[datacenter].log.store.tokens.values()
        return any(token["Description"].startswith(name) for token in tokens)

    def has_hand_made_policy(self, datacenter: str) -> bool:
        return any("hand-made" in key for key in self.story.world.datacenters[datacenter].log.store.objects)

    def lose_primary(self) -> None:
        for host in DC1:
            self.story.fail("disk_lost", host)
        self.story.allow_loss()


class UnmanagedPrimary(Federation):
    def test_a_run_for_it_alone_uses_the_state_on_the_servers_of_the_others(self) -> None:
        bundle = Bundle(self.story.load(ONE_MORE_CLIENT).root)
        data = bundle.read_json("deploy/contract.json")
        for host in data["hosts"]:
            host["managed"] = host["name"] not in DC1
        bundle.contract = Contract(data)

        def run(limit: set[str] | None = None, **values: object) -> Outcomes:
            return self.story.world.run(bundle, self.story.create_apply_options(ONE_MORE_CLIENT, 0, values), limit)

        self.succeeds(run(datacenter={"dc1"}))
        self.succeeds(run({"web1"}))
        self.succeeds(run(command="restart", datacenter={"dc1"}), "3 hosts restarted")
        self.succeeds(run(command="status", history=True), "restart  succeeded")
        self.switch_off([*DC2, "third1"])
        self.fails(run(datacenter={"dc1"}), "The deployment state is on the servers of dc2", "Nothing was changed")


class Restarts(Federation):
    def test_a_server_that_the_wan_pool_lists_as_leaving_is_made_to_join_again(self) -> None:
        for datacenter, server in [("dc1", "server2"), ("dc2", "far3")]:
            stuck = self.story.world.datacenters[datacenter].stuck_leaving
            stuck.add(f"{server}.{datacenter}")
            self.story.deploy(ONE_MORE_CLIENT, is_check=True)
            self.assertTrue(stuck)
            self.succeeds(self.story.deploy(ONE_MORE_CLIENT))
            self.assertFalse(stuck)

    def test_one_datacenter_restarts_while_another_one_is_off(self) -> None:
        self.switch_off(DC2)
        self.story.wait(40)
        self.fails(self.story.deploy(ONE_MORE_CLIENT, command="restart"), "consulgen_datacenter=dc1,dc3")
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, command="restart", datacenter={"dc1"}), "6 hosts restarted")


class ForwardingAgent(Federation):
    def test_the_settings_of_an_agent_say_nothing_about_another_datacenter(self) -> None:
        seen = []

        def ask_for_both(connections, datacenter, api, seconds):
            if datacenter == "dc1":
                seen.append(read_agent(connections, "dc2", api, seconds))
            return read_agent(connections, datacenter, api, seconds)

        with mock.patch.object(agents, "read_agent", ask_for_both):
            self.succeeds(self.status())
        self.assertEqual({(agent.is_elsewhere, bool(agent.security)) for agent in seen}, {(True, False)})


class CutLink(Federation):
    def test_nothing_succeeds_while_a_revoked_token_still_works(self) -> None:
        self.succeeds(self.status())
        self.story.cut_off(DC2, "out")
        self.fails(self.status(), "dc2 can't reach dc1", "dc2 can't reach dc3", "port 8300")
        self.fails(
            self.story.deploy(BASE, prune={"web3"}), "dc2 hasn't replicated the last change of token:dc1.web3.agent"
        )
        self.assertTrue(self.has_token("dc2", "dc1.web3"))
        self.story.heal()
        self.succeeds(self.story.deploy(BASE))
        self.assertFalse(self.has_token("dc2", "dc1.web3"))

    def test_a_follower_that_cannot_forward_requests_is_a_problem(self) -> None:
        primary, secondary = (self.story.world.datacenters[name] for name in ("dc1", "dc2"))
        follower = next(server for server in primary.servers if server is not primary.leader)
        self.story.world.cut_links.update((follower.host.address, other.host.address) for other in secondary.servers)
        self.fails(self.status(), f"{follower.name} can't reach dc2")
        self.fails(self.story.deploy(ONE_MORE_CLIENT), f"{follower.name} can't reach dc2")

    def test_the_leader_of_a_secondary_stays_while_a_follower_cannot_reach_the_primary(self) -> None:
        primary, secondary = (self.story.world.datacenters[name] for name in ("dc1", "dc2"))
        leader = secondary.leader
        follower = next(server for server in secondary.servers if server is not leader)
        self.story.world.cut_links.update((follower.host.address, other.host.address) for other in primary.servers)
        self.fails(
            self.story.deploy(RESTART, prune_all=True), f"{follower.name} can't reach dc1", "primary-unreachable"
        )
        self.assertIs(secondary.leader, leader)

    def test_the_leader_of_a_secondary_restarts_only_if_that_is_accepted(self) -> None:
        self.story.cut_off(DC2)
        self.fails(self.story.deploy(RESTART, prune_all=True), "primary-unreachable", "Nothing was changed")
        self.assertTrue(self.story.world.datacenters["dc2"].can_sign())
        self.succeeds(self.story.deploy(RESTART, datacenter={"dc2"}, accept={"primary-unreachable"}))

    def test_the_leader_stays_if_the_link_fails_during_the_run(self) -> None:
        def cut(title: str) -> None:
            if title == "Take a snapshot of dc2":
                self.story.cut_off(DC2)

        self.story.world.before_step = cut
        options = self.story.create_apply_options(RESTART, 0, {"prune_all": True})
        self.fails(self.story.world.run(self.story.load(RESTART), options), "primary-unreachable")
        self.assertTrue(self.story.world.datacenters["dc2"].can_sign())

    def test_no_gossip_key_changes(self) -> None:
        keyring = self.story.world.datacenters["dc1"].servers[0].data.keyring
        self.story.cut_off(DC2)
        self.fails(self.story.deploy(ONE_MORE_CLIENT, generation=1), "can't reach dc2")
        self.assertEqual(self.story.world.datacenters["dc1"].servers[0].data.keyring, keyring)

    def test_a_datacenter_without_a_leader_keeps_the_gossip_key_of_those_that_are_left_out(self) -> None:
        data = self.story.world.datacenters["dc3"].servers[0].data
        keyring = list(data.keyring)
        self.story.fail("stopped", "third1")
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, generation=1, datacenter={"dc3"}))
        self.assertEqual(data.keyring, keyring)
        self.story.fail("unmounted", "third1")
        outcomes = self.story.deploy(ONE_MORE_CLIENT, generation=1, datacenter={"dc3"}, new_cluster=True)
        self.fails(outcomes, "third1 would start with the new gossip key", "Nothing was changed")

    def test_an_old_gossip_key_that_only_a_secondary_still_has_is_removed(self) -> None:
        data = self.story.world.datacenters["dc2"].servers[0].data
        data.keyring = [*data.keyring, "b2xkIG9sZCBvbGQgb2xkIQ=="]
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT))
        self.assertEqual(len(data.keyring), 1)

    def test_a_policy_that_a_secondary_has_missed_is_written_again(self) -> None:
        self.story.world.has_lagging_server = True
        self.fails(self.story.deploy(REPLACED_SERVER, prune_all=True), "dc2 hasn't replicated", "policy:service-api")
        self.story.wait(10)
        self.story.world.has_lagging_server = False
        self.story.wait(10)
        self.fails(self.status(REPLACED_SERVER), "policy:service-api")
        self.succeeds(self.story.deploy(REPLACED_SERVER))

    def test_a_restore_by_hand_leaves_stale_objects_that_status_finds(self) -> None:
        self.story.save_backup()
        self.story.restore_backup()
        store = self.story.world.datacenters["dc1"].log.store
        store.entries["service-defaults/web"] = {**store.entries["service-defaults/web"], "Protocol": "tcp"}
        store.mesh_root = "another"
        self.fails(
            self.status(), "entry:service-defaults/web", "restart the leader of dc2", "a different service mesh CA"
        )


class OneDatacenterIsOff(Federation):
    def test_a_session_is_not_for_several_datacenters(self) -> None:
        self.fails(self.story.deploy(ONE_MORE_CLIENT, command="exec", datacenter={"dc1", "dc2"}), "not dc1, dc2")

    def test_a_host_and_its_token_are_removed_without_a_secondary(self) -> None:
        self.switch_off(DC2)
        self.fails(self.story.deploy(BASE, prune={"web3"}), "consulgen_datacenter=dc1,dc3")
        outcomes = self.story.deploy(BASE, generation=1, prune={"web3"}, datacenter={"dc1", "dc3"})
        self.succeeds(outcomes, "may still work in dc2: dc1.web3.agent", "The old gossip key stays")
        self.assertFalse(self.has_token("dc1", "dc1.web3"))
        self.story.heal()
        self.story.wait(30)
        self.fails(self.status(BASE, generation=1), "gossip key")
        self.succeeds(self.story.deploy(BASE, generation=1))
        self.succeeds(self.status(BASE, generation=1))

    def test_a_secondary_changes_without_the_primary_unless_it_needs_a_new_token(self) -> None:
        self.switch_off(DC1)
        self.succeeds(self.status(datacenter={"dc2"}))
        self.succeeds(self.story.deploy(BASE, generation=1, datacenter={"dc2"}), "far2: ")
        self.fails(self.story.deploy(OTHER_ENTRIES, datacenter={"dc2"}), "only dc1 can create", "Nothing was changed")

    def test_an_old_host_of_an_omitted_datacenter_keeps_its_token(self) -> None:
        self.succeeds(self.story.deploy(OTHER_ENTRIES, prune_all=True))
        self.succeeds(self.story.deploy(BASE, prune_all=True, datacenter={"dc1"}))
        self.assertTrue(self.has_token("dc1", "dc2.far5"))
        self.fails(self.story.deploy(BASE), "dc2/far5 is left over")

    def test_a_server_that_the_others_never_admitted_is_removed_during_a_rotation(self) -> None:
        self.succeeds(self.story.deploy(REPLACED_SERVER, prune_all=True, datacenter={"dc1"}))
        datacenter = self.story.world.datacenters["dc1"]
        datacenter.become_leader(next(server for server in datacenter.servers if server.name == "server4"))
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, generation=1, prune_all=True))

    def test_an_unknown_name_is_refused(self) -> None:
        self.fails(self.story.deploy(BASE, datacenter={"dc4"}), "has no datacenter dc4")

    def test_one_name_removes_a_datacenter_with_all_its_policies(self) -> None:
        self.switch_off(DC2)
        variant = replace(ONE_MORE_CLIENT, far_hosts=0, reloads=False)
        self.succeeds(self.story.deploy(variant, prune={"datacenter:dc2", "datacenter:dc3"}), "policy replication")


class EmptyPrimary(Federation):
    EMPTY = {"new_cluster": True, "accept": {"data-lost"}}

    def test_each_secondary_is_saved_first_and_gets_the_new_ca(self) -> None:
        self.lose_primary()
        preview = self.story.deploy(ONE_MORE_CLIENT, is_check=True, **self.EMPTY)
        self.assertRegex(preview.text, "dc2 will replicate from dc1.*policy:hand-made")
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, **self.EMPTY), "dc3-before-replication")
        self.assertFalse(self.has_hand_made_policy("dc2"))

    def test_it_does_not_start_with_a_gossip_key_that_the_secondaries_lack(self) -> None:
        self.lose_primary()
        self.fails(self.story.deploy(ONE_MORE_CLIENT, 1, **self.EMPTY), "the old key", "Nothing was changed")

    def test_its_state_has_the_gossip_key_of_secondaries_that_are_left_out(self) -> None:
        self.story.lose_primary(DC1, "unmounted")
        self.fails(self.story.deploy(ONE_MORE_CLIENT, 1, datacenter={"dc1"}, **self.EMPTY), "the old key")

    def test_the_simulator_notices_a_missing_snapshot(self) -> None:
        self.lose_primary()
        with mock.patch("consulgen_deploy.phases.data.secondaries.list_unsaved_secondaries", return_value=[]):
            self.assertRaisesRegex(BrokenPromise, "has lost", self.story.deploy, ONE_MORE_CLIENT, **self.EMPTY)

    def test_a_secondary_that_is_off_is_fenced_until_it_is_saved(self) -> None:
        self.lose_primary()
        self.switch_off(DC2)
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, datacenter={"dc1", "dc3"}, **self.EMPTY), "fenced off")
        self.story.heal()
        self.story.wait(60)
        self.assertTrue(self.has_hand_made_policy("dc2"))
        self.fails(self.status(), "dc2 hasn't replicated the new data of dc1")
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT), "dc2-before-replication")

    def test_a_restore_needs_only_its_own_datacenter(self) -> None:
        self.story.run_backup()
        self.switch_off(DC2)
        outcomes = self.story.restore(REPLACED_SERVER, datacenter={"dc1"}, prune_all=True)
        self.fails(outcomes, "can't block the other datacenters", "Nothing was changed")
        self.succeeds(self.story.restore(ONE_MORE_CLIENT, datacenter={"dc1"}), "skipped dc2")


class LostPrimary(Federation):
    PROMOTE = {"accept": {"primary-datacenter-changed"}, "prune_all": True, "take_lock": True}

    def check_survivors(self, *datacenters: str) -> None:
        for name in datacenters:
            datacenter = self.story.world.datacenters[name]
            self.assertTrue(self.has_hand_made_policy(name))
            self.assertTrue(datacenter.can_sign())
            self.assertEqual(datacenter.log.store.mesh_root.rstrip("+"), self.trust_domain)

    def setUp(self) -> None:
        super().setUp()
        self.trust_domain = self.story.world.datacenters["dc1"].log.store.mesh_root

    def test_status_and_the_preview_first_name_the_ways_to_get_the_data_back(self) -> None:
        self.lose_primary()
        self.fails(
            self.status(), "All servers of dc1 have lost their data", "`consulgen restore`", "promote a secondary"
        )
        text = self.story.deploy(ONE_MORE_CLIENT, is_check=True).text
        self.assertLess(text.index("promote a secondary"), text.index("consulgen_accept=data-lost"))

    def test_an_empty_primary_is_not_recovered_but_replaced_by_a_secondary(self) -> None:
        self.story.lose_primary(DC1, "disk_lost")
        outcomes = self.story.deploy(ONE_MORE_CLIENT, command="recover", datacenter={"dc1"}, accept={"data-lost"})
        self.fails(outcomes, "`consulgen restore`", "promote a secondary", "Nothing was changed")
        self.succeeds(self.story.deploy(commits.PROMOTED, **self.PROMOTE))
        self.check_survivors("dc2", "dc3")
        self.succeeds(self.story.deploy(commits.SWITCHED, new_cluster=True, prune_all=True))
        self.check_survivors("dc1", "dc2", "dc3")

    def test_the_simulator_notices_an_open_bootstrap(self) -> None:
        self.story.lose_primary(DC1, "off")
        with mock.patch("consulgen_deploy.phases.data.promotion.derive_bootstrap_token", return_value=""):
            self.assertRaisesRegex(BrokenPromise, "bootstrap", self.story.deploy, commits.PROMOTED, **self.PROMOTE)

    def test_no_promotion_works_without_token_replication_or_with_another_ca(self) -> None:
        self.story.lose_primary(DC1, "disk_lost")
        for key, value, text in (
            ("ACLTokenReplication", False, "enable_token_replication"),
            ("ConnectCAProvider", "vault", "external CA"),
        ):
            flatten = lambda agent, change={key: value}: {**agent["DebugConfig"], **change}  # noqa: E731
            with mock.patch("consulgen_deploy.consul.settings.flatten_config", flatten):
                self.fails(self.story.deploy(commits.PROMOTED, **self.PROMOTE), text, "Nothing was changed")

    def test_a_secondary_is_promoted_and_the_old_primary_is_fenced_off(self) -> None:
        self.story.lose_primary(DC1, "off")
        self.fails(self.story.deploy(commits.PROMOTED, prune_all=True), "primary-datacenter-changed")
        self.succeeds(self.story.deploy(commits.PROMOTED, **self.PROMOTE))
        self.check_survivors("dc2", "dc3")
        self.succeeds(self.story.deploy(commits.PROMOTED), "nothing to do")
        for server in [*DC2, "third1"]:
            self.assertEqual(self.story.find_machine(server).fenced, {"10.0.0.1", "10.0.0.2", "10.0.0.3"})

    def test_a_repeated_promotion_asks_about_what_a_secondary_has_copied_since_the_first_try(self) -> None:
        self.story.cut_off(DC1)
        self.story.make_policy()
        self.story.lose_primary(DC1, "off")
        with mock.patch.object(secondaries, "save_secondary", side_effect=DeployError("The run has failed.")):
            self.fails(self.story.deploy(commits.PROMOTED, **self.PROMOTE), "The run has failed")
        self.story.heal()
        self.story.world.cut_links = {(f"10.2.0.{far}", f"10.0.0.{old}") for far in (1, 3, 4) for old in (1, 2, 3)}
        self.story.wait(30)
        self.story.lose_primary(DC1, "off")
        outcomes = self.story.deploy(commits.PROMOTED, **self.PROMOTE)
        self.fails(outcomes, "dc3 will replicate from dc2", "such as policy:hand-made", "Nothing was changed")
        accepted = {**self.PROMOTE, "accept": {"primary-datacenter-changed", "data-lost"}}
        self.succeeds(self.story.deploy(commits.PROMOTED, **accepted))

    def test_an_interrupted_promotion_keeps_its_fences_when_the_old_primary_returns(self) -> None:
        self.story.cut_off(DC1)
        self.story.make_policy()
        self.story.lose_primary(DC1, "off")
        with mock.patch.object(promotion, "disable_bootstrap", side_effect=DeployError("The run has failed.")):
            self.fails(self.story.deploy(commits.PROMOTED, **self.PROMOTE), "The run has failed")
        self.story.heal()
        self.story.wait(30)
        self.succeeds(self.story.deploy(commits.PROMOTED, **self.PROMOTE))
        self.check_survivors("dc2", "dc3")
        self.assertIsNone(self.story.find_machine("server1"))

    def test_a_promotion_keeps_objects_whose_only_record_is_lost(self) -> None:
        self.succeeds(self.story.deploy(REPLACED_SERVER, datacenter={"dc1"}, prune_all=True))
        self.story.wait(10)
        self.story.lose_primary(DC1, "disk_lost")
        outcomes = self.story.deploy(commits.PROMOTED, **self.PROMOTE)
        self.succeeds(outcomes)
        later = self.story.deploy(commits.PROMOTED)
        self.succeeds(later, "except for what is pending")
        for run in (outcomes, later, self.story.deploy(commits.PROMOTED, command="status")):
            self.assertRegex(run.text, r'Pending: These ACL objects stay valid.* token [\da-f-]+ "dc1.server4.agent')
        self.assertTrue(self.has_token("dc2", "dc1.server4"))
        self.assertFalse(self.story.find_machine("far1").admits(self.story.find_machine("server4").address))
        store = self.story.world.datacenters["dc2"].log.store
        for identity in self.story.world.listed_objects:
            store.tokens.pop(identity, None)
            store.objects.pop(f"policy/{identity}", None)
        self.assertNotIn("stay valid", self.story.deploy(commits.PROMOTED).text)

    def test_a_promotion_deletes_an_entry_whose_deletion_the_secondary_has_missed(self) -> None:
        self.succeeds(self.story.deploy(OTHER_ENTRIES, prune_all=True))
        self.story.cut_off(DC1)
        self.succeeds(self.story.deploy(BASE, datacenter={"dc1"}, prune_all=True, accept={"unknown-use"}))
        self.story.lose_primary(DC1, "stopped")
        outcomes = self.story.deploy(commits.PROMOTED, **self.PROMOTE)
        self.succeeds(outcomes, "dc2: deleted entry service-defaults/db")
        self.assertNotIn("stay valid", outcomes.text)

    def test_a_promotion_also_rotates_the_management_token(self) -> None:
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, generation=1))
        self.story.lose_primary(DC1, "off")
        self.succeeds(self.story.deploy(commits.PROMOTED, generation=2, **self.PROMOTE))

    def test_the_old_primary_returns_as_a_secondary(self) -> None:
        self.story.lose_primary(DC1, "off")
        options = self.story.create_apply_options(commits.PROMOTED, 0, self.PROMOTE)
        self.succeeds(self.story.world.run(self.story.load(commits.PROMOTED), options))  # Their disks stay as they are.
        self.story.heal()
        self.story.wait(30)
        outcomes = self.story.deploy(commits.SWITCHED, accept={"unknown-inventory"}, adopt_all=True, prune_all=True)
        self.succeeds(outcomes, "dc1-before-replication")
        self.assertNotIn("was lost", outcomes.text)
        self.check_survivors("dc1", "dc2", "dc3")

    def test_a_promotion_keeps_the_fence_of_a_primary_that_has_started_empty(self) -> None:
        self.lose_primary()
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, datacenter={"dc1"}, **EmptyPrimary.EMPTY), "fenced off")
        self.fails(self.story.deploy(commits.SWITCHED, **self.PROMOTE), "dc1 is fenced off", "Nothing was changed")
        self.story.lose_primary(DC1, "none")
        self.succeeds(self.story.deploy(commits.PROMOTED, **self.PROMOTE))
        self.assertTrue(self.has_hand_made_policy("dc2") and self.has_hand_made_policy("dc3"))

    def test_a_secondary_that_has_missed_a_new_management_token_follows_a_promotion(self) -> None:
        self.story.fail("off", "third1")
        self.succeeds(self.story.deploy(ONE_MORE_CLIENT, generation=2, datacenter={"dc1", "dc2"}))
        self.story.lose_primary(DC1, "off")
        self.story.find_machine("third1").power_on()
        self.story.wait(30)
        self.succeeds(self.story.deploy(commits.PROMOTED, generation=2, **self.PROMOTE))
        self.succeeds(self.status(commits.PROMOTED, generation=2))

    def test_a_running_primary_changes_places_with_a_secondary_and_back(self) -> None:
        self.story.lose_primary(DC1, "none")
        self.succeeds(self.story.deploy(commits.SWITCHED, **self.PROMOTE))
        self.check_survivors("dc1", "dc2", "dc3")
        self.succeeds(self.story.deploy(BASE, **self.PROMOTE))
        self.check_survivors("dc1", "dc2", "dc3")

    def test_a_backup_from_before_a_promotion_is_promoted_again(self) -> None:
        leader = self.story.world.datacenters["dc2"].find_leader()
        backup = f"{leader.host.name}:{leader.machine.save_backup(leader)}"
        self.story.lose_primary(DC1, "off")
        self.succeeds(self.story.deploy(commits.PROMOTED, **self.PROMOTE))
        self.succeeds(self.story.restore(commits.PROMOTED, datacenter={"dc2"}, snapshot=backup))
        self.assertTrue(self.story.world.datacenters["dc2"].log.store.is_bootstrapped)
        self.check_survivors("dc2", "dc3")


class FirstStart(unittest.TestCase):
    def test_the_start_of_a_secondary_keeps_the_records_of_the_new_primary(self) -> None:
        story = Story(DIRECTORY)
        bundle = story.load(commits.TWO_DATACENTERS)
        # Only its record shows who has written the anonymous token, because its ID is always the same.
        acl = {**bundle.read_acl(bundle.contract.clusters[0]), "anonymous": {"policies": ["dns"]}}
        with mock.patch.object(Bundle, "read_acl", return_value=acl):
            outcomes = story.deploy(commits.TWO_DATACENTERS, new_cluster=True)
        self.assertIn("created token anonymous", outcomes.text)
        self.assertTrue(outcomes.is_green, outcomes.text)
