"""The risks of taking over a cluster that ran before ConsulGen.

The planner can't see them without an earlier inventory.

A "protection" is a security setting that is turned on, such as `verify_outgoing`: see consul/settings.py.
"""

from collections.abc import Iterator

from ..model.contract import Host, name_hosts
from ..model.errors import list_names
from .approvals import is_takeover
from .facts import Facts

PROTECTION_REMOVED = "protection-removed"
MISSING_RIGHTS = "token-lacks-rights"
# If no agent shows its settings, a run assumes that the cluster has these protections.
BASIC_PROTECTIONS = {"acl.enabled", "acl.default_policy", "encrypt", "verify_outgoing"}
# Clients needn't have these just because servers do.
SERVER_PROTECTIONS = {
    "tls.internal_rpc.verify_incoming",
    "ports.http",
}


def list_lost_protections(facts: Facts, datacenter: str) -> Iterator[tuple[str, list[Host], str]]:
    """Yields the name, the hosts and the text of a risk for the agents that the takeover would weaken.

    If an agent doesn't show its settings, the run assumes that it has the protections that all servers have.
    """
    servers = [
        facts.observed.protections[host]
        for host in facts.contract.servers_in(datacenter)
        if host in facts.observed.protections
    ]
    common = set(servers[0]).intersection(*servers) if servers else BASIC_PROTECTIONS
    losses: dict[tuple[str, bool], list[Host]] = {}  # by the lost settings, and by whether the agent has answered
    for host in facts.compared_hosts:
        if host.datacenter == datacenter and facts.observed.reports[host.key].is_takeover:
            assumed = common if host.is_server else common - SERVER_PROTECTIONS
            lost = facts.observed.protections.get(host, assumed) - set(host.protections.split())
            if lost:
                names = ", ".join(sorted({f"`{name.partition('=')[0]}`" for name in lost}))
                losses.setdefault((names, host in facts.observed.protections), []).append(host)
    for (names, has_answered), hosts in losses.items():
        if has_answered:
            text = f"The takeover would weaken {names} on {name_hosts(hosts)}, compared with the running agent."
        elif servers:
            text = f"The takeover may weaken {names} on {name_hosts(hosts)}, compared with the running servers."
        else:
            text = f"The takeover may weaken {names} on {name_hosts(hosts)}. No agent shows its settings."
        yield PROTECTION_REMOVED, hosts, f"{text} Check the inventory."


def find_tokens_without_rights(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the bundle needs a new right that an imported token lacks.

    A right that the token already lacked at the takeover doesn't count, because the cluster has worked without it.
    """
    state = facts.state[datacenter]
    if MISSING_RIGHTS in facts.options.accept or not state.sources or is_takeover(facts, datacenter):
        return
    tokens: dict[str, list[str]] = {}
    for name, rights in facts.observed.missing_rights.get(datacenter, {}).items():
        new = [right for right in rights if right not in state.missing_rights.get(name, [])]
        if new:
            tokens.setdefault(", ".join(new), []).append(name)
    for text, names in tokens.items():
        yield (
            f"The imported token {list_names(names)} lacks {text}. ConsulGen doesn't change imported tokens. Add these "
            "rights in Consul, or replace the tokens with `consulgen secrets --rotate tokens.json`. To go on anyway, "
            f"add {facts.options.format_accept(MISSING_RIGHTS)}."
        )
