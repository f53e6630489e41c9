"""The command restart, in the simulator. Its model fails a run that costs a quorum, or stops a host that is in DNS."""

from __future__ import annotations

from contextlib import AbstractContextManager
from dataclasses import replace
from typing import Any
from unittest import mock

from consulgen_deploy.commands.restart import drain
from consulgen_deploy.hosts.machines import NoPython
from consulgen_deploy.model.apps import CallerCache

from simulator import commits
from simulator.model import Agent, Check, Installation
from simulator.world import Outcomes
from test_stories import Case


def list_restore_steps(outcomes: Outcomes) -> list[str]:
    return [line[2:] for line in outcomes.lines if line.startswith("> ")]


class Restarts(Case):
    def list_in_maintenance(self) -> dict[str, str]:
        agents = self.story.world.datacenters["dc1"].agents
        return {agent.name: agent.data.maintenance for agent in agents if agent.data.maintenance}

    def test_the_leader_is_the_last_server_and_clients_follow(self) -> None:
        leader = self.story.world.datacenters["dc1"].leader.name
        outcomes = self.story.restart(reboot=True, before="drain", after="undrain")
        self.succeeds(outcomes, "5 hosts rebooted")
        self.assertEqual(list_restore_steps(outcomes)[3:], [f"Reboot {leader}", "Reboot web1", "Reboot web2"])
        for machine in self.story.world.machines.values():
            self.assertEqual((machine.boots, machine.commands), (1, ["drain", "undrain"]))
        self.succeeds(self.story.restart(), "5 hosts restarted")
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_a_check_only_shows_the_order(self) -> None:
        outcomes = self.story.restart(is_check=True, before="drain")
        self.succeeds(outcomes, "6. Restart web2", "Nothing was changed")
        self.assertEqual(self.story.find_machine("web1").commands, [])

    def test_a_client_needs_no_python(self) -> None:
        with mock.patch.object(self.story.find_machine("web1"), "run_relay", side_effect=NoPython("web1")):
            self.succeeds(self.story.restart(), "5 hosts restarted")

    def measure_restart(self, host: str, variant: commits.Variant = commits.BASE, **options: Any) -> float:
        start = self.story.world.now
        self.succeeds(self.story.restart(variant, limit={host}, **options), "1 host restarted")
        return self.story.world.now - start

    def test_only_a_host_with_a_service_drains_unless_the_option_says_so(self) -> None:
        server = self.story.world.datacenters["dc1"].servers[0]
        with mock.patch.object(drain, "DRAIN_SECONDS", 500):
            self.assertLess(self.measure_restart(server.name), 500)
            self.assertGreater(self.measure_restart(server.name, drain=500), 500)
            self.assertGreater(self.measure_restart("web1"), 500)
            server.data.external_services["own"] = {"Service": "registered-by-an-application"}
            self.story.wait(2)
            self.assertGreater(self.measure_restart(server.name), 500)

    def test_hosts_drain_longer_only_if_the_inventory_or_an_instance_shows_a_cache(self) -> None:
        cache = CallerCache(500, "secure", "callers are slow", "Set query-passing.", is_declared=False)
        declared = replace(cache, is_declared=True)
        self.assertLess(self.measure_restart("web1", caller_caches=[cache]), 500)
        self.assertNotIn("drain", self.story.restart(is_check=True, caller_caches=[cache]).text)
        self.assertGreater(self.measure_restart("web1", caller_caches=[declared]), 500)
        self.assertLess(self.measure_restart("server1", caller_caches=[declared]), 500)

        agent = self.story.find_machine("web1").units["consul"].agent
        agent.data.external_services["shop"] = {"Service": "shop", "Meta": {"secure": "false"}}
        self.story.wait(2)
        self.assertGreater(self.measure_restart("web1", caller_caches=[cache]), 500)
        self.assertLess(self.measure_restart("web2", caller_caches=[cache]), 500)
        preview = self.story.restart(is_check=True, caller_caches=[cache])
        self.succeeds(preview, "The drain takes 500 s, because callers are slow. Set query-passing.")
        preview = self.story.restart(is_check=True, caller_caches=[cache], drain=5)
        self.succeeds(preview, "Warning: Calls can fail with a drain of 5 s")

    def test_a_heartbeat_from_before_the_reboot_does_not_count(self) -> None:
        machine = self.story.find_machine("web1")
        machine.ttl_checks, machine.sends_heartbeats = {"service:web": 30}, False
        for _ in range(2):  # The second run resumes, and must not forget the check.
            outcomes = self.story.restart(reboot=True, limit={"web1", "web2"})
            self.fails(outcomes, "web1 has had no heartbeat for service:web since its boot")
            self.assertEqual((machine.boots, list(self.list_in_maintenance())), (1, ["web1"]))
        machine.sends_heartbeats = True
        self.succeeds(self.story.restart(reboot=True, limit={"web1", "web2"}), "2 hosts rebooted")

    def test_a_reboot_does_not_wait_for_the_heartbeat_of_a_nightly_job(self) -> None:
        machine = self.story.find_machine("web1")
        machine.ttl_checks, machine.sends_heartbeats = {"service:web": 86400}, False
        self.succeeds(self.story.restart(reboot=True, limit={"web1"}), "service:web on web1 wasn't checked")

    def test_the_gate_ends_when_the_checks_have_run_and_not_before(self) -> None:
        slow = next(one for one in commits.VARIANTS if one.has_slow_check and not one.is_bad)
        self.story = type(self.story)(self.story.directory)
        self.succeeds(self.story.deploy(slow, new_cluster=True))
        self.story.wait(40)
        name = slow.clients[0]
        reload = Agent.reload

        def restart_with(seconds: int, passes: bool) -> AbstractContextManager[object]:
            """The check starts as passing, as with `status: passing`, so the catalog shows nothing of the restart."""

            def load(agent: Agent, loaded: Installation) -> None:
                reload(agent, loaded)
                agent.checks["web"] = Check("passing", agent.world.now + seconds, 30, passes)

            return mock.patch.object(Agent, "reload", load)

        with restart_with(1, passes=True):
            self.assertLess(self.measure_restart(name, slow, drain=0), 30)
        with restart_with(29, passes=False):
            self.fails(self.story.restart(slow, limit={name}), f"{name} fails the health check")

    def test_the_next_host_waits_until_a_registered_service_is_back_on_any_host(self) -> None:
        def list_services(name: str) -> dict[str, Any]:
            return self.story.find_machine(name).units["consul"].agent.data.external_services

        for name in ("web1", "web2"):
            list_services(name)["shop"] = {"Service": "shop"}
        self.story.wait(2)
        with mock.patch("consulgen_deploy.commands.restart.steps.drain", lambda *_: list_services("web1").clear()):
            for _ in range(2):  # A second run must not take the loss for normal.
                outcomes = self.story.restart(limit={"web1", "web2"})
                self.fails(outcomes, "shop has 1 of 2 healthy instances")
                self.assertEqual(list_restore_steps(outcomes), ["Restart web1"])
        list_services("server1")["shop"] = {"Service": "shop"}
        self.succeeds(self.story.restart(limit={"web1", "web2"}), "2 hosts restarted")

    def test_a_preview_counts_the_sessions_that_will_end(self) -> None:
        lock = {"Key": "job", "Value": "", "Flags": 0, "CreateIndex": 1, "ModifyIndex": 1, "Session": "of-web1"}
        self.story.world.datacenters["dc1"].log.store.kv["job"] = lock
        warning = "The restart of web1 ends 1 session."
        self.assertIn(warning, self.story.restart(is_check=True).text)
        self.assertIn(warning, self.story.deploy(commits.RESTART, is_check=True).text)
        self.assertNotIn("session", self.story.restart(is_check=True, limit={"web2"}).text)

    def test_a_host_with_a_read_only_disk_reboots_first(self) -> None:
        for name in ("server2", "web2"):
            machine = self.story.fail("read_only", name)
            self.story.wait(30)
            self.fails(self.story.restart(), "can't write to its disk")
            outcomes = self.story.restart(reboot=True, limit={name, "server1"})
            self.succeeds(outcomes, "2 hosts rebooted")
            self.assertEqual(
                [title for title in list_restore_steps(outcomes) if "Reboot" in title][0], f"Reboot {name}"
            )
            self.assertEqual((machine.boots, machine.disk_fault), (1, ""))

    def test_a_reboot_fails_if_the_read_only_disk_has_also_lost_the_agent(self) -> None:
        self.story.fail("read_only", "web2")
        self.story.fail("disk_lost", "web2")
        self.fails(self.story.restart(reboot=True, limit={"web2"}), "web2 hasn't started")
        self.succeeds(self.story.deploy())

    def test_a_reboot_after_a_disk_has_failed_during_a_restart_ends_the_maintenance(self) -> None:
        with mock.patch(
            "consulgen_deploy.commands.restart.steps.drain", lambda *_: self.story.fail("read_only", "web2")
        ):
            self.fails(self.story.restart(limit={"web2"}), "may still be in maintenance mode")
        self.assertEqual(list(self.list_in_maintenance()), ["web2"])
        self.succeeds(self.story.restart(reboot=True, limit={"web2"}), "1 host rebooted")
        self.assertEqual(self.list_in_maintenance(), {})

    def test_a_condition_selects_hosts(self) -> None:
        self.assertEqual(list_restore_steps(self.story.restart(only_if="on 10.0.1.2")), ["Restart web2"])
        self.succeeds(self.story.restart(only_if="false"), "0 hosts restarted")

    def test_it_refuses_while_a_server_is_down_even_if_the_quorum_would_hold(self) -> None:
        self.succeeds(self.story.deploy(commits.FIVE_SERVERS))
        self.story.fail("stopped", "server2")
        for seconds in (0, 60):
            self.story.wait(seconds)
            outcomes = self.story.restart(commits.FIVE_SERVERS, limit={"web1"})
            self.fails(outcomes, "server2", "while a server is down", "Nothing was changed")

    def test_an_unreachable_server_gets_no_advice_that_only_a_deployment_can_follow(self) -> None:
        self.story.fail("off", "server2")
        outcomes = self.story.restart()
        self.fails(outcomes, "Bring server2 back", "deploy with -e consulgen_prune=NAME.")
        self.assertNotIn("--limit", outcomes.text)
        self.fails(self.story.deploy(), "add -e consulgen_prune=NAME. To change other hosts, use --limit.")

    def test_it_refuses_files_that_no_run_has_tested(self) -> None:
        self.fails(self.story.restart(commits.RESTART), "differ from the inventory", "Nothing was changed")
        unit = self.story.find_machine("web1").units["consul"]
        unit.installed = replace(unit.installed, files={**unit.installed.files, "/etc/consul.d/consul.hcl": b"edited"})
        self.fails(self.story.restart(), "differ from the inventory: web1.")

    def test_the_next_run_goes_on_after_a_host_that_did_not_return(self) -> None:
        machine = self.story.find_machine("web1")
        machine.boot_seconds = 1000
        self.fails(self.story.restart(reboot=True, after="undrain"), "web1 didn't come back")
        self.fails(self.story.restart(reboot=True, after="undrain"), "web1 hasn't come back", "Nothing was changed")
        self.story.wait(1000)
        self.fails(self.story.deploy(command="status"), "web1 may still be in maintenance", "the same command again")
        self.succeeds(self.story.deploy(), "Pending: web1 may still be in maintenance")
        outcomes = self.story.restart(reboot=True, after="undrain")
        self.assertEqual(list_restore_steps(outcomes), ["Reboot web1", "Reboot web2"])
        self.assertEqual((machine.boots, machine.commands, self.list_in_maintenance()), (1, ["undrain"], {}))

    def test_another_job_skips_no_host(self) -> None:
        self.story.restart(fault_at_step=(5, "unreachable", "web1"))
        self.story.heal()
        self.succeeds(self.story.restart(before="patch"), "5 hosts restarted")

    def test_what_was_done_days_ago_does_not_count(self) -> None:
        self.story.restart(fault_at_step=(5, "unreachable", "web1"))
        self.story.heal()
        self.story.world.now += 25 * 3600
        self.succeeds(self.story.restart(), "5 hosts restarted")

    def test_a_hook_that_fails_stops_the_run_and_the_host_goes_first_in_the_next(self) -> None:
        for hook in ("before", "after"):
            self.fails(self.story.restart(limit={"web2"}, **{hook: "false"}), f"--{hook} command failed: exit code 1")
            self.assertEqual(self.list_in_maintenance(), {"web2": "consulgen restart"})
        outcomes = self.story.restart(only_if="false")
        self.assertEqual((list_restore_steps(outcomes), self.list_in_maintenance()), (["Restart web2"], {}))

    def test_the_maintenance_of_others_stays_and_a_service_keeps_its_last_instance(self) -> None:
        self.story.find_machine("web1").units["consul"].agent.data.maintenance = "a new disk"
        self.story.wait(2)
        outcomes = self.story.restart()
        self.fails(outcomes, "web1 stays in maintenance", "web has no other healthy instance")
        self.succeeds(self.story.restart(accept={"outage"}), "1 host restarted")
        self.assertEqual(self.list_in_maintenance(), {"web1": "a new disk"})

    def test_a_run_that_is_killed_at_any_moment_is_finished_by_the_next(self) -> None:
        for commands in range(20, 330, 17):
            self.story.restart(reboot=True, killed_after=commands)
            self.story.wait(45)
            self.succeeds(self.story.restart(reboot=True))

    def test_a_load_balancer_only_reboots(self) -> None:
        variant = next(one for one in commits.VARIANTS if one.has_load_balancer and not one.is_bad)
        self.story = type(self.story)(self.story.directory)
        self.succeeds(self.story.deploy(variant, new_cluster=True))
        self.story.wait(40)
        self.assertNotIn("lb1", self.story.restart(variant).text)
        self.succeeds(self.story.restart(variant, reboot=True), "Reboot lb1")
