"""Runs the engine's phases for objects, without hosts. The deployment state is in memory."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass, field, fields, replace
from typing import Any
from unittest import mock

from consulgen_deploy.consul.api import Api, Request, Response, Transport
from consulgen_deploy.consul.keyring import Keyring
from consulgen_deploy.entry.engine import run_workflow
from consulgen_deploy.entry.standalone import NoMachines
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Contract, FirstVersions
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.options import Options
from consulgen_deploy.model.state import Parts
from consulgen_deploy.objects.table import OBJECT_KINDS
from consulgen_deploy.phases.data import credentials, object_changes, prune
from consulgen_deploy.phases.data.object_changes import (
    decide_objects_after_clients,
    decide_objects_after_servers,
    decide_snapshots_before_overwrites,
)
from consulgen_deploy.phases.inspection import object_status
from consulgen_deploy.phases.inspection.object_status import compare_and_record_objects, create_scope
from consulgen_deploy.phases.step import Step, as_phase
from consulgen_deploy.policy import ownership, refusals
from consulgen_deploy.policy.facts import Facts
from consulgen_deploy.policy.observations import AgentStatus, DatacenterStatus, TokenStatus, api_agent_key
from consulgen_deploy.run.environment import Environment
from consulgen_deploy.run.operator import Operator
from consulgen_deploy.run.run import Run
from consulgen_deploy.workflows import Workflow

from simulator.world import Killed, Outcomes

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
            "first_versions": {feature.name: "0.0.0" for feature in fields(FirstVersions)},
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
        run = Run(bundle, Options(**{"timeout": 30, **options}), environment)
        change = [
            as_phase(prepare),
            decide_snapshots_before_overwrites,
            write_acls,
            decide_objects_after_servers,
        ]
        change += [decide_objects_after_clients, prune.decide_pruning, as_phase(verify)]
        workflow = Workflow([lambda _: self._connect(run, token), observe, refuse], change)
        with (
            mock.patch.object(object_status, "changes_servers", return_value=False),
            mock.patch.object(object_changes, "save_snapshot", self._count_snapshot),
            contextlib.suppress(Killed),
        ):
            run.result.summary = "ended."
            outcomes.result = run_workflow(run, workflow)
        return outcomes

    def _count_snapshot(self, *_: object) -> None:
        self.snapshots += 1

    def _connect(self, run: Run, token: str) -> None:
        for name in self.datacenters:
            login = run.logins[name]
            login.token, login.is_given = token or login.token, bool(token)
            run.connections.apis[name] = Api([KillingTransport(self.clusters.connect(name), self)], login)
            run.observe(run.observed.with_agents({api_agent_key(name): AgentStatus(token=TokenStatus.ACCEPTED)}))
        run.connections.api_of = lambda host: run.connections.apis["dc1"]
        run.observe(
            replace(
                run.observed,
                reports={f"dc1/{NODE}": mock.Mock(registrations=[])},
                connected_datacenters=self.datacenters,
            )
        )
        run.stores["dc1"] = mock.Mock(save=self.parts.update)
        run.state.merge(self.parts, set(), {})
        run.note_state_as_saved()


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


def observe(run: Run) -> None:
    for name in run.connections.apis:
        changes = compare_and_record_objects(run, name)
        run.observe(
            run.observed.with_datacenter(name, DatacenterStatus({}, {}, [], {}, {}, changes, Keyring(), [], None, {}))
        )


def refuse(run: Run) -> None:
    problems = list(refusals.find_unconfirmed_removals(run.facts))
    for name, status in run.observed.datacenters.items():
        problems += ownership.describe_conflicts(run.facts, name, status.changes)
    if problems:
        raise DeployError(*problems)


def prepare(run: Run) -> None:
    for name in run.connections.apis:
        for kind in OBJECT_KINDS:
            kind.before_changes(create_scope(run, name))
    run.save_state()


def write_acls(facts: Facts) -> Iterator[Step]:
    return credentials.decide_acl_objects(facts, "dc1", is_final=True)


def verify(run: Run) -> None:
    observe(run)
    run.save_state()
    if run.observed.list_changes():
        raise DeployError(*map(str, run.observed.list_changes()))
