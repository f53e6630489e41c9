"""The patterns of --limit."""

import tempfile
import unittest

from consulgen_deploy.hosts.limit import select_machines
from consulgen_deploy.model.errors import DeployError

HOSTS = ["s1", "web1", "web2", "fd00::1", "bastion"]
ANSIBLE = {"all": HOSTS, "web": ["web1", "web2"], "none": [], **{name: [name] for name in HOSTS}}
OWN = {"servers": ["s1"], "clients": ["web1", "web2", "fd00::1"], "db1": ["fd00::1"], "web": ["web1"]}


class Limit(unittest.TestCase):
    def test_selects_by_both_kinds_of_names(self):
        cases = {
            "servers,db1": "s1 fd00::1",
            "!web2:clients:&web": "web1",
            "!clients:!bastion:!none": "s1",
            "web": "web1 web2",
            "*2": "web2",
            "~web[23]": "web2",
            "all[0:1]": "s1 web1",
            "web[-1]": "web2",
            "web[1:]": "web2",
            "fd00::1": "fd00::1",
        }
        for pattern, expected in cases.items():
            self.assertEqual(select_machines(pattern, ANSIBLE, OWN), set(expected.split()), pattern)

    def test_reads_a_file(self):
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(b"s1\nweb2\n")
            self.assertEqual(select_machines(f"@{file.name}", ANSIBLE, OWN), {"s1", "web2"})

    def test_refuses_what_matches_nothing(self):
        for pattern in ("all:!wbe2", "web1,wbe2", "all:!web[7]", "bastion", "web:&servers", "", "~(", "@missing"):
            with self.assertRaises(DeployError, msg=pattern):
                select_machines(pattern, ANSIBLE, OWN)
