"""Gets a leader elected in a datacenter that has none: a new datacenter, or one whose servers are down.

It also starts a first agent in a datacenter that the run can't ask yet. policy/leaderless.py decides what is safe
without a leader.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...consul.api import ANONYMOUS, call
from ...consul.raft import find_peer, read_peers
from ...hosts.installer import InstallOptions
from ...hosts.report import Action
from ...model.contract import Host, name_hosts
from ...model.errors import ApiError, DeployError, TimedOut
from ...model.options import LONG_OUTAGE
from ...policy.approvals import find_missing_approvals
from ...policy.facts import Facts
from ...policy.gossip import fingerprint_gossip_key
from ...policy.host_actions import find_action, is_unproven, stays_up
from ...policy.install_options import create_apply_options
from ...policy.leaderless import is_leaderless, is_new_datacenter, list_expired_servers, starts_empty
from ...policy.old_hosts import list_replaced_hosts
from ...policy.refusals import find_missing_confirmations, find_unconfirmed_removals, find_wrong_secrets
from ...policy.tokens import describe_token_error, needs_initial_token
from ...policy.voters import has_data
from ...run.connections import Connections, require_all
from ...run.run import Run
from ..hosts.host_changes import change_hosts
from ..hosts.installing import read_log_error
from ..hosts.removal import uninstall_without_leaving
from ..inspection.agents import observe_agents
from ..inspection.datacenters import observe_after_change, observe_datacenter, observe_datacenter_status
from ..state.records import record_intent, record_lost_data
from ..step import Step


def decide_primary_elections(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.observed.connected_datacenters:
        if facts.contract.is_primary(datacenter):
            yield from decide_election(facts, datacenter)


def decide_secondary_elections(facts: Facts) -> Iterator[Step]:
    for datacenter in facts.observed.connected_datacenters:
        if not facts.contract.is_primary(datacenter):
            yield from decide_election(facts, datacenter)


def decide_election(facts: Facts, datacenter: str) -> Iterator[Step]:
    if facts.observed.is_available(datacenter):
        return
    contacts = [
        host
        for host in facts.compared_hosts
        if host.datacenter == datacenter and host.key in facts.observed.inspections
    ]
    is_first_start = is_leaderless(facts.contract, facts.observed, datacenter) and starts_empty(facts, datacenter)
    if is_first_start:
        yield from decide_start(facts, contacts, is_first_start=True)
    elif not facts.contract.servers_in(datacenter):
        # Somebody else runs the servers, and one client is enough to reach them.
        yield from decide_start(facts, contacts[:1])
    elif is_leaderless(facts.contract, facts.observed, datacenter):
        # If no server has data, all are new, and join servers that ConsulGen doesn't manage.
        with_data = [host for host in contacts if has_data(facts, host)]
        yield from decide_leaderless_repair(facts, datacenter, with_data or contacts)
    else:
        # The datacenter has a leader, but rejects the run's token. A reload with the new tokens can repair that.
        yield from decide_start(facts, [host for host in contacts if stays_up(facts, host)])

    first_voters = [host for host in contacts if host.votes] if is_first_start else []
    afterwards = ""
    if not is_new_datacenter(facts, datacenter):
        afterwards = f"Compare {datacenter} again, then repair its servers (one at a time) and its objects"
    yield Step(
        partial(await_leader, datacenter=datacenter, voters=first_voters),
        f"Wait for a leader in {datacenter}",
        afterwards,
    )
    yield Step(partial(record_lost_data, datacenter=datacenter))
    yield Step(record_intent)


def decide_leaderless_repair(facts: Facts, datacenter: str, servers: Sequence[Host]) -> Iterator[Step]:
    """Starts all stopped servers. Then it changes the running ones one at a time, but only until there is a leader."""
    running = [host for host in servers if find_action(facts, host) not in (Action.START, Action.NONE)]
    yield from decide_start(facts, [host for host in servers if find_action(facts, host) is Action.START])
    # A server whose last change never passed its health gate is the most likely cause, so it goes first.
    suspects = [host for host in running if is_unproven(facts, host)]
    others = [host for host in running if host not in suspects]
    for host in suspects + others:
        yield Step(partial(observe_datacenter, datacenter=datacenter))
        if is_leaderless(facts.contract, facts.observed, datacenter):
            yield from decide_start(facts, [host])


def decide_start(facts: Facts, hosts: Sequence[Host], is_first_start: bool = False) -> Iterator[Step]:
    """Yields the steps that change and start these hosts together, after a backup of each server's data."""
    starting = [host for host in hosts if is_first_start or find_action(facts, host) is not Action.NONE]
    for host in starting:
        for record in list_replaced_hosts(facts, host):
            uninstall = partial(uninstall_without_leaving, record=record)
            yield Step(uninstall, f"Uninstall the old {record.name}")
        report = facts.observed.reports[host.key]
        starts_with_same_files = report.action is Action.START and not report.changed_files
        if host.is_server and not is_first_start and has_data(facts, host) and not starts_with_same_files:
            yield Step(partial(back_up_data, server=host), f"Back up the data of {host.name}")
    expired = [host for host in starting if host in list_expired_servers(facts, host.datacenter)]
    if expired and LONG_OUTAGE in facts.options.accept:
        yield Step(partial(allow_rejoin, servers=expired), f"Delete server_metadata.json on {name_hosts(expired)}")
    if starting:
        yield Step(
            partial(start_agents, hosts=starting, is_first_start=is_first_start), f"Start {name_hosts(starting)}"
        )


