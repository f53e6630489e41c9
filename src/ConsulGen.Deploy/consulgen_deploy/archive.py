"""Puts together what install.sh needs for one host. The archive exists only in memory."""

import io
import sys
import tarfile

from .bundle import load_bundle
from .errors import DeployError
from .secrets import Secrets


def pack_host(bundle, host, secrets, management_token=None):
    files = {"install.conf": (host.directory / "install.conf").read_bytes()}
    names = ["rootfs" + line.split(" ", 3)[3] for line in host.conf.get("file", [])]
    for name in names + (["secrets.json"] if "secret" in host.conf else []):
        try:
            files[name] = (host.directory / name).read_bytes()
        except OSError:
            raise DeployError(f"The bundle lacks hosts/{host.key}/{name}. Run `consulgen build`.") from None
    for line in host.conf.get("source", []):
        reference, target = line.split(" ", 1)
        files[target] = (secrets.get(reference) + "\n").encode()
    if management_token and host.setting("initial_token_key"):
        files["management.token"] = (management_token + "\n").encode()
    identity = {"host": f"{bundle.name}/{host.key}", "member": host.member}
    if secrets.cluster_id:
        identity["cluster_id"] = secrets.cluster_id
    files["identity.conf"] = format_settings(identity)
    return create_archive({"install.sh": (bundle.root / "install.sh").read_bytes(), **files})


def pack_removal(bundle, record, is_reused=False):
    """For `install.sh --remove` of a host that the bundle no longer has. is_reused: another one gets its machine."""
    conf = {"cluster": bundle.name, "datacenter": record.datacenter, "node": record.name, "unit": record.unit}
    conf.update(role=record.member.role, service_manager="none", is_reused="yes" * is_reused)
    files = {"install.conf": format_settings(conf), "identity.conf": format_settings({"member": record.member})}
    return create_archive({"install.sh": (bundle.root / "install.sh").read_bytes(), **files})


def format_settings(settings):
    return "".join(f"{name}={value}\n" for name, value in settings.items()).encode()


def create_archive(files):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for name, content in files.items():
            info = tarfile.TarInfo(name)
            info.size, info.mode = len(content), 0o700 if name == "install.sh" else 0o600
            info.mtime = 10**9  # tar warns about 1970, and about a time that the host hasn't reached.
            archive.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


def pack_prometheus(bundle, directory):
    """If separate clusters name the same CA file, it gets all their CAs."""
    files = {}
    for cluster in bundle.clusters:
        secrets = Secrets(bundle, cluster, directory)
        for path, reference in cluster.prometheus.items():
            files[path[1:]] = files.get(path[1:], b"") + (secrets.get(reference) + "\n").encode()
    return create_archive(files)


def pack_named_host(bundle, name, directory, is_new_cluster):
    hosts = [host for host in bundle.hosts.values() if name in (host.name, host.key)]
    if len(hosts) != 1:
        raise DeployError(f"The bundle has {len(hosts)} hosts named {name}. Write DATACENTER/HOST.")
    cluster = bundle.cluster_of(hosts[0].datacenter)
    if cluster.needs_secrets and not directory:
        raise DeployError("This cluster has secrets. Name their directory after the host.")
    secrets = Secrets(bundle, cluster, directory)
    return pack_host(bundle, hosts[0], secrets, secrets.resolve(cluster.management_token) if is_new_cluster else None)


def main(playbook_directory, arguments, usage):
    """The command line of pack.py. Returns the exit code, or an error message."""
    name, directory, *others = [argument for argument in arguments if argument != "--new-cluster"] + ["", ""]
    if any(others) or not name or (name.startswith("-") and name != "--prometheus"):
        print(usage, file=sys.stderr)
        return 2
    if sys.stdout.isatty():
        return "pack.py: The archive contains secrets. Pipe it to ssh."
    try:
        bundle = load_bundle(playbook_directory)
        if name == "--prometheus":
            sys.stdout.buffer.write(pack_prometheus(bundle, directory))
        else:
            sys.stdout.buffer.write(pack_named_host(bundle, name, directory, "--new-cluster" in arguments))
    except DeployError as error:
        return f"pack.py: {error}"
    return 0
