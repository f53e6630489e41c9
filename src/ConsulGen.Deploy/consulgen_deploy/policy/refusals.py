"""Why a run must not change anything. Each refusal names a way out."""

from __future__ import annotations

from collections.abc import Iterator

from ..consul.raft import find_peer
from ..hosts.installer import Action, Report
from ..model.clock import format_utc_now
from ..model.contract import Host, name_hosts, parse_version
from ..model.errors import Problem, ProblemKind, list_names
from ..model.options import (
    DATA_LOST,
    FAILING_CHECKS,
    OLD_MACHINES,
    OUTAGE,
    PRIMARY_CHANGED,
    STATE_LOST,
    UNKNOWN_HEALTH,
)
from ..model.secrets import list_public_keys
from ..model.state import abbreviate_accessor
from . import federation, leaderless
from .approvals import list_acceptances
from .facts import Facts
from .host_actions import lacks_gossip_key, list_agents, list_changed_checks, list_server_addresses
from .identity import find_other_inventory
from .leftovers import describe_leftovers, list_leftovers, list_replaced, list_unknown_names, may_delete
from .lost import find_unfenced_servers
from .observations import TokenStatus
from .ownership import describe_unconfirmed
from .pool_refusals import find_missing_pool_confirmation, find_pool_refusals, list_machines_of_removed_pools
from .promotion import find_promotion_refusals
from .secrets import FETCH_SECRETS, describe_other_cluster, find_outdated_secrets, is_other_cluster
from .takeover import find_tokens_without_rights, list_lost_protections
from .trust import find_lost_trust, find_skipped_ca_step

COPIES_LOSE = "Its copies of the managed global objects get the values of the inventory."
# The key in Host.security and of `consulgen transition`, the name of the risk, and a title.
PHASED_CHANGES = (
    ("gossip", "gossip-encryption-changed", "Gossip encryption"),
    ("tls", "tls-changed", "TLS"),
    ("acl", "acl-enforced", "Access control"),
)


def find_refusals(facts: Facts) -> Iterator[str | Problem]:
    for datacenter in facts.datacenters:
        yield from find_unfinished_command(facts, datacenter)
        yield from find_wrong_agents(facts, datacenter)
        yield from find_wrong_secrets(facts, datacenter)
        yield from find_other_inventory(facts, datacenter)
        yield from find_risks(facts, datacenter)
        yield from leaderless.find_refusals(facts, datacenter)
        yield from find_pool_refusals(facts, datacenter)
        yield from find_promotion_refusals(facts, datacenter)
        yield from federation.find_missing_tokens(facts, datacenter)
        yield from federation.find_hosts_with_other_key(facts, datacenter)
        yield from find_unfenced_servers(facts, datacenter)
    for host in facts.hosts:
        yield from find_foreign_agent(facts, host, facts.reports[host.key])
    for cluster in facts.contract.clusters:
        yield from find_lost_trust(facts, cluster)
        yield from find_skipped_ca_step(facts, cluster)
    yield from find_unknown_names(facts)


def find_missing_confirmations(facts: Facts) -> Iterator[str]:
    """Yields why a run can't go on, although a preview can."""
    for datacenter, status in facts.statuses.items():
        yield from describe_unconfirmed(facts, datacenter, status.changes)
    for datacenter in facts.datacenters:
        yield from leaderless.find_missing_confirmation(facts, datacenter)
        yield from leaderless.find_long_outage(facts, datacenter)
        yield from find_missing_pool_confirmation(facts, datacenter)
        yield from find_tokens_without_rights(facts, datacenter)
    without_binary = [host for host in facts.hosts if facts.reports[host.key].needed_binary]
    if not facts.options.binaries and any(facts.settings_of(host).install == "local" for host in without_binary):
        yield f"The inventory has `consul.install: local`. Add {facts.options.spell('binaries', ['DIRECTORY'])}."
    yield from find_tokens_in_use(facts)
    yield from find_stranded_hosts(facts)
    yield from find_clients_without_api(facts)
    yield from find_unseen_attempts(facts)


