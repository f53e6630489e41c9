# shellcheck shell=bash source=primary-common.sh
# With primary.yml: dc1 loses all disks and backups, and `recover` rebuilds it, although it is killed three times.
# Then it loses all its machines.
. "${BASH_SOURCE[0]%/*}/primary-common.sh"
start_cluster

title 'dc1 loses everything. Two machines are installed again, and one is replaced'
for host in a1 a2; do
    on "$host" 'systemctl disable --now consul consul-backup.timer 2>/dev/null
        rm -r /opt/consul /var/backups/consul /var/lib/consulgen /etc/consul.d /etc/systemd/system/consul.service'
done
crash a3
edit 's/^        "a\[1:3\]": .*/        "a[1:2]": { address: "10.1.0.[1:2]" }\n        a4: { address: 10.1.0.4 }/'
prepare
fails '--datacenter dc1' launch apply --yes --prune a3
fails 'Data that only dc1 had is lost' launch recover --datacenter dc1 --prune a3 --yes
# shellcheck disable=SC2016 # The backticks are text.
says '`consulgen restore`' 'Nothing was changed'
cat "$output"

rebuild=(recover --datacenter dc1 --prune a3 --yes --accept data-lost --take-lock)
kill_at 'Start a1' 2 "${rebuild[@]}"
fails 'The rebuild of dc1' launch apply --yes --datacenter dc2 --take-lock
kill_at 'Restart a' 6 "${rebuild[@]}"
kill_at 'Restart b' 1 "${rebuild[@]}"
succeeds launch "${rebuild[@]}"
cat "$output"
check_federation a1 b1 c1
if has_key a1 only-in-dc1; then false; fi
check_promise

title 'all machines of dc1 are gone, and gossip has not noticed yet'
edit 's/^        "a\[1:2\]": .*/        "a[5:7]": { address: "10.1.0.[5:7]" }/' '/^        a4:/d'
prepare
rm "$HOME"/certificates/old-* # The guide promises only that those of the last root stay valid.
for host in a1 a2 a4; do crash $host; done
fails 'To confirm this, add --yes --accept data-lost --prune a1,a2,a4' launch recover --datacenter dc1
says 'still lists' 'This also removes'
succeeds launch recover --datacenter dc1 --yes --accept data-lost --prune a1 --prune a2,a4
cat "$output"
check_federation a5 b1 c1
check_promise
