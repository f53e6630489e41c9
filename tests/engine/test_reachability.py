"""Firewalls that block agents which Consul lists as alive, and firewalls that are gone."""

import socket
import unittest
from contextlib import AbstractContextManager
from unittest import mock

from consulgen_deploy.consul.api import Api, Request, Response
from consulgen_deploy.hosts import relay_probes

from simulator import commits
from test_stories import Case


class Reachability(Case):
    def changing_web1(self, **fields: bool) -> AbstractContextManager[object]:
        """The bundle's contract has these values for web1."""
        return mock.patch.dict(vars(self.story.load(commits.BASE).contract.hosts["dc1/web1"]), fields)

    def test_a_few_lost_answers_about_the_gossip_keys_are_no_difference(self) -> None:
        send = Api.send_with_any_token
        failures = [Response(500, "4/5 nodes reported success")] * 4

        def lose_answers(api: Api, *requests: Request) -> list[Response]:
            if failures and any(request.path.endswith("operator/keyring") for request in requests):
                return [failures.pop()]
            return send(api, *requests)

        with mock.patch.object(Api, "send_with_any_token", lose_answers):
            outcomes = self.story.deploy(is_check=True)
        self.succeeds(outcomes)
        self.assertEqual(failures, [])
        self.assertNotIn("didn't answer", outcomes.text)

    def test_an_agent_in_a_network_segment_is_not_tried(self) -> None:
        self.story.find_machine("web1").drops_new_connections = True
        with self.changing_web1(listed=False):
            self.succeeds(self.story.deploy())

    def test_an_optional_host_that_is_switched_off_during_the_run_has_no_closed_port(self) -> None:
        def switch_off(address: str) -> bool:
            self.story.fail("off", "web1")
            return True

        machine = self.story.find_machine("web1")
        with self.changing_web1(optional=True), mock.patch.object(machine, "can_connect", switch_off):
            with mock.patch.object(self.story, "_check_success"):  # The simulator expects each host to run.
                outcomes = self.story.deploy()
        self.succeeds(outcomes)
        self.assertIn("web1", " ".join(outcomes.result.pending))

    def test_a_closed_gossip_port_fails_each_run_until_it_is_open(self) -> None:
        machine = self.story.find_machine("web1")
        machine.drops_new_connections = True
        text = "server1 can't connect to the gossip port 8301 of web1"
        self.assertIn(text, self.story.deploy(is_check=True).text)
        self.fails(self.story.deploy(), text)
        self.fails(self.story.deploy(changed=True), text)
        machine.drops_new_connections = False
        self.succeeds(self.story.deploy())

    def test_an_agent_that_the_run_starts_is_tried_too(self) -> None:
        machine = self.story.find_machine("web1")
        machine.stop_for_engine(machine.units["consul"])
        machine.drops_new_connections = True
        self.assertNotIn("gossip port 8301", self.story.deploy(is_check=True).text)
        self.fails(self.story.deploy(), "gossip port 8301 of web1")

    def test_a_source_address_that_the_rules_lack_is_named(self) -> None:
        for name in ("web1", "server1", "server3"):
            machine = self.story.find_machine(name)
            machine.source_address = "192.0.2.7"
            self.fails(self.story.deploy(), f"{name} can't connect", "from 192.0.2.7", "`networks`")
            machine.source_address = machine.address

    def test_a_run_that_lets_the_source_address_in_succeeds(self) -> None:
        self.story.find_machine("web1").source_address = "10.0.1.3"
        self.fails(self.story.deploy(), "from 10.0.1.3")
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))

    def test_a_member_without_udp_is_named(self) -> None:
        self.story.find_machine("web1").drops_udp = True
        outcomes = self.story.deploy(asks=True)
        self.fails(outcomes, "1 of 5 members didn't answer", "UDP", "web1 (port 8301)")
        self.assertNotIn("Remove old gossip keys", outcomes.announced or [])

    def test_status_reports_a_server_without_its_rules(self) -> None:
        self.story.find_machine("server2").firewalls.clear()
        self.fails(self.story.deploy(command="status"), "The firewall rules of server2 aren't loaded")
        self.succeeds(self.story.deploy())
        self.succeeds(self.story.deploy(command="status"), "healthy")


class Probes(unittest.TestCase):
    def test_the_relay_finds_a_closed_port_after_a_batch_of_open_ones(self) -> None:
        with socket.create_server(("127.0.0.1", 0), backlog=100) as listening, socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            targets = [listening.getsockname()] * relay_probes.PROBES_AT_ONCE + [closed.getsockname()]
            self.assertEqual(relay_probes.probe_ports({}, targets), [[*closed.getsockname(), "127.0.0.1"]])
