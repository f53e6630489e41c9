"""Applications that keep their state in Consul. What is known about each is the key `state` of its preset."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class AppKind:
    """In `before` and `after`, {hosts} stands for its hosts, {holder} for a clause that names the one with the lock,
    and {delete} for a command that deletes its keys.
    """

    title: str
    loss: str  # what a restore does to it, as the rest of a sentence
    instances: Sequence[dict[str, Any]] = ()  # those of the inventory, each with datacenter, prefix and hosts
    service: str = ""  # Its name in the catalog shows that it is there.
    keys: Sequence[str] = ()  # So do all of these keys together, below any prefix.
    lock: str = ""  # the key of its leader, below that prefix
    running: str = ""  # It runs while a session holds a key that starts with this, below that prefix.
    handover: str = ""  # what users notice when its leader stops
    before: Sequence[str] = ()  # the steps before a restore
    after: Sequence[str] = ()


@dataclass
class App:
    """One cluster of an application."""

    kind: AppKind
    prefix: str  # of its keys. Empty if it has none.
    hosts: set[str] = field(default_factory=set)
    holder: str = ""  # the node that has its lock
    is_running: bool = False  # False also if that is unknown

    def __str__(self) -> str:
        return f"{self.kind.title} at {self.prefix}" if self.prefix else self.kind.title


def list_declared(kinds: Sequence[AppKind], datacenter: str) -> list[App]:
    """Returns the applications that the inventory has in this datacenter."""
    return [
        App(kind, instance["prefix"], set(instance["hosts"]))
        for kind in kinds
        for instance in kind.instances
        if instance["datacenter"] == datacenter
    ]
