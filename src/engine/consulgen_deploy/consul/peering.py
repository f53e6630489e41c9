"""Establishes and checks a peering between two clusters. The acceptor creates a token, and the dialer connects with it.

A token works only once, a failed attempt still writes the dialer's record, and the imports of a dead link stay healthy.
So only both records together, and the instances on both sides, show that a peering works (run with Consul 1.21.4).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from typing import NamedTuple

from ..model.errors import ApiError
from .api import Api, Json, Request, call

ACTIVE = "ACTIVE"
DELETING = "DELETING"
TERMINATED = "TERMINATED"  # The other side has deleted it. Its tokens never work.
PROXY_SUFFIX = "-sidecar-proxy"  # An importer gets such a service for each one in the mesh.

Instances = set[tuple[str, str, int, bool]]  # the node, ID and port of each, and whether it is healthy


class Side(NamedTuple):
    """One cluster. `name` is what the other one calls it."""

    name: str
    api: Api


def read_record(side: Side, peer: Side) -> Json:
    """Returns this side's record of the peering, which is empty if there is none.

    Raises ApiError, like all functions here.
    """
    return side.api.read(call("GET", "peering/{}", peer.name))[0] or {}


def has_dialed(record: Json) -> bool:
    """Whether the record is the dialer's. Only that side has the addresses of its peer's servers."""
    return bool(record.get("PeerServerAddresses"))


def call_deletion(name: str) -> Request:
    return call("DELETE", "peering/{}", name)


def read_link_problems(one: Side, other: Side) -> list[str]:
    """Returns why the link doesn't work, as sentences without a period."""
    own = read_record(one, other)
    theirs = read_record(other, one)
    for side, peer, record in ((one, other, own), (other, one, theirs)):
        if record.get("State") != ACTIVE:
            return [f"The peering of {side.name} with {peer.name} is {record.get('State', 'missing').lower()}"]
    if own.get("PeerID") != theirs["ID"] and theirs.get("PeerID") != own["ID"]:
        return [f"The peering IDs of {one.name} and {other.name} don't match"]
    return []


def read_wrong_imports(importer: Side, exporter: Side, only: Set[str] | None = None) -> dict[str, Instances]:
    """Returns the imported instances of each service for which they differ from the exported ones.

    After the exporter was restored, both sides can be active with wrong imports. `only` limits the services.
    """
    exported = read_exports(exporter, importer)
    stream = read_record(importer, exporter).get("StreamStatus") or {}
    imported = {name for name in stream.get("ImportedServices") or [] if not name.endswith(PROXY_SUFFIX)}
    names = sorted(exported | imported if only is None else only)
    exports = [name for name in names if name in exported]
    wanted = dict(zip(exports, read_instances(exporter.api, exports, peer="")))
    found = zip(names, read_instances(importer.api, names, peer=exporter.name))
    return {name: instances for name, instances in found if instances != wanted.get(name, set())}


def read_exports(exporter: Side, importer: Side) -> set[str]:
    """Returns the names of the services that the exporter's `exported-services` entry gives the importer."""
    [entry] = exporter.api.read(call("GET", "config/exported-services/default"))
    names = set()
    for service in (entry or {}).get("Services") or []:
        if any(consumer.get("Peer") == importer.name for consumer in service.get("Consumers") or []):
            names.add(service["Name"])
    if "*" in names:  # The wildcard exports all services except proxies and gateways.
        names.update(exporter.api.read(call("GET", "catalog/services?filter={}", 'ServiceKind == ""'))[0])
    return names - {"*", "consul"}


def read_instances(api: Api, services: Sequence[str], peer: str) -> list[Instances]:
    """Returns the instances of each service. No peer means local ones."""
    bodies = api.read(*(call("GET", "health/service/{}?peer={}", name, peer) for name in services))
    return [set(map(describe_instance, body or [])) for body in bodies]


def describe_instance(instance: Json) -> tuple[str, str, int, bool]:
    is_healthy = all(check["Status"] == "passing" for check in instance["Checks"] or [])
    return instance["Node"]["Node"], instance["Service"]["ID"], instance["Service"].get("Port", 0), is_healthy


def establish(acceptor: Side, dialer: Side, meta: Mapping[str, str]) -> None:
    """Connects the two sides with a new peering token.

    It disturbs no live link, and keeps the imports. The link works a few seconds later.

    If a side has an old peering that has ended, or that has the other direction, this deletes that peering and raises
    ApiError. The caller must then try again.
    """
    for side, peer in ((acceptor, dialer), (dialer, acceptor)):
        record = read_record(side, peer)
        if record and (record["State"] in (TERMINATED, DELETING) or has_dialed(record) != (side is dialer)):
            side.api.require(call_deletion(peer.name))
            raise ApiError(f"{side.name} is deleting its old peering with {peer.name}")
    [answer] = acceptor.api.require(call("POST", "peering/token", body={"PeerName": dialer.name, "Meta": meta}))
    body = {"PeerName": acceptor.name, "PeeringToken": answer["PeeringToken"], "Meta": meta}
    [response] = dialer.api.send(call("POST", "peering/establish", body=body))
    if not response.ok:
        raise ApiError(
            f"{dialer.name} can't peer with {acceptor.name}. Check that its servers can reach the `grpc_tls` port of "
            f"the servers in {acceptor.name}: {response}"
        )
