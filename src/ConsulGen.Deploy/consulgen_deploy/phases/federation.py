"""Asks the datacenters of a cluster about each other. `status` and the start and end of a run use the same proof."""

from dataclasses import replace

from ..consul.api import Api, call
from ..consul.federation import list_unreachable, read_mesh_root, require_signing
from ..model.contract import Cluster, Host
from ..model.errors import ApiError, DeployError, TimedOut
from ..model.state import abbreviate_accessor
from ..objects.acl import derive_accessor
from ..objects.table import OBJECT_KINDS
from ..policy.facts import Facts
from ..policy.federation import describe_link, describe_unsafe_election, list_cut_off, list_stale_objects
from ..policy.host_actions import accepts_token, list_agents
from ..policy.observations import FederationStatus
from ..run.deployment import Deployment
from .objects import create_scope
from .survey import ask_agents

REPLICATION_SECONDS = 3  # Consul replicates once per second.


def survey_federation(deployment: Deployment, cluster: Cluster) -> None:
    """Updates `deployment.federation` like `ask_federation`, but a write of the last moment doesn't count as
    a fault.
    """
    ask_federation(deployment, cluster)
    statuses = {name: deployment.federation[name] for name in cluster.secondaries if name in deployment.federation}
    if any(list_stale_objects(deployment, name) and not status.unreachable for name, status in statuses.items()):
        deployment.clock.sleep(REPLICATION_SECONDS)
        ask_federation(deployment, cluster)


def ask_federation(deployment: Deployment, cluster: Cluster) -> None:
    """Updates `deployment.federation` for the datacenters whose agents have named a leader."""
    if not cluster.federated:
        return
    names = [name for name in deployment.list_covered(cluster) if any(a.leader for a in list_agents(deployment, name))]

    def ask(datacenter: str) -> FederationStatus:
        targets = list(names)
        if cluster.primary_datacenter in deployment.omitted:
            targets.append(cluster.primary_datacenter)
        return ask_federated_datacenter(deployment, datacenter, [name for name in targets if name != datacenter])

    statuses = deployment.in_parallel(ask, names)
    for name in cluster.datacenters:
        deployment.federation.pop(name, None)
    deployment.federation.update(zip(names, statuses))


def connect_to_leader(deployment: Deployment, datacenter: str) -> Api:
    """Returns the datacenter's API, which now prefers the leader, because that does the replication.

    If its machine is unreachable, another agent stands for it.
    """
    for host in deployment.list_reachable_servers(datacenter):
        agent = deployment.agents.get(host.key)
        if agent and agent.leader and agent.leader == host.raft:
            deployment.apis[datacenter].prefer(deployment.relays[host.key])
    return deployment.apis[datacenter]


def ask_federated_datacenter(deployment: Deployment, datacenter: str, targets: list[str]) -> FederationStatus:
    cluster, api = deployment.contract.cluster_of(datacenter), connect_to_leader(deployment, datacenter)
    primary = cluster.primary_datacenter
    status = FederationStatus()
    try:
        status.unreachable = list_unreachable(api, targets)
        servers = list_working_servers(deployment, datacenter)
        followers = [host for host in servers if deployment.agents[host.key].leader != host.raft]
        status.errors += check_links(deployment, followers, [one for one in targets if one not in status.unreachable])
        if datacenter != primary and datacenter not in cluster.secondaries:
            return status
        is_comparable = cluster.secondaries and len(deployment.list_covered(cluster)) > 1 and primary in deployment.apis
        if is_comparable and accepts_token(deployment, datacenter) == accepts_token(deployment, primary):
            status.objects = read_managed_objects(deployment, datacenter)
        if accepts_token(deployment, primary) and not accepts_token(deployment, datacenter):
            status.errors.append("it doesn't accept the management token")
        status.mesh_root = read_mesh_root(api)
        if status.mesh_root:
            require_signing(api)
    except ApiError as error:
        status.errors.append(str(error))
    return status


def list_working_servers(facts: Facts, datacenter: str) -> list[Host]:
    """Returns the servers that knew a leader when they were last asked."""
    servers = facts.list_reachable_servers(datacenter)
    return [host for host in servers if host.key in facts.agents and facts.agents[host.key].leader]


