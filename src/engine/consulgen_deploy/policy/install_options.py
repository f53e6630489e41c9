"""Chooses the options of install.sh for a host, such as the addresses that its firewall must admit."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace

from ..consul.raft import find_ip
from ..hosts.installer import InstallOptions, KeyringAction
from ..model.bundle import Bundle
from ..model.contract import Contract, Host
from ..model.state import HostRecord
from .facts import Facts
from .gossip import lacks_gossip_key, needs_key_switch
from .host_actions import find_repair


def create_install_options(facts: Facts, host: Host, admitted: Iterable[HostRecord]) -> InstallOptions:
    """Returns the options of install.sh for the host.

    `admitted` are the old hosts that the firewall must still let in.
    """
    return InstallOptions(
        force="ca-changed" in facts.options.accept,
        # Until the keyring is rotated, it lacks the new key on every host. That is no reason for a restart.
        keyring=KeyringAction.KEEP if lacks_gossip_key(facts, host.datacenter) else KeyringAction.RESET,
        admit=list_admitted(facts.bundle, host, admitted),
    )


def list_admitted(bundle: Bundle, host: Host, records: Iterable[HostRecord]) -> tuple[str, ...]:
    """Returns the addresses of those old hosts that talk to this host, if it has a firewall."""
    if not bundle.settings_of(host).firewall:
        return ()
    return list_addresses(record for record in records if record.datacenter == host.datacenter or record.is_server)


def list_addresses(hosts: Iterable[Host | HostRecord]) -> tuple[str, ...]:
    """Returns the hosts' IP addresses. It leaves out names, because a firewall takes no names."""
    addresses = {address for host in hosts for address in (host.address, host.wan_address, find_ip(host.raft))}
    # The pattern matches IPv4 and IPv6 addresses, such as 10.0.0.1 and fd00::1.
    return tuple(sorted(address for address in addresses if re.fullmatch(r"[\d.]+|[\da-f]*:[\da-f:.]+", address)))


def list_server_addresses(contract: Contract, datacenter: str) -> list[str]:
    return [server.address for server in contract.all_servers_in(datacenter)]


def create_apply_options(
    facts: Facts, host: Host, may_restart_server: bool, with_initial_token: bool = False
) -> InstallOptions:
    """Returns the options of `install.sh apply` for the host."""
    options = create_install_options(facts, host, facts.old_hosts)
    if options.keyring is KeyringAction.RESET and needs_key_switch(facts, host):
        options = replace(options, keyring=KeyringAction.SWITCH)
    return replace(
        options, restart=may_restart_server, repair=find_repair(facts, host), with_initial_token=with_initial_token
    )
