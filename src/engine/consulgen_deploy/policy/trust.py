"""Keeps the rotation of the CA from getting ahead of some agents.

A rotation has three steps: agents trust both CAs, they get certificates from the new CA, and they stop trusting the old
one. Each step must reach all agents before the next one starts. A cancel undoes the first step.
"""

from collections.abc import Iterator, Sequence

from ..model.contract import Cluster, Host, name_hosts
from ..model.options import HOSTS_HAVE_SECRETS, OLD_MACHINES
from ..model.secrets import Certificate, parse_certificates
from ..model.state import HostRecord
from .external import list_awaiting_hosts
from .facts import Facts


def list_bundle_certificates(facts: Facts, host: Host, path: str) -> list[Certificate]:
    """Returns the certificates that the bundle puts into this file of the host."""
    reference = facts.bundle.settings_of(host).sources.get("rootfs" + path)
    return parse_certificates(facts.secrets[host.datacenter].get(reference)) if reference else []


def list_trusted_cas(facts: Facts, host: Host) -> list[str]:
    """Returns the key IDs of the CAs that the host trusts with the bundle."""
    return sorted(
        {
            certificate.key_id
            for certificate in list_bundle_certificates(facts, host, facts.bundle.settings_of(host).ca_file)
        }
    )


def find_issuer(facts: Facts, host: Host) -> str:
    """Returns the key ID of the CA that has signed the host's certificate. Empty if the bundle gives it none."""
    certificates = list_bundle_certificates(facts, host, facts.bundle.settings_of(host).rpc_tls.get("cert", ""))
    return certificates[-1].issuer if certificates else ""


def find_lost_trust(facts: Facts, cluster: Cluster) -> Iterator[str]:
    """Yields a refusal if agents that the run leaves out couldn't talk to those that it changes."""
    if not (facts.selection.is_limited or facts.selection.omitted_datacenters) or OLD_MACHINES in facts.options.accept:
        return
    agents = [
        host for host in facts.contract.hosts.values() if host.is_agent and host.datacenter in cluster.datacenters
    ]
    selected = [host for host in agents if host.key in facts.observed.reports]
    if not selected:
        return
    # All certificates move to a new CA together, so one host stands for all. Prefer a server, which always has one.
    example = max(selected, key=lambda host: host.is_server)
    trusted = list_trusted_cas(facts, example)
    issuer = find_issuer(facts, example)
    records = [facts.state.find_record(host) for host in agents if host.key not in facts.observed.reports]
    cut_off = [record for record in records if record and would_fail_handshake(record, trusted, issuer)]
    if cut_off:
        yield (
            f"{name_hosts(cut_off)} missed a step of the new CA, so TLS between them and the selected hosts would "
            "fail. Go back to the secrets of that step, and deploy them to all hosts. If those hosts may fail, add "
            f"{facts.options.format_accept(OLD_MACHINES)}."
        )


def would_fail_handshake(record: HostRecord, trusted: Sequence[str], issuer: str) -> bool:
    """Whether TLS would fail between the recorded host, and an agent with these CAs and this certificate's issuer."""
    if not record.trusts or not trusted or record.trusts == trusted:
        return False
    rejects_agent = issuer != "" and issuer not in record.trusts
    is_rejected_by_agent = record.issuer != "" and record.issuer not in trusted
    return rejects_agent or is_rejected_by_agent


def find_skipped_ca_step(facts: Facts, cluster: Cluster) -> Iterator[str]:
    """Yields a refusal if the CA takes another step, although external or unmanaged hosts may lack the last."""
    history = facts.state[cluster.primary_datacenter].secrets.get("ca.pem")
    hosts = list_awaiting_hosts(facts, cluster.primary_datacenter, "ca.pem")
    if not history or not hosts or OLD_MACHINES in facts.options.accept:
        return
    lineage = facts.secrets[cluster.primary_datacenter].find_lineage("ca.pem")
    is_two_steps_ahead = len(list_steps_since(history.settled, lineage)) > 1
    is_already_deployed = lineage == history.lineage
    if is_two_steps_ahead and not is_already_deployed:
        yield (
            f"{name_hosts(hosts)} may have missed a step of the new CA, so TLS could fail while they get this one. Go "
            "back to the secrets of that step, install them on all hosts, and deploy them with "
            f"{facts.options.format_accept(HOSTS_HAVE_SECRETS)}. If all hosts have that step already, add "
            f"{facts.options.format_accept(OLD_MACHINES)}."
        )


def list_steps_since(fingerprint: str, lineage: Sequence[str]) -> Sequence[str]:
    """Returns the fingerprint of each step of ca.pem that a host with this value needs. Empty if it is unknown."""
    if fingerprint not in lineage:
        return []
    position = max(index for index, value in enumerate(lineage) if value == fingerprint)
    # A host that has missed a cancel merely trusts one more CA.
    if is_cancelled(lineage[: position + 2]):
        position += 1
    return lineage[position + 1 :]


def is_cancelled(lineage: Sequence[str]) -> bool:
    """Whether the last step of ca.pem was a cancel, which returns to the value from before the rotation."""
    has_returned = len(lineage) >= 3 and lineage[-1] == lineage[-3]
    # After a cancel, adding the same CA again is a return too.
    return has_returned and not is_cancelled(lineage[:-1])


def find_late_cancel(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal if the directory has cancelled a CA that a run with another copy has activated."""
    secrets = facts.secrets[datacenter]
    if not secrets.has("ca.pem"):
        return
    lineage = secrets.find_lineage("ca.pem")
    for name in facts.contract.cluster_of(datacenter).datacenters:
        history = facts.state[name].secrets.get("ca.pem")
        if history and has_cancelled_active_ca(lineage, history.lineage):
            yield (
                f"{name} already uses the new CA, so it is too late for `--cancel ca`. Undo the cancel, and fetch the "
                "secrets that are deployed, such as with `git pull`. If you don't want that CA, finish its rotation, "
                "and rotate again."
            )
            return


def has_cancelled_active_ca(lineage: Sequence[str], deployed: Sequence[str]) -> bool:
    """Whether the lineages of ca.pem part where the directory has cancelled, and the cluster has gone on."""
    for index, (own, other) in enumerate(zip(lineage, deployed)):
        if own != other:
            return is_cancelled(lineage[: index + 1])
    return False
