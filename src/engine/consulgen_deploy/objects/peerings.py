"""Establishes and repairs the peerings between the datacenters of the inventory.

A peering has no settings to compare. It is right if its link is up, and if the services that one side has imported
equal those that the other side exports. Each datacenter checks its own imports.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ..consul import peering
from ..consul.api import Json, call
from ..consul.peering import Side
from ..model.errors import ApiError, DeployError, TimedOut, list_names
from ..model.state import ObjectRecord
from .changes import Change, Item, Verb, WriteResult, send_changes
from .kind import ObjectKind, Scope, ScopeView, Stage

KIND = "peering"
LABEL_KEY = "consulgen"  # In a peering's Meta, this key has the bundle's name. It is only a label for people.
SETTLING_SECONDS = 15  # A link connects within 5 seconds, and the change of an instance arrives within 1 second.
FIRST_IMPORT_SECONDS = 60  # The first import is slow, because each instance needs a Raft write of its own.


class Peerings(ObjectKind):
    names = (KIND,)
    plural = "peerings"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: ScopeView) -> bool:
        return bool(read_roles(scope))

    def expects_changes(self, scope: ScopeView) -> bool:
        """Whether servers change. That can break the link, because each new leader makes the dialer wait longer."""
        return self.is_wanted(scope) and scope.changes_servers

    def read(self, scope: Scope) -> list[Item]:
        """Returns items whose values are empty. Their `problems` say why a peering needs a repair."""
        wanted = read_roles(scope)
        names = scope.list_names(KIND, wanted)
        if not names:
            return []
        [listed] = scope.api.read(call("GET", "peerings"))
        records = {record["Name"]: record for record in listed or [] if record["State"] != peering.DELETING}
        items = []
        for name in names:
            if name in wanted and name not in scope.apis:
                continue  # The run leaves the peer out, so it can't check this peering.
            item = Item(KIND, name, remove=peering.call_deletion(name), grants_access=True)
            if name in records:
                item = replace(item, live={}, identity=records[name]["ID"])
            if name in wanted:
                missing = f"{scope.datacenter} has no peering with {name}"
                problems = read_peering_problems(scope, name) if name in records else [missing]
                # `repair` does the real work. The item's request only confirms afterwards that the peering exists.
                item = replace(item, wanted={}, write=call("GET", "peering/{}", name), problems=tuple(problems))
            items.append(item)
        return items

    def write(self, scope: Scope, changes: Sequence[Change]) -> WriteResult:
        for change in changes:
            if change.verb in (Verb.CREATE, Verb.UPDATE):
                repair(scope, change.name)
        return send_changes(scope.api, changes)

    def before_changes(self, scope: Scope) -> None:
        """Makes each peer the owner of its peering. The removal of a datacenter then confirms that of the peering."""
        for name in read_roles(scope):
            scope.state.owners[f"{KIND}:{name}"] = f"{name}/"


def read_roles(scope: ScopeView) -> Json:
    """Returns this datacenter's role in each peering, "dial" or "accept", by the name of the peer."""
    return scope.read_json("peerings.json")


def read_peering_problems(scope: Scope, name: str) -> list[str]:
    """Returns why the peering doesn't work. A peer that doesn't answer is such a reason, and not an error."""
    own = Side(scope.datacenter, scope.api)
    peer = Side(name, scope.apis[name])
    try:
        return peering.read_link_problems(own, peer) or read_import_problems(scope, own, peer)
    except ApiError as error:
        return [f"Can't check the peering of {own.name} with {name}: {error}"]


def read_import_problems(scope: Scope, own: Side, peer: Side) -> list[str]:
    """Returns a sentence if imports stay wrong. Raises ApiError.

    Instances can change all the time, so a service counts only if its imports differ, and stay as they are.
    """
    wrong = peering.read_wrong_imports(own, peer)
    deadline = scope.clock.seconds() + SETTLING_SECONDS
    while wrong and scope.clock.seconds() < deadline:
        scope.clock.sleep(1)
        again = peering.read_wrong_imports(own, peer, only=wrong.keys())
        wrong = {service: instances for service, instances in again.items() if instances == wrong[service]}
    problem = f"The instances of {list_names(wrong)} in {own.name} differ from those that {peer.name} exports"
    return [problem] if wrong else []


def repair(scope: Scope, name: str) -> None:
    """Establishes a broken link again, and waits for the right imports. Only a restore replaces a working peering.

    Raises ApiError if it must be tried again, and DeployError if the imports stay wrong.
    """
    own = Side(scope.datacenter, scope.api)
    peer = Side(name, scope.apis[name])
    # This is Consul's record of the peering, not the deployment state's. It is empty for a new peering.
    record = peering.read_record(own, peer)
    dials = read_roles(scope)[name] == "dial"
    # An adopted peering can have the other direction. Establishing it again would delete it, so first give it time.
    if record and peering.has_dialed(record) != dials:
        link_problems = read_lasting_link_problems(scope, own, peer)
    else:
        link_problems = peering.read_link_problems(own, peer)
    if link_problems:
        establish_link(scope, own, peer, dials)
    deadline = scope.clock.seconds() + (0 if record else FIRST_IMPORT_SECONDS)
    problems = read_import_problems(scope, own, peer)
    while problems and scope.clock.seconds() < deadline:
        problems = read_import_problems(scope, own, peer)
    if problems and record and (scope.is_restoring(own.name) or scope.is_restoring(name)):
        own.api.require(peering.call_deletion(name))  # Only a new stream corrects the imports.
        raise ApiError(f"{own.name} has wrong imports from {name}, so it gets a new peering")
    if problems:
        # A restore can leave the last event of a service in the buffer that new subscribers get (agent/consul/stream).
        raise DeployError(
            f"{problems[0]}. The link works, so the peering stays. If one side was restored without ConsulGen, its "
            "servers can still send instances from before. Restart them with `consulgen restart`, and deploy again."
        )


def establish_link(scope: Scope, own: Side, peer: Side, dials: bool) -> None:
    """Creates both sides of the peering, and waits for the link. Raises ApiError.

    It first saves the deployment state, with an intent for the peer's side.
    """
    # Record the peer's side as well. Otherwise, the peer's datacenter would take it for somebody else's peering.
    scope.states[peer.name].intents[f"{KIND}:{own.name}"] = ObjectRecord(stored=Peerings().fingerprint_intent({}))
    scope.save_state()
    acceptor, dialer = (peer, own) if dials else (own, peer)
    peering.establish(acceptor, dialer, {LABEL_KEY: scope.bundle.contract.name})
    link_problems = read_lasting_link_problems(scope, own, peer)
    if link_problems:
        raise ApiError(link_problems[0])


def read_lasting_link_problems(scope: Scope, own: Side, peer: Side) -> list[str]:
    """Returns why the link doesn't work after it has had time to connect. Raises ApiError."""
    goal = f"{own.name} to connect to {peer.name}"
    try:
        scope.wait_until(goal, lambda: peering.read_link_problems(own, peer), SETTLING_SECONDS)
    except TimedOut:
        return peering.read_link_problems(own, peer)
    return []
