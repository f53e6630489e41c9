"""Finds the snapshots on the servers, checks one, and tries it: `restore --list` and `restore --check`."""

from __future__ import annotations

import glob
import os
import re
import uuid
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..consul.origin import PATTERN, Origin
from ..hosts import relay_data
from ..hosts.relay_client import Relay
from ..model.contract import FirstVersions, Host, is_at_least, parse_version
from ..model.errors import DeployError, count, list_names
from ..model.options import FOREIGN_SNAPSHOT
from ..model.state_view import StateView
from ..phases.servers.snapshots import COPIES, provide_on_server
from ..policy.facts import Facts
from ..policy.observations import Snapshot
from ..policy.secrets import is_other_cluster
from ..policy.tokens import list_management_tokens
from ..run.connections import Connections, require_all
from ..run.run import Run

# What a trial restore counts, each with the path of the API that lists it.
CONTENTS = {"node": "catalog/nodes", "service": "catalog/services", "key": "kv/?keys", "token": "acl/tokens"}


class Backup(NamedTuple):
    server: Host
    path: str
    size: int  # in bytes
    written_at: str  # in UTC
    age: float  # in seconds

    @property
    def origin(self) -> str:
        """The ID of the data's origin, from the file's name: see consul/origin.py. Empty if the name has none."""
        match = re.search(r"\.([0-9a-f]{8})\.snap$", self.path)
        return match[1] if match else ""


def read_backups(connections: Connections, datacenter: str, with_copies: bool = False) -> list[Backup]:
    """Returns the scheduled backups on the reachable servers, from the oldest to the newest. Raises DeployError.

    `with_copies` adds the snapshots that runs have saved before their changes.
    """
    facts = connections.facts

    def read_from(server: Host) -> list[Backup]:
        directory = facts.bundle.settings_of(server).backup_dir
        patterns = [f"{glob.escape(directory)}/{datacenter}-????????T??????Z-*.snap"] if directory else []
        if with_copies:
            patterns += [f"{COPIES}/*Z-{datacenter}{end}.snap" for end in ("", "-retry", "-stale", "-before-*")]
        return [Backup(server, *file) for file in connections.relay_of(server).list_files(patterns)]

    by_server = require_all(connections.for_each(facts.list_reachable_servers(datacenter), read_from))
    backups = [backup for server_backups in by_server.values() for backup in server_backups]
    return sorted(backups, key=lambda backup: backup.age, reverse=True)


def format_backups(state: StateView, backups: Sequence[Backup]) -> list[str]:
    lines = [f"{'TIME (UTC)':<19}  {'SIZE':>9}  {'CLUSTER':<19}  NAME"]
    for backup in backups:
        is_current = backup.origin == state[backup.server.datacenter].origin
        cluster = f"{backup.origin} ({'deployed' if is_current else 'other'})" if backup.origin else "-"
        size = f"{backup.size / 1e6:.1f} MB" if backup.size >= 1e6 else f"{backup.size / 1e3:.1f} kB"
        lines.append(f"{backup.written_at}  {size:>9}  {cluster:<19}  {backup.server.name}:{backup.path}")
    return lines


def show_backups(run: Run) -> None:
    datacenters = [choose_datacenter(run.facts)] if run.options.datacenter else run.selection.datacenters
    backups = [backup for name in datacenters for backup in read_backups(run.connections, name, with_copies=True)]
    if backups:
        run.result.lines += format_backups(run.state, backups)
    servers = [host for name in datacenters for host in run.contract.servers_in(name)]
    unknown = [host.name for host in servers if host.key not in run.observed.inspections]
    text = f"Can't reach {list_names(unknown)}, so the snapshots there are unknown."
    if len(unknown) == len(servers):
        raise DeployError(text if servers else f"ConsulGen manages no servers of {run.contract.name}.")
    if unknown:
        run.result.notes.append(text)
    run.result.summary = f"{count(len(backups), 'snapshot')}."


