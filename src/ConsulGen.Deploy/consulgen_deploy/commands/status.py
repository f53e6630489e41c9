"""The command `status`. It asks only the servers and the proxies, changes nothing, and works without a leader."""

from __future__ import annotations

import collections
import datetime
from collections.abc import Iterator

from ..consul.api import Json, call
from ..consul.federation import read_mesh_root, require_signing
from ..consul.keyring import read_keyring
from ..consul.members import (
    ALIVE,
    FAILED,
    LEFT,
    Members,
    call_members,
    describe_membership,
    parse_members,
    read_catalog_members,
)
from ..consul.raft import compute_quorum, find_peer, read_peers
from ..hosts.direct import DirectTransport
from ..model.answer import Answer
from ..model.contract import Host
from ..model.errors import ApiError, DeployError, Problem, count, list_names
from ..model.secrets import parse_certificates
from ..objects import records
from ..objects.acl import AclObjects
from ..objects.changes import Verb
from ..objects.peerings import Peerings
from ..phases.contacts import list_contacts
from ..phases.federation import survey_federation
from ..phases.objects import create_scope
from ..phases.proxies import report_proxies
from ..phases.replicas import CATCH_UP_SECONDS, compare_servers
from ..phases.survey import ask_agents, read_kv_state
from ..policy.differences import describe_gaps
from ..policy.external import describe_exports, describe_missing_agents
from ..policy.federation import describe_federation, describe_returned_datacenters, describe_unexpected_datacenters
from ..policy.host_actions import compute_hash, describe_interrupted
from ..policy.leaderless import has_lost_all_data, list_expired_servers, spell_restore
from ..policy.observations import AgentStatus
from ..policy.ownership import advise_rotations
from ..policy.refusals import describe_unfinished
from ..policy.secrets import find_outdated_secrets
from ..policy.voters import describe_full_disks, describe_missing_voters, find_free_bytes, list_voting_servers
from ..run.deployment import Deployment
from .backups import list_backups
from .catalog_status import find_stalled_servers, report_catalog, report_silent_peerings
from .pool_status import describe_pools, find_pool_backup

EXPIRY_WARNING = datetime.timedelta(days=30)
UNSEEN = [
    "files and units on hosts",
    "keys and entries",
    "certificates of other hosts",
    "checks that clients fail to report",
]


def show_status(deployment: Deployment) -> None:
    """Reports the status of each datacenter. What needs attention becomes an error."""
    result = deployment.result
    result.data = {"datacenters": {name: describe_datacenter(deployment, name) for name in deployment.datacenters}}
    report_federation(deployment)
    report_proxies(deployment)
    result.errors += map(Problem, describe_interrupted(deployment))
    result.data.update(next_expiry=describe_expiry(deployment), ui=deployment.contract.ui_urls, not_checked=UNSEEN)
    for name, datacenter in result.data["datacenters"].items():
        rows = format_datacenter(datacenter)
        result.lines += [name, *(f"  {label:<15} {text}" for label, text in rows)]
    for name in filter(deployment.is_first_of_cluster, deployment.datacenters):
        result.errors += map(Problem, find_outdated_secrets(deployment, name))
    expiry = result.data["next_expiry"]
    if expiry:
        result.lines.append(f"{'next expiry':<17} {expiry['time'][:10]} ({expiry['secret']})")
    result.lines += [f"{'web UI':<17} {url}" for url in deployment.contract.ui_urls]
    check = deployment.options.spell_command("apply", "--check")
    if deployment.contract.is_external:
        result.errors += map(Problem, describe_exports(deployment, has_old_gossip_key=False))
        result.notes.append(f"To check a host, run `install.sh check` on it. To check all objects, run: {check}")
    else:
        result.notes.append(f"To check the hosts too, run: {check}")
    result.summary = f"{count(len(set(result.errors)), 'problem')}." if result.errors else "healthy."


