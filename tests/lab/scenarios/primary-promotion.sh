# shellcheck shell=bash source=primary-common.sh
# With primary.yml: dc2 is promoted, although the run is killed three times. Then dc1 comes back as a secondary.
. "${BASH_SOURCE[0]%/*}/primary-common.sh"
start_cluster

title 'dc1 is lost'
on "$(leader b1)" systemctl start consul-backup
backup=$(leader b1):$(on "$(leader b1)" 'ls /var/backups/consul/*.snap | tail -n 1')
for host in a1 a2 a3; do crash "$host"; done
edit 's/primary_datacenter: dc1/primary_datacenter: dc2/'
cp "$INVENTORY" "$HOME/with-dc1.yml"
edit '/^  dc1:/,/"a\[1:3\]"/d'
fails 'dc2 would become the primary datacenter in place of dc1' launch apply --yes --prune-all
cat "$output"

promote=(apply --yes --prune-all --accept primary-datacenter-changed --take-lock)
kill_at 'Restart b' 6 "${promote[@]}"
kill_at 'Give the service mesh a new root' 0 "${promote[@]}"
kill_at 'Remove a1' 0 "${promote[@]}"
succeeds launch "${promote[@]}"
cat "$output"
check_federation b1 c1
check_promise

title 'dc1 starts again, and is fenced off'
for host in a1 a2 a3; do start "$host"; done
eventually has_key a1 only-in-dc1
sleep 35
if api b1 'catalog/nodes?dc=dc1' || api c1 'catalog/nodes?dc=dc1'; then false; fi

title 'dc1 comes back as a secondary'
cp "$HOME/with-dc1.yml" "$INVENTORY"
succeeds launch apply --yes --accept unknown-inventory --adopt key:app/color
cat "$output"
check_federation b1 a1 c1
has_key a1 only-in-dc1
check_promise

title 'dc2 is restored from a backup of its time as a secondary'
rm "$HOME"/certificates/new-*
succeeds launch restore "$backup" --datacenter dc2 --yes --accept data-lost
cat "$output"
check_federation b1 a1 c1
