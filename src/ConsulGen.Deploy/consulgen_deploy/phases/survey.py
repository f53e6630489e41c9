"""Asks the agents and the datacenters how they are doing."""

import contextlib

from ..consul import settings
from ..consul.api import ANONYMOUS, Api, call
from ..consul.catalog import call_instances, parse_instances
from ..consul.federation import BUILT_IN_CA
from ..consul.keyring import Keyring, read_keyring
from ..consul.members import call_members, parse_members, parse_node_meta, read_catalog_members
from ..consul.origin import call_origin, parse_origin
from ..consul.raft import find_ip, parse_peers, read_peers
from ..model.contract import Cluster
from ..model.errors import ApiError, DeployError, TimedOut
from ..model.secrets import parse_certificates
from ..policy.external import find_awaited_secrets, find_running_old_hosts
from ..policy.federation import find_old_primary, may_change_keyring
from ..policy.host_actions import list_pool_tokens, list_token_obstacles
from ..policy.identity import require_own_cluster, require_own_state
from ..policy.leftovers import find_old_hosts
from ..policy.observations import AgentStatus, DatacenterStatus, TokenStatus
from ..policy.voters import describe_full_disks
from ..run.deployment import Deployment
from ..run.stores import KvStore, is_copy
from .objects import compare_objects

ELECTION_SECONDS = 15
TOKEN_STATUSES = {200: TokenStatus.ACCEPTED, 401: TokenStatus.ACLS_OFF, 403: TokenStatus.REJECTED}
SIGNING_KEY = "state.key"


def survey_datacenters(deployment: Deployment) -> None:
    for datacenter in deployment.apis:
        survey_datacenter(deployment, datacenter)


def report_weak_servers(deployment: Deployment) -> None:
    """Notes full disks, and for --check also unhealthy voters. A deployment can't repair these."""
    notes = deployment.result.notes
    notes += [text for datacenter in deployment.datacenters for text in describe_full_disks(deployment, datacenter)]
    for datacenter in deployment.datacenters if deployment.options.is_check else []:
        if deployment.contract.server_pool:
            notes.append(f"The free space on the servers of {datacenter} is unknown, because they are a pool.")
        if datacenter not in deployment.statuses or deployment.login_of(datacenter).is_given:
            continue
        try:
            peers = read_peers(deployment.apis[datacenter])
            notes += [f"{peer.node} is not a healthy voter." for peer in peers if peer.is_voter and not peer.is_healthy]
        except ApiError as error:
            notes.append(f"The health of the voters of {datacenter} is unknown: {error}")


def survey_datacenter(deployment: Deployment, datacenter: str) -> None:
    agents = ask_agents(deployment, datacenter, waits_for_election=True)
    if not any(agent.leader for agent in agents):
        agents = ask_old_servers(deployment, datacenter)
    if any(agent.leader and not agent.is_denied for agent in agents):
        # An agent can still name a leader that is gone.
        with contextlib.suppress(TimedOut):
            deployment.retry(
                f"{datacenter} to answer", lambda: ask_datacenter(deployment, datacenter), ELECTION_SECONDS
            )


def ask_agents(deployment: Deployment, datacenter: str, waits_for_election: bool = False) -> list[AgentStatus]:
    """Asks each agent whose API the run uses, and makes the datacenter's API prefer one that works."""
    host_keys = [
        key for key in deployment.inspections if key.startswith(f"{datacenter}/") and key in deployment.contract.hosts
    ]
    lost = [key for key in host_keys if deployment.state.is_lost(deployment.contract.hosts[key])]
    deployment.agents.update((key, AgentStatus(error="it was marked as lost")) for key in lost)
    host_keys = [key for key in host_keys if key not in lost]
    apis = [deployment.api_of(deployment.contract.hosts[key]) for key in host_keys]
    if not host_keys and not deployment.contract.servers_in(datacenter):  # `deploy.api`
        host_keys, apis = [f"{datacenter}/"], [deployment.apis[datacenter]]

    def ask(api: Api) -> AgentStatus:
        try:
            return ask_agent(deployment, datacenter, api, ELECTION_SECONDS if waits_for_election else 0)
        except ApiError as error:
            return AgentStatus(error=str(error))

    statuses = deployment.in_parallel(ask, apis)
    deployment.agents.update(zip(host_keys, statuses))
    for api, status in zip(apis, statuses):
        # A client that becomes a server still has a client's settings.
        if not status.is_server and deployment.contract.servers_in(datacenter):
            deployment.apis[datacenter].avoid(api.transport)
    for api, status in sorted(zip(apis, statuses), key=lambda pair: bool(pair[1].error)):  # Silent ones come last.
        if not status.leader or status.is_denied:
            deployment.apis[datacenter].avoid(api.transport)
    return statuses


