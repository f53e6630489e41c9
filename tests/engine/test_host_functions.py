"""Single functions of install.sh that need neither a host nor a cluster."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

PARTS = Path(__file__).resolve().parents[2] / "src/engine/host"


def run_bash(script: str, text: str = "") -> str:
    """Runs the script in the directory of install.sh's parts, with the text as its input. Returns its output."""
    arguments = ["bash", "-O", "extglob", "-c", script]
    return subprocess.run(arguments, cwd=PARTS, input=text, capture_output=True, text=True, check=True).stdout


class OldestVersions(unittest.TestCase):
    def test_the_guide_has_the_same_table(self) -> None:
        rows = run_bash('source ./requirements.sh; echo "$OLDEST_VERSIONS"').splitlines()
        guide = (PARTS.parents[2] / "docs/reference/hosts.md").read_text()
        listed = re.findall(r"^\| \w+ \(`(\S+)`\)[^|]*\| ([\d.]+) \|", guide, re.MULTILINE)
        self.assertEqual(listed, [tuple(row.split()[:2]) for row in rows])

    def test_only_an_older_program_is_refused(self) -> None:
        for program, output, is_old in [
            ("nginx", "nginx version: nginx/1.14.1", True),
            ("nginx", "nginx version: nginx/1.22.1 (Ubuntu)", False),
            ("haproxy", "HA-Proxy version 1.8.27-493ce0b 2020/11/06", True),
            ("haproxy", "HAProxy version 2.10.12-1+deb12u1 2023/12/16", False),
            ("systemctl", "systemd 219", True),
            ("firewall-cmd", "0.9.11", False),
            ("firewall-cmd", "FirewallD is not running", False),
        ]:
            script = f"""source ./common.sh; source ./requirements.sh; {program}() {{ echo '{output}' >&2; }}
                service_manager=nginx conf[program]='{program} package'; list_old_programs"""
            with self.subTest(output):
                self.assertEqual("or later" in run_bash(script), is_old)


class HostFunctions(unittest.TestCase):
    def test_a_diff_hides_an_edited_address_that_has_a_path(self) -> None:
        diff = '--- a\n-address = "http://a.example:80"\n-address = "https://a.example/private"\n'
        shown = run_bash("source ./output.sh; hide_edited_values", diff)
        self.assertEqual(shown, '--- a\n-address = "http://a.example:80"\n-address = (hidden)\n')

    def test_a_write_that_fails_silently_is_a_failure(self) -> None:
        output = run_bash('source ./disk.sh; try_to_write false || echo "$write_error"')
        self.assertEqual(output, "false has failed\n")

    def test_only_a_heartbeat_from_after_the_start_is_new(self) -> None:
        now = int(time.time())
        ages = {"new": 5, "restored": 20, "expired": 40, "future": -60}  # in seconds. The agent's is 10.
        with tempfile.TemporaryDirectory() as data_dir:
            directory = Path(data_dir, "checks", "state")
            directory.mkdir(parents=True)
            for name, age in ages.items():
                (directory / name).write_text(f'{{"CheckID":"{name}","Status":"passing","Expires":{now - age + 30}}}')
                os.utime(directory / name, (now - age, now - age))
            output = run_bash(
                "for part in common registrations restart; do source ./$part.sh; done; report() { echo $2; }; "
                "report_summary() { :; }; use_installed_service_or_exit() { :; }; "
                f"read_process_start() {{ echo {now - 10}; }}; old_data_dir={data_dir}; run_heartbeats"
            )
        found = {item["check_id"]: (item["ttl"], item["is_new"]) for item in map(json.loads, output.splitlines())}
        self.assertEqual(found, {"new": (30, True), "restored": (30, False), "future": (30, False)})

    def test_requests_to_the_agent_use_no_proxy(self) -> None:
        setup = "source ./agent.sh; agent_api[api]=http://10.0.1.1:8500; binary=$(command -v printenv)"
        self.assertEqual(run_bash(f"{setup}; NO_PROXY=localhost call_agent 20 NO_PROXY"), "*\n")
