"""The steps that the command `restore` adds to a deployment.

The deployment first starts the servers, empty if necessary. These steps then upload the snapshot. The rest of the
deployment restarts the servers, and writes the inventory's objects over those of the snapshot.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ...consul.api import Api, call
from ...consul.members import call_members, is_alive, parse_members
from ...model.contract import Host, name_hosts
from ...model.errors import ApiError, DeployError, TimedOut, list_names
from ...model.state import DatacenterState, ObjectRecord
from ...objects.tokens import close_bootstrap, delete_replaced_tokens
from ...policy.apps import list_key_reader_restarts, list_steps_after_restore
from ...policy.facts import Facts
from ...policy.host_actions import is_up
from ...policy.leftovers import find_owner
from ...policy.observations import Snapshot
from ...policy.pools import list_pools
from ...policy.secondaries import find_old_primary
from ...policy.tokens import find_management_token
from ...run.connections import Connections
from ...run.run import Run
from ..hosts.installing import observe_server_again
from ..inspection.agents import observe_agents
from ..inspection.apps import require_stopped_apps
from ..inspection.datacenters import observe_after_change
from ..inspection.object_status import create_scope
from ..servers.server_changes import decide_server_changes
from ..servers.snapshots import decide_snapshot, provide_on_server
from ..state.kv_state import create_kv_store
from ..state.records import record_required_restart
from ..step import Step
from .promotion import decide_promotion

INVENTORY_WINS = "The objects of the inventory then get its values, whoever has written those of the snapshot."
CLIENTS_JOINED = 5  # The servers join this many clients. Gossip then tells all other clients.
CLIENTS_TRIED = 10  # The run tries this many clients of a restored catalog. Each one that is gone takes ten seconds.


def decide_primary_restore(facts: Facts) -> Iterator[Step]:
    if facts.observed.snapshot and facts.contract.is_primary(facts.observed.snapshot.datacenter):
        yield from decide_restore(facts, facts.observed.snapshot)


def decide_secondary_restore(facts: Facts) -> Iterator[Step]:
    if facts.observed.snapshot and not facts.contract.is_primary(facts.observed.snapshot.datacenter):
        yield from decide_restore(facts, facts.observed.snapshot)


def decide_restore(facts: Facts, snapshot: Snapshot) -> Iterator[Step]:
    datacenter = snapshot.datacenter
    if facts.observed.is_available(datacenter) and not is_up(facts, snapshot.server):
        yield from decide_server_changes(facts, datacenter)
    yield Step(partial(join_clients, datacenter=datacenter), f"Connect the clients of {datacenter} to its servers")
    yield decide_snapshot(datacenter, f"{datacenter}-before-restore-{facts.run_id}")
    names = name_hosts(list_affected_servers(facts, snapshot))
    afterwards = f"Restart {names}, one at a time, and reapply the inventory to the restored data"
    yield Step(partial(restore_snapshot, snapshot=snapshot), f"Restore the snapshot in {datacenter}", afterwards)
    yield from decide_promotion(facts)  # The snapshot can be from a time when the datacenter was a secondary.


def decide_restore_end(facts: Facts) -> Iterator[Step]:
    for datacenter in filter(facts.is_restoring, facts.selection.datacenters):
        yield Step(partial(end_restore, datacenter=datacenter))


def decide_catalog_wait(facts: Facts) -> Iterator[Step]:
    for datacenter in filter(facts.is_restoring, facts.selection.datacenters):
        yield Step(partial(await_catalog, datacenter=datacenter), "Wait until the catalog is up to date")


def join_clients(run: Run, datacenter: str) -> None:
    """Makes the servers join the running clients.

    Clients don't find servers at new addresses by themselves. The leader would then remove them from the restored
    catalog, with their sessions.
    """
    clients = [host for host in run.contract.clients_in(datacenter) if host.key in run.observed.reports]
    members = run.observed.datacenters[datacenter].members
    running = [
        host for host in clients if run.observed.reports[host.key].running_version and not is_alive(members, host.node)
    ]
    # If the join fails, a later phase restarts the clients.
    run.connections.apis[datacenter].send(
        *(call("PUT", "agent/join/{}", host.address) for host in running[:CLIENTS_JOINED])
    )


def restore_snapshot(run: Run, snapshot: Snapshot) -> None:
    datacenter = snapshot.datacenter
    if datacenter in run.progress.snapshots:
        run.result.notes.append(f"The data from before the restore is in {run.progress.snapshots[datacenter]}.")
    left_over = list_removals(run.facts, datacenter)
    run.state[datacenter].unfinished = "restore"
    run.save_state()
    with provide_on_server(run, snapshot) as path:
        upload_snapshot(run, datacenter, run.connections.api_of(snapshot.server), path, str(snapshot))
    observe_after_change(run, datacenter)
    record_restarts_after_restore(run, snapshot)
    adopt_restored_data(run, datacenter, left_over)
    run.progress.repaired.add(datacenter)


def list_affected_servers(facts: Facts, snapshot: Snapshot) -> list[Host]:
    """Returns the servers that restart after the restore. For a primary, these include its running secondaries."""
    datacenter = snapshot.datacenter
    contract = facts.contract
    names = contract.cluster_of(datacenter).datacenters if contract.is_primary(datacenter) else [datacenter]
    running = [name for name in names if name == datacenter or facts.observed.is_available(name)]
    return [host for name in running for host in contract.servers_in(name)]


def record_restarts_after_restore(run: Run, snapshot: Snapshot) -> None:
    """Marks the servers for a restart.

    A restart ends the queries that wait for the old indexes, empties caches of tokens and mesh certificates, and makes
    all agents register again.
    """
    for server in list_affected_servers(run.facts, snapshot):
        if server.key in run.progress.applied:
            observe_server_again(run, server)
        record_required_restart(run, server)


def upload_snapshot(run: Run, datacenter: str, api: Api, path: str, name: str) -> None:
    """Restores the snapshot, and lists what the operator must do afterwards. Raises DeployError.

    `path` is on the machine that sends the requests of this API. `name` stands for the snapshot in messages.
    """
    impact = require_stopped_apps(run.connections, datacenter)  # An application can have started since the preview.
    try:
        run.connections.retry("the snapshot to be restored", lambda: api.require(call("PUT", "snapshot", upload=path)))
    except TimedOut as error:
        raise TimedOut(
            f"{error} Consul can hang in a restore. If {datacenter} accepts no writes, restart Consul on its leader. "
            "Then repeat this command."
        ) from None
    run.show_consul_change(datacenter, f"restored {name}")
    run.result.pending += list_steps_after_restore(run.contract, run.options, datacenter, impact.apps)
    run.result.pending += list_key_reader_restarts(run.options, datacenter)
    if run.contract.has_prometheus_discovery:
        run.result.pending.append("Restart Prometheus or vmagent. Its targets can stay wrong for minutes.")
    run.result.pending.append(
        "Restart other programs that watch Consul or hold its locks, such as consul-template and Envoy. They can keep "
        "old values for minutes."
    )
    # The snapshot can be older than the management token. The next look at the agents then finds a token that works.
    api.login.renew(find_management_token(run.facts, datacenter))
    may_have_new_servers = run.contract.server_pool or datacenter in run.progress.repaired
    if may_have_new_servers and list_pools(run.contract, datacenter):
        run.connections.retry(f"{datacenter} to answer", lambda: join_restored_clients(run, datacenter))


def join_restored_clients(run: Run, datacenter: str) -> None:
    """Makes the servers join a client of the restored catalog.

    Only the catalog has the addresses of a pool's machines, until the leader cleans it up.
    """
    observe_agents(run, datacenter)  # This finds a management token that the restored data has.
    api = run.connections.apis[datacenter]
    instances, nodes = api.read(
        call("GET", "catalog/service/consul", fields=("Node",)),
        call("GET", "catalog/nodes", fields=("Node", "Address", "ModifyIndex")),
    )
    server_names = {instance["Node"] for instance in instances or []}
    clients = [node for node in nodes if node["Node"] not in server_names]
    for node in sorted(clients, key=lambda node: -node["ModifyIndex"])[:CLIENTS_TRIED]:
        if api.send(call("PUT", "agent/join/{}", node["Address"]))[0].ok:
            return  # Gossip tells the other clients.


def adopt_restored_data(run: Run, datacenter: str, left_over: set[str]) -> None:
    """Makes the deployment state fit the restored data, and lets the run delete the old objects that have come back.

    `left_over` are the objects that were already left over before the restore. They still need --prune.
    """
    scope = create_scope(run, datacenter)
    replaced = run.connections.retry(f"{datacenter} to answer", lambda: delete_replaced_tokens(scope))
    if replaced:
        text = f"deleted token {list_names(replaced)}, which had an unknown secret in the snapshot"
        run.show_consul_change(datacenter, text, len(replaced))
    run.connections.retry(f"{datacenter} to answer", lambda: trust_restored_objects(run, datacenter))
    observe_after_change(run, datacenter)
    origin = run.observed.datacenters[datacenter].origin
    run.state[datacenter].origin = origin.id if origin else ""
    run.state[datacenter].inventory_id = run.contract.id
    run.state[datacenter].primary = origin.primary if origin else ""
    run.save_state(repairs_copies=True)
    # A snapshot from the datacenter's time as a secondary lacks the mark that the ACLs are bootstrapped. Until that is
    # set, anybody could get a management token.
    if find_old_primary(run.facts, datacenter) and run.logins[datacenter].token:
        run.connections.retry("ACL bootstrap to be disabled", lambda: close_bootstrap(run.connections.apis[datacenter]))
    brought_back = list_removals(run.facts, datacenter) - left_over
    run.confirmed = replace(run.confirmed, prune={*run.confirmed.prune, *brought_back})


def trust_restored_objects(run: Run, datacenter: str) -> None:
    """Makes the records accept the identities and values that the restore has brought back. Raises ApiError.

    The snapshot has a copy of the deployment state of its time. So new machines also know which objects were managed.
    """
    state = run.state[datacenter]
    store = create_kv_store(run, run.contract.primary_of(datacenter))
    try:
        part = store.load(store.read_head()).get(datacenter)
        restored = DatacenterState.decode(part) if part else None
    except ApiError:
        raise
    except DeployError:  # The copy is forged, or from another cluster or version.
        restored = None
    unknown = [key for key in restored.objects if key not in state.former_objects] if restored else []
    for key in [*state.objects, *unknown]:
        state.record_object(key, ObjectRecord())  # An empty record accepts any identity and any value.


def end_restore(run: Run, datacenter: str) -> None:
    run.state[datacenter].unfinished = ""
    run.save_state()


def list_removals(facts: Facts, datacenter: str) -> set[str]:
    """Returns the names of left-over objects, except those of hosts that are left over too."""
    old_hosts = {record.key for record in facts.old_hosts}
    changes = [change for change in facts.observed.datacenters[datacenter].changes if change.is_removal]
    return {change.prune_name for change in changes if find_owner(facts.state, change) not in old_hosts}


def await_catalog(run: Run, datacenter: str) -> None:
    """Waits until the catalog agrees with gossip.

    The snapshot calls agents healthy that have died since. The leader corrects that within a minute.
    """
    run.connections.wait_until("the catalog to be up to date", lambda: read_catalog_errors(run.connections, datacenter))
    if run.logins[datacenter].token:
        run.result.notes.append(
            "ConsulGen has revoked its own old tokens again. Other tokens that you revoked after the snapshot are "
            "valid again, and those that you created after it are gone."
        )


def read_catalog_errors(connections: Connections, datacenter: str) -> list[str]:
    """Returns where the catalog disagrees with the gossip pool, as sentences without a period. Raises ApiError."""
    facts = connections.facts
    members_body, checks, instances = connections.apis[datacenter].read(
        call_members(),
        call("GET", "health/state/passing", fields=("Node", "CheckID")),
        call("GET", "catalog/service/consul", fields=("Node",)),
    )
    members = parse_members(members_body)
    unlisted = {host.node for host in facts.contract.all_hosts if not host.listed}
    healthy = {check["Node"] for check in checks or [] if check["CheckID"] == "serfHealth"} - unlisted
    dead = sorted(node for node in healthy if not is_alive(members, node))
    registered = {instance["Node"].lower() for instance in instances or []}
    missing = [host.name for host in facts.contract.servers_in(datacenter) if host.node.lower() not in registered]
    stale = f"The catalog lists {list_names(dead)} as healthy, but they aren't alive in the gossip pool"
    return ([stale] if dead else []) + [f"The catalog lacks the server {name}" for name in missing]
