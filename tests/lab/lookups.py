"""Usage: lookups.py UPSTREAM NAME...

Runs on a host. Looks up these DNS names and the instances of an upstream at the local agent, five times a second.
Prints a line for each round, with the lookups that have found nothing.
"""

import json
import subprocess
import sys
import time
import urllib.parse
import urllib.request


def read(path):
    with urllib.request.urlopen(f"http://127.0.0.1:8500/v1/{path}", timeout=5) as response:
        return json.load(response)


def has_proxies(service):
    """Whether each target of the service's discovery chain has a healthy sidecar, which is what Envoy gets."""
    for target in read(f"discovery-chain/{service}")["Chain"]["Targets"].values():
        query = urllib.parse.urlencode({"passing": "true", "filter": target.get("Subset", {}).get("Filter", "")})
        if not read(f"health/connect/{target['Service']}?{query}"):
            return False
    return True


def has_address(name):
    command = ["dig", "+short", "+time=5", "@127.0.0.1", "-p", "8600", name]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.startswith("10.")


def main(upstream, *names):
    while True:
        empty = [name for name in names if not has_address(name)]
        if not has_proxies(upstream):
            empty.append(upstream)
        print(f"nothing for {', '.join(empty)}" if empty else "all answered", flush=True)
        time.sleep(0.2)


if __name__ == "__main__":
    main(*sys.argv[1:])
