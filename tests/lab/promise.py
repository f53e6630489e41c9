"""Checks a deployment's promise in the lab: promise.py BUNDLE SECRETS

It shares no code with the deployment, and doesn't read deploy/. It looks at the machines' disks and processes, and asks
Consul with curl. It prints what is wrong, and exits with 1 then. It skips the directories in SHARED_DIRECTORIES.
"""

import base64
import glob
import json
import os
import re
import subprocess
import sys
from pathlib import Path

BUNDLE, SECRETS, RUN = Path(sys.argv[1]), Path(sys.argv[2]), Path(os.environ["LAB"], "run")
IS_FEDERATED = not re.search(r"^federation: (none|peering)", Path(os.environ["INVENTORY"]).read_text(), re.MULTILINE)
problems = []


def expect(what, found, wanted=True):
    if found != wanted:
        problems.append(what if wanted is True else f"{what}: found {found}, expected {wanted}")


def on(machine, command, text=None):
    pid = (RUN / f"{machine}.pid").read_text().strip()
    enter = ["nsenter", "-t", pid, "-m", "-p", "-n", "-u", "-r", "-w", "env", "-i", "PATH=/usr/sbin:/usr/bin"]
    return subprocess.run(
        [*enter, "bash", "-c", command], input=text or "", capture_output=True, text=True
    ).stdout.strip()


def root_of(machine):
    return f"/proc/{(RUN / f'{machine}.pid').read_text().strip()}/root"


def read_index(directory):
    return json.loads((directory / "index.json").read_text())["secrets"]


def secret(directory, reference, field="file"):
    file = read_index(directory)[reference].get(field, reference)
    text = (directory / file).read_text()
    if text.startswith("$ANSIBLE_VAULT"):
        text = subprocess.run(
            ["ansible-vault", "view", directory / file], capture_output=True, text=True, check=True
        ).stdout
    return text.strip() if file == reference else json.loads(text)[reference.split("#")[-1]]


class Host:
    def __init__(self, directory):
        self.path = directory
        self.lines = [line.split("=", 1) for line in (directory / "install.conf").read_text().splitlines()[1:]]
        self.__dict__.update(self.lines)
        self.machine = next(path.stem for path in RUN.glob("*.address") if path.read_text().strip() == self.address)
        self.secrets = SECRETS / self.datacenter if (SECRETS / self.datacenter).is_dir() else SECRETS
        self.config = "\n".join(p.read_text() for p in directory.glob(f"rootfs{self.get('config_dir')}/consul.*"))

    def get(self, name):
        return getattr(self, name, "")

    def all(self, name):
        return [value for key, value in self.lines if key == name]

    def setting(self, key):
        return next(iter(re.findall(rf'^ *"?{key}"? *[=:] *"([^"]*)"', self.config, re.MULTILINE)), None)

    def ask(self, path, token=None):
        if token is None and (self.secrets / "management.token").exists():
            token = secret(self.secrets, "management.token")
        options = {"--cacert": "ca", "--cert": "cert", "--key": "key"}
        options = " ".join(f"{option} {self.get(name)}" for option, name in options.items() if self.get(name))
        text = on(
            self.machine, f"curl -sf -m 30 -H @- {options} '{self.api}/v1/{path}'", f"X-Consul-Token: {token or ''}"
        )
        return json.loads(text or "null")


