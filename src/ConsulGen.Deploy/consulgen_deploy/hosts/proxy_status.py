"""What install.sh has learned from the admin port of an Envoy. host/proxies.sh writes these lines."""

from __future__ import annotations

import enum
from dataclasses import dataclass


class ProxyState(enum.Enum):
    DOWN = "down"
    UNKNOWN = "unknown"  # Its admin port is open, but gives no answer that install.sh can read.
    DISCONNECTED = "disconnected"  # from its agent
    CONNECTED = "connected"


@dataclass(frozen=True)
class ProxyStatus:
    unit: str
    state: ProxyState
    invocation: str  # It changes when the unit starts, and then the counters start at 0.
    rejected_listeners: int  # the number of such updates
    rejected_clusters: int
    missing_ports: list[str]
    listener_error: str  # It can outlast its cause.
    log_line: str

    def describe_fault(self) -> str:
        """Returns why the proxy doesn't count as working. Empty if it does."""
        if self.state is ProxyState.UNKNOWN:
            return f"the health of {self.unit} is unknown, because its admin port gives no readable answer"
        if self.state is ProxyState.DOWN:
            return self._describe("doesn't run", self.log_line)
        if self.missing_ports:
            ports = ", ".join(self.missing_ports)
            return self._describe(f"doesn't listen on port {ports}", self.listener_error or self.log_line)
        if self.state is ProxyState.DISCONNECTED:
            return self._describe("isn't connected to its agent", self.log_line)
        return ""

    def describe_rejection(self, before: ProxyStatus | None = None) -> str:
        """Returns what the proxy has rejected since an earlier status, or since its start. Empty if nothing."""
        if before and before.invocation != self.invocation:
            before = None
        if self.rejected_listeners > (before.rejected_listeners if before else 0):
            return self._describe("has rejected a listener", self.listener_error or self.log_line)
        if self.rejected_clusters > (before.rejected_clusters if before else 0):
            return self._describe("has rejected the settings for an upstream", self.log_line)
        return ""

    def _describe(self, problem: str, message: str) -> str:
        return f"{self.unit} {problem}" + (f". It says: {message[:400].rstrip('.')}" if message else "")


def parse_proxies(values: dict[str, list[str]]) -> dict[str, ProxyStatus]:
    """Returns the status of each unit, from the values of a report by their key."""

    def find_text(key: str, unit: str) -> str:
        return next((line.partition(" ")[2] for line in values.get(key, []) if line.startswith(f"{unit} ")), "")

    proxies = {}
    for line in values.get("proxy", []):
        unit, state, invocation, listeners, clusters, *missing = line.split()
        proxies[unit] = ProxyStatus(
            unit=unit,
            state=ProxyState(state),
            invocation=invocation,
            rejected_listeners=int(listeners),
            rejected_clusters=int(clusters),
            missing_ports=missing,
            listener_error=find_text("proxy_error", unit),
            log_line=find_text("proxy_log", unit),
        )
    return proxies
