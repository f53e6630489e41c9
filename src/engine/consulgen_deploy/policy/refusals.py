"""Collects the reasons why a run must not change anything. Each refusal also says what the operator can do about it."""

from __future__ import annotations

from collections.abc import Iterator

from ..consul.raft import find_peer
from ..hosts.report import Action, Report
from ..model.contract import Contract, Host
from ..model.errors import Problem, ProblemKind, list_names
from ..model.options import DATA_LOST, FAILING_CHECKS, STATE_LOST, UNKNOWN_HEALTH, Options
from ..model.state_view import StateView
from .addresses import find_unintended_moves
from .facts import Facts
from .federation import find_hosts_with_other_key, find_missing_tokens
from .gossip import lacks_gossip_key
from .host_actions import list_changed_checks
from .identity import find_other_inventory
from .leaderless import find_leaderless_refusals, find_long_outage, find_unconfirmed_empty_start
from .leftovers import describe_leftovers, list_leftovers, list_unknown_names
from .lost import find_unfenced_servers
from .observations import TokenStatus, api_agent_key
from .old_hosts import list_replaced_hosts
from .ownership import describe_unaccepted, describe_unconfirmed
from .pool_refusals import find_missing_pool_confirmation, find_pool_refusals
from .promotion import find_promotion_refusals
from .registrations import list_registration_losses
from .risks import find_risks
from .secrets import FETCH_SECRETS, describe_other_cluster, find_outdated_secrets, is_other_cluster
from .takeover import find_tokens_without_rights
from .tokens import describe_token_error, list_agents
from .trust import find_late_cancel, find_lost_trust, find_skipped_ca_step
from .unreachable import find_stranded_hosts, find_tokens_in_use, find_unseen_attempts


def find_refusals(facts: Facts) -> Iterator[str | Problem]:
    """Yields the reasons that stop even a run with --check."""
    for datacenter in facts.selection.datacenters:
        yield from find_unfinished_command(facts, datacenter)
        yield from find_wrong_agents(facts, datacenter)
        yield from find_wrong_secrets(facts, datacenter)
        yield from find_unverified_token(facts, datacenter)
        yield from find_other_inventory(facts, datacenter)
        yield from find_risks(facts, datacenter)
        yield from find_leaderless_refusals(facts, datacenter)
        yield from find_pool_refusals(facts, datacenter)
        yield from find_promotion_refusals(facts, datacenter)
        yield from find_missing_tokens(facts.contract, facts.observed, datacenter)
        yield from find_hosts_with_other_key(facts, datacenter)
        yield from find_unfenced_servers(facts, datacenter)
    for host in facts.compared_hosts:
        yield from find_foreign_agent(facts, host, facts.observed.reports[host.key])
        yield from find_unintended_moves(facts, host)
    for cluster in facts.contract.clusters:
        yield from find_lost_trust(facts, cluster)
        yield from find_skipped_ca_step(facts, cluster)
    yield from find_unknown_names(facts)


def find_missing_confirmations(facts: Facts) -> Iterator[str]:
    """Yields the reasons that stop a real run, but are only notes in a run with --check."""
    for datacenter, status in facts.observed.datacenters.items():
        yield from describe_unconfirmed(facts, datacenter, status.changes)
    yield from describe_unaccepted(facts, list_registration_losses(facts))
    for datacenter in facts.selection.datacenters:
        yield from find_unconfirmed_empty_start(facts, datacenter)
        yield from find_long_outage(facts, datacenter)
        yield from find_missing_pool_confirmation(facts, datacenter)
        yield from find_tokens_without_rights(facts, datacenter)
    without_binary = [host for host in facts.compared_hosts if facts.observed.reports[host.key].needed_binary]
    if not facts.options.binaries and any(facts.bundle.settings_of(host).install == "local" for host in without_binary):
        yield (
            f"The inventory has `consul.install: local`. Add {facts.options.format_option('binaries', ['DIRECTORY'])}."
        )
    yield from find_tokens_in_use(facts)
    yield from find_stranded_hosts(facts)
    yield from find_clients_without_api(facts)
    yield from find_unseen_attempts(facts)


