"""Restores a snapshot in the middle of a deployment. Only the command `restore` has these steps."""

from collections.abc import Iterator
from functools import partial

from ..consul.api import Api, call
from ..consul.members import call_members, is_alive, parse_members
from ..model.contract import Host, name_hosts
from ..model.errors import ApiError, DeployError, list_names
from ..model.state import DatacenterState, ObjectRecord
from ..objects.acl import close_bootstrap
from ..policy.facts import Facts
from ..policy.federation import find_old_primary
from ..policy.host_actions import is_up, list_management_tokens
from ..policy.leftovers import find_owner
from ..policy.observations import Snapshot
from ..policy.pools import list_pools
from ..run.deployment import Deployment
from . import promotion, servers
from .apps import check_restore, list_steps_after
from .installing import compare_again
from .records import record_host
from .snapshots import decide_snapshot, provide_on_server
from .step import Step
from .survey import ask_agents, create_kv_store, survey_again

INVENTORY_WINS = "The objects of the inventory then get its values, whoever has written those of the snapshot."
CLIENTS_JOINED = 5  # They tell the other clients.
CLIENTS_TRIED = 10  # of a snapshot. Each one that is gone takes ten seconds.


def decide_primary(deployment: Deployment) -> Iterator[Step]:
    if deployment.snapshot and deployment.contract.is_primary(deployment.snapshot.datacenter):
        yield from decide(deployment, deployment.snapshot)


def decide_secondary(deployment: Deployment) -> Iterator[Step]:
    if deployment.snapshot and not deployment.contract.is_primary(deployment.snapshot.datacenter):
        yield from decide(deployment, deployment.snapshot)


def decide(deployment: Deployment, snapshot: Snapshot) -> Iterator[Step]:
    datacenter = snapshot.datacenter
    if datacenter in deployment.statuses and not is_up(deployment, snapshot.server):
        yield from servers.decide(deployment, datacenter)
    yield Step(partial(join_clients, deployment, datacenter), f"Connect the clients of {datacenter} to its servers")
    yield decide_snapshot(deployment, datacenter, f"{datacenter}-before-restore-{deployment.lock.run_id}")
    names = name_hosts(list_affected_servers(deployment, snapshot))
    afterwards = f"Restart {names}, one at a time, and reapply the inventory to the restored data"
    yield Step(partial(restore_snapshot, deployment, snapshot), f"Restore the snapshot in {datacenter}", afterwards)
    yield from promotion.decide(deployment)  # if the snapshot is from before the datacenter became the primary


def decide_end(deployment: Deployment) -> Iterator[Step]:
    for datacenter in filter(deployment.is_restoring, deployment.datacenters):
        yield Step(partial(end_restore, deployment, datacenter))


def decide_result(deployment: Deployment) -> Iterator[Step]:
    for datacenter in filter(deployment.is_restoring, deployment.datacenters):
        yield Step(partial(await_catalog, deployment, datacenter), "Wait until the catalog is up to date")


def join_clients(deployment: Deployment, datacenter: str) -> None:
    """Makes the servers join the running clients.

    They don't find servers at new addresses. The leader would remove them from the catalog, with their sessions.
    """
    clients = [host for host in deployment.contract.clients_in(datacenter) if host.key in deployment.reports]
    members = deployment.statuses[datacenter].members
    running = [
        host for host in clients if deployment.reports[host.key].running_version and not is_alive(members, host.node)
    ]
    # If it fails, the phase `clients` restarts them.
    deployment.apis[datacenter].send(*(call("PUT", "agent/join/{}", one.address) for one in running[:CLIENTS_JOINED]))


def restore_snapshot(deployment: Deployment, snapshot: Snapshot) -> None:
    datacenter = snapshot.datacenter
    if datacenter in deployment.progress.snapshots:
        deployment.result.notes.append(
            f"The data from before the restore is in {deployment.progress.snapshots[datacenter]}."
        )
    left_over = list_removals(deployment, datacenter)
    deployment.state[datacenter].unfinished = "restore"
    deployment.save_state()
    with provide_on_server(deployment, snapshot) as path:
        upload_snapshot(deployment, datacenter, deployment.api_of(snapshot.server), path, str(snapshot))
    survey_again(deployment, datacenter)
    require_restarts(deployment, snapshot)
    adopt_restored_data(deployment, datacenter, left_over)
    deployment.progress.repaired.add(datacenter)


def list_affected_servers(facts: Facts, snapshot: Snapshot) -> list[Host]:
    datacenter, contract = snapshot.datacenter, facts.contract
    names = contract.cluster_of(datacenter).datacenters if contract.is_primary(datacenter) else [datacenter]
    running = [name for name in names if name == datacenter or name in facts.statuses]
    return [host for name in running for host in contract.servers_in(name)]


def require_restarts(deployment: Deployment, snapshot: Snapshot) -> None:
    """Marks the servers for a restart.

    A restart ends the queries that wait for the old indexes, empties caches of tokens and mesh certificates, and makes
    all agents register again.
    """
    for server in list_affected_servers(deployment, snapshot):
        if server.key in deployment.progress.applied:
            compare_again(deployment, server)
        record_host(deployment, server).must_restart = True


