"""Changes hosts: records the attempt, runs install.sh, waits for the health gate, and rolls back what fails it."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from dataclasses import replace

from ..consul.api import call
from ..hosts.installer import Action, InstallOptions, KeyringAction, Report
from ..model.clock import format_utc_now
from ..model.contract import Host, group_by_datacenter
from ..model.errors import ApiError, DeployError, Problem, ProblemKind, Unreachable
from ..model.log import LOG
from ..model.options import FAILING_CHECKS, UNKNOWN_HEALTH
from ..model.ranges import join_ranges
from ..model.state import Attempt, HostRecord, abbreviate_source, identify
from ..objects.acl import derive_accessor
from ..policy.host_actions import (
    compute_hash,
    create_install_options,
    find_repair,
    joins_without_proxy_tokens,
    list_management_tokens,
    list_server_addresses,
    list_token_accessors,
    needs_key_switch,
)
from ..policy.trust import find_issuer, list_trusted
from ..run.deployment import Deployment
from .health import (
    HealthGate,
    await_other_instances,
    list_proxied_services,
    list_tested_checks,
    list_working_services,
    note_health,
)
from .installing import describe_log, run_on_host
from .instances import await_instances, count_instances
from .proxies import await_proxies
from .quorum import await_quorum_without

ROLLBACK_GATE_SECONDS = 20
GATE_RISKS = {ProblemKind.FAILING_CHECK: FAILING_CHECKS, ProblemKind.UNKNOWN_HEALTH: UNKNOWN_HEALTH}


def create_options(
    deployment: Deployment, host: Host, may_restart: bool, with_initial_token: bool = False
) -> InstallOptions:
    options = create_install_options(deployment, host, deployment.old_hosts)
    if options.keyring is KeyringAction.RESET and needs_key_switch(deployment, host):
        options = replace(options, keyring=KeyringAction.SWITCH)
    return replace(
        options, restart=may_restart, repair=find_repair(deployment, host), with_initial_token=with_initial_token
    )


def keep_services_up(deployment: Deployment, hosts: list[Host], restarting: list[Host]) -> None:
    """Returns once these hosts can change without an outage of a service. Raises DeployError.

    restarting: those of them whose agent restarts. The others interrupt only the services whose proxy restarts.
    """
    if deployment.options.command == "restore":  # The catalog is out of date until its restarts are done.
        return
    affected = [host for host in hosts if host in restarting or deployment.reports[host.key].interrupted_proxies]
    agents = [host for host in affected if host.is_agent and host.datacenter in deployment.statuses]
    for datacenter, own in group_by_datacenter(agents).items():
        stopping = [host for host in own if host in restarting]
        names = list_working_services(deployment, datacenter, stopping) if stopping else set()
        for host in own:
            if host not in stopping:
                names |= list_proxied_services(deployment, host)
        await_other_instances(deployment, datacenter, own, sorted(names))


def change_hosts(deployment: Deployment, options: dict[Host, InstallOptions]) -> None:
    """Changes the hosts at the same time. Raises DeployError if one fails, after rolling it back."""
    gated = [host for host in options if host.is_agent and host.datacenter in deployment.statuses]
    for datacenter, own in group_by_datacenter(gated).items():
        record_attempts(deployment, datacenter, own)
    unproven = record_ungated_attempts(
        deployment, [host for host in options if host.datacenter not in deployment.statuses]
    )
    record_tokens(deployment, options)
    deployment.save_state()
    reports, errors = apply_files(deployment, options)
    failures = await_gates(deployment, {host: reports[host] for host in gated if host in reports})
    passed = [host for host in reports if host not in failures and host not in unproven]
    for host in passed:
        tested = list_tested_checks(deployment, host, deployment.state.find_attempt(host))
        deployment.progress.proven_checks.setdefault(host.datacenter, set()).update(tested)
        record_success(deployment, host)
    for datacenter in {host.datacenter for host in passed}:
        record_source(deployment, datacenter)
    outcomes = deployment.for_each(list(failures), lambda host: handle_failure(deployment, host, failures[host]))
    errors += [replace(failures[host], text=f"{failures[host].text} {outcome}") for host, outcome in outcomes.items()]
    if errors:
        raise DeployError(*errors)


def await_gates(deployment: Deployment, reports: dict[Host, Report]) -> dict[Host, Problem]:
    """Waits for the health gates of agents that have just changed.

    Returns why each one has failed after the timeout.
    """
    failures: dict[Host, Problem] = {}
    for datacenter, own in group_by_datacenter(reports).items():
        failures.update(HealthGate(deployment, datacenter, {host: reports[host] for host in own}).find_failures())
        failures.update(await_instances(deployment, datacenter, [host for host in own if host not in failures]))
    return {**failures, **await_proxies(deployment, [host for host in reports if host not in failures])}


def record_tokens(deployment: Deployment, options: dict[Host, InstallOptions]) -> None:
    """Records the hosts' tokens and pending restarts before the hosts change, because the run can be killed."""
    for host in options:
        record = deployment.state.find_record(host)
        if record:
            record.tokens = sorted({*record.tokens, *list_token_accessors(deployment, host)})
        if record and options[host].with_initial_token:
            record.initial_token = derive_accessor(list_management_tokens(deployment, host.datacenter)[0])
        if record and needs_second_start(deployment, host, options[host]):
            record.must_restart = True


