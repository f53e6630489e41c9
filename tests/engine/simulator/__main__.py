"""Usage, in tests/engine: PYTHONPATH=../../src/engine python3 -m simulator DIRECTORY

DIRECTORY has the bundles. `run.py --fixtures DIR` builds them into DIR/simulator.
"""

import argparse
import sys
from pathlib import Path

from . import history, pools

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("directory", type=Path)
parser.add_argument("--deployments", type=int, default=300)
parser.add_argument("--seed", type=int, default=0, help="of the first story")
parser.add_argument("--federation", action="store_true", help="tell stories of three datacenters")
parser.add_argument("--pools", action="store_true", help="simulate clusters with pools")
arguments = parser.parse_args()
failures = 0
invent = history.invent_federation_events if arguments.federation else history.invent_events
stories = (pools.PoolStory, pools.invent_events) if arguments.pools else (history.Story, invent)
for _, report in history.simulate(arguments.directory.absolute(), arguments.seed, arguments.deployments, *stories):
    failures += 1
    print(report, end="\n\n", flush=True)
print(f"{arguments.deployments} deployments, {failures} stories with a broken promise")
sys.exit(1 if failures else 0)
