# shellcheck shell=bash disable=SC2154
# Functions that look at the agent of this folder, whose program is $consul; the conditions of reloads.tsv are made of
# them.

at=127.0.78.1

# The management token of an agent with ACLs.
root='X-Consul-Token: 11111111-1111-1111-1111-111111111111'

call() { curl -s --max-time 5 "$@"; }

# api PATH [JQ]: what it answers, without quotes
api() { call "http://$at:8500/v1/$1" | jq -r "${2:-.}"; }

api_as_root() { call -H "$root" "http://$at:8500/v1/$1" | jq -r "${2:-.}"; }

put() { call -X PUT -d "${2-}" "http://$at:8500/v1/$1"; }

# status ADDRESS [CURL...]: of HTTP
status() { call -o /dev/null -w '%{http_code}' "${@:2}" "http://$at:8500$1"; }

# What the agent logs from here on is of this start or reload.
mark() { wc -c <log >seen; }

# 500 is a refusal.
reload() {
    mark && [[ $(curl -s -o answer -w '%{http_code}' -H "$root" -X PUT "http://$at:8500/v1/agent/reload") =~ [25]00 ]]
}

logged() { tail -c +"$(cat seen)" log | grep -qE -- "$1"; }

# dns NAME [DIG...]: all that dig prints
dns() { dig +time=3 +tries=1 "@$at" -p 8600 "$@"; }

answers() { dns +noall +answer "$@"; }

# Whether the agent closes the last of five connections to a port.
full() {
    exec 3<>"/dev/tcp/$at/$1" 4<>"/dev/tcp/$at/$1" 5<>"/dev/tcp/$at/$1" 6<>"/dev/tcp/$at/$1" 7<>"/dev/tcp/$at/$1"
    read -r -t 1 -n 1 -u 7
    (($? < 128))
}

# Whether Raft makes a snapshot by itself. The interval counts from the last one.
snaps() {
    local before
    put kv/x >/dev/null
    call -o /dev/null "http://$at:8500/v1/snapshot"
    before=$(api agent/self .Stats.raft.last_snapshot_index)
    put kv/x >/dev/null
    sleep 2.5
    (($(api agent/self .Stats.raft.last_snapshot_index) > before))
}

# Whether one of many questions goes to the second recursor first, which refuses at once.
randomly() {
    local question
    for question in {1..12}; do
        mark
        dns "$question.example.com" >/dev/null
        tail -c +"$(cat seen)" log | grep -m 1 'recurse failed' | grep 'refused' && return
    done
    return 1
}

# keys FOLDER...: in each a CA of its own, and what it has signed for the one key of all servers and clients
keys() {
    local folder name
    openssl ecparam -name prime256v1 -genkey -noout -out server.key
    openssl ecparam -name prime256v1 -genkey -noout -out stranger.key
    for folder; do
        mkdir -p "$folder/ca"
        openssl req -x509 -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 9 -subj "/CN=$folder" \
            -keyout "$folder/ca.key" -out "$folder/ca/ca.pem"
        for name in server other; do
            openssl req -new -key server.key -subj "/CN=$name.$folder" |
                openssl x509 -req -CA "$folder/ca/ca.pem" -CAkey "$folder/ca.key" -set_serial 1 -days 9 \
                    -out "$folder/$name.pem" \
                    -extfile <(echo "subjectAltName=DNS:$name.dc1.consul,IP:$at")
        done
    done 2>/dev/null
}

# shakes PORT [S_CLIENT...]: what openssl says of a handshake, and of the server's answer to it
shakes() {
    openssl s_client -connect "$at:$1" "${@:2}" < <(sleep 0.3) >handshake 2>&1
    cat handshake
}

https() { call -f -k "$@" "https://$at:8501/v1/status/leader"; }

shakes_grpc() {
    local port=8503
    (: <"/dev/tcp/$at/$port") 2>/dev/null || port=8502
    shakes "$port" -alpn h2 "$@"
}

shakes_rpc() { shakes 8300 -alpn consul/rpc-multi -cert a/server.pem -key server.key "$@"; }

# Whether a server refuses to talk without TLS.
refuses_plain() {
    exec 3<>"/dev/tcp/$at/8300"
    printf '\0' >&3
    sleep 0.3
    logged 'Non-TLS connection attempted'
}

# The client's server, which has a certificate of another CA, and of another name than that of a server.
other() {
    (
        exec "$consul" agent -server -node o -data-dir other -bind 127.0.78.2 -client 127.0.78.2 \
            -config-file other.json \
            >>other.log 2>&1 &
        echo $! >other.pid
    )
}

# Whether the server answers Status.Ping on its RPC port. The request is in MessagePack, with a header of 32 bytes.
answers_ping() {
    exec 3<>"/dev/tcp/$at/8300"
    printf '\0\x82\xadServiceMethod\xabStatus.Ping\xa3Seq\x01\x80' >&3
    read -r -n 1 -t 5 _ <&3
}

reaches() { [[ $(status /v1/kv/none) == 404 ]]; }

# Whether the client reaches its server by a new connection.
reaches_anew() {
    kill -9 "$(cat other.pid)"
    other
    for _ in {1..30}; do
        sleep 0.3
        [[ $(call 127.0.78.2:8500/v1/status/leader) == *8300* ]] && break
    done
    for _ in {1..10}; do
        sleep 0.3
        reaches && return
    done
    return 1
}

page() { call "http://$at:8500/ui/$1"; }

prepare_server() {
    mkdir old new
    # Templates of Go, which get the settings of the UI.
    echo 'an old page {{ printf "%s" . }}' >old/index.html
    echo 'a new page {{ printf "%s" . }}' >new/index.html
}

ready_server() { [[ $(api catalog/service/web length) == 1 && $(api catalog/service/many length) == 5 ]]; }

prepare_tls() { keys a b; }

ready_tls() { [[ $(api catalog/service/web length) == 1 ]]; }

prepare_stanzas() { keys a b; }

ready_stanzas() { ready_tls; }

prepare_client() {
    keys a b
    cat >other.json <<'EOF'
{ "bootstrap_expect": 1, "performance": { "raft_multiplier": 1 },
  "ca_file": "b/ca/ca.pem", "cert_file": "b/other.pem", "key_file": "server.key" }
EOF
    other
}

ready_client() { reaches; }

prepare_acl() { :; }

ready_acl() { [[ $(api_as_root acl/tokens length) -gt 0 ]]; }

# Two servers, of which one goes for good once they have had a leader.
prepare_leaderless() {
    echo '{ "performance": { "raft_multiplier": 1 }, "bootstrap_expect": 2 }' >other.json
    other
}

ready_leaderless() {
    if [[ -e other.pid ]]; then
        [[ $(api catalog/nodes length) == 2 ]] || return 1
        kill -9 "$(cat other.pid)"
        rm other.pid
    fi
    [[ $(status /v1/agent/self) == 200 ]]
}

end() { [[ ! -e other.pid ]] || kill -9 "$(cat other.pid)"; }
