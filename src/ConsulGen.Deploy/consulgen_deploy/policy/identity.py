"""A deployment state belongs to one inventory, and an inventory to one cluster."""

from collections.abc import Iterator

from ..model.errors import DeployError, list_names
from ..model.options import OTHER_CLUSTER
from ..objects.changes import Verb
from .facts import Facts


def require_own_state(facts: Facts) -> None:
    """Raises DeployError if the state has the `id` of another inventory. `import` and `exec` don't use the state."""
    ids = {facts.state[name].inventory_id for name in facts.datacenters} - {"", facts.contract.id}
    if ids and facts.options.command not in ("read", "exec"):
        raise DeployError(
            f"Another inventory with the name {facts.contract.name} manages this cluster. Give this inventory another "
            f"`name`. Only if it replaces the other one, set `id: {min(ids)}`."
        )


def find_other_inventory(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the inventory has a new `id`, and would remove objects that one without an `id` has."""
    state, status = facts.state[datacenter], facts.statuses.get(datacenter)
    old = [change.prune_name for change in status.changes if change.verb is Verb.DELETE] if status else []
    if old and facts.contract.id and not state.inventory_id and state.serial:
        yield (
            f"An inventory with the name {facts.contract.name}, but without an `id`, manages {list_names(old)}. If "
            "that is another inventory, give this one another `name`. Otherwise, deploy this change without the `id` "
            "first."
        )


def require_own_cluster(facts: Facts, datacenter: str, ids: set[str], names: set[str], addresses: set[str]) -> None:
    """Raises DeployError unless a datacenter without a deployment state is the one of the inventory.

    ids: of its mesh CA and its servers. names: of its servers, as far as the token sees them. addresses: of its voters.
    """
    imported, servers = facts.contract.imported_from, facts.contract.unmanaged_servers_in(datacenter)
    has_address = any(host.address in addresses for host in servers)
    if imported:
        is_own = any(one.startswith(tuple(imported)) for one in ids) or (not names and has_address)
    else:
        is_own = not servers or not names or has_address or any(host.node.lower() in names for host in servers)
    expects_new_servers = facts.options.new_cluster or facts.options.command == "restore"
    if not is_own and not expects_new_servers and OTHER_CLUSTER not in facts.options.accept:
        raise DeployError(
            f"The cluster with the servers {list_names(sorted(names or addresses))} has no deployment state of "
            f"{facts.contract.name}, and isn't the one that the inventory {'is from' if imported else 'describes'}. "
            f"Check where `deploy.api` leads. To deploy there anyway, add {facts.options.spell_accept(OTHER_CLUSTER)}."
        )
