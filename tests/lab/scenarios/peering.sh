# shellcheck shell=bash source=common.sh
# With peering.yml: dc2 dials dc1. After each fault, one deployment makes both sides right, or says what will.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
acceptor=a1 # a server of dc1

ask_cluster() { # HOST PATH [OPTIONS OF curl]: like api, with the token of the host's own cluster
    local datacenter=dc1
    if [[ $1 == b* ]]; then datacenter=dc2; fi
    on "$1" "curl -fsS -m 60 -H @- $(printf '%q ' "127.0.0.1:8500/v1/$2" "${@:3}")" \
        <<<"X-Consul-Token: $(<"$HOME/secrets/$datacenter/management.token")"
}

resolves() { [[ $(on "$1" "dig +short -p 8600 @127.0.0.1 $2" | sort | xargs) == "$3" ]]; } # HOST NAME ADDRESSES

register() { # NUMBER: another instance of web, which no agent keeps
    ask_cluster "$acceptor" catalog/register -X PUT \
        -d "{\"Node\": \"x$1\", \"Address\": \"10.1.9.$1\", \"Service\": {\"Service\": \"web\"}}" >/dev/null
}

list_instances() { ask_cluster "$1" "health/service/$2" | jq -c '[.[].Node.Node] | sort'; } # HOST NAME?QUERY

are_connected() {
    [[ $(list_instances b1 'web?peer=dc1') == "$(list_instances "$acceptor" web)" ]] &&
        [[ $(list_instances "$acceptor" 'db?peer=dc2') == '["b1"]' ]]
}

repair() { # [OPTIONS]: A new instance shows whether the link works, and `status` must agree.
    register $((++instances))
    sleep 3
    if are_connected &>/dev/null; then
        echo 'It has healed.'
    else
        if launch status &>"$output"; then are_connected; fi
        grep '^Error' "$output" || echo 'It has healed.'
    fi
    succeeds launch apply --yes "$@"
    are_connected
    register $((++instances))
    WITHIN=5 eventually are_connected
}

save() { ask_cluster "$1" snapshot -o "$2.snap"; } # HOST NAME

restore() { # HOST NAME
    ask_cluster "$1" snapshot -X PUT --data-binary "@$2.snap"
    eventually ask_cluster "$1" peerings
}

has_alert() { # yes|no
    local found=no
    if curl -fs 127.0.0.1:9090/api/v1/alerts | grep -q ConsulPeeringDown; then found=yes; fi
    [[ $found == "$1" ]]
}

has_both_peers() {
    curl -fs '127.0.0.1:9090/api/v1/query?query=consul_peering_exported_services' |
        jq -e '[.data.result[].metric.peer_name] | contains(["dc1", "dc2"])'
}

rotate_root() {
    local key
    key=$(openssl ecparam -name prime256v1 -genkey -noout | jq -Rs .)
    ask_cluster a1 connect/ca/configuration -X PUT -d "{\"Provider\": \"consul\", \"Config\": {\"PrivateKey\": $key}}"
}

title 'two clusters start with one command'
instances=0
prepare
bundle=$PWD
succeeds launch apply --yes --new-cluster
resolves b1 web.service.dc1.peer.consul 10.1.1.1
resolves aweb db.service.dc2.peer.consul 10.2.0.1
resolves b1 web.query.consul 10.1.1.1
if on aweb 'timeout 3 bash -c ": </dev/tcp/10.1.0.1/8503"' 2>/dev/null; then false; fi
ask_cluster a1 peering/token -d '{"PeerName": "by-hand"}' >/dev/null
succeeds launch apply --yes
never_says 'Write peerings'
succeeds launch status

title 'the link is cut'
for datacenter in dc1 dc2; do
    show_secret "$datacenter/prometheus" >"$HOME/consul-$datacenter.token"
done
sed "s|/etc/prometheus/[^/]*|$HOME|; s|rules/|$bundle/prometheus/&|" prometheus/prometheus.yml \
    >"$HOME/prometheus.yml"
