"""Asks federated datacenters whether they reach each other, and whether they have the same global objects.

`status` does that, and so does a deployment at its start and at its end. policy/federation.py judges the answers.
"""

from collections.abc import Sequence
from dataclasses import replace

from ...consul.api import Api
from ...consul.federation import read_mesh_root, read_unreachable, require_signing
from ...model.contract import Cluster, Host
from ...model.errors import ApiError, DeployError, TimedOut
from ...model.state import abbreviate_accessor
from ...objects.table import OBJECT_KINDS
from ...policy.facts import Facts
from ...policy.federation import (
    describe_link,
    describe_unsafe_election,
    list_cut_links,
    list_stale_objects,
    list_working_servers,
)
from ...policy.observations import FederationStatus
from ...policy.tokens import accepts_token, list_agents
from ...run.connections import Connections
from ...run.run import Run
from .agents import observe_agents
from .object_status import create_scope, create_scope_view

REPLICATION_SECONDS = 3  # Consul replicates once per second.


def observe_settled_federation(run: Run, cluster: Cluster) -> None:
    """Observes the federation. If a secondary lacks a write, it waits for the replication, and looks once more."""
    observe_federation(run, cluster)
    observed = run.observed.federation
    connected = [name for name in cluster.secondaries if name in observed and not observed[name].unreachable]
    if any(list_stale_objects(run.contract, run.observed, name) for name in connected):
        run.connections.clock.sleep(REPLICATION_SECONDS)
        observe_federation(run, cluster)


def observe_federation(run: Run, cluster: Cluster) -> None:
    """Replaces what the run has seen of the cluster's federation."""
    if cluster.federated:
        of_other_clusters = {
            name: status for name, status in run.observed.federation.items() if name not in cluster.datacenters
        }
        statuses = read_federation(run.connections, cluster)
        run.observe(replace(run.observed, federation={**of_other_clusters, **statuses}))


def read_federation(connections: Connections, cluster: Cluster) -> dict[str, FederationStatus]:
    """Returns the status of each selected datacenter whose agents know a leader."""
    facts = connections.facts
    with_leader = [
        name
        for name in facts.list_selected_datacenters(cluster)
        if any(agent.leader for agent in list_agents(facts.observed, name))
    ]
    targets = list(with_leader)
    if cluster.primary_datacenter in facts.selection.omitted_datacenters:
        targets.append(cluster.primary_datacenter)

    def read(datacenter: str) -> FederationStatus:
        return read_federation_status(connections, datacenter, [name for name in targets if name != datacenter])

    return dict(zip(with_leader, connections.in_parallel(read, with_leader)))


def prefer_leader(connections: Connections, datacenter: str) -> Api:
    """Makes the datacenter's API prefer the leader, which does the replication, and returns that API."""
    facts = connections.facts
    for host in facts.list_reachable_servers(datacenter):
        agent = facts.observed.agents.get(host.key)
        if agent and agent.leader and agent.leader == host.raft:
            connections.apis[datacenter].prefer(connections.relays[host.key])
    return connections.apis[datacenter]


def read_federation_status(connections: Connections, datacenter: str, targets: Sequence[str]) -> FederationStatus:
    """Returns which of the target datacenters this one can't reach, and its copy of the replicated data.

    If a request fails, the status has that error, and all that was read before it.
    """
    facts = connections.facts
    cluster = facts.contract.cluster_of(datacenter)
    primary = cluster.primary_datacenter
    api = prefer_leader(connections, datacenter)
    unreachable: list[str] = []
    objects = None
    mesh_root = None
    errors = []
    try:
        unreachable = read_unreachable(api, targets)
        servers = list_working_servers(facts, datacenter)
        followers = [host for host in servers if facts.observed.agents[host.key].leader != host.raft]
        errors += read_broken_links(connections, followers, [target for target in targets if target not in unreachable])

        if datacenter == primary or datacenter in cluster.secondaries:  # Any other datacenter replicates nothing.
            if can_compare_objects(facts, datacenter):
                objects = read_managed_objects(connections, datacenter)
            if accepts_token(facts.observed, primary) and not accepts_token(facts.observed, datacenter):
                errors.append("it doesn't accept the management token")
            mesh_root = read_mesh_root(api)
            if mesh_root:
                require_signing(api)
    except ApiError as error:
        errors.append(str(error))
    return FederationStatus(unreachable, objects, mesh_root, errors)


