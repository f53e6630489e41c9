"""Whether the secrets directory belongs to the cluster, and has its newest values. Each operator has an own copy."""

from collections.abc import Iterator

from ..model.errors import list_names
from ..model.options import OLDER_SECRETS, UNKNOWN_SECRETS
from .facts import Facts
from .pools import has_pools

FETCH_SECRETS = "Fetch the latest secrets directory, such as with `git pull`."


def list_cluster_ids(facts: Facts, datacenter: str) -> set[str]:
    """Returns the ID of the secrets directory, and those of the lost directories that it replaces.

    The CA or the management token proves that. In a cluster that has neither, the gossip key does.
    """
    secrets = facts.secrets_of(datacenter)
    primary = facts.state[facts.contract.primary_of(datacenter)]
    proofs = primary.secrets.keys() & {"ca.pem", "management.token"} or primary.secrets.keys() & {"gossip.key"}
    is_proven = any(
        secrets.has(name) and set(secrets.find_lineage(name)) & set(primary.secrets[name].lineage) for name in proofs
    )
    known = {primary.cluster_id, *primary.former_cluster_ids}
    return {secrets.cluster_id, *(known if is_proven or secrets.cluster_id in known else ())} - {""}


def is_other_cluster(facts: Facts, datacenter: str, cluster_id: str) -> bool:
    """Whether a host, a state or a backup with this ID has the secrets of another cluster."""
    return bool(cluster_id) and cluster_id not in list_cluster_ids(facts, datacenter)


def describe_other_cluster(name: str) -> str:
    return (
        f"These secrets belong to another cluster than {name}. Use its secrets directory. If that is lost, see "
        "ConsulGen's docs/secrets.md."
    )


def find_outdated_secrets(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the run would replace a value that the directory never had, or bring a removed one back."""
    cluster = facts.contract.cluster_of(datacenter)
    secrets = facts.secrets_of(datacenter)
    lineages = secrets.list_lineages()
    is_with_pools = has_pools(facts, cluster.primary_datacenter)
    older: set[str] = set()
    removed: set[str] = set()
    unknown: set[str] = set()
    for name in {cluster.primary_datacenter, *facts.list_covered(cluster)}:
        for reference, history in facts.state[name].secrets.items():
            lineage = lineages.get(reference)
            if lineage is None:  # It goes with its host or token, whose removal needs a confirmation.
                continue
            was_deployed = lineage[-1] in history.lineage
            # The machines of pools boot with both values, so a run would bring a dropped one back.
            has_dropped = lineage == history.lineage and secrets.has_previous(reference) and not history.has_previous
            if not history.settled:
                if was_deployed:
                    removed.add(reference)
            elif not history.is_known_to(lineage) or (is_with_pools and has_dropped):
                (older if was_deployed else unknown).add(reference)
    # Two copies can each have renewed a certificate. Its key and its CA decide whether it is known.
    unknown = {reference for reference in unknown if not secrets.is_issued_certificate(reference)}

    options = facts.options
    if older and OLDER_SECRETS not in options.accept:
        yield (
            f"{datacenter} has newer secrets than this directory: {list_names(sorted(older))}. {FETCH_SECRETS} If you "
            "have reverted a rotation, undo that with another `git revert`. To go back to the older secrets, "
            f"deploy with {options.spell_accept(OLDER_SECRETS)}."
        )
    if removed and OLDER_SECRETS not in options.accept:
        yield (
            f"An earlier run has removed {list_names(sorted(removed))} from {datacenter}. {FETCH_SECRETS} To make the "
            f"old values valid again, deploy with {options.spell_accept(OLDER_SECRETS)}."
        )
    if unknown and UNKNOWN_SECRETS not in options.accept:
        yield (
            f"{datacenter} uses values of {list_names(sorted(unknown))} that this directory doesn't know. "
            f"{FETCH_SECRETS} Whoever has deployed them may still have to commit them: see "
            f"`{options.spell_command('status', '--history')}`. If they are lost, or you have deleted them on purpose, "
            f"deploy with {options.spell_accept(UNKNOWN_SECRETS)} to replace them."
        )
