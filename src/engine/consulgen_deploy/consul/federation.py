"""Tests requests between datacenters, and reads, tests and replaces the CA of the service mesh."""

from __future__ import annotations

import base64
import secrets
import uuid
from collections.abc import Sequence
from typing import NamedTuple

from ..model.errors import ApiError
from .api import ANONYMOUS, Api, Request, call
from .settings import normalize_key

LINK_SECONDS = 12  # Consul gives up on a connection to another server after 10 seconds (agent/pool/pool.go).
BUILT_IN_CA = "consul"  # the name of Consul's own CA provider
# The DER of an EC private key on the curve P-256, before and after its 32 bytes (RFC 5915).
KEY_PREFIX = bytes.fromhex("30310201010420")
KEY_SUFFIX = bytes.fromhex("a00a06082a8648ce3d030107")
CURVE_ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551


class MeshRoot(NamedTuple):
    trust_domain: str
    id: str
    is_built_in: bool  # Consul's own CA has made it, and not Vault or the like.


def read_unreachable(api: Api, datacenters: Sequence[str]) -> list[str]:
    """Returns the datacenters to which the API's server can't forward a request.

    Gossip can work while the RPC port is closed, and /v1/acl/replication then still says that it runs.
    """
    responses = api.send(*map(call_remote, datacenters))
    failed = [name for name, response in zip(datacenters, responses) if not response.ok]
    # After a failure, Consul tries another server of that datacenter.
    return [name for name in failed if not api.send(call_remote(name))[0].ok]


def call_remote(datacenter: str) -> Request:
    """Returns a request that any server of that datacenter answers, without a leader and without permissions."""
    return call(
        "GET", "catalog/service/consul?stale&dc={}", datacenter, token=ANONYMOUS, fields=("Node",), timeout=LINK_SECONDS
    )


def read_mesh_root(api: Api) -> MeshRoot | None:
    """Returns the active root CA, or None without a service mesh. Raises ApiError if Consul doesn't say."""
    [response] = api.send_with_any_token(call("GET", "connect/ca/roots"))
    if response.status == 404 or "Connect must be enabled" in str(response.body):
        return None
    if not response.ok:
        raise ApiError(f"its service mesh CA roots can't be read: {response}")
    # Consul names a root after the provider, as in "Vault CA Primary Cert" (agent/consul/leader_connect_ca.go).
    is_built_in = all(root["Name"].startswith("Consul CA") for root in response.body["Roots"] or [] if root["Active"])
    return MeshRoot(response.body["TrustDomain"], response.body["ActiveRootID"], is_built_in)


def require_signing(api: Api) -> None:
    """Lets the mesh CA sign a new certificate, or raises ApiError. The roots look right even if it can't."""
    # The name is random, because an agent answers from its cache for a name that it has seen.
    [response] = api.send_with_any_token(call("GET", "agent/connect/ca/leaf/consulgen-{}", uuid.uuid4().hex[:12]))
    if not response.ok:
        raise ApiError(f"its service mesh CA can't sign certificates: {response}")


def create_ca_key() -> str:
    """Returns a new private key in PEM format. Consul derives the public key itself."""
    number = 1 + secrets.randbelow(CURVE_ORDER - 1)
    text = base64.b64encode(KEY_PREFIX + number.to_bytes(32, "big") + KEY_SUFFIX).decode()
    return f"-----BEGIN EC PRIVATE KEY-----\n{text[:64]}\n{text[64:]}\n-----END EC PRIVATE KEY-----\n"


def replace_ca_key(api: Api, key: str) -> None:
    """Makes a new root. The trust domain stays, and the old root stays trusted. Raises ApiError."""
    [stored] = api.require(call("GET", "connect/ca/configuration"))
    replaced = ("privatekey", "privatekeytype", "privatekeybits", "rootcert")
    config = {name: value for name, value in (stored["Config"] or {}).items() if normalize_key(name) not in replaced}
    body = {"Provider": BUILT_IN_CA, "Config": {**config, "PrivateKey": key}}
    api.require(call("PUT", "connect/ca/configuration", body=body))
