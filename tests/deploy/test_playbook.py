"""Unit tests of the playbook's logic. They need no Ansible and no Consul.

BUNDLE is the bundle of tests/lab/scenarios/prod.yml, and SECRETS its directory of secrets. PlaybookTests.cs sets both.
"""

import copy
import functools
import http.server
import os
import runpy
import shutil
import tempfile
import threading
import unittest
import zipfile
from pathlib import Path
from unittest import mock

DEPLOY = Path(os.environ["BUNDLE"], "deploy")
load = runpy.run_path(str(DEPLOY / "consulgen_deploy/load.py"))["load"]
bundles, errors, machine, objects, programs, records, relay, runs, schedules, secrets, surveys = map(
    load, "bundle errors machine objects programs records relay run schedule secrets survey".split()
)
NAMES = ["server1", "server2", "server3", "web1", "web2"]


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.directory)
        self.bundle = bundles.Bundle(DEPLOY.parent)

    def refuses(self, text):
        return self.assertRaisesRegex(errors.DeployError, text)


class MatchingHosts(Case):
    def match(self, *names):
        return bundles.match_machines(self.bundle, [*NAMES[:-1], *names])["dc1/web2"]

    def test_by_name_domain_or_address(self):
        self.assertEqual(self.match("web2.example.org", "web2", "web22"), "web2")
        self.assertEqual(self.match("web2.example.org", "web22"), "web2.example.org")
        self.assertEqual(self.match("10.0.1.2"), "10.0.1.2")

    def test_two_candidates_are_an_error(self):
        with self.refuses("web2 can be web2.a.org, web2.b.org"):
            self.match("web2.a.org", "web2.b.org")

    def test_another_name_is_the_only_one_that_counts(self):
        self.bundle.hosts["dc1/web2"].ansible_name = "shop"
        self.assertEqual(self.match("web2", "shop"), "shop")
        with self.refuses("inventory lacks shop"):
            self.match("web2")

    def test_two_machines_are_never_one_ansible_host(self):
        self.bundle.hosts["dc1/web2"].ansible_name = "web1"
        with self.refuses("both are web1"):
            self.match()


