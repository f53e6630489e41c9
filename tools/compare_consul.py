#!/usr/bin/env python3
"""Compares our tables with a checkout of Consul: agents' keys, the keys of config entries, and the range of Envoy.

Usage: tools/compare_consul.py CHECKOUT

It reads the structs in agent/config and agent/structs. For agents, it compares the names, types and aliases of the
keys, and for config entries the names. It doesn't see defaults, roles or reloads. The exit code is 1 if there are
differences, and 2 if it can't read the source.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

TABLES = Path(__file__).resolve().parents[1] / "src/ConsulGen.Core/Consul/Releases"

ROOT_STRUCT = "decodeTarget"  # Consul decodes each file into it.
# The table lists the keys of these structs only once, below `service` and `check`.
SHARED_STRUCTS = {"ServiceDefinition": "service", "CheckDefinition": "check"}
SIMPLE_TYPES = {
    "any": "any",
    "interface{}": "any",
    "bool": "bool",
    "float64": "float",
    "int": "int",
    "int32": "int",
    "int64": "int",
    "uint": "uint",
    "uint32": "uint",
    "uint64": "uint",
    "string": "string",
    "time.Time": "string",
}
# Structs of other packages, with the file that declares each.
FOREIGN_STRUCTS = {"consul.RaftBoltDBConfig": "agent/consul/config.go"}
# Consul sets these fields of a config entry itself. Each is folded as by `fold`.
INTERNAL_FIELDS = {"hash", "raftindex", "status"}
# Only Consul writes the first kind, and only Enterprise accepts the second.
SKIPPED_KINDS = {"bound-api-gateway", "inference-gateway"}

Version = tuple[int, ...]


class SourceError(Exception):
    """The source has a form that this script doesn't know."""


@dataclass(frozen=True)
class Field:
    """A field of a Go struct."""

    key: str  # Empty if the keys of its struct belong to the parent (`squash`).
    go_type: str  # Without `*`, such as "[]string".
    aliases: tuple[str, ...] = ()


@dataclass(frozen=True)
class Key:
    type: str  # As in the table, such as "list<string>". A duration is a string.
    aliases: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.type}, also called {' or '.join(self.aliases)}" if self.aliases else self.type


class GoTypes:
    """The types of Go files that gofmt has formatted."""

    def __init__(self, source: str) -> None:
        self.structs: dict[str, list[Field]] = {}
        self.other_types: dict[str, str] = {}  # such as "Ports": "[]Port"
        lines = (line.split("//")[0].strip() for line in source.splitlines())
        for line in lines:
            declaration = re.fullmatch(r"type (\w+) (.+)", line)
            if declaration is None:
                continue
            name, definition = declaration.groups()
            if definition == "struct {":
                self.structs[name] = self._read_fields(name, lines)[0]
            elif definition == "struct{}":
                self.structs[name] = []
            else:
                self.other_types[name] = definition

    def _read_fields(self, struct: str, lines: Iterator[str]) -> tuple[list[Field], str]:
        """Reads up to the struct's closing brace. Returns its fields, and the tags after the brace."""
        fields: list[Field] = []
        for line in lines:
            declaration, _, tags = line.partition("`")
            words = declaration.split()
            if words == ["}"]:
                return [field for field in fields if field.key != "-"], tags
            if not words:
                continue
            name, go_type = words[0], words[-1]  # An embedded struct has only one word.
            if words[1:] == ["struct", "{"]:
                go_type = f"{struct}.{name}"
                self.structs[go_type], tags = self._read_fields(go_type, lines)
            fields.append(create_field(name, go_type, tags))
        raise SourceError(f"The struct {struct} has no end.")

    def list_keys(self, struct: str, prefix: str = "") -> dict[str, Key]:
        """Returns the keys of a struct and of its children, by their paths in the table."""
        if struct not in self.structs:
            raise SourceError(f"agent/config has no struct {struct}.")
        keys = {}
        for field in self.structs[struct]:
            if not field.key:
                keys.update(self.list_keys(field.go_type, prefix))
                continue
            path = prefix + field.key
            keys[path] = Key(self._name_type(field.go_type), field.aliases)
            keys.update(self._list_children(field.go_type, path))
        return keys

    def _list_children(self, go_type: str, path: str) -> dict[str, Key]:
        go_type = self.other_types.get(go_type, go_type)
        if go_type.startswith("[]"):
            return self._list_children(go_type.removeprefix("[]"), path + "[]")
        if go_type.startswith("map[string]"):
            return self._list_children(go_type.removeprefix("map[string]"), path + ".*")
        is_listed_elsewhere = go_type in SHARED_STRUCTS and path != SHARED_STRUCTS[go_type]
        if go_type in self.structs and not is_listed_elsewhere:
            return self.list_keys(go_type, path + ".")
        return {}

    def _name_type(self, go_type: str) -> str:
        go_type = self.other_types.get(go_type, go_type)
        if go_type in ("[]map[string]any", "[]map[string]interface{}"):
            return "list<object>"  # In the table, an object without rows for its keys accepts any keys.
        if go_type.startswith("[]"):
            item = go_type.removeprefix("[]")
            return f"list<{SHARED_STRUCTS.get(item) or self._name_type(item)}>"
        if go_type.startswith("map[string]"):
            return f"map<string,{self._name_type(go_type.removeprefix('map[string]'))}>"
        if go_type in SHARED_STRUCTS:
            return f"object<{SHARED_STRUCTS[go_type]}>"
        if go_type in self.structs:
            return "object"
        if go_type in SIMPLE_TYPES:
            return SIMPLE_TYPES[go_type]
        raise SourceError(f"The type {go_type} is unknown. Add it to SIMPLE_TYPES or FOREIGN_STRUCTS.")


