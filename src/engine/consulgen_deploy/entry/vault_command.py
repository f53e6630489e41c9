"""Decrypts secrets for a run that has neither Ansible's own process nor consulgen."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from ..model.secrets import decrypt_with_command

MAX_SINGLE_TABLES = 3


class VaultCommand:
    """Decrypts files with ansible-vault, whose start takes much longer than a file.

    Most runs need few tables of tokens, and decrypt only those. A run that needs more, such as the first one, gets all
    tables from one more process.
    """

    def __init__(self) -> None:
        self._requested_tables = 0
        self._tables: dict[Path, dict[Path, bytes]] = {}  # by their directory

    def decrypt(self, path: Path, content: bytes) -> bytes:
        """Returns the file's clear content. Raises DeployError."""
        if path.parent.name == "tokens":
            self._requested_tables += 1
            if self._requested_tables > MAX_SINGLE_TABLES and path.parent not in self._tables:
                self._tables[path.parent] = decrypt_tables(sorted(path.parent.glob("*.json")))
        return self._tables.get(path.parent, {}).get(path) or decrypt_with_command(path, content)


def decrypt_tables(paths: list[Path]) -> dict[Path, bytes]:
    """Returns the content of each JSON file. Empty if one of them fails, which a call for that file then reports."""
    environment = {**os.environ, "ANSIBLE_LOG_PATH": os.devnull}  # `view` would also write the values to that log.
    command = ["ansible-vault", "view", "--", *map(str, paths)]
    tables = {}
    try:
        rest = subprocess.run(command, input=b"", capture_output=True, check=True, env=environment).stdout.decode()
        for path in paths:
            _, end = json.JSONDecoder().raw_decode(rest)
            tables[path] = rest[:end].encode()
            rest = rest[end:].lstrip()
    except (OSError, ValueError, subprocess.CalledProcessError):
        return {}
    return tables
