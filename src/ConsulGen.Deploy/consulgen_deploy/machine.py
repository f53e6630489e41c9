"""What we do on a machine: run install.sh, copy Consul, and use an agent's API through relay.py."""

import base64
import json
import os
import shlex
import time
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote

from .errors import DeployError
from .relay import mask

# /run is in memory, so secrets that aren't installed never reach a disk.
INSTALL = (
    "d=$(mktemp -d /run/consulgen.XXXXXX 2>/dev/null || mktemp -d) || exit; trap 'rm -rf \"$d\"' EXIT; "
    'trap \'exit 1\' HUP INT TERM PIPE; tar -xf - -C "$d" && bash "$d/install.sh" --porcelain '
)
RELAY = "import json,sys; request=json.load(sys.stdin); exec(request['code']); main(request)"
COPY_PROGRAM = (
    'umask 022 && echo "$3  $1" | sha256sum -c --quiet && mkdir -p "${2%/*}" && install -m 0755 "$1" "$2.new" && '
    'mv -f "$2.new" "$2" && install -d -m 0700 /var/lib/consulgen && echo "$2" >>/var/lib/consulgen/programs'
)


def run_installer(connection, archive, options):
    """Returns the report of install.sh: a list of values for each key."""
    code, output, error = connection.run(INSTALL + shlex.join(options), archive)
    if code not in (0, 3):
        raise DeployError(error.strip() or f"{connection.name}: install.sh ended with {code}. {output.strip()}")
    report = {}
    for line in output.split("\n"):
        key, _, value = line.rstrip("\r").partition(" ")
        report.setdefault(key, []).append(value)
    if "--firewall-only" not in options and "summary" not in report:
        raise DeployError(f"{connection.name}: install.sh didn't finish. {error.strip()}")
    return report


def copy_program(connection, source, checksum, path):
    with connection.upload(source) as uploaded:
        code, output, error = connection.run(shlex.join(["sh", "-c", COPY_PROGRAM, "sh", uploaded, path, checksum]))
    if code != 0:
        raise DeployError(f"{connection.name}: can't copy Consul to {path}. {output}{error}".strip())


class Response(NamedTuple):
    status: int  # 0 if the agent doesn't answer
    body: Any

    @property
    def ok(self):
        return self.status == 200

    def __str__(self):
        return f"{self.body} (HTTP {self.status})" if self.status else str(self.body)


class ApiError(DeployError):
    """An agent doesn't answer, or rejects a request."""


class Locked(DeployError):
    def __init__(self, machine, holder):
        self.holder = holder
        super().__init__(
            f"{holder['user']} on {holder['controller']} is deploying, since {holder['since']}. The lock on {machine} "
            f"expires in {max(holder['expires_in'], 0) // 60 + 1} minutes. If that run has ended, add "
            "-e consulgen_take_lock=true."
        )


def call(method, path, *parts, **options):
    """A request below /v1/. Each {} in the path stands for a part, which is escaped."""
    return {"method": method, "path": "/v1/" + path.format(*(quote(part, safe="/:") for part in parts)), **options}


class Api:
    """The HTTP API of an agent on the connection's machine. Each method is one round trip."""

    def __init__(self, connection, agent, token=None, lock=None):
        """agent: the host's key as id, its unit, and the settings of its API unless install.sh has recorded them."""
        self.connection, self.agent, self.token, self.lock = connection, agent, token, lock

    def exchange(self, calls=(), files=(), lock_action="keep"):
        request = {
            "code": Path(__file__).with_name("relay.py").read_text("utf-8"),
            "mask_key": os.urandom(32).hex(),
            "agent": self.agent,
            "lock": self.lock and {**self.lock, "action": lock_action},
            "calls": [{"token": self.token, **one} for one in calls],
            "files": list(files),
        }
        command = f"{self.connection.python} -I -c {shlex.quote(RELAY)}"
        code, output, error = self.connection.run(command, json.dumps(request).encode())
        if code != 0:
            hint = " The playbook needs Python 3 on this host." if code == 127 else ""
            raise DeployError(f"{self.connection.name}: {(error or output).strip()}{hint}")
        result = json.loads(mask(base64.b64decode(output.split()[-1]), request["mask_key"]))
        if result.get("locked_by"):
            raise Locked(self.connection.name, result["locked_by"])
        result["responses"] = [Response(*response) for response in result["responses"]]
        return result

    def send(self, *calls):
        return self.exchange(calls)["responses"] if calls else []

    def require(self, *calls, missing=ApiError):
        """Returns the bodies. Raises ApiError for an error, and for 404 unless `missing` stands for it."""
        bodies = []
        for one, response in zip(calls, self.send(*calls)):
            if not response.ok and (response.status != 404 or missing is ApiError):
                raise ApiError(f"{self.agent['id']}: {one['method']} {one['path']} failed: {response}")
            bodies.append(response.body if response.ok else missing)
        return bodies


def wait_until(find_obstacles, seconds, goal):
    """Calls find_obstacles until it returns nothing. Its sentences and its ApiError say what we still wait for."""
    start = time.monotonic()
    while True:
        try:
            obstacles = find_obstacles()
        except ApiError as error:
            obstacles = [str(error)]
        if not obstacles:
            return
        waited = time.monotonic() - start
        if waited > seconds:
            details = "".join(f"\n  {obstacle}" for obstacle in obstacles[:20])
            raise DeployError(f"Waited {seconds} s (consulgen_timeout) until {goal}:{details}")
        time.sleep(0.2 if waited < 15 else 1)