def create_field(name: str, go_type: str, tags: str) -> Field:
    values = dict(re.findall(r'(\w+):"([^"]*)"', tags))
    key, *options = values.get("mapstructure", "").split(",")
    aliases = tuple(sorted(values["alias"].split(","))) if "alias" in values else ()
    return Field("" if "squash" in options else key or name, go_type.replace("*", ""), aliases)


def read_source(checkout: Path) -> dict[str, Key]:
    """Returns the keys that the checkout's agent decodes."""
    types = GoTypes(read_package(checkout / "agent/config"))
    used_types = {field.go_type for fields in types.structs.values() for field in fields}
    for name in used_types.intersection(FOREIGN_STRUCTS):
        package = GoTypes((checkout / FOREIGN_STRUCTS[name]).read_text(encoding="utf-8"))
        types.structs[name] = package.structs[name.partition(".")[2]]
    return types.list_keys(ROOT_STRUCT)


def parse_version(text: str) -> Version:
    """Returns the three numbers at the start of a text such as 1.22.0-dev."""
    match = re.match(r"(\d+)\.(\d+)\.(\d+)", text)
    if match is None:
        raise SourceError(f"`{text}` is not a version of Consul.")
    return tuple(int(number) for number in match.groups())


def is_known_to(row: Mapping[str, Any], version: Version) -> bool:
    """Whether the community edition of this version has the key, as `AgentKey.IsKnownTo` decides."""
    if "removed" in row and version >= parse_version(row["removed"]):
        return False
    releases = row["since"].split(", ")
    for release in releases:
        first = parse_version(release)
        covers_line = release == releases[-1] or first[:2] == version[:2]
        if covers_line and version >= first and not release.endswith("+ent"):
            return True
    return False


def select_keys(rows: Mapping[str, Mapping[str, Any]], version: Version) -> dict[str, Key]:
    """Returns the keys that the table gives this version."""
    return {
        path: Key(row["type"].replace("duration", "string"), tuple(sorted(row.get("aliases", []))))
        for path, row in rows.items()
        if is_known_to(row, version)
    }


def list_differences(table: Mapping[str, Key], source: Mapping[str, Key]) -> list[str]:
    # An alias can have a row of its own, which says since when it is deprecated.
    aliases = {path[: path.rfind(".") + 1] + alias for path, key in source.items() for alias in key.aliases}
    new = [f"new      {path}: {source[path]}" for path in sorted(source.keys() - table.keys())]
    removed = [f"removed  {path}" for path in sorted(table.keys() - source.keys() - aliases)]
    changed = [
        f"changed  {path}: {table[path]} -> {source[path]}"
        for path in sorted(table.keys() & source.keys())
        if table[path] != source[path]
    ]
    return new + removed + changed


def read_package(directory: Path) -> str:
    files = sorted(directory.glob("*.go"))
    return "\n".join(file.read_text(encoding="utf-8") for file in files if not file.name.endswith("_test.go"))


