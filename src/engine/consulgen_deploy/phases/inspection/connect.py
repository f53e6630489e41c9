"""The start of each run: it locks the servers, reads the deployment state from their disks, and connects to their APIs.

The agents that a run locks and sends its requests to are its "contacts". policy/contacts.py chooses them.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import replace

from ...consul.api import Api, Transport
from ...consul.raft import compute_quorum, read_leader
from ...hosts.client_tokens import ClientTokens
from ...hosts.direct import DirectTransport, read_operator_token
from ...hosts.relay_client import Inspection, Relay, WrongMachine
from ...model.contract import Host
from ...model.errors import ApiError, CantWrite, DeployError, Problem, Unreachable
from ...model.state import HostRecord
from ...policy.contacts import (
    describe_other_datacenters,
    describe_unreachable_servers,
    list_client_tokens,
    list_contacts,
    list_state_keepers,
)
from ...policy.external import advise_renewal
from ...policy.identity import require_own_state
from ...policy.leaderless import describe_stuck_leader
from ...policy.old_hosts import find_old_hosts, list_machine_names
from ...policy.secrets import require_own_secrets
from ...run.connections import Connections, select_successes
from ...run.run import Run
from ...run.stores import DiskStore


def check_inputs(run: Run) -> None:
    """Raises DeployError for an edited bundle, or for options that don't go together, before anything is locked."""
    if run.selection.is_limited and (run.options.prune or run.options.prune_all):
        raise DeployError("A run with --limit removes nothing. Leave out either --limit or the prune option.")
    run.bundle.verify([])


def check_secrets(run: Run) -> None:
    """Finds a missing secret or a wrong Vault password before anything is locked."""
    for cluster in run.facts.clusters:
        secrets = run.secrets[cluster.primary_datacenter]
        secrets.resolve(cluster.gossip_key)
        for token in run.bundle.read_acl(cluster).get("tokens", {}).values():
            secrets.resolve_accessor(token)  # This checks the token's file, and decrypts it only if it has changed.


def lock_and_connect(run: Run, requires_servers: bool) -> None:
    """Locks the contacts, reads the deployment state, and connects to each datacenter. Raises DeployError.

    requires_servers: whether an unreachable server stops the run. If not, the command must deal with that itself.
    """
    log_in_as_guest(run)
    state_keepers = list_state_keepers(run.facts)
    datacenters = [
        name for name in run.contract.datacenters if name in run.selection.datacenters or name in state_keepers
    ]
    contacts = [host for datacenter in datacenters for host in list_contacts(run.facts, datacenter)]
    lock_contacts(run, contacts)
    if requires_servers and run.options.command == "restore":
        omit_unreachable_datacenters(run)

    for datacenter in run.selection.datacenters:
        connect_datacenter(run, datacenter)
    load_state_from_keepers(run, state_keepers, requires_servers)
    require_own_secrets(run.facts, contacts)
    for datacenter in run.selection.datacenters:
        ignore_lost_servers(run, datacenter)
        if requires_servers:
            require_servers(run, datacenter)

    observe_old_hosts(run)
    lock_old_servers(run)
    observe_old_hosts(run)  # An old server can have had a newer state, with other hosts.
    run.note_state_as_saved()
    require_own_state(run.facts)


def observe_old_hosts(run: Run) -> None:
    """Updates the run's list of the hosts that the bundle no longer has, from the state and the last observations."""
    run.observe(replace(run.observed, old_hosts=find_old_hosts(run.facts)))


def lock_contacts(run: Run, contacts: Sequence[Host]) -> None:
    """Locks and inspects the contacts that are reachable. A run that changes nothing only inspects them."""
    started = run.connections.for_each(contacts, lambda host: run.connections.machine_of(host).start_relay())
    observe_unreachable(run, started)
    reachable = [host for host in contacts if host.key not in run.observed.unreachable]

    # Each run locks the same agent first. Otherwise, two concurrent runs could each get some locks, and both fail.
    # The lock has no holder in a run that changes nothing.
    rounds = [reachable[:1], reachable[1:]] if run.lock.holder else [reachable]
    for hosts in rounds:
        outcomes = run.connections.for_each(hosts, lambda host: lock_and_inspect(run.connections, host))
        inspections = {host.key: inspection for host, inspection in select_successes(outcomes).items()}
        run.observe(run.observed.with_inspections(inspections))
        observe_unreachable(run, outcomes)


