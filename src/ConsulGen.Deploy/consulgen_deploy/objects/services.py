"""The services of machines without an agent. The agent that the inventory names registers them.

As for configuration entries, the deployment state has two fingerprints for each, by HOST/ID.
"""

from __future__ import annotations

from ..consul.api import Json, call
from ..model.contract import Host, fingerprint
from ..model.state import DatacenterState
from .acl import derive_accessor
from .changes import Change, Verb, WriteResult, send_changes
from .kind import ObjectKind, Scope, Stage

KIND = "service"


class ExternalServices(ObjectKind):
    names = (KIND,)
    plural = "external services"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_services(scope))

    def expects_changes(self, scope: Scope) -> bool:
        """An agent that starts without data has lost what it had registered."""
        agents = {path.partition("/")[0] for path in read_services(scope)}
        return any(host.name in agents for host in scope.empty_hosts)

    def compare(self, scope: Scope) -> list[Change]:
        wanted, records = read_services(scope), scope.state.records_of(KIND)
        agents = {path.partition("/")[0] for path in (*wanted, *records)}
        hosts = [host for host in scope.hosts if host.name in agents]
        return [change for host in hosts for change in compare_services(scope, host, wanted, records)]

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        result = WriteResult()
        for key in dict.fromkeys(change.agent for change in changes):
            own = register(scope, scope.bundle.contract.hosts[key], [one for one in changes if one.agent == key])
            result.made += own.made
            result.rejections += own.rejections
        return result

    def record_intent(self, scope: Scope) -> None:
        names = {host.name for host in scope.hosts}
        for path in read_services(scope):
            if path.partition("/")[0] in names:
                scope.state.records_of(KIND).setdefault(path, {"written": "", "stored": ""})

    def forget_host(self, state: DatacenterState, name: str) -> None:
        records = state.records_of(KIND)
        state.objects[KIND] = {path: record for path, record in records.items() if path.partition("/")[0] != name}

    def list_recorded(self, state: DatacenterState) -> set[str]:
        return {f"{KIND}:{path.partition('/')[2]}" for path in state.objects.get(KIND, {})}


def read_services(scope: Scope) -> Json:
    """By HOST/ID. HOST is the agent that registers them."""
    services = scope.read_directory("services")
    return {f"{path.split('/')[0]}/{item.get('ID') or item['Name']}": item for path, item in services.items()}


def find_token(scope: Scope, host: Host) -> str | None:
    """The agent keeps the token of a registration, so it gets its own. After a rotation, it must register again."""
    reference = scope.bundle.settings_of(host).agent_token
    return scope.secrets.get(reference) if reference else None


def describe_services(scope: Scope, host: Host, services: Json) -> Json:
    """What the deployment state records for each external service of an agent, by HOST/ID."""
    own = {path: service for path, service in services.items() if path.startswith(f"{host.name}/")}
    catalog = scope.api.read(call("GET", "catalog/node/{}", host.node))[0] if own else None
    registered = (catalog or {}).get("Services") or {}
    records = {}
    for path, service in own.items():
        found = registered.get(path.partition("/")[2])
        stored = fingerprint([found.get(key) for key in ("Address", "Port", "Tags", "Meta")]) if found else ""
        records[path] = {
            "written": fingerprint([service, derive_accessor(find_token(scope, host) or "")]),
            "stored": stored,
        }
    return records


def compare_services(scope: Scope, host: Host, services: Json, recorded: Json) -> list[Change]:
    """The requests are for the host's own agent."""
    changes = []
    for path, record in describe_services(scope, host, services).items():
        if record != recorded.get(path) or not record["stored"]:
            verb = Verb.UPDATE if record["stored"] else Verb.CREATE
            url = "agent/service/register?replace-existing-checks=true"
            request = call("PUT", url, body=services[path], token=find_token(scope, host))
            changes.append(Change(verb, KIND, path.partition("/")[2], request, host.key))
    for path in recorded:
        agent, _, name = path.partition("/")
        if agent == host.name and path not in services:
            changes.append(Change(Verb.DELETE, KIND, name, call("PUT", "agent/service/deregister/{}", name), host.key))
    return changes


def register(scope: Scope, host: Host, changes: list[Change]) -> WriteResult:
    """A service counts as written once the catalog has it."""
    api, records = scope.connect(host), scope.state.records_of(KIND)
    [registered] = api.require(call("GET", "agent/services"))
    to_send = [one for one in changes if not one.is_removal]
    to_send += [one for one in changes if one.is_removal and one.name in registered]
    result = WriteResult(rejections=send_changes(api, to_send).rejections)
    if result.rejections:
        return result
    records.update(describe_services(scope, host, read_services(scope)))
    for change in changes:
        path = f"{host.name}/{change.name}"
        if change.is_removal or change.verb is Verb.RELEASE:
            del records[path]
        if path not in records or records[path]["stored"]:
            result.made.append(change)
        else:
            result.rejections.append(f"The catalog lacks the service {path}")
    return result
