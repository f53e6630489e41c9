"""Decides what needs attention in the health that `status` has read."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping, Sequence

from ...consul.members import FAILED, Members, describe_membership
from ...hosts.report import Action
from ...model.answer import Answer
from ...model.contract import Host, Pool, name_hosts
from ...model.errors import DeployError, Problem, Unreachable, list_names
from ...model.options import Options, join_names
from ...objects.changes import Change, Verb
from ...policy.contacts import list_contacts
from ...policy.differences import describe_missing_data, list_servers_with_backups
from ...policy.external import describe_exports, describe_missing_agents
from ...policy.facts import Facts
from ...policy.federation import describe_federation, describe_returned_datacenters
from ...policy.host_actions import compute_host_hash, describe_interrupted
from ...policy.leaderless import describe_restore_options, has_lost_all_data, list_expired_servers
from ...policy.observations import api_agent_key
from ...policy.ownership import advise_rotations
from ...policy.pools import PoolStatus, describe_pool_tasks
from ...policy.refusals import describe_unfinished
from ...policy.secrets import find_outdated_secrets
from ...policy.voters import describe_full_disks, describe_missing_voters
from .catalog_status import describe_mismatches
from .health import BackupHealth, CertificateHealth, DatacenterHealth, LeaderAnswers, ProxyAnswers

EXPIRY_WARNING = datetime.timedelta(days=30)


def find_status_problems(
    facts: Facts, datacenters: Sequence[DatacenterHealth], proxies: ProxyAnswers, now: datetime.datetime
) -> list[Problem]:
    """Returns all that needs attention. Each problem makes `status` fail."""
    expiry_limit = (now + EXPIRY_WARNING).isoformat()
    found: list[str | Problem] = []
    for health in datacenters:
        found += find_datacenter_problems(facts, health, expiry_limit)
    found += find_federation_problems(facts)
    found += find_proxy_problems(proxies)
    found += describe_interrupted(facts)
    found += find_secret_problems(facts, expiry_limit)
    return [Problem(problem) if isinstance(problem, str) else problem for problem in found]


def find_datacenter_problems(facts: Facts, health: DatacenterHealth, expiry_limit: str) -> Iterator[str | Problem]:
    yield from find_contact_problems(facts, health.name)
    if health.members is not None:
        yield from find_member_problems(facts, health.name, health.members)
    if health.members_error:
        yield health.members_error
    yield from find_gossip_and_raft_problems(facts, health.name, health.answers)
    yield from find_pool_problems(facts, health.name, health.answers.pools)
    yield from find_data_problems(facts.options, health.name, health.answers)
    if health.answers.error:
        yield health.answers.error
    if facts.state[health.name].unfinished:
        yield describe_unfinished(facts.state, health.name)
    if health.has_leader is not Answer.YES:
        yield describe_missing_leader(facts, health)
    yield from health.backup.errors
    if facts.contract.server_pool:
        yield from find_pool_backup_problems(facts.contract.server_pool, health.backup)
    else:
        yield from find_server_backup_problems(facts, health.name, health.backup)
    if has_read_state(facts, health):
        yield from find_undeployed_changes(facts, health.name)
    yield from find_certificate_problems(health.certificates, expiry_limit)


def find_firewall_problems(facts: Facts, datacenter: str) -> Iterator[Problem]:
    for host in list_contacts(facts, datacenter):
        inspection = facts.observed.inspections.get(host.key)
        if inspection and inspection.lacks_firewall:
            yield Problem(
                f"The firewall rules of {host.name} aren't loaded, so Consul's ports may be open to everyone. Run "
                "`consulgen apply`.",
                subject=host.key,
            )


def find_contact_problems(facts: Facts, datacenter: str) -> Iterator[str | Problem]:
    """Yields a problem for each server, or other agent that the run has asked, that is down or at risk."""
    agents = facts.observed.agents
    for host in list_contacts(facts, datacenter):
        if host.key not in agents:
            yield Problem(f"{facts.observed.unreachable[host.key]}.", subject=host.key)
        elif host in list_expired_servers(facts, datacenter):
            text = f"{host.name} was off for longer than `server_rejoin_age_max`, so Consul refuses to start."
            yield Problem(text, subject=host.key)
        elif agents[host.key].error and not facts.state.is_lost(host):
            yield Problem(f"{host.name} doesn't answer: {agents[host.key].error}", subject=host.key)
    yield from find_firewall_problems(facts, datacenter)
    yield from describe_full_disks(facts, datacenter)
    api_agent = agents.get(api_agent_key(datacenter))
    if api_agent and api_agent.error:
        yield f"{facts.options.api} doesn't answer: {api_agent.error}"
    for host in facts.contract.servers_in(datacenter):
        if facts.state.is_lost(host):
            text = f"{host.name} was marked as lost during a recovery. Run `consulgen apply` to add or replace it."
            yield Problem(text, subject=host.key)


def find_member_problems(facts: Facts, datacenter: str, members: Members) -> Iterator[str]:
    clients = [host for host in facts.contract.clients_in(datacenter) if not host.optional]
    problems = [text for host in clients if (text := describe_membership(host, members))]
    if problems:
        yield (
            f"{list_names(problems, 3)}. A client that has lost all servers joins again only after a restart. To "
            f"repair the hosts, run: {facts.options.format_command('apply')}"
        )
    yield from describe_missing_agents(facts.contract, datacenter, members)
    unmanaged = {host.node for host in facts.contract.unmanaged if not host.managed and not host.optional}
    failed = [member.name for member in members.values() if member.status == FAILED and member.name in unmanaged]
    if failed and not facts.has_only_clients(datacenter):
        yield f"These unmanaged hosts have failed: {list_names(failed)}. Start their agents."


def find_gossip_and_raft_problems(facts: Facts, datacenter: str, answers: LeaderAnswers) -> Iterator[str]:
    raft = answers.raft
    if raft and raft.stalled:
        yield f"These servers store no new writes: {list_names(sorted(raft.stalled))}. Check their disks."
    if raft and raft.peers is not None:
        yield from describe_missing_voters(facts.contract, datacenter, raft.peers)
    yield from describe_returned_datacenters(facts, answers.wan_members)
    if answers.lacks_gossip_key:
        yield f"{datacenter} doesn't have the bundle's gossip key. Run `consulgen apply`."


def find_pool_problems(facts: Facts, datacenter: str, pools: Mapping[Pool, PoolStatus]) -> Iterator[str]:
    # The servers of a pool form a cluster by themselves, so a healthy one can still be empty.
    is_undeployed = pools and facts.contract.server_pool and not facts.state[datacenter].origin
    if is_undeployed and facts.contract.is_imported and datacenter not in facts.observed.lost_states:
        yield f"Nothing was deployed to {datacenter} yet. Run `consulgen apply`."
    elif is_undeployed:
        yield (
            f"{datacenter} was never deployed, or its data is lost. If its earlier servers had data, run "
            "`consulgen restore` with a backup. Otherwise run `consulgen apply`."
        )
    for pool, status in pools.items():
        yield from describe_pool_tasks(pool, status)


def find_data_problems(options: Options, datacenter: str, answers: LeaderAnswers) -> Iterator[str | Problem]:
    """Yields the problems of health checks, the mesh CA, ACL objects, the servers' data, the catalog and peerings."""
    if answers.failing_checks:
        yield f"{datacenter} has failing health checks: {list_names(answers.failing_checks)}."
    if answers.hidden_checks:
        yield f"The health of {datacenter} is unknown, because the token {answers.hidden_checks}."
    if answers.mesh_ca and answers.mesh_ca.error:
        yield f"{datacenter}: {answers.mesh_ca.error}."
    yield from find_acl_problems(options, answers.acl_changes)
    for server, names in (answers.missing_data or {}).items():
        repair = options.format_command("apply")
        text = (
            f"{describe_missing_data(server, names)}. Its next snapshot makes that permanent. To repair it, run: "
            f"{repair}"
        )
        yield Problem(text, subject=server.key)
    yield from describe_mismatches(answers.catalog_mismatches)
    for peer in answers.silent_peerings:
        yield (
            f"The peering of {datacenter} with {peer} is active, but has had no heartbeat or data for "
            "more than 5 minutes. Check the connection to the peer's gRPC port."
        )
    for change in answers.peering_changes:
        if change.verb in (Verb.CREATE, Verb.UPDATE):
            yield f"{change}. Run `consulgen apply`."


