"""Matches the hosts of ConsulGen's inventory with the machines of the Ansible inventory."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..model.contract import Contract, Host, group_by_machine
from ..model.errors import DeployError, list_names


def match_machines(contract: Contract, inventory_names: Iterable[str]) -> dict[str, str]:
    """Returns the Ansible name of each host, by its key. Raises DeployError unless each machine has exactly one."""
    finder = NameFinder(contract, set(inventory_names))
    machines = group_by_machine(contract.hosts.values())
    matches: dict[str, str] = {}
    owners: dict[str, Host] = {}
    missing = []
    for hosts in machines.values():
        first = hosts[0]
        found = finder.find(hosts)
        if not found:
            missing.append(first.ansible_name or first.name)
        elif len(found) > 1:
            raise DeployError(
                f"{first.name} matches several Ansible hosts: {list_names(found)}. Set its `ansible_name` in the "
                "inventory."
            )
        elif owners.setdefault(found[0], first) is not first:
            raise DeployError(
                f"{owners[found[0]].key} and {first.key} have different addresses, but both are {found[0]} "
                "in the Ansible inventory. Set their `ansible_name`."
            )
        else:
            matches.update((host.key, found[0]) for host in hosts)
    if missing:
        raise DeployError(
            f"The Ansible inventory lacks {list_names(missing)}. Pass your Ansible inventory with -i, or use a "
            "vendored bundle's deploy/inventory.yml. If a host has another name there, set its `ansible_name`."
        )
    return matches


class NameFinder:
    """Finds a machine in the Ansible inventory: by a host's name, by that name with a domain, or by its address."""

    def __init__(self, contract: Contract, known: set[str]) -> None:
        self._known = known
        self._by_prefix: dict[str, list[str]] = {}  # For web1.example.com, the keys are web1 and web1.example.
        for name in sorted(known):
            for dot in re.finditer(r"\.", name):
                self._by_prefix.setdefault(name[: dot.start()], []).append(name)
        self._namesakes: dict[str, set[str]] = {}  # the machines that have a host with this name
        for host in contract.hosts.values():
            self._namesakes.setdefault(host.name, set()).add(host.machine)

    def find(self, hosts: list[Host]) -> list[str]:
        """Returns the best candidates for the machine of these hosts."""
        for host in hosts:
            if host.ansible_name:
                return [host.ansible_name] if host.ansible_name in self._known else []
        names = [f"{host.name}.{host.datacenter}" for host in hosts]
        names += [host.name for host in hosts if len(self._namesakes[host.name]) == 1]
        candidates = [[name] for name in names if name in self._known]
        candidates += [self._by_prefix[name] for name in names if name in self._by_prefix]
        candidates += [[host.address] for host in hosts if host.address in self._known]
        return candidates[0] if candidates else []
