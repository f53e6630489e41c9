"""The command `exec`, which runs a command of the operator against the cluster.

The engine provides a token, and an SSH tunnel to a server's API. `consulgen` then runs the command with both in its
environment.
"""

import contextlib
import os
import re
import tempfile
import urllib.parse
import uuid
from collections.abc import Mapping
from pathlib import Path

from ..consul.api import call
from ..hosts.relay_client import Relay
from ..model.errors import DeployError, list_names
from ..objects.tokens import MANAGEMENT
from ..phases.inspection.agents import TOKEN_STATUSES, observe_agents
from ..phases.inspection.federation import prefer_leader
from ..policy.observations import TokenStatus
from ..policy.tokens import list_agents
from ..run.connections import Connections
from ..run.run import Run
from .tunnel import keep_tunnel

TOKEN_SECONDS = 12 * 3600  # the lifetime of the temporary token. By default, Consul allows up to 24 hours.
DELETION_SECONDS = 60  # The token's deletion may have to wait for an election.
REPLICATION_SECONDS = 45  # An agent of a secondary remembers for 30 seconds that a policy is missing.
# The rules of the temporary token. builtin/global-read-only is missing in old versions, and can read the gossip key.
READ_RULES = """\
acl = "read"
operator = "read"
agent_prefix "" { policy = "read" }
event_prefix "" { policy = "read" }
key_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
session_prefix "" { policy = "read" }
"""
# These would win over the variables that a session sets, or weaken them. An empty value removes a variable.
CLEARED = dict.fromkeys(["CONSUL_HTTP_TOKEN_FILE", "CONSUL_HTTP_SSL", "CONSUL_HTTP_SSL_VERIFY"], "")


def run_session(run: Run) -> None:
    [datacenter] = run.selection.datacenters
    if all(agent.error for agent in observe_agents(run, datacenter)):
        causes = [*run.observed.unreachable.values(), *(agent.error for agent in list_agents(run.observed, datacenter))]
        raise DeployError(f"No agent of {datacenter} answers: {list_names(causes, 3) or 'none can be reached'}.")
    transport = prefer_leader(run.connections, datacenter).transport
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="consulgen-exec-")))  # Mode 700.
        token = provide_token(run, datacenter, stack)
        variables = {**CLEARED, "CONSUL_HTTP_ADDR": run.options.api, "CONSUL_HTTP_TOKEN": token}
        if read_acls_are_off(run.connections, datacenter):
            run.operator.show(
                f"{datacenter} has no ACLs, so the command has all rights, and can also write and delete."
            )
        if isinstance(transport, Relay):
            stack.enter_context(keep_tunnel(run.connections, datacenter, transport, directory / "api"))
            variables["CONSUL_HTTP_ADDR"] = f"unix://{directory}/api"
        else:
            variables.update(bypass_proxy(run.options.api, os.environ))
            if not run.contract.is_primary(datacenter):
                run.operator.show(f"`deploy.api` leads to another datacenter. Pass -datacenter={datacenter} to consul.")
        if run.secrets[datacenter].has("ca.pem"):
            (directory / "ca.pem").write_text(run.secrets[datacenter].get("ca.pem"), "utf-8")
            variables["CONSUL_CACERT"] = str(directory / "ca.pem")
        run.operator.run_session(variables)


def read_acls_are_off(connections: Connections, datacenter: str) -> bool:
    """Whether Consul says that ACLs are off. If the run has a token, the agents have already answered that."""
    facts = connections.facts
    if facts.logins[datacenter].token:
        return any(agent.token is TokenStatus.ACLS_OFF for agent in list_agents(facts.observed, datacenter))
    [response] = connections.apis[datacenter].send(call("GET", "acl/token/self"))
    return TOKEN_STATUSES.get(response.status) is TokenStatus.ACLS_OFF


def provide_token(run: Run, datacenter: str, stack: contextlib.ExitStack) -> str:
    """Returns the token for the user's command, which is empty without ACLs.

    Closing the stack deletes what this has created. Raises DeployError.
    """
    name = run.options.token
    login = run.logins[datacenter]
    tokens = run.bundle.read_acl(run.contract.cluster_of(datacenter)).get("tokens", {})
    if name in tokens:
        return run.secrets[datacenter].resolve(tokens[name])
    if name and name != MANAGEMENT:  # The name can be a secret that was passed by mistake, so don't print it.
        raise DeployError(f"--token needs the name of a token: {list_names([MANAGEMENT, *tokens])}.")
    if name or not login.token:
        return login.token
    if read_acls_are_off(run.connections, datacenter):
        return ""
    try:
        return create_read_token(run, datacenter, stack)
    except DeployError as error:
        raise DeployError(f"Can't create a read-only token: {error}\nAdd --token management.") from None


def create_read_token(run: Run, datacenter: str, stack: contextlib.ExitStack) -> str:
    """Creates a temporary token that can only read, and returns its secret. Closing the stack deletes the token.

    The token expires, but its policy can't. So the policy's name contains the expiry, and each session deletes the
    expired policies that killed sessions have left.
    """
    api = run.connections.apis[datacenter]
    now = int(run.connections.clock.read_unix_time())
    description = "For one run of consulgen exec"

    def delete(kind: str, identifier: str) -> None:
        request = call("DELETE", "acl/{}/{}", kind, identifier)
        try:
            run.connections.retry("its deletion", lambda: api.require(request), DELETION_SECONDS)
        except DeployError as error:
            run.result.notes.append(f"The temporary {kind} {identifier} wasn't deleted: {error}")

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
    if not run.contract.is_primary(datacenter):
        request = call("GET", "agent/self", token=token["SecretID"])
        run.connections.retry(f"{datacenter} to replicate the token", lambda: api.require(request), REPLICATION_SECONDS)
    return str(token["SecretID"])


def bypass_proxy(url: str, environment: Mapping[str, str]) -> dict[str, str]:
    """Returns the variables with which a command reaches this URL without a proxy, and all others as before."""
    host = urllib.parse.urlsplit(url).hostname
    exceptions = environment.get("NO_PROXY") or environment.get("no_proxy")
    if not host or exceptions == "*":
        return {}
    return dict.fromkeys(["NO_PROXY", "no_proxy"], f"{exceptions},{host}" if exceptions else host)
