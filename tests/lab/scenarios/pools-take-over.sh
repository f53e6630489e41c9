# shellcheck shell=bash source=pools-common.sh
# For pools.yml. A pool replaces three servers that a team has built by hand, while one of its clients writes.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"
consul=$HOME/consul/$(grep -oP 'version: \K[\d.]+' "$INVENTORY")/consul

put() { on "$1" "install -D -m 755 /dev/stdin $2"; } # HOST PATH

start_by_hand() { # NAME ADDRESS ROLE
    add_host "$1" "$2"
    put "$1" /usr/local/bin/consul <"$consul"
    put "$1" /etc/consul/ca.pem <consul-agent-ca.pem
    put "$1" /etc/consul/agent.pem <"dc1-$3-consul-0.pem"
    put "$1" /etc/consul/agent.key <"dc1-$3-consul-0-key.pem"
    put "$1" /etc/consul/consul.hcl <<END
data_dir = "/opt/consul"
bind_addr = "$2"
client_addr = "0.0.0.0"
ports { https = 8501 }
encrypt = "$(<gossip.key)"
retry_join = ["consul-servers"]
disable_update_check = true
acl { enabled = true, default_policy = "deny", tokens { agent = "$(<management.token)" } }
ca_file = "/etc/consul/ca.pem"
cert_file = "/etc/consul/agent.pem"
key_file = "/etc/consul/agent.key"
verify_incoming_rpc = true
verify_outgoing = true
verify_server_hostname = true
END
    [[ $3 == client ]] || put "$1" /etc/consul/server.hcl <<END
server = true
bootstrap_expect = 3
acl { tokens { master = "$(<management.token)" } }
END
    on "$1" 'cat >/etc/hosts && systemd-run --quiet consul agent -config-dir /etc/consul' </etc/hosts
}

has_voters() { [[ $(api web1 operator/raft/configuration | grep -o '"Voter":true' | wc -l) == "$1" ]]; }

title 'the team builds its cluster'
mkdir theirs && cd theirs
"$consul" keygen >gossip.key
cat /proc/sys/kernel/random/uuid >management.token
"$consul" tls ca create >/dev/null
"$consul" tls cert create -server -additional-dnsname consul-servers >/dev/null
"$consul" tls cert create -client >/dev/null
publish_servers 10.0.0.{1,2,3}
for number in 1 2 3; do start_by_hand "old$number" "10.0.0.$number" server; done
start_by_hand web1 10.0.1.1 client
cd
edit '/^    clients:/,$d' 's/^name: prod/&\nimported: true/'
succeeds consulgen secrets "$INVENTORY" -o secrets --from theirs
eventually has_voters 3
start_writer web1

title 'apply writes the tokens, and says how to go on'
fails 'Nothing was deployed to dc1 yet' launch status
never_says 'restore|new-cluster'
fails '--accept unknown-inventory' launch apply --yes
apply --accept unknown-inventory
says 'Replace the old servers old1, old2, old3 one at a time'
cat "$output"
fails 'old1, old2, old3' launch status

title 'one at a time'
store_secrets servers
build_image servers
for old in 1 2 3; do
    start_servers $((old + 3))
    on "old$old" 'consul leave -token-file /dev/stdin' <theirs/management.token
    delete "old$old"
    publish_servers 10.0.0.{$((old + 1)),$((old + 2)),$((old + 3))}
    eventually has_voters 3
done
check_writes web1
back_up s4 s5 s6
apply
never_says 'Replace the old'
succeeds launch apply --check
succeeds launch status
title 'done'
