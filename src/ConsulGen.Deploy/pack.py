#!/usr/bin/env python3
"""Prints a tar archive with install.sh, a host's files and its secrets, for a deployment by hand.

Usage: pack.py [--new-cluster] HOST [SECRETS]
       pack.py --prometheus SECRETS

HOST is a name such as web1 or dc1/web1. SECRETS is the directory of `consulgen secrets`, not encrypted. With
--new-cluster, a server also gets the management token, from which the first leader creates it. With
--prometheus, the archive has the token and certificates that Prometheus needs, at their paths.
"""

import os
import runpy
import sys

if __name__ == "__main__":
    directory = os.path.dirname(os.path.abspath(__file__))
    archive = runpy.run_path(directory + "/consulgen_deploy/load.py")["load"]("archive")
    sys.exit(archive.main(directory, sys.argv[1:], __doc__))
