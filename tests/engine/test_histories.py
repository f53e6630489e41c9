"""Short versions of random histories in which the simulator has found a broken promise."""

from __future__ import annotations

import random
from contextlib import AbstractContextManager
from dataclasses import replace
from typing import Any
from unittest import mock

from consulgen_deploy.hosts.machines import NoPython
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.phases.health.checks import count_sync_retry_seconds
from consulgen_deploy.phases.hosts import removal

from simulator import commits, writer
from simulator.api import Refused
from simulator.datacenter import Datacenter
from simulator.store_api import StoreCall
from test_stories import Case


class Gates(Case):
    def test_a_canary_whose_service_fails_anyway_proves_nothing(self) -> None:
        bad = next(variant for variant in commits.VARIANTS if variant.breaks_check and "web4" in variant.clients)
        self.succeeds(self.story.deploy(replace(bad, breaks_check=False), prune_all=True))
        self.story.wait(40)
        machine = self.story.find_machine("web1")
        for unit in machine.units.values():
            unit.agent.checks["web"].passes = False
        self.story.wait(40)
        outcomes = self.story.deploy(bad)
        self.fails(outcomes, "web2 fails the health check", "rolled back")
        self.assertNotIn("web4: ", outcomes.text)

    def test_a_check_that_has_not_run_yet_does_not_count_as_failing(self) -> None:
        self.delay_first_results(passes=True)
        outcomes = self.story.deploy(commits.BAD_SLOW_CHECK)
        self.fails(outcomes, "web1 fails the health check", "rolled back")
        self.assertNotIn("web2: ", outcomes.text)

    def test_a_check_that_fails_without_output_does_not_block_its_repair(self) -> None:
        self.delay_first_results(passes=False)
        self.succeeds(self.story.deploy(commits.BAD_SLOW_CHECK), "Reload web1", "Reload web2")

    def test_the_wait_for_a_first_result_lasts_as_long_as_the_old_interval(self) -> None:
        self.delay_first_results(passes=True)
        with self.listing_checks_with(Interval="30s"):
            self.fails(self.story.deploy(commits.BAD_CHECK), "web1 fails the health check", "rolled back")

    def test_nobody_waits_for_a_check_that_has_failed_or_that_no_agent_runs(self) -> None:
        for fields in ({"Output": "connection refused"}, {"Type": "ttl"}, {"Type": "maintenance"}):
            self.setUp()
            self.delay_first_results(passes=False)
            start = self.story.world.now
            with self.listing_checks_with(**fields):
                self.succeeds(self.story.deploy(commits.BAD_SLOW_CHECK))
            self.assertLess(self.story.world.now - start, 25, fields)

    def listing_checks_with(self, **fields: str) -> AbstractContextManager[object]:
        list_checks = StoreCall.list_checks

        def add_fields(call: StoreCall, name: str, node: dict[str, Any]) -> list[dict[str, Any]]:
            return [{**check, **fields} for check in list_checks(call, name, node)]

        return mock.patch.object(StoreCall, "list_checks", add_fields)

    def make_next_change_restart(self) -> None:
        """Deploys a setting that the next commit removes, which requires a restart. Waits until all checks pass."""
        self.succeeds(self.story.deploy(commits.RESTART))
        self.story.wait(40)

    def delay_first_results(self, passes: bool) -> None:
        """The clients have just started, and run their checks in 25 seconds."""
        for name in ("web1", "web2"):
            check = self.story.find_machine(name).units["consul"].agent.checks["web"]
            check.status, check.output, check.passes = "critical", "", passes
            check.next_run = self.story.world.now + 25
        self.story.wait(1)

    def test_a_client_that_is_cut_off_from_the_servers_proves_nothing(self) -> None:
        self.story.fail("blocks_raft", "web1")
        outcomes = self.story.deploy(commits.BAD_CHECK)
        self.fails(outcomes, "web1 can't report its health checks", "rolled back", "consulgen_accept=failing-checks")
        self.assertNotIn("Reload web2", outcomes.text)

    def test_a_change_that_may_have_broken_an_unreachable_host_does_not_spread(self) -> None:
        def lose_host(*_: object) -> None:
            if self.story.find_machine("web1") in self.story.world.changed:
                self.story.fail("unreachable", "web1")

        with mock.patch("consulgen_deploy.phases.hosts.host_changes.show_changes", lose_host):
            self.fails(self.story.deploy(commits.BAD_CHECK), "web1")
        self.fails(self.story.deploy(commits.BAD_CHECK), "hasn't seen them pass", "Nothing was changed")

    def test_a_service_that_the_catalog_lacks_still_has_a_gate(self) -> None:
        del self.story.world.datacenters["dc1"].log.store.nodes["web1"]
        # As when its token has just come back, the agent registers again only after the reload.
        with mock.patch.object(Datacenter, "may_register", lambda _, agent: agent.is_harmful):
            self.fails(self.story.deploy(commits.BAD_CHECK), "web1 fails the health check", "rolled back")

    def test_a_failure_that_a_restarted_agent_has_not_reported_yet_stops_the_rollout(self) -> None:
        self.make_next_change_restart()
        # The agent reaches the servers, but its first sync has failed, so the catalog keeps the old result.
        with self.listing_checks_with(Status="passing"):
            outcomes = self.story.deploy(commits.BAD_CHECK)
        self.fails(outcomes, "web1 fails the health check", "rolled back")
        self.assertNotIn("web2: ", outcomes.text)

    def test_an_agent_that_can_not_be_asked_passes_only_after_it_must_have_repeated_its_sync(self) -> None:
        self.make_next_change_restart()
        machine = self.story.find_machine("web1")
        list_checks = StoreCall.list_checks
        broken_times: list[float] = []

        def keep_old_results(call: StoreCall, name: str, node: dict[str, Any]) -> list[dict[str, Any]]:
            checks = list_checks(call, name, node)
            if machine.units["consul"].agent.is_harmful:
                broken_times.append(self.story.world.now)
                if broken_times[-1] - broken_times[0] > 30:
                    return checks
            return [{**check, "Status": "passing", "CreateIndex": 1} for check in checks]

        without_python = mock.patch.object(machine, "run_relay", side_effect=NoPython("web1"))
        with without_python, mock.patch.object(StoreCall, "list_checks", keep_old_results):
            outcomes = self.story.deploy(commits.BAD_CHECK)
        self.fails(outcomes, "web1 fails the health check", "rolled back")
        self.assertNotIn("web2: ", outcomes.text)

    def test_the_wait_for_a_repeated_sync_grows_with_each_doubling_beyond_128_members(self) -> None:
        for members, seconds in [(3, 35), (128, 35), (129, 50), (256, 50), (1000, 80)]:
            self.assertEqual(count_sync_retry_seconds(members), seconds, members)

    def test_the_failure_of_a_restarted_agent_has_the_output_that_the_catalog_lacks(self) -> None:
        self.make_next_change_restart()
        with self.listing_checks_with(Output="200 OK"):
            self.fails(self.story.deploy(commits.BAD_CHECK), "web1 fails the health check service:web: critical")

    def test_a_client_whose_api_can_not_be_asked_does_not_pass(self) -> None:
        variants = [variant for variant in commits.VARIANTS if variant.has_slow_check and not variant.is_bad]
        variant = next(variant for variant in variants if "web1" in variant.clients)
        with self.reporting("ping", "reaches_servers unknown"):
            outcomes = self.story.deploy(variant, prune_all=True, new_cluster=True)
            self.fails(outcomes, "root can't query its API", "rolled back", "consulgen_accept=unknown-health")
            outcomes = self.story.deploy(variant, prune_all=True, new_cluster=True, accept={"unknown-health"})
        self.succeeds(outcomes, "Can't query the agent's API as root on web1")


