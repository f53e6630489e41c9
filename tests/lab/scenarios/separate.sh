# shellcheck shell=bash source=common.sh
# Two separate clusters in one inventory.
. "${BASH_SOURCE[0]%/*}/common.sh"

edit '/server[23]:/d' '/^firewall/d' '/^backup/d' '/^config_entries/,+1d' 's/^acl:/federation: none\n&/' \
    '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }'
title 'first start'
prepare
succeeds apply

title 'each cluster has its own token, also while the other one is down'
ask_with() { on "$1" 'curl -sf -H @- 127.0.0.1:8500/v1/acl/token/self' <<<"X-Consul-Token: $(<"$2")" >/dev/null; }
on server1 'systemctl stop consul'
succeeds apply
says 'server1: 0 files changed, consul started'
ask_with server1 "$HOME/secrets/dc1/management.token"
ask_with far1 "$HOME/secrets/dc2/management.token"
! ask_with far1 "$HOME/secrets/dc1/management.token" || false
