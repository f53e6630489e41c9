"""Writes keys and prepared queries. It changes only those that a run has written, or has found with the same value."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..consul import keys, queries
from ..consul.changes import Change, send_changes
from ..deployment import Deployment
from ..errors import DeployError, list_names
from ..leftovers import select_changes
from ..needs import waits_for_operator
from ..options import FOREIGN_VALUES
from .objects import has_changes, note_changes
from .step import Step
from .survey import compare_kv

KINDS = (keys.KIND, queries.KIND)


def decide(run: Deployment) -> Iterator[Step]:
    for datacenter in run.apis:
        if waits_for_operator(run, datacenter):
            continue
        has_any = any(run.bundle.read_keys(datacenter)) or bool(run.bundle.read_queries(datacenter))
        if any(has_changes(run, datacenter, kind, in_new_datacenter=has_any) for kind in KINDS):
            yield WriteKv(datacenter, deletes=False)
        if datacenter in run.statuses:
            yield RecordOwned(datacenter)


def describe_locks(run: Deployment, changes: list[Change]) -> Iterator[str]:
    """A write doesn't respect a lock, and a deletion would let a second holder in."""
    names = [change.name for change in select_changes(run, changes, deletes=True) if change.is_locked]
    if names:
        yield f"A session has locked {list_names(names)}. Stop the lock's holder, or set `once: true` for the key."


def describe_foreign_values(run: Deployment, changes: list[Change]) -> Iterator[str]:
    accepted = run.options.accept
    names = [change.prune_name for change in changes if change.is_foreign and change.prune_name not in accepted]
    if names and FOREIGN_VALUES not in accepted:
        yield (
            f"Somebody else has written {list_names(names)}, with other values than the inventory's. To replace them, "
            f"add {run.options.spell_accept(FOREIGN_VALUES)}."
        )


@dataclass
class WriteKv(Step):
    datacenter: str
    deletes: bool

    @property
    def title(self) -> str:
        return f"{'Delete old' if self.deletes else 'Write'} keys and prepared queries in {self.datacenter}"

    def run(self, run: Deployment) -> None:
        run.wait_until(f"{self.datacenter} has its keys and prepared queries", lambda: self._write(run))

    def _write(self, run: Deployment) -> list[str]:
        changes = compare_kv(run, self.datacenter)
        run.statuses[self.datacenter].replace_changes(KINDS, changes)
        conflicts = [*describe_locks(run, changes), *describe_foreign_values(run, changes)]
        if conflicts:
            raise DeployError("\n".join(conflicts))
        problems = []
        for kind, send in ((keys.KIND, keys.send_in_transactions), (queries.KIND, send_changes)):
            selected = [change for change in select_changes(run, changes, self.deletes) if change.kind == kind]
            made, rejected = send(run.apis[self.datacenter], selected)
            note_changes(run, self.datacenter, made)
            problems += rejected
        RecordOwned(self.datacenter).run(run)
        run.save_state()
        return problems


@dataclass
class RecordOwned(Step):
    """What has the bundle's value is ours now. What the bundle no longer has stays ours until it is gone."""

    datacenter: str

    def run(self, run: Deployment) -> None:
        state, changes = run.state[self.datacenter], run.statuses[self.datacenter].list_changes(*KINDS)
        owned = {f"{keys.KIND}:{name}" for name in run.bundle.read_keys(self.datacenter)[0]}
        owned |= {f"{queries.KIND}:{name}" for name in run.bundle.read_queries(self.datacenter)}
        owned -= {change.prune_name for change in changes}.difference(state.owned)
        owned |= {change.prune_name for change in changes if change.is_removal}
        state.note_pruned(*(set(state.owned) - owned))
        state.owned = sorted(owned)
