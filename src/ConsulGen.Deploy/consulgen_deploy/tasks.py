"""What the tasks of site.yml do. Nothing here knows Ansible: plugin.py provides the connection to a machine."""

import functools

from . import archive, programs
from .errors import DeployError, Unreachable, count, list_names
from .machine import Api, copy_program, run_installer, wait_until
from .schedule import Schedule
from .secrets import Secrets, public_keys
from .steps import Steps
from .survey import Survey, find_foreign_datacenters


def load_schedule(run):
    return Schedule(run, run.load("survey", Survey()), run.load("reports", {}))


def list_steps(run, phase, machines):
    """machines: those of the current batch."""
    schedule = load_schedule(run)
    if phase == "verify":
        has_changed = run.load("has work") and not run.is_stopped
        datacenters = [name for name in schedule.datacenters if has_changed and not schedule.waits_for_operator(name)]
        steps = [schedule.step("verify", f"Verify {name}", schedule.contact_of(name)) for name in datacenters]
        hosts = {run.machine_of(run.bundle.hosts[key]): run.bundle.hosts[key] for key in run.logged("locked")}
        return steps + [schedule.step("unlock", f"Unlock {host.name}", host) for host in hosts.values()]
    if run.is_stopped:
        return []
    if phase == "survey":
        hosts = [host for name in schedule.datacenters for host in run.bundle.contacts_in(name)]
        return [schedule.step("survey", f"Ask {host.name}", host) for host in hosts]
    if phase == "batch":
        work, steps = run.load("work clients"), []
        hosts = [run.bundle.hosts[key] for machine in machines for key in work[machine]]
        agents = [host for host in hosts if host.role != "load_balancer" and host.has_service]
        for name in schedule.survey.datacenters:
            keys = [host.key for host in agents if host.datacenter == name]
            title = f"Wait for {count(len(keys), 'agent')} in {name}"
            steps += [schedule.step("await_agents", title, schedule.contact_of(name), hosts=keys)] if keys else []
        return steps
    return {
        "servers": schedule.list_server_steps,
        "replace": schedule.list_replace_steps,
        "prune": schedule.list_prune_steps,
    }[phase]()


