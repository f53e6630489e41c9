"""Reads and changes the gossip keyring. Once an agent has a keyring, Consul ignores the key in its configuration."""

import json
import re
from collections.abc import Set
from dataclasses import dataclass, field

from ..model.errors import ApiError
from .api import Api, call

# How Serf says that members haven't answered (serf/keymanager.go). It doesn't name them.
SILENT_MEMBERS = re.compile(r"(\d+)/(\d+) nodes reported success")
# A request spreads by gossip. With nine healthy agents of Consul 1.7.3, about one in 15 misses a member.
READ_ATTEMPTS = 5


@dataclass(frozen=True)
class Keyring:
    keys: Set[str] = field(default=frozenset(), repr=False)  # empty without encryption
    is_complete: bool = True  # All members have each key.
    error: str = ""  # why the members couldn't be asked, so that `keys` are those of only one agent
    has_silent_members: bool = False  # The error is that live members haven't answered.

    def lacks(self, key: str) -> bool:
        """Whether gossip is encrypted, and this key isn't in the keyring."""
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
    silence = ""
    if asks_members:
        for _ in range(READ_ATTEMPTS):
            [response] = api.send_with_any_token(call("GET", "operator/keyring"))
            if not SILENT_MEMBERS.search(str(response.body)):
                break
        if response.ok:
            pools = response.body
            keys = {key for pool in pools for key in pool["Keys"]}
            is_complete = all(pool["Keys"].get(key) == pool["NumNodes"] for pool in pools for key in keys)
            return Keyring(keys, is_complete)
        silence = describe_silent_members(str(response.body))
        error = silence or f"The keyring can't be read: {response}"
    text = api.transport.read_file(agent["DebugConfig"]["DataDir"] + "/serf/local.keyring")
    return Keyring(set(json.loads(text or "[]")), error=error, has_silent_members=bool(silence))


def describe_silent_members(error: str) -> str:
    """Explains Consul's error if it means that members haven't answered. Otherwise, returns an empty text."""
    match = SILENT_MEMBERS.search(error)
    if match is None:
        return ""
    answered, asked = int(match[1]), int(match[2])
    return (
        f"{asked - answered} of {asked} members didn't answer a request for the gossip keys. Check that all agents "
        "run, and that their gossip ports are open for UDP in both directions"
    )


def change_keyring(api: Api, method: str, key: str) -> None:
    """Raises ApiError unless all members confirm the change."""
    try:
        api.require(call(method, "operator/keyring", body={"Key": key}))
    except ApiError as error:
        silence = describe_silent_members(str(error))
        if silence:
            raise ApiError(silence) from None
        raise


def install_key(api: Api, key: str) -> None:
    change_keyring(api, "POST", key)


def use_key(api: Api, key: str) -> None:
    """Makes all members encrypt with this key. Members accept all keys of their keyring, so nobody is disconnected."""
    # Two round trips: the key must not be used before every member has it.
    install_key(api, key)
    change_keyring(api, "PUT", key)


def remove_key(api: Api, key: str) -> None:
    change_keyring(api, "DELETE", key)
