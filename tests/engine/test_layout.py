"""The engine's imports go in one direction, and only steps get the whole run, as docs/contributing/engine.md says."""

import ast
import graphlib
import unittest
from pathlib import Path

import consulgen_deploy

ROOT = Path(consulgen_deploy.__file__).parent
# Each imports only itself and those after it.
LAYERS = "entry workflows commands output phases run policy objects hosts consul model".split()
DECIDING_VERBS = ("decide_", "find_", "list_", "describe_", "is_", "has_", "may_", "needs_", "can_", "format_")


def list_imports(path):
    """Yields each module of the engine that the file imports, as the parts of its name."""
    package = path.relative_to(ROOT).parts[:-1]
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = (*package[: len(package) - node.level + 1], *(node.module.split(".") if node.module else []))
            if ROOT.joinpath(*base).is_dir():
                yield from ((*base, alias.name) for alias in node.names)
            else:
                yield base


def list_functions_that_take(type_name):
    """Yields the name of each top-level function with a parameter of this type."""
    for path in ROOT.rglob("*.py"):
        for node in ast.parse(path.read_text()).body:
            if isinstance(node, ast.FunctionDef):
                types = [ast.unparse(argument.annotation) for argument in node.args.args]
                if type_name in types:
                    yield node.name


IMPORTS = {path.relative_to(ROOT).with_suffix("").parts: set(list_imports(path)) for path in ROOT.rglob("*.py")}


class Layout(unittest.TestCase):
    def test_imports_go_downwards(self):
        pairs = [(module, other) for module, others in IMPORTS.items() for other in others]
        self.assertEqual([pair for pair in pairs if LAYERS.index(pair[1][0]) < LAYERS.index(pair[0][0])], [])

    def test_imports_have_no_cycle(self):
        graphlib.TopologicalSorter(IMPORTS).prepare()  # Its error names the cycle.

    def test_a_function_that_decides_or_reads_does_not_get_the_run(self):
        names = list(list_functions_that_take("Run"))
        self.assertIn("change_hosts", names)
        self.assertEqual([name for name in names if name.startswith((*DECIDING_VERBS, "read_"))], [])

    def test_a_function_that_decides_gets_no_connection(self):
        names = [name for kind in ("Connections", "Api", "Scope") for name in list_functions_that_take(kind)]
        self.assertIn("read_peers", names)
        self.assertEqual([name for name in names if name.startswith(DECIDING_VERBS)], [])
