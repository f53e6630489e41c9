"""For `exec`: forwards a local Unix socket over SSH to the API of a server."""

from __future__ import annotations

import contextlib
import contextvars
import itertools
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from ..hosts.relay_client import Relay
from ..model.errors import DeployError
from ..policy.federation import list_working_servers
from ..run.connections import Connections


@contextlib.contextmanager
def keep_tunnel(connections: Connections, datacenter: str, first: Relay, path: Path) -> Iterator[None]:
    """Keeps a tunnel open at this path.

    It starts with the first relay, and switches to the next server if that fails.
    """
    others = [connections.relays[host.key] for host in list_working_servers(connections.facts, datacenter)]
    relays = itertools.cycle([*(relay for relay in others if relay is not first), first])
    has_session_ended = threading.Event()

    def fail_over(serving: Future[None]) -> None:
        while not has_session_ended.wait(0.5):
            if serving.done():
                relay = next(relays)
                with contextlib.suppress(DeployError):
                    serving = tunnels.enter_context(open_tunnel(connections, relay, path))
                    connections.apis[datacenter].prefer(relay)

    with contextlib.ExitStack() as tunnels, ThreadPoolExecutor(1) as pool:
        serving = tunnels.enter_context(open_tunnel(connections, first, path))
        watching = pool.submit(contextvars.copy_context().run, fail_over, serving)
        try:
            yield
        finally:
            has_session_ended.set()
        watching.result()


@contextlib.contextmanager
def open_tunnel(connections: Connections, relay: Relay, path: Path) -> Iterator[Future[None]]:
    """Forwards the Unix socket at this path to a server's API. Yields a future that is done when the tunnel ends.

    The relay on the server exits when the first connection closes. This function holds that connection, so the relay
    also exits if this process is killed. Raises DeployError.
    """
    with ThreadPoolExecutor(1) as pool:
        serving = pool.submit(contextvars.copy_context().run, relay.serve_tunnel, path)
        while not serving.done():
            with socket.socket(socket.AF_UNIX) as first:
                if is_greeted(first, path):
                    yield serving
                    return
            connections.clock.sleep(0.1)
        serving.result()
    raise DeployError(
        f"The SSH server of {relay.name} doesn't forward Unix sockets. Allow that with AllowStreamLocalForwarding and "
        "AllowTcpForwarding in its sshd_config, or set `deploy.api`."
    )


def is_greeted(connection: socket.socket, path: Path) -> bool:
    """Connects to the socket, and returns whether the relay sends its greeting.

    ssh accepts connections before the relay listens, and then closes them again.
    """
    try:
        connection.connect(str(path))
        return bool(connection.recv(1))
    except OSError:
        return False
