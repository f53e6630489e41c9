"""Keeps the deployment state up to date."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from dataclasses import dataclass

from ..consul.api import call
from ..consul.entries import find_tenancy
from ..consul.origin import Origin, call_origin
from ..consul.raft import find_ip, find_peer
from ..contract import Cluster, Host, parse_version
from ..deployment import Deployment
from ..leftovers import list_leftovers
from ..needs import list_addresses, list_admitted
from ..rollout import record_success
from ..state import HostRecord, SecretHistory, identify
from .leaderless import has_lost_all_data
from .step import Step
from .survey import create_kv_store


def decide_intent(run: Deployment) -> Iterator[Step]:
    yield RecordIntent()


def decide_secrets(run: Deployment) -> Iterator[Step]:
    yield RecordSecrets()


def decide_origin(run: Deployment) -> Iterator[Step]:
    for datacenter in run.statuses:
        if run.contract.servers_in(datacenter) or run.contract.server_pool:
            yield RecordOrigin(datacenter)


def decide_result(run: Deployment) -> Iterator[Step]:
    yield RecordResult()


class RecordIntent(Step):
    """Comes before the changes, so that a later run can remove what a killed one has installed."""

    def run(self, run: Deployment) -> None:
        for host in list_present_hosts(run):
            record_host(run, host).admits_others |= bool(list_admitted(run, host, run.old_hosts))
        for datacenter in run.datacenters:
            record_objects(run, datacenter)
            if datacenter in run.statuses and has_lost_all_data(run, datacenter):
                run.state[datacenter].origin = ""
            record_peers(run, datacenter)
            if not run.is_restoring(datacenter):
                run.state[datacenter].unfinished = ""  # The operator has given it up.
        for cluster in run.clusters:
            record_owners(run, cluster)
            histories = run.state[cluster.primary_datacenter].secrets
            for reference, fingerprint in run.secrets_of(cluster.primary_datacenter).list_fingerprints().items():
                history = histories.setdefault(reference, SecretHistory([]))
                if fingerprint not in history.fingerprints:
                    history.fingerprints.append(fingerprint)
        copies = {inspection.state for key, inspection in run.inspections.items() if key in run.contract.hosts}
        run.save_state(even_if_unchanged=len(copies) > 1)


def list_present_hosts(run: Deployment) -> list[Host]:
    """The compared hosts, and the load balancers that share their files."""
    machines = {host.machine for host in run.hosts if not host.is_agent}
    return [host for host in run.scope if host.key in run.reports or (not host.is_agent and host.machine in machines)]


def record_host(run: Deployment, host: Host) -> HostRecord:
    hosts = run.state[host.datacenter].hosts
    if identify(host) not in hosts:
        hosts[identify(host)] = HostRecord(
            host.datacenter, host.name, host.identity, host.role, host.node, host.address
        )
    record = hosts[identify(host)]
    record.raft = host.raft
    record.wan_address = host.wan_address
    record.votes = host.votes
    record.unit = record.unit or run.settings_of(host).unit
    record.machine = run.machine_names[host.key]
    return record


def record_objects(run: Deployment, datacenter: str) -> None:
    state = run.state[datacenter]
    state.cluster_id = run.secrets_of(datacenter).cluster_id
    for name, entry in run.bundle.read_entries(datacenter).items():
        state.entries.setdefault(name, {"written": "", "stored": "", "tenancy": find_tenancy(entry)})
    for path in run.bundle.read_external_services(datacenter):
        if f"{datacenter}/{path.partition('/')[0]}" in run.reports:
            state.services.setdefault(path, {"written": "", "stored": ""})
    state.autopilot = sorted({*state.autopilot, *run.contract.autopilot.get(datacenter, [])})


def record_owners(run: Deployment, cluster: Cluster) -> None:
    acl = run.bundle.read_acl(cluster)
    owners = run.state[cluster.primary_datacenter].owners
    for kind, key in (("policy", "policies"), ("role", "roles"), ("token", "tokens")):
        for name, item in acl.get(key, {}).items():
            owners[f"{kind}:{name}"] = item.get("owner", "")


def record_peers(run: Deployment, datacenter: str) -> None:
    """Notes which servers have data, so that no later run starts them empty without a leader."""
    status = run.statuses.get(datacenter)
    for record in run.state[datacenter].hosts.values() if status else ():
        member = status.members.get(record.node.lower()) if status and find_peer(status.peers, record) else None
        if member and member.address in (record.address, find_ip(record.raft)) and not run.state.is_lost(record):
            record.node_id = member.node_id


def record_node_id(run: Deployment, server: Host) -> None:
    """For a server that has just become a peer."""
    record = run.state.find_record(server)
    if record and run.settings_of(server).has_service_manager:
        api = run.api_of(server)
        [agent] = run.retry(f"{server.name} answers", lambda: api.read(call("GET", "agent/self")))
        record.node_id = agent["Config"]["NodeID"]


class RecordSecrets(Step):
    """All reachable hosts have their secrets. Until now, going back to the old ones needed no confirmation."""

    def run(self, run: Deployment) -> None:
        for cluster in run.clusters:
            current = run.secrets_of(cluster.primary_datacenter).list_fingerprints()
            histories = run.state[cluster.primary_datacenter].secrets
            positions = {
                name: history.fingerprints.index(current[name]) if name in current else len(history.fingerprints)
                for name, history in histories.items()
            }
            changed = {name for name, position in positions.items() if position != histories[name].settled}
            if changed and run.is_limited:
                others = [host for host in run.contract.hosts.values() if host.key not in run.reports]
                changed &= list_references(run, run.hosts) - list_references(run, others)
            if any(record.machine for record in run.old_hosts):
                changed &= set(current)  # A host that is left over still has its secrets.
            for name in changed:
                histories[name].settled = positions[name]
        run.save_state()


def list_references(run: Deployment, hosts: list[Host]) -> set[str]:
    return {reference for host in hosts for reference in run.settings_of(host).sources.values()}


@dataclass
class RecordOrigin(Step):
    """The key in the KV store wins, because it belongs to the data. The state has the ID if somebody deletes it."""

    datacenter: str

    def run(self, run: Deployment) -> None:
        status, state = run.statuses[self.datacenter], run.state[self.datacenter]
        state.origin = status.origin.id if status.origin else state.origin or uuid.uuid4().hex[:8]
        versions = [parse_version(member.version) for member in status.members.values() if member.is_server]
        version = ".".join(map(str, max(versions)))
        servers = ",".join(list_addresses(record for record in state.hosts.values() if record.is_server))
        origin = Origin(self.datacenter, state.origin, run.contract.name, version, state.cluster_id, servers)
        if origin != status.origin:
            request = call_origin(run.contract.name, origin)
            run.retry(f"{self.datacenter} accepts a write", lambda: run.apis[self.datacenter].read(request))


class RecordResult(Step):
    def run(self, run: Deployment) -> None:
        for host in list_present_hosts(run):
            record_success(run, host)
            record_host(run, host).admits_others = bool(list_admitted(run, host, run.old_hosts))
        for datacenter in run.statuses:
            if not run.is_limited:
                run.state[datacenter].autopilot = run.contract.autopilot.get(datacenter, [])
        source = run.bundle.read_source()
        if not run.is_limited and not run.result.errors and not list_leftovers(run) and source != run.state.source:
            run.state.source = source
            run.state.source_serial += 1
        run.save_state()
        for datacenter in run.unmarked_states:
            run.retry(f"{datacenter} accepts a write", create_kv_store(run, datacenter).mark_as_on_disks)
