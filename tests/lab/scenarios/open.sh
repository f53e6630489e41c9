# shellcheck shell=bash source=common.sh
# Two datacenters without ACLs: Consul confirms reloads, and the first datacenter can be removed.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'first start' '/server[23]:/d' '/^\(firewall\|backup\|tls\|lint\)/d' 's/^acl:.*/acl: false/' \
    '/^config_entries/,+1d' '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }'

change 'a reload' 's/rack: a/rack: b/'
says 'Reload server1' 'Reload web1' 'Reload web2' 'Reload far1'
# Consul 1.7 logs a hangup for a reload through its API too, so only systemd's log shows whether it got a signal.
on web1 '! journalctl -t systemd | grep "Reloading consul"'
on web1 'systemctl reload consul'
eventually on web1 'journalctl -t systemd | grep -q "Reloading consul"'

title 'files that Consul validates, but does not load'
cp "$INVENTORY" "$HOME/good.yml"
check='check { name = "script", args = ["true"], interval = "1s" }'
edit "s|^gossip:|files: { script: { dest: /etc/consul.d/script.hcl, text: '$check' } }\n&|"
echo 'lint: { ignore: { custom-file-configures-agent: it must reach the agent } }' >>"$INVENTORY"
fails 'Scripts are disabled' deploy
says 'server1: consul did not reload' 'the old files are back'
never_says 'web2: .*reload'
cp "$HOME/good.yml" "$INVENTORY"
succeeds deploy

title 'the datacenter with the records is removed'
edit '/^  dc1:/,/web2:/d'
fails 'The host dc1/web1 is left over' deploy
fails 'The host dc1/server1 is left over' deploy --prune web2
says 'Nothing was changed'
never_says 'web2 is left over'
fails '--accept primary-datacenter-changed' deploy --prune datacenter:dc1
succeeds deploy --prune datacenter:dc1 --accept primary-datacenter-changed
says 'web1, web2: removed' 'server1: removed'
[[ ! $(processes server1 web1 web2 || true) ]]
succeeds deploy
changed_nothing
