"""Reads a cluster's directory of secrets, and never writes to it."""

import base64
import datetime
import hashlib
import json
import re
from pathlib import Path

from .errors import DeployError


def read_plain(path):
    text = Path(path).read_text("utf-8")
    if text.startswith("$ANSIBLE_VAULT"):
        raise DeployError(f"{path} is encrypted. Use a decrypted copy of the directory.")
    return text


def parse_time(text):
    """RFC 3339, to the second."""
    return datetime.datetime.strptime(re.sub(r"\.\d+", "", text), "%Y-%m-%dT%H:%M:%S%z")


class Secrets:
    """A reference is a file's path in the directory, or FILE#KEY for an entry of a JSON file."""

    def __init__(self, bundle, cluster, directory, read=read_plain):
        self._read, self._files, self.values = read, {}, set()
        self.cluster_id = ""
        if not cluster.needs_secrets:
            return
        if not directory:
            raise DeployError("This cluster has secrets. Name their directory: -e consulgen_secrets=DIRECTORY")
        self._directory = Path(directory, cluster.secrets)
        if not self._directory.is_dir():
            raise DeployError(f"The directory of secrets, {self._directory}, doesn't exist.")
        index = self._read_json("index.json")
        if index.get("cluster") != bundle.name:
            raise DeployError(f"{self._directory} has the secrets of {index.get('cluster')}, not of {bundle.name}.")
        self.cluster_id, self._index = index["id"], index["secrets"]

    def get(self, reference):
        """Raises DeployError if the value is missing, isn't the one in the index, or isn't valid today."""
        file, _, key = reference.partition("#")
        value = self._read_json(file).get(key) if key else self._read_file(file).rstrip("\n")
        entry = self._index.get(reference)
        if not isinstance(value, str) or entry is None:
            raise DeployError(f"{self._directory} lacks {reference}. Run `consulgen secrets`.")
        if entry.get("sha256") not in (None, hashlib.sha256(value.encode()).hexdigest()):
            raise DeployError(f"{self._directory}/{reference} differs from index.json. Restore it.")
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S")
        if entry.get("expires", "9")[:19] < now:
            raise DeployError(f"{self._directory}/{reference} expired on {entry['expires']}. Run `consulgen secrets`.")
        if entry.get("not_before", "")[:19] > now:
            raise DeployError(f"{self._directory}/{reference} isn't valid before {entry['not_before']}.")
        self.values.add(value)
        return value

    def resolve(self, location):
        """The value of {"secret": REFERENCE} or {"value": TEXT}. None for None."""
        if location is None:
            return None
        return location["value"] if "value" in location else self.get(location["secret"])

    def previous(self, location):
        """The value before `consulgen secrets --rotate`, or None."""
        if "secret" not in (location or {}) or not (self._directory / "previous.json").exists():
            return None
        value = self._read_json("previous.json").get(location["secret"])
        self.values.update([value] if value else [])
        return value

    def is_newer(self, location, time):
        """Whether this value was created after a time of Consul's. False for a value in the inventory."""
        created = self._index[location["secret"]].get("created") if "secret" in location else None
        return bool(created) and parse_time(created) >= parse_time(time)

    def _read_file(self, name):
        if name not in self._files:
            if not (self._directory / name).is_file():
                raise DeployError(f"{self._directory} lacks {name}. Run `consulgen secrets`.")
            try:
                self._files[name] = self._read(self._directory / name)
            except (OSError, UnicodeError) as error:
                raise DeployError(f"Can't read {self._directory / name}: {type(error).__name__}") from None
        return self._files[name]

    def _read_json(self, name):
        if (name,) not in self._files:
            try:
                self._files[name,] = dict(json.loads(self._read_file(name)))
            except (TypeError, ValueError):
                raise DeployError(f"{self._directory / name} is damaged. Restore it.") from None
        return self._files[name,]


def public_keys(pem):
    """A fingerprint of each certificate's public key. A renewed CA keeps it."""

    def read_element(data, start):  # Returns where the content of a DER element starts and ends.
        size, content = data[start + 1], start + 2
        if size > 0x80:
            content += size - 0x80
            size = int.from_bytes(data[start + 2 : content], "big")
        return content, content + size

    keys = set()
    for text in re.findall(r"-----BEGIN CERTIFICATE-----(.*?)-----END", pem, re.DOTALL):
        try:
            data = base64.b64decode(text)
            position = read_element(data, read_element(data, 0)[0])[0]
            # RFC 5280: the version (optional), serial number, algorithm, issuer, validity and subject come first.
            for _ in range(6 if data[position] == 0xA0 else 5):
                position = read_element(data, position)[1]
            keys.add(hashlib.sha256(data[position : read_element(data, position)[1]]).hexdigest())
        except (IndexError, ValueError):
            continue
    return sorted(keys)
