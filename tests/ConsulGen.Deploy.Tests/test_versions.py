"""Several versions of ConsulGen with one cluster. tests/formats/README.md says how to change a format."""

import base64
import json
import unittest
import zlib
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.model import state

from simulator import commits
from test_stories import Case

SAMPLES = Path(__file__).resolve().parent.parent / "formats"


def read_sample(number: int) -> bytes:
    return (SAMPLES / f"state-{number}.json").read_bytes()


def decode_sample(number: int) -> state.DatacenterState:
    decoded = state.DatacenterState.decode({"data": base64.b64encode(zlib.compress(read_sample(number)))})
    assert decoded is not None
    return decoded


class Formats(unittest.TestCase):
    def test_each_format_is_read(self) -> None:
        for number in range(state.OLDEST_FORMAT, state.FORMAT + 1):
            self.assertEqual([host.address for host in decode_sample(number).hosts.values()], ["10.0.0.1"])

    def test_the_newest_sample_has_all_fields(self) -> None:
        written = state.to_json(decode_sample(state.FORMAT))
        self.assertEqual(json.loads(written), json.loads(read_sample(state.FORMAT)))

    def test_a_later_version_reads_this_format(self) -> None:
        current = state.FORMAT
        with mock.patch.object(state, "FORMAT", current + 1):
            self.assertEqual(decode_sample(current).format, current + 1)


class Downgrades(Case):
    def using(self, version: str) -> Any:
        """Returns a context in which this version has built the bundle."""
        return mock.patch.object(self.story.load(commits.BASE), "version", version)

    def test_an_older_version_only_looks_unless_the_operator_allows_more(self) -> None:
        with self.using("7.10.0"):
            self.succeeds(self.story.deploy())
        with self.using("7.9.0"):
            self.fails(self.story.deploy(), "7.10.0", "7.9.0", "allow_downgrade", "Nothing was changed")
            self.fails(self.story.deploy(command="restart"), "7.10.0")
            self.succeeds(self.story.deploy(command="status", is_check=True))
            self.succeeds(self.story.deploy(allow_downgrade=True))
            self.succeeds(self.story.deploy())