class Scheduling(Case):
    """A healthy cluster with the leader server1, which each test changes."""

    def setUp(self):
        super().setUp()
        hosts = list(self.bundle.hosts.values())
        self.reports = {h.key: {"has_data": ["yes"], "installed": [h.key], "running": [h.version]} for h in hosts}
        self.status = surveys.DatacenterStatus(
            contact="dc1/server1",
            members={h.name: {"status": "alive", "build": h.version} for h in hosts},
            wan_members={},
            peers=[{"Node": h.name, "Address": h.raft, "Voter": True, "Leader": h is hosts[0]} for h in hosts[:3]],
            services={("web1", "web"), ("web2", "web")},
            stored={},
            changes=[],
        )
        agents = {h.key: surveys.AgentStatus(True, "", "10.0.0.1", "ready", False, dict(h.security)) for h in hosts[:3]}
        self.survey = surveys.Survey(agents, {"dc1": self.status})

    def schedule(self, limit=None, **variables):
        settings = runs.parse_variables(lambda name, default: variables.get(name[len("consulgen_") :], default))
        run = runs.Run(self.bundle, self.directory)
        machines = bundles.match_machines(self.bundle, NAMES)
        run.start({**settings, "inventory": {*NAMES, "old"}}, machines, limit or NAMES, bool(limit), 1)
        self.survey.old_hosts = surveys.find_old_hosts(self.bundle, self.survey)
        return schedules.Schedule(run, self.survey, self.reports)

    def titles(self, **variables):
        return [step["title"] for step in self.schedule(**variables).list_steps_of("dc1")]

    def refusals(self, **variables):
        schedule = self.schedule(**variables)
        return " ".join([*schedule.find_refusals(lambda host: ["new"]), *schedule.find_missing_consent()])

    def set_action(self, action, *names):
        for name in names:
            self.reports[f"dc1/{name}"]["action"] = [action]

    def add_old_server(self, status="alive", is_ours=True):
        member = bundles.Member("server", "old", "10.0.0.9", 8301, "10.0.0.9:8300")
        record = records.Record("dc1", "old", member, "consul", "old")
        self.status.stored.update({record.path: record.to_json()} if is_ours else {})
        self.status.members["old"] = {"status": status, "build": "1.21.4"}
        self.status.peers.append({"Node": "old", "Address": member.raft, "Voter": True, "Leader": False})

    def make_new(self, name):
        self.reports[f"dc1/{name}"] = {"action": ["start"]}
        self.survey.agents[f"dc1/{name}"] = surveys.AgentStatus(error="refused")
        del self.status.members[name]

    def test_a_server_that_is_down_is_first_and_the_leader_last(self):
        self.set_action("restart", "server1", "server2", "server3")
        self.survey.agents["dc1/server3"].leader = ""
        self.assertEqual(self.titles(), ["Take a snapshot", "Change server3", "Change server2", "Change server1"])
        self.assertEqual(
            [step.get("is_gated") for step in self.schedule().list_steps_of("dc1")][1:], [False, True, True]
        )

    def batches(self):
        return [[host.name for host in batch] for batch in self.schedule().list_batches()]

    def test_a_reload_goes_to_one_server_and_then_to_all_others(self):
        self.set_action("reload", *NAMES)
        self.assertEqual(self.titles(), [])
        self.assertEqual(self.batches(), [["server1"], ["server2", "server3", "web1", "web2"]])

    def test_a_server_without_a_leader_reloads_alone_and_first(self):
        self.set_action("reload", "server2", "server3")
        self.survey.agents["dc1/server2"].leader = ""
        self.assertEqual((self.titles(), self.batches()), (["Change server2"], [["server3"]]))

    def test_agents_on_one_machine_reload_with_the_others(self):
        self.set_action("reload", *NAMES)
        self.bundle.hosts["dc1/server3"].machine = self.bundle.hosts["dc1/server2"].machine
        with mock.patch.object(bundles, "match_machines", return_value=dict(zip(self.bundle.hosts, NAMES))):
            self.assertEqual(self.batches(), [["server1"], ["server2", "server3", "web1", "web2"]])

    def test_a_removed_home_names_its_hosts_unless_it_is_another_teams(self):
        record = records.Record("dc0", "old", bundles.Member("client", "old", "10.0.9.9"), "consul", "old")
        ours = records.Record.from_host(self.bundle.hosts["dc1/web1"], "web1")
        for kept, expected in (([record], []), ([record, ours], ["dc0/old"])):
            with mock.patch.object(records.Store, "read", return_value={r.path: r.to_json() for r in kept}):
                self.status.inherited = surveys.read_former_homes(None, self.bundle, {"s.dc0": {"status": "alive"}})
            self.assertEqual([old.key for old in self.schedule().old_hosts], expected)

    def test_a_new_server_votes_before_a_living_one_goes(self):
        self.add_old_server()
        self.make_new("server3")
        titles = self.titles(prune="old")
        self.assertLess(titles.index("Add server3"), titles.index("Remove old"))

    def test_the_firewall_of_an_old_server_first_admits_new_hosts(self):
        self.add_old_server()
        self.make_new("web2")
        step = self.schedule().list_server_steps()[0]
        self.assertEqual((step["machine"], step["addresses"]), ("old", "10.0.0.1,10.0.0.2,10.0.0.3,10.0.1.2"))

    def test_a_dead_server_goes_first(self):
        self.add_old_server("failed")
        self.make_new("server3")
        titles = self.titles(prune="old")
        self.assertLess(titles.index("Remove old"), titles.index("Add server3"))

    def test_removal_needs_its_name_and_no_limit(self):
        self.add_old_server()
        self.assertEqual(self.titles(prune="other"), [])
        self.assertEqual(self.titles(prune="old", limit=["web1"]), [])
        self.assertIn("Remove old", self.titles(prune=True))

    def test_a_foreign_voter_goes_only_by_name(self):
        self.add_old_server(is_ours=False)
        self.assertEqual(self.schedule(prune=True).find_leftovers(), [("old votes, but isn't ours", "old", False)])
        self.assertIn("Wait until old left", self.titles(prune="old"))
        self.assertNotIn("Remove old", self.titles(prune="old"))

    def test_the_name_of_a_host_covers_only_its_own_objects(self):
        schedule = self.schedule(prune="web1")
        names = [("token", "dc1.web1.agent"), ("policy", "agent-web1"), ("token", "dc1.web11.agent"), ("policy", "dns")]
        allowed = [schedule.may_delete(objects.Change("delete", kind, name)) for kind, name in names]
        self.assertEqual(allowed, [True, True, False, False])

    def test_servers_without_data_need_consent(self):
        for name in NAMES[:3]:
            self.make_new(name)
        self.survey.datacenters.clear()
        self.assertIn("consulgen_new_cluster=true", self.refusals())
        self.assertEqual(self.refusals(new_cluster="true"), "")

    def test_a_skipped_phase_is_refused_unless_it_is_one_broken_server(self):
        self.survey.agents["dc1/server1"].security["tls"] = 0
        self.assertEqual(self.refusals(), "")
        for agent in self.survey.agents.values():
            agent.security.update(tls=0, acl=0, gossip=2)
        self.assertRegex(self.refusals(), "^TLS of dc1.*transition tls.*transition acl")
        self.assertEqual(self.refusals(accept="tls-changed,acl-enforced"), "")

    def test_another_ca_and_far_releases_are_refused(self):
        for agent in self.survey.agents.values():
            agent.ca_keys = ["old"]
        self.reports["dc1/server1"]["running"] = ["1.18.2"]
        self.reports["dc1/server2"]["running"] = ["1.22.0"]
        self.assertRegex(self.refusals(), "ca-changed.*upgrade-skips-stops.*version-downgraded")

    def test_a_takeover_needs_the_running_gossip_key(self):
        self.status.keyring = "other"
        self.assertEqual(self.refusals(), "")
        for agent in self.survey.agents.values():
            agent.is_ours = False
        self.assertIn("has another gossip key", self.refusals())

    def test_a_running_server_needs_its_data_dir(self):
        del self.reports["dc1/server2"]["has_data"]
        self.assertIn("server2 runs, but /opt/consul has no data", self.refusals())

    def test_a_limit_does_not_hide_a_skipped_phase(self):
        for name in NAMES[:3]:
            del self.reports[f"dc1/{name}"]
            self.survey.agents[f"dc1/{name}"].security["tls"] = 0
        self.assertIn("transition tls", self.refusals(limit=["web1"]))

    def test_a_replacement_that_is_found_late_needs_consent_too(self):
        record = records.Record("dc1", "web1", bundles.Member("client", "web1", "10.0.1.9"), "consul", "old")
        self.status.stored[record.path] = record.to_json()
        self.set_action("start", "web1")
        self.assertEqual(self.schedule().list_replace_steps()[0]["name"], "refuse")
        self.assertEqual(self.schedule(prune="web1").list_replace_steps()[0]["name"], "uninstall")

    def test_agents_on_one_machine_restart_with_a_wait_between_them(self):
        self.set_action("restart", "web1", "web2")
        self.bundle.hosts["dc1/web2"].machine = self.bundle.hosts["dc1/web1"].machine
        titles = [step["title"] for step in self.schedule().list_replace_steps()]
        self.assertEqual(titles[1:5], ["Change web1", "Wait for web1", "Change web2", "Wait for web2"])

    def test_clients_that_the_cluster_misses_are_repaired(self):
        self.status.members["web1"]["status"] = "failed"
        self.status.services.remove(("web2", "web"))
        schedule = self.schedule()
        self.assertEqual([schedule.action_of(host) for host in schedule.hosts], ["", "", "", "restart", "reload"])

    def test_a_batch_has_a_fifth_of_each_service(self):
        clients = [copy.copy(self.bundle.hosts["dc1/web1"]) for _ in range(12)]
        clients[0].services = clients[1].services = ["web", "rare"]
        batches = schedules.create_batches(clients, clients)
        self.assertEqual([len(batch) for batch in batches], [2] * 6)
        self.assertEqual([sum("rare" in host.services for host in batch) for batch in batches[:2]], [1, 1])

    def test_a_batch_never_has_all_hosts_of_an_app(self):
        clients = [copy.copy(self.bundle.hosts["dc1/web1"]) for _ in range(10)]
        clients[0].groups = clients[1].groups = ["app:patroni:main"]
        batches = schedules.create_batches(clients, clients)
        self.assertEqual([sum(bool(host.groups) for host in batch) for batch in batches[:2]], [1, 1])


