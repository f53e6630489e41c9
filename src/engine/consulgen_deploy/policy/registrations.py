"""Decides which registrations a run endangers: the services and checks that applications have registered themselves.

Many applications register only once. If their agent loses its data, the service is gone. If its token can no longer
write it, the catalog keeps its last health, or loses it at the agent's next restart.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from ..consul.members import ALIVE
from ..hosts.registrations import Registration
from ..hosts.report import Report
from ..model.answer import Answer
from ..model.contract import ACLS_ALLOW, ACLS_OFF, Host, NamedHost, name_hosts
from ..model.errors import list_names
from ..model.options import IN_USE
from ..model.state import HostRecord, abbreviate_accessor
from ..objects.changes import Change, Item, Loss
from ..objects.permissions import may_take_write_right
from ..objects.services import KIND as SERVICE
from .facts import Facts
from .host_actions import compute_host_hash
from .leftovers import find_owner, select_changes
from .observations import AccessStatus, Observations
from .tokens import list_agents


class Danger(NamedTuple):
    """What happens to registrations, as the text around their names."""

    effect: str
    advice: str
    needs_acceptance: bool = True


REGISTER_AGAIN = "Register them again with a token that may write them"
MACHINE_LEAVES = Danger("These registrations leave with their machines:", "Stop their applications", False)
AGENT_LEAVES = Danger(
    "Services of other machines lose their registrations, because their agent is removed:",
    "Register them with another agent",
)
DATA_LOST = Danger(
    "Applications lose these registrations, because their agent loses its data:",
    "They must register again afterwards, which many do only when they start",
)
RIGHT_LOST = Danger(
    "These registrations will vanish or keep an outdated health, because ACLs will deny their updates:", REGISTER_AGAIN
)
RIGHT_UNKNOWN = Danger(
    "ACLs may deny the updates of these registrations, whose tokens ConsulGen can't check:",
    "Check that their tokens may still write them",
)


class Endangered(NamedTuple):
    host: NamedHost
    registration: Registration
    danger: Danger


def find_endangered_registrations(facts: Facts) -> Iterator[Endangered]:
    """Yields each registration whose agent goes or loses its data, or whose token goes or loses its right."""
    for record in list_leaving_agents(facts):
        yield from find_on_old_agent(facts, record)
    for datacenter, reports in group_reports(facts).items():
        if not facts.is_restoring(datacenter):  # The operator accepts the losses of a restore as a whole.
            yield from find_on_staying_agents(facts, datacenter, reports)


def find_on_old_agent(facts: Facts, record: HostRecord) -> Iterator[Endangered]:
    agent = facts.observed.old_agents.get(record.id)
    if agent is None:
        return
    own_addresses = [record.address, record.wan_address, *agent.report.own_addresses]
    for registration in list_registrations(facts, record, agent.report):
        if registration.is_maintenance:
            continue
        if agent.machine_stays:
            yield Endangered(record, registration, DATA_LOST)
        elif is_on_machine(registration.address, own_addresses):
            yield Endangered(record, registration, MACHINE_LEAVES)
        else:
            yield Endangered(record, registration, AGENT_LEAVES)


def find_on_staying_agents(facts: Facts, datacenter: str, reports: Mapping[Host, Report]) -> Iterator[Endangered]:
    before = facts.observed.access.get(datacenter)
    after = find_access_after_run(facts, datacenter, before) if before else None
    deleted_tokens = find_deleted_tokens(before, list_selected_changes(facts, datacenter))
    may_lose_right = may_restrict_any_token(facts, datacenter)
    for host, report in reports.items():
        is_selected = host.key in facts.observed.reports
        default_token = report.new_default_token if is_selected else report.default_token
        for registration in list_registrations(facts, host, report):
            old_token = registration.token or report.default_token
            new_token = registration.token or default_token
            could_write = may_update(before, old_token, host, registration)
            will_write = may_update(after, new_token, host, registration)
            if is_selected and facts.state.is_lost(host) and not registration.is_maintenance:
                yield Endangered(host, registration, DATA_LOST)
            elif new_token in deleted_tokens:
                effect = f"The old token {deleted_tokens[new_token]} was used to register"
                yield Endangered(host, registration, Danger(effect, "Register them again with another token"))
            elif could_write is Answer.NO or will_write is Answer.YES:
                continue
            elif could_write is Answer.YES:
                yield Endangered(host, registration, RIGHT_LOST if will_write is Answer.NO else RIGHT_UNKNOWN)
            elif may_lose_right or old_token != new_token:
                yield Endangered(host, registration, RIGHT_UNKNOWN)


def list_registration_losses(facts: Facts) -> list[Loss]:
    """Returns a loss for each danger that the operator must accept."""
    endangered = [one for one in find_endangered_registrations(facts) if one.danger.needs_acceptance]
    return [Loss(IN_USE, text) for text in describe_endangered(endangered)]


def list_registration_warnings(facts: Facts) -> list[str]:
    """Returns what the preview says about registrations besides the losses. It needs no acceptance."""
    texts = describe_endangered(one for one in find_endangered_registrations(facts) if not one.danger.needs_acceptance)
    unseen = [record for record in list_leaving_agents(facts) if record.id not in facts.observed.old_agents]
    if unseen:
        texts.append(f"The registrations on {name_hosts(unseen)} are unknown, because the run can't read their data")
    for datacenter in facts.observed.datacenters:
        members = list_unchecked_members(facts, [datacenter]) if may_restrict_any_token(facts, datacenter) else []
        if members:
            texts.append(f"The registrations on {list_names(members)} are unknown, and ACLs may deny their updates")
    for host in facts.compared_hosts:
        texts += describe_taken_ids(facts, host)
    return [f"{text}." for text in texts]


def describe_endangered(endangered: Iterable[Endangered]) -> list[str]:
    """Returns a text without its last period for each danger. It names all registrations, so that none is forgotten."""
    names: dict[Danger, list[str]] = {}
    for host, registration, danger in endangered:
        names.setdefault(danger, []).append(f"{registration} on {host.name}")
    return [f"{danger.effect} {', '.join(listed)}. {danger.advice}" for danger, listed in names.items()]


def describe_taken_ids(facts: Facts, host: Host) -> list[str]:
    """Returns a text for each registration that the host's new files replace. services.py reports installed files."""
    report = facts.observed.reports[host.key]
    taken = [one for one in list_registrations(facts, host, report) if one.service_id in host.definitions]
    record = facts.state.find_record(host)
    if not taken or (record and record.hash == compute_host_hash(facts, host)):
        return []
    return [
        f"The inventory's service replaces {one} on {host.name}, which an application has registered with the same ID. "
        "When that application stops, it deregisters the inventory's service. Give one of them another ID"
        for one in taken
        if not one.check_id
    ]