def fold(path: str) -> str:
    """Returns one spelling for a key of a config entry, which Consul accepts in CamelCase and with underscores."""
    return path.lower().replace("_", "")


def list_entry_paths(types: GoTypes, go_type: str, path: str) -> Iterator[str]:
    """Yields the folded paths below a value of this type. An embedded struct adds its keys to its parent."""
    go_type = types.other_types.get(go_type, go_type).replace("*", "")
    if go_type.startswith("[]"):
        yield from list_entry_paths(types, go_type.removeprefix("[]"), path + "[]")
    elif go_type.startswith("map[string]"):
        yield from list_entry_paths(types, go_type.removeprefix("map[string]"), path + ".*")
    for field in types.structs.get(go_type, []):
        name = fold(field.key)
        if name in INTERNAL_FIELDS or field.go_type.startswith("acl.") or field.key[:1].islower():
            continue
        if name:
            yield f"{path}.{name}"
        yield from list_entry_paths(types, field.go_type, f"{path}.{name}" if name else path)


def compare_entry_keys(checkout: Path, rows: Mapping[str, Mapping[str, Any]], version: Version) -> list[str]:
    """Returns the differences in the names of keys. Enterprise has more keys than the source shows."""
    source = read_package(checkout / "agent/structs")
    types = GoTypes(source)
    constants = dict(re.findall(r'(?m)^\t(\w+) +(?:string +)?= "([a-z-]+)"$', source))
    structs = {constants[name]: struct for name, struct in re.findall(r"case (\w+):\s+return &(\w+Entry)\{", source)}
    if not structs:
        raise SourceError("agent/structs has no function MakeConfigEntry.")
    known = {fold(path): row for path, row in rows.items() if is_known_to(row, version)}
    kinds = {path.partition(".")[0] for path in rows}
    found = {path for kind in kinds & structs.keys() for path in list_entry_paths(types, structs[kind], kind)}
    # Each kind accepts these two keys, even if its struct has no field for them.
    found |= {f"{kind}.{key}" for kind in kinds for key in ("kind", "name")} & known.keys()
    required = {path for path, row in known.items() if not row.get("enterprise")}
    return [
        *(f"new      entry {kind}" for kind in sorted(structs.keys() - kinds - SKIPPED_KINDS)),
        *(f"new      entry {path}" for path in sorted(found - known.keys())),
        *(f"removed  entry {path}" for path in sorted(required - found)),
    ]


def compare_envoy(checkout: Path, ranges: Mapping[str, list[str]], version: Version) -> list[str]:
    directory = checkout / "envoyextensions/xdscommon"
    file = directory / "ENVOY_VERSIONS"
    # Older versions have the list in the Go code.
    text = (file if file.exists() else directory / "proxysupport.go").read_text(encoding="utf-8")
    minors = [int(minor) for minor in re.findall(r'(?m)^(?:\t")?1\.(\d+)\.\d+', text)]
    if not minors:
        raise SourceError(f"{directory} lists no version of Envoy.")
    found = [f"1.{min(minors)}", f"1.{max(minors)}"]
    known = [envoy for since, envoy in ranges.items() if parse_version(since) <= version][-1]
    return [] if known == found else [f"changed  Envoy: {' to '.join(known)} -> {' to '.join(found)}"]


def main(arguments: list[str], tables: Path = TABLES) -> int:
    if len(arguments) != 1:
        print(__doc__, file=sys.stderr)
        return 2

    def read_table(name: str) -> Any:
        return json.loads((tables / name).read_text(encoding="utf-8"))

    checkout = Path(arguments[0])
    try:
        release = (checkout / "version/VERSION").read_text(encoding="utf-8").strip()
        version = parse_version(release)
        differences = [
            *list_differences(select_keys(read_table("agent-keys.json")["keys"], version), read_source(checkout)),
            *compare_entry_keys(checkout, read_table("config-entry-keys.json")["keys"], version),
            *compare_envoy(checkout, read_table("envoy-versions.json")["since"], version),
        ]
    except (OSError, SourceError) as error:
        print(f"Can't read Consul's source in {checkout}: {error}", file=sys.stderr)
        return 2

    for difference in differences:
        print(difference)
    print(f"Differences between our tables and Consul {release}: {len(differences)}.")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
