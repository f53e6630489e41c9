# Reports signs that the network blocks the agent's gossip. The engine turns them into messages.
#
# Globals read: process (PID:START_TIME of the running service), host_dir

# Connects to the server that the engine names in the file gossip.peer, as "ADDRESS PORT". If that fails, it reports the
# source address. Like this connection, gossip over TCP ignores `bind_addr` (memberlist's net_transport.go).
report_blocked_gossip() {
    local address port route source_address=''
    [[ $process && -f $host_dir/gossip.peer ]] || return 0
    read -r address port <"$host_dir/gossip.peer"
    # shellcheck disable=SC2016 # Another shell expands it.
    if timeout 5 bash --norc -c ': <>"/dev/tcp/$0/$1"' "$address" "$port" 2>/dev/null; then return; fi
    route=$(ip route get "$address" 2>/dev/null) || true
    # A route looks like "10.0.0.1 dev eth0 src 10.0.0.7 uid 0".
    if [[ $route =~ \ src\ ([^ ]+) ]]; then source_address=${BASH_REMATCH[1]}; fi
    report blocked_gossip "$address $port $source_address"
}

# Prints the members that have answered the agent's probes only over TCP (memberlist's state.go).
list_members_without_udp() {
    local log=$1
    # This prints NAME for a line with "memberlist: Was able to connect to NAME ... probes failed".
    sed -nE 's/.*memberlist: Was able to connect to ([^ ]+) .*probes failed.*/\1/p' <<<"$log" | sort -u
}
