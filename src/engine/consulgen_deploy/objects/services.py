"""Reads and registers external services: those on machines without an agent. The inventory names an agent for each.

Their items have no `identity`, because an agent registers its services again whenever the catalog has lost them.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ..consul.api import Json, call
from ..model.contract import Host, fingerprint
from ..model.secrets import derive_accessor
from .changes import Change, Item, WriteResult, send_changes
from .fields import flatten
from .kind import ObjectKind, Scope, ScopeView, Stage

KIND = "service"


class ExternalServices(ObjectKind):
    names = (KIND,)
    plural = "external services"
    stage = Stage.AFTER_CLIENTS

    def is_wanted(self, scope: ScopeView) -> bool:
        return bool(read_services(scope))

    def expects_changes(self, scope: ScopeView) -> bool:
        """Whether one of their agents starts without data, and so has lost what it had registered."""
        agents = {agent for _, agent in read_services(scope)}
        return any(host.name in agents for host in scope.empty_hosts)

    def read(self, scope: Scope) -> list[Item]:
        wanted = read_services(scope)
        ids_by_host: dict[str, list[str]] = {}
        for service_id, host_name in dict.fromkeys([*wanted, *scope.list_known(KIND)]):
            ids_by_host.setdefault(host_name, []).append(service_id)

        hosts = [host for host in scope.hosts if host.name in ids_by_host]
        nodes = scope.api.read(*(call("GET", "catalog/node/{}", host.node) for host in hosts))
        items = []
        for host, node in zip(hosts, nodes):
            registered = (node or {}).get("Services") or {}
            for service_id in ids_by_host[host.name]:
                service = wanted.get((service_id, host.name))
                items.append(create_service_item(scope, host, service_id, service, registered.get(service_id)))
        return items

    def write(self, scope: Scope, changes: Sequence[Change]) -> WriteResult:
        """Sends each change to the service's own agent."""
        result = WriteResult()
        for host_key in dict.fromkeys(change.item.agent for change in changes):
            api = scope.connect(scope.bundle.contract.hosts[host_key])
            [registered] = api.require(call("GET", "agent/services"))
            to_send = []
            for change in changes:
                if change.item.agent != host_key:
                    continue
                if change.is_removal and change.name not in registered:
                    result.made.append(change)  # The agent has already forgotten the service.
                else:
                    to_send.append(add_agent_token(scope, change))
            result.add(send_changes(api, to_send))
        return result


def add_agent_token(scope: ScopeView, change: Change) -> Change:
    """Returns a registration with the agent's own token, because an agent keeps the token of a registration."""
    reference = scope.bundle.settings_of(scope.bundle.contract.hosts[change.item.agent]).agent_token
    if change.request is None or change.is_removal or not reference:
        return change
    return replace(change, request=replace(change.request, token=scope.secrets.get(reference)))


def read_services(scope: ScopeView) -> dict[tuple[str, str], Json]:
    """Returns the bundle's services. Each key is a service's ID, and the name of the host that registers it."""
    services = scope.read_directory("services")
    return {(item.get("ID") or item["Name"], path.split("/")[0]): item for path, item in services.items()}


def create_service_item(
    scope: ScopeView, host: Host, service_id: str, wanted: Json | None, stored: Json | None
) -> Item:
    """Returns the item for the bundle's service and the catalog's service. Each of them is None if it doesn't exist."""
    live = list_fields(stored) if stored else None
    item = Item(KIND, service_id, qualifier=host.name, live=live, agent=host.key, is_partial=True)
    if wanted:
        # The agent's token is a part of `source`, so that the service is registered again after a rotation.
        reference = scope.bundle.settings_of(host).agent_token
        accessor = scope.secrets.find_accessor(reference) if reference else derive_accessor("")
        return replace(
            item,
            wanted=list_fields(wanted),
            source=fingerprint([wanted, accessor]),
            write=call("PUT", "agent/service/register?replace-existing-checks=true", body=wanted),
        )
    if not stored and scope.manages(item):
        # The agent can still have a service that the catalog lacks. So it counts as present, and gets deregistered.
        item = replace(item, live={}, is_derived=True)
    return replace(item, remove=call("PUT", "agent/service/deregister/{}", service_id))


def list_fields(service: Json) -> Json:
    """Returns the fields that both a registration and the catalog have. Others may set tags that allow an override."""
    keys = ("Address", "Port", "Meta") if service.get("EnableTagOverride") else ("Address", "Port", "Meta", "Tags")
    return flatten({key: service.get(key) or None for key in keys})
