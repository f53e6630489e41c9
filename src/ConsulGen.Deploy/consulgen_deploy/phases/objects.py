"""Writes the objects that live in Consul. The phase `credentials` writes those that agents need."""

from collections.abc import Iterator
from dataclasses import dataclass

from ..objects.kind import ObjectKind, Stage
from ..objects.table import OBJECT_KINDS
from ..policy.leftovers import may_delete_any
from ..rollout.objects import WriteObjects, choose_verb, create_scope, needs_write
from ..rollout.step import Step
from ..run.deployment import Deployment


def decide_after_servers(deployment: Deployment) -> Iterator[Step]:
    return decide(deployment, Stage.AFTER_SERVERS)


def decide_after_clients(deployment: Deployment) -> Iterator[Step]:
    return decide(deployment, Stage.AFTER_CLIENTS)


def decide(deployment: Deployment, stage: Stage) -> Iterator[Step]:
    for datacenter in deployment.apis:
        for kind in OBJECT_KINDS:
            if kind.stage is not stage:
                continue
            if needs_write(deployment, kind, datacenter):
                waits_for_deletions = not kind.retries_rejections and may_delete_any(deployment, datacenter, kind)
                yield WriteObjects(
                    kind, datacenter, is_final=not waits_for_deletions, verb=choose_verb(deployment, kind, datacenter)
                )
            elif datacenter in deployment.statuses:
                yield RecordMatches(kind, datacenter)


@dataclass
class RecordMatches(Step):
    kind: ObjectKind
    datacenter: str

    def execute(self, deployment: Deployment) -> None:
        changes = deployment.statuses[self.datacenter].list_changes(*self.kind.names)
        self.kind.record_matches(create_scope(deployment, self.datacenter), changes)
