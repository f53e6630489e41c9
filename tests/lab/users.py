"""Usage: users.py TOKEN_FILE SERVICE,SERVICE AGENT...

Writes keys and looks up services all the time, through whichever of these agents answers. Each instance must listen on
port 80. After SIGTERM, it prints what it has seen, and fails if a write is lost or if DNS has given a wrong answer.
"""

import contextlib
import http.client
import itertools
import json
import signal
import socket
import struct
import sys
import threading
import time
from pathlib import Path

TOKEN = Path(sys.argv[1]).read_text().strip()
SERVICES = sys.argv[2].split(",")
AGENTS = sys.argv[3:]
stopped = threading.Event()
written = {}  # the time of each acknowledged key
answers = []  # what was wrong with each answer of DNS, or an empty text


def send(agent, method, path, timeout):
    with contextlib.closing(http.client.HTTPConnection(agent, 8500, timeout=timeout)) as connection:
        connection.request(method, f"/v1/kv/{path}", headers={"X-Consul-Token": TOKEN})
        return connection.getresponse().read()


def write(agent):
    key = f"users/{time.monotonic_ns()}"
    if send(agent, "PUT", key, 1).strip() != b"true":
        raise OSError("not acknowledged")
    written[key] = time.time()


def resolve(agent, service):
    """Raises OSError where a resolver would ask another server."""
    name = b"".join(bytes([len(label)]) + label.encode() for label in (service, "service", "consul", ""))
    query = struct.pack(">6H", 1, 0x100, 1, 0, 0, 0) + name + struct.pack(">2H", 1, 1)
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(1)
        connection.connect((agent, 8600))
        connection.send(query)
        answer = connection.recv(512)
    if answer[3] & 15 not in (0, 3):  # neither NOERROR nor NXDOMAIN
        raise OSError("SERVFAIL")
    # Each record has a compressed name, and 16 bytes.
    ends = [len(query) + 16 * number for number in range(1, answer[7] + 1)]
    return [socket.inet_ntoa(answer[end - 4 : end]) for end in ends]


def is_up(address):
    with socket.socket() as connection:
        connection.settimeout(2)
        return connection.connect_ex((address, 80)) == 0


def look_up(agent):
    for service in SERVICES:
        addresses = resolve(agent, service)
        down = [address for address in addresses if not is_up(address)]
        is_wrong = down or not addresses
        answers.append(f"{time.strftime('%X')} {agent}: {service} is {addresses}, down: {down}" if is_wrong else "")


def repeat(function):
    for agent in itertools.cycle(AGENTS):
        with contextlib.suppress(OSError, http.client.HTTPException):
            while not stopped.wait(0.1):
                function(agent)
            return


signal.signal(signal.SIGTERM, lambda *_: stopped.set())
threads = [threading.Thread(target=repeat, args=(function,)) for function in (write, look_up)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
times = [*written.values(), time.time()]
pauses = sorted(((end - start, start) for start, end in zip(times, times[1:])), reverse=True)
lost = set(written) - set(json.loads(send(AGENTS[0], "GET", "users/?keys&consistent", 20)))
wrong = list(filter(None, answers))
print(f"{len(written)} acknowledged writes, {len(lost)} lost. {len(answers)} answers of DNS, {len(wrong)} wrong.")
print("Longest pauses:", *(f"{one:.1f} s at {time.strftime('%X', time.gmtime(at))}" for one, at in pauses[:3]))
print(*wrong[:20], sep="\n")
sys.exit(bool(lost or wrong or not answers))
