# shellcheck shell=bash source=common.sh
# Turns on TLS and then ACLs with the phases of `consulgen transition`, while a client writes.
. "${BASH_SOURCE[0]%/*}/common.sh"

# With these releases, two phases of TLS need a second deployment. docs/encryption.md describes that limit.
hides_reloaded_settings() { grep -qE 'version: 1\.([0-9]|1[0-4]|15\.[0-8]|16\.[0-4]|17\.[01])\b' "$INVENTORY"; }

turn_on() { # KIND
    local phase
    cp "$INVENTORY" "$HOME/goal.yml" && echo "$1: {}" >>"$HOME/goal.yml"
    fails 'Blocked' consulgen plan "$INVENTORY" "$HOME/goal.yml"
    succeeds consulgen transition "$1" "$INVENTORY" "$HOME/goal.yml" -o "$HOME/$1"
    for phase in "$HOME/$1"/*.yml; do
        title "$1 ${phase##*/}"
        cp "$phase" "$INVENTORY"
        if [[ $phase == */tls/[23]-* ]] && hides_reloaded_settings; then
            fails 'runs with tls settings that differ' deploy
            succeeds deploy
            says 'Restart server1'
            cp "$INVENTORY" "$HOME/deployed.yml"
        else
            follow_plan
        fi
    done
}

change 'first start' '/^tls:/d' '/^acl:/d' '/^backup:/d' '/^firewall:/d' '/web2:/d'
cp "$INVENTORY" "$HOME/deployed.yml"
start_writer web1
turn_on tls
turn_on acl
[[ $(on web1 'curl -s -o /dev/null -w "%{http_code}" -X PUT 127.0.0.1:8500/v1/kv/anonymous') == 403 ]]
check_writes web1
