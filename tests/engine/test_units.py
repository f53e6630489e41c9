"""Parts of the engine that need no cluster. run.py builds the bundles into $ENGINE_FIXTURES."""

import gzip
import hashlib
import itertools
import os
import shutil
import tempfile
import unittest
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from unittest import mock

from consulgen_deploy.commands import backups, pool_restore
from consulgen_deploy.commands.history import merge_histories
from consulgen_deploy.consul import members, settings
from consulgen_deploy.consul.api import Api, Login, Response, call
from consulgen_deploy.consul.origin import Origin, call_origin
from consulgen_deploy.hosts import machines, relay_data
from consulgen_deploy.model import errors, secrets
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import fingerprint
from consulgen_deploy.model.options import Options, parse_options
from consulgen_deploy.model.secrets import derive_accessor
from consulgen_deploy.model.state import DatacenterState, DeploymentState, HostRecord, RunRecord, SecretHistory
from consulgen_deploy.objects import peerings
from consulgen_deploy.objects.acl import report_foreign_tokens
from consulgen_deploy.objects.acl_items import create_links
from consulgen_deploy.objects.tokens import leave_out_imported_tokens, read_foreign_tokens, read_lost_rights
from consulgen_deploy.policy.observations import Snapshot
from consulgen_deploy.policy.reachability import is_other_address
from consulgen_deploy.run.run import Run, open_secrets
from consulgen_deploy.run.stores import CHUNK_LENGTH, KvStore

from simulator import commits
from simulator.history import Story
from simulator.world import World

FIXTURES = Path(os.environ["ENGINE_FIXTURES"], "simulator")
NAMES = ["server1", "server2", "server3", "web1", "web2"]


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.directory)
        self.bundle = Bundle(FIXTURES / "0/prod")
        self.contract = self.bundle.contract

    def refuses(self, text):
        return self.assertRaisesRegex(errors.DeployError, text)


class Manifest(Case):
    def test_the_files_of_desktops_are_neither_refused_nor_deployed(self):
        root = Path(shutil.copytree(self.bundle.root, self.directory / "prod"))
        for name in (".DS_Store", "._consul.hcl", "Thumbs.db"):
            (root / "hosts/dc1/web1/rootfs/etc/consul.d" / name).write_text("icons")
        host = self.contract.hosts["dc1/web1"]
        Bundle(root).verify([host])
        self.assertEqual(Bundle(root).read_host_files(host), self.bundle.read_host_files(host))

    def test_edited_and_added_files_are_refused(self):
        root = Path(shutil.copytree(self.bundle.root, self.directory / "prod"))
        Bundle(root).verify(self.contract.hosts.values())
        (root / "hosts/dc1/web1/rootfs/etc/consul.d/consul.hcl").write_text("edited")
        (root / "hosts/dc1/web2/rootfs/etc/consul.d/extra.hcl").write_text("added")
        with self.refuses("web1/.*consul.hcl, .*web2/.*extra.hcl.*build --force.*`files` or `templates`"):
            Bundle(root).verify(self.contract.hosts.values())


class Reading(Case):
    def open_secrets(self, change=lambda directory: None):
        directory = shutil.copytree(FIXTURES / "secrets0", self.directory / "secrets")
        change(Path(directory))
        return secrets.Secrets("prod", self.contract.clusters[0], directory, secrets.decrypt_with_command)

    def test_the_secrets_of_another_id_are_refused(self):
        directory = shutil.copytree(FIXTURES / "secrets0", self.directory / "secrets")
        index = directory / "index.json"
        index.write_text(index.read_text().replace("{", '{"inventory_id": "a1",', 1))
        options = Options(secrets=str(directory))
        environment = mock.Mock(decrypt=secrets.decrypt_with_command, unsaved_secrets={})
        for own_id in ("", "a1"):
            with mock.patch.object(self.contract, "id", own_id):
                self.assertIn("dc1", open_secrets(self.contract, options, environment))
        with mock.patch.object(self.contract, "id", "b2"), self.refuses("belongs to another inventory"):
            open_secrets(self.contract, options, environment)

    def test_a_value_must_match_the_index(self):
        found = self.open_secrets(lambda directory: (directory / "gossip.key").write_text("<<<<<<< HEAD\n"))
        with self.refuses("gossip.key doesn't match its checksum"):
            found.get("gossip.key")

    def test_a_damaged_file_is_not_quoted(self):
        found = self.open_secrets(lambda directory: next(directory.glob("tokens/*")).write_text('{"a": "secret'))
        with self.refuses(r"tokens/\w+.json is damaged. Restore it.$"):
            found.get("tokens.json#snapshots")

    def test_git_may_convert_line_ends(self):
        text = (FIXTURES / "secrets0/ca.pem").read_bytes()
        found = self.open_secrets(lambda directory: (directory / "ca.pem").write_bytes(text.replace(b"\n", b"\r\n")))
        self.assertEqual(found.get("ca.pem"), text.decode().rstrip())

    def test_an_index_with_a_conflict_names_the_repair(self):
        with self.refuses("index.json has a merge conflict. Run `consulgen prepare`"):
            self.open_secrets(lambda directory: (directory / "index.json").write_text("<<<<<<< a\n=======\n>>>>>>> b"))

    def test_each_certificate_has_its_own_public_key(self):
        found = self.open_secrets()
        self.assertEqual(len(secrets.list_public_keys(found.get("ca.pem") * 2 + found.get("hosts/dc1/web1.pem"))), 2)


