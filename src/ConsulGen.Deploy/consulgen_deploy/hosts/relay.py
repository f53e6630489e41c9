"""The relay, which runs as root on a server. It keeps the lock and the deployment state, and calls the local agent.

The engine sends this file and its requests on standard input, so no secret reaches a disk or an argument list. The code
must work with Python 3.6. relay_client.py is the engine's side.

Start reading at `serve` and `handle`, at the end of this file.
"""

import base64
import contextlib
import errno
import fcntl
import glob
import gzip
import hashlib
import http.client
import json
import os
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import IO, Any, Callable, Dict, Iterator, List, Optional

Json = Dict[str, Any]

DIRECTORY = "/var/lib/consulgen"
LOCK_SECONDS = 30 * 60  # The lock expires this long after its holder's last request.
ORPHAN_SECONDS = 60  # The lock expires this long after its holder's connection has ended, unless that connects again.
INSTALLER_SECONDS = 300  # The relay waits this long for a running install.sh, as install.sh itself does.
HEARTBEAT_SECONDS = 1
ANSWER = "consulgen-answer "  # Each answer is a line that starts with this text.
COPIES_KEPT = 3  # DIRECTORY/snapshots keeps this many files of each name.
TIMEOUT_SECONDS = 30  # Without a leader, Consul holds a request for about ten seconds.
RETRY_PAUSES = (0.25, 0.5, 1, 2, 4, 8)  # in seconds
UPLOAD_SECONDS = 20 * 60  # Consul answers when it has restored the snapshot.
CONNECTION_ERRORS = (OSError, EOFError, ValueError, http.client.HTTPException)
DISK_SECONDS = 20  # If one small write takes longer, the disk counts as hung.
DISK_ERRORS = (errno.EROFS, errno.ENOSPC, errno.EDQUOT, errno.EIO)
INSUFFICIENT_STORAGE = 507  # the status of a snapshot that the disk refuses. Consul never answers with it.
CONNECT_SECONDS = 5  # Linux repeats a lost SYN after one and three seconds.
PROBES_AT_ONCE = 50
FIREWALL_SECONDS = 30  # for listing the rules
BLOCK_SIZE = 1 << 20
RPC_TLS = b"\x03"  # the first byte of a connection that continues with TLS (agent/pool/conn.go of Consul)


class Watchdog:
    """A thread that reports a hung disk if a request makes no progress, because nothing can interrupt such a write."""

    def __init__(self) -> None:
        self.mask_key = ""  # the key for the answer to the current request: see `mask`. Empty between requests.
        self._deadline = 0.0

    def allow(self, seconds: float) -> None:
        """Gives the next part of the request this long, and the time for one write."""
        self._deadline = time.monotonic() + seconds + DISK_SECONDS

    def run(self) -> None:
        """Sends heartbeats, which prove the connection, until the request is overdue."""
        with contextlib.suppress(OSError):
            while not self.mask_key or time.monotonic() < self._deadline:
                time.sleep(HEARTBEAT_SECONDS)
                os.write(sys.stderr.fileno(), b"\n")
            print_result(
                {"disk_error": "it hasn't answered for {} s".format(DISK_SECONDS), "hangs": True}, self.mask_key
            )


WATCHDOG = Watchdog()


# --- Operations. Each gets the agent's settings, and the arguments of the request. ---


def inspect(agent: Json) -> Json:
    """Returns the fields of an `Inspection`. Raises OSError if the run must write, and a disk doesn't allow that."""
    for directory in (DIRECTORY, agent["data_dir"]):
        if agent.get("must_write") and os.path.isdir(directory):
            with tempfile.TemporaryFile(dir=directory, buffering=0) as probe:
                probe.write(b"x")
    raft_directory = agent["data_dir"] + "/raft"
    times = [os.path.getmtime(path) for path in glob.glob(glob.escape(raft_directory) + "/*.db")]
    times += [os.path.getmtime(path) for path in glob.glob(glob.escape(raft_directory) + "/wal/*")]
    return {
        "cluster": agent.get("cluster", ""),
        "cluster_id": agent.get("cluster_id", ""),
        "has_data": os.path.isdir(raft_directory) and bool(os.listdir(raft_directory)),
        "written_at": time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(max(times, default=0))),
        "node_id": read_file(agent, agent["data_dir"] + "/node-id").strip(),
        "stopped_seconds": count_stopped_seconds(agent),
        "free_bytes": shutil.disk_usage(raft_directory).free if os.path.isdir(raft_directory) else None,
        "lacks_firewall": lacks_firewall(agent),
        "state": parse_parts(read_file(agent, "{}/{}.deployment".format(DIRECTORY, agent["bundle"]))),
    }


def lacks_firewall(agent: Json) -> bool:
    """Whether the test fails that install.sh has recorded for the host's firewall. False without a firewall."""
    if not agent.get("firewall_test"):
        return False
    WATCHDOG.allow(FIREWALL_SECONDS)
    command = ["timeout", str(FIREWALL_SECONDS), "sh", "-c", agent["firewall_test"]]
    environment = {"LC_ALL": "C", "PATH": os.environ.get("PATH", os.defpath) + ":/usr/local/sbin:/usr/sbin:/sbin"}
    nowhere = subprocess.DEVNULL
    return subprocess.call(command, env=environment, stdin=nowhere, stdout=nowhere, stderr=nowhere) != 0


