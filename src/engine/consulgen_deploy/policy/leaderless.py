"""Decides what is safe in a datacenter without a leader.

Raft loses nothing as long as only servers with their data vote. An empty server votes for any candidate, also for one
that lacks acknowledged writes. So an empty server starts only in a new datacenter, or once the other servers have a
leader.
"""

from collections.abc import Iterator, Sequence

from ..consul.raft import compute_quorum
from ..model.contract import Contract, Host, name_hosts
from ..model.errors import count, list_names
from ..model.options import DATA_LOST, LONG_OUTAGE, Options
from ..model.state import HostRecord
from .facts import Facts
from .observations import Observations
from .pools import is_new_pool_cluster
from .voters import had_data, has_data, list_expected_voters


def is_leaderless(contract: Contract, observed: Observations, datacenter: str) -> bool:
    """Whether the datacenter has managed servers, and no leader.

    A secondary that has a leader, but rejects the run's token, is unavailable without being leaderless.
    """
    servers = contract.servers_in(datacenter)
    if not servers or observed.is_available(datacenter):
        return False
    return not any(
        observed.agents[host.key].leader and observed.agents[host.key].is_denied
        for host in servers
        if host.key in observed.agents
    )


def list_emptied_servers(facts: Facts, datacenter: str) -> list[Host]:
    """Returns reachable servers that had data, and have none or other data now."""
    servers = facts.list_reachable_servers(datacenter)
    return [host for host in servers if had_data(facts, host) and not has_data(facts, host)]


def list_old_servers_with_data(facts: Facts, datacenter: str) -> list[HostRecord]:
    records = [
        record
        for record in facts.old_hosts
        if record.datacenter == datacenter and record.id in facts.observed.inspections
    ]
    return [record for record in records if facts.observed.inspections[record.id].has_data]


def list_moved_servers(facts: Facts, datacenter: str) -> list[tuple[HostRecord, Host]]:
    """Returns each old server whose data a server of the bundle has at another address, with that server."""
    records = {record.node_id: record for record in facts.old_hosts if record.node_id}
    moved = []
    for host in facts.list_reachable_servers(datacenter):
        inspection = facts.observed.inspections[host.key]
        record = records.get(inspection.node_id)
        if record and inspection.has_data and record.datacenter == datacenter and record.address != host.address:
            moved.append((record, host))
    return moved


def describe_move(options: Options, datacenter: str, moved: Sequence[tuple[HostRecord, Host]]) -> str:
    """Returns the manual steps for servers that have moved to other addresses with their data.

    Once they gossip again, they find each other by their node IDs (tried with 1.22.7).
    """
    hosts = [host for _, host in moved]
    addresses = ", ".join(f"{record.address} with {host.address}" for record, host in moved)
    prune = options.format_option("prune", [record.name for record, _ in moved])
    return (
        f"{datacenter} has no leader, because {name_hosts(hosts)} moved to another address. The data is intact. Take "
        "these steps:\n"
        f"  1. In Consul's configuration and the firewall rules on each server, replace {addresses}.\n"
        "  2. Load the rules, restart Consul on each server, and wait until they have a leader.\n"
        f"  3. Deploy again with {prune}. That rebuilds the moved servers one at a time, and keeps the quorum."
    )


def starts_empty(facts: Facts, datacenter: str) -> bool:
    """Whether the datacenter never had a leader, or the operator accepts that all of its data is gone."""
    servers = facts.contract.servers_in(datacenter)
    if facts.contract.unmanaged_servers_in(datacenter):
        return False
    old_servers = [record for record in facts.old_hosts if record.datacenter == datacenter and record.is_server]
    for host in servers:
        # A first start can have been interrupted. Then the server is recorded, and its log is empty.
        record = facts.state.find_record(host)
        # A record gets its node ID only once the server has data. (0, 0) is the term and index of an empty log.
        is_unused = record and not record.node_id and facts.observed.agents[host.key].log_position == (0, 0)
        if has_data(facts, host) and not is_unused:
            return False
    if list_old_servers_with_data(facts, datacenter):
        return False
    if list_moved_servers(facts, datacenter) and not facts.is_restoring(datacenter):
        return False
    # An old server with a recorded node ID once had data.
    has_lost_data = list_emptied_servers(facts, datacenter) or any(record.node_id for record in old_servers)
    return not has_lost_data or facts.accepts_loss(datacenter)