class Tokens(Case):
    def test_a_token_that_the_cluster_already_has_stays(self):
        def answer(request):
            return Response(200 if request.token == "theirs" else 403, {"AccessorID": "random"})

        api = Api([mock.Mock(send=lambda calls: list(map(answer, calls)))], Login(""))
        found = mock.Mock(resolve=lambda token: token["value"])
        found.resolve_accessor = lambda token: derive_accessor(token["value"])
        tokens = {"a": {"value": "theirs", "policies": ["dns", "web"]}, "b": {"value": "new", "policies": ["web"]}}
        wanted = {"tokens": tokens, "policies": {"dns": {}, "web": {}, "billing": {}}}
        scope = mock.Mock(api=api, secrets=found, state=DatacenterState())
        foreign = read_foreign_tokens(scope, tokens, {"random", "login"}, "login")
        self.assertEqual(foreign, {"a": "random"})
        left = leave_out_imported_tokens(wanted, foreign)
        self.assertEqual((list(left["tokens"]), list(left["policies"])), (["b"], ["web", "billing"]))

    def test_a_policy_of_the_inventory_is_written_also_for_an_imported_token(self):
        wanted = {"tokens": {"a": {"policies": ["billing"]}}, "policies": {"billing": {"declared": True}}}
        self.assertEqual(list(leave_out_imported_tokens(wanted, ["a"])["policies"]), ["billing"])

    def test_a_token_of_others_stops_the_run_unless_the_cluster_is_imported(self):
        scope = mock.Mock(notes=[], is_restoring=lambda _: False)
        scope.bundle.contract.is_imported = False
        with self.assertRaisesRegex(errors.DeployError, "web was created outside ConsulGen.*accessor ID is 1234"):
            report_foreign_tokens(scope, {"web": "1234"})
        scope.bundle.contract.is_imported = True
        report_foreign_tokens(scope, {"web": "1234"})
        self.assertRegex(scope.notes[0], "keep their permissions.*: web")

    def test_replacing_a_token_of_others_needs_a_confirmation_only_if_it_loses_a_right(self):
        def list_risks(*policies):
            api = mock.Mock(read_tokens=lambda _: [create_links({"policies": policies})])
            losses = read_lost_rights(api, "web", "previous", create_links({"policies": ["dns"]}))
            return [loss.risk for loss in losses]

        self.assertEqual(list_risks("dns"), [])
        self.assertEqual(list_risks("dns", "legacy"), ["agent-tokens-replaced"])


class Variables(unittest.TestCase):
    def test_text_from_the_command_line_has_the_right_type(self):
        given = {"consulgen_timeout": "300", "consulgen_new_cluster": "false", "consulgen_prune": "a, b"}
        settings = parse_options(given.get)
        self.assertEqual([settings.timeout, settings.new_cluster, settings.prune], [300, False, {"a", "b"}])