def report_federation(deployment: Deployment) -> None:
    result = deployment.result
    for cluster in deployment.contract.clusters:
        survey_federation(deployment, cluster)
        result.errors += [Problem(f"{text}.") for text in describe_federation(deployment, cluster)]
    for name in deployment.datacenters:
        for secondary in deployment.state[name].unsaved_secondaries:
            if secondary not in deployment.omitted:
                result.add_error(f"{secondary} hasn't replicated the new data of {name} yet. Run `consulgen apply`.")
        status = deployment.federation.get(name)
        unasked: list[str] | None = None if deployment.contract.cluster_of(name).federated else []
        result.data["datacenters"][name]["unreachable_datacenters"] = status.unreachable if status else unasked
    if deployment.omitted:
        result.notes.append(f"This status doesn't cover {list_names(deployment.omitted)}.")


def report_gossip(deployment: Deployment, datacenter: str) -> None:
    """Reports unexpected datacenters, and a missing gossip key.

    A run for some of the datacenters leaves a new gossip key for a full run. Raises ApiError.
    """
    api, key = deployment.apis[datacenter], deployment.gossip_key_of(datacenter)
    if deployment.contract.servers_in(datacenter):
        [members] = api.read(call_members(wan=True))
        deployment.result.notes += describe_unexpected_datacenters(deployment, parse_members(members))
        deployment.result.errors += map(Problem, describe_returned_datacenters(deployment, parse_members(members)))
    if key and read_keyring(api, asks_members=deployment.contract.is_external).lacks(key):
        deployment.result.add_error(f"{datacenter} doesn't have the bundle's gossip key. Run `consulgen apply`.")


def describe_datacenter(deployment: Deployment, datacenter: str) -> Json:
    """Returns the datacenter's status, as `--format json` prints it.

    What is unknown is None, and `has_leader` and `has_backup` are yes, no or unknown.
    """
    agents = ask_agents(deployment, datacenter) if datacenter in deployment.apis else []
    report_servers(deployment, datacenter)
    data: Json = dict.fromkeys(["leader", "voters", "failure_tolerance", "members", "failing_checks", "mesh_ca"])
    has_state = any(host.key in deployment.inspections for host in deployment.contract.servers_in(datacenter))
    try:
        if any(not agent.error and not agent.is_elsewhere for agent in agents):
            [members] = deployment.apis[datacenter].read(call_members())
            data["members"] = count_members(deployment, datacenter, parse_members(members))
        elif deployment.contract.is_external and any(agent.leader for agent in agents):
            data["members"] = count_members(deployment, datacenter, read_catalog_members(deployment.apis[datacenter]))
    except ApiError as error:
        deployment.result.add_error(str(error))
    try:
        if any(agent.leader for agent in agents):
            data.update(describe_raft(deployment, datacenter))
            has_state = True
            report_gossip(deployment, datacenter)
            data.update(
                describe_pools(deployment, datacenter), failing_checks=list_failing_checks(deployment, datacenter)
            )
            report_hidden_checks(deployment, datacenter, data)
            if not deployment.login_of(datacenter).is_given:  # It needs the right to register a service.
                data["mesh_ca"] = describe_mesh_ca(deployment, datacenter)
            report_tokens(deployment, datacenter)
            report_replicas(deployment, datacenter)
            report_catalog(deployment, datacenter)
            report_silent_peerings(deployment, datacenter)
            for change in records.compare(create_scope(deployment, datacenter), Peerings()):
                if change.verb in (Verb.CREATE, Verb.UPDATE):
                    deployment.result.add_error(f"{change}. Run `consulgen apply`.")
    except DeployError as error:
        deployment.result.add_error(str(error))
    if deployment.state[datacenter].unfinished:  # Without managed servers, only a leader provides the state.
        deployment.result.add_error(describe_unfinished(deployment, datacenter))
    has_leader = Answer.YES if data["leader"] else report_missing_leader(deployment, datacenter, agents)
    pool = deployment.contract.server_pool
    has_backup, backup_age = (
        find_pool_backup(deployment, pool, has_leader is Answer.YES) if pool else find_backup(deployment, datacenter)
    )
    return {
        "has_leader": has_leader.value,
        **data,
        "outdated_hosts": list_outdated(deployment, datacenter) if has_state else None,
        "certificates": list_certificates(deployment, datacenter),
        "free_bytes": find_free_bytes(deployment, datacenter),
        "has_backup": has_backup.value,
        "backup_age_seconds": backup_age,
    }


