"""The command `exec`. The engine provides a token and a way to the API, and the launcher runs the user's command."""

import contextlib
import contextvars
import itertools
import re
import socket
import tempfile
import threading
import uuid
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from ..consul.api import call
from ..hosts.relay_client import Relay
from ..model.errors import DeployError, list_names
from ..objects.acl import MANAGEMENT
from ..phases.federation import connect_to_leader, list_working_servers
from ..phases.survey import TOKEN_STATUSES, ask_agents
from ..policy.host_actions import list_agents
from ..policy.observations import TokenStatus
from ..run.deployment import Deployment

TOKEN_SECONDS = 12 * 3600  # Consul allows 24 hours by default.
DELETION_SECONDS = 60  # The session can have lost its server, and the others need an election.
REPLICATION_SECONDS = 45  # An agent remembers for 30 that a policy is missing.
# Unlike builtin/global-read-only, it exists in old versions too, and can't read the gossip key.
READ_RULES = 'acl = "read"\noperator = "read"\n' + "".join(
    f'{kind}_prefix "" {{ policy = "read" }}\n'
    for kind in ("agent", "event", "key", "node", "query", "service", "session")
)
# These would win over the variables that a session sets, or weaken them. An empty value removes a variable.
CLEARED = dict.fromkeys(["CONSUL_HTTP_TOKEN_FILE", "CONSUL_HTTP_SSL", "CONSUL_HTTP_SSL_VERIFY"], "")


def run_session(deployment: Deployment) -> None:
    [datacenter] = deployment.datacenters
    if datacenter not in deployment.apis or all(agent.error for agent in ask_agents(deployment, datacenter)):
        causes = [*deployment.unreachable.values(), *(agent.error for agent in list_agents(deployment, datacenter))]
        raise DeployError(f"No agent of {datacenter} answers: {list_names(causes, 3) or 'none can be reached'}.")
    transport = connect_to_leader(deployment, datacenter).transport
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="consulgen-")))  # with mode 700
        token = provide_token(deployment, datacenter, stack)
        variables = {**CLEARED, "CONSUL_HTTP_ADDR": deployment.options.api, "CONSUL_HTTP_TOKEN": token}
        if has_no_acls(deployment, datacenter):
            deployment.show(f"{datacenter} has no ACLs, so the command has all rights, and can also write and delete.")
        if isinstance(transport, Relay):
            stack.enter_context(keep_tunnel(deployment, datacenter, transport, directory / "api"))
            variables["CONSUL_HTTP_ADDR"] = f"unix://{directory}/api"
        elif not deployment.contract.is_primary(datacenter):
            deployment.show(f"`deploy.api` leads to another datacenter. Pass -datacenter={datacenter} to consul.")
        if deployment.secrets_of(datacenter).has("ca.pem"):
            (directory / "ca.pem").write_text(deployment.secrets_of(datacenter).get("ca.pem"), "utf-8")
            variables["CONSUL_CACERT"] = str(directory / "ca.pem")
        deployment.environment.operator.run_session(variables)


def has_no_acls(deployment: Deployment, datacenter: str) -> bool:
    """Whether Consul says that ACLs are off. The survey asks that only with a token."""
    if deployment.login_of(datacenter).token:
        return any(agent.token is TokenStatus.ACLS_OFF for agent in list_agents(deployment, datacenter))
    [response] = deployment.apis[datacenter].send(call("GET", "acl/token/self"))
    return TOKEN_STATUSES.get(response.status) is TokenStatus.ACLS_OFF


def provide_token(deployment: Deployment, datacenter: str, stack: contextlib.ExitStack) -> str:
    """Returns the token for the user's command, which is empty without ACLs.

    Closing the stack deletes what this has created. Raises DeployError.
    """
    name, login = deployment.options.token, deployment.login_of(datacenter)
    tokens = deployment.bundle.read_acl(deployment.contract.cluster_of(datacenter)).get("tokens", {})
    if name in tokens:
        return deployment.secrets_of(datacenter).resolve(tokens[name])
    if name and name != MANAGEMENT:  # It can be a secret that was passed by mistake, so no message has it.
        raise DeployError(f"--token needs the name of a token: {list_names([MANAGEMENT, *tokens])}.")
    if name or not login.token:
        return login.token
    if has_no_acls(deployment, datacenter):
        return ""
    try:
        return create_read_token(deployment, datacenter, stack)
    except DeployError as error:
        raise DeployError(f"Can't create a read-only token: {error}\nAdd --token management.") from None


