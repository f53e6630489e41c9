"""The engine's imports go in one direction, as docs/engine.md says."""

import ast
import graphlib
import unittest
from pathlib import Path

import consulgen_deploy

ROOT = Path(consulgen_deploy.__file__).parent
# Each imports only itself and those after it.
LAYERS = "entry workflows commands output phases run policy objects hosts consul model".split()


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


IMPORTS = {path.relative_to(ROOT).with_suffix("").parts: set(list_imports(path)) for path in ROOT.rglob("*.py")}


class Layout(unittest.TestCase):
    def test_imports_go_downwards(self):
        pairs = [(module, other) for module, others in IMPORTS.items() for other in others]
        self.assertEqual([pair for pair in pairs if LAYERS.index(pair[1][0]) < LAYERS.index(pair[0][0])], [])

    def test_imports_have_no_cycle(self):
        graphlib.TopologicalSorter(IMPORTS).prepare()  # Its error names the cycle.
