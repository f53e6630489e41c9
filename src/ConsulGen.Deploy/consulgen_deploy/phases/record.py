"""Keeps the deployment state up to date."""

import uuid
from collections.abc import Iterator
from functools import partial

from ..consul.origin import Origin, call_origin
from ..model.contract import Host, parse_version
from ..objects.owned import publish_owned
from ..policy.federation import find_copied_datacenter
from ..policy.host_actions import list_addresses, list_admitted
from ..policy.leftovers import list_leftovers
from ..rollout.host_changes import record_source, record_success
from ..rollout.objects import create_scope
from ..rollout.records import list_present_hosts, record_host
from ..rollout.step import Step
from ..rollout.survey import create_kv_store
from ..run.deployment import Deployment


def decide_origin(deployment: Deployment) -> Iterator[Step]:
    for datacenter in deployment.statuses:
        if deployment.contract.servers_in(datacenter) or deployment.contract.server_pool:
            yield Step(partial(record_origin, deployment, datacenter))


def settle_secrets(deployment: Deployment) -> None:
    """All reachable hosts have their secrets. Until now, going back to the old ones needed no confirmation."""
    for cluster in deployment.clusters:
        current = deployment.secrets_of(cluster.primary_datacenter).list_fingerprints()
        histories = deployment.state[cluster.primary_datacenter].secrets
        positions = {
            name: history.fingerprints.index(current[name]) if name in current else len(history.fingerprints)
            for name, history in histories.items()
        }
        changed = {name for name, position in positions.items() if position != histories[name].settled}
        if changed and (deployment.is_limited or deployment.omitted):
            others = [host for host in deployment.contract.hosts.values() if host.key not in deployment.reports]
            changed &= list_references(deployment, deployment.hosts) - list_references(deployment, others)
        if any(record.machine for record in deployment.old_hosts):
            changed &= set(current)  # A host that is left over still has its secrets.
        for name in changed:
            histories[name].settled = positions[name]
    deployment.save_state()


def list_references(deployment: Deployment, hosts: list[Host]) -> set[str]:
    return {reference for host in hosts for reference in deployment.settings_of(host).sources.values()}


def record_origin(deployment: Deployment, datacenter: str) -> None:
    """The key in the KV store wins, because it belongs to the data. The state has the ID if somebody deletes it."""
    status, state = deployment.statuses[datacenter], deployment.state[datacenter]
    state.origin = status.origin.id if status.origin else state.origin or uuid.uuid4().hex[:8]
    versions = [parse_version(member.version) for member in status.members.values() if member.is_server]
    version = ".".join(map(str, max(versions)))
    servers = ",".join(list_addresses(record for record in state.hosts.values() if record.is_server))
    name, primary = deployment.contract.name, find_copied_datacenter(deployment, datacenter)
    origin = Origin(datacenter, state.origin, name, version, state.cluster_id, servers, primary)
    if origin != status.origin:
        request = call_origin(name, origin)
        deployment.retry(f"{datacenter} to accept a write", lambda: deployment.apis[datacenter].read(request))
    scope = create_scope(deployment, datacenter)
    deployment.retry(f"{datacenter} to accept a write", lambda: publish_owned(scope))


def record_result(deployment: Deployment) -> None:
    for host in list_present_hosts(deployment):
        record_success(deployment, host)
        record = record_host(deployment, host)
        record.admits_others = bool(list_admitted(deployment, host, deployment.old_hosts))
        record.was_left_over &= deployment.is_limited
    is_complete = not deployment.is_limited and not deployment.result.errors and not list_leftovers(deployment)
    for datacenter in deployment.datacenters:
        if is_complete:
            deployment.state[datacenter].sources = [deployment.bundle.read_source()]
        elif deployment.progress.has_started:
            record_source(deployment, datacenter)
    deployment.save_state()
    for datacenter in deployment.unmarked_states:
        deployment.retry(f"{datacenter} to accept a write", create_kv_store(deployment, datacenter).mark_as_on_disks)
