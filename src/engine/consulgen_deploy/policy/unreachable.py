"""Describes the hosts that the run can't reach, and so can't update. Refuses a change that would break one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TypeVar

from ..model.contract import Host, NamedHost, name_hosts
from ..model.errors import DeployError, NoConnection, list_names
from ..model.options import OLD_MACHINES, OUTAGE
from ..model.ranges import describe_alike, join_ranges
from ..model.state import abbreviate_accessor
from .facts import Facts
from .federation import may_change_keyring
from .gossip import KeyStep, find_last_key_step, has_recorded_other_key
from .host_actions import list_changed_checks
from .install_options import list_server_addresses
from .leftovers import may_delete
from .pool_refusals import list_machines_of_removed_pools
from .trust import find_issuer, list_trusted_cas, would_fail_handshake

AnyHost = TypeVar("AnyHost", bound=NamedHost)


def is_unreachable(facts: Facts, host: Host) -> bool:
    """Whether the host has sent this run no report. That includes the hosts that the run hasn't asked."""
    return host.key not in facts.observed.reports


def group_by_cause(errors: Sequence[tuple[AnyHost, DeployError]]) -> dict[str, list[AnyHost]]:
    """Returns the hosts by their message. Those whose connections have failed in the same way share one."""
    groups: dict[str, list[AnyHost]] = {}
    by_cause: dict[str, list[AnyHost]] = {}
    for host, error in errors:
        if isinstance(error, NoConnection):
            by_cause.setdefault(error.cause, []).append(host)
        else:
            groups.setdefault(str(error), []).append(host)
    for cause, hosts in by_cause.items():
        groups[describe_alike([host.name for host in hosts], f"unreachable: {cause}")] = hosts
    return groups


def describe_left_out_hosts(facts: Facts) -> Iterator[str]:
    """Yields the preview's warnings about the selected hosts that the run can't reach, and what follows for them."""
    # The load balancers of a machine share one report.
    reached = {host.machine for host in facts.compared_hosts}
    hosts = [host for host in facts.selection.hosts if host.machine not in reached]
    if not hosts:
        return
    yield f"Warning: {describe_alike([host.name for host in hosts], 'unreachable')}, and will be left out."

    agents = [host for host in hosts if host.is_agent]
    advice = "Deploy again as soon as they are back."
    without_key = [host.name for host in agents if is_switching_gossip_key(facts, host.datacenter)]
    if without_key:
        names = join_ranges(without_key)
        yield f"Warning: Agents that are off miss the new gossip key, and can't join afterwards: {names}. {advice}"
    without_trust = [host.name for host in agents if is_losing_trust(facts, host)]
    if without_trust:
        names = join_ranges(without_trust)
        yield f"Warning: TLS will fail for agents that have missed a step of the new CA: {names}. {advice}"


def is_switching_gossip_key(facts: Facts, datacenter: str) -> bool:
    primary = facts.contract.primary_of(datacenter)
    if not has_recorded_other_key(facts, primary) or not may_change_keyring(facts, primary):
        return False
    return find_last_key_step(facts, primary) is not KeyStep.INSTALL


def is_losing_trust(facts: Facts, host: Host) -> bool:
    """Whether TLS would fail between the host's old files, and the files that the bundle gives its servers."""
    record = facts.state.find_record(host)
    servers = facts.contract.servers_in(host.datacenter)
    if record is None or not servers:
        return False
    return would_fail_handshake(record, list_trusted_cas(facts, servers[0]), find_issuer(facts, servers[0]))


