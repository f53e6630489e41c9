"""The risks of a cluster that ran before ConsulGen. No earlier inventory shows them to the planner."""

from collections.abc import Iterator

from ..model.contract import Host, name_hosts
from ..model.errors import list_names
from .approvals import is_takeover
from .facts import Facts

PROTECTION_REMOVED = "protection-removed"
MISSING_RIGHTS = "token-lacks-rights"
BASIC_PROTECTIONS = {"acl.enabled", "acl.default_policy", "encrypt", "verify_outgoing"}
SERVER_PROTECTIONS = {"tls.internal_rpc.verify_incoming", "ports.http"}  # They say nothing about clients.


def list_lost_protections(facts: Facts, datacenter: str) -> Iterator[tuple[str, list[Host], str]]:
    """Yields a risk for agents that the takeover would weaken. The servers stand for an agent that doesn't answer."""
    servers = [facts.protections[host] for host in facts.contract.servers_in(datacenter) if host in facts.protections]
    common = set.intersection(*servers) if servers else BASIC_PROTECTIONS
    losses: dict[tuple[str, bool], list[Host]] = {}
    for host in facts.hosts:
        if host.datacenter == datacenter and facts.reports[host.key].is_takeover:
            assumed = common if host.is_server else common - SERVER_PROTECTIONS
            lost = facts.protections.get(host, assumed) - set(host.protections.split())
            if lost:
                names = ", ".join(sorted({f"`{name.partition('=')[0]}`" for name in lost}))
                losses.setdefault((names, host in facts.protections), []).append(host)
    for (names, has_answered), hosts in losses.items():
        if has_answered:
            text = f"The takeover would weaken {names} on {name_hosts(hosts)}, compared with the running agent."
        elif servers:
            text = f"The takeover may weaken {names} on {name_hosts(hosts)}, compared with the running servers."
        else:
            text = f"The takeover may weaken {names} on {name_hosts(hosts)}. No agent shows its settings."
        yield PROTECTION_REMOVED, hosts, f"{text} Check the inventory."


def find_tokens_without_rights(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal for imported tokens that lack a right. What they lacked at the takeover, nothing has needed."""
    state = facts.state[datacenter]
    if MISSING_RIGHTS in facts.options.accept or not state.sources or is_takeover(facts, datacenter):
        return
    tokens: dict[str, list[str]] = {}
    for name, rights in facts.missing_rights.get(datacenter, {}).items():
        new = [right for right in rights if right not in state.missing_rights.get(name, [])]
        if new:
            tokens.setdefault(", ".join(new), []).append(name)
    for text, names in tokens.items():
        yield (
            f"The imported token {list_names(names)} lacks {text}. ConsulGen doesn't change imported tokens. Add these "
            "rights in Consul, or replace the tokens with `consulgen secrets --rotate tokens.json`. To go on anyway, "
            f"add {facts.options.spell_accept(MISSING_RIGHTS)}."
        )
