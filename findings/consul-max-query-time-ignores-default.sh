#!/bin/sh
# Consul 1.7.3: max_query_time doesn't limit a blocking query that has no "wait" parameter.
#
# The documentation calls max_query_time the longest time that a blocking query can wait. But Consul applies it only to
# the caller's "wait". A query without "wait" blocks for default_query_time, 5 minutes by default, even if that is
# longer. Consul 1.21.4 behaves the same.
#
# This affects you if you lower max_query_time to stay below the idle timeout of a load balancer. Callers without "wait"
# still run into that timeout.
#
# Lower default_query_time too.
#
# Needs micromamba, curl, and the ports 18300 to 18500 on 127.0.0.1.
set -eu
dir=$(mktemp -d)
agent=''
trap '[ -z "$agent" ] || kill -9 "$agent"; rm -rf "$dir"' EXIT
cd "$dir"

micromamba create -q -y -p "$dir/env" -c conda-forge consul=1.7.3 > install.log 2>&1 || { cat install.log; exit 1; }
env/bin/consul version | head -n 1
env/bin/consul agent -server -bootstrap -data-dir data -bind 127.0.0.1 -hcl 'disable_update_check = true
    ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = 18500 dns = -1 }
    max_query_time = "2s" default_query_time = "10s"' > agent.log 2>&1 &
agent=$!
url=http://127.0.0.1:18500/v1/kv/key
curl -fsS -o /dev/null --retry 60 --retry-delay 1 --retry-all-errors -X PUT -d value "$url" 2> curl.log

seconds() { # PARAMETERS
    curl -fsS -o /dev/null -w '%{time_total}' "$url?index=99999$1" | cut -d . -f 1
}

with_wait=$(seconds '&wait=10s')
without_wait=$(seconds '')
echo 'expected: both queries return after about 2 seconds'
echo "actual:   $with_wait seconds with wait=10s, $without_wait seconds without wait"
[ "$with_wait" -lt 5 ] && [ "$without_wait" -ge 10 ]
