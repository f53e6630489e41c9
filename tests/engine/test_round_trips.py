"""A run costs its round trips if the cluster is far away. These tests keep their number from growing unnoticed."""

from __future__ import annotations

import base64
from dataclasses import replace
from unittest import mock

from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.objects import keys

from simulator.store_api import StoreCall
from test_stories import Case


class RoundTrips(Case):
    def assert_at_most(self, commands: int, requests: int) -> None:
        """commands: of SSH. requests: to relays that keep running."""
        found = self.story.world.round_trips
        self.assertLessEqual(found["command"], commands, found)
        self.assertLessEqual(found["request"], requests, found)

    def test_status(self) -> None:
        self.succeeds(self.story.deploy(command="status"), "healthy")
        self.assert_at_most(commands=3, requests=40)

    def test_a_deployment_without_a_change(self) -> None:
        self.succeeds(self.story.deploy(), "nothing to do")
        self.assert_at_most(commands=8, requests=36)

    def test_a_reload_of_one_client(self) -> None:
        for unit in self.story.find_machine("web1").units.values():
            path = next(path for path, effect in unit.installed.effects.items() if effect == "reload")
            unit.installed = replace(unit.installed, files={**unit.installed.files, path: b""})
        self.succeeds(self.story.deploy(), "Reload web1")
        self.assert_at_most(commands=10, requests=72)


class ManyObjects(Case):
    """The bundle has 2,000 keys and 500 entries."""

    def setUp(self) -> None:
        self.keys = {f"app/service{number}/color": "red" for number in range(2000)}
        many = {f"service-defaults/s{n}": {"Kind": "service-defaults", "Name": f"s{n}"} for n in range(500)}
        read_json, read_directory = Bundle.read_json, Bundle.read_directory

        def read_keys(bundle: Bundle, path: str) -> object:
            return {"managed": self.keys} if path.endswith("/kv.json") else read_json(bundle, path)

        def read_entries(bundle: Bundle, path: str) -> object:
            return many if path.endswith("/config/") else read_directory(bundle, path)

        patch = mock.patch.multiple(Bundle, read_json=read_keys, read_directory=read_entries)
        patch.start()
        self.addCleanup(patch.stop)
        super().setUp()
        log = self.story.world.datacenters["dc1"].log
        assert log
        self.store = log.store

    def count_requests(self) -> int:
        """To Consul, in a deployment."""
        self.succeeds(self.story.deploy())
        return self.story.world.round_trips["HTTP"]

    def test_they_are_listed_by_kind(self) -> None:
        self.assertLessEqual(self.count_requests(), 100)  # To compare the servers, each lists each kind.
        self.keys["app/service7/color"] = "blue"
        self.assertLessEqual(self.count_requests(), 140)
        self.assertEqual(base64.b64decode(self.store.kv["app/service7/color"]["Value"]), b"blue")

    def test_a_list_shows_each_difference_and_the_keys_of_others_stay(self) -> None:
        theirs = {"Key": "app/service70/size", "Value": "", "Flags": 0, "CreateIndex": 1, "ModifyIndex": 1}
        self.store.kv[theirs["Key"]] = dict(theirs)
        del self.store.kv["app/service71/color"], self.store.entries["service-defaults/s8"]
        self.store.entries["service-defaults/s9"] = {**self.store.entries["service-defaults/s9"], "Protocol": "tcp"}
        self.store.entry_indexes["service-defaults/s9"]["ModifyIndex"] += 1
        outcomes = self.story.deploy(prune_all=True, adopt={"entry:service-defaults/s9"})
        self.succeeds(outcomes, "created key app/service71/color", "created entry service-defaults/s8\n")
        self.succeeds(outcomes, "updated entry service-defaults/s9\n")
        self.assertEqual(self.store.kv[theirs["Key"]], theirs)

    def test_no_read_covers_another_top_level_directory(self) -> None:
        names = [f"v{number}" for number in range(1000)] + [f"va{number}/key" for number in range(1000)]
        self.assertEqual([prefix for prefix in keys.group_by_prefix(names) if "vault/".startswith(prefix)], [])

    def test_a_directory_with_few_managed_keys_is_never_read_whole(self) -> None:
        prefixes = keys.group_by_prefix([*self.keys, "data/app/a", "data/web/b"])
        self.assertEqual([prefix for prefix in prefixes if prefix.startswith("data")], ["data/app/a", "data/web/b"])

    def test_an_entry_that_cannot_be_read_does_not_count_as_missing(self) -> None:
        answer_config = StoreCall.answer_config

        def reject_reads(call: StoreCall, *parts: str) -> object:
            return (400, "Bad Request") if call.method == "GET" else answer_config(call, *parts)

        with mock.patch.object(StoreCall, "answer_config", reject_reads):
            outcomes = self.story.deploy()
        self.fails(outcomes)
        self.assertNotIn("created entry", outcomes.text)
