"""What matters with many hosts: dropped logins, counts, and one line for alike hosts."""

import itertools
import unittest
from unittest import mock

from consulgen_deploy.hosts.logins import MAX_ATTEMPTS, retry_dropped_login
from consulgen_deploy.hosts.machines import STARTED, describe_ssh_error
from consulgen_deploy.policy.difference_kinds import Difference, DifferenceKind
from consulgen_deploy.policy.leftovers import Leftover, summarize_leftovers
from consulgen_deploy.run import operator

from simulator import commits
from test_stories import Case

DROPPED = "kex_exchange_identification: Connection closed by remote host\nConnection closed by UNKNOWN port 65535"


class Logins(unittest.TestCase):
    def count_attempts(self, error: str, seconds_each: float) -> int:
        connect = mock.Mock(side_effect=OSError(error))
        clock = mock.Mock(seconds=mock.Mock(side_effect=itertools.count(0, seconds_each)))
        self.assertRaises(OSError, retry_dropped_login, connect, OSError, clock)
        return connect.call_count

    def test_a_dropped_login_is_tried_again(self) -> None:
        connect = mock.Mock(side_effect=[OSError(DROPPED), OSError(DROPPED), "result"])
        self.assertEqual(retry_dropped_login(connect, OSError, mock.Mock(seconds=lambda: 0)), "result")
        self.assertEqual(self.count_attempts(DROPPED, seconds_each=0.2), MAX_ATTEMPTS)

    def test_a_host_that_is_off_costs_only_one_more_attempt(self) -> None:
        self.assertEqual(self.count_attempts(DROPPED, seconds_each=10), 2)

    def test_neither_a_started_command_nor_a_wrong_password_is_repeated(self) -> None:
        for error in (f"{STARTED}\n{DROPPED}", "Connection to web1 closed by remote host.", "Permission denied"):
            self.assertEqual(self.count_attempts(error, seconds_each=0.2), 1)

    def test_an_error_has_no_marker(self) -> None:
        self.assertNotIn(STARTED, describe_ssh_error(f"Failed to connect to the host via ssh: {STARTED}\n"))


class Output(Case):
    def test_unreachable_hosts_share_an_error_and_each_has_failed(self) -> None:
        for name in ("web1", "web2"):
            self.story.fail("unreachable", name)
        result = self.story.deploy().result
        [error] = result.errors
        self.assertIn("web1, web2 are unreachable: Connection timed out", error.text)
        self.assertEqual(result.failed_machines, ["web1.dc1", "web2.dc1"])

    def test_the_preview_says_what_an_unreachable_host_misses(self) -> None:
        self.story.fail("unreachable", "web1")
        outcomes = self.story.deploy(is_check=True)
        self.fails(outcomes, "Warning: web1 is unreachable")
        self.assertNotRegex(outcomes.text, "gossip key|new CA")
        self.fails(self.story.deploy(generation=1, is_check=True), "can't join afterwards: web1")
        self.story.deploy(generation=commits.CA_ADDED)
        self.fails(self.story.deploy(generation=commits.CA_ACTIVATED, is_check=True), "a step of the new CA: web1")

    def test_removed_hosts_share_their_line_and_their_note(self) -> None:
        self.succeeds(self.story.deploy(commits.FEDERATED[2], new_cluster=True, prune_all=True))
        for name in ("far2", "far5"):
            self.story.fail("off", name)
        self.story.wait(60)
        self.succeeds(self.story.deploy(prune_all=True), "far2, far5: removed", "far2, far5 stay on their disks")

    def test_many_leftovers_share_a_line(self) -> None:
        hosts = [Difference(DifferenceKind.OLD_HOST, f"dc1/web{number}", "") for number in range(1, 41)]
        leftovers = [Leftover(host, host.subject, is_confirmed=False) for host in hosts]
        self.assertEqual(summarize_leftovers(leftovers), ["dc1/web[1:40] are left over"])

    def test_long_steps_count_their_hosts(self) -> None:
        with mock.patch.object(operator, "COUNT_SECONDS", 0):
            outcomes = self.story.deploy(commits.ONE_MORE_CLIENT)
        self.succeeds(outcomes, "4 of 6 hosts compared\n", "hosts done", "hosts compared again")
