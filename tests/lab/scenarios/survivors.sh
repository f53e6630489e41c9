# shellcheck shell=bash source=common.sh
# Recoveries with several survivors that differ, and in a secondary datacenter. One is killed halfway.
. "${BASH_SOURCE[0]%/*}/common.sh"

far='{ "far[1:3]": { address: "10.2.0.[1:3]" } }'
change 'first start' '/web2:/d' 's/^agent:/&\n  primary_datacenter: dc1/' \
    '/^        server3:/a\        "server[4:5]": { address: "10.0.0.[4:5]" }' \
    "\$a\\  dc2: { servers: { hosts: $far }, clients: { hosts: { far4: { address: 10.2.1.1 } } } }"

title 'three of five servers are lost, and server1 has stopped before the last write'
on server1 systemctl stop consul
eventually write_key late
eventually has_key server2 late
for server in server3 server4 server5; do crash $server; done
sleep 5
launch recover --lost server3,server4,server5 --yes --accept data-lost &>"$output" &
eventually says 'Make server2 the leader'
pkill -KILL -f ansible-playbook
wait $! || true
succeeds launch recover --lost server3,server4,server5 --yes --accept data-lost
cat "$output"
eventually write_key after
for server in server3 server4 server5; do start $server; done
succeeds launch apply --yes
check_promise
have_keys 'after late' server{1..5}

title 'a secondary datacenter loses two of three servers for good'
[[ $(api far4 kv/far -X PUT -d x) == true ]]
eventually has_key far1 far
crash far2
crash far3
sleep 5
succeeds launch recover --lost far2,far3 --yes --accept data-lost
edit '/dc2:/s/\[1:3\]/[5:6]/g' 's/"far\[5:6/far1: { address: 10.2.0.1 }, &/'
prepare
succeeds launch apply --yes --prune far2,far3
check_promise
have_keys far far1 far5 far6
for host in web1 server{1..5}; do [[ $(api "$host" 'kv/far?raw&dc=dc2') == x ]]; done
[[ $(api server1 'agent/members?wan=1') != *'"Status":4'* ]] # none has failed
