"""Hosts with the same result share a line."""

import tempfile
import unittest
from pathlib import Path

from consulgen_deploy.model.ranges import join_ranges

from simulator import commits
from simulator.history import Story
from test_stories import DIRECTORY


class Ranges(unittest.TestCase):
    def test_only_consecutive_names_of_one_form_are_a_range(self) -> None:
        for names, expected in [
            ("web10 web8 web9 web12", "web[8:10], web12"),
            ("web08 web09 web10", "web[08:10]"),
            ("web1 web02 web3", "web1, web02, web3"),
            ("r2-n1.lan r2-n2.lan r2-n3.lan r3-n4.lan", "r2-n[1:3].lan, r3-n4.lan"),
            ("db db0 db1", "db, db0, db1"),
        ]:
            self.assertEqual(join_ranges(names.split()), expected)

    def test_a_deployment_joins_them_and_its_log_has_each_host(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            log = Path(directory, "log")
            outcomes = Story(DIRECTORY).deploy(commits.ONE_MORE_CLIENT, new_cluster=True, log=str(log))
            self.assertRegex(outcomes.text, r"web\[1:3\]: \d+ files changed, consul started")
            self.assertRegex(log.read_text(), r" web2: \d+ files changed, consul started")
