#!/bin/sh
# Consul 1.7.3 (also seen with 1.21.4): after `consul reload`, the catalog keeps a node's old node_meta for a minute or
# two.
#
# The manual lists node_meta among the reloadable settings, and the agent shows the new value at once. But the reload
# doesn't mark the node as out of sync. If no service or check changes with it, only the next full sync sends it.
#
# This affects you if queries filter by node metadata, or if a rollout reads it to see which machines have a change.
#
# Wait for the catalog, or restart the agent.
#
# Needs micromamba, curl, and the ports 18300 to 18500 on 127.0.0.1.
set -eu
dir=$(mktemp -d)
agent=''
trap '[ -z "$agent" ] || kill -9 "$agent"; rm -rf "$dir"' EXIT
cd "$dir"

micromamba create -q -y -p "$dir/env" -c conda-forge consul=1.7.3 > install.log 2>&1 || { cat install.log; exit 1; }
export PATH="$dir/env/bin:$PATH" CONSUL_HTTP_ADDR=127.0.0.1:18500
consul version | head -n 1
echo 'node_meta { rack = "old" }' > meta.hcl
consul agent -dev -config-file meta.hcl -hcl 'disable_update_check = true
    ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = 18500 grpc = -1 dns = -1 }' > agent.log 2>&1 &
agent=$!

rack() { curl -s "$CONSUL_HTTP_ADDR/v1/$1" | grep -o '"rack": *"[a-z]*"' | tail -n 1 | cut -d '"' -f 4; } # PATH
for _ in $(seq 60); do [ "$(rack catalog/nodes)" != old ] || break; sleep 1; done
sleep 5 # The first full syncs follow the start.

echo 'node_meta { rack = "new" }' > meta.hcl
consul reload > /dev/null
start=$(date +%s) in_agent=$(rack agent/self)
for _ in $(seq 150); do [ "$(rack catalog/nodes)" != new ] || break; sleep 1; done
seconds=$(($(date +%s) - start))
echo 'expected: new in the agent, and new in the catalog within a second or two'
echo "actual:   $in_agent in the agent, and $(rack catalog/nodes) in the catalog after $seconds s"
[ "$in_agent $(rack catalog/nodes)" = 'new new' ] && [ "$seconds" -gt 30 ]
