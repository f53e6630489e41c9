# shellcheck shell=bash source=common.sh
# A restarted agent fails its first sync, so the catalog keeps the old result of a check that the change has broken.
. "${BASH_SOURCE[0]%/*}/common.sh"

# For some seconds after each start, Consul can't connect to the servers.
delay_first_sync() { # HOST SECONDS
    local rule='ipproto tcp dport 8300 prohibit' directory=/etc/systemd/system/consul.service.d
    on "$1" "mkdir -p $directory && cat >$directory/late.conf" <<UNIT
[Service]
ExecStartPre=+ip rule add $rule
ExecStartPre=+systemd-run --on-active=$2 --timer-property=AccuracySec=100ms ip rule delete $rule
UNIT
    on "$1" systemctl daemon-reload
}

check='{ tcp: "127.0.0.1:8600", interval: 1s, timeout: 1s }'
change 'first start' '/^\(backup\|firewall\)/d' '/^    clients:/,$d' \
    "/^    servers:/a\\      services: { dns: { port: 8600, checks: [$check] } }"

title 'a change breaks the check of the servers'
for host in server1 server2 server3; do delay_first_sync "$host" 3; done
edit '/^    servers:/a\      agent: { ports: { dns: 8601 } }'
prepare
start=$(date +%s)
fails 'fails the health check service:dns' apply --timeout 30
says 'connection refused' 'rolled back'
restarted=$(sed -n 's/^Restart //p' "$output")
[[ $restarted == server[123] ]]
for host in server1 server2 server3; do on "$host" '! grep 8601 /etc/consul.d/consul.hcl'; done
on "$restarted" journalctl -u consul --since "@$start" | grep 'failed to sync remote state' >/dev/null

cat >>"$INVENTORY" <<YAML
    clients:
      agent: { leave_on_terminate: false }
      services: { dns: { port: 8600, checks: [$check] } }
      hosts: { web1: { address: 10.0.1.1 } }
YAML
change 'a client that stays a member when it stops' '/8601/d'

title "a change breaks the check of that client, and it can't be asked without Python"
delay_first_sync web1 8 # A client tries again within three seconds after it has found a server.
edit 's/leave_on_terminate: false/&, ports: { dns: 8601 }/'
prepare
sed -i 's|^web1 .*|& ansible_python_interpreter=/missing|' "$HOME/hosts.ini"
fails 'web1 fails the health check service:dns' apply --timeout 45
says 'rolled back'
on web1 '! grep 8601 /etc/consul.d/consul.hcl'

title 'the client installs that change from an export'
edit 's|^deploy: .*|deploy: { hosts: external, api: "https://10.0.0.1:8501", secrets: ~/secrets }|'
cd "$HOME"
succeeds consulgen apply "$INVENTORY" -o bundles --yes
consulgen export "$INVENTORY" web1 -o export --quiet >/dev/null
tar -C export/web1 -c . | on web1 'mkdir consulgen && tar -C consulgen -x'
is_healthy() { api server1 'health/service/dns?passing' | grep -q '"Node":"web1"'; }
eventually is_healthy
fails 'dns fails its health checks' on web1 'consulgen/install.sh apply --restart-when-safe'
on web1 '! grep 8601 /etc/consul.d/consul.hcl'
title 'done'
