"""The command `recover`, for a primary datacenter that has lost all data.

Its empty servers start as a secondary of a datacenter that has a copy, and are then promoted. Meanwhile the secondaries
have a replication token that doesn't exist. With the real one, they would delete what the primary hasn't copied yet.
"""

import uuid
from collections.abc import Iterator
from functools import partial

from ..consul.api import call
from ..consul.federation import read_mesh_root
from ..consul.members import ALIVE, WAN_FAILURE_SECONDS, call_members, parse_members
from ..model.contract import Host
from ..model.errors import DeployError, TimedOut, list_names
from ..model.state import REBUILD
from ..objects.acl import list_global_objects
from ..output.preview import confirm_loss, describe_for_planner
from ..phases import leaders
from ..phases.connect import omit_unreachable, require_servers
from ..policy.federation import describe_losses, reports_leader
from ..policy.host_actions import accepts_token, list_addresses
from ..policy.leaderless import is_new_datacenter
from ..policy.promotion import list_obstacles
from ..rollout.federation import connect_to_leader, read_foreign_objects, read_managed_objects
from ..rollout.host_changes import require_all
from ..rollout.step import Phase, Step
from ..rollout.survey import survey_again
from ..run.deployment import Deployment
from .backups import list_backups
from .promotion import survey_mesh_root, use_temporary_settings
from .restore import decide_join, mark_empty_servers_lost, mark_old_servers_lost


def decide(deployment: Deployment) -> Iterator[Step]:
    datacenter = deployment.rebuilt
    source = deployment.state[datacenter].source if datacenter else ""
    if not source:
        return
    secondaries = deployment.contract.cluster_of(datacenter).secondaries
    running = [name for name in secondaries if reports_leader(deployment, name)]
    yield Step(partial(stop_replication, deployment, running), f"Stop the replication in {list_names(running)}")
    acl = {"enable_token_replication": True, "tokens": {"replication": deployment.login_of(source).token}}
    yield Step(partial(use_temporary_settings, deployment, datacenter, {"primary_datacenter": source, "acl": acl}))
    yield from leaders.decide(deployment, datacenter)
    yield decide_join(deployment, datacenter)
    yield Step(
        partial(await_copy, deployment, datacenter, source),
        f"Wait for {datacenter} to replicate from {source}",
        f"Restart {datacenter} twice, as the primary, and delete a temporary management token. A service mesh gets a "
        "new root CA, and keeps trusting the old one",
    )


def select_datacenters(deployment: Deployment) -> None:
    omit_unreachable(deployment)
    for datacenter in deployment.datacenters:
        require_servers(deployment, datacenter)
    mark_empty_servers_lost(deployment, deployment.rebuilt)


def choose_source(deployment: Deployment) -> None:
    """A run that continues keeps the choice. Once the primary has the copy, there is none."""
    datacenter, state = deployment.rebuilt, deployment.state[deployment.rebuilt]
    secondaries = deployment.contract.cluster_of(datacenter).secondaries
    working = [name for name in secondaries if name in deployment.statuses and accepts_token(deployment, name)]
    if is_new_datacenter(deployment, datacenter):
        if not working:
            raise DeployError(
                *(f"{cause}." for cause in deployment.unreachable.values()),
                f"{datacenter} can only be rebuilt from a secondary datacenter that has a leader, accepts the "
                "management token, and whose servers are all reachable. Repair one, or run "
                f"{deployment.options.spell_command('restore')}.",
            )
        state.source = max(working, key=lambda name: find_replicated_index(deployment, name))
    if state.source and state.source not in working:
        raise DeployError(
            f"{datacenter} has begun to replicate from {state.source}, which doesn't answer. Bring it back. Or "
            f"stop Consul on the servers of {datacenter}, move their `data_dir` away, and run this command again."
        )
    state.unfinished = REBUILD


def find_replicated_index(deployment: Deployment, secondary: str) -> int:
    """The primary's Raft index of the last ACL object that it has copied. A new leader has forgotten it."""
    api = connect_to_leader(deployment, secondary)
    [status] = deployment.retry(f"{secondary} to answer", lambda: api.require(call("GET", "acl/replication")))
    return max(int(status[f"Replicated{kind}Index"]) for kind in ("", "Role", "Token"))


