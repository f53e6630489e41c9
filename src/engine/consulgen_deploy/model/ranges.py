"""Shortens a list of host names with the ranges that the inventory uses too, such as web[01:47]."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import NamedTuple

SHORTEST_RANGE = 3
# Splits a name at its last number: "dc1-web07a" gives "dc1-web", "07" and "a".
LAST_NUMBER = re.compile(r"(.*?)([0-9]*)([^0-9]*)")


class NumberedName(NamedTuple):
    """A name, split at its last number. These tuples sort so that the names of a range are next to each other."""

    prefix: str
    suffix: str
    number: int  # -1 if the name has none
    digits: str  # with leading zeros

    @classmethod
    def parse(cls, name: str) -> NumberedName:
        match = LAST_NUMBER.fullmatch(name)
        if match is None or not match[2]:
            return cls(prefix=name, suffix="", number=-1, digits="")
        return cls(prefix=match[1], suffix=match[3], number=int(match[2]), digits=match[2])

    def continues(self, names: list[NumberedName]) -> bool:
        """Whether this is the next name of the range with these names."""
        first = names[0]
        if not first.digits or (self.prefix, self.suffix) != (first.prefix, first.suffix):
            return False
        return self.digits == str(names[-1].number + 1).zfill(len(first.digits))


def join_ranges(names: Iterable[str]) -> str:
    """Returns all of the names, such as "db1, db2, web[01:47]"."""
    ranges: list[list[NumberedName]] = []
    for name in sorted(map(NumberedName.parse, names)):
        if ranges and name.continues(ranges[-1]):
            ranges[-1].append(name)
        else:
            ranges.append([name])
    parts = []
    for members in ranges:
        if len(members) >= SHORTEST_RANGE:
            parts.append(f"{members[0].prefix}[{members[0].digits}:{members[-1].digits}]{members[0].suffix}")
        else:
            parts += [f"{name.prefix}{name.digits}{name.suffix}" for name in members]
    return ", ".join(parts)


def describe_alike(names: Collection[str], state: str) -> str:
    """Returns a text such as "web1 is off" or "web[1:3] are off"."""
    return f"{join_ranges(names)} {'is' if len(names) == 1 else 'are'} {state}"
