"""Tells site.yml its hosts. Like the action plugin, it only loads the code of the bundle that calls it."""

import runpy
from typing import Any

from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, terms: list[str], variables: Any = None, **kwargs: Any) -> Any:
        load = runpy.run_path(variables["playbook_dir"] + "/consulgen_deploy/load.py")["load"]
        with load("entry.ansible_version").explaining_errors(variables):
            return load("entry.ansible_plugin").list_hosts(variables, *terms)
