"""Reads a cluster's secrets directory, and never writes to it."""

from __future__ import annotations

import base64
import datetime
import hashlib
import json
import re
import subprocess
import threading
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple, Optional

from .clock import format_utc_now
from .constants import FINGERPRINT_LENGTH, INDEX_FORMAT
from .contract import Cluster, SecretLocation
from .errors import DeployError

VAULT_HEADER = b"$ANSIBLE_VAULT"
STATE_KEY = "state.key"  # Signs the deployment state.
UUID_PATTERN = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)

# Returns the clear content of a file that Ansible Vault has encrypted. Raises DeployError.
Decrypt = Callable[[Path, bytes], bytes]
# The files that consulgen saves only after the confirmation, by their path in the directory. None deletes a file.
Unsaved = dict[str, Optional[str]]


def hash_text(text: str) -> str:
    """Returns the SHA-256 of the text, in hex."""
    return hashlib.sha256(text.encode()).hexdigest()


def derive_accessor(token: str) -> str:
    """Returns the accessor ID that ConsulGen gives a token. It follows from the token, but doesn't reveal it."""
    return str(uuid.UUID(hash_text(f"accessor of {token}")[:32]))


def decrypt_with_command(path: Path, _: bytes) -> bytes:
    """Decrypts a file, for runs outside of Ansible. ansible-vault finds the password in Ansible's own settings."""
    try:
        command = ["ansible-vault", "decrypt", "--output", "-", str(path)]
        result = subprocess.run(command, input=b"", capture_output=True, check=False)
    except OSError as error:
        raise DeployError(f"Can't decrypt {path}, because ansible-vault doesn't start: {error.strerror}.") from None
    if result.returncode != 0:
        raise DeployError(f"Can't decrypt {path}: {result.stderr.decode(errors='replace').strip()}")
    return result.stdout


