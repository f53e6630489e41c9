"""What the cluster has and the bundle doesn't, and whether the operator has confirmed its removal."""

from typing import NamedTuple

from ..consul.members import ALIVE
from ..consul.raft import find_ip, is_peer
from ..model.contract import SERVER, Host
from ..model.options import Options
from ..model.state import HostRecord, identify
from ..objects.changes import Change, Verb
from ..objects.kind import ObjectKind
from .external import keeps_old_token
from .facts import Facts
from .observations import Difference, DifferenceKind, describe_change


class Leftover(NamedTuple):
    difference: Difference
    name: str  # for the option prune
    is_confirmed: bool
    needs_confirmation: bool = True  # false for the old value of a rotated token


def find_old_hosts(facts: Facts) -> list[HostRecord]:
    """Returns recorded hosts that the bundle no longer has, and servers that it never had."""
    wanted = {identify(host) for host in facts.contract.hosts.values()}
    staying = {host.key for host in facts.contract.unmanaged} | facts.running_old_hosts.keys()
    old = [record for record in facts.state.list_records() if record.id not in wanted and record.key not in staying]
    for datacenter in facts.statuses:
        if facts.contract.servers_in(datacenter):
            old += find_foreign_servers(facts, datacenter, old)
    return sorted(old, key=lambda record: record.id)


def find_foreign_servers(facts: Facts, datacenter: str, old: list[HostRecord]) -> list[HostRecord]:
    """Returns the unknown servers that are voters or alive.

    They have no machine, because ConsulGen didn't install them.
    """
    status = facts.statuses[datacenter]
    known: list[Host | HostRecord] = [
        *facts.contract.all_servers_in(datacenter),
        *(record for record in old if record.datacenter == datacenter and record.is_server),
    ]
    found = {}  # the Raft address, by node name
    for peer in status.peers:
        if peer.is_voter and not any(is_peer(server, peer) for server in known):
            found[find_ip(peer.address) if peer.node == "(unknown)" else peer.node] = peer.address
    names = {server.node.lower() for server in known}
    for name, member in status.members.items():
        if member.is_server and member.status == ALIVE and name not in names:
            host = f"[{member.address}]" if ":" in member.address else member.address
            found.setdefault(member.name, f"{host}:{member.rpc_port}")
    return [
        HostRecord(datacenter, name, f"foreign {raft}", SERVER, name, find_ip(raft), raft)
        for name, raft in found.items()
    ]


def list_replaced(facts: Facts, host: Host) -> list[HostRecord]:
    """Returns the old hosts that must be removed before this one starts."""
    report = facts.reports.get(host.key)
    replaced = []
    for record in facts.old_hosts:
        has_same_name = bool(host.node) and record.node.lower() == host.node.lower()
        has_same_raft_address = bool(host.raft) and record.raft == host.raft
        is_in_the_way = record.datacenter == host.datacenter and (has_same_name or has_same_raft_address)
        # Under another unit, it would still hold the ports. For two servers, their Raft addresses tell.
        are_servers = host.is_server and record.is_server
        if report and not report.is_installed and host.is_agent and record.is_agent and not are_servers:
            is_in_the_way |= (record.datacenter, record.address) == (host.datacenter, host.address)
        if record.key == host.key or is_in_the_way or (report and report.occupant == record.id):
            replaced.append(record)
    return replaced


def list_names_for(key: str) -> set[str]:
    """Returns the names that confirm the removal of the host DATACENTER/NAME, and of what it owns."""
    datacenter, _, name = key.partition("/")
    return {name, key, f"datacenter:{datacenter}"}


def may_remove(facts: Facts, record: HostRecord) -> bool:
    if facts.is_limited or not facts.covers(record.datacenter):
        return False
    if not record.machine:  # A server that ConsulGen didn't install goes only by its own name.
        return record.name in facts.confirmed.prune
    return facts.options.prune_all or bool(list_names_for(record.key) & facts.confirmed.prune)


def find_owner(facts: Facts, change: Change) -> str:
    """Returns the key of the host that owns the object. Empty if there is none."""
    for datacenter in facts.state.datacenters.values():
        if change.prune_name in datacenter.owners:
            return datacenter.owners[change.prune_name]
    return ""


def waits_for_host(facts: Facts, change: Change) -> bool:
    """Whether an external host may still use the object that the change would delete."""
    return keeps_old_token(facts, change) or find_owner(facts, change) in facts.running_old_hosts


def may_delete(facts: Facts, change: Change) -> bool:
    if facts.is_limited or waits_for_host(facts, change):
        return False
    owner = find_owner(facts, change)
    names = {change.prune_name} | (list_names_for(owner) if owner else set())
    is_confirmed = facts.options.prune_all and not change.is_changed and not is_owned_by_omitted(facts, change)
    return change.verb is Verb.EXPIRE or is_confirmed or bool(names & facts.confirmed.prune)


