#!/bin/sh
# Consul 1.7.3 (also seen with 1.22.7): after a server has restarted, the next write through a quiet client fails with
# "rpc error making call: stream closed", although the server is back and accepts writes. The second write works.
#
# The client keeps its dead connection until a request uses it. In 1.7.3, a read fails in the same way.
# Its coordinate updates usually find the dead connection first, so this script turns them off.
#
# This affects you if a script restarts servers, waits until they are healthy, and then writes through a client.
#
# Repeat the request.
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

start() { # ADDRESS OPTION...
    consul agent -node "node${1##*.}" -data-dir "data$1" -client "$1" -retry-interval 1s \
        -hcl 'disable_update_check = true, disable_coordinates = true, performance { raft_multiplier = 1 }' \
        -bind "$@" >> "$1.log" 2>&1 &
}
write() { curl -s --noproxy '*' -X PUT -d value "$1:8500/v1/kv/key"; }
await() { for _ in $(seq 60); do [ "$(write "$1")" = true ] && return; sleep 0.5; done; return 1; }
restart_server() {
    sleep 8 # The client has synced its state, and is quiet.
    kill -TERM "$server"
    wait "$server" || true
    start 127.0.0.1 -server -bootstrap
    server=$!
    await 127.0.0.1
}

start 127.0.0.1 -server -bootstrap
server=$!
start 127.0.0.2 -retry-join 127.0.0.1
await 127.0.0.2

restart_server
answers="$(write 127.0.0.2); $(write 127.0.0.2)"
echo 'expected: true; true'
echo "actual:   $answers"
[ "$answers" = 'rpc error making call: stream closed; true' ]

restart_server
answers="$(curl -s --noproxy '*' '127.0.0.2:8500/v1/kv/key?raw'); $(write 127.0.0.2)"
echo "a read, and then a write: $answers"
[ "$answers" = 'rpc error making call: stream closed; true' ]
