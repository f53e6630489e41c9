# shellcheck shell=bash source=common.sh
# With server-gateway.yml: an API gateway on a server gets its listener, although a server starts with only the tokens
# of its last snapshot.
. "${BASH_SOURCE[0]%/*}/common.sh"
# shellcheck source=mesh-common.sh
. "${BASH_SOURCE[0]%/*}/mesh-common.sh"

provide_envoy() { # HOST...
    local host
    copy_stand_in "$@"
    for host; do install_envoy "$host"; done
}

listens() { on "$1" "ss -Hltn 'sport = 5434' | grep ."; } # HOST

title 'first start'
prepare
provide_envoy server1 db1
succeeds apply

title 'the server gets a new token, which registers the gateway, and then reboots'
rotate --rotate dc1.server1.agent
succeeds apply
stop server1
start server1
eventually listens server1

title 'two more servers start without any token'
cp "$INVENTORY" "$HOME/deployed.yml"
edit '/^ *server1:/a\        "server[2:3]": { address: "10.0.0.[2:3]" }'
prepare
provide_envoy server2 server3
follow_plan
for host in server1 server2 server3; do succeeds listens $host; done
succeeds apply
changed_nothing
title 'done'
