"""Asks the running cluster, and says how it differs from the bundle."""

import json
from dataclasses import dataclass, field

from . import objects
from .bundle import parse_version
from .errors import count
from .machine import ApiError, call
from .records import Record, Store
from .secrets import public_keys

STATUSES = {1: "alive", 2: "leaving", 3: "left", 4: "failed"}  # serf's MemberStatus
ACL_STATUSES = {200: "ready", 401: "off", 403: "rejected"}  # of /v1/acl/token/self


@dataclass
class AgentStatus:
    """A server, or the client through which we reach servers that something else manages."""

    is_ours: bool = False  # install.sh has recorded it
    error: str = ""  # why its API doesn't answer
    leader: str = ""
    acl: str = ""  # one of ACL_STATUSES, or "previous" if only the management token before a rotation works
    is_denied: bool = False
    security: dict = field(default_factory=dict)  # like Host.security
    ca_keys: list = field(default_factory=list)


@dataclass
class DatacenterStatus:
    """A datacenter that has a leader."""

    contact: str  # the key of the host that answered
    members: dict  # by node name in lower case
    wan_members: dict
    peers: list  # Raft's servers
    services: set  # (node name in lower case, service)
    stored: dict  # the values of its Store
    changes: list  # (the key of an agent for an external service or "", objects.Change without its request)
    keyring: str = ""  # of the cluster's home: "other" without the bundle's key, "mixed" with others, or an error
    inherited: dict = field(default_factory=dict)  # the records of hosts that each former home has, by its name


@dataclass
class Survey:
    agents: dict = field(default_factory=dict)  # by key
    datacenters: dict = field(default_factory=dict)
    old_hosts: dict = field(default_factory=dict)  # Records that the bundle doesn't have, by path
    passing: dict = field(default_factory=dict)  # the IDs of checks that weren't critical before the change, by key


def ask_agent(api, host, previous_token):
    leader, token, previous = api.send(
        call("GET", "status/leader", token=None),
        call("GET", "acl/token/self"),
        call("GET", "acl/token/self", token=previous_token or api.token),
    )
    if not leader.ok:
        return AgentStatus(error=str(leader))
    status = AgentStatus(leader=leader.body, acl=ACL_STATUSES.get(token.status, "") if api.token else "")
    if status.acl == "rejected" and previous.ok:
        status.acl, api.token = "previous", previous_token
    agent = read_with_any_token(api, call("GET", "agent/self"))[0]
    status.is_denied = agent.status == 403
    if agent.ok and host.role == "server":
        status.security, ca_file = describe_security(agent.body)
        status.ca_keys = public_keys(api.exchange(files=[ca_file])["files"][0]) if ca_file else []
    return status


def read_with_any_token(api, *calls):
    """While ACLs are being turned on, some servers reject the token, and all allow requests without one."""
    responses = api.send(*calls)
    if api.token and any(response.status in (403, 500) for response in responses):
        anonymous = api.send(*({**one, "token": None} for one in calls))
        return [new if old.status in (403, 500) and new.ok else old for old, new in zip(responses, anonymous)]
    return responses


def describe_security(agent):
    """Returns the phases that a running server is in, and its CA file. The keys moved in Consul 1.11 and 1.12."""
    config = agent["DebugConfig"]
    config = {
        **config,
        **config.get("StaticRuntimeConfig", {}),
        **config.get("ACLResolverSettings", {}),
        **config.get("TLS", {}).get("InternalRPC", {}),
    }
    is_encrypted = agent["Stats"]["serf_lan"]["encrypted"] == "true"
    gossip = 1 + config["EncryptVerifyOutgoing"] + config["EncryptVerifyIncoming"] if is_encrypted else 0
    if config.get("VerifyIncoming") or config.get("VerifyIncomingRPC"):
        tls = 3
    else:
        tls = 2 if config.get("VerifyOutgoing") else int(bool(config.get("CertFile")))
    has_acl = config.get("ACLsEnabled", bool(config.get("ACLDatacenter")))
    acl = 1 + (config.get("ACLDefaultPolicy") == "deny") if has_acl else 0
    return {"gossip": gossip, "tls": tls, "acl": acl}, config.get("CAFile")


def members_call(query=""):
    return call("GET", "agent/members" + query, fields=["Name", "Addr", "Status", "Tags"])


def parse_members(body):
    return {
        member["Name"].lower(): {
            "name": member["Name"],
            "address": member["Addr"],
            "status": STATUSES.get(member["Status"], "unknown"),
            "build": member["Tags"].get("build", ""),
        }
        for member in body or []
    }