def find_acl_problems(options: Options, changes: Sequence[Change]) -> Iterator[str]:
    """Yields the missing or changed policies and tokens.

    Nothing else shows them: an agent without its token stays alive, and the catalog keeps its last good checks.
    """
    revoked = [change for change in changes if change.is_revoked]
    if revoked:
        adoption = options.format_command("apply", "--adopt", join_names(change.prune_name for change in revoked))
        lines = [*(f"{change}." for change in revoked[:5]), *advise_rotations(options, revoked)]
        yield "\n".join([*lines, f"If the deletion was a mistake, run: {adoption}"])

    writes = [change for change in changes if not change.is_revoked and not change.is_removal]
    # An object that ConsulGen has never managed only waits for its adoption, and is no problem.
    texts = [str(change) for change in writes if change.is_changed or not change.is_foreign]
    if texts:
        yield (
            f"{'. '.join(texts[:5])}. Agents can't update the catalog without their ACL permissions. Run `consulgen "
            "apply`."
        )


def describe_missing_leader(facts: Facts, health: DatacenterHealth) -> str:
    if health.has_leader is Answer.NO:
        return f"{health.name} has no leader. Start its servers. If most are gone for good, run `consulgen recover`."
    if all(agent.error for agent in health.agents) and has_lost_all_data(facts, health.name):
        return (
            f"All servers of {health.name} have lost their data. If it is on volumes, mount them. Otherwise run "
            f"{describe_restore_options(facts.contract, health.name)}."
        )
    return f"Can't tell whether {health.name} has a leader, because its agents don't answer, or return errors."


