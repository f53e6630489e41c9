"""Finds agents that can't reach each other. policy/reachability.py says which connections a run tries, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ...consul.members import is_alive
from ...hosts.report import Report
from ...model.contract import Host
from ...model.errors import list_names
from ...policy.reachability import describe_failed_connection, find_gossip_peer, find_live_member
from ...run.connections import Connections, select_successes
from ...run.run import Run
from ..hosts.installing import run_without_files


def observe_reachability(run: Run) -> None:
    """Notes the blocked connections for the preview. They are no reason to refuse, because the run may repair them."""
    reports = {host: run.observed.reports[host.key] for host in run.facts.compared_hosts}
    run.observe(replace(run.observed, blocked_gossip=read_blocked_gossip(run.connections, reports)))
    if any(status.keyring.has_silent_members for status in run.observed.datacenters.values()):
        names = sorted(set(read_members_without_udp(run.connections)))
        if names:
            run.result.notes.append(
                f"The servers' logs say that these members have answered only over TCP: {list_names(names)}. Open "
                "their gossip ports for UDP, in both directions."
            )


def read_blocked_gossip(connections: Connections, reports: Mapping[Host, Report]) -> dict[Host, str]:
    """Describes a failed TCP connection for each of these hosts that has one. Raises DeployError.

    `install.sh check` has already connected from each host to its peer. Here, the peers connect to the hosts.
    """
    facts = connections.facts
    peers = {host: find_gossip_peer(facts, host) for host, report in reports.items() if report.running_version}
    already_tried = set(peers.values())
    blocked = {}
    targets: dict[Host, dict[tuple[str, int], Host]] = {}  # by peer, and then by address and port
    for host, peer in peers.items():
        if peer is None:
            continue
        member = find_live_member(facts, host)
        if failure := reports[host].blocked_gossip:
            blocked[host] = describe_failed_connection(host, peer, failure)
        elif member and host not in already_tried:
            targets.setdefault(peer, {})[member.address, member.gossip_port] = host
    for peer, hosts in targets.items():
        for failure in connections.relay_of(peer).probe_ports(list(hosts)):
            host = hosts[failure.address, failure.port]
            blocked[host] = describe_failed_connection(peer, host, failure)
    return blocked


def read_members_without_udp(connections: Connections) -> Iterator[str]:
    """Yields the name and port of each live member that has lately answered a server's probe only over TCP.

    Only Consul's log has these names. Reading it takes an SSH command for each server.
    """
    facts = connections.facts
    servers = [host for name in facts.observed.datacenters for host in facts.list_reachable_servers(name)]
    outcomes = connections.for_each(servers, lambda server: run_without_files(connections, server, ["log"]))
    for server, report in select_successes(outcomes).items():
        status = facts.observed.datacenters[server.datacenter]
        members = {**status.wan_members, **status.members}
        for name in report.members_without_udp:
            if is_alive(members, name):
                yield f"{name} (port {members[name.lower()].gossip_port})"
