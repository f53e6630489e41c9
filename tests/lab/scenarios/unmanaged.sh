# shellcheck shell=bash source=common.sh
# Another team runs the servers. A deployment reaches Consul through a client, and leaves the servers alone.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'the other team starts its server' '/server[23]:/d' '/^\(firewall\|backup\)/d' '/^    clients:/,$d'
id=$(api server1 acl/policy/name/dns | grep -oPm 1 '^\{"ID":"\K[^"]+')
api server1 "acl/policy/$id" -X PUT -d '{"Name": "their-dns"}' >/dev/null
before=$(processes server1 && on server1 'journalctl -t sudo | wc -l')
cd && mkdir theirs && cp secrets/{ca.pem,ca-key.pem,gossip.key,management.token} theirs && rm -r secrets bundles

title 'our clients join'
edit 's/^name: prod/name: shop/' 's/^    servers:/&\n      managed: false/' '$a\    clients:' \
    '$a\      services: { web: { port: 80 } }' '$a\      hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }'
succeeds consulgen secrets "$INVENTORY" -o "$HOME/secrets" --from "$HOME/theirs"
deploy_clients() { prepare && succeeds apply "$@"; }
instances() { api server1 catalog/service/web | grep -oP '"Node":"\K\w+' | paste -sd ' '; }
deploy_clients --adopt entry:service-defaults/web # The other team has written it.
[[ $(instances) == 'web1 web2' ]]

title 'they restart, and one is removed'
edit 's/^agent:/&\n  disable_coordinates: true/' 's/\[1:2\]/[1:1]/g'
deploy_clients --prune web2
says 'consul restarted' 'web2: removed'
[[ $(instances) == web1 ]] && ! api server1 acl/tokens | grep -q web2 || false
deploy_clients
changed_nothing
[[ $(processes server1 && on server1 'journalctl -t sudo | wc -l') == "$before" ]]

title 'only with tokens that the other team hands over, and that see only their own node'
edit 's/^name: shop/name: guest/' 's/^acl: .*/acl: { issue_tokens: false }/' '/^config_entries/,+1d' \
    's/\[1:1\]/[3:4]/g'
for host in web3 web4; do
    api server1 acl/policy -X PUT -o /dev/null -d "{\"Name\": \"$host\", \"Rules\":
        \"node \\\"$host\\\" { policy = \\\"write\\\" } service \\\"web\\\" { policy = \\\"write\\\" }\"}"
    token=$(api server1 acl/token -X PUT -d "{\"Policies\": [{\"Name\": \"$host\"}]}" | grep -oP '"SecretID":"\K[^"]+')
    printf '"dc1.%s.%s": "%s"\n' $host agent "$token" $host default "$token"
done | paste -sd , | sed 's/.*/{&}/' >"$HOME/theirs/tokens.json"
cd && mv secrets shop && rm -r bundles theirs/management.token
succeeds consulgen secrets "$INVENTORY" -o "$HOME/secrets" --from "$HOME/theirs"
[[ ! -e secrets/management.token ]]
token=$(<"$HOME/shop/management.token")
their_api() { on server1 "curl -fsS -H @- 127.0.0.1:8500/v1/$1" <<<"X-Consul-Token: $token"; }
has_instances() { [[ $(their_api catalog/service/web | grep -oP '"Node":"\K\w+' | paste -sd ' ') == "$1" ]]; }
deploy_clients
says 'checks only your clients'
has_instances 'web1 web3 web4'
succeeds launch status
edit 's/^agent:/&\n  leave_on_terminate: true\n  alt_domain: test/'
deploy_clients
says 'consul restarted'
edit 's/\[3:4\]/[4:4]/g'
deploy_clients --prune web3
eventually has_instances 'web1 web4'
deploy_clients
changed_nothing
title 'done'