def find_server_backup_problems(facts: Facts, datacenter: str, backup: BackupHealth) -> Iterator[str]:
    servers = list_servers_with_backups(facts.bundle, facts.contract, datacenter)
    # An unreachable server can have the newest backup, and it is reported anyway.
    if not servers or any(host.key not in facts.observed.inspections for host in servers):
        return
    max_age = max(facts.bundle.settings_of(host).backup_max_age for host in servers)
    if backup.exists is Answer.NO:
        yield f"No server of {datacenter} has a backup."
    elif backup.age_seconds and backup.age_seconds > max_age:
        yield f"The newest backup of {datacenter} is more than three intervals old."


def find_pool_backup_problems(pool: Pool, backup: BackupHealth) -> Iterator[str]:
    datacenter = pool.datacenter
    advice = "Run `systemctl start consul-backup` on the leader, and look at its journal."
    if not pool.backup_max_age:
        yield (
            f"{datacenter} has no backups, so you lose its data if you lose the machines of {pool.name}. Set `backup`."
        )
    elif backup.exists is Answer.NO:
        yield f"No backup of the deployed data of {datacenter} has succeeded. {advice}"
    elif backup.age_seconds and backup.age_seconds > pool.backup_max_age:
        yield f"The newest backup of {datacenter} is more than three intervals old. {advice}"


def has_read_state(facts: Facts, health: DatacenterHealth) -> bool:
    """Whether the run has the datacenter's deployment state, from a server's disk or from the leader's KV store."""
    return bool(facts.list_reachable_servers(health.name)) or health.answers.has_state