def check_files(host):
    root, sources = root_of(host.machine), dict(reversed(line.split(" ")) for line in host.all("source"))
    for line in host.all("file") + host.all("secret_file") + host.all("directory"):
        (mode, owner, group, *_), path = line.split(" "), line[line.index("/") :]
        if path in os.environ.get("SHARED_DIRECTORIES", "").split():
            continue
        expect(f"{host.node}: {path}", on(host.machine, f"stat -c '%04a %U %G' {path}"), f"{mode} {owner} {group}")
        file, installed = host.path / f"rootfs{path}", Path(root + path)
        if not file.is_file():
            file = host.path / f"templates{path}"
        if "rootfs" + path in sources or file.is_file():
            wanted = file.read_text() if file.is_file() else secret(host.secrets, sources["rootfs" + path]) + "\n"
            for app in (line.split(" ")[0] for line in host.all("app_file") if line.endswith(" " + path)):
                if "@token@" in wanted:
                    wanted = wanted.replace("@token@", secret(host.secrets, sources[f"secrets/app:{app}"]))
            expect(f"{host.node}: {path} has other content", installed.exists() and installed.read_text() == wanted)
    if host.role == "load_balancer":
        return
    known = {line.split(" ", 4)[4] for line in host.all("file") + host.all("secret_file")}
    found = {path[len(root) :] for path in glob.glob(f"{root}/etc/{host.unit}-apps/*/*")}
    expect(f"{host.node}: files of old apps", found - known, set())
    if (host.path / "secrets.json").exists():
        wanted = (host.path / "secrets.json").read_text()
        for line in host.all("secret"):
            name, _, path = line.partition(" ")
            wanted = wanted.replace(
                f"@{name}@", secret(host.secrets, sources[f"rootfs{path}" if path else f"secrets/{name}"])
            )
        expect(f"{host.node} has other secrets", Path(f"{root}{host.config_dir}/secrets.json").read_text() == wanted)
    found = {os.path.basename(path) for path in glob.glob(f"{root}{host.config_dir}/*.*") if "foreign" not in path}
    known = [line.split(" ", 4)[4] for line in host.all("file") + host.all("secret_file")]
    expect(f"{host.node}: old files", found - {os.path.basename(path) for path in known} - {"secrets.json"}, set())


def check_units(host):
    service = {"nginx": "nginx", "haproxy": "consul-haproxy"}.get(host.service_manager, host.unit)
    units = [line.split(" ")[0] for line in host.all("extra_unit") if "sysctl" not in line]
    units = [unit for unit in units if "firewall" not in unit or host.firewall == "nftables"]
    if host.service_manager == "supervisor":
        pid = on(host.machine, f"supervisorctl pid {service}")
    elif host.service_manager == "commands":
        pid = on(host.machine, host.pid_command)
    else:
        units.append(service)
        pid = on(host.machine, f"systemctl show -p MainPID --value {service}")
    for unit in units:
        state = on(host.machine, f"systemctl is-enabled {unit}; systemctl is-active {unit}").split()
        expect(f"{host.node}: {unit}", state, ["enabled", "active"])
    if host.get("firewall") == "nftables":
        # An empty network namespace shows what the file loads.
        table = f"nft -s list table inet {host.firewall_name}"
        wanted = on(host.machine, f"unshare -n sh -c 'nft -f /etc/nftables.d/{host.unit}.nft && {table}'")
        expect(f"{host.node} has loaded other firewall rules", bool(wanted) and on(host.machine, table) == wanted)
    if host.role != "load_balancer":
        expect(
            f"{host.node} runs", on(host.machine, f"/proc/{pid}/exe version").split("\n")[0], f"Consul v{host.version}"
        )


def check_agent(host):
    """A reload changes the log level and the metadata of the node. The other keys need a restart."""
    agent = host.ask("agent/self")
    if not agent:
        return expect(f"{host.node} doesn't answer", False)
    config = agent["DebugConfig"]
    expect(f"{host.node}: data_dir", config["DataDir"], host.setting("data_dir"))
    expect(f"{host.node}: domain", config["DNSDomain"].strip("."), host.setting("domain") or "consul")
    expect(f"{host.node}: node_meta", agent["Meta"].get("rack"), host.setting("rack"))
    wanted = re.search(r'disable_coordinates"? *[=:] *true', host.config) is not None
    expect(f"{host.node}: disable_coordinates", config["DisableCoordinates"] == wanted)
    texts = {p.stem[len("service-") :]: p.read_text() for p in host.path.glob(f"rootfs{host.config_dir}/service-*")}
    if (host.path / "secrets.json").exists():  # A service with a token is there.
        services = json.loads((host.path / "secrets.json").read_text()).get("services", [])
        texts.update((service.get("id", service["name"]), json.dumps(service)) for service in services)
    names = set(texts) | {f"{name}-sidecar-proxy" for name, text in texts.items() if "sidecar_service" in text}
    external = {
        json.loads(p.read_text())["ID"] for p in BUNDLE.glob(f"cluster/{host.datacenter}/services/{host.node}/*")
    }
    node = host.ask(f"catalog/node/{host.setting('node_name')}") or {}
    found = set(node.get("Services") or {}) - {"consul"}
    # Apps register services of their own.
    expect(f"{host.node}: services", found & (names | external) if host.get("app_file") else found, names | external)


