"""Records each stage of a host's change in the deployment state, so that the next run can finish that change.

Before the change, the host gets an `Attempt` with what works there. Once the host has passed its health gate, its
`HostRecord` gets the new files, and the attempt is deleted.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ...hosts.installer import InstallOptions
from ...hosts.report import Action, Report
from ...model.contract import Host
from ...model.secrets import derive_accessor
from ...model.state import Attempt, HostRecord, abbreviate_source, identify
from ...policy.addresses import describe_address_source, find_address_to_keep
from ...policy.facts import Facts
from ...policy.host_actions import compute_host_hash
from ...policy.install_options import list_server_addresses
from ...policy.tokens import find_management_token, joins_without_proxy_tokens, list_token_accessors
from ...policy.trust import find_issuer, list_trusted_cas
from ...run.run import Run
from ..health.checks import read_attempts
from ..health.instances import add_instance_counts


def record_attempts(run: Run, datacenter: str, hosts: Sequence[Host]) -> None:
    """Reads what is healthy on the hosts before they change, and records it. Raises TimedOut.

    A retry must also pass the gate of the first attempt. Otherwise, it would take what that attempt broke as normal.
    """
    attempts = add_instance_counts(run, datacenter, read_attempts(run.connections, datacenter, hosts))
    for host, attempt in attempts.items():
        earlier = run.state.find_attempt(host)
        if earlier:
            attempt = replace(
                attempt,
                was_member=attempt.was_member or earlier.was_member,
                healthy=sorted({*attempt.healthy, *earlier.healthy}),
                instances={**attempt.instances, **earlier.instances},
                check_seconds=max(attempt.check_seconds, earlier.check_seconds),
            )
        run.state.set_attempt(host, replace(attempt, address=find_address_to_keep(run.facts, host)))


def record_ungated_attempts(run: Run, hosts: Sequence[Host]) -> list[Host]:
    """Records an attempt for each server that has data, and gets new files while its datacenter has no leader.

    Returns these servers. They must pass a gate later, once there is a leader.
    """
    servers = []
    for host in hosts:
        report = run.observed.reports[host.key]
        if host.is_server and report.has_data and report.changed_files:
            attempt = run.state.find_attempt(host) or Attempt(was_member=False, healthy=[])
            run.state.set_attempt(host, replace(attempt, is_rolled_back=False))
            servers.append(host)
    return servers


def record_tokens_and_restarts(run: Run, options: Mapping[Host, InstallOptions]) -> None:
    """Records the hosts' new tokens and second restarts in advance, because the run can be killed during the change."""
    for host in options:
        record = run.state.find_record(host)
        if record is None:
            continue
        record = replace(record, tokens=sorted({*record.tokens, *list_token_accessors(run.facts, host)}))
        if options[host].with_initial_token or may_have_bootstrapped(run.facts, host, record):
            record = replace(record, initial_token=derive_accessor(find_management_token(run.facts, host.datacenter)))
        if needs_second_start(run.facts, host, options[host]):
            record = replace(record, must_restart=True)
        run.state.update_record(record)


def may_have_bootstrapped(facts: Facts, host: Host, record: HostRecord) -> bool:
    """Whether another tool may have started this server with the management token, from `export --new-cluster`."""
    report = facts.observed.reports[host.key]
    if record.hash or record.initial_token or not facts.bundle.settings_of(host).takes_initial_token:
        return False
    return report.is_copy or report.has_initial_token


def needs_second_start(facts: Facts, host: Host, options: InstallOptions) -> bool:
    """Whether this change starts a server before it has the tokens of its proxies, so that it must restart later."""
    if options.with_initial_token:
        return bool(facts.bundle.settings_of(host).proxies)
    return joins_without_proxy_tokens(facts, host)


def record_installation(run: Run, host: Host, options: InstallOptions, report: Report) -> None:
    """Notes that install.sh has given the host its files. The host hasn't passed its health gate yet."""
    run.progress.applied.add(host.key)
    run.progress.reports.append((host, report))
    if report.action is not Action.NONE:
        run.progress.changed.add(host.key)
    if options.with_initial_token:
        run.progress.with_initial_token.add(host.key)

    record = run.state.find_record(host)
    if record and report.action in (Action.START, Action.RESTART):
        must_restart = needs_second_start(run.facts, host, options)
        initial_token = record.initial_token if options.with_initial_token else ""
        run.state.update_record(replace(record, must_restart=must_restart, initial_token=initial_token))
    record_open_tasks(run, host, report)


def record_open_tasks(run: Run, host: Host, report: Report) -> None:
    """Records whether a person must still do something on the host."""
    record = run.state.find_record(host)
    if record:
        has_open_tasks = bool(report.apps_without_user or report.manual_tasks or report.unrepairable)
        run.state.update_record(replace(record, has_open_tasks=has_open_tasks))


def record_success(run: Run, host: Host) -> None:
    """Records that the host works with the bundle's files and secrets, which ends its attempt."""
    run.state[host.datacenter].attempts.pop(identify(host), None)
    record = run.state.find_record(host)
    if record:
        run.state.update_record(create_passed_record(run.facts, host, record))


def create_passed_record(facts: Facts, host: Host, record: HostRecord) -> HostRecord:
    """Returns the host's record with what the bundle gives the host."""
    record = replace(
        record,
        tokens=list_token_accessors(facts, host),
        source=abbreviate_source(facts.bundle.read_source()),
        address_source=describe_address_source(host),
    )
    new_hash = compute_host_hash(facts, host)
    if record.hash == new_hash:
        return record
    secrets = facts.secrets[host.datacenter]
    settings = facts.bundle.settings_of(host)
    expiries = [secrets.find_expiry(reference) for reference in settings.sources.values()]
    return replace(
        record,
        hash=new_hash,
        unit=settings.unit,
        firewall=settings.firewall,
        servers=list_server_addresses(facts.contract, host.datacenter) if settings.firewall else [],
        services=host.services,
        checks={name: checks["hash"] for name, checks in host.checks.items()},
        agent_token=secrets.find_accessor(settings.agent_token) if settings.agent_token else "",
        trusts=list_trusted_cas(facts, host),
        issuer=find_issuer(facts, host),
        expires=min((time for time in expiries if time), default=""),
    )


def record_source(run: Run, datacenter: str) -> None:
    """Records that hosts of the datacenter have got the bundle's inventory.

    Later plans start from the last complete deployment, and from each newer inventory that a host has got.
    """
    state = run.state[datacenter]
    in_use = {record.source for record in state.hosts.values()}
    newer = [source for source in state.sources[1:] if abbreviate_source(source) in in_use]
    state.sources = list(dict.fromkeys([*state.sources[:1], *newer, run.bundle.read_source()]))
