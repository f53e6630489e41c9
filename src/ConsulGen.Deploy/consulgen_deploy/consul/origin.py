"""A key that says whose data this is. It gets into each snapshot, which otherwise names no cluster or version.

The backup script puts the ID into its file names, so a new cluster never deletes the backups of an earlier one.
"""

from __future__ import annotations

import base64
import re
from typing import Any, NamedTuple

from .api import Request, call

PATTERN = r"consulgen-origin ([\w.-]+) ([0-9a-f]{8}) ([\w.-]+) (\d+\.\d+\.\d+) ([\w-]*) ([\da-f.:,]*) ([\w.-]*);"


class Origin(NamedTuple):
    datacenter: str
    id: str  # 8 hex digits. A datacenter that starts empty gets a new one, and a restore brings an old one back.
    cluster: str  # the bundle's name
    version: str  # the newest one among its servers
    cluster_id: str  # of the secrets directory. Empty without secrets.
    servers: str  # their IP addresses, with commas. A restore into other machines fences these off.
    primary: str  # the datacenter that it copies. Empty in a primary one.


def call_origin(bundle_name: str, origin: Origin | None = None) -> Request:
    """Writes the origin, or else reads it."""
    body = f"consulgen-origin {' '.join(origin)};" if origin else None
    return call("PUT" if origin else "GET", "kv/consulgen/{}/origin", bundle_name, body=body)


def parse_origin(items: list[dict[str, Any]] | None) -> Origin | None:
    """Returns the origin in the body of a KV answer, or None."""
    text = base64.b64decode(items[0]["Value"] or "").decode(errors="replace") if items else ""
    match = re.search(PATTERN, text)
    return Origin(*match.groups()) if match else None