def observe_unreachable(run: Run, outcomes: Mapping[Host, object]) -> None:
    """Notes the unreachable hosts among these results of `for_each`. Raises any other DeployError among them."""
    for host, outcome in outcomes.items():
        if isinstance(outcome, CantWrite):
            run.observe(run.observed.with_bad_disks([host.key]))
        if isinstance(outcome, Unreachable):
            run.observe(replace(run.observed, unreachable={**run.observed.unreachable, host.key: str(outcome)}))
        elif isinstance(outcome, DeployError):
            raise outcome


def lock_and_inspect(connections: Connections, host: Host) -> Inspection:
    """Raises DeployError if the host belongs to another inventory, so that it never gets this cluster's tokens."""
    relay = connections.relay_of(host)
    inspection = relay.lock_and_inspect()
    connections.relays[host.key] = relay
    name = connections.facts.contract.name
    if inspection.cluster not in ("", name):
        raise DeployError(
            f"{host.name} belongs to the cluster {inspection.cluster}, not to {name}. To reuse the "
            f"machine, first run `consulgen destroy` with the inventory of {inspection.cluster}."
        )
    return inspection


def load_state_from_keepers(run: Run, keepers: Sequence[str], is_required: bool) -> None:
    """Loads the state from these omitted datacenters, and lets the run save it there. It changes nothing else there."""
    contract = run.contract
    for name in keepers:
        servers = contract.servers_in(name)
        reachable = run.facts.list_reachable_servers(name)
        if len(reachable) >= compute_quorum(len(servers)):
            relays = [run.connections.relays[host.key] for host in reachable]
            run.stores[name] = DiskStore(run.connections.machines, relays, len(servers))
            merge_states(run, reachable)
    for name in keepers:
        if is_required and run.stores.keys().isdisjoint(contract.cluster_of(name).datacenters):
            raise DeployError(f"The deployment state is on the servers of {name}. Make most of them reachable.")


def merge_states(run: Run, agents: Sequence[Host]) -> None:
    """Merges the agents' copies of the deployment state into the run's state. The newest part of each datacenter wins.

    An agent's copy counts only for the datacenters of its own cluster.
    """
    for host in agents:
        others = set(run.contract.datacenters) - set(run.contract.cluster_of(host.datacenter).datacenters)
        run.state.merge(run.observed.inspections[host.key].state, others, run.contract.hosts)


def omit_unreachable_datacenters(run: Run) -> None:
    """Leaves out the other datacenters that have an unreachable server.

    A restore needs only the datacenter that it restores.
    """
    chosen = run.options.datacenter or set(run.selection.datacenters)
    for datacenter in set(run.selection.datacenters) - chosen:
        if any(host.key in run.observed.unreachable for host in run.contract.servers_in(datacenter)):
            run.selection = run.selection.without_datacenter(datacenter)


def require_servers(run: Run, datacenter: str) -> None:
    """Raises DeployError, with causes and advice, if the run needs a server of the datacenter that it can't reach."""
    missing = [host for host in run.contract.servers_in(datacenter) if host.key in run.observed.unreachable]
    advice = describe_other_datacenters(run.facts)
    with_bad_disk = [host for host in missing if host.key in run.observed.bad_disks and host.raft]
    if with_bad_disk and datacenter in run.observed.connected_datacenters:
        with contextlib.suppress(ApiError):  # The causes matter more than this advice.
            leader = read_leader(run.connections.apis[datacenter])
            advice += [describe_stuck_leader(host.name, datacenter) for host in with_bad_disk if host.raft == leader]
    refusal = describe_unreachable_servers(run.facts, datacenter, missing)
    if refusal:
        causes = [Problem(f"{run.observed.unreachable[host.key]}.", subject=host.key) for host in missing]
        raise DeployError(*causes, refusal, *advice)


