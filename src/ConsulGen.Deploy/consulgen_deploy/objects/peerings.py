"""Peerings with the other datacenters of the inventory. Each side compares its own imports, and can repair the link."""

from __future__ import annotations

from ..consul import peering
from ..consul.api import Json, call
from ..consul.peering import Side
from ..model.errors import ApiError, DeployError, TimedOut
from .changes import Change, Verb, WriteResult, send_changes
from .kind import ObjectKind, Scope, Stage, record_ownership

KIND = "peering"
MARK_KEY = "consulgen"  # of its Meta, with the bundle's name
SETTLING_SECONDS = 15  # A link connects within 5, and a change of an instance arrives within 1.
FIRST_IMPORT_SECONDS = 60  # Each imported instance is a write of its own.


class Peerings(ObjectKind):
    names = (KIND,)
    plural = "peerings"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_roles(scope))

    def expects_changes(self, scope: Scope) -> bool:
        """Each new leader doubles the dialer's pause before it connects again, up to a minute."""
        return self.is_wanted(scope) and scope.changes_servers

    def compare(self, scope: Scope) -> list[Change]:
        wanted, state = read_roles(scope), scope.state
        if not wanted and not any(name.startswith(f"{KIND}:") for name in state.owners):
            return []
        records = {record["Name"]: record for record in scope.api.read(call("GET", "peerings"))[0] or []}
        changes = [compare_peering(scope, name, records.get(name)) for name in wanted if name in scope.apis]
        for name, record in records.items():
            is_old = name in state.records_of(KIND) or (has_mark(scope, record) and f"{KIND}:{name}" in state.owners)
            if is_old and name not in wanted and record["State"] != peering.DELETING:
                changes.append(Change(Verb.DELETE, KIND, name, peering.call_deletion(name)))
        return [change for change in changes if change]

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        for change in changes:
            if change.verb in (Verb.CREATE, Verb.UPDATE):
                repair(scope, change.name)
        return send_changes(scope.api, changes)

    def record_intent(self, scope: Scope) -> None:
        """The removal of a datacenter confirms that of the peerings with it."""
        for name in read_roles(scope):
            scope.state.owners[f"{KIND}:{name}"] = f"{name}/"

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        known = [name for name in read_roles(scope) if name in scope.apis or name in scope.state.records_of(KIND)]
        record_ownership(scope.state, KIND, known, changes)


def read_roles(scope: Scope) -> Json:
    """For each peer: "dial" or "accept"."""
    return scope.read_json("peerings.json")


def has_mark(scope: Scope, record: Json) -> bool:
    return bool((record.get("Meta") or {}).get(MARK_KEY) == scope.bundle.contract.name)


def compare_peering(scope: Scope, name: str, record: Json | None) -> Change | None:
    """`repair` does the work. The change's request only finds the record afterwards."""
    request = call("GET", "peering/{}", name)
    if record is None:
        return Change(Verb.CREATE, KIND, name, request, details=(f"{scope.datacenter} has no peering with {name}",))
    problems = list_problems(scope, name) and list_problems(scope, name)  # An instance can have changed just now.
    is_foreign = name not in scope.state.records_of(KIND) and not has_mark(scope, record)
    if problems:
        return Change(Verb.UPDATE, KIND, name, request, is_foreign=is_foreign, details=tuple(problems))
    return Change(Verb.ADOPT, KIND, name, None, is_foreign=True) if is_foreign else None


def list_problems(scope: Scope, name: str) -> list[str]:
    """A peer that doesn't answer is a problem too. It doesn't keep the run from comparing this datacenter."""
    own, peer = Side(scope.datacenter, scope.api), Side(name, scope.apis[name])
    try:
        return peering.list_link_problems(own, peer) or peering.list_import_problems(own, peer)
    except ApiError as error:
        return [f"Can't check the peering of {own.name} with {name}: {error}"]


def repair(scope: Scope, name: str) -> None:
    """Raises ApiError if it must be tried again, and DeployError if not even a new peering has the right imports."""
    own, peer = Side(scope.datacenter, scope.api), Side(name, scope.apis[name])
    is_new = not peering.read_record(own, peer)
    if peering.list_link_problems(own, peer):
        acceptor, dialer = (peer, own) if read_roles(scope)[name] == "dial" else (own, peer)
        peering.establish(acceptor, dialer, {MARK_KEY: scope.bundle.contract.name})
    if await_imports(scope, name, SETTLING_SECONDS):
        return
    link_problems = peering.list_link_problems(own, peer)
    if link_problems:
        raise ApiError(link_problems[0])
    if not is_new:  # Only a new stream corrects the imports.
        own.api.require(peering.call_deletion(name))
        raise ApiError(f"{own.name} has wrong imports from {name}, so it gets a new peering")
    if not await_imports(scope, name, FIRST_IMPORT_SECONDS):
        # A restore can leave the last event of a service in the buffer that new subscribers get (agent/consul/stream).
        raise DeployError(
            *(f"{problem}." for problem in list_problems(scope, name)),
            f"A new peering hasn't corrected the imports of {own.name}. If {name} was restored without ConsulGen, its "
            "servers can still send instances from before. Restart them with `consulgen restart`, and deploy again.",
        )


def await_imports(scope: Scope, name: str, seconds: int) -> bool:
    """Whether the link works, and the imports are right, within that time."""
    goal = f"{scope.datacenter} to import the services of {name}"
    try:
        scope.wait_until(goal, lambda: list_problems(scope, name), seconds)
    except TimedOut:
        return False
    return True
