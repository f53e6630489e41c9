"""A server's copy of the deployment state."""

import json
from typing import List

from .relay_answers import Json
from .relay_files import DIRECTORY, read_file, replace_file
from .relay_lock import open_lock


def write_state(agent: Json, parts: Json, known: Json, run: str) -> List[str]:
    """Replaces these parts of the deployment state.

    Writes nothing if another run has changed a part, and returns the names of those.
    """
    path = "{}/{}.deployment".format(DIRECTORY, agent["bundle"])
    with open_lock(agent["bundle"]):
        stored = parse_parts(read_file(agent, path))
        conflicts = list_conflicts(stored, known, run)
        if parts and not conflicts:
            replace_file(path, json.dumps(dict(stored, **parts)))
    return conflicts


def parse_parts(text: str) -> Json:
    """Returns the parts in a copy of the state, or none if the text is damaged."""
    try:
        parts = json.loads(text)
        return {name: {key: part[key] for key in ("serial", "run", "data")} for name, part in parts.items()}
    except (AttributeError, KeyError, TypeError, ValueError):
        return {}


def list_conflicts(stored: Json, known: Json, run: str) -> List[str]:
    """Returns the names of the stored parts that another run has written since this run has read them.

    `known` has the serial number and the run of each part, as this run has read it.
    """
    others = {name: part for name, part in stored.items() if part["run"] != run}
    return sorted(name for name, part in others.items() if [part["serial"], part["run"]] != known.get(name))
