"""The end of a deployment's output: what is left over, what only a person can do, and one last line."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ..hosts.report import Action
from ..model.errors import count, list_names
from ..policy.differences import describe_keyring
from ..policy.external import list_external_tasks
from ..policy.facts import Facts
from ..policy.federation import describe_returned_datacenters, describe_unexpected_datacenters
from ..policy.gossip import lacks_gossip_key, list_pending_key_steps
from ..policy.host_actions import describe_interrupted
from ..policy.leftovers import describe_leftovers, list_leftovers, summarize_leftovers
from ..policy.observations import Observations
from ..policy.pools import list_pool_tasks, list_unknown_members
from ..policy.secondaries import describe_losses
from ..policy.tokens import skips_acl_objects
from ..run.operator import Result
from ..run.run import Run


def finish_result(run: Run, deploys: bool, is_complete: bool) -> Result:
    """Completes the run's result, and hides the secrets in it.

    deploys: the command installs the bundle. is_complete: all of its phases have run.
    """
    result = run.result
    if deploys:
        add_remaining_work(run, is_complete)
    # `apply --check` fails for any difference. The playbook does so only with consulgen_fail_on_drift, as an error.
    has_differences = bool(run.progress.difference_count and run.options.launcher)
    result.has_succeeded = not result.errors and (is_complete or run.options.is_check) and not has_differences
    if deploys:
        result.summary = summarize(run.facts, result)
    else:
        fallback = "failed." if run.progress.has_started else "Nothing was changed."
        result.summary = f"{run.contract.name}: {result.summary or fallback}"
    result.changed_machines += [run.machine_names[key] for key in sorted(run.progress.changed)]
    result.failed_machines = [
        run.machine_names[error.subject] for error in result.errors if error.subject in run.machine_names
    ]
    errors_by_text = {error.text: error for error in result.errors}
    result.errors = [replace(error, text=run.facts.hide_secrets(text)) for text, error in errors_by_text.items()]
    result.notes = [run.facts.hide_secrets(text) for text in dict.fromkeys(result.notes)]
    result.pending = [run.facts.hide_secrets(text) for text in dict.fromkeys(result.pending)]
    return result


def add_remaining_work(run: Run, is_complete: bool) -> None:
    result = run.result
    result.notes += [*list_host_notes(run.facts), *list_foreign_members(run.facts)]
    if any(map(run.facts.has_only_clients, run.observed.datacenters)):
        result.notes.append(
            "Without a management token, the run checks only your clients, and not the servers, the keyring or the "
            "permissions of your tokens."
        )
    result.pending += [*list_pending_on_hosts(run.facts), *describe_interrupted(run.facts)]
    if is_complete:
        report_leftovers(run)
        result.pending += [*run.progress.waiting_objects.values(), *list_pending_in_omitted(run.facts)]
    if is_complete or run.options.is_check:
        result.pending += list_ignored_settings(run.observed)
    if is_complete or not run.progress.has_started:  # Old machines of a pool can be why a plan is blocked.
        result.pending += [
            *list_pool_tasks(run.facts),
            *list_pending_key_steps(run.facts),
            *list_external_tasks(run.facts),
        ]
    if is_complete and run.progress.has_started and not run.options.launcher:
        result.lines += [f"The web UI is at {url}" for url in run.contract.ui_urls]


def summarize(facts: Facts, result: Result) -> str:
    """Returns the last line of a command that deploys."""
    name = facts.contract.name
    progress = facts.progress
    if facts.progress.difference_count:
        return f"{name}: {count(facts.progress.difference_count, 'difference')} from the bundle. Nothing was changed."
    counts = (
        f"{count(len(progress.changed), 'host')} changed, {len(progress.removed)} removed, "
        f"{count(progress.consul_changes, 'change')} in Consul"
    )
    if result.errors:
        return f"{name}: failed. {counts if progress.has_started else 'Nothing was changed'}."
    if not result.has_succeeded:
        return f"{name}: Nothing was changed."
    ending = ", except for what is pending" if result.pending else ""
    if facts.contract.is_external:
        return f"The objects of {name} are up to date{ending}. This run hasn't checked the hosts' files."
    if facts.options.launcher and facts.options.command == "deploy":  # `apply` has already shown each change.
        if facts.selection.is_limited or facts.selection.omitted_datacenters:
            selection = "hosts" if facts.selection.is_limited else "datacenters"
            return f"The selected {selection} of {name} are up to date{ending}."
        return f"{name} is up to date{ending}."
    subject = "The cluster matches"
    if facts.selection.is_limited or facts.selection.skipped_host_count:
        subject = "The hosts within the limit match" if facts.selection.is_limited else "The checked hosts match"
    elif facts.selection.omitted_datacenters:
        subject = "The selected datacenters match"
    return f"{name}: {counts if progress.has_started else 'nothing to do'}. {subject} the bundle{ending}."


def report_leftovers(run: Run) -> None:
    """Reports what the cluster still has, and the bundle doesn't. That is an error, except in a run with --limit."""
    leftovers = list_leftovers(run.facts)
    if run.selection.is_limited:
        texts = summarize_leftovers(leftovers)
        if any(describe_keyring(run.facts, name) for name in run.observed.datacenters):
            texts.append("The gossip keyring isn't rotated")
        texts += [
            f"The ACL objects of {name} weren't checked"
            for name in run.observed.datacenters
            if skips_acl_objects(run.facts, name)
        ]
        run.result.notes += [f"{text}, because of --limit." for text in texts]
    elif leftovers:
        run.result.add_error(describe_leftovers(run.options, leftovers))


