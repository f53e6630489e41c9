"""Runs a task of site.yml. Ansible uses the first bundle's plugins for all bundles of a run, so they have no logic."""

import runpy
from typing import Any

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):  # type: ignore[misc]
    def run(self, tmp: Any = None, task_vars: Any = None) -> Any:
        super().run(tmp, task_vars)
        load = runpy.run_path(task_vars["playbook_dir"] + "/consulgen_deploy/load.py")["load"]
        with load("entry.ansible_version").explaining_errors(task_vars):
            return load("entry.ansible_plugin").run_task(self, task_vars)
