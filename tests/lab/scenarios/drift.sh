# shellcheck shell=bash source=common.sh
# Breaks hosts and the cluster by hand. --check names each difference, and a run repairs it.
# With NEXT=VERSION, one host also gets that binary.
. "${BASH_SOURCE[0]%/*}/common.sh"

repairs() { # TEXT...
    fails 'from the bundle' apply --check --diff
    says "$@"
    succeeds apply --adopt-all
    check_promise
}
find_id() { grep -oE "\"$1\":\"[^\"]*\"[^}]*$2" | cut -d'"' -f4; } # KEY TEXT AFTER IT

change 'first start'

title 'files, modes, units and firewalls'
on web1 'sed -i "s/rack = \"a\"/rack = \"x\"/" /etc/consul.d/consul.hcl && systemctl reload consul'
on web1 'chmod 777 /opt/consul; systemctl disable --quiet consul'
on web2 'systemctl stop consul; chmod 644 /etc/consul.d/secrets.json; rm /etc/consul.d/tls/agent.pem'
on server1 'nft delete table inet consul'
on server2 'systemctl stop consul-backup.timer; echo "{}" >/etc/consul.d/foreign.json'
on server3 'nft insert rule inet consul input accept; systemctl stop consul'
repairs '-  rack = (hidden)' '+  rack = "a"' \
    'the directory /opt/consul needs another owner or mode' 'consul.service is disabled' \
    'consul is stopped' '/etc/consul.d/secrets.json' '/etc/consul.d/tls/agent.pem' \
    'the loaded firewall rules are out of date' 'consul-backup.timer is stopped' \
    'On server2, Consul also reads /etc/consul.d/foreign.json'

title 'ACL objects, entries and services'
api server1 "acl/policy/$(api server1 acl/policies | find_id ID '"Name":"service-web"')" -X DELETE >/dev/null
api server1 "acl/policy/$(api server1 acl/policies | find_id ID '"Name":"dns"')" -X PUT \
    -d '{"Name": "dns", "Description": "Answer DNS queries (consulgen prod)", "Rules": "acl = \"write\""}' >/dev/null
api server1 "acl/token/$(api server1 acl/tokens | find_id AccessorID '"Description":"snapshots')" -X DELETE >/dev/null
api server1 acl/policy -X PUT -d '{"Name": "foreign"}' >/dev/null
api server1 config -X PUT -d '{"Kind": "service-defaults", "Name": "web", "Protocol": "tcp"}' >/dev/null
api server1 operator/keyring -d "{\"Key\": \"$(head -c 32 /dev/urandom | base64)\"}"
api web2 agent/service/deregister/web -X PUT
repairs 'policy service-web is missing' 'policy dns differs' 'token dc1.web1.agent differs' \
    'token snapshots is missing' 'entry service-defaults/web was changed' "or have additional keys" \
    'The catalog lacks web on web2'
[[ $(api server1 acl/policies) == *foreign* ]]

title 'another binary, a lost disk, and an edit that was undone after a restart'
on web1 'systemctl stop consul; rm /usr/local/bin/consul*'
[[ ! ${NEXT-} ]] || on web1 'install -m 755 /dev/stdin /usr/local/bin/consul' <"$HOME/consul/$NEXT/consul"
serve_downloads
crash server2 && rm -r "$LAB"/server2/{opt/consul,var/lib/consulgen} "$LAB"/server2/etc/systemd/system/*/consul.service
start server2
on web2 'cd /etc/consul.d && cp consul.hcl /tmp && echo "disable_coordinates = true" >>consul.hcl &&
    systemctl restart consul && sleep 3 && cp /tmp/consul.hcl .'
repairs web1 'consul may have read an edited /etc/consul.d/consul.hcl' server2
change 'nothing is left'
changed_nothing