def back_up_data(run: Run, server: Host) -> None:
    """Saves a snapshot and a copy of the server's own data.

    A server that restarts without a leader knows only its last local snapshot, so this is the last chance.
    """
    if not run.observed.agents[server.key].error:
        request = call("GET", "snapshot?stale", snapshot_name=f"{server.datacenter}-stale")
        [response] = run.connections.api_of(server).send_with_any_token(request)
        if response.ok:
            run.operator.show(f"{server.name}: saved a snapshot of its own data as {response.body}")
    run.operator.show(
        f"{server.name}: copied its data to {run.connections.relay_of(server).copy_data(server.datacenter)}"
    )


def allow_rejoin(run: Run, servers: Sequence[Host]) -> None:
    require_all(run.connections.for_each(servers, lambda server: run.connections.relay_of(server).allow_rejoin()))


def start_agents(run: Run, hosts: Sequence[Host], is_first_start: bool) -> None:
    options = {}
    for host in hosts:
        # An empty server votes for any candidate, even for one that lacks acknowledged writes. So look once more.
        if host.is_server and has_data(run.facts, host) and not run.connections.relay_of(host).inspect().has_data:
            raise DeployError(f"{host.name} has lost its data during this run. Check its volume, and deploy again.")
        options[host] = create_start_options(run.facts, host, is_first_start)
    if is_first_start:
        record_empty_start(run, hosts[0].datacenter)
    change_hosts(run, options)


def create_start_options(facts: Facts, host: Host, is_first_start: bool) -> InstallOptions:
    # A server that has already worked with ACLs must not get `initial_management`. It could create a second management
    # token from that, which no later run would recognize.
    record = facts.state.find_record(host)
    has_worked_with_acls = bool(record and record.node_id and record.agent_token)
    may_bootstrap = is_first_start or (not stays_up(facts, host) and not has_worked_with_acls)
    return create_apply_options(
        facts,
        host,
        may_restart_server=is_leaderless(facts.contract, facts.observed, host.datacenter) or not stays_up(facts, host),
        with_initial_token=needs_initial_token(facts, host) and may_bootstrap,
    )


def record_empty_start(run: Run, datacenter: str) -> None:
    """Makes the state forget the datacenter's objects, and that its servers have had data."""
    state = run.state[datacenter]
    state.forget_data()
    state.gossip_key = fingerprint_gossip_key(run.facts, datacenter)
    state.hosts = {host_id: replace(record, node_id="") for host_id, record in state.hosts.items()}


def await_leader(run: Run, datacenter: str, voters: Sequence[Host]) -> None:
    """Waits for a leader, and examines the datacenter.

    `voters` are the servers of a new datacenter, which become voters together.
    """
    try:
        run.connections.wait_until(
            f"a leader in {datacenter}", lambda: read_election_obstacles(run.connections, datacenter, voters)
        )
    except TimedOut as error:
        raise DeployError(str(error), *diagnose_missing_leader(run, datacenter)) from None
    if any(key.startswith(f"{datacenter}/") for key in run.progress.with_initial_token):
        observe_after_change(run, datacenter)
    else:
        run.connections.retry(f"{datacenter} to answer", lambda: observe_agents_and_status(run, datacenter))
    run.progress.repaired.add(datacenter)
    # The run could only now read the datacenter, so it repeats the checks that depend on that.
    problems = [*find_wrong_secrets(run.facts, datacenter), *find_missing_confirmations(run.facts)]
    problems += find_missing_approvals(run.facts)
    if not run.facts.is_restoring(datacenter):  # A restore is about to replace the datacenter's objects.
        problems += find_unconfirmed_removals(run.facts)
    if problems:
        raise DeployError(*problems)


def diagnose_missing_leader(run: Run, datacenter: str) -> list[str]:
    """Asks the servers again, and returns advice about why there is no leader."""
    observe_agents(run, datacenter)
    servers = [host for host in run.facts.list_reachable_servers(datacenter) if not run.state.is_lost(host)]
    started = [host for host in servers if host.key in run.progress.applied or has_data(run.facts, host)]
    not_answering = [host for host in started if run.observed.agents[host.key].error]
    if not_answering:
        return [f"{host.name} doesn't answer. {read_log_error(run.connections, host)}" for host in not_answering]
    return ["Check that the servers reach each other. If most of them are lost, run `consulgen recover`."]


def observe_agents_and_status(run: Run, datacenter: str) -> None:
    """Observes the agents, and then the datacenter. Raises ApiError without a leader, or if the token is unverified."""
    observe_agents(run, datacenter)
    if token_error := describe_token_error(run.facts, datacenter):
        raise ApiError(token_error)
    observe_datacenter_status(run, datacenter)


def read_election_obstacles(connections: Connections, datacenter: str, voters: Sequence[Host]) -> list[str]:
    """Returns what is missing until the datacenter has a leader, and these servers are voters. Raises ApiError."""
    api = connections.apis[datacenter]
    transport = api.transport
    if not api.require(call("GET", "status/leader", token=ANONYMOUS))[0]:
        api.avoid(transport)
        return [f"{datacenter} has no leader"]
    healthy = [peer for peer in read_peers(api) if peer.is_voter and peer.is_healthy] if voters else []
    return [f"{host.name} is not a voter yet" for host in voters if not find_peer(healthy, host)]