def describe_frozen_registrations(facts: Facts, host: Host) -> list[str]:
    """Returns a text if ACLs already deny the updates of a compared host's registrations."""
    report = facts.observed.reports[host.key]
    access = facts.observed.access.get(host.datacenter)
    names = [
        str(registration)
        for registration in list_registrations(facts, host, report)
        if may_update(access, registration.token or report.default_token, host, registration) is Answer.NO
    ]
    if not names:
        return []
    return [f"{host.name} can't update {', '.join(names)} in the catalog, because ACLs deny that. {REGISTER_AGAIN}"]


def list_registrations(facts: Facts, host: NamedHost, report: Report) -> list[Registration]:
    """Returns those of applications. A service stands for the checks that were registered with its token.

    The inventory's external services don't count, because a run registers them again. Neither do those that this run
    has deleted since it read the report.
    """
    state = facts.state[host.datacenter]
    services = {(one.service_id, one.token) for one in report.registrations if not one.check_id}
    found = []
    for registration in report.registrations:
        key = Item(SERVICE, registration.service_id, host.name).key
        is_external = key in state.objects or key in state.intents
        is_deleted = (host.datacenter, key) in facts.progress.deleted_objects
        is_part_of_service = registration.check_id and (registration.service_id, registration.token) in services
        if not is_external and not is_deleted and not is_part_of_service:
            found.append(registration)
    return sorted(found, key=str)


def list_leaving_agents(facts: Facts) -> list[HostRecord]:
    """Returns the old agents that the run removes, once the operator has confirmed that."""
    if facts.selection.is_limited or facts.contract.is_external:
        return []
    return [record for record in facts.old_hosts if record.is_agent and facts.covers(record.datacenter)]


def group_reports(facts: Facts) -> dict[str, dict[Host, Report]]:
    """Returns the reports of the bundle's hosts on which applications have registered something, by datacenter."""
    compared = {host: facts.observed.reports[host.key] for host in facts.compared_hosts}
    groups: dict[str, dict[Host, Report]] = {}
    for host, report in {**compared, **facts.observed.unselected_reports}.items():
        if list_registrations(facts, host, report):
            groups.setdefault(host.datacenter, {})[host] = report
    return groups


def list_unchecked_members(facts: Facts, datacenters: Iterable[str]) -> list[str]:
    """Returns the live members of these available datacenters whose disks the run hasn't seen."""
    seen: list[Host | HostRecord] = [*facts.compared_hosts, *facts.observed.unselected_reports, *facts.old_hosts]
    checked = {(host.datacenter, host.node.lower()) for host in seen}
    return [
        member.name
        for datacenter in datacenters
        for name, member in facts.observed.datacenters[datacenter].members.items()
        if member.status == ALIVE and (datacenter, name) not in checked
    ]


