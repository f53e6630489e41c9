# shellcheck shell=bash source=common.sh
# A gate waits for evidence: a check has run, and a service that registers itself has its instances again.
. "${BASH_SOURCE[0]%/*}/common.sh"

register_shop() { # HOST
    api "$1" agent/service/register -X PUT -d '{"Name": "shop", "Check": {"TCP": "127.0.0.1:22", "Interval": "1s"}}'
}

has_shops() { [[ $(api server1 'health/service/shop?passing' | jq length) == "$1" ]]; } # NUMBER

restart_clients() { # The handover stops the shop of web1, which then deregisters itself.
    launch restart --yes --limit web1,web2 --drain 0 --timeout 20 --handover \
        'test ! -e /etc/shop.header || curl -X PUT -H @/etc/shop.header 127.0.0.1:8500/v1/agent/service/deregister/shop'
}

change 'first start' '/^\(backup\|firewall\)/d' '/server[23]:/d' \
    's/checks: .*/checks: [{ tcp: "127.0.0.1:8600", interval: 40s, status: passing }] }/'

title 'a change breaks a check that starts as passing'
cp "$INVENTORY" "$HOME/good.yml"
api web1 session/create -X PUT >"$output"
edit '/^    clients:/a\      agent: { ports: { dns: 8601 } }'
fails 'web1 fails the health check' apply --timeout 10
says 'rolled back' 'The restart of web1 ends 1 session'
for host in web1 web2; do on "$host" '! grep 8601 /etc/consul.d/consul.hcl'; done
cp "$HOME/good.yml" "$INVENTORY"

change 'add a service with a slow check' \
    '/^        web: /a\        api: { port: 81, checks: [{ tcp: "127.0.0.1:22", interval: 60s }] }'
title 'a change breaks that check, most likely before it has run'
cp "$INVENTORY" "$HOME/good.yml"
edit 's/127.0.0.1:22/127.0.0.1:23/'
fails 'web1 fails the health check service:api' apply --timeout 10
says 'rolled back'
for host in web1 web2; do on "$host" '! grep -r 127.0.0.1:23 /etc/consul.d'; done
cp "$HOME/good.yml" "$INVENTORY"

title 'an instance does not come back'
register_shop web1
register_shop web2
eventually has_shops 2
on web1 'cat >/etc/shop.header' <<<"X-Consul-Token: $(<"$HOME/secrets/management.token")"
fails 'shop has 1 of 2 healthy instances' restart_clients
has_shops 1

title 'it comes back on another host'
register_shop server1
succeeds restart_clients
has_shops 2

title 'a service goes with its file, and nobody waits for it'
on web2 'cat >/etc/consul.d/old.hcl' <<<"service { name = \"old\", token = \"$(<"$HOME/secrets/management.token")\" }"
on web2 'systemctl reload consul'
eventually eval 'api server1 catalog/services | jq -e .old'
succeeds launch restart --yes --limit web2 --drain 0 --timeout 20 --before 'rm /etc/consul.d/old.hcl'
title 'done'
