"""Imports consul_pool.py, which runs alone on the machines of pools, and is no part of the engine's package."""

import importlib
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "src/engine/pool"))
consul_pool = importlib.import_module("consul_pool")
