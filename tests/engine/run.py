#!/usr/bin/env python3
"""Runs the engine's tests, on bundles and secrets that a built ConsulGen writes."""

from __future__ import annotations

import argparse
import os
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ENGINE = HERE.parents[1] / "src/engine"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the path of consulgen. The native binary is much faster.")
    parser.add_argument("tests", nargs="*", help="modules, classes or methods, such as test_restart. Default: all")
    parser.add_argument("--fixtures", type=Path, help="keep the bundles in this directory, or use those that it has")
    parser.add_argument("--counts", type=Path, help="write the numbers of tests to this file, in the form of TRX")
    arguments = parser.parse_args()
    program, counts = arguments.program.absolute(), arguments.counts and arguments.counts.absolute()
    names = arguments.tests or sorted(path.stem for path in HERE.glob("test_*.py"))
    sys.path.append(str(ENGINE))
    sys.pycache_prefix = str(HERE.parents[1] / "artifacts/pycache")
    with tempfile.TemporaryDirectory() as scratch:
        fixtures = (arguments.fixtures or Path(scratch)).absolute()
        os.environ.update(ENGINE_FIXTURES=str(fixtures), PYTHONPATH=str(ENGINE), PYTHONPYCACHEPREFIX=sys.pycache_prefix)
        os.chdir(HERE)
        build_fixtures(program, fixtures, with_plan_cases=any(name.startswith("test_plan_cases") for name in names))
        result = unittest.TextTestRunner().run(unittest.defaultTestLoader.loadTestsFromNames(names))
    # A skipped test counts as failed. Each subtest with a problem has an entry of its own.
    failed = {getattr(test, "test_case", test).id() for test, _ in result.errors + result.failures + result.skipped}
    if counts:
        total = result.testsRun
        counts.parent.mkdir(parents=True, exist_ok=True)
        counts.write_text(f'<Counters total="{total}" executed="{total}" passed="{total - len(failed)}" />\n')
    return 1 if failed or not result.testsRun else 0


def build_fixtures(program: Path, directory: Path, with_plan_cases: bool) -> None:
    import plan_fixtures
    from simulator import commits

    if not (directory / "simulator").exists():
        commits.build(program, directory / "simulator")
    if with_plan_cases and not (directory / "plan").exists():
        plan_fixtures.build(program, directory / "plan")


if __name__ == "__main__":
    sys.exit(main())
