# shellcheck shell=bash source=common.sh
# Upgrades one busy cluster through all versions in CONSUL_BIN_DIR from that of replay.yml on, and rolls the last step
# back, as docs/operate/upgrade.md says. Each version must be one step from the one before.
. "${BASH_SOURCE[0]%/*}/common.sh"

has_answer() { [[ $(on web1 'dig +short +time=1 +tries=1 -p 8600 @127.0.0.1 web.service.consul') == 10.0.1.1 ]]; }

check_cluster() { # VERSION SERVICE TEXT-OF-THE-LOCK
    local host
    for host in server1 server2 server3 web1; do api "$host" agent/self | grep "\"Version\":\"$1\"" >/dev/null; done
    eventually servers_agree "$2"
    cat "$HOME/eventually"
    for host in server1 server2 server3; do
        api "$host" 'kv/locks/leader?stale' | grep "$3" >/dev/null
        api "$host" 'config/service-intentions/web?stale' | grep shop >/dev/null
        api "$host" 'catalog/connect/web?stale' | grep web-sidecar-proxy >/dev/null
    done
    eventually has_answer
    eventually launch status
}

version=$(sed -n 's/^version=//p' hosts/dc1/web1/install.conf)
mapfile -t later < <(find "$HOME/consul" -mindepth 1 -maxdepth 1 -printf '%f\n' | sort -V | sed "0,/^$version$/d")
((${#later[@]}))

change "first start with $version"
write_many_keys
# A session of web1 would end when that client leaves for its restart.
session=$(api server1 session/create -X PUT -d '{"Checks": [], "NodeChecks": []}' | cut -d '"' -f 4)
[[ $(api server1 "kv/locks/leader?acquire=$session" -X PUT -d x) == true ]]
start_writer web1
ask dns has_answer

for next in "${later[@]}"; do
    title "$version to $next"
    write_entries "before-${next//./-}"
    edit "s/version: $version/version: $next/"
    during "$next" succeeds deploy --prune-all
    snapshot=$(grep -oP 'saved a snapshot on \S+ as \K\S+' "$output")
    check_cluster "$next" "before-${next//./-}-10" "$session"
    previous=$version version=$next
done
check_writes web1

title "back to $previous"
write_key after-the-upgrade
edit "s/version: $version/version: $previous/"
for host in server1 server2 server3; do on $host 'systemctl stop consul && mv /opt/consul /opt/consul.newer'; done
prepare
succeeds launch restore --list
says "${snapshot##*/}"
succeeds launch restore "$(grep -oP "\S*${snapshot##*/}" "$output" | head -n 1)" --yes --accept data-lost --prune-all
# The session ends with the old ID of its node, as the command has warned.
says 'hold its locks'
check_cluster "$previous" "before-${version//./-}-10" locks/leader
[[ $(api server1 'kv/?keys&separator=/') != *after-the-upgrade* ]]
