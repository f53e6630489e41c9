"""A new CA takes three steps, and each must reach all agents before the next one starts."""

from collections.abc import Iterator

from ..model.contract import Cluster, Host, name_hosts
from ..model.options import HOSTS_HAVE_SECRETS, OLD_MACHINES
from ..model.secrets import Certificate, parse_certificates
from .facts import Facts


def read_certificates(facts: Facts, host: Host, path: str) -> list[Certificate]:
    """Returns those that the bundle puts into this file of the host."""
    reference = facts.settings_of(host).sources.get("rootfs" + path)
    return parse_certificates(facts.secrets_of(host.datacenter).get(reference)) if reference else []


def list_trusted(facts: Facts, host: Host) -> list[str]:
    return sorted({one.key_id for one in read_certificates(facts, host, facts.settings_of(host).ca_file)})


def find_issuer(facts: Facts, host: Host) -> str:
    """Returns the CA of the host's own certificate. Empty if the bundle gives it none."""
    certificates = read_certificates(facts, host, facts.settings_of(host).rpc_tls.get("cert", ""))
    return certificates[-1].issuer if certificates else ""


def find_lost_trust(facts: Facts, cluster: Cluster) -> Iterator[str]:
    """Yields a refusal if agents that the run leaves out couldn't talk to those that it changes."""
    if not (facts.is_limited or facts.omitted) or OLD_MACHINES in facts.options.accept:
        return
    agents = [
        host for host in facts.contract.hosts.values() if host.is_agent and host.datacenter in cluster.datacenters
    ]
    selected = [host for host in agents if host.key in facts.reports]
    if not selected:
        return
    # The secrets renew all certificates together. Servers always have one.
    example = max(selected, key=lambda host: host.is_server)
    trusted, issuer = list_trusted(facts, example), find_issuer(facts, example)
    records = [facts.state.find_record(host) for host in agents if host.key not in facts.reports]
    cut_off = [
        record
        for record in records
        if record and record.trusts and trusted and record.trusts != trusted
        if (issuer and issuer not in record.trusts) or (record.issuer and record.issuer not in trusted)
    ]
    if cut_off:
        yield (
            f"{name_hosts(cut_off)} missed a step of the new CA, so TLS between them and the selected hosts would "
            "fail. Go back to the secrets of that step, and deploy them to all hosts. If those hosts may fail, add "
            f"{facts.options.spell_accept(OLD_MACHINES)}."
        )


def find_skipped_ca_step(facts: Facts, cluster: Cluster) -> Iterator[str]:
    """Yields a refusal if the CA takes another step, although external hosts may lack the one before."""
    history = facts.state[cluster.primary_datacenter].secrets.get("ca.pem")
    hosts = facts.awaited_secrets.get("ca.pem")
    if not history or not hosts or OLD_MACHINES in facts.options.accept:
        return
    lineage = facts.secrets_of(cluster.primary_datacenter).find_lineage("ca.pem")
    if history.settled in lineage[:-2] and lineage != history.lineage:
        yield (
            f"{name_hosts(hosts)} may have missed a step of the new CA, so TLS could fail while they get this one. Go "
            "back to the secrets of that step, install them on all hosts, and deploy them with "
            f"{facts.options.spell_accept(HOSTS_HAVE_SECRETS)}. If all hosts have that step already, add "
            f"{facts.options.spell_accept(OLD_MACHINES)}."
        )
