"""The cases that each kind of object must pass. They ask the simulator's model, or the real Consul in CONSUL_BIN."""

from __future__ import annotations

import functools
import itertools
import unittest
from collections.abc import Callable
from typing import Any

from consulgen_deploy.objects.table import OBJECT_KINDS

from objects_suite.clusters import start_clusters
from objects_suite.examples import EXAMPLES, SECRET, BindingRule, Example, Policy, Role, Token
from objects_suite.runs import Files, Runs
from simulator.world import Outcomes


def for_each_kind(case: str) -> Callable[[Callable[..., None]], Callable[..., None]]:
    """Runs the test with each example that doesn't list the case as an exception."""

    def decorate(test: Callable[..., None]) -> Callable[..., None]:
        @functools.wraps(test)
        def run(self: Case) -> None:
            for example in EXAMPLES:
                if case not in example.exceptions and start_clusters().version >= example.since:
                    with self.subTest(example.__name__):
                        test(self, self.start(example))

        return run

    return decorate


class Case(unittest.TestCase):
    def start(self, example: type[Example]) -> Any:
        """With a new object, and an empty deployment state."""
        self.example, self.runs = example(start_clusters()), Runs(start_clusters(), example.datacenters)
        return self.example

    def deploy(self, value: str | Files | None, **options: Any) -> Outcomes:
        """Without a value, the inventory lacks the object."""
        files = self.example.create_files(value) if isinstance(value, str) else value
        return self.runs.run(self.example.create_files_without() if files is None else files, **options)

    def succeeds(self, outcomes: Outcomes, value: str | None, *texts: str) -> None:
        """value: the one that Consul has afterwards."""
        self.assertTrue(outcomes.is_green, outcomes.text)
        self.check(outcomes, value, texts)

    def fails(self, outcomes: Outcomes, value: str | None, *texts: str) -> None:
        self.assertFalse(outcomes.is_green, outcomes.text)
        self.check(outcomes, value, texts)

    def check(self, outcomes: Outcomes, value: str | None, texts: tuple[str, ...]) -> None:
        self.assertEqual(self.example.get(), value, outcomes.text)
        for text in texts:
            self.assertIn(text, outcomes.text)

    def does_nothing(self, value: str | None, **options: Any) -> None:
        state, outcomes = dict(self.runs.parts), self.deploy(value, **options)
        self.assertTrue(outcomes.is_green, outcomes.text)
        self.assertEqual((outcomes.lines, self.runs.parts), ([], state))


