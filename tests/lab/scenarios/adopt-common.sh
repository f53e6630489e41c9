# shellcheck shell=bash source=common.sh
# A cluster that a team builds by hand. A host at 192.168.N.* is in dcN, and those named web* are clients.
. "${BASH_SOURCE[0]%/*}/common.sh"
scenarios=${BASH_SOURCE[0]%/*} url=http://192.168.1.1:8500
consul=$HOME/consul/$(consul_version)/consul
CONSUL_HTTP_TOKEN=$(</proc/sys/kernel/random/uuid) agent_token=$(</proc/sys/kernel/random/uuid) key=$("$consul" keygen)
export CONSUL_HTTP_TOKEN
mkdir "$HOME"/{team,pki} && touch "$output"

handmade() { "$scenarios/../handmade.py" "$url" "$@"; }
put() { on "$1" "install -D -m 755 /dev/stdin $2"; } # HOST PATH

install_by_hand() { # SERVERS HOST
    local role='service { name = "web", port = 80 }' number
    number=$(cut -d . -f 3 "$LAB/run/$2.address")
    put "$2" /usr/local/bin/consul <"$consul"
    put "$2" /etc/systemd/system/consul.service <<<$'[Service]
ExecStart=/usr/local/bin/consul agent -config-dir /etc/consul.d\n[Install]\nWantedBy=multi-user.target'
    [[ $2 == web* ]] || role="server = true"$'\n'"bootstrap_expect = $1"$'\n'"connect { enabled = true }"
    put "$2" /etc/consul.d/consul.hcl <<END
data_dir = "/opt/consul"
bind_addr = "$(<"$LAB/run/$2.address")"
client_addr = "0.0.0.0"
encrypt = "$key"
retry_join = [$(seq -s ', ' -f "\"192.168.$number.%g\"" "$1")]
disable_update_check = true
acl { enabled = true, default_policy = "deny", enable_token_persistence = true }
$role
END
    [[ $number == 1 ]] || put "$2" /etc/consul.d/dc.hcl <<<"datacenter = \"dc$number\", primary_datacenter = \"dc1\""
    case $2 in
        server*) put "$2" /etc/consul.d/token.hcl <<<"acl { tokens { master = \"$CONSUL_HTTP_TOKEN\" } }" ;;
        far*) put "$2" /etc/consul.d/wan.hcl <<<"retry_join_wan = [\"192.168.1.1\"]
            acl { enable_token_replication = true, tokens { replication = \"$CONSUL_HTTP_TOKEN\" } }" ;;
    esac
    on "$2" 'systemctl enable --quiet --now consul 2>/dev/null'
}

build_by_hand() { # SERVERS HOST...: each datacenter has this number of servers
    local host
    title 'the team builds its cluster'
    for host in "${@:2}"; do install_by_hand "$1" "$host"; done
    eventually "$consul" acl policy create -http-addr $url -name agents \
        -rules 'node_prefix "" { policy = "write" } service_prefix "" { policy = "write" }'
    "$consul" acl token create -http-addr $url -policy-name agents -secret "$agent_token" >/dev/null
    for host in "${@:2}"; do
        eventually "$consul" acl set-agent-token -http-addr "$host:8500" agent "$agent_token"
        [[ $host != web* ]] || eventually "$consul" acl set-agent-token -http-addr "$host:8500" default "$agent_token"
    done
}
