"""Tells site.yml its hosts and steps. Like the action plugin, it only loads the code of the bundle that calls it."""

import runpy

from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):
    def run(self, terms, variables=None, **kwargs):
        plugin = runpy.run_path(variables["playbook_dir"] + "/consulgen_deploy/load.py")["load"]("plugin")
        return plugin.look_up(variables, *terms)
