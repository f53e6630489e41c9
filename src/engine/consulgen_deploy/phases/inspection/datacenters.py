"""Reads each datacenter's members, Raft peers, catalog and keyring, and how its objects differ from the bundle."""

import contextlib
from dataclasses import replace

from ...consul import settings
from ...consul.api import call
from ...consul.catalog import call_instances, parse_instances
from ...consul.keyring import Keyring, read_keyring
from ...consul.members import call_members, parse_members, parse_node_meta, read_catalog_members
from ...consul.origin import call_origin, parse_origin
from ...consul.raft import parse_peers, read_peers
from ...model.errors import ApiError, TimedOut
from ...policy.external import find_running_old_hosts
from ...policy.federation import may_change_keyring
from ...policy.observations import DatacenterStatus
from ...policy.tokens import list_token_obstacles
from ...policy.voters import describe_full_disks
from ...run.connections import Connections
from ...run.run import Run
from ..state.kv_state import load_kv_state
from .agents import ELECTION_SECONDS, observe_agents, observe_old_servers
from .connect import observe_old_hosts
from .object_status import compare_and_record_objects


def observe_datacenters(run: Run) -> None:
    for datacenter in run.observed.connected_datacenters:
        observe_datacenter(run, datacenter)


def report_weak_servers(run: Run) -> None:
    """Adds notes about full disks, and with --check also about unhealthy voters. A deployment can't repair these."""
    for datacenter in run.selection.datacenters:
        run.result.notes += describe_full_disks(run.facts, datacenter)
    if not run.options.is_check:
        return
    for datacenter in run.selection.datacenters:
        if run.contract.server_pool:
            run.result.notes.append(
                f"The free space on the servers of {datacenter} is unknown, because they are a pool."
            )
        if not run.observed.is_available(datacenter) or run.logins[datacenter].is_given:
            continue
        try:
            voters = [peer for peer in read_peers(run.connections.apis[datacenter]) if peer.is_voter]
            run.result.notes += [f"{peer.node} is not a healthy voter." for peer in voters if not peer.is_healthy]
        except ApiError as error:
            run.result.notes.append(f"The health of the voters of {datacenter} is unknown: {error}")


def observe_datacenter(run: Run, datacenter: str) -> None:
    """Observes the datacenter's agents. If one of them knows a leader, it also observes the datacenter's status."""
    agents = observe_agents(run, datacenter, waits_for_election=True)
    if not any(agent.leader for agent in agents):
        agents = observe_old_servers(run, datacenter)
    if any(agent.leader and not agent.is_denied for agent in agents):
        # An agent can still name a leader that is gone. The datacenter then stays unavailable.
        with contextlib.suppress(TimedOut):
            run.connections.retry(
                f"{datacenter} to answer", lambda: observe_datacenter_status(run, datacenter), ELECTION_SECONDS
            )


def observe_datacenter_status(run: Run, datacenter: str) -> None:
    """Replaces the datacenter's status, and the list of old hosts. Raises ApiError without a leader.

    The first look at a primary datacenter also loads the deployment state from its KV store.
    """
    api = run.connections.apis[datacenter]
    is_primary = run.contract.is_primary(datacenter)
    has_servers = bool(run.contract.servers_in(datacenter))
    names = sorted({name for host in run.selection.hosts if host.datacenter == datacenter for name in host.services})
    requests = [
        call_members(),
        call_members(wan=has_servers),
        call("GET", "catalog/nodes", fields=("Node", "ID", "Meta")),
        *map(call_instances, names),
    ]
    if api.login.is_given:  # A token that the operator has given may lack the right to see the Raft peers.
        members, wan_members, nodes, *instances = api.read(*requests)
        peers = []
        origin = None
    else:
        raft_request = call("GET", "operator/raft/configuration?consistent")
        raft, origin, members, wan_members, nodes, *instances = api.read(
            raft_request, call_origin(run.contract.name), *requests
        )
        peers = parse_peers(raft)
    if is_primary and not run.observed.is_available(datacenter):
        load_kv_state(run, datacenter, next((peer.node for peer in peers if peer.is_leader), ""))
    keyring = read_datacenter_keyring(run.connections, datacenter)
    # An agent of another datacenter doesn't know this datacenter's members, but it can read the catalog.
    needs_catalog = run.contract.is_external and run.observed.is_remote(datacenter)
    status = DatacenterStatus(
        members=read_catalog_members(api) if needs_catalog else parse_members(members),
        wan_members=parse_members(wan_members) if has_servers else {},
        peers=peers,
        node_ids={node["Node"].lower(): node["ID"] for node in nodes},
        services=parse_instances(names, instances),
        changes=compare_and_record_objects(run, datacenter),
        keyring=keyring,
        ignored_ca_keys=read_ignored_ca_keys(run.connections, datacenter) if has_servers and is_primary else [],
        origin=parse_origin(origin),
        node_meta=parse_node_meta(nodes),
    )
    run.observe(run.observed.with_datacenter(datacenter, status))
    if run.contract.is_external:
        run.observe(replace(run.observed, running_old_hosts=find_running_old_hosts(run.facts)))
    observe_old_hosts(run)


def observe_keyring(run: Run, datacenter: str) -> None:
    keyring = run.connections.retry(
        f"{datacenter} to answer", lambda: read_datacenter_keyring(run.connections, datacenter)
    )
    run.observe(
        run.observed.with_datacenter(datacenter, replace(run.observed.datacenters[datacenter], keyring=keyring))
    )


def read_datacenter_keyring(connections: Connections, datacenter: str) -> Keyring:
    """Returns the datacenter's keyring. That of the primary counts for its secondaries. Raises ApiError."""
    facts = connections.facts
    cluster = facts.contract.cluster_of(datacenter)
    is_primary = facts.contract.is_primary(datacenter)
    if not cluster.gossip_key or (not is_primary and facts.observed.is_available(cluster.primary_datacenter)):
        return Keyring()
    asks_members = is_primary and may_change_keyring(facts, datacenter)
    keyring = read_keyring(connections.apis[datacenter], asks_members)
    facts.secrets[datacenter].hide_in_messages(*keyring.keys)
    return keyring


def read_ignored_ca_keys(connections: Connections, datacenter: str) -> list[str]:
    """Returns the keys of `connect` whose values in the files differ from those that Consul uses. Raises ApiError."""
    facts = connections.facts
    secrets = facts.secrets[datacenter]
    locations = facts.contract.cluster_of(datacenter).mesh_ca_secrets
    return settings.compare_mesh_ca(
        connections.apis[datacenter], {key: secrets.resolve(location) for key, location in locations.items()}
    )


def observe_after_change(run: Run, datacenter: str) -> None:
    """Updates the datacenter's status after its servers have changed.

    With ACLs, it waits until the management token works.
    """
    run.connections.wait_until(f"{datacenter} to answer", lambda: try_to_observe(run, datacenter))


def try_to_observe(run: Run, datacenter: str) -> list[str]:
    """Observes the agents, and then the datacenter if the management token works. Otherwise, it returns why not.

    Raises ApiError without a leader.
    """
    observe_agents(run, datacenter)
    obstacles = list_token_obstacles(run.facts, datacenter)
    if not obstacles:
        observe_datacenter_status(run, datacenter)
    return obstacles
