"""Writes the samples of a deployment state, with the engine on PYTHONPATH. Reads a server's copy from standard input.

state.json is the state as it is. A deployment leaves many fields empty, which only a recovery or a pool uses. So
state-full.json has a value in each of them, and the engine's own classes give it its form.
"""

import base64
import dataclasses
import json
import sys
import typing
import zlib
from collections.abc import Mapping
from pathlib import Path

from consulgen_deploy.model.state import DatacenterState, HostRecord


def fill(kind, value, server):
    """Returns the value, with an example in place of each part that is empty."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if kind is HostRecord:
        value = value or server
    if dataclasses.is_dataclass(kind) or hasattr(kind, "_fields"):
        fields = typing.get_type_hints(kind)
        return kind(**{name: fill(hint, getattr(value, name, None), server) for name, hint in fields.items()})
    if type(None) in arguments:
        return fill(arguments[0], value, server)
    if origin is None:
        return value or {str: "example", int: 1, bool: True}[kind]
    if issubclass(origin, Mapping):
        key = server.id if dataclasses.is_dataclass(arguments[1]) else "example"
        return {name: fill(arguments[1], item, server) for name, item in (value or {key: None}).items()}
    return [fill(arguments[0], item, server) for item in value or [None]]


def write(name, part):
    Path(sys.argv[1], name).write_bytes(zlib.decompress(base64.b64decode(part["data"])) + b"\n")


part = json.load(sys.stdin)["dc1"]
write("state.json", part)
state = DatacenterState.decode(part)
server = next(record for record in state.hosts.values() if record.name == "server1")
write("state-full.json", fill(DatacenterState, state, server).encode())
