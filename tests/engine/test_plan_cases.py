"""Each case of `consulgen plan` also runs through the engine, and both must give the same steps.

run.py builds each case into $ENGINE_FIXTURES/plan/NAME: old/ and new/ with the bundles, old-secrets/ and
new-secrets/, and plan.json.
"""

from __future__ import annotations

import json
import os
import re
import unittest
from pathlib import Path
from typing import Any

from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Host
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.secrets import Secrets, decrypt_with_command
from consulgen_deploy.policy.approvals import compute_approval

from simulator.machine import Unit
from simulator.model import Installation
from simulator.world import ORDER, Outcomes, World

CASES = Path(os.environ["ENGINE_FIXTURES"], "plan")
# The risks whose cause the engine can see in the running cluster.
VISIBLE_RISKS = {"version-downgraded", "upgrade-skips-versions", "acl-enforced", "all-servers-replaced"}
# The cases that don't agree, with the start of their disagreement. The test fails if one of them starts to agree.
DISAGREEMENTS = {
    # The plan reloads the agents, but their files stay the same once the values of the secrets are in them.
    "renamed-secret": "The plan has [('c1', 'reloaded')",
    # Its ACLs deny everything, and it has no management token for the engine.
    "upgrade-to-policies": "The old inventory doesn't deploy.",
}
# What the engine prints for each host of a stage. Firewall rules and other files aren't compared.
VERBS = {
    "bootstrap": ["started"],
    "add": ["started"],
    "replace": ["removed", "started"],
    "reload": ["reloaded"],
    "restart": ["restarted"],
    "remove": ["removed"],
}
# Patterns of what it prints for the stages without hosts.
SIGNS = {
    "snapshot": "saved a snapshot on",
    "write-entries": "> Write configuration entries",
    "write-keys": "> Write (keys|prepared queries)",
    "open-firewalls": "> Load new firewall rules",
}


