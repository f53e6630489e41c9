# shellcheck shell=bash source=common.sh
# Two separate clusters in one inventory, and a client that gets only its files.
. "${BASH_SOURCE[0]%/*}/common.sh"

edit '/server[23]:/d' '/^firewall/d' '/^backup/d' '/^config_entries/,+1d' 's/^acl:/federation: none\n&/' \
    's/web2: { /&consul: { service_manager: none }, /' \
    '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }'
title 'first start'
prepare
succeeds playbook
says 'Pending: Start or restart Consul on web2' 'except for what is pending'
on web2 'test -s /etc/consul.d/consul.hcl && test ! -e /etc/systemd/system/consul.service && ! pgrep -x consul'

title 'an agent that nobody has started stays pending'
succeeds playbook
says 'Pending: web2 is not a member of dc1'
fails 'web2 is not a member of dc1' playbook --check -e consulgen_fail_on_drift=true

title 'each cluster has its own token, also while the other one is down'
ask_with() { on "$1" 'curl -sf -H @- 127.0.0.1:8500/v1/acl/token/self' <<<"X-Consul-Token: $(<"$2")" >/dev/null; }
on server1 'systemctl stop consul'
succeeds playbook
says 'server1: 0 files changed, consul started'
ask_with server1 "$HOME/secrets/dc1/management.token"
ask_with far1 "$HOME/secrets/dc2/management.token"
! ask_with far1 "$HOME/secrets/dc1/management.token" || false