def ask_old_servers(deployment: Deployment, datacenter: str) -> list[AgentStatus]:
    """Returns the statuses of the old servers that know a leader.

    The run uses their API until the bundle's servers work.
    """
    statuses = []
    deadline = deployment.clock.seconds() + ELECTION_SECONDS
    for record in deployment.old_hosts:
        is_reachable = record.datacenter == datacenter and record.id in deployment.inspections
        if is_reachable and not deployment.state.is_lost(record):
            relay = deployment.relays[record.id]
            with contextlib.suppress(ApiError):
                api = Api([relay], deployment.login_of(datacenter))
                status = ask_agent(deployment, datacenter, api, deadline - deployment.clock.seconds())
                if status.leader:
                    statuses.append(status)
                    deployment.agents[record.id] = status
                    deployment.apis[datacenter].add(relay)
                    deployment.apis[datacenter].prefer(relay)
    return statuses


def ask_agent(deployment: Deployment, datacenter: str, api: Api, election_seconds: float) -> AgentStatus:
    deadline = deployment.clock.seconds() + election_seconds
    while True:
        [leader] = api.send(call("GET", "status/leader", token=ANONYMOUS))
        if leader.status == 0:
            return AgentStatus(error=str(leader))
        if (leader.ok and leader.body) or deployment.clock.seconds() >= deadline:
            break
        deployment.clock.sleep(0.5)
    status = AgentStatus(leader=leader.body if leader.ok else "")
    if status.leader and api.login.token:
        status.token = log_in(deployment, datacenter, api)
    [agent] = api.send_with_any_token(call("GET", "agent/self"))
    is_guest = api.login.is_given and status.token is TokenStatus.ACCEPTED  # It needs no right for the agent.
    status.is_denied = agent.status == 403 and not is_guest
    status.is_elsewhere = agent.ok and agent.body["Config"]["Datacenter"].lower() != datacenter.lower()
    status.is_server = agent.ok and "raft" in agent.body["Stats"] and not status.is_elsewhere
    if status.is_server:
        status.security = settings.describe_security(agent.body)
        status.primary = settings.find_primary(agent.body)
        config = settings.flatten_config(agent.body)
        status.mesh_ca = (config.get("ConnectCAProvider") or BUILT_IN_CA) if config.get("ConnectEnabled") else ""
        status.replicates_tokens = bool(config.get("ACLTokenReplication"))
        status.log_position = settings.find_log_position(agent.body)
        ca_file = config.get("CAFile")
        authorities = parse_certificates(api.transport.read_file(ca_file)) if ca_file else []
        status.ca_keys = {certificate.key for certificate in authorities}
        status.ca_expires = max((certificate.expires for certificate in authorities), default="")
        status.tls_ports = settings.list_tls_ports(agent.body)
    return status


def log_in(deployment: Deployment, datacenter: str, api: Api) -> TokenStatus:
    """Returns what the agent says about the management token.

    If the cluster doesn't have the management token yet, or no longer, the run goes on with an older one.
    """
    [response] = api.send(call("GET", "acl/token/self"))
    status = TOKEN_STATUSES.get(response.status, TokenStatus.UNKNOWN)
    is_primary, primary = deployment.contract.is_primary(datacenter), deployment.contract.primary_of(datacenter)
    # A secondary gets the token only once its servers have restarted with the new primary, and their gates need one.
    is_promotion = deployment.options.command == "deploy" and find_old_primary(deployment, primary)
    if status is not TokenStatus.REJECTED or not (is_primary or is_promotion):
        return status
    token = find_older_token(deployment, datacenter, api)
    if not token:
        return status
    if is_primary:
        api.login.token, api.login.is_outdated = token, True
    else:
        api.login.fallback = token
    return TokenStatus.ACCEPTED