def can_compare_objects(facts: Facts, datacenter: str) -> bool:
    """Whether the run can read the replicated objects in both this datacenter and its primary, with the same rights."""
    cluster = facts.contract.cluster_of(datacenter)
    primary = cluster.primary_datacenter
    if not cluster.secondaries or len(facts.list_selected_datacenters(cluster)) < 2:
        return False
    is_connected = primary in facts.observed.connected_datacenters
    return is_connected and accepts_token(facts.observed, datacenter) == accepts_token(facts.observed, primary)


def read_broken_links(connections: Connections, servers: Sequence[Host], targets: Sequence[str]) -> list[str]:
    """Returns a sentence for each datacenter that one of these servers can't reach.

    Each server forwards its clients' requests to other datacenters itself (agent/consul/rpc.go, forwardDC).
    """
    outcomes = connections.for_each(servers, lambda host: read_unreachable(connections.api_of(host), targets))
    return [
        describe_link(connections.facts.contract, host.name, target)
        for host, unreachable in outcomes.items()
        for target in (targets if isinstance(unreachable, DeployError) else unreachable)
    ]


def read_foreign_objects(connections: Connections, datacenter: str) -> dict[str, str]:
    """Returns a fingerprint of each unmanaged object that replication can delete, by KIND:NAME. Raises ApiError."""
    facts = connections.facts
    # The bundle has the global objects in the directory of the primary datacenter.
    scope = replace(create_scope_view(facts, datacenter), datacenter=facts.contract.primary_of(datacenter))
    objects = {}
    for kind in OBJECT_KINDS:
        objects.update(kind.read_foreign_replicated(scope, connections.apis[datacenter]))
    return objects


def read_missing_tokens(connections: Connections, datacenter: str) -> list[str]:
    """Returns the references of the hosts' new tokens that the datacenter doesn't have. Raises ApiError."""
    facts = connections.facts
    secrets = facts.secrets[datacenter]
    tokens = facts.bundle.list_token_references(facts.contract.cluster_of(datacenter))
    new = set()
    for host in (host for host in facts.compared_hosts if host.datacenter == datacenter):
        record = facts.state.find_record(host)
        for reference in tokens.intersection(facts.bundle.settings_of(host).sources.values()):
            if record is None or abbreviate_accessor(secrets.find_accessor(reference)) not in record.tokens:
                new.add(reference)
    references = sorted(new)
    stored = connections.apis[datacenter].read_tokens(secrets.get(reference) for reference in references)
    return [reference for reference, token in zip(references, stored) if token is None]


def await_links(run: Run, cluster: Cluster) -> None:
    """Waits until all datacenters of the cluster have a leader, and reach each other. Raises TimedOut."""

    def read_obstacles() -> list[str]:
        for name in cluster.datacenters:
            observe_agents(run, name)
        observe_federation(run, cluster)
        return list_cut_links(run.facts, cluster)

    if cluster.federated:
        run.connections.wait_until("all datacenters to be connected", read_obstacles)


def await_primary(connections: Connections, secondary: str, stopping: Sequence[Host]) -> None:
    """Waits until each server that could become the secondary's next leader reaches the primary. Raises DeployError.

    `stopping` are the servers that are about to stop.
    """
    facts = connections.facts
    primary = facts.contract.primary_of(secondary)

    def read_obstacles() -> list[str]:
        if read_unreachable(connections.apis[secondary], [primary]):
            return [describe_link(facts.contract, secondary, primary)]
        candidates = [host for host in list_working_servers(facts, secondary) if host not in stopping]
        return read_broken_links(connections, candidates, [primary])

    try:
        connections.wait_until(f"{secondary} to reach {primary}", read_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} {describe_unsafe_election(facts.contract, facts.options, secondary)}") from None


def read_managed_objects(connections: Connections, datacenter: str) -> dict[str, str]:
    """Returns a fingerprint of each managed object that replication copies, by KIND:NAME. Raises ApiError."""
    facts = connections.facts
    scope = create_scope_view(facts, facts.contract.primary_of(datacenter))
    objects = {}
    for kind in OBJECT_KINDS:
        objects.update(kind.read_replicated(scope, connections.apis[datacenter]))
    return objects


def rewrite_stale_objects(run: Run, cluster: Cluster) -> None:
    """Rewrites the objects that a connected secondary has missed, so that it replicates them again. Raises ApiError."""
    stale = set()
    for secondary in cluster.secondaries:
        status = run.observed.federation.get(secondary)
        if status and cluster.primary_datacenter not in status.unreachable:
            stale.update(list_stale_objects(run.contract, run.observed, secondary))
    if stale:
        for kind in OBJECT_KINDS:
            kind.replicate_again(create_scope(run, cluster.primary_datacenter), stale)
