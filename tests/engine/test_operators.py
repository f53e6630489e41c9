"""Several operators, each with an own copy of the secrets. commits.py describes the generations and the forks."""

from __future__ import annotations

import json
import shutil
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from consulgen_deploy.commands import session
from consulgen_deploy.consul.api import Login, Response
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.state import FORMAT, DatacenterState, SecretHistory
from consulgen_deploy.policy import refusals, trust
from consulgen_deploy.policy.observations import Observations

from simulator import commits
from simulator.history import Story
from simulator.model import BrokenPromise
from simulator.world import Outcomes
from test_stories import DIRECTORY, Case


class Copies(Case):
    def copy_secrets(self, generation: int, cluster_id: str = "", without: tuple[str, ...] = ()) -> str:
        """without: parts of the references that its index lacks."""
        directory = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, directory)
        shutil.copytree(DIRECTORY / f"secrets{generation}", directory, dirs_exist_ok=True)
        index = json.loads(Path(directory, "index.json").read_text())
        kept = {name: entry for name, entry in index["secrets"].items() if not any(part in name for part in without)}
        Path(directory, "index.json").write_text(
            json.dumps({**index, "id": cluster_id or index["id"], "secrets": kept})
        )
        return directory

    def test_a_copy_that_has_invented_a_token_is_refused(self) -> None:
        self.fails(self.story.deploy(generation=5), "dc1.web1.agent", "git pull", "Nothing was changed")
        self.fails(self.story.deploy(generation=5, accept={"older-secrets"}), "unknown-secrets")
        self.fails(self.story.deploy(generation=5, command="status", is_check=True), "git pull")

    def test_the_simulator_notices_a_run_that_ignores_the_age(self) -> None:
        with mock.patch.object(refusals, "find_outdated_secrets", return_value=[]):
            self.assertRaisesRegex(BrokenPromise, "never had that value", self.story.deploy, generation=5)

    def test_a_rotation_that_has_reached_one_host_counts(self) -> None:
        self.succeeds(self.story.deploy(generation=2, limit={"web1"}))
        self.fails(self.story.deploy(generation=1), "has newer secrets", "git revert", "Nothing was changed")

    def test_a_rotation_in_a_secondary_datacenter_counts(self) -> None:
        story = Story(DIRECTORY)
        self.succeeds(story.deploy(commits.TWO_DATACENTERS, new_cluster=True))
        self.succeeds(story.deploy(commits.TWO_DATACENTERS, generation=1, datacenter={"dc2"}))
        self.fails(story.deploy(commits.TWO_DATACENTERS), "has newer secrets")

    def test_a_copy_that_still_has_the_previous_values_locks_nobody_out(self) -> None:
        for generation in (3, 2, 3):
            self.succeeds(self.story.deploy(generation=generation))

    def test_a_new_host_is_reverted_and_its_secrets_do_not_come_back(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        reverted = self.copy_secrets(0, without=("web3",))
        self.fails(self.story.deploy(secrets=reverted), "consulgen_prune=web3")
        self.succeeds(self.story.deploy(secrets=reverted, prune={"web3"}))
        self.fails(self.story.deploy(commits.ONE_MORE_CLIENT), "An earlier run has removed", "--rotate 'hosts/dc1/web3")

    def test_a_lost_directory_is_replaced_and_old_backups_still_fit(self) -> None:
        backup = self.story.run_backup()
        rescued = {"generation": 5, "secrets": self.copy_secrets(5, cluster_id="rescued")}
        self.fails(self.story.deploy(**rescued), "consulgen_accept=unknown-secrets")
        self.succeeds(self.story.deploy(**rescued, accept={"unknown-secrets"}))
        self.succeeds(self.story.restore(**rescued, snapshot=backup))

    def test_a_deleted_token_comes_back_only_with_a_new_secret(self) -> None:
        tokens = self.story.world.datacenters["dc1"].log.store.tokens
        del tokens[next(key for key, token in tokens.items() if token["Description"].startswith("dc1.web2.agent"))]
        self.fails(self.story.deploy(), "--rotate dc1.web2.agent", "adopt=token:dc1.web2.agent", "Nothing was changed")
        self.fails(self.story.deploy(command="status", is_check=True), "--rotate dc1.web2.agent")
        self.succeeds(self.story.deploy(generation=6))

    def test_a_token_with_the_same_accessor_but_another_secret_is_named(self) -> None:
        tokens = self.story.world.datacenters["dc1"].log.store.tokens
        accessor = next(key for key, token in tokens.items() if token["Description"].startswith("dc1.web2.agent"))
        tokens[accessor] = {**tokens[accessor], "SecretID": "another", "ModifyIndex": 10**6}
        for _ in range(2):
            self.fails(self.story.deploy(), "dc1.web2.agent was replaced", accessor, "Nothing was changed")
        self.fails(self.story.deploy(command="status", is_check=True), accessor)
        del tokens[accessor]
        self.succeeds(self.story.deploy(adopt={"token:dc1.web2.agent"}))

    def test_a_restore_repairs_a_token_with_another_secret_even_if_the_snapshot_has_that(self) -> None:
        datacenter = self.story.world.datacenters["dc1"]
        [token] = [one for one in datacenter.log.store.tokens.values() if "dc1.web2.agent" in one["Description"]]
        for is_in_snapshot in (False, True):
            backup = self.story.run_backup()
            datacenter.log.store.tokens[token["AccessorID"]] = {**token, "SecretID": "another", "ModifyIndex": 10**6}
            self.story.wait(5)
            self.succeeds(self.story.restore(snapshot=self.story.run_backup() if is_in_snapshot else backup))
            self.assertEqual(datacenter.log.store.tokens[token["AccessorID"]]["SecretID"], token["SecretID"])

    def test_an_active_ca_is_not_cancelled(self) -> None:
        self.succeeds(self.story.deploy(generation=commits.CA_ADDED))
        self.succeeds(self.story.deploy(generation=commits.CA_ACTIVATED))
        outcomes = self.story.deploy(generation=commits.CA_CANCELLED, accept={"older-secrets", "unknown-secrets"})
        self.fails(outcomes, "already uses the new CA", "Nothing was changed")

    def test_a_cancelled_ca_is_not_activated(self) -> None:
        self.succeeds(self.story.deploy(generation=commits.CA_ADDED))
        self.succeeds(self.story.deploy(generation=commits.CA_CANCELLED))
        self.fails(self.story.deploy(generation=commits.CA_ACTIVATED), "git pull", "Nothing was changed")


class UnmanagedHosts(Case):
    def deploy(self, generation: int, *accepted: str) -> Outcomes:
        """The story's own checks would take the pending work for a broken promise."""
        options = self.story.create_apply_options(commits.UNMANAGED_CLIENT, generation, {"accept": set(accepted)})
        options = replace(options, release={"token:dc1.web2.agent"})
        return self.story.world.run(self.story.load(commits.UNMANAGED_CLIENT), options)

    def test_a_new_ca_waits_for_them(self) -> None:
        self.succeeds(self.deploy(commits.CA_ADDED), "doesn't manage web2", "hosts-have-new-secrets")
        self.fails(self.deploy(commits.CA_ACTIVATED), "web2 may have missed a step", "Nothing was changed")
        self.succeeds(self.deploy(commits.CA_ADDED, "hosts-have-new-secrets"))
        self.succeeds(self.deploy(commits.CA_ACTIVATED), "doesn't manage web2")

    def test_the_old_gossip_key_stays_for_them(self) -> None:
        outcomes = self.deploy(1)
        self.succeeds(outcomes, "doesn't manage web2, which may have an old value of gossip.key")
        self.assertNotIn("removed an old gossip key", outcomes.text)
        self.succeeds(self.deploy(1, "hosts-have-new-secrets"), "removed an old gossip key")


class Decisions(unittest.TestCase):
    def test_a_rotation_back_to_an_earlier_value_is_newer(self) -> None:
        self.assertTrue(SecretHistory(["a", "b"], "b").is_known_to(["a", "b", "a"]))
        self.assertFalse(SecretHistory(["a", "b", "a"], "a").is_known_to(["a", "b"]))

    def test_a_state_with_another_format_names_its_version(self) -> None:
        part = DatacenterState(format=FORMAT + 1, written_by="7.1.0").encode()
        self.assertRaisesRegex(DeployError, "ConsulGen 7.1.0 has deployed", DatacenterState.decode, part)

    def test_the_ca_of_external_hosts_takes_one_step_at_a_time(self) -> None:
        host = mock.Mock(datacenter="dc1")
        host.name = "web1"
        for settled, refusal_count in (("old", 1), ("both", 0)):
            state = DatacenterState(secrets={"ca.pem": SecretHistory(["old", "both"], settled)})
            facts = mock.MagicMock(
                state={"dc1": state}, observed=Observations(awaited_secrets={"ca.pem": [host]}), options=Options()
            )
            facts.contract.cluster_of.return_value.datacenters = ["dc1"]
            facts.secrets["dc1"].find_lineage.return_value = ["old", "both", "switched"]
            found = list(trust.find_skipped_ca_step(facts, mock.Mock(primary_datacenter="dc1")))
            self.assertEqual(len(found), refusal_count)

    def test_a_cancel_is_no_step_that_hosts_need(self) -> None:
        for settled in ("old", "cancelled"):
            self.assertEqual(trust.list_steps_since(settled, ["old", "cancelled", "old", "both"]), ["both"])
        same_ca_again = ["old", "both", "old", "both", "active"]
        self.assertEqual(trust.list_steps_since("old", same_ca_again), ["both", "active"])

    def test_a_session_uses_the_proxy_for_everything_but_the_cluster(self) -> None:
        variables = session.bypass_proxy("https://consul.example.org:8501", {"no_proxy": "localhost"})
        self.assertEqual(variables["NO_PROXY"], "localhost,consul.example.org")

    def test_a_session_without_a_token_asks_whether_acls_are_off(self) -> None:
        connections = mock.Mock(apis={"dc1": mock.Mock()}, facts=mock.Mock(logins={"dc1": Login("")}))
        for status, expected in ((401, True), (403, False)):
            connections.apis["dc1"].send.return_value = [Response(status, "")]
            self.assertIs(session.read_acls_are_off(connections, "dc1"), expected)