class Reading(Case):
    def open_secrets(self, change=lambda directory: None):
        directory = shutil.copytree(os.environ["SECRETS"], self.directory / "secrets")
        change(Path(directory))
        return secrets.Secrets(self.bundle, self.bundle.clusters[0], directory)

    def test_a_value_must_match_the_index(self):
        found = self.open_secrets(lambda directory: (directory / "gossip.key").write_text("<<<<<<< HEAD\n"))
        with self.refuses("gossip.key differs from index.json"):
            found.get("gossip.key")

    def test_the_age_of_a_value_is_compared_with_consuls_time(self):
        found, token = self.open_secrets(), {"secret": "management.token"}
        self.assertTrue(found.is_newer(token, "2020-01-02T03:04:05.123456789+01:00"))
        self.assertFalse(found.is_newer(token, "2999-01-02T03:04:05Z"))

    def test_a_damaged_file_is_not_quoted(self):
        found = self.open_secrets(lambda directory: (directory / "tokens.json").write_text('{"a": "secret'))
        with self.refuses(r"tokens.json is damaged. Restore it.$"):
            found.get("tokens.json#snapshots")

    def test_each_certificate_has_its_own_public_key(self):
        found = self.open_secrets()
        self.assertEqual(len(secrets.public_keys(found.get("ca.pem") * 2 + found.get("hosts/dc1/web1.pem"))), 2)

    def test_a_record_with_unusual_names_is_ignored(self):
        record = records.Record.from_host(self.bundle.hosts["dc1/web1"], "web1")
        self.assertEqual(records.Record.parse(record.to_json()), record)
        for key in ("unit", "name", "machine"):
            self.assertIsNone(records.Record.parse({**record.to_json(), key: "a b"}))
        self.assertIsNone(records.Record.parse([]))


