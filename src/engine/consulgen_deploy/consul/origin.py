"""The origin: a key in the KV store that says which cluster the data belongs to.

Each snapshot contains that key, and otherwise names no cluster or version. The backup script also puts the origin's ID
into its file names, so that a new cluster never deletes the backups of an earlier one.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from .api import Request, call

# The groups are the fields of `Origin`, in order. The last three can be empty. An example is "consulgen-origin dc2
# 0a1b2c3d prod 1.21.4 SECRETS-ID 10.0.0.1,10.0.0.2 dc1;".
PATTERN = r"consulgen-origin ([\w.-]+) ([0-9a-f]{8}) ([\w.-]+) (\d+\.\d+\.\d+) ([\w-]*) ([\da-f.:,]*) ([\w.-]*);"


class Origin(NamedTuple):
    datacenter: str
    id: str  # 8 hex digits. A datacenter that starts empty gets a new one, and a restore brings an old one back.
    cluster: str  # the bundle's name
    version: str  # the newest version of Consul among the servers
    cluster_id: str  # the ID of the secrets directory. Empty without secrets.
    servers: str  # the servers' IP addresses, with commas. A restore into other machines blocks these addresses.
    primary: str  # the datacenter that this one replicates. Empty in a primary datacenter.


def call_origin(bundle_name: str, origin: Origin | None = None) -> Request:
    """Returns the request that writes this origin. Without an origin, it returns the request that reads it."""
    body = f"consulgen-origin {' '.join(origin)};" if origin else None
    return call("PUT" if origin else "GET", "kv/consulgen/{}/origin", bundle_name, body=body)


def parse_origin(items: Sequence[dict[str, Any]] | None) -> Origin | None:
    """Returns the origin in the body of a KV answer, or None."""
    text = base64.b64decode(items[0]["Value"] or "").decode(errors="replace") if items else ""
    match = re.search(PATTERN, text)
    return Origin(*match.groups()) if match else None
