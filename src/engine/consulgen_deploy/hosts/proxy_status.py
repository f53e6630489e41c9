"""What install.sh has learned from the admin port of an Envoy. host/envoy.sh writes these lines."""

from __future__ import annotations

import enum
import re
from dataclasses import dataclass

LISTENER_COUNTER = "listener_manager.lds"


class ProxyState(enum.Enum):
    DOWN = "down"
    UNKNOWN = "unknown"  # Its admin port is open, but gives no answer that install.sh can read.
    DISCONNECTED = "disconnected"  # from its agent
    REJECTING = "rejecting"  # Its counters of rejected updates are rising.
    CONNECTED = "connected"


@dataclass(frozen=True)
class ProxyStatus:
    unit: str
    state: ProxyState
    invocation: str  # systemd's ID for this start of the unit. The counters begin at 0 with each start.
    rejected: dict[str, int]  # the number of rejected updates, by the name of Envoy's counter.
    missing_ports: list[str]
    listener_error: str  # Envoy's last error about a listener, which it keeps even after the cause is gone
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
        if self.state is ProxyState.REJECTING:
            return self._describe("keeps rejecting its updates", self.log_line)
        if self.state is ProxyState.DISCONNECTED:
            return self._describe("isn't connected to its agent", self.log_line)
        return ""

    def describe_rejection(self, before: ProxyStatus | None = None) -> str:
        """Returns what the proxy has rejected since an earlier status, or since its start. Empty if nothing."""
        counters = self._list_risen_counters(before)
        if LISTENER_COUNTER in counters:
            return self._describe("has rejected a listener", self.listener_error or self.log_line)
        if counters:
            return self._describe(f"has rejected {describe_counter(counters[0])}", self.log_line)
        return ""

    def only_repeats_rejections(self, before: ProxyStatus | None) -> bool:
        """Whether each rejection since an earlier status can have a cause that is older than that status.

        Consul sends a rejected cluster again at once, and a rejected route after any other change. So these counters
        also rise in the run that removes the cause.
        """
        if before is None or before.invocation != self.invocation:
            return False
        repeated = [name for name in before.rejected if before.state is ProxyState.REJECTING or is_route_counter(name)]
        return all(name in repeated for name in self._list_risen_counters(before))

    def _list_risen_counters(self, before: ProxyStatus | None) -> list[str]:
        baseline = before.rejected if before and before.invocation == self.invocation else {}
        return [name for name, number in self.rejected.items() if number > baseline.get(name, 0)]

    def _describe(self, problem: str, message: str) -> str:
        return f"{self.unit} {problem}" + (f". It says: {message[:400].rstrip('.')}" if message else "")


def is_route_counter(name: str) -> bool:
    return name.startswith("http.") and ".rds." in name


def describe_counter(name: str) -> str:
    if is_route_counter(name):
        return "a route"
    return "a certificate" if name.startswith("sds.") else "the settings for an upstream"


def parse_proxies(values: dict[str, list[str]]) -> dict[str, ProxyStatus]:
    """Returns the status of each unit, from the values of a report by their key."""

    def find_text(key: str, unit: str) -> str:
        return next((line.partition(" ")[2] for line in values.get(key, []) if line.startswith(f"{unit} ")), "")

    proxies = {}
    for line in values.get("proxy", []):
        # For example: "web.service connected InvocationID=3f2a listener_manager.lds=2, 9191 21000". Without rejected
        # updates, the fourth word is "-".
        unit, state, invocation, rejected, *missing = line.split()
        proxies[unit] = ProxyStatus(
            unit=unit,
            state=ProxyState(state),
            invocation=invocation,
            rejected={name: int(number) for name, number in re.findall(r"([^=,]+)=(\d+)", rejected)},
            missing_ports=missing,
            listener_error=find_text("proxy_error", unit),
            log_line=find_text("proxy_log", unit),
        )
    return proxies
