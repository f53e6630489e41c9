"""Tells the operator what a restore or a restart does to applications such as Vault, and how to protect them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..model.apps import App
from ..model.contract import Contract, Host
from ..model.errors import list_names
from ..model.options import APPS_RUNNING, Options


def describe_running_apps(contract: Contract, options: Options, datacenter: str, running: Sequence[App]) -> str:
    """Returns the refusal of a restore, with the steps that stop these applications safely."""
    lines = [
        *(f"{app} runs, and {app.kind.loss}." for app in running),
        "Take these steps:",
        *list_restore_steps(contract, options, datacenter, running, "Run this command again."),
        f"To restore while they run, add {options.format_accept(APPS_RUNNING)}.",
    ]
    return "\n".join(lines)


def describe_endangered_apps(contract: Contract, options: Options, datacenter: str, apps: Sequence[App]) -> list[str]:
    """Returns the warnings and steps for applications that may run, and are about to get older data."""
    if not apps:
        return []
    return [
        *(f"With older data, {app} {app.kind.loss}." for app in apps),
        "ConsulGen can't see whether they run. These steps are safe:",
        *list_restore_steps(contract, options, datacenter, apps, "Go on with this command."),
    ]


def list_restore_steps(
    contract: Contract, options: Options, datacenter: str, apps: Sequence[App], own_step: str
) -> list[str]:
    """Returns a numbered list of what the operator must do around a restore. `own_step` stands for the restore."""
    before = [format_app_step(contract, options, datacenter, app, step) for app in apps for step in app.kind.before]
    steps = [*before, own_step, *list_steps_after_restore(contract, options, datacenter, apps)]
    return [f"  {number}. {step}" for number, step in enumerate(steps, start=1)]


def list_steps_after_restore(contract: Contract, options: Options, datacenter: str, apps: Sequence[App]) -> list[str]:
    return [format_app_step(contract, options, datacenter, app, step) for app in apps for step in app.kind.after]


def list_key_reader_restarts(options: Options, datacenter: str) -> list[str]:
    """Returns a task for each application that reads keys. It can miss a restore, because their indexes go back."""
    return [
        f"Restart {reader.name} on {list_names(reader.hosts)}. It can keep the keys that it read before the restore."
        for reader in options.key_readers
        if reader.datacenter == datacenter
    ]


def format_app_step(contract: Contract, options: Options, datacenter: str, app: App, step: str) -> str:
    """Fills in the placeholders of a step from the application's preset. `AppKind` explains them."""
    arguments = ["--datacenter", datacenter] if len(contract.datacenters) > 1 else []
    arguments += ["--token", "management"] if contract.cluster_of(datacenter).management_token else []
    delete = options.format_command("exec", *arguments, "--", "consul", "kv", "delete", "-recurse", app.prefix)
    hosts = list_names(sorted(app.hosts)) or "all of its hosts"
    return step.format(hosts=hosts, holder=f". Now it is {app.holder}" if app.holder else "", delete=delete)


def describe_handovers(options: Options, leaders: Iterable[tuple[Host, App]]) -> list[str]:
    """Returns a sentence about what a restart does, for each host that leads an application."""
    return [f"{host.name} leads {app}: {describe_leader_outage(options, app)}." for host, app in leaders]


def describe_leader_outage(options: Options, app: App) -> str:
    """Returns what the application's users notice while its leader's agent restarts, as a clause."""
    if options.command != "restart":
        return "it has no DNS answer from the restart of its agent until its health check has passed"
    if options.handover:
        return app.kind.handover
    return "it has no DNS answer during the maintenance. To hand over before that, add --handover"
