# shellcheck shell=bash source=pools-common.sh
# For pools.yml. A machine boots after each step of a rotation, and joins.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

boot_one() { # Two machines stay, so that old and new ones run side by side.
    boot_from workers "w$((++last))" "10.0.1.$last"
    await_ready "w$last"
    if ((last > 2)); then
        on "w$((last - 2))" consul-retire
        delete "w$((last - 2))"
    fi
}

count_keys() { on s1 'grep -o = /opt/consul/serf/local.keyring' | wc -l; }
count_tokens() { api s1 acl/tokens | grep -o '"dc1.workers.agent ' | wc -l; }

start_cluster
boot_one

title 'install the new gossip key'
rotate --rotate gossip.key
apply
says '--accept store-has-both-keys'
boot_one
apply
fails 'still have the old gossip key' launch apply --yes --accept store-has-only-new-key
store_secrets servers workers
boot_one

title 'use it'
apply --accept store-has-both-keys
says '--accept store-has-only-new-key'
boot_one
rotate --drop-previous gossip.key
store_secrets servers workers
boot_one
[[ $(count_keys) == 2 ]]

title 'the servers reboot with only the new key, while a client still sends with the old one'
for name in s1 s2 s3; do stop "$name"; done
for name in s1 s2 s3; do boot "$name" || false; done
await_ready s1 s2 s3
WITHIN=240 eventually on "w$((last - 1))" 'journalctl -u consul-rejoin | grep "knows no server"'
await_ready "w$((last - 1))" "w$last"

title 'remove the old one'
apply --accept store-has-only-new-key
never_says Pending
[[ $(count_keys) == 1 ]]
boot_one

title "the pool's token"
rotate --rotate dc1.workers.agent
apply
says '2 of 2 machines in workers have old secrets'
boot_one
store_secrets workers
boot_one
rotate --drop-previous dc1.workers.agent
fails 'workers has 1 machine with old secrets' launch apply --yes
[[ $(count_tokens) == 2 ]]
on "w$((last - 1))" 'systemctl restart consul-boot'
WITHIN=150 eventually launch status # Reloaded node metadata waits for the next full sync.
apply
[[ $(count_tokens) == 1 ]]
boot_one

title "the servers' own management token"
old=$(consulgen secrets "$INVENTORY" -o secrets --show dc1.servers.management)
rotate --rotate dc1.servers.management
apply
store_secrets servers
rotate --drop-previous dc1.servers.management
fails 'servers has 3 machines with old secrets' launch apply --yes
start_servers 4 5 6
publish_servers 10.0.0.{4,5,6}
for name in s1 s2 s3; do on "$name" consul-retire; done
apply
on s4 'curl -s -H @- localhost:8500/v1/acl/token/self' <<<"X-Consul-Token: $old" | grep -q 'not found'
succeeds launch status
title 'done'
