"""Decides whether a secondary datacenter may become the primary one.

HashiCorp doesn't document such a promotion. So a run refuses it in each situation that hasn't worked with real agents.
"""

import hmac
import uuid
from collections.abc import Iterator

from ..consul.federation import BUILT_IN_CA
from ..model.contract import Host, is_at_least
from ..model.errors import list_names
from ..model.options import NO_FENCE
from .facts import Facts
from .federation import reports_leader
from .secondaries import can_fence_servers, find_old_primary
from .tokens import find_management_token, list_agents


def find_promotion_refusals(facts: Facts, datacenter: str) -> Iterator[str]:
    old = find_old_primary(facts, datacenter)
    if not old:
        return
    obstacles = list(list_promotion_obstacles(facts, datacenter))
    if facts.selection.is_limited:
        obstacles.append("A promotion affects all hosts. Deploy without --limit.")
    if not facts.observed.is_available(datacenter):
        obstacles.append(f"{datacenter} has no leader. First repair it with the old `primary_datacenter`.")
    # If the old primary was started empty or restored, its servers can still block this datacenter, to protect its
    # data.
    fenced = {
        address
        for host in facts.compared_hosts
        if host.datacenter.lower() == old
        for address in facts.observed.reports[host.key].fenced
    }
    if any(host.address in fenced for host in facts.contract.servers_in(datacenter)):
        obstacles.append(
            f"{old} is fenced off, because the other datacenters would delete the objects that it lacks. Remove it "
            "from the inventory for the promotion, and add it again afterwards."
        )
    cannot_fence = [
        name for name in facts.selection.datacenters if not can_fence_servers(facts.bundle, facts.contract, name)
    ]
    if facts.state[datacenter].old_primary_servers and cannot_fence and NO_FENCE not in facts.options.accept:
        obstacles.append(
            f"Without systemd, ConsulGen can't keep {old} from returning as a second primary. Make sure that its "
            f"servers stay off, and add {facts.options.format_accept(NO_FENCE)}."
        )
    if obstacles:
        yield " ".join([f"{datacenter} can't become the primary datacenter in place of {old}.", *obstacles])


def list_promotion_obstacles(facts: Facts, primary: str) -> Iterator[str]:
    """Yields a sentence for each property of the cluster that keeps this datacenter from becoming its primary."""
    cluster = facts.contract.cluster_of(primary)
    agents = list_agents(facts.observed, primary)
    unmanaged = [host.name for name in cluster.datacenters for host in facts.contract.unmanaged_servers_in(name)]
    if unmanaged:
        yield f"ConsulGen doesn't manage the servers {list_names(unmanaged)}."
    if cluster.management_token and any(agent.primary and not agent.replicates_tokens for agent in agents):
        yield f"{primary} has no copy of the global tokens, because it runs without `enable_token_replication`."
    providers = {agent.mesh_ca for agent in agents if agent.mesh_ca}
    root = facts.observed.datacenters[primary].mesh_root if facts.observed.is_available(primary) else None
    if providers - {BUILT_IN_CA} or cluster.mesh_ca_secrets or (root and not root.is_built_in):
        yield "The service mesh has an external CA, which ConsulGen can't move."
    servers = facts.contract.servers_in(primary)
    if (providers or cluster.management_token) and any(runs_old_consul(facts, host) for host in servers):
        yield f"The servers must run Consul {facts.contract.first_versions.promotion} or later."
    without_leader = [
        name for name in facts.state[primary].unsaved_secondaries if not reports_leader(facts.observed, name)
    ]
    if without_leader and not can_fence_servers(facts.bundle, facts.contract, primary):
        yield (
            f"{list_names(without_leader)} doesn't answer, and can't be fenced off without systemd. Bring it back "
            "first."
        )


def runs_old_consul(facts: Facts, server: Host) -> bool:
    reports = facts.observed.reports
    running = reports[server.key].running_version if server.key in reports else ""
    first = facts.contract.first_versions.promotion
    return not (is_at_least(server.version, first) and is_at_least(running or server.version, first))


def list_promoted(facts: Facts) -> list[str]:
    """Returns the selected datacenters that run as a secondary, and that the bundle makes the primary."""
    return [name for name in facts.selection.datacenters if find_old_primary(facts, name)]


def derive_bootstrap_token(facts: Facts, datacenter: str) -> str:
    """Returns the temporary token with which the new primary bootstraps its ACLs. Empty without ACLs.

    Consul only marks the ACLs as bootstrapped if this token doesn't exist yet, so it can't be the management token
    itself. It is derived from that token, so that a repeated run gets the same one.
    """
    management_token = find_management_token(facts, datacenter)
    if not management_token:
        return ""
    return str(uuid.UUID(bytes=hmac.digest(management_token.encode(), datacenter.encode(), "sha256")[:16]))
