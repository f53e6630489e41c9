"""No deployment loses or freezes a service that an application has registered, unless the operator accepts that."""

from __future__ import annotations

import copy
import json
import shlex
import tempfile
import unittest
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.hosts.registrations import Registration
from consulgen_deploy.hosts.report import Report, parse_report
from consulgen_deploy.model.answer import Answer
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import ACLS_ALLOW, Cluster, Host
from consulgen_deploy.model.options import Options, parse_names
from consulgen_deploy.model.secrets import derive_accessor
from consulgen_deploy.objects.permissions import Permissions
from consulgen_deploy.phases.hosts.clients import group_by_batch
from consulgen_deploy.policy.observations import AgentStatus
from consulgen_deploy.policy.registrations import is_on_machine

from simulator import commits
from simulator.writer import Foreign
from test_host_functions import run_bash
from test_stories import Case

UNCHANGED = "Nothing was changed"


class RegistrationCase(Case):
    def register(self, host: str, service_id: str, **fields: str) -> None:
        data = self.story.find_machine(host).units["consul"].agent.data
        data.external_services[service_id] = {"Service": service_id.partition("-")[0], **fields}
        self.story.wait(5)


class RemovedAgents(RegistrationCase):
    def test_a_machine_that_leaves_takes_its_own_services_along(self) -> None:
        self.register("server1", "shop-1")
        self.register("server1", "shop-2", Address="10.0.0.1")
        outcomes = self.story.deploy(commits.REPLACED_SERVER, prune_all=True)
        self.succeeds(outcomes, "leave with their machines: shop-1 on server1, shop-2 on server1.")

    def test_the_service_of_another_machine_needs_an_acceptance(self) -> None:
        self.register("server1", "shop-1")
        self.register("server1", "shop-2", Address="10.9.9.9")
        for options in ({"prune_all": True}, {"asks": True}):
            outcomes = self.story.deploy(commits.REPLACED_SERVER, **options)
            self.fails(outcomes, "is removed: shop-2 on server1.", "in-use", UNCHANGED)
        self.succeeds(self.story.deploy(commits.REPLACED_SERVER, prune_all=True, accept={"in-use"}))

    def test_a_rename_needs_an_acceptance_for_all_services(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        self.register("web3", "shop-1")
        outcomes = self.story.deploy(commits.RENAMED_CLIENT, prune_all=True)
        self.fails(outcomes, "loses its data: shop-1 on web3.", UNCHANGED)
        self.succeeds(self.story.deploy(commits.RENAMED_CLIENT, prune_all=True, accept={"in-use"}))

    def test_a_dead_host_needs_no_acceptance(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        self.register("web3", "shop-1", Address="10.9.9.9")
        self.story.fail("off", "web3")
        self.succeeds(self.story.deploy(prune_all=True), "The registrations on web3 are unknown")


class ExternalServices(Case):
    def test_one_that_the_run_has_just_deleted_belongs_to_no_application(self) -> None:
        self.succeeds(self.story.deploy(commits.EXTERNAL_SERVICE), "created service nas-nfs")
        self.succeeds(self.story.deploy(prune_all=True), "deleted service nas-nfs", "deleted policy service-nfs")


class Tokens(RegistrationCase):
    """Somebody has created the token `theirs` by hand, with the inventory's policy `shop`."""

    def setUp(self) -> None:
        self.rules = 'service "shop" { policy = "write" }'
        read_acl = Bundle.read_acl

        def add_policy(bundle: Bundle, cluster: Cluster) -> dict[str, Any]:
            acl = copy.deepcopy(read_acl(bundle, cluster))  # All tests share the bundle.
            acl["policies"]["shop"] = {"description": "", "rules": self.rules, "declared": True}
            return acl

        patch = mock.patch.object(Bundle, "read_acl", add_policy)
        patch.start()
        self.addCleanup(patch.stop)
        super().setUp()
        self.tokens = self.story.world.datacenters["dc1"].log.store.tokens
        self.tokens["a"] = Foreign(AccessorID="a", SecretID="theirs", Description="", Policies=[{"Name": "shop"}])
        self.register("web1", "shop-1", Token="theirs")

    def allowing_so_far(self) -> AbstractContextManager[object]:
        """The running servers have `default_policy: allow`, and the bundle denies."""
        agents = [AgentStatus(security={"acl": ACLS_ALLOW})]
        return mock.patch("consulgen_deploy.policy.registrations.list_agents", return_value=agents)

    def test_a_policy_keeps_the_right_also_for_hosts_that_the_run_leaves_out(self) -> None:
        self.rules = 'service "shop" { policy = "read" }'
        for options in ({}, {"changed": True}, {"limit": {"server1"}}):
            self.fails(self.story.deploy(**options), "will deny their updates: shop-1 on web1.", UNCHANGED)

    def test_another_rule_can_give_the_same_right(self) -> None:
        self.rules = 'service_prefix "sh" { policy = "write" }'
        self.succeeds(self.story.deploy(), "updated policy shop")

    def test_an_accepted_loss_is_drift_and_stops_no_later_run(self) -> None:
        self.assertNotIn("shop-1", self.story.deploy(is_check=True).text)
        self.rules = 'service "shop" { policy = "read" }'
        self.succeeds(self.story.deploy(accept={"in-use"}))
        self.fails(self.story.deploy(is_check=True, fail_on_drift=True), "web1 can't update shop-1 in the catalog")
        self.succeeds(self.story.deploy())

    def test_a_token_that_somebody_has_deleted_is_drift(self) -> None:
        del self.tokens["a"]
        self.fails(self.story.deploy(is_check=True, fail_on_drift=True), "web1 can't update shop-1 in the catalog")

    def test_deny_names_only_the_registrations_without_a_right(self) -> None:
        self.register("web1", "mail-1", Token="theirs")
        self.register("web2", "shop-2")
        for options in ({}, {"limit": {"server1"}}):
            with self.allowing_so_far():
                self.fails(self.story.deploy(**options), "updates: mail-1 on web1, shop-2 on web2.", UNCHANGED)

    def test_a_registration_without_a_token_depends_on_the_default_token(self) -> None:
        self.register("web1", "shop-2")
        token = derive_accessor("theirs")[:13]
        with self.reporting("check", f"default_token {token}"):
            self.fails(self.story.deploy(), "updates: shop-2 on web1.", UNCHANGED)
        with self.allowing_so_far(), self.reporting("check", f"default_token {token}\nnew_default_token {token}"):
            self.succeeds(self.story.deploy())

    def test_a_token_that_consul_hides_counts_only_if_rights_shrink(self) -> None:
        self.tokens["a"]["SecretID"] = "<hidden>"
        self.succeeds(self.story.deploy(is_check=True, fail_on_drift=True))
        with self.allowing_so_far():
            self.fails(self.story.deploy(), "can't check: shop-1 on web1.", UNCHANGED)


class Previews(RegistrationCase):
    def test_a_deployment_warns_before_it_restarts_the_only_instance(self) -> None:
        self.register("web2", "shop")
        warning = "web2 has the only healthy instance of shop."
        self.assertNotIn(warning, self.story.deploy(is_check=True).text)
        self.assertIn(warning, self.story.deploy(commits.RESTART, is_check=True).text)

    def test_a_new_service_of_the_inventory_names_the_registration_with_its_id(self) -> None:
        self.register("web1", "api")
        self.assertNotIn("service replaces", self.story.deploy(commits.RESTART, is_check=True).text)
        self.assertIn("service replaces api on web1", self.story.deploy(commits.SECOND_SERVICE, is_check=True).text)


class Decisions(unittest.TestCase):
    def test_a_batch_has_a_fifth_of_the_hosts_of_a_registered_service(self) -> None:
        def count_hosts_of_batches(*services: str) -> list[int]:
            hosts = [Host("dc1", f"h{number}", "", "client", "", "", batch=1) for number in range(len(services))]
            facts = mock.Mock(compared_hosts=hosts, selection=mock.Mock(datacenters=["dc1"]))
            facts.observed.reports = {
                host.key: replace(parse_report(""), registrations=[Registration(name, name)])
                for host, name in zip(hosts, services)
            }
            return [len(batch) for batch in group_by_batch(facts, hosts)]

        self.assertEqual(count_hosts_of_batches("shop", "mail"), [2])
        self.assertEqual(count_hosts_of_batches("shop", "shop", "mail"), [2, 1])
        self.assertEqual(count_hosts_of_batches(*["shop"] * 10), [2] * 5)

    def test_a_machine_has_its_names_addresses_and_containers(self) -> None:
        own = ["10.0.1.1", "", "web1", "fd00::1", "172.17.0.1/16"]
        for address in (
            "",
            "127.0.0.1",
            "localhost",
            "10.0.1.1",
            "WEB1",
            "web1.example.com",
            "fd00:0::1",
            "172.17.0.5",
        ):
            self.assertTrue(is_on_machine(address, own), address)
        for address in ("10.0.1.2", "web10", "db.example.com", "fd00::2"):
            self.assertFalse(is_on_machine(address, own), address)

    def test_the_rights_of_a_token_follow_the_rules_of_consul(self) -> None:
        policies = {
            "all": 'service_prefix "" { policy = "write" }',
            "dns": 'service_prefix "" { policy = "read" }',
            "reads": 'service "shop" { policy = "read" }',
            "none": 'service_prefix "" { policy = "deny" }',
        }

        def link(*names: str) -> dict[str, Any]:
            return {"Policies": [{"Name": name} for name in names]}

        def ask(token: dict[str, Any], allows_by_default: bool = False) -> Answer:
            permissions = Permissions("dc1", {"t": token}, True, {"role": link("all")}, policies)
            return permissions.may_write("t", "service", "shop", allows_by_default)

        self.assertIs(ask({}), Answer.NO)
        self.assertIs(ask({}, allows_by_default=True), Answer.YES)
        self.assertIs(ask(link("dns"), allows_by_default=True), Answer.NO)
        self.assertIs(ask(link("all", "dns")), Answer.YES)
        self.assertIs(ask(link("all", "reads")), Answer.NO)
        self.assertIs(ask(link("none", "all")), Answer.NO)
        self.assertIs(ask(link("all", "unread")), Answer.UNKNOWN)
        self.assertIs(ask({"Roles": [{"Name": "role"}]}), Answer.YES)
        self.assertIs(ask({"ServiceIdentities": [{"ServiceName": "shop"}]}), Answer.YES)
        self.assertIs(ask({"ServiceIdentities": [{"ServiceName": "shop", "Datacenters": ["dc2"]}]}), Answer.NO)
        self.assertIs(ask({"TemplatedPolicies": [{"TemplateName": "builtin/nomad-client"}]}), Answer.YES)

    def test_a_printed_option_names_any_key(self) -> None:
        names = {"key:config/shop,prod/data", "key:My Shop/it's", "service:a%2Cb", "web1"}
        _, value = shlex.split(Options(launcher="socket").format_option("prune", names))
        self.assertEqual(parse_names("prune", value), names)


class DataDirectory(unittest.TestCase):
    """install.sh reads files with the fields and the order that Consul 1.7.3 and 1.22.7 write."""

    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.path = Path(directory.name)
        service = {"ID": 'a/"b <é>', "Service": "shop", "Address": "", "Meta": {"Address": "x", "ID": "y"}}
        self.write("services/01", {"Token": "hunter2", "Service": service})
        check = {"CheckID": "disk", "ServiceID": "", "ServiceName": "", "Type": "http"}
        headers = {"X-Consul-Token": ["hunter2"], "Accept": ["*/*"]}
        self.write("checks/02", {"Check": check, "ChkType": {"CheckID": "", "Header": headers}, "Token": ""})
        self.write("checks/state/02", {"CheckID": "disk"})

    def write(self, name: str, value: object) -> None:
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        (self.path / name).write_text(json.dumps(value, separators=(",", ":")))

    def call(self, command: str) -> Report:
        script = f"""
            set -eu; shopt -s nullglob; source ./common.sh; source ./registrations.sh
            root='' old_data_dir={shlex.quote(str(self.path))}
            config_dir=$old_data_dir/etc
            declare -A option=([porcelain]=1) source_of=([$config_dir/secrets.json]=$old_data_dir/new.json)
            {command}
        """
        return parse_report(run_bash(script))

    def test_it_reports_each_registration_with_the_hash_of_its_token(self) -> None:
        service = Registration('a/"b <é>', "shop", token=derive_accessor("hunter2")[:13])
        check = Registration(check_id="disk", check_type="http")
        self.assertEqual(self.call("report_registrations").registrations, [service, check])

    def test_a_saved_default_token_counts_until_the_bundle_has_one(self) -> None:
        def assert_tokens(*tokens: str) -> None:
            report = self.call("report_default_tokens")
            hashes = [token and derive_accessor(token)[:13] for token in tokens]
            self.assertEqual([report.default_token, report.new_default_token], hashes)

        self.write("etc/secrets.json", {"acl": {"tokens": {"agent": "own", "default": "old"}}})
        assert_tokens("old", "")
        self.write("acl-tokens.json", {"default": "saved"})
        assert_tokens("saved", "saved")
        self.write("new.json", {"acl": {"tokens": {"default": "new"}}})
        assert_tokens("saved", "new")

    def test_the_definitions_stay_without_their_tokens(self) -> None:
        self.call('delete_registration_tokens "$old_data_dir"')
        service, check = (json.loads((self.path / name).read_text()) for name in ("services/01", "checks/02"))
        self.assertEqual((service["Token"], service["Service"]["Service"]), ("", "shop"))
        self.assertEqual(check["ChkType"]["Header"], {"X-Consul-Token": [], "Accept": ["*/*"]})
