"""Formats the health that `status` has read: as JSON, as a table, and as notes."""

from __future__ import annotations

import collections
from collections.abc import Iterator, Mapping, Sequence

from ...consul.api import Json
from ...consul.members import ALIVE, LEFT, Members
from ...consul.raft import Peer, compute_quorum, find_peer
from ...model.answer import Answer
from ...model.contract import Contract
from ...model.errors import DeployError, Unreachable, count, list_names
from ...phases.health.proxies import describe_old_rejection
from ...policy.facts import Facts
from ...policy.federation import describe_unexpected_datacenters
from ...policy.observations import Observations
from ...policy.voters import find_free_bytes, list_voting_servers
from .health import DatacenterHealth, LeaderAnswers, ProxyAnswers
from .problems import describe_unreachable_proxies, find_first_expiry, has_read_state, list_outdated_hosts

NOT_CHECKED = [
    "files and units on hosts",
    "keys and entries",
    "certificates of other hosts",
    "checks that clients fail to report",
]


def create_status_json(facts: Facts, datacenters: Sequence[DatacenterHealth]) -> Json:
    """Returns what `status --format json` prints. None stands for something that is unknown."""
    expiry = find_first_expiry(facts)
    return {
        "datacenters": {health.name: create_datacenter_json(facts, health) for health in datacenters},
        "next_expiry": dict(zip(("time", "secret"), expiry)) if expiry else None,
        "ui": facts.contract.ui_urls,
        "not_checked": NOT_CHECKED,
    }


def create_datacenter_json(facts: Facts, health: DatacenterHealth) -> Json:
    answers = health.answers
    voters = None
    if answers.raft and answers.raft.peers is not None:
        voters = [peer for peer in answers.raft.peers if peer.is_voter and peer.is_healthy]
    failing_checks = answers.failing_checks
    if answers.hidden_checks and not failing_checks:  # A hidden check may fail.
        failing_checks = None
    outdated_hosts = None
    if has_read_state(facts, health) and not facts.contract.is_external:
        outdated_hosts = [host.name for host in list_outdated_hosts(facts, health.name)]
    pools = {pool.name: status._asdict() for pool, status in answers.pools.items()}

    return {
        "has_leader": health.has_leader.value,
        "leader": answers.raft.leader if answers.raft else None,
        "voters": None if voters is None else sorted(peer.node for peer in voters),
        "failure_tolerance": None if voters is None else compute_failure_tolerance(facts.contract, health.name, voters),
        "members": None if health.members is None else count_members(health.members),
        "failing_checks": failing_checks,
        "mesh_ca": answers.mesh_ca.verdict if answers.mesh_ca else None,
        **({"pools": pools} if pools else {}),
        "outdated_hosts": outdated_hosts,
        "certificates": health.certificates.expiries,
        "free_bytes": find_free_bytes(facts, health.name),
        "has_backup": health.backup.exists.value,
        "backup_age_seconds": health.backup.age_seconds,
        "unreachable_datacenters": list_unreachable_datacenters(facts.contract, facts.observed, health.name),
    }


def compute_failure_tolerance(contract: Contract, datacenter: str, healthy_voters: Sequence[Peer]) -> int:
    """Returns how many more voters may fail. The quorum counts the missing voters too, which autopilot forgets."""
    missing = [host for host in list_voting_servers(contract, datacenter) if not find_peer(healthy_voters, host)]
    pool_size = contract.server_pool.size if contract.server_pool else 0
    expected = max(len(healthy_voters) + len(missing), pool_size)
    return max(0, len(healthy_voters) - compute_quorum(expected))


def count_members(members: Members) -> dict[str, int]:
    """Counts the members that are alive by their version, and the others by their status.

    Those that left don't count.
    """
    counts: collections.Counter[str] = collections.Counter()
    for member in members.values():
        if member.status == ALIVE and member.version:
            counts[member.version] += 1
        elif member.status != LEFT:
            counts[member.status] += 1
    return dict(counts)


def list_unreachable_datacenters(contract: Contract, observed: Observations, datacenter: str) -> Sequence[str] | None:
    if not contract.cluster_of(datacenter).federated:
        return []
    status = observed.federation.get(datacenter)
    return status.unreachable if status else None


