"""Finds the Consul binary for a release and an architecture, on the operator's machine."""

import hashlib
import os
import shutil
import tempfile
import urllib.request
import zipfile
from pathlib import Path

from .errors import DeployError

# By bash's HOSTTYPE: HashiCorp's name, and the number in an ELF header.
ARCHITECTURES = {"x86_64": ("amd64", 62), "aarch64": ("arm64", 183), "arm": ("arm", 40), "i686": ("386", 3)}


def hash_file(path):
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        for block in iter(lambda: file.read(1 << 20), b""):
            digest.update(block)
    return digest.hexdigest()


def find_program(host, host_type, settings, scratch):
    """Returns the path of the binary for this host. A downloaded one is in the scratch directory."""
    architecture, elf_machine = ARCHITECTURES.get("arm" if host_type.startswith("arm") else host_type, (None, None))
    if not architecture:
        raise DeployError(f"{host.name} has the architecture {host_type}. Use `consul.install: external` for it.")
    if host.setting("install") == "local":
        path = find_local(host.version, architecture, settings["binaries"])
    else:
        checksums = dict(line.split(" ", 1) for line in host.conf.get("sha256", []))
        archive = download(host.version, architecture, checksums.get(architecture), settings["mirror"])
        path = Path(scratch, archive.stem, "consul")
        if not path.exists():
            try:
                with zipfile.ZipFile(archive) as files:
                    files.extract("consul", path.parent)
            except (KeyError, zipfile.BadZipFile) as error:
                raise DeployError(f"{archive} doesn't contain Consul: {error}") from None
    with open(path, "rb") as file:
        header = file.read(20)
    if header.startswith(b"\x7fELF") and int.from_bytes(header[18:20], "little") != elf_machine:
        raise DeployError(f"{host.name} needs Consul for {architecture}, but {path} is for another architecture.")
    return path


def find_local(version, architecture, directory):
    if not directory:
        raise DeployError("The inventory has `consul.install: local`. Add -e consulgen_binaries=DIRECTORY.")
    paths = [Path(directory, version, architecture, "consul"), Path(directory, version, "consul")]
    for path in paths:
        if path.is_file():
            return path
    raise DeployError(f"Put Consul {version} for {architecture} at {paths[0]}.")


def download(version, architecture, checksum, mirror):
    """Returns the verified zip file, which stays in the user's cache."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "consulgen")
    name, base = f"consul_{version}_linux_{architecture}.zip", f"{mirror.rstrip('/')}/{version}"
    try:
        if not checksum:
            with urllib.request.urlopen(f"{base}/consul_{version}_SHA256SUMS", timeout=60) as response:
                lines = [line.split() for line in response.read().decode("utf-8", "replace").splitlines()]
            checksum = next((line[0] for line in lines if line[1:] == [name]), None)
            if not checksum:
                raise DeployError(f"Consul {version} has no build for {architecture}: SHA256SUMS lacks {name}.")
        if (cache / name).is_file() and hash_file(cache / name) == checksum.lower():
            return cache / name
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as directory:
            part = Path(directory, name)
            with urllib.request.urlopen(f"{base}/{name}", timeout=60) as response, open(part, "wb") as file:
                shutil.copyfileobj(response, file)
            if hash_file(part) != checksum.lower():
                raise DeployError(f"{name} has the checksum {hash_file(part)}, expected {checksum}.")
            return part.replace(cache / name)
    except (OSError, ValueError) as error:
        raise DeployError(
            f"Can't download {name} from {base.split('@')[-1]}: {error}. Set consulgen_mirror, or use "
            "`consul.install: local`."
        ) from None
