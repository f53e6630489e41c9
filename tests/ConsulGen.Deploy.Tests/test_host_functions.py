"""Single functions of install.sh that need neither a host nor a cluster."""

from __future__ import annotations

import subprocess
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

    def test_requests_to_the_agent_use_no_proxy(self) -> None:
        setup = "source ./agent.sh; agent_api[api]=http://10.0.1.1:8500; binary=$(command -v printenv)"
        self.assertEqual(run_bash(f"{setup}; NO_PROXY=localhost call_agent 20 NO_PROXY"), "*\n")
