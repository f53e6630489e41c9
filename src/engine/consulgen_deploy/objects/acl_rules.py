"""Parses the rules of an ACL policy into flat fields, so that two policies can be compared rule by rule."""

from __future__ import annotations

import itertools
import re
from collections.abc import Sequence

from ..consul.api import Json

# A quoted string, one of three kinds of comments, a bare word, or a brace. The parser ignores all other characters.
RULE_WORD = re.compile(r'"(?:[^"\\]|\\.)*"|#[^\n]*|//[^\n]*|/\*.*?\*/|[\w-]+|[{}]', re.DOTALL)
# Matches a field such as Rules[key "a"] or Rules[key_prefix "a"], with the resource `key` and the name `a`.
RULE_PATH = re.compile(r'Rules\[(?P<resource>\w+?)(?:_prefix)? "(?P<name>.*)"\]')
RESOURCES_WITHOUT_NAME = ("acl", "keyring", "mesh", "operator", "peering")

ACCESS_RANKS = {"deny": 0, "read": 2, "list": 3, "write": 4}
NO_RULE_RANK = 1  # Without a rule, other policies decide. That allows more than "deny", and less than "read".


def flatten_rules(rules: str) -> Json:
    """Returns the access level of each rule of a policy in HCL or JSON.

    For `key "a" { policy = "read" }`, it returns {'Rules[key "a"]': "read"}. Words that it doesn't understand become a
    field too, so such a policy never looks like one of the bundle.
    """
    fields: Json = {}
    open_blocks: list[list[str]] = []  # the words before each open brace
    words: list[str] = []  # the words since the last brace, or since the last complete rule
    for word in RULE_WORD.findall(rules):
        if word == "{":
            open_blocks.append(words)
            words = []
        elif word == "}":
            fields.update(flatten_unknown_words(words))
            open_blocks = open_blocks[:-1]
            words = []
        elif not word.startswith(("#", "/")):
            words.append(word.removeprefix('"').removesuffix('"'))
            path = find_rule_path([*itertools.chain(*open_blocks), *words])
            if path:
                access = words[-1]
                fields[path] = f"{fields[path]} {access}" if path in fields else access  # A name can have two rules.
                words = []
    return {**fields, **flatten_unknown_words(words)}


def find_rule_path(words: Sequence[str]) -> str:
    """Returns the path if the words are a complete rule, such as `operator read` or `key a policy read`. Else empty."""
    if len(words) == 2 and words[0] in RESOURCES_WITHOUT_NAME:
        return f"Rules[{words[0]}]"
    if len(words) == 4:
        resource, name, attribute, _ = words
        if attribute == "policy":
            return f'Rules[{resource} "{name}"]'
        if attribute == "intentions":
            return f'Rules[{resource} "{name}" intentions]'
    return ""


def flatten_unknown_words(words: Sequence[str]) -> Json:
    return {f"Rules[{' '.join(words)}]": "unknown"} if words else {}


def rank_rule(fields: Json, path: str) -> int:
    """Returns a number that grows with the access that a flattened policy gives to the subject of this path.

    If the policy has no rule for that name, its rule with the longest matching prefix counts.
    """
    candidates = [path]
    if match := RULE_PATH.fullmatch(path):
        for length in range(len(match["name"]), -1, -1):
            candidates.append(f'Rules[{match["resource"]}_prefix "{match["name"][:length]}"]')
    for candidate in candidates:
        if candidate in fields:
            return ACCESS_RANKS.get(fields[candidate], NO_RULE_RANK)
    return NO_RULE_RANK
