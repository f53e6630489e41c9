"""Compares an object that Consul returns with one of the bundle, field by field."""

import json
import re
from collections.abc import Iterable

from ..consul.api import Json
from ..model.errors import list_names
from ..model.options import LOST_FIELDS
from .changes import Loss

# Consul sets these itself, at any depth.
DERIVED_KEYS = ("createindex", "modifyindex", "raftindex", "hash", "precedence", "status")
OLD_API_KEYS = ("legacyid", "legacycreatetime", "legacyupdatetime")  # of intentions
# Users choose the keys below these, so Consul keeps their spelling and their empty values.
FREE_MAPS = ("meta", "nodemeta", "servicemeta", "config", "add", "set", "arguments", "subsets", "failover")
RULE_WORD = re.compile(r'"(?:[^"\\]|\\.)*"|#[^\n]*|//[^\n]*|/\*.*?\*/|[\w-]+|[{}]', re.DOTALL)
MAX_LENGTH = 80  # of a value in a message


def flatten(value: object, path: str = "", is_free: bool = False) -> Json:
    """The values that aren't empty, by a path such as Sources[web].Action. Its keys are spelled as they are."""
    fields: Json = {}
    if isinstance(value, dict):
        for key, item in value.items():
            if is_free or not (fold(key) in DERIVED_KEYS + OLD_API_KEYS or is_default_tenancy(key, item)):
                own = f"{path}[{key}]" if is_free else f"{path}.{key}".lstrip(".")
                # The values of subsets and failover are Consul's own structures again.
                is_opaque = is_free and not fold(path).endswith(("subsets", "failover"))
                fields.update(flatten(item, own, is_opaque or (not is_free and fold(key) in FREE_MAPS)))
    elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
        names = [item.get("Name") or item.get("name") for item in value if isinstance(item, dict)]
        has_names = not is_free and all(names) and len(set(map(str, names))) == len(value)
        for number, item in enumerate(value):
            fields.update(flatten(item, f"{path}[{names[number] if has_names else number}]", is_free))
    elif is_free or (value is not False and value not in (None, "", [])):
        fields[path] = value
    return fields


def is_default_tenancy(key: str, value: object) -> bool:
    return (fold(key), value) in (("namespace", "default"), ("partition", "default"), ("type", "consul"))


def fold(path: str) -> str:
    """Consul reads connect_timeout as ConnectTimeout. Names in brackets stay as they are."""
    return re.sub(r"(\[.*?\])|[^[]+", lambda match: match[1] or match[0].replace("_", "").lower(), path)


def describe_differences(live: Json, wanted: Json) -> list[str]:
    """Both are flat. Returns a line for each field that a write would add, change or remove."""
    old, new = ({fold(path): value for path, value in fields.items()} for fields in (live, wanted))
    paths = {fold(path): path for path in (*wanted, *live)}
    return [
        f"{path}: {show(old.get(key))} -> {show(new.get(key))}"
        for key, path in sorted(paths.items())
        if old.get(key) != new.get(key)
    ]


def show(value: object) -> str:
    text = "not set" if value is None else json.dumps(value)
    return text if len(text) <= MAX_LENGTH else text[:MAX_LENGTH] + "..."


def find_lost_fields(name: str, live: Json, known: Iterable[str]) -> tuple[Loss, ...]:
    """live: flat. known: the paths that the inventory or an earlier run decides, each with all that is below it."""
    starts = tuple(fold(path) + end for path in known for end in ".[")
    lost = [path for path, value in live.items() if value and not f"{fold(path)}.".startswith(starts)]
    if not lost:
        return ()
    text = f"Writing the {name} removes fields that were set outside ConsulGen: {list_names(lost, limit=len(lost))}"
    return (Loss(LOST_FIELDS, text),)


def flatten_rules(rules: str) -> Json:
    """The access level of each rule of a policy in HCL or JSON, by a path such as Rules[key_prefix "app/"].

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
