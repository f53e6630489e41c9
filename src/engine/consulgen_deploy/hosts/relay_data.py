"""More operations of relay.py: for snapshots, Raft data and tunnels. They run as root on a server, with Python 3.6.

Each one gets a process of its own, because some of them change the user or the network of their process.
"""

import contextlib
import ctypes
import glob
import hashlib
import json
import os
import pwd
import re
import resource
import select
import shutil
import signal
import socket
import ssl
import subprocess
import tarfile
import tempfile
import threading
import time
import zlib
from typing import IO, Any, Dict, List, Set, Tuple

from .relay import OPERATIONS
from .relay_answers import Json
from .relay_files import BLOCK_SIZE, DIRECTORY, keep_copy, prepare_copy, removed_after_failure, sync
from .relay_http import CONNECTION_ERRORS, connect, send_all

CLONE_NEWNET = 0x40000000  # linux/sched.h
LONGEST_MATCH = 1000  # A match in `search_snapshot` can have at most this many bytes.
TRIAL_SECONDS = 20 * 60  # The temporary agent of `try_snapshot` is stopped after this time.
GREETING_SECONDS = 15  # A tunnel waits this long for its first connection.


def copy_data(agent: Json, name: str) -> str:
    """Saves the server's Raft data and node ID in an archive. Returns its path."""
    part = prepare_copy()
    with removed_after_failure(part), tarfile.open(part, "w") as archive:
        for item in ("raft", "node-id"):
            if os.path.exists(os.path.join(agent["data_dir"], item)):
                archive.add(os.path.join(agent["data_dir"], item), item)
    return keep_copy(part, name + ".tar")


def become_owner(path: str) -> None:
    """Makes this process act as the path's owner. Root must not follow a link that the agent's user has put there."""
    owner = os.stat(path)
    os.setegid(owner.st_gid)
    os.seteuid(owner.st_uid)


def write_peers(agent: Json, node_id: str, address: str) -> None:
    """Writes peers.json. At its next start, the server reads this file once, and is then the only voter."""
    become_owner(agent["data_dir"] + "/raft")
    with open(agent["data_dir"] + "/raft/peers.json.new", "w") as file:
        json.dump([{"id": node_id, "address": address, "non_voter": False}], file)
    sync(file.name)
    os.rename(file.name, agent["data_dir"] + "/raft/peers.json")
    sync(agent["data_dir"] + "/raft")
    allow_rejoin(agent)


def allow_rejoin(agent: Json) -> None:
    """Deletes server_metadata.json. Because of this file, a server that was off for seven days refuses to start."""
    with contextlib.suppress(FileNotFoundError):
        os.remove(agent["data_dir"] + "/server_metadata.json")


def search_snapshot(_: Json, path: str, pattern: str) -> Json:
    """Returns `error` if the snapshot is damaged, or else the `matches` of the regular expression in its data.

    A snapshot is a tar archive with gzip, and has the checksums of its files (snapshot/archive.go of Consul).
    """
    sums: Dict[str, str] = {}
    listed, matches = "", set()
    try:
        with tarfile.open(path, "r|gz") as archive:
            for member in archive:
                content = archive.extractfile(member)
                if content and member.name == "SHA256SUMS":
                    listed = content.read(BLOCK_SIZE).decode()
                elif content:
                    sums[member.name], found = search_file(content, pattern)
                    matches |= found
    except (OSError, EOFError, ValueError, tarfile.TarError, zlib.error) as error:
        return {"error": str(error)}
    if not all("{}  {}".format(sums.get(name), name) in listed for name in ("meta.json", "state.bin")):
        return {"error": "its checksums are wrong or missing"}
    return {"matches": sorted(matches)}


def search_file(file: IO[bytes], pattern: str) -> Tuple[str, Set[str]]:
    """Returns the file's SHA-256, and the matches of the pattern in it. A match can span two blocks."""
    digest, tail = hashlib.sha256(), b""
    matches: Set[str] = set()
    for block in iter(lambda: file.read(BLOCK_SIZE), b""):
        digest.update(block)
        matches.update(match.group().decode() for match in re.finditer(pattern.encode(), tail + block))
        tail = block[-LONGEST_MATCH:]
    return digest.hexdigest(), matches


def try_snapshot(agent: Json, path: str, user: str, config: Json, token: str, paths: List[str]) -> Json:
    """Restores into a temporary agent. Returns `error`, or the `counts` of what the API lists at these paths.

    The agent has no network. Otherwise it would take the real cluster's place at its peers, or call its Vault.
    """
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        return {"error": "can't create a network namespace: " + os.strerror(ctypes.get_errno())}
    search_path = os.environ.get("PATH", "") + ":/usr/sbin:/sbin"
    subprocess.run(["ip", "link", "set", "lo", "up"], env={"PATH": search_path}, check=True)
    account, memory = pwd.getpwnam(user), find_available_memory() // 2
    directory = create_trial_directory(config, account)
    command = ["timeout", str(TRIAL_SECONDS), agent["binary"], "agent", "-config-file", directory + "/config.json"]
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            cwd=directory,
            env={"TMPDIR": directory, "PATH": search_path},
            preexec_fn=lambda: confine(account, memory),
        )
        try:
            result = restore_and_count(process, path, token, paths)
            # If the agent has exited, its log explains more than the failed request does.
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(1 if "error" in result else 0)
                log.seek(0)
                result = {"error": describe_end(log.read(), memory)}
            return result
        finally:
            process.terminate()
            process.wait()
            shutil.rmtree(directory)


