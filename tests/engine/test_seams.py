"""The gate, the lock, the state, and what is unknown. LauncherTests.cs has the cases that need consulgen."""

from __future__ import annotations

import contextlib
import random
import re
import sys
import unittest
from dataclasses import replace
from typing import Any
from unittest import mock

from consulgen_deploy.consul.api import call
from consulgen_deploy.objects import table
from consulgen_deploy.objects.changes import Item
from consulgen_deploy.objects.kind import ObjectKind, Scope
from consulgen_deploy.phases.hosts import cleanup
from consulgen_deploy.phases.inspection import connect
from consulgen_deploy.policy.approvals import compute_approval

from simulator import commits, history
from simulator.history import Colleague
from simulator.world import Outcomes
from test_stories import DIRECTORY, Case

SERVERS = ("server1", "server2", "server3")
DAY = 24 * 3600


class Gate(Case):
    def test_no_command_deploys_a_change_without_an_approval(self) -> None:
        self.story.run_backup()
        self.fails(self.story.deploy(commits.BLOCKED), "consulgen_approval", "Nothing was changed")
        self.fails(self.story.restore(commits.BLOCKED), "consulgen_approval", "Nothing was changed")
        self.fails(self.story.deploy(commits.BLOCKED, asks=True), "no plan has approved", "Nothing was changed")

    def test_a_change_that_only_the_servers_have_got_needs_both_approvals(self) -> None:
        base, restart, other = (
            self.story.load(one).read_source() for one in (commits.BASE, commits.RESTART, commits.AUTOPILOT)
        )
        self.story.fail("unreachable", "web1")
        self.fails(self.story.deploy(commits.RESTART), "is unreachable")
        self.story.heal()
        approvals = [compute_approval(base, other), compute_approval(restart, other)]
        for approval in approvals:
            self.fails(self.story.deploy(commits.AUTOPILOT, approval={approval}), "no plan has approved")
        self.succeeds(self.story.deploy(commits.AUTOPILOT, approval=set(approvals)))
        self.succeeds(self.story.deploy(commits.AUTOPILOT, approval=set()), "nothing to do")

    def test_each_inventory_that_a_host_has_got_needs_an_approval(self) -> None:
        base, restart, other = (
            self.story.load(one).read_source() for one in (commits.BASE, commits.RESTART, commits.AUTOPILOT)
        )
        self.succeeds(self.story.deploy(commits.RESTART, limit={"web1"}))
        self.fails(self.story.deploy(approval=set()), "no plan has approved", "Nothing was changed")
        self.succeeds(self.story.deploy(commits.AUTOPILOT, limit={"server1"}))
        self.fails(self.story.deploy(approval={compute_approval(other, base)}), "no plan has approved")
        self.succeeds(self.story.deploy(approval={compute_approval(one, base) for one in (restart, other)}))

    def test_a_restore_into_a_running_cluster_without_a_record_needs_its_own_option(self) -> None:
        self.story.run_backup()
        for machine in map(self.story.find_machine, SERVERS):
            machine.state = {}
        outcomes = self.story.restore(commits.BLOCKED, accept={"data-lost", "state-lost"})
        self.fails(outcomes, "unknown-inventory", "Nothing was changed")

    def test_the_playbook_refuses_an_unconfirmed_removal_before_the_first_change(self) -> None:
        self.fails(self.story.deploy(commits.OTHER_KEYS), "key:app/rack", "Nothing was changed")
        self.fails(self.story.deploy(commits.OTHER_KEYS, limit={"web1"}, prune={"key:app/rack"}), "removes nothing")

    def test_a_recovery_shows_its_steps_before_it_asks(self) -> None:
        self.story.fail("off", "server2")
        self.story.fail("unmounted", "server3")
        outcomes = self.story.recover(accept=set())
        self.fails(outcomes, "Stop Consul on server3", "Update the fences", "Make server1", "Nothing was changed")


class SecondOperator(Case):
    def answer_after(self, way: str, cause: str) -> None:
        outcomes = self.story.deploy(commits.RESTART, colleague=Colleague(commits.ONE_MORE_CLIENT, way))
        self.fails(outcomes, cause, "so this run has stopped", "Nothing was changed")
        self.fails(self.story.deploy(commits.RESTART), "web3 is left over")

    def test_a_lock_that_has_expired_during_the_question_stays_lost(self) -> None:
        self.answer_after("waits", "has taken the lock")

    def test_a_newer_state_is_not_overwritten(self) -> None:
        self.answer_after("races", "has changed the state of dc1")

    def test_a_run_whose_lock_is_taken_between_two_steps_changes_no_further_host(self) -> None:
        def take_lock(title: str) -> None:
            if title == "Restart web1":
                for machine in map(self.story.find_machine, SERVERS):
                    machine.lock = {}

        options = self.story.create_apply_options(commits.RESTART, 0, {})
        self.story.world.before_step = take_lock
        self.fails(self.story.world.run(self.story.load(commits.RESTART), options), "has taken the lock")
        self.assertEqual(self.story.list_hosts_with(b"disable_coordinates = true"), list(SERVERS))


