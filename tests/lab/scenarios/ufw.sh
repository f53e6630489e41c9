# shellcheck shell=bash source=common.sh
# ufw lets a new client in, and locks an old one out.
. "${BASH_SOURCE[0]%/*}/common.sh"

is_open() { on "$1" 'timeout 1 bash -c ": <>/dev/tcp/10.0.0.1/8301"' 2>/dev/null; } # FROM

title 'ufw is off'
edit '/server[23]:/d' '/^backup/d' 's/^firewall: nftables/firewall: ufw/'
fails 'ufw enable' deploy

for host in server1 web1 web2; do on $host 'ufw allow 22/tcp && ufw --force enable' >/dev/null; done
change 'first start'
is_open web2 && ! is_open bastion || false

title 'a client is replaced'
edit 's/web2: { address: 10.0.1.2/web3: { address: 10.0.1.3/'
prepare && on web3 'ufw allow 22/tcp && ufw --force enable' >/dev/null
succeeds deploy --prune web2
is_open web3 && ! is_open web2 || false
[[ ! $(on web2 'ufw status | grep consul || true') ]]

title 'a rule by hand'
on server1 'ufw --force delete 2' >/dev/null
succeeds deploy
says 'server1: '
succeeds deploy
changed_nothing
