# shellcheck shell=bash source=common.sh
# A restarted server fails its first sync, so the catalog keeps the old result of a check that the change has broken.
. "${BASH_SOURCE[0]%/*}/common.sh"

# For three seconds after each start, Consul can't connect to the other servers.
delay_first_sync() { # HOST
    local rule='ipproto tcp dport 8300 prohibit' directory=/etc/systemd/system/consul.service.d
    on "$1" "mkdir -p $directory && cat >$directory/late.conf" <<UNIT
[Service]
ExecStartPre=+ip rule add $rule
ExecStartPre=+systemd-run --on-active=3 --timer-property=AccuracySec=100ms ip rule delete $rule
UNIT
    on "$1" systemctl daemon-reload
}

check='{ tcp: "127.0.0.1:8600", interval: 1s, timeout: 1s }'
change 'first start' '/^\(backup\|firewall\)/d' '/^    clients:/,$d' \
    "/^    servers:/a\\      services: { dns: { port: 8600, checks: [$check] } }"

title 'a change breaks the check of the servers'
for host in server1 server2 server3; do delay_first_sync "$host"; done
edit '/^    servers:/a\      agent: { ports: { dns: 8601 } }'
prepare
start=$(date +%s)
fails 'fails the health check service:dns' apply --timeout 30
says 'rolled back'
restarted=$(sed -n 's/^Restart //p' "$output")
[[ $restarted == server[123] ]]
for host in server1 server2 server3; do on "$host" '! grep 8601 /etc/consul.d/consul.hcl'; done
on "$restarted" journalctl -u consul --since "@$start" | grep 'failed to sync remote state' >/dev/null
title 'done'
