"""What earlier versions have stored. tests/formats/README.md says how to change a format."""

import base64
import json
import unittest
import zlib
from pathlib import Path
from typing import Any
from unittest import mock

from consulgen_deploy.model import state
from consulgen_deploy.policy.approvals import convert_source

from test_host_functions import run_bash

SAMPLES = Path(__file__).resolve().parent.parent / "formats"


def read_sample(number: int) -> bytes:
    return (SAMPLES / f"state-{number}.json").read_bytes()


def decode(sample: bytes) -> state.DatacenterState:
    decoded = state.DatacenterState.decode({"data": base64.b64encode(zlib.compress(sample))})
    assert decoded is not None
    return decoded


def decode_sample(number: int) -> state.DatacenterState:
    return decode(read_sample(number))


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


class ReleasedSamples(unittest.TestCase):
    """ReleasedFormatTests checks that today's bundles have the identities of the newest release."""

    RELEASES = ("4ce27bdb", "70cd0a948", "e27e121b3", "518d9afb7")
    OLD_SERVER = "server server1 10.0.0.1 8301 10.0.0.1:8300"
    SERVER = "server server1 8301 8300 10.0.0.1"

    def test_each_state_has_the_same_hosts(self) -> None:
        newest = json.loads((SAMPLES / self.RELEASES[-1] / "state.json").read_bytes())
        for release in self.RELEASES:
            with self.subTest(release):
                hosts = decode((SAMPLES / release / "state.json").read_bytes()).hosts
                self.assertEqual(sorted(hosts), sorted(newest["hosts"]))
                self.assertEqual(sorted(hosts), sorted(record.id for record in hosts.values()))

    def test_each_field_of_a_state_is_kept(self) -> None:
        for release in self.RELEASES:
            sample = (SAMPLES / release / "state-full.json").read_text()
            written = json.loads(state.to_json(decode(sample.encode())))
            stored = json.loads(sample.replace(self.OLD_SERVER, self.SERVER))
            if stored["format"] == state.FORMAT:
                self.assertEqual(written, stored)
            for field in stored.keys() - {"format", "hosts"}:
                with self.subTest(release, field=field):
                    self.assert_contains(written[field], stored[field])
            server = f"dc1/server1 {self.SERVER}"
            self.assert_contains(written["hosts"][server], stored["hosts"][server])

    def test_a_recorded_default_is_no_change_of_the_inventory(self) -> None:
        recorded = (SAMPLES / "518d9afb7/source.json").read_text()
        # The same inventory without `tls: false`
        expected = (SAMPLES / "e27e121b3/source.json").read_text().replace("1.22.7", "2.1.1")
        self.assertEqual(convert_source(recorded), expected)
        self.assertEqual(convert_source(expected), expected)
        both_off = recorded.replace("gossip: true", "gossip: False")
        self.assertEqual(convert_source(both_off), expected.replace('    "gossip: true",\n', ""))

    def assert_contains(self, written: Any, stored: Any) -> None:
        if isinstance(stored, dict):
            for key, value in stored.items():
                self.assert_contains(written[key], value)
        else:
            self.assertEqual(written, stored)

    def ask_install_sh(self, release: str, host: str, identity: str, question: str) -> str:
        return run_bash(
            f"""
            source ./common.sh; source ./record.sh; source ./load_balancer.sh
            record_file='{SAMPLES / release}/record-{host}.txt' node={host} role={identity.split()[0]}
            old_record_file=$record_file conf[datacenter]=dc1 conf[identity]='{identity}'
            read_record; read_old_service_from_record; {question}
            """
        )

    def test_each_record_is_of_the_same_server(self) -> None:
        question = "if is_other_host_installed; then echo other; else echo same; fi"
        for release in self.RELEASES:
            with self.subTest(release):
                self.assertEqual(self.ask_install_sh(release, "server1", self.SERVER, question), "same\n")
                self.assertEqual(self.ask_install_sh(release, "server1", self.SERVER + "1", question), "other\n")

    def test_each_record_names_the_unit_that_runs_haproxy(self) -> None:
        units = [self.ask_install_sh(name, "lb1", "load_balancer", "echo $old_service") for name in self.RELEASES]
        self.assertEqual(units, ["haproxy\n", "haproxy\n", "consul-haproxy\n", "consul-haproxy\n"])
