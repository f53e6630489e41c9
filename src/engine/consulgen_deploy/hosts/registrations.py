"""What applications have registered through an agent's API, as install.sh reads it from the agent's data directory."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Heartbeat:
    """The last update of a TTL check. An agent that starts within the TTL restores it."""

    check_id: str
    ttl: int  # in seconds. It can be one too low.
    is_new: bool  # The running agent has received it, and not restored it.


@dataclass(frozen=True)
class Registration:
    """A service or a check. It lives on one agent, which updates the catalog with the token that has registered it."""

    service_id: str = ""  # empty for a check of the node
    service: str = ""  # the name of that service
    address: str = ""  # empty for a check, and for a service with the address of its node
    check_id: str = ""  # empty for a service
    check_type: str = ""  # such as ttl. Old versions of Consul save none.
    token: str = ""  # `abbreviate_accessor(derive_accessor(SECRET))`. Empty if the agent uses its default token.

    @property
    def is_maintenance(self) -> bool:
        """Whether it is the check with which the agent keeps a node or a service in maintenance mode."""
        return self.check_id.startswith(("_node_maintenance", "_service_maintenance:"))

    def __str__(self) -> str:
        name = f"the check {self.check_id}" if self.check_id else self.service_id
        if self.service not in name:
            name += f" ({self.service})"
        return name if name.isprintable() else repr(name)
