"""Imports this package under a name of its own, so that one Ansible run can have bundles of different versions."""

import hashlib
import importlib
import os
import sys
import types


def load(module: str) -> types.ModuleType:
    """Imports a module such as "entry.standalone". It writes no bytecode, because the bundle must stay unchanged."""
    directory = os.path.dirname(os.path.abspath(__file__))
    name = "consulgen_" + hashlib.sha256(os.fsencode(directory)).hexdigest()[:12]
    if name not in sys.modules:
        sys.modules[name] = types.ModuleType(name)
        sys.modules[name].__path__ = [directory]
    skipped_bytecode = sys.dont_write_bytecode
    sys.dont_write_bytecode = True
    try:
        return importlib.import_module(f"{name}.{module}")
    finally:
        sys.dont_write_bytecode = skipped_bytecode
