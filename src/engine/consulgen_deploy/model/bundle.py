"""Reads the bundle's files. It uses a file only if that has the checksum that manifest.json lists for it."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from .constants import DESKTOP_FILES
from .contract import Cluster, Contract, Host
from .errors import DeployError, list_names

SOURCE_PATH = "deploy/source.json"  # the inventory of this bundle, without the values of secrets
UNUSED_PATHS = ("deploy/.gitignore", "deploy/inventory.yml")


def is_desktop_file(name: str) -> bool:
    """Whether a file manager has left this file. Hosts never get it, because the manifest doesn't list it."""
    return name.lower() in DESKTOP_FILES or name.startswith("._")


@dataclass(frozen=True)
class HostSettings:
    """What the engine needs from a host's install.conf. A setting that the host doesn't have is empty."""

    unit: str
    user: str  # the system user of the agent
    service_manager: str
    has_log: bool  # install.sh can read the agent's log.
    binary: str  # the path of Consul's binary
    install: str  # download, local or external
    checksums: Mapping[str, str]  # the SHA-256 of Consul's zip file, by architecture
    data_dir: str
    api: Mapping[str, str]  # "api" is the URL of the HTTP API. "ca", "cert" and "key" are the paths of its TLS files.
    rpc_tls: Mapping[str, str]  # "ca", "cert", "key" and "server_name", if the agent uses TLS for its servers
    ca_file: str
    agent_token: str  # the reference of that secret
    recovery_token: str  # the reference of that secret
    takes_initial_token: bool  # The host is a server that can bootstrap the ACLs from `initial_management`.
    backup_dir: str  # empty without backups
    backup_max_age: int  # in seconds
    firewall: str  # the firewall's tool, such as nftables
    apps: Sequence[str]  # the names of the applications that get files
    proxies: Sequence[str]  # the IDs of the services for which a unit runs Envoy
    sources: Mapping[str, str]  # the reference of each secret, by its path in the archive for install.sh

    @classmethod
    def parse(cls, text: str) -> HostSettings:
        """Parses lines of NAME=VALUE, in which a name can repeat. host/install-conf.tsv describes each name."""
        lists: dict[str, list[str]] = {}
        for line in text.split("\n"):
            name, _, value = line.partition("=")
            lists.setdefault(name, []).append(value)

        def get(name: str) -> str:
            return lists.get(name, [""])[0]

        def get_pairs(name: str) -> list[list[str]]:
            return [value.split(" ", 1) for value in lists.get(name, [])]

        return cls(
            unit=get("unit"),
            user=get("user"),
            service_manager=get("service_manager"),
            has_log=get("service_manager") != "commands" or bool(get("log_command")),
            binary=get("binary"),
            install=get("install"),
            checksums=dict(get_pairs("sha256")),
            data_dir=get("data_dir"),
            api={name: get(name) for name in ("api", "ca", "cert", "key")},
            rpc_tls={name: get(f"rpc_{name}") for name in ("ca", "cert", "key", "server_name") if get(f"rpc_{name}")},
            ca_file=get("ca_file"),
            agent_token=get("agent_token"),
            recovery_token=get("recovery_token"),
            takes_initial_token=bool(get("initial_token_key")),
            backup_dir=get("backup_dir") if get("backup") else "",
            backup_max_age=int(get("backup_max_age") or 0),
            firewall=get("firewall"),
            apps=sorted({name for name, _ in get_pairs("app_file")}),
            # The service's ID is the rest of a `proxy` line after its first three words.
            proxies=[line.split(" ", 3)[3] for line in lists.get("proxy", [])],
            sources={target: reference for reference, target in get_pairs("source")},
        )


