"""The requests of `status`.

Each function asks Consul or the servers, and returns what it has seen, without judging it.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Sequence

from ...consul.api import Api, call
from ...consul.federation import read_mesh_root, require_signing
from ...consul.members import Members, call_members, parse_members, parse_node_meta, read_catalog_members
from ...consul.raft import read_peers
from ...hosts.direct import DirectTransport
from ...model.answer import Answer
from ...model.contract import Host, Pool
from ...model.errors import ApiError, DeployError
from ...model.secrets import parse_certificates
from ...phases.health.proxies import read_proxies, select_with_proxies
from ...policy.differences import list_servers_with_backups
from ...policy.observations import AgentStatus, api_agent_key
from ...policy.pools import PoolStatus, count_machines, list_machine_meta, list_pools
from ...run.connections import Connections
from ..backups import read_backups
from .catalog_status import read_stalled_servers
from .health import BackupHealth, CertificateHealth, MeshCaHealth, ProxyAnswers, RaftHealth

BACKUP_KEY = "consulgen/last-backup"  # The backup script writes the Unix time, a dot, and the ID of the data's origin.


def read_members(connections: Connections, datacenter: str, agents: Sequence[AgentStatus]) -> Members | None:
    """Returns the members of the LAN pool, or None if no agent can tell. Raises ApiError."""
    if any(not agent.error and not agent.is_elsewhere for agent in agents):
        [members] = connections.apis[datacenter].read(call_members())
        return parse_members(members)
    if connections.facts.contract.is_external and any(agent.leader for agent in agents):
        return read_catalog_members(connections.apis[datacenter])
    return None


def read_raft_health(connections: Connections, datacenter: str, member_count: int) -> RaftHealth:
    """Returns the leader and the peers. Raises ApiError unless the leader answers a consistent read.

    A leader whose disk stalls keeps its role, and still answers all other reads.
    """
    api = connections.apis[datacenter]
    consistent_read = call("GET", f"kv/consulgen/{connections.facts.contract.name}/probe?consistent")
    if api.login.is_given:  # The operator's own token may lack the rights for that key, and for the peers.
        consistent_read = call("GET", "catalog/nodes?consistent")
        [response] = api.send(call("GET", "operator/raft/configuration"))
        if response.status == 403:
            _, leader = api.read(consistent_read, call("GET", "status/leader"))
            return RaftHealth(leader)
    try:
        api.read(consistent_read)
    except ApiError as error:
        raise ApiError(f"No leader of {datacenter} answers a consistent read. {error}") from None

    peers = read_peers(api)
    stalled = read_stalled_servers(connections, datacenter, peers, member_count)
    working = [peer for peer in peers if peer.node not in stalled]
    return RaftHealth(next((peer.node for peer in working if peer.is_leader), None), working, stalled)


def read_pools(connections: Connections, datacenter: str) -> dict[Pool, PoolStatus]:
    """Counts the machines of each pool, from their node metadata. Raises ApiError."""
    facts = connections.facts
    pools = list_pools(facts.contract, datacenter)
    if not pools:
        return {}
    listed, nodes = connections.apis[datacenter].read(
        call_members(), call("GET", "catalog/nodes", fields=("Node", "Meta"))
    )
    members = parse_members(listed)
    node_meta = parse_node_meta(nodes)
    return {pool: count_machines(facts, pool, list_machine_meta(pool, members, node_meta)) for pool in pools}


def read_failing_checks(api: Api) -> list[str]:
    """Returns "CHECK on NODE" for each critical check, except serfHealth, which the members show. Raises ApiError."""
    [checks] = api.read(call("GET", "health/state/critical", fields=("Node", "CheckID")))
    return [f"{check['CheckID']} on {check['Node']}" for check in checks or [] if check["CheckID"] != "serfHealth"]


def read_why_checks_are_hidden(connections: Connections, datacenter: str) -> str:
    """Returns why the token can't see all health checks, as a clause. Empty if it can. Raises ApiError."""
    api = connections.apis[datacenter]
    # The management token sees everything. And a run through clients is only meant to cover these clients.
    if not api.login.is_given or connections.facts.has_only_clients(datacenter):
        return ""
    missing = [f"`{rule}`" for kind in ("node", "service") for rule in api.read_missing_rights(kind, [""]).values()]
    if missing:
        return f"needs {' and '.join(missing)}"
    [response] = api.send(call("GET", "health/state/critical", fields=("Node",)))
    return "has a rule that denies some nodes or services" if response.is_filtered else ""


