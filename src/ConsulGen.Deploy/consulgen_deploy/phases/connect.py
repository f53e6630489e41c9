"""Locks the servers, reads the deployment state, and chooses the agents whose API the run uses."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ..consul.api import Api, Transport
from ..consul.raft import compute_quorum, find_leader
from ..hosts.client_tokens import ClientTokens
from ..hosts.direct import DirectTransport, read_operator_token
from ..hosts.relay_client import Inspection, Relay, WrongMachine
from ..model.contract import Host, name_hosts
from ..model.errors import ApiError, CantWrite, DeployError, Problem, ProblemKind, Unreachable, list_names
from ..model.state import HostRecord
from ..policy.external import advise_renewal
from ..policy.identity import require_own_state
from ..policy.leaderless import describe_stuck_leader
from ..policy.leftovers import find_old_hosts, list_machine_names
from ..policy.secrets import describe_other_cluster, is_other_cluster
from ..run.deployment import Deployment
from ..run.stores import DiskStore
from .contacts import ignore_lost_servers, list_contacts


def check_inputs(deployment: Deployment) -> None:
    """Finds a changed bundle or wrong options before anything is locked."""
    if deployment.is_limited and (deployment.options.prune or deployment.options.prune_all):
        raise DeployError("A run with --limit removes nothing. Leave out either --limit or the prune option.")
    deployment.bundle.verify([])


def check_secrets(deployment: Deployment) -> None:
    """Finds a missing secret or a wrong Vault password before anything is locked. It decrypts all tokens."""
    for cluster in deployment.clusters:
        secrets = deployment.secrets_of(cluster.primary_datacenter)
        secrets.resolve(cluster.gossip_key)
        for token in deployment.bundle.read_acl(cluster).get("tokens", {}).values():
            secrets.resolve(token)


def lock_servers(deployment: Deployment, requires_servers: bool) -> None:
    """Locks the servers, and reads the state. Without `requires_servers`, the caller deals with unreachable ones."""
    log_in_as_guest(deployment)
    keepers = list_state_keepers(deployment)
    names = [name for name in deployment.contract.datacenters if name in deployment.datacenters or name in keepers]
    contacts = [host for datacenter in names for host in list_contacts(deployment, datacenter)]
    contacts = contact(deployment, contacts, lambda host: deployment.machine_of(host).start_relay())
    # All runs start with the same agent, so that one of two concurrent runs gets all locks.
    for hosts in (contacts[:1], contacts[1:]) if deployment.lock.holder else (contacts,):
        contact(deployment, hosts, lambda host: lock(deployment, host))
    if requires_servers and deployment.options.command == "restore":
        omit_unreachable(deployment)
    for datacenter in deployment.datacenters:
        connect_datacenter(deployment, datacenter)
    read_kept_state(deployment, keepers, requires_servers)
    require_own_secrets(deployment, contacts)
    for datacenter in deployment.datacenters:
        ignore_lost_servers(deployment, datacenter)
        if requires_servers:
            require_servers(deployment, datacenter)
    deployment.old_hosts = find_old_hosts(deployment)
    read_old_servers(deployment)
    deployment.old_hosts = find_old_hosts(deployment)
    deployment.note_state_as_saved()
    require_own_state(deployment)


def list_state_keepers(deployment: Deployment) -> list[str]:
    """Returns the datacenters that the run leaves out, although only their servers have the state of the others."""
    contract, keepers = deployment.contract, []
    for cluster in contract.clusters if deployment.options.command != "exec" else []:
        covered = deployment.list_covered(cluster)
        if covered and not any(map(contract.servers_in, covered)):
            keepers += [name for name in cluster.datacenters if contract.servers_in(name)]
    return keepers


def read_kept_state(deployment: Deployment, keepers: list[str], is_required: bool) -> None:
    """Reads the state from these datacenters, and lets the run save it there. It changes nothing else in them."""
    contract = deployment.contract
    for name in keepers:
        servers, reachable = contract.servers_in(name), deployment.list_reachable_servers(name)
        if len(reachable) >= compute_quorum(len(servers)):
            relays = [deployment.relays[host.key] for host in reachable]
            deployment.stores[name] = DiskStore(deployment.environment.machines, relays, len(servers))
            merge_states(deployment, reachable)
    for name in keepers if is_required else []:
        if deployment.stores.keys().isdisjoint(contract.cluster_of(name).datacenters):
            raise DeployError(f"The deployment state is on the servers of {name}. Make most of them reachable.")


def merge_states(deployment: Deployment, agents: list[Host]) -> None:
    """Takes what is newer in their copies. The servers of one cluster have no say in the state of another one."""
    for host in agents:
        others = set(deployment.contract.datacenters) - set(deployment.contract.cluster_of(host.datacenter).datacenters)
        deployment.state.merge(deployment.inspections[host.key].state, others)


def contact(deployment: Deployment, hosts: list[Host], function: Callable[[Host], None]) -> list[Host]:
    """Returns the hosts that are reachable, and notes the others. Raises any other DeployError."""
    for host, outcome in deployment.for_each(hosts, function).items():
        if isinstance(outcome, Unreachable):
            deployment.unreachable[host.key] = str(outcome)
            if isinstance(outcome, CantWrite):
                deployment.bad_disks.add(host.key)
        elif isinstance(outcome, DeployError):
            raise outcome
    return [host for host in hosts if host.key not in deployment.unreachable]


def lock(deployment: Deployment, host: Host) -> None:
    relay = deployment.relay_of(host)
    inspection = relay.lock_and_inspect()
    deployment.relays[host.key] = relay
    # No token goes to a server of another cluster.
    if inspection.cluster not in ("", deployment.contract.name):
        raise DeployError(
            f"{host.name} belongs to the cluster {inspection.cluster}, not to {deployment.contract.name}. To reuse the "
            f"machine, first run `consulgen destroy` with the inventory of {inspection.cluster}."
        )
    deployment.inspections[host.key] = inspection


def require_own_secrets(deployment: Deployment, agents: list[Host]) -> None:
    """Raises DeployError if an agent has the secrets of another cluster. Call it before the run sends any token."""
    for host in agents:
        inspection = deployment.inspections.get(host.key)
        has_secrets = deployment.secrets_of(host.datacenter).cluster_id
        if inspection and has_secrets and is_other_cluster(deployment, host.datacenter, inspection.cluster_id):
            raise DeployError(Problem(describe_other_cluster(host.name), ProblemKind.WRONG_SECRETS))


def omit_unreachable(deployment: Deployment) -> None:
    """Leaves out the other datacenters that have an unreachable server.

    A restore needs only the datacenter that it restores.
    """
    chosen = deployment.options.datacenter or set(deployment.datacenters)
    for datacenter in set(deployment.datacenters) - chosen:
        if any(host.key in deployment.unreachable for host in deployment.contract.servers_in(datacenter)):
            deployment.omit(datacenter)


def describe_other_datacenters(deployment: Deployment) -> list[str]:
    """Returns the advice to go on without the datacenters that have unreachable servers."""
    damaged = {deployment.contract.hosts[key].datacenter for key in deployment.unreachable}
    others = [name for name in deployment.datacenters if name not in damaged]
    if not others or deployment.options.command not in ("deploy", "restart"):
        return []
    return [f"To change only {list_names(others)}, add {deployment.options.spell('datacenter', others)}."]


def require_servers(deployment: Deployment, datacenter: str) -> None:
    servers = deployment.contract.servers_in(datacenter)
    missing = [host for host in servers if host.key in deployment.unreachable]
    causes = [Problem(f"{deployment.unreachable[host.key]}.", subject=host.key) for host in missing]
    others = describe_other_datacenters(deployment)
    with_bad_disk = [host for host in missing if host.key in deployment.bad_disks and host.raft]
    if with_bad_disk and datacenter in deployment.apis:
        with contextlib.suppress(ApiError):  # The causes matter more than this advice.
            leader = find_leader(deployment.apis[datacenter])
            others += [describe_stuck_leader(host.name, datacenter) for host in with_bad_disk if host.raft == leader]
    counting = [host for host in servers if not deployment.state.is_lost(host)]
    if missing and len(missing) == len(servers):
        raise DeployError(
            *causes,
            f"Can't reach any server of {datacenter}, so its health is unknown. Check SSH and the machines. If they "
            "are gone for good, see ConsulGen's docs/recover.md.",
            *others,
        )
    if missing and len(set(counting) - set(missing)) < compute_quorum(len(counting)):
        raise DeployError(
            *causes,
            f"Most servers of {datacenter} are unreachable. Bring them back. If they are gone for good, "
            f"run `consulgen recover`.",
            *others,
        )
    rebooting = deployment.bad_disks if deployment.options.reboot else set()
    if any(host in deployment.scope and host.key not in rebooting for host in missing):
        limit = " To change other hosts, use --limit." if deployment.options.command == "deploy" else ""
        raise DeployError(
            *causes,
            f"Bring {name_hosts(missing)} back. If a server is gone for good, replace it "
            f"in the inventory, and {deployment.options.spell_removal(['NAME'])}.{limit}",
            *others,
        )


def connect_datacenter(deployment: Deployment, datacenter: str) -> None:
    contacts = [host for host in list_contacts(deployment, datacenter) if host.key in deployment.inspections]
    relays = [deployment.relays[host.key] for host in contacts]
    transports: list[Transport] = list(relays)
    servers = deployment.contract.servers_in(datacenter)
    if servers:
        deployment.stores[datacenter] = DiskStore(deployment.environment.machines, relays, len(servers))
    elif deployment.options.api and not relays:
        secrets, options = deployment.secrets_of(datacenter), deployment.options
        ca = secrets.get("ca.pem") if secrets.has("ca.pem") else ""
        transports = [DirectTransport(options.api, ca, datacenter, options.allow_http, advise_renewal(deployment))]
    elif relays and deployment.has_only_clients(datacenter):  # Their tokens can't write keys.
        count = len(list_contacts(deployment, datacenter))
        deployment.stores[datacenter] = DiskStore(deployment.environment.machines, relays, count)
        tokens = list_client_tokens(deployment, datacenter)
        transports = [ClientTokens(relay, tokens) for relay in relays]
        deployment.login_of(datacenter).token = deployment.login_of(datacenter).token or next(iter(tokens.values()), "")
    if transports:
        deployment.apis[datacenter] = Api(
            transports, deployment.login_of(datacenter), deployment.options.request_seconds
        )
        deployment.connected.append(datacenter)
    if datacenter in deployment.stores:
        merge_states(deployment, contacts)


def log_in_as_guest(deployment: Deployment) -> None:
    for cluster in deployment.contract.clusters:
        if cluster.is_guest:
            login = deployment.login_of(cluster.primary_datacenter)
            login.token, login.is_given = read_operator_token(), True
            deployment.secrets_of(cluster.primary_datacenter).values.update(filter(None, [login.token]))


def list_client_tokens(deployment: Deployment, datacenter: str) -> dict[str, str]:
    """Returns the agent token of each client, by its node name."""
    references = {
        host.node: deployment.settings_of(host).agent_token for host in deployment.contract.clients_in(datacenter)
    }
    return {node: deployment.secrets_of(datacenter).get(one) for node, one in references.items() if one}


def read_old_servers(deployment: Deployment) -> None:
    """Locks and inspects the servers that the bundle no longer has.

    They can have a newer state than the servers that stay, and they count for the quorum until they are removed.
    """

    def inspect(record: HostRecord) -> tuple[Relay, Inspection] | None:
        for name in list_machine_names(deployment, record):
            machine = deployment.environment.machines.connect(name)
            relay = deployment.create_relay(record, machine, {"unit": record.unit, "data_dir": "", "api": ""})
            try:
                machine.start_relay()
                return relay, relay.lock_and_inspect()
            except CantWrite:
                deployment.bad_disks.add(record.id)
                break
            except Unreachable:
                break
            except WrongMachine:
                continue
        return None

    records = [record for record in deployment.old_hosts if record.is_server and record.machine]
    records = [record for record in records if deployment.covers(record.datacenter)]
    for record, found in zip(records, deployment.in_parallel(inspect, records)):
        if found is None:
            continue
        deployment.relays[record.id] = found[0]
        if found[1].cluster == deployment.contract.name:
            deployment.inspections[record.id] = found[1]
            store = deployment.stores.get(record.datacenter)
            if isinstance(store, DiskStore):
                store.old_servers[record.id] = found[0]
            deployment.state.merge(found[1].state, set(deployment.contract.datacenters) - {record.datacenter})
