#!/bin/sh
# Consul 1.7.3 (also seen with 1.21.4): after the RPC port of another datacenter was closed for a while, requests to it
# keep failing for up to three minutes, although the port is open again. We saw 167 s, and 129 s.
#
# A server pings the servers of each other datacenter every two to three minutes. If none answers, it marks the
# datacenter as offline, and sends it no request until the next of these rounds. Gossip works all the time, so
# `consul members -wan` shows nothing, and no event ends the mark early.
#
# This affects you if you repair a firewall rule, and then test the repair, or wait for replication with a timeout.
#
# Wait for three minutes, or restart the server that asks.
#
# Needs root, micromamba, curl, unshare and ip. It takes five minutes, in a network namespace of its own.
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
for number in 1 2; do
    address=127.0.0.$number
    consul agent -server -bootstrap -node "server$number" -datacenter "dc$number" -data-dir "data$number" \
        -bind "$address" -client "$address" -retry-join-wan 127.0.0.1 -hcl 'disable_update_check = true' \
        > "agent$number.log" 2>&1 &
done

ask() { curl -s -m 30 'http://127.0.0.1:8500/v1/catalog/nodes?dc=dc2'; }
await() { for _ in $(seq 240); do ask | grep -q "$1" && return; sleep 1; done; return 1; } # TEXT
await server2

# Rules are tried in order, and the first one would deliver all local packets.
ip rule add priority 2 lookup local && ip rule delete priority 0
ip rule add priority 1 to 127.0.0.2 ipproto tcp dport 8300 prohibit
await 'Remote DC has no server currently reachable'
ip rule delete priority 1

start=$(date +%s)
curl -s -m 1 -o /dev/null telnet://127.0.0.2:8300 < /dev/null || [ $? = 28 ] # The port accepts a connection again.
answer=$(ask)
await server2
seconds=$(($(date +%s) - start))
echo 'expected: the next request works'
echo "actual:   \"$answer\", and the first one that works after $seconds s"
[ "$seconds" -gt 60 ]
