"""Runs the engine's phases for objects, without hosts. The deployment state is in memory."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from unittest import mock

from simulator.world import Killed, Outcomes

from consulgen_deploy.consul.api import Api, Request, Response, Transport
from consulgen_deploy.consul.keyring import Keyring
from consulgen_deploy.entry.engine import run_workflow
from consulgen_deploy.entry.standalone import NoMachines
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Contract
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.state import Parts
from consulgen_deploy.objects.table import OBJECT_KINDS
from consulgen_deploy.phases import credentials, objects, prune
from consulgen_deploy.phases.step import Step, as_phase
from consulgen_deploy.policy import ownership, refusals
from consulgen_deploy.policy.observations import AgentStatus, DatacenterStatus, TokenStatus
from consulgen_deploy.run.deployment import Deployment, Environment
from consulgen_deploy.run.operator import Operator
from consulgen_deploy.workflows import Workflow

from .clusters import NODE, Clusters

Files = dict[str, Any]  # by their paths in the bundle: texts, or the content of JSON files


class MemoryBundle(Bundle):
    """It has one server in dc1. The key "contract" of the files changes deploy/contract.json."""

    def __init__(self, files: Files, token: str, datacenters: list[str]) -> None:
        self._contents = {
            path: (one if isinstance(one, str) else json.dumps(one)).encode() for path, one in files.items()
        }
        self.version = "0.0.0"
        self._hashes = dict.fromkeys(files, "")
        self._shared_paths = list(files)
        self._directories, self._acls = {}, {}
        self._settings = {f"dc1/{NODE}": mock.Mock(agent_token="")}
        server = {"datacenter": "dc1", "name": NODE, "identity": "1", "role": "server", "node": NODE}
        clusters = [
            {"name": name, "secrets": "", "needs_secrets": False, "datacenters": [name]} for name in datacenters
        ]
        contract = {
            "name": "prod",
            "accepted_risks": [],
            "versions": {},
            "autopilot": {},
            "pools": [],
            "external_hosts": False,
            "clusters": [{**cluster, "management_token": {"value": token}} for cluster in clusters],
            "hosts": [{**server, "address": "127.0.0.1", "machine": "1"}],
        }
        self.contract = Contract({**contract, **files.get("contract", {})})


@dataclass
class Runs:
    """The runs of one inventory."""

    clusters: Clusters
    datacenters: list[str]
    parts: Parts = field(default_factory=dict)
    snapshots: int = 0
    writes_left: int = -1  # round trips. The run is killed when Consul has answered the last one.

    def run(self, files: Files, token: str = "", killed_after: int = -1, **options: Any) -> Outcomes:
        """token: one that the operator gives. options: of Options."""
        outcomes, self.writes_left = Outcomes(), killed_after
        environment = Environment(NoMachines(), Operator(outcomes.lines.append), self.clusters.clock, str, {NODE})
        bundle = MemoryBundle(files, self.clusters.token, self.datacenters)
        deployment = Deployment(bundle, Options(**{"timeout": 30, **options}), environment)
        change = [as_phase(prepare), objects.decide_snapshots, write_acls, objects.decide_after_servers]
        change += [objects.decide_after_clients, prune.decide, as_phase(verify)]
        workflow = Workflow([lambda _: self._connect(deployment, token), survey, refuse], change)
        with (
            mock.patch.object(objects, "changes_servers", return_value=False),
            mock.patch.object(objects, "save_snapshot", self._count_snapshot),
            contextlib.suppress(Killed),
        ):
            deployment.result.summary = "ended."
            outcomes.result = run_workflow(deployment, workflow)
        return outcomes

    def _count_snapshot(self, *_: object) -> None:
        self.snapshots += 1

    def _connect(self, deployment: Deployment, token: str) -> None:
        for name in self.datacenters:
            login = deployment.login_of(name)
            login.token, login.is_given = token or login.token, bool(token)
            deployment.apis[name] = Api([KillingTransport(self.clusters.connect(name), self)], login)
            deployment.agents[f"{name}/"] = AgentStatus(token=TokenStatus.ACCEPTED)
        deployment.api_of = lambda host: deployment.apis["dc1"]
        deployment.reports[f"dc1/{NODE}"] = mock.Mock(registrations={})
        deployment.stores["dc1"] = mock.Mock(save=self.parts.update)
        deployment.state.merge(self.parts, set())
        deployment.note_state_as_saved()


@dataclass
class KillingTransport:
    transport: Transport
    runs: Runs
    name: str = NODE

    def send(self, requests: list[Request]) -> list[Response]:
        responses = self.transport.send(requests)
        if any(request.method != "GET" for request in requests):
            self.runs.writes_left -= 1
            if self.runs.writes_left == 0:
                raise Killed
        return responses


def survey(deployment: Deployment) -> None:
    for name in deployment.apis:
        changes = objects.compare_objects(deployment, name)
        deployment.statuses[name] = DatacenterStatus({}, {}, [], {}, {}, changes, Keyring(), [], None, {})


def refuse(deployment: Deployment) -> None:
    problems = list(refusals.find_unconfirmed_removals(deployment))
    for name, status in deployment.statuses.items():
        problems += ownership.describe_conflicts(deployment, name, status.changes)
    if problems:
        raise DeployError(*problems)


def prepare(deployment: Deployment) -> None:
    for name in deployment.apis:
        for kind in OBJECT_KINDS:
            kind.before_changes(objects.create_scope(deployment, name))
    deployment.save_state()


def write_acls(deployment: Deployment) -> Iterator[Step]:
    return credentials.decide_objects(deployment, "dc1", is_final=True)


def verify(deployment: Deployment) -> None:
    survey(deployment)
    deployment.save_state()
    if deployment.list_changes():
        raise DeployError(*map(str, deployment.list_changes()))
