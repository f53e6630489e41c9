"""Checks the promises after a run. It asks only the model."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Set
from dataclasses import replace

from consulgen_deploy.consul.raft import find_ip
from consulgen_deploy.hosts.installer import pack_host
from consulgen_deploy.model.bundle import Bundle
from consulgen_deploy.model.contract import Cluster, Host
from consulgen_deploy.model.secrets import Secrets, decrypt_with_command
from consulgen_deploy.objects.entries import read_entries
from consulgen_deploy.objects.table import OBJECT_KINDS

from .installer import SimulatedMachine
from .model import Agent, BrokenPromise, Store
from .pool_commits import EXTERNAL_SERVICE_ID
from .replication import HAND_MADE
from .world import World
from .writer import Foreign


def check_untouched_agents(world: World, bundle: Bundle, working_before: list[Agent]) -> None:
    """A run that fails must not harm the hosts that it hasn't changed."""
    wanted = {(host.key, host.identity) for host in bundle.contract.all_hosts}
    working = world.list_working_agents()
    restarted = {agent.host.key for agent in working if agent.machine in world.restarted}
    for agent in (agent for agent in working_before if agent.machine not in world.hit_machines):
        datacenter = world.datacenter_of(agent.host)
        is_untouched = agent.machine not in world.changed and (agent.host.key, agent.host.identity) in wanted
        # A partition can have moved the leader to where the agent can't follow.
        works = agent in working or agent.host.key in restarted
        if is_untouched and not works and datacenter.find_leader() and not world.cut_links:
            raise BrokenPromise(f"{agent.name} worked before the run, wasn't changed, and doesn't work now")


def check_preview(announced: list[str] | None, titles: list[str], hit_objects: Set[str] = frozenset()) -> None:
    """Each step must be in the preview, maybe with other hosts. Without a leader, it says that it can't know."""
    if announced is None or any(title.startswith("Compare ") for title in announced):
        return
    kinds = set(map(drop_names, announced))
    # No preview knows what the second writer does during the run.
    hit = [kind.plural for kind in OBJECT_KINDS for name in hit_objects if name.partition(":")[0] in kind.names]
    for title in titles:
        if drop_names(title) not in kinds and not any(plural in title for plural in hit):
            raise BrokenPromise(f"the preview lacks the step `{title}`: {announced}")


def drop_names(title: str) -> str:
    """Changes of a host all count as one kind of step."""
    if "remove old gossip keys" in title.lower():  # The preview can also say that they are removed if there are any.
        return "Remove old gossip keys"
    text = re.sub(r",? [a-z]*\d+( hosts?| more)?| and\b", "", title)
    return "Change" if text in ("Add", "Start", "Restart", "Reload", "Check") else text


def list_differences(
    world: World,
    bundle: Bundle,
    directory: str,
    limit: set[str] | None,
    ignored: set[SimulatedMachine],
    omitted: Set[str] = frozenset(),
) -> Iterator[str]:
    """ignored: machines that failed during the run, or that had to be removed while they were unreachable.

    omitted: the datacenters that the run says it has left out.
    """
    contract = bundle.contract
    for cluster in contract.clusters:
        secrets = Secrets(contract.name, cluster, directory, decrypt_with_command)
        for host in contract.hosts.values():
            is_checked = (limit is None or host.name in limit) and world.machine_of(host) not in ignored
            if host.datacenter in set(cluster.datacenters) - omitted and is_checked:
                texts = compare_host(world, bundle, host, secrets, limit is None and not omitted)
                yield from (f"{host.name} {text}" for text in texts)
        if limit is None and cluster.primary_datacenter not in omitted:
            names = [name for name in cluster.datacenters if name not in omitted]
            yield from compare_voters(world, bundle, names, ignored)
            yield from compare_cluster(world, bundle, replace(cluster, datacenters=names), secrets, omitted)
    wanted = {(host.key, host.identity) for host in contract.all_hosts}
    for machine in world.machines.values():
        for unit in machine.units.values():
            host = unit.installed.host
            is_checked = limit is None and machine not in ignored and host.datacenter not in omitted
            if is_checked and (host.key, host.identity) not in wanted and host.key not in world.unrecorded:
                yield f"{host.name} is still installed"


def compare_host(world: World, bundle: Bundle, host: Host, secrets: Secrets, is_complete: bool) -> Iterator[str]:
    machine = world.machine_of(host)
    wanted = world.create_installation(pack_host(bundle, host, secrets, with_initial_token=False))
    unit = machine.units.get(wanted.get("unit"))
    if unit is None or unit.installed.files != wanted.files:
        yield "has other files"
        return
    firewall = machine.firewalls.get(wanted.get("unit"))
    if wanted.get("firewall") and (firewall is None or (firewall.admitted and is_complete)):
        yield "has loaded other firewall rules"
    if is_complete and any(other.address in machine.fenced for other in bundle.contract.all_hosts):
        yield "is fenced off from a host of the bundle"
    if not host.is_agent:
        return
    agent, datacenter = unit.agent, world.datacenter_of(host)
    if agent is None or agent.started_with.get("restart_hash") != wanted.get("restart_hash") or agent.is_broken:
        yield "doesn't run with its files"
        return
    if any(
        agent.loaded.files.get(path) != content
        for path, content in wanted.files.items()
        if wanted.effects[path] == "reload"
    ):
        yield "hasn't loaded its files"
    if agent in world.harmed and agent.is_harmful:
        yield "was healthy, and its check now fails"
    if is_complete and agent.data.keyring != ([wanted.gossip_key] if wanted.gossip_key else []):
        yield "has other gossip keys"
    node = datacenter.log.store.nodes.get(agent.name) if datacenter.log else None
    if node is None or node["ID"] != agent.data.node_id or not set(host.services) <= set(node["Services"]):
        yield "is not in the catalog with its node ID and services"
    leader = datacenter.find_leader()
    if host.is_server and leader and agent not in datacenter.list_followers(leader):
        yield "doesn't replicate"


