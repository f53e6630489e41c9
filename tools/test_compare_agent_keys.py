"""Runs compare_agent_keys.py on a made-up program."""

import contextlib
import io
import json
import tempfile
import unittest
from pathlib import Path
from typing import Any

from compare_agent_keys import main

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


def compare(rows: dict[str, dict[str, Any]], source: str = SOURCE) -> tuple[int, list[str]]:
    """Returns the exit code and the printed lines for a checkout of version 1.5.2."""
    files = {"version/VERSION": "1.5.2-dev\n", "agent/config/a.go": source, "table.json": json.dumps({"keys": rows})}
    output = io.StringIO()
    with tempfile.TemporaryDirectory() as checkout:
        for name, text in files.items():
            path = Path(checkout, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
            exit_code = main([checkout], Path(checkout, "table.json"))
    return exit_code, output.getvalue().splitlines()


class Comparison(unittest.TestCase):
    def test_a_matching_table_has_no_differences(self) -> None:
        self.assertEqual(compare(ROWS), (0, ["Keys in Consul 1.5.2-dev: 8. Differences from table.json: 0."]))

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

    def test_an_unknown_type_is_an_error(self) -> None:
        exit_code, lines = compare(ROWS, SOURCE.replace("*bool", "*locks.Bolt"))

        self.assertEqual(exit_code, 2)
        self.assertIn("The type locks.Bolt is unknown.", lines[0])
