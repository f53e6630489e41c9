# shellcheck shell=bash source=common.sh
# Services that register themselves keep working, or a run refuses before it changes anything. It starts with
# registrations.yml. Their application runs on the operator's machine.
. "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/integrations/self-registration.md

# Each place registers the instances shop-PLACE-http and shop-PLACE-ttl, at its address and with its token.
declare -A addresses=([web]=10.0.1.1 [api]=10.0.1.2 [balanced]=10.0.0.10 [server]=10.0.0.1) tokens=()

put() { # PLACE PATH [OPTIONS OF curl]
    curl -fsS -m 10 -X PUT -H @- "${addresses[$1]}:8500/v1/agent/$2" "${@:3}" <<<"X-Consul-Token: ${tokens[$1]-}"
}

register() { # PLACE...
    local place service='"Name": "shop", "Address": "10.255.255.254", "Port": 8080'
    local http='"Check": {"HTTP": "http://10.255.255.254:8080/health", "Interval": "2s"}' ttl='"Check": {"TTL": "1h"}'
    for place; do
        # A follower learns of a new token a moment after the leader has returned it.
        eventually put "$place" service/register -d "{\"ID\": \"shop-$place-http\", $service, $http}"
        eventually put "$place" service/register -d "{\"ID\": \"shop-$place-ttl\", $service, $ttl}"
    done
}

all_checks_are() { # STATUS
    local found
    found=$(api server2 health/checks/shop | jq -r '.[] | "\(.ServiceID) \(.Status)"')
    echo "$found"
    [[ $(grep -c " $1$" <<<"$found") == $((2 * ${#addresses[@]})) ]]
}

send_heartbeats() { # pass|fail
    local place
    for place in "${!addresses[@]}"; do eventually put "$place" "check/$1/service:shop-$place-ttl"; done
}

check_that_health_changes() {
    rm -f "$HOME/site/health"
    send_heartbeats fail
    eventually all_checks_are critical
    touch "$HOME/site/health"
    send_heartbeats pass
    eventually all_checks_are passing
}

refuses() { # TEXT [OPTIONS OF apply]
    fails "$1" apply "${@:2}"
    says '--accept in-use' 'Nothing was changed'
    grep -F -- "$1" "$output"
    check_that_health_changes
}

mkdir "$HOME/site"
python3 -m http.server --directory "$HOME/site" 8080 &>/dev/null &
title 'first start'
copy_programs
cd "$HOME" # A deployment replaces the bundle's directory.
succeeds apply
register "${!addresses[@]}"
check_that_health_changes

title 'all agents restart'
edit 's/client_addr: 0.0.0.0/&, http_config: { response_headers: { Connection: close } }/' '/^kv:/d'
succeeds apply --prune key:config/shop%2Cprod/data,key:config/My%20Shop/limit
says 'Restart api1' 'Restart web1' 'deleted key config/My Shop/limit, config/shop,prod/data'
check_that_health_changes

title 'a client is renamed'
edit 's/web1:/web2:/'
echo 'web2 ansible_host=10.0.1.1' >>"$HOME/hosts.ini"
refuses 'shop-web-http on web1, shop-web-ttl on web1' --prune web1
succeeds apply --prune web1 --accept in-use
on web1 'grep -q shop-web-ttl /opt/consul.removed-*/services/*'
sleep 10 # nginx avoids an agent for this long after it has failed.
register web balanced
check_that_health_changes

title 'a server is replaced'
api server1 agent/service/register -X PUT -d '{"Name": "exporter", "Address": "server1", "Port": 9100}'
edit 's/server1: .*/server4: { address: 10.0.0.4 }/'
(prepare)
refuses 'is removed: shop-server-http on server1, shop-server-ttl on server1.' --prune server1
put server service/deregister/shop-server-http
put server service/deregister/shop-server-ttl
addresses[server]=10.0.0.2
register server
check_that_health_changes
succeeds apply --prune server1
says 'leave with their machines: exporter on server1.'
check_that_health_changes

title 'ACLs are turned on, as in the guide'
print_block yaml 3 | cat <(sed '/^acl: false/d' "$INVENTORY") - >"$HOME/new.yml"
succeeds consulgen transition acl "$INVENTORY" "$HOME/new.yml" -o "$HOME/phases"
cp "$HOME/phases/1-allow.yml" "$INVENTORY"
succeeds apply --new-cluster
check_that_health_changes
cp "$HOME/phases/2-tokens.yml" "$INVENTORY"
succeeds apply
check_that_health_changes
tokens[web]=$(show_secret remote-shop)
tokens[api]=$(api server2 acl/token -X PUT -d '{"ServiceIdentities": [{"ServiceName": "shop"}]}' | jq -r .SecretID)
tokens[server]=$(api server2 acl/token -X PUT -d '{"Policies": [{"Name": "shop"}]}' | jq -r .SecretID)
register web api server
cp "$HOME/phases/3-deny.yml" "$INVENTORY"
refuses 'will deny their updates: shop-balanced-http' --limit servers
never_says 'shop-(web|api|server)'
tokens[balanced]=${tokens[web]}
register balanced
check_that_health_changes
succeeds apply
check_that_health_changes

title 'a policy loses the right'
edit 's/shop: write/shop: read/'
refuses 'shop-server-http on server2' --changed
says 'shop-web-ttl on web2'
never_says 'shop-api'
succeeds apply --accept in-use
fails "server2 can't update shop-server-http, shop-server-ttl in the catalog" apply --check
never_says shop-api
for token in "${tokens[@]}"; do never_says "$token"; done
rm "$HOME/site/health"
eventually on server2 'journalctl -u consul | grep "blocked by ACLs.*shop-server-http"'
