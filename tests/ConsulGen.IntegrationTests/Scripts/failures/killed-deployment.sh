# shellcheck shell=bash
# LiveFailureTests runs this script.
sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
kill_install() {
    deploy & local deployment=$!
    until on s1 'test -e /var/lib/consulgen/consul.undo'; do
        [[ -d /proc/$deployment ]] || return 1
        sleep 0.1
    done
    on s1 'kill -KILL $(fuser /var/lib/consulgen 2>/dev/null)'
    ! wait $deployment
}
during 'something kills install.sh in a rolling change' kill_install
during 'the next deployment finishes it' deploy
for host in s1 s2 s3; do
    as_admin $host 'curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" 127.0.0.1:8500/v1/agent/self' |
        grep -qE '"ConsulRaftHeartbeatTimeout": *"2s"'
done
count_lost