def report_servers(deployment: Deployment, datacenter: str) -> None:
    for host in list_contacts(deployment, datacenter):
        if host.key not in deployment.agents:
            deployment.result.add_error(f"{deployment.unreachable[host.key]}.", host.key)
        elif host in list_expired_servers(deployment, datacenter):
            deployment.result.add_error(
                f"{host.name} was off for longer than `server_rejoin_age_max`, so Consul refuses to start.", host.key
            )
        elif deployment.agents[host.key].error and not deployment.state.is_lost(host):
            deployment.result.add_error(f"{host.name} doesn't answer: {deployment.agents[host.key].error}", host.key)
    deployment.result.errors += map(Problem, describe_full_disks(deployment, datacenter))
    direct = deployment.agents.get(f"{datacenter}/")
    if direct and direct.error:
        deployment.result.add_error(f"{deployment.options.api} doesn't answer: {direct.error}")
    for host in deployment.contract.servers_in(datacenter):
        if deployment.state.is_lost(host):
            text = f"{host.name} was marked as lost during a recovery. Run `consulgen apply` to add or replace it."
            deployment.result.add_error(text, host.key)


def report_missing_leader(deployment: Deployment, datacenter: str, agents: list[AgentStatus]) -> Answer:
    """Returns whether the datacenter has a leader. Only an agent that answers can say that it has none."""
    answering = [agent for agent in agents if not agent.error]
    if not answering and has_lost_all_data(deployment, datacenter):
        deployment.result.add_error(
            f"All servers of {datacenter} have lost their data. If it is on volumes, mount them. Otherwise run "
            f"{spell_restore(deployment, datacenter)}."
        )
        return Answer.UNKNOWN
    if not answering or any(agent.leader for agent in answering):
        deployment.result.add_error(
            f"Can't tell whether {datacenter} has a leader, because its agents don't answer, or return errors."
        )
        return Answer.UNKNOWN
    deployment.result.add_error(
        f"{datacenter} has no leader. Start its servers. If most are gone for good, run `consulgen recover`."
    )
    return Answer.NO


def describe_raft(deployment: Deployment, datacenter: str) -> Json:
    """Returns the leader, the voters and the failure tolerance.

    A leader whose disk stalls keeps its role and answers plain reads, but no consistent one. Raises ApiError.
    """
    api, name = deployment.apis[datacenter], deployment.contract.name
    path = "catalog/nodes?consistent" if api.login.is_given else f"kv/consulgen/{name}/probe?consistent"
    if api.login.is_given and api.send(call("GET", "operator/raft/configuration"))[0].status == 403:
        deployment.result.notes.append(
            f"The token can't see the voters of {datacenter}. That requires `operator` permissions."
        )
        if deployment.contract.is_primary(datacenter):
            read_kv_state(deployment, datacenter)
        return {"leader": api.read(call("GET", path), call("GET", "status/leader"))[1]}
    try:
        api.read(call("GET", path))
    except ApiError as error:
        raise ApiError(f"No leader of {datacenter} answers a consistent read. {error}") from None
    peers = read_peers(deployment.apis[datacenter])
    if deployment.contract.is_primary(datacenter):
        read_kv_state(deployment, datacenter)
    stalled = find_stalled_servers(deployment, datacenter, peers)
    if stalled:
        names = list_names(sorted(stalled))
        deployment.result.add_error(f"These servers store no new writes: {names}. Check their disks.")
    peers = [peer for peer in peers if peer.node not in stalled]
    healthy = [peer for peer in peers if peer.is_voter and peer.is_healthy]
    deployment.result.errors += map(Problem, describe_missing_voters(deployment, datacenter, peers))
    missing = [host for host in list_voting_servers(deployment, datacenter) if not find_peer(healthy, host)]
    size = deployment.contract.server_pool.size if deployment.contract.server_pool else 0
    return {
        "leader": next((peer.node for peer in peers if peer.is_leader), None),
        "voters": sorted(peer.node for peer in healthy),
        "failure_tolerance": max(0, len(healthy) - compute_quorum(max(len(healthy) + len(missing), size))),
    }