def find_unfinished_command(facts: Facts, datacenter: str) -> Iterator[str]:
    command = facts.state[datacenter].unfinished
    text = describe_unfinished(facts, datacenter)
    if command == "recover" and not facts.is_restoring(datacenter):
        yield text
    elif command == "restore" and not facts.accepts_loss(datacenter):
        yield f"{text} To go on with the data that it has now, add {facts.options.spell_accept(DATA_LOST)}."
    lost = [host.name for host in facts.hosts if host.datacenter == datacenter and facts.state.is_lost(host)]
    if lost and facts.is_limited:
        yield (
            f"{list_names(lost)} was marked as lost, and can only rejoin once all hosts stop blocking it. Deploy "
            "without --limit."
        )


def describe_unfinished(facts: Facts, datacenter: str) -> str:
    command = facts.state[datacenter].unfinished
    return f"`{command}` hasn't finished in {datacenter}. To finish it, run `consulgen {command}`."


def find_wrong_agents(facts: Facts, datacenter: str) -> Iterator[str]:
    if datacenter not in facts.connected:
        if facts.contract.clients_in(datacenter):
            yield (
                f"Can't reach any agent in {datacenter}. Make an agent with an HTTP API reachable, or set `deploy.api`."
            )
        return
    direct = facts.agents.get(f"{datacenter}/")
    if direct and not direct.leader and not facts.contract.server_pool:
        yield f"{facts.options.api} doesn't work: {direct.error or f'{datacenter} has no leader'}. Check `deploy.api`."
        if facts.contract.is_external:
            yield "Before the first deployment, install the servers from `consulgen export`."
    for host in facts.hosts:
        agent, report = facts.agents.get(host.key), facts.reports[host.key]
        if host.datacenter != datacenter or agent is None:
            continue
        runs = host.is_agent and report.action is not Action.START
        if runs and agent.error and not facts.inspections[host.key].cluster:
            yield f"{host.name} runs, but its API doesn't answer: {agent.error}. Set the `ports` that it uses."
        if agent.leader and not report.has_data and not report.occupant:
            data_dir = facts.settings_of(host).data_dir
            yield f"{host.name} runs, but {data_dir} has no data. Set the `data_dir` that it uses."
    status = facts.statuses.get(datacenter)
    replaced = [record for host in facts.contract.servers_in(datacenter) for record in list_replaced(facts, host)]
    if status and len(status.peers) == 1 and any(find_peer(status.peers, record) for record in replaced):
        yield f"The only server of {datacenter} can't be replaced in one step. First add another server beside it."


def find_foreign_agent(facts: Facts, host: Host, report: Report) -> Iterator[str]:
    if report.occupant and not any(record.id == report.occupant for record in facts.old_hosts):
        yield (
            f"{host.name}: its service unit already belongs to the agent {report.occupant.partition(' ')[0]}, which "
            "isn't in the deployment state. Remove that agent on the machine with `install.sh remove --force`."
        )
    if not report.known_members:
        return
    # An agent joins the members that it remembers, so it would merge their cluster with this one.
    status = facts.statuses.get(host.datacenter)
    members = {f"{member.name} {member.address}" for member in status.members.values()} if status else set()
    if status is None:
        members = {f"{other.node} {other.address}" for other in facts.contract.all_hosts}
    if members.isdisjoint(report.known_members) and (status or not host.is_server):
        yield (
            f"{host.name} is a member of another cluster, with {list_names(report.known_members, 3)}. Run `consul "
            f"leave` on it, and move {facts.settings_of(host).data_dir} away."
        )


