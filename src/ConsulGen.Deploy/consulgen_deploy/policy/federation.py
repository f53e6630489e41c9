"""What datacenters that share their data must prove, and what a run must not do to them."""

from collections.abc import Iterator

from ..consul.members import ALIVE, Members
from ..hosts.installer import Action
from ..model.contract import Cluster
from ..model.errors import list_names
from ..model.options import DATA_LOST, PRIMARY_UNREACHABLE
from .facts import Facts
from .host_actions import (
    covers_keyring,
    find_action,
    has_recorded_other_key,
    is_leader,
    is_new,
    lacks_gossip_key,
    list_agents,
)
from .leaderless import has_lost_all_data, is_new_datacenter
from .leftovers import may_remove
from .voters import has_data

# --- The proof ---


def describe_federation(facts: Facts, cluster: Cluster) -> list[str]:
    """Returns why the datacenters that have a leader don't work together, as sentences without a period."""
    names = [name for name in cluster.datacenters if name in facts.federation]
    texts = []
    for name in names:
        status = facts.federation[name]
        texts += [describe_link(facts, name, other) for other in status.unreachable if other in names]
        if cluster.primary_datacenter not in status.unreachable:  # That would be their cause.
            texts += [f"{name}: {error}" for error in status.errors]
        if name in cluster.secondaries and cluster.primary_datacenter in names:
            texts += compare_with_primary(facts, name, cluster.primary_datacenter)
    return texts


def compare_with_primary(facts: Facts, secondary: str, primary: str) -> Iterator[str]:
    status, root = facts.federation[secondary], facts.federation[primary].mesh_root
    advice = "" if primary in status.unreachable else f". If this persists, restart the leader of {secondary}"
    stale = list_stale_objects(facts, secondary)
    if stale:
        yield f"{secondary} hasn't replicated the last change of {list_names(stale)} from {primary}{advice}"
    if root and status.mesh_root and root != status.mesh_root:
        yield f"{secondary} has a different service mesh CA than {primary}{advice}"


def describe_link(facts: Facts, source: str, target: str) -> str:
    servers = facts.contract.all_servers_in(target)
    ports = sorted({server.raft.rpartition(":")[2] for server in servers if server.raft}) or ["8300"]
    return (
        f"{source} can't reach {target}. Check WAN gossip, and the RPC port {list_names(ports)} of the servers in "
        f"{target}"
    )


def list_stale_objects(facts: Facts, secondary: str) -> list[str]:
    """Returns the prune names of the managed objects that were created, changed or deleted only in the primary
    datacenter.
    """
    primary = facts.federation.get(facts.contract.primary_of(secondary))
    wanted, found = primary.objects if primary else None, facts.federation[secondary].objects
    if wanted is None or found is None:
        return []
    return sorted(name for name in wanted.keys() | found.keys() if wanted.get(name) != found.get(name))


def describe_unexpected_datacenters(facts: Facts, wan_members: Members) -> Iterator[str]:
    known = {*facts.contract.datacenters, *facts.state.datacenters, *(h.datacenter for h in facts.contract.unmanaged)}
    connected = {name.rpartition(".")[2] for name, member in wan_members.items() if member.status == ALIVE}
    for name in sorted(connected - {name.lower() for name in known}):
        yield f"The datacenter {name} is connected, but isn't in the inventory."


def describe_returned_datacenters(facts: Facts, wan_members: Members) -> Iterator[str]:
    """Yields a sentence for each datacenter that a run has removed, and whose servers are in the WAN pool again."""
    connected = {name.rpartition(".")[2] for name, member in wan_members.items() if member.status == ALIVE}
    known = {*facts.contract.datacenters, *(host.datacenter for host in facts.contract.unmanaged)}
    known |= {record.datacenter for record in facts.progress.removed}
    for name, state in facts.state.datacenters.items():
        if name.lower() in connected and name not in known and state.serial and not state.hosts:
            yield (
                f"The datacenter {name} was removed, but is connected again. Tokens that you have revoked since then "
                "may still work there. Stop Consul on its servers, or put it back into the inventory."
            )


# --- While a datacenter is cut off ---