def ask_datacenter(run, api, contact, secrets, has_acl):
    bundle, datacenter = run.bundle, contact.datacenter
    cluster = bundle.cluster_of(datacenter)
    hosts = [host for host in bundle.hosts_in(datacenter) if host.key in run.settings["scope"]]
    names = sorted({name for host in hosts for name in host.services})
    members, wan_members, raft, *instances = api.require(
        members_call(),
        members_call("?wan=1" if contact.role == "server" else ""),
        call("GET", "operator/raft/configuration"),
        *(call("GET", "catalog/service/{}", name, fields=["Node"]) for name in names),
    )
    stored = Store(api, bundle, datacenter).read()
    changes = [("", change) for change in objects.compare_entries(api, bundle.read_entries(datacenter), stored)]
    for host in find_registering_hosts(run, datacenter, stored):
        changes += [(host.key, change) for change in objects.compare_services(api, bundle, host, stored)]
    if datacenter == cluster.home and has_acl and bundle.read_acl(cluster):
        changes += [("", change) for change in objects.compare_acl(api, bundle, cluster, secrets)]
    if has_acl and bundle.read_acl(cluster):
        changes += [("", change) for change in objects.compare_auth_methods(api, bundle, datacenter)]
    key = secrets.resolve(cluster.gossip_key) if datacenter == cluster.home else None
    inherited = read_former_homes(api, bundle, parse_members(wan_members)) if datacenter == cluster.home else {}
    return DatacenterStatus(
        contact=contact.key,
        members=parse_members(members),
        wan_members=parse_members(wan_members),
        peers=raft["Servers"],
        services={(item["Node"].lower(), name) for name, items in zip(names, instances) for item in items or []},
        stored=stored,
        inherited=inherited,
        changes=[(host, change._replace(request=None)) for host, change in changes],
        keyring=describe_keyring(api, key, asks_members=not run.settings["is_limited"]) if key else "",
    )


def find_foreign_datacenters(bundle, wan_members):
    """Those that are connected, and aren't in the inventory."""
    hosts = (*bundle.hosts.values(), *bundle.unmanaged)
    nodes = {host.node.lower() for host in hosts}
    alive = (name for name, member in wan_members.items() if member["status"] == "alive" and name not in nodes)
    return {name.rpartition(".")[2] for name in alive if "." in name} - {host.datacenter.lower() for host in hosts}


def read_former_homes(api, bundle, wan_members):
    """If the datacenter that kept our records is removed, only that one knows which of its hosts are ours."""
    homes = {}
    for name in sorted(find_foreign_datacenters(bundle, wan_members)):
        try:
            stored = Store(api, bundle, name).read()
        except ApiError:
            continue
        # Another team's inventory can have the same name, but not our hosts.
        if any(Record.from_host(host, "").path in stored for host in bundle.hosts.values()):
            homes[name] = {path: value for path, value in stored.items() if path.startswith("hosts/")}
    return homes


def find_registering_hosts(run, datacenter, stored):
    """The agents that register external services, or did."""
    keys = {f"{datacenter}/{path.split('/')[1]}" for path in stored if path.startswith("services/")}
    keys.update(host.key for host in run.bundle.registering_hosts(datacenter))
    return [run.bundle.hosts[key] for key in sorted(keys & run.settings["scope"])]


def list_gossip_keys(api, asks_members=True):
    """Returns the keys, whether all members have each of them, and an error or None."""
    result = api.exchange([call("GET", "agent/self")] + [call("GET", "operator/keyring")] * asks_members)
    agent, *responses = result["responses"]
    if not agent.ok or agent.body["Stats"]["serf_lan"]["encrypted"] != "true":
        return set(), True, None
    if responses and responses[0].ok:
        pools = responses[0].body
        keys = {key for pool in pools for key in pool["Keys"]}
        return keys, all(pool["Keys"].get(key) == pool["NumNodes"] for pool in pools for key in keys), None
    text = api.exchange(files=[agent.body["DebugConfig"]["DataDir"] + "/serf/local.keyring"])["files"][0]
    return set(json.loads(text or "[]")), True, responses and f"The keyring can't be read: {responses[0]}"


def describe_keyring(api, key, asks_members):
    keys, is_complete, error = list_gossip_keys(api, asks_members)
    if keys and key not in keys:
        return "other"
    return "mixed" if len(keys) > 1 or not is_complete else error or ""


