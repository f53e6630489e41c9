"""Starts a datacenter that has no leader, or that the run can't ask yet. leaderless.py says what is safe there."""

from collections.abc import Iterator
from functools import partial

from ..consul.api import ANONYMOUS, call
from ..consul.raft import find_peer, read_peers
from ..hosts.installer import Action
from ..model.contract import Host, name_hosts
from ..model.errors import DeployError, TimedOut
from ..model.options import LONG_OUTAGE
from ..policy import refusals
from ..policy.approvals import find_missing_approvals
from ..policy.host_actions import find_action, is_unproven, needs_initial_token, stays_up
from ..policy.leaderless import is_leaderless, is_new_datacenter, list_expired_servers, starts_empty
from ..policy.leftovers import list_replaced
from ..policy.pools import fingerprint_key
from ..policy.voters import has_data
from ..run.deployment import Deployment
from .host_changes import change_hosts, create_options, require_all
from .installing import describe_log
from .records import forget_lost_data, record_intent
from .removal import leave_and_uninstall
from .step import Step
from .survey import ask_agents, ask_datacenter, survey_again, survey_datacenter


def decide_primaries(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.apis:
        if deployment.contract.is_primary(datacenter):
            yield from decide(deployment, datacenter)


def decide_secondaries(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.apis:
        if not deployment.contract.is_primary(datacenter):
            yield from decide(deployment, datacenter)


def decide(deployment: Deployment, datacenter: str) -> Iterator[Step]:
    if datacenter in deployment.statuses:
        return
    contacts = [host for host in deployment.hosts if host.datacenter == datacenter and host.key in deployment.relays]
    is_new = is_leaderless(deployment, datacenter) and starts_empty(deployment, datacenter)
    if is_new:
        yield from decide_start(deployment, contacts, is_new)
    elif not deployment.contract.servers_in(datacenter):
        yield from decide_start(deployment, contacts[:1])  # One client is enough to reach the servers.
    elif is_leaderless(deployment, datacenter):
        # If none has data, they are new, and join servers that something else manages.
        yield from decide_repair(
            deployment, datacenter, [host for host in contacts if has_data(deployment, host)] or contacts
        )
    else:
        yield from decide_start(deployment, [host for host in contacts if stays_up(deployment, host)])
    wait = partial(await_leader, deployment, datacenter, [host for host in contacts if is_new and host.votes])
    repair = f"Compare {datacenter} again, then repair its servers (one at a time) and its objects"
    yield Step(wait, f"Wait for a leader in {datacenter}", "" if is_new_datacenter(deployment, datacenter) else repair)
    yield Step(partial(forget_lost_data, deployment, datacenter))
    yield Step(partial(record_intent, deployment))


def decide_repair(deployment: Deployment, datacenter: str, servers: list[Host]) -> Iterator[Step]:
    """Yields the steps that start the servers of a datacenter without a leader.

    Servers that run restart one at a time, and only until a leader is back. Then the phase `servers` goes on.
    """
    running = [host for host in servers if find_action(deployment, host) not in (Action.START, Action.NONE)]
    yield from decide_start(deployment, [host for host in servers if find_action(deployment, host) is Action.START])
    for host in sorted(running, key=lambda host: not is_unproven(deployment, host)):
        yield Step(partial(survey_datacenter, deployment, datacenter))
        if is_leaderless(deployment, datacenter):
            yield from decide_start(deployment, [host])


def decide_start(deployment: Deployment, hosts: list[Host], is_new: bool = False) -> Iterator[Step]:
    starting = [host for host in hosts if is_new or find_action(deployment, host) is not Action.NONE]
    for host in starting:
        for record in list_replaced(deployment, host):
            uninstall = partial(leave_and_uninstall, deployment, record, leaves_first=False)
            yield Step(uninstall, f"Uninstall the old {record.name}")
        report = deployment.reports[host.key]
        starts_as_at_boot = report.action is Action.START and not report.changed_files
        if host.is_server and not is_new and has_data(deployment, host) and not starts_as_at_boot:
            yield Step(partial(back_up_data, deployment, host), f"Back up the data of {host.name}")
    expired = [host for host in starting if host in list_expired_servers(deployment, host.datacenter)]
    if expired and LONG_OUTAGE in deployment.options.accept:
        yield Step(partial(allow_rejoin, deployment, expired), f"Delete server_metadata.json on {name_hosts(expired)}")
    if starting:
        yield Step(partial(start_agents, deployment, starting, is_new), f"Start {name_hosts(starting)}")


def back_up_data(deployment: Deployment, server: Host) -> None:
    """Saves a snapshot and a copy of the server's own data.

    A server that restarts without a leader knows only its last local snapshot, so this is the last chance.
    """
    if not deployment.agents[server.key].error:
        request = call("GET", "snapshot?stale", snapshot_name=f"{server.datacenter}-stale")
        [response] = deployment.api_of(server).send_with_any_token(request)
        if response.ok:
            deployment.show(f"{server.name}: saved a snapshot of its own data as {response.body}")
    deployment.show(f"{server.name}: copied its data to {deployment.relay_of(server).copy_data(server.datacenter)}")


def allow_rejoin(deployment: Deployment, servers: list[Host]) -> None:
    require_all(deployment.for_each(servers, lambda server: deployment.relay_of(server).allow_rejoin()))


def start_agents(deployment: Deployment, hosts: list[Host], is_new: bool) -> None:
    options = {}
    for host in hosts:
        # An empty server votes for any other one, also for one that lacks acknowledged writes.
        if host.is_server and has_data(deployment, host) and not deployment.relay_of(host).inspect().has_data:
            raise DeployError(f"{host.name} has lost its data during this run. Check its volume, and deploy again.")
        # Where ACLs have worked, it would become a second management token that no later run recognizes.
        record = deployment.state.find_record(host)
        may_lack_token = not stays_up(deployment, host) and not (record and record.node_id and record.agent_token)
        with_token = needs_initial_token(deployment, host) and (is_new or may_lack_token)
        may_restart = is_leaderless(deployment, host.datacenter) or not stays_up(deployment, host)
        options[host] = create_options(deployment, host, may_restart, with_token)
    if is_new:
        state = deployment.state[hosts[0].datacenter]
        state.forget_data()
        state.gossip_key = fingerprint_key(deployment, hosts[0].datacenter)
        for record in state.hosts.values():
            record.node_id = ""
    change_hosts(deployment, options)


def await_leader(deployment: Deployment, datacenter: str, voters: list[Host]) -> None:
    """Waits for a leader, and examines the datacenter.

    `voters` are the servers of a new datacenter, which become voters together.
    """
    try:
        deployment.wait_until(f"a leader in {datacenter}", lambda: check_election(deployment, datacenter, voters))
    except TimedOut as error:
        raise DeployError(str(error), *explain_timeout(deployment, datacenter)) from None
    if any(key.startswith(f"{datacenter}/") for key in deployment.progress.with_initial_token):
        survey_again(deployment, datacenter)
    else:
        deployment.retry(f"{datacenter} to answer", lambda: ask_agents_and_datacenter(deployment, datacenter))
    deployment.progress.repaired.add(datacenter)
    # The datacenter may only now have said what speaks against the change.
    problems = [*refusals.find_wrong_secrets(deployment, datacenter), *refusals.find_missing_confirmations(deployment)]
    problems += find_missing_approvals(deployment)
    if not deployment.is_restoring(datacenter):  # Its objects are about to be replaced.
        problems += refusals.find_unconfirmed_removals(deployment)
    if problems:
        raise DeployError(*problems)


def explain_timeout(deployment: Deployment, datacenter: str) -> list[str]:
    ask_agents(deployment, datacenter)
    servers = [host for host in deployment.list_reachable_servers(datacenter) if not deployment.state.is_lost(host)]
    started = [host for host in servers if host.key in deployment.progress.applied or has_data(deployment, host)]
    silent = [host for host in started if deployment.agents[host.key].error]
    if silent:
        return [f"{host.name} doesn't answer. {describe_log(deployment, host)}" for host in silent]
    return ["Check that the servers reach each other. If most of them are lost, run `consulgen recover`."]


def ask_agents_and_datacenter(deployment: Deployment, datacenter: str) -> None:
    ask_agents(deployment, datacenter)
    ask_datacenter(deployment, datacenter)


def check_election(deployment: Deployment, datacenter: str, voters: list[Host]) -> list[str]:
    api = deployment.apis[datacenter]
    transport = api.transport
    if not api.require(call("GET", "status/leader", token=ANONYMOUS))[0]:
        api.avoid(transport)
        return [f"{datacenter} has no leader"]
    healthy = [peer for peer in read_peers(api) if peer.is_voter and peer.is_healthy] if voters else []
    return [f"{host.name} is not a voter yet" for host in voters if not find_peer(healthy, host)]
