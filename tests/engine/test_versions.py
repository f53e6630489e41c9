"""Several versions of ConsulGen with one cluster."""

from typing import Any
from unittest import mock

from simulator import commits
from test_stories import Case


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