def refuse(deployment: Deployment) -> None:
    datacenter, source = deployment.rebuilt, deployment.state[deployment.rebuilt].source
    if not source:
        return
    survey_mesh_root(deployment, source)
    obstacles = list(list_obstacles(deployment, datacenter, source))
    for name in deployment.contract.cluster_of(datacenter).secondaries:
        for server in deployment.contract.servers_in(name) if reports_leader(deployment, name) else []:
            agent = deployment.agents[server.key]
            if agent.error:
                obstacles.append(f"{server.name} doesn't answer. Start Consul there.")
            elif not agent.saves_tokens or not deployment.settings_of(server).has_replication_token:
                obstacles.append(
                    f"{server.name} must have `enable_token_persistence`, and a replication token that ConsulGen "
                    "manages."
                )
    find_running = partial(describe_running_servers, deployment, source)
    if not obstacles and deployment.retry(f"{source} to answer", find_running):
        deployment.environment.operator.start_step(f"Wait until {source} misses the old servers of {datacenter}")
        try:
            deployment.wait_until("the old servers to fail", find_running, WAN_FAILURE_SECONDS)
        except TimedOut as error:
            obstacles.append(str(error))
    if obstacles:
        alternative = f"To use a backup, run {deployment.options.spell_command('restore')}."
        raise DeployError(" ".join([f"{datacenter} can't be rebuilt from {source}.", *obstacles, alternative]))


def describe_running_servers(deployment: Deployment, source: str) -> list[str]:
    """The unreachable old servers of the primary that can still have its data. Raises ApiError."""
    [body] = deployment.apis[source].read(call_members(wan=True))
    members, names = parse_members(body), []
    for record in deployment.old_hosts:
        member = members.get(f"{record.node}.{deployment.rebuilt}".lower())
        is_alive = member and member.status == ALIVE and member.address in list_addresses([record])
        if is_alive and record.id not in deployment.inspections:
            names.append(record.name)
    text = (
        f"{source} still lists {list_names(names)} as alive. Gossip takes up to four minutes to miss a server. If one "
        "still runs, it may have the data: make it reachable, or switch it off"
    )
    return [text] if names else []


def confirm(deployment: Deployment, phases: list[Phase]) -> bool:
    datacenter, source = deployment.rebuilt, deployment.state[deployment.rebuilt].source
    lines = [f"This finishes the rebuild of {datacenter}."]
    if source:
        lines = [
            f"{datacenter} has lost its data. It gets the policies, roles, global tokens, configuration entries and "
            f"intentions of {source}, and then the inventory's keys and other objects.",
            f"Data that only {datacenter} had is lost: its other keys, local tokens, auth methods, prepared queries, "
            f"external services, `exported-services` and peerings, and changes that {source} hadn't replicated yet.",
        ]
    if is_new_datacenter(deployment, datacenter):
        mark_old_servers_lost(deployment, datacenter, [])
        backups = list_backups(deployment, datacenter)
        found = "There is no backup on the servers that the inventory has now."
        if backups:
            found = f"{backups[-1].server.name} has a backup from {backups[-1].written_at} UTC."
        command = deployment.options.spell_for_datacenter("restore", datacenter)
        lines.append(f"{found} If you want to use a backup instead, run {command}.")
    harmless = {name for name, status in deployment.federation.items() if not status.foreign_objects}
    lines += [f"{text}." for text in describe_losses(deployment, datacenter, harmless)]
    return confirm_loss(deployment, lines, phases, **describe_for_planner(deployment))


def stop_replication(deployment: Deployment, secondaries: list[str]) -> None:
    """install.sh deletes the saved token when the phase `servers` restarts them."""

    def stop(server: Host) -> None:
        request = call("PUT", "agent/token/replication", body={"Token": str(uuid.uuid4())})
        deployment.retry(f"{server.name} to answer", lambda: deployment.api_of(server).require(request))

    servers = [server for name in secondaries for server in deployment.contract.servers_in(name)]
    require_all(deployment.for_each(servers, stop))


def await_copy(deployment: Deployment, datacenter: str, source: str) -> None:
    survey_again(deployment, datacenter)
    deployment.wait_until(f"the replication from {source}", lambda: list_uncopied(deployment, datacenter, source))
    state = deployment.state[datacenter]
    state.source, state.primary = "", source.lower()
    deployment.save_state()


def list_uncopied(deployment: Deployment, datacenter: str, source: str) -> list[str]:
    wanted, found = (read_copied_objects(deployment, name) for name in (source, datacenter))
    missing = [name for name, content in wanted.items() if found.get(name) != content]
    return [f"{datacenter} lacks {list_names(missing)}"] if missing else []


def read_copied_objects(deployment: Deployment, datacenter: str) -> dict[str, object]:
    api = deployment.apis[datacenter]
    return {
        **read_managed_objects(deployment, datacenter),
        **read_foreign_objects(deployment, datacenter),
        "some ACL objects": len(list_global_objects(api)),
        "the root CA of the service mesh": read_mesh_root(api),
    }