def connect_datacenter(run: Run, datacenter: str) -> None:
    """Creates the datacenter's API. If the contacts' disks have the deployment state, it also loads that."""
    contacts = list_contacts(run.facts, datacenter)
    reachable = [host for host in contacts if host.key in run.observed.inspections]
    relays = [run.connections.relays[host.key] for host in reachable]
    login = run.logins[datacenter]

    transports: Sequence[Transport] = relays
    if run.contract.servers_in(datacenter):
        run.stores[datacenter] = DiskStore(run.connections.machines, relays, len(contacts))
    elif run.options.api and not relays:
        secrets = run.secrets[datacenter]
        ca = secrets.get("ca.pem") if secrets.has("ca.pem") else ""
        transports = [
            DirectTransport(run.options.api, ca, datacenter, run.options.allow_http, advise_renewal(run.facts))
        ]
    elif relays and run.facts.has_only_clients(datacenter):
        # The clients' tokens can't write to the KV store, so the clients' disks keep the state.
        run.stores[datacenter] = DiskStore(run.connections.machines, relays, len(contacts))
        tokens = list_client_tokens(run.facts, datacenter)
        transports = [ClientTokens(relay, tokens) for relay in relays]
        login.token = login.token or next(iter(tokens.values()), "")

    if transports:
        run.connections.apis[datacenter] = Api(transports, login, run.options.request_seconds)
        run.observe(replace(run.observed, connected_datacenters=list(run.connections.apis)))
    if datacenter in run.stores:
        merge_states(run, reachable)


def log_in_as_guest(run: Run) -> None:
    """Uses the operator's CONSUL_HTTP_TOKEN for each cluster that has ACLs, and whose management token others keep."""
    for cluster in run.contract.clusters:
        if cluster.is_guest:
            login = run.logins[cluster.primary_datacenter]
            login.token = read_operator_token()
            login.is_given = True
            if login.token:
                run.secrets[cluster.primary_datacenter].hide_in_messages(login.token)


def lock_old_servers(run: Run) -> None:
    """Locks and inspects the servers that the bundle no longer has, and loads their copies of the state.

    They can have a newer state than the servers that stay, and they count for the quorum until they are removed.
    """
    # A record has no machine if ConsulGen didn't install the server.
    records = [
        record
        for record in run.facts.old_hosts
        if record.is_server and record.machine and run.facts.covers(record.datacenter)
    ]
    outcomes = run.connections.in_parallel(lambda record: lock_old_server(run.connections, record), records)
    for record, outcome in zip(records, outcomes):
        if isinstance(outcome, CantWrite):
            run.observe(run.observed.with_bad_disks([record.id]))
        if isinstance(outcome, Inspection) and outcome.cluster == run.contract.name:
            run.observe(run.observed.with_inspections({record.id: outcome}))
            store = run.stores.get(record.datacenter)
            if isinstance(store, DiskStore):
                store.old_servers[record.id] = run.connections.relays[record.id]
            others = set(run.contract.datacenters) - {record.datacenter}
            run.state.merge(outcome.state, others, run.contract.hosts)


def lock_old_server(connections: Connections, record: HostRecord) -> Inspection | Unreachable | None:
    """Returns what is on the old server's machine, or why that is unreachable. None if no machine has its address."""
    for name in list_machine_names(connections.facts, record):
        machine = connections.machines.connect(name)
        relay = connections.create_relay(record, machine, {"unit": record.unit, "data_dir": "", "api": ""})
        try:
            machine.start_relay()
            inspection = relay.lock_and_inspect()
        except Unreachable as error:
            return error
        except WrongMachine:
            continue
        connections.relays[record.id] = relay
        return inspection
    return None


def ignore_lost_servers(run: Run, datacenter: str) -> None:
    """Keeps the run's requests away from lost servers. They can have elected a leader of their own, with other data."""
    for host in run.contract.servers_in(datacenter):
        if run.state.is_lost(host) and host.key in run.observed.inspections:
            run.connections.apis[datacenter].remove(run.connections.relays[host.key])


def release_locks(run: Run) -> None:
    """Releases all locks of the run. A lock that can't be released gets a note in the result."""

    def release(relay: Relay) -> str:
        try:
            relay.unlock()
        except DeployError as error:
            return f"The lock on {relay.name} wasn't released: {error}"
        return ""

    if not run.lock.holder:
        return
    for store in run.stores.values():
        try:
            store.unlock()
        except DeployError as error:
            run.result.notes.append(f"The lock in the KV store wasn't released: {error}")
    run.result.notes += filter(None, run.connections.in_parallel(release, list(run.connections.relays.values())))
