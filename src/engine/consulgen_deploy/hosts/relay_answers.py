"""Prints the relay's answers and heartbeats. Like all parts of relay.py, it must work with Python 3.6."""

import base64
import contextlib
import hashlib
import json
import os
import sys
import time
from typing import Any, Dict

Json = Dict[str, Any]

HEARTBEAT_SECONDS = 1
ANSWER = "consulgen-answer "  # Each answer is a line that starts with this text.
DISK_SECONDS = 20  # If one small write takes longer, the disk counts as hung.


class Watchdog:
    """A thread that reports a hung disk if a request makes no progress, because nothing can interrupt such a write."""

    def __init__(self) -> None:
        self.mask_key = ""  # the key for the answer to the current request: see `mask`. Empty between requests.
        self._deadline = 0.0

    def allow(self, seconds: float) -> None:
        """Gives the next part of the request this long, and the time for one write."""
        self._deadline = time.monotonic() + seconds + DISK_SECONDS

    def run(self) -> None:
        """Sends heartbeats, which prove the connection, until the request is overdue."""
        with contextlib.suppress(OSError):
            while not self.mask_key or time.monotonic() < self._deadline:
                time.sleep(HEARTBEAT_SECONDS)
                os.write(sys.stderr.fileno(), b"\n")
            print_result(
                {"disk_error": "it hasn't answered for {} s".format(DISK_SECONDS), "hangs": True}, self.mask_key
            )


WATCHDOG = Watchdog()


def mask(data: bytes, key: str) -> bytes:
    """Makes the data unreadable without the key.

    Ansible prints the output of commands with -vvv, and answers can contain secrets. Masking again unmasks.
    """
    stream = hashlib.shake_256(key.encode()).digest(len(data))
    return (int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")).to_bytes(len(data), "big")


def print_answer(text: str) -> None:
    print("\n" + ANSWER + text, flush=True)


def print_result(result: Json, mask_key: str) -> None:
    print_answer(base64.b64encode(mask(json.dumps(result).encode(), mask_key)).decode())
