"""Judges whether federated datacenters work together, and what a run must not do while one of them is cut off."""

from collections.abc import Iterator

from ..consul.members import ALIVE, Members
from ..hosts.report import Action
from ..model.contract import Cluster, Contract, Host
from ..model.errors import list_names
from ..model.options import PRIMARY_UNREACHABLE, Options
from ..model.state import HostRecord
from ..model.state_view import StateView
from .facts import Facts
from .gossip import covers_keyring, has_recorded_other_key, lacks_gossip_key
from .host_actions import find_action, is_leader, is_new
from .leaderless import is_new_datacenter
from .leftovers import may_remove
from .observations import Observations
from .tokens import list_agents

# --- Whether the datacenters work together ---


def describe_federation(contract: Contract, observed: Observations, cluster: Cluster) -> list[str]:
    """Returns why the datacenters that have a leader don't work together, as sentences without a period."""
    names = [name for name in cluster.datacenters if name in observed.federation]
    texts = []
    for name in names:
        status = observed.federation[name]
        texts += [describe_link(contract, name, other) for other in status.unreachable if other in names]
        if cluster.primary_datacenter not in status.unreachable:  # A cut link to the primary explains these errors.
            texts += [f"{name}: {error}" for error in status.errors]
        if name in cluster.secondaries and cluster.primary_datacenter in names:
            texts += compare_with_primary(contract, observed, name, cluster.primary_datacenter)
    return texts


def compare_with_primary(contract: Contract, observed: Observations, secondary: str, primary: str) -> Iterator[str]:
    """Yields a sentence if the secondary's managed objects or mesh CA differ from the primary's."""
    status = observed.federation[secondary]
    root = observed.federation[primary].mesh_root
    advice = "" if primary in status.unreachable else f". If this persists, restart the leader of {secondary}"
    stale = list_stale_objects(contract, observed, secondary)
    if stale:
        yield f"{secondary} hasn't replicated the last change of {list_names(stale)} from {primary}{advice}"
    if root and status.mesh_root and root != status.mesh_root:
        yield f"{secondary} has a different service mesh CA than {primary}{advice}"


def describe_link(contract: Contract, source: str, target: str) -> str:
    servers = contract.all_servers_in(target)
    ports = sorted({server.raft.rpartition(":")[2] for server in servers if server.raft}) or ["8300"]
    return (
        f"{source} can't reach {target}. Check WAN gossip, and the RPC port {list_names(ports)} of the servers in "
        f"{target}"
    )


def list_stale_objects(contract: Contract, observed: Observations, secondary: str) -> list[str]:
    """Returns the KIND:NAME of each managed object whose last change in the primary the secondary hasn't replicated."""
    primary = observed.federation.get(contract.primary_of(secondary))
    wanted = primary.objects if primary else None
    found = observed.federation[secondary].objects
    if wanted is None or found is None:
        return []
    return sorted(name for name in wanted.keys() | found.keys() if wanted.get(name) != found.get(name))


def describe_unexpected_datacenters(contract: Contract, state: StateView, wan_members: Members) -> Iterator[str]:
    """Yields a sentence for each unknown datacenter in the WAN pool, whose members are named NODE.DATACENTER."""
    known = {*contract.datacenters, *state.datacenters, *(host.datacenter for host in contract.unmanaged)}
    connected = {name.rpartition(".")[2] for name, member in wan_members.items() if member.status == ALIVE}
    for name in sorted(connected - {name.lower() for name in known}):
        yield f"The datacenter {name} is connected, but isn't in the inventory."


def describe_returned_datacenters(facts: Facts, wan_members: Members) -> Iterator[str]:
    """Yields a sentence for each datacenter that a run has removed, and whose servers are in the WAN pool again."""
    connected = {name.rpartition(".")[2] for name, member in wan_members.items() if member.status == ALIVE}
    known = {*facts.contract.datacenters, *(host.datacenter for host in facts.contract.unmanaged)}
    known |= {record.datacenter for record in facts.progress.removed}
    for name, state in facts.state.datacenters.items():
        was_removed = state.serial and not state.hosts  # A run has saved its state, and no host is left in it.
        if name.lower() in connected and name not in known and was_removed:
            yield (
                f"The datacenter {name} was removed, but is connected again. Tokens that you have revoked since then "
                "may still work there. Stop Consul on its servers, or put it back into the inventory."
            )


# --- While a datacenter is cut off ---


def may_change_keyring(facts: Facts, datacenter: str) -> bool:
    """Whether the run may install or remove gossip keys. That requires all datacenters to be connected.

    Consul changes the keys of the members that it reaches, even if it reports an error. The other members then can't
    rejoin.
    """
    return covers_keyring(facts, datacenter) and not list_cut_links(facts, facts.contract.cluster_of(datacenter))