def find_tokens_in_use(facts: Facts) -> Iterator[str]:
    """Yields a refusal if the run would delete a token that an unreachable host may use.

    An agent whose token is deleted can't update its health checks, and the catalog keeps their last status.
    """
    deleted = [change for change in facts.observed.list_changes() if change.accessor and may_delete(facts, change)]
    if not deleted or OLD_MACHINES in facts.options.accept:
        return
    names = {abbreviate_accessor(change.accessor): change.name for change in deleted}
    omitted = [host for host in facts.contract.hosts.values() if host.datacenter in facts.selection.omitted_datacenters]
    managed = [*facts.selection.hosts, *omitted]
    # `contract.unmanaged` also lists the external hosts, whose `managed` is true. external.py protects those.
    unmanaged = [host for host in facts.contract.unmanaged if not host.managed]
    for hosts, verb, advice in (
        (managed, "can't reach", "Make the hosts reachable, or remove them from the inventory"),
        (unmanaged, "doesn't manage", "To keep it, set `acl: { issue_tokens: true }` beside `managed: false`"),
    ):
        found = (facts.state.find_record(host) for host in hosts if is_unreachable(facts, host))
        records = [record for record in found if record and names.keys() & record.tokens]
        if records:
            tokens = sorted({names[token] for record in records for token in record.tokens if token in names})
            yield (
                f"This run {verb} {name_hosts(records)}, and would delete the token {list_names(tokens)}, which may "
                f"still be in use there. {advice}. To delete the tokens anyway, add "
                f"{facts.options.format_accept(OLD_MACHINES)}."
            )
    machines = list_machines_of_removed_pools(facts)
    if machines:
        yield (
            f"The inventory no longer has the pool of {list_names(machines, 3)}, and this run would delete the token "
            f"{list_names(names.values())}. Keep the pool until its machines have retired. To go on anyway, add "
            f"{facts.options.format_accept(OLD_MACHINES)}."
        )


def find_stranded_hosts(facts: Facts) -> Iterator[str]:
    """Yields a refusal if the run would remove the last server that an unreachable host knows.

    An unreachable host keeps its old firewall rules and fences, so it needs one of the servers that both allow.
    """
    if facts.selection.is_limited or OLD_MACHINES in facts.options.accept:
        return
    # A server without a node ID has never started, so no host depends on it.
    leaving = {record.address for record in facts.old_hosts if record.is_server and record.node_id}
    names = []
    for host in (host for host in facts.selection.hosts if host.is_agent and is_unreachable(facts, host)):
        record = facts.state.find_record(host)
        # `servers` are the addresses that the host's firewall admits, and `fenced` are those that it blocks.
        if record is None or not (record.servers or record.fenced):
            continue
        staying = set(list_server_addresses(facts.contract, host.datacenter))
        admitted = set(record.servers) if record.servers else leaving | staying  # Without a firewall, it admits all.
        known = admitted - set(record.fenced)
        if known & leaving and known.isdisjoint(staying):
            names.append(host.name)
    if names:
        yield (
            f"This run can't reach {list_names(names)}, and would remove the last server that the firewall and the "
            "fences there allow. Make the hosts reachable. To go on anyway, add "
            f"{facts.options.format_accept(OLD_MACHINES)}."
        )


def find_unseen_attempts(facts: Facts) -> Iterator[str]:
    """Yields a refusal if changed health checks may have broken an unreachable host, and others would get them next."""
    if OUTAGE in facts.options.accept:
        return
    for host in facts.selection.hosts:
        attempt = facts.state.find_attempt(host)
        record = facts.state.find_record(host)
        has_passed_earlier_gate = bool(record and record.hash)
        if not is_unreachable(facts, host) or not has_passed_earlier_gate or not attempt or attempt.is_rolled_back:
            continue
        others = [other for other in facts.compared_hosts if other.datacenter == host.datacenter]
        changing = {name for other in others for name in list_changed_checks(facts.observed, facts.state, other)}
        # These services were healthy on the host before the attempt changed their checks.
        possibly_broken = attempt.select_healthy(list_changed_checks(facts.observed, facts.state, host))
        if possibly_broken & changing:
            yield (
                f"An earlier run has changed the health checks of {host.name}, and hasn't seen them pass. Make that "
                f"host reachable. To change others anyway, add {facts.options.format_accept(OUTAGE)}."
            )
