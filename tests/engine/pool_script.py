"""Imports consul_pool.py, which is one of the generator's files, and no part of the engine's package."""

import importlib
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "src/ConsulGen.Core/Bundles/Pools"))
consul_pool = importlib.import_module("consul_pool")
