"""The log of a run: each step, command and request, with its time and result. It has no bodies and no headers."""

from __future__ import annotations

import contextlib
import logging
import os
import stat
import time
from collections.abc import Callable, Iterator

LOG = logging.getLogger("consulgen")
LOG.setLevel(logging.INFO)
LOG.propagate = False  # Ansible's own log can be readable for others.


class LogFile(logging.Handler):
    def __init__(self, descriptor: int, hide_secrets: Callable[[str], str]) -> None:
        super().__init__()
        self._descriptor = descriptor
        self._hide_secrets = hide_secrets

    def emit(self, record: logging.LogRecord) -> None:
        stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(record.created))
        line = f"{stamp}.{int(record.msecs):03}Z {self._hide_secrets(record.getMessage())}\n"
        with contextlib.suppress(OSError):
            os.write(self._descriptor, line.encode(errors="replace"))


@contextlib.contextmanager
def open_log(path: str, hide_secrets: Callable[[str], str]) -> Iterator[bool]:
    """Appends the log to a file that only the user can read. Yields False without a path, or if it can't be opened."""
    try:
        os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_NONBLOCK, 0o600)
        if stat.S_ISREG(os.fstat(descriptor).st_mode):
            os.fchmod(descriptor, 0o600)
    except OSError:
        yield False
        return
    handler = LogFile(descriptor, hide_secrets)
    LOG.addHandler(handler)
    try:
        yield True
    finally:
        LOG.removeHandler(handler)
        os.close(descriptor)