class Secrets:
    """The secrets of one cluster, by reference.

    A reference is a file's path in the directory, or GROUP#NAME for a value in a table. A table is a JSON file, and
    the public index.json says which table has each name.

    Decrypting a file is slow on purpose, and each pull request that adds a host also adds a table. So call `get` and
    `resolve` only to use or write a secret. To recognize a token, `find_accessor` is enough.
    """

    def __init__(
        self, bundle_name: str, cluster: Cluster, directory: str, decrypt: Decrypt, unsaved: Unsaved | None = None
    ) -> None:
        """Reads the index of the cluster's secrets.

        Raises DeployError if the directory is missing, or belongs to another inventory.
        """
        prefix = f"{cluster.secrets}/" if cluster.secrets else ""
        self._unsaved = {path[len(prefix) :]: text for path, text in (unsaved or {}).items() if path.startswith(prefix)}
        self.cluster_id = ""
        self.inventory_id = ""  # the `id` of the inventory that made the secrets, if it had one
        self._values: set[str] = set()  # the secrets that this run has seen, for `hide`
        self._directory = Path(directory, cluster.secrets)
        self._decrypt = decrypt
        self._lasting: dict[str, str] = {}  # the values that were verified, and can't expire
        self._texts: dict[str, str] = {}  # by file
        self._locks: dict[str, threading.Lock] = {}  # by file. The threads of many hosts can need the same table.
        self._tables: dict[str, dict[str, Any]] = {}
        self._index: dict[str, dict[str, str]] = {}
        self._fingerprints: dict[str, str] = {}
        self._accessors: dict[str, str] = {}  # by reference
        self._file_hashes: dict[str, str] = {}  # of the files as they are stored
        self._value_hashes: set[str] = set()  # of the current and previous values in the index
        self.has_unsaved = bool(self._unsaved)  # This run renews or adds some.
        self.is_first = bool(self._unsaved) and not (self._directory / "index.json").exists()  # This run creates them.
        # After the last token has left the inventory, the state still has the signature of these secrets.
        had_secrets = cluster.is_guest and directory and (self._directory / "index.json").exists()
        if not cluster.needs_secrets and not had_secrets:
            return
        if not directory:
            raise DeployError("This cluster requires its secrets directory. Add -e consulgen_secrets=DIRECTORY")
        if not self._unsaved and not self._directory.is_dir():
            raise DeployError(f"The secrets directory, {self._directory}, doesn't exist.")
        index = self._read_table("index.json")
        if index.get("format", INDEX_FORMAT) > INDEX_FORMAT:
            raise DeployError(f"{self._directory}/index.json has the format of a newer ConsulGen. Update ConsulGen.")
        if index.get("cluster") != bundle_name:
            raise DeployError(f"{self._directory} has the secrets of {index.get('cluster')}, not of {bundle_name}.")
        self.cluster_id = index["id"]
        self.inventory_id = index.get("inventory_id", "")
        self._index = index["secrets"]
        for entry in self._index.values():
            self._value_hashes.update(entry[key] for key in ("sha256", "previous") if key in entry)

    def has(self, reference: str) -> bool:
        return reference in self._index

    def get(self, reference: str) -> str:
        """Returns the secret's value.

        Raises DeployError if the value is missing, isn't the one in the index, or isn't valid today.
        """
        if reference in self._lasting:
            return self._lasting[reference]
        entry = self._index.get(reference)
        if entry is None:
            raise DeployError(f"{self._directory} lacks {reference}. Run `consulgen secrets`.")
        file = entry.get("file", reference.partition("#")[0])
        value = self._read_value(reference, file)
        if entry.get("sha256") not in (None, hash_text(value)):
            raise DeployError(f"{self._directory}/{file} doesn't match its checksum in index.json. Restore the file.")
        now = format_utc_now()
        if "expires" in entry and entry["expires"] < now:
            raise DeployError(f"{self._directory}/{reference} expired on {entry['expires']}. Run `consulgen secrets`.")
        if entry.get("not_before", "")[: len(now)] > now:
            raise DeployError(f"{self._directory}/{reference} isn't valid before {entry['not_before']}.")
        if "expires" not in entry:
            self._lasting[reference] = value
        return value

    def resolve(self, location: SecretLocation | None) -> str:
        """Returns the value at this location, or an empty text for None."""
        if location is None:
            return ""
        return location["value"] if "value" in location else self.get(location["secret"])

    def find_accessor(self, reference: str) -> str:
        """Returns the accessor ID that ConsulGen gives this token.

        It comes from the index, unless the token's file has changed since consulgen wrote the index. Then the token is
        decrypted and checked. Raises DeployError as `get` does.
        """
        if reference not in self._accessors:
            self._accessors[reference] = self._find_indexed_accessor(reference) or derive_accessor(self.get(reference))
        return self._accessors[reference]

    def resolve_accessor(self, location: SecretLocation) -> str:
        """Returns the accessor ID that ConsulGen gives the token at this location."""
        return derive_accessor(location["value"]) if "value" in location else self.find_accessor(location["secret"])

    def hide_in_messages(self, *values: str) -> None:
        """Makes `hide` also replace these secrets, which aren't from the directory."""
        self._values.update(values)

    def hide(self, text: str) -> str:
        """Replaces the secrets in a message with asterisks. It recognizes a token that wasn't decrypted by its hash."""
        # Tokens come first, because a short secret can be a part of one, which would then no longer be recognized.
        text = UUID_PATTERN.sub(lambda match: "***" if hash_text(match[0]) in self._value_hashes else match[0], text)
        for value in list(self._values):  # Other threads can add some.
            text = text.replace(value, "***")
        return text

    def find_previous(self, location: SecretLocation | None) -> str:
        """Returns the value before `consulgen secrets --rotate`. Empty if there is none."""
        if location is None or "secret" not in location:
            return ""
        reference = location["secret"]
        file = self._index.get(reference, {}).get("previous_file")
        return self._read_value(reference, file) if file else ""

    def has_previous(self, reference: str) -> bool:
        """Whether the secret is between `--rotate` and `--drop-previous`."""
        return "previous_file" in self._index[reference]

    def list_retired_tokens(self) -> list[str]:
        """Returns management tokens that `consulgen secrets --drop-previous` has dropped."""
        return [self.get(reference) for reference in self._index if reference.startswith("retired.json#")]

    def find_expiry(self, reference: str) -> str:
        """Returns when the secret expires, in UTC, such as 2027-01-31T12:00:00Z. Empty if the secret doesn't expire."""
        return self._index.get(reference, {}).get("expires", "")

    def is_issued_certificate(self, reference: str) -> bool:
        """Whether it is a certificate, other than that of the CA."""
        return reference != "ca.pem" and bool(self.find_expiry(reference))

    def find_next_expiry(self) -> tuple[str, str] | None:
        """Returns the time and the reference of the secret that expires first, or None."""
        return min(
            ((entry["expires"], name) for name, entry in self._index.items() if "expires" in entry), default=None
        )

    def list_fingerprints(self) -> dict[str, str]:
        """Returns 16 hex digits for each value, by reference. They come from the index, so nothing is decrypted."""
        if not self._fingerprints:
            self._fingerprints = {name: self._find_hash(name)[:FINGERPRINT_LENGTH] for name in self._index}
        return self._fingerprints

    def find_lineage(self, reference: str) -> list[str]:
        """Returns the fingerprints of the values that the secret's value has replaced, and then its own."""
        return [*self._index[reference].get("replaces", "").split(), self.list_fingerprints()[reference]]

    def list_lineages(self) -> dict[str, list[str]]:
        """Returns them by reference, without the secrets that only a step of a rotation adds or removes."""
        names = (name for name in self._index if name != "next-ca-key.pem" and not name.startswith("retired.json#"))
        return {name: self.find_lineage(name) for name in names}

    def compute_version(self, references: list[str]) -> str:
        """Returns the version of these secrets, as `consulgen secrets --show` prints it for a pool."""
        hashes = "\n".join(self._find_hash(reference) for reference in references)
        return hash_text(hashes)[:12]

    def _find_hash(self, reference: str) -> str:
        """Returns the secret's hash from the index. Empty if that lacks the reference."""
        entry = self._index.get(reference, {})
        return entry.get("sha256") or entry.get("salted", "")

    def _find_indexed_accessor(self, reference: str) -> str:
        """Returns the token's accessor ID from the index. Empty unless the token is as consulgen has last checked it.

        SecretStore.cs computes the same two hashes. `vault` shows that the file has the password of the state's key.
        """
        entry = self._index.get(reference, {})
        if not {"accessor", "encrypted", "file", "sha256", "vault"} <= entry.keys():
            return ""
        self.get(STATE_KEY)  # Fails if the run has a wrong password.
        encrypted = hash_text(entry["sha256"] + entry["accessor"] + self._hash_file(entry["file"]))[:32]
        vault = self._hash_file(STATE_KEY)[:16]
        return entry["accessor"] if entry["encrypted"] == encrypted and entry["vault"] == vault else ""

    def _hash_file(self, name: str) -> str:
        if name not in self._file_hashes:
            self._file_hashes[name] = hashlib.sha256(self._read_stored(name)).hexdigest()
        return self._file_hashes[name]

    def _read_stored(self, name: str) -> bytes:
        """Returns a file's content without decrypting it. Raises DeployError."""
        path = self._directory / name
        try:
            if name not in self._unsaved:
                # An editor can add a byte order mark, and Git can convert line ends.
                content = path.read_bytes()
                return content.decode(json.detect_encoding(content)).encode().replace(b"\r\n", b"\n")
            text = self._unsaved[name]
            if text is None:
                raise FileNotFoundError(name)
            return text.encode()
        except FileNotFoundError:
            raise DeployError(f"{self._directory} lacks {name}. Run `consulgen secrets`.") from None
        except (OSError, UnicodeError) as error:
            raise DeployError(f"Can't read {path}: {type(error).__name__}") from None

    def _read_value(self, reference: str, file: str) -> str:
        name = reference.split("#", 1)[-1]
        value = self._read_text(file).rstrip("\n") if file == reference else self._read_table(file).get(name)
        if not isinstance(value, str):
            raise DeployError(f"{self._directory / file} lacks {name}. Restore the file.")
        self._values.add(value)
        return value

    def _read_text(self, name: str) -> str:
        """Returns a file's clear text. It decrypts each file only once. Raises DeployError."""
        with self._locks.setdefault(name, threading.Lock()):
            if name not in self._texts:
                self._texts[name] = self._decode(self._directory / name, self._read_stored(name))
            return self._texts[name]

    def _decode(self, path: Path, content: bytes) -> str:
        if b"\n>>>>>>> " in content:
            raise DeployError(f"{path} has a merge conflict. Run `consulgen prepare`.")
        try:
            if content.startswith(VAULT_HEADER):
                content = self._decrypt(path, content)
            return content.decode()
        except (OSError, UnicodeError) as error:
            raise DeployError(f"Can't read {path}: {type(error).__name__}") from None

    def _read_table(self, name: str) -> dict[str, Any]:
        if name not in self._tables:
            try:
                self._tables[name] = dict(json.loads(self._read_text(name)))
            except (TypeError, ValueError):
                raise DeployError(f"{self._directory / name} is damaged. Restore it.") from None
        return self._tables[name]


