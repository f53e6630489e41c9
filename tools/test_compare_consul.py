"""Runs compare_consul.py on a made-up program."""

import contextlib
import io
import json
import tempfile
import unittest
from pathlib import Path
from typing import Any

from compare_consul import main

SOURCE = """
type decodeTarget struct {
	Kitchen `mapstructure:",squash"`
}

type Kitchen struct {
	// Cooks counts the staff.
	Cooks  *int             `mapstructure:"cooks" alias:"chefs" json:"-"` // at least one
	Ovens  Ovens            `mapstructure:"ovens"`
	Menus  map[string]*Menu `mapstructure:"menus"`
	Orders []map[string]any `mapstructure:"orders"`
	Hidden *struct{}        `mapstructure:"-"`

	Door struct {
		Locked *bool
	} `mapstructure:"door"`
}

type Ovens []Oven

type Oven struct {
	Timer *string `mapstructure:"timer"`
}

type Menu struct {
	Dishes []string `mapstructure:"dishes"`
}
"""
TYPES = {
    "chefs": "int",
    "door": "object",
    "door.Locked": "bool",
    "menus": "map<string,object>",
    "menus.*.dishes": "list<string>",
    "orders": "list<object>",
    "ovens": "list<object>",
    "ovens[].timer": "duration",
}
ROWS: dict[str, dict[str, Any]] = {
    "cooks": {"type": "int", "since": "1.0.0", "aliases": ["chefs"]},
    **{path: {"type": name, "since": "1.0.0"} for path, name in TYPES.items()},
}
STRUCTS = """
const (
	Menu string = "menu"
)

type MenuEntry struct {
	Dishes []Dish
	Hash uint64
}

type Dish struct {
	SidePrice int `alias:"side_price"`
}

func MakeConfigEntry() {
	case Menu:
		return &MenuEntry{}
}
"""
ENTRY_ROWS = {path: {"since": "1.0.0"} for path in ("menu.dishes", "menu.dishes[].side_price")}


def compare(
    rows: dict[str, dict[str, Any]], source: str = SOURCE, structs: str = STRUCTS, envoy: str = "1.12.3\n1.11.0\n"
) -> tuple[int, list[str]]:
    """Returns the exit code and the printed lines for a checkout of version 1.5.2."""
    files = {
        "version/VERSION": "1.5.2-dev\n",
        "agent/config/a.go": source,
        "agent/structs/a.go": structs,
        "envoyextensions/xdscommon/ENVOY_VERSIONS": envoy,
        "agent-keys.json": json.dumps({"keys": rows}),
        "config-entry-keys.json": json.dumps({"keys": ENTRY_ROWS}),
        "envoy-versions.json": json.dumps({"since": {"1.5.0": ["1.11", "1.12"], "1.6.0": ["1.12", "1.13"]}}),
    }
    output = io.StringIO()
    with tempfile.TemporaryDirectory() as checkout:
        for name, text in files.items():
            path = Path(checkout, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
            exit_code = main([checkout], Path(checkout))
    return exit_code, output.getvalue().splitlines()


class Comparison(unittest.TestCase):
    def test_a_matching_table_has_no_differences(self) -> None:
        self.assertEqual(compare(ROWS), (0, ["Differences between our tables and Consul 1.5.2-dev: 0."]))

    def test_it_prints_new_removed_and_changed_keys(self) -> None:
        source = SOURCE.replace('"timer"', '"clock"').replace("Locked *bool", "Locked *uint32")
        exit_code, lines = compare({**ROWS, "cooks": {"type": "int", "since": "1.0.0"}}, source)

        self.assertEqual(exit_code, 1)
        self.assertEqual(
            lines[:-1],
            [
                "new      ovens[].clock: string",
                "removed  ovens[].timer",
                "changed  cooks: int -> int, also called chefs",
                "changed  door.Locked: bool -> uint",
            ],
        )

    def test_it_misses_only_the_keys_of_the_version_of_the_checkout(self) -> None:
        rows = {
            "later": {"since": "1.5.3"},
            "gone": {"since": "1.0.0", "removed": "1.5.0"},
            "backported": {"since": "1.5.1, 1.6.4"},
            "backported_to_another_line": {"since": "1.4.9, 1.6.4"},
            "backported_to_enterprise": {"since": "1.5.1+ent, 1.6.4"},
        }
        _, lines = compare({**ROWS, **{path: {"type": "bool", **row} for path, row in rows.items()}})

        self.assertEqual(lines[:-1], ["removed  backported"])

    def test_it_compares_the_keys_of_entries_and_the_range_of_envoy(self) -> None:
        _, lines = compare(ROWS, structs=STRUCTS.replace("SidePrice", "Tip"), envoy="1.13.0\n1.11.0\n")

        self.assertEqual(
            lines[:-1],
            [
                "new      entry menu.dishes[].tip",
                "removed  entry menu.dishes[].sideprice",
                "changed  Envoy: 1.11 to 1.12 -> 1.11 to 1.13",
            ],
        )

    def test_an_unknown_type_is_an_error(self) -> None:
        exit_code, lines = compare(ROWS, SOURCE.replace("*bool", "*locks.Bolt"))

        self.assertEqual(exit_code, 2)
        self.assertIn("The type locks.Bolt is unknown.", lines[0])
