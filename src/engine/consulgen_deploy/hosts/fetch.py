"""Downloads a URL in a new process.

The engine runs in a worker that Ansible has forked. macOS kills such a process when it asks the system for its proxy
settings, as urllib does (ansible/ansible#32554).
"""

import base64
import http.client
import shutil
import subprocess
import sys
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

from ..model.errors import describe_os_error

TIMEOUT_SECONDS = 60
# The new process gets our search path, so that it imports nothing else from the current directory.
PROGRAM = "import sys; sys.path[:] = sys.argv[1:]; from consulgen_deploy.hosts.fetch import main; main()"


def fetch(url: str) -> bytes:
    """Returns the content at this URL. Raises OSError, whose text is the cause in words."""
    command = [sys.executable, "-c", PROGRAM, str(Path(__file__).parents[2]), *sys.path]
    # The URL can contain a password, so it is no argument.
    result = subprocess.run(command, input=url.encode(), capture_output=True, check=False)
    if result.returncode != 0:
        last_line = result.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise OSError(None, last_line or f"the download has ended with exit code {result.returncode}")
    return result.stdout


def create_request(url: str) -> urllib.request.Request:
    """Moves USER:PASSWORD@ into a header, because urllib takes it for a part of the host's name."""
    parts = urllib.parse.urlsplit(url)
    login, _, host = parts.netloc.rpartition("@")
    request = urllib.request.Request(parts._replace(netloc=host).geturl())
    if login:
        credentials = urllib.parse.unquote_to_bytes(login if ":" in login else login + ":")
        # urllib would copy an ordinary header to each server that the mirror redirects to.
        request.add_unredirected_header("Authorization", "Basic " + base64.b64encode(credentials).decode())
    return request


def parse_origin(url: str) -> tuple[str, object, object]:
    parts = urllib.parse.urlsplit(url)
    return parts.scheme, parts.hostname, parts.port or {"http": 80, "https": 443}.get(parts.scheme)


class RedirectHandler(urllib.request.HTTPRedirectHandler):
    """Keeps the password while the scheme, the host and the port stay the same."""

    def redirect_request(self, req: urllib.request.Request, *args: Any, **kwargs: Any) -> Any:
        request = super().redirect_request(req, *args, **kwargs)
        login = req.get_header("Authorization")
        if request and login and parse_origin(request.full_url) == parse_origin(req.full_url):
            request.add_unredirected_header("Authorization", login)
        return request


def main() -> None:
    """Reads a URL from standard input, and writes its content to standard output."""
    try:
        opener = urllib.request.build_opener(RedirectHandler)
        with opener.open(create_request(sys.stdin.read()), timeout=TIMEOUT_SECONDS) as response:
            shutil.copyfileobj(response, sys.stdout.buffer)
    except http.client.InvalidURL:
        sys.exit(describe_os_error(ValueError()))
    except (OSError, ValueError, http.client.HTTPException) as error:
        sys.exit(describe_os_error(error))
