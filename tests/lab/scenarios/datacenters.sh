# shellcheck shell=bash source=common.sh
# With datacenters.yml: a cut link, a datacenter that is off, and a primary that has lost its data.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null

show_token() { consulgen secrets "$INVENTORY" -o "$HOME/secrets" --quiet --show "$1"; }

can_write() { # HOST TOKEN
    on "$1" 'curl -fs -m 20 -H @- -X PUT -d x 127.0.0.1:8500/v1/kv/app/x' <<<"X-Consul-Token: $2" | grep -q true
}

cannot_write() { api "$1" kv/app/x -X PUT -d x >/dev/null && ! can_write "$@"; } # HOST TOKEN

has_policy() { api "$1" acl/policies | grep -q "\"$2\""; } # HOST NAME

signs() { api "$1" "agent/connect/ca/leaf/test-$RANDOM" | grep -q CertPEM; } # HOST

trust_domain() { api "$1" connect/ca/roots | grep -o '"TrustDomain":"[^"]*"'; } # HOST

title 'the first start'
prepare
succeeds launch apply --yes --new-cluster
succeeds launch status
succeeds launch apply --check

title 'dc2 does not reach the RPC port of dc1'
alice=$(show_token alice)
can_write b1 "$alice"
on b1 nft -f - <<<'table ip cut {
    chain out { type filter hook output priority -10; ip daddr 10.1.0.1 tcp dport 8300 drop; }
}'
fails "dc2 can't reach dc1" launch status
says 'port 8300'
before=$(processes b1)
edit 's/disable_coordinates: false/disable_coordinates: true/'
fails 'primary-unreachable' launch apply --yes
says 'Nothing was changed'
[[ $(processes b1) == "$before" ]]
signs b1
edit 's/disable_coordinates: true/disable_coordinates: false/' 's/^    alice:/    bob:/'
fails 'token:alice' launch apply --yes --prune token:alice --timeout 5
says "dc2 hasn't replicated"
can_write b1 "$alice"
on b1 nft delete table ip cut
succeeds launch apply --yes --timeout 240 # Consul 1.21.4 needs up to 3 minutes to notice the repair.
cannot_write b1 "$alice"
succeeds launch status

title 'dc1 is off'
stop a1
edit 's/rack: a/rack: b/'
fails '--datacenter dc2' launch apply --yes
succeeds launch apply --yes --datacenter dc2
api bweb agent/self | grep -q '"rack":"b"'
signs b1
start a1
eventually launch status

title 'dc2 is off'
bob=$(show_token bob)
crash b1
crash bweb
edit 's/^    bob:/    carol:/'
rotate --rotate gossip.key
keys=$(on a1 cat /opt/consul/serf/local.keyring)
succeeds launch apply --yes --prune token:bob --datacenter dc1
says 'may still work in dc2: bob' 'The old gossip key stays'
cannot_write a1 "$bob"
[[ $(on a1 cat /opt/consul/serf/local.keyring) == "$keys" ]]
start b1
start bweb
eventually api b1 'catalog/nodes?dc=dc1'
eventually api a1 'catalog/nodes?dc=dc2'
fails 'gossip key' launch status
succeeds launch apply --yes
check_promise

title 'dc1 is restored while dc2 is off'
on a1 systemctl start consul-backup
backup=$(on a1 'ls /var/backups/consul/*.snap' | tail -n 1) # The timer can add a newer one at any moment.
api a1 acl/policy -X PUT -d '{"Name": "after-the-backup"}' >/dev/null
eventually has_policy b1 after-the-backup
stop b1
succeeds launch restore "a1:$backup" --datacenter dc1 --yes --accept data-lost
says 'fenced off'
if has_policy a1 after-the-backup; then false; fi
start b1
eventually has_policy b1 after-the-backup
api a1 acl/policy -X PUT -d '{"Name": "after-the-restore"}' >/dev/null
sleep 20
has_policy b1 after-the-backup
fails "dc2 hasn't replicated the new data of dc1" launch status
succeeds launch apply --yes
on b1 'zcat /var/lib/consulgen/snapshots/*before-replication*.snap | grep -qa after-the-backup'
has_policy b1 after-the-restore
succeeds launch status

title 'dc1 starts empty'
on a1 'systemctl stop consul && rm -r /opt/consul/* /var/backups/consul/*'
on b1 'rm /var/lib/consulgen/snapshots/*'
succeeds launch apply --yes --new-cluster --accept data-lost
says 'dc2 will replicate from dc1' 'policy:after-the-restore'
on b1 'zcat /var/lib/consulgen/snapshots/*before-replication*.snap | grep -qa after-the-restore'
[[ $(trust_domain a1) == "$(trust_domain b1)" ]]
signs b1
check_promise

title 'dc2 is gone for good'
crash b1
crash bweb
edit '/^  dc2:/,$d'
succeeds launch apply --yes --prune datacenter:dc2
succeeds launch apply --check
