"""The end of a deployment's output: what is left over, what only a person can do, and one last line."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ..hosts.installer import Action
from ..model.errors import count, list_names
from ..policy.differences import describe_keyring
from ..policy.external import list_external_tasks
from ..policy.facts import Facts
from ..policy.federation import describe_losses, describe_returned_datacenters, describe_unexpected_datacenters
from ..policy.host_actions import describe_interrupted, lacks_gossip_key, skips_acl_objects
from ..policy.leftovers import describe_leftovers, list_leftovers
from ..policy.pools import list_pending, list_unknown_members
from ..run.deployment import Deployment
from ..run.operator import Result


def finish_result(deployment: Deployment, deploys: bool, is_complete: bool) -> Result:
    """Completes the run's result, and hides the secrets in it.

    deploys: the command installs the bundle. is_complete: all of its phases have run.
    """
    result = deployment.result
    if deploys:
        add_remaining_work(deployment, is_complete)
    # With --check, the playbook fails for a difference only if it is told to.
    has_differences = bool(deployment.differences and deployment.options.launcher)
    result.has_succeeded = not result.errors and (is_complete or deployment.options.is_check) and not has_differences
    if deploys:
        result.summary = summarize(deployment)
    else:
        fallback = "failed." if deployment.progress.has_started else "Nothing was changed."
        result.summary = f"{deployment.contract.name}: {result.summary or fallback}"
    result.changed_machines += [deployment.machine_names[key] for key in sorted(deployment.progress.changed)]
    result.failed_machines = [
        deployment.machine_names[one.subject] for one in result.errors if one.subject in deployment.machine_names
    ]
    result.errors = [replace(error, text=deployment.hide_secrets(error.text)) for error in dict.fromkeys(result.errors)]
    for texts in (result.notes, result.pending):
        texts[:] = [deployment.hide_secrets(text) for text in dict.fromkeys(texts)]
    return result


def add_remaining_work(deployment: Deployment, is_complete: bool) -> None:
    result = deployment.result
    result.notes += [*list_host_notes(deployment), *list_foreign_members(deployment)]
    if any(map(deployment.has_only_clients, deployment.statuses)):
        result.notes.append(
            "Without a management token, the run checks only your clients, and not the servers, the keyring or the "
            "permissions of your tokens."
        )
    result.pending += [*list_pending_on_hosts(deployment), *describe_interrupted(deployment)]
    if is_complete:
        report_leftovers(deployment)
        result.pending += [*deployment.progress.waiting_objects.values(), *list_pending_in_omitted(deployment)]
    if is_complete or deployment.options.is_check:
        result.pending += list_ignored_settings(deployment)
    if is_complete or not deployment.progress.has_started:  # Old machines of a pool can be why a plan is blocked.
        result.pending += [*list_pending(deployment), *list_external_tasks(deployment)]
    if is_complete and deployment.progress.has_started and not deployment.options.launcher:
        result.lines += [f"The web UI is at {url}" for url in deployment.contract.ui_urls]


def summarize(deployment: Deployment) -> str:
    """Returns the last line of a command that deploys."""
    name, result, progress = deployment.contract.name, deployment.result, deployment.progress
    if deployment.differences:
        return f"{name}: {count(deployment.differences, 'difference')} from the bundle. Nothing was changed."
    counts = (
        f"{count(len(progress.changed), 'host')} changed, {len(progress.removed)} removed, "
        f"{count(progress.consul_changes, 'change')} in Consul"
    )
    if result.errors:
        return f"{name}: failed. {counts if progress.has_started else 'Nothing was changed'}."
    if not result.has_succeeded:
        return f"{name}: Nothing was changed."
    ending = ", except for what is pending" if result.pending else ""
    if deployment.contract.is_external:
        return f"The objects of {name} are up to date{ending}. This run hasn't checked the hosts' files."
    if deployment.options.launcher and deployment.options.command == "deploy":  # It has shown each change.
        if deployment.is_limited or deployment.omitted:
            selection = "hosts" if deployment.is_limited else "datacenters"
            return f"The selected {selection} of {name} are up to date{ending}."
        return f"{name} is up to date{ending}."
    subject = "The cluster matches"
    if deployment.is_limited or deployment.skipped_hosts:
        subject = "The hosts within the limit match" if deployment.is_limited else "The checked hosts match"
    elif deployment.omitted:
        subject = "The selected datacenters match"
    return f"{name}: {counts if progress.has_started else 'nothing to do'}. {subject} the bundle{ending}."


def report_leftovers(deployment: Deployment) -> None:
    leftovers = list_leftovers(deployment)
    if deployment.is_limited:
        texts = [leftover.difference.text for leftover in leftovers]
        if any(describe_keyring(deployment, name) for name in deployment.statuses):
            texts.append("The gossip keyring isn't rotated")
        texts += [
            f"The ACL objects of {name} weren't checked"
            for name in deployment.statuses
            if skips_acl_objects(deployment, name)
        ]
        deployment.result.notes += [f"{text}, because of --limit." for text in texts]
    elif leftovers:
        deployment.result.add_error(describe_leftovers(deployment.options, leftovers))


def group_hosts(sentences: Iterable[tuple[str, str]]) -> list[str]:
    """Joins the names of the hosts that have the same sentence. `HOSTS` stands for them."""
    groups: dict[str, dict[str, None]] = {}
    for name, sentence in sentences:
        groups.setdefault(sentence, {})[name] = None
    return [sentence.replace("HOSTS", list_names(names), 1) for sentence, names in groups.items()]


def list_host_notes(facts: Facts) -> list[str]:
    sentences = list(facts.progress.unverified)
    for host, report in facts.progress.reports:
        if report.action is Action.RELOAD and not facts.settings_of(host).has_log:
            text = (
                "Can't verify that Consul on HOSTS accepted the reload, because its log is unavailable. Set "
                "`service_manager.log`."
            )
            sentences.append((host.name, text))
        if report.old_files_archive:
            sentences.append(
                (host.name, f"The original files of HOSTS are archived there in {report.old_files_archive}.")
            )
    for host in facts.hosts:
        for path in facts.reports[host.key].foreign_files:
            sentences.append((host.name, f"On HOSTS, Consul also reads {path}, which ConsulGen didn't write."))
    return group_hosts(sentences)


def list_foreign_members(facts: Facts) -> Iterator[str]:
    for datacenter, status in facts.statuses.items():
        names = list_unknown_members(facts, datacenter)
        has_hosts = facts.contract.servers_in(datacenter) or facts.contract.clients_in(datacenter)
        if names and (has_hosts or facts.contract.pools or facts.contract.external):
            yield f"{datacenter} has members that aren't in the inventory: {list_names(names)}."
        yield from describe_unexpected_datacenters(facts, status.wan_members)
        yield from describe_returned_datacenters(facts, status.wan_members)


def list_pending_on_hosts(facts: Facts) -> list[str]:
    """Returns what a person must still do on the hosts.

    ConsulGen never starts or stops an app. A restart also does what a reload would.
    """
    sentences = []
    for host in facts.hosts:
        report = facts.reports[host.key]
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
            elif f"restart {app}" not in report.apps:
                sentences.append((host.name, f"Reload {app} on HOSTS, because its files have changed."))
    return group_hosts([*sentences, *list_reloads_for_permissions(facts)])


def list_reloads_for_permissions(facts: Facts) -> Iterator[tuple[str, str]]:
    """Yields a host's name and a sentence for each app that notices its changed permissions only at a reload."""
    if not facts.progress.written_objects:
        return
    listed = {(host.key, line.partition(" ")[2]) for host, report in facts.progress.reports for line in report.apps}
    for cluster in facts.clusters:
        acl = facts.bundle.read_acl(cluster)
        written = {name for datacenter, name in facts.progress.written_objects if datacenter in cluster.datacenters}
        for name, token in acl.get("tokens", {}).items():
            reload = token.get("reload")
            if not reload or (token.get("owner"), reload["app"]) in listed:
                continue
            used = {f"token:{name}", *(f"policy:{policy}" for policy in token["policies"])}
            for role in token.get("roles", []):
                policies = acl.get("roles", {}).get(role, {}).get("policies", [])
                used |= {f"role:{role}", *(f"policy:{policy}" for policy in policies)}
            if used & written:
                yield reload["host"], f"Reload {reload['app']} on HOSTS, because its permissions have changed."


def list_pending_in_omitted(facts: Facts) -> Iterator[str]:
    if not facts.omitted:
        return
    yield f"This run skipped {list_names(facts.omitted)}. Deploy all datacenters once they are reachable."
    for cluster in facts.contract.clusters:
        omitted = [name for name in cluster.datacenters if name in facts.omitted]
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


def list_ignored_settings(facts: Facts) -> Iterator[str]:
    for datacenter, status in facts.statuses.items():
        if status.ignored_ca_keys:
            yield (
                f"{datacenter} ignores {list_names(status.ignored_ca_keys)} of `connect`, which Consul reads only at "
                "its first start. Change it with `consul connect ca set-config`."
            )