prometheus --config.file "$HOME/prometheus.yml" --storage.tsdb.path "$HOME/metrics" \
    --web.listen-address 127.0.0.1:9090 &>"$HOME/prometheus.log" &
prometheus=$!
eventually has_both_peers
sleep 6
has_alert no
on b1 nft -f - <<<'table ip cut { chain out { type filter hook output priority -10; tcp dport 8503 drop; }; }'
WITHIN=150 eventually has_alert yes
fails 'is failing' launch status
fails 'grpc_tls' launch apply --yes --timeout 5
on b1 nft delete table ip cut
repair
eventually has_alert no
kill $prometheus

title 'the acceptor is restored by hand'
save a1 first
save b1 first
register $((++instances))
eventually are_connected
restore a1 first
# Both sides stay active, and the dialer keeps the instance that the snapshot lacks.
fails 'web' launch status
# shellcheck disable=SC2016 # The backticks are text.
fails 'Restart them with `consulgen restart`' launch apply --yes
says 'The instances of web in dc2 differ' 'the peering stays'
succeeds launch restart --yes --drain 0 --limit a1,a2,a3
succeeds launch apply --yes
are_connected
repair

title 'the dialer is restored by hand, to before the last token'
ask_cluster b1 peering/establish -d "$(ask_cluster a1 peering/token -d '{"PeerName": "dc2"}' |
    jq '. + {PeerName: "dc1"}')" >/dev/null
restore b1 first
repair

title 'the dialer deletes the peering'
ask_cluster b1 peering/dc1 -X DELETE
sleep 2
save b1 without
fails 'it grants access again' launch apply --yes
repair --adopt peering:dc1

title 'the dialer is restored to before the peering'
restore b1 without
repair --adopt peering:dc1

title 'the acceptor deletes the peering'
ask_cluster a1 peering/dc2 -X DELETE
repair --adopt peering:dc2

title 'the acceptor deletes the peering while the dialer is away'
on b1 systemctl stop consul
ask_cluster a1 peering/dc2 -X DELETE
on b1 systemctl start consul
eventually ask_cluster b1 peerings
repair --adopt peering:dc2

title 'the root of the acceptor changes twice while the dialer is away'
on b1 systemctl stop consul
rotate_root
rotate_root
on b1 systemctl start consul
eventually ask_cluster b1 peerings
repair

title 'a rolling restart, and a replaced server'
edit 's/disable_coordinates: false/disable_coordinates: true/' 's/a3: { address: 10.1.0.3/a4: { address: 10.1.0.4/'
prepare
repair --prune a3

title 'the acceptor is restored by consulgen'
on "$(leader a1)" systemctl start consul-backup
register $((++instances))
succeeds launch restore --datacenter dc1 --yes --accept data-lost
are_connected

title 'the dialer starts empty'
on b1 'systemctl stop consul && rm -r /opt/consul/*'
succeeds launch apply --yes --new-cluster --accept data-lost
are_connected
succeeds launch apply --check
succeeds launch status

title 'all servers of the acceptor are replaced while the dialer is away'
on b1 systemctl stop consul
edit 's/"a\[1:2\]": .*/a1: { address: 10.1.0.1 }\n        a2: { address: 10.1.0.2 }/'
for pair in 1:5 2:6 4:7; do
    edit "s/a${pair%:*}: { address: 10.1.0.${pair%:*} /a${pair#*:}: { address: 10.1.0.${pair#*:} /"
    prepare
    succeeds launch apply --yes --datacenter dc1 --prune "a${pair%:*}"
done
acceptor=a5
on b1 systemctl start consul
eventually ask_cluster b1 peerings
repair
succeeds launch apply --check

title 'the clusters are no longer peered'
edit 's/^federation: peering/federation: none/' '/prepared_queries:/,+1d'
fails 'peering:dc1' launch apply --yes --prune query:web
succeeds launch apply --yes --prune query:web,peering:dc1,peering:dc2
[[ $(ask_cluster a5 peerings | jq -c '[.[].Name]') == '["by-hand"]' && $(ask_cluster b1 peerings) == '[]' ]]
succeeds launch apply --check
