#!/bin/sh
# Consul 1.7.3 (also seen with 1.21.4): if you run `consul force-leave -prune` before gossip has noticed that an agent
# is gone, and it comes back in time, `consul members` never lists it again. It runs, and registers in the catalog,
# but without the check serfHealth. Without -prune, it is alive again at once.
#
# Serf erases the member from its list, but the failure detector below Serf keeps it. That one reports a join only for
# a node that it has declared dead. In the WAN pool, that takes 30 s or more, so a restarted server easily gets there.
#
# This affects you if a script stops or reinstalls an agent, prunes it, and starts it under the same name and address.
#
# Prune only members with the status failed. To get one back, run `consul leave` on it, and start it again.
#
# Needs root, micromamba, curl, unshare and ip. It takes two minutes, in a network namespace of its own.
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

start() { # NUMBER [OPTIONS]. The LAN pool gets the timing of the WAN pool, so that two agents are enough.
    number=$1 && shift
    consul agent -node "node$number" -data-dir "data$number" -bind "127.0.0.$number" -client "127.0.0.$number" \
        -retry-join 127.0.0.1 -hcl 'disable_update_check = true' \
        -hcl 'gossip_lan { probe_interval = "5s" suspicion_mult = 6 }' "$@" >> "agent$number.log" 2>&1 &
}
await() { for _ in $(seq 60); do consul "$@" 2> /dev/null | grep -q node2 && return; sleep 1; done; return 1; }
list() { consul "$@" | awk 'NR > 1 { print $1 }' | xargs; }

start 1 -server -bootstrap
sleep 2
start 2
client=$!
await catalog nodes

kill -KILL "$client"
consul force-leave -prune node2
start 2
sleep 60
members=$(list members) nodes=$(list catalog nodes)
echo 'expected: node1 node2 are members, and in the catalog'
echo "actual:   members: $members, catalog: $nodes, checks of node2: $(curl -s 127.0.0.1:8500/v1/health/node/node2)"
[ "$members" = node1 ] && [ "$nodes" = 'node1 node2' ]

consul leave -http-addr 127.0.0.2:8500
sleep 5
start 2
await members
echo "after \`consul leave\` and a start, the members are: $(list members)"