class Snapshots(Case):
    ORIGIN = Origin("dc1", "0123abcd", "prod", "1.21.4", "", "10.0.0.1,fd00::2", "")

    def setUp(self):
        super().setUp()
        self.token = self.create_run().logins["dc1"].token

    def create_run(self, **options):
        environment = mock.Mock(inventory=set(NAMES), limit=None, unsaved_secrets={})
        return Run(self.bundle, Options(secrets=str(FIXTURES / "secrets0"), **options), environment)

    def write(self, origin=ORIGIN, token=None, is_intact=True):
        """The marks are where two blocks of the search meet."""
        state = (call_origin("prod", origin).body + (token or self.token)).encode()
        files = {"meta.json": b"{}", "state.bin": b"\xff" * (relay_data.BLOCK_SIZE - 30) + state}
        sums = "".join(f"{hashlib.sha256(content).hexdigest()}  {name}\n" for name, content in files.items())
        files["state.bin"] += b"" if is_intact else b"!"
        path = self.directory / "backup.snap"
        path.write_bytes(gzip.compress(machines.create_archive({**files, "SHA256SUMS": sums.encode()})))
        return Snapshot("dc1", self.contract.hosts["dc1/server1"], str(path), is_local=True)

    def check(self, snapshot, **options):
        return backups.check_snapshot(self.create_run(**options).connections, snapshot)

    def test_its_origin_is_found(self):
        self.assertEqual(self.check(self.write()), self.ORIGIN)

    def test_a_changed_or_cut_file_is_refused(self):
        with self.refuses("is damaged.*checksums"):
            self.check(self.write(is_intact=False))
        snapshot = self.write()
        os.truncate(snapshot.path, 200)
        with self.refuses("is damaged"):
            self.check(snapshot)

    def test_one_that_does_not_fit_must_be_accepted(self):
        for change, text in (
            ({"datacenter": "dc2"}, "is from dc2 of prod"),
            ({"cluster": "staging"}, "is from dc1 of staging"),
            ({"cluster_id": "twin"}, "has other secrets"),
            ({"version": "1.22.0"}, "is from Consul 1.22.0"),
        ):
            with self.refuses(f"{text}.*accept=foreign-snapshot"):
                self.check(self.write(self.ORIGIN._replace(**change)))

    def test_one_that_would_lock_us_out_is_never_accepted(self):
        with self.refuses("none of this cluster's management tokens"):
            self.check(accept={"foreign-snapshot"}, snapshot=self.write(token="theirs"))

    def test_a_snapshot_that_fails_before_the_restore_of_a_pool_leaves_no_file(self):
        run = self.create_run(snapshot=str(self.directory / "pool.snap"), accept={"no-snapshot"})
        run.connections.apis["dc1"] = mock.Mock()
        with mock.patch.object(run.connections, "retry", side_effect=errors.TimedOut("The disk is full.")):
            pool_restore.save_current_data(run, "dc1")
        self.assertEqual(run.result.notes, ["dc1 was changed without a snapshot. The disk is full."])
        self.assertEqual(list(self.directory.glob("pool.snap*")), [])

    def test_a_download_to_a_full_disk_fails_at_once(self):
        run = self.create_run(snapshot=str(self.directory / "pool.snap"))
        run.connections.apis["dc1"] = api = mock.Mock()
        api.read.return_value = [True, [{"ModifyIndex": 1}], True]
        api.send.side_effect = [[Response(507, "No space left on device")]]
        with self.refuses("Can't create .*: No space left on device.*no-snapshot"):
            pool_restore.save_current_data(run, "dc1")
        self.assertEqual(list(self.directory.glob("pool.snap*")), [])


class MeshCa(unittest.TestCase):
    def compare(self, token, status=200):
        config = {"ConnectEnabled": True, "ConnectCAProvider": "vault", "ConnectCAConfig": {"Token": "hidden"}}
        stored = Response(status, {"Provider": "vault", "Config": {"Token": "old"}})
        api = mock.Mock(read=lambda request: [{"DebugConfig": config}], send_with_any_token=lambda request: [stored])
        return settings.compare_mesh_ca(api, {"token": token})

    def test_a_new_secret_is_pending_until_raft_has_it(self):
        self.assertEqual([self.compare("new"), self.compare("old")], [["ca_config.token"], []])

    def test_an_error_is_no_match(self):
        with self.assertRaises(errors.ApiError):
            self.compare("old", status=500)


class LargeState(unittest.TestCase):
    def test_the_state_of_20_000_hosts_survives_the_kv_store_in_chunks(self):
        state = DeploymentState()
        for number in range(20_000):
            name, address = f"web{number}", f"10.1.{number // 250}.{number % 250}"
            record = HostRecord("dc1", name, f"client {name} {address}", "client", name, address, machine=name)
            record = replace(record, hash=fingerprint(number), agent_token=derive_accessor(name))
            state["dc1"].hosts[record.id] = record
            state["dc1"].secrets[f"hosts/dc1/{name}.pem"] = SecretHistory([fingerprint(name)], fingerprint(name))
        story = Story(FIXTURES)
        story.deploy(new_cluster=True)
        environment = mock.Mock(
            inventory=set(story.world.inventory), limit=None, machines=story.world, unsaved_secrets={}
        )
        run = Run(story.load(commits.BASE), Options(secrets=str(FIXTURES / "secrets0")), environment)
        api = run.connections.api_of(run.contract.hosts["dc1/server1"])
        store = KvStore(api, "large", "key", run.lock, Options())
        store.lock()
        part = state["dc1"].encode()
        store.save({"dc1": part})
        self.assertGreater(len(part["data"]), 2 * CHUNK_LENGTH)
        self.assertEqual(DatacenterState.decode(store.load(store.read_head())["dc1"]), state["dc1"])
        with self.assertRaisesRegex(errors.DeployError, "wasn't written by ConsulGen with these secrets"):
            KvStore(api, "large", "another key", run.lock, Options()).load(store.read_head())
        rotated = KvStore(api, "large", "another key", run.lock, Options())
        rotated.previous_key = "key"
        self.assertIn("dc1", rotated.load(store.read_head()))
        store.unlock()

        unsigned = KvStore(api, "unsigned", "", run.lock, Options())
        unsigned.lock()
        unsigned.save({"dc1": DatacenterState().encode()})
        with self.assertRaisesRegex(errors.DeployError, "has no signature.*accept=unsigned-state"):
            KvStore(api, "unsigned", "key", run.lock, Options()).load(unsigned.read_head())
        accepting = Options(accept={"unsigned-state"})
        self.assertIn("dc1", KvStore(api, "unsigned", "key", run.lock, accepting).load(unsigned.read_head()))
        with self.assertRaisesRegex(errors.DeployError, "wasn't written by ConsulGen"):
            KvStore(api, "large", "another key", run.lock, accepting).load(store.read_head())


