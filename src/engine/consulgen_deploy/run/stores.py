"""The two places where a run saves the deployment state: the disks of managed servers, or else Consul's KV store."""

import base64
import hashlib
import hmac
import json
from collections.abc import Callable
from typing import Any, Protocol

from ..consul.api import Api, call
from ..consul.raft import compute_quorum, find_ip
from ..hosts.machines import Machines
from ..hosts.relay_client import Lock, Locked, LockLost, Relay
from ..hosts.relay_state import parse_parts
from ..model.errors import DeployError, Unreachable
from ..model.options import STATE_LOST, UNKNOWN_SECRETS, UNSIGNED_STATE, Options
from ..model.state import Parts

CHUNK_LENGTH = 400_000  # Consul's limit for a value is 512 KiB.
LOCK_SECONDS = 30 * 60


class StateStore(Protocol):
    def save(self, parts: Parts) -> None:
        """Saves these parts, and keeps all other parts. Raises DeployError if the next run might not find them."""

    def verify_lock(self) -> None:
        """Renews the lock. Raises LockLost if another run has had the lock, or has changed the state."""

    def unlock(self) -> None: ...


class DiskStore:
    """The servers of one datacenter. Each run reads from and writes to a majority, so it sees all earlier writes."""

    def __init__(self, machines: Machines, relays: list[Relay], server_count: int) -> None:
        self._machines = machines
        self._relays = relays
        self._server_count = server_count
        # The servers that the bundle no longer has get copies too. After a revert, a run may reach only these servers.
        self.old_servers: dict[str, Relay] = {}  # by ID

    def save(self, parts: Parts) -> None:
        self._write_to_most(lambda relay: relay.write_state(parts))

    def verify_lock(self) -> None:
        self._write_to_most(Relay.verify_lock)

    def _write_to_most(self, function: Callable[[Relay], None]) -> None:
        """Calls the function for all servers. Raises Unreachable if errors leave fewer than a majority.

        Old servers don't count for the majority, and their errors are ignored. LockLost is always raised.
        """

        def write(relay: Relay) -> str:
            try:
                function(relay)
            except LockLost:
                raise
            except DeployError as error:
                return str(error)
            return ""

        errors = [error for error in self._machines.in_parallel(write, self._relays) if error]
        # An old server can share a machine with a new one, so these writes come afterwards.
        self._machines.in_parallel(write, list(self.old_servers.values()))
        if errors and len(self._relays) - len(errors) < compute_quorum(self._server_count):
            raise Unreachable(f"{errors[0]}. The deployment state must be saved on a majority of the servers.")

    def unlock(self) -> None:
        """Does nothing, because the relays have the locks."""