class WaysOut(Case):
    def test_a_survivor_that_was_installed_by_hand_is_recovered_by_hand(self) -> None:
        self.story.fail("off", "server2")
        self.story.fail("off", "server3")
        self.story.find_machine("server1").units["consul"].installed.conf = {"data_dir": ["/opt/consul"]}
        self.fails(self.story.recover(), "can't control server1", "Nothing was changed")

    def test_an_old_server_that_only_replicates_stays_until_the_new_ones_vote(self) -> None:
        self.story.fail("unmounted", "server1")
        self.story.wait(30)
        self.story.find_machine("server3").units["consul"].agent.data.keyring = ["another key"]
        datacenter = self.story.world.datacenters["dc1"]
        datacenter.become_leader(self.story.find_machine("server2").units["consul"].agent)
        self.story.wait(10)
        outcomes = self.story.deploy(commits.ALL_NEW_SERVERS, prune_all=True)
        self.succeeds(outcomes)
        self.assertLess(outcomes.text.index("Add server4"), outcomes.text.index("Remove server3"))

    def test_a_move_that_never_started_can_be_reverted(self) -> None:
        self.story.break_snapshots()
        self.fails(self.story.deploy(commits.MOVED_SERVER, prune_all=True), "can't save a snapshot")
        self.story.heal()
        self.succeeds(self.story.deploy(prune_all=True))

    def test_a_broken_survivor_is_repaired_before_the_others_join_it(self) -> None:
        self.story.fail("stopped", "server2")
        self.story.fail("stopped", "server3")
        self.fails(self.story.deploy(commits.BAD_AGENT), "dc1 has no leader")
        self.story.fail("disk_lost", "server2")
        self.story.fail("disk_lost", "server3")
        self.succeeds(self.story.recover())
        self.fails(self.story.deploy(), "server2 is not a member", "deploy again")
        self.succeeds(self.story.deploy(), "Restart server1, the only server, with an outage")

    def test_a_survivor_that_works_restarts_only_after_the_others_have_joined(self) -> None:
        self.story.fail("stopped", "server1")
        self.story.fail("blocks_raft", "server2")
        self.story.fail("blocks_raft", "server3")
        self.fails(self.story.deploy(generation=1), "dc1 has no leader")
        self.story.fail("disk_lost", "server2")
        self.story.fail("disk_lost", "server3")
        self.story.heal()
        self.succeeds(self.story.recover(generation=1))
        self.succeeds(self.story.deploy(commits.RESTART, generation=1))

    def test_servers_without_a_leader_restart_only_until_they_have_one(self) -> None:
        self.story.fail("stopped", "server2")
        self.story.fail("stopped", "server3")
        self.fails(self.story.deploy(commits.BAD_AGENT), "dc1 has no leader")
        self.succeeds(self.story.deploy(), "Start server2", "Restart server3")


