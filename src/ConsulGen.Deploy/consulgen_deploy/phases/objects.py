"""Writes the objects that live in Consul. The phase `credentials` writes those that agents need."""

from collections.abc import Iterator
from functools import partial

from ..objects.kind import ObjectKind, Stage
from ..objects.table import OBJECT_KINDS
from ..policy.leftovers import may_delete_any
from ..rollout.objects import create_scope, decide_write, needs_write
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
                yield decide_write(deployment, kind, datacenter, is_final=not waits_for_deletions)
            elif datacenter in deployment.statuses:
                yield Step(partial(record_matches, deployment, kind, datacenter))


def record_matches(deployment: Deployment, kind: ObjectKind, datacenter: str) -> None:
    changes = deployment.statuses[datacenter].list_changes(*kind.names)
    kind.record_matches(create_scope(deployment, datacenter), changes)
