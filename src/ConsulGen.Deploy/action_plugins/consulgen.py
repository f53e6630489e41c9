"""Runs a task of site.yml. Ansible uses the first bundle's plugins for all bundles of a run, so they have no logic."""

import runpy

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        plugin = runpy.run_path(task_vars["playbook_dir"] + "/consulgen_deploy/load.py")["load"]("plugin")
        return plugin.run_task(self, task_vars)
