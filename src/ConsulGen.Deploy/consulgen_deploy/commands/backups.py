"""Finds the snapshots on the servers, checks one, and tries it: `restore --list` and `restore --check`."""

from __future__ import annotations

import glob
import os
import re
import uuid
from typing import Any, NamedTuple

from ..consul.origin import PATTERN, Origin
from ..hosts import relay_data
from ..hosts.relay_client import Relay
from ..model.contract import Host, parse_version
from ..model.errors import DeployError, count, list_names
from ..model.options import FOREIGN_SNAPSHOT
from ..phases.host_changes import require_all
from ..phases.snapshots import COPIES, provide_on_server
from ..policy.host_actions import list_management_tokens
from ..policy.observations import Snapshot
from ..policy.secrets import is_other_cluster
from ..run.deployment import Deployment

CONTENTS = {"node": "catalog/nodes", "service": "catalog/services", "key": "kv/?keys", "token": "acl/tokens"}


class Backup(NamedTuple):
    server: Host
    path: str
    size: int  # in bytes
    written_at: str  # in UTC
    age: float  # in seconds

    @property
    def origin(self) -> str:
        """Returns the ID in its name. Empty if it has none."""
        match = re.search(r"\.([0-9a-f]{8})\.snap$", self.path)
        return match[1] if match else ""


def list_backups(deployment: Deployment, datacenter: str, with_copies: bool = False) -> list[Backup]:
    """Returns the backups on the reachable servers, from the oldest to the newest.

    Raises DeployError if one of them doesn't answer.
    """

    def ask(server: Host) -> list[Backup]:
        directory = deployment.settings_of(server).backup_dir
        patterns = [f"{glob.escape(directory)}/{datacenter}-????????T??????Z-*.snap"] if directory else []
        if with_copies:
            patterns += [f"{COPIES}/*Z-{datacenter}{end}.snap" for end in ("", "-retry", "-stale", "-before-*")]
        return [Backup(server, *file) for file in deployment.relay_of(server).list_files(patterns)]

    outcomes = deployment.for_each(deployment.list_reachable_servers(datacenter), ask)
    require_all(outcomes)
    backups = [backup for outcome in outcomes.values() if isinstance(outcome, list) for backup in outcome]
    return sorted(backups, key=lambda backup: backup.age, reverse=True)


def format_backups(deployment: Deployment, backups: list[Backup]) -> list[str]:
    lines = [f"{'TIME (UTC)':<19}  {'SIZE':>9}  {'CLUSTER':<19}  NAME"]
    for backup in backups:
        is_current = backup.origin == deployment.state[backup.server.datacenter].origin
        cluster = f"{backup.origin} ({'deployed' if is_current else 'other'})" if backup.origin else "-"
        size = f"{backup.size / 1e6:.1f} MB" if backup.size >= 1e6 else f"{backup.size / 1e3:.1f} kB"
        lines.append(f"{backup.written_at}  {size:>9}  {cluster:<19}  {backup.server.name}:{backup.path}")
    return lines


def show_backups(deployment: Deployment) -> None:
    datacenters = [choose_datacenter(deployment)] if deployment.options.datacenter else deployment.datacenters
    backups = [backup for name in datacenters for backup in list_backups(deployment, name, with_copies=True)]
    deployment.result.lines += format_backups(deployment, backups) if backups else []
    servers = [host for name in datacenters for host in deployment.contract.servers_in(name)]
    unknown = [host.name for host in servers if host.key not in deployment.relays]
    text = f"Can't reach {list_names(unknown)}, so the snapshots there are unknown."
    if len(unknown) == len(servers):
        raise DeployError(text if servers else f"ConsulGen manages no servers of {deployment.contract.name}.")
    deployment.result.notes += [text] if unknown else []
    deployment.result.summary = f"{count(len(backups), 'snapshot')}."


def choose_datacenter(deployment: Deployment) -> str:
    names = [name for name in deployment.datacenters if deployment.contract.servers_in(name)]
    if not names:
        raise DeployError(f"ConsulGen manages no servers of {deployment.contract.name}. Use `consul snapshot restore`.")
    chosen = sorted(deployment.options.datacenter) or names
    if len(chosen) == 1 and chosen[0] in names:
        return chosen[0]
    raise DeployError(f"Choose one of {list_names(names)} with {deployment.options.spell('datacenter', ['NAME'])}.")


def choose_snapshot(deployment: Deployment) -> Snapshot:
    """Returns the snapshot that the options name. Raises DeployError unless they mean exactly one."""
    datacenter, name = choose_datacenter(deployment), deployment.options.snapshot
    servers = deployment.list_reachable_servers(datacenter)
    if not servers:
        raise DeployError(f"No server of {datacenter} is reachable. If they are gone, put new ones into the inventory.")
    if os.path.isfile(name):
        installed = [host for host in servers if deployment.inspections[host.key].cluster]
        return Snapshot(datacenter, (installed or servers)[0], os.path.abspath(name), is_local=True)
    backups = list_backups(deployment, datacenter, with_copies=bool(name))
    if name:
        backups = [one for one in backups if name in (f"{one.server.name}:{one.path}", os.path.basename(one.path))]
    if not backups:
        raise DeployError(
            f"{name or 'A backup'} is neither on this machine nor on a reachable server of {datacenter}. To see what "
            f"the servers have, add {deployment.options.spell('list')}."
        )
    backups = [backup for backup in backups if backup.origin] or backups
    newest = list({backup.origin: backup for backup in backups}.values())
    if len(newest) > 1:
        lines = [
            f"{datacenter} has backups of several clusters. Choose a snapshot by its name. These are the newest of "
            "each cluster:"
        ]
        raise DeployError("\n".join(lines + format_backups(deployment, newest)))
    return Snapshot(datacenter, backups[-1].server, backups[-1].path, is_local=False)


