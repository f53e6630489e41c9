"""Objects and tokens that others have made or still use, in the simulator."""

from __future__ import annotations

import json
import unittest
from dataclasses import replace
from unittest import mock

from simulator.model import Store
from test_stories import Case

from consulgen_deploy.consul.api import Request, Response, call
from consulgen_deploy.hosts.client_tokens import ClientTokens
from consulgen_deploy.objects.acl import derive_accessor
from consulgen_deploy.objects.fields import describe_differences, flatten, flatten_rules


class Objects(Case):
    @property
    def store(self) -> Store:
        log = self.story.world.datacenters["dc1"].log
        assert log
        return log.store

    def test_a_field_that_somebody_has_added_is_not_lost_in_silence(self) -> None:
        name = next(iter(self.store.entries))
        self.store.entries[name] = {**self.store.entries[name], "ExternalSNI": "by hand"}
        self.fails(self.story.deploy(), "ExternalSNI", "consulgen_accept=lost-fields", "Nothing was changed")
        self.succeeds(self.story.deploy(accept={"lost-fields"}))
        self.assertNotIn("ExternalSNI", self.store.entries[name])

    def test_a_policy_that_a_foreign_token_links_to_is_not_deleted(self) -> None:
        description = " (consulgen prod)"
        self.store.objects["policy/old"] = {"ID": "old", "Name": "old", "Description": description, "Hash": ""}
        self.store.tokens["theirs"] = {
            "AccessorID": "theirs",
            "SecretID": "x",
            "Description": "",
            "Policies": [{"Name": "old"}],
        }
        for options in ({"prune_all": True}, {"asks": True}):
            self.fails(self.story.deploy(**options), "is still used by the token theirs", "Nothing was changed")
        del self.store.tokens["theirs"]
        self.succeeds(self.story.deploy(prune_all=True), "deleted policy old")

    def test_a_token_stays_while_a_service_is_registered_with_it(self) -> None:
        old = next(token for token in self.store.tokens.values() if "web1.agent" in token["Description"])
        self.succeeds(self.story.deploy(generation=2))
        with self.reporting("check", f"registered {derive_accessor(old['SecretID'])[:13]} job-1"):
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


class TokensOfClients(unittest.TestCase):
    def test_each_node_is_read_with_its_own_token(self) -> None:
        def send(requests: list[Request]) -> list[Response]:
            return [Response(200, [{"Name": request.token}]) for request in requests]

        transport = ClientTokens(mock.Mock(send=send), {"a": "a", "b": "b"})
        requests = [replace(call("GET", path), token="a") for path in ("agent/members", "health/node/b", "kv/x")]
        names = [[item["Name"] for item in response.body] for response in transport.send(requests)]
        self.assertEqual(names, [["a", "b"], ["b"], ["a"]])