def list_outdated_hosts(facts: Facts, datacenter: str) -> list[Host]:
    """Returns the hosts that had other files or secrets than the bundle, just now or at their last deployment."""
    outdated = []
    for host in facts.contract.hosts.values():
        record = facts.state.find_record(host)
        report = facts.observed.reports.get(host.key)
        if report and report.has_bundle and report.action not in (Action.START, Action.RESTART):
            continue
        if host.datacenter == datacenter and (record is None or record.hash != compute_host_hash(facts, host)):
            outdated.append(host)
    return outdated


def find_undeployed_changes(facts: Facts, datacenter: str) -> Iterator[str]:
    if facts.contract.is_external:  # No run sees the files of external hosts, so only the inventory can be compared.
        if facts.state[datacenter].sources != [facts.bundle.read_source()]:
            yield f"This inventory isn't deployed to {datacenter}. Run: {facts.options.format_command('apply')}"
        return
    required = [host for host in list_outdated_hosts(facts, datacenter) if not host.optional]
    some_have_bundle = any(host.datacenter == datacenter and host not in required for host in facts.compared_hosts)
    if required and (facts.state[datacenter].hosts or some_have_bundle):
        yield f"The bundle has changes that aren't deployed to {name_hosts(required)}. Run `consulgen apply`."
    elif required:
        yield f"Nothing was deployed to {datacenter} yet, or no server has a record of it."


def find_certificate_problems(certificates: CertificateHealth, expiry_limit: str) -> Iterator[str | Problem]:
    """Yields a problem if a certificate can't be read, or expires before the limit, which is a time in ISO 8601."""
    yield from certificates.errors
    expiring = {name: time for name, time in certificates.expiries.items() if time < expiry_limit}
    if expiring:
        yield (
            f"These certificates expire soon or have expired, the first on {min(expiring.values())[:10]}: "
            f"{list_names(expiring)}. Run `consulgen apply`, and do what it lists as pending. If ConsulGen didn't "
            "issue them, replace them, and reload Consul."
        )


def find_federation_problems(facts: Facts) -> Iterator[str]:
    for cluster in facts.contract.clusters:
        for text in describe_federation(facts.contract, facts.observed, cluster):
            yield f"{text}."
    for name in facts.selection.datacenters:
        for secondary in facts.state[name].unsaved_secondaries:
            if secondary not in facts.selection.omitted_datacenters:
                yield f"{secondary} hasn't replicated the new data of {name} yet. Run `consulgen apply`."


def find_proxy_problems(proxies: ProxyAnswers) -> Iterator[Problem]:
    """Yields a problem for each proxy that doesn't work, or that the run can't ask, unless its host may be off."""
    for host, outcome in proxies.items():
        if isinstance(outcome, Unreachable):
            if not host.optional:
                yield Problem(describe_unreachable_proxies(host, outcome), subject=host.key)
        elif isinstance(outcome, DeployError):
            yield from outcome.problems
        else:
            for proxy in outcome:
                if fault := proxy.describe_fault():
                    yield Problem(f"{host.name}: {fault}.", subject=host.key)


def describe_unreachable_proxies(host: Host, error: Unreachable) -> str:
    return f"The health of the proxies on {host.name} is unknown. {error}."


def find_first_expiry(facts: Facts) -> tuple[str, str] | None:
    """Returns the time and the name of the certificate in the secrets directory that expires first."""
    expiries = [facts.secrets[name].find_next_expiry() for name in facts.selection.datacenters]
    return min((expiry for expiry in expiries if expiry), default=None)


def find_secret_problems(facts: Facts, expiry_limit: str) -> Iterator[str]:
    if expiry := find_first_expiry(facts):
        time, name = expiry
        if time < expiry_limit:
            yield f"{name} expires on {time[:10]}. Renew it with `consulgen apply`."
    for datacenter in facts.selection.datacenters:
        if facts.is_first_of_cluster(datacenter):
            yield from find_outdated_secrets(facts, datacenter)
    yield from describe_exports(facts, has_old_gossip_key=False)