class Bundle:
    def __init__(self, root: Path) -> None:
        """Reads the manifest and the contract.

        Raises DeployError if the manifest or the contract is missing or was changed.
        """
        self.root: Final = root
        try:
            manifest = json.loads((root / "manifest.json").read_bytes())
            self._hashes: dict[str, str] = dict(manifest["sha256"])
            self.version: Final[str] = manifest["consulgen"]  # of the ConsulGen that has built it
        except (OSError, ValueError, KeyError, TypeError):
            raise DeployError(f"{root}/manifest.json is missing or damaged. Run `consulgen build --force`.") from None
        self._host_paths: dict[str, list[str]] = {}
        self._shared_paths: list[str] = []
        for path in self._hashes:
            if path.startswith("hosts/"):
                _, datacenter, name, _ = path.split("/", 3)
                self._host_paths.setdefault(f"{datacenter}/{name}", []).append(path)
            elif path.startswith(("cluster/", "deploy/", "install.sh")) and path not in UNUSED_PATHS:
                self._shared_paths.append(path)
        self._contents: dict[str, bytes] = {}
        self._settings: dict[str, HostSettings] = {}
        self._directories: dict[str, dict[str, Any]] = {}
        self._acls: dict[str, dict[str, Any]] = {}
        self._token_references: dict[str, set[str]] = {}
        self.contract: Final = Contract(json.loads(self._read("deploy/contract.json")))

    def verify(self, hosts: Iterable[Host]) -> None:
        """Raises DeployError unless the shared files and those of these hosts are exactly the manifest's."""
        paths = list(self._shared_paths)
        directories = ["cluster"]
        for host in hosts:
            paths += self._host_paths[host.key]
            directories.append(f"hosts/{host.key}")
        different = [path for path in paths if self._try_read(path) is None]
        for directory in directories:
            for parent, _, names in os.walk(self.root / directory):
                prefix = os.path.relpath(parent, self.root)
                found = [f"{prefix}/{name}" for name in names if not is_desktop_file(name)]
                different += [path for path in found if path not in self._hashes]
        if different:
            raise self._describe_mismatch(different)

    def settings_of(self, host: Host) -> HostSettings:
        if host.key not in self._settings:
            self._settings[host.key] = HostSettings.parse(self._read(f"hosts/{host.key}/install.conf").decode())
        return self._settings[host.key]

    def read_host_files(self, host: Host) -> dict[str, bytes]:
        """Returns the host's files by their path below the host's directory."""
        start = len(f"hosts/{host.key}/")
        return {path[start:]: self._read(path) for path in self._host_paths[host.key]}

    def list_host_hashes(self, host: Host) -> dict[str, str]:
        return {path: self._hashes[path] for path in self._host_paths[host.key]}

    def read_source(self) -> str:
        return self._read(SOURCE_PATH).decode()

    def read_acl(self, cluster: Cluster) -> dict[str, Any]:
        """Returns cluster/PRIMARY/acl.json, with the rules of each policy. Empty if the cluster gets no ACL objects."""
        directory = f"cluster/{cluster.name}"
        if cluster.name not in self._acls and f"{directory}/acl.json" in self._hashes:
            acl = json.loads(self._read(f"{directory}/acl.json"))
            for name, policy in acl["policies"].items():
                policy["rules"] = self._read(f"{directory}/policies/{name}.hcl").decode()
            self._acls[cluster.name] = acl
        return self._acls.get(cluster.name, {})

    def list_token_references(self, cluster: Cluster) -> set[str]:
        """Returns the references of the secrets that are tokens of acl.json."""
        if cluster.name not in self._token_references:
            tokens = self.read_acl(cluster).get("tokens", {}).values()
            self._token_references[cluster.name] = {token["secret"] for token in tokens if "secret" in token}
        return self._token_references[cluster.name]

    def read_json(self, path: str) -> dict[str, Any]:
        """Returns the content of a JSON file, which is empty if the bundle has no such file."""
        return dict(json.loads(self._read(path))) if path in self._hashes else {}

    def read_directory(self, prefix: str) -> dict[str, Any]:
        """Returns JSON files by their path below the prefix, without the extension."""
        if prefix not in self._directories:
            paths = (path for path in self._shared_paths if path.startswith(prefix))
            self._directories[prefix] = {
                path[len(prefix) : -len(".json")]: json.loads(self._read(path)) for path in paths
            }
        return self._directories[prefix]

    def _read(self, path: str) -> bytes:
        content = self._try_read(path)
        if content is None:
            raise self._describe_mismatch([path])
        return content

    def _try_read(self, path: str) -> bytes | None:
        """Returns None for a missing or changed file.

        It caches the content, so a build during the run has no effect.
        """
        if path not in self._contents:
            try:
                with open(f"{self.root}/{path}", "rb", buffering=0) as file:
                    content = file.read()
            except OSError:
                return None
            if hashlib.sha256(content).hexdigest() == self._hashes.get(path):
                self._contents[path] = content
        return self._contents.get(path)

    def _describe_mismatch(self, paths: list[str]) -> DeployError:
        return DeployError(
            f"{self.root} doesn't match its manifest: {list_names(paths)}. Delete files that ConsulGen didn't write, "
            "and run `consulgen build --force`. To add or change a file, use `files` or `templates` in the inventory."
        )
