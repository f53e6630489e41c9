"""Keeps an agent at its IP address if the inventory spells that address differently, such as with a template."""

from __future__ import annotations

from collections.abc import Iterator

from ..consul.members import ALIVE
from ..model.contract import Host
from ..model.identities import is_ip_address
from .facts import Facts


def describe_address_source(host: Host) -> str:
    """Returns the host's `HostRecord.address_source`."""
    return f"{host.address} {host.advertises or host.address}"


def find_address_to_keep(facts: Facts, host: Host) -> str:
    """Returns the IP address that the agent has today, if only the host can show whether its change keeps it.

    Empty if the settings of its address stay, or if they name an IP address both before and after the change.
    """
    record = facts.state.find_record(host)
    if not host.is_agent or record is None or record.address_source in ("", describe_address_source(host)):
        return ""
    if is_ip_address(record.address_source.partition(" ")[2]) and is_ip_address(host.advertises or host.address):
        return ""
    attempt = facts.state.find_attempt(host)
    if attempt and attempt.address:  # The agent can have moved in an earlier run.
        return attempt.address
    status = facts.observed.datacenters.get(host.datacenter)
    member = status.members.get(host.node.lower()) if status else None
    if member is None:
        return ""
    is_rebuilt = member.status != ALIVE and not facts.observed.reports[host.key].is_installed
    return "" if is_rebuilt else member.address


def describe_move(host: Host, old_address: str, new_address: str) -> str:
    """Returns sentences without the final period."""
    return (
        f"{host.name} has had the address {old_address}, but its new settings give {new_address}. To move the agent, "
        f"first deploy its old settings with `advertise_addr: {old_address}`, and then write its new IP address"
    )


def find_unintended_moves(facts: Facts, host: Host) -> Iterator[str]:
    """Yields a refusal if it is certain before the change that the agent wouldn't keep its address or its machine."""
    old_address = find_address_to_keep(facts, host)
    if not old_address:
        return
    new_address = host.advertises or host.address
    if is_ip_address(new_address) and new_address != old_address:
        yield f"{describe_move(host, old_address, new_address)}."
    elif not facts.observed.reports[host.key].is_installed:
        yield f"{describe_move(host, old_address, 'another machine')}."
