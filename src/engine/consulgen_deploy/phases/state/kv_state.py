"""The deployment state in Consul's KV store.

If ConsulGen manages servers, the state is on their disks. The KV store then has a copy, so that each snapshot includes
the state of its time. With pools, external hosts, or another team's servers, the KV store has the state itself, and the
lock.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ...consul.api import call
from ...consul.raft import find_ip
from ...model.contract import Cluster
from ...model.errors import DeployError
from ...model.secrets import STATE_KEY
from ...model.state_view import StateView
from ...policy.external import find_awaited_secrets
from ...policy.identity import require_own_cluster, require_own_state
from ...run.run import Run
from ...run.stores import KvStore, is_copy


def load_kv_state(run: Run, datacenter: str, leader: str = "") -> None:
    """Loads the deployment state from the primary datacenter's KV store. Without managed servers, it locks it first.

    `leader` is the leader's node name, if the run knows it. Raises DeployError.
    """
    if run.facts.has_only_clients(datacenter):
        return
    cluster = run.contract.cluster_of(datacenter)
    store = create_kv_store(run, datacenter)
    is_on_disks = any(run.contract.servers_in(name) for name in cluster.datacenters)
    # The lock has no holder in a run that changes nothing.
    if not is_on_disks and datacenter not in run.stores and run.lock.holder:
        try:
            store.lock(leader)
        except DeployError:
            store.unlock()
            raise
        run.stores[datacenter] = store
    merge_kv_state(run, cluster, store, is_on_disks)
    if is_on_disks:
        run.observe(replace(run.observed, copied_states={*run.observed.copied_states, datacenter}))
    else:
        run.note_state_as_saved()
        verify_cluster_identity(run, datacenter)
    run.observe(replace(run.observed, awaited_secrets=find_awaited_secrets(run.facts)))


def merge_kv_state(run: Run, cluster: Cluster, store: KvStore, is_on_disks: bool) -> None:
    """Merges the state in the KV store into the run's state. Raises DeployError.

    is_on_disks: managed servers keep the state, so the KV store normally has only a copy. Such a copy is never merged,
    because a restore can have brought back an older one.
    """
    head = store.read_head()
    if not head:
        return
    other_clusters = set(run.contract.datacenters) - set(cluster.datacenters)

    if is_on_disks and has_any_state(run.state, cluster):
        if is_copy(head):
            return
        # Runs without SSH have written the KV store since the last run with SSH.
        try:
            parts = store.load(head)
        except DeployError:  # The state in the KV store is forged or damaged, so only the disks count.
            return
        run.state.merge(parts, other_clusters, run.contract.hosts)
        return

    # This run can have recorded hosts before it could read the KV store. The stored state must win over that.
    for name in cluster.datacenters:
        run.state[name].serial = 0
    if not (is_on_disks and is_copy(head)):
        run.state.merge(store.load(head), other_clusters, run.contract.hosts)
    if not has_any_state(run.state, cluster):
        run.observe(replace(run.observed, lost_states={*run.observed.lost_states, cluster.primary_datacenter}))


def has_any_state(state: StateView, cluster: Cluster) -> bool:
    """Whether a run has ever saved a state for one of the cluster's datacenters. Until then, a serial number is 0."""
    return any(state[name].serial for name in cluster.datacenters)


def verify_cluster_identity(run: Run, datacenter: str) -> None:
    """Raises DeployError if the datacenter or its state isn't the inventory's, and ApiError if it doesn't answer."""
    if run.lock.replaces_others:  # The run has just restored a snapshot, which can be of another cluster.
        return
    require_own_state(run.facts)
    if run.state[datacenter].serial or datacenter in run.observed.lost_states:
        return
    api = run.connections.apis[datacenter]
    servers, voters = api.read(
        call("GET", "catalog/service/consul", fields=("Node", "ID")), call("GET", "status/peers")
    )
    [roots] = api.send_with_any_token(call("GET", "connect/ca/roots"))  # It fails without a service mesh.
    ids = {server["ID"] for server in servers or []} | ({roots.body["TrustDomain"]} if roots.ok else set())
    names = {server["Node"].lower() for server in servers or []}
    require_own_cluster(run.contract, run.options, datacenter, ids, names, set(map(find_ip, voters or [])))


def create_kv_store(run: Run, datacenter: str) -> KvStore:
    """Returns the store in this datacenter's KV store, with the keys that sign the state. It sends no request."""
    secrets = run.secrets[datacenter]
    key = secrets.get(STATE_KEY) if secrets.has(STATE_KEY) else ""
    store = KvStore(run.connections.apis[datacenter], run.contract.name, key, run.lock, run.options)
    store.previous_key = secrets.find_previous({"secret": STATE_KEY})
    # A cluster's first signing key finds a state without a signature. `import --hosts` creates the secrets in advance,
    # so that also holds until their first run has taken over the servers.
    servers = [run.observed.inspections[host.key] for host in run.facts.list_reachable_servers(datacenter)]
    # A server's inspection names no cluster if ConsulGen didn't install it.
    is_takeover = bool(servers) and all(server.has_data and not server.cluster for server in servers)
    store.accepts_unsigned = secrets.is_first or (run.contract.is_imported and is_takeover)
    return store


def copy_state(run: Run) -> None:
    """Copies the state from the disks into the KV store of each cluster. Raises DeployError."""
    for primary in sorted(run.observed.copied_states):
        others = set(run.contract.datacenters) - set(run.contract.cluster_of(primary).datacenters)
        parts = {name: state.encode() for name, state in sorted(run.state.datacenters.items()) if name not in others}
        store = create_kv_store(run, primary)
        run.connections.retry(f"{primary} to accept a write", partial(store.save_copy, parts))
