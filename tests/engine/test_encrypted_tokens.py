"""A run decrypts a token only to use or write it. Each token has its own file here, and a header stands for Vault."""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.consul.api import Response
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.secrets import Secrets, derive_accessor, hash_text
from consulgen_deploy.objects.changes import Change, Verb
from consulgen_deploy.objects.services import ExternalServices, create_service_item

from simulator import commits, promises, world
from simulator.world import Outcomes
from test_stories import DIRECTORY, Case

HEADER = "$ANSIBLE_VAULT;test\n"
TOKEN = "dc1.web1.agent"


def encrypt_tokens(directory: Path) -> None:
    """Writes the index as consulgen does. VaultCommandTests checks that the engine can use the real one."""
    index = json.loads((directory / "index.json").read_text())
    state_key = HEADER + (directory / "state.key").read_text()
    (directory / "state.key").write_text(state_key)
    for reference, entry in index["secrets"].items():
        group, _, name = reference.partition("#")
        if group == "tokens.json":
            token = json.loads((directory / entry["file"]).read_text())[name]
            text = HEADER + json.dumps({name: token})
            entry.update(file=f"tokens/{name}.json", accessor=derive_accessor(token), vault=hash_text(state_key)[:16])
            entry["encrypted"] = hash_text(entry["sha256"] + entry["accessor"] + hash_text(text))[:32]
            (directory / entry["file"]).write_text(text)
    (directory / "index.json").write_text(json.dumps(index))


def remove_header(_: Path, content: bytes) -> bytes:
    return content[len(HEADER) :]


class EncryptedTokens(Case):
    def setUp(self) -> None:
        super().setUp()
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.secrets = Path(shutil.copytree(DIRECTORY / "secrets0", Path(scratch.name, "secrets")))
        encrypt_tokens(self.secrets)
        self.decrypt = mock.Mock(side_effect=remove_header)
        self.tokens = self.story.world.datacenters["dc1"].log.store.tokens
        self.token = next(token for token in self.tokens.values() if TOKEN in token["Description"])
        self.accessor = self.token["AccessorID"]

    def deploy(self, **options: Any) -> Outcomes:
        """It skips the unchanged clients, because comparing a host uses its token."""
        with mock.patch.object(world, "decrypt_with_command", self.decrypt):
            with mock.patch.object(promises, "decrypt_with_command", remove_header):
                return self.story.deploy(secrets=str(self.secrets), changed=True, **options)

    def list_decrypted_clients(self) -> list[str]:
        names = (call.args[0].stem for call in self.decrypt.call_args_list)
        return sorted(name for name in names if name.startswith("dc1.web"))

    def test_a_run_without_a_change_decrypts_no_token_of_a_skipped_host(self) -> None:
        self.succeeds(self.deploy(), "nothing to do")
        self.assertEqual(self.list_decrypted_clients(), [])

    def test_a_token_that_was_changed_in_consul_is_found(self) -> None:
        management = [{"Name": "global-management"}]
        self.tokens[self.accessor] = {**self.token, "Policies": management, "ModifyIndex": 10**6}
        self.succeeds(self.deploy(), f"updated token {TOKEN}")
        self.assertEqual(self.tokens[self.accessor].get("Policies"), self.token.get("Policies"))

    def test_a_token_that_was_deleted_in_consul_is_found_and_gets_its_secret_again(self) -> None:
        del self.tokens[self.accessor]
        self.fails(self.deploy(), TOKEN, "Nothing was changed")
        self.assertEqual(self.list_decrypted_clients(), [TOKEN])
        self.succeeds(self.deploy(adopt={f"token:{TOKEN}"}))
        self.assertEqual(self.tokens[self.accessor]["SecretID"], self.token["SecretID"])

    def test_the_token_for_an_external_service_is_decrypted_only_to_register_it(self) -> None:
        bundle = self.story.load(commits.BASE)
        secrets = Secrets("prod", bundle.contract.clusters[0], str(self.secrets), self.decrypt)
        api = mock.Mock(require=lambda _: [{}], send=mock.Mock(return_value=[Response(200, None)]))
        scope = mock.Mock(bundle=bundle, secrets=secrets, connect=lambda _: api)
        item = create_service_item(scope, bundle.contract.hosts["dc1/web1"], "nfs", {"Name": "nfs"}, None)
        self.assertEqual(self.list_decrypted_clients(), [])
        ExternalServices().write(scope, [Change(Verb.UPDATE, item, item.write)])
        self.assertEqual(api.send.call_args.args[0].token, self.token["SecretID"])

    def test_a_damaged_or_missing_file_stops_the_run_before_it_connects(self) -> None:
        table = self.secrets / f"tokens/{TOKEN}.json"
        table.write_text(HEADER + json.dumps({TOKEN: "other"}))
        self.fails(self.deploy(), "doesn't match its checksum")
        self.assertFalse(self.story.world.round_trips)
        table.unlink()
        self.fails(self.deploy(), f"lacks tokens/{TOKEN}.json")
        self.assertFalse(self.story.world.round_trips)

    def test_a_wrong_password_stops_the_run_before_it_connects(self) -> None:
        self.decrypt.side_effect = DeployError("wrong password")
        self.fails(self.deploy(), "wrong password")
        self.assertFalse(self.story.world.round_trips)

    def test_all_files_are_checked_after_a_new_password(self) -> None:
        state_key = self.secrets / "state.key"
        state_key.write_text(state_key.read_text().replace("test", "next"))
        self.succeeds(self.deploy(), "nothing to do")
        self.assertEqual(self.list_decrypted_clients(), [TOKEN, "dc1.web2.agent"])

    def test_an_edited_accessor_in_the_index_does_not_count(self) -> None:
        index = self.secrets / "index.json"
        index.write_text(index.read_text().replace(self.accessor, derive_accessor("other")))
        self.succeeds(self.deploy(), "nothing to do")
        self.assertEqual(self.list_decrypted_clients(), [TOKEN])

    def test_messages_hide_a_token_that_was_not_decrypted(self) -> None:
        cluster = self.story.load(commits.BASE).contract.clusters[0]
        secrets = Secrets("prod", cluster, str(self.secrets), self.decrypt)
        self.assertEqual(secrets.hide(f"{self.accessor}={self.token['SecretID']}."), f"{self.accessor}=***.")
        self.decrypt.assert_not_called()
