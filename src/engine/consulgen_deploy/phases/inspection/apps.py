"""Finds the applications that keep their state in Consul, such as Vault and Patroni.

A restore gives them older data, and a restart of their leader's agent interrupts them. policy/apps.py has the warnings
about that.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from ...consul.api import Api, Json, call
from ...model.apps import App, AppKind, list_declared
from ...model.contract import Host
from ...model.errors import ApiError, DeployError, TimedOut, list_names
from ...model.options import APPS_RUNNING
from ...policy.apps import describe_endangered_apps, describe_running_apps
from ...run.connections import Connections

LIST_SECONDS = 60  # Listing the names of all keys can take this long.
# Keys with such names probably belong to a Terraform state. Only their values would prove it.
TERRAFORM_KEY = re.compile(r"tfstate|terraform|-env:|/\.lockinfo$")
TERRAFORM_SUFFIX = re.compile(r"/(\.lock|\.lockinfo|tfstate\.\w+/\d+)$")  # follows the path of a state


@dataclass(frozen=True)
class RestoreImpact:
    """Who gets older data if a datacenter is restored."""

    apps: Sequence[App]
    warnings: Sequence[str]  # sentences for the operator


def require_stopped_apps(connections: Connections, datacenter: str) -> RestoreImpact:
    """Returns whom a restore affects. Raises DeployError if it would damage an application that still runs."""
    facts = connections.facts
    is_accepted = APPS_RUNNING in facts.options.accept
    declared = list_declared(facts.options.apps, datacenter)
    found = RestoreImpact(declared, warnings=[])
    knows_what_runs = False
    if facts.observed.is_available(datacenter):
        read = partial(read_restore_impact, connections.apis[datacenter], facts.options.apps, declared)
        try:
            found = connections.retry("the keys and sessions of applications", read)
            # After an interrupted restore or recovery, Consul's sessions don't show what runs.
            knows_what_runs = not facts.state[datacenter].unfinished
        except TimedOut as error:
            if not is_accepted:
                raise DeployError(
                    f"{error} To restore anyway, add {facts.options.format_accept(APPS_RUNNING)}."
                ) from None
            found = RestoreImpact(declared, [f"Can't look for applications: {error}"])

    running = [app for app in found.apps if app.is_running]
    if running and not is_accepted:
        raise DeployError(describe_running_apps(facts.contract, facts.options, datacenter, running))
    if knows_what_runs:
        app_warnings = [f"{app} {app.kind.loss}." for app in found.apps]
    else:
        app_warnings = describe_endangered_apps(facts.contract, facts.options, datacenter, found.apps)
    return RestoreImpact(found.apps, [*app_warnings, *found.warnings])


def read_restore_impact(api: Api, kinds: Sequence[AppKind], declared: Sequence[App]) -> RestoreImpact:
    """Returns the inventory's applications and those that Consul shows, with warnings about Consul's other users.

    Raises ApiError.
    """
    [listed] = api.send(call("GET", "kv/?keys", timeout=LIST_SECONDS))
    if not listed.ok and listed.status != 404:
        raise ApiError(f"{api.transport.name} can't list the keys: {listed}")
    keys = listed.body if listed.ok else []
    services, sessions = api.read(call("GET", "catalog/services"), call("GET", "session/list"))

    apps = list(declared)
    for kind in kinds:
        declared_prefixes = {app.prefix for app in declared if app.kind is kind}
        apps += [
            App(kind, prefix) for prefix in sorted(find_app_prefixes(kind, keys, services or {}) - declared_prefixes)
        ]
    # The names of Vault's secrets can look like the keys of any application. So ignore a match inside another one.
    apps = [app for app in apps if app.hosts or not any(is_inside(app, other) for other in apps)]

    session_nodes = {session["ID"]: session["Node"] for session in sessions or []}
    apps = [read_app_members(api, app, session_nodes) for app in apps]
    return RestoreImpact(apps, list(describe_other_users(keys, sessions or [])))


def find_app_prefixes(kind: AppKind, keys: Sequence[str], services: Container[str]) -> set[str]:
    """Returns each prefix that has all typical keys of the application, and "" if the catalog has its service."""
    prefixes_by_key = [{key.removesuffix(name) for key in keys if key.endswith(f"/{name}")} for name in kind.keys]
    prefixes = set.intersection(*prefixes_by_key) if prefixes_by_key else set()
    if kind.service in services:
        prefixes.add("")
    return prefixes


def read_app_members(api: Api, app: App, session_nodes: Mapping[str, str]) -> App:
    """Returns the application with its running members and its leader, if sessions show these. Raises ApiError."""
    if not app.kind.running:
        return app
    members = read_holders(api, app.prefix + app.kind.running, session_nodes)
    leader = min(read_holders(api, app.prefix + app.kind.lock, session_nodes), default="")
    return replace(app, hosts={*app.hosts, *members}, is_running=bool(members), holder=leader)


def describe_other_users(keys: Sequence[str], sessions: Sequence[Json]) -> Iterator[str]:
    """Yields what a restore does to Terraform's states, and to the programs that have sessions."""
    states = {TERRAFORM_SUFFIX.sub("", key) for key in keys if TERRAFORM_KEY.search(key)}
    if states:
        yield f"Terraform forgets the newer resources of the states at {list_names(sorted(states))}."
    nodes = {session["Node"] for session in sessions if not session.get("Name", "").startswith("consulgen")}
    if nodes:
        yield f"Programs on {list_names(sorted(nodes))} have sessions. They lose their locks, and may not notice."


def is_inside(app: App, other: App) -> bool:
    """Whether the application's keys are below the prefix of the other application."""
    return bool(other.prefix) and app.prefix != other.prefix and app.prefix.startswith(other.prefix)


def read_holders(api: Api, prefix: str, nodes: Mapping[str, str]) -> list[str]:
    """Returns the nodes whose sessions hold this key, or any key below it if it ends with a slash. Raises ApiError.

    `nodes` has the node of each session, by the session's ID.
    """
    path = "kv/{}?recurse" if prefix.endswith("/") else "kv/{}"
    [response] = api.send(call("GET", path, prefix, fields=("Session",)))
    if not response.ok and response.status != 404:
        raise ApiError(f"{api.transport.name} can't read {prefix}: {response}")
    items = response.body if response.ok else []
    return [nodes.get(item["Session"], "an unknown node") for item in items if item.get("Session")]


def read_app_leaders(connections: Connections, hosts: Sequence[Host]) -> list[tuple[Host, App]]:
    """Returns each of the hosts that holds the lock of one of the inventory's applications. Raises ApiError."""
    facts = connections.facts
    leaders = []
    for datacenter in facts.observed.datacenters:
        apps = [app for app in list_declared(facts.options.apps, datacenter) if app.kind.lock]
        hosts_by_node = {host.node: host for host in hosts if host.datacenter == datacenter}
        if not apps or not hosts_by_node:
            continue
        api = connections.apis[datacenter]
        [sessions] = api.read(call("GET", "session/list"))
        session_nodes = {session["ID"]: session["Node"] for session in sessions or []}
        for app in apps:
            for node in hosts_by_node.keys() & read_holders(api, app.prefix + app.kind.lock, session_nodes):
                leaders.append((hosts_by_node[node], app))
    return leaders
