"""Autopilot's settings. Consul reads them from its files only at its first start, and then keeps them in Raft."""

from ..consul.api import call
from ..consul.settings import flatten_config
from ..model.contract import FILES_KEY
from .changes import Change, Verb
from .kind import ObjectKind, Scope

KIND = "setting"


class AutopilotSettings(ObjectKind):
    """The deployment state has those that were written. One that the inventory drops goes back to its default."""

    names = (KIND,)
    plural = "autopilot's settings"

    def is_wanted(self, scope: Scope) -> bool:
        return False  # A new datacenter reads them from its files.

    def expects_changes(self, scope: Scope) -> bool:
        """Only a server that has restarted with the new files knows the new values."""
        keeps_servers = any(host.is_server and host not in scope.empty_hosts for host in scope.hosts)
        was_running = keeps_servers or bool(scope.state.origin)
        return was_running and not scope.is_limited and scope.state.records_of(KIND) != read_settings(scope)

    def compare(self, scope: Scope) -> list[Change]:
        """With the configuration of the API's agent, which is a server."""
        contract = scope.bundle.contract
        keys = {*read_settings(scope), *scope.state.records_of(KIND)}
        if not keys or scope.is_limited or not contract.has_own_servers(scope.datacenter):
            return []
        agent, stored = scope.api.read(call("GET", "agent/self"), call("GET", "operator/autopilot/configuration"))
        if contract.server_pool and agent["Meta"].get(FILES_KEY) != contract.server_pool.files:
            return []  # It has old files, so it doesn't know the values.
        config = flatten_config(agent)
        fields = [key.title().replace("_", "") for key in sorted(keys)]
        wanted = {**stored, **{name: config[f"Autopilot{name}"] for name in fields if f"Autopilot{name}" in config}}
        request = call("PUT", "operator/autopilot/configuration", body=wanted)
        return [] if wanted == stored else [Change(Verb.UPDATE, KIND, "autopilot", request)]

    def record_intent(self, scope: Scope) -> None:
        for key in read_settings(scope):
            scope.state.records_of(KIND).setdefault(key, None)

    def record_matches(self, scope: Scope, changes: list[Change]) -> None:
        if not changes and not scope.is_limited:
            scope.state.objects[KIND] = dict(read_settings(scope))


def read_settings(scope: Scope) -> dict[str, str]:
    return scope.bundle.contract.autopilot.get(scope.datacenter, {})
