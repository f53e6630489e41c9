"""The parts of consul_pool.py that need no machine. The lab runs the others."""

from __future__ import annotations

import json
import os
import tempfile
import unittest
from pathlib import Path

from pool_script import consul_pool

POOL = {
    "prefix": "i-",
    "values": {"node_name": "i-xxxx", "zone": "pool-value-zone-xxxx"},
    "stand_ins": {"name": "i-xxxx", "address": "pool-address.invalid"},
}


def fetch(output: object) -> dict[str, str]:
    return consul_pool.read_values({**POOL, "values_command": ["printf", "%s", json.dumps(output)]})


class Directories(unittest.TestCase):
    def test_a_directory_with_the_files_of_others_is_shared(self) -> None:
        pool = {"user": "root", "machine_config": "/etc/consul.d/machine.json"}
        with tempfile.TemporaryDirectory() as path:
            directory = {"path": path, "entries": ["consul.log"]}
            for name in ("consul.log", "lost+found", "node-id"):
                Path(path, name).touch()
            self.assertEqual(consul_pool.is_shared(pool, directory), os.getuid() != 0)
            Path(path, "shop.log").touch()
            self.assertTrue(consul_pool.is_shared(pool, directory))
            self.assertFalse(consul_pool.is_shared({**pool, "machine_config": f"{path}/machine.json"}, directory))


class Values(unittest.TestCase):
    def test_only_listed_values_are_used(self) -> None:
        self.assertEqual(fetch({"node_name": "i-1", "zone": 7, "other": "a b"}), {"node_name": "i-1", "zone": "7"})

    def test_a_value_that_could_end_a_string_or_a_word_stops_the_boot(self) -> None:
        for zone in [
            'a"b',
            "a'b",
            "a b",
            "a\n",
            "${a}",
            "a;b",
            "../a",
            "@token@",
            "-a",
            "a:",
            "",
            "\u00e4",
            None,
            True,
        ]:
            with self.subTest(zone), self.assertRaisesRegex(consul_pool.RetryableError, "malformed zone"):
                fetch({"node_name": "i-1", "zone": zone})

    def test_other_mistakes_are_named(self) -> None:
        mistakes = {
            "lacks zone": {"node_name": "i-1"},
            "begins with i-": {"node_name": "server1", "zone": "a"},
            "DNS label": {"node_name": "i-1.internal", "zone": "a"},
            "JSON object": [["node_name", "i-1"]],
        }
        for text, output in mistakes.items():
            with self.subTest(text), self.assertRaisesRegex(consul_pool.RetryableError, text):
                fetch(output)

    def test_a_value_is_never_taken_for_a_stand_in(self) -> None:
        machine = {"name": "i-1", "address": "10.0.0.1", "values": {"node_name": "i-2", "zone": "pool-address.invalid"}}
        text = consul_pool.fill_in_placeholders(POOL, machine, "i-xxxx pool-value-zone-xxxx pool-address.invalid")
        self.assertEqual(text, "i-1 pool-address.invalid 10.0.0.1")
