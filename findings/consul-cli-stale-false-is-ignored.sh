#!/bin/sh
# Consul 1.7.3: with discovery_max_stale, "consul catalog services -stale=false" succeeds although there is no leader.
#
# The option sends nothing to the agent, so the agent's own default applies, and any server may answer. The HTTP API
# has the parameter "leader" to override that, but the command has no option for it. The source of 1.22.7 is the same.
#
# This affects you if a script or a unit takes that command as proof that the cluster works, and someone later sets
# discovery_max_stale. The command then prints "consul", and exits with 0.
#
# Read keys instead, as "consul kv get -keys" does. That fails with status 500.
#
# Needs micromamba, curl, and the ports 18300 to 18500 on 127.0.0.1 and 127.0.0.2.
set -eu
dir=$(mktemp -d)
first='' second=''
# shellcheck disable=SC2086 # one of the two can be empty
trap 'kill -9 $first $second; wait; rm -rf "$dir"' EXIT
cd "$dir"

micromamba create -q -y -p "$dir/env" -c conda-forge consul=1.7.3 > install.log 2>&1 || { cat install.log; exit 1; }
consul=$dir/env/bin/consul
"$consul" version | head -n 1
export CONSUL_HTTP_ADDR=127.0.0.1:18500

start_server() { # NUMBER
    "$consul" agent -server -bootstrap-expect 2 -node "s$1" -data-dir "s$1" -bind "127.0.0.$1" -client "127.0.0.$1" \
        -retry-join 127.0.0.1:18301 -retry-join 127.0.0.2:18301 -retry-interval 1s \
        -hcl 'discovery_max_stale = "10m" disable_update_check = true
            ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = 18500 dns = -1 }' > "s$1.log" 2>&1 &
}

wait_until() { # COMMAND...
    for _ in $(seq 60); do
        if "$@" > /dev/null 2>&1; then return; fi
        sleep 1
    done
    exit 1
}

lists_consul() { "$consul" catalog services | grep -x consul; }
has_no_leader() { [ "$(curl -s "$CONSUL_HTTP_ADDR/v1/status/leader?stale")" = '""' ]; }

start_server 1 && first=$!
start_server 2 && second=$!
wait_until lists_consul
kill -9 "$second"
second=''
wait_until has_no_leader

services=$("$consul" catalog services -stale=false 2>&1) || true
from_leader=$(curl -s "$CONSUL_HTTP_ADDR/v1/catalog/services?leader")
keys=$("$consul" kv get -keys nothing/ 2>&1) || true

echo "Expected: each request fails without a leader"
echo "Actual, catalog services -stale=false: $services"
echo "Actual, /v1/catalog/services?leader: $from_leader"
echo "Actual, kv get -keys: $keys"

[ "$services" = consul ] && echo "$from_leader" | grep -q 'No cluster leader' &&
    echo "$keys" | grep -q 'response code: 500'
