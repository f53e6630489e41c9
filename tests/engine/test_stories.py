"""Deployments on damaged clusters, in the simulator. run.py builds the bundles into $ENGINE_FIXTURES."""

from __future__ import annotations

import datetime
import os
import ssl
import unittest
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from unittest import mock

from consulgen_deploy.commands import history
from consulgen_deploy.hosts.machines import CommandResult
from consulgen_deploy.model.secrets import parse_certificates
from consulgen_deploy.model.state import DatacenterState

from simulator import commits
from simulator.api import Answer
from simulator.history import Story
from simulator.store_api import StoreCall
from simulator.world import Outcomes

DIRECTORY = Path(os.environ["ENGINE_FIXTURES"], "simulator")


class Case(unittest.TestCase):
    """Each starts with three servers and two clients that work."""

    def setUp(self) -> None:
        self.story = Story(DIRECTORY)
        self.succeeds(self.story.deploy(new_cluster=True))
        self.story.wait(40)

    def succeeds(self, outcomes: Outcomes, *texts: str) -> None:
        self.assertTrue(outcomes.is_green, outcomes.text)
        for text in texts:
            self.assertIn(text, outcomes.text)

    def fails(self, outcomes: Outcomes, *texts: str) -> None:
        self.assertFalse(outcomes.is_green, outcomes.text)
        for text in texts:
            self.assertIn(text, outcomes.text)

    def reporting(self, subcommand: str, line: str) -> AbstractContextManager[object]:
        """install.sh on web1 also prints this line."""
        machine = self.story.find_machine("web1")
        run_installer = machine.run_installer

        def run(arguments: list[str], files: dict[str, bytes]) -> CommandResult:
            result = run_installer(arguments, files)
            return result._replace(output=f"{result.output}\n{line}") if arguments[0] == subcommand else result

        return mock.patch.object(machine, "run_installer", run)

    def restart_without_data(self) -> None:
        """The data directories exist, but are empty."""
        machines = [self.story.fail("unmounted", name) for name in ("server1", "server2", "server3")]
        self.story.world.datacenters["dc1"].may_lose_data = True
        for machine in machines:
            machine.start(machine.units["consul"])
        self.story.wait(20)