def count_stopped_seconds(agent: Json) -> int:
    """Returns how long ago the server last ran, or 0.

    A running server writes this file each hour (agent/consul/server_metadata.go, since Consul 1.15.3).
    """
    try:
        metadata = json.loads(read_file(agent, agent["data_dir"] + "/server_metadata.json"))
        return int(time.time() - metadata["last_seen_unix"])
    except (KeyError, TypeError, ValueError):
        return 0


def read_file(_: Json, path: str) -> str:
    """Returns the file's text, which is empty if it can't be read."""
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except (OSError, ValueError):
        return ""


def list_files(_: Json, patterns: List[str]) -> List[List[Any]]:
    """Returns the path, the size in bytes, the time in UTC, and the age in seconds of each file."""
    files = []
    for path in (path for pattern in patterns for path in glob.glob(pattern)):
        status = os.stat(path)
        written_at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(status.st_mtime))
        files.append([path, status.st_size, written_at, time.time() - status.st_mtime])
    return files


def write_state(agent: Json, parts: Json, known: Json, run: str) -> List[str]:
    """Replaces these parts of the deployment state.

    Writes nothing if another run has changed a part, and returns the names of those.
    """
    path = "{}/{}.deployment".format(DIRECTORY, agent["bundle"])
    with open_lock(agent["bundle"]):
        stored = parse_parts(read_file(agent, path))
        conflicts = list_conflicts(stored, known, run)
        if parts and not conflicts:
            replace_file(path, json.dumps(dict(stored, **parts)))
    return conflicts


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


OPERATIONS: Dict[str, Callable[..., Any]] = {
    "inspect": inspect,
    "read_file": read_file,
    "list_files": list_files,
    "write_state": write_state,
    "send_all": send_all,
    "probe_ports": probe_ports,
    "probe_tls": probe_tls,
    "read_certificate": read_certificate,
}


# --- HTTP and TLS ---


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


def send(
    connection: http.client.HTTPConnection, request: Json, headers: Dict[str, str], earlier: Any
) -> List[Any]:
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


# --- Snapshots and copies of data ---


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


@contextlib.contextmanager
def removed_after_failure(path: str) -> Iterator[None]:
    """Deletes the unfinished file. It would look like a backup, and can have filled the disk."""
    try:
        yield
    except BaseException:
        with contextlib.suppress(OSError):
            os.remove(path)
        raise


def prepare_copy() -> str:
    os.makedirs(DIRECTORY + "/snapshots", 0o700, exist_ok=True)
    return DIRECTORY + "/snapshots/part"


def keep_copy(part: str, name: str) -> str:
    """Gives the file its name, with the time, and deletes the oldest files with that name."""
    directory = os.path.dirname(part)
    path = "{}/{}-{}".format(directory, time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), name)
    sync(part)
    os.rename(part, path)
    sync(directory, DIRECTORY)
    for old in sorted(glob.glob("{}/*Z-{}".format(directory, glob.escape(name))))[:-COPIES_KEPT]:
        os.remove(old)
    return path


# --- The deployment state ---


def parse_parts(text: str) -> Json:
    """Returns the parts in a copy of the state, or none if the text is damaged."""
    try:
        parts = json.loads(text)
        return {name: {key: part[key] for key in ("serial", "run", "data")} for name, part in parts.items()}
    except (AttributeError, KeyError, TypeError, ValueError):
        return {}


def list_conflicts(stored: Json, known: Json, run: str) -> List[str]:
    """Returns the names of the stored parts that another run has written since this run has read them.

    `known` has the serial number and the run of each part, as this run has read it.
    """
    others = {name: part for name, part in stored.items() if part["run"] != run}
    return sorted(name for name, part in others.items() if [part["serial"], part["run"]] != known.get(name))


def replace_file(path: str, text: str) -> None:
    with open(path + ".new", "w") as file:
        file.write(text)
    sync(path + ".new")
    os.rename(path + ".new", path)
    sync(os.path.dirname(path))