def group_hosts(sentences: Iterable[tuple[str, str]]) -> list[str]:
    """Takes pairs of a host's name and a sentence. Returns each sentence once, with the names in place of "HOSTS"."""
    groups: dict[str, dict[str, None]] = {}
    for name, sentence in sentences:
        groups.setdefault(sentence, {})[name] = None
    return [sentence.replace("HOSTS", list_names(names), 1) for sentence, names in groups.items()]


def list_host_notes(facts: Facts) -> list[str]:
    sentences = list(facts.progress.unverified)
    for host, report in facts.progress.reports:
        if report.action is Action.RELOAD and not facts.bundle.settings_of(host).has_log:
            text = (
                "Can't verify that Consul on HOSTS accepted the reload, because its log is unavailable. Set "
                "`service_manager.log`."
            )
            sentences.append((host.name, text))
        if report.old_files_archive:
            sentences.append(
                (host.name, f"The original files of HOSTS are archived there in {report.old_files_archive}.")
            )
    for host in facts.compared_hosts:
        for path in facts.observed.reports[host.key].foreign_files:
            sentences.append((host.name, f"On HOSTS, Consul also reads {path}, which ConsulGen didn't write."))
    return group_hosts(sentences)


def list_foreign_members(facts: Facts) -> Iterator[str]:
    for datacenter, status in facts.observed.datacenters.items():
        names = list_unknown_members(facts, datacenter)
        has_hosts = facts.contract.servers_in(datacenter) or facts.contract.clients_in(datacenter)
        if names and (has_hosts or facts.contract.pools or facts.contract.external):
            yield f"{datacenter} has members that aren't in the inventory: {list_names(names)}."
        yield from describe_unexpected_datacenters(facts.contract, facts.state, status.wan_members)
        yield from describe_returned_datacenters(facts, status.wan_members)


def list_pending_on_hosts(facts: Facts) -> list[str]:
    """Returns what a person must still do on the hosts. ConsulGen never starts, stops or reloads an application."""
    sentences = []
    for host in facts.compared_hosts:
        report = facts.observed.reports[host.key]
        for app in report.apps_without_user:
            text = f"Create the user of {app} on HOSTS, and deploy again. Until then, only root can read its token."
            sentences.append((host.name, text))
        if host.key not in facts.progress.applied:
            sentences += [(host.name, f"On HOSTS: {text}") for text in report.manual_tasks]
    for host, report in facts.progress.reports:
        sentences += [(host.name, f"On HOSTS: {text}") for text in report.manual_tasks]
        for line in report.apps:
            need, _, app = line.partition(" ")
            if need == "restart":
                sentences.append((host.name, f"Start or restart {app} on HOSTS, because its files have changed."))
            elif f"restart {app}" not in report.apps:  # A restart also does what a reload would.
                sentences.append((host.name, f"Reload {app} on HOSTS, because its files have changed."))
    return group_hosts([*sentences, *list_reloads_for_permissions(facts)])


def list_reloads_for_permissions(facts: Facts) -> Iterator[tuple[str, str]]:
    """Yields a host's name and a sentence for each app that notices its changed permissions only at a reload."""
    if not facts.progress.written_objects:
        return
    already_listed = {
        (host.key, line.partition(" ")[2]) for host, report in facts.progress.reports for line in report.apps
    }
    for cluster in facts.clusters:
        acl = facts.bundle.read_acl(cluster)
        written = {name for datacenter, name in facts.progress.written_objects if datacenter in cluster.datacenters}
        for name, token in acl.get("tokens", {}).items():
            reload = token.get("reload")
            if not reload or (token.get("owner"), reload["app"]) in already_listed:
                continue
            used = {f"token:{name}", *(f"policy:{policy}" for policy in token["policies"])}
            for role in token.get("roles", []):
                policies = acl.get("roles", {}).get(role, {}).get("policies", [])
                used |= {f"role:{role}", *(f"policy:{policy}" for policy in policies)}
            if used & written:
                yield reload["host"], f"Reload {reload['app']} on HOSTS, because its permissions have changed."


def list_pending_in_omitted(facts: Facts) -> Iterator[str]:
    """Yields what is still to do in the datacenters that --datacenter has left out."""
    if not facts.selection.omitted_datacenters:
        return
    yield (
        f"This run skipped {list_names(facts.selection.omitted_datacenters)}. Deploy all datacenters once they are "
        "reachable."
    )
    for cluster in facts.contract.clusters:
        omitted = [name for name in cluster.datacenters if name in facts.selection.omitted_datacenters]
        if omitted and facts.progress.revoked_tokens and cluster in facts.clusters:
            tokens = list_names(dict.fromkeys(facts.progress.revoked_tokens))
            yield f"These revoked tokens may still work in {list_names(omitted)}: {tokens}."
            yield (
                "If an application there has registered a service with one of them, register it again with another "
                "token."
            )
        if omitted and lacks_gossip_key(facts, cluster.primary_datacenter):
            yield f"The old gossip key stays in use, because {list_names(omitted)} would not get the new one."
        yield from (f"{text}." for text in describe_losses(facts, cluster.primary_datacenter))


def list_ignored_settings(observed: Observations) -> Iterator[str]:
    for datacenter, status in observed.datacenters.items():
        if status.ignored_ca_keys:
            yield (
                f"{datacenter} ignores {list_names(status.ignored_ca_keys)} of `connect`, which Consul reads only at "
                "its first start. Change it with `consul connect ca set-config`."
            )
