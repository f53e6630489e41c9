"""Keeps one command running on a machine over SSH, and exchanges lines with it.

That saves a new command per request.
"""

from __future__ import annotations

import os
import select
import subprocess
import threading
import time
from typing import IO

from .relay_answers import ANSWER

BLOCK_SIZE = 1 << 16
KEPT_ERROR_BYTES = 4000
IDLE_SECONDS = 1  # After a longer pause, the machine may have rebooted, or a router may have dropped the connection.


class Channel:
    """The command must print something at least every few seconds, so that a dead connection is noticed."""

    def __init__(self, process: subprocess.Popen[bytes], stdin: IO[bytes], timeout: float) -> None:
        """The process is ssh, with pipes for both outputs. The timeout is the longest silence, in seconds."""
        assert process.stdout and process.stderr
        self.timeout = timeout
        self.error = ""  # the end of what ssh and the command have printed as errors
        self.closed = threading.Event()
        self._process = process
        self._stdin = stdin
        self._stdout = process.stdout.fileno()
        self._outputs = [self._stdout, process.stderr.fileno()]
        self._used_at = time.monotonic()
        os.set_blocking(stdin.fileno(), False)

    def is_alive(self) -> bool:
        """Whether the command still runs. After a pause, it asks with an empty line. Raises TimeoutError."""
        try:
            if not self.closed.is_set() and time.monotonic() - self._used_at > IDLE_SECONDS:
                self.exchange(b"\n")
        except ConnectionError:
            return False
        return not self.closed.is_set()

    def exchange(self, line: bytes) -> str:
        """Sends the line, and returns the output up to its answer.

        After a ConnectionError or TimeoutError, the channel is closed.
        """
        unsent = memoryview(line)
        received = bytearray()
        try:
            while not has_answer(received):
                readable, writable, _ = select.select(self._outputs, [self._stdin] if unsent else [], [], self.timeout)
                if not readable and not writable:
                    self._process.kill()
                    raise TimeoutError("Connection timed out")
                if readable:
                    received += self._read(readable[-1])
                else:
                    unsent = unsent[os.write(self._stdin.fileno(), unsent[:BLOCK_SIZE]) :]
        except BaseException:  # Otherwise the next request would get this answer.
            self.close()
            raise
        self._used_at = time.monotonic()
        return received.decode("ascii", "replace")

    def close(self) -> None:
        """Ends the command by closing its input."""
        self._stdin.close()
        self.closed.set()

    def _read(self, descriptor: int) -> bytes:
        """Reads one of the two outputs, and returns the data only if that is standard output.

        Raises ConnectionError at the end of standard output.
        """
        data = os.read(descriptor, BLOCK_SIZE)
        if descriptor == self._stdout:
            if not data:
                raise ConnectionError("Connection closed")
            return data
        if not data:
            self._outputs.remove(descriptor)
        self.error = (self.error + data.decode("utf-8", "replace"))[-KEPT_ERROR_BYTES:]
        return b""


def has_answer(output: bytearray) -> bool:
    """Whether the output ends with the relay's answer. A login can print other lines before it."""
    return output.endswith(b"\n") and ANSWER.encode() in output
