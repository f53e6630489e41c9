# shellcheck shell=bash source=pools-common.sh
# For pools.yml. The quorum is lost, and a snapshot comes back through the API.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

start_cluster
boot_from workers w1 10.0.1.1
await_ready w1
api w1 kv/precious -X PUT -d x >/dev/null
back_up s1 s2 s3
cp "$store/backup" backup # The new servers upload their own under that name.
api w1 kv/latest -X PUT -d x >/dev/null
eventually has_key s1 latest # Two servers are enough for a write.

title 'two servers are lost, and the third still has the data'
delete s2 s3
publish_servers 10.0.0.1
eventually fails 'consulgen recover' launch status
fails 'still has no leader' launch recover
stale=$(echo prod-dc1-stale-*/consul.snap)
[[ $(stat -c %a "$stale") == 600 ]]

title 'the cloud replaces all servers'
delete s1
publish_servers 10.0.0.{4,5,6}
start_servers 4 5 6
fails 'or its data is lost' launch status
fails 'consulgen restore' launch apply --yes
cp /etc/hosts "$LAB/w1/etc/hosts"
WITHIN=180 eventually on w1 'journalctl -u consul-rejoin | grep "knows no server"'

title 'restore'
succeeds launch restore "$stale" --yes --accept data-lost
says 'Replace the servers, one at a time'
await_ready w1 s4 s5 s6
has_key w1 precious
has_key w1 latest
back_up s4 s5 s6
boot_from workers w2 10.0.1.2
await_ready w2
succeeds launch apply --check
# They have cached the mesh CA of the empty cluster. A restart ends that too, and is faster.
for name in s4 s5 s6; do on "$name" 'systemctl restart consul' && await_ready "$name"; done
eventually launch status

title 'restore into the running cluster'
eventually api w1 kv/newer -X PUT -d x # Up to 1.22.7, the first write after a server's restart fails.
succeeds launch restore backup --yes --accept data-lost
[[ $(api s4 'kv/?keys') != *newer* && $(zcat backup.before-restore-*/consul.snap | grep -ac newer) != 0 ]]
await_ready w1 w2
title 'done'