class Tokens(Case):
    MARK = " (consulgen prod)"

    def compare(self, *listed):
        found = mock.Mock(
            resolve=lambda token: "new", previous=lambda token: "previous", is_newer=lambda _, time: time < 2
        )
        changes = objects.compare_tokens({"web": {"policies": ["dns"]}}, listed, self.MARK, found, set())
        return [(change.action, change.name) for change in changes]

    def token(self, secret, name="web", policies=("dns",), mark=MARK, time=1):
        links = [{"ID": "1", "Name": policy} for policy in policies]
        return {
            "AccessorID": objects.accessor_of(secret),
            "Description": name + mark,
            "Policies": links,
            "CreateTime": time,
        }

    def test_a_lost_link_is_a_difference(self):
        self.assertEqual(self.compare(self.token("new")), [])
        self.assertEqual(self.compare(self.token("new", policies=())), [("update", "web")])

    def test_a_token_that_the_cluster_already_has_stays(self):
        def answer(request):
            return machine.Response(200 if request["token"] == "theirs" else 403, {"AccessorID": "random"})

        api, found = mock.Mock(send=lambda *calls: map(answer, calls)), mock.Mock(resolve=lambda token: token["value"])
        tokens = {"a": {"value": "theirs", "policies": ["dns", "web"]}, "b": {"value": "new", "policies": ["web"]}}
        wanted = {"tokens": tokens, "policies": {"dns": {}, "web": {}, "billing": {}}}
        left = objects.leave_out_old_tokens(api, wanted, [self.token("random", mark="")], self.MARK, found)
        self.assertEqual((list(left["tokens"]), list(left["policies"])), (["b"], ["web", "billing"]))

    def test_only_our_old_tokens_go(self):
        listed = [self.token("new"), self.token("previous"), self.token("older"), self.token("gone", "db")]
        listed += [self.token("theirs", mark=""), self.token("staging", mark=" (consulgen staging)")]
        self.assertEqual(self.compare(*listed), [("expire", "web"), ("delete", "db")])

    def test_an_old_copy_of_the_secrets_needs_consent_to_delete_a_newer_value(self):
        self.assertEqual(self.compare(self.token("new"), self.token("newer", time=3)), [("delete", "web")])

    def test_a_foreign_policy_with_our_name_is_an_error(self):
        listed = [{"ID": "1", "Name": "DNS", "Description": "theirs"}]
        with self.refuses("policy dns that ConsulGen didn't create"):
            objects.compare_policies({"dns": {"description": "", "rules": ""}}, listed, "!")

    def test_the_anonymous_token_is_ours_only_if_we_gave_it_its_rights(self):
        theirs = {"AccessorID": objects.ANONYMOUS_ID, "Description": "Anonymous Token", "Policies": [{"Name": "a"}]}
        ours = {**theirs, "Description": "anonymous!"}
        self.assertEqual(objects.compare_anonymous(None, [theirs], "!"), [])
        self.assertEqual(objects.compare_anonymous({"policies": ["a"]}, [ours], "!"), [])
        self.assertEqual([change.action for change in objects.compare_anonymous(None, [ours], "!")], ["delete"])
        with self.refuses("rights that ConsulGen didn't give it"):
            objects.compare_anonymous({"policies": ["a"]}, [theirs], "!")

    def test_a_duplicate_of_our_binding_rule_goes_and_a_foreign_rule_stays(self):
        rule = {"AuthMethod": "ci", "Description": "all!", "BindType": "role", "BindName": "a"}
        listed = [{**rule, "ID": "1"}, {**rule, "ID": "2"}, {**rule, "ID": "3", "Description": "theirs"}]
        requests = objects.compare_binding_rules("ci", {"all": {"bind_type": "role", "bind_name": "a"}}, listed, "!")
        self.assertEqual(requests, [machine.call("DELETE", "acl/binding-rule/2")])