def has_lost_all_data(facts: Facts, datacenter: str) -> bool:
    """Whether no server has its old data. An unreachable or unmanaged server counts as having it.

    Such a datacenter can still have a leader: servers that boot with empty directories form a new cluster.
    """
    servers = facts.contract.servers_in(datacenter)
    others = [*facts.contract.unmanaged_servers_in(datacenter), *list_old_servers_with_data(facts, datacenter)]
    intact = [host for host in servers if has_data(facts, host) or host.key not in facts.observed.inspections]
    return bool(list_emptied_servers(facts, datacenter)) and not intact and not others


def find_empty_cluster(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the datacenter has a leader, but all of its servers have started without their data."""
    status = facts.observed.datacenters.get(datacenter)
    # The origin is a key in the KV store. If it matches the state's, the datacenter has its own data back.
    was_restored_by_hand = status and status.origin and status.origin.id == facts.state[datacenter].origin
    if not has_lost_all_data(facts, datacenter) or was_restored_by_hand or (status and facts.accepts_loss(datacenter)):
        return
    text = (
        f"{datacenter} runs, but all of its servers have lost their data. If the data is on volumes, stop Consul, and "
        f"mount them. Otherwise run {describe_restore_options(facts.contract, datacenter)}. To go on without the data, "
    )
    if status:
        yield f"{text}add {format_empty_start(facts.options)}."
    else:  # The empty cluster lacks the management token, so the run can't use it.
        yield f"{text}stop Consul on all servers, move their `data_dir` away, and deploy again."


def describe_restore_options(contract: Contract, datacenter: str) -> str:
    """Returns the ways to get the datacenter's data back. They follow the word "run", and end a sentence."""
    cluster = contract.cluster_of(datacenter)
    if datacenter == cluster.primary_datacenter and cluster.secondaries:
        return (
            f"`consulgen restore` with `--datacenter {datacenter}`. If you have no backup, promote a secondary "
            "datacenter, as ConsulGen's docs/operate/datacenters.md describes"
        )
    return "`consulgen restore`"


def format_empty_start(options: Options) -> str:
    return f"{options.format_option('new_cluster')} {options.format_accept(DATA_LOST)}"


def find_leaderless_refusals(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields why a deployment can't give the datacenter a leader, or why it would lose data if it did."""
    if not is_leaderless(facts.contract, facts.observed, datacenter):
        yield from find_empty_cluster(facts, datacenter)
        return
    servers = facts.contract.servers_in(datacenter)
    if stuck := find_stuck_leader(facts, datacenter):
        yield describe_stuck_leader(stuck, datacenter)
        return
    if not all(host.key in facts.observed.reports for host in servers):
        yield f"{datacenter} has no leader. Deploy without --limit."
        return
    if starts_empty(facts, datacenter):
        return
    expected = list_expected_voters(facts, datacenter)
    intact = [host for host in servers if host.votes and has_data(facts, host)]
    others = [*facts.contract.unmanaged_servers_in(datacenter), *list_old_servers_with_data(facts, datacenter)]
    emptied = list_emptied_servers(facts, datacenter)
    moved = list_moved_servers(facts, datacenter)
    lacks_quorum = expected and len(intact) + len(others) < compute_quorum(len(expected))
    if moved and (lacks_quorum or not intact):
        yield describe_move(facts.options, datacenter, moved)
    elif lacks_quorum:
        yield describe_lost_quorum(facts, datacenter, emptied, intact=len(intact) + len(others), expected=len(expected))
    elif not intact and not facts.contract.unmanaged_servers_in(datacenter):
        yield (
            f"No server of {datacenter} in the inventory has data. Keep one old server in the inventory, and remove "
            "it in a second deployment."
        )
    for host in emptied:
        is_running = not facts.observed.agents[host.key].error
        if is_running:
            yield (
                f"{host.name} runs without its data, and could elect a server that lacks acknowledged writes. Stop "
                f"Consul there. If {facts.bundle.settings_of(host).data_dir} is on a volume, mount it."
            )


def find_stuck_leader(facts: Facts, datacenter: str) -> str:
    """Returns the name of a leader that can't write, or an empty text.

    It stays the leader, as heartbeats need no disk.
    """
    servers = facts.contract.servers_in(datacenter)
    leaders = {facts.observed.agents[host.key].leader for host in servers if host.key in facts.observed.agents} - {""}
    names = [host.name for host in servers if host.key in facts.observed.bad_disks and host.raft in leaders]
    names += [
        record.name for record in facts.old_hosts if record.id in facts.observed.bad_disks and record.raft in leaders
    ]
    return list_names(names)


def describe_stuck_leader(name: str, datacenter: str) -> str:
    return (
        f"{name} is the leader of {datacenter}, and can't write to its disk. So {datacenter} stores nothing, and "
        "elects no other leader. Kill Consul there with SIGKILL, or switch the machine off. Then deploy again."
    )


def describe_lost_quorum(facts: Facts, datacenter: str, lost: Sequence[Host], intact: int, expected: int) -> str:
    """Returns the refusal if only `intact` of `expected` voters have data. `lost` are the emptied servers."""
    text = "".join(
        f"{host.name} had data, but {facts.bundle.settings_of(host).data_dir} has none now. " for host in lost
    )
    text += (
        f"{datacenter} has no leader, and only {intact} of {expected} servers have their data, too few for a quorum. "
        "If the data is on volumes, mount them. Otherwise run "
    )
    if intact:
        return f"{text}`consulgen recover`."
    return (
        f"{text}{describe_restore_options(facts.contract, datacenter)}. To start an empty datacenter, add "
        f"{format_empty_start(facts.options)}."
    )


def find_unconfirmed_empty_start(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the run would start the datacenter without data, and the operator hasn't confirmed that."""
    servers = facts.contract.servers_in(datacenter)
    are_compared = all(host.key in facts.observed.reports for host in servers)
    if not are_compared or not is_leaderless(facts.contract, facts.observed, datacenter):
        return
    is_confirmed = facts.confirmed.new_cluster or facts.is_restoring(datacenter)
    if starts_empty(facts, datacenter) and (facts.selection.is_limited or not is_confirmed):
        yield (
            f"{datacenter} has no data on {name_hosts(servers)}. To start a new, empty "
            f"datacenter, deploy without --limit, and add {facts.options.format_option('new_cluster')}. If it had "
            f"data, run {describe_restore_options(facts.contract, datacenter)}. To replace all servers, keep one old "
            "server in the inventory, and remove it in a second deployment."
        )


def is_new_datacenter(facts: Facts, datacenter: str) -> bool:
    """Whether this run starts the datacenter without data, or finds a pool of servers that no run has deployed."""
    are_compared = all(host.key in facts.observed.reports for host in facts.contract.servers_in(datacenter))
    if are_compared and is_leaderless(facts.contract, facts.observed, datacenter):
        return starts_empty(facts, datacenter)
    return is_new_pool_cluster(facts, datacenter)


def list_expired_servers(facts: Facts, datacenter: str) -> list[Host]:
    """Returns the servers that were off for longer than `server_rejoin_age_max`, so that Consul refuses to start."""
    servers = [host for host in facts.contract.servers_in(datacenter) if has_data(facts, host) and host.rejoin_seconds]
    return [host for host in servers if facts.observed.inspections[host.key].stopped_seconds > host.rejoin_seconds]


def find_long_outage(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the datacenter has no leader, and some servers were off for too long to start."""
    expired = (
        list_expired_servers(facts, datacenter) if is_leaderless(facts.contract, facts.observed, datacenter) else []
    )
    if expired and LONG_OUTAGE not in facts.options.accept:
        days = {host: facts.observed.inspections[host.key].stopped_seconds // (24 * 3600) for host in expired}
        names = list_names(f"{host.name} ({count(number, 'day')})" for host, number in days.items())
        yield (
            f"Consul refuses to start on {names}, because the downtime exceeds `server_rejoin_age_max`. The data is "
            f"intact. If no other server has been the leader since, add {facts.options.format_accept(LONG_OUTAGE)}. "
            "The run then deletes server_metadata.json there."
        )