def report_hidden_checks(deployment: Deployment, datacenter: str, data: Json) -> None:
    """Reports it if the token may not read all health checks. No failing one then means unknown. Raises ApiError."""
    api = deployment.apis[datacenter]
    if not api.login.is_given or deployment.has_only_clients(datacenter):  # Then only its clients are covered.
        return
    missing = [f"`{rule}`" for kind in ("node", "service") for rule in api.find_missing_rights(kind, [""]).values()]
    if not missing and not api.send(call("GET", "health/state/critical", fields=("Node",)))[0].is_filtered:
        return
    cause = f"needs {' and '.join(missing)}" if missing else "has a rule that denies some nodes or services"
    deployment.result.add_error(f"The health of {datacenter} is unknown, because the token {cause}.")
    data["failing_checks"] = data["failing_checks"] or None


def report_tokens(deployment: Deployment, datacenter: str) -> None:
    """Reports missing or changed policies and tokens.

    An agent without its token stays alive, and the catalog keeps its last good checks. Raises DeployError.
    """
    changes = records.compare(create_scope(deployment, datacenter), AclObjects())
    revoked = [change for change in changes if change.is_revoked]
    if revoked:
        adoption = deployment.options.spell_command("apply", "--adopt", ",".join(one.prune_name for one in revoked))
        lines = [*(f"{change}." for change in revoked[:5]), *advise_rotations(deployment, revoked)]
        deployment.result.add_error("\n".join([*lines, f"If the deletion was a mistake, run: {adoption}"]))
    changes = [change for change in changes if not change.is_revoked]
    texts = [str(one) for one in changes if not one.is_removal and (one.is_changed or not one.is_foreign)]
    if texts:
        deployment.result.add_error(
            f"{'. '.join(texts[:5])}. Agents can't update the catalog without their ACL permissions. Run `consulgen "
            "apply`."
        )


def report_replicas(deployment: Deployment, datacenter: str) -> None:
    """Reports the servers whose own data differs. Raises DeployError."""
    if not deployment.list_reachable_servers(datacenter):
        audit = deployment.options.spell_command("exec", "--", "consulgen", "audit")
        deployment.result.notes.append(f"To compare the data of the servers of {datacenter}, run: {audit}")
    for server, names in compare_servers(deployment, datacenter, seconds=CATCH_UP_SECONDS).items():
        repair = deployment.options.spell_command("apply")
        text = f"{describe_gaps(server, names)}. Its next snapshot makes that permanent. To repair it, run: {repair}"
        deployment.result.add_error(text, server.key)


def describe_mesh_ca(deployment: Deployment, datacenter: str) -> str:
    """Returns signs, fails or none."""
    try:
        if read_mesh_root(deployment.apis[datacenter]) is None:
            return "none"
        require_signing(deployment.apis[datacenter])
    except ApiError as error:
        deployment.result.add_error(f"{datacenter}: {error}.")
        return "fails"
    return "signs"


