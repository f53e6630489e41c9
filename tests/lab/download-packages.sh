#!/usr/bin/env bash
# Downloads Debian packages, and those that they need and this machine lacks. It installs nothing.
#
#   tests/lab/download-packages.sh DIRECTORY PACKAGE...
set -euo pipefail
cd -- "${1:?Name a directory, and packages.}"
apt-get --simulate --no-install-recommends --reinstall install "${@:2}" |
    awk '$1 == "Inst" { print $2 }' |
    xargs apt-get -q download
