"""Decisions about external hosts, which the team's own tools install from `consulgen export`, and unmanaged hosts.

A run can't see their files. So it keeps an old secret valid until the operator confirms that all hosts have the new
one.
"""

from collections.abc import Iterator

from ..consul.members import Members, describe_membership, is_alive
from ..model.contract import Contract, Host, name_hosts
from ..model.errors import list_names
from ..model.options import HOSTS_HAVE_SECRETS
from ..model.state import HostRecord
from ..objects.changes import Change, Verb
from .facts import Facts
from .observations import Observations

MANAGEMENT_TOKEN = "management.token"
MOST_NAMES = 20  # With more hosts, the printed command exports all of them.


def have_new_secrets(facts: Facts, datacenter: str) -> bool:
    """Whether the operator confirms that all hosts have the secrets.

    That can't be true for secrets that this run creates.
    """
    return HOSTS_HAVE_SECRETS in facts.options.accept and not facts.secrets[datacenter].has_unsaved


def find_awaited_secrets(facts: Facts) -> dict[str, list[Host]]:
    """Returns the hosts that may still have an old value, by the secret's reference."""
    awaited: dict[str, list[Host]] = {}
    for cluster in facts.clusters:
        hosts = [host for host in facts.contract.unmanaged if host.datacenter in cluster.datacenters]
        if not hosts or have_new_secrets(facts, cluster.primary_datacenter):
            continue
        unsettled = list_unsettled_secrets(facts, cluster.primary_datacenter)
        if not unsettled:
            continue
        for host in hosts:
            for reference in sorted(list_used_secrets(facts, host) & unsettled):
                awaited.setdefault(reference, []).append(host)
    return awaited


def list_unsettled_secrets(facts: Facts, primary: str) -> set[str]:
    """Returns the references of the secrets whose current value not all hosts are known to have."""
    histories = facts.state[primary].secrets
    current = facts.secrets[primary].list_fingerprints()
    return {name for name, history in histories.items() if name in current and not history.is_settled(current[name])}


def list_used_secrets(facts: Facts, host: Host) -> set[str]:
    if not host.managed:
        return set(host.secrets)
    settings = facts.bundle.settings_of(host)
    references = set(settings.sources.values())
    if settings.takes_initial_token:
        references.add(MANAGEMENT_TOKEN)
    return references


def list_awaiting_hosts(facts: Facts, datacenter: str, reference: str) -> list[Host]:
    """Returns the hosts of this datacenter's cluster that may still have an old value of the secret."""
    datacenters = facts.contract.cluster_of(datacenter).datacenters
    return [host for host in facts.observed.awaited_secrets.get(reference, ()) if host.datacenter in datacenters]


def find_running_old_hosts(facts: Facts) -> dict[str, HostRecord]:
    """Returns the agents that the bundle no longer has, and that are still alive, by their keys."""
    keys = {host.key for host in facts.contract.all_hosts}
    nodes = {(host.datacenter, host.node) for host in facts.contract.all_hosts}
    return {
        record.key: record
        for name, status in facts.observed.datacenters.items()
        for record in facts.state[name].hosts.values()
        if record.key not in keys and (name, record.node) not in nodes and is_alive(status.members, record.node)
    }


def keeps_old_gossip_key(facts: Facts, datacenter: str) -> bool:
    """Whether an old gossip key must stay in the keyring, because the files of agents may lack the new one."""
    if list_awaiting_hosts(facts, datacenter, "gossip.key"):
        return True
    return any(host.is_agent for host in facts.contract.external) and not have_new_secrets(facts, datacenter)


def keeps_old_token(observed: Observations, change: Change) -> bool:
    """Whether the change would delete the old value of a token that a host may still use."""
    reference = MANAGEMENT_TOKEN if change.name == "management" else f"tokens.json#{change.name}"
    return change.verb is Verb.EXPIRE and reference in observed.awaited_secrets


def describe_exports(facts: Facts, has_old_gossip_key: bool) -> Iterator[str]:
    """Yields a sentence for the hosts that need new secrets, and one for servers that have an old management token."""
    confirm = f"Then deploy again with {facts.options.format_accept(HOSTS_HAVE_SECRETS)}."
    awaited = {name: hosts for name, hosts in facts.observed.awaited_secrets.items() if name != MANAGEMENT_TOKEN}
    if has_old_gossip_key:
        awaited.setdefault("gossip.key", [host for host in facts.contract.external if host.is_agent])
    waiting = {host.key for hosts in awaited.values() for host in hosts}
    hosts = [host for host in facts.contract.external if host.key in waiting]
    if hosts:
        names = [host.key for host in hosts] if len(hosts) <= MOST_NAMES else []
        yield (
            f"{name_hosts(hosts)} may have an old value of {list_names(sorted(awaited), 3)}. Run "
            f"`{facts.options.format_command('export', *names, '-o', 'export')}`, and install the files. {confirm}"
        )
    unmanaged = [host for host in facts.contract.unmanaged if not host.managed and host.key in waiting]
    if unmanaged:
        references = sorted({reference for host in unmanaged for reference in host.secrets if reference in awaited})
        yield (
            f"ConsulGen doesn't manage {name_hosts(unmanaged)}, which may have an old value of "
            f"{list_names(references, 3)}. Give the new values to the owner: `consulgen secrets --show NAME` prints "
            f"them. {confirm}"
        )
    if MANAGEMENT_TOKEN in facts.observed.awaited_secrets:
        yield (
            f"Restart {name_hosts(facts.observed.awaited_secrets[MANAGEMENT_TOKEN])} one at a time, because a server "
            f"creates the management token of its first start again when it becomes the leader. {confirm}"
        )


def advise_renewal(facts: Facts) -> str:
    """Returns how to replace the expired certificates of external hosts. Empty if ConsulGen doesn't issue any."""
    has_own_ca = any(facts.secrets[name].has("ca.pem") for name in facts.selection.datacenters)
    if not facts.contract.is_external or not has_own_ca:
        return ""
    return (
        f"To renew the certificates, run `{facts.options.format_command('prepare')}` and "
        f"`{facts.options.format_command('export', '-o', 'export')}`. Then install the files with `install.sh apply`."
    )


def describe_missing_agents(contract: Contract, datacenter: str, members: Members) -> Iterator[str]:
    agents = [host for host in contract.external if host.datacenter == datacenter and host.is_agent]
    problems = [text for host in agents if not host.optional and (text := describe_membership(host, members))]
    if problems:
        yield (
            f"{list_names(problems)}. Install the exported files there. If `install.sh ping` then gets no answer, the "
            "agent has lost all servers: run `install.sh restart`."
        )


def list_external_tasks(facts: Facts) -> Iterator[str]:
    """Yields what the team's tools must still do after a deployment."""
    keyrings = [
        status.keyring for name, status in facts.observed.datacenters.items() if keeps_old_gossip_key(facts, name)
    ]
    yield from describe_exports(facts, has_old_gossip_key=any(len(keyring.keys) > 1 for keyring in keyrings))
    for datacenter, status in facts.observed.datacenters.items():
        yield from describe_missing_agents(facts.contract, datacenter, status.members)
    running = facts.observed.running_old_hosts
    if running:
        yield (
            f"Consul still runs on {name_hosts(running.values())}, so its token stays. Run `install.sh remove` there, "
            f"on one server at a time. Then deploy again with {facts.options.format_option('prune', running)}."
        )
