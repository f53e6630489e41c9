"""Extracts the settings that an agent really runs with from its answer to /v1/agent/self, which is `agent` below."""

from collections.abc import Mapping

from ..model.errors import ApiError
from .api import Api, Json, call

HIDDEN = "hidden"  # /v1/agent/self has this text in place of each secret.


def flatten_config(agent: Json) -> Json:
    """Returns the settings in the body of /v1/agent/self as one flat map.

    Keys moved into nested objects in Consul 1.11 and 1.12.
    """
    config = agent["DebugConfig"]
    return {
        **config,
        **config.get("StaticRuntimeConfig", {}),
        **config.get("ACLResolverSettings", {}),
        **config.get("TLS", {}).get("InternalRPC", {}),
    }


def describe_security(agent: Json) -> dict[str, int]:
    """Returns how far gossip encryption, TLS and ACLs are turned on, as in `Host.security`. 0 is off.

    gossip: 1 has a key, 2 also encrypts outgoing messages, and 3 also requires that for incoming ones.
    tls: 1 has a certificate, 2 verifies outgoing connections, and 3 verifies incoming ones.
    acl: 1 allows by default, and 2 denies by default.
    """
    config = flatten_config(agent)
    gossip = tls = acl = 0
    if agent["Stats"]["serf_lan"]["encrypted"] == "true":
        gossip = 1 + int(config["EncryptVerifyOutgoing"]) + int(config["EncryptVerifyIncoming"])
    if config.get("VerifyIncoming") or config.get("VerifyIncomingRPC"):
        tls = 3
    elif config.get("VerifyOutgoing"):
        tls = 2
    elif config.get("CertFile"):
        tls = 1
    if config.get("ACLsEnabled", bool(config.get("ACLDatacenter"))):
        acl = 2 if config.get("ACLDefaultPolicy") == "deny" else 1
    return {"gossip": gossip, "tls": tls, "acl": acl}


def list_protections(agent: Json) -> set[str]:
    """Returns the security settings that are on in a running agent, like Host.protections."""
    config = flatten_config(agent)
    has_acls = describe_security(agent)["acl"] > 0
    has_key = agent["Stats"]["serf_lan"]["encrypted"] == "true"
    sides = config.get("TLS", {})  # Before Consul 1.12, all sides share their settings.
    https = sides.get("HTTPS", config)
    grpc = sides.get("GRPC", config)
    has_tls = config.get("CAFile") or config.get("CertFile") or https.get("CertFile")
    protections = {
        "acl.enabled": has_acls,
        "acl.default_policy": has_acls and config.get("ACLDefaultPolicy") == "deny",
        "acl.down_policy": has_acls and config.get("ACLDownPolicy") != "allow",
        "acl.enable_key_list_policy": has_acls and config.get("ACLEnableKeyListPolicy"),
        "encrypt": has_key,
        "encrypt_verify_incoming": has_key and config["EncryptVerifyIncoming"],
        "encrypt_verify_outgoing": has_key and config["EncryptVerifyOutgoing"],
        "verify_outgoing": config.get("VerifyOutgoing"),
        "verify_server_hostname": config.get("VerifyServerHostname"),
        # Only a server has Raft statistics. In phase 3, TLS verifies incoming connections.
        "tls.internal_rpc.verify_incoming": "raft" in agent["Stats"] and describe_security(agent)["tls"] == 3,
        "tls.https.verify_incoming": https.get("VerifyIncoming") or config.get("VerifyIncomingHTTPS"),
        "tls.grpc.verify_incoming": sides and grpc.get("VerifyIncoming"),
        "ports.http": has_tls and config.get("HTTPPort", 1) <= 0,
    }
    for name, side in (("internal_rpc", config), ("https", https), ("grpc", grpc)):
        oldest = side.get("TLSMinVersion", "")[-1:]  # the last digit of a value such as tls12 or TLSv1_2
        for minor in ("2", "3"):
            protections[f"tls.{name}.tls_min_version=1.{minor}"] = has_tls and oldest >= minor
    return {name for name, is_on in protections.items() if is_on}


def list_tls_ports(agent: Json) -> dict[str, str]:
    """Returns the ADDRESS:PORT of each TLS port on a server's own machine, by "RPC", "HTTPS" or "gRPC".

    Each can have another certificate.
    """
    config = flatten_config(agent)
    lists = {
        "RPC": [config.get("RPCBindAddr", "")] if config.get("CertFile") else [],
        "HTTPS": config.get("HTTPSAddrs"),
        # Without a file, the port has a certificate of the mesh CA, which lasts three days and renews itself.
        "gRPC": config.get("GRPCTLSAddrs") if config.get("TLS", {}).get("GRPC", {}).get("CertFile") else [],
    }
    return {
        name: address.replace("//0.0.0.0:", "//127.0.0.1:").replace("[::]:", "[::1]:").removeprefix("tcp://")
        for name, addresses in lists.items()
        for address in addresses or []
        if address.startswith("tcp://")
    }


def find_primary(agent: Json) -> str:
    """Returns the datacenter that a running server replicates, in lower case. Empty if it is in a primary one."""
    config = flatten_config(agent)
    primary = str(config.get("PrimaryDatacenter") or config.get("ACLDatacenter") or "").lower()
    return "" if primary == agent["Config"]["Datacenter"].lower() else primary


def compare_mesh_ca(api: Api, secrets: Mapping[str, str]) -> list[str]:
    """Returns the keys of `connect` whose values in the agent's files differ from those in Raft. Raises ApiError.

    Consul reads these keys from its files only at its first start. `secrets` are the values that the agent hides, by
    their key in `ca_config`.
    """
    [agent] = api.read(call("GET", "agent/self"))
    config = flatten_config(agent)
    if not config.get("ConnectEnabled") or not (config.get("ConnectCAProvider") or config.get("ConnectCAConfig")):
        return []
    [stored] = api.send_with_any_token(call("GET", "connect/ca/configuration"))
    if "Connect must be enabled" in str(stored.body) or (stored.ok and not stored.body):
        return []  # The leader will read the files when it gets the mesh.
    if not stored.ok:
        raise ApiError(f"{api.transport.name}: the configuration of the service mesh CA can't be read: {stored}")
    if config.get("ConnectCAProvider") not in (None, "", stored.body["Provider"]):
        return ["ca_provider"]
    values = {normalize_key(key): value for key, value in (stored.body.get("Config") or {}).items()}
    wanted = {key: value for key, value in (config.get("ConnectCAConfig") or {}).items() if value != HIDDEN}
    wanted.update(secrets)
    return [f"ca_config.{key}" for key, value in wanted.items() if value != values.get(normalize_key(key))]


def normalize_key(key: str) -> str:
    """Returns the key in a spelling for comparisons. Consul stores `private_key` as `PrivateKey`."""
    return key.replace("_", "").lower()


def find_log_position(agent: Json) -> tuple[int, int]:
    """Returns the term and index of a server's last Raft entry. After a recovery, only its snapshot has them."""
    raft = agent["Stats"]["raft"]
    return max((int(raft[f"last_{kind}_term"]), int(raft[f"last_{kind}_index"])) for kind in ("log", "snapshot"))