def check_gossip_keys(host):
    # Consul asks all members through gossip, and fails if that misses one. With eight servers, it has missed one three
    # times in a row.
    for _ in range(10):
        pools = host.ask("operator/keyring")
        if pools:
            keys = {key for pool in pools for key in pool["Keys"]}
            expect(f"{host.datacenter} has other gossip keys", keys == {secret(host.secrets, "gossip.key")})
            return
    problems.append(f"{host.datacenter}: the keyring can't be read")


def check_datacenter(agents, all_agents):
    servers = [host for host in agents if host.role == "server"]
    first = (servers or agents)[0]
    members = {(m["Name"], m["Addr"], m["Status"]) for m in first.ask("agent/members") if m["Status"] != 3}
    wanted = {(host.setting("node_name"), host.address, 1) for host in agents}
    expect(f"{first.datacenter}: members", {member for member in members if "foreign" not in member[0]}, wanted)
    nodes = {node["Node"] for node in first.ask("catalog/nodes") if "foreign" not in node["Node"]}
    expect(f"{first.datacenter}: nodes", nodes, {name for name, _, _ in wanted})
    peers = {(peer["Node"], peer["Voter"]) for peer in first.ask("operator/raft/configuration")["Servers"]}
    expect(f"{first.datacenter}: voters", peers, {(host.setting("node_name"), True) for host in servers})
    federated = {host.datacenter for host in (all_agents if IS_FEDERATED else agents)}
    expect(f"{first.datacenter}: datacenters", set(first.ask("catalog/datacenters")), federated)
    if (first.secrets / "gossip.key").exists():
        check_gossip_keys(first)
    if first.get("backup"):
        directory = re.search(r"^dir=(.*)", (first.path / f"rootfs{first.backup}").read_text(), re.MULTILINE)[1]
        saved = [
            path for host in servers for path in glob.glob(root_of(host.machine) + directory.strip("'") + "/*.snap")
        ]
        expect(f"{first.datacenter} has no backup", bool(saved))
    check_acl(first)
    check_auth_methods(first)
    check_keys(first)
    if (BUNDLE / "cluster" / first.datacenter / "config").is_dir() or len(federated) == 1:
        entries = [json.loads(path.read_text()) for path in BUNDLE.glob(f"cluster/{first.datacenter}/config/*")]
        found = {(e["Name"], e.get("Protocol")) for e in first.ask("config/service-defaults") or []}
        wanted = {(e["Name"], e.get("protocol")) for e in entries if e["Kind"] == "service-defaults"}
        expect(f"{first.datacenter}: entries", {entry for entry in found if "foreign" not in entry[0]}, wanted)


def check_keys(server):
    directory = BUNDLE / "cluster" / server.datacenter
    wanted = json.loads((directory / "kv.json").read_text()) if (directory / "kv.json").exists() else {}
    items = server.ask("kv/?recurse") if wanted else []
    stored = {item["Key"]: base64.b64decode(item["Value"] or "").decode(errors="replace") for item in items}
    different = [key for key, value in wanted.get("managed", {}).items() if stored.get(key) != value]
    expect(f"{server.datacenter}: wrong keys", different + [k for k in wanted.get("once", {}) if k not in stored], [])
    wanted = json.loads((directory / "queries.json").read_text()) if (directory / "queries.json").exists() else {}
    found = {query["Name"]: query["Service"] for query in server.ask("query") or [] if "foreign" not in query["Name"]}
    expect(f"{server.datacenter}: prepared queries", set(found), set(wanted))
    for name in set(found) & set(wanted):
        for key in ("Service", "OnlyPassing", "Tags"):
            expect(f"query {name} has another {key}", (found[name][key] or None) == wanted[name]["Service"].get(key))