class Unknown(Case):
    def test_a_token_stays_while_an_unreachable_host_may_use_it(self) -> None:
        self.story.fail("unreachable", "web1")
        self.fails(self.story.deploy(generation=3), "dc1.web1.agent", "old-machines-fail", "Nothing was changed")
        self.fails(self.story.deploy(generation=3, accept={"old-machines-fail"}), "deleted token")

    def test_an_unreachable_host_that_has_its_new_token_keeps_no_old_one_alive(self) -> None:
        self.succeeds(self.story.deploy(generation=2))
        self.story.fail("unreachable", "web1")
        self.fails(self.story.deploy(generation=3), "is unreachable", "deleted token")

    def test_an_unreachable_host_is_removed_only_after_its_agent_has_stopped(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        self.story.fail("unreachable", "web3")
        self.fails(self.story.deploy(prune={"web3"}), "If Consul still runs at 10.0.1.3, stop it")
        self.story.fail("off", "web3")
        self.succeeds(self.story.deploy(prune={"web3"}), "web3: removed")

    def test_a_new_agent_that_is_listed_as_leaving_is_made_to_join_again(self) -> None:
        self.story.world.datacenters["dc1"].stuck_leaving.add("web3")
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        self.assertEqual(self.story.world.datacenters["dc1"].stuck_leaving, set())

    def test_a_leave_that_arrives_after_the_gate_is_refuted_too(self) -> None:
        stuck = self.story.world.datacenters["dc1"].stuck_leaving
        with mock.patch.object(cleanup, "finish_servers", lambda run, servers: stuck.add("web1")):
            self.succeeds(self.story.deploy(commits.RESTART))

    def test_the_last_server_that_an_unreachable_firewall_admits_stays(self) -> None:
        self.succeeds(self.story.deploy(commits.MOVED_SERVER, prune_all=True))
        self.story.fail("unreachable", "web1")
        self.fails(self.story.deploy(commits.FIVE_SERVERS, prune_all=True), "Add server5")
        outcomes = self.story.deploy(commits.ALL_NEW_SERVERS, prune_all=True)
        self.fails(outcomes, "would remove the last server", "Nothing was changed")

    def test_a_lost_server_that_was_installed_by_hand_does_not_count_as_stopped(self) -> None:
        self.story.fail("off", "server2")
        self.story.fail("blocks_raft", "server3")
        self.story.find_machine("server3").units["consul"].installed.conf = {"data_dir": ["/opt/consul"]}
        self.story.find_machine("server3").data["/opt/consul"].node_id = "another one"
        self.story.wait(20)
        self.fails(self.story.recover(), "can't tell whether it runs", "Nothing was changed")

    def test_nothing_advises_a_recovery_while_no_server_is_reachable(self) -> None:
        for name in SERVERS:
            self.story.fail("unreachable", name)
        for options in ({}, {"command": "status"}, {"command": "restore", "list": True}):
            outcomes = self.story.deploy(**options)
            self.fails(outcomes, "unknown")
            self.assertNotRegex(outcomes.text, "consulgen (recover|restore)")


class Failures(Case):
    def test_retries_keep_the_snapshot_from_before_the_first_attempt(self) -> None:
        first = re.search(r"saved a snapshot on (\w+) as (\S+)", self.story.deploy(commits.BAD_AGENT).text)
        for _ in range(12):  # Each server can be the leader.
            self.fails(self.story.deploy(commits.BAD_AGENT), f"from before this change is {first[2]}")
        self.assertIn(first[2], self.story.find_machine(first[1]).snapshots)
        self.succeeds(self.story.deploy())
        self.assertNotIn("retry", self.story.deploy(commits.RESTART).text)

    def test_only_a_leader_with_a_bad_disk_is_to_be_killed(self) -> None:
        self.story.fail("hung", "server2")
        with mock.patch.object(connect, "read_leader", return_value="10.0.0.2:8300"):  # The model elects another one.
            self.fails(self.story.deploy(), "server2 is the leader of dc1", "SIGKILL")
        outcomes = self.story.deploy()
        self.fails(outcomes, "can't write to its disk")
        self.assertNotIn("SIGKILL", outcomes.text)

    def test_commands_say_that_the_only_survivor_of_a_recovery_hangs(self) -> None:
        self.story.fail("unmounted", "server1")
        self.story.fail("unmounted", "server2")
        self.succeeds(self.story.recover())
        self.story.fail("hung", "server3")
        for command in ("deploy", "status", "restart", "exec", "restore", "destroy"):
            with self.subTest(command):
                self.fails(self.story.deploy(command=command), "can't write to its disk")

    def test_a_start_that_fails_stops_the_run_with_its_cause(self) -> None:
        self.story.fail("start_fails", "web1")
        outcomes = self.story.deploy(commits.RESTART)
        self.fails(outcomes, "web1: consul did not start")
        self.assertEqual(outcomes.result.failed_machines, ["web1.dc1"])
        self.succeeds(self.story.deploy(commits.RESTART))

    def stop_for_eight_days(self, *names: str) -> None:
        for name in names:
            self.story.fail("off", name)
        self.story.wait(30)
        self.story.world.now += 8 * DAY
        self.story.heal()

    def test_servers_that_were_all_off_for_eight_days_start_with_their_data(self) -> None:
        self.stop_for_eight_days(*SERVERS)
        outcomes = self.story.deploy()
        self.fails(outcomes, "server1 (8 days)", "server_metadata.json", "long-outage", "Nothing was changed")
        self.assertNotIn("data_dir", outcomes.text)
        self.succeeds(self.story.deploy(accept={"long-outage"}), "Delete server_metadata.json on server1")

    def test_a_single_server_that_refuses_to_start_shows_the_error_of_consul(self) -> None:
        self.stop_for_eight_days("server3")
        self.fails(self.story.deploy(), "The log of server3 says: refusing to rejoin")


class Notes(ObjectKind):
    """A kind for the test. Its objects are keys with a prefix."""

    names = ("note",)
    plural = "notes"

    def __init__(self, *wanted: str) -> None:
        self._wanted = set(wanted)

    def is_wanted(self, scope: Scope) -> bool:
        return bool(self._wanted)

    def read(self, scope: Scope) -> list[Item]:
        items = []
        for name in self._wanted | {name for name, _ in scope.list_known("note")}:
            item = Item("note", name, wanted={} if name in self._wanted else None)
            item = replace(item, write=call("PUT", "kv/notes/{}", name), remove=call("DELETE", "kv/notes/{}", name))
            [found] = scope.api.read(call("GET", "kv/notes/{}", name))
            if found:
                item = replace(item, live={}, identity=str(found[0]["CreateIndex"]))
            items.append(item)
        return items


class NewKind(Case):
    def deploy(self, kind: ObjectKind, **options: Any) -> Outcomes:
        with contextlib.ExitStack() as patches:
            kinds = table.OBJECT_KINDS
            for module in list(sys.modules.values()):
                if vars(module).get("OBJECT_KINDS") is kinds:
                    patches.enter_context(mock.patch.object(module, "OBJECT_KINDS", (*kinds, kind)))
            return self.story.deploy(**options)

    def test_its_class_and_a_row_in_the_table_are_enough(self) -> None:
        self.succeeds(self.deploy(Notes("a"), is_check=True), "The note a is missing", "Write notes in dc1")
        self.succeeds(self.deploy(Notes("a")), "created note a")
        self.fails(self.deploy(Notes()), "consulgen_prune=note:a", "Nothing was changed")
        self.succeeds(self.deploy(Notes(), prune={"note:a"}), "deleted note a")
        self.succeeds(self.deploy(Notes(), prune={"note:a"}), "nothing to do")


class Mutations(unittest.TestCase):
    """The random histories must notice that a protection is gone."""

    def notices(self, target: str, replacement: object, broken_promise: str, first_seed: int = 0) -> None:
        """first_seed: the one that noticed it last, which saves minutes."""
        with mock.patch(f"consulgen_deploy.{target}", replacement):
            for seed in range(first_seed, first_seed + 300):
                _, broken = history.play(DIRECTORY, seed, list(history.invent_events(random.Random(seed))))
                if broken_promise in broken:
                    return
        self.fail("No history has noticed it.")

    def test_without_the_approval(self) -> None:
        self.notices("policy.approvals.list_deployed_sources", lambda facts: [], "that the planner blocks")

    def test_without_the_check_of_the_serial_number(self) -> None:
        self.notices("hosts.relay_state.list_conflicts", lambda *_: [], "has overwritten a state", first_seed=98)

    def test_without_the_rule_for_unknown(self) -> None:
        broken_promise = "wasn't changed, and doesn't work now"
        self.notices("policy.refusals.find_tokens_in_use", lambda facts: [], broken_promise, first_seed=85)

    def test_without_the_records_of_values(self) -> None:
        self.notices("objects.records.is_unchanged", lambda *_: True, "value of others", first_seed=6)