class Deployments(Case):
    def test_a_host_whose_first_gate_was_interrupted_waits_for_its_slow_check(self) -> None:
        state = self.story.find_machine("server1").state
        record = DatacenterState.decode(state["dc1"])
        record.hosts = {host.id: replace(host, hash="", checks={}) for host in record.hosts.values()}
        for name in ("server1", "server2", "server3"):
            self.story.find_machine(name).state = {**state, "dc1": record.encode()}
        self.fails(self.story.deploy(commits.BAD_SLOW_CHECK), "failing-checks")

    def test_agents_stay_the_same_with_and_without_an_address_template(self) -> None:
        for variant in (commits.TEMPLATE, commits.BASE):
            outcomes = self.story.deploy(variant)
            self.succeeds(outcomes, "Restart server1", "Restart web1")
            self.assertNotIn("Remove", outcomes.text)

    def test_no_server_restarts_after_autopilot_has_dropped_a_dead_one(self) -> None:
        self.story.fail("off", "server1")
        self.story.wait(45)
        self.fails(
            self.story.deploy(commits.RESTART, limit={"server2"}),
            "server2 can't be stopped safely: dc1 should have 3 voters",
        )

    def test_servers_whose_volumes_are_not_mounted_do_not_start_empty(self) -> None:
        self.story.fail("stopped", "server1")
        self.story.wait(5)
        self.story.fail("unmounted", "server2")
        self.story.fail("unmounted", "server3")
        outcomes = self.story.deploy(new_cluster=True)
        self.fails(outcomes, "server2 had data, but /opt/consul has none", "consulgen recover", "Nothing was changed")
        self.story.heal()
        self.succeeds(self.story.deploy())

    def test_a_slow_check_must_run_before_the_next_host_changes(self) -> None:
        outcomes = self.story.deploy(commits.BAD_SLOW_CHECK)
        self.fails(outcomes, "web1 fails the health check", "rolled back")
        self.assertNotIn("Reload web2", outcomes.text)

    def test_a_retry_gets_no_further(self) -> None:
        for _ in range(3):
            outcomes = self.story.deploy(commits.BAD_CHECK)
            self.fails(outcomes, "web1 fails the health check", "rolled back")
            self.assertNotIn("Reload web2", outcomes.text)
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_a_server_that_a_change_breaks_is_rolled_back(self) -> None:
        self.fails(self.story.deploy(commits.BAD_AGENT), "rolled back", "1 host changed")

    def test_a_revert_with_changed_reaches_hosts_that_got_only_new_firewall_rules(self) -> None:
        self.fails(self.story.deploy(commits.FIVE_SERVERS, fault_at_step=(2, "off", "server1")), "server1")
        self.story.heal()
        self.succeeds(self.story.deploy(changed=True, prune_all=True), "web1: ")

    def test_a_limited_run_says_that_firewalls_must_change_first(self) -> None:
        self.fails(self.story.deploy(commits.ONE_MORE_CLIENT, limit={"web3"}), "web3 can't join", "Nothing was changed")
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))

    def test_a_restart_without_a_snapshot_must_be_accepted(self) -> None:
        self.story.break_snapshots()
        self.fails(self.story.deploy(commits.RESTART), "consulgen_accept=no-snapshot")
        self.succeeds(self.story.deploy(commits.RESTART, accept={"no-snapshot"}))

    def test_a_retired_management_token_gets_a_locked_out_run_in(self) -> None:
        self.succeeds(self.story.deploy(generation=4), "created the new management token", "deleted token management")

    def test_an_error_about_the_present_or_a_retired_management_token_restarts_no_server(self) -> None:
        answer = StoreCall.answer

        def fail_for_known_tokens(call: StoreCall) -> Answer:
            status, body = answer(call)
            return (500, "rpc error") if isinstance(body, dict) and "AccessorID" in body else (status, body)

        with mock.patch.object(StoreCall, "answer", fail_for_known_tokens):
            for generation in (0, 4):
                outcomes = self.story.deploy(generation=generation)
                self.fails(outcomes, "can't verify the token", "rpc error", "Nothing was changed")
            self.fails(self.story.deploy(command="status", is_check=True), "can't verify the token")
            self.story.fail("stopped", "server1")
            self.story.fail("stopped", "server2")
            self.story.wait(20)
            outcomes = self.story.deploy()
            self.fails(outcomes, "can't verify the token")
            self.assertNotIn("restarted", outcomes.text)
        self.succeeds(self.story.deploy(generation=4))

    def test_older_secrets_must_be_accepted(self) -> None:
        self.succeeds(self.story.deploy(generation=1))
        self.story.delete_kv()
        self.fails(self.story.deploy(generation=0), "gossip.key", "consulgen_accept=older-secrets")
        self.succeeds(self.story.deploy(generation=0, accept={"older-secrets"}))

    def test_a_management_token_that_was_dropped_before_any_run_had_it_is_an_older_secret(self) -> None:
        self.story.save_backup()
        self.succeeds(self.story.deploy(generation=4))
        self.story.restore_backup()
        self.fails(self.story.deploy(generation=2), "management.token", "consulgen_accept=older-secrets")

    def test_autopilot_is_written_and_reset(self) -> None:
        self.succeeds(self.story.deploy(commits.AUTOPILOT), "updated setting autopilot")
        self.succeeds(self.story.deploy(), "updated setting autopilot")

    def test_a_client_that_becomes_a_server_is_not_asked_for_the_servers_settings(self) -> None:
        variants = [one for one in commits.VARIANTS if one.sets_autopilot and not one.is_bad]
        before = next(one for one in variants if "app3" in one.clients and "app3" not in one.servers)
        after = next(one for one in variants if "app3" in one.servers)
        story = Story(DIRECTORY)
        self.succeeds(story.deploy(before, new_cluster=True))
        story.wait(40)
        preview = story.deploy(after, is_check=True, prune_all=True).text
        self.assertIn("app3", preview)
        self.assertNotIn("autopilot", preview)

    def test_an_unreachable_client_keeps_a_server_that_it_has_no_fence_against(self) -> None:
        self.story.fail("unmounted", "server1")
        self.story.fail("disk_lost", "server2")
        self.succeeds(self.story.recover())
        self.story.fail("read_only", "web2")
        self.fails(self.story.deploy(commits.ALL_NEW_SERVERS, prune_all=True), "web2, and would remove the last server")

    def test_a_client_that_still_sends_with_a_removed_gossip_key_joins_again(self) -> None:
        [data] = self.story.find_machine("web1").data.values()
        data.keyring.insert(0, "a removed key")
        self.story.wait(40)
        self.succeeds(self.story.deploy(), "Restart web1")

    def test_a_limited_run_keeps_the_gossip_key_of_a_killed_rotation(self) -> None:
        for name in ("server1", "server2", "server3", "web1", "web2"):
            [data] = self.story.find_machine(name).data.values()
            data.keyring.insert(0, "a newer key")
        [data] = self.story.fail("stopped", "web1").data.values()
        self.succeeds(self.story.deploy(limit={"web1"}), "Start web1")
        self.assertEqual("a newer key", data.keyring[0])

    def test_the_preview_expects_old_gossip_keys_on_a_client_with_fences(self) -> None:
        self.story.fail("off", "server1")
        self.story.fail("off", "server2")
        self.succeeds(self.story.recover())
        self.story.heal()
        [data] = self.story.find_machine("web1").data.values()
        data.keyring.insert(0, "a removed key")
        self.story.wait(40)
        self.assertIn("Remove old gossip keys", self.story.deploy(asks=True).announced or [])

    def test_the_preview_of_an_empty_start_has_the_removal_of_old_servers(self) -> None:
        for name in ("server1", "server2", "server3"):
            self.story.fail("unmounted", name)
        self.story.world.datacenters["dc1"].may_lose_data = True
        outcomes = self.story.deploy(
            commits.REPLACED_SERVER, new_cluster=True, prune_all=True, accept={"data-lost"}, asks=True
        )
        self.succeeds(outcomes, "server1: removed")
        self.assertIn("Remove server1", outcomes.announced or [])

    def test_old_node_ids_are_repaired_after_a_restore(self) -> None:
        self.story.save_backup()
        self.story.fail("disk_lost", "server1")
        self.succeeds(self.story.deploy())
        self.story.restore_backup()
        self.succeeds(self.story.deploy(), "Remove the old node IDs of server1")

    def test_a_name_to_prune_must_be_known(self) -> None:
        self.fails(self.story.deploy(prune={"web9"}), "never had web9")
        for _ in range(2):
            self.succeeds(self.story.deploy(commits.REPLACED_SERVER, prune={"server1"}))

    def test_a_lost_state_is_rebuilt_after_confirmation(self) -> None:
        for machine in self.story.world.machines.values():
            machine.state = {}
        self.fails(self.story.deploy(), "consulgen_accept=state-lost", "consulgen_accept=unknown-inventory")
        self.succeeds(self.story.deploy(accept={"state-lost", "unknown-inventory"}, adopt_all=True))
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_the_tokens_of_a_lost_state_are_named_until_they_are_gone(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        for machine in self.story.world.machines.values():
            machine.state = {}
        self.succeeds(self.story.deploy(accept={"state-lost", "unknown-inventory"}, adopt_all=True, limit={"web1"}))
        first, second = self.story.deploy(adopt_all=True), self.story.deploy()
        self.succeeds(first, "The record of earlier runs in dc1 was lost")
        self.assertNotIn("The record of earlier runs", second.text)
        for run in (first, second):
            self.assertRegex(run.text, r'was lost: token [\da-f-]+ "dc1.web3.agent \(consulgen prod\)"\. Stop')
        [accessor] = self.story.world.listed_objects
        del self.story.world.datacenters["dc1"].log.store.tokens[accessor]
        self.assertNotIn("pending", self.story.deploy().text)

    def deploy_where_only_the_hosts_show_a_run(self, is_standalone: bool) -> Outcomes:
        for machine in self.story.world.machines.values():
            machine.state = {}
            for unit in machine.units.values():
                unit.is_standalone = is_standalone
        store = self.story.world.datacenters["dc1"].log.store
        store.kv.clear()
        store.objects.clear()
        return self.story.deploy(accept={"unknown-inventory"}, adopt_all=True)

    def test_hosts_that_a_run_has_installed_show_that_its_record_was_lost(self) -> None:
        self.succeeds(self.deploy_where_only_the_hosts_show_a_run(is_standalone=False), "earlier runs in dc1 was lost")

    def test_hosts_that_another_tool_has_installed_show_no_lost_record(self) -> None:
        outcomes = self.deploy_where_only_the_hosts_show_a_run(is_standalone=True)
        self.succeeds(outcomes)
        self.assertNotIn("was lost", outcomes.text)

    def test_the_state_of_a_newer_engine_is_not_taken_for_a_lost_one(self) -> None:
        for machine in self.story.world.machines.values():
            if machine.state:
                state = DatacenterState.decode(machine.state["dc1"])
                vars(state)["newer_field"] = True
                machine.state = {"dc1": state.encode()}
        self.fails(self.story.deploy(accept={"state-lost"}), "Use that version", "Nothing was changed")

    def test_a_limited_run_says_what_it_could_not_check(self) -> None:
        self.assertNotIn("ACL objects", self.story.deploy(limit={"web1"}).text)
        with mock.patch("consulgen_deploy.policy.tokens.accepts_token", return_value=False):
            self.succeeds(self.story.deploy(limit={"web1"}), "The ACL objects of dc1 weren't checked")

    def test_old_servers_lead_while_the_only_one_that_stays_is_down(self) -> None:
        self.story.fail("stopped", "server3")
        self.fails(self.story.recover(commits.TWO_REPLACED_SERVERS), "nothing to recover")
        self.succeeds(self.story.deploy(commits.TWO_REPLACED_SERVERS, generation=1, prune={"server1", "server2"}))

    def test_a_preview_prints_the_steps(self) -> None:
        outcomes = self.story.deploy(commits.RESTART, is_check=True)
        self.succeeds(outcomes, "Step 1: Take a snapshot of dc1", ": Restart web2", "Nothing was changed")

    def test_destroy_leaves_machines_that_can_start_a_new_cluster(self) -> None:
        self.fails(self.story.deploy(command="destroy", destroy="other"), "confirm its name")
        self.succeeds(self.story.deploy(command="destroy", destroy="prod"), "saved a snapshot", "5 hosts removed")
        self.assertFalse(any(machine.units or machine.state for machine in self.story.world.machines.values()))

    def test_a_cluster_that_has_started_empty_by_itself_is_not_taken_as_normal(self) -> None:
        self.restart_without_data()
        self.fails(self.story.deploy(), "all of its servers have lost their data", "consulgen restore")


class Status(Case):
    def test_a_healthy_cluster(self) -> None:
        outcomes = self.story.deploy(command="status")
        self.succeeds(outcomes, "server1, server2, server3 (tolerates 1 failure)", "5 on 1.21.4", "minutes ago")

    def test_a_dropped_voter_and_old_files_need_attention(self) -> None:
        self.story.fail("off", "server1")
        self.story.wait(45)
        outcomes = self.story.deploy(commits.RESTART, command="status")
        self.fails(outcomes, "10.0.0.1 is unreachable", "tolerates 0 failures", "aren't deployed to server1")

    def test_hosts_that_another_tool_has_changed_have_no_old_files(self) -> None:
        servers = [self.story.find_machine(name) for name in ("server1", "server2", "server3")]
        states = [dict(machine.state) for machine in servers]
        self.succeeds(self.story.deploy(commits.RESTART))
        for machine, state in zip(servers, states):
            machine.state = state
        self.story.wait(40)
        self.succeeds(self.story.deploy(commits.RESTART, command="status"), "old files       none")

    def test_a_backup_that_is_three_intervals_old_needs_attention(self) -> None:
        self.story.wait(2 * 3600)
        self.succeeds(self.story.deploy(command="status"), "2 hours ago")
        self.story.wait(3700)
        self.fails(self.story.deploy(command="status"), "more than three intervals old")

    def test_it_works_without_a_leader(self) -> None:
        self.story.fail("stopped", "server1")
        self.story.fail("stopped", "server2")
        self.fails(self.story.deploy(command="status"), "server1 doesn't answer", "dc1 has no leader")

    def test_it_reads_the_certificate_that_is_served_and_not_the_file(self) -> None:
        self.succeeds(self.story.deploy(command="status"), "valid until", "To check the hosts too")
        pem = (DIRECTORY / "secrets0/hosts/dc1/server2.pem").read_text()
        der = ssl.PEM_cert_to_DER_cert(pem[: pem.index("-----END")] + "-----END CERTIFICATE-----")
        end = parse_certificates(pem)[0].expires[2:10].replace("-", "")
        soon = datetime.date.today() + datetime.timedelta(days=3)
        changed = der.replace(end.encode(), soon.strftime("%y%m%d").encode())
        self.story.find_machine("server2").served_certificate = ssl.DER_cert_to_PEM_cert(changed)
        self.fails(self.story.deploy(command="status"), f"the first on {soon}: RPC of server2.")

    def test_a_mesh_ca_that_signs_nothing_needs_attention(self) -> None:
        self.succeeds(self.story.deploy(command="status"), "mesh CA         signs")
        with mock.patch.object(self.story.world.datacenters["dc1"], "can_sign", return_value=False):
            self.fails(self.story.deploy(command="status"), "CA can't sign certificates")

    def test_a_deleted_token_of_an_agent_needs_attention(self) -> None:
        store = self.story.world.datacenters["dc1"].log.store
        token = store.find_token(self.story.find_machine("web1").units["consul"].installed.agent_token)
        del store.tokens[token["AccessorID"]]
        self.fails(self.story.deploy(command="status"), "The token dc1.web1.agent is missing")

    def test_a_full_disk_needs_attention(self) -> None:
        self.story.find_machine("server3").free_bytes = 5 * 10**6
        self.fails(self.story.deploy(command="status"), "server3 has only 5 MB")

    def test_a_leader_that_answers_no_consistent_read_is_not_taken_for_one(self) -> None:
        answer = StoreCall.answer

        def stall(call: StoreCall) -> Answer:
            return (0, "timed out") if "consistent" in call.query else answer(call)

        with mock.patch.object(StoreCall, "answer", stall):
            self.fails(self.story.deploy(command="status"), "answers a consistent read", "leader          unknown")


class History(Case):
    def list_runs(self, *fields: str) -> list[tuple[object, ...]]:
        outcomes = self.story.deploy(command="status", history=True)
        self.succeeds(outcomes)
        return [tuple(run[name] for name in fields) for run in outcomes.result.data["runs"]]

    def test_it_has_failed_and_killed_runs_and_none_that_had_nothing_to_do(self) -> None:
        self.succeeds(self.story.deploy())
        self.story.deploy(commits.RESTART, killed_after=60, commit="abc-dirty")
        self.assertEqual(self.list_runs("result"), [("succeeded",), ("unfinished",)])
        self.story.fail("start_fails", "web2")
        self.fails(self.story.deploy(commits.RESTART, commit="abc", accept={"no-snapshot"}))
        self.assertEqual(
            self.list_runs("command", "result", "commit", "is_clean", "accepted"),
            [
                ("apply", "succeeded", None, None, []),
                ("apply", "killed", "abc", False, []),
                ("apply", "failed", "abc", True, ["no-snapshot"]),
            ],
        )
        self.assertIn("web2: consul did not start", self.list_runs("error")[2][0])

    def test_it_keeps_the_newest_runs_and_outlives_a_restore(self) -> None:
        self.story.run_backup()
        with mock.patch.object(history, "RUNS_KEPT", 2):
            self.succeeds(self.story.deploy(commits.RESTART))
            self.succeeds(self.story.restore(commits.RESTART))
        self.assertEqual(self.list_runs("command", "result"), [("apply", "succeeded"), ("restore", "succeeded")])

    def test_it_says_that_a_minority_of_the_servers_can_lack_runs(self) -> None:
        self.story.fail("off", "server1")
        self.assertEqual(len(self.list_runs()), 1)
        self.story.fail("off", "server2")
        self.fails(self.story.deploy(command="status", history=True), "may be incomplete", "apply  succeeded")


class Recoveries(Case):
    def lose(self, *names: str, fault: str = "off") -> None:
        for name in names:
            self.story.fail(fault, name)

    def test_a_healthy_cluster_is_left_alone(self) -> None:
        self.fails(self.story.recover(lost={"server2", "server3"}), "nothing to recover", "Nothing was changed")

    def test_servers_that_only_need_a_start_lose_nothing(self) -> None:
        self.lose("server2", "server3", fault="stopped")
        self.fails(self.story.recover(), "Start Consul on server2, server3", "Nothing was changed")

    def test_the_lost_servers_and_the_loss_must_be_confirmed(self) -> None:
        self.lose("server2", "server3")
        self.fails(self.story.recover(lost=set()), "server1         has data up to", "consulgen_lost=server2,server3")
        self.fails(self.story.recover(lost={"server9"}), "has no server server9")
        self.fails(self.story.recover(accept=set()), "only server2, server3 had received", "accept=data-lost")

    def test_lost_servers_come_back_empty(self) -> None:
        self.lose("server2", "server3")
        self.succeeds(self.story.recover(), "Make server1 the leader", "accepts writes again")
        self.story.heal()
        self.story.wait(60)
        self.fails(self.story.deploy(limit={"server2"}), "Deploy without --limit")
        self.succeeds(self.story.deploy(changed=True), "Move the old data of server2, server3 aside")

    def test_the_later_of_two_recoveries_wins(self) -> None:
        for lost in [("server2", "server3"), ("server1", "server2")]:
            self.story.heal()
            self.lose(*lost)
            self.story.wait(60)
            self.succeeds(self.story.recover(), "accepts writes again")
        self.story.heal()
        self.succeeds(self.story.deploy(), "Move the old data of server1, server2 aside")

    def test_a_new_server_is_fenced_off_from_a_lost_one_that_was_pruned(self) -> None:
        self.lose("server1")
        self.lose("server2", fault="disk_lost")
        self.succeeds(self.story.recover())
        self.succeeds(self.story.deploy(commits.REPLACED_SERVER, prune={"server1"}))
        self.assertEqual(self.story.find_machine("server4").fenced, {"10.0.0.1"})

    def test_the_survivor_with_the_newest_data_wins(self) -> None:
        self.succeeds(self.story.deploy(commits.FIVE_SERVERS))
        self.lose("server1", fault="stopped")
        self.story.wait(3)
        self.lose("server3", "server4", "server5")
        self.succeeds(self.story.recover(commits.FIVE_SERVERS), "server2: has the newest data")
        self.story.heal()
        self.succeeds(self.story.deploy(commits.FIVE_SERVERS))

    def test_a_server_that_autopilot_has_removed_is_no_part_of_the_quorum(self) -> None:
        self.lose("server3")
        self.story.wait(45)
        self.lose("server2")
        self.story.heal("server3")
        self.succeeds(self.story.recover(), "server1: has the newest data")

    def test_named_servers_that_only_need_a_start_lose_nothing(self) -> None:
        self.lose("server2", "server3", fault="stopped")
        self.fails(self.story.recover(lost={"server2", "server3"}), "nothing needs to be lost")

    def test_a_volume_that_is_mounted_after_the_recovery_is_moved_aside(self) -> None:
        self.lose("server2", "server3", fault="unmounted")
        self.succeeds(self.story.recover())
        self.story.heal()
        self.story.wait(30)
        self.succeeds(self.story.deploy(), "Move the old data of server2, server3 aside")

    def test_servers_that_come_back_before_the_election_keep_their_data(self) -> None:
        self.lose("server2", "server3")
        self.story.recover(fault_at_step=(2, "unreachable", "server1"))
        self.story.heal()
        self.story.wait(30)
        self.fails(self.story.recover(), "nothing to recover")
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_the_second_best_survivor_counts_if_the_best_one_is_lost_too(self) -> None:
        self.succeeds(self.story.deploy(commits.FIVE_SERVERS))
        self.lose("server1", fault="stopped")
        self.story.wait(3)
        self.lose("server3", "server4", "server5")
        self.succeeds(self.story.recover(commits.FIVE_SERVERS))
        self.lose("server2", fault="disk_lost")
        self.succeeds(self.story.recover(commits.FIVE_SERVERS), "Make server1 the leader")

    def test_a_lost_server_moves_to_another_machine(self) -> None:
        self.lose("server2", "server3", fault="disk_lost")
        self.succeeds(self.story.recover())
        self.succeeds(self.story.deploy(commits.MOVED_SERVER, prune={"server2"}))

    def test_a_second_run_finishes_one_that_was_killed_at_any_moment(self) -> None:
        for commands in range(1000):
            self.setUp()
            self.lose("server2", "server3")
            if self.story.recover(killed_after=commands).result:
                break
            outcomes = self.story.recover()
            self.assertTrue(outcomes.is_green or "nothing to recover" in outcomes.text, outcomes.text)
            self.story.heal()
            self.succeeds(self.story.deploy())
        self.assertGreater(commands, 20)


class Restores(Case):
    def write(self, key: str) -> None:
        self.story.world.datacenters["dc1"].log.store.kv[key] = {"Key": key, "Value": "", "Session": None}

    def list_keys(self) -> list[str]:
        return [key for key in self.story.world.datacenters["dc1"].log.store.kv if "/" not in key]

    def test_the_newest_backup_undoes_a_write_after_the_present_state_is_saved(self) -> None:
        self.write("good")
        self.story.run_backup()
        self.write("bad")
        self.fails(self.story.restore(accept=set()), "Newer writes are lost", "consulgen_accept=data-lost")
        self.succeeds(self.story.restore(), "before-restore", "Restart other programs")
        self.assertEqual(self.list_keys(), ["good"])

    def test_a_retired_token_gets_back_in_and_is_deleted_again(self) -> None:
        backup = self.story.run_backup()
        self.succeeds(self.story.deploy(generation=4))
        self.succeeds(self.story.restore(generation=4, snapshot=backup), "deleted token management")

    def test_an_error_does_not_pass_for_the_absence_of_a_retired_token(self) -> None:
        self.succeeds(self.story.deploy(generation=4))
        answer = StoreCall.answer

        def hide_absence(call: StoreCall) -> Answer:
            status, body = answer(call)
            return (500, "rpc error") if body == "ACL not found" else (status, body)

        with mock.patch.object(StoreCall, "answer", hide_absence):
            self.fails(self.story.deploy(generation=4), "can't tell whether a token exists")

    def test_a_removed_host_loses_its_token_again(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        backup = self.story.run_backup()
        self.succeeds(self.story.deploy(prune={"web3"}))
        self.succeeds(self.story.restore(snapshot=backup), "deleted token dc1.web3.agent")

    def test_servers_that_have_started_empty_get_their_data_back(self) -> None:
        self.write("precious")
        self.story.run_backup()
        self.restart_without_data()
        self.story.world.datacenters["dc1"].may_lose_data = True
        self.succeeds(self.story.restore(), "The servers start empty")
        self.assertEqual(self.list_keys(), ["precious"])

    def test_the_backups_of_a_new_cluster_hide_no_older_ones(self) -> None:
        self.write("precious")
        backup = self.story.run_backup()
        for name in ("server1", "server2", "server3"):
            self.story.fail("unmounted", name)
        self.story.world.datacenters["dc1"].may_lose_data = True
        self.succeeds(self.story.deploy(new_cluster=True, accept={"data-lost"}))
        self.story.run_backup()
        self.succeeds(self.story.deploy(command="restore", list=True, is_check=True), "(other)", "(deployed)")
        self.fails(self.story.restore(), "backups of several clusters", backup)
        self.succeeds(self.story.restore(snapshot=backup))
        self.assertEqual(self.list_keys(), ["precious"])

    def test_a_cluster_that_has_started_empty_by_itself_gets_a_new_id(self) -> None:
        self.succeeds(self.story.deploy(commits.TWO_DATACENTERS, new_cluster=True))
        datacenter = self.story.world.datacenters["dc2"]
        before = datacenter.log.store.kv["consulgen/prod/origin"]["Value"]
        machine = self.story.fail("unmounted", "far1")
        datacenter.may_lose_data = True
        machine.start(machine.units["consul"])
        self.story.wait(20)
        outcomes = self.story.restore(commits.TWO_DATACENTERS, datacenter={"dc1"})
        self.fails(outcomes, "dc2 runs, but all of its servers have lost their data")
        self.succeeds(self.story.deploy(commits.TWO_DATACENTERS, accept={"data-lost"}))
        self.assertNotEqual(datacenter.log.store.kv["consulgen/prod/origin"]["Value"], before)

    def test_the_server_with_the_backup_is_started_first(self) -> None:
        backup = self.story.run_backup()
        self.story.fail("stopped", backup.partition(":")[0])
        self.succeeds(self.story.restore(snapshot=backup))

    def test_an_old_commit_deletes_no_token_of_a_host_that_it_lacks(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        outcomes = self.story.restore(snapshot=self.story.run_backup())
        self.fails(outcomes, "consulgen_prune=web3")
        self.assertNotIn("deleted token", outcomes.text)

    def test_a_deployment_does_the_restarts_that_a_failed_restore_has_left(self) -> None:
        self.fails(self.story.restore(fault_at_step=(4, "unreachable", "server2")), "restored")
        self.story.heal()
        self.fails(self.story.deploy(), "`restore` hasn't finished")
        self.succeeds(self.story.deploy(accept={"data-lost"}), "Restart server2")

    def test_a_snapshot_without_this_cluster_s_mark_is_refused(self) -> None:
        self.story.delete_kv()
        outcomes = self.story.restore(snapshot=self.story.run_backup())
        self.fails(outcomes, "doesn't say which cluster", "foreign-snapshot", "Nothing was changed")

    def test_no_deployment_takes_the_place_of_a_restore_that_was_killed(self) -> None:
        self.write("precious")
        self.story.run_backup()
        for name in ("server1", "server2", "server3"):
            self.story.fail("unmounted", name)
        self.assertIsNone(self.story.restore(killed_after=60).result)
        self.fails(self.story.deploy(new_cluster=True), "`restore` hasn't finished")
        self.succeeds(self.story.restore())
        self.assertEqual(self.list_keys(), ["precious"])