def check_links(deployment: Deployment, servers: list[Host], targets: list[str]) -> list[str]:
    """Returns a sentence for each datacenter that one of these servers can't reach.

    Each server forwards its clients' requests to other datacenters itself (agent/consul/rpc.go, forwardDC).
    """
    outcomes = deployment.for_each(servers, lambda host: list_unreachable(deployment.api_of(host), targets))
    return [
        describe_link(deployment, host.name, target)
        for host, unreachable in outcomes.items()
        for target in (targets if isinstance(unreachable, DeployError) else unreachable)
    ]


def read_foreign_objects(deployment: Deployment, datacenter: str) -> dict[str, str]:
    """Returns the objects that others have made, and that replication can delete: see
    ObjectKind.read_foreign_replicated.
    """
    primary, api = deployment.contract.primary_of(datacenter), deployment.apis[datacenter]
    scope = replace(create_scope(deployment, datacenter), datacenter=primary)
    return dict(item for kind in OBJECT_KINDS for item in kind.read_foreign_replicated(scope, api).items())


def list_missing_tokens(deployment: Deployment, datacenter: str) -> list[str]:
    """Returns the references of the tokens that the datacenter's hosts would get, and that it doesn't know."""
    secrets = deployment.secrets_of(datacenter)
    tokens = deployment.bundle.list_token_references(deployment.contract.cluster_of(datacenter))
    new = set()
    for host in (host for host in deployment.hosts if host.datacenter == datacenter):
        record = deployment.state.find_record(host)
        for reference in tokens.intersection(deployment.settings_of(host).sources.values()):
            if record is None or abbreviate_accessor(derive_accessor(secrets.get(reference))) not in record.tokens:
                new.add(reference)
    references = sorted(new)
    responses = deployment.apis[datacenter].send(
        *(call("GET", "acl/token/self", token=secrets.get(one)) for one in references)
    )
    return [reference for reference, response in zip(references, responses) if not response.ok]


def await_links(deployment: Deployment, cluster: Cluster) -> None:
    def find_obstacles() -> list[str]:
        for name in cluster.datacenters if cluster.federated else []:
            ask_agents(deployment, name)
        ask_federation(deployment, cluster)
        return list_cut_off(deployment, cluster)

    deployment.wait_until("all datacenters to be connected", find_obstacles)


def await_primary(deployment: Deployment, secondary: str, stopping: list[Host]) -> None:
    """Waits until the secondary reaches its primary, before it gets a new leader, which can be any of the other
    servers.

    Raises DeployError.
    """
    primary = deployment.contract.primary_of(secondary)

    def find_obstacles() -> list[str]:
        if list_unreachable(deployment.apis[secondary], [primary]):
            return [describe_link(deployment, secondary, primary)]
        candidates = [host for host in list_working_servers(deployment, secondary) if host not in stopping]
        return check_links(deployment, candidates, [primary])

    try:
        deployment.wait_until(f"{secondary} to reach {primary}", find_obstacles)
    except TimedOut as error:
        raise DeployError(f"{error} {describe_unsafe_election(deployment, secondary)}") from None


def read_managed_objects(deployment: Deployment, datacenter: str) -> dict[str, str]:
    """Returns the managed objects that replication copies: see ObjectKind.read_replicated."""
    scope = create_scope(deployment, deployment.contract.primary_of(datacenter))
    api = deployment.apis[datacenter]
    return dict(item for kind in OBJECT_KINDS for item in kind.read_replicated(scope, api).items())


def replicate_again(deployment: Deployment, cluster: Cluster) -> None:
    """Writes the objects again that the last survey has missed in the secondaries that reach their primary.

    Raises ApiError.
    """
    statuses = {name: deployment.federation[name] for name in cluster.secondaries if name in deployment.federation}
    connected = [name for name, status in statuses.items() if cluster.primary_datacenter not in status.unreachable]
    stale = {name for secondary in connected for name in list_stale_objects(deployment, secondary)}
    for kind in OBJECT_KINDS if stale else ():
        kind.replicate_again(create_scope(deployment, cluster.primary_datacenter), stale)
