# shellcheck shell=bash source=common.sh
# Power cuts on real file systems, during and after changes. CUTS is the number of those at random moments. With
# NEXT=VERSION, one hits an upgrade.
. "${BASH_SOURCE[0]%/*}/common.sh"

hosts=(server1 server2 server3 web1)

come_back() { # HOST...: by themselves
    local host
    for host; do eventually api "$host" 'kv/?keys&consistent'; done
}

cut_during() { # WHAT SECONDS: of one host or of all servers, at a random moment of a run's first SECONDS of changes
    local victims=("${hosts[RANDOM % 4]}") moment=$((1 + RANDOM % $2)).$((RANDOM % 10)) host running=() run
    if ((RANDOM % 2)); then victims=(server1 server2 server3); fi
    title "a cut of ${victims[*]} after $moment s of $1"
    prepare
    : >"$HOME/interrupted"
    apply --timeout 20 &>"$HOME/interrupted" &
    run=$!
    until grep -q compared "$HOME/interrupted" || [[ ! -d /proc/$run ]]; do sleep 0.1; done
    sleep "$moment"
    grep '^[A-Z]' "$HOME/interrupted" | tail -n 1 || : # the step that it hits
    for host in "${hosts[@]}"; do
        if [[ -e $LAB/run/deployed ]] || on "$host" 'pgrep -x consul' &>/dev/null; then running+=("$host"); fi
    done
    cut_power "${victims[@]}"
    wait $run || :
    for host in "${running[@]}"; do eventually on "$host" 'curl -s 127.0.0.1:8500/v1/status/leader'; done
    [[ ! -e $LAB/run/deployed ]] || come_back "${hosts[@]}"
    succeeds deploy --take-lock --prune-all || start_again
}

# Consul doesn't sync a new node ID, so a cut in a server's first second loses it. The error says what to do.
start_again() {
    local host lost
    [[ ! -e $LAB/run/deployed ]]
    lost=$(grep -oP '^Error: \K\w+(?=: /opt/consul/node-id is empty)' "$output")
    for host in $lost; do on "$host" 'mv /opt/consul /opt/consul.away'; done
    succeeds deploy --take-lock --prune-all
}

edit '/web2:/d'
use_real_disks "${hosts[@]}"
cut_during 'the first start' 25
title 'a cut just after a successful run'
cut_power "${hosts[@]}"
come_back "${hosts[@]}"
succeeds apply
changed_nothing
start_writer web1

change 'a cut just after a reload' 's/rack: a/rack: b/'
cut_power "${hosts[@]}"
come_back "${hosts[@]}"
for host in "${hosts[@]}"; do api "$host" agent/self | grep '"rack":"b"' >/dev/null; done

title 'a cut just after a new gossip key'
rotate --rotate gossip.key
succeeds deploy
cut_power server1 web1
come_back server1 web1
succeeds apply
changed_nothing

title 'empty files are repaired, whatever has caused them'
for host in server2 web1; do
    on $host 'systemctl stop consul; truncate -s 0 /etc/consul.d/*.{hcl,json} /etc/consul.d/tls/* /opt/consul/node-id \
        /opt/consul/serf/*.keyring /etc/systemd/system/consul*.service /var/lib/consulgen/consul.undo'
    on $host 'systemctl daemon-reload'
done
succeeds deploy

for ((cut = 2; cut <= ${CUTS:-5}; cut++)); do
    if ((cut % 4 == 0)); then
        edit "s/rack: [a-z0-9]*/rack: r$cut/"
        cut_during 'a reload' 6
    elif ((cut % 4 == 1)); then
        rotate --drop-previous gossip.key
        rotate --rotate gossip.key
        cut_during 'a gossip rotation' 8
    elif ((cut == 2)) && [[ ${NEXT-} ]]; then
        edit "s/version: $(consul_version)/version: $NEXT/"
        cut_during "an upgrade to $NEXT" 40
    else
        edit '/^  ports:/d' "/^agent:/a\\  ports: { dns: $((8600 + cut)) }"
        cut_during 'a restart' 35
    fi
done
check_writes web1

title 'each snapshot is complete, on whichever server has saved it'
snapshots=0
for host in server1 server2 server3; do
    for file in $(on $host 'find /var/lib/consulgen -name "*.snap"'); do
        succeeds on $host "consul snapshot inspect $file"
        snapshots=$((snapshots + 1))
    done
done
((snapshots > 0))
