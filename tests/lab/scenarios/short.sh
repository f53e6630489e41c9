# shellcheck shell=bash source=common.sh
# A first start with TLS, ACLs and a firewall, and the most common changes. CI runs it.
. "${BASH_SOURCE[0]%/*}/common.sh"

serve_downloads
title 'preview of the first start'
fails 'Nothing was changed' deploy --check --diff
says 'Start server1, server2, server3'
[[ ! $(on server1 'ls /etc/consul.d /var/lib/consulgen 2>/dev/null || true') ]]

change 'first start'
[[ $(grep -c 'GET .*zip' "$LAB/run/mirror.log") == 1 ]]
start_writer web1

change 'second run'
changed_nothing

change 'rolling restart' 's/^agent:/&\n  disable_coordinates: true/'
says 'Restart server1' 'Restart web2' 'saved a snapshot'
never_says 'reloaded'

title 'a client gets a service, and no other client is contacted'
cp "$INVENTORY" "$HOME/deployed.yml"
edit 's/web2: { address: 10.0.1.2/&, services: { api: { port: 80 } }/'
logins() { on web1 'journalctl -t sudo | wc -l'; }
before=$(logins)
follow_plan
says 'web2: ' 'prod is up to date'
[[ $(logins) == "$before" && $before != 0* ]]

title 'new gossip key'
before=$(processes server1 server2 server3 web1 web2)
rotate --rotate gossip.key
succeeds deploy
[[ $(processes server1 server2 server3 web1 web2) == "$before" ]]

title 'a server and a client are replaced'
edit 's/server1: { address: 10.0.0.1/server4: { address: 10.0.0.4/'
edit 's/web2: { address: 10.0.1.2/web3: { address: 10.0.1.3/'
succeeds deploy --prune server1,web2
says 'server1: removed' 'web2: removed' 'deleted token dc1.'

check_writes web1
