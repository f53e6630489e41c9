# shellcheck shell=bash source=years-common.sh
# Follows "When someone leaves" in docs/secrets.md. Afterwards, the cluster accepts nothing from the old clone.
. "${BASH_SOURCE[0]%/*}/years-common.sh"
old=$HOME/old-secrets

ask_with_token() { on server1 "curl -fs -H @- 127.0.0.1:8500/v1/$2" <<<"X-Consul-Token: $1"; } # TOKEN PATH

connects_as() { # HOST: to a server's RPC port, with the old certificate and key
    python3 - "$old/hosts/dc1/$1" 2>/dev/null <<'PYTHON'
import socket
import ssl
import sys

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
context.maximum_version = ssl.TLSVersion.TLSv1_2  # With 1.3, the handshake ends before the server has decided.
context.load_cert_chain(f"{sys.argv[1]}.pem", f"{sys.argv[1]}-key.pem")
connection = socket.create_connection(("10.0.0.1", 8300), timeout=20)
connection.sendall(b"\x03")  # Consul's RPCTLS
context.wrap_socket(connection)
PYTHON
}

list_working_secrets() { # a word for each secret of the old clone that the cluster accepts or uses
    local token host keyring served_key
    for token in "${tokens[@]}"; do
        if ask_with_token "$token" acl/token/self >/dev/null; then echo token; fi
    done
    keyring=$(ask_with_token "$(consulgen secrets staging.yml --show management.token)" operator/keyring)
    if [[ $keyring == *"$(<"$old/gossip.key")"* ]]; then echo gossip-key; fi
    for host in "${hosts[@]}"; do
        if connects_as "$host"; then echo certificate; fi
        served_key=$(read_served_certificate "$host" | openssl x509 -noout -pubkey)
        if [[ $served_key == "$(openssl pkey -pubout -in "$old/hosts/dc1/$host-key.pem")" ]]; then echo private-key; fi
    done
}

succeeds consulgen secrets staging.yml --new-cluster
start_cluster
cp -r secrets/staging "$old"
grep -rlZ ANSIBLE_VAULT "$old" | xargs -0 ansible-vault decrypt &>"$output"
mapfile -t tokens < <(grep -ohE '[0-9a-f-]{36}' "$old"/{management.token,tokens/*})
list_working_secrets >"$output"
says token gossip-key certificate private-key

echo another >"$HOME/.new-password"
succeeds bash -ec "$(guide=$docs/secrets.md print_block 'sh change-password' 1)"
ANSIBLE_VAULT_PASSWORD_FILE=$HOME/.new-password
mapfile -t steps < <(guide=$docs/secrets.md print_block 'sh rotate-all' 1)
for step in "${steps[@]}"; do
    succeeds bash -ec "$step"
    says 'not replaced: the CA of the service mesh'
    merge "$step"
done

agents_serve_committed_certificates
list_working_secrets >"$output"
[[ ! -s $output ]]
[[ $(consulgen secrets staging.yml --show state.key) != "$(<"$old/state.key")" ]]
check_writes web1