def needs_second_start(deployment: Deployment, host: Host, options: InstallOptions) -> bool:
    """Whether this change starts a server without the tokens of its proxies."""
    if options.with_initial_token:
        return bool(deployment.settings_of(host).proxies)
    return joins_without_proxy_tokens(deployment, host)


def handle_failure(deployment: Deployment, host: Host, failure: Problem) -> str:
    """Rolls the host back. Returns sentences about that, and about the way out."""
    if failure.kind in GATE_RISKS:
        option = deployment.options.spell_accept(GATE_RISKS[failure.kind])
        return f"{roll_back(deployment, host)} Fix the cause. To deploy it anyway, add {option}."
    if failure.kind is ProblemKind.REJECTED_UPDATE:
        return f"{roll_back(deployment, host)} Consul keeps new configuration entries. Fix the cause, and deploy again."
    log = describe_log(deployment, host)  # A rollback would add the lines of the old files.
    return f"{log} {roll_back(deployment, host)} Fix the cause, and deploy again.{describe_snapshot(deployment, host)}"


def record_source(deployment: Deployment, datacenter: str) -> None:
    """Records that hosts of the datacenter have got the bundle's inventory.

    Later plans start from the last complete deployment, and from each newer inventory that a host has got.
    """
    state = deployment.state[datacenter]
    in_use = {record.source for record in state.hosts.values()}
    newer = [source for source in state.sources[1:] if abbreviate_source(source) in in_use]
    state.sources = list(dict.fromkeys([*state.sources[:1], *newer, deployment.bundle.read_source()]))


def record_attempts(deployment: Deployment, datacenter: str, hosts: list[Host]) -> None:
    """Records what is healthy on the hosts before they change.

    A retry must pass the gate of the first attempt. Otherwise it would take what that has broken as normal.
    """
    attempts = deployment.state[datacenter].attempts
    new_attempts = note_health(deployment, datacenter, hosts)
    count_instances(deployment, datacenter, new_attempts)
    for host, attempt in new_attempts.items():
        earlier = attempts.get(identify(host))
        if earlier:
            attempt.was_member |= earlier.was_member
            attempt.healthy = sorted({*attempt.healthy, *earlier.healthy})
            attempt.instances.update(earlier.instances)
            attempt.check_seconds = max(attempt.check_seconds, earlier.check_seconds)
        attempts[identify(host)] = attempt


def record_ungated_attempts(deployment: Deployment, hosts: list[Host]) -> list[Host]:
    """Records the changes of a datacenter without a leader, which has no gate.

    Returns the servers with data and new files. They stay unproven.
    """
    servers = [host for host in hosts if host.is_server]
    servers = [
        host for host in servers if deployment.reports[host.key].has_data and deployment.reports[host.key].changed_files
    ]
    for host in servers:
        attempts = deployment.state[host.datacenter].attempts
        attempts.setdefault(identify(host), Attempt(was_member=False, healthy=[])).is_rolled_back = False
    return servers


def apply_files(
    deployment: Deployment, options: dict[Host, InstallOptions]
) -> tuple[dict[Host, Report], list[Problem]]:
    """Returns the reports of the hosts on which install.sh has succeeded, and an error for each of the others."""
    done: list[Host] = []
    display = threading.Lock()

    def apply(host: Host) -> Report:
        arguments = ["apply", "--keep-rollback", *options[host].to_arguments()]
        report = run_on_host(deployment, host, arguments, options[host].with_initial_token)
        if len(options) > 1:
            with display:
                done.append(host)
                deployment.environment.operator.show_wait(f"{len(done)} of {len(options)} hosts done")
        return report

    reports, errors = {}, []
    for host, outcome in deployment.for_each(list(options), apply).items():
        if isinstance(outcome, DeployError):
            errors.append(Problem(f"{outcome}{describe_snapshot(deployment, host)}", subject=host.key))
            attempt = deployment.state.find_attempt(host)
            if attempt and not isinstance(outcome, Unreachable):
                attempt.is_rolled_back = True  # by install.sh
        elif outcome.is_pending:
            text = f"{host.name} has changed during this run, and now needs a restart. Deploy again."
            errors.append(Problem(text, subject=host.key))
        else:
            reports[host] = outcome
            deployment.progress.applied.add(host.key)
            record = deployment.state.find_record(host)
            if options[host].with_initial_token:
                deployment.progress.with_initial_token.add(host.key)
            if record and outcome.action in (Action.START, Action.RESTART):
                record.must_restart = needs_second_start(deployment, host, options[host])
                if not options[host].with_initial_token:
                    record.initial_token = ""
            record_open_tasks(deployment, host, outcome)
    show_changes(deployment, reports)
    return reports, errors