def find_wrong_secrets(facts: Facts, datacenter: str) -> Iterator[str | Problem]:
    cluster, secrets = facts.contract.cluster_of(datacenter), facts.secrets_of(datacenter)
    state = facts.state[datacenter]
    if secrets.cluster_id and is_other_cluster(facts, datacenter, state.cluster_id):
        yield Problem(describe_other_cluster(f"the running {datacenter}"), ProblemKind.WRONG_SECRETS)
        return
    if not facts.is_first_of_cluster(datacenter):
        return
    if datacenter in facts.lost_states and STATE_LOST not in facts.options.accept:
        yield (
            f"{datacenter} had a deployment state, but no copy is left. Without it, old hosts and replaced secrets go "
            f"unnoticed. To rebuild it from the hosts, add {facts.options.spell_accept(STATE_LOST)}."
        )
    outdated = list(find_outdated_secrets(facts, datacenter))
    if outdated:
        yield from outdated
        return
    with_leader = [agent for agent in list_agents(facts, datacenter) if agent.leader]
    if cluster.is_guest:
        needs_token = bool(facts.bundle.read_acl(cluster)) and not facts.login_of(datacenter).token
        if needs_token or any(agent.is_denied or agent.token is TokenStatus.REJECTED for agent in with_leader):
            problem = "rejects the token" if facts.login_of(datacenter).token else "needs a token"
            yield f"{datacenter} {problem}. Set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE."
            return
    elif with_leader and not cluster.management_token and all(agent.is_denied for agent in with_leader):
        yield f"{datacenter} needs a token. To turn ACLs off, deploy `default_policy: allow` first."
    is_starting = any(facts.reports[host.key].has_initial_token for host in facts.hosts)
    if with_leader and not is_starting and all(agent.token is TokenStatus.REJECTED for agent in with_leader):
        yield Problem(describe_rejected_token(facts, datacenter), ProblemKind.WRONG_SECRETS)
    is_takeover = not state.serial and not any(inspection.cluster for inspection in facts.inspections.values())
    # New servers of a pool have the key of the secret store, which is the old one at the start of a rotation.
    if is_takeover and not facts.contract.server_pool and lacks_gossip_key(facts, datacenter):
        text = f"{datacenter} uses a different gossip key. Import its key with `consulgen secrets --from`."
        yield Problem(text, ProblemKind.WRONG_SECRETS)


def describe_rejected_token(facts: Facts, datacenter: str) -> str:
    text = (
        f"{datacenter} rejects the management token. {FETCH_SECRETS} If ConsulGen has never deployed it, import its "
        "token with `consulgen secrets --from`."
    )
    if not facts.contract.is_external:
        return text
    export = facts.options.spell_command("export", "-o", "export", "--new-cluster")
    return f"{text} If its servers have started empty, run `{export}`, and install them again."