def check_snapshot(deployment: Deployment, snapshot: Snapshot) -> Origin | None:
    """Returns its origin, if it has one. Raises DeployError if it is damaged, or doesn't fit this datacenter."""
    relay = None if snapshot.is_local else deployment.relay_of(snapshot.server)
    return check_content(deployment, snapshot.datacenter, str(snapshot), snapshot.path, relay)


def check_content(deployment: Deployment, datacenter: str, name: str, path: str, relay: Relay | None) -> Origin | None:
    """Checks a snapshot file like `check_snapshot`, and returns its origin.

    name: for messages. path: on the relay's machine, or else on this one.
    """
    secrets = deployment.secrets_of(datacenter)
    # A snapshot has the secrets of all tokens in clear text.
    tokens = set(filter(None, [*list_management_tokens(deployment, datacenter), *secrets.list_retired_tokens()]))
    pattern = "|".join([PATTERN, *map(re.escape, tokens)])
    found = relay.search_snapshot(path, pattern) if relay else relay_data.search_snapshot({}, path, pattern)
    if "error" in found:
        raise DeployError(f"{name} is damaged, or is not a snapshot: {found['error']}. Choose another one.")
    origins = [Origin(*match.groups()) for text in found["matches"] if (match := re.match(PATTERN, text))]
    origin = max(
        origins, key=lambda one: (one.cluster, one.datacenter) == (deployment.contract.name, datacenter), default=None
    )
    mismatch = describe_mismatch(deployment, datacenter, origin)
    if mismatch and FOREIGN_SNAPSHOT not in deployment.options.accept:
        raise DeployError(
            f"{name} {mismatch}. To use it anyway, add {deployment.options.spell_accept(FOREIGN_SNAPSHOT)}."
        )
    if tokens and deployment.contract.is_primary(datacenter) and tokens.isdisjoint(found["matches"]):
        raise DeployError(
            f"{name} has none of this cluster's management tokens, so it would lock you out. Use the secrets "
            "directory from the time of the snapshot."
        )
    return origin


def describe_mismatch(deployment: Deployment, datacenter: str, origin: Origin | None) -> str:
    """Returns why the snapshot doesn't fit the datacenter, or an empty text. Consul itself checks none of this."""
    if origin is None:
        return "doesn't say which cluster it is from"
    if (origin.cluster, origin.datacenter) != (deployment.contract.name, datacenter):
        return f"is from {origin.datacenter} of {origin.cluster}, not from {datacenter} of {deployment.contract.name}"
    if is_other_cluster(deployment, datacenter, origin.cluster_id):
        return f"is from another cluster with the name {origin.cluster}, which has other secrets"
    pool = deployment.contract.server_pool
    versions = [pool.version] if pool else [host.version for host in deployment.contract.all_servers_in(datacenter)]
    oldest = min(versions, key=parse_version)
    if parse_version(origin.version)[:2] > parse_version(oldest)[:2]:
        return f"is from Consul {origin.version}, and Consul {oldest} may not be able to restore it"
    return ""


def try_snapshot(deployment: Deployment) -> None:
    """Restores the snapshot into a temporary agent, and reports what it contains.

    Only a restore proves a snapshot: `consul snapshot inspect` accepts some that Consul can't restore.
    """
    snapshot = choose_snapshot(deployment)
    origin, server = check_snapshot(deployment, snapshot), snapshot.server
    if not deployment.inspections[server.key].cluster:
        raise DeployError(f"{server.name} doesn't have Consul yet, so it can't test the snapshot.")
    token = str(uuid.uuid4()) if deployment.login_of(server.datacenter).token else ""
    contents = {noun: path for noun, path in CONTENTS.items() if token or noun != "token"}
    with provide_on_server(deployment, snapshot) as path:
        result = deployment.relay_of(server).try_snapshot(
            path, deployment.settings_of(server).user, configure_trial(server, token), token, [*contents.values()]
        )
    if "error" in result:
        raise DeployError(f"{server.name} can't restore {snapshot}: {result['error']}")
    counts = dict(zip(contents, result["counts"]))
    if token:
        counts["token"] -= 1  # the temporary agent's own
    deployment.result.lines.append(str(snapshot))
    if origin:
        deployment.result.lines.append(
            f"  is from {origin.datacenter} of {origin.cluster}, with Consul {origin.version}"
        )
    deployment.result.lines.append(f"  has {list_names(count(number, noun) for noun, number in counts.items())}")
    deployment.result.summary = f"a temporary agent on {server.name} has restored the snapshot. Nothing was changed."


def configure_trial(server: Host, token: str) -> dict[str, Any]:
    """Returns the configuration of the temporary agent.

    The agent has the name of a real server, so that it adds no node to the catalog.
    """
    version = parse_version(server.version)
    config: dict[str, Any] = {
        "server": True,
        "bootstrap": True,
        "datacenter": server.datacenter,
        "node_name": server.node,
        "bind_addr": "127.0.0.1",
        "disable_update_check": True,
        "performance": {"raft_multiplier": 1},
    }
    if version >= (1, 13):
        config.update(connect={"enabled": False}, peering={"enabled": False})
    if token:
        tokens = {"initial_management" if version >= (1, 11) else "master": token}
        config.update(primary_datacenter=server.datacenter)
        config.update(acl={"enabled": True, "default_policy": "deny", "tokens": tokens})
    return config
