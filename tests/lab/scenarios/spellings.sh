# shellcheck shell=bash source=common.sh
# With identities.yml. An agent keeps its data if its address gets another spelling, and never moves by accident.
. "${BASH_SOURCE[0]%/*}/common.sh"

servers=(server1 server2 server3)

list_node_ids() { for host in "${servers[@]}" search1 search2; do on "$host" 'cat /opt/consul/node-id; echo'; done; }

list_voters() {
    api search2 operator/raft/configuration | jq -r '.Servers[] | select(.Voter) | .Address' | sort | xargs
}

has_first_voters() { [[ $(list_voters) == '10.0.0.1:8300 10.0.0.2:8300 10.0.0.3:8300' ]]; }

keeps_all_data() {
    never_says ': removed'
    [[ $(list_node_ids) == "$node_ids" ]]
    has_key server1 before
    eventually has_first_voters
}

bind_to() { # NETWORK: prints a sed expression that makes the servers bind to their address in it
    local template="{{ GetAllInterfaces | include \"network\" \"$1\" | attr \"address\" }}"
    printf '%s\n' "s#^    servers:#&\\n      agent: { bind_addr: '$template' }#"
}

change 'first start with a template' "$(bind_to 10.0.0.0/28)"
api search2 kv/before -X PUT -d x >/dev/null
node_ids=$(list_node_ids)
start_writer search2

change 'the plain address instead of the template' '/bind_addr/d'
keeps_all_data

title 'a template that gives another address'
for number in 1 2 3; do on "server$number" "ip address add 10.0.0.10$number/32 dev eth0"; done
processes "${servers[@]}" >"$HOME/processes"
edit "$(bind_to 10.0.0.96/28)"
fails 'but its new settings give 10.0.0.10' deploy
says 'The change was rolled back'
keeps_all_data
# Only the first server has restarted.
[[ $(processes "${servers[@]}" | paste - "$HOME/processes" | awk '$1 != $2' | wc -l) == 1 ]]
change 'revert it' '/bind_addr/d'

title 'a DNS name instead of the address'
for host in "${servers[@]}" search1 search2; do on "$host" 'echo 10.0.1.1 search1.example.org >>/etc/hosts'; done
echo 10.0.1.1 search1.example.org >>/etc/hosts
edit 's/address: 10.0.1.1/address: search1.example.org, agent: { bind_addr: 10.0.1.1 }/'
succeeds apply
keeps_all_data
succeeds apply
changed_nothing
check_writes server1
