"""Deployments on damaged clusters, in the simulator. EngineTests.cs builds the bundles into $ENGINE_FIXTURES."""

from __future__ import annotations

import os
import unittest
from pathlib import Path

from simulator import commits
from simulator.history import Story
from simulator.world import Outcomes

DIRECTORY = Path(os.environ["ENGINE_FIXTURES"], "simulator")


class Stories(unittest.TestCase):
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

    def test_no_server_restarts_after_autopilot_has_dropped_a_dead_one(self) -> None:
        self.story.fail("off", "server1")
        self.story.wait(45)
        self.fails(self.story.deploy(commits.RESTART, limit={"server2"}), "server2 can't stop: 3 servers should vote")

    def test_servers_whose_volumes_are_not_mounted_do_not_start_empty(self) -> None:
        self.story.fail("stopped", "server1")
        self.story.wait(5)
        self.story.fail("unmounted", "server2")
        self.story.fail("unmounted", "server3")
        outcomes = self.story.deploy(new_cluster=True)
        self.fails(outcomes, "server2 had data, but /opt/consul has none", "docs/recover.md", "Nothing was changed")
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

    def test_a_limited_run_says_that_firewalls_must_change_first(self) -> None:
        self.fails(self.story.deploy(commits.ONE_MORE_CLIENT, limit={"web3"}), "web3 can't join", "Nothing was changed")
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))

    def test_a_restart_without_a_snapshot_must_be_accepted(self) -> None:
        self.story.break_snapshots()
        self.fails(self.story.deploy(commits.RESTART), "consulgen_accept=no-snapshot")
        self.succeeds(self.story.deploy(commits.RESTART, accept={"no-snapshot"}))

    def test_a_retired_management_token_gets_a_locked_out_run_in(self) -> None:
        self.succeeds(self.story.deploy(generation=4), "created the new management token", "deleted token management")

    def test_older_secrets_must_be_accepted(self) -> None:
        self.succeeds(self.story.deploy(generation=1))
        self.story.delete_kv()
        self.fails(self.story.deploy(generation=0), "gossip.key", "consulgen_accept=older-secrets")
        self.succeeds(self.story.deploy(generation=0, accept={"older-secrets"}))

    def test_autopilot_is_written_and_reset(self) -> None:
        self.succeeds(self.story.deploy(commits.AUTOPILOT), "updated setting autopilot")
        self.succeeds(self.story.deploy(), "updated setting autopilot")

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
            machine.state = ""
        self.fails(self.story.deploy(), "consulgen_accept=state-lost")
        self.succeeds(self.story.deploy(accept={"state-lost"}))
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_a_preview_prints_the_steps(self) -> None:
        outcomes = self.story.deploy(commits.RESTART, is_check=True)
        self.succeeds(outcomes, "Step 1: Take a snapshot of dc1", ": Restart web2", "Nothing was changed")

    def test_destroy_leaves_machines_that_can_start_a_new_cluster(self) -> None:
        self.fails(self.story.deploy(command="destroy", destroy="other"), "confirm its name")
        self.succeeds(self.story.deploy(command="destroy", destroy="prod"), "saved a snapshot", "5 hosts removed")
        self.assertFalse(any(machine.units or machine.state for machine in self.story.world.machines.values()))