def list_cut_links(facts: Facts, cluster: Cluster) -> list[str]:
    """Returns a sentence without a period for each cut link, and for each existing datacenter without a leader."""
    if not cluster.federated:
        return []
    texts = []
    for name in cluster.datacenters:
        if name in facts.observed.federation:
            others = [
                other for other in facts.observed.federation[name].unreachable if other in facts.observed.federation
            ]
            texts += [describe_link(facts.contract, name, other) for other in others]
        elif not is_new_datacenter(facts, name) and not reports_leader(facts.observed, name):
            texts.append(f"{name} has no leader")
    return texts


def reports_leader(observed: Observations, datacenter: str) -> bool:
    """Whether any agent of the datacenter knows a leader, even if the datacenter rejects the management token."""
    return observed.is_available(datacenter) or any(agent.leader for agent in list_agents(observed, datacenter))


def find_hosts_with_other_key(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal for new agents that would have another gossip key than the cluster.

    An agent without data starts with the bundle's gossip key.
    """
    primary = facts.contract.primary_of(datacenter)
    starts_empty = is_new_datacenter(facts, primary)
    lacks_key = lacks_gossip_key(facts, datacenter)
    # An empty primary has no keyring to ask. If a secondary with data doesn't answer either, only the state can tell.
    if starts_empty and not all(facts.observed.is_available(name) for name in facts.state[primary].unsaved_secondaries):
        lacks_key |= has_recorded_other_key(facts, primary)
    if not lacks_key or (may_change_keyring(facts, datacenter) and not starts_empty):
        return
    names = [
        host.name
        for host in facts.compared_hosts
        if host.datacenter == datacenter and host.is_agent and is_new(facts, host)
    ]
    if names:
        yield (
            f"{list_names(names)} would start with the new gossip key, which the other agents don't have yet. Only a "
            "run for all hosts installs it, and all datacenters must be connected. Until then, use the old key, or "
            "leave out the new hosts."
        )


def is_secondary_now(contract: Contract, observed: Observations, datacenter: str) -> bool:
    """Whether the datacenter's running servers already replicate the primary that the bundle gives them."""
    wanted = contract.cluster_of(datacenter).primaries.get(datacenter)
    return any(agent.primary == wanted for agent in list_agents(observed, datacenter))


def needs_primary_for_election(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter must reach its primary before it gets a new leader.

    The current leader of a secondary goes on signing mesh certificates without the primary. A new leader signs none.
    """
    is_accepted = PRIMARY_UNREACHABLE in facts.options.accept or facts.is_restoring(datacenter)
    is_secondary = datacenter in facts.contract.cluster_of(datacenter).secondaries
    return is_secondary and is_secondary_now(facts.contract, facts.observed, datacenter) and not is_accepted


def describe_unsafe_election(contract: Contract, options: Options, datacenter: str) -> str:
    primary = contract.primary_of(datacenter)
    return (
        f"A new leader of {datacenter} couldn't sign mesh certificates until it reaches {primary}. To replace the "
        f"leader anyway, add {options.format_accept(PRIMARY_UNREACHABLE)}."
    )


def find_unsafe_election(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if a secondary would get a new leader while it is cut off.

    If this run starts the primary datacenter or lifts its fence, the server's own step waits for the link.
    """
    primary = facts.contract.primary_of(datacenter)
    status = facts.observed.federation.get(datacenter)
    if status is None or primary not in status.unreachable or not needs_primary_for_election(facts, datacenter):
        return
    run_repairs_link = (
        not facts.observed.is_available(primary) or datacenter in facts.state[primary].unsaved_secondaries
    )
    if run_repairs_link and primary not in facts.selection.omitted_datacenters:
        return
    restarting = [host for host in facts.contract.servers_in(datacenter) if find_action(facts, host) is Action.RESTART]
    leaving = [record for record in facts.old_hosts if record.datacenter == datacenter and may_remove(facts, record)]
    stopping: list[Host | HostRecord] = [*restarting, *leaving]
    if any(is_leader(facts.observed, server) for server in stopping):
        yield (
            f"{describe_link(facts.contract, datacenter, primary)}. "
            f"{describe_unsafe_election(facts.contract, facts.options, datacenter)}"
        )


def find_missing_tokens(contract: Contract, observed: Observations, datacenter: str) -> Iterator[str]:
    """Yields a refusal if a secondary's hosts need new tokens, and the run leaves out the primary."""
    status = observed.federation.get(datacenter)
    if status and status.missing_tokens:
        primary = contract.primary_of(datacenter)
        yield (
            f"{datacenter} lacks the tokens {list_names(status.missing_tokens)}, and only {primary} can create them. "
            f"Undo that change for now, or deploy {primary} too."
        )


def list_working_servers(facts: Facts, datacenter: str) -> list[Host]:
    """Returns the servers that knew a leader when they were last asked."""
    servers = facts.list_reachable_servers(datacenter)
    return [host for host in servers if host.key in facts.observed.agents and facts.observed.agents[host.key].leader]