def check_acl(server):
    directory = BUNDLE / "cluster" / server.datacenter
    if not (directory / "acl.json").exists():
        return
    wanted = json.loads((directory / "acl.json").read_text())
    policies = {p["Name"]: p["ID"] for p in server.ask("acl/policies") if not p["ID"].startswith("00000000-")}
    expect("policies", {name for name in policies if "foreign" not in name}, set(wanted["policies"]))
    for name in set(policies) & set(wanted["policies"]):
        rules = (directory / "policies" / f"{name}.hcl").read_text()
        expect(f"the policy {name} has other rules", server.ask(f"acl/policy/{policies[name]}")["Rules"] == rules)
    roles = {role["Name"]: role for role in server.ask("acl/roles") or [] if "foreign" not in role["Name"]}
    expect("roles", set(roles), set(wanted.get("roles", {})))
    for name, role in wanted.get("roles", {}).items():
        check_links(f"role {name}", roles.get(name, {}), role)
    check_links("anonymous token", server.ask("acl/token/self", "anonymous"), wanted.get("anonymous", {}))
    known = {server.ask("acl/token/self")["AccessorID"], "00000000-0000-0000-0000-000000000002"}
    for name, token in wanted["tokens"].items():
        found = server.ask("acl/token/self", secret(server.secrets, token["secret"])) or {}
        expect(f"the token {name} doesn't work", bool(found))
        check_links(f"token {name}", found, token)
        expect(f"token {name}", found.get("NodeIdentities") or None, token.get("node_identities"))
        known.add(found.get("AccessorID"))
    for reference, entry in read_index(server.secrets).items():
        if "token" in reference and "previous" in entry:
            previous = secret(server.secrets, reference, "previous_file")
            known.add((server.ask("acl/token/self", previous) or {}).get("AccessorID"))
    others = [
        t["Description"] for t in server.ask("acl/tokens") if t["AccessorID"] not in known and not t.get("AuthMethod")
    ]
    expect("old tokens", [text for text in others if "foreign" not in text], [])


def check_links(what, found, wanted):
    for key in ("Policies", "Roles"):
        expect(f"{what}: {key}", {link["Name"] for link in found.get(key) or []}, set(wanted.get(key.lower(), [])))


def check_auth_methods(server):
    """A scenario lists the methods that are pending."""
    paths = BUNDLE.glob(f"cluster/{server.datacenter}/auth-methods/*.json")
    wanted = {p.stem: json.loads(p.read_text()) for p in paths if p.stem not in os.environ.get("PENDING", "").split()}
    found = {method["Name"] for method in server.ask("acl/auth-methods") or [] if "foreign" not in method["Name"]}
    expect(f"{server.datacenter}: auth methods", found, set(wanted))
    for name in found & set(wanted):
        expect(f"auth method {name}", server.ask(f"acl/auth-method/{name}")["Config"], wanted[name]["config"])
        rules = server.ask(f"acl/binding-rules?authmethod={name}") or []
        written = wanted[name].get("binding_rules", {}).values()
        expect(
            f"binding rules of {name}",
            sorted((rule.get("Selector", ""), rule["BindType"], rule["BindName"]) for rule in rules),
            sorted((rule.get("selector", ""), rule["bind_type"], rule["bind_name"]) for rule in written),
        )


def check_unused(machine):
    search = "find /etc/consul* /etc/nftables.d /etc/systemd/system /var/lib/consulgen /opt/consul* -type f"
    found = [path for path in on(machine, search).split() if "/consul" in path]
    left = [path for path in found if ".removed-" not in path and "/snapshots/" not in path]
    expect(f"{machine}: files of a removed host", left, [])
    expect(f"{machine}: secrets of a removed host", on(machine, "find /opt -name '*.keyring' -o -name '*tokens*'"), "")
    expect(f"{machine}: Consul of a removed host", on(machine, "pgrep -a consul; nft list tables | grep consul"), "")


def check():
    hosts = [Host(path.parent) for path in sorted(BUNDLE.glob("hosts/*/*/install.conf"))]
    agents = [host for host in hosts if host.role != "load_balancer"]
    for host in hosts:
        check_files(host)
        check_units(host)
    for host in agents:
        check_agent(host)
    for datacenter in sorted({host.datacenter for host in agents}):
        check_datacenter([host for host in agents if host.datacenter == datacenter], agents)
    # A scenario lists machines that the deployment couldn't reach, or that aren't ours.
    ignored = os.environ.get("LEFT_ALONE", "").split() + [host.machine for host in hosts]
    for path in RUN.glob("*.pid"):
        if path.stem not in ignored:
            check_unused(path.stem)


check()
sys.exit("The promise is broken:\n  " + "\n  ".join(problems) if problems else 0)
