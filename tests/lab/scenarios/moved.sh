# shellcheck shell=bash source=common.sh
# All servers move to new addresses with their disks. The printed steps bring them back, and no accepted risk lets the
# next run cost the quorum.
. "${BASH_SOURCE[0]%/*}/common.sh"
servers=(server1 server2 server3)
options=(--accept 'server-address-changed,no-safe-order' --prune 'server1,server2,server3')

watch_data() { # notes if fewer than two servers have their data
    while sleep 0.5; do
        if (($(compgen -G "$LAB/server?/opt/consul/raft" | wc -l) < 2)); then touch "$HOME/quorum-lost"; fi
    done
}

change 'first start' '/^backup/d' '/web2:/d'
write_key precious

title 'the servers move'
for server in "${servers[@]}"; do on "$server" 'systemctl stop consul'; done
for i in 1 2 3; do
    on "server$i" "ip address add 10.0.5.$i/32 dev eth0 && ip address delete 10.0.0.$i/32 dev eth0"
    on "server$i" 'ip route replace default dev eth0'
done
sed -i 's/10\.0\.0\./10.0.5./' "$INVENTORY" "$HOME/hosts.ini" "$LAB"/run/server?.address
prepare
fails 'The data is intact' apply "${options[@]}" --accept data-lost --new-cluster
says 'replace 10.0.0.1 with 10.0.5.1'
never_says 'restore'

title 'the printed steps'
rules=$(sed -n 's/^firewall_rules=//p' hosts/dc1/server1/install.conf)
for server in "${servers[@]}"; do
    on "$server" "sed -i 's/10\.0\.0\./10.0.5./g' /etc/consul.d/consul.hcl $rules"
    on "$server" 'systemctl reload consul-firewall && systemctl restart consul'
done
eventually api server1 'kv/precious?consistent'
watch_data &
succeeds deploy "${options[@]}"
[[ ! -e $HOME/quorum-lost ]]
have_keys precious "${servers[@]}"
title 'done'
