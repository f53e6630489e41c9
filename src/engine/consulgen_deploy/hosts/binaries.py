"""Finds the Consul binary for a version and an architecture, on the operator's machine."""

import hashlib
import os
import re
import tempfile
import zipfile
from pathlib import Path

from ..model.bundle import HostSettings
from ..model.contract import Host
from ..model.errors import DeployError, describe_os_error
from ..model.options import Options
from .fetch import fetch

# By bash's HOSTTYPE: HashiCorp's name, and the number in an ELF header.
ARCHITECTURES = {"x86_64": ("amd64", 62), "aarch64": ("arm64", 183), "arm": ("arm", 40), "i686": ("386", 3)}


def hash_file(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while block := file.read(1 << 20):
            digest.update(block)
    return digest.hexdigest()


def find_binary(host: Host, settings: HostSettings, host_type: str, options: Options, scratch: Path) -> Path:
    """Returns the path of the Consul binary for this host.

    A downloaded binary is in the scratch directory. Raises DeployError.
    """
    family = "arm" if host_type.startswith("arm") else host_type
    if family not in ARCHITECTURES:
        raise DeployError(
            f"{host.name} has the unsupported architecture {host_type}. Install Consul there yourself, and set "
            "`consul.install: external`."
        )
    architecture, elf_machine = ARCHITECTURES[family]
    if settings.install == "local":
        path = find_local(host.version, architecture, options)
    else:
        archive = download(host.version, architecture, settings.checksums.get(architecture, ""), options)
        try:
            with zipfile.ZipFile(archive) as files:
                path = Path(files.extract("consul", scratch / archive.stem))
        except (KeyError, zipfile.BadZipFile) as error:
            raise DeployError(f"{archive} doesn't contain Consul: {error}") from None
    with path.open("rb") as file:
        header = file.read(20)
    if header.startswith(b"\x7fELF") and int.from_bytes(header[18:20], "little") != elf_machine:
        raise DeployError(f"{host.name} needs Consul for {architecture}, but {path} is for another architecture.")
    return path


def find_local(version: str, architecture: str, options: Options) -> Path:
    paths = [Path(options.binaries, version, architecture, "consul"), Path(options.binaries, version, "consul")]
    for path in paths:
        if path.is_file():
            return path
    raise DeployError(f"The binary of Consul {version} for {architecture} is missing. Put it at {paths[0]}.")


def download(version: str, architecture: str, checksum: str, options: Options) -> Path:
    """Returns the verified zip file, which stays in the user's cache. Without a checksum, the mirror provides it."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "consulgen")
    name = f"consul_{version}_linux_{architecture}.zip"
    base = f"{options.mirror.rstrip('/')}/{version}"
    try:
        checksum = (checksum or download_checksum(f"{base}/consul_{version}_SHA256SUMS", name)).lower()
        if not checksum:
            raise DeployError(f"Consul {version} has no build for {architecture}: SHA256SUMS doesn't list {name}.")
        if (cache / name).is_file() and hash_file(cache / name) == checksum:
            return cache / name
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as directory:
            part = Path(directory, name)
            part.write_bytes(fetch(f"{base}/{name}"))
            if hash_file(part) != checksum:
                raise DeployError(f"{name} has the checksum {hash_file(part)}, expected {checksum}.")
            return part.replace(cache / name)
    except OSError as error:
        without_password = base.rpartition("@")[2]
        cause = describe_os_error(error)
        raise DeployError(f"Can't download {name} from {without_password}: {cause}. {advise(cause, options)}") from None


def advise(cause: str, options: Options) -> str:
    """Returns what to do about a failed download."""
    option = options.format_option("mirror", ["URL"])
    if options.mirror == Options.mirror:
        return f"Add {option}, or use `consul.install: local`."
    if re.match(r"[^/]*//[^/?#]*:[^/?#]*[/?#].*@", options.mirror):
        return "In the mirror's password, write `/` as %2F, `?` as %3F and `#` as %23."
    if cause.endswith(("status 401", "status 403")):
        return f"Check the user and the password in {option}, as in https://USER:PASSWORD@HOST/PATH."
    return f"Check {option}, or use `consul.install: local`."


def download_checksum(url: str, name: str) -> str:
    """Returns the file's checksum from the list at this URL, or an empty text if the list lacks it."""
    for line in fetch(url).decode("utf-8", "replace").splitlines():
        words = line.split()
        if words[1:] == [name]:
            return words[0]
    return ""
