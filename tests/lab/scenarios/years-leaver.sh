# shellcheck shell=bash source=years-common.sh
# Follows "When someone leaves" in docs/operate/secrets.md. Afterwards, the cluster accepts nothing from the old clone.
# It adds a second datacenter, whose client is off during the first step.
. "${BASH_SOURCE[0]%/*}/years-common.sh"
old=$HOME/old-secrets

ask_with_token() { on "$1" "curl -fs -H @- 127.0.0.1:8500/v1/$3" <<<"X-Consul-Token: $2"; } # HOST TOKEN PATH

connects_as() { # HOST: to a server's RPC port, with the old certificate and key
    python3 - "$old/hosts/"*"/$1.pem" 2>/dev/null <<'PYTHON'
import socket
import ssl
import sys

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
context.maximum_version = ssl.TLSVersion.TLSv1_2  # With 1.3, the handshake ends before the server has decided.
context.load_cert_chain(sys.argv[1], sys.argv[1].replace(".pem", "-key.pem"))
connection = socket.create_connection(("10.0.0.1", 8300), timeout=20)
connection.sendall(b"\x03")  # Consul's RPCTLS
context.wrap_socket(connection)
PYTHON
}

list_working_secrets() { # a word for each secret of the old clone that the cluster accepts or uses
    local token host keyring served_key old_key
    for token in "${tokens[@]}"; do
        for host in server1 far1; do
            if ask_with_token $host "$token" acl/token/self >/dev/null; then echo token; fi
        done
    done
    keyring=$(ask_with_token server1 "$(consulgen secrets staging.yml --show management.token)" operator/keyring)
    if [[ $keyring == *"$(<"$old/gossip.key")"* ]]; then echo gossip-key; fi
    for host in "${hosts[@]}"; do
        if connects_as "$host"; then echo certificate; fi
        served_key=$(read_served_certificate "$host" | openssl x509 -noout -pubkey)
        old_key=$(openssl pkey -pubout -in "$old/hosts/"*"/$host-key.pem")
        if [[ $served_key == "$old_key" ]]; then echo private-key; fi
    done
}

sed -i 's/^agent: { /&primary_datacenter: dc1, /' staging.yml
cat >>staging.yml <<'YAML'
  dc2:
    servers: { hosts: { far1: { address: 10.2.0.1 } } }
    clients: { hosts: { far2: { address: 10.2.1.1 } } }
YAML
hosts+=(far1 far2)
succeeds consulgen build staging.yml
INVENTORY=$PWD/staging.yml # The lab finds the new hosts in this file.
(cd output/staging && start_hosts && copy_programs)
succeeds consulgen secrets staging.yml --new-cluster
start_cluster
cp -r secrets/staging "$old"
grep -rlZ ANSIBLE_VAULT "$old" | xargs -0 ansible-vault decrypt &>"$output"
mapfile -t tokens < <(grep -ohE '[0-9a-f-]{36}' "$old"/{management.token,tokens/*})
list_working_secrets >"$output"
says token gossip-key certificate private-key

echo another >"$HOME/.new-password"
succeeds bash -ec "$(guide=$docs/operate/secrets.md print_block 'sh change-password' 1)"
ANSIBLE_VAULT_PASSWORD_FILE=$HOME/.new-password
mapfile -t steps < <(guide=$docs/operate/secrets.md print_block 'sh rotate-all' 1)
stop far2
succeeds bash -ec "${steps[0]}"
review "${steps[0]}"
fails 'far2 is unreachable' consulgen apply staging.yml --yes --locked
says "miss the new gossip key, and can't join afterwards: far2" 'removed an old gossip key'

title 'the client is back'
start far2
run_job deploy-on-merge

for step in "${steps[@]:1}"; do
    succeeds bash -ec "$step"
    says 'not replaced: the CA of the service mesh'
    merge "$step"
done

agents_serve_committed_certificates
list_working_secrets >"$output"
[[ ! -s $output ]]
[[ $(consulgen secrets staging.yml --show state.key) != "$(<"$old/state.key")" ]]
check_writes web1
