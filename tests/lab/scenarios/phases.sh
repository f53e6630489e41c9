# shellcheck shell=bash source=common.sh
# Turns on TLS and then ACLs with the phases of `consulgen transition`, while a client writes.
. "${BASH_SOURCE[0]%/*}/common.sh"

turn_on() { # KIND
    local phase
    { sed "/^$1:/d" "$INVENTORY" && echo "$1: {}"; } >"$HOME/goal.yml"
    fails 'Blocked' consulgen plan "$INVENTORY" "$HOME/goal.yml"
    succeeds consulgen transition "$1" "$INVENTORY" "$HOME/goal.yml" -o "$HOME/$1"
    for phase in "$HOME/$1"/*.yml; do
        title "$1 ${phase##*/}"
        cp "$phase" "$INVENTORY"
        follow_plan
    done
}

change 'first start' '/^tls:/d' 's/^acl:.*/acl: false/' '/^backup:/d' '/^firewall:/d' '/client_addr:/d' '/web2:/d'
cp "$INVENTORY" "$HOME/deployed.yml"
start_writer web1
turn_on tls
if [[ $(consul_version) == 1.@([0-9]|10).* ]]; then
    title 'this version needs an upgrade for ACLs'
    edit 's/^acl:.*/acl: { default_policy: allow, tokens: null }/'
    fails 'acls-need-upgrade' apply
    says 'First upgrade the servers to Consul 1.11.0' 'Nothing was changed'
else
    turn_on acl
    [[ $(on web1 'curl -s -o /dev/null -w "%{http_code}" -X PUT 127.0.0.1:8500/v1/kv/anonymous') == 403 ]]
fi
check_writes web1
