"""Runs the tests of one module for EngineTests.cs, which counts them one by one.

Usage: python3 report.py MODULE FILE. FILE gets a JSON object from the ID of each test to its errors, which are
empty if it passed.
"""

import importlib
import json
import sys
import unittest
from pathlib import Path

texts = {}
for suite in unittest.defaultTestLoader.loadTestsFromModule(importlib.import_module(sys.argv[1])):
    for test in suite:
        result = unittest.TestSuite([test]).run(unittest.TestResult())
        # Each subtest that failed has an entry of its own.
        problems = result.errors + result.failures + result.skipped
        texts[test.id()] = "".join(f"{part}\n{text}\n" for part, text in problems)
Path(sys.argv[2]).write_text(json.dumps(texts))
