#!/bin/sh
# The env of uutils 0.0.17, the Rust coreutils, starts its program as a child. GNU's env becomes that program.
#
# A service manager therefore takes env for the service, and sends it the signal for a reload. env dies of it, and the
# program never gets it. systemd then kills the program, logs "Deactivated successfully", and doesn't restart it with
# Restart=on-failure. We saw that with Debian 13's uutils 0.0.30, where `systemctl reload` stopped a Consul server.
#
# This affects you if a unit has `ExecStart=/usr/bin/env NAME=VALUE consul agent`. Use Environment=, or a shell's exec.
#
# Output:
#   GNU:    exit code 0, reloaded
#   uutils: exit code 129, not reloaded
#
# Needs Debian 12.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

apt-get -qq -o APT::Sandbox::User=root download rust-coreutils=0.0.17-2
dpkg -x rust-coreutils_*.deb .
usr/bin/coreutils env --version

cat > service.sh <<'EOF'
result='not reloaded'
trap 'result=reloaded' HUP
touch started
until [ -e signaled ]; do sleep 0.1; done
echo "$result" > result
EOF

# Starts the service through the given env, and signals the process that it has started.
reload_through() {
    rm -f started signaled result
    "$@" NAME=value sh service.sh &
    until [ -e started ]; do sleep 0.1; done
    kill -HUP $!
    touch signaled
    status=0
    wait $! 2> /dev/null || status=$?
    until [ -s result ]; do sleep 0.1; done
    echo "exit code $status, $(cat result)"
}

gnu=$(reload_through env)
uutils=$(reload_through usr/bin/coreutils env)
echo "GNU:    $gnu"
echo "uutils: $uutils"

[ "$gnu" = 'exit code 0, reloaded' ] && [ "$uutils" = 'exit code 129, not reloaded' ]
