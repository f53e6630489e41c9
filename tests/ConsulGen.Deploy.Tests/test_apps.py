"""What runs do for the applications on top. The lab's restore-apps.sh has the real programs."""

from __future__ import annotations

from simulator import commits
from test_stories import Case

from consulgen_deploy.model.apps import AppKind

DATABASE = AppKind(
    title="Base",
    loss="loses rows",
    key="initialize",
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
        self.write_keys({"db/main/initialize": None, "db/main/leader": "1", "db/main/members/a": "1"})
        self.fails(
            self.story.restore(snapshot=backup, apps=[DATABASE]),
            "Base at db/main/ runs, and loses rows.",
            "1. Note the primary. Now it is web1.\n  2. Stop it on web1.\n  3. Run this command again.",
            "Nothing was changed",
        )
        self.write_keys({"db/main/leader": None, "db/main/members/a": None})
        self.succeeds(self.story.restore(snapshot=backup, apps=[DATABASE]), "consul kv delete -recurse db/main/")

    def test_a_deployment_keeps_the_last_healthy_instance(self) -> None:
        agents = self.story.world.datacenters["dc1"].agents
        next(agent for agent in agents if agent.name == "web2").data.maintenance = "by hand"
        self.story.wait(5)
        self.fails(self.story.deploy(commits.RESTART, limit={"web1"}), "web has no other healthy instance", "outage")
