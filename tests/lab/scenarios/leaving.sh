# shellcheck shell=bash source=common.sh
# After a slow restart, the WAN pool lists a running server as leaving. A second datacenter can be added all the same.
. "${BASH_SOURCE[0]%/*}/common.sh"

count_in_wan() { # SERVER STATUS: 1 alive, 2 leaving
    api "$1" 'agent/members?wan=1' | grep -o "\"Status\":$2" | wc -l
}

others_list_it_as_leaving() {
    local server
    for server in server1 server2 server3; do
        [[ $server == "$follower" || $(count_in_wan "$server" 2) == 1 ]] || return 1
    done
}

has_three_voters() { [[ $(api server1 operator/raft/configuration | grep -o '"Voter":true' | wc -l) == 3 ]]; }

restart_slowly() {
    on "$follower" systemctl stop consul
    eventually others_list_it_as_leaving
    sleep 3 # Until then, gossip would tell it about its leave.
    on "$follower" systemctl start consul
    eventually has_three_voters
}

change 'first start' '/^    clients:/,$d' '/^backup:/d'
first=$(leader server1)
follower=$(printf '%s\n' server2 server3 | grep -vx "$first" | tail -n 1)

title 'autopilot forces a stopped server out, and it comes back before the WAN pool has missed it'
# Sometimes the pool lists it as alive again a few seconds after its start.
for _ in 1 2 3 4 5; do
    restart_slowly
    if others_list_it_as_leaving; then break; fi
done
others_list_it_as_leaving

change 'add a datacenter' 's/^agent:/&\n  primary_datacenter: dc1/' \
    '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }' -- --new-cluster
says "doesn't list $follower as alive"
[[ $(count_in_wan "$first" 1) == 4 ]]
succeeds apply
changed_nothing