def list_certificates(deployment: Deployment, datacenter: str) -> dict[str, str]:
    """Returns when each one expires that the servers present in a new handshake, or trust.

    A file can have a newer one.
    """

    def ask(host: Host) -> dict[str, str]:
        agent, settings = deployment.agents[host.key], deployment.settings_of(host)
        found = {f"CA file of {host.name}": agent.ca_expires} if agent.ca_expires else {}
        for port, address in agent.tls_ports.items():
            answer = deployment.relays[host.key].read_certificate(address, settings.rpc_tls, port == "RPC")
            if "error" in answer:
                raise DeployError(f"The certificate of {host.name} at {address} can't be read: {answer['error']}.")
            found.update((f"{port} of {host.name}", one.expires) for one in parse_certificates(answer["pem"]))
        return found

    expiries: dict[str, str] = {}
    transport = deployment.apis[datacenter].transport if f"{datacenter}/" in deployment.agents else None
    if isinstance(transport, DirectTransport) and not deployment.is_remote(datacenter):
        expiries.update((transport.name, one.expires) for one in parse_certificates(transport.served_certificate))
    for outcome in deployment.for_each(deployment.list_reachable_servers(datacenter), ask).values():
        if isinstance(outcome, DeployError):
            deployment.result.errors += outcome.problems
        else:
            expiries.update(outcome)
    soon = {name: time for name, time in sorted(expiries.items()) if expires_soon(time)}
    if soon:
        deployment.result.add_error(
            f"These certificates expire soon or have expired, the first on {min(soon.values())[:10]}: "
            f"{list_names(soon)}. Run `consulgen apply`, and do what it lists as pending. If ConsulGen didn't issue "
            "them, replace them, and reload Consul."
        )
    return dict(sorted(expiries.items()))


def expires_soon(time: str) -> bool:
    return time < (datetime.datetime.now(datetime.timezone.utc) + EXPIRY_WARNING).isoformat()


def list_failing_checks(deployment: Deployment, datacenter: str) -> list[str]:
    """Reports the critical health checks, and returns their names. Agents that have failed are reported as members."""
    [checks] = deployment.apis[datacenter].read(call("GET", "health/state/critical", fields=("Node", "CheckID")))
    failing = [f"{check['CheckID']} on {check['Node']}" for check in checks or [] if check["CheckID"] != "serfHealth"]
    if failing:
        deployment.result.add_error(f"{datacenter} has failing health checks: {list_names(failing)}.")
    return failing


def count_members(deployment: Deployment, datacenter: str, members: Members) -> dict[str, int]:
    """Counts the members that are alive by version, and the others by status."""
    clients = [host for host in deployment.contract.clients_in(datacenter) if not host.optional]
    problems = [text for text in (describe_membership(host, members) for host in clients) if text]
    if problems:
        deployment.result.add_error(
            f"{list_names(problems, 3)}. A client that has lost all servers joins again only after a restart. To "
            f"repair the hosts, run: {deployment.options.spell_command('apply')}"
        )
    deployment.result.errors += map(Problem, describe_missing_agents(deployment, datacenter, members))
    others = {host.node for host in deployment.contract.unmanaged if not host.managed and not host.optional}
    failed = [member.name for member in members.values() if member.status == FAILED and member.name in others]
    if failed and not deployment.has_only_clients(datacenter):
        deployment.result.add_error(f"These unmanaged hosts have failed: {list_names(failed)}. Start their agents.")
    present = [member for member in members.values() if member.status != LEFT]
    return dict(collections.Counter((member.status == ALIVE and member.version) or member.status for member in present))


