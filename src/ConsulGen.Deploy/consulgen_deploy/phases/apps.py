"""Finds the applications that keep their state in Consul, and says what older data or a restart does to them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import partial

from ..consul.api import Api, call
from ..model.apps import App, AppKind, list_declared
from ..model.contract import Host
from ..model.errors import ApiError, DeployError, TimedOut, list_names
from ..model.options import APPS_RUNNING, Options
from ..run.deployment import Deployment

LIST_SECONDS = 60  # for the names of all keys
TERRAFORM_KEY = re.compile(r"tfstate|terraform|-env:|/\.lockinfo$")  # Only its value would prove that it is a state.


def check_restore(deployment: Deployment, datacenter: str) -> list[str]:
    """Returns the lines for the question of a restore. Raises DeployError if it would damage a running application."""
    apps, lines = list_declared(deployment.options.apps, datacenter), []
    accept = deployment.options.spell_accept(APPS_RUNNING)
    is_known = datacenter in deployment.statuses and not deployment.state[datacenter].unfinished
    if datacenter in deployment.statuses:
        survey = partial(survey_apps, deployment.apis[datacenter], deployment.options.apps, apps)
        try:
            lines = deployment.retry("the keys and sessions of applications", survey)
        except TimedOut as error:
            if APPS_RUNNING not in deployment.options.accept:
                raise DeployError(f"{error} To restore anyway, add {accept}.") from None
            is_known, lines = False, [f"Can't look for applications: {error}"]
    deployment.progress.restored_apps = apps
    running = [app for app in apps if app.is_running]
    if running and APPS_RUNNING not in deployment.options.accept:
        raise DeployError(
            "\n".join(
                [
                    *(f"{app} runs, and {app.kind.loss}." for app in running),
                    "Take these steps:",
                    *list_steps(deployment, datacenter, running, "Run this command again."),
                    f"To restore while they run, add {accept}.",
                ]
            )
        )
    if is_known:
        return [*(f"{app} {app.kind.loss}." for app in apps), *lines]
    return [*warn_about_apps(deployment, datacenter, apps), *lines]


def warn_about_apps(deployment: Deployment, datacenter: str, apps: list[App]) -> list[str]:
    """Returns the warnings and steps for applications that may run, and are about to get older data."""
    if not apps:
        return []
    return [
        *(f"With older data, {app} {app.kind.loss}." for app in apps),
        "ConsulGen can't see whether they run. These steps are safe:",
        *list_steps(deployment, datacenter, apps, "Go on with this command."),
    ]


def survey_apps(api: Api, kinds: Sequence[AppKind], apps: list[App]) -> list[str]:
    """Adds what the cluster shows to the apps. Returns sentences about other users of it. Raises ApiError."""
    [listed] = api.send(call("GET", "kv/?keys", timeout=LIST_SECONDS))
    if not listed.ok and listed.status != 404:
        raise ApiError(f"{api.transport.name} can't list the keys: {listed}")
    keys = listed.body if listed.ok else []
    services, sessions = api.read(call("GET", "catalog/services"), call("GET", "session/list"))
    for kind in kinds:
        found = [{key.removesuffix(own) for key in keys if key.endswith(f"/{own}")} for own in kind.keys]
        prefixes = set.intersection(*found) if found else set()
        prefixes |= {""} if kind.service in (services or {}) else set()
        apps += [App(kind, prefix) for prefix in sorted(prefixes - {app.prefix for app in apps if app.kind is kind})]
    # The names of Vault's secrets can look like the keys of anything.
    apps[:] = [app for app in apps if app.hosts or not any(is_inside(app, other) for other in apps)]
    nodes = {session["ID"]: session["Node"] for session in sessions or []}
    for app in apps:
        if app.kind.running:
            members = read_holders(api, app.prefix + app.kind.running, nodes)
            app.hosts |= set(members)
            app.is_running = bool(members)
            app.holder = min(read_holders(api, app.prefix + app.kind.lock, nodes), default="")

    lines = []
    states = {re.sub(r"/(\.lock|\.lockinfo|tfstate\.\w+/\d+)$", "", key) for key in keys if TERRAFORM_KEY.search(key)}
    if states:
        lines.append(f"Terraform forgets the newer resources of the states at {list_names(sorted(states))}.")
    holders = {session["Node"] for session in sessions or [] if not session.get("Name", "").startswith("consulgen")}
    if holders:
        lines.append(
            f"Programs on {list_names(sorted(holders))} have sessions. They lose their locks, and may not notice."
        )
    return lines


def is_inside(app: App, other: App) -> bool:
    return bool(other.prefix) and app.prefix != other.prefix and app.prefix.startswith(other.prefix)


def read_holders(api: Api, prefix: str, nodes: dict[str, str]) -> list[str]:
    """Returns the nodes whose sessions hold this key, or one below it if it ends with a slash. Raises ApiError."""
    path = "kv/{}?recurse" if prefix.endswith("/") else "kv/{}"
    [response] = api.send(call("GET", path, prefix, fields=("Session",)))
    if not response.ok and response.status != 404:
        raise ApiError(f"{api.transport.name} can't read {prefix}: {response}")
    items = response.body if response.ok else []
    return [nodes.get(item["Session"], "an unknown node") for item in items if item.get("Session")]


def list_steps(deployment: Deployment, datacenter: str, apps: list[App], own_step: str) -> list[str]:
    before = [spell_step(deployment, datacenter, app, step) for app in apps for step in app.kind.before]
    steps = [*before, own_step, *list_steps_after(deployment, datacenter, apps)]
    return [f"  {number}. {step}" for number, step in enumerate(steps, start=1)]


def list_steps_after(deployment: Deployment, datacenter: str, apps: list[App]) -> list[str]:
    return [spell_step(deployment, datacenter, app, step) for app in apps for step in app.kind.after]


def spell_step(deployment: Deployment, datacenter: str, app: App, step: str) -> str:
    arguments = ["--datacenter", datacenter] if len(deployment.contract.datacenters) > 1 else []
    arguments += ["--token", "management"] if deployment.contract.cluster_of(datacenter).management_token else []
    delete = deployment.options.spell_command(
        "exec", *arguments, "--", "consul", "kv", "delete", "-recurse", app.prefix
    )
    hosts = list_names(sorted(app.hosts)) or "all of its hosts"
    return step.format(hosts=hosts, holder=f". Now it is {app.holder}" if app.holder else "", delete=delete)


def describe_handovers(deployment: Deployment, hosts: list[Host]) -> Iterator[str]:
    """Yields a sentence for each of the inventory's applications whose leader is on one of these hosts."""
    for host, app in find_leaders(deployment, hosts):
        yield f"{host.name} leads {app}: {describe_gap(deployment.options, app)}."


def find_leaders(deployment: Deployment, hosts: list[Host]) -> Iterator[tuple[Host, App]]:
    """Yields those of the hosts that hold the lock of one of the inventory's applications. Raises ApiError."""
    for datacenter in deployment.statuses:
        apps = [app for app in list_declared(deployment.options.apps, datacenter) if app.kind.lock]
        by_node = {host.node: host for host in hosts if host.datacenter == datacenter}
        if not apps or not by_node:
            continue
        api = deployment.apis[datacenter]
        [sessions] = api.read(call("GET", "session/list"))
        nodes = {session["ID"]: session["Node"] for session in sessions or []}
        for app in apps:
            for node in by_node.keys() & read_holders(api, app.prefix + app.kind.lock, nodes):
                yield by_node[node], app


def describe_gap(options: Options, app: App) -> str:
    if options.command != "restart":
        return "it has no DNS answer from the restart of its agent until its health check has passed"
    if options.handover:
        return app.kind.handover
    return "it has no DNS answer during the maintenance. To hand over before that, add --handover"
