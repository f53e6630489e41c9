#!/bin/sh
# Consul 1.7.3 (also seen with 1.22.7): a restarted server is a healthy voter and accepts writes, but the catalog keeps
# "passing" for a check that the server itself has as "critical", for more than ten seconds. The check runs each second.
#
# The server's first sync has failed, here because it couldn't reach the leader for a moment. It tries again only after
# 15 to 30 seconds, and reports no change of a check until then. Finding the leader doesn't shorten that, although
# finding a server does so for a client.
#
# This affects you if a rolling restart waits for autopilot and for some intervals of the checks, and then asks the
# catalog. It takes a broken server for healthy, and goes on to the next one.
#
# Ask the agent itself, at /v1/agent/checks.
#
# Needs root, micromamba, unshare, ip and curl. It takes a minute, in a network namespace of its own.
set -eu
if [ $# = 0 ]; then
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    micromamba create -q -y -p "$dir/env" -c conda-forge consul=1.7.3 > "$dir/log" 2>&1 || { cat "$dir/log"; exit 1; }
    PATH="$dir/env/bin:$PATH" unshare --net --pid --fork --kill-child sh "$0" "$dir"
    exit
fi
cd "$1"
consul version | head -n 1
ip link set lo up
# A rule must come before the table of local addresses.
ip rule add priority 100 lookup local
ip rule delete priority 0

start() { # NUMBER PORT OF THE CHECK
    consul agent -server -bootstrap-expect 3 -node "node$1" -data-dir "data$1" -bind "127.0.0.$1" -client "127.0.0.$1" \
        -retry-join 127.0.0.1 -retry-join 127.0.0.2 -retry-interval 1s -hcl 'disable_update_check = true' \
        -hcl "check { name = \"port\", tcp = \"127.0.0.$1:$2\", interval = \"1s\" }" >> "$1.log" 2>&1 &
}
get() { curl -s --noproxy '*' "127.0.0.3:8500/v1/$1"; }
status() { get "$1?filter=CheckID==port" | grep -o '"Status":"[a-z]*"' | cut -d '"' -f 4; }
await() { for _ in $(seq 240); do "$@" && return; sleep 0.25; done; return 1; }
catalog_has() { [ "$(status health/node/node3)" = "$1" ]; }
accepts_writes() { [ "$(curl -s --noproxy '*' -X PUT 127.0.0.3:8500/v1/kv/key)" = true ]; }
follows() { [ "$(get status/leader)" != '"127.0.0.3:8300"' ]; }
stop() { kill -TERM "$server"; wait "$server" || true; }

start 1 8600
start 2 8600
start 3 8600
server=$!
await catalog_has passing
# An election would start a sync, so the server must not lead when it restarts.
until follows; do
    stop
    sleep 15
    start 3 8600
    server=$!
    await accepts_writes
done

stop
ip rule add priority 1 from 127.0.0.3 ipproto tcp dport 8300 prohibit
start 3 1 # Nothing listens on this port.
await grep -q 'failed to sync remote state.*permission denied' 3.log
ip rule delete priority 1
await accepts_writes
sleep 10
answers="agent $(status agent/checks), catalog $(status health/node/node3)"
echo 'expected: agent critical, catalog critical'
echo "actual:   $answers"
[ "$answers" = 'agent critical, catalog passing' ]
await catalog_has critical
echo 'The catalog has caught up later.'
