# shellcheck shell=bash
# LiveFailureTests runs this script.
sed -i 's/servers: {/servers: { agent: { performance: { raft_multiplier: 2 } },/' "$INVENTORY"
lose_host() { unplug s2 && ! deploy && plug s2; }
during 'Ansible cannot reach a server' lose_host
restart_proxies() {
    apply & local deployment=$!
    while [[ -d /proc/$deployment ]]; do
        for host in lb1 lb2; do on $host 'systemctl restart consul-haproxy'; sleep 3; done
    done
    wait $deployment && check_promise
}
during 'load balancers restart during a deployment' restart_proxies
count_lost
