"""Evaluates `consulgen apply --limit`. It has Ansible's patterns, and also knows the names in ConsulGen's inventory.

Below, `ansible` has the hosts and groups of the Ansible inventory. `own` has the hosts, roles and groups of ConsulGen's
inventory.
"""

from __future__ import annotations

import difflib
import fnmatch
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from ..model.errors import DeployError

Names = Mapping[str, Sequence[str]]  # the machines that each host or group stands for


def select_machines(pattern: str, ansible: Names, own: Names) -> set[str]:
    """Returns the machines of the bundle that a pattern such as `web*:&eu:!web2` selects.

    A term means own names only if it matches none of Ansible's. Raises DeployError for a term that matches nothing,
    because a mistyped exclusion would change the host that it should spare.
    """
    terms = [pattern] if pattern in ansible else split_pattern(pattern)  # An IPv6 address has colons.
    selected = {machine for machines in own.values() for machine in machines}
    included = [term for term in terms if not term.startswith(("&", "!"))]
    if included:
        selected &= {machine for term in included for machine in match_term(term, ansible, own)}
    for term in terms:
        if term.startswith("&"):
            selected.intersection_update(match_term(term[1:], ansible, own))
        elif term.startswith("!"):
            selected.difference_update(match_term(term[1:], ansible, own))
    if not terms or not selected:
        raise DeployError(f'--limit "{pattern}" selects no host that ConsulGen deploys.')
    return selected


def split_pattern(pattern: str) -> list[str]:
    """Returns the terms, with the lines of each @FILE. A colon separates them only if there is no comma."""
    # The regex splits at colons and spaces outside of brackets: "web[0:2]:!db" has the parts "web[0:2]" and "!db".
    parts = pattern.split(",") if "," in pattern else re.findall(r"(?:\[[^\]]*\]|[^\s:])+", pattern)
    terms = []
    for part in map(str.strip, parts):
        try:
            terms += Path(part[1:]).read_text("utf-8").split() if part.startswith("@") else [part]
        except (OSError, UnicodeError) as error:
            raise DeployError(f"Can't read the hosts of --limit {part}: {error}") from None
    return [term for term in terms if term]


def match_term(term: str, ansible: Names, own: Names) -> list[str]:
    """Returns the machines of a name, a wildcard, a ~regex, or a part of a group such as `web[0:2]`."""
    # GROUP[INDEX], GROUP[FIRST:LAST] or GROUP[FIRST:]
    subscript = re.fullmatch(r"([^~].*)\[(?:(-?\d+)|(\d+)[:-](\d*))\]", term)
    if subscript:
        group, index, first, last = subscript.groups()
        start = int(index or first)
        inclusive_end = int(index or last or -1)  # As in Ansible, a range includes its end, and -1 is the last host.
        machines = match_term(group, ansible, own)
        machines = machines[start:] if inclusive_end == -1 else machines[start : inclusive_end + 1]
        if not machines:
            raise DeployError(f'"{term}" in --limit matches no host.')
        return machines
    try:
        expression = re.compile(term[1:] if term.startswith("~") else fnmatch.translate(term))
    except re.error as error:
        raise DeployError(f'"{term}" in --limit is not a regular expression: {error}.') from None
    for names in (ansible, own):
        matches = [name for name in names if expression.match(name)]
        if matches:
            return list(dict.fromkeys(machine for name in matches for machine in names[name]))
    similar = difflib.get_close_matches(term, [*ansible, *own], n=1)
    advice = f'Did you mean "{similar[0]}"?' if similar else "Use a name from the inventory, or from Ansible's."
    raise DeployError(f'"{term}" in --limit matches no host or group. {advice}')
