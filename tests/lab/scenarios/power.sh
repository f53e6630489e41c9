# shellcheck shell=bash source=common.sh
# Power cuts on real file systems, during and after changes. CUTS is the number of those at random moments.
. "${BASH_SOURCE[0]%/*}/common.sh"

hosts=(server1 server2 server3 web1)

come_back() { # HOST...: by themselves
    local host
    for host; do eventually api "$host" 'kv/?keys&consistent'; done
}

edit '/web2:/d'
use_real_disks "${hosts[@]}"
change 'a cut just after the first start'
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

for ((cut = 1; cut <= ${CUTS:-2}; cut++)); do
    victims=("${hosts[RANDOM % 4]}") seconds=$((5 + RANDOM % 40))
    if ((cut % 3 == 0)); then victims=(server1 server2 server3); fi
    title "a cut of ${victims[*]} after $seconds s of a restart"
    edit '/^  ports:/d' "/^agent:/a\\  ports: { dns: $((8600 + cut)) }"
    prepare
    apply --timeout 20 &>"$HOME/interrupted" &
    sleep $seconds
    cut_power "${victims[@]}"
    wait $! || :
    come_back "${hosts[@]}"
    succeeds deploy --take-lock
done
check_writes web1
on server1 'for file in /var/lib/consulgen/snapshots/*.snap; do consul snapshot inspect $file >/dev/null || exit; done'