class Locking(Case):
    def lock(self, run, action, **holder):
        with mock.patch.object(relay, "DIRECTORY", str(self.directory)):
            return (relay.update_lock("prod", {"run": run, **holder}, action) or {}).get("run")

    def test_one_holder_at_a_time(self):
        self.assertEqual([self.lock("a", "take"), self.lock("b", "take"), self.lock("b", "release")], [None, "a", "a"])
        self.assertEqual([self.lock("a", "release"), self.lock("b", "take")], [None, None])

    def test_whoever_lost_the_lock_must_stop(self):
        self.lock("a", "take")
        self.assertEqual([self.lock("b", "take", replaces="a"), self.lock("a", "keep")], [None, "b"])

    def test_it_expires(self):
        with mock.patch.object(relay, "LOCK_SECONDS", -1):
            self.lock("a", "take")
        self.assertIsNone(self.lock("b", "take"))

    def test_only_a_run_on_this_machine_is_known_to_have_ended(self):
        holder = runs.create_lock_holder(os.getpid())
        self.assertFalse(runs.has_ended(holder))
        self.assertTrue(runs.has_ended({**holder, "pid": 2**22 + 1}))
        self.assertFalse(runs.has_ended({**holder, "pid": 2**22 + 1, "processes": "elsewhere"}))


class Downloading(Case):
    def setUp(self):
        super().setUp()
        release, sums = self.directory / "mirror/1.21.4", []
        release.mkdir(parents=True)
        for architecture, number in (("amd64", 62), ("arm64", 183), ("386", 62)):
            path = release / f"consul_1.21.4_linux_{architecture}.zip"
            with zipfile.ZipFile(path, "w") as archive:
                archive.writestr("consul", b"\x7fELF".ljust(18) + number.to_bytes(2, "little"))
            sums.append(f"{programs.hash_file(path)}  {path.name}\n")
        (release / "consul_1.21.4_SHA256SUMS").write_text("".join(sums))
        quiet = type("Handler", (http.server.SimpleHTTPRequestHandler,), {"log_message": lambda *_: None})
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(quiet, directory=str(release.parent)))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.mirror, self.host = f"http://127.0.0.1:{server.server_port}", self.bundle.hosts["dc1/web1"]

    def find(self, host_type):
        with mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.directory / "cache"), no_proxy="*"):
            return programs.find_program(self.host, host_type, {"mirror": self.mirror}, self.directory).read_bytes()

    def test_each_architecture_gets_its_build(self):
        self.assertEqual([self.find("x86_64")[18], self.find("aarch64")[18]], [62, 183])
        with self.refuses("is for another architecture"):
            self.find("i686")
        with self.refuses("no build for arm"):
            self.find("armv7l")

    def test_a_changed_file_is_rejected(self):
        (self.directory / "mirror/1.21.4/consul_1.21.4_linux_amd64.zip").write_text("other")
        with self.refuses("has the checksum"):
            self.find("x86_64")
        self.assertEqual(list((self.directory / "cache/consulgen").iterdir()), [])

    def test_the_checksum_of_the_inventory_wins(self):
        self.host.conf["sha256"] = ["amd64 " + "0" * 64]
        with self.refuses("expected 0000"):
            self.find("x86_64")


class Variables(unittest.TestCase):
    def test_text_from_the_command_line_has_the_right_type(self):
        given = {"consulgen_timeout": "300", "consulgen_new_cluster": "false", "consulgen_prune": "a, b"}
        settings = runs.parse_variables(given.get)
        self.assertEqual([settings[name] for name in ("timeout", "new_cluster", "prune")], [300, False, {"a", "b"}])


if __name__ == "__main__":
    unittest.main()
