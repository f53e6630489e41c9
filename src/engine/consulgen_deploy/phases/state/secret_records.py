"""Records which values of the secrets a cluster has. The deployment state gets only their fingerprints.

Each operator has an own copy of the secrets directory. With these records, policy/secrets.py notices a copy that is
older than the cluster. A secret is "settled" once all hosts have its newest value.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...model.bundle import Bundle
from ...model.contract import Host
from ...model.state import SecretHistory
from ...policy.external import list_awaiting_hosts
from ...policy.facts import Facts
from ...policy.gossip import fingerprint_gossip_key
from ...policy.secrets import list_cluster_ids
from ...run.run import Run


def record_secrets(run: Run, datacenter: str) -> None:
    """Records the values that the run is about to deploy, so that no colleague replaces them with older ones.

    The primary datacenter has this record. A secondary has its own only after a run that has left the primary out.
    """
    histories = run.state[datacenter].secrets
    primary = run.contract.primary_of(datacenter)
    if datacenter != primary and primary in run.selection.datacenters:
        histories.clear()
        return
    secrets = run.secrets[datacenter]
    for reference, lineage in secrets.list_lineages().items():
        settled = histories[reference].settled if reference in histories else ""
        # A new secret is settled at once, because no host can have an older value of it.
        histories[reference] = SecretHistory(lineage, settled or lineage[-1], secrets.has_previous(reference))


def settle_secrets(run: Run) -> None:
    """Records which secrets all hosts have in their newest value, and which secrets no host has any more."""
    for cluster in run.facts.clusters:
        fingerprints = run.secrets[cluster.primary_datacenter].list_fingerprints()
        histories = run.state[cluster.primary_datacenter].secrets
        for reference in list_newly_settled_secrets(run.facts, cluster.primary_datacenter):
            histories[reference] = replace(histories[reference], settled=fingerprints.get(reference, ""))
    run.save_state()


def list_newly_settled_secrets(facts: Facts, primary: str) -> set[str]:
    """Returns the references of the secrets that this run has changed or removed on all hosts that had them."""
    fingerprints = facts.secrets[primary].list_fingerprints()
    histories = facts.state[primary].secrets
    changed = {name for name, history in histories.items() if history.settled != fingerprints.get(name, "")}
    # A run for some of the hosts settles only the secrets that no other host has.
    if changed and (facts.selection.is_limited or facts.selection.omitted_datacenters):
        others = [host for host in facts.contract.hosts.values() if host.key not in facts.observed.reports]
        changed &= list_references(facts.bundle, facts.compared_hosts) - list_references(facts.bundle, others)
    # An old host that wasn't removed still has its secrets, so no secret counts as removed yet.
    if facts.observed.running_old_hosts or any(record.machine for record in facts.old_hosts):
        changed &= set(fingerprints)
    return {reference for reference in changed if not list_awaiting_hosts(facts, primary, reference)}


def list_references(bundle: Bundle, hosts: Sequence[Host]) -> set[str]:
    """Returns the references of all secrets that these hosts get."""
    return {reference for host in hosts for reference in bundle.settings_of(host).sources.values()}


def record_cluster_id(run: Run, datacenter: str) -> None:
    state = run.state[datacenter]
    cluster_id = run.secrets[datacenter].cluster_id
    state.former_cluster_ids = sorted(list_cluster_ids(run.facts, datacenter) - {cluster_id})
    state.cluster_id = cluster_id


def record_gossip_key(run: Run, datacenter: str) -> None:
    """Records the gossip key of a cluster that was taken over. Otherwise, a first start or a rotation records it."""
    status = run.observed.datacenters.get(datacenter)
    if status and status.keyring.keys == {run.facts.gossip_key_of(datacenter)}:
        state = run.state[datacenter]
        state.gossip_key = state.gossip_key or fingerprint_gossip_key(run.facts, datacenter)