def choose_datacenter(facts: Facts) -> str:
    """Returns the one datacenter with managed servers that --datacenter names, or the only one. Raises DeployError."""
    names = [name for name in facts.selection.datacenters if facts.contract.servers_in(name)]
    if not names:
        raise DeployError(f"ConsulGen manages no servers of {facts.contract.name}. Use `consul snapshot restore`.")
    chosen = sorted(facts.options.datacenter) or names
    if len(chosen) == 1 and chosen[0] in names:
        return chosen[0]
    raise DeployError(f"Choose one of {list_names(names)} with {facts.options.format_option('datacenter', ['NAME'])}.")


def choose_snapshot(connections: Connections) -> Snapshot:
    """Returns the snapshot that the options name. Raises DeployError unless they mean exactly one."""
    facts = connections.facts
    datacenter = choose_datacenter(facts)
    name = facts.options.snapshot
    servers = facts.list_reachable_servers(datacenter)
    if not servers:
        raise DeployError(f"No server of {datacenter} is reachable. If they are gone, put new ones into the inventory.")
    if os.path.isfile(name):
        # Prefer a server that already has Consul. Only the inspection of such a server names a cluster.
        installed = [host for host in servers if facts.observed.inspections[host.key].cluster]
        return Snapshot(datacenter, (installed or servers)[0], os.path.abspath(name), is_local=True)
    backups = read_backups(connections, datacenter, with_copies=bool(name))
    if name:
        backups = [
            backup
            for backup in backups
            if name in (f"{backup.server.name}:{backup.path}", os.path.basename(backup.path))
        ]
    if not backups:
        raise DeployError(
            f"{name or 'A backup'} is neither on this machine nor on a reachable server of {datacenter}. To see what "
            f"the servers have, add {facts.options.format_option('list')}."
        )
    # Prefer the backups that name their origin. The last one of each origin is its newest.
    backups = [backup for backup in backups if backup.origin] or backups
    newest = list({backup.origin: backup for backup in backups}.values())
    if len(newest) > 1:
        lines = [
            f"{datacenter} has backups of several clusters. Choose a snapshot by its name. These are the newest of "
            "each cluster:"
        ]
        raise DeployError("\n".join(lines + format_backups(facts.state, newest)))
    return Snapshot(datacenter, backups[-1].server, backups[-1].path, is_local=False)


def check_snapshot(connections: Connections, snapshot: Snapshot) -> Origin | None:
    """Returns the snapshot's origin, if it has one. Raises DeployError if it is damaged, or from another cluster."""
    relay = None if snapshot.is_local else connections.relay_of(snapshot.server)
    return check_content(connections, snapshot.datacenter, str(snapshot), snapshot.path, relay)


def check_content(
    connections: Connections, datacenter: str, name: str, path: str, relay: Relay | None
) -> Origin | None:
    """Does the work of `check_snapshot` for any file.

    `path` is on the relay's machine, or on this machine without a relay. `name` stands for the file in messages.
    """
    facts = connections.facts
    secrets = facts.secrets[datacenter]
    # A snapshot has the secrets of all tokens in clear text, so one search finds both the origin and the tokens.
    tokens = set(filter(None, [*list_management_tokens(facts, datacenter), *secrets.list_retired_tokens()]))
    pattern = "|".join([PATTERN, *map(re.escape, tokens)])
    found = relay.search_snapshot(path, pattern) if relay else relay_data.search_snapshot({}, path, pattern)
    if "error" in found:
        raise DeployError(f"{name} is damaged, or is not a snapshot: {found['error']}. Choose another one.")
    origins = [Origin(*match.groups()) for text in found["matches"] if (match := re.match(PATTERN, text))]
    # A snapshot has several origins if several inventories have managed its cluster. Prefer that of this inventory.
    matching = [
        origin for origin in origins if (origin.cluster, origin.datacenter) == (facts.contract.name, datacenter)
    ]
    origin = next(iter(matching or origins), None)
    mismatch = describe_mismatch(facts, datacenter, origin)
    if mismatch and FOREIGN_SNAPSHOT not in facts.options.accept:
        raise DeployError(f"{name} {mismatch}. To use it anyway, add {facts.options.format_accept(FOREIGN_SNAPSHOT)}.")
    if tokens and facts.contract.is_primary(datacenter) and tokens.isdisjoint(found["matches"]):
        raise DeployError(
            f"{name} has none of this cluster's management tokens, so it would lock you out. Use the secrets "
            "directory from the time of the snapshot."
        )
    return origin


