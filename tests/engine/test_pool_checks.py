"""A pool has no hosts, so a check that only goes through the hosts finds nothing wrong with it.

Each test harms a pool, and asks the commands whose success is a promise.
"""

from __future__ import annotations

from simulator.pool_commits import KINDS
from simulator.pools import PoolStory
from test_stories import DIRECTORY, Case


class HarmedPools(Case):
    story: PoolStory

    def setUp(self) -> None:
        """Each test chooses its kind of servers."""

    def begin(self, kind: str) -> None:
        self.story = PoolStory(DIRECTORY)
        self.story.begin(kind)
        self.succeeds(self.story.status())
        self.assertNotIn("Pending", self.story.apply().text)

    def assert_is_noticed(self, text: str) -> None:
        self.fails(self.story.status(), text)
        outcomes = self.story.apply()
        self.assertRegex(outcomes.text, f"(Error|Pending): .*{text}")

    def test_a_lost_server(self) -> None:
        self.begin("pools")
        self.story.kill("servers")
        self.assert_is_noticed("2 of 3")

    def test_clients_without_machines(self) -> None:
        for kind in KINDS:
            self.begin(kind)
            self.story.kill("workers")
            self.story.kill("workers")
            self.assert_is_noticed("workers")

    def test_a_machine_of_an_older_image(self) -> None:
        for kind in KINDS:
            self.begin(kind)
            self.succeeds(self.story.apply(commit=1))
            for pool in self.story.bundle.contract.pools:
                self.story.roll_out(pool.name)
            self.succeeds(self.story.status())
            self.story.launch("workers", number=0)
            self.assert_is_noticed("workers")

    def test_machines_with_an_older_token(self) -> None:
        for kind in KINDS:
            self.begin(kind)
            for _ in range(4):  # The first three stages rotate the gossip key, which running machines get too.
                self.succeeds(self.story.apply(rotates=True))
            self.assert_is_noticed("workers")