def compare_voters(world: World, bundle: Bundle, names: list[str], ignored: set[SimulatedMachine]) -> Iterator[str]:
    for name in names:
        leader = world.datacenters[name].find_leader()
        if leader:
            voters = {address for address, peer in leader.data.peers.items() if peer.is_voter}
            servers = [host for host in bundle.contract.servers_in(name) if host.votes]
            wrong = voters ^ {host.raft or f"{host.address}:8300" for host in servers}
            if set(map(find_ip, wrong)) - {machine.address for machine in ignored}:
                yield f"{name} has the voters {sorted(voters)}"


def compare_cluster(
    world: World, bundle: Bundle, cluster: Cluster, secrets: Secrets, omitted: Set[str]
) -> Iterator[str]:
    for name in cluster.datacenters:
        datacenter = world.datacenters[name]
        leader = datacenter.find_leader()
        entries = read_entries(bundle, cluster.primary_datacenter if name in cluster.secondaries else name)
        stored = datacenter.log.store.entries if datacenter.log else {}
        stored = {key: entry for key, entry in stored.items() if key in entries or is_managed(world, key, entry)}
        differing = {f"entry:{key}" for key in {*stored, *entries} if stored.get(key) != entries.get(key)}
        if datacenter.log is None or differing - world.hit_objects:
            yield f"{name} has other entries"
            continue
        store = datacenter.log.store
        if not world.kept_objects <= set(store.objects):
            yield f"{name} lacks objects that all secondaries had"
        for key, value in bundle.read_json(f"cluster/{name}/kv.json").get("managed", {}).items():
            found = base64.b64decode(store.kv.get(key, {}).get("Value", "")).decode()
            if found != value and f"key:{key}" not in world.hit_objects:
                yield f"{name} has another value for {key}"
        services = {query["Name"]: query["Service"] for query in store.queries.values()}
        queries = bundle.read_json(f"cluster/{name}/queries.json").values()
        queries = [query for query in queries if f"query:{query['Name']}" not in world.hit_objects]
        if any(services.get(query["Name"]) != query["Service"] for query in queries):
            yield f"{name} has other prepared queries"
        is_wanted = bool(bundle.read_directory(f"cluster/{name}/services/"))
        is_registered = any(EXTERNAL_SERVICE_ID in node["Services"] for node in store.nodes.values())
        if is_wanted and not is_registered:
            yield f"{name} lacks the external service"
        if is_registered and not is_wanted and EXTERNAL_SERVICE_ID not in world.unrecorded:
            yield f"{name} still has the external service"
        yield from (f"{name}: {text}" for text in compare_acl(world, bundle, cluster, secrets, store, omitted))
        primary = world.datacenters[cluster.primary_datacenter].log
        if leader and primary and (store.mesh_root != primary.store.mesh_root or not datacenter.can_sign()):
            yield f"{name} doesn't sign with the mesh CA of the primary"


def is_managed(world: World, key: str, item: object) -> bool:
    """A run deletes only what a record says that it has made."""
    return not isinstance(item, Foreign) and key not in world.unrecorded


def is_exempt(world: World, key: str, policy: object) -> bool:
    """A policy without a record may stay only if a run has said so."""
    is_listed = key in world.unrecorded and key.removeprefix("policy/") in world.listed_objects
    return isinstance(policy, Foreign) or is_listed


def compare_acl(
    world: World, bundle: Bundle, cluster: Cluster, secrets: Secrets, store: Store, omitted: Set[str]
) -> Iterator[str]:
    acl = bundle.read_acl(cluster)
    if not acl:
        return
    locations = [cluster.management_token, *acl["tokens"].values()]
    wanted = {secrets.resolve(location) for location in locations}
    allowed = wanted | {secrets.find_previous(location) for location in locations} | {"anonymous"}
    found = {
        token["SecretID"]: token["Description"] for token in store.tokens.values() if not isinstance(token, Foreign)
    }
    allowed |= {secret for secret, name in found.items() if name.partition(".")[0] in omitted}
    unrecorded = [token for key, token in store.tokens.items() if key in world.unrecorded & world.listed_objects]
    allowed |= {token["SecretID"] for token in unrecorded if not token["Description"].startswith("management")}
    if not wanted <= set(found):
        yield "tokens are missing"
    if set(found) - allowed:
        yield f"old tokens are valid: {[found[secret] for secret in set(found) - allowed]}"
    keys = [key for key in store.objects if key.startswith("policy/") and not key.startswith(HAND_MADE)]
    keys = [
        key
        for key in keys
        if not is_exempt(world, key, store.objects[key]) or store.objects[key]["Name"] in acl["policies"]
    ]
    differing = {store.objects[key]["Name"] for key in keys} ^ set(acl["policies"])
    if {f"policy:{name}" for name in differing} - world.hit_objects:
        yield "the cluster has other policies"
