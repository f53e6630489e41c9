"""Objects and tokens that others have made or still use, in the simulator."""

from __future__ import annotations

import json
import unittest
from dataclasses import replace
from unittest import mock

from consulgen_deploy.consul.api import Request, Response, call
from consulgen_deploy.hosts.client_tokens import ClientTokens
from consulgen_deploy.model.secrets import derive_accessor
from consulgen_deploy.objects.acl_rules import flatten_rules
from consulgen_deploy.objects.fields import describe_differences, flatten

from simulator import commits
from simulator.model import Store
from simulator.store_api import ALWAYS_PRESENT
from simulator.world import Outcomes
from test_stories import Case


class Objects(Case):
    @property
    def store(self) -> Store:
        log = self.story.world.datacenters["dc1"].log
        assert log
        return log.store

    def test_a_field_that_somebody_has_added_is_not_lost_in_silence(self) -> None:
        name = next(iter(self.store.entries))
        self.store.entries[name] = {**self.store.entries[name], "ExternalSNI": "by hand"}
        self.store.entry_indexes[name]["ModifyIndex"] += 1
        self.fails(self.story.deploy(), "ExternalSNI: (hidden) -> not set", "consulgen_adopt=", "Nothing was changed")
        self.succeeds(self.story.deploy(adopt={f"entry:{name}"}))
        self.assertNotIn("ExternalSNI", self.store.entries[name])

    def test_a_default_that_an_upgrade_adds_is_nobodys_change(self) -> None:
        with mock.patch.dict(ALWAYS_PRESENT["service-defaults"], NewSetting="default"):
            self.succeeds(self.story.deploy(), "nothing to do")

    def test_what_a_restore_by_hand_brings_back_is_left_over_again(self) -> None:
        self.story.save_backup()
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.story.restore_backup()
        # A policy that the snapshot lacks looks like one that somebody has revoked.
        self.fails(self.story.deploy(commits.OTHER_KEYS, prune_all=True), "consulgen_adopt=policy:billing")
        outcomes = self.story.deploy(commits.OTHER_KEYS, prune_all=True, adopt={"policy:billing"})
        self.succeeds(outcomes, "deleted key app/rack")

    def test_a_restore_without_a_state_knows_the_managed_objects_of_its_snapshot(self) -> None:
        backup = self.story.run_backup()
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        for machine in self.story.world.machines.values():
            machine.state = {}
        accept = {"data-lost", "state-lost", "unknown-inventory"}
        self.succeeds(self.story.restore(commits.OTHER_KEYS, snapshot=backup, accept=accept), "deleted key app/rack")

    def test_a_restore_does_not_take_a_released_object_back(self) -> None:
        backup = self.story.run_backup()
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, release={"key:app/rack"}))
        self.succeeds(self.story.restore(commits.OTHER_KEYS, snapshot=backup))
        self.assertIn("app/rack", self.store.kv)

    def test_a_state_belongs_to_one_inventory(self) -> None:
        def deploy(variant: commits.Variant, inventory_id: str) -> Outcomes:
            with mock.patch.object(self.story.load(variant).contract, "id", inventory_id):
                return self.story.deploy(variant, prune_all=True)

        self.fails(deploy(commits.OTHER_KEYS, "a"), "without an `id`, manages key:app/rack", "Nothing was changed")
        self.succeeds(deploy(commits.BASE, "a"))
        for other in ("b", ""):
            self.fails(deploy(commits.OTHER_KEYS, other), "Another inventory", "`id: a`", "Nothing was changed")

    def test_a_policy_that_a_foreign_token_links_to_is_not_deleted(self) -> None:
        self.succeeds(self.story.deploy(commits.OTHER_KEYS, prune_all=True))
        self.store.tokens["theirs"] = {
            "AccessorID": "theirs",
            "SecretID": "x",
            "Description": "",
            "Policies": [{"Name": "billing"}],
        }
        for options in ({"prune_all": True}, {"asks": True}):
            self.fails(self.story.deploy(**options), "is still used by the token theirs", "Nothing was changed")
        del self.store.tokens["theirs"]
        self.succeeds(self.story.deploy(prune_all=True), "deleted policy billing")

    def test_a_token_stays_while_a_service_is_registered_with_it(self) -> None:
        old = next(token for token in self.store.tokens.values() if "web1.agent" in token["Description"])
        self.succeeds(self.story.deploy(generation=2))
        job = {"service_id": "job-1", "service": "job", "token": derive_accessor(old["SecretID"])[:13]}
        with self.reporting("check", f"registration {json.dumps(job)}"):
            self.fails(self.story.deploy(generation=3, changed=True), "job-1 on web1", "Nothing was changed")
        self.succeeds(self.story.deploy(generation=3), "deleted token")


class Fields(unittest.TestCase):
    def test_rules_are_the_same_in_hcl_and_json(self) -> None:
        hcl = 'service "a#" { policy = "read" intentions = "write" } # acl = "write"\n/* x */ operator = "read"'
        rules = {"service": [{"a#": [{"policy": "read", "intentions": "write"}]}], "operator": "read"}
        expected = {'Rules[service "a#"]': "read", 'Rules[service "a#" intentions]': "write", "Rules[operator]": "read"}
        self.assertEqual(flatten_rules(hcl), expected)
        self.assertEqual(flatten_rules(json.dumps(rules)), expected)

    def test_no_word_of_a_policy_is_skipped(self) -> None:
        rule = 'key "a" { policy = "read" }'
        for other in (
            f'{rule} key "a" {{ policy = "deny" }}',
            f'{rule} new = "x"',
            rule.replace("}", 'sentinel = "x" }'),
        ):
            self.assertNotEqual(flatten_rules(other), flatten_rules(rule))

    def test_only_the_keys_that_users_choose_have_one_spelling(self) -> None:
        live = {"ConnectTimeout": "1s", "Meta": {"a_b": ""}, "ModifyIndex": 1, "Expose": {}, "Sources": [{"Name": "x"}]}
        wanted = {"connect_timeout": "1s", "meta": {"ab": ""}, "sources": [{"name": "x"}]}
        differences = describe_differences(flatten(live), flatten(wanted))
        self.assertEqual(differences, ['Meta[a_b]: "" -> not set', 'meta[ab]: not set -> ""'])

    def test_a_live_text_is_hidden_unless_the_table_allows_it(self) -> None:
        headers = {"Add": {"Authorization": "x", "Name": "x"}}
        config = {"protocol": "http", "name": "x", "inner": {"protocol": "x"}}
        live = {"Protocol": "tcp", "Config": config, "Routes": [{"Headers": headers, "Retries": 3, "New": ["x"]}]}
        lines = describe_differences(flatten(live), {})
        shown = ['Config[protocol]: "http" -> not set', 'Protocol: "tcp" -> not set', "Routes[0].Retries: 3 -> not set"]
        self.assertEqual([line for line in lines if "(hidden)" not in line], shown)
        self.assertEqual(len(lines), 8)


class TokensOfClients(unittest.TestCase):
    def test_each_node_is_read_with_its_own_token(self) -> None:
        def send(requests: list[Request]) -> list[Response]:
            return [Response(200, [{"Name": request.token}]) for request in requests]

        transport = ClientTokens(mock.Mock(send=send), {"a": "a", "b": "b"})
        paths = ("agent/members", "health/service/web", "health/node/b", "kv/x")
        requests = [replace(call("GET", path), token="a") for path in paths]
        names = [[item["Name"] for item in response.body] for response in transport.send(requests)]
        self.assertEqual(names, [["a", "b"], ["a", "b"], ["b"], ["a"]])