def read_mesh_ca(api: Api) -> MeshCaHealth:
    """Asks the mesh CA for a new certificate."""
    try:
        if read_mesh_root(api) is None:
            return MeshCaHealth("none")
        require_signing(api)
    except ApiError as error:
        return MeshCaHealth("fails", str(error))
    return MeshCaHealth("signs")


def read_server_backup(connections: Connections, datacenter: str) -> BackupHealth:
    """Looks for the newest backup on the disks of the managed servers."""
    facts = connections.facts
    if not facts.contract.servers_in(datacenter):
        return BackupHealth(Answer.UNKNOWN)
    servers = list_servers_with_backups(facts.bundle, facts.contract, datacenter)
    if not servers:
        return BackupHealth(Answer.NO)
    try:
        backups = read_backups(connections, datacenter)
    except DeployError as error:
        return BackupHealth(Answer.UNKNOWN, errors=error.problems)
    ages = [int(backup.age) for backup in backups if backup.origin == facts.state[datacenter].origin]
    if ages:
        return BackupHealth(Answer.YES, min(ages))
    has_seen_all = all(host.key in facts.observed.inspections for host in servers)
    return BackupHealth(Answer.NO if has_seen_all else Answer.UNKNOWN)


def read_pool_backup(connections: Connections, pool: Pool, has_state: bool) -> BackupHealth:
    """Reads the key that the backup script of a pool writes once `backup.after` has copied a backup."""
    if not pool.backup_max_age:
        return BackupHealth(Answer.NO)
    if not has_state:
        return BackupHealth(Answer.UNKNOWN)
    try:
        [items] = connections.apis[pool.datacenter].read(call("GET", "kv/{}", BACKUP_KEY))
    except ApiError as error:
        return BackupHealth(Answer.UNKNOWN, errors=error.problems)
    value = base64.b64decode(items[0]["Value"] or "") if items else b""
    match = re.fullmatch(rb"(?P<time>\d+)\.(?P<origin>\w+)", value)
    if not match or match["origin"].decode() != connections.facts.state[pool.datacenter].origin:
        return BackupHealth(Answer.NO)
    return BackupHealth(Answer.YES, max(0, int(connections.clock.read_unix_time()) - int(match["time"])))


def read_certificate_health(connections: Connections, datacenter: str) -> CertificateHealth:
    """Returns when the certificates expire that the servers trust, or present in a new handshake.

    It doesn't go by the certificates' files, because a server may not have loaded these.
    """
    facts = connections.facts
    expiries = {}
    if api_agent_key(datacenter) in facts.observed.agents and not facts.observed.is_remote(datacenter):
        transport = connections.apis[datacenter].transport
        if isinstance(transport, DirectTransport):
            for certificate in parse_certificates(transport.served_certificate):
                expiries[transport.name] = certificate.expires

    errors = []
    servers = facts.list_reachable_servers(datacenter)
    for outcome in connections.for_each(servers, lambda server: read_server_expiries(connections, server)).values():
        if isinstance(outcome, DeployError):
            errors += outcome.problems
        else:
            expiries.update(outcome)
    return CertificateHealth(dict(sorted(expiries.items())), errors)


def read_server_expiries(connections: Connections, server: Host) -> dict[str, str]:
    """Returns the expiry of the server's CA file, and of the certificate at each TLS port. Raises DeployError."""
    facts = connections.facts
    agent = facts.observed.agents[server.key]
    tls_files = facts.bundle.settings_of(server).rpc_tls
    expiries = {f"CA file of {server.name}": agent.ca_expires} if agent.ca_expires else {}
    for port, address in agent.tls_ports.items():
        answer = connections.relays[server.key].read_certificate(address, tls_files, is_rpc=port == "RPC")
        if "error" in answer:
            raise DeployError(f"The certificate of {server.name} at {address} can't be read: {answer['error']}.")
        for certificate in parse_certificates(answer["pem"]):
            expiries[f"{port} of {server.name}"] = certificate.expires
    return expiries


def read_all_proxies(connections: Connections) -> ProxyAnswers:
    facts = connections.facts
    hosts = select_with_proxies(facts.bundle, facts.selection.hosts)
    return connections.for_each(hosts, lambda host: read_proxies(connections, host), counted_as="asked")
