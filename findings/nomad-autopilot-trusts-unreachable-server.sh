#!/bin/sh
# Nomad 1.11.3: autopilot calls a server healthy, and reports a failure tolerance of 1, while the leader can't reach it.
#
# The server still gossips, but its RPC port is blocked, so it gets no writes. Autopilot can't fetch its statistics, and
# goes on judging the last ones, whose LastContact is a few milliseconds. It notices only when the server lacks over
# max_trailing_logs writes, which is 250. Consul 1.22.7 has the same library, raft-autopilot, and behaves the same.
#
# This affects you if a script restarts the next server as soon as autopilot is healthy: that costs the quorum. Alerts
# on autopilot's metrics stay silent too.
#
# Write something, and require that each server's LastIndex reaches the index of that write.
#
# Needs root, micromamba, curl, jq, ip, nft and unshare.
set -eu
if [ $# = 0 ]; then
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    micromamba create -q -y -p "$dir/env" -c conda-forge nomad=1.11.3 >"$dir/log" 2>&1 || { cat "$dir/log"; exit 1; }
    unshare --net --pid --fork --kill-child sh "$0" "$dir"
    exit
fi
cd "$1"
ip link set lo up
env/bin/nomad version | head -n 1
for i in 1 2 3; do
    address=127.0.0.1$i
    echo "disable_update_check = true advertise { http = \"$address\" rpc = \"$address\" serf = \"$address\" }" >$i.hcl
    env/bin/nomad agent -server -bootstrap-expect 3 -node "s$i" -bind "$address" -data-dir "$1/$i" -config $i.hcl \
        -retry-join 127.0.0.11 -retry-interval 1s >$i.log 2>&1 &
done

health() { curl -s "$1:4646/v1/operator/autopilot/health" | jq -r "$2" 2>/dev/null; } # ADDRESS FILTER

for _ in $(seq 120); do
    [ "$(health 127.0.0.11 .FailureTolerance)" != 1 ] || break
    sleep 1
done
leader=$(health 127.0.0.11 '.Servers[] | select(.Leader) | .Address' | cut -d : -f 1)
follower=$(health 127.0.0.11 '[.Servers[] | select(.Leader | not)][0].Address' | cut -d : -f 1)
nft "table ip cut { chain in { type filter hook input priority 0; ip daddr $follower tcp dport 4647 drop; }; }"
curl -fsS -o /dev/null -X POST -d '{"Name": "written"}' "$leader:4646/v1/namespace"
sleep 60

actual=$(health "$leader" '"Healthy \(.Healthy), FailureTolerance \(.FailureTolerance)"')
echo 'expected: Healthy false, FailureTolerance 0'
echo "actual:   $actual, LastIndex $(health "$leader" '[.Servers[].LastIndex] | join(" ")')"
[ "$actual" = 'Healthy true, FailureTolerance 1' ]
[ "$(health "$leader" '[.Servers[].LastIndex] | min < max')" = true ]
