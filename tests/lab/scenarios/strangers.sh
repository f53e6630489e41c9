# shellcheck shell=bash source=common.sh
# Prints what a machine without secrets can do in each cluster of strangers.yml, as "DATACENTER ABILITY".
. "${BASH_SOURCE[0]%/*}/common.sh"
consul=$HOME/consul/$(consul_version)/consul

try_api() { # URL: prints what a request without a token can do there
    if [[ $(curl -sk -m 3 "$1/v1/kv/known?raw") == x ]]; then echo Read; fi
    if [[ $(curl -sk -m 3 -X PUT -d x "$1/v1/kv/stranger") == true ]]; then echo Write; fi
}

request_certificate() { # DATACENTER URL TRUST_DOMAIN: of a service, from the CA of the mesh. Prints the whole answer.
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj /CN=web \
        -addext "subjectAltName=URI:spiffe://$3/ns/default/dc/$1/svc/web" 2>/dev/null |
        python3 -c 'import sys
text = sys.stdin.buffer.read()
message = b"\n" + bytes([len(text) & 127 | 128, len(text) >> 7]) + text
sys.stdout.buffer.write(b"\0" + len(message).to_bytes(4, "big") + message)' |
        curl -isk -m 2 -H 'Content-Type: application/grpc' --data-binary @- \
            "$2/hashicorp.consul.connectca.ConnectCAService/Sign" | tr -d '\0' || :
}

try_grpc() { # DATACENTER URL
    local domain
    # With ACLs, only a token gets the CA's roots. But the refusal of a wrong trust domain names the right one.
    domain=$(request_certificate "$@" wrong.consul | grep -aoE '[0-9a-f-]{36}\.consul') || return 0
    if [[ $(request_certificate "$@" "$domain") == *'BEGIN CERTIFICATE'* ]]; then echo Impersonate; fi
}

try_agent() { # DATACENTER SERVER [HCL]: starts an agent on this machine, and prints what it can do
    local data agent
    data=$(mktemp -d)
    "$consul" agent -data-dir "$data" -node "stranger-${data##*.}" -datacenter "$1" -retry-join "$2" \
        -bind "$(ip -o route get "$2" | grep -oP 'src \K\S+')" -hcl "disable_update_check = true ${3-}" &>"$data/log" &
    agent=$!
    if WITHIN=12 eventually grep -q 'Join cluster completed' "$data/log" >/dev/null; then
        echo Join
        try_api http://127.0.0.1:8500
    fi
    # With auto_encrypt, the agent opens its API only after it has got a certificate.
    if [[ ${3-} ]] && curl -so /dev/null -m 3 127.0.0.1:8500/; then echo GetCertificate; fi
    kill -KILL "$agent" || :
    wait "$agent" 2>/dev/null || :
}

change 'first start'
number=0
for datacenter in trusting acls-alone closed issuing plain-gossip walled allowing; do
    server=10.0.0.$((++number))
    token=$(cat "$HOME/secrets/$datacenter/management.token" 2>/dev/null || :)
    on "s$number" 'curl -fsS -o /dev/null -H @- -X PUT -d x 127.0.0.1:8500/v1/kv/known' <<<"X-Consul-Token: $token"
    {
        try_api "http://$server:8500"
        try_api "https://$server:8501"
        try_grpc "$datacenter" "https://$server:8503"
        try_agent "$datacenter" "$server"
        try_agent "$datacenter" "$server" 'auto_encrypt { tls = true }'
    } | sort -u | sed "s/^/stranger: $datacenter /"
done
