# shellcheck shell=bash source=common.sh
# With proxies.yml: no command succeeds while a proxy is down or lacks a listener, or if it rejects an update.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=mesh-common.sh
. "${BASH_SOURCE[0]%/*}/mesh-common.sh"

reaches() { on "$1" "timeout 3 bash -c ': </dev/tcp/$2'" 2>/dev/null; } # HOST ADDRESS/PORT

title 'first start'
prepare
copy_stand_in server1 db1 gw1
for host in server1 db1 gw1; do install_envoy $host; done
on gw1 systemctl disable --quiet --now services # The lab's web server has the gateway's port.
for host in db1 gw1; do on $host systemd-run --quiet python3 -m http.server 8088; done
succeeds apply
succeeds launch status
for gateway in 10.0.3.1/5433 10.0.0.1/5434; do
    reaches db1 $gateway
    if reaches bastion $gateway; then false; fi
done

title "an upstream moves to port 80, and the sidecar's callers move away while it restarts"
edit 's/local_bind_port: 9191/local_bind_port: 80/'
succeeds apply
reaches db1 127.0.0.1/80
on gw1 journalctl -o cat -u consul-envoy-in | grep '^endpoint db' | uniq | tail -n 3 | cut -d ' ' -f 4 >"$output"
[[ $(xargs <"$output") == 'HEALTHY UNHEALTHY HEALTHY' ]]

title 'it moves to a port that is taken'
edit 's/local_bind_port: 80/local_bind_port: 8088/'
fails 'address already in use' apply
reaches db1 127.0.0.1/80
edit 's/local_bind_port: 8088/local_bind_port: 80/'

title 'so does a gateway, which somebody has put into maintenance'
api gw1 'agent/service/maintenance/in?enable=true' -X PUT
edit 's/port: 5433/port: 8088/'
fails 'consul-envoy-in.service has rejected a listener' apply
fails consul-envoy-in.service apply --changed --timeout 10
edit 's/ port: 8088/ port: 5433/'
fails "consul-envoy-in.service doesn't listen on port 5433" launch status

title "the revert opens the old port, and ends the maintenance of a killed run, but nobody else's"
api db1 'agent/service/maintenance/db-sidecar-proxy?enable=true&reason=consulgen+restarts+the+proxy' -X PUT
succeeds apply
reaches db1 10.0.3.1/5433
[[ $(api server1 health/state/critical | grep -oP '"CheckID":"\K[^"]+') == _service_maintenance:in ]]
api gw1 'agent/service/maintenance/in?enable=false' -X PUT

title "a gateway can't read its key"
before=$(proxy_of gw1 out)
on gw1 'touch /etc/cert && install -m 600 /dev/null /etc/key'
edit 's|{ name: ext }|{ name: ext, sni: ext, ca_file: /etc/cert, cert_file: /etc/cert, key_file: /etc/key }|'
fails "permission denied, open '/etc/key'" apply --changed
[[ $(proxy_of gw1 out) == "$before" ]]
on gw1 chmod 644 /etc/key

title 'an export restarts a proxy only with the restart lock, and fails if a listener is missing'
install_export() { # OPTION...
    consulgen export "$INVENTORY" db1 -o "$HOME/export" --secrets "$HOME/secrets"
    tar -C "$HOME/export" -c db1 | on db1 tar -x
    on db1 db1/install.sh apply "$@"
}
edit 's/local_bind_port: 80/local_bind_port: 8088/'
fails "a restart isn't safe now" install_export --restart-when-safe # Only external hosts may take the lock.
reaches db1 127.0.0.1/80

title 'with the lock, it rolls back before the next host can lose that listener too'
policy=$(api server1 acl/policy -X PUT \
    -d '{"Name": "lock", "Rules": "key_prefix \"consulgen/restart/\" { policy = \"write\" }"}' | jq -r .ID)
token=$(api server1 acl/tokens | jq '.[] | select(.Description | startswith("dc1.db1.agent"))
    | {AccessorID, Description, NodeIdentities, ServiceIdentities, Roles, Policies: (.Policies + [{Name: "lock"}])}')
succeeds api server1 "acl/token/$(jq -r .AccessorID <<<"$token")" -X PUT -d "$token"
while sleep 5; do
    api server1 'kv/consulgen/restart/?recurse' 2>/dev/null | jq '.[] | select(.Value) | .ModifyIndex' || true
done >"$HOME/lock-indexes" &
watcher=$!
fails 'lacks port 8088' install_export --restart-when-safe
kill "$watcher"
longest_pause=$(uniq -c "$HOME/lock-indexes" | sort -n | awk 'END { print 5 * $1 }')
((longest_pause > 0 && longest_pause < 45)) # It renews the lock while it waits that long for the proxy.
says 'the old files are back'
reaches db1 127.0.0.1/80
succeeds api server1 "acl/policy/$policy" -X DELETE
for _ in 1 2; do fails 'lacks port 8088' install_export --force; done

title 'a stopped agent needs no lock, even if its proxy restarts'
edit 's/local_bind_port: 8088/local_bind_port: 80/'
on db1 systemctl stop consul
succeeds install_export --restart-when-safe
reaches db1 127.0.0.1/80

title 'a reboot brings an Envoy that Consul refuses'
(power_off gw1 && boot gw1) &
fails gw1 launch restart --yes --reboot --limit gw1 --drain 0 --timeout 20 \
    --before "sed -i s/$envoy/1.99.0/ /usr/local/bin/envoy"
fails 'gw1 lacks Envoy' launch status
says 'service:in on gw1' 'service:out on gw1'
title 'done'
