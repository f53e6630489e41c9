#!/bin/sh
# Consul 1.7.3 (also seen with 1.21.4): an alias check fails as soon as its node goes into maintenance, but keeps
# failing for up to a minute after the maintenance has ended. Its output still blames "Node Maintenance Mode".
#
# The maintenance is a check of the node. The end of the maintenance removes that check, and an alias check notices
# this only when it next looks by itself.
#
# This affects you if you drain hosts of a service mesh with `consul maint`. Each sidecar has an alias check, so it is
# still out of the mesh when its service is back in DNS. A rolling restart that goes on then can take out all sidecars.
#
# After `consul maint -disable`, wait until the sidecars pass too.
#
# Needs root, micromamba, curl, unshare and ip. It takes up to two minutes, in a network namespace of its own.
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

cat > web.hcl <<'END'
disable_update_check = true
services { name = "web" }
services { name = "sidecar", check { alias_service = "web" } }
END
consul agent -dev -config-file web.hcl > agent.log 2>&1 &

passes() { curl -s "127.0.0.1:8500/v1/health/service/$1?passing" | grep -q '"Service"'; }
fails() { curl -s 127.0.0.1:8500/v1/agent/checks | grep -q 'Aliased check.*Node Maintenance Mode'; }
await() { for _ in $(seq 90); do "$@" && return; sleep 1; done; return 1; }

await passes sidecar
consul maint -enable > /dev/null
await fails
consul maint -disable > /dev/null
await passes web
start=$(date +%s)
await passes sidecar
seconds=$(($(date +%s) - start))
echo 'expected: the sidecar passes together with web'
echo "actual:   it passes $seconds s later"
[ "$seconds" -ge 10 ]
