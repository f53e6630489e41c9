#!/bin/sh
# Consul 1.7.3 (also seen with 1.22.7): if two agents join within half a second, serf/local.snapshot in the data
# directory lacks the second one for as long as the cluster is quiet, although `consul members` shows it as alive.
#
# Serf buffers the file. It writes the buffer with the next line that comes more than 500 ms after the last write, and
# no timer does that. Any later event, such as `consul event`, brings the file up to date.
#
# This affects you if you read the members from that file, for example because you have no token.
#
# Ask the agent.
#
# Needs root, micromamba, unshare and ip. It takes a minute, in a network namespace of its own.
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

start() { # ADDRESS OPTION...
    consul agent -node "node${1##*.}" -data-dir "data${1##*.}" -client "$1" -hcl 'disable_update_check = true' \
        -bind "$@" > "$1.log" 2>&1 &
    for _ in $(seq 60); do consul members -http-addr "$1:8500" > /dev/null 2>&1 && return; sleep 0.5; done
    return 1
}
count_alive() { consul members | grep -c ' alive '; }
count_saved() { grep -c '^alive: ' data1/serf/local.snapshot; }

start 127.0.0.1 -server -bootstrap
for _ in $(seq 60); do consul kv put key value > /dev/null 2>&1 && break; sleep 0.5; done

# Gossip about the joins can cause another line a moment later, so this tries up to five pairs.
for first in 2 4 6 8 10; do
    start "127.0.0.$first"
    start "127.0.0.$((first + 1))"
    sleep 2
    consul join "127.0.0.$first" "127.0.0.$((first + 1))" > /dev/null
    sleep 30
    [ "$(count_saved)" = "$(count_alive)" ] || break
done
alive=$(count_alive) saved=$(count_saved)
echo "expected: $alive members are alive, and $alive are saved after 30 s"
echo "actual:   $alive members are alive, and $saved are saved after 30 s"
[ "$saved" = $((alive - 1)) ]

consul event -name anything > /dev/null
sleep 2
echo "after an event, $(count_saved) are saved"
[ "$(count_saved)" = "$alive" ]
