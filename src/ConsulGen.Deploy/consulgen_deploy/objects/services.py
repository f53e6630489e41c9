"""The services of machines without an agent. The agent that the inventory names registers them.

They have no identity, because an agent registers them again whenever the catalog has lost them.
"""

from __future__ import annotations

from ..consul.api import Json, call
from ..model.contract import Host, fingerprint
from .acl import derive_accessor
from .changes import Change, Item, WriteResult, send_changes
from .fields import flatten
from .kind import ObjectKind, Scope, Stage

KIND = "service"


class ExternalServices(ObjectKind):
    names = (KIND,)
    plural = "external services"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: Scope) -> bool:
        return bool(read_services(scope))

    def expects_changes(self, scope: Scope) -> bool:
        """Whether one of their agents starts without data, and so has lost what it had registered."""
        agents = {agent for _, agent in read_services(scope)}
        return any(host.name in agents for host in scope.empty_hosts)

    def read(self, scope: Scope) -> list[Item]:
        wanted = read_services(scope)
        names: dict[str, list[str]] = {}  # by agent
        for name, agent in dict.fromkeys([*wanted, *scope.list_known(KIND)]):
            names.setdefault(agent, []).append(name)
        hosts = [host for host in scope.hosts if host.name in names]
        items = []
        for host, catalog in zip(hosts, scope.api.read(*(call("GET", "catalog/node/{}", one.node) for one in hosts))):
            registered = (catalog or {}).get("Services") or {}
            for name in names[host.name]:
                items.append(describe_service(scope, host, name, wanted.get((name, host.name)), registered.get(name)))
        return items

    def write(self, scope: Scope, changes: list[Change]) -> WriteResult:
        result = WriteResult()
        for key in dict.fromkeys(change.item.agent for change in changes):
            api = scope.connect(scope.bundle.contract.hosts[key])
            [registered] = api.require(call("GET", "agent/services"))
            own = [change for change in changes if change.item.agent == key]
            result.made += [one for one in own if one.is_removal and one.name not in registered]
            result.add(send_changes(api, [one for one in own if not one.is_removal or one.name in registered]))
        return result


def read_services(scope: Scope) -> dict[tuple[str, str], Json]:
    """Returns the bundle's services by their ID, and the name of the host that registers them."""
    services = scope.read_directory("services")
    return {(item.get("ID") or item["Name"], path.split("/")[0]): item for path, item in services.items()}


def describe_service(scope: Scope, host: Host, name: str, service: Json | None, found: Json | None) -> Item:
    """Returns the item for a service of the bundle, and one of the catalog. Its requests are for the host's agent."""
    item = Item(KIND, name, host.name, agent=host.key, is_partial=True)
    item.live = list_fields(found) if found else None
    if service:
        # The agent keeps the token of a registration, so it gets its own. After a rotation, it must register again.
        reference = scope.bundle.settings_of(host).agent_token
        token = scope.secrets.get(reference) if reference else None
        item.wanted, item.source = list_fields(service), fingerprint([service, derive_accessor(token or "")])
        item.write = call("PUT", "agent/service/register?replace-existing-checks=true", body=service, token=token)
    else:
        item.remove = call("PUT", "agent/service/deregister/{}", name)
        if not found and scope.manages(item):  # The agent can still have it.
            item.live, item.is_derived = {}, True
    return item


def list_fields(service: Json) -> Json:
    """Returns the fields that both a registration and the catalog have. Others may set tags that allow an override."""
    keys = ("Address", "Port", "Meta") if service.get("EnableTagOverride") else ("Address", "Port", "Meta", "Tags")
    return flatten({key: service.get(key) or None for key in keys})
