"""Decides which gossip connections a run tries, and describes those that fail.

The list of members doesn't show a blocked port. An agent stays alive as long as its own packets get an answer, over
either TCP or UDP. It fails much later, such as when it restarts.

A run tries only the connections between one server and the compared hosts of its datacenter. It uses the addresses that
the agents advertise, as Consul does.
"""

from __future__ import annotations

import ipaddress

from ..consul.members import Member, is_alive
from ..hosts.report import FailedConnection
from ..model.contract import Host
from .facts import Facts


def find_live_member(facts: Facts, host: Host) -> Member | None:
    """Returns the host's entry in the LAN pool. None if it isn't alive, or an old host may still have its name."""
    status = facts.observed.datacenters.get(host.datacenter)
    if status is None or not is_alive(status.members, host.node) or facts.state.is_lost(host):
        return None
    if any((old.datacenter, old.node) == (host.datacenter, host.node) for old in facts.observed.old_hosts):
        return None
    return status.members[host.node.lower()]


def find_gossip_peer(facts: Facts, host: Host) -> Host | None:
    """Returns the running server with which the run tests the host's gossip port, in both directions.

    It is on another machine, because a machine behind NAT often can't reach its own advertised address.
    """
    if not host.is_agent or not host.listed:  # An agent in a network segment gossips with other ports of the servers.
        return None
    for server in facts.list_reachable_servers(host.datacenter):
        agent = facts.observed.agents.get(server.key)
        if server.machine != host.machine and agent and agent.leader and find_live_member(facts, server):
            return server
    return None


def describe_failed_connection(caller: Host, target: Host, failure: FailedConnection) -> str:
    """Returns sentences without the last period."""
    text = f"{caller.name} can't connect to the gossip port {failure.port} of {target.name} at {failure.address}"
    if is_other_address(failure.source, caller.address):
        return (
            f"{text}. It connects from {failure.source}, and not from {caller.address}. Let that address through the "
            f"firewalls, such as with `networks` in {caller.datacenter}, or change the source address of the route"
        )
    return f"{text}. Open that port for TCP and UDP in the hosts' own firewalls, and in those between them"


def is_other_address(source: str, address: str) -> bool:
    """Whether both are IP addresses, and differ. The source can be unknown, and a host's address can be a DNS name."""
    try:
        return ipaddress.ip_address(source) != ipaddress.ip_address(address)
    except ValueError:
        return False