class Case:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.plan: dict[str, Any] = json.loads((directory / "plan.json").read_text())
        self.world = World(seed=0)

    def deploy(self, side: str, **options: Any) -> Outcomes:
        bundle = Bundle(next((self.directory / side).iterdir()))
        secrets = str(self.directory / f"{side}-secrets")
        self.world.use(bundle)
        self.run_unmanaged_agents(bundle, secrets)
        outcomes = self.world.run(bundle, Options(secrets=secrets, **options))
        self.world.sleep(60)
        return outcomes

    def run_unmanaged_agents(self, bundle: Bundle, directory: str) -> None:
        """Their owners have made their part of the change before."""
        wanted = {host.key: host for host in bundle.contract.unmanaged if host.is_agent}
        for machine in self.world.machines.values():
            for name, unit in list(machine.units.items()):
                host = wanted.get(name) or bundle.contract.hosts.get(name)  # or one that is taken over
                if "/" in name and unit.agent and (host is None or host.identity != unit.installed.host.identity):
                    machine.stop(machine.units.pop(name).agent or unit.agent, leaves=True)
        for key, host in wanted.items():
            machine = self.world.machine_of(host)
            if not any(unit.installed.host.key == key for unit in machine.units.values()):
                machine.units[key] = Unit(self.describe_unmanaged(bundle, host, directory))
                machine.start(machine.units[key])
        self.world.sleep(20)

    def describe_unmanaged(self, bundle: Bundle, host: Host, directory: str) -> Installation:
        conf = {"unit": [host.key], "data_dir": [f"/{host.key}"], "service_manager": ["other"]}
        conf.update(datacenter=[host.datacenter], node=[host.name], role=[host.role], identity=[host.identity])
        is_alone = (
            not bundle.contract.servers_in(host.datacenter) if host.datacenter in bundle.contract.datacenters else True
        )
        expected = len(bundle.contract.unmanaged_servers_in(host.datacenter)) if is_alone else 99
        primaries = {name: one for cluster in bundle.contract.clusters for name, one in cluster.primaries.items()}
        text = f"bootstrap_expect = {expected}\nprimary_datacenter = {primaries.get(host.datacenter, host.datacenter)}"
        files = {"consul.hcl": text.encode()}
        installation = Installation(host, conf, files, {"consul.hcl": "restart"})
        if host.datacenter in bundle.contract.datacenters:
            cluster = bundle.contract.cluster_of(host.datacenter)
            secrets = Secrets(bundle.contract.name, cluster, directory, decrypt_with_command)
            installation.gossip_key = secrets.resolve(cluster.gossip_key)
            installation.configured_token = secrets.resolve(cluster.management_token)
        return installation

    def find_disagreement(self) -> str:
        first = self.deploy("old", new_cluster=True)
        if not first.is_green:
            return f"The old inventory doesn't deploy.\n{first.text}"
        confirmations = {"prune": set(self.plan["prune"]), "new_cluster": self.plan["new_cluster"]}
        # For a blocked plan, the test is about the risks that the engine sees by itself.
        sources = [Bundle(next((self.directory / side).iterdir())).read_source() for side in ("old", "new")]
        is_blocked = self.plan["verdict"] == "blocked"
        confirmations["approval"] = {compute_approval(*sources) if is_blocked else self.plan["approval"]}
        if is_blocked:
            visible = VISIBLE_RISKS & {risk["rule"] for risk in self.plan["risks"] if risk["severity"] == "error"}
            outcomes = self.deploy("new", **confirmations) if visible else None
            is_refused = outcomes is None or "failed. Nothing was changed" in outcomes.text
            return "" if is_refused or not outcomes else f"The plan blocks {visible}.\n{outcomes.text}"
        outcomes = self.deploy("new", **confirmations)
        problem = self.compare_steps(outcomes.text) if outcomes.is_green else "The engine fails."
        return problem and f"{problem}\n{self.plan['order']} {self.plan['prune']}\n{outcomes.text}"

    def has_service(self, key: str) -> bool:
        """False for a load balancer in the proxy of another one."""
        bundle = Bundle(next((self.directory / "new").iterdir()))
        host = bundle.contract.hosts[key]
        proxies = [one for one in bundle.contract.hosts.values() if one.machine == host.machine and not one.is_agent]
        return host not in proxies[1:]

    def compare_steps(self, output: str) -> str:
        done = ORDER["list_events"](output)
        for stage in self.plan["stages"]:
            verbs = VERBS.get(stage["action"], [])
            events = [(key, verb) for key in stage["hosts"] for verb in verbs]
            planned = [(key.split("/")[1], verb) for key, verb in events if verb != "started" or self.has_service(key)]
            # Within a stage, the order depends on the leader.
            taken = done[: len(planned)]
            if stage["action"] == "replace":  # The stage names only the new hosts. The old ones are those to prune.
                planned, taken = (
                    [(name if verb == "started" else "", verb) for name, verb in events] for events in (planned, taken)
                )
            if sorted(planned) != sorted(taken):
                return f"The plan has {planned}, but the engine went on with {done}."
            del done[: len(planned)]
        if done:
            return f"The plan lacks {done}."
        actions = {stage["action"] for stage in self.plan["stages"]}
        different = [action for action, sign in SIGNS.items() if (action in actions) != bool(re.search(sign, output))]
        return f"They disagree about {different}." if different else ""


class PlanCases(unittest.TestCase):
    def test_the_engine_takes_the_steps_of_the_plan(self) -> None:
        directories = sorted(CASES.glob(os.environ.get("PLAN_CASE", "*")))
        self.assertTrue(directories)
        for directory in directories:
            with self.subTest(directory.name):
                disagreement = Case(directory).find_disagreement()
                expected = DISAGREEMENTS.get(directory.name, "")
                self.assertEqual(disagreement[: len(expected) or None], expected, disagreement)