def list_outdated(deployment: Deployment, datacenter: str) -> list[str] | None:
    """Returns the hosts whose last successful deployment had other files or secrets than the bundle.

    None for external hosts, whose files no run sees.
    """
    if deployment.contract.is_external:
        if deployment.state[datacenter].sources != [deployment.bundle.read_source()]:
            command = deployment.options.spell_command("apply")
            deployment.result.add_error(f"This inventory isn't deployed to {datacenter}. Run: {command}")
        return None
    outdated = []
    for host in deployment.contract.hosts.values():
        record = deployment.state.find_record(host)
        if host.datacenter == datacenter and (record is None or record.hash != compute_hash(deployment, host)):
            outdated.append(host)
    required = [host.name for host in outdated if not host.optional]
    if required and deployment.state[datacenter].hosts:
        deployment.result.add_error(
            f"The bundle has changes that aren't deployed to {list_names(required)}. Run `consulgen apply`."
        )
    elif required:
        deployment.result.add_error(f"Nothing was deployed to {datacenter} yet, or no server has a record of it.")
    return [host.name for host in outdated]


def find_backup(deployment: Deployment, datacenter: str) -> tuple[Answer, int | None]:
    """Whether a server has a backup, and the age of the newest one that the run can see, in seconds."""
    servers = [host for host in deployment.contract.servers_in(datacenter) if deployment.settings_of(host).backup_dir]
    if not servers:
        return Answer.NO if deployment.contract.servers_in(datacenter) else Answer.UNKNOWN, None
    origin = deployment.state[datacenter].origin
    ages = [int(backup.age) for backup in list_backups(deployment, datacenter) if backup.origin == origin]
    age = min(ages, default=None)
    if any(host.key not in deployment.inspections for host in servers):
        # That server can have the newest one, and is an error anyway.
        return Answer.UNKNOWN if age is None else Answer.YES, age
    if age is None:
        deployment.result.add_error(f"No server of {datacenter} has a backup.")
    elif age > max(deployment.settings_of(host).backup_max_age for host in servers):
        deployment.result.add_error(f"The newest backup of {datacenter} is more than three intervals old.")
    return Answer.NO if age is None else Answer.YES, age


def describe_expiry(deployment: Deployment) -> Json | None:
    expiries = [deployment.secrets_of(name).find_next_expiry() for name in deployment.datacenters]
    first = min(filter(None, expiries), default=None)
    if first is None:
        return None
    if expires_soon(first[0]):
        deployment.result.add_error(f"{first[1]} expires on {first[0][:10]}. Renew it with `consulgen apply`.")
    return {"time": first[0], "secret": first[1]}


def format_datacenter(data: Json) -> Iterator[tuple[str, str]]:
    yield "leader", data["leader"] or describe_absence(data["has_leader"])
    if data["voters"] is not None:
        yield "voters", f"{list_names(data['voters'])} (tolerates {count(data['failure_tolerance'], 'failure')})"
    if data["leader"]:
        yield "failing checks", format_names(data["failing_checks"], 3)
        yield "mesh CA", data["mesh_ca"] or "unknown"
    members = (data["members"] or {}).items()
    counts = (f"{number} on {name}" if name[0].isdigit() else f"{number} {name}" for name, number in members)
    yield "members", ", ".join(counts) or "unknown"
    yield "old files", format_names(data["outdated_hosts"])
    for name, pool in data.get("pools", {}).items():
        old = f"{pool['old_files']} with old files, {pool['old_secrets']} with old secrets"
        yield f"pool {name}", f"{count(pool['machines'], 'machine')}, {old}"
    for name, time in sorted(data["certificates"].items(), key=lambda item: item[1])[:1]:
        yield "certificates", f"valid until {time[:10]} or later ({name})"
    for name, size in sorted(data["free_bytes"].items(), key=lambda item: item[1])[:1]:
        yield "free space", f"{size / 10**9:.1f} GB or more ({name})"
    minutes = (data["backup_age_seconds"] or 0) // 60
    age = count(minutes, "minute") if minutes < 120 else count(minutes // 60, "hour")
    yield "last backup", describe_absence(data["has_backup"]) if data["backup_age_seconds"] is None else f"{age} ago"


def describe_absence(answer: str) -> str:
    return "none" if Answer(answer) is Answer.NO else "unknown"


def format_names(names: list[str] | None, limit: int = 8) -> str:
    return "unknown" if names is None else list_names(names, limit) or "none"
