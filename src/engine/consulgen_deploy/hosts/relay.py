"""The relay, which runs as root on a server. It keeps the lock and the deployment state, and calls the local agent.

The engine sends this file, its parts and the requests on standard input, so no secret reaches a disk or an argument
list. The code must work with Python 3.6. relay_client.py is the engine's side.

Start reading at `serve` and `handle`, at the end of this file.
"""

import glob
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any, Callable, Dict

from .relay_answers import WATCHDOG, Json, print_answer, print_result
from .relay_files import DIRECTORY, DISK_ERRORS, list_files, read_file
from .relay_http import send_all
from .relay_lock import await_installer, update_lock
from .relay_probes import has_address, probe_ports, probe_tls, read_certificate
from .relay_state import parse_parts, write_state

FIREWALL_SECONDS = 30  # for listing the rules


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
