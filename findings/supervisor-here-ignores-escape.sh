#!/usr/bin/env bash
# supervisor 4.2.5 (Debian's 4.2.5-1) rejects the escaped text %%(here)s in an included file.
#
# A doubled percent sign stands for a literal one, and %%(program_name)s arrives as %(program_name)s. But supervisor
# first replaces each %(here)s by plain search, so %%(here)s becomes a percent sign and a path. Output seen:
#
#   program_name: %(program_name)s
#   here: Error: Format string 'A="%/tmp/…"' for 'environment' is badly formatted: unsupported format character '/' …
#
# This affects you if you generate supervisor's files, and double each percent sign of a value.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
cd "$work"
apt-get download -qq supervisor=4.2.5-1
dpkg -x supervisor_*.deb root
printf '%s\n' '[supervisord]' '[include]' 'files=program.conf' >supervisord.conf

read_value() { # NAME
    printf '%s\n' '[program:a]' 'command=/bin/true' "environment=A=\"%%($1)s\"" >program.conf
    PYTHONPATH=root/usr/lib/python3/dist-packages /usr/bin/python3 -W ignore -c '
from supervisor.options import ServerOptions
options = ServerOptions()
options.realize(["-c", "supervisord.conf"])
print(options.process_group_configs[0].process_configs[0].environment["A"])' 2>&1 | sed -n 1p || true
}

other=$(read_value program_name)
here=$(read_value here)
printf 'program_name: %s\nhere: %s\n' "$other" "$here"
[[ $other == '%(program_name)s' && $here == *"unsupported format character '/'"* ]]
