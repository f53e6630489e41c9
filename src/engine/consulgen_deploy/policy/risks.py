"""Finds the risks of a change by comparing the bundle with the running servers.

`consulgen plan` finds the same risks, under the same names, by comparing two inventories. But the servers can differ
from the deployed inventory, and a takeover has no such inventory.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..model.bundle import Bundle
from ..model.clock import format_utc_now
from ..model.contract import CERTIFICATES_PHASE, OUTGOING_TLS_PHASE, Host, is_at_least, parse_version
from ..model.options import PRIMARY_CHANGED
from ..model.secrets import list_public_keys
from .approvals import list_acceptances
from .facts import Facts
from .secondaries import find_old_primary
from .takeover import list_lost_protections

COPIES_LOSE = "Its copies of the managed global objects get the values of the inventory."
# The key in Host.security and of `consulgen transition`, the name of the risk, and a title.
PHASED_CHANGES = (
    ("gossip", "gossip-encryption-changed", "Gossip encryption"),
    ("tls", "tls-changed", "TLS"),
    ("acl", "acl-enforced", "Access control"),
)


def find_risks(facts: Facts, datacenter: str) -> Iterator[str]:
    """Yields a refusal for each risk that the operator hasn't accepted."""
    today = format_utc_now()[:10]
    for name, hosts, text in list_risks(facts, datacenter):
        is_accepted = any(risk.covers(name, hosts, today) for risk in list_acceptances(facts))
        if not is_accepted and name not in facts.options.accept:
            yield f"{text} To go on anyway, add {facts.options.format_accept(name)}."


def list_risks(facts: Facts, datacenter: str) -> Iterator[tuple[str, Sequence[Host], str]]:
    """Yields each risk as its name, the affected hosts, and a text.

    A change of the security settings only counts if it affects all running servers. A single server that differs just
    needs a repair.
    """
    yield from list_lost_protections(facts, datacenter)
    servers = facts.contract.servers_in(datacenter)
    old_primary = find_old_primary(facts, datacenter)
    if old_primary:
        text = f"{datacenter} would become the primary datacenter in place of {old_primary}. It lacks the keys, local "
        yield PRIMARY_CHANGED, servers, f"{text}tokens and auth methods that only {old_primary} has. {COPIES_LOSE}"
    # Only a running server reports its security settings.
    running = [
        host for host in servers if host.key in facts.observed.agents and facts.observed.agents[host.key].security
    ]
    for kind, name, title in PHASED_CHANGES:
        # Each setting may move by only one phase per deployment. ACLs can be relaxed by several phases at once.
        steps = [host.security[kind] - find_running_phase(facts, host, kind) for host in running]
        if steps and all(step > 1 or (step < -1 and kind != "acl") for step in steps):
            advice = f"`consulgen transition {kind}` writes an inventory for each phase."
            yield name, running, f"{title} of {datacenter} would change in one step, which disconnects agents. {advice}"
    has_no_acls = running and not any(facts.observed.agents[host.key].security["acl"] for host in running)
    gets_tokens = any(gets_acls_and_token(facts.bundle, host) for host in running)
    if has_no_acls and gets_tokens and facts.contract.is_primary(datacenter):
        text = (
            f"{datacenter} would enable ACLs and use tokens in one step, but tokens require ACLs on all servers first."
        )
        yield "acl-enforced", running, f"{text} `consulgen transition acl` writes an inventory for each phase."
    if running and all(replaces_ca(facts, host) for host in running):
        yield (
            "ca-changed",
            running,
            f"{datacenter} uses a different CA than the bundle. `consulgen transition ca` replaces it in phases.",
        )
    for host in servers:
        old = facts.observed.reports[host.key].running_version if host.key in facts.observed.reports else ""
        if old and parse_version(old) > parse_version(host.version):
            yield "version-downgraded", [host], f"{host.name} would be downgraded from Consul {old} to {host.version}."
        elif old and parse_version(old) < parse_version(facts.contract.upgrades_from[host.version]):
            text = f"{host.name} can't be upgraded from Consul {old} to {host.version} in one step."
            oldest = facts.contract.upgrades_from[host.version]
            yield "upgrade-skips-versions", [host], f"{text} It must first run Consul {oldest} or later."


def find_running_phase(facts: Facts, server: Host, kind: str) -> int:
    """Returns the phase of gossip, tls or acl in which the server runs.

    In old versions of Consul, a CA is enough for outgoing TLS, as if `verify_outgoing` were set (tlsutil/config.go).
    """
    phase = facts.observed.agents[server.key].security[kind]
    if kind != "tls" or phase != CERTIFICATES_PHASE:
        return phase
    stays_plain = is_at_least(server.version, facts.contract.first_versions.plain_without_verify_outgoing)
    return CERTIFICATES_PHASE if stays_plain else OUTGOING_TLS_PHASE


def gets_acls_and_token(bundle: Bundle, server: Host) -> bool:
    """Whether the bundle gives the server both ACLs and an agent token."""
    return bool(server.security["acl"] and bundle.settings_of(server).agent_token)


def replaces_ca(facts: Facts, host: Host) -> bool:
    """Whether the bundle's CA file has none of the CAs that the running server trusts."""
    settings = facts.bundle.settings_of(host)
    reference = settings.sources.get("rootfs" + settings.ca_file)
    old = facts.observed.agents[host.key].ca_keys
    new = list_public_keys(facts.secrets[host.datacenter].get(reference)) if reference else set()
    return bool(old and new and old.isdisjoint(new))
