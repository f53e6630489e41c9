#!/usr/bin/env python3
"""Runs the engine without Ansible, for a bundle that has `deploy.api` and manages no host.

Usage: run.py VARIABLES.json

The file has the playbook's variables, such as consulgen_secrets and consulgen_api. consulgen_check stands for --check.
"""

import runpy
import sys
from pathlib import Path

if __name__ == "__main__":
    directory = Path(__file__).absolute().parent
    load = runpy.run_path(str(directory / "consulgen_deploy/load.py"))["load"]
    sys.exit(load("entry.standalone").main(directory.parent, sys.argv[1:], __doc__))