def create_trial_directory(config: Json, account: pwd.struct_passwd) -> str:
    """Creates the temporary agent's directory. It is beside DIRECTORY, which only root can enter."""
    # Delete the directories that killed trials have left. Each name ends with a process ID.
    for old in glob.glob(DIRECTORY + "-trial-*"):
        if not os.path.exists("/proc/" + old.rpartition("-")[2]):
            shutil.rmtree(old)
    directory = "{}-trial-{}".format(DIRECTORY, os.getpid())
    os.mkdir(directory, 0o700)
    with open(directory + "/config.json", "w") as file:
        json.dump(dict(config, data_dir=directory + "/data"), file)
    for path in (file.name, directory):
        os.chown(path, account.pw_uid, account.pw_gid)
    return directory


def find_available_memory() -> int:
    """Returns the machine's available memory in bytes."""
    with open("/proc/meminfo") as file:
        values = dict(line.split()[:2] for line in file)
    return int(values["MemAvailable:"]) * 1024


def confine(account: pwd.struct_passwd, memory: int) -> None:
    """Makes this process unprivileged, and limits its memory.

    A snapshot can come from anywhere, and the real server needs its memory. memory: the limit in bytes.
    """
    with open("/proc/self/oom_score_adj", "w") as file:
        file.write("1000")  # If memory runs out anyway, the kernel ends this process first.
    resource.setrlimit(resource.RLIMIT_DATA, (memory, memory))
    os.setgroups([])
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)


def describe_end(log: str, memory: int) -> str:
    if re.search("out of memory|cannot allocate memory", log):  # from Go's runtime
        return "it needs more than {} MB, which is half of the free memory".format(memory // 10**6)
    return "the temporary agent exited: " + log.strip().rpartition("\n")[2]


def restore_and_count(process: "subprocess.Popen[bytes]", path: str, token: str, paths: List[str]) -> Json:
    def send_request(method: str, endpoint: str, upload: str = "") -> List[Any]:
        """Returns the status and the body of the temporary agent's response."""
        request = {
            "method": method,
            "path": "/v1/" + endpoint,
            "body": None,
            "token": token,
            "upload": upload,
            "timeout": 0,
            "snapshot_name": "",
            "fields": "",
        }
        [response] = send_all({"api": "http://127.0.0.1:8500"}, [request])
        return response[:2]

    def wait_until_ready() -> None:
        """Waits until the temporary agent accepts the token.

        The leader creates the token after its election, and again after the restore.
        """
        deadline = time.monotonic() + 60
        while process.poll() is None and time.monotonic() < deadline:
            if send_request("GET", "operator/raft/configuration")[0] == 200:
                return
            time.sleep(0.2)

    wait_until_ready()
    status, body = send_request("PUT", "snapshot", path)
    if status != 200:
        return {"error": str(body)}
    wait_until_ready()
    answers = [send_request("GET", endpoint) for endpoint in paths]
    errors = [str(body) for status, body in answers if status not in (200, 404)]
    if errors:
        return {"error": errors[0]}
    return {"counts": [len(body) if status == 200 else 0 for status, body in answers]}


def remove_file(_: Json, path: str) -> None:
    os.remove(path)


def serve_tunnel(agent: Json, path: str) -> None:
    """Listens on this Unix socket, and forwards its connections to the agent's API.

    The first connection is the engine's own. It only gets a greeting, and the tunnel ends when that connection closes.
    """
    signal.signal(signal.SIGHUP, signal.SIG_IGN)  # The end of the SSH session also ends that connection.
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(path)
        try:
            # Only the user of the SSH session can connect. It also owns the session's pipes.
            os.chown(path, int(os.environ.get("SUDO_UID") or os.fstat(1).st_uid), -1)
            listener.listen(128)
            if not select.select([listener], [], [], GREETING_SECONDS)[0]:
                return
            first = listener.accept()[0]
            first.sendall(b"\n")
            while first not in select.select([listener, first], [], [])[0]:
                threading.Thread(target=forward, args=(listener.accept()[0], agent, first), daemon=True).start()
        finally:
            os.remove(path)


def forward(client: socket.socket, agent: Json, first: socket.socket) -> None:
    """Copies data in both directions between one client and the agent's API, until either side closes."""
    with client, contextlib.suppress(*CONNECTION_ERRORS), contextlib.closing(connect(agent)) as connection:
        try:
            connection.connect()
        except (ConnectionRefusedError, FileNotFoundError):  # The agent has stopped, so the tunnel ends.
            first.shutdown(socket.SHUT_RDWR)
            return
        other_end = {client: connection.sock, connection.sock: client}
        while True:
            for source in select.select(list(other_end), [], [])[0]:
                source.setblocking(False)
                try:
                    data = source.recv(BLOCK_SIZE)
                except ssl.SSLWantReadError:  # TLS also has records without data.
                    continue
                if not data:
                    return
                other_end[source].setblocking(True)
                other_end[source].sendall(data)


DATA_OPERATIONS = (
    copy_data,
    write_peers,
    allow_rejoin,
    search_snapshot,
    try_snapshot,
    remove_file,
    serve_tunnel,
)
OPERATIONS.update((operation.__name__, operation) for operation in DATA_OPERATIONS)
