"""Counts the sessions that a restart ends. Their programs lose their locks, and `consul lock` kills its job."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...consul.api import call
from ...model.contract import Host, group_by_datacenter, name_hosts
from ...model.errors import ApiError, count, list_names
from ...run.connections import Connections


def read_session_warnings(connections: Connections, restarting: Sequence[Host]) -> Iterator[str]:
    """Yields a warning for each datacenter in which these hosts have sessions, or in which that is unknown.

    A client leaves the catalog when it stops, with its sessions. A server keeps its own only if it is back before
    gossip marks it as failed, and if none of their checks starts as critical.
    """
    agents = [host for host in restarting if host.is_agent and connections.facts.observed.is_available(host.datacenter)]
    for datacenter, hosts in group_by_datacenter(agents).items():
        try:
            [sessions] = connections.apis[datacenter].read(call("GET", "session/list", fields=("Node", "Name")))
        except ApiError as error:
            yield f"Warning: Can't count the sessions that the restart of {name_hosts(hosts)} ends: {error}"
            continue
        by_node = {host.node.lower(): host for host in hosts}
        nodes = [
            session["Node"].lower()
            for session in sessions or []
            if not (session.get("Name") or "").startswith("consulgen")
        ]
        holders = [by_node[node] for node in nodes if node in by_node]
        if holders:
            verb = "can end" if any(host.is_server for host in holders) else "ends"
            names = list_names(sorted({host.name for host in holders}))
            yield (
                f"Warning: The restart of {names} {verb} {count(len(holders), 'session')}. Programs lose the locks "
                "that they hold with a session, and `consul lock` stops its job."
            )