# The extensions 2.5.29.14 and 2.5.29.35 in DER, up to the first four bytes of the identifier (RFC 5280, 4.2.1).
SUBJECT_KEY_ID = rb"\x06\x03\x55\x1d\x0e\x04.\x04.(....)"
AUTHORITY_KEY_ID = rb"\x06\x03\x55\x1d\x23\x04.\x30.\x80.(....)"


class Certificate(NamedTuple):
    key: str  # a fingerprint of the public key. A renewed CA keeps it.
    expires: str  # in UTC, such as 2027-01-31T12:00:00Z
    key_id: str  # the start of its subject key identifier, in hex. Empty if it has none.
    issuer: str  # the same for the CA that has signed it. All our CAs have the same name.


def parse_certificates(pem: str) -> list[Certificate]:
    """Leaves out damaged ones."""
    certificates = []
    for text in re.findall(r"-----BEGIN CERTIFICATE-----(.*?)-----END", pem, re.DOTALL):
        try:
            data = base64.b64decode(text)
            fields = split_der(split_der(data)[0])
            # RFC 5280: the version (optional), serial number, algorithm and issuer come first.
            validity, _, key = fields[4:7] if fields[0][0] == 0xA0 else fields[3:6]
            end = split_der(validity)[1][2:].decode()
            if len(end) == len("YYMMDDHHMMSSZ"):
                end = ("19" if end >= "50" else "20") + end
            expires = datetime.datetime.strptime(end, "%Y%m%d%H%M%S%z").strftime("%Y-%m-%dT%H:%M:%SZ")
            ids = [find_key_id(fields[-1], pattern) for pattern in (SUBJECT_KEY_ID, AUTHORITY_KEY_ID)]
            certificates.append(Certificate(hashlib.sha256(key).hexdigest(), expires, *ids))
        except (IndexError, ValueError):
            continue
    return certificates


def find_key_id(extensions: bytes, pattern: bytes) -> str:
    match = re.search(pattern, extensions, re.DOTALL)
    return match[1].hex() if match else ""


def list_public_keys(pem: str) -> set[str]:
    return {certificate.key for certificate in parse_certificates(pem)}


def split_der(sequence: bytes) -> list[bytes]:
    """Returns its elements, each with its header."""
    position, end = find_der_content(sequence, 0)
    elements = []
    while position < end:
        start, position = position, find_der_content(sequence, position)[1]
        elements.append(sequence[start:position])
    return elements


def find_der_content(data: bytes, start: int) -> tuple[int, int]:
    """Returns where the content of the DER element at this position starts and ends."""
    size = data[start + 1]
    content = start + 2
    if size > 0x80:
        content += size - 0x80
        size = int.from_bytes(data[start + 2 : content], "big")
    return content, content + size
