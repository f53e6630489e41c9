"""What runs do about a server that lacks data. The lab's replay.sh shows that Consul really loses it this way."""

from __future__ import annotations

from unittest import mock

from consulgen_deploy.consul.replicas import Gap, find_gaps

from simulator import commits
from simulator.model import Data
from simulator.store_api import StoreCall
from test_stories import Case


class Replicas(Case):
    def setUp(self) -> None:
        super().setUp()
        store = self.story.world.datacenters["dc1"].leader.data.log.store
        self.entry = min(store.entries)

    def find_data(self, name: str) -> Data:
        return next(agent.data for agent in self.story.world.datacenters["dc1"].agents if agent.name == name)

    def test_a_deployment_restarts_a_server_until_it_is_complete(self) -> None:
        data = self.find_data("server2")
        data.skipped, data.skips = {self.entry}, [{self.entry}]
        self.fails(self.story.deploy(command="status"), "server2 lacks data", self.entry)
        self.fails(self.story.restart(), "would make that permanent", "Nothing was changed")
        self.succeeds(self.story.deploy(), "Restart server2 to replay the Raft log")
        self.assertEqual((data.skipped, data.skips), (set(), []))

    def test_no_other_server_stops_after_a_loss_that_stays(self) -> None:
        names = ["server1", "server2", "server3"]
        for name in names:
            self.find_data(name).skips = [{self.entry}] * 9
        self.fails(self.story.restart(), "also after 3 restarts", "To rebuild it")
        self.assertEqual(sorted(len(self.find_data(name).skips) for name in names), [5, 9, 9])

    def test_a_leader_that_lacks_data_takes_no_snapshot(self) -> None:
        leader = self.story.world.datacenters["dc1"].leader.name
        self.find_data(leader).skipped = {self.entry}
        follower = min({"server1", "server2"} - {leader})
        self.fails(self.story.deploy(commits.RESTART, limit={follower}), "a snapshot would make that permanent")

    def test_what_most_servers_lack_may_be_a_missed_deletion(self) -> None:
        for name in ("server2", "server3"):
            self.find_data(name).skipped, self.find_data(name).skips = {self.entry}, [{self.entry}] * 9
        self.fails(self.story.deploy(), "has missed its deletion")

    def test_no_server_is_asked_for_a_kind_that_it_would_log_as_an_error(self) -> None:
        with mock.patch.object(StoreCall, "authorize", autospec=True, side_effect=StoreCall.authorize) as authorize:
            self.succeeds(self.story.deploy(command="status"))
        paths = {"/".join(call.args[0].parts) for call in authorize.call_args_list}
        self.assertIn("config/service-defaults", paths)
        self.assertNotIn("config/control-plane-request-limit", paths)

    def test_an_older_version_is_a_gap_and_an_unknown_kind_is_none(self) -> None:
        replicas = {"new": {"mesh": {"mesh": 9}, "later-kind": {"a": 1}}, "old": {"mesh": {"mesh": 4}}}
        self.assertEqual(find_gaps(replicas), {("old", Gap("mesh/mesh", 4, 9))})
