"""A stand-in for an application with Spring Cloud Consul 5.1.0, which sends the requests that the real one has sent.

Usage: spring.py NAME PROFILE ADDRESS [--heartbeat]

Like Spring, it knows Consul only from the variables SPRING_CLOUD_CONSUL_*, and goes on silently after an error at its
start. With --heartbeat, it has a TTL check and a random ID. It listens on port 8080:

    /actuator/health    its health indicator, which asks Consul
    /settings           the keys that it has read at its start, as JSON
    /read/FOLDER        the keys that its token can read now in config/FOLDER/
    /call/SERVICE       calls the next instance of a service, from a list that it keeps for 35 seconds
"""

from __future__ import annotations

import base64
import contextlib
import itertools
import json
import os
import signal
import sys
import threading
import time
import urllib.request
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

PORT = 8080
CACHE_SECONDS = 35
HEARTBEAT_SECONDS = 20


def get_setting(name: str, default: str = "") -> str:
    return os.environ.get(f"SPRING_CLOUD_CONSUL_{name}", default)


def ask_consul(path: str, token: str = "", method: str = "GET", body: object = None) -> Any:
    """Returns the JSON of the answer. Raises OSError."""
    agent = f"{get_setting('SCHEME', 'http')}://{get_setting('HOST', 'localhost')}:{get_setting('PORT', '8500')}"
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"{agent}/v1/{path}", data, {"X-Consul-Token": token}, method=method)
    with urllib.request.urlopen(request, timeout=30) as response:
        return json.loads(response.read() or "null")


def read_folder(folder: str) -> dict[str, str]:
    """Returns nothing after an error."""
    prefix = f"config/{folder}/"
    try:
        items = ask_consul(f"kv/{prefix}?recurse", get_setting("CONFIG_ACLTOKEN"))
    except OSError:
        return {}
    return {item["Key"].removeprefix(prefix): base64.b64decode(item["Value"]).decode() for item in items}


class Application:
    def __init__(self, name: str, profile: str, address: str, has_heartbeat: bool) -> None:
        self.name = name
        self.address = address
        self.has_heartbeat = has_heartbeat
        self.id = f"{name}-{uuid.uuid4() if has_heartbeat else PORT}"
        self.token = get_setting("DISCOVERY_ACLTOKEN")
        self.settings: dict[str, str] = {}
        for folder in [f"{name},{profile}", name, f"application,{profile}", "application"]:
            self.settings = {**read_folder(folder), **self.settings}
        self.instances: dict[str, tuple[float, list[str]]] = {}  # the expiry and the addresses, by service
        self.calls = itertools.count()

    def register(self) -> None:
        http = {"Interval": "10s", "HTTP": f"http://{self.address}:{PORT}/actuator/health", "Header": {}}
        check = {"TTL": "30s"} if self.has_heartbeat else http
        service = {"ID": self.id, "Name": self.name, "Tags": [], "Address": self.address, "Port": PORT}
        self.tell_agent("service/register", {**service, "Meta": {"secure": "false"}, "Check": check})

    def send_heartbeats(self) -> None:
        self.tell_agent(f"check/fail/service:{self.id}")
        while True:
            time.sleep(HEARTBEAT_SECONDS)
            self.tell_agent(f"check/pass/service:{self.id}")

    def tell_agent(self, path: str, body: object = None) -> None:
        with contextlib.suppress(OSError):
            ask_consul(f"agent/{path}", self.token, "PUT", body)

    def check_health(self) -> None:
        """Raises OSError."""
        ask_consul("status/leader")
        ask_consul("catalog/services")
        ask_consul("catalog/services", self.token)

    def call(self, service: str) -> None:
        """Raises OSError. It doesn't retry."""
        expiry, addresses = self.instances.get(service, (0.0, []))
        if time.monotonic() >= expiry or not addresses:
            passing = get_setting("DISCOVERY_QUERYPASSING", "false")
            found = ask_consul(f"health/service/{service}?passing={passing}", self.token)
            addresses = [instance["Service"]["Address"] for instance in found]
            self.instances[service] = (time.monotonic() + CACHE_SECONDS, addresses)
        if not addresses:
            raise OSError(f"{service} has no instance")
        address = addresses[next(self.calls) % len(addresses)]
        urllib.request.urlopen(f"http://{address}:{PORT}/settings", timeout=10).close()

    def answer(self, path: str) -> object:
        """Raises OSError."""
        _, action, *arguments = path.split("/")
        if action == "settings":
            return self.settings
        if action == "read":
            return read_folder(arguments[0])
        if action == "call":
            self.call(arguments[0])
        else:
            self.check_health()
        return "ok"


def main() -> None:
    name, profile, address, *options = sys.argv[1:]
    application = Application(name, profile, address, "--heartbeat" in options)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            try:
                status, body = 200, application.answer(self.path)
            except OSError as error:
                status, body = 503, str(error)
            self.send_response(status)
            self.end_headers()
            self.wfile.write(json.dumps(body, sort_keys=True).encode() + b"\n")

    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    server = ThreadingHTTPServer(("", PORT), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    application.register()
    if application.has_heartbeat:
        threading.Thread(target=application.send_heartbeats, daemon=True).start()
    signal.sigwait({signal.SIGTERM})
    application.tell_agent(f"service/deregister/{application.id}")


main()
