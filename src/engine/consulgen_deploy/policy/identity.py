"""Keeps an inventory from deploying to the wrong cluster, or over the state of another inventory with its name."""

from collections.abc import Iterator

from ..model.contract import Contract
from ..model.errors import DeployError, list_names
from ..model.options import OTHER_CLUSTER, Options
from ..objects.changes import Verb
from .facts import Facts


def require_own_state(facts: Facts) -> None:
    """Raises DeployError if the state has the `id` of another inventory. `import` and `exec` don't use the state."""
    ids = {facts.state[name].inventory_id for name in facts.selection.datacenters} - {"", facts.contract.id}
    if ids and facts.options.command not in ("read", "exec"):
        raise DeployError(
            f"Another inventory with the name {facts.contract.name} manages this cluster. Give this inventory another "
            f"`name`. Only if it replaces the other one, set `id: {min(ids)}`."
        )


def find_other_inventory(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the inventory has a new `id`, and would remove objects that one without an `id` has."""
    state = facts.state[datacenter]
    status = facts.observed.datacenters.get(datacenter)
    old = [change.prune_name for change in status.changes if change.verb is Verb.DELETE] if status else []
    was_saved_without_id = not state.inventory_id and state.serial  # The serial is 0 until a run saves the state.
    if old and facts.contract.id and was_saved_without_id:
        yield (
            f"An inventory with the name {facts.contract.name}, but without an `id`, manages {list_names(old)}. If "
            "that is another inventory, give this one another `name`. Otherwise, deploy this change without the `id` "
            "first."
        )


def require_own_cluster(
    contract: Contract, options: Options, datacenter: str, ids: set[str], names: set[str], addresses: set[str]
) -> None:
    """Raises DeployError if a datacenter without a deployment state isn't the one that the inventory describes.

    ids: the node IDs of its servers, and the trust domain of its mesh CA.
    names: the node names of its servers, as far as the token may see them.
    addresses: the IP addresses of its voters.
    """
    imported = contract.imported_from
    servers = contract.unmanaged_servers_in(datacenter)
    has_address = any(host.address in addresses for host in servers)
    if imported:
        # `import` has noted the cluster's IDs. If the token sees no servers, and so no IDs, the addresses must do.
        has_imported_id = any(cluster_id.startswith(tuple(imported)) for cluster_id in ids)
        is_own = has_imported_id or (not names and has_address)
    else:
        can_compare = bool(servers and names)
        is_own = not can_compare or has_address or any(host.node.lower() in names for host in servers)
    expects_new_servers = options.new_cluster or options.command == "restore"
    if not is_own and not expects_new_servers and OTHER_CLUSTER not in options.accept:
        raise DeployError(
            f"The cluster with the servers {list_names(sorted(names or addresses))} has no deployment state of "
            f"{contract.name}, and isn't the one that the inventory {'is from' if imported else 'describes'}. "
            f"Check where `deploy.api` leads. To deploy there anyway, add {options.format_accept(OTHER_CLUSTER)}."
        )