def find_older_token(deployment: Deployment, datacenter: str, api: Api) -> str:
    """Returns an earlier management token that the agent accepts. Empty if there is none."""
    secrets = deployment.secrets_of(datacenter)
    previous = secrets.find_previous(deployment.contract.cluster_of(datacenter).management_token)
    for token in filter(None, [previous, *list_pool_tokens(deployment), *secrets.list_retired_tokens()]):
        if api.send(call("GET", "acl/token/self", token=token))[0].ok:
            return token
    return ""


def ask_datacenter(deployment: Deployment, datacenter: str) -> None:
    """Updates the datacenter's status, and the list of old hosts. Raises ApiError without a leader."""
    api = deployment.apis[datacenter]
    is_primary = deployment.contract.is_primary(datacenter)
    has_servers = bool(deployment.contract.servers_in(datacenter))
    names = sorted({name for host in deployment.scope if host.datacenter == datacenter for name in host.services})
    requests = [
        call_members(),
        call_members(wan=has_servers),
        call("GET", "catalog/nodes", fields=("Node", "ID", "Meta")),
        *map(call_instances, names),
    ]
    if api.login.is_given:  # Only the team that runs the servers needs the right to see the Raft peers.
        members, wan_members, nodes, *instances = api.read(*requests)
        peers, origin = [], None
    else:
        raft_request = call("GET", "operator/raft/configuration?consistent")
        raft, origin, members, wan_members, nodes, *instances = api.read(
            raft_request, call_origin(deployment.contract.name), *requests
        )
        peers = parse_peers(raft)
    if is_primary and datacenter not in deployment.statuses:
        read_kv_state(deployment, datacenter, next((peer.node for peer in peers if peer.is_leader), ""))
    keyring = survey_keyring(deployment, datacenter)
    needs_catalog = deployment.contract.is_external and deployment.is_remote(datacenter)
    deployment.statuses[datacenter] = DatacenterStatus(
        members=read_catalog_members(api) if needs_catalog else parse_members(members),
        wan_members=parse_members(wan_members) if has_servers else {},
        peers=peers,
        node_ids={node["Node"].lower(): node["ID"] for node in nodes},
        services=parse_instances(names, instances),
        changes=compare_objects(deployment, datacenter),
        keyring=keyring,
        ignored_ca_keys=compare_mesh_ca_settings(deployment, datacenter) if has_servers and is_primary else [],
        origin=parse_origin(origin),
        node_meta=parse_node_meta(nodes),
    )
    if deployment.contract.is_external:
        deployment.running_old_hosts = find_running_old_hosts(deployment)
    deployment.old_hosts = find_old_hosts(deployment)


def update_keyring(deployment: Deployment, datacenter: str) -> None:
    keyring = deployment.retry(f"{datacenter} to answer", lambda: survey_keyring(deployment, datacenter))
    deployment.statuses[datacenter].keyring = keyring


def survey_keyring(deployment: Deployment, datacenter: str) -> Keyring:
    """Returns the datacenter's keyring. That of the primary counts for its secondaries. Raises ApiError."""
    cluster, is_primary = deployment.contract.cluster_of(datacenter), deployment.contract.is_primary(datacenter)
    if not cluster.gossip_key or (not is_primary and cluster.primary_datacenter in deployment.statuses):
        return Keyring()
    asks_members = is_primary and may_change_keyring(deployment, datacenter)
    keyring = read_keyring(deployment.apis[datacenter], asks_members)
    deployment.secrets_of(datacenter).values.update(keyring.keys)
    return keyring


def compare_mesh_ca_settings(deployment: Deployment, datacenter: str) -> list[str]:
    secrets, locations = deployment.secrets_of(datacenter), deployment.contract.cluster_of(datacenter).mesh_ca_secrets
    return settings.compare_mesh_ca(
        deployment.apis[datacenter], {key: secrets.resolve(one) for key, one in locations.items()}
    )


