"""Compares an object in Consul with one of the bundle, field by field.

Both are first flattened into one map from paths to values, such as {"Sources[web].Action": "allow"}. Flattening drops
what Consul adds or leaves out by itself, so that equal objects get equal maps.
"""

import functools
import json
import re
from collections.abc import Sequence
from pathlib import Path

from ..consul.api import Json
from ..model.contract import fingerprint
from .acl_rules import rank_rule

# The names of fields that need special treatment, in the spelling that `fold` returns.
TABLE = json.loads(Path(__file__).with_name("live-fields.json").read_bytes().lower().replace(b"_", b""))
SHOWN = set(TABLE["shown"])  # Messages may show Consul's values of these fields. All others can be secrets.
DERIVED = set(TABLE["derived"])  # Consul sets these fields itself, at any depth.
FREE_MAPS = set(TABLE["freemaps"])  # Users choose the keys below these, so Consul keeps their spelling.
NAMED_BLOCKS = set(TABLE["namedblocks"])  # Users choose the keys, but the values are Consul's structures again.
# Consul makes no difference between an empty block with one of these names, and none (agent/structs).
WITHOUT_EMPTY_BLOCK = {"", *TABLE["alwayspresent"], *FREE_MAPS, *NAMED_BLOCKS}
LINKS = ("Policies", "Roles", "ServiceIdentities", "NodeIdentities", "TemplatedPolicies")
SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}
MAX_LENGTH = 80  # Messages cut a value after this many characters.


def flatten(value: object, path: str = "", is_free: bool = False) -> Json:
    """Returns the values that are set, by their paths.

    is_free: the value is inside one of FREE_MAPS, where even false and empty values count as set.
    """
    if isinstance(value, dict):
        return flatten_block(value, path, is_free)
    if isinstance(value, list) and any(isinstance(item, dict) for item in value):
        return flatten_list(value, path, is_free)
    is_unset = value is False or value in (None, "", [])
    is_item_of_free_map = is_free and path.endswith("]")
    return {path: value} if is_item_of_free_map or not is_unset else {}


def flatten_block(block: Json, path: str, is_free: bool) -> Json:
    """A key that the user has chosen goes into brackets, and Consul's own keys follow a dot."""
    block_name = fold(path).rpartition(".")[2]
    fields: Json = {}
    for key, item in block.items():
        if is_free or block_name in NAMED_BLOCKS:
            fields.update(flatten(item, f"{path}[{key}]", is_free))
        elif fold(key) not in DERIVED and not is_default_tenancy(key, item):
            fields.update(flatten(item, f"{path}.{key}".lstrip("."), is_free=fold(key) in FREE_MAPS))
    if not fields and block_name not in WITHOUT_EMPTY_BLOCK:
        return {path: {}}  # Even an empty block can turn a feature on.
    return fields


def flatten_list(items: Sequence[object], path: str, is_free: bool) -> Json:
    """Items with unique names go by their name, because Consul can reorder them. Other items go by their position."""
    names = [item.get("Name") or item.get("name") for item in items if isinstance(item, dict)]
    order_matters = is_free or fold(path) == "envoyextensions"
    has_unique_names = all(names) and len(set(map(str, names))) == len(items)
    fields: Json = {}
    for position, item in enumerate(items):
        label = names[position] if has_unique_names and not order_matters else position
        fields.update(flatten(item, f"{path}[{label}]", is_free))
    return fields


def is_default_tenancy(key: str, value: object) -> bool:
    """Whether the field only states a default: the namespace or partition "default", or the type "consul"."""
    return (fold(key), value) in (("namespace", "default"), ("partition", "default"), ("type", "consul"))


@functools.cache
def fold(path: str) -> str:
    """Returns the path in lower case and without underscores, as Consul ignores both. Names in brackets stay."""
    # For example, Sources[My_App].Legacy_ID becomes sources[My_App].legacyid.
    return re.sub(r"(\[.*?\])|[^[]+", lambda match: match[1] or match[0].replace("_", "").lower(), path)


def fingerprint_fields(fields: Json) -> str:
    """Returns the fingerprint of flat fields, whatever the spelling of their paths."""
    return fingerprint({fold(path): value for path, value in fields.items()})


def count_seconds(duration: str) -> float:
    """Returns the seconds of a text such as 1m30s."""
    return sum(float(number) * SECONDS[unit] for number, unit in re.findall(r"(\d+(?:\.\d+)?)(ms|[hms])", duration))


def describe_differences(live: Json, wanted: Json) -> list[str]:
    """Returns a line for each field that a write would add, change or remove, and for the rights that it would add."""
    old = {fold(path): value for path, value in live.items()}
    new = {fold(path): value for path, value in wanted.items()}
    paths = {fold(path): path for path in (*wanted, *live)}
    different = [(key, path) for key, path in sorted(paths.items()) if old.get(key) != new.get(key)]
    lines = [
        f"{path}: {format_live_value(key, old.get(key))} -> {format_value(new.get(key))}" for key, path in different
    ]
    gains = [path for _, path in different if rank_right(wanted, path) > rank_right(live, path)]
    return [*lines, f"It gains rights through {', '.join(gains)}"] if gains else lines


def format_value(value: object) -> str:
    text = "not set" if value is None else json.dumps(value)
    return text if len(text) <= MAX_LENGTH else text[:MAX_LENGTH] + "..."


def format_live_value(path: str, value: object) -> str:
    """Returns a value from Consul as a message may show it. The path is folded."""
    if value in (None, "", {}) or isinstance(value, (int, float)):
        return format_value(value)
    # SHOWN lists a key of the free map Config as config.KEY, and any other field by its last name.
    # For example, config[protocol] becomes config.protocol, and sources[web].action becomes action.
    key = re.sub(r"^config\[(\w+)\]$", r"config.\1", path).replace("_", "")
    if not key.startswith("config."):
        key = re.sub(r"\[.*?\]", "", key).rpartition(".")[2]
    return format_value(value) if key in SHOWN else "(hidden)"


def rank_right(fields: Json, path: str) -> int:
    """Returns a number that grows with what the ACL rule or link at this path allows. It is 0 for all other fields."""
    if path.startswith("Rules["):
        return rank_rule(fields, path)
    is_link = path.partition("[")[0] in LINKS
    return 1 if is_link and path in fields else 0
