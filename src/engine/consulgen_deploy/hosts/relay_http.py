"""The relay's requests to Consul's HTTP API. The engine also sends its direct requests with this code."""

import glob
import gzip
import hashlib
import http.client
import json
import os
import shutil
import socket
import ssl
import time
from typing import Any, Dict, List

from .relay_answers import WATCHDOG, Json
from .relay_files import BLOCK_SIZE, DISK_ERRORS, keep_copy, prepare_copy, removed_after_failure, sync

TIMEOUT_SECONDS = 30  # Without a leader, Consul holds a request for about ten seconds.
RETRY_PAUSES = (0.25, 0.5, 1, 2, 4, 8)  # in seconds
UPLOAD_SECONDS = 20 * 60  # Consul answers when it has restored the snapshot.
CONNECTION_ERRORS = (OSError, EOFError, ValueError, http.client.HTTPException)
INSUFFICIENT_STORAGE = 507  # the status of a snapshot that the disk refuses. Consul never answers with it.


def send_all(agent: Json, requests: List[Json]) -> List[List[Any]]:
    """Returns the fields of a Response for each request. The status is 0 if there is no answer."""
    responses: List[List[Any]] = []
    try:
        connection = connect(agent)
        for request in requests:
            responses.append(send(connection, request, {}, responses[-1] if responses else None))
    except CONNECTION_ERRORS as error:
        while len(responses) < len(requests):
            responses.append([0, "{}: {}".format(agent["api"], error)])
    return responses


class UnixConnection(http.client.HTTPConnection):
    """HTTP over a Unix socket.

    It overrides `connect`, so that a connection that Consul has closed is reopened there.
    """

    def __init__(self, path: str) -> None:
        super().__init__("localhost", timeout=TIMEOUT_SECONDS)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def connect(agent: Json) -> http.client.HTTPConnection:
    scheme, address = agent["api"].split("://", 1)
    if scheme == "unix":
        return UnixConnection(address)
    if scheme == "http":
        return http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS)
    return http.client.HTTPSConnection(address, timeout=TIMEOUT_SECONDS, context=create_tls_context(agent))


def create_tls_context(files: Json) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Like Consul between agents: the CA counts, and the certificate needn't have this machine's address.
    context.check_hostname = False
    if files.get("ca"):
        for path in glob.glob(glob.escape(files["ca"]) + "/*") or [files["ca"]]:
            context.load_verify_locations(path)
    else:
        context.load_default_certs()
    if files.get("cert"):
        context.load_cert_chain(files["cert"], files["key"])
    return context


def send(connection: http.client.HTTPConnection, request: Json, headers: Dict[str, str], earlier: Any) -> List[Any]:
    """Sends one `Request` of consul/api.py, and returns the fields of its `Response`. Raises CONNECTION_ERRORS.

    It repeats a request that is put off, unless the `earlier` response of this round trip was put off until the end.
    """
    response = send_once(connection, request, headers)
    if earlier and is_put_off(request, earlier):
        return response
    for pause in RETRY_PAUSES:
        if not is_put_off(request, response):
            break
        time.sleep(pause)
        connection.close()  # The agent or a proxy can have closed it in the meantime.
        response = send_once(connection, request, headers)
    return response


def is_put_off(request: Json, response: Any) -> bool:
    """Whether the answer means "try again later", and the request is safe to repeat."""
    status, body = response[:2]
    # Autopilot and health checks give their verdicts with these codes, as JSON.
    if status not in (429, 502, 503) or not isinstance(body, str):
        return False
    # A proxy can fail after it has forwarded a write. Consul's rate limit refuses one before it has any effect.
    return request["method"] == "GET" or status == 429 or "rate limit exceeded" in body


def send_once(connection: http.client.HTTPConnection, request: Json, headers: Dict[str, str]) -> List[Any]:
    headers = dict(headers, **{"X-Consul-Token": request["token"]}) if request["token"] else dict(headers)
    body = None if request["body"] is None else json.dumps(request["body"])
    if request["timeout"]:
        connection.timeout = request["timeout"]
    WATCHDOG.allow(UPLOAD_SECONDS if request["upload"] else 2 * max(request["timeout"], TIMEOUT_SECONDS))
    if request["upload"]:
        connection.timeout = UPLOAD_SECONDS
        headers["Content-Length"] = str(os.path.getsize(request["upload"]))
        with open(request["upload"], "rb") as file:
            connection.request(request["method"], request["path"], file, headers)
    else:
        connection.request(request["method"], request["path"], body, headers)
    response = connection.getresponse()
    if response.status == 200 and request["snapshot_name"]:
        try:
            return [200, save_snapshot(response, request["snapshot_name"])]
        except OSError as error:
            if error.errno not in DISK_ERRORS:
                raise
            return [INSUFFICIENT_STORAGE, error.strerror]
    text = response.read().decode("utf-8", "replace").strip()
    try:
        value = json.loads(text)
    except ValueError:
        return [response.status, text]
    if request["fields"] and isinstance(value, list):
        value = [select_fields(item, request["fields"]) for item in value]
    return [response.status, value, response.getheader("X-Consul-Results-Filtered-By-ACLs") == "true"]


def select_fields(item: Dict[str, Any], names: List[str]) -> Dict[str, Any]:
    """Returns these fields of an item. "SecretHash" identifies a token's secret, as hash_token of install.sh does."""
    selected = {name: item.get(name) for name in names}
    if "SecretHash" in names and item.get("SecretID") not in (None, "", "<hidden>"):
        digits = hashlib.sha256(f"accessor of {item['SecretID']}".encode()).hexdigest()
        selected["SecretHash"] = f"{digits[:8]}-{digits[8:12]}"
    return selected


def save_snapshot(response: http.client.HTTPResponse, name: str) -> str:
    """Saves the downloaded snapshot, and returns its path. An absolute name is the path itself."""
    part = name if os.path.isabs(name) else prepare_copy()
    with removed_after_failure(part):
        with open(part, "wb") as file:
            for block in iter(lambda: response.read(BLOCK_SIZE), b""):
                WATCHDOG.allow(TIMEOUT_SECONDS)
                file.write(block)
        WATCHDOG.allow(UPLOAD_SECONDS)
        with gzip.open(part) as archive, open(os.devnull, "wb") as nowhere:
            shutil.copyfileobj(archive, nowhere)  # fails if the download was cut
    if part != name:
        return keep_copy(part, name + ".snap")
    sync(part, os.path.dirname(part))
    return part
