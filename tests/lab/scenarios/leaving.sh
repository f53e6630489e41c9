# shellcheck shell=bash source=common.sh
# After a slow restart, the WAN pool lists a running server as leaving. A second datacenter can be added all the same.
. "${BASH_SOURCE[0]%/*}/common.sh"

count_in_wan() { api "$first" 'agent/members?wan=1' | grep -o "\"Status\":$1" | wc -l; } # STATUS: 1 alive, 2 leaving

has_leaving_server() { [[ $(count_in_wan 2) == 1 ]]; }

change 'first start' '/^    clients:/,$d' '/^backup:/d'
first=$(leader server1)
follower=$(printf '%s\n' server2 server3 | grep -vx "$first" | tail -n 1)

title 'autopilot forces a stopped server out, and it comes back before the WAN pool has missed it'
on "$follower" systemctl stop consul
eventually has_leaving_server
sleep 3 # Until then, gossip would tell it about its leave.
on "$follower" systemctl start consul
eventually api "$follower" 'kv/?keys&consistent'
has_leaving_server

change 'add a datacenter' 's/^agent:/&\n  primary_datacenter: dc1/' \
    '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }' -- --new-cluster
says "doesn't list $follower as alive"
[[ $(count_in_wan 1) == 4 ]]
succeeds apply
changed_nothing
