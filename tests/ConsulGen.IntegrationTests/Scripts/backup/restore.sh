# shellcheck shell=bash
# BackupConsumerTests runs this script.
set -e
consul=$1 work=$2 backup=$3
ip link set lo up
start() { # in an empty folder
    "$consul" agent -server -bootstrap-expect=1 -bind=127.0.0.1 -datacenter=dc1 -data-dir="$work/$1" \
        >"$work/$1.log" 2>&1 &
    agent=$!
    until "$consul" kv put started "$1" >/dev/null 2>&1; do sleep 0.1; done
}
start before
"$consul" kv put kept yes >/dev/null
sh "$backup" >/dev/null
kill -9 $agent; wait $agent 2>/dev/null || :
rm -rf "$work/before"
start after
if "$consul" kv get kept 2>/dev/null; then exit 1; fi
"$consul" snapshot restore "$work"/snapshots/*.snap >/dev/null
"$consul" kv get kept
"$consul" kv get started
grep -c '^consul_backup' "$work/consul-backup.prom"
# Consul 1.8 creates snapshots that everyone can read and write.
stat -c %a "$work"/snapshots/*.snap
