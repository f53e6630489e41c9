"""Decides whether the operator's secrets directory belongs to the cluster, and has the newest values.

Each operator has an own copy of that directory. For each secret, both the directory and the deployment state have its
"lineage": the fingerprints of all values that it has had, the newest last. A directory may replace only a value that is
in its own lineage.
"""

import posixpath
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ..model.contract import Host
from ..model.errors import DeployError, Problem, ProblemKind, list_names
from ..model.options import OLDER_SECRETS, UNKNOWN_SECRETS
from .facts import Facts
from .pools import has_pools

FETCH_SECRETS = "Fetch the latest secrets directory, such as with `git pull`."


def list_cluster_ids(facts: Facts, datacenter: str) -> set[str]:
    """Returns the ID of the secrets directory, and the IDs of the cluster's earlier directories that it replaces.

    A new directory replaces a lost one if it has the cluster's CA or management token.
    """
    secrets = facts.secrets[datacenter]
    state = facts.state[facts.contract.primary_of(datacenter)]
    proofs = [name for name in ("ca.pem", "management.token") if name in state.secrets]
    if not proofs and "gossip.key" in state.secrets:  # The gossip key counts only if the cluster has neither.
        proofs = ["gossip.key"]
    has_proof = any(
        secrets.has(name) and set(secrets.find_lineage(name)) & set(state.secrets[name].lineage) for name in proofs
    )

    ids = {secrets.cluster_id}
    recorded_ids = {state.cluster_id, *state.former_cluster_ids}
    if has_proof or secrets.cluster_id in recorded_ids:
        ids |= recorded_ids
    return ids - {""}


class OutdatedSecrets(NamedTuple):
    """The references of the secrets that the directory must not deploy."""

    older: set[str]  # The cluster has a newer value than the directory.
    removed: set[str]  # A run has removed the directory's value from the cluster.
    unknown: set[str]  # The cluster has a value that the directory never had.


def compare_lineages(facts: Facts, datacenter: str) -> OutdatedSecrets:
    """Compares each secret of the directory with the deployment state.

    A secret is fine if the directory has the deployed value, or has replaced that value with a newer one.
    """
    cluster = facts.contract.cluster_of(datacenter)
    secrets = facts.secrets[datacenter]
    lineages = secrets.list_lineages()
    cluster_has_pools = has_pools(facts.contract, datacenter)
    found = OutdatedSecrets(older=set(), removed=set(), unknown=set())
    for name in {cluster.primary_datacenter, *facts.list_selected_datacenters(cluster)}:
        for reference, history in facts.state[name].secrets.items():
            lineage = lineages.get(reference)
            if lineage is None:  # The directory lacks the secret. Its host or token is removed, which needs --prune.
                continue
            was_deployed = lineage[-1] in history.lineage
            if history.is_removed:
                if was_deployed:
                    found.removed.add(reference)
                continue
            # If a colleague has ended a rotation, and this directory still has both values, pools would get the old
            # one.
            still_has_retired_value = (
                lineage == history.lineage and secrets.has_previous(reference) and not history.has_previous
            )
            if history.is_known_to(lineage) and not (cluster_has_pools and still_has_retired_value):
                continue
            if was_deployed:
                found.older.add(reference)
            elif not secrets.is_issued_certificate(reference):  # Two copies can each have renewed a certificate.
                found.unknown.add(reference)
    return found


def is_other_cluster(facts: Facts, datacenter: str, cluster_id: str) -> bool:
    """Whether a host, a state or a backup with this ID has the secrets of another cluster."""
    return bool(cluster_id) and cluster_id not in list_cluster_ids(facts, datacenter)


def describe_other_cluster(name: str) -> str:
    return (
        f"These secrets belong to another cluster than {name}. Use its secrets directory. If that is lost, see "
        "ConsulGen's docs/operate/secrets.md."
    )


def find_outdated_secrets(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the run would replace a value that the directory never had, or bring a removed one back."""
    older, removed, unknown = compare_lineages(facts, datacenter)
    options = facts.options
    if older and OLDER_SECRETS not in options.accept:
        yield (
            f"{datacenter} has newer secrets than this directory: {list_names(sorted(older))}. {FETCH_SECRETS} If you "
            "have reverted a rotation, undo that with another `git revert`. To go back to the older secrets, "
            f"deploy with {options.format_accept(OLDER_SECRETS)}."
        )
    if removed and OLDER_SECRETS not in options.accept:
        yield (
            f"An earlier run has removed {list_names(sorted(removed))} from {datacenter}. {FETCH_SECRETS} "
            f"{advise_new_values(facts, datacenter, removed)}To make the old values valid again, deploy with "
            f"{options.format_accept(OLDER_SECRETS)}."
        )
    if unknown and UNKNOWN_SECRETS not in options.accept:
        yield (
            f"{datacenter} uses values of {list_names(sorted(unknown))} that this directory doesn't know. "
            f"{FETCH_SECRETS} Whoever has deployed them may still have to commit them: see "
            f"`{options.format_command('status', '--history')}`. If they are lost, or you have deleted them on "
            f"purpose, deploy with {options.format_accept(UNKNOWN_SECRETS)} to replace them."
        )


def advise_new_values(facts: Facts, datacenter: str, removed: set[str]) -> str:
    """Returns a sentence and a space. It is empty with the CA, whose old key a rotation would still deploy."""
    # A certificate is replaced together with its key.
    references = [name for name in sorted(removed) if not facts.secrets[datacenter].is_issued_certificate(name)]
    if not references or removed & {"ca.pem", "ca-key.pem"}:
        return ""
    directory = facts.contract.cluster_of(datacenter).secrets
    command = facts.options.format_rotation(",".join(posixpath.join(directory, name) for name in references))
    return f"If you have reverted the removal, create new values with `{command}`. "


def require_own_secrets(facts: Facts, agents: Sequence[Host]) -> None:
    """Raises DeployError if an agent has the secrets of another cluster. Call it before the run sends any token."""
    for host in agents:
        inspection = facts.observed.inspections.get(host.key)
        has_secrets = facts.secrets[host.datacenter].cluster_id
        if inspection and has_secrets and is_other_cluster(facts, host.datacenter, inspection.cluster_id):
            raise DeployError(Problem(describe_other_cluster(host.name), ProblemKind.WRONG_SECRETS))
