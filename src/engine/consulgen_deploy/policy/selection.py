"""Decides which datacenters and hosts a run works on, from the options --datacenter and --limit."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, replace

from ..model.contract import Contract, Host
from ..model.errors import DeployError, list_names
from ..model.options import Options


@dataclass(frozen=True)
class Selection:
    """The datacenters and hosts that a run may change."""

    datacenters: Sequence[str]  # in the order of changes
    omitted_datacenters: Sequence[str]  # The run neither locks nor changes these.
    hosts: Sequence[Host]
    is_limited: bool  # --limit leaves out some hosts of the datacenters that aren't omitted.
    skipped_host_count: int = 0  # --changed has left out this many hosts, because their files are the same.

    def without_datacenter(self, datacenter: str) -> Selection:
        return replace(
            self,
            datacenters=[name for name in self.datacenters if name != datacenter],
            omitted_datacenters=[*self.omitted_datacenters, datacenter],
            hosts=[host for host in self.hosts if host.datacenter != datacenter],
        )


def create_selection(
    contract: Contract, options: Options, machine_names: Mapping[str, str], limit: Set[str] | None
) -> Selection:
    """Returns what the options select. Raises DeployError for an unknown datacenter.

    machine_names: the name of each host in the Ansible inventory, by host key.
    limit: the Ansible names that --limit selects, or None without --limit.
    """
    omitted = list_omitted_datacenters(contract, options)
    candidates = [host for host in contract.hosts.values() if host.datacenter not in omitted]
    hosts = [host for host in candidates if limit is None or machine_names[host.key] in limit]
    is_limited = len(hosts) < len(candidates)

    needed = {host.datacenter for host in hosts} if is_limited else set(contract.datacenters)
    needed |= {contract.primary_of(name) for name in needed}  # The primary datacenter has the hosts' tokens.
    datacenters = [name for name in contract.datacenters if name in needed and name not in omitted]
    return Selection(datacenters, omitted, hosts, is_limited)


def list_omitted_datacenters(contract: Contract, options: Options) -> list[str]:
    """Returns the datacenters that --datacenter leaves out. Raises DeployError for an unknown name.

    For `restore` and `recover`, that option only names the damaged datacenter, so these commands leave out nothing.
    """
    unknown = sorted(options.datacenter - set(contract.datacenters))
    if unknown:
        raise DeployError(
            f"{contract.name} has no datacenter {list_names(unknown)}, only {list_names(contract.datacenters)}."
        )
    if options.command == "exec":
        if len(options.datacenter) > 1:
            raise DeployError(f"A session reaches one datacenter, not {list_names(sorted(options.datacenter))}.")
        chosen = min(options.datacenter, default=contract.datacenters[0])
        return [name for name in contract.datacenters if name != chosen]
    if not options.datacenter or options.command in ("restore", "recover"):
        return []
    return [name for name in contract.datacenters if name not in options.datacenter]
