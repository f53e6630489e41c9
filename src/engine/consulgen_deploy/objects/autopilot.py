"""Keeps autopilot's settings in line with the inventory.

Consul reads these settings from its files only at a datacenter's first start, and keeps them in Raft from then on. So
once the servers have restarted with new files, a run copies the values from a server's configuration into Raft.
"""

from collections.abc import Mapping
from dataclasses import replace

from ..consul.api import call
from ..consul.settings import flatten_config
from ..model.contract import FILES_KEY
from .changes import Item
from .fields import flatten
from .kind import ObjectKind, Scope, ScopeView

KIND = "setting"


class AutopilotSettings(ObjectKind):
    """The settings of autopilot that the inventory has. A setting that the inventory drops gets its default again."""

    names = (KIND,)
    plural = "autopilot's settings"

    def is_wanted(self, scope: ScopeView) -> bool:
        return False  # A new datacenter reads them from its files.

    def expects_changes(self, scope: ScopeView) -> bool:
        """Whether the datacenter keeps its data, and the inventory's settings have changed since the last run."""
        keeps_servers = any(host.is_server and host not in scope.empty_hosts for host in scope.hosts)
        was_running = keeps_servers or bool(scope.state.origin)  # Only a deployed datacenter has an origin.
        return was_running and not scope.is_limited and scope.state.autopilot != read_settings(scope)

    def read(self, scope: Scope) -> list[Item]:
        """Returns one item for all settings. The wanted values are from the configuration of the API's server."""
        contract = scope.bundle.contract
        managed_keys = {*read_settings(scope), *scope.state.autopilot}
        if not managed_keys or scope.is_limited or not contract.has_own_servers(scope.datacenter):
            return []
        agent, stored = scope.api.read(call("GET", "agent/self"), call("GET", "operator/autopilot/configuration"))
        # A server of a pool can still run an old image. Its configuration must not replace the stored values.
        has_old_files = contract.server_pool and agent["Meta"].get(FILES_KEY) != contract.server_pool.files
        config = {} if has_old_files else flatten_config(agent)
        wanted = dict(stored)
        for key in sorted(managed_keys):
            name = key.title().replace("_", "")  # The API has MinQuorum for min_quorum.
            if f"Autopilot{name}" in config:
                wanted[name] = config[f"Autopilot{name}"]

        item = Item(KIND, "autopilot", wanted=flatten(wanted), live=flatten(stored), revision=stored["ModifyIndex"])
        write = call("PUT", "operator/autopilot/configuration?cas={}", str(item.revision), body=wanted)
        # Each datacenter has these settings from its start. So only a later change by somebody else needs --adopt.
        needs_no_adoption = wanted == stored or item.key not in scope.state.objects
        return [replace(item, write=write, is_derived=needs_no_adoption)]

    def before_changes(self, scope: Scope) -> None:
        """Marks the values that change as unknown, in case the run ends early and the change is reverted."""
        wanted = read_settings(scope)
        recorded = scope.state.autopilot
        for key in sorted({*wanted, *recorded}):
            if wanted.get(key) != recorded.get(key):
                recorded[key] = ""

    def after_changes(self, scope: Scope) -> None:
        if not scope.is_limited:
            scope.state.autopilot = dict(read_settings(scope))


def read_settings(scope: ScopeView) -> Mapping[str, str]:
    """Returns the inventory's values below `autopilot`, as text."""
    return scope.bundle.contract.autopilot.get(scope.datacenter, {})