class KvStore:
    """Keeps the state below consulgen/NAME/ in the KV store, for servers that ConsulGen doesn't reach over SSH.

    The state is split into chunks, below state/0/ or state/1/, which are the two "slots". The key `state` is the
    "head": it names the current slot, and has the signature of its chunks. A save fills the other slot, and then
    replaces the head, so a killed run leaves the old state intact.

    Applications can delete the state, or bring back an older one. Without a signing key, they can also forge it.
    """

    def __init__(self, api: Api, bundle_name: str, signing_key: str, lock: Lock, options: Options) -> None:
        self._api = api
        self._prefix = f"consulgen/{bundle_name}"
        self._signing_key = signing_key
        self._options = options
        self._lock = lock
        self._session = ""
        self._parts: Parts = {}
        self._head: dict[str, Any] = {}  # the head with which this run has started
        self._head_index = 0  # the head's ModifyIndex at the last read
        self.previous_key = ""  # the signing key from before a rotation
        self.accepts_unsigned = False  # Earlier runs had no secrets, and so no key.
        self._slot = 0  # The chunks of a new state never overwrite those of the current one.

    def read_head(self) -> dict[str, Any]:
        """Returns the head of the state, which is empty if no run has written one.

        It also remembers the head's ModifyIndex, which `save` needs for its check-and-set.
        """
        [items] = self._api.read(call("GET", "kv/{}/state?consistent", self._prefix))
        head, self._head_index = (decode_value(items[0]), items[0]["ModifyIndex"]) if items else ({}, 0)
        return head if isinstance(head, dict) else {}

    def save_copy(self, parts: Parts) -> None:
        """Saves a copy of the state that the servers' disks have. Their locks protect it.

        With it, a run notices when all disks have lost the state, and a run without SSH can go on from there.
        """
        head = self.read_head()
        text = json.dumps(parts)
        if not is_copy(head) or head.get("signature") != sign(self._signing_key, text):
            head = self._write_chunks(text, slot=0 if head.get("slot") == 1 else 1)
            self._api.read(call("PUT", "kv/{}/state", self._prefix, body={**head, "place": "disks"}))

    def load(self, head: dict[str, Any]) -> Parts:
        """Returns the parts of the state, or none if it isn't here. Remembers the head and slot for later saves.

        Raises DeployError if somebody else has written it.
        """
        self._head = head
        if "signature" not in head:
            return {}
        self._slot = 1 if head.get("slot") == 1 else 0
        [items] = self._api.read(call("GET", "kv/{}/state/{}/?recurse", self._prefix, str(self._slot)))
        chunks = [decode_value(item) for item in sorted(items or [], key=lambda item: str(item["Key"]))]
        text = "".join(chunk for chunk in chunks if isinstance(chunk, str))
        signature = str(head["signature"]).encode()
        keys = {self._signing_key, self.previous_key or self._signing_key}
        has_valid_signature = any(hmac.compare_digest(sign(key, text).encode(), signature) for key in keys)
        is_unsigned = sign("", text).encode() == signature
        if is_unsigned:
            is_accepted = self.accepts_unsigned or UNSIGNED_STATE in self._options.accept
        else:  # The state has another key's signature. That key can have been lost with the other secrets.
            is_accepted = UNKNOWN_SECRETS in self._options.accept
        if has_valid_signature or is_accepted:
            self._parts = parse_parts(text)
            return self._parts
        if STATE_LOST in self._options.accept:
            return {}
        if is_unsigned:
            raise DeployError(
                f"The deployment state in the KV store below {self._prefix}/ has no signature. If this is the first "
                f"run with secrets, add {self._options.format_accept(UNSIGNED_STATE)}. Otherwise somebody else has "
                f"written it. To rebuild it from the hosts, add {self._options.format_accept(STATE_LOST)}."
            )
        raise DeployError(
            f"The deployment state in the KV store below {self._prefix}/ wasn't written by ConsulGen with these "
            f"secrets. If they replace a lost secrets directory, add {self._options.format_accept(UNKNOWN_SECRETS)}. "
            f"To rebuild it from the hosts, add {self._options.format_accept(STATE_LOST)}."
        )

    def save(self, parts: Parts) -> None:
        if all(part == self._parts.get(name) for name, part in parts.items()):
            return
        self.verify_lock()
        slot = 1 - self._slot
        head = self._write_chunks(json.dumps({**self._parts, **parts}), slot)
        if self._api.read(call("PUT", "kv/{}/state?cas={}", self._prefix, str(self._head_index), body=head)) != [True]:
            self._lock.lose(f"Another run has changed {self._prefix}/state in the KV store")
        self._parts = {**self._parts, **parts}
        self._slot = slot

    def _write_chunks(self, text: str, slot: int) -> dict[str, Any]:
        """Replaces the slot's chunks with the text. Returns their head, which the caller must still write."""
        requests = [call("DELETE", "kv/{}/state/{}/?recurse", self._prefix, str(slot))]
        for number, start in enumerate(range(0, len(text), CHUNK_LENGTH)):
            chunk = text[start : start + CHUNK_LENGTH]
            requests.append(call("PUT", "kv/{}/state/{}/{}", self._prefix, str(slot), f"{number:04}", body=chunk))
        self._api.read(*requests)
        return {"slot": slot, "signature": sign(self._signing_key, text), "run": self._lock.run_id}

    def verify_lock(self) -> None:
        self._lock.require()
        self._api.read(call("PUT", "session/renew/{}", self._session))
        [lock] = self._api.read(call("GET", "kv/{}/lock?consistent", self._prefix))
        if not lock or lock[0].get("Session") != self._session:
            self._lock.lose(f"{self._prefix}/lock in the KV store is no longer held by this run")
        head = self.read_head()
        # The head must be the one that this run has loaded, or one that it has written since.
        if head != self._head and head.get("run") != self._lock.run_id:
            self._lock.lose(f"Another run has changed {self._prefix}/state in the KV store")

    def lock(self, leader: str = "") -> None:
        """Takes the lock with a session. Raises Locked, and ApiError until the leader is in the catalog.

        A session ends when its node leaves the catalog, as a dead server soon does. So its node is the leader.
        leader: its node name from Raft, if the token may read that. After a restore, the catalog has the old servers.
        """
        node = leader or self._find_leader_in_catalog()
        body = {"Name": "consulgen", "Node": node, "Checks": [], "TTL": f"{LOCK_SECONDS}s", "LockDelay": "1ms"}
        body = {key: value for key, value in body.items() if value != ""}
        [session] = self._api.read(call("PUT", "session/create", body={**body, "Behavior": "delete"}))
        self._session = session["ID"]
        acquire = call("PUT", "kv/{}/lock?acquire={}", self._prefix, self._session, body=self._lock.holder)
        while self._api.read(acquire) != [True]:
            [items] = self._api.read(call("GET", "kv/{}/lock", self._prefix))
            if items and items[0].get("Session"):
                locked = Locked(self._prefix, {**decode_value(items[0]), "expires_in": LOCK_SECONDS}, self._options)
                if not locked.may_take_over and not self._lock.replaces_others:
                    raise locked
                self._api.read(call("PUT", "session/destroy/{}", items[0]["Session"]))

    def _find_leader_in_catalog(self) -> str:
        """Returns the leader's node name, or else that of any server. Empty if the catalog has no server."""
        servers, leader = self._api.read(
            call("GET", "catalog/service/consul", fields=("Node", "Address", "TaggedAddresses")),
            call("GET", "status/leader"),
        )
        servers = sorted(servers or [], key=lambda server: find_lan_address(server) != find_ip(leader or ""))
        return str(servers[0]["Node"]) if servers else ""

    def unlock(self) -> None:
        if self._session:
            self._api.read(call("PUT", "session/destroy/{}", self._session))


def find_lan_address(node: dict[str, Any]) -> str:
    """Returns the node's LAN address. With `translate_wan_addrs`, another datacenter's agent replaces `Address`."""
    return str((node["TaggedAddresses"] or {}).get("lan", node["Address"]))


def is_copy(head: dict[str, Any]) -> bool:
    """Whether the KV store has only a copy, and the servers' disks have the real state."""
    return head.get("place") == "disks"


def sign(key: str, text: str) -> str:
    return hmac.new(key.encode(), text.encode(), hashlib.sha256).hexdigest()


def decode_value(item: dict[str, Any]) -> Any:
    """Returns the key's value as JSON. It is empty if the value isn't JSON."""
    try:
        return json.loads(base64.b64decode(item["Value"]))
    except (TypeError, ValueError):
        return {}
