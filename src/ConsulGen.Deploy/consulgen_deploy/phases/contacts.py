"""The agents whose machines a run locks, and whose API it uses."""

from ..hosts.relay_client import Relay
from ..model.contract import Host
from ..model.errors import DeployError
from ..run.deployment import Deployment

CLIENTS_ASKED = 3  # in a datacenter whose servers something else manages


def list_contacts(deployment: Deployment, datacenter: str) -> list[Host]:
    """Returns the servers.

    If something else manages them, it returns some clients, unless the inventory has `deploy.api`.
    """
    servers = deployment.contract.servers_in(datacenter)
    for host in servers:
        if not deployment.settings_of(host).api["api"]:
            raise DeployError(f"{host.name} has no HTTP API, which is required. Open `ports.http` or `ports.https`.")
    if servers or (deployment.options.api and deployment.contract.is_primary(datacenter)):
        return servers
    contacts: list[Host] = []
    for host in deployment.contract.clients_in(datacenter):
        if len(contacts) < CLIENTS_ASKED and deployment.settings_of(host).api["api"] and not host.optional:
            contacts.append(host)
    return contacts


def ignore_lost_servers(deployment: Deployment, datacenter: str) -> None:
    """Keeps the run's requests away from lost servers. They can have elected a leader of their own, with other data."""
    for host in deployment.contract.servers_in(datacenter):
        if deployment.state.is_lost(host) and host.key in deployment.relays:
            deployment.apis[datacenter].remove(deployment.relays[host.key])


def unlock(deployment: Deployment) -> None:
    def release(relay: Relay) -> str:
        try:
            relay.unlock()
        except DeployError as error:
            return f"The lock on {relay.name} wasn't released: {error}"
        return ""

    if not deployment.lock.holder:
        return
    for store in deployment.stores.values():
        try:
            store.unlock()
        except DeployError as error:
            deployment.result.notes.append(f"The lock in the KV store wasn't released: {error}")
    deployment.result.notes += filter(None, deployment.in_parallel(release, list(deployment.relays.values())))
