"""The steps that schedule.py puts in order: ask the cluster, change servers, wait, remove and verify."""

import contextlib
import time

from . import archive, objects
from .errors import DeployError, Unreachable, list_names
from .machine import Api, ApiError, Locked, call, run_installer
from .records import Store
from .run import has_ended
from .survey import (
    ask_agent,
    ask_datacenter,
    describe_membership,
    find_differences,
    find_old_hosts,
    find_unrecorded,
    is_peer,
    list_gossip_keys,
    members_call,
    parse_members,
    read_with_any_token,
)

ELECTION_SECONDS = 15


class Steps:
    """Each public method is a step that schedule.py can name. It runs on the machine of one agent."""

    def __init__(self, task, host):
        self.task, self.host, self.run, self.bundle = task, host, task.run, task.bundle
        self.datacenter, self.cluster = host.datacenter, task.bundle.cluster_of(host.datacenter)
        self.api, self.secrets = task.api_of(host), task.secrets_of(host.datacenter)

    def survey(self):
        contacts = {host.key for host in self.bundle.contacts_in(self.datacenter)}
        if self.datacenter in self.task.survey.datacenters and not contacts & self.run.settings["scope"]:
            return  # A run that leaves the servers alone needs only one. All runs ask in this order, and meet its lock.
        try:
            record = self._lock()
        except Unreachable:
            if self.host.key in self.run.settings["scope"]:
                raise
            return
        # No token goes to a server of another cluster.
        if record.get("cluster", self.bundle.name) != self.bundle.name:
            raise DeployError(
                f"{self.host.name} belongs to the cluster {record['cluster']}, not to {self.bundle.name}."
            )
        if self.secrets.cluster_id and record.get("cluster_id") not in (None, "", self.secrets.cluster_id):
            raise DeployError(f"These secrets belong to another cluster than {self.host.name}.")
        previous = self.secrets.previous(self.cluster.management_token)
        deadline = time.monotonic() + ELECTION_SECONDS
        while True:
            status = ask_agent(self.task.api_of(self.host), self.host, previous)
            if status.leader or status.error or time.monotonic() > deadline:
                break
            time.sleep(0.5)
        status.is_ours = bool(record)
        self.task.survey.agents[self.host.key] = status
        if status.acl == "previous":
            self.run.save(f"uses previous token {self.cluster.name}", True)
            self.api.token = previous
        if status.leader and not status.is_denied and self.datacenter not in self.task.survey.datacenters:
            # While ACLs are being turned on, a server can reject the token, and allow everything without one.
            self.api.token = None if status.acl == "rejected" else self.api.token
            self._ask_datacenter(has_acl=status.acl in ("ready", "previous"))
            if self.task.survey.datacenters[self.datacenter].keyring == "other":
                self.run.save(f"rotates {self.cluster.name}", True)

    def _lock(self):
        """Returns what install.sh has recorded."""
        try:
            result = self.api.exchange(lock_action="take")
        except Locked as locked:
            if not self.run.settings["take_lock"] and not has_ended(locked.holder):
                raise
            self.api.lock["holder"] = {**self.api.lock["holder"], "replaces": locked.holder["run"]}
            result = self.api.exchange(lock_action="take")
        if self.api.lock:
            self.run.log("locked", self.host.key)
        return result["record"]

    def refuse(self, text):
        raise DeployError(text)

    def unlock(self):
        try:
            self.api.exchange(lock_action="release")
        except DeployError as error:
            self.run.log("note", f"The lock on {self.host.name} wasn't released: {error}")

    def _ask_datacenter(self, has_acl=True):
        survey = self.task.survey
        survey.datacenters[self.datacenter] = ask_datacenter(self.run, self.api, self.host, self.secrets, has_acl)
        survey.old_hosts = find_old_hosts(self.bundle, survey)

    def _store(self, datacenter=None):
        return Store(self.api, self.bundle, datacenter or self.datacenter)

    def _apply(self, changes):
        """Returns the changes that were made, and a sentence for each that Consul rejects."""
        made, problems = objects.send_changes(self.api, changes)
        groups = {}
        for change in made:
            groups.setdefault((change.kind, "delete" if change.is_removal else change.action), []).append(change.name)
            self.run.log("object", f"{self.datacenter} {change.action} {change.kind} {change.name}")
        for (kind, action), names in groups.items():
            self.task.show(f"{self.datacenter}: {action}d {kind} {list_names(dict.fromkeys(names))}")
        return made, problems

    def _select(self, changes, prunes):
        return [
            change for change in changes if not change.is_removal or prunes and self.task.schedule.may_delete(change)
        ]

    # --- What lives in Consul ---

    def update_cluster(self, is_final):
        def update():
            if self.run.load(f"uses previous token {self.cluster.name}"):
                token = self.secrets.resolve(self.cluster.management_token)
                objects.rotate_management_token(self.api, self.bundle, token)
                self.run.save(f"uses previous token {self.cluster.name}", False)
                self.api.token = token
                for agent in self.task.survey.agents.values():
                    agent.acl = "ready" if agent.acl == "previous" else agent.acl
                self._report("created the new management token")
            store = self._store()
            store.write(find_unrecorded(self.run, self.cluster, store.read(), self.secrets.cluster_id))
            # A former home may be gone before its last host is.
            old = (record for record in self.task.survey.old_hosts.values() if self._find_former_homes(record))
            store.write({record.path: record.to_json() for record in old})
            self._use_gossip_key()
            is_on = is_final or self.cluster.name not in self.run.load("without ACLs")
            problems = self._update_acl(prunes=False) if is_on else []
            return problems if is_final else []

        if is_final:
            self._await_token()
        self.task.wait_until("the cluster has its records, gossip key, policies and tokens", update)

    def _find_former_homes(self, record):
        """Those that have this record."""
        inherited = self.task.survey.datacenters[record.found_in].inherited
        return [name for name, stored in inherited.items() if record.path in stored]

    def _report(self, text):
        self.run.log("object", f"{self.datacenter} {text}")
        self.task.show(f"{self.datacenter}: {text}")

    def _await_token(self):
        if self.bundle.read_acl(self.cluster):
            request = call("GET", "acl/token/self")
            self.task.wait_until("the management token works", lambda: self.api.require(request) and [])

    def _update_acl(self, prunes):
        if self.datacenter != self.cluster.home or not self.bundle.read_acl(self.cluster):
            return []
        changes = objects.compare_acl(self.api, self.bundle, self.cluster, self.secrets)
        return self._apply(self._select(changes, prunes))[1]

    def _update_auth_methods(self, prunes):
        """Consul fetches a method's keys when we write it. If they come from an app, that may not run yet."""
        if not self.bundle.read_acl(self.cluster):
            return []
        methods, waiting, problems = self.bundle.read_auth_methods(self.datacenter), {}, []
        changes = self._select(objects.compare_auth_methods(self.api, self.bundle, self.datacenter), prunes)
        for name in dict.fromkeys(change.name for change in changes):
            rejected = self._apply([change for change in changes if change.name == name])[1]
            if rejected and "fetching keys" in rejected[0] and "waits_for" in methods[name]:
                waiting[name] = methods[name]
            else:
                problems += rejected
        self.run.save(f"waiting {self.datacenter}", waiting)
        return problems

    def _use_gossip_key(self):
        """Returns the other keys. Members accept all keys of their keyring, so nobody is disconnected."""
        key = self.secrets.resolve(self.cluster.gossip_key)
        if not key or self.run.settings["is_limited"] or self.datacenter != self.cluster.home:
            return set()
        keys, is_complete, _ = list_gossip_keys(self.api)
        self.secrets.values.update(keys)
        if keys - {key} or not is_complete:
            # One after the other: the key must not be used before every member has it.
            self.api.require(call("POST", "operator/keyring", body={"Key": key}))
            self.api.require(call("PUT", "operator/keyring", body={"Key": key}))
            if key not in keys:
                self._report("installed the new gossip key")
        return keys - {key}

    def _update_entries(self, prunes):
        store, entries = self._store(), self.bundle.read_entries(self.datacenter)
        changes = self._select(objects.compare_entries(self.api, entries, store.read()), prunes)
        made, problems = self._apply(changes)
        written = {change.name: entries[change.name] for change in made if not change.is_removal}
        store.write({f"entries/{name}": value for name, value in objects.describe_entries(self.api, written).items()})
        store.delete(*(f"entries/{change.name}" for change in made if change.is_removal))
        return problems

    def update_datacenter(self):
        def update():
            self._update_entries(prunes=False)  # What fails may need an old entry to go first.
            self._ask_datacenter()

        self._await_token()
        self.task.wait_until(f"{self.datacenter} has its auth methods", lambda: self._update_auth_methods(prunes=False))
        self.task.wait_until(f"{self.datacenter} answers", update)

    def prune_datacenter(self):
        def prune():
            problems = self._update_entries(prunes=True)
            if problems:
                raise DeployError("\n".join(problems))
            for key in self._use_gossip_key():
                self.api.require(call("DELETE", "operator/keyring", body={"Key": key}))
                self._report("removed an old gossip key")
            return self._update_auth_methods(prunes=True) or self._update_acl(prunes=True)

        self.task.wait_until("old objects are deleted", prune)

    def update_services(self):
        """The agent keeps the token of a registration, so it gets its own."""
        store, host = self._store(), self.host
        services = self.bundle.read_external_services(host)
        changes = self._select(objects.compare_services(self.api, self.bundle, host, store.read()), prunes=True)
        reference = host.setting("agent_token")
        for change in changes:
            if reference and not change.is_removal:
                change.request["token"] = self.secrets.get(reference)
        known = self.api.require(call("GET", "agent/services"))[0]
        gone = [change for change in changes if change.is_removal]
        changes = [change for change in changes if not change.is_removal or change.name in known]
        self.task.wait_until(f"{host.name} accepts its external services", lambda: self._apply(changes)[1])

        def record():
            records = objects.describe_services(self.api, host, services)
            missing = [f"The catalog lacks {path}" for path, value in records.items() if not value["stored"]]
            return missing or store.write(records)

        self.task.wait_until("the external services are in the catalog", record)
        store.delete(*(f"services/{host.name}/{change.name}" for change in gone))

    # --- Servers ---

    def take_snapshot(self):
        def save():
            request = call("GET", "snapshot", snapshot=self.datacenter)
            response = self.api.send(request)[0]
            if response.status == 403:  # ACLs are being turned on.
                response = self.api.send({**request, "token": None})[0]
            if response.ok:
                self.task.show(f"{self.datacenter}: saved a snapshot on {self.host.name} as {response.body}")
            return [] if response.ok else [str(response)]

        if (
            self.cluster.name not in self.run.load("without ACLs")
            or self.task.survey.agents[self.host.key].acl != "rejected"
        ):
            self.task.wait_until("a snapshot is saved", save)

    def _read(self, *calls):
        responses = read_with_any_token(self.api, *calls)
        for response in responses:
            # Autopilot answers with 429 if a server is unhealthy.
            if response.status not in (200, 429):
                raise ApiError(f"{self.host.name}: {response}")
        return [response.body for response in responses]

    def _read_peers(self):
        """Raft's servers, each with autopilot's verdict."""
        raft, health = self._read(call("GET", "operator/raft/configuration"), call("GET", "operator/autopilot/health"))
        found = {server["Address"]: server for server in health["Servers"] or []}
        return [
            {"Healthy": False, "LastIndex": 0, **found.get(peer["Address"], {}), **peer} for peer in raft["Servers"]
        ]

    def _await_quorum_without(self, member):
        def find_obstacles():
            voters = [peer for peer in self._read_peers() if peer["Voter"]]
            others = [peer for peer in voters if not is_peer(member, peer)]
            # With one or two servers, a restart is an outage. All others must be healthy then.
            needed = min(len(voters) // 2 + 1, len(others))
            unhealthy = [f"{peer['Node']} is not healthy" for peer in others if not peer["Healthy"]]
            return unhealthy if len(others) < len(voters) and len(others) - len(unhealthy) < needed else []

        self.task.wait_until(f"{self.datacenter} keeps its quorum without {member.node}", find_obstacles)

    def await_quorum_without(self, record):
        member = self.task.survey.old_hosts[record].member
        schedule = self.task.schedule
        staying = [
            h for h in self.bundle.hosts_in(self.datacenter, "server") if h.votes and not schedule.replaced_by(h)
        ]

        def find_obstacles():
            """An earlier run may have started a server that doesn't vote yet."""
            healthy = [peer for peer in self._read_peers() if peer["Voter"] and peer["Healthy"]]
            if not any(is_peer(member, peer) for peer in healthy):
                return []
            missing = [host.name for host in staying if not any(is_peer(host.member, peer) for peer in healthy)]
            return [f"{name} is no healthy voter" for name in missing] or ["No other server votes"] * (len(healthy) < 2)

        self.task.wait_until(f"other servers can take over from {member.node}", find_obstacles)
        self._await_quorum_without(member)
        voters = [peer for peer in self._read_peers() if peer["Voter"]]
        if len(voters) == 1 and is_peer(member, voters[0]):
            raise DeployError(f"{member.node} is the only voter of {self.datacenter}, so it can't be removed.")
        if len(voters) == 2:  # Once one of them has stopped, the other can't remove it.
            self.api.send(*(call("DELETE", "operator/raft/peer?id={}", p["ID"]) for p in voters if is_peer(member, p)))

    def change_agent(self, is_gated, awaits_vote=False):
        host, schedule = self.host, self.task.schedule
        options, has_token = schedule.options_of(host), schedule.needs_initial_token(host)
        restarts = True
        if is_gated and host.role == "server" and host.has_service:
            if schedule.action_of(host) != "restart":  # It may need one by now, or for the management token.
                preview = run_installer(
                    self.task.connection, self.task.pack(host, has_token), ["--dry-run", "--restart", *options]
                )
                restarts = preview.get("action") in (["restart"], ["start"])
            if restarts:
                self._await_quorum_without(host.member)
                self._hand_over_leadership()
                self.note_checks([host.key])
        report = self.task.install(host, options + ["--restart"] * restarts, has_token)
        if awaits_vote and host.role == "server" and report.get("action") in (["restart"], ["start"]):
            self._await_server()

    def _hand_over_leadership(self):
        """Consul 1.15 and later. Without it, the others elect a leader after a few seconds."""
        peers = self._read_peers()
        if len(peers) > 1 and any(peer["Leader"] and is_peer(self.host.member, peer) for peer in peers):
            if read_with_any_token(self.api, call("POST", "operator/raft/transfer-leader"))[0].ok:
                self._await_quorum_without(self.host.member)

    def _await_server(self):
        host, needed = self.host, []

        def find_obstacles():
            peers = self._read_peers()
            own = next((peer for peer in peers if is_peer(host.member, peer)), None)
            if own is None or not own["Healthy"] or (host.votes and not own["Voter"]):
                return [f"{host.name} " + ("doesn't vote yet" if own and own["Healthy"] else "is not healthy")]
            # Autopilot can miss a short restart, so we also ask the server how much of the log it has.
            needed.append(max(peer["LastIndex"] for peer in peers))
            raft = self._read(call("GET", "agent/self"))[0]["Stats"]["raft"]
            if int(raft["applied_index"]) < needed[0] or raft["last_contact"] == "never":
                return [f"{host.name} is still catching up"]
            return self._find_failing_checks([host])

        self.task.wait_until(f"{host.name} is healthy and votes", find_obstacles)

    def await_leader(self):
        servers = [host for host in self.bundle.hosts_in(self.datacenter, "server") if host.votes]

        def find_obstacles():
            if not self.api.require(call("GET", "status/leader", token=None))[0]:
                return [
                    f"{self.host.name} knows no leader. If servers lost their data, see docs/recover.md of ConsulGen."
                ]
            voters = [peer for peer in self._read_peers() if peer["Voter"] and peer["Healthy"]] if servers else []
            return [f"{h.name} doesn't vote" for h in servers if not any(is_peer(h.member, peer) for peer in voters)]

        self.task.wait_until(f"{self.datacenter} has a leader", find_obstacles)

    # --- Clients ---

    def _read_checks(self, hosts):
        fields = ["CheckID", "Name", "Status", "ServiceName", "Output"]
        return self._read(*(call("GET", "health/node/{}", host.node, fields=fields) for host in hosts))

    def note_checks(self, hosts):
        """A check that already fails must not block the change that may repair it."""
        for key, checks in zip(hosts, self._read_checks([self.bundle.hosts[key] for key in hosts])):
            self.task.survey.passing[key] = {
                check["CheckID"] for check in checks or [] if check["Status"] != "critical"
            }

    def _find_failing_checks(self, hosts):
        return [
            f"{check['Name']} fails on {host.name}: {check['Output'].strip()[:200] or 'it has not run yet'}"
            for host, checks in zip(hosts, self._read_checks(hosts))
            for check in checks or []
            if check["Status"] == "critical" and check["CheckID"] in self.task.survey.passing.get(host.key, ())
        ]

    def schedule_clients(self):
        schedule = self.task.schedule
        batches = schedule.list_batches()
        self.task.save_work("clients", {host.key: schedule.options_of(host) for batch in batches for host in batch})
        self.run.save("batch sizes", [len({host.machine for host in batch}) for batch in batches])

    def await_agents(self, hosts):
        hosts = [self.bundle.hosts[key] for key in hosts]

        def find_obstacles():
            members, *nodes = self._read(members_call(), *(call("GET", "catalog/node/{}", host.node) for host in hosts))
            members, obstacles = parse_members(members), []
            for host, node in zip(hosts, nodes):
                found = {service["Service"] for service in ((node or {}).get("Services") or {}).values()}
                missing = [f"The catalog lacks {name} on {host.name}" for name in host.services if name not in found]
                membership = describe_membership(host, members)
                obstacles += [membership] if membership else missing
            return obstacles or self._find_failing_checks(hosts)

        self.task.wait_until("these agents are members, and their checks pass", find_obstacles)

    # --- Removal ---

    def admit(self, record, addresses):
        """Runs on the machine of the old host."""
        package = archive.pack_removal(self.bundle, self.task.survey.old_hosts[record])
        try:
            run_installer(self.task.connection, package, ["--remove", "--firewall-only", "--admit", addresses])
        except Unreachable:
            pass  # It may not matter. If it does, the wait for the new host says so.

    def uninstall(self, record):
        """Runs on the machine of the old host."""
        record = self.task.survey.old_hosts[record]
        package = archive.pack_removal(
            self.bundle, record, self.task.connection.name in self.run.settings["machines"].values()
        )
        try:
            if self._is_server_of(record):
                # A server that only stops still counts for the quorum.
                if "installed" in run_installer(self.task.connection, package, ["--remove", "--dry-run"]):
                    agent = {"id": record.key, "unit": record.unit, "api": ""}
                    Api(self.task.connection, agent, self.api.token).send(call("PUT", "agent/leave"))
            report = run_installer(self.task.connection, package, ["--remove"])
        except Unreachable as error:
            self.run.log("note", f"The files, secrets and data of {record.name} stay on its disk. {error}")
            return
        for path in report.get("data_moved", []):
            self.run.log("note", f"The data of {record.name} is in {path} on its machine.")

    def _is_server_of(self, record):
        """Whether this machine may get the management token. Others can write records, so those prove nothing."""
        node, address = record.member.node, record.member.address
        pools = (status.wan_members for status in self.task.survey.datacenters.values())
        members = [pool.get(f"{node}.{record.datacenter}".lower(), {}).get("address") for pool in pools]
        peers = [peer["Node"] for status in self.task.survey.datacenters.values() for peer in status.peers]
        name = self.task.connection.name
        has_name = name == node or name.startswith(f"{node}.") or (name == address and address in members)
        return record.member.role == "server" and has_name and (node in peers or any(members))

    def _force_leave(self, members):
        """Makes the cluster forget agents that have stopped. members: (datacenter, Member)."""

        def find_obstacles():
            local, wan, raft = self._read(
                members_call(), members_call("?wan=1"), call("GET", "operator/raft/configuration")
            )
            local, wan, obstacles, calls = parse_members(local), parse_members(wan), [], []
            for datacenter, member in members:
                names = [(wan, f"{member.node}.{datacenter}", "&wan=1")] * (member.role == "server")
                names += [(local, member.node, "")] * (datacenter == self.datacenter)
                for pool, name, query in names:
                    status = pool.get(name.lower(), {}).get("status", "left")
                    if status != "left":
                        calls.append(call("PUT", "agent/force-leave/{}?prune=1" + query, name))
                        obstacles.append(f"{name} is {status}. If Consul still runs at {member.address}, stop it.")
                for peer in raft["Servers"] if datacenter == self.datacenter else []:
                    if is_peer(member, peer):
                        calls.append(call("DELETE", "operator/raft/peer?id={}", peer["ID"]))
                        obstacles.append(f"{member.node} is still a Raft peer")
            self.api.send(*calls)
            return obstacles

        self.task.wait_until("old agents have left", find_obstacles)
        nodes = [member.node for datacenter, member in members if datacenter == self.datacenter]
        calls = [call("PUT", "catalog/deregister", body={"Node": node}) for node in nodes]
        self.task.wait_until("old nodes are out of the catalog", lambda: self.api.require(*calls) and [])

    def forget_data(self, hosts):
        """An agent that lost its data has a new node ID, and Consul reserves its name for the old one."""
        self._force_leave([(self.datacenter, self.bundle.hosts[key].member) for key in hosts])

    def forget_hosts(self, records):
        survey = self.task.survey
        records = [survey.old_hosts[path] for path in records]
        self._force_leave([(r.datacenter, r.member) for r in records if r.member.role != "load_balancer"])

        def forget():
            stored = self._store().read()
            for record in records:
                self._store(record.found_in).delete(record.path)
                self._store().delete(*(path for path in stored if path.startswith(f"services/{record.name}/")))

        self.task.wait_until("the records of old hosts are deleted", forget)
        for record in records:
            for name in self._find_former_homes(record):
                with contextlib.suppress(ApiError):  # Its last server may be gone.
                    self._store(name).delete(record.path)
            survey.datacenters[record.found_in].stored.pop(record.path, None)
            del survey.old_hosts[record.path]
            self.run.log("removed", record.path)
            self.task.show(f"{record.name}: removed")

    # --- The promise ---

    def verify(self):
        hosts = [host for host in self.task.schedule.hosts if host.has_service]

        def find_obstacles():
            self._ask_datacenter()
            return find_differences(self.run, self.task.survey, self.datacenter, hosts)

        self.task.wait_until(f"{self.datacenter} matches the bundle", find_obstacles)
