# shellcheck shell=bash source=pools-common.sh
# For pools.yml. All servers are lost, and a backup comes back through the API.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

start_cluster
boot_from workers w1 10.0.1.1
await_ready w1
api w1 kv/precious -X PUT -d x >/dev/null
for name in s1 s2 s3; do on "$name" 'systemctl start consul-backup'; done
cp "$store/backup" backup # The new servers upload their own under that name.

title 'all servers are lost'
delete s1 s2 s3
fails 'needs SSH' launch recover
publish_servers 10.0.0.{4,5,6}
start_servers 4 5 6
fails 'consulgen restore' launch apply --yes

title 'restore'
succeeds launch restore backup --yes --accept data-lost
await_ready w1 s4 s5 s6
has_key w1 precious
boot_from workers w2 10.0.1.2
await_ready w2
succeeds launch apply --check
eventually launch status

title 'restore into the running cluster'
api w1 kv/newer -X PUT -d x >/dev/null
succeeds launch restore backup --yes --accept data-lost
[[ $(api s4 'kv/?keys') != *newer* && $(zcat backup.before-restore-* | grep -ac newer) != 0 ]]
await_ready w1 w2
title 'done'
