# shellcheck shell=bash source=common.sh
# Kills a deployment at random moments. The next run finishes the job, and the cluster keeps a leader.
. "${BASH_SOURCE[0]%/*}/common.sh"

interrupt() { # LATEST SECOND [OPTION OF apply...]
    local seconds=$((RANDOM % $1)) pid
    prepare
    apply "${@:2}" &>"$output" &
    pid=$!
    until grep -q compared "$output"; do sleep 0.2; done
    sleep "$seconds"
    pkill -KILL -f 'ansible-playbook -i' || true
    wait $pid || true
    echo "killed after $seconds s: $(grep -v '^$' "$output" | tail -n 2 | tr -s '*\n' ' ')"
    [[ ! ${writer-} ]] || leader server3 >/dev/null
    succeeds deploy "${@:2}"
}

title 'first start'
interrupt 25
start_writer web1
title 'restart'
edit 's/^agent:/&\n  disable_coordinates: true/'
interrupt 30
title 'replace a server'
edit 's/server1: { address: 10.0.0.1/server4: { address: 10.0.0.4/'
interrupt 40 --prune server1
title 'new gossip key'
rotate --rotate gossip.key
interrupt 12
title 'replace a client'
edit 's/web2: { address: 10.0.1.2/web3: { address: 10.0.1.3/'
interrupt 20 --prune web2
check_writes web1