class EachKind(Case):
    def test_each_kind_of_the_table_has_an_example(self) -> None:
        names = {name for kind in OBJECT_KINDS for name in kind.names}
        self.assertEqual({example.kind for example in EXAMPLES}, names)

    @for_each_kind("create")
    def test_create(self, example: Example) -> None:
        self.succeeds(self.deploy("a"), "a", f"created {example.kind}")
        self.does_nothing("a")

    @for_each_kind("change")
    def test_change(self, example: Example) -> None:
        self.deploy("a")
        self.succeeds(self.deploy("b"), "b", f"updated {example.kind}")
        self.does_nothing("b")
        self.assertEqual(self.runs.snapshots, 0)

    @for_each_kind("adopt")
    def test_adopt_the_same_value(self, example: Example) -> None:
        example.put("a")
        self.fails(self.deploy("a"), "a", "exists already. If you adopt it, it stays as it is", "consulgen_adopt=")
        self.succeeds(self.deploy("a", adopt=example.prune_names), "a", f"adopted {example.kind}")
        self.does_nothing("a")
        self.assertEqual(self.runs.snapshots, 0)

    @for_each_kind("overwrite")
    def test_adopt_another_value(self, example: Example) -> None:
        example.put("b")
        self.fails(self.deploy("a"), "b", "exists already. If you adopt it, it is overwritten", " -> ")
        self.succeeds(self.deploy("a", adopt=example.prune_names), "a")
        self.does_nothing("a")
        self.assertEqual(self.runs.snapshots, 1)

    @for_each_kind("lost state")
    def test_after_a_lost_state_nothing_is_deleted(self, example: Example) -> None:
        self.deploy("a")
        self.runs.parts.clear()
        self.succeeds(self.deploy(None, prune_all=True), "a")
        self.fails(self.deploy("a"), "a", "consulgen_adopt=")

    @for_each_kind("release")
    def test_release(self, example: Example) -> None:
        self.deploy("a")
        self.succeeds(self.deploy(None, release=example.prune_names), "a", f"released {example.kind}")
        self.succeeds(self.deploy(None, prune_all=True), "a")
        self.fails(self.deploy("a"), "a", "consulgen_adopt=")

    @for_each_kind("prune")
    def test_prune(self, example: Example) -> None:
        self.deploy("a")
        self.fails(self.deploy(None), "a", "is left over", "consulgen_prune=", "consulgen_release=")
        self.succeeds(self.deploy(None, prune_all=True), None, f"deleted {example.kind}")
        self.does_nothing(None, prune=example.prune_names)

    @for_each_kind("twin")
    def test_a_twin_is_never_deleted(self, example: Example) -> None:
        self.deploy("a")
        example.put_twin("a")
        self.succeeds(self.deploy(None, prune_all=True, prune=example.prune_names), "a")

    @for_each_kind("change by hand")
    def test_a_change_by_hand_needs_an_adoption(self, example: Example) -> None:
        self.deploy("a")
        example.put("c")
        self.fails(self.deploy("a", prune_all=True), "c", "was changed outside ConsulGen", " -> ", "consulgen_adopt=")
        self.succeeds(self.deploy("a", adopt=example.prune_names), "a")
        self.assertEqual(self.runs.snapshots, 1)

    @for_each_kind("change")
    def test_a_change_by_hand_that_the_inventory_gets_too(self, example: Example) -> None:
        self.deploy("a")
        example.put("b")
        needs_write = "adopt" in example.exceptions
        self.succeeds(self.deploy("b", adopt_all=needs_write), "b")
        self.succeeds(self.deploy("c"), "c")

    @for_each_kind("changed leftover")
    def test_a_changed_object_is_deleted_only_by_its_name(self, example: Example) -> None:
        self.deploy("a")
        example.put("c")
        self.fails(self.deploy(None, prune_all=True), "c", "changed outside ConsulGen")
        self.succeeds(self.deploy(None, prune=example.prune_names), None)
        self.assertEqual(self.runs.snapshots, 1)

    @for_each_kind("deletion by hand")
    def test_a_deletion_by_hand(self, example: Example) -> None:
        self.deploy("a")
        example.delete()
        grants_access = example.kind in ("token", "role", "policy", "auth-method", "peering")
        if grants_access:
            self.fails(self.deploy("a"), None, "was deleted outside ConsulGen", "consulgen_adopt=")
        self.succeeds(self.deploy("a", adopt_all=grants_access), "a", f"created {example.kind}")
        example.delete()
        self.succeeds(self.deploy(None, prune_all=True), None)

    @for_each_kind("narrow token")
    def test_a_narrow_token(self, example: Example) -> None:
        blind, narrow = self.create_token('key "other" { policy = "read" }'), self.create_token(example.rights)
        self.succeeds(self.deploy("a", token=narrow), "a")
        self.fails(self.deploy("a", token=blind), "a", example.missing_right)
        self.fails(self.deploy(None, token=blind, prune=example.prune_names), "a", example.missing_right)
        self.succeeds(self.deploy(None, token=narrow, prune=example.prune_names), None)

    def create_token(self, rules: str) -> str:
        name, send = Example(start_clusters()).name, start_clusters().send
        send("PUT", "acl/policy", {"Name": name, "Description": "", "Rules": rules})
        return str(send("PUT", "acl/token", {"Description": "", "Policies": [{"Name": name}]})["SecretID"])

    @for_each_kind("rejected")
    def test_a_rejected_write_owns_nothing(self, example: Example) -> None:
        self.fails(self.deploy("invalid", timeout=1), None, "Can't ")
        self.succeeds(self.deploy(None, prune_all=True), None)
        example.put("a")
        self.succeeds(self.deploy(None, prune_all=True), "a")

    @for_each_kind("secret")
    def test_a_secret_in_a_live_value_is_hidden(self, example: Example) -> None:
        self.deploy("a")
        example.put(SECRET)
        outcomes = self.deploy("a")
        self.assertIn("(hidden) -> ", outcomes.text)
        self.assertNotIn(SECRET, outcomes.text + self.deploy("a", adopt_all=True).text)

    @for_each_kind("empty block")
    def test_an_empty_block_differs_from_none(self, example: Example) -> None:
        self.deploy("a")
        example.put("empty")
        self.fails(self.deploy("a"), "empty", "{} -> not set")
        self.succeeds(self.deploy("empty"), "empty")
        self.succeeds(self.deploy("a"), "a")

    @for_each_kind("killed")
    def test_a_killed_run_can_be_finished_or_reverted(self, example: Example) -> None:
        """Each run is killed after each of its writes."""
        other = "a" if "change" in example.exceptions else "b"
        for before, wanted, then in ((None, "a", "a"), (None, "a", None), ("a", other, other), ("a", None, None)):
            for writes in itertools.count(1):
                self.start(type(example))
                self.deploy(before)
                is_killed = self.deploy(wanted, prune_all=True, killed_after=writes).result is None
                self.succeeds(self.deploy(then, prune_all=True), then)
                self.assertEqual(self.runs.snapshots, 0)
                if not is_killed:
                    break