def show_changes(deployment: Deployment, reports: dict[Host, Report]) -> None:
    """Shows one line for all hosts with the same result. The log gets one for each host."""
    names: dict[str, list[str]] = {}
    for host, report in reports.items():
        deployment.progress.reports.append((host, report))
        if report.action is Action.NONE:
            continue
        deployment.progress.changed.add(host.key)
        result = report.summary + (f" (before: {'; '.join(report.problems)})" if report.problems else "")
        LOG.info("%s: %s", host.name, result)
        names.setdefault(result, []).append(host.name)
    for result, alike in names.items():
        deployment.show(f"{join_ranges(alike)}: {result}")


def record_open_tasks(deployment: Deployment, host: Host, report: Report) -> None:
    record = deployment.state.find_record(host)
    if record:
        record.has_open_tasks = bool(report.apps_without_user or report.manual_tasks or report.unrepairable)


def record_success(deployment: Deployment, host: Host) -> None:
    """Notes that the host works with the bundle's files and secrets."""
    deployment.state[host.datacenter].attempts.pop(identify(host), None)
    record = deployment.state.find_record(host)
    new_hash = compute_hash(deployment, host)
    if record is None:
        return
    record.tokens = list_token_accessors(deployment, host)
    record.source = abbreviate_source(deployment.bundle.read_source())
    if record.hash == new_hash:
        return
    secrets, settings = deployment.secrets_of(host.datacenter), deployment.settings_of(host)
    record.hash = new_hash
    record.unit = settings.unit
    record.firewall = settings.firewall
    record.servers = list_server_addresses(deployment.contract, host.datacenter) if settings.firewall else []
    record.services = host.services
    record.checks = {name: checks["hash"] for name, checks in host.checks.items()}
    record.agent_token = derive_accessor(secrets.get(settings.agent_token)) if settings.agent_token else ""
    record.trusts, record.issuer = list_trusted(deployment, host), find_issuer(deployment, host)
    record.expires = min(filter(None, map(secrets.find_expiry, settings.sources.values())), default="")


def roll_back(deployment: Deployment, host: Host) -> str:
    """Returns a sentence about what was done. Raises DeployError if the rollback fails."""
    attempt = deployment.state.find_attempt(host)
    if attempt is None or not attempt.was_member:
        return "The host keeps the new files, because it didn't work before either."
    record = deployment.state.find_record(host)
    if record and record.hash == compute_hash(deployment, host):
        return "The host keeps its files, because it has worked with these files before."
    reason = describe_unusable_secrets(deployment, host, record)
    if reason:
        return f"The host keeps the new files, because {reason}."
    if host.is_server and is_required_for_quorum(deployment, host):
        return "The host keeps the new files, because the datacenter would lose its quorum during a rollback."
    report = run_on_host(deployment, host, ["rollback"])
    if not report.is_rolled_back:
        return "The host has no older files to roll back to."
    attempt.is_rolled_back = True
    deployment.progress.changed.add(host.key)
    return "The change was rolled back."


def describe_unusable_secrets(deployment: Deployment, host: Host, record: HostRecord | None) -> str:
    """Returns why the host must not get its old secrets back. Empty if it may."""
    if record is None:
        return ""
    if record.expires and record.expires < format_utc_now():
        return "its old certificate has expired"
    reference = deployment.settings_of(host).agent_token
    token = deployment.secrets_of(host.datacenter).get(reference) if reference else ""
    if not token or record.agent_token in ("", derive_accessor(token)):
        return ""
    try:
        [response] = deployment.apis[host.datacenter].send(call("GET", "acl/token/{}", record.agent_token))
    except ApiError:
        return ""
    return "its old token was deleted" if response.status in (403, 404) else ""


def is_required_for_quorum(deployment: Deployment, server: Host) -> bool:
    """Whether writes would stop without this server.

    It is false if the datacenter has no leader anyway. The rollback can then only help.
    """
    try:
        await_quorum_without(deployment, server, seconds=ROLLBACK_GATE_SECONDS)
        return False
    except DeployError:
        pass
    try:
        deployment.apis[server.datacenter].read(call("GET", "operator/raft/configuration?consistent"))
        return True
    except ApiError:
        return False


def describe_snapshot(deployment: Deployment, host: Host) -> str:
    snapshot = deployment.state[host.datacenter].first_snapshot
    return f"\nThe snapshot from before this change is {snapshot}." if snapshot and host.is_server else ""


def require_all(outcomes: Mapping[Host, object]) -> None:
    """Raises one DeployError with the errors among these results of Deployment.for_each."""
    errors = [outcome for outcome in outcomes.values() if isinstance(outcome, DeployError)]
    if errors:
        raise DeployError(*(problem for error in errors for problem in error.problems))