def is_owned_by_omitted(facts: Facts, change: Change) -> bool:
    """Whether the object's owner is in a datacenter that the run leaves out.

    The object's old host still runs, so only its name confirms the deletion.
    """
    return find_owner(facts, change).partition("/")[0] in facts.omitted


def select_changes(facts: Facts, changes: list[Change], deletes: bool) -> list[Change]:
    """Returns the changes that create or update.

    If `deletes` is true, it adds the confirmed removals. It returns none for an unreachable agent.
    """
    possible = [change for change in changes if not change.item.agent or change.item.agent in facts.reports]
    return [change for change in possible if not change.is_removal or (deletes and may_delete(facts, change))]


def list_leftovers(facts: Facts) -> list[Leftover]:
    """Returns the hosts and objects that the bundle no longer has.

    Those of omitted datacenters stay for a later run.
    """
    leftovers = []
    old_hosts = [record for record in facts.old_hosts if facts.is_limited or facts.covers(record.datacenter)]
    for record in old_hosts:
        text = f"The host {record.key} is left over"
        if not record.machine:
            text = f"{record.name} is a server of {record.datacenter}, but is not in the inventory"
        has_namesake = any(f"{name}/{record.name}" in facts.contract.hosts for name in facts.contract.datacenters)
        name = record.key if has_namesake and record.machine and record.key not in facts.contract.hosts else record.name
        difference = Difference(DifferenceKind.OLD_HOST, record.key, text)
        leftovers.append(Leftover(difference, name, may_remove(facts, record)))
    names = {record.key: leftover.name for record, leftover in zip(old_hosts, leftovers)}
    for change in facts.list_changes():
        if not change.is_removal or waits_for_host(facts, change):
            continue
        if may_delete(facts, change) or not is_owned_by_omitted(facts, change):
            name, is_confirmed = names.get(find_owner(facts, change), change.prune_name), may_delete(facts, change)
            leftovers.append(Leftover(describe_change(change), name, is_confirmed, change.verb is Verb.DELETE))
    return leftovers


def list_unknown_names(facts: Facts) -> list[str]:
    """Names to prune that this cluster never had. They can be typing mistakes, or be meant for another cluster."""
    known: set[str] = set()
    for record in facts.old_hosts:
        known |= list_names_for(record.key)
    for name, datacenter in facts.state.datacenters.items():
        known.update(datacenter.pruned, datacenter.owners)
        known.update(key.partition("\n")[0] for key in (*datacenter.objects, *datacenter.former_objects))
        for record in datacenter.hosts.values():
            known.update([record.name, record.key, f"datacenter:{name}"])
    known.update(change.prune_name for change in facts.list_changes())
    return sorted({*facts.options.prune, *facts.options.release} - known)


def list_machine_names(facts: Facts, record: HostRecord) -> list[str]:
    """Returns where to look for an old host. Its Ansible name can be gone, or now mean another machine.

    Empty if there is nothing to remove from a machine.
    """
    hosts = [facts.contract.hosts[key] for key, name in facts.machine_names.items() if name == record.machine]
    has_same_address = any(host.address == record.address for host in hosts)
    balancers = [identify(host) for host in hosts if not host.is_agent]
    shares_files = not record.is_agent and has_same_address and balancers and record.id not in balancers
    is_occupant = any(host.key in facts.reports and facts.reports[host.key].occupant == record.id for host in hosts)
    if not record.machine or shares_files or facts.contract.is_external:
        return []
    if record.machine not in facts.inventory or (hosts and not has_same_address and not is_occupant):
        return [record.address]
    return [record.machine] if hosts else list(dict.fromkeys([record.machine, record.address]))


def may_delete_any(facts: Facts, datacenter: str, kind: ObjectKind) -> bool:
    status = facts.statuses.get(datacenter)
    changes = select_changes(facts, status.list_changes(*kind.names), deletes=True) if status else []
    return any(change.is_removal for change in changes)


def describe_leftovers(options: Options, leftovers: list[Leftover]) -> str:
    option = options.spell("prune", dict.fromkeys(leftover.name for leftover in leftovers))
    text = "".join(f"{leftover.difference.text}.\n" for leftover in leftovers) + f"To remove them, add {option}"
    objects = [one.name for one in leftovers if one.needs_confirmation and one.name == one.difference.subject]
    objects = [name for name in dict.fromkeys(objects) if ":" in name]
    return f"{text}\nTo keep the objects, add {options.spell('release', objects)}" if objects else text
