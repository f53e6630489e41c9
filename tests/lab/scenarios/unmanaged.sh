# shellcheck shell=bash source=common.sh
# Another team runs the servers. The playbook reaches Consul through a client, and leaves the servers alone.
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
deploy_clients() { prepare && succeeds playbook "$@"; }
instances() { api server1 catalog/service/web | grep -oP '"Node":"\K\w+' | paste -sd ' '; }
deploy_clients
[[ $(instances) == 'web1 web2' ]]

title 'they restart, and one is removed'
edit 's/^agent:/&\n  disable_coordinates: true/' 's/\[1:2\]/[1:1]/g'
deploy_clients -e consulgen_prune=web2
says 'consul restarted' 'web2: removed'
[[ $(instances) == web1 ]] && ! api server1 acl/tokens | grep -q web2 || false
deploy_clients
says 'nothing to do'
[[ $(processes server1 && on server1 'journalctl -t sudo | wc -l') == "$before" ]]