def may_change_keyring(facts: Facts, datacenter: str) -> bool:
    """Whether the run may install or remove gossip keys.

    Consul changes the keys of those that it reaches, even if it reports an error. The others then can't rejoin.
    """
    return covers_keyring(facts, datacenter) and not list_cut_off(facts, facts.contract.cluster_of(datacenter))


def list_cut_off(facts: Facts, cluster: Cluster) -> list[str]:
    """Returns a sentence without a period for each cut link, and for each datacenter without a leader that is
    not new.
    """
    texts = []
    for name in cluster.datacenters if cluster.federated else []:
        if name in facts.federation:
            others = [other for other in facts.federation[name].unreachable if other in facts.federation]
            texts += [describe_link(facts, name, other) for other in others]
        elif not is_new_datacenter(facts, name) and not reports_leader(facts, name):
            texts.append(f"{name} has no leader")
    return texts


def reports_leader(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter has a leader, also if it rejects the management token, because it hasn't copied it."""
    return datacenter in facts.statuses or any(agent.leader for agent in list_agents(facts, datacenter))


def find_hosts_with_other_key(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal for new agents that would have another gossip key than the cluster.

    An agent without data starts with the bundle's gossip key.
    """
    primary = facts.contract.primary_of(datacenter)
    starts_empty = is_new_datacenter(facts, primary)
    lacks_key = lacks_gossip_key(facts, datacenter)
    if starts_empty and not all(name in facts.statuses for name in facts.state[primary].unsaved_secondaries):
        lacks_key |= has_recorded_other_key(facts, primary)
    if not lacks_key or (may_change_keyring(facts, datacenter) and not starts_empty):
        return
    names = [
        host.name for host in facts.hosts if host.datacenter == datacenter and host.is_agent and is_new(facts, host)
    ]
    if names:
        yield (
            f"{list_names(names)} would start with the new gossip key, which the other agents don't have yet. Only a "
            "run for all hosts installs it, and all datacenters must be connected. Until then, use the old key, or "
            "leave out the new hosts."
        )


def is_secondary_now(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter's running servers copy the primary datacenter that the bundle gives them."""
    wanted = facts.contract.cluster_of(datacenter).primaries.get(datacenter)
    return any(agent.primary == wanted for agent in list_agents(facts, datacenter))


def needs_primary_for_election(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter must reach its primary before it gets a new leader.

    A secondary's leader goes on signing mesh certificates without the primary datacenter. A new one signs none.
    """
    is_accepted = PRIMARY_UNREACHABLE in facts.options.accept or facts.is_restoring(datacenter)
    is_secondary = datacenter in facts.contract.cluster_of(datacenter).secondaries
    return is_secondary and is_secondary_now(facts, datacenter) and not is_accepted


def describe_unsafe_election(facts: Facts, datacenter: str) -> str:
    primary = facts.contract.primary_of(datacenter)
    return (
        f"A new leader of {datacenter} couldn't sign mesh certificates until it reaches {primary}. To replace the "
        f"leader anyway, add {facts.options.spell_accept(PRIMARY_UNREACHABLE)}."
    )


def find_unsafe_election(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if a secondary would get a new leader while it is cut off.

    If this run starts the primary datacenter or lifts its fence, the server's own step waits for the link.
    """
    primary, status = facts.contract.primary_of(datacenter), facts.federation.get(datacenter)
    if status is None or primary not in status.unreachable or not needs_primary_for_election(facts, datacenter):
        return
    is_link_repaired = primary not in facts.statuses or datacenter in facts.state[primary].unsaved_secondaries
    if is_link_repaired and primary not in facts.omitted:
        return
    restarting = [host for host in facts.contract.servers_in(datacenter) if find_action(facts, host) is Action.RESTART]
    leaving = [record for record in facts.old_hosts if record.datacenter == datacenter and may_remove(facts, record)]
    if any(is_leader(facts, host) for host in restarting) or any(is_leader(facts, record) for record in leaving):
        yield f"{describe_link(facts, datacenter, primary)}. {describe_unsafe_election(facts, datacenter)}"


def find_missing_tokens(facts: Facts, datacenter: str) -> Iterator[str]:
    status = facts.federation.get(datacenter)
    if status and status.missing_tokens:
        primary = facts.contract.primary_of(datacenter)
        yield (
            f"{datacenter} lacks the tokens {list_names(status.missing_tokens)}, and only {primary} can create them. "
            f"Undo that change for now, or deploy {primary} too."
        )


# --- Secondaries delete what their primary lacks ---


def list_unsaved_secondaries(facts: Facts, cluster: Cluster) -> list[str]:
    """Returns the secondaries that have data, and would copy a primary datacenter that is empty, older, or
    new to them.
    """
    primary = cluster.primary_datacenter
    is_empty = facts.covers(primary) and (is_new_datacenter(facts, primary) or has_lost_all_data(facts, primary))
    is_reset = is_empty or facts.is_restoring(primary) or (facts.covers(primary) and find_old_primary(facts, primary))
    recorded = facts.state[primary].unsaved_secondaries if facts.covers(primary) else []
    names = []
    for name in cluster.secondaries:
        is_joining = any(agent.security for agent in list_agents(facts, name)) and not is_secondary_now(facts, name)
        if (is_reset or is_joining or name in recorded) and may_have_data(facts, name):
            names.append(name)
    return names


def may_have_data(facts: Facts, secondary: str) -> bool:
    is_recorded = bool(facts.state[secondary].serial)
    if not facts.covers(secondary):  # The primary's servers have a copy of its state, unless they have lost theirs.
        return is_recorded or not facts.state[facts.contract.primary_of(secondary)].serial
    has_servers = any(has_data(facts, host) for host in facts.contract.servers_in(secondary))
    return (is_recorded or has_servers or reports_leader(facts, secondary)) and not is_new_datacenter(facts, secondary)


def describe_losses(facts: Facts, primary: str) -> Iterator[str]:
    """Returns a sentence without a period for each secondary datacenter."""
    for name in facts.state[primary].unsaved_secondaries:
        if not reports_leader(facts, name):
            yield describe_unreached(facts, primary, name)
            continue
        objects = facts.federation[name].foreign_objects if name in facts.federation else []
        text = (
            f"{name} will replicate from {primary}, and delete the global ACL objects and config entries that "
            f"{primary} lacks"
        )
        if objects and not facts.snapshot:
            text += f", such as {list_names(objects, 20)}"
        yield f"{text}. Its service mesh gets the CA of {primary}. A snapshot of {name} is saved first"


def describe_unreached(facts: Facts, primary: str, secondary: str) -> str:
    text = f"{secondary} can't save a snapshot now, and would delete the global objects that {primary} lacks. "
    if not can_fence_servers(facts, primary):
        return text + f"Without systemd, ConsulGen can't block its replication from {primary}"
    return text + f"{primary} stays fenced off from it until a full deployment has saved its snapshot"


def find_unconfirmed_losses(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if secondaries would lose objects, and nobody has confirmed that.

    A restore has its own question. What an earlier run has recorded was confirmed then.
    """
    if facts.snapshot or DATA_LOST in facts.options.accept:
        return
    names = set(facts.state[datacenter].unsaved_secondaries) - facts.confirmed.secondaries
    harmless = {name for name, one in facts.federation.items() if name in facts.statuses and not one.foreign_objects}
    if names - harmless:
        losses = "".join(f"{text}. " for text in describe_losses(facts, datacenter))
        yield f"{losses}To go on, add {facts.options.spell_accept(DATA_LOST)}."


def can_fence_servers(facts: Facts, datacenter: str) -> bool:
    servers = facts.contract.servers_in(datacenter)
    return bool(servers) and all(facts.settings_of(host).service_manager == "systemd" for host in servers)


def find_copied_datacenter(facts: Facts, datacenter: str) -> str:
    """Returns the datacenter that this one copies, or has copied before its promotion began.

    In lower case. Empty if there is none.
    """
    if is_new_datacenter(facts, datacenter):
        return ""
    running = (agent.primary for agent in list_agents(facts, datacenter) if agent.primary)
    return next(running, facts.state[datacenter].primary)


def find_old_primary(facts: Facts, datacenter: str) -> str:
    """Returns the primary that this datacenter replaces. It is empty unless the bundle promotes the datacenter."""
    is_secondary = datacenter in facts.contract.cluster_of(datacenter).primaries
    if is_secondary or not facts.contract.servers_in(datacenter):
        return ""
    return find_copied_datacenter(facts, datacenter)
