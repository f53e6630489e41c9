"""Runs as root on a server, with Python 3.6 or later: keeps the lock, and passes requests to the local agent.

The controller sends this file and the request on standard input, so no secret reaches a disk or an argument list.
"""

import base64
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
import time

DIRECTORY = "/var/lib/consulgen"
LOCK_SECONDS = 30 * 60  # after the holder's last request
SNAPSHOTS_KEPT = 3
TIMEOUT_SECONDS = 30  # Without a leader, Consul holds a request for about ten.


def read_file(path):
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except (OSError, ValueError):
        return ""


def find_record(agent):
    """What install.sh has recorded for this agent's unit, or for the agent under an earlier unit."""
    records = [
        dict(line.split("=", 1) for line in read_file(path).split("\n") if "=" in line)
        for path in sorted(glob.glob(DIRECTORY + "/*.state"))
    ]
    records.sort(key=lambda record: record.get("unit") != agent["unit"])
    for record in records:
        if record.get("unit") == agent["unit"] or "{datacenter}/{node}".format(**record) == agent["id"]:
            return record
    return {}


def update_lock(cluster, holder, action):
    """Takes, keeps or releases the lock. Returns the holder who is in the way, or None."""
    path = "{}/{}.lock".format(DIRECTORY, cluster)
    if action != "take" and not os.path.exists(path):
        return None
    os.makedirs(DIRECTORY, 0o700, exist_ok=True)
    with open(os.open(path, os.O_RDWR | os.O_CREAT, 0o600), "r+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        try:
            current = json.loads(file.read())
        except ValueError:
            current = None
        if current and current["run"] != holder["run"]:
            current["expires_in"] = int(current["expires"] - time.time())
            if action != "take" or (current["expires_in"] > 0 and current["run"] != holder.get("replaces")):
                return current
        file.seek(0)
        file.truncate()
        if action != "release":
            json.dump(dict(holder, expires=time.time() + LOCK_SECONDS), file)
    return None


def connect(api):
    scheme, address = api["api"].split("://", 1)
    if scheme == "unix":
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(TIMEOUT_SECONDS)
        connection.sock.connect(address)
        return connection
    if scheme == "http":
        return http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Like Consul between agents: the CA counts, and the certificate needn't have this machine's address.
    context.check_hostname = False
    if api.get("ca"):
        for path in glob.glob(glob.escape(api["ca"]) + "/*") or [api["ca"]]:
            context.load_verify_locations(path)
    else:
        context.load_default_certs()
    if api.get("cert"):
        context.load_cert_chain(api["cert"], api["key"])
    return http.client.HTTPSConnection(address, timeout=TIMEOUT_SECONDS, context=context)


def save_snapshot(response, name):
    directory = DIRECTORY + "/snapshots"
    os.makedirs(directory, 0o700, exist_ok=True)
    path = "{}/{}-{}.snap".format(directory, time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), name)
    with open(directory + "/part", "wb") as file:
        shutil.copyfileobj(response, file)
    with gzip.open(directory + "/part") as archive, open(os.devnull, "wb") as nowhere:
        shutil.copyfileobj(archive, nowhere)  # fails if the download was cut
    os.rename(directory + "/part", path)
    for old in sorted(glob.glob("{}/*Z-{}.snap".format(directory, name)))[:-SNAPSHOTS_KEPT]:
        os.remove(old)
    return path


def send(connection, call):
    headers = {"X-Consul-Token": call["token"]} if call.get("token") else {}
    body = json.dumps(call["body"]) if "body" in call else None
    connection.request(call["method"], call["path"], body, headers)
    response = connection.getresponse()
    if response.status == 200 and call.get("snapshot"):
        return [200, save_snapshot(response, call["snapshot"])]
    text = response.read().decode("utf-8", "replace").strip()
    try:
        body = json.loads(text)
    except ValueError:
        return [response.status, text]
    if call.get("fields") and isinstance(body, list):
        body = [{name: item.get(name) for name in call["fields"]} for item in body]
    return [response.status, body]


def send_all(api, calls):
    """Returns [status, body] for each call. The status is 0 if there is no answer."""
    responses, connection = [], None
    for call in calls:
        try:
            connection = connection or connect(api)
            responses.append(send(connection, call))
        except (OSError, EOFError, ValueError, http.client.HTTPException) as error:
            responses += [[0, "{}: {}".format(api["api"], error)]] * (len(calls) - len(responses))
            break
    return responses


def mask(data, key):
    """Ansible prints the output of commands with -vvv, and answers can contain secrets. Masking again unmasks."""
    stream = hashlib.shake_256(key.encode()).digest(len(data))
    return (int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")).to_bytes(len(data), "big")


def main(request):
    """The answer is the last line, because a login can print others."""
    answer = mask(json.dumps(handle(request)).encode(), request["mask_key"])
    print("\n" + base64.b64encode(answer).decode())


def handle(request):
    os.umask(0o077)
    record = find_record(request["agent"])
    result = {"record": record}
    if request.get("lock"):
        result["locked_by"] = update_lock(**request["lock"])
        if result["locked_by"]:
            return result
    # A running agent has the API of its installed files, which this deployment may change.
    settings = record if record.get("api") else request["agent"]
    result["responses"] = send_all(settings, request.get("calls", []))
    result["files"] = [read_file(path) for path in request.get("files", [])]
    return result
