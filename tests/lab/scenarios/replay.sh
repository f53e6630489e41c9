# shellcheck shell=bash source=common.sh
# A starting server of Consul 1.22 or later skips entries of its Raft log, unless its socket unit answers. It needs
# replay.yml. RESTARTS is the number of restarts by `consulgen restart` and `apply` together.
. "${BASH_SOURCE[0]%/*}/common.sh"

find_follower() { printf '%s\n' server1 server2 server3 | grep -vx "$(leader server1)" | tail -n 1; }

crash_agent() { # SERVER: returns once it has applied a new write
    on "$1" 'pkill -KILL -x consul; systemctl restart consul'
    eventually write_key "after-crash-$((++crashes))"
    eventually has_key "$1" "after-crash-$crashes"
    sleep 3
}

lose_entries() { # SERVER: crashes it without the socket until it differs
    local _
    on "$1" 'systemctl stop consul-bind-address.socket && mv /etc/systemd/system/consul-bind-address.socket /root'
    on "$1" 'systemctl daemon-reload'
    for _ in {1..15}; do
        crash_agent "$1"
        servers_agree lost-1 || break
    done
    on "$1" 'mv /root/consul-bind-address.socket /etc/systemd/system'
    on "$1" 'systemctl daemon-reload && systemctl start consul-bind-address.socket'
    ! servers_agree lost-1
}

audit() {
    CONSUL_HTTP_ADDR=https://10.0.0.1:8501 CONSUL_CACERT=$HOME/secrets/ca.pem \
        CONSUL_HTTP_TOKEN_FILE=$HOME/secrets/management.token consulgen audit
}

change 'first start'
write_many_keys

title 'crashes lose nothing'
for round in {1..5}; do
    write_entries "crash$round"
    crash_agent "$(find_follower)"
    servers_agree "crash$round-10"
done

title 'without the socket, status and audit find the loss, and apply repairs it'
server=$(find_follower)
write_entries lost
lose_entries "$server"
fails "$server lacks data" launch status
fails server-lacks-data audit
fails "$server lacks data" launch restart --yes
succeeds apply
says "Restart $server to replay"
servers_agree lost-10

title 'after its snapshot, the server must be rebuilt'
server=$(find_follower)
write_entries gone
lose_entries "$server"
api "$server" 'snapshot?stale' -o /dev/null
fails 'move /opt/consul away' apply
on "$server" 'systemctl stop consul && mv /opt/consul /opt/consul.damaged'
succeeds apply
servers_agree gone-10

start_writer web1
for ((round = 1; round <= ${RESTARTS:-6} / 3; round++)); do
    title "restarts $((round * 3 - 2)) to $((round * 3))"
    write_entries "restart$round"
    if ((round % 2)); then
        succeeds launch restart --yes --drain 0 --limit 'server*'
    else
        edit '/^    servers:/{n;/^      agent:/d}' \
            "/^    servers:/a\\      agent: { ports: { dns: $((8600 + round)) } }"
        succeeds deploy
    fi
    never_says 'lacks data'
    servers_agree "restart$round-10"
done
check_writes web1
succeeds launch status
