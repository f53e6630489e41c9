"""What the generator knows about applications: the state that they keep in Consul, their caches, and their keys."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class AppKind:
    """The `state` of a preset, such as that of Vault. All keys here are relative to the application's prefix."""

    title: str
    loss: str  # what a restore does to the application, as a clause that follows its name
    instances: Sequence[Mapping[str, Any]] = ()  # those of the inventory, each with its datacenter, prefix and hosts
    service: str = ""  # If the catalog has this service, the cluster has the application.
    keys: Sequence[str] = ()  # If any prefix has all of these keys, the cluster has the application there.
    lock: str = ""  # the key that the application's leader holds
    running: str = ""  # The application runs while a session holds this key, or one below it.
    handover: str = ""  # what its users notice when its leader stops

    # The operator's steps before and after a restore. In these, {hosts} stands for the application's hosts, {holder}
    # for a clause that names its leader, and {delete} for a command that deletes its keys.
    before: Sequence[str] = ()
    after: Sequence[str] = ()


@dataclass(frozen=True)
class App:
    """One cluster of an application."""

    kind: AppKind
    prefix: str  # the prefix of its keys. Empty if it has no keys.
    hosts: Set[str] = frozenset()
    holder: str = ""  # the node that has its lock
    is_running: bool = False  # False also if that is unknown

    def __str__(self) -> str:
        return f"{self.kind.title} at {self.prefix}" if self.prefix else self.kind.title


@dataclass(frozen=True)
class CallerCache:
    """The `cache` of a preset, such as that of Spring. Such applications keep the instances that they have found."""

    drain_seconds: int  # After this time, none of them uses an instance that has gone into maintenance.
    meta_key: str  # Their own instances have this key in `Meta`, also without the preset.
    reason: str  # why the drain takes so long, as a clause that follows "because"
    advice: str  # a sentence about what they need to skip such an instance
    is_declared: bool  # The inventory has an application with this preset.


@dataclass(frozen=True)
class KeyReader:
    """An application of the inventory that reads keys, in one datacenter."""

    datacenter: str
    name: str
    hosts: Sequence[str]  # the names of hosts and pools


def list_declared(kinds: Sequence[AppKind], datacenter: str) -> list[App]:
    """Returns the applications that the inventory has in this datacenter."""
    return [
        App(kind, instance["prefix"], set(instance["hosts"]))
        for kind in kinds
        for instance in kind.instances
        if instance["datacenter"] == datacenter
    ]
