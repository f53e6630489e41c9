"""Decides which secondary datacenters are about to lose data.

A secondary deletes the global ACL objects and configuration entries that its primary lacks. That destroys data if the
primary is empty, restored, or new to the secondary. Such a secondary is "unsaved" until a run has saved a snapshot of
it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..model.bundle import Bundle
from ..model.contract import Cluster, Contract
from ..model.errors import list_names
from ..model.options import DATA_LOST
from .facts import Facts
from .federation import is_secondary_now, reports_leader
from .leaderless import has_lost_all_data, is_new_datacenter
from .tokens import list_agents
from .voters import has_data


def list_unsaved_secondaries(facts: Facts, cluster: Cluster) -> list[str]:
    """Returns the secondaries that have data, and would replicate a primary that is empty, older, or new to them."""
    primary = cluster.primary_datacenter
    primary_gets_other_data = facts.is_restoring(primary)
    recorded: Sequence[str] = []
    if facts.covers(primary):
        recorded = facts.state[primary].unsaved_secondaries
        if is_new_datacenter(facts, primary) or has_lost_all_data(facts, primary) or find_old_primary(facts, primary):
            primary_gets_other_data = True

    names = []
    for name in cluster.secondaries:
        has_running_servers = any(agent.is_server for agent in list_agents(facts.observed, name))
        gets_new_primary = has_running_servers and not is_secondary_now(facts.contract, facts.observed, name)
        if (primary_gets_other_data or gets_new_primary or name in recorded) and may_have_data(facts, name):
            names.append(name)
    return names


def may_have_data(facts: Facts, secondary: str) -> bool:
    """Whether the secondary has existed before this run, and doesn't start empty. Unknown counts as yes."""
    is_recorded = bool(facts.state[secondary].serial)  # The serial is 0 until a run saves the state.
    if not facts.covers(secondary):
        # The primary's servers have a copy of the secondary's state. If they have no state at all, it is unknown.
        return is_recorded or not facts.state[facts.contract.primary_of(secondary)].serial
    has_servers = any(has_data(facts, host) for host in facts.contract.servers_in(secondary))
    has_existed = is_recorded or has_servers or reports_leader(facts.observed, secondary)
    return has_existed and not is_new_datacenter(facts, secondary)


def describe_losses(facts: Facts, primary: str) -> Iterator[str]:
    """Yields what each unsaved secondary is going to lose, as sentences without a final period."""
    for name in facts.state[primary].unsaved_secondaries:
        if not reports_leader(facts.observed, name):
            yield describe_unreached(facts.bundle, facts.contract, primary, name)
            continue
        objects = facts.observed.federation[name].foreign_objects if name in facts.observed.federation else []
        text = (
            f"{name} will replicate from {primary}, and delete the global ACL objects and config entries that "
            f"{primary} lacks"
        )
        if objects and not facts.observed.snapshot:
            text += f", such as {list_names(objects, 20)}"
        yield f"{text}. Its service mesh gets the CA of {primary}. A snapshot of {name} is saved first"


def describe_unreached(bundle: Bundle, contract: Contract, primary: str, secondary: str) -> str:
    text = f"{secondary} can't save a snapshot now, and would delete the global objects that {primary} lacks. "
    if not can_fence_servers(bundle, contract, primary):
        return text + f"Without systemd, ConsulGen can't block its replication from {primary}"
    return text + f"{primary} stays fenced off from it until a full deployment has saved its snapshot"


def find_unconfirmed_losses(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if secondaries would lose unmanaged objects, and nobody has confirmed that.

    A restore needs no such refusal, because it always asks about the loss of data.
    """
    if facts.observed.snapshot or DATA_LOST in facts.options.accept:
        return
    names = set(facts.state[datacenter].unsaved_secondaries) - facts.confirmed.secondaries
    harmless = {
        name
        for name, status in facts.observed.federation.items()
        if facts.observed.is_available(name) and not status.foreign_objects
    }
    if names - harmless:
        losses = "".join(f"{text}. " for text in describe_losses(facts, datacenter))
        yield f"{losses}To go on, add {facts.options.format_accept(DATA_LOST)}."


def can_fence_servers(bundle: Bundle, contract: Contract, datacenter: str) -> bool:
    """Whether all servers run under systemd, whose units can block the addresses of another datacenter."""
    servers = contract.servers_in(datacenter)
    return bool(servers) and all(bundle.settings_of(host).service_manager == "systemd" for host in servers)


def find_replicated_datacenter(facts: Facts, datacenter: str) -> str:
    """Returns the datacenter that this one replicates, or replicated before its promotion began.

    The name is in lower case. It is empty if there is no such datacenter.
    """
    if is_new_datacenter(facts, datacenter):
        return ""
    running = (agent.primary for agent in list_agents(facts.observed, datacenter) if agent.primary)
    return next(running, facts.state[datacenter].primary)


def find_old_primary(facts: Facts, datacenter: str) -> str:
    """Returns the primary that this datacenter replaces. It is empty unless the bundle promotes the datacenter."""
    is_secondary = datacenter in facts.contract.cluster_of(datacenter).primaries
    if is_secondary or not facts.contract.servers_in(datacenter):
        return ""
    return find_replicated_datacenter(facts, datacenter)
