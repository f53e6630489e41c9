"""The relay's tests of other hosts' ports and certificates."""

import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Dict, List

from .relay_answers import WATCHDOG, Json
from .relay_http import create_tls_context

CONNECT_SECONDS = 5  # Linux repeats a lost SYN after one and three seconds.
PROBES_AT_ONCE = 50
RPC_TLS = b"\x03"  # the first byte of a connection that continues with TLS (agent/pool/conn.go of Consul)


def probe_tls(_: Json, address: str, tls: Dict[str, str]) -> str:
    """Opens a new connection to a server's RPC port with the agent's files. Returns the error, or an empty text."""
    host, _separator, port = address.rpartition(":")
    try:
        context = create_tls_context(tls)
        context.check_hostname = "server_name" in tls
        with socket.create_connection((host.strip("[]"), int(port)), timeout=5) as plain:
            plain.sendall(RPC_TLS)
            with context.wrap_socket(plain, server_hostname=tls.get("server_name")) as connection:
                return await_alert(connection)
    except (OSError, ValueError) as error:
        return str(error)


def await_alert(connection: ssl.SSLSocket) -> str:
    """Returns the TLS alert with which the server ends the connection, or an empty text.

    With TLS 1.3, a server rejects the client's certificate only after the handshake.
    """
    try:
        connection.unwrap()
    except OSError as error:
        if "alert" in str(error).lower():
            return str(error)
    return ""


def probe_ports(_: Json, targets: List[List[Any]]) -> List[List[Any]]:
    """Opens a TCP connection to each address and port. Returns the fields of a FailedConnection for each that fails.

    It stops after the first batch with a failure, because thousands of timeouts would take minutes.
    """
    with ThreadPoolExecutor(PROBES_AT_ONCE) as pool:
        for start in range(0, len(targets), PROBES_AT_ONCE):
            WATCHDOG.allow(CONNECT_SECONDS)
            batch = targets[start : start + PROBES_AT_ONCE]
            results = pool.map(lambda target: can_connect(*target), batch)
            failed = [target for target, is_open in zip(batch, results) if not is_open]
            if failed:
                return [[address, port, read_source_address(address, port)] for address, port in failed]
    return []


def can_connect(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=CONNECT_SECONDS).close()
    except OSError:
        return False
    return True


def read_source_address(address: str, port: int) -> str:
    """Returns this machine's address on the route to that one, or an empty text. It sends nothing."""
    try:
        with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as probe:
            probe.connect((address, port))
            return str(probe.getsockname()[0])
    except OSError:
        return ""


def read_certificate(_: Json, address: str, tls: Dict[str, str], is_rpc: bool) -> Json:
    """Returns what the port at ADDRESS:PORT serves, valid or not. Returns `pem` or `error`."""
    host, _separator, port = address.rpartition(":")
    try:
        context = create_tls_context(tls)
        context.verify_mode = ssl.CERT_NONE
        with socket.create_connection((host.strip("[]"), int(port)), timeout=3) as plain:
            plain.sendall(RPC_TLS if is_rpc else b"")
            with context.wrap_socket(plain, server_hostname=host.strip("[]")) as connection:
                return {"pem": ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True) or b"")}
    except (OSError, ValueError) as error:
        return {"error": str(error)}


def has_address(address: str) -> bool:
    """Whether this machine has the address.

    The kernel sends to one of its own addresses from that same address. Connecting a UDP socket sends nothing.
    """
    try:
        candidates = socket.getaddrinfo(address, 9, type=socket.SOCK_DGRAM)
    except OSError:
        return False
    for family, kind, _, _, target in candidates:
        with socket.socket(family, kind) as probe:
            if probe.connect_ex(target) == 0 and probe.getsockname()[0] in (target[0], "127.0.0.1"):
                return True
    return False