class Promises(Case):
    def refusing(
        self, path: str | tuple[str, ...], status: int, text: str, once_installed: str = "web1"
    ) -> AbstractContextManager[object]:
        """All agents give this answer to requests for these paths, as soon as that host exists."""
        authorize = StoreCall.authorize

        def refuse(call: StoreCall) -> None:
            if "/".join(call.parts) in ([path] if isinstance(path, str) else path) and self.story.find_machine(
                once_installed
            ):
                raise Refused(status, text)
            authorize(call)

        return mock.patch.object(StoreCall, "authorize", refuse)

    def test_a_server_that_loses_its_data_during_the_run_does_not_start_empty(self) -> None:
        self.story.fail("stopped", "server2")
        self.story.fail("stopped", "server3")
        outcomes = self.story.deploy(commits.RESTART, fault_at_step=(1, "unmounted", "server2"))
        self.fails(outcomes, "server2 has lost its data during this run")

    def test_a_restore_saves_the_values_of_others_that_it_overwrites_before_the_upload(self) -> None:
        backup = self.story.run_backup()
        choice = next(n for n in range(100) if random.Random(n).choice(writer.NAMES) == "policy:billing")
        self.story.write_by_hand("change", choice)
        self.succeeds(self.story.restore(commits.OTHER_KEYS, snapshot=backup, prune_all=True), "before-overwrite")

    def test_a_restore_that_consul_does_not_finish_can_be_repeated(self) -> None:
        backup = self.story.run_backup()
        with mock.patch.object(Datacenter, "restore", side_effect=Refused(500, "timed out enqueuing operation")):
            self.fails(self.story.restore(snapshot=backup), "restart Consul on its leader. Then repeat this command.")
        leader = self.story.world.datacenters["dc1"].leader
        leader.machine.stop(leader)
        leader.machine.start(leader.machine.units["consul"])
        self.story.wait(30)
        self.succeeds(self.story.restore(snapshot=backup), "restored")

    def test_a_rate_limit_is_no_answer(self) -> None:
        with self.refusing(
            ("config/service-defaults", "config/service-defaults/web"), 429, "rate limit exceeded, try again later"
        ):
            self.fails(self.story.deploy())

    def test_an_error_does_not_hide_a_restored_entry(self) -> None:
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.succeeds(self.story.deploy(prune_all=True))
        paths = ("config/service-defaults", "config/service-defaults/db")
        with self.refusing(paths, 500, "rpc error making call: i/o deadline reached"):
            self.fails(self.story.deploy())
        with self.refusing(paths, 500, "invalid config entry kind: service-defaults"):
            self.succeeds(self.story.deploy(), "nothing to do")

    def test_no_run_succeeds_without_having_compared_the_acl_objects(self) -> None:
        with self.refusing("acl/token/self", 500, "rpc error making call: i/o deadline reached", once_installed="web3"):
            self.fails(self.story.deploy(commits.ONE_MORE_CLIENT), "doesn't accept the management token")

    def test_a_run_for_changed_hosts_includes_one_that_needs_a_person(self) -> None:
        with self.reporting("check", "broken its resolver doesn't find consul.service.consul"):
            self.fails(self.story.deploy(), "web1: its resolver")
            self.fails(self.story.deploy(changed=True), "web1: its resolver")
        self.succeeds(self.story.deploy(changed=True))
        self.succeeds(self.story.deploy(changed=True), "didn't check 2 hosts")

    def test_a_deleted_entry_that_a_restore_by_hand_brings_back_is_left_over(self) -> None:
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.story.save_backup()
        self.succeeds(self.story.deploy(prune_all=True))
        self.story.restore_backup()
        self.fails(self.story.deploy(), "service-defaults/db is left over")
        self.succeeds(self.story.deploy(prune_all=True))

    def test_an_entry_with_the_name_of_a_deleted_one_belongs_to_somebody_else(self) -> None:
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.succeeds(self.story.deploy(prune_all=True))
        datacenter = self.story.world.datacenters["dc1"]
        datacenter.log.store.entries["service-defaults/db"] = {"Kind": "service-defaults", "Name": "db"}
        datacenter.log.store.entry_indexes["service-defaults/db"] = dict.fromkeys(
            ["CreateIndex", "ModifyIndex"], datacenter.write()
        )
        self.succeeds(self.story.deploy(is_check=True), "matches")

    def test_a_repair_creates_no_management_token_that_later_runs_overlook(self) -> None:
        self.story.fail("stopped", "server1")
        self.story.fail("stopped", "server2")
        self.story.fail("stopped", "server3")
        self.fails(self.story.deploy(generation=2, fault_at_step=(3, "off", "web1")))
        self.story.heal()
        self.succeeds(self.story.deploy(generation=1, accept={"older-secrets"}))

    def test_a_run_for_changed_hosts_closes_firewalls_that_admit_a_removed_host(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        with mock.patch.object(removal, "remove_hosts", side_effect=DeployError("The run has failed.")):
            self.fails(self.story.deploy(commits.RESTART, prune_all=True))
        self.assertTrue(self.story.find_machine("web1").admits("10.0.1.3"))
        self.succeeds(self.story.deploy(commits.RESTART, changed=True, prune_all=True))
        self.assertFalse(self.story.find_machine("web1").admits("10.0.1.3"))

    def test_servers_that_are_left_over_know_the_newer_ones(self) -> None:
        with mock.patch.object(removal, "remove_hosts", side_effect=DeployError("The run has failed.")):
            self.fails(self.story.deploy(commits.TWO_REPLACED_SERVERS, prune_all=True))
        self.assertEqual(self.story.find_machine("server1").state, self.story.find_machine("server5").state)

    def test_old_firewalls_keep_admitting_a_host_that_returns_to_the_inventory(self) -> None:
        returning = next(one for one in commits.VARIANTS if "web3" in one.clients and not one.has_firewall)
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        with mock.patch.object(removal, "remove_hosts", side_effect=DeployError("The run has failed.")):
            self.fails(self.story.deploy(commits.RESTART, prune_all=True))
        self.story.break_snapshots()
        self.fails(self.story.deploy(returning, prune_all=True), "Let new hosts through", "no-snapshot")
        self.assertTrue(self.story.find_machine("server1").admits("10.0.1.3"))

    def test_a_server_that_becomes_a_client_needs_no_step_that_the_preview_lacks(self) -> None:
        server = next(one for one in commits.VARIANTS if "app3" in one.servers and not one.is_bad)
        client = next(one for one in commits.VARIANTS if "app3" in one.clients and "server5" in one.servers)
        self.succeeds(self.story.deploy(server, prune_all=True))
        outcomes = self.story.deploy(client, prune_all=True, asks=True)
        self.succeeds(outcomes, "Remove app3", "Add app3")
        self.assertNotIn("stale member", outcomes.text)
