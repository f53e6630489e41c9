"""Random histories keep the engine's guarantees. CONSULGEN_DEPLOYMENTS replaces the number of deployments."""

import os
import subprocess
import sys
import unittest
from pathlib import Path


class Promises(unittest.TestCase):
    def simulate(self, deployments, *options):
        count = os.environ.get("CONSULGEN_DEPLOYMENTS", deployments)
        directory = Path(os.environ["ENGINE_FIXTURES"], "simulator")
        command = [sys.executable, "-m", "simulator", directory, "--deployments", count, *options]
        ran = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_with_one_datacenter(self):
        self.simulate("300")

    def test_with_pools(self):
        self.simulate("300", "--pools")

    def test_with_three_datacenters(self):
        self.simulate("60", "--federation")