def find_risks(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields risks that the running cluster shows, whatever its record says.

    `consulgen plan` has the same names for them.
    """
    today = format_utc_now()[:10]
    for name, hosts, text in list_risks(facts, datacenter):
        is_accepted = any(risk.covers(name, hosts, today) for risk in list_acceptances(facts))
        if not is_accepted and name not in facts.options.accept:
            yield f"{text} To go on anyway, add {facts.options.spell_accept(name)}."


def list_risks(facts: Facts, datacenter: str) -> Iterator[tuple[str, list[Host], str]]:
    """Yields the name, the hosts and a text. One server that differs from the others only needs a repair."""
    yield from list_lost_protections(facts, datacenter)
    servers = facts.contract.servers_in(datacenter)
    old_primary = federation.find_old_primary(facts, datacenter)
    if old_primary:
        text = f"{datacenter} would become the primary datacenter in place of {old_primary}. It lacks the keys, local "
        yield PRIMARY_CHANGED, servers, f"{text}tokens and auth methods that only {old_primary} has. {COPIES_LOSE}"
    running = [host for host in servers if host.key in facts.agents and facts.agents[host.key].security]
    for kind, name, title in PHASED_CHANGES:
        steps = [host.security[kind] - find_running_phase(facts, host, kind) for host in running]
        if steps and all(step > 1 or (step < -1 and kind != "acl") for step in steps):
            advice = f"`consulgen transition {kind}` writes an inventory for each phase."
            yield name, running, f"{title} of {datacenter} would change in one step, which disconnects agents. {advice}"
    has_no_acls = running and not any(facts.agents[host.key].security["acl"] for host in running)
    if has_no_acls and facts.contract.is_primary(datacenter) and any(has_early_token(facts, host) for host in running):
        text = (
            f"{datacenter} would enable ACLs and use tokens in one step, but tokens require ACLs on all servers first."
        )
        yield "acl-enforced", running, f"{text} `consulgen transition acl` writes an inventory for each phase."
    if running and all(replaces_ca(facts, host) for host in running):
        yield (
            "ca-changed",
            running,
            f"{datacenter} uses a different CA than the bundle. `consulgen transition ca` replaces it in phases.",
        )
    for host in servers:
        old = facts.reports[host.key].running_version if host.key in facts.reports else ""
        if old and parse_version(old) > parse_version(host.version):
            yield "version-downgraded", [host], f"{host.name} would be downgraded from Consul {old} to {host.version}."
        elif old and parse_version(old) < parse_version(facts.contract.upgrades_from[host.version]):
            text = f"{host.name} can't be upgraded from Consul {old} to {host.version} in one step."
            oldest = facts.contract.upgrades_from[host.version]
            yield "upgrade-skips-versions", [host], f"{text} It must first run Consul {oldest} or later."


def find_running_phase(facts: Facts, server: Host, kind: str) -> int:
    """Returns the phase of gossip, tls or acl in which the server runs.

    Before Consul 1.7.3, a CA is enough for outgoing TLS, as if `verify_outgoing` were set (tlsutil/config.go).
    """
    phase = facts.agents[server.key].security[kind]
    return 2 if (kind, phase) == ("tls", 1) and parse_version(server.version) < (1, 7, 3) else phase


def has_early_token(facts: Facts, server: Host) -> bool:
    return bool(server.security["acl"] and facts.settings_of(server).agent_token)


def replaces_ca(facts: Facts, host: Host) -> bool:
    settings = facts.settings_of(host)
    reference = settings.sources.get("rootfs" + settings.ca_file)
    old = facts.agents[host.key].ca_keys
    new = list_public_keys(facts.secrets_of(host.datacenter).get(reference)) if reference else set()
    return bool(old and new and old.isdisjoint(new))


def find_unknown_names(facts: Facts) -> Iterator[str]:
    # Without a leader, the objects are unknown.
    names = list_unknown_names(facts) if all(name in facts.statuses for name in facts.contract.datacenters) else []
    if names:
        yield (
            f"{facts.contract.name} never had {list_names(names)}. Check the names and the cluster, and remove these "
            f"from {facts.options.spell('release' if facts.options.release else 'prune', ['NAMES'])}."
        )


def find_unconfirmed_removals(facts: Facts) -> Iterator[str]:
    """Yields a refusal for the removals that nobody has confirmed. An old commit must not get halfway."""
    if not facts.is_limited:
        unconfirmed = [leftover for leftover in list_leftovers(facts) if not leftover.is_confirmed]
        if unconfirmed:
            yield describe_leftovers(facts.options, unconfirmed)
    for host in facts.hosts if facts.is_limited or facts.omitted else []:
        for record in list_replaced(facts, host):
            if facts.is_limited or not facts.covers(record.datacenter):
                yield (
                    f"{host.name} replaces {record.name} at {record.address}, which must be removed first. "
                    f"Deploy all hosts, and add {facts.options.spell('prune', [record.name])}."
                )


def find_tokens_in_use(facts: Facts) -> Iterator[str]:
    """Yields a refusal if the run would delete a token that an unreachable host may use.

    An agent whose token is deleted can't update its health checks, and the catalog keeps their last status.
    """
    deleted = [change for change in facts.list_changes() if change.accessor and may_delete(facts, change)]
    if not deleted or OLD_MACHINES in facts.options.accept:
        return
    names = {abbreviate_accessor(change.accessor): change.name for change in deleted}
    omitted = [host for host in facts.contract.hosts.values() if host.datacenter in facts.omitted]
    unmanaged = [host for host in facts.contract.unmanaged if not host.managed]  # External hosts have their own gate.
    candidates = [host for host in (*facts.scope, *omitted, *unmanaged) if host.key not in facts.reports]
    records = [record for record in map(facts.state.find_record, candidates) if record and names.keys() & record.tokens]
    if records:
        tokens = sorted({names[token] for record in records for token in record.tokens if token in names})
        yield (
            f"This run can't reach {name_hosts(records)}, and would delete the token "
            f"{list_names(tokens)}, which may still be in use there. Make the hosts reachable, or remove them from "
            f"the inventory. To delete the tokens anyway, add {facts.options.spell_accept(OLD_MACHINES)}."
        )
    machines = list_machines_of_removed_pools(facts)
    if machines:
        yield (
            f"The inventory no longer has the pool of {list_names(machines, 3)}, and this run would delete the token "
            f"{list_names(names.values())}. Keep the pool until its machines have retired. To go on anyway, add "
            f"{facts.options.spell_accept(OLD_MACHINES)}."
        )


def find_stranded_hosts(facts: Facts) -> Iterator[str]:
    """Yields a refusal if the run would remove the last server that an unreachable host knows.

    An unreachable host keeps its old firewall rules and fences, so it needs one of the servers that both allow.
    """
    if facts.is_limited or OLD_MACHINES in facts.options.accept:
        return
    running = {record.address for record in facts.old_hosts if record.is_server and record.node_id}
    names = []
    for host in (host for host in facts.scope if host.is_agent and host.key not in facts.reports):
        record = facts.state.find_record(host)
        if record is None or not (record.servers or record.fenced):
            continue
        staying = set(list_server_addresses(facts.contract, host.datacenter))
        admitted = set(record.servers) if record.servers else running | staying
        known = admitted - set(record.fenced)
        if known & running and known.isdisjoint(staying):
            names.append(host.name)
    if names:
        yield (
            f"This run can't reach {list_names(names)}, and would remove the last server that the firewall and the "
            "fences there allow. Make the hosts reachable. To go on anyway, add "
            f"{facts.options.spell_accept(OLD_MACHINES)}."
        )


def find_unseen_attempts(facts: Facts) -> Iterator[str]:
    """Yields a refusal if changed health checks may have broken an unreachable host, and others would get them next."""
    if OUTAGE in facts.options.accept:
        return
    for host in facts.scope:
        attempt, record = facts.state.find_attempt(host), facts.state.find_record(host)
        if host.key in facts.reports or not attempt or attempt.is_rolled_back or not (record and record.hash):
            continue
        others = [other for other in facts.hosts if other.datacenter == host.datacenter]
        changing = {name for other in others for name in list_changed_checks(facts, other)}
        if attempt.select_healthy(list_changed_checks(facts, host)) & changing:
            yield (
                f"An earlier run has changed the health checks of {host.name}, and hasn't seen them pass. Make that "
                f"host reachable. To change others anyway, add {facts.options.spell_accept(OUTAGE)}."
            )


def find_clients_without_api(facts: Facts) -> Iterator[str]:
    """Yields a refusal for changed health checks on clients without an HTTP API.

    The health gate asks a client whether it reaches the servers. Otherwise, its checks may only look healthy.
    """
    names = []
    for host in facts.hosts if facts.options.accept.isdisjoint([UNKNOWN_HEALTH, FAILING_CHECKS]) else []:
        if host.is_server or not host.is_agent or facts.settings_of(host).api["api"]:
            continue
        record = facts.state.find_record(host)
        if record and set(list_changed_checks(facts, host)) & set(record.services):
            names.append(host.name)
    if names:
        yield (
            f"Can't verify the changed health checks of {list_names(names)} without an HTTP API. Open `ports.http` on "
            f"loopback. To deploy anyway, add {facts.options.spell_accept(UNKNOWN_HEALTH)}."
        )