def find_old_hosts(bundle, survey):
    """Our hosts that the bundle no longer has, and voters that it never had."""
    wanted = {Record.from_host(host, "").path for host in bundle.hosts.values()}
    unmanaged = {host.key for host in bundle.unmanaged}
    old = {}
    for datacenter, status in survey.datacenters.items():
        items = (item for stored in (*status.inherited.values(), status.stored) for item in stored.items())
        for record in (Record.parse(value) for path, value in items if path.startswith("hosts/")):
            if record and record.path not in wanted and record.key not in unmanaged:
                old[record.path] = record._replace(found_in=datacenter)
    for datacenter, status in survey.datacenters.items():
        known = [*bundle.hosts_in(datacenter, "server"), *(h for h in bundle.unmanaged if h.datacenter == datacenter)]
        known = [host.member for host in known] + [record.member for record in old.values()]
        for peer in status.peers if bundle.hosts_in(datacenter, "server") else []:
            if peer["Voter"] and not any(is_peer(member, peer) for member in known):
                record = Record.from_peer(datacenter, peer)
                old[record.path] = record
    return old


def is_peer(member, peer):
    return peer["Address"] == member.raft if member.raft else peer["Node"].lower() == member.node.lower()


def describe_membership(host, members):
    """Why the agent isn't the member that the bundle says, or None."""
    member = members.get(host.node.lower())
    if not host.listed:
        return None
    if member is None:
        return f"{host.name} is not a member of {host.datacenter}"
    if member["status"] != "alive":
        return f"{host.name} has {member['status']}".replace("has leaving", "is leaving")
    if parse_version(member["build"]) != parse_version(host.version):
        return f"{host.name} runs Consul {member['build'].split(':')[0]}, expected {host.version}"
    return None


def find_missing_services(host, status):
    return [name for name in host.services if (host.node.lower(), name) not in status.services]


def find_agent_differences(host, status):
    membership = describe_membership(host, status.members)
    if membership:
        return [membership]
    differences = [f"The catalog lacks {name} on {host.name}" for name in find_missing_services(host, status)]
    if host.role == "server":
        if not any(is_peer(host.member, peer) and (peer["Voter"] or not host.votes) for peer in status.peers):
            differences.append(f"{host.name} doesn't vote")
    return differences


def find_unrecorded(run, cluster, stored, cluster_id):
    """The values that the Store of the cluster's home lacks."""
    hosts = [host for name in cluster.datacenters for host in run.bundle.hosts_in(name)]
    records = [Record.from_host(host, run.machine_of(host)) for host in hosts if host.key in run.settings["scope"]]
    values = {record.path: record.to_json() for record in records}
    values.update({"id": cluster_id} if cluster_id else {})
    return {path: value for path, value in values.items() if stored.get(path) != value}


def find_differences(run, survey, datacenter, hosts):
    """What the bundle has and the datacenter lacks, for these hosts. Things that are left over aren't included."""
    bundle, status = run.bundle, survey.datacenters.get(datacenter)
    cluster = bundle.cluster_of(datacenter)
    if status is None:
        return [f"{datacenter} has no leader"]
    agents = [host for host in hosts if host.datacenter == datacenter and host.role != "load_balancer"]
    differences = [text for host in agents for text in find_agent_differences(host, status)]
    waiting = {(objects.AUTH_METHOD, name) for name in run.load(f"waiting {datacenter}", {})}
    changes = (change for _, change in status.changes if (change.kind, change.name) not in waiting)
    differences += dict.fromkeys(f"The {change}" for change in changes if not change.is_removal)
    home = survey.datacenters.get(cluster.home)
    if cluster.federated and home and bundle.hosts[home.contact].role == "server":
        for host in agents:
            member = home.wan_members.get(f"{host.node}.{datacenter}".lower(), {})
            if host.role == "server" and member.get("status") != "alive":
                differences.append(f"{host.name} isn't connected to {cluster.home}")
    if datacenter == cluster.home:
        unrecorded = find_unrecorded(run, cluster, status.stored, run.load(f"id {cluster.name}"))
        differences += [f"The cluster lacks {count(len(unrecorded), 'record')} of what is ours"] * bool(unrecorded)
        if status.keyring and not run.settings["is_limited"]:
            differences.append(KEYRING_DIFFERENCES.get(status.keyring, status.keyring))
    if survey.agents.get(status.contact, AgentStatus()).acl == "previous":
        differences.append("The cluster lacks the new management token")
    return differences


KEYRING_DIFFERENCES = {
    "other": "The keyring lacks the bundle's gossip key",
    "mixed": "The bundle's gossip key isn't the only one of all members",
}
