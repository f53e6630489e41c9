"""Reads and changes the gossip keyring. Once an agent has a keyring, Consul ignores the key in its configuration."""

import json
from collections.abc import Set
from dataclasses import dataclass, field

from .api import Api, call


@dataclass(frozen=True)
class Keyring:
    keys: Set[str] = field(default=frozenset(), repr=False)  # empty without encryption
    is_complete: bool = True  # All members have each key.
    error: str = ""  # why the members couldn't be asked, so that `keys` are those of only one agent

    def lacks(self, key: str) -> bool:
        return bool(self.keys) and key not in self.keys

    def describe_difference(self, key: str) -> str:
        """Returns how the keyring differs from the bundle's.

        It is empty if all members have only this key, or none at all.
        """
        if self.lacks(key):
            return "The keyring lacks the bundle's gossip key"
        if len(self.keys) > 1 or not self.is_complete:
            return "Some members lack the bundle's gossip key, or have additional keys"
        return self.error


def read_keyring(api: Api, asks_members: bool) -> Keyring:
    """Returns the gossip keys of all members, or else those in the file of the API's agent. Raises ApiError.

    `asks_members` takes as long as the slowest member needs to answer.
    """
    [agent] = api.read(call("GET", "agent/self"))
    if agent["Stats"]["serf_lan"]["encrypted"] != "true":
        return Keyring()
    error = ""
    if asks_members:
        [response] = api.send_with_any_token(call("GET", "operator/keyring"))
        if response.ok:
            pools = response.body
            keys = {key for pool in pools for key in pool["Keys"]}
            return Keyring(keys, all(pool["Keys"].get(key) == pool["NumNodes"] for pool in pools for key in keys))
        error = f"The keyring can't be read: {response}"
    text = api.transport.read_file(agent["DebugConfig"]["DataDir"] + "/serf/local.keyring")
    return Keyring(set(json.loads(text or "[]")), error=error)


def install_key(api: Api, key: str) -> None:
    api.require(call("POST", "operator/keyring", body={"Key": key}))


def use_key(api: Api, key: str) -> None:
    """Makes all members encrypt with this key. Members accept all keys of their keyring, so nobody is disconnected."""
    # Two round trips: the key must not be used before every member has it.
    install_key(api, key)
    api.require(call("PUT", "operator/keyring", body={"Key": key}))


def remove_key(api: Api, key: str) -> None:
    api.require(call("DELETE", "operator/keyring", body={"Key": key}))