def create_kv_store(deployment: Deployment, datacenter: str) -> KvStore:
    secrets = deployment.secrets_of(datacenter)
    key = secrets.get(SIGNING_KEY) if secrets.has(SIGNING_KEY) else ""
    store = KvStore(deployment.apis[datacenter], deployment.contract.name, key, deployment.lock, deployment.options)
    store.previous_key = secrets.find_previous({"secret": SIGNING_KEY})
    # `import --hosts` saves the secrets before their first run. No server has got them until the takeover.
    servers = [deployment.inspections[host.key] for host in deployment.list_reachable_servers(datacenter)]
    is_takeover = bool(servers) and all(server.has_data and not server.cluster for server in servers)
    store.accepts_unsigned = secrets.is_first or (deployment.contract.is_imported and is_takeover)
    return store


def read_kv_state(deployment: Deployment, datacenter: str, leader: str = "") -> None:
    """Reads the deployment state from the KV store, and locks it there.

    Without managed servers, the lock and the state are in the KV store. Otherwise it has only a copy.
    """
    if deployment.has_only_clients(datacenter):
        return
    cluster = deployment.contract.cluster_of(datacenter)
    store = create_kv_store(deployment, datacenter)
    is_on_disks = any(deployment.contract.servers_in(name) for name in cluster.datacenters)
    if not is_on_disks and datacenter not in deployment.stores and deployment.lock.holder:
        try:
            store.lock(leader)
        except DeployError:
            store.unlock()
            raise
        deployment.stores[datacenter] = store
    merge_kv_state(deployment, cluster, store, is_on_disks)
    if is_on_disks:
        deployment.copied_states.add(datacenter)
    else:
        deployment.note_state_as_saved()
        identify_cluster(deployment, datacenter)
    if deployment.contract.is_external:
        deployment.awaited_secrets = find_awaited_secrets(deployment, datacenter)


def merge_kv_state(deployment: Deployment, cluster: Cluster, store: KvStore, is_on_disks: bool) -> None:
    """Takes the state from the KV store, unless that only has a copy of the disks' state. Raises DeployError."""
    head, other_clusters = store.read_head(), set(deployment.contract.datacenters) - set(cluster.datacenters)
    if head and not (is_on_disks and any(deployment.state[name].serial for name in cluster.datacenters)):
        for name in cluster.datacenters:
            deployment.state[name].serial = 0  # This run may have recorded hosts before it could read the state.
        if not (is_on_disks and is_copy(head)):  # A restore can have brought back an older copy.
            deployment.state.merge(store.load(head), other_clusters)
        if not any(deployment.state[name].serial for name in cluster.datacenters):
            deployment.lost_states.add(cluster.primary_datacenter)
    elif head and not is_copy(head):  # Runs without SSH have written it since. A forged one doesn't count.
        try:
            parts = store.load(head)
        except DeployError:
            return
        deployment.state.merge(parts, other_clusters)


def identify_cluster(deployment: Deployment, datacenter: str) -> None:
    """Raises DeployError if the datacenter or its state isn't the inventory's, and ApiError if it doesn't answer."""
    if deployment.lock.replaces_others:  # The run has just restored a snapshot, which can be of another cluster.
        return
    require_own_state(deployment)
    if deployment.state[datacenter].serial or datacenter in deployment.lost_states:
        return
    api = deployment.apis[datacenter]
    servers, voters = api.read(
        call("GET", "catalog/service/consul", fields=("Node", "ID")), call("GET", "status/peers")
    )
    [roots] = api.send_with_any_token(call("GET", "connect/ca/roots"))  # It fails without a service mesh.
    ids = {server["ID"] for server in servers or []} | ({roots.body["TrustDomain"]} if roots.ok else set())
    names = {server["Node"].lower() for server in servers or []}
    require_own_cluster(deployment, datacenter, ids, names, set(map(find_ip, voters or [])))


def survey_again(deployment: Deployment, datacenter: str) -> None:
    """Updates the datacenter's status after its servers have changed.

    With ACLs, it waits until the management token works.
    """
    deployment.wait_until(f"{datacenter} to answer", lambda: survey_with_token(deployment, datacenter))


def survey_with_token(deployment: Deployment, datacenter: str) -> list[str]:
    """Returns why the survey can't include the ACL objects yet. Raises ApiError without a leader."""
    ask_agents(deployment, datacenter)
    obstacles = list_token_obstacles(deployment, datacenter)
    if not obstacles:
        ask_datacenter(deployment, datacenter)
    return obstacles