def is_on_machine(address: str, own_addresses: Iterable[str]) -> bool:
    """Whether a service's address leads to the machine that has these names, IP addresses and networks."""
    network = parse_network(address)
    if network is None:
        names = {"", "localhost", *(own.lower() for own in own_addresses)}
        short_names = {name.partition(".")[0] for name in names}
        return address.lower() in names | short_names or address.lower().partition(".")[0] in names
    own_networks = [parse_network(own) for own in own_addresses]
    return network.is_loopback or any(network.network_address in own for own in own_networks if own)


def parse_network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """Parses an IP address or a network. Returns None for a name."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


# --- Tokens and their rights ---


def may_update(access: AccessStatus | None, token: str, host: Host, registration: Registration) -> Answer:
    """Whether the servers accept the agent's updates (vetRegisterWithACL in agent/consul/catalog_endpoint.go)."""
    if access is None:
        return Answer.UNKNOWN
    if access.phase == ACLS_OFF:
        return Answer.YES
    resource, name = ("service", registration.service) if registration.service_id else ("node", host.node)
    return access.permissions.may_write(token, resource, name, allows_by_default=access.phase == ACLS_ALLOW)


def find_access_after_run(facts: Facts, datacenter: str, before: AccessStatus) -> AccessStatus:
    cluster = facts.contract.cluster_of(datacenter)
    permissions = before.permissions
    if cluster in facts.clusters:
        removals = [change for change in list_selected_changes(facts, datacenter) if change.is_removal]
        permissions = permissions.with_bundle(facts.bundle.read_acl(cluster), facts.secrets[datacenter])
        permissions = permissions.without(removals)
    return AccessStatus(max(list_wanted_phases(facts, datacenter), default=before.phase), permissions)


def find_deleted_tokens(access: AccessStatus | None, changes: Iterable[Change]) -> dict[str, str]:
    """Returns the name of each token that the run deletes, by the hash of its secret."""
    names = {change.accessor: change.name for change in changes if change.accessor}
    deleted = {abbreviate_accessor(accessor): name for accessor, name in names.items()}
    # The accessor ID of the first management token doesn't follow from its secret.
    tokens = access.permissions.tokens if access else {}
    for key, token in tokens.items():
        if token.get("AccessorID") in names:
            deleted[key] = names[token["AccessorID"]]
    return deleted


def list_selected_changes(facts: Facts, datacenter: str) -> list[Change]:
    """Returns the changes that the run makes in the primary of this datacenter, which has its ACL objects."""
    primary = facts.contract.primary_of(datacenter)
    status = facts.observed.datacenters.get(primary)
    if status is None or facts.is_restoring(primary):
        return []
    return select_changes(facts, status.list_changes("policy", "role", "token"), deletes=True)


def list_running_phases(observed: Observations, datacenter: str) -> list[int]:
    return [agent.security["acl"] for agent in list_agents(observed, datacenter) if agent.security]


def list_wanted_phases(facts: Facts, datacenter: str) -> list[int]:
    """Returns the ACL phase of each server that the run installs."""
    servers = facts.contract.servers_in(datacenter)
    return [server.security["acl"] for server in servers if server.key in facts.observed.reports]


def has_stricter_servers(facts: Facts, datacenter: str) -> bool:
    """Whether the run makes a running server check tokens, or deny by default."""
    wanted = max(list_wanted_phases(facts, datacenter), default=ACLS_OFF)
    return any(phase < wanted for phase in list_running_phases(facts.observed, datacenter))


def may_restrict_any_token(facts: Facts, datacenter: str) -> bool:
    """Whether the run can also take a right from tokens that aren't in the bundle."""
    declared = [change for change in list_selected_changes(facts, datacenter) if not change.item.is_derived]
    shared = [change for change in declared if not find_owner(facts.state, change)]
    return has_stricter_servers(facts, datacenter) or any(map(may_take_write_right, shared))


def list_unselected_agents_at_risk(facts: Facts) -> list[Host]:
    """Returns the agents that --limit or --changed leaves out, although a token there can lose a right."""
    selected = set(facts.selection.hosts)
    at_risk = []
    for datacenter in facts.contract.datacenters:
        if datacenter in facts.selection.omitted_datacenters:
            continue
        changes = filter(may_take_write_right, list_selected_changes(facts, datacenter))
        owners = {find_owner(facts.state, change) for change in changes}
        # An object of several hosts has no owner, or only a datacenter.
        is_shared = any(not owner.partition("/")[2] for owner in owners)
        affects_all = is_shared or has_stricter_servers(facts, datacenter)
        agents = [*facts.contract.servers_in(datacenter), *facts.contract.clients_in(datacenter)]
        at_risk += [host for host in agents if host not in selected and (affects_all or host.key in owners)]
    return at_risk