def format_status(data: Json) -> list[str]:
    """Returns the lines for a terminal, from the result of `create_status_json`."""
    lines = []
    for name, datacenter in data["datacenters"].items():
        lines.append(name)
        lines += [f"  {label:<15} {text}" for label, text in format_datacenter(datacenter)]
    if expiry := data["next_expiry"]:
        lines.append(f"{'next expiry':<17} {expiry['time'][:10]} ({expiry['secret']})")
    return lines + [f"{'web UI':<17} {url}" for url in data["ui"]]


def format_datacenter(data: Json) -> Iterator[tuple[str, str]]:
    """Yields the label and the text of each row."""
    yield "leader", data["leader"] or format_absence(data["has_leader"])
    if data["voters"] is not None:
        yield "voters", f"{list_names(data['voters'])} (tolerates {count(data['failure_tolerance'], 'failure')})"
    if data["leader"]:
        yield "failing checks", format_names(data["failing_checks"], 3)
        yield "mesh CA", data["mesh_ca"] or "unknown"
    yield "members", format_member_counts(data["members"] or {})
    yield "old files", format_names(data["outdated_hosts"])
    for name, pool in data.get("pools", {}).items():
        old = f"{pool['old_files']} with old files, {pool['old_secrets']} with old secrets"
        yield f"pool {name}", f"{count(pool['machines'], 'machine')}, {old}"
    if expiries := data["certificates"]:
        first = min(expiries, key=expiries.get)
        yield "certificates", f"valid until {expiries[first][:10]} or later ({first})"
    if free_bytes := data["free_bytes"]:
        fullest = min(free_bytes, key=free_bytes.get)
        yield "free space", f"{free_bytes[fullest] / 10**9:.1f} GB or more ({fullest})"
    age = data["backup_age_seconds"]
    yield "last backup", format_absence(data["has_backup"]) if age is None else format_age(age)


def format_member_counts(counts: Mapping[str, int]) -> str:
    """Returns a text such as "5 on 1.22.7, 1 failed"."""
    parts = []
    for label, number in counts.items():
        is_version = label[0].isdigit()
        parts.append(f"{number} on {label}" if is_version else f"{number} {label}")
    return ", ".join(parts) or "unknown"


def format_age(seconds: int) -> str:
    minutes = seconds // 60
    return f"{count(minutes, 'minute') if minutes < 120 else count(minutes // 60, 'hour')} ago"


def format_absence(answer: str) -> str:
    return "none" if Answer(answer) is Answer.NO else "unknown"


def format_names(names: Sequence[str] | None, limit: int = 8) -> str:
    if names is None:
        return "unknown"
    return list_names(names, limit) or "none"


def list_status_notes(facts: Facts, datacenters: Sequence[DatacenterHealth], proxies: ProxyAnswers) -> Iterator[str]:
    """Yields what `status` couldn't check, and what is unusual without being a problem."""
    for health in datacenters:
        yield from list_datacenter_notes(facts, health.name, health.answers)
    if facts.selection.omitted_datacenters:
        yield f"This status doesn't cover {list_names(facts.selection.omitted_datacenters)}."
    for host, outcome in proxies.items():
        if isinstance(outcome, Unreachable) and host.optional:
            yield describe_unreachable_proxies(host, outcome)
        elif not isinstance(outcome, DeployError):
            for proxy in outcome:
                if not proxy.describe_fault():
                    yield from describe_old_rejection(host, proxy)
    check = facts.options.format_command("apply", "--check")
    if facts.contract.is_external:
        yield f"To check a host, run `install.sh check` on it. To check all objects, run: {check}"
    else:
        yield f"To check the hosts too, run: {check}"


def list_datacenter_notes(facts: Facts, datacenter: str, answers: LeaderAnswers) -> Iterator[str]:
    if answers.raft and answers.raft.peers is None:
        yield f"The token can't see the voters of {datacenter}. That requires `operator` permissions."
    yield from describe_unexpected_datacenters(facts.contract, facts.state, answers.wan_members)
    if answers.missing_data is None:  # An error has ended the reading before the servers' data and the catalog.
        return
    if not facts.list_reachable_servers(datacenter):
        audit = facts.options.format_command("exec", "--", "consulgen", "audit")
        yield f"To compare the data of the servers of {datacenter}, run: {audit}"
    if facts.observed.is_remote(datacenter):
        yield f"The catalog of {datacenter} wasn't checked, because `deploy.api` leads to another datacenter."
