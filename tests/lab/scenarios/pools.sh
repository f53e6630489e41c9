# shellcheck shell=bash source=pools-common.sh
# For pools.yml. Clients come and go.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

has_instances() { [[ $(on w1 'dig +short +tcp -p 8600 @127.0.0.1 web.service.consul' | wc -l) == "$1" ]]; }
is_gone() { [[ $(api w1 catalog/nodes) != *"$1"* ]]; }
has_logged() { [[ $(on "$1" 'journalctl -u consul-boot') == *"$2"* ]]; }

start_cluster
api s1 config/service-defaults/web | grep -q '"Protocol":"http"'
succeeds launch apply --check

title 'no image has a secret'
python3 -c 'import json, sys
for path in sys.argv[1:]:
    document = json.load(open(path))
    for text in [*document["values"].values(), *document["files"].values()]:
        print(max(text.split("\n"), key=len))
' "$store"/{servers,workers} >values
[[ ! $(grep -rlFf values "$bundle" "$LAB"/image-*/{etc,var,opt,root} || :) ]]

title 'a machine waits for its secrets'
mv "$store/workers" "$store/away"
boot_from workers w1 10.0.1.1
await_boot w1
eventually has_logged w1 "Can't get the secrets: \`curl\` exited with 22"
eventually on w1 'systemctl is-active multi-user.target'
on w1 '! systemctl start consul && ! pgrep -x consul && ! consul-ready' &>/dev/null
mv "$store/away" "$store/workers"
await_ready w1
on w1 'sudo -u deploy grep -qE "^[0-9a-f-]{36}$" /etc/consul-apps/shop/token'

title 'five more clients boot at once'
start=$SECONDS
for i in 2 3 4 5 6; do boot_from workers "w$i" "10.0.1.$i"; done
await_ready w{2..6}
eventually has_instances 6
echo "all are in DNS after $((SECONDS - start)) s"
eventually on w1 'getent hosts web.service.consul'
keep_closed 10.0.1.1/8301 10.0.0.1/8300 10.0.1.1/22 10.0.0.1/22
[[ ! $(list_open_ports) ]]
succeeds launch status
says '6 machines, 0 with old files' '3 machines, 0 with old files'

title "the pool's token can register only its own names"
token=$(consulgen secrets "$INVENTORY" -o secrets --show dc1.workers.agent)
body="{\"Node\": \"$(node_of s1)\", \"Address\": \"10.0.9.9\"}"
on w1 "curl -s -H @- -X PUT -d '$body' localhost:8500/v1/catalog/register" <<<"X-Consul-Token: $token" |
    grep -q 'Permission denied'

title 'a client is killed, and a new one reuses its address'
node=$(node_of w6) start=$SECONDS
delete w6
boot_from workers w7 10.0.1.6
await_ready w7
eventually is_gone "$node"
echo "out of the catalog after $((SECONDS - start)) s"
((SECONDS - start <= 90))
eventually has_instances 6

title 'a client retires'
node=$(node_of w5)
find_agent="pgrep -f '[a]gent -config-dir'" # The rejoin unit runs the same program, with another subcommand.
on w5 "$find_agent && consul-retire && ! $find_agent && ! consul-ready" 2>/dev/null
eventually is_gone "$node"
delete w5 w4

title 'a reboot keeps the name'
node=$(node_of w3)
stop w3
boot w3 || false
await_ready w3
[[ $(node_of w3) == "$node" ]]

title 'clones of a running machine have their own identity'
cp -a "$LAB/w2" "$LAB/image-clone"
boot_from clone c1 10.0.2.1
boot_from clone c2 10.0.2.2
await_ready c1 c2 w2
has_logged c1 'The data directory had another'
for name in w2 c1 c2; do node_of "$name" && on "$name" 'cat /opt/consul/node-id && echo'; done >identities
[[ $(sort -u identities | wc -l) == 6 ]]
eventually has_instances 6
title 'done'