def create_read_token(deployment: Deployment, datacenter: str, stack: contextlib.ExitStack) -> str:
    """Creates a temporary token that can only read, and returns its secret.

    A policy can't expire. So its name has the end of its token, and a later session deletes it if this one can't.
    """
    api, now = deployment.apis[datacenter], int(deployment.clock.read_unix_time())
    description = "For one run of consulgen exec"

    def delete(kind: str, identifier: str) -> None:
        request = call("DELETE", "acl/{}/{}", kind, identifier)
        try:
            deployment.retry("its deletion", lambda: api.require(request), DELETION_SECONDS)
        except DeployError as error:
            deployment.result.notes.append(f"The temporary {kind} {identifier} wasn't deleted: {error}")

    [policies] = api.require(call("GET", "acl/policies", fields=("ID", "Name")))
    for old in policies:
        match = re.fullmatch(r"consulgen-exec-\w{8}-until-(\d+)", old["Name"])
        if match and int(match[1]) < now:
            api.send(call("DELETE", "acl/policy/{}", old["ID"]))
    name = f"consulgen-exec-{uuid.uuid4().hex[:8]}-until-{now + TOKEN_SECONDS}"
    [policy] = api.require(
        call("PUT", "acl/policy", body={"Name": name, "Description": description, "Rules": READ_RULES})
    )
    stack.callback(delete, "policy", policy["ID"])
    body = {"Description": description, "Policies": [{"ID": policy["ID"]}], "ExpirationTTL": f"{TOKEN_SECONDS}s"}
    [token] = api.require(call("PUT", "acl/token", body=body))
    stack.callback(delete, "token", token["AccessorID"])
    if not deployment.contract.is_primary(datacenter):
        request = call("GET", "agent/self", token=token["SecretID"])
        deployment.retry(f"{datacenter} to replicate the token", lambda: api.require(request), REPLICATION_SECONDS)
    return str(token["SecretID"])


@contextlib.contextmanager
def keep_tunnel(deployment: Deployment, datacenter: str, first: Relay, path: Path) -> Iterator[None]:
    """Opens a tunnel to the first server. Whenever the tunnel ends, it tries the servers in turn."""
    others = [deployment.relays[host.key] for host in list_working_servers(deployment, datacenter)]
    relays = itertools.cycle([*(relay for relay in others if relay is not first), first])
    has_session_ended = threading.Event()

    def fail_over(serving: Future[None]) -> None:
        while not has_session_ended.wait(0.5):
            if serving.done():
                relay = next(relays)
                with contextlib.suppress(DeployError):
                    serving = tunnels.enter_context(open_tunnel(deployment, relay, path))
                    deployment.apis[datacenter].prefer(relay)

    with contextlib.ExitStack() as tunnels, ThreadPoolExecutor(1) as pool:
        serving = tunnels.enter_context(open_tunnel(deployment, first, path))
        watching = pool.submit(contextvars.copy_context().run, fail_over, serving)
        try:
            yield
        finally:
            has_session_ended.set()
        watching.result()


@contextlib.contextmanager
def open_tunnel(deployment: Deployment, relay: Relay, path: Path) -> Iterator[Future[None]]:
    """Forwards the Unix socket at this path to a server's API. Provides a future that ends with the tunnel.

    The relay ends with the first connection, and so also if this process is killed. Raises DeployError.
    """
    with ThreadPoolExecutor(1) as pool:
        serving = pool.submit(contextvars.copy_context().run, relay.serve_tunnel, path)
        while not serving.done():
            with socket.socket(socket.AF_UNIX) as first:
                if is_greeted(first, path):
                    yield serving
                    return
            deployment.clock.sleep(0.1)
        serving.result()
    raise DeployError(
        f"The SSH server of {relay.name} doesn't forward Unix sockets. Allow that with AllowStreamLocalForwarding and "
        "AllowTcpForwarding in its sshd_config, or set `deploy.api`."
    )


def is_greeted(connection: socket.socket, path: Path) -> bool:
    """Whether the relay greets a new connection. ssh accepts connections before the relay does, and closes
    them again.
    """
    try:
        connection.connect(str(path))
        return bool(connection.recv(1))
    except OSError:
        return False