class KvLock(unittest.TestCase):
    def test_its_session_belongs_to_the_leader(self) -> None:
        servers = [
            {"Node": "dead", "Address": "fd00::1", "TaggedAddresses": None},
            {"Node": "leader", "Address": "192.0.2.2", "TaggedAddresses": {"lan": "fd00::2"}},
        ]
        api = mock.Mock()
        api.read.side_effect = [[servers, "[fd00::2]:8300"], [{"ID": "a session"}], [True]]
        KvStore(api, "prod", "", mock.Mock(), Options()).lock()
        [creation] = api.read.call_args_list[1].args
        self.assertEqual("leader", creation.body["Node"])


class Members(unittest.TestCase):
    def test_their_order_does_not_depend_on_the_answer(self) -> None:
        body = [{"Name": name, "Addr": "", "Port": 8301, "Status": 1, "Tags": {}} for name in ("old2", "old3", "old1")]
        self.assertEqual(list(members.parse_members(body)), ["old1", "old2", "old3"])


class WrongImports(unittest.TestCase):
    def repair(self, samples: Iterable[object], is_restoring: bool = False) -> None:
        """The link works. Each sample is the imported instances of web while they differ, or an error."""
        self.scope = mock.MagicMock(datacenter="dc2", clock=World(0), is_restoring=lambda _: is_restoring)
        fakes = {
            "read_record": mock.Mock(return_value={"State": "ACTIVE"}),
            "read_link_problems": mock.Mock(return_value=[]),
            "read_wrong_imports": mock.Mock(side_effect=samples),
        }
        with mock.patch.multiple(peerings.peering, **fakes):
            peerings.repair(self.scope, "dc1")

    def test_a_restore_replaces_the_peering(self) -> None:
        self.assertRaises(errors.ApiError, self.repair, itertools.repeat({"web": 1}), is_restoring=True)
        self.scope.api.require.assert_called_once_with(call("DELETE", "peering/dc1"))

    def test_a_deployment_keeps_it_and_ends_with_advice(self) -> None:
        self.assertRaisesRegex(errors.DeployError, "consulgen restart", self.repair, itertools.repeat({"web": 1}))
        self.scope.api.require.assert_not_called()

    def test_instances_that_keep_changing_are_no_difference(self) -> None:
        self.repair(({"web": number} for number in itertools.count()), is_restoring=True)
        self.scope.api.require.assert_not_called()

    def test_a_failed_read_deletes_nothing(self) -> None:
        self.assertRaises(errors.ApiError, self.repair, [{"web": 1}, errors.ApiError("EOF")], is_restoring=True)
        self.scope.api.require.assert_not_called()


class TlsPorts(unittest.TestCase):
    def test_the_certificate_that_the_mesh_renews_is_left_out(self) -> None:
        def list_ports(certificate: str) -> dict[str, str]:
            config = {"GRPCTLSAddrs": ["tcp://0.0.0.0:8503"], "TLS": {"GRPC": {"CertFile": certificate}}}
            return settings.list_tls_ports({"DebugConfig": config})

        self.assertEqual(list_ports(""), {})
        self.assertEqual(list_ports("agent.pem"), {"gRPC": "127.0.0.1:8503"})


class History(unittest.TestCase):
    def test_a_datacenter_that_knows_the_result_wins_in_any_order(self) -> None:
        started = RunRecord("a", "1", "", "apply", None, None, "", [])
        histories = [[replace(started, result="failed")], [started, replace(started, id="b", time="2")]]
        for ordered in (histories, histories[::-1]):
            self.assertEqual([record.result for record in merge_histories(ordered)], ["failed", "unfinished"])


class SourceAddresses(unittest.TestCase):
    def test_a_name_or_another_spelling_is_no_second_address(self) -> None:
        self.assertFalse(is_other_address("10.0.0.1", "web1.example.com"))
        self.assertFalse(is_other_address("fd00::1", "FD00:0::1"))
        self.assertTrue(is_other_address("fd00::2", "fd00::1"))