class Rights(Case):
    def test_the_rights_that_a_policy_gets_back_are_named(self) -> None:
        policy = self.start(Policy)
        files = {
            **policy.create_files("a"),
            f"cluster/dc1/policies/{policy.name}.hcl": 'key_prefix "" { policy = "read" }',
        }
        self.deploy(files)
        rules = 'key_prefix "" { policy = "read" } key_prefix "pay/" { policy = "deny" } operator = "write"'
        policy.send("PUT", f"acl/policy/{policy.find()['ID']}", {**policy.create_body("a"), "Rules": rules})
        self.fails(self.deploy(files), "a", 'It gains rights through Rules[key_prefix "pay/"]\n', "Rules[operator]")

    def test_the_rights_that_a_token_gets_back_are_named(self) -> None:
        token = self.start(Token)
        self.deploy("a")
        token.put("b")
        self.fails(self.deploy("a"), "b", "It gains rights through Policies[grants-a]\n")

    def test_what_is_derived_for_agents_is_repaired_without_a_question(self) -> None:
        for example, part in ((Policy, "policies"), (Token, "tokens")):
            files = self.start(example).create_files("a")
            del files["cluster/dc1/acl.json"][part][self.example.name]["declared"]
            self.deploy(files)
            self.example.put("b")
            self.succeeds(self.deploy(files), "a")

    def test_a_link_that_consul_drops_is_nobodys_change(self) -> None:
        policy, role = Policy(start_clusters()), self.start(Role)
        files = policy.create_files("a")
        files["cluster/dc1/acl.json"]["roles"] = {role.name: {"description": "a", "policies": [policy.name]}}
        self.deploy(files)
        policy.delete()
        self.succeeds(self.deploy(files, adopt=policy.prune_names), "a", "created policy", "updated role")
        self.assertEqual([link["Name"] for link in role.find()["Policies"]], [policy.name])

    def test_the_binding_rules_of_others_stay(self) -> None:
        if start_clusters().version < BindingRule.since:
            return
        rule = self.start(BindingRule)
        self.deploy("a")
        ours = rule.find()["ID"]
        twin = rule.send("PUT", "acl/binding-rule", {key: one for key, one in rule.find().items() if key != "ID"})
        self.succeeds(self.deploy(rule.method.create_files("a")), "a")
        self.assertEqual([rule.find()["ID"], ours == twin["ID"]], [twin["ID"], False])
        self.fails(self.deploy(None, prune_all=True), "a", "was changed outside ConsulGen")
