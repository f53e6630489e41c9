"""Chooses a run's contacts: the agents whose machines it locks, and whose API it uses. Normally, these are the servers.

It also decides whether the run can go on if some of them are unreachable.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..consul.raft import compute_quorum
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, list_names
from .facts import Facts

CLIENTS_ASKED = 3  # A run locks this many clients in a datacenter whose servers ConsulGen doesn't manage.


def list_state_keepers(facts: Facts) -> list[str]:
    """Returns the omitted datacenters that the run must lock anyway, because only their servers have its state.

    That happens if ConsulGen manages no server in any selected datacenter of the cluster.
    """
    if facts.options.command == "exec":  # This command doesn't use the state.
        return []
    keepers = []
    for cluster in facts.contract.clusters:
        selected = facts.list_selected_datacenters(cluster)
        if selected and not any(facts.contract.servers_in(name) for name in selected):
            keepers += [name for name in cluster.datacenters if facts.contract.servers_in(name)]
    return keepers


def describe_unreachable_servers(facts: Facts, datacenter: str, missing: Sequence[Host]) -> str:
    """Returns why the run can't go on without these servers. Empty if it can."""
    servers = facts.contract.servers_in(datacenter)
    members = [host for host in servers if not facts.state.is_lost(host)]
    if not missing:
        return ""
    if len(missing) == len(servers):
        return (
            f"Can't reach any server of {datacenter}, so its health is unknown. Check SSH and the machines. If they "
            "are gone for good, see ConsulGen's docs/operate/recover.md."
        )
    if len(set(members) - set(missing)) < compute_quorum(len(members)):
        return (
            f"Most servers of {datacenter} are unreachable. Bring them back. If they are gone for good, "
            "run `consulgen recover`."
        )
    # A server with a bad disk counts as unreachable, but `restart --reboot` may repair it.
    rebooting = facts.observed.bad_disks if facts.options.reboot else set()
    if any(host in facts.selection.hosts and host.key not in rebooting for host in missing):
        limit = " To change other hosts, use --limit." if facts.options.command == "deploy" else ""
        return (
            f"Bring {name_hosts(missing)} back. If a server is gone for good, replace it "
            f"in the inventory, and {facts.options.format_removal(['NAME'])}.{limit}"
        )
    return ""


def describe_other_datacenters(facts: Facts) -> list[str]:
    """Returns the advice to go on without the datacenters that have unreachable servers."""
    damaged = {facts.contract.hosts[key].datacenter for key in facts.observed.unreachable}
    others = [name for name in facts.selection.datacenters if name not in damaged]
    if not others or facts.options.command not in ("deploy", "restart"):
        return []
    return [f"To change only {list_names(others)}, add {facts.options.format_option('datacenter', others)}."]


def list_client_tokens(facts: Facts, datacenter: str) -> dict[str, str]:
    """Returns the agent token of each client, by its node name."""
    references = {
        host.node: facts.bundle.settings_of(host).agent_token for host in facts.contract.clients_in(datacenter)
    }
    return {node: facts.secrets[datacenter].get(reference) for node, reference in references.items() if reference}


def list_contacts(facts: Facts, datacenter: str) -> Sequence[Host]:
    """Returns the datacenter's managed servers. Raises DeployError if one of them has no HTTP API.

    Without such servers, it returns a few clients, or nothing if the run reaches the datacenter through `deploy.api`.
    """
    servers = facts.contract.servers_in(datacenter)
    for host in servers:
        if not facts.bundle.settings_of(host).api["api"]:
            raise DeployError(f"{host.name} has no HTTP API, which is required. Open `ports.http` or `ports.https`.")
    if servers or (facts.options.api and facts.contract.is_primary(datacenter)):
        return servers
    contacts: list[Host] = []
    for host in facts.contract.clients_in(datacenter):
        if len(contacts) < CLIENTS_ASKED and facts.bundle.settings_of(host).api["api"] and not host.optional:
            contacts.append(host)
    return contacts
