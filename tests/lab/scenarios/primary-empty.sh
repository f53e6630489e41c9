# shellcheck shell=bash source=primary-common.sh
# With primary.yml: dc1 loses all data and backups, and its servers start empty. The messages lead to a promotion.
. "${BASH_SOURCE[0]%/*}/primary-common.sh"
start_cluster

title 'dc1 loses its data, and elects a leader by itself'
for host in a1 a2 a3; do
    crash $host
    rm -rf "$LAB/$host"/{opt/consul,var/backups/consul}/*
done
for host in a1 a2 a3; do start $host; done
leader a1 >/dev/null
fails 'promote a secondary' launch apply --yes
fails 'promote a secondary' launch recover --datacenter dc1 --yes --accept data-lost
says 'consulgen restore' 'Nothing was changed'
fails 'neither on this machine nor on a reachable server' launch restore --datacenter dc1 --yes --accept data-lost

title 'dc2 is promoted, as the guide says'
edit 's/primary_datacenter: dc1/primary_datacenter: dc2/'
cp "$INVENTORY" "$HOME/with-dc1.yml"
edit '/^  dc1:/,/"a\[1:3\]"/d'
succeeds launch apply --yes --prune-all --accept primary-datacenter-changed
cat "$output"
check_federation b1 c1
check_promise

title 'dc1 comes back as a new secondary'
cp "$HOME/with-dc1.yml" "$INVENTORY"
succeeds launch apply --yes --new-cluster
cat "$output"
rm "$HOME"/certificates/old-* # A new secondary copies only the active root (agent/consul/leader_connect_ca.go).
check_federation b1 a1 c1
check_promise