def sync(*paths: str) -> None:
    """Writes these files and directories to the disk."""
    for path in paths:
        descriptor = os.open(path, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


# --- The agent and the lock ---


def find_record(agent: Json) -> Json:
    """Returns what install.sh has recorded for this agent's unit, or for the agent under an earlier unit."""
    records = []
    for path in sorted(glob.glob(DIRECTORY + "/*.state")):
        lines = read_file(agent, path).split("\n")
        records.append(dict(line.split("=", 1) for line in lines if "=" in line))
    for record in records:
        if record.get("unit") == agent["unit"]:
            return record
    for record in records:
        if "{}/{}".format(record.get("datacenter"), record.get("node")) == agent["key_in_bundle"]:
            return record
    return {}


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


def lock_path(bundle: str) -> str:
    return "{}/{}.lock".format(DIRECTORY, bundle)


def open_lock(bundle: str) -> IO[str]:
    """Opens the lock file. No other process of the relay gets the file until it is closed."""
    while True:
        os.makedirs(DIRECTORY, 0o700, exist_ok=True)
        descriptor = os.open(lock_path(bundle), os.O_RDWR | os.O_CREAT, 0o600)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        if os.fstat(descriptor).st_nlink > 0:
            return open(descriptor, "r+")
        os.close(descriptor)  # The process that we waited for has deleted this file.


def may_use_lock(current: Json, holder: Json, action: str, now: float) -> bool:
    """Whether the run that `holder` describes may do this action with the current lock.

    Only "take" gets a lock that the run doesn't hold. "keep" fails even for a free lock, because another run may have
    had it in between.
    """
    if current.get("run") == holder["run"]:
        return True
    is_free = not current or current["expires"] <= now or current["run"] == holder.get("replaces")
    return action == "take" and is_free


def update_lock(bundle: str, holder: Json, action: str) -> Optional[Json]:
    """Does the action "take", "keep", "shorten" or "release" with the lock. Returns None if that has succeeded.

    Otherwise, it returns the lock's current holder, which is empty if there is none.
    """
    if action != "take" and not os.path.exists(lock_path(bundle)):
        return {}
    with open_lock(bundle) as file:
        try:
            current: Json = json.loads(file.read())
        except ValueError:
            current = {}
        if not may_use_lock(current, holder, action, time.time()):
            if current:
                return dict(current, expires_in=int(current["expires"] - time.time()))
            # Nobody holds the lock. If another process has just released it, `open_lock` has created an empty file.
            os.remove(lock_path(bundle))
            return {}
        if action == "release":
            # The machine may have nothing installed, and then no later removal would delete the file.
            os.remove(lock_path(bundle))
        else:
            file.seek(0)
            file.truncate()
            seconds = ORPHAN_SECONDS if action == "shorten" else LOCK_SECONDS
            json.dump(dict(holder, expires=time.time() + seconds), file)
    return None


def await_installer() -> None:
    """Waits for an install.sh that a killed run has left running, because that can still change the machine.

    install.sh holds an exclusive flock on DIRECTORY.
    """
    descriptor, deadline = os.open(DIRECTORY, os.O_RDONLY), time.monotonic() + INSTALLER_SECONDS
    try:
        while time.monotonic() < deadline:
            WATCHDOG.allow(0)
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
                return
            time.sleep(0.1)
    finally:
        os.close(descriptor)


def handle(request: Json) -> Json:
    """Updates the lock, and runs the request's operation. The answer has "result", "locked_by" or "lacks_address".

    agent: where the agent's unit, data and API are, and its name and address in the bundle.
    holder: who runs the deployment, for the lock.
    lock_action: see `update_lock`. It is empty for a run that takes no lock.
    operation: a key of OPERATIONS, which gets the request's "arguments".
    """
    os.umask(0o077)
    agent = request["agent"]
    if request["operation"] == "inspect" and not has_address(agent["address"]):
        return {"lacks_address": True}
    if request["lock_action"]:
        other = update_lock(agent["bundle"], request["holder"], request["lock_action"])
        if other is not None:
            return {"locked_by": other}
    if request["lock_action"] == "take":
        await_installer()
    # A running agent has the API and data of its installed files, which this deployment may change.
    agent = dict(agent, **find_record(agent))
    return {"result": OPERATIONS[request["operation"]](agent, **request["arguments"])}


def mask(data: bytes, key: str) -> bytes:
    """Makes the data unreadable without the key.

    Ansible prints the output of commands with -vvv, and answers can contain secrets. Masking again unmasks.
    """
    stream = hashlib.shake_256(key.encode()).digest(len(data))
    return (int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")).to_bytes(len(data), "big")


def print_answer(text: str) -> None:
    print("\n" + ANSWER + text, flush=True)


def print_result(result: Json, mask_key: str) -> None:
    print_answer(base64.b64encode(mask(json.dumps(result).encode(), mask_key)).decode())


def answer(request: Json) -> None:
    WATCHDOG.allow(0)
    WATCHDOG.mask_key = request["mask_key"]
    try:
        result = handle(request)
    except OSError as error:
        cause = error.strerror or str(error)
        is_disk = error.errno in DISK_ERRORS
        result = {"disk_error": cause} if is_disk else {"error": "{}: {}".format(error.filename or "the relay", cause)}
    except Exception as error:  # The engine shows it, and may have more requests.
        result = {"error": "{}: {}".format(type(error).__name__, error)}
    WATCHDOG.mask_key = ""
    print_result(result, request["mask_key"])


def serve() -> None:
    """Answers a request in each line until the connection ends. It answers an empty line with an empty text."""
    threading.Thread(target=WATCHDOG.run, daemon=True).start()
    holders: Dict[str, Json] = {}  # by bundle
    try:
        print_answer("")
        for line in sys.stdin:
            if not line.strip():
                print_answer("")
                continue
            request = json.loads(line)
            if request["lock_action"]:
                holders[request["agent"]["bundle"]] = request["holder"]
            answer(request)
    finally:
        for bundle, holder in holders.items():
            update_lock(bundle, holder, "shorten")
