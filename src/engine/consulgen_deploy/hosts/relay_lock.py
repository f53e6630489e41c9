"""The lock of a cluster, which the relay keeps in a file on each server."""

import contextlib
import fcntl
import json
import os
import time
from typing import IO, Optional

from .relay_answers import WATCHDOG, Json
from .relay_files import DIRECTORY

LOCK_SECONDS = 30 * 60  # The lock expires this long after its holder's last request.
ORPHAN_SECONDS = 60  # The lock expires this long after its holder's connection has ended, unless that connects again.
INSTALLER_SECONDS = 300  # The relay waits this long for a running install.sh, as install.sh itself does.


def lock_path(bundle: str) -> str:
    return "{}/{}.lock".format(DIRECTORY, bundle)


def open_lock(bundle: str) -> IO[str]:
    """Opens the lock file. No other process of the relay gets the file until it is closed."""
    while True:
        os.makedirs(DIRECTORY, 0o700, exist_ok=True)
        descriptor = os.open(lock_path(bundle), os.O_RDWR | os.O_CREAT, 0o600)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        if os.fstat(descriptor).st_nlink > 0:
            return open(descriptor, "r+")
        os.close(descriptor)  # The process that we waited for has deleted this file.


def may_use_lock(current: Json, holder: Json, action: str, now: float) -> bool:
    """Whether the run that `holder` describes may do this action with the current lock.

    Only "take" gets a lock that the run doesn't hold. "keep" fails even for a free lock, because another run may have
    had it in between.
    """
    if current.get("run") == holder["run"]:
        return True
    is_free = not current or current["expires"] <= now or current["run"] == holder.get("replaces")
    return action == "take" and is_free


def update_lock(bundle: str, holder: Json, action: str) -> Optional[Json]:
    """Does the action "take", "keep", "shorten" or "release" with the lock. Returns None if that has succeeded.

    Otherwise, it returns the lock's current holder, which is empty if there is none.
    """
    if action != "take" and not os.path.exists(lock_path(bundle)):
        return {}
    with open_lock(bundle) as file:
        try:
            current: Json = json.loads(file.read())
        except ValueError:
            current = {}
        if not may_use_lock(current, holder, action, time.time()):
            if current:
                return dict(current, expires_in=int(current["expires"] - time.time()))
            # Nobody holds the lock. If another process has just released it, `open_lock` has created an empty file.
            os.remove(lock_path(bundle))
            return {}
        if action == "release":
            # The machine may have nothing installed, and then no later removal would delete the file.
            os.remove(lock_path(bundle))
        else:
            file.seek(0)
            file.truncate()
            seconds = ORPHAN_SECONDS if action == "shorten" else LOCK_SECONDS
            json.dump(dict(holder, expires=time.time() + seconds), file)
    return None


def await_installer() -> None:
    """Waits for an install.sh that a killed run has left running, because that can still change the machine.

    install.sh holds an exclusive flock on DIRECTORY.
    """
    descriptor, deadline = os.open(DIRECTORY, os.O_RDONLY), time.monotonic() + INSTALLER_SECONDS
    try:
        while time.monotonic() < deadline:
            WATCHDOG.allow(0)
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
                return
            time.sleep(0.1)
    finally:
        os.close(descriptor)
