# shellcheck shell=bash source=common.sh
# Each kind of firewall is reloaded, restarted, flushed, replaced and stopped. It starts with firewalls.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

is_open() { timeout 2 bash -c ": <>/dev/tcp/$1/8500" 2>/dev/null; } # HOST
is_closed() { for host; do ! is_open "$host" || return; done; }

# Gives server2 another firewall, together with an address on which its agent can't listen.
fail_to_switch() { # OLD NEW
    title "a switch from $1 to $2 is rolled back"
    cp "$INVENTORY" "$HOME/good.yml"
    edit "s/firewall: $1 }/firewall: $2, agent: { addresses: { dns: 10.9.9.9 } } }/"
    fails 'the old files are back' deploy
    on server2 'systemctl is-active --quiet consul'
    is_closed server2
    cp "$HOME/good.yml" "$INVENTORY"
}

on server2 'ufw allow 22/tcp && ufw --force enable && systemctl start ufw' >/dev/null
change 'first start'
is_closed server1 server2 server3

title 'reloads and restarts'
on server1 'systemctl start nftables && for _ in {1..7}; do systemctl reload nftables; done; systemctl restart nftables'
on server2 'for _ in {1..7}; do ufw reload; done; systemctl restart ufw' >/dev/null
on server3 'for _ in {1..7}; do firewall-cmd --reload; done; systemctl restart firewalld' >/dev/null
eventually is_closed server1 server2 server3
eventually launch status
succeeds deploy
changed_nothing

title 'a flush'
on server1 'systemctl kill --signal KILL consul-firewall-watch && nft flush ruleset'
on server2 'iptables -P INPUT ACCEPT && iptables -F'
on server3 'nft flush ruleset'
WITHIN=30 eventually is_closed server1
fails "The firewall rules of server2 aren't loaded" launch status
says "The firewall rules of server3 aren't loaded"
never_says 'rules of server1'
fails 'systemctl restart firewalld' deploy
on server3 'systemctl restart firewalld && firewall-cmd --get-policies' >/dev/null
fails 'ufw-init flush-all' deploy
on server2 '/lib/ufw/ufw-init flush-all && ufw --force enable' >/dev/null
succeeds deploy
is_closed server1 server2 server3

fail_to_switch ufw nftables
on server2 '! nft list tables | grep consul'
change 'from ufw to nftables' 's/firewall: ufw }/firewall: nftables }/'
on server2 'nft list table inet consul' >/dev/null
fail_to_switch nftables ufw
on server2 'nft list table inet consul && systemctl is-enabled consul-firewall' >/dev/null
on server2 'systemctl is-active --quiet consul-firewall-watch'
change 'and back' 's/firewall: nftables }/firewall: ufw }/'
on server2 '! nft list tables | grep consul'
is_closed server2

title 'a stop on purpose'
on server1 'systemctl stop consul-firewall && systemctl reload nftables'
on server2 'systemctl stop ufw'
on server3 'systemctl stop firewalld'
sleep 22
fails "The firewall rules of server1 aren't loaded" launch status
says 'rules of server2' 'rules of server3'
fails 'ufw enable' deploy
is_open server2
is_open server3

title 'destroy'
on server1 'systemctl start consul-firewall'
succeeds launch destroy --confirm prod
on server1 '! systemctl is-active --quiet consul-firewall-watch && ! nft list tables | grep consul'
on server2 '! ufw show added | grep consul && ufw status | grep -q inactive'
on server3 '! systemctl is-active --quiet firewalld && ! test -e /etc/firewalld/policies/consul.xml'
title 'done'
