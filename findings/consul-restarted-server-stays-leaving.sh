#!/bin/sh
# Consul 1.7.3 (also seen with 1.21.4): after a restart that takes about 20 s, `consul members -wan` on the other
# servers keeps listing a healthy server as leaving. It never left, and `consul members` lists it as alive.
#
# The LAN pool misses the server first, and autopilot forces it out of both pools. The slower WAN pool still takes it
# for alive, so it only notes the intent to leave. The server comes back without hearing of that, and never refutes it.
#
# This affects you if you reboot a server without retry_join_wan, and a script or alert expects all WAN members alive.
#
# Run `consul force-leave` for the running server, without -prune. It hears of that leave, and joins again.
#
# Needs root, micromamba, unshare and ip. It takes three minutes, in a network namespace of its own.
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

start() { # NUMBER
    consul agent -server -bootstrap-expect 3 -node "node$1" -data-dir "data$1" -bind "127.0.0.$1" -client "127.0.0.$1" \
        -retry-join 127.0.0.1 -retry-interval 1s -hcl 'disable_update_check = true' >> "agent$1.log" 2>&1 &
}
status() { consul members "$@" 2> /dev/null | awk '/^node4/ { print $3 }'; }
await() { for _ in $(seq 90); do [ "$(status -wan)" = "$1" ] && return; sleep 1; done; return 1; }

for number in 1 2 3; do start "$number"; done
sleep 20 # One of these becomes the leader.
start 4
server=$!
await alive
sleep 30 # It becomes a voter.

kill -TERM "$server"
await leaving
sleep 3
start 4
sleep 90
echo 'expected: node4 is alive in both pools'
echo "actual:   LAN: $(status), WAN: $(status -wan)"
[ "$(status) $(status -wan)" = 'alive leaving' ]

consul force-leave node4
await alive
echo "after \`consul force-leave\`: LAN: $(status), WAN: $(status -wan)"
