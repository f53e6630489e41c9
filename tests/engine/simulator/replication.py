"""A model of a secondary datacenter: it copies its primary late, and deletes what the primary lacks."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .model import Agent, BrokenPromise, Store

if TYPE_CHECKING:
    from .datacenter import Datacenter

LAG_SECONDS = 2
HAND_MADE = "policy/hand-made"  # starts the keys of objects that a person has made


class Replication:
    """It lasts as long as one leader."""

    def __init__(self, datacenter: Datacenter) -> None:
        self.datacenter = datacenter
        # The epoch of the primary's data that it first saw. With another one, Consul misses changes and a new CA.
        self.epoch = ""
        self.missed: dict[str, Any] = {}  # the versions of objects that it has asked a lagging server for

    def tick(self, leader: Agent, own: Store) -> None:
        source = find_source(leader)
        if source is None or int(leader.world.now) % LAG_SECONDS:
            return
        token = leader.loaded.find_setting("replication")
        if token and source.find_token(token) is None:
            return
        self.epoch = self.epoch or source.epoch
        is_current = self.epoch == source.epoch
        had_tokens = len(own.tokens) > 1
        self._check_losses(own, source)
        copy_objects(source.tokens, own.tokens, is_current)
        if had_tokens:  # Each kind is copied by itself, so an empty datacenter can have one before the others.
            if leader.world.has_lagging_server:
                self.missed.update((key, item) for key, item in source.objects.items() if own.objects.get(key) != item)
            kept = {key: own.objects.get(key) for key, item in source.objects.items() if self.missed.get(key) is item}
            seen = {key: item for key, item in {**source.objects, **kept}.items() if item}
            copy_objects(seen, own.objects, is_current, prefixes=("policy/", "role/"))
        before = dict(own.entries)
        copy_objects(source.entries, own.entries, is_current)
        for name in (name for name, entry in own.entries.items() if before.get(name) != entry):
            index = self.datacenter.write()  # A copy has indexes of its own.
            created = own.entry_indexes[name]["CreateIndex"] if name in before else index
            own.entry_indexes[name] = {"CreateIndex": created, "ModifyIndex": index}
        if is_current:
            own.mesh_root = source.mesh_root

    def _check_losses(self, own: Store, source: Store) -> None:
        """The fourth promise."""
        world = self.datacenter.world
        for key in own.objects.keys() - source.objects.keys():
            snapshots = (store for machine in world.machines.values() for store in machine.snapshots.values())
            is_saved = (key in store.objects for store in snapshots)
            is_allowed = world.may_lose_objects and any(is_saved) and key not in world.kept_objects
            if key.startswith(HAND_MADE) and not is_allowed:
                raise BrokenPromise(f"{self.datacenter.name} has lost {key} without a confirmation or a snapshot")


def find_source(server: Agent) -> Store | None:
    """The data of its primary datacenter. None if it is in one, or can't reach its leader."""
    primary = next(
        (one for name, one in server.world.datacenters.items() if name.lower() == server.primary.lower()), None
    )
    leader = primary.find_leader() if primary else None
    return leader.data.log.store if leader and leader.data.log and can_reach(server, primary) else None


def can_reach(server: Agent, datacenter: Datacenter) -> bool:
    """Whether the server can forward a request to another datacenter."""
    for other in datacenter.servers:
        mine, theirs = server.data.keyring, other.data.keyring
        shares_keys = not mine or not theirs or (mine[0] in theirs and theirs[0] in mine)
        is_admitted = other.machine.admits(server.wan_address) and server.machine.admits(other.wan_address)
        if shares_keys and is_admitted and server.can_dial(other) and not other.is_broken:
            return True
    return False


def copy_objects(source: dict[str, Any], own: dict[str, Any], updates: bool, prefixes: tuple[str, ...] = ("",)) -> None:
    for key in [key for key in own if key not in source and key.startswith(prefixes)]:
        del own[key]
    own.update((key, item) for key, item in source.items() if key.startswith(prefixes) and (updates or key not in own))
