"""Writes what lives in each datacenter: auth methods, configuration entries, and autopilot's settings."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..consul import auth_methods, entries
from ..consul.changes import Change, Verb, send_changes
from ..deployment import Deployment
from ..errors import DeployError, list_names
from ..leftovers import select_changes
from ..needs import waits_for_operator
from .step import Step
from .survey import compare_auth_methods, compare_autopilot


def decide(run: Deployment) -> Iterator[Step]:
    for datacenter in run.apis:
        if waits_for_operator(run, datacenter):
            continue
        if has_changes(run, datacenter, auth_methods.KIND, bool(run.bundle.read_auth_methods(datacenter))):
            yield WriteAuthMethods(datacenter, deletes=False)
        if has_changes(run, datacenter, "entry", bool(run.bundle.read_entries(datacenter))):
            yield WriteEntries(datacenter, deletes=False)
        if has_changes(run, datacenter, "setting", in_new_datacenter=False):
            yield WriteAutopilot(datacenter)


def has_changes(run: Deployment, datacenter: str, kind: str, in_new_datacenter: bool) -> bool:
    """in_new_datacenter: the answer in the preview of a first start."""
    if datacenter not in run.statuses:
        return in_new_datacenter
    return bool(select_changes(run, run.statuses[datacenter].list_changes(kind), deletes=False))


def send_and_show(run: Deployment, datacenter: str, changes: list[Change]) -> list[str]:
    """Returns a sentence for each change that Consul rejects."""
    deleted = [change.prune_name for change in changes if change.verb is Verb.DELETE]
    if deleted:  # If the run is killed, the same command must still be valid.
        run.state[datacenter].note_pruned(*deleted)
        run.save_state()
    made, problems = send_changes(run.apis[datacenter], changes)
    note_changes(run, datacenter, made)
    return problems


def note_changes(run: Deployment, datacenter: str, made: list[Change]) -> None:
    groups: dict[str, list[str]] = {}
    for change in made:
        verb = "delete" if change.is_removal else change.verb.value
        groups.setdefault(f"{verb}d {change.kind}", []).append(change.name)
    for text, names in groups.items():
        unique = list(dict.fromkeys(names))
        run.show_consul_change(datacenter, f"{text} {list_names(unique)}", len(unique))
    done = {(change.verb, change.prune_name) for change in made}
    status = run.statuses[datacenter]
    status.changes = [change for change in status.changes if (change.verb, change.prune_name) not in done]


@dataclass
class WriteAuthMethods(Step):
    """Consul fetches a method's keys when it is written. If they come from an app, that may not run yet."""

    datacenter: str
    deletes: bool

    @property
    def title(self) -> str:
        return f"{'Delete old' if self.deletes else 'Write'} auth methods in {self.datacenter}"

    def run(self, run: Deployment) -> None:
        run.wait_until(f"{self.datacenter} has its auth methods", lambda: self._write(run))

    def _write(self, run: Deployment) -> list[str]:
        methods = run.bundle.read_auth_methods(self.datacenter)
        changes = select_changes(run, compare_auth_methods(run, self.datacenter), self.deletes)
        problems = []
        for name in dict.fromkeys(change.name for change in changes):
            rejected = send_and_show(run, self.datacenter, [change for change in changes if change.name == name])
            if rejected and "fetching keys" in rejected[0] and "waits_for" in methods[name]:
                run.progress.waiting_auth_methods.add((self.datacenter, name))
            else:
                problems += rejected
        return problems


@dataclass
class WriteEntries(Step):
    datacenter: str
    deletes: bool

    @property
    def title(self) -> str:
        return f"{'Delete old' if self.deletes else 'Write'} configuration entries in {self.datacenter}"

    def run(self, run: Deployment) -> None:
        problems = run.retry(f"{self.datacenter} has its configuration entries", lambda: self._write(run))
        # Before the phase `prune`, an entry can fail because an old one must go first.
        if problems and self.deletes:
            raise DeployError("\n".join(problems))

    def _write(self, run: Deployment) -> list[str]:
        api, state = run.apis[self.datacenter], run.state[self.datacenter]
        wanted = run.bundle.read_entries(self.datacenter)
        changes = entries.compare_entries(api, wanted, state.entries, state.deleted_entries)
        changes = select_changes(run, changes, self.deletes)
        self._record_deletions(run, [change.name for change in changes if change.is_removal])
        made, problems = send_changes(api, changes)
        note_changes(run, self.datacenter, made)
        for change in made:
            if change.is_removal:
                state.entries.pop(change.name, None)
                state.note_pruned(change.prune_name)
        written = {change.name: wanted[change.name] for change in made if not change.is_removal}
        state.entries.update(entries.describe_entries(api, written))
        return problems

    def _record_deletions(self, run: Deployment, names: list[str]) -> None:
        state = run.state[self.datacenter]
        records = {name: state.entries[name] for name in names if name in state.entries}
        for name, index in entries.read_create_indexes(run.apis[self.datacenter], records).items():
            record = state.deleted_entries.setdefault(name, {"tenancy": records[name]["tenancy"], "indexes": []})
            record["indexes"].append(index)
        if records:
            run.save_state()


@dataclass
class WriteAutopilot(Step):
    """The servers have their new files by now, so they know the values."""

    datacenter: str

    @property
    def title(self) -> str:
        return f"Write autopilot's settings in {self.datacenter}"

    def run(self, run: Deployment) -> None:
        def write() -> list[str]:
            return send_and_show(run, self.datacenter, compare_autopilot(run, self.datacenter))

        run.wait_until("autopilot has its settings", write)
