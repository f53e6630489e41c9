"""Peerings with the other datacenters of the inventory. Each side compares its own imports, and can repair the link."""

from __future__ import annotations

from ..consul import peering
from ..consul.api import Json, call
from ..consul.peering import Side
from ..model.errors import ApiError, DeployError, TimedOut, list_names
from ..model.state import ObjectRecord
from .changes import Change, Item, Verb, WriteResult, send_changes
from .kind import ObjectKind, Scope, Stage

KIND = "peering"
MARK_KEY = "consulgen"  # of its Meta, with the bundle's name. It is a label for people.
SETTLING_SECONDS = 15  # A link connects within 5, and a change of an instance arrives within 1.
FIRST_IMPORT_SECONDS = 60  # Each imported instance is a write of its own.


class Peerings(ObjectKind):
    names = (KIND,)
    plural = "peerings"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_roles(scope))

    def expects_changes(self, scope: Scope) -> bool:
        """Whether servers change. Each new leader doubles the dialer's pause before it connects again."""
        return self.is_wanted(scope) and scope.changes_servers

    def read(self, scope: Scope) -> list[Item]:
        """Returns items without fields. `repair` does the work, and their request only finds the record afterwards."""
        wanted, known = read_roles(scope), [name for name, _ in scope.list_known(KIND)]
        if not wanted and not known:
            return []
        [listed] = scope.api.read(call("GET", "peerings"))
        records = {record["Name"]: record for record in listed or [] if record["State"] != peering.DELETING}
        items = []
        for name in dict.fromkeys([*wanted, *known]):
            item = Item(KIND, name, remove=peering.call_deletion(name), grants_access=True)
            if name in records:
                item.live, item.identity = {}, records[name]["ID"]
            if name in wanted and name not in scope.apis:
                continue
            if name in wanted:
                item.wanted, item.write = {}, call("GET", "peering/{}", name)
                missing = f"{scope.datacenter} has no peering with {name}"
                item.problems = tuple(list_problems(scope, name) if name in records else [missing])
            items.append(item)
        return items

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        for change in changes:
            if change.verb in (Verb.CREATE, Verb.UPDATE):
                repair(scope, change.name)
        return send_changes(scope.api, changes)

    def before_changes(self, scope: Scope) -> None:
        """Makes each peer the owner of its peering. The removal of a datacenter then confirms that of the peering."""
        for name in read_roles(scope):
            scope.state.owners[f"{KIND}:{name}"] = f"{name}/"


def read_roles(scope: Scope) -> Json:
    """Returns "dial" or "accept" for each peer."""
    return scope.read_json("peerings.json")


def list_problems(scope: Scope, name: str) -> list[str]:
    """Returns why the peering doesn't work. A peer that doesn't answer is such a reason, and not an error."""
    own, peer = Side(scope.datacenter, scope.api), Side(name, scope.apis[name])
    try:
        return peering.list_link_problems(own, peer) or list_import_problems(scope, own, peer)
    except ApiError as error:
        return [f"Can't check the peering of {own.name} with {name}: {error}"]


def list_import_problems(scope: Scope, own: Side, peer: Side) -> list[str]:
    """Returns a sentence if imports stay wrong. Raises ApiError.

    Instances can change all the time, so a service counts only if its imports differ, and stay as they are.
    """
    wrong, deadline = peering.find_wrong_imports(own, peer), scope.clock.seconds() + SETTLING_SECONDS
    while wrong and scope.clock.seconds() < deadline:
        scope.clock.sleep(1)
        again = peering.find_wrong_imports(own, peer, only=wrong.keys())
        wrong = {service: instances for service, instances in again.items() if instances == wrong[service]}
    problem = f"The instances of {list_names(wrong)} in {own.name} differ from those that {peer.name} exports"
    return [problem] if wrong else []


def repair(scope: Scope, name: str) -> None:
    """Establishes a broken link again, and waits for the right imports. Only a restore replaces a working peering.

    Raises ApiError if it must be tried again, and DeployError if the imports stay wrong.
    """
    own, peer = Side(scope.datacenter, scope.api), Side(name, scope.apis[name])
    record, dials = peering.read_record(own, peer), read_roles(scope)[name] == "dial"
    # An adopted peering can have the other direction. `establish` deletes such a one, so it gets time to connect.
    is_reversed = bool(record) and peering.has_dialed(record) != dials
    if list_lasting_link_problems(scope, own, peer) if is_reversed else peering.list_link_problems(own, peer):
        # It creates the peer's side too.
        intent = ObjectRecord(stored=Peerings().fingerprint_intent({}))
        scope.states[name].intents[f"{KIND}:{own.name}"] = intent
        scope.save_state()
        peering.establish(*((peer, own) if dials else (own, peer)), {MARK_KEY: scope.bundle.contract.name})
        link_problems = list_lasting_link_problems(scope, own, peer)
        if link_problems:
            raise ApiError(link_problems[0])
    deadline = scope.clock.seconds() + (0 if record else FIRST_IMPORT_SECONDS)
    problems = list_import_problems(scope, own, peer)
    while problems and scope.clock.seconds() < deadline:
        problems = list_import_problems(scope, own, peer)
    if problems and record and (scope.is_restoring(own.name) or scope.is_restoring(name)):
        own.api.require(peering.call_deletion(name))  # Only a new stream corrects the imports.
        raise ApiError(f"{own.name} has wrong imports from {name}, so it gets a new peering")
    if problems:
        # A restore can leave the last event of a service in the buffer that new subscribers get (agent/consul/stream).
        raise DeployError(
            f"{problems[0]}. The link works, so the peering stays. If one side was restored without ConsulGen, its "
            "servers can still send instances from before. Restart them with `consulgen restart`, and deploy again."
        )


def list_lasting_link_problems(scope: Scope, own: Side, peer: Side) -> list[str]:
    """Returns why the link doesn't work after it has had time to connect. Raises ApiError."""
    goal = f"{own.name} to connect to {peer.name}"
    try:
        scope.wait_until(goal, lambda: peering.list_link_problems(own, peer), SETTLING_SECONDS)
    except TimedOut:
        return peering.list_link_problems(own, peer)
    return []
