"""What runs do for the applications on top. The lab's restore-apps.sh has the real programs."""

from __future__ import annotations

import copy
from dataclasses import replace
from typing import Any
from unittest import mock

from consulgen_deploy.model.apps import AppKind, KeyReader
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Cluster, ServiceDefinition
from consulgen_deploy.model.errors import ApiError
from consulgen_deploy.phases.data import restore
from consulgen_deploy.phases.health.outages import list_lost_selections
from consulgen_deploy.phases.inspection import apps
from consulgen_deploy.policy.services import list_changed_fields

from simulator import commits
from simulator.world import Watcher
from test_stories import Case

DATABASE = AppKind(
    title="Base",
    loss="loses rows",
    keys=["initialize", "config"],
    lock="leader",
    running="members/",
    before=["Note the primary{holder}.", "Stop it on {hosts}."],
    after=["Delete its keys: {delete}"],
)


class Apps(Case):
    def write_keys(self, sessions: dict[str, str | None]) -> None:
        log = self.story.world.datacenters["dc1"].log
        assert log
        for key, session in sessions.items():
            log.store.kv[key] = {"Key": key, "Value": "", "Flags": 0, "ModifyIndex": 1, "Session": session}

    def test_a_restore_waits_until_an_application_that_the_cluster_shows_has_stopped(self) -> None:
        backup = self.story.run_backup()
        self.write_keys({"db/main/initialize": None, "db/main/config": None})
        self.write_keys({"db/main/leader": "1", "db/main/members/a": "1"})
        self.fails(
            self.story.restore(snapshot=backup, apps=[DATABASE]),
            "Base at db/main/ runs, and loses rows.",
            "1. Note the primary. Now it is web1.\n  2. Stop it on web1.\n  3. Run this command again.",
            "Nothing was changed",
        )
        self.write_keys({"db/main/leader": None, "db/main/members/a": None})
        self.succeeds(self.story.restore(snapshot=backup, apps=[DATABASE]), "consul kv delete -recurse db/main/")

    def test_a_restore_lists_the_restart_of_each_reader_of_its_keys(self) -> None:
        readers = [KeyReader("dc1", "shop", ["web1", "web2"]), KeyReader("dc2", "billing", ["app1"])]
        outcomes = self.story.restore(snapshot=self.story.run_backup(), key_readers=readers)
        self.succeeds(outcomes, "Pending: Restart shop on web1")
        self.assertNotIn("billing", outcomes.text)

    def test_keys_that_only_resemble_an_application_get_no_advice_to_delete_them(self) -> None:
        backup = self.story.run_backup()
        names = ["shop/initialize", "safe/keyring", "safe/secret/initialize", "safe/secret/config"]
        self.write_keys(dict.fromkeys(names))
        safe = AppKind(title="Safe", loss="loses secrets", keys=["keyring"], after=["Unseal it."])
        outcomes = self.story.restore(snapshot=backup, apps=[DATABASE, safe])
        self.succeeds(outcomes, "Safe at safe/", "Unseal it.")
        self.assertNotIn("kv delete", outcomes.text)

    def test_a_restore_refuses_if_it_can_not_look_or_an_application_starts_after_the_question(self) -> None:
        backup = self.story.run_backup()
        with mock.patch.object(apps, "read_restore_impact", side_effect=ApiError("It takes too long")):
            self.fails(self.story.restore(snapshot=backup, apps=[DATABASE]), "apps-running", "Nothing was changed")
        keys = {"db/initialize": None, "db/config": None, "db/members/a": "1"}
        with mock.patch.object(restore, "join_clients", lambda run, datacenter: self.write_keys(keys)):
            outcomes = self.story.restore(snapshot=backup, apps=[DATABASE])
        self.fails(outcomes, "Base at db/ runs")
        self.assertNotIn("dc1: restored", outcomes.text)

    def test_the_preview_of_a_deployment_names_a_leader_whose_agent_restarts(self) -> None:
        self.write_keys({"db/main/leader": "1"})
        kinds = [replace(DATABASE, instances=[{"datacenter": "dc1", "prefix": "db/main/", "hosts": ["web1", "web2"]}])]
        with mock.patch.object(Watcher, "confirm", return_value=None) as confirm:
            for limit, count in (({"web1"}, 1), ({"web2"}, 0)):
                self.story.deploy(commits.RESTART, limit=limit, apps=kinds, asks=True)
                starts = [text.partition(":")[0] for text in confirm.call_args[0][0]["side_effects"]]
                self.assertEqual(starts, ["web1 leads Base at db/main/", "Warning"] * count)  # Its session ends too.

    def test_the_host_that_leads_an_application_restarts_last(self) -> None:
        self.write_keys({"db/main/leader": "1"})
        kinds = [replace(DATABASE, instances=[{"datacenter": "dc1", "prefix": "db/main/", "hosts": ["web1", "web2"]}])]
        self.succeeds(self.story.restart(apps=kinds, is_check=True), "5. Restart web2\n  6. Restart web1")

    def test_a_deployment_keeps_the_last_healthy_instance(self) -> None:
        agents = self.story.world.datacenters["dc1"].agents
        next(agent for agent in agents if agent.name == "web2").data.maintenance = "by hand"
        self.story.wait(5)
        self.fails(self.story.deploy(commits.RESTART, limit={"web1"}), "web has no other healthy instance", "outage")

    def test_an_old_host_stays_until_another_instance_is_healthy(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        others = [agent for agent in self.story.world.datacenters["dc1"].agents if agent.name in ("web1", "web2")]
        for agent in others:
            agent.data.maintenance = "by hand"
        self.story.wait(5)
        outcomes = self.story.deploy(commits.BASE, prune_all=True)
        self.fails(outcomes, "other hosts to take over from web3", "web has no other healthy instance", "outage")
        others[0].data.maintenance = ""
        self.succeeds(self.story.deploy(commits.BASE, prune_all=True), "web3: removed")

    def test_a_healthy_instance_without_the_tag_is_no_replacement(self) -> None:
        def create_instance(node: str, status: str, tags: list[str]) -> dict[str, Any]:
            return {"Node": {"Node": node}, "Service": {"Service": "db", "Tags": tags}, "Checks": [{"Status": status}]}

        running = [create_instance("db1", "passing", ["main", "db1"]), create_instance("db2", "passing", [])]
        self.assertEqual(list_lost_selections(running, {"db1"}, set()), [])
        starting = create_instance("db3", "critical", ["main"])
        self.assertEqual(list_lost_selections([*running, starting], {"db1"}, set()), ["main.db"])
        healthy = create_instance("db3", "passing", ["main"])
        self.assertEqual(list_lost_selections([*running, healthy], {"db1"}, set()), [])

    def test_a_renamed_host_is_replaced_only_while_another_instance_is_healthy(self) -> None:
        self.succeeds(self.story.deploy(commits.ONE_MORE_CLIENT))
        others = [agent for agent in self.story.world.datacenters["dc1"].agents if agent.name in ("web1", "web2")]
        for agent in others:
            agent.data.maintenance = "by hand"
        self.story.wait(5)
        outcomes = self.story.deploy(commits.RENAMED_CLIENT, prune_all=True)
        self.fails(outcomes, "other hosts to take over from web3", "web has no other healthy instance")
        others[0].data.maintenance = ""
        self.succeeds(self.story.deploy(commits.RENAMED_CLIENT, prune_all=True), "web3: removed")

    def test_the_last_instance_stays_while_its_optional_successor_is_off(self) -> None:
        machine = self.story.find_machine("web2")
        self.succeeds(self.story.deploy(commits.ONE_CLIENT, prune_all=True))
        machine.power_off()
        outcomes = self.story.deploy(commits.OPTIONAL_SUCCESSOR, prune_all=True)
        self.fails(outcomes, "other hosts to take over from web1", "web has no other healthy instance")
        self.story.heal()
        self.succeeds(self.story.deploy(commits.OPTIONAL_SUCCESSOR, prune_all=True), "web1: removed")

    def test_the_preview_of_a_restart_names_a_service_with_one_instance(self) -> None:
        self.assertNotIn("only healthy instance", self.story.restart(is_check=True).text)
        agent = next(agent for agent in self.story.world.datacenters["dc1"].agents if agent.name == "web2")
        agent.data.external_services["cache"] = {"Service": "cache"}
        self.story.wait(5)
        self.succeeds(self.story.restart(is_check=True), "web2 has the only healthy instance of cache.")

    def test_a_deployment_restores_a_service_that_an_application_has_replaced(self) -> None:
        agent = next(agent for agent in self.story.world.datacenters["dc1"].agents if agent.name == "web2")
        agent.data.external_services["web"] = {"Service": "web", "Port": 1, "Address": "10.9.9.9", "Tags": ["own"]}
        self.story.wait(5)
        text = self.story.deploy(is_check=True).text
        self.assertIn("The service web on web2 differs from the inventory (port, address, tags", text)
        self.succeeds(self.story.deploy(), "Reload web2")
        self.succeeds(self.story.deploy(), "nothing to do")

    def test_an_application_may_add_checks_and_override_tags_but_not_replace_a_check(self) -> None:
        wanted = ServiceDefinition(checks={"ours": "tcp"})
        found = ServiceDefinition(port=1, address="", tags=["primary"], checks={"own": "ttl", "ours": "tcp"})
        self.assertEqual(list_changed_fields(wanted, found, {"own": "ttl", "ours": "tcp"}), [])
        self.assertEqual(list_changed_fields(wanted, {**found, "checks": {}}, {}), ["check ours"])
        service = 'registration {"service_id": "web", "service": "web"}'
        check = 'registration {"service_id": "web", "check_id": "service:web", "check_type": "ttl"}'
        with self.reporting("check", f"{service}\n{check}"):
            self.assertIn("(check service:web). An application uses this ID", self.story.deploy(is_check=True).text)

    def test_an_app_that_keeps_its_old_permissions_needs_a_reload(self) -> None:
        read_acl = Bundle.read_acl

        def deploy(access: str) -> str:
            def add_role(bundle: Bundle, cluster: Cluster) -> dict[str, Any]:
                acl = copy.deepcopy(read_acl(bundle, cluster))  # All tests share the bundle.
                acl["policies"]["keys"] = {"description": "", "rules": f'key "a" {{ policy = "{access}" }}'}
                acl["roles"] = {"readers": {"policies": ["keys"]}}
                acl["tokens"]["dc1.web1.agent"].update(roles=["readers"], reload={"app": "render", "host": "web1"})
                return acl

            with mock.patch.object(Bundle, "read_acl", add_role):
                return self.story.deploy().text

        for access, count in (("deny", 1), ("deny", 0), ("read", 1)):
            text = deploy(access)
            self.assertEqual(text.count("Reload render on web1, because its permissions have changed."), count, text)
