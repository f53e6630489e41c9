"""Writes many host names in one line, with the ranges of the inventory."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import NamedTuple

SHORTEST_RANGE = 3
LAST_NUMBER = re.compile(r"(.*?)([0-9]*)([^0-9]*)")


class NumberedName(NamedTuple):
    """It sorts so that the names of a range are next to each other."""

    prefix: str
    suffix: str
    number: int  # -1 if the name has none
    digits: str  # with leading zeros

    @classmethod
    def parse(cls, name: str) -> NumberedName:
        match = LAST_NUMBER.fullmatch(name)
        if match is None or not match[2]:
            return cls(name, "", -1, "")
        return cls(match[1], match[3], int(match[2]), match[2])

    def continues(self, names: list[NumberedName]) -> bool:
        first = names[0]
        if not first.digits or (self.prefix, self.suffix) != (first.prefix, first.suffix):
            return False
        return self.digits == str(names[-1].number + 1).zfill(len(first.digits))


def join_ranges(names: Iterable[str]) -> str:
    """Returns all of the names, such as "db1, db2, web[01:47]"."""
    runs: list[list[NumberedName]] = []
    for name in sorted(map(NumberedName.parse, names)):
        if runs and name.continues(runs[-1]):
            runs[-1].append(name)
        else:
            runs.append([name])
    parts = []
    for run in runs:
        if len(run) >= SHORTEST_RANGE:
            parts.append(f"{run[0].prefix}[{run[0].digits}:{run[-1].digits}]{run[0].suffix}")
        else:
            parts += [f"{name.prefix}{name.digits}{name.suffix}" for name in run]
    return ", ".join(parts)
