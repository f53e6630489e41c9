"""The relay's files on a server's disk: snapshots, and copies of data."""

import contextlib
import errno
import glob
import os
import time
from typing import Any, Iterator, List

from .relay_answers import Json

DIRECTORY = "/var/lib/consulgen"
COPIES_KEPT = 3  # DIRECTORY/snapshots keeps this many files of each name.
DISK_ERRORS = (errno.EROFS, errno.ENOSPC, errno.EDQUOT, errno.EIO)
BLOCK_SIZE = 1 << 20


def read_file(_: Json, path: str) -> str:
    """Returns the file's text, which is empty if it can't be read."""
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except (OSError, ValueError):
        return ""


def list_files(_: Json, patterns: List[str]) -> List[List[Any]]:
    """Returns the path, the size in bytes, the time in UTC, and the age in seconds of each file."""
    files = []
    for path in (path for pattern in patterns for path in glob.glob(pattern)):
        status = os.stat(path)
        written_at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(status.st_mtime))
        files.append([path, status.st_size, written_at, time.time() - status.st_mtime])
    return files


@contextlib.contextmanager
def removed_after_failure(path: str) -> Iterator[None]:
    """Deletes the unfinished file. It would look like a backup, and can have filled the disk."""
    try:
        yield
    except BaseException:
        with contextlib.suppress(OSError):
            os.remove(path)
        raise


def prepare_copy() -> str:
    os.makedirs(DIRECTORY + "/snapshots", 0o700, exist_ok=True)
    return DIRECTORY + "/snapshots/part"


def keep_copy(part: str, name: str) -> str:
    """Gives the file its name, with the time, and deletes the oldest files with that name."""
    directory = os.path.dirname(part)
    path = "{}/{}-{}".format(directory, time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), name)
    sync(part)
    os.rename(part, path)
    sync(directory, DIRECTORY)
    for old in sorted(glob.glob("{}/*Z-{}".format(directory, glob.escape(name))))[:-COPIES_KEPT]:
        os.remove(old)
    return path


def replace_file(path: str, text: str) -> None:
    with open(path + ".new", "w") as file:
        file.write(text)
    sync(path + ".new")
    os.rename(path + ".new", path)
    sync(os.path.dirname(path))


def sync(*paths: str) -> None:
    """Writes these files and directories to the disk."""
    for path in paths:
        descriptor = os.open(path, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
