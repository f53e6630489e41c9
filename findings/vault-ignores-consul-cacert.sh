#!/bin/sh
# Vault 2.0.1: the Consul storage backend uses CONSUL_HTTP_ADDR, but ignores CONSUL_CACERT.
#
# With both variables, the consul command reaches an agent over HTTPS. Vault connects to the same address, and then
# fails with "certificate signed by unknown authority". Vault 1.19.0 behaves the same.
#
# This affects you if all programs of a host share one environment file for Consul. The error suggests a wrong CA file,
# although Vault doesn't use the file.
#
# Set both address and tls_ca_file in Vault's storage block. With the variable's address, Vault ignores tls_ca_file too.
#
# Needs micromamba, curl, and the ports 18200 to 18501 on 127.0.0.1.
set -eu
dir=$(mktemp -d)
agent='' vault=''
trap '[ -z "$vault" ] || kill -9 "$vault"; [ -z "$agent" ] || kill -9 "$agent"; rm -rf "$dir"' EXIT
cd "$dir"

micromamba create -q -y -p "$dir/env" -c conda-forge consul=1.7.3 vault=2.0.1 > install.log 2>&1 ||
    { cat install.log; exit 1; }
env/bin/vault version | cut -d , -f 1
env/bin/consul tls ca create > /dev/null
env/bin/consul tls cert create -server > /dev/null
env/bin/consul agent -server -bootstrap -data-dir data -bind 127.0.0.1 -hcl 'disable_update_check = true
    ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = -1 https = 18501 dns = -1 }
    cert_file = "dc1-server-consul-0.pem" key_file = "dc1-server-consul-0-key.pem"' > agent.log 2>&1 &
agent=$!
export CONSUL_HTTP_ADDR=https://127.0.0.1:18501 CONSUL_CACERT="$dir/consul-agent-ca.pem"
curl -fsS -o /dev/null --retry 60 --retry-delay 1 --retry-all-errors --cacert "$CONSUL_CACERT" \
    -X PUT -d value "$CONSUL_HTTP_ADDR/v1/kv/key" 2> curl.log
env/bin/consul kv get key > /dev/null

start() { # SETTINGS; sets result
    printf '%s\n' "storage \"consul\" { $1 }" 'disable_mlock = true' 'api_addr = "http://127.0.0.1:18200"' \
        'listener "tcp" { address = "127.0.0.1:18200" tls_disable = true }' > vault.hcl
    : > vault.log
    env/bin/vault server -config vault.hcl >> vault.log 2>&1 &
    vault=$!
    for _ in $(seq 60); do
        result=$(grep -Eo -m 1 'server started|certificate signed by unknown authority' vault.log) && break
        sleep 1
    done
    kill -9 "$vault"
    wait "$vault" 2> /dev/null || :
    vault=''
}

start ''
with_variable=$result
start "address = \"$CONSUL_HTTP_ADDR\" tls_ca_file = \"$CONSUL_CACERT\""
echo 'expected: "server started" with the variables and with the settings'
echo "actual:   \"$with_variable\" with the variables, \"$result\" with the settings"
[ "$with_variable" = 'certificate signed by unknown authority' ] && [ "$result" = 'server started' ]