def find_unfinished_command(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if an interrupted `recover` or `restore` must finish first.

    It also refuses a run with --limit that includes a lost server.
    """
    command = facts.state[datacenter].unfinished
    text = describe_unfinished(facts.state, datacenter)
    if command == "recover" and not facts.is_restoring(datacenter):
        yield text
    elif command == "restore" and not facts.accepts_loss(datacenter):
        yield f"{text} To go on with the data that it has now, add {facts.options.format_accept(DATA_LOST)}."
    lost = [host.name for host in facts.compared_hosts if host.datacenter == datacenter and facts.state.is_lost(host)]
    if lost and facts.selection.is_limited:
        yield (
            f"{list_names(lost)} was marked as lost, and can only rejoin once all hosts stop blocking it. Deploy "
            "without --limit."
        )


def describe_unfinished(state: StateView, datacenter: str) -> str:
    command = state[datacenter].unfinished
    return f"`{command}` hasn't finished in {datacenter}. To finish it, run `consulgen {command}`."


def find_wrong_agents(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the run reaches no agent, or if an agent has other ports or data than the inventory says.

    It also refuses to replace a datacenter's only server with one that can't start beside it.
    """
    if datacenter not in facts.observed.connected_datacenters:
        if facts.contract.clients_in(datacenter):
            yield (
                f"Can't reach any agent in {datacenter}. Make an agent with an HTTP API reachable, or set `deploy.api`."
            )
        return
    direct = facts.observed.agents.get(api_agent_key(datacenter))
    if direct and not direct.leader and not facts.contract.server_pool:
        yield f"{facts.options.api} doesn't work: {direct.error or f'{datacenter} has no leader'}. Check `deploy.api`."
        if facts.contract.is_external:
            yield "Before the first deployment, install the servers from `consulgen export`."
    for host in facts.compared_hosts:
        agent = facts.observed.agents.get(host.key)
        report = facts.observed.reports[host.key]
        if host.datacenter != datacenter or agent is None:
            continue
        runs = host.is_agent and report.action is not Action.START
        # An inspection has no `cluster` if ConsulGen hasn't installed the agent yet.
        if runs and agent.error and not facts.observed.inspections[host.key].cluster:
            yield f"{host.name} runs, but its API doesn't answer: {agent.error}. Set the `ports` that it uses."
        # An `occupant` is another agent that has this host's service unit. find_foreign_agent checks that case.
        if agent.leader and not report.has_data and not report.occupant:
            data_dir = facts.bundle.settings_of(host).data_dir
            yield f"{host.name} runs, but {data_dir} has no data. Set the `data_dir` that it uses."
    status = facts.observed.datacenters.get(datacenter)
    replaced = [record for host in facts.contract.servers_in(datacenter) for record in list_replaced_hosts(facts, host)]
    if status and len(status.peers) == 1 and any(find_peer(status.peers, record) for record in replaced):
        yield f"The only server of {datacenter} can't be replaced in one step. First add another server beside it."


def find_foreign_agent(facts: Facts, host: Host, report: Report) -> Iterator[str]:
    """Yields a refusal if the host's machine has an agent that belongs to another host or another cluster."""
    if report.occupant and not any(record.is_occupant(report.occupant) for record in facts.old_hosts):
        yield (
            f"{host.name}: its service unit already belongs to the agent {report.occupant.partition(' ')[0]}, which "
            "isn't in the deployment state. Remove that agent on the machine with `install.sh remove --force`."
        )
    if not report.known_members:
        return
    # An agent joins the members that it remembers, so it would merge their cluster with this one.
    status = facts.observed.datacenters.get(host.datacenter)
    if status:
        members = {f"{member.name} {member.address}" for member in status.members.values()}
    elif host.is_server:
        return  # Without a leader, only the servers themselves know the cluster's members.
    else:
        members = {f"{other.node} {other.address}" for other in facts.contract.all_hosts}
    if members.isdisjoint(report.known_members):
        yield (
            f"{host.name} is a member of another cluster, with {list_names(report.known_members, 3)}. Run `consul "
            f"leave` on it, and move {facts.bundle.settings_of(host).data_dir} away."
        )


def find_wrong_secrets(facts: Facts, datacenter: str) -> Iterator[str | Problem]:
    """Yields a refusal if the secrets directory belongs to another cluster, is outdated, or has a rejected token."""
    cluster = facts.contract.cluster_of(datacenter)
    secrets = facts.secrets[datacenter]
    state = facts.state[datacenter]
    if secrets.cluster_id and is_other_cluster(facts, datacenter, state.cluster_id):
        yield Problem(describe_other_cluster(f"the running {datacenter}"), ProblemKind.WRONG_SECRETS)
        return
    if not facts.is_first_of_cluster(datacenter):
        return
    if datacenter in facts.observed.lost_states and STATE_LOST not in facts.options.accept:
        yield (
            f"{datacenter} had a deployment state, but no copy is left. Without it, old hosts and replaced secrets go "
            f"unnoticed. To rebuild it from the hosts, add {facts.options.format_accept(STATE_LOST)}."
        )
    outdated = list(find_late_cancel(facts, datacenter)) or list(find_outdated_secrets(facts, datacenter))
    if outdated:
        yield from outdated
        return
    with_leader = [agent for agent in list_agents(facts.observed, datacenter) if agent.leader]
    if cluster.is_guest:  # Another team runs the servers, so the operator supplies the token.
        needs_token = bool(facts.bundle.read_acl(cluster)) and not facts.logins[datacenter].token
        if needs_token or any(agent.is_denied or agent.token is TokenStatus.REJECTED for agent in with_leader):
            problem = "rejects the token" if facts.logins[datacenter].token else "needs a token"
            yield f"{datacenter} {problem}. Set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE."
            return
    elif with_leader and not cluster.management_token and all(agent.is_denied for agent in with_leader):
        yield f"{datacenter} needs a token. To turn ACLs off, deploy `default_policy: allow` first."
    if (
        with_leader
        and not is_creating_token(facts)
        and all(agent.token is TokenStatus.REJECTED for agent in with_leader)
    ):
        yield Problem(describe_rejected_token(facts.contract, facts.options, datacenter), ProblemKind.WRONG_SECRETS)
    # No run has saved a state (its serial is 0), and ConsulGen has installed none of the inspected agents.
    is_takeover = not state.serial and not any(inspection.cluster for inspection in facts.observed.inspections.values())
    # New servers of a pool have the key of the secret store, which is the old one at the start of a rotation.
    if is_takeover and not facts.contract.server_pool and lacks_gossip_key(facts, datacenter):
        text = f"{datacenter} uses a different gossip key. Import its key with `consulgen secrets --from`."
        yield Problem(text, ProblemKind.WRONG_SECRETS)


def find_unverified_token(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if errors hide whether the token exists. The run would restart the servers to create it."""
    error = describe_token_error(facts, datacenter)
    if error and not is_creating_token(facts):
        yield f"{error}. Check the servers' logs, and try again."


def is_creating_token(facts: Facts) -> bool:
    """Whether an interrupted first start has left the management token in a server's file. Consul may lack it."""
    return any(facts.observed.reports[host.key].has_initial_token for host in facts.compared_hosts)


def describe_rejected_token(contract: Contract, options: Options, datacenter: str) -> str:
    text = (
        f"{datacenter} rejects the management token. {FETCH_SECRETS} If ConsulGen has never deployed it, import its "
        "token with `consulgen secrets --from`."
    )
    if not contract.is_external:
        return text
    export = options.format_command("export", "-o", "export", "--new-cluster")
    return f"{text} If its servers have started empty, run `{export}`, and install them again."


def find_unknown_names(facts: Facts) -> Iterator[str]:
    """Yields a refusal if --prune or --release names something that this cluster never had."""
    # Only if the run has read all datacenters does it know all objects.
    if not all(facts.observed.is_available(name) for name in facts.contract.datacenters):
        return
    names = list_unknown_names(facts)
    if names:
        names_key = any(name.startswith("key:") for name in (*facts.options.prune, *facts.options.release))
        hint = " In the name of a key, write a comma as %2C, and a space as %20." if names_key else ""
        yield (
            f"{facts.contract.name} never had {list_names(names)}. Check the names and the cluster, and remove these "
            f"from {facts.options.format_option('release' if facts.options.release else 'prune', ['NAMES'])}.{hint}"
        )


def find_unconfirmed_removals(facts: Facts) -> Iterator[str]:
    """Yields a refusal for the removals that nobody has confirmed.

    It comes before any change, so that somebody who deploys an old commit by mistake changes nothing.
    """
    if not facts.selection.is_limited:
        unconfirmed = [leftover for leftover in list_leftovers(facts) if not leftover.is_confirmed]
        if unconfirmed:
            yield describe_leftovers(facts.options, unconfirmed)
    # The rest concerns a partial run, which may be unable to remove an old host that blocks a new one.
    if not facts.selection.is_limited and not facts.selection.omitted_datacenters:
        return
    for host in facts.compared_hosts:
        for record in list_replaced_hosts(facts, host):
            if facts.selection.is_limited or not facts.covers(record.datacenter):
                yield (
                    f"{host.name} replaces {record.name} at {record.address}, which must be removed first. "
                    f"Deploy all hosts, and add {facts.options.format_option('prune', [record.name])}."
                )


def find_clients_without_api(facts: Facts) -> Iterator[str]:
    """Yields a refusal for changed health checks on clients without an HTTP API.

    The health gate asks a client whether it reaches the servers. Otherwise, its checks may only look healthy.
    """
    if UNKNOWN_HEALTH in facts.options.accept or FAILING_CHECKS in facts.options.accept:
        return
    names = []
    for host in facts.compared_hosts:
        if host.is_server or not host.is_agent or facts.bundle.settings_of(host).api["api"]:
            continue
        record = facts.state.find_record(host)
        if record and set(list_changed_checks(facts.observed, facts.state, host)) & set(record.services):
            names.append(host.name)
    if names:
        yield (
            f"Can't verify the changed health checks of {list_names(names)} without an HTTP API. Open `ports.http` on "
            f"loopback. To deploy anyway, add {facts.options.format_accept(UNKNOWN_HEALTH)}."
        )