def describe_mismatch(facts: Facts, datacenter: str, origin: Origin | None) -> str:
    """Returns why the snapshot doesn't fit the datacenter, or an empty text. Consul itself checks none of this."""
    if origin is None:
        return "doesn't say which cluster it is from"
    if (origin.cluster, origin.datacenter) != (facts.contract.name, datacenter):
        return f"is from {origin.datacenter} of {origin.cluster}, not from {datacenter} of {facts.contract.name}"
    if is_other_cluster(facts, datacenter, origin.cluster_id):
        return f"is from another cluster with the name {origin.cluster}, which has other secrets"
    pool = facts.contract.server_pool
    versions = [pool.version] if pool else [host.version for host in facts.contract.all_servers_in(datacenter)]
    oldest = min(versions, key=parse_version)
    if parse_version(origin.version)[:2] > parse_version(oldest)[:2]:
        return f"is from Consul {origin.version}, and Consul {oldest} may not be able to restore it"
    return ""


def try_snapshot(run: Run) -> None:
    """Restores the snapshot into a temporary agent, and reports what it contains.

    Only a restore proves a snapshot: `consul snapshot inspect` accepts some that Consul can't restore.
    """
    snapshot = choose_snapshot(run.connections)
    origin = check_snapshot(run.connections, snapshot)
    server = snapshot.server
    if not run.observed.inspections[server.key].cluster:
        raise DeployError(f"{server.name} doesn't have Consul yet, so it can't test the snapshot.")
    token = str(uuid.uuid4()) if run.logins[server.datacenter].token else ""
    contents = {noun: path for noun, path in CONTENTS.items() if token or noun != "token"}
    config = configure_trial(server, token, run.contract.first_versions)
    with provide_on_server(run, snapshot) as path:
        result = run.connections.relay_of(server).try_snapshot(
            path, run.bundle.settings_of(server).user, config, token, [*contents.values()]
        )
    if "error" in result:
        raise DeployError(f"{server.name} can't restore {snapshot}: {result['error']}")
    counts = dict(zip(contents, result["counts"]))
    if token:
        counts["token"] -= 1  # Don't count the temporary agent's own management token.
    run.result.lines.append(str(snapshot))
    if origin:
        run.result.lines.append(f"  is from {origin.datacenter} of {origin.cluster}, with Consul {origin.version}")
    run.result.lines.append(f"  has {list_names(count(number, noun) for noun, number in counts.items())}")
    run.result.summary = f"a temporary agent on {server.name} has restored the snapshot. Nothing was changed."


def configure_trial(server: Host, token: str, first_versions: FirstVersions) -> dict[str, Any]:
    """Returns the configuration of the temporary agent.

    The agent has the name of a real server, so that it adds no node to the catalog.
    """
    config: dict[str, Any] = {
        "server": True,
        "bootstrap": True,
        "datacenter": server.datacenter,
        "node_name": server.node,
        "bind_addr": "127.0.0.1",
        "disable_update_check": True,
        "performance": {"raft_multiplier": 1},
    }
    if is_at_least(server.version, first_versions.peering_key):
        config.update(connect={"enabled": False}, peering={"enabled": False})
    if token:
        has_new_key = is_at_least(server.version, first_versions.initial_management_key)
        tokens = {"initial_management" if has_new_key else "master": token}
        config.update(primary_datacenter=server.datacenter)
        config.update(acl={"enabled": True, "default_policy": "deny", "tokens": tokens})
    return config
