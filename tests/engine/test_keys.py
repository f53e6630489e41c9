"""Keys and prepared queries, in the simulator."""

from __future__ import annotations

import base64
import unittest
from typing import Any
from unittest import mock

from consulgen_deploy.consul.api import Api, Login, Request, Response
from consulgen_deploy.objects import keys
from consulgen_deploy.objects.changes import Change, Verb, WriteResult

from simulator import commits
from test_stories import Case


class KeyCase(Case):
    @property
    def kv(self) -> dict[str, dict[str, Any]]:
        log = self.story.world.datacenters["dc1"].log
        assert log
        return log.store.kv

    def put(self, key: str, text: str, session: str = "") -> None:
        value = base64.b64encode(text.encode()).decode()
        created = self.kv.get(key, {}).get("CreateIndex", 1)
        self.kv[key] = {"Key": key, "Value": value, "Flags": 7, "ModifyIndex": 1, "Session": session}
        self.kv[key]["CreateIndex"] = created

    def get(self, key: str) -> str:
        return base64.b64decode(self.kv[key]["Value"]).decode()


class Keys(KeyCase):
    def test_a_changed_key_needs_an_adoption_and_a_snapshot_unless_it_is_only_created(self) -> None:
        self.put("app/rack", "by hand")
        self.put("app/counter", "2", session="held")
        self.fails(self.story.deploy(), "consulgen_adopt=key:app/rack", "`once: true`", "Nothing was changed")
        self.story.break_snapshots()
        self.fails(self.story.deploy(adopt={"key:app/rack"}), "consulgen_accept=no-snapshot")
        self.story.heal()
        self.succeeds(self.story.deploy(adopt={"key:app/rack"}), "-dc1-before-overwrite", "updated key app/rack")
        self.assertEqual((self.get("app/rack"), self.kv["app/rack"]["Flags"], self.get("app/counter")), ("a", 7, "2"))
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_only_our_managed_keys_are_pruned(self) -> None:
        self.put("app/rack2", "foreign")
        self.fails(self.story.deploy(commits.OTHER_KEYS), "consulgen_prune=key:app/rack")
        for _ in range(2):
            self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune={"key:app/rack"}))
        found = sorted(key for key in self.kv if key.startswith("app/"))
        self.assertEqual(found, ["app/counter", "app/database", "app/rack2"])

    def test_a_key_with_the_same_value_is_adopted_without_a_write(self) -> None:
        self.put("app/database", "db")
        self.fails(self.story.deploy(commits.OTHER_KEYS, prune_all=True), "stays as it is", "Nothing was changed")
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True, adopt={"key:app/database"}))
        self.assertEqual(self.kv["app/database"]["ModifyIndex"], 1)
        self.succeeds(self.story.deploy(prune_all=True), "deleted key app/database", "deleted query web")

    def test_a_released_key_stays_and_is_foreign_again(self) -> None:
        for _ in range(2):
            self.succeeds(self.story.deploy(commits.OTHER_KEYS, release={"key:app/rack"}))
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True), "nothing to do")
        self.assertEqual(self.get("app/rack"), "a")
        self.fails(self.story.deploy(prune_all=True), "consulgen_adopt=key:app/rack")

    def test_another_value_must_be_adopted(self) -> None:
        self.put("app/database", "theirs")
        outcomes = self.story.deploy(commits.OTHER_KEYS, prune_all=True)
        self.fails(outcomes, "consulgen_adopt=key:app/database", "Nothing was changed")
        self.assertNotIn("theirs", outcomes.text)
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True, adopt_all=True))

    def test_the_refusal_ends_with_what_an_adoption_overwrites(self) -> None:
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.succeeds(self.story.deploy(release={"query:web", "key:app/database"}, prune_all=True))
        self.put("app/database", "theirs")
        self.assertRegex(
            self.story.deploy(commits.OTHER_KEYS, prune_all=True).text,
            r"(?s)query web exists already. If you adopt it, it stays as it is.*app/database .* is overwritten",
        )

    def test_a_key_that_appears_during_the_run_is_not_overwritten(self) -> None:
        story, bundle = self.story, self.story.load(commits.OTHER_KEYS)
        story.world.before_step = lambda title: self.put("app/database", "theirs")
        outcomes = story.world.run(bundle, story.create_apply_options(commits.OTHER_KEYS, 0, {"prune_all": True}))
        self.fails(outcomes, "consulgen_adopt=key:app/database")
        self.assertEqual(self.get("app/database"), "theirs")

    def test_a_key_that_appears_just_before_its_creation_is_not_overwritten(self) -> None:
        send = keys.send_in_transactions

        def send_late(api: Api, changes: list[Change]) -> WriteResult:
            self.put("app/database", "theirs")
            return send(api, changes)

        with mock.patch.object(keys, "send_in_transactions", send_late):
            self.fails(self.story.deploy(commits.OTHER_KEYS, prune_all=True), "consulgen_adopt=key:app/database")
        self.succeeds(self.story.deploy(prune_all=True))
        self.assertEqual(self.get("app/database"), "theirs")

    def test_a_locked_key_is_neither_written_nor_deleted(self) -> None:
        self.put("app/rack", "a", session="held")
        self.succeeds(self.story.deploy(), "nothing to do")
        self.put("app/rack", "theirs", session="held")
        self.fails(self.story.deploy(), "A session has locked app/rack", "Nothing was changed")
        self.fails(self.story.deploy(commits.OTHER_KEYS, asks=True), "has locked app/rack", "Nothing was changed")


class Transactions(unittest.TestCase):
    name = "server1"

    def send(self, requests: list[Request]) -> list[Response]:
        self.sizes = [len(request.body) for request in requests]
        return [Response(200, {"Results": None})] * len(requests)

    def read_file(self, path: str) -> str:
        return ""

    def test_they_stay_within_the_limits_of_consul(self) -> None:
        api = Api([self], Login(""))
        wanted = {"big1": "x" * 390_000, "big2": "x" * 300_000, **{f"small{number}": "x" for number in range(70)}}
        items = [keys.create_key_item(name, text, None, respects_locks=True) for name, text in wanted.items()]
        keys.send_in_transactions(api, [Change(Verb.CREATE, item, item.write) for item in items])
        self.assertEqual(self.sizes, [1, 64, 7])
