"""Decides what happens in which order, from the bundle, the survey and each host's report. It changes nothing."""

import collections
import functools
import re

from .bundle import parse_version
from .errors import list_names
from .survey import (
    AgentStatus,
    find_agent_differences,
    describe_membership,
    find_differences,
    find_missing_services,
    is_peer,
)

RESTART_SHARE = 20  # percent of a service's instances that restart at once


def create_batches(clients, restarting):
    """Groups clients so that each service and app keeps most instances. Clients without services count as one."""
    instances, batches = {}, []
    for host in clients:
        for name in (host.services or [""]) + host.groups:
            instances[name] = instances.get(name, 0) + 1
    for host in restarting:
        names = (host.services or [""]) + host.groups
        limits = {name: max(1, instances[name] * RESTART_SHARE // 100) for name in names}
        has_room = (batch for batch in batches if all(batch[1].get(name, 0) < limit for name, limit in limits.items()))
        batch = next(has_room, None)
        if batch is None:
            batches.append(batch := ([], {}))
        batch[0].append(host)
        for name in limits:
            batch[1][name] = batch[1].get(name, 0) + 1
    return [hosts for hosts, _ in batches]


def list_addresses(hosts):
    """The IP addresses of hosts or records, for `install.sh --admit`."""
    addresses = sorted({address for host in hosts for address in (host.member.address, host.wan_address) if address})
    return ",".join(address for address in addresses if re.fullmatch(r"[\d.]+|[\da-f]*:[\da-f:.]+", address))


def describe_replacement(host, record):
    return (
        f"{host.name} replaces the agent {record.name} at {record.member.address}, which must be removed first. "
        f"Run the playbook without --limit, and add -e consulgen_prune={record.name}."
    )


class Schedule:
    def __init__(self, run, survey, reports):
        """reports: what `install.sh --check` printed on each host that it could reach, by the host's key."""
        self.run, self.bundle, self.settings = run, run.bundle, run.settings
        self.survey, self.reports = survey, reports
        self.hosts = [host for host in self.bundle.hosts.values() if host.key in reports]

    # --- What each host needs ---

    def action_of(self, host):
        """start, restart, reload, files, or "" for nothing."""
        report = self.reports[host.key]
        action = report.get("action", [""])[0]
        return self.repair_of(host) or action if action not in ("start", "restart") else action

    def repair_of(self, host):
        """What helps an agent that runs, but that the cluster doesn't know as it should. "" if it needs nothing."""
        status = self.survey.datacenters.get(host.datacenter)
        if host.role == "load_balancer" or not host.has_service or host.key in self.changed_earlier:
            return ""
        if self.survey.agents.get(host.key, AgentStatus()).error:
            return "restart"
        if status is None:
            return ""
        if describe_membership(host, status.members):
            return "restart"
        return "reload" if find_missing_services(host, status) else ""

    @functools.cached_property
    def changed_earlier(self):
        return set(self.run.logged("changed"))

    def is_new(self, host):
        return "has_data" not in self.reports[host.key] and self.action_of(host) == "start"

    def changes_firewall(self, host):
        """Whether a host that keeps its firewall gets other rules."""
        changes = self.reports[host.key].get("change", []) if "installed" in self.reports[host.key] else []
        is_new = any(path.endswith("-firewall.service") for path in changes)
        return bool(changes) and host.has_service and host.firewall_rules in changes and not is_new

    def changes_only_firewall(self, host):
        report = self.reports[host.key]
        is_alone = len(report.get("change", [])) == 1 and "remove" not in report and "problem" not in report
        return is_alone and self.changes_firewall(host) and self.action_of(host) == "files"

    def needs_change(self, host):
        return host.key in self.reports and bool(self.action_of(host)) and not self.changes_only_firewall(host)

    def only_reloads(self, host):
        return host.role != "load_balancer" and self.action_of(host) in ("reload", "files")

    def needs_own_step(self, host):
        """Servers change one at a time. But a reload of one that works can't cost the quorum, so it needs no step."""
        if host.key not in self.contacts or host.key not in self.reports:
            return False
        if self.needs_initial_token(host):
            return True
        works = host.datacenter in self.survey.datacenters and self.survey.agents[host.key].leader
        return self.needs_change(host) and not (works and self.only_reloads(host) and not self.replaced_by(host))

    @functools.cached_property
    def contacts(self):
        return {host.key for name in self.datacenters for host in self.bundle.contacts_in(name)}

    def options_of(self, host):
        """For install.sh. Hosts that are still to leave must not be locked out."""
        cluster = self.bundle.cluster_of(host.datacenter)
        home = self.survey.datacenters.get(cluster.home)
        keeps_keyring = self.settings["is_limited"] and home is not None and home.keyring == "other"
        options = ["--keyring", "keep" if keeps_keyring else "reset"]
        options += ["--force"] * ("ca-changed" in self.settings["accept"])
        options += ["--repair", self.repair_of(host)] * bool(self.repair_of(host))
        return options + self.admit_options(host, self.old_hosts)

    def admit_options(self, host, records):
        records = [r for r in records if r.datacenter == host.datacenter or r.member.role == "server"]
        addresses = list_addresses(records)
        return ["--admit", addresses] if addresses and host.firewall_rules else []

    def needs_initial_token(self, host):
        cluster = self.bundle.cluster_of(host.datacenter)
        return bool(host.setting("initial_token_key")) and cluster.name in self.run.load("without ACLs", ())

    # --- What has to go ---

    @functools.cached_property
    def old_hosts(self):
        return sorted(self.survey.old_hosts.values(), key=lambda record: record.path)

    def may_remove(self, record):
        names = (
            {record.name, record.key, f"datacenter:{record.datacenter}", "true"} if record.machine else {record.name}
        )
        return not self.settings["is_limited"] and bool(names & self.settings["prune"])

    def may_delete(self, change):
        """The name of a host also stands for its tokens and its policies."""
        consent = self.settings["prune"]
        if self.settings["is_limited"]:
            return False
        if change.action == "expire" or {"true", f"{change.kind}:{change.name}"} & consent:
            return True
        if change.kind == "token" or change.token:
            datacenter, _, host = (change.token or change.name).rpartition(".")[0].partition(".")
            return bool({host, f"{datacenter}/{host}", f"datacenter:{datacenter}"} & consent)
        nodes = {name.split("/")[-1] for name in consent} | {
            r.member.node for r in self.old_hosts if self.may_remove(r)
        }
        return change.kind == "policy" and change.name in {f"agent-{node}" for node in nodes}

    def replaced_by(self, host):
        """Old hosts that must go before this one starts."""
        return [
            record
            for record in self.old_hosts
            if record.key == host.key
            or (record.datacenter, record.member.node.lower()) == (host.datacenter, host.node.lower() or None)
            or (record.datacenter, record.member.raft) == (host.datacenter, host.raft or None)
            or f"{record.key} {record.member}" in self.reports.get(host.key, {}).get("occupant", [])
        ]

    def find_leftovers(self):
        """Returns each thing that should go, with the name for consulgen_prune and whether we have that consent."""
        leftovers = [
            (
                f"The host {r.key} is left over" if r.machine else f"{r.name} votes, but isn't ours",
                r.name,
                self.may_remove(r),
            )
            for r in self.old_hosts
        ]
        for status in self.survey.datacenters.values():
            changes = (change for _, change in status.changes if change.is_removal)
            leftovers += [(f"The {c}", f"{c.kind}:{c.name}", self.may_delete(c)) for c in changes]
        return leftovers

    def find_cluster_differences(self):
        datacenters = (name for name in self.datacenters if not self.waits_for_operator(name))
        hosts = [host for host in self.hosts if host.has_service]
        return [text for name in datacenters for text in find_differences(self.run, self.survey, name, hosts)]

    def find_unstarted(self):
        """How hosts with `service_manager: none` differ. Only a person can start or restart their agents."""
        statuses = self.survey.datacenters
        hosts = [host for host in self.hosts if not host.has_service and host.datacenter in statuses]
        return [text for host in hosts for text in find_agent_differences(host, statuses[host.datacenter])]

    @functools.cached_property
    def datacenters(self):
        """Those that this run concerns."""
        names = {self.bundle.hosts[key].datacenter for key in self.settings["scope"]}
        names |= {self.bundle.cluster_of(name).home for name in names}
        return [name for name in self.bundle.datacenters if name in names and self.bundle.contacts_in(name)]

    def waits_for_operator(self, datacenter):
        """Only a person can start servers that have `service_manager: none`."""
        contacts = self.bundle.contacts_in(datacenter)
        return datacenter not in self.survey.datacenters and not all(host.has_service for host in contacts)

    # --- Refusals ---

    def find_missing_consent(self):
        """Why this run can't go on, although a preview can."""
        for datacenter in self.datacenters:
            servers = self.bundle.hosts_in(datacenter, "server")
            if not servers or datacenter in self.survey.datacenters or self.waits_for_operator(datacenter):
                continue
            if self.settings["is_limited"] and not all(host.key in self.reports for host in servers):
                yield f"{datacenter} has no leader. Run the playbook without --limit."
            elif not any("has_data" in self.reports[host.key] for host in servers) and not self.joins_others(
                datacenter
            ):
                if self.settings["is_limited"] or not self.settings["new_cluster"]:
                    yield (
                        f"No server of {datacenter} has data. To start a new, empty datacenter, run the playbook "
                        "without --limit, and add -e consulgen_new_cluster=true. If it had data, that is lost unless "
                        "you restore a snapshot: see docs/recover.md of ConsulGen. To replace all servers, keep one "
                        "old server in a first deployment."
                    )
        for host in self.hosts if self.old_hosts else []:
            for record in self.replaced_by(host):
                if not self.may_remove(record):
                    yield describe_replacement(host, record)

    def joins_others(self, datacenter):
        return any(host.datacenter == datacenter and host.role == "server" for host in self.bundle.unmanaged)

    def find_refusals(self, ca_keys):
        """Changes that we can't make safely. ca_keys: returns the keys of the CA that a host gets."""
        for datacenter in self.datacenters:
            yield from self.find_wrong_cluster(datacenter)
            for risk, text in self.find_risks(datacenter, ca_keys):
                if risk not in self.settings["accept"]:
                    yield f"{text} To go on anyway, add -e consulgen_accept={risk}."
        for host in self.hosts:
            replaced = [f"{record.key} {record.member}" for record in self.replaced_by(host)]
            for occupant in self.reports[host.key].get("occupant", []):
                if occupant not in replaced:
                    yield (
                        f"The machine of {host.name} has the agent {occupant.split(' ')[0]} with the same unit, and "
                        "the cluster doesn't know it. Remove it there with `install.sh --remove --force`."
                    )

    def find_wrong_cluster(self, datacenter):
        status, cluster = self.survey.datacenters.get(datacenter), self.bundle.cluster_of(datacenter)
        contacts = self.bundle.contacts_in(datacenter)
        agents = {host.key: self.survey.agents[host.key] for host in contacts if host.key in self.survey.agents}
        for host in contacts:
            if not host.setting("api"):
                yield f"{host.name} has no HTTP API, which the playbook needs. Open `ports.http` or `ports.https`."
            elif host.key in self.reports and host.has_service and self.reports[host.key].get("action") != ["start"]:
                if agents[host.key].error and not agents[host.key].is_ours:
                    yield f"{host.name} runs, but its API doesn't answer: {agents[host.key].error}"
            report = self.reports.get(host.key)
            if report and agents[host.key].leader and not {"has_data", "occupant"} & set(report):
                yield f"{host.name} runs, but {host.setting('data_dir')} has no data. Set the `data_dir` that it uses."
        if not agents:
            yield f"No agent of {datacenter} can be asked: {list_names(host.name for host in contacts)} is unreachable."
        led = [agent for agent in agents.values() if agent.leader]
        if (
            datacenter == cluster.home
            and led
            and all(agent.is_denied for agent in led)
            and not cluster.management_token
        ):
            yield f"{datacenter} needs a token. To turn ACLs off, deploy `default_policy: allow` first."
        reports = [self.reports.get(host.key, {}) for host in contacts]
        is_starting = any("initial-management" in path for report in reports for path in report.get("remove", []))
        if datacenter == cluster.home and led and all(agent.acl == "rejected" for agent in led) and not is_starting:
            yield f"{datacenter} rejects the management token. Use this cluster's token: `consulgen secrets --from`."
        if status is None:
            return
        cluster_id = self.run.load(f"id {cluster.name}")
        if cluster_id and status.stored.get("id", cluster_id) != cluster_id:
            yield f"These secrets belong to another cluster than the running {datacenter}."
        elif status.keyring == "other" and "id" not in status.stored and not any(a.is_ours for a in agents.values()):
            yield f"{datacenter} has another gossip key. Take it over with its own key: `consulgen secrets --from`."
        if len(status.peers) == 1 and any(self.replaced_by(host) for host in contacts if host.role == "server"):
            yield f"The only server of {datacenter} can't be replaced in one step. Add the new one first."

    def find_risks(self, datacenter, ca_keys):
        """Yields the name that `consulgen plan` has for each risk, and a text."""
        servers = [host for host in self.bundle.hosts_in(datacenter, "server") if host.key in self.survey.agents]
        running = [(host, self.survey.agents[host.key]) for host in servers if self.survey.agents[host.key].security]
        for kind, risk, title in PHASED_CHANGES:
            steps = [host.security[kind] - agent.security[kind] for host, agent in running]
            if steps and all(step > 1 or (step < -1 and kind != "acl") for step in steps):
                yield (
                    risk,
                    (
                        f"{title} of {datacenter} would change in one step, which disconnects agents. "
                        f"`consulgen transition {kind}` writes an inventory for each phase."
                    ),
                )
        keys = [(set(agent.ca_keys), set(ca_keys(host))) for host, agent in running]
        if keys and all(old and new and not old & new for old, new in keys):
            yield "ca-changed", f"{datacenter} has another CA. `consulgen transition ca` replaces it in phases."
        for host in servers:
            for old in self.reports.get(host.key, {}).get("running", []):
                if parse_version(old) > parse_version(host.version):
                    yield "version-downgraded", f"{host.name} would go back from Consul {old} to {host.version}."
                elif parse_version(old) < parse_version(self.bundle.releases[host.version]["upgrades_from"]):
                    yield (
                        "upgrade-skips-stops",
                        (
                            f"{host.name} can't go from Consul {old} to {host.version} in one step. "
                            "`consulgen plan` lists the releases between."
                        ),
                    )

    # --- Steps, which run one after the other ---

    def step(self, name, title, host, **arguments):
        """host: the agent on whose machine it runs, and whose API it uses."""
        return {"name": name, "title": title, "machine": self.run.machine_of(host), "host": host.key, **arguments}

    def contact_of(self, datacenter, other_than=None):
        """An agent that runs before and after the changes of servers, if there is one."""
        hosts = [host for host in self.bundle.contacts_in(datacenter) if host.key in self.survey.agents]
        status = self.survey.datacenters.get(datacenter)
        return min(
            hosts,
            key=lambda host: (
                host is other_than or not self.survey.agents[host.key].leader,
                bool(self.old_hosts and self.replaced_by(host)),
                status is None or host.key != status.contact,
            ),
        )

    def list_admit_steps(self):
        """The bundle has no rules for the firewall of an old server. It may lead, so new hosts must reach it."""
        steps = []
        for record in self.old_hosts if not self.settings["is_limited"] else []:
            status = self.survey.datacenters.get(record.datacenter)
            member = status.members.get(record.member.node.lower(), {}) if status else {}
            # Servers too that an earlier run has started.
            hosts = [host for host in self.hosts if host.role == "server" or self.is_new(host)]
            addresses = list_addresses(host for host in hosts if host.firewall_rules)
            machine = record.member.role == "server" and member.get("status") == "alive" and self.find_machine(record)
            if machine and addresses:
                title, contact = f"Let new hosts reach {record.name}", self.contact_of(record.datacenter)
                step = self.step("admit", title, contact, record=record.path, addresses=addresses)
                steps.append({**step, "machine": machine})
        return steps

    def list_server_steps(self):
        steps = self.list_admit_steps()
        for datacenter in self.datacenters:
            is_home = datacenter == self.bundle.cluster_of(datacenter).home
            changes, contact = self.list_steps_of(datacenter), self.contact_of(datacenter)
            title = "Create records, gossip keys, policies and tokens"
            if is_home and changes and datacenter in self.survey.datacenters:
                # Old servers can reject what is meant for a new release, so this may leave something for later.
                steps.append(self.step("update_cluster", title, contact, is_final=False))
            steps += changes
            if is_home and not self.waits_for_operator(datacenter):
                steps.append(self.step("update_cluster", title, contact, is_final=True))
        for datacenter in self.datacenters:
            if not self.waits_for_operator(datacenter):
                title = f"Write configuration entries, and ask {datacenter} again"
                steps.append(self.step("update_datacenter", title, self.contact_of(datacenter)))
        return steps

    def list_steps_of(self, datacenter):
        status = self.survey.datacenters.get(datacenter)
        changing = [host for host in self.bundle.contacts_in(datacenter) if self.needs_own_step(host)]
        if status is None:
            steps = []
            for host in changing:
                steps += self.list_replacement_steps(host)
                # It can have a leader, and only reject our token until the primary datacenter is repaired.
                has_leader = bool(self.survey.agents[host.key].leader)
                title = f"{'Change' if has_leader else 'Start'} {host.name}"
                steps.append(self.step("change_agent", title, host, is_gated=has_leader, awaits_vote=has_leader))
            if self.waits_for_operator(datacenter):
                return steps
            return steps + [
                self.step("await_leader", f"Wait for a leader in {datacenter}", self.contact_of(datacenter))
            ]

        def is_down(host):
            return not self.survey.agents[host.key].leader or self.action_of(host) == "start"

        def is_leader(member):
            return any(peer["Leader"] and is_peer(member, peer) for peer in status.peers)

        def is_alive(record):
            member = status.members.get(record.member.node.lower(), {})
            return member.get("status") == "alive" and any(is_peer(record.member, peer) for peer in status.peers)

        old = [
            r for r in self.old_hosts if (r.datacenter, r.member.role) == (datacenter, "server") and self.may_remove(r)
        ]
        steps = []
        if old or any(
            self.action_of(host) == "restart" and not is_down(host) or self.is_new(host) for host in changing
        ):
            if self.bundle.hosts_in(datacenter, "server"):
                leaders = [h for h in self.bundle.hosts_in(datacenter, "server") if is_leader(h.member)]
                leaders = [h for h in leaders if self.survey.agents.get(h.key, AgentStatus()).leader]
                steps.append(
                    self.step("take_snapshot", "Take a snapshot", (leaders or [self.contact_of(datacenter)])[0])
                )
        # Servers that are down lower the failure tolerance, so they come first.
        for record in [record for record in old if not is_alive(record)]:
            steps += self.list_removal_steps([record], self.contact_of(datacenter))
            old.remove(record)
        removed = [record for record in self.old_hosts if record.member.role == "server" and record not in old]

        def rank(host):
            """Servers that are down, new ones, followers, the leader, and then those that replace an old one."""
            replaced = [record for record in self.replaced_by(host) if record in old]
            if replaced:
                return 4 + any(is_leader(record.member) for record in replaced)
            return 1 if self.is_new(host) else 0 if is_down(host) else 2 + is_leader(host.member)

        contact = self.contact_of(datacenter)
        for host in sorted(changing, key=rank):
            if contact is host:
                contact = self.contact_of(datacenter, other_than=host)
            for record in self.replaced_by(host):
                if record not in removed:
                    steps += self.list_removal_steps([record], contact)
                    removed.append(record)
            if self.is_new(host) and not self.replaced_by(host) and host.node.lower() in status.members:
                steps.append(
                    self.step("forget_data", f"Forget the lost data of {host.name}", contact, hosts=[host.key])
                )
            title = f"{'Add' if self.is_new(host) else 'Change'} {host.name}"
            steps.append(self.step("change_agent", title, host, is_gated=not is_down(host), awaits_vote=True))
            contact = host if host.has_service else contact
        for record in sorted(old, key=lambda record: is_leader(record.member)):
            steps += self.list_removal_steps([record], contact) if record not in removed else []
        return steps

    def list_removal_steps(self, records, contact):
        steps, names = [], list_names(record.name for record in records)
        for record in records:
            if record.member.role == "server" and record.datacenter == contact.datacenter:
                title = f"Check that {record.datacenter} can lose {record.name}"
                steps.append(self.step("await_quorum_without", title, contact, record=record.path))
            machine = self.find_machine(record)
            if machine:
                step = self.step("uninstall", f"Remove {record.name}", contact, record=record.path)
                steps.append({**step, "machine": machine})
        paths = [record.path for record in records]
        return steps + [self.step("forget_hosts", f"Wait until {names} left", contact, records=paths)]

    def find_machine(self, record):
        """Its Ansible name, unless that is gone or now means another machine. Then we try its address."""
        machine = record.machine if record.machine in self.settings["inventory"] else record.member.address
        hosts = [self.bundle.hosts[key] for key, name in self.settings["machines"].items() if name == record.machine]
        reports = [self.reports.get(host.key, {}) for host in hosts]
        if not record.machine or (record.member.role == "load_balancer" == (hosts and hosts[-1].role)):
            return None  # It isn't ours, or its files are also those of another load balancer.
        is_there = any(f"{record.key} {record.member}" in report.get("occupant", []) for report in reports)
        if hosts and not is_there and all(host.address != record.member.address for host in hosts):
            return record.member.address
        return machine

    def list_replacement_steps(self, host):
        """Removes what this host replaces. A datacenter that was down may only now have told us about it."""
        steps = []
        for record in self.replaced_by(host):
            if not self.may_remove(record):
                return [self.step("refuse", f"Check {host.name}", host, text=describe_replacement(host, record))]
            datacenter = record.datacenter if record.datacenter in self.survey.datacenters else record.found_in
            steps += self.list_removal_steps([record], self.contact_of(datacenter))
        return steps

    def list_replace_steps(self):
        steps = []
        for datacenter in (name for name in self.datacenters if name in self.survey.datacenters):
            contact, status = self.contact_of(datacenter), self.survey.datacenters[datacenter]
            hosts = [host for host in self.list_other_hosts() if host.datacenter == datacenter]
            steps += [step for host in hosts for step in self.list_replacement_steps(host)]
            lost = [h for h in hosts if h.node.lower() in status.members and self.is_new(h) and not self.replaced_by(h)]
            if lost:
                title = f"Forget the lost data of {list_names(host.name for host in lost)}"
                steps.append(self.step("forget_data", title, contact, hosts=[host.key for host in lost]))
            agents = [host.key for host in hosts if host.role != "load_balancer"]
            if agents:
                steps.append(self.step("note_checks", f"Note the health checks in {datacenter}", contact, hosts=agents))
            # Ansible gives a machine one turn in a play, which leaves no time for health checks between its agents.
            restarting = [host for host in hosts if host.role == "client" and self.action_of(host) == "restart"]
            counts = collections.Counter(host.machine for host in restarting)
            for host in (host for host in restarting if counts[host.machine] > 1):
                steps.append(self.step("change_agent", f"Change {host.name}", host, is_gated=False))
                steps.append(self.step("await_agents", f"Wait for {host.name}", contact, hosts=[host.key]))
        return steps + [self.step("schedule_clients", "Form batches", self.hosts[0])]

    def list_prune_steps(self):
        steps = []
        for datacenter in (name for name in self.datacenters if name in self.survey.datacenters):
            changes = self.survey.datacenters[datacenter].changes
            for key in sorted({key for key, change in changes if key in self.reports}):
                host = self.bundle.hosts[key]
                steps.append(self.step("update_services", f"Register external services on {host.name}", host))
            old = [record for record in self.old_hosts if self.may_remove(record)]
            # Hosts of a removed datacenter belong to the one that has their records.
            old = [
                r
                for r in old
                if (r.datacenter if r.datacenter in self.survey.datacenters else r.found_in) == datacenter
            ]
            others, servers = ([r for r in old if (r.member.role == "server") == wanted] for wanted in (False, True))
            groups = [others] + [[record] for record in servers if record.datacenter == datacenter]
            for records in groups + [[record for record in servers if record.datacenter != datacenter]]:
                steps += self.list_removal_steps(records, self.contact_of(datacenter)) if records else []
        for datacenter, status in self.survey.datacenters.items():
            if status.keyring or any(not key for key, _ in status.changes):
                title = f"Delete old entries, tokens, policies and gossip keys in {datacenter}"
                steps.append(self.step("prune_datacenter", title, self.contact_of(datacenter)))
        return steps

    # --- Work on many hosts at once. Each method returns the options of install.sh by host. ---

    def list_other_hosts(self):
        """The hosts that change in batches: clients, load balancers, and servers that only reload."""
        return [host for host in self.hosts if self.needs_change(host) and not self.needs_own_step(host)]

    def list_early_firewalls(self):
        if not any(self.is_new(host) for host in self.hosts):
            return {}
        hosts = (host for host in self.hosts if self.changes_firewall(host))
        return {host.key: ["--firewall-only", *self.options_of(host)] for host in hosts}

    def lacks_backup(self, datacenter):
        """Whether a server's backup has never worked, or no server that stays has saved one."""
        servers = [host for host in self.bundle.hosts_in(datacenter, "server") if host.setting("backup")]
        reports = [self.reports.get(host.key) for host in servers if host.has_service]
        if not reports or None in reports:
            return False
        return any("backup" in report for report in reports) or not any("has_backup" in report for report in reports)

    def list_final_changes(self):
        staying = [record for record in self.old_hosts if not self.may_remove(record)]
        early, work = self.list_early_firewalls(), {}
        for host in self.hosts:
            options = ["--keyring", "keep", *self.admit_options(host, staying)]
            is_changed = self.needs_change(host)
            is_loaded = is_changed or host.key in early
            if host.role == "server" and self.needs_initial_token(host):
                # The reload registers its services at once, now that their tokens exist.
                work[host.key] = ["--backup", "--repair", "reload", *options]
            elif host.setting("backup") and host.has_service and (is_changed or self.lacks_backup(host.datacenter)):
                work[host.key] = ["--backup", *options]
            elif (is_loaded and self.admit_options(host, self.old_hosts) != options[2:] and host.has_service) or (
                not is_loaded and self.changes_only_firewall(host)
            ):
                work[host.key] = ["--firewall-only", *options]
        return work

    def list_batches(self):
        """Lists of hosts that change together. Ansible gives a machine one turn, so its hosts are in one batch."""
        machines = {}
        for host in self.list_other_hosts():
            if host.key not in self.changed_earlier:
                machines.setdefault(host.machine, []).append(host)
        reloading = [hosts for hosts in machines.values() if all(map(self.only_reloads, hosts))]
        # One machine tries the change: a server, because their change may be another one. Then all others follow.
        reloading.sort(key=lambda hosts: (hosts[0].role != "server", self.action_of(hosts[0]) != "reload"))
        batches = reloading[:1] + [[host for hosts in reloading[1:] for host in hosts]]
        clients = [hosts[0] for hosts in machines.values() if len(hosts) == 1 and hosts[0].role == "client"]
        batches.append([host for host in clients if self.action_of(host) == "start"])
        for datacenter in self.datacenters:
            restarting = [
                host for host in clients if (host.datacenter, self.action_of(host)) == (datacenter, "restart")
            ]
            batches += create_batches(self.bundle.hosts_in(datacenter, "client"), restarting)
        done = {host.machine for batch in batches for host in batch}
        others = [hosts for machine, hosts in machines.items() if machine not in done]
        batches += sorted(others, key=lambda hosts: len(hosts) == 1)
        return [batch for batch in batches if batch]


# The key in Host.security and of `consulgen transition`, the name of the risk, and a title.
PHASED_CHANGES = (
    ("gossip", "gossip-encryption-changed", "Gossip encryption"),
    ("tls", "tls-changed", "TLS"),
    ("acl", "acl-enforced", "Access control"),
)
