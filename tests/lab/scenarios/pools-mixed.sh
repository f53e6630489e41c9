# shellcheck shell=bash source=pools-common.sh
# For pools-mixed.yml: fixed servers, and a pool of clients.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

title 'fixed servers'
prepare
cd
apply --new-cluster
says 'secrets --show pools/dc1/workers'
store_secrets workers
build_image workers
for i in 1 2; do boot_from workers "w$i" "10.0.1.$i"; done
await_ready w1 w2
succeeds launch status

title 'status counts the machines with old files'
edit 's/tags: \[one\]/tags: [two]/'
apply
says '2 of 2 machines in workers run old files'
build_image workers
boot_from workers w3 10.0.1.3
await_ready w3
fails '3 machines, 2 with old files' launch status
for name in w1 w2; do on "$name" consul-retire && delete "$name"; done
eventually launch status

title 'a plan also starts from the inventory of old machines'
cp "$INVENTORY" deployed.yml
edit 's/^agent: { /&encrypt_verify_incoming: false, /'
apply
edit 's/^agent: { /&encrypt_verify_outgoing: false, /' # w3 would drop the servers' gossip.
fails gossip-encryption-changed launch apply --yes
says '1 of 1 machine in workers run old files'
cp deployed.yml "$INVENTORY"
apply

title 'a CA rotation waits for the machines'
rotate --rotate ca
apply
rotate --activate ca
fails 'takes the next step of a CA rotation' launch apply --yes
store_secrets workers
boot_from workers w4 10.0.1.4
await_ready w4
on w3 consul-retire
apply
await_ready w4

title "recover can't fence a pool"
for name in server2 server3; do stop "$name"; done
eventually fails 'the pool workers' launch recover --lost server2,server3 --yes --accept data-lost
says '--accept lost-servers-stay-off'
for name in server2 server3; do start "$name"; done
await_ready w4

title "members that the inventory doesn't list"
edit '/^    clients:/,$d' 's/^    servers:/&\n      agent: { auto_encrypt: { allow_tls: true } }/' # w4 still runs.
rotate --rotate gossip.key
fails 'no longer has the pool of workers-' launch apply --yes --prune-all
apply --prune-all --accept old-machines-fail
says "members that aren't in the inventory" '--accept store-has-both-keys'
[[ $(on server1 'grep -o = /opt/consul/serf/local.keyring' | wc -l) == 2 ]]
title 'done'
