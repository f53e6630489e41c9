"""What is ours. It is recorded in Consul's KV store below consulgen/NAME/, so every operator sees the same."""

import base64
import json
import re
from typing import NamedTuple

from .bundle import Member, fingerprint
from .machine import call


class Record(NamedTuple):
    """A host that we have installed."""

    datacenter: str
    name: str
    member: Member
    unit: str
    machine: str  # in Ansible's inventory. Empty for a server that isn't ours.
    wan_address: str = ""
    found_in: str = ""  # the datacenter that told us about it

    @property
    def key(self):
        return f"{self.datacenter}/{self.name}"

    @property
    def path(self):
        """An old and a new agent of one host have different records."""
        return f"hosts/{self.key}/{fingerprint(self.member)}"

    def to_json(self):
        value = {**self._asdict(), "member": self.member._asdict()}
        del value["found_in"]
        return value

    @classmethod
    def from_host(cls, host, machine):
        return cls(host.datacenter, host.name, host.member, host.setting("unit"), machine, host.wan_address)

    @classmethod
    def from_peer(cls, datacenter, peer):
        """For a voter that isn't ours. Raft knows no name for a server that has left the gossip pool."""
        address = peer["Address"].rsplit(":", 1)[0].strip("[]")
        name = address if peer["Node"] == "(unknown)" else peer["Node"]
        return cls(datacenter, name, Member("server", name, address, 0, peer["Address"]), "", "", found_in=datacenter)

    @classmethod
    def parse(cls, value):
        """None unless the record is harmless: without ACLs, anybody can write to the KV store."""
        try:
            record = cls(**{**value, "member": Member(**value["member"])})
            names = (record.datacenter, record.name, record.unit, record.machine, record.member.address)
            is_valid = all(re.fullmatch(r"[\w:][\w.:@-]*", name) for name in names)
            return record if is_valid and re.fullmatch(r"[\w.:-]*", record.wan_address) else None
        except (KeyError, TypeError):
            return None


class Store:
    """JSON values by path, in the KV store of one datacenter."""

    def __init__(self, api, bundle, datacenter):
        self._api, self._prefix, self._datacenter = api, f"consulgen/{bundle.name}/", datacenter

    def read(self):
        request = call("GET", "kv/{}?recurse&dc={}", self._prefix, self._datacenter, fields=["Key", "Value"])
        values = {}
        for item in self._api.require(request, missing=[])[0]:
            try:
                values[item["Key"][len(self._prefix) :]] = json.loads(base64.b64decode(item["Value"]))
            except (TypeError, ValueError):
                continue
        return values

    def write(self, values):
        self._api.require(*(self._call("PUT", path, body=value) for path, value in values.items()))

    def delete(self, *paths):
        self._api.require(*(self._call("DELETE", path) for path in paths))

    def _call(self, method, path, **options):
        return call(method, "kv/{}?dc={}", self._prefix + path, self._datacenter, **options)