def upload_snapshot(deployment: Deployment, datacenter: str, api: Api, path: str, name: str) -> None:
    """Restores the snapshot. Its path is on the machine that sends the requests of this API."""
    check_restore(deployment, datacenter)  # An application can have started since the question.
    deployment.retry("the snapshot to be restored", lambda: api.require(call("PUT", "snapshot", upload=path)))
    deployment.show_consul_change(datacenter, f"restored {name}")
    deployment.result.pending += list_steps_after(deployment, datacenter, deployment.progress.restored_apps)
    if deployment.contract.has_prometheus_discovery:
        deployment.result.pending.append("Restart Prometheus or vmagent. Its targets can stay wrong for minutes.")
    deployment.result.pending.append(
        "Restart other programs that watch Consul or hold its locks, such as consul-template and Envoy. They can keep "
        "old values for minutes."
    )
    # The snapshot can be older than the management token. The survey then finds one that it has.
    api.login.renew(list_management_tokens(deployment, datacenter)[0])
    may_be_new = deployment.contract.server_pool or datacenter in deployment.progress.repaired
    if may_be_new and list_pools(deployment, datacenter):
        deployment.retry(f"{datacenter} to answer", lambda: join_restored_clients(deployment, datacenter))


def join_restored_clients(deployment: Deployment, datacenter: str) -> None:
    """Makes the servers join a client of the restored catalog.

    Only the catalog has the addresses of a pool's machines, until the leader cleans it up.
    """
    ask_agents(deployment, datacenter)  # finds the management token that works
    api = deployment.apis[datacenter]
    instances, nodes = api.read(
        call("GET", "catalog/service/consul", fields=("Node",)),
        call("GET", "catalog/nodes", fields=("Node", "Address", "ModifyIndex")),
    )
    server_names = {instance["Node"] for instance in instances or []}
    clients = [node for node in nodes if node["Node"] not in server_names]
    for node in sorted(clients, key=lambda node: -node["ModifyIndex"])[:CLIENTS_TRIED]:
        if api.send(call("PUT", "agent/join/{}", node["Address"]))[0].ok:
            return  # It tells the others.


def adopt_restored_data(deployment: Deployment, datacenter: str, left_over: set[str]) -> None:
    """Makes the deployment state fit the restored data.

    What ConsulGen has deleted since the snapshot goes again. What was left over before still needs confirmation.
    """
    deployment.retry(f"{datacenter} to answer", lambda: trust_restored_objects(deployment, datacenter))
    survey_again(deployment, datacenter)
    origin = deployment.statuses[datacenter].origin
    deployment.state[datacenter].origin = origin.id if origin else ""
    deployment.state[datacenter].inventory_id = deployment.contract.id
    deployment.state[datacenter].primary = origin.primary if origin else ""
    deployment.save_state(repairs_copies=True)
    if find_old_primary(deployment, datacenter) and deployment.login_of(datacenter).token:
        deployment.retry("ACL bootstrap to be disabled", lambda: close_bootstrap(deployment.apis[datacenter]))
    deployment.confirmed.prune |= list_removals(deployment, datacenter) - left_over


def trust_restored_objects(deployment: Deployment, datacenter: str) -> None:
    """Makes the records accept the identities and values that the restore has brought back. Raises ApiError.

    The snapshot has a copy of the deployment state of its time. So new machines also know which objects were managed.
    """
    state, store = deployment.state[datacenter], create_kv_store(deployment, deployment.contract.primary_of(datacenter))
    try:
        part = store.load(store.read_head()).get(datacenter)
        restored = DatacenterState.decode(part) if part else None
    except ApiError:
        raise
    except DeployError:  # The copy is forged, or from another cluster or version.
        restored = None
    unknown = [key for key in restored.objects if key not in state.former_objects] if restored else []
    for key in [*state.objects, *unknown]:
        state.record_object(key, ObjectRecord())


def end_restore(deployment: Deployment, datacenter: str) -> None:
    deployment.state[datacenter].unfinished = ""
    deployment.save_state()


def list_removals(deployment: Deployment, datacenter: str) -> set[str]:
    """Returns the names of left-over objects, except those of hosts that are left over too."""
    old_hosts = {record.key for record in deployment.old_hosts}
    changes = [change for change in deployment.statuses[datacenter].changes if change.is_removal]
    return {change.prune_name for change in changes if find_owner(deployment, change) not in old_hosts}


def await_catalog(deployment: Deployment, datacenter: str) -> None:
    """Waits until the catalog agrees with gossip.

    The snapshot calls agents healthy that have died since. The leader corrects that within a minute.
    """
    deployment.wait_until("the catalog to be up to date", lambda: find_catalog_errors(deployment, datacenter))
    if deployment.login_of(datacenter).token:
        deployment.result.notes.append(
            "ConsulGen has revoked its own old tokens again. Other tokens that you revoked after the snapshot are "
            "valid again, and those that you created after it are gone."
        )


def find_catalog_errors(deployment: Deployment, datacenter: str) -> list[str]:
    members_body, checks, instances = deployment.apis[datacenter].read(
        call_members(),
        call("GET", "health/state/passing", fields=("Node", "CheckID")),
        call("GET", "catalog/service/consul", fields=("Node",)),
    )
    members = parse_members(members_body)
    unlisted = {host.node for host in deployment.contract.all_hosts if not host.listed}
    healthy = {check["Node"] for check in checks or [] if check["CheckID"] == "serfHealth"} - unlisted
    dead = sorted(node for node in healthy if not is_alive(members, node))
    registered = {instance["Node"].lower() for instance in instances or []}
    missing = [host.name for host in deployment.contract.servers_in(datacenter) if host.node.lower() not in registered]
    stale = f"The catalog lists {list_names(dead)} as healthy, but they aren't alive in the gossip pool"
    return ([stale] if dead else []) + [f"The catalog lacks the server {name}" for name in missing]
