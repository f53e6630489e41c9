"""Compares an object that Consul returns with one of the bundle, field by field."""

import functools
import json
import re
from pathlib import Path

from ..consul.api import Json
from ..model.contract import fingerprint

TABLE = json.loads(Path(__file__).with_name("live-fields.json").read_bytes().lower().replace(b"_", b""))
SHOWN = set(TABLE["shown"])  # The live texts of all other fields can be secrets.
DERIVED = set(TABLE["derived"])  # Consul sets these itself, at any depth.
FREE_MAPS = set(TABLE["freemaps"])  # Users choose the keys below these, so Consul keeps their spelling.
NAMED_BLOCKS = set(TABLE["namedblocks"])  # Users choose the keys, but the values are Consul's structures again.
# Consul makes no difference between an empty block with one of these names, and none (agent/structs).
WITHOUT_EMPTY_BLOCK = {"", *TABLE["alwayspresent"], *FREE_MAPS, *NAMED_BLOCKS}
RULE_WORD = re.compile(r'"(?:[^"\\]|\\.)*"|#[^\n]*|//[^\n]*|/\*.*?\*/|[\w-]+|[{}]', re.DOTALL)
RULE_PATH = re.compile(r'Rules\[(\w+?)(?:_prefix)? "(.*)"\]')
ACCESS_LEVELS = ("deny", "read", "list", "write")
LINKS = ("Policies", "Roles", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies")
SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}
MAX_LENGTH = 80  # of a value in a message


def flatten(value: object, path: str = "", is_free: bool = False) -> Json:
    """Returns the values that are set, by a path such as Sources[web].Action. An empty block has the value {}."""
    fields: Json = {}
    if isinstance(value, dict):
        parent = fold(path).rpartition(".")[2]
        for key, item in value.items():
            if is_free or parent in NAMED_BLOCKS:
                fields.update(flatten(item, f"{path}[{key}]", is_free))
            elif fold(key) not in DERIVED and not is_default_tenancy(key, item):
                fields.update(flatten(item, f"{path}.{key}".lstrip("."), fold(key) in FREE_MAPS))
        if not fields and parent not in WITHOUT_EMPTY_BLOCK:
            fields[path] = {}
    elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
        names = [item.get("Name") or item.get("name") for item in value if isinstance(item, dict)]
        is_ordered = is_free or fold(path) == "envoyextensions"
        has_names = not is_ordered and all(names) and len(set(map(str, names))) == len(value)
        for number, item in enumerate(value):
            fields.update(flatten(item, f"{path}[{names[number] if has_names else number}]", is_free))
    elif (is_free and path.endswith("]")) or (value is not False and value not in (None, "", [])):
        fields[path] = value
    return fields


def is_default_tenancy(key: str, value: object) -> bool:
    return (fold(key), value) in (("namespace", "default"), ("partition", "default"), ("type", "consul"))


@functools.cache
def fold(path: str) -> str:
    """Returns one spelling for all that Consul accepts, such as connect_timeout. Names in brackets stay as they are."""
    return re.sub(r"(\[.*?\])|[^[]+", lambda match: match[1] or match[0].replace("_", "").lower(), path)


def fingerprint_fields(fields: Json) -> str:
    """Returns the fingerprint of flat fields, whatever the spelling of their paths."""
    return fingerprint({fold(path): value for path, value in fields.items()})


def count_seconds(duration: str) -> float:
    """Returns the seconds of a text such as 1m30s."""
    return sum(float(number) * SECONDS[unit] for number, unit in re.findall(r"(\d+(?:\.\d+)?)(ms|[hms])", duration))


def describe_differences(live: Json, wanted: Json) -> list[str]:
    """Returns a line for each field that a write would add, change or remove, and for the rights that it would add."""
    old, new = ({fold(path): value for path, value in fields.items()} for fields in (live, wanted))
    paths = {fold(path): path for path in (*wanted, *live)}
    different = [(key, path) for key, path in sorted(paths.items()) if old.get(key) != new.get(key)]
    lines = [f"{path}: {show_live(key, old.get(key))} -> {show(new.get(key))}" for key, path in different]
    gains = [path for _, path in different if rank_right(wanted, path) > rank_right(live, path)]
    return [*lines, f"It gains rights through {', '.join(gains)}"] if gains else lines


def show(value: object) -> str:
    text = "not set" if value is None else json.dumps(value)
    return text if len(text) <= MAX_LENGTH else text[:MAX_LENGTH] + "..."


def show_live(path: str, value: object) -> str:
    """Returns a value from Consul as a message may show it. The path is folded."""
    if value in (None, "", {}) or isinstance(value, (int, float)):
        return show(value)
    key = re.sub(r"^config\[(\w+)\]$", r"config.\1", path).replace("_", "")
    if not key.startswith("config."):
        key = re.sub(r"\[.*?\]", "", key).rpartition(".")[2]
    return show(value) if key in SHOWN else "(hidden)"


def rank_right(fields: Json, path: str) -> int:
    """Returns a number that grows with what a rule or a link allows. It is 0 for all other fields.

    Where a policy has no rule for a name, the rule with the longest prefix counts. Without one, other policies decide.
    """
    if not path.startswith("Rules["):
        return int(path.partition("[")[0] in LINKS and path in fields)
    paths, match = [path], RULE_PATH.fullmatch(path)
    if match:
        paths += [f'Rules[{match[1]}_prefix "{match[2][:end]}"]' for end in range(len(match[2]), -1, -1)]
    level = next((fields[one] for one in paths if one in fields), None)
    return 2 * ACCESS_LEVELS.index(level) if level in ACCESS_LEVELS else 1


def flatten_rules(rules: str) -> Json:
    """Returns the access level of each rule of a policy in HCL or JSON, by a path such as Rules[key "a"].

    Words that it doesn't understand become a field too, so such a policy never looks like one of the bundle.
    """
    fields: Json = {}
    blocks: list[list[str]] = [[]]  # the words before each open brace, and then those of the current attribute
    for word in RULE_WORD.findall(rules):
        if word == "{":
            blocks.append([])
        elif word == "}":
            if blocks[-1]:
                fields[f"Rules[{' '.join(blocks[-1])}]"] = "unknown"
            blocks[-2:] = [[]]
        elif not word.startswith(("#", "/")):
            blocks[-1].append(word.removeprefix('"').removesuffix('"'))
            resource, *rest = (one for block in blocks for one in block)
            is_labeled = len(rest) == 3 and rest[1] in ("policy", "intentions")
            if is_labeled or (len(rest) == 1 and resource in ("acl", "keyring", "mesh", "operator", "peering")):
                subject = f'{resource} "{rest[0]}" {rest[1]}'.removesuffix(" policy") if is_labeled else resource
                path = f"Rules[{subject}]"
                fields[path] = f"{fields.get(path, '')} {rest[-1]}".lstrip()  # A name can have two rules.
                blocks[-1] = []
    return {**fields, f"Rules[{' '.join(blocks[-1])}]": "unknown"} if blocks[-1] else fields