class Task:
    """One task on one machine."""

    def __init__(self, run, connection, read_secret, show):
        self.run, self.bundle, self.connection = run, run.bundle, connection
        self._read_secret, self._show, self._secrets = read_secret, show, {}
        self.is_changed, self.lines, self.diff = False, [], []

    @functools.cached_property
    def survey(self):
        return self.run.load("survey", Survey())

    @functools.cached_property
    def schedule(self):
        return Schedule(self.run, self.survey, self.run.load("reports", {}))

    def secrets_of(self, datacenter):
        cluster = self.bundle.cluster_of(datacenter)
        if cluster.name not in self._secrets:
            self._secrets[cluster.name] = Secrets(self.bundle, cluster, self.run.settings["secrets"], self._read_secret)
        return self._secrets[cluster.name]

    def hide_secrets(self, text):
        for secrets in self._secrets.values():
            for value in secrets.values:
                text = text.replace(value, "***")
        return text

    def show(self, line, is_change=True):
        self.is_changed |= is_change
        self.lines.append(self.hide_secrets(line))
        self._show(self.lines[-1])

    def api_of(self, host):
        cluster, secrets = self.bundle.cluster_of(host.datacenter), self.secrets_of(host.datacenter)
        token = secrets.resolve(cluster.management_token)
        if self.run.load(f"uses previous token {cluster.name}"):
            token = secrets.previous(cluster.management_token)
        agent = {"id": host.key, **{name: host.setting(name) for name in ("unit", "api", "ca", "cert", "key")}}
        lock = {"cluster": self.bundle.name, "holder": self.run.settings["holder"]}
        return Api(self.connection, agent, token, None if self.run.settings["is_check"] else lock)

    def wait_until(self, goal, find_obstacles):
        wait_until(find_obstacles, self.run.settings["timeout"], goal)

    # --- Before anything changes ---

    def prepare(self):
        for cluster in self.bundle.clusters:
            secrets = self.secrets_of(cluster.home)
            self.run.save(f"id {cluster.name}", secrets.cluster_id)
            tokens = (self.bundle.read_acl(cluster) or {}).get("tokens", {})
            for location in (cluster.gossip_key, cluster.management_token, *tokens.values()):
                secrets.resolve(location)

    def compare(self):
        machines, reports = self.run.settings["machines"], {}
        hosts = [self.bundle.hosts[key] for key, machine in machines.items() if machine == self.connection.name]
        # The load balancers of a machine have the same files.
        balancers = [host for host in hosts if host.role == "load_balancer"]
        for host in [host for host in hosts if host.role != "load_balancer"] + balancers[:1]:
            # Until the keyring is rotated, it lacks the new key on every host. That is no reason for a restart.
            is_rotating = self.run.load(f"rotates {self.bundle.cluster_of(host.datacenter).name}")
            options = ["--check", "--restart", "--keyring", "keep" if is_rotating else "reset"]
            options += ["--force"] * ("ca-changed" in self.run.settings["accept"])
            try:
                reports[host.key] = run_installer(self.connection, self.pack(host), options)
            except Unreachable as error:
                # Some of many clients are always down. The others can change, but the run can't succeed.
                self.run.log("error", str(error))
                if host.role == "server":
                    self.run.stop()
                break
            if self.run.settings["is_check"] and "action" in reports[host.key]:
                self.show_report(host, reports[host.key])
        self.run.save(f"reports {self.connection.name}", reports)

    def pack(self, host, with_initial_token=False):
        secrets = self.secrets_of(host.datacenter)
        token = secrets.resolve(self.bundle.cluster_of(host.datacenter).management_token)
        return archive.pack_host(self.bundle, host, secrets, token if with_initial_token else None)

    def show_report(self, host, report):
        details = report.get("problem", [])
        if self.run.settings["is_check"] and ("installed" in report or "takeover" in report):
            removal = "{} goes into an archive" if "takeover" in report else "{}"
            details = report.get("change", []) + [removal.format(path) for path in report.get("remove", [])] + details
        start = "" if self.run.settings["is_check"] else "before: "
        self.show(f"{host.name}: {report['summary'][0]}" + (f" ({start}{'; '.join(details)})" if details else ""))
        self.diff += report.get("diff", [])

    def decide(self):
        run, reports = self.run, {}
        for machine in sorted({run.settings["machines"][key] for key in run.settings["scope"]}):
            found = run.load(f"reports {machine}")
            reports.update(found or {})
            if found is None and not run.is_stopped:
                run.log("error", f"{machine} wasn't compared, because it failed in an earlier play.")
        run.save("reports", reports)
        servers = {host.key for name in self.bundle.datacenters for host in self.bundle.contacts_in(name)}
        if run.is_stopped or not reports or servers & run.settings["scope"] - set(reports):
            run.stop()
            return
        self.note_clusters_without_acls()
        schedule = self.schedule
        for text in schedule.find_refusals(self.read_ca_keys):
            run.stop(text)
        for text in schedule.find_missing_consent():
            run.log("note", text) if run.settings["is_check"] else run.stop(text)
        for host in schedule.hosts:
            for app in reports[host.key].get("app_without_user", []):
                run.log("app", f"user {app} {host.name}")
            for path in reports[host.key].get("foreign", []):
                run.log("foreign file", f"{host.name} {path}")
        differences = schedule.find_cluster_differences() + [text for text, _, _ in schedule.find_leftovers()]
        differences += [
            f"No backup of {name} has worked" for name in schedule.datacenters if schedule.lacks_backup(name)
        ]
        changing = [host for host in schedule.hosts if "action" in reports[host.key]]
        if run.settings["is_check"]:
            differences += schedule.find_unstarted()
            for text in differences:
                self.show(text)
            run.save("differences", len(differences) + len(changing))
            run.stop()
        elif (differences or changing) and not run.is_stopped:
            self.save_work("prepare", schedule.list_early_firewalls(), self.find_programs(changing))
            self.save_work("finish", schedule.list_final_changes())
            run.save("has work", True)

    def note_clusters_without_acls(self):
        """Their servers get the management token, from which the leader creates it."""
        clusters = []
        for cluster in self.bundle.clusters:
            agents = [self.survey.agents.get(host.key) for host in self.bundle.contacts_in(cluster.home)]
            statuses = {agent.acl for agent in agents if agent}
            if statuses and ("off" in statuses or not statuses & {"ready", "previous"}):
                clusters.append(cluster.name)
        self.run.save("without ACLs", clusters)

    def read_ca_keys(self, host):
        sources = dict(reversed(line.split(" ", 1)) for line in host.conf.get("source", []))
        reference = sources.get("rootfs" + host.setting("ca_file"))
        return public_keys(self.secrets_of(host.datacenter).get(reference)) if reference else []

    def find_programs(self, hosts):
        """Returns the local file, its checksum and the path on the host, by the host's key."""
        found, needed = {}, {}
        for host in hosts:
            report = self.schedule.reports[host.key]
            if "needs_program" in report:
                kind = (host.version, report["architecture"][0], host.setting("install"), *host.conf.get("sha256", []))
                if kind not in found:
                    path = programs.find_program(host, kind[1], self.run.settings, self.run.directory)
                    found[kind] = (str(path), programs.hash_file(path))
                needed[host.key] = (*found[kind], report["needs_program"][0])
        return needed

    def save_work(self, stage, options, copies=None):
        """Work is a dictionary of machines, each with the options of install.sh and the program for its hosts."""
        work = {}
        for key in {**(copies or {}), **options}:
            work.setdefault(self.run.settings["machines"][key], {})[key] = (options.get(key), (copies or {}).get(key))
        self.run.save(f"work {stage}", work)

    # --- On many hosts at once ---

    def work(self, stage):
        copied = set()
        for key, (options, program) in self.run.load(f"work {stage}")[self.connection.name].items():
            host = self.bundle.hosts[key]
            if program and program not in copied:
                copy_program(self.connection, *program)
                copied.add(program)
                self.is_changed = True
            if options is not None:
                self.install(host, options, is_quiet=stage != "clients")

    def install(self, host, options, with_initial_token=False, is_quiet=False):
        report = run_installer(self.connection, self.pack(host, with_initial_token), options)
        if "has_backup" in report:
            self.run.log("backup", host.datacenter)
        for path in report.get("old_files", []):
            self.run.log("old files", f"{host.name} {path}")
        for line in report.get("app", []):
            self.run.log("app", f"{line} {host.name}")
        if "--firewall-only" in options:
            report = {"action": ["files"], "summary": ["firewall rules loaded"]}
        if "action" not in report:
            return report
        if is_quiet and host.key in self.run.logged("changed"):
            self.is_changed = True
        else:
            self.show_report(
                host, {**self.run.load(f"reports {self.connection.name}")[host.key], "problem": [], **report}
            )
        self.run.log("changed" if "--firewall-only" not in options else "firewall", host.key)
        if "pending" in report and not host.has_service:
            self.run.log("pending", f"Start or restart Consul on {host.name}.")
        elif "pending" in report:
            raise DeployError(f"{host.name} changed during this run, and needs a restart. Run the playbook again.")
        return report

    # --- Steps, one after the other ---

    def step(self, name, host, **arguments):
        arguments = {key: value for key, value in arguments.items() if key not in ("title", "machine")}
        try:
            getattr(Steps(self, self.bundle.hosts[host]), name)(**arguments)
        finally:
            self.run.save("survey", self.survey)

    def summarize(self):
        """Returns the lines of the summary, and the errors."""
        run, schedule = self.run, self.schedule
        errors, notes = run.logged("error"), run.logged("note") + self.list_foreign()
        if not run.is_stopped:
            left = [(text, name) for text, name, _ in schedule.find_leftovers()]
            if run.settings["is_limited"]:
                keyrings = any(status.keyring for status in self.survey.datacenters.values())
                texts = [text for text, _ in left] + ["The gossip keyring isn't rotated"] * keyrings
                notes += [f"{text}, because of --limit." for text in texts]
            elif left:
                names = ",".join(dict.fromkeys(name for _, name in left))
                errors += [f"{text}." for text, _ in left] + [f"To remove them, add -e consulgen_prune={names}"]
            for name in schedule.datacenters:
                if schedule.lacks_backup(name) and name not in run.logged("backup"):
                    errors.append(f"No server of {name} has saved a backup. Its leader needs `backup`.")
            waiting = [name for name in schedule.datacenters if schedule.waits_for_operator(name)]
            for name in waiting:
                run.log("pending", f"Start the servers of {name}, and run the playbook again.")
            for text in schedule.find_unstarted():
                run.log("pending", f"{text}. Start or restart Consul there.")
            self.log_pending_apps()
        differences = run.load("differences")
        if differences and run.settings["fail_on_drift"]:
            errors.append(f"The cluster has {count(differences, 'difference')} from the bundle.")
        lines = [f"Note: {note}" for note in notes] + [f"Pending: {text}" for text in run.logged("pending")]
        changed = len({*run.logged("changed"), *run.logged("firewall")})
        counts = [count(changed, "host") + " changed", f"{len(run.logged('removed'))} removed"]
        counts.append(count(len(run.logged("object")), "change") + " in Consul")
        if differences:
            result = f"{count(differences, 'difference')} from the bundle. Nothing was changed."
        elif errors:
            result = f"failed. {', '.join(counts) if run.load('has work') else 'Nothing was changed'}."
        else:
            subject = "The hosts within the limit match" if run.settings["is_limited"] else "The cluster matches"
            ending = ", except for what is pending" if run.logged("pending") else ""
            result = f"{', '.join(counts) if run.load('has work') else 'nothing to do'}. {subject} the bundle{ending}."
        return lines + [f"{self.bundle.name}: {result}"], errors

    def log_pending_apps(self):
        """We never start or stop an app. A restart also does what a reload would."""
        lines, hosts = set(self.run.logged("app")), {}
        for need, app, name in (line.split(" ") for line in sorted(lines)):
            if need != "reload" or f"restart {app} {name}" not in lines:
                hosts.setdefault(need, {}).setdefault(app, []).append(name)
        texts = {
            "user": "Create the user of {} on {}, and run the playbook again. Until then, only root has its token.",
            "restart": "Start or restart {} on {}, because its files have changed.",
            "reload": "Reload {} on {}, because its files have changed.",
        }
        for need, text in texts.items():
            for app, names in hosts.get(need, {}).items():
                self.run.log("pending", text.format(app, list_names(names)))
        for datacenter in self.schedule.datacenters:
            for name, method in self.run.load(f"waiting {datacenter}", {}).items():
                self.run.log(
                    "pending",
                    f"Start {method['waits_for']} in {datacenter}, and run the playbook again. For the auth method "
                    f"{name}, Consul's servers must be able to fetch {method['config'].get('JWKSURL')}.",
                )

    def list_foreign(self):
        notes, files = [], {}
        for kind, text in (
            ("old files", "The files from before ConsulGen are in {} on {}."),
            ("foreign file", "Consul also reads {} on {}, which ConsulGen didn't write."),
        ):
            for name, path in (line.split(" ", 1) for line in self.run.logged(kind)):
                files.setdefault((text, path), []).append(name)
        notes += [text.format(path, list_names(names)) for (text, path), names in files.items()]
        known = [host.member for host in (*self.bundle.hosts.values(), *self.bundle.unmanaged)]
        known = {member.node.lower() for member in known + [r.member for r in self.survey.old_hosts.values()]}
        for datacenter, status in self.survey.datacenters.items():
            names = [m["name"] for name, m in status.members.items() if name not in known and m["status"] == "alive"]
            notes += [f"{datacenter} has members that aren't in the inventory: {list_names(names)}."] * bool(names)
        pools = (status.wan_members for status in self.survey.datacenters.values())
        remote = {name for pool in pools for name in find_foreign_datacenters(self.bundle, pool)}
        return notes + [f"The datacenter {name} is connected, but isn't in the inventory." for name in sorted(remote)]
