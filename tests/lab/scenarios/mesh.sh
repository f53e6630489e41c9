# shellcheck shell=bash source=common.sh
# Envoy's units, with a stand-in for Envoy. Then real requests, with Consul's built-in proxy. It starts with mesh.yml,
# and needs traefik and node on the PATH, and in XDS_CLIENT the directory of xds-client/install.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=programs.sh
. "${BASH_SOURCE[0]%/*}/programs.sh"
# shellcheck source=mesh-common.sh
. "${BASH_SOURCE[0]%/*}/mesh-common.sh"

read_log() { on "$1" "journalctl -o cat _PID=$(proxy_of "$@")"; } # HOST SERVICE

has_received() { read_log "$1" "$2" | grep -E "$3" >/dev/null; } # HOST SERVICE PATTERN

db_allows() { [[ $(read_log db1 db | grep public_listener | tail -n 1) == *"allows [$1]" ]]; }

is_critical() { [[ $(api server1 health/state/critical) == *"\"$1\""* ]]; } # CHECK

title 'Envoy is missing or too old'
prepare
copy_stand_in server1 web1 db1
on server1 'systemctl stop services' # The lab's stand-in has the gateway's port.
install_envoy server1 "$envoy"
install_envoy web1 1.29.0
fails 'db1 lacks envoy' apply
says 'web1 lacks Envoy 1.3' 'Nothing was changed'
install_envoy web1 "$envoy"
install_envoy db1 "$envoy"
install_programs server1 10.0.0.1 traefik 2>/dev/null

change 'first start'
eventually has_received web1 web '^cluster db'
eventually has_received web1 web '^listener db 9191'
eventually has_received web1 web '^endpoint db 10.0.2.1:21[0-9]+ HEALTHY'
has_received server1 edge '^listener default 443'
db_allows traefik,web
[[ $(on web1 "stat -c %u /proc/$(proxy_of web1 web)") != @(0|"$(on web1 id -u consul)") ]]
proxies=$(proxy_of web1 web && proxy_of db1 db)

change 'an intention and the defaults change' 's/{ name: web, action: allow }, //' \
    's/^config_entries:/&\n  - { kind: proxy-defaults, name: global, config: { local_connect_timeout_ms: 999 } }/' \
    -- --accept mesh-traffic-denied
eventually db_allows traefik
read_log web1 web | sed -n '/^endpoint db .* HEALTHY/,$p' >"$output"
never_says UNHEALTHY

change 'the agents restart' 's/^agent: {/& disable_coordinates: true,/'
[[ $(proxy_of web1 web && proxy_of db1 db) == "$proxies" ]]

title 'the tokens rotate'
rotate --rotate app-envoy-web && rotate --rotate app-envoy-db
succeeds deploy
never_says Pending
[[ $(proxy_of web1 web) != "${proxies%$'\n'*}" && $(proxy_of db1 db) != "${proxies#*$'\n'}" ]]
has_received web1 web '^listener public_listener'
rotate --drop-previous app-envoy-web && rotate --drop-previous app-envoy-db

policy=$(api web1 acl/policies | grep -oP '"ID":"\K[^"]+(?=","Name":"app-envoy-web)')
ours='"Name": "app-envoy-web-web1_dc1", "Description": "tried (consulgen prod)"'
for rule in 'web-sidecar-proxy\" { policy = \"read' 'web\" { policy = \"write'; do
    title "the token has only: $rule"
    body=$(printf '{%s, "Rules": "service \\"%s\\" }"}' "$ours" "$rule")
    api web1 "acl/policy/$policy" -X PUT -d "$body" >/dev/null
    on web1 'systemctl restart consul && systemctl restart consul-envoy-web' # The agent caches policies.
    eventually on web1 'journalctl -o cat -n 4 -u consul-envoy-web | grep -i "permission denied"'
    cat "$HOME/eventually"
    [[ ! $(on web1 'ss -Hltn sport = :9191') ]]
done
succeeds deploy
says "consul-envoy-web.service"
has_received web1 web '^listener db 9191'

title 'a deployment fails if a proxy gets no configuration'
install_envoy web1 "$envoy" && on web1 "sed -i 's/VERSION=$envoy/VERSION=1.20.1/' /usr/local/bin/envoy"
on web1 systemctl stop consul-envoy-web
eventually is_critical service:web-sidecar-proxy:1 # Otherwise, the gate for health checks would fail first.
fails "consul-envoy-web.service doesn't listen" apply --timeout 15
grep -a '^Error' "$output"

title 'real requests'
start_proxy() { # HOST SERVICE: unlike Envoy, the built-in proxy needs to read the catalog
    on "$1" "systemctl stop consul-envoy-$2 && cat >/root/token" <"$HOME/secrets/management.token"
    on "$1" "systemd-run --quiet consul connect proxy -token-file /root/token -sidecar-for $2"
}
start_proxy web1 web && start_proxy db1 db && start_app server1 traefik
set_intention() { # SOURCES
    api web1 config -X PUT -d "{\"Kind\": \"service-intentions\", \"Name\": \"db\", \"Sources\": [$1]}" >/dev/null
}
from_web() { on web1 'curl -fsS -m 5 127.0.0.1:9191'; }
from_traefik() { on server1 'curl -fsS -m 5 127.0.0.1:8080'; }
set_intention '{"Name": "web", "Action": "allow"}, {"Name": "traefik", "Action": "allow"}'
eventually from_web
eventually from_traefik
set_intention '{"Name": "other", "Action": "allow"}'
start_app server1 traefik # It keeps its connections open.
eventually eval '! from_web'
eventually fails 502 from_traefik
title 'done'
