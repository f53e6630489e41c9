"""Autopilot's settings. Consul reads them from its files only at its first start, and then keeps them in Raft."""

from ..consul.api import call
from ..consul.settings import flatten_config
from ..model.contract import FILES_KEY
from .changes import Item
from .fields import flatten
from .kind import ObjectKind, Scope

KIND = "setting"


class AutopilotSettings(ObjectKind):
    """The settings of autopilot that the inventory has. One that it drops goes back to its default."""

    names = (KIND,)
    plural = "autopilot's settings"

    def is_wanted(self, scope: Scope) -> bool:
        return False  # A new datacenter reads them from its files.

    def expects_changes(self, scope: Scope) -> bool:
        """Whether the settings have changed. Only a server that has restarted with the new files knows their values."""
        keeps_servers = any(host.is_server and host not in scope.empty_hosts for host in scope.hosts)
        was_running = keeps_servers or bool(scope.state.origin)
        return was_running and not scope.is_limited and scope.state.autopilot != read_settings(scope)

    def read(self, scope: Scope) -> list[Item]:
        """Returns one item. Its wanted values are from the configuration of the API's agent, which is a server."""
        contract = scope.bundle.contract
        keys = {*read_settings(scope), *scope.state.autopilot}
        if not keys or scope.is_limited or not contract.has_own_servers(scope.datacenter):
            return []
        agent, stored = scope.api.read(call("GET", "agent/self"), call("GET", "operator/autopilot/configuration"))
        has_old_files = contract.server_pool and agent["Meta"].get(FILES_KEY) != contract.server_pool.files
        config = {} if has_old_files else flatten_config(agent)
        fields = [key.title().replace("_", "") for key in sorted(keys)]
        wanted = {**stored, **{name: config[f"Autopilot{name}"] for name in fields if f"Autopilot{name}" in config}}
        item = Item(KIND, "autopilot", wanted=flatten(wanted), live=flatten(stored), revision=stored["ModifyIndex"])
        item.write = call("PUT", "operator/autopilot/configuration?cas={}", str(item.revision), body=wanted)
        # Each datacenter has these settings from its start, so only a later change by others needs an adoption.
        item.is_derived = wanted == stored or item.key not in scope.state.objects
        return [item]

    def before_changes(self, scope: Scope) -> None:
        """Marks the values that change as unknown, in case the run ends early and the change is reverted."""
        wanted, recorded = read_settings(scope), scope.state.autopilot
        for key in sorted({*wanted, *recorded}):
            if wanted.get(key) != recorded.get(key):
                recorded[key] = ""

    def after_changes(self, scope: Scope) -> None:
        if not scope.is_limited:
            scope.state.autopilot = dict(read_settings(scope))


def read_settings(scope: Scope) -> dict[str, str]:
    return scope.bundle.contract.autopilot.get(scope.datacenter, {})
