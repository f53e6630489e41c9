"""Compares the engine and the simulator with install-conf.tsv. InstallConfTests.cs does that for the other code."""

from __future__ import annotations

import re
import unittest
from pathlib import Path
from unittest import mock

from consulgen_deploy.hosts import installer
from consulgen_deploy.model.bundle import HostSettings

import simulator
from simulator.model import read_conf_keys

KEYS = read_conf_keys()


def parse_example(without: str = "") -> HostSettings:
    """Of a host with all keys. Each value has its first choice, and 1 for each placeholder."""
    values = {name: re.sub(r"\|\S+", "", re.sub(r"\[?[A-Z]+]?", "1", row.value)) for name, row in KEYS.items()}
    return HostSettings.parse("\n".join(f"{name}={value}" for name, value in values.items() if name != without))


class InstallConf(unittest.TestCase):
    def test_the_engine_reads_the_keys_that_name_it(self) -> None:
        settings = parse_example()
        self.assertEqual({name for name in KEYS if parse_example(name) != settings}, set(read_conf_keys("engine")))
        empty = [field for field, value in vars(settings).items() if not value]
        self.assertEqual(empty, [], "These come from keys that the table lacks.")

    def test_the_engine_describes_a_removed_host_with_keys_that_install_sh_reads(self) -> None:
        with mock.patch.object(installer, "INSTALL_SCRIPT", Path(__file__)):
            conf = installer.pack_old_host("prod", mock.Mock(), is_reused=True)["install.conf"].decode()
        self.assertLessEqual(set(re.findall(r"^(\w+)=", conf, re.M)), set(read_conf_keys("install.sh")))

    def test_the_simulator_reads_the_keys_that_name_it(self) -> None:
        """Installation.get refuses other keys, too."""
        code = "".join(path.read_text() for path in Path(simulator.__file__).parent.glob("*.py"))
        keys = set(read_conf_keys("simulator"))
        self.assertLessEqual(set(re.findall(r"""\bconf(?:\[|\.get\()["'](\w+)""", code)), keys)
        self.assertEqual({name for name in keys if not re.search(f"[\"']{name}[\"']", code)}, set())
