"""Single functions of install.sh that need neither a host nor a cluster."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

PARTS = Path(__file__).resolve().parents[2] / "src/ConsulGen.Deploy/host"


def run_bash(script: str, text: str = "") -> str:
    """Runs the script in the directory of install.sh's parts, with the text as its input. Returns its output."""
    arguments = ["bash", "-O", "extglob", "-c", script]
    return subprocess.run(arguments, cwd=PARTS, input=text, capture_output=True, text=True, check=True).stdout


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
