# shellcheck shell=bash source=adopt-common.sh
# Two datacenters that a team has built by hand, with programs that use both. Start it with adopt-datacenters.yml.
. "${BASH_SOURCE[0]%/*}/adopt-common.sh"
far=http://192.168.2.1:8500

dump() { handmade dump && url=$far handmade dump; }

check_adoption() {
    succeeds consulgen apply prod.yml --check </dev/null
    succeeds consulgen status prod.yml </dev/null
    dump | diff "$HOME/objects" -
    ! grep 'error 403' "$HOME"/use.* || false
}

build_by_hand 1 server1 far1 web1 web2
app_token=$(handmade create)
"$consul" kv put -http-addr $far app/database other
"$consul" kv put -http-addr $far vault/key value
"$consul" acl token create -http-addr $far -local -policy-name agents >/dev/null
curl -fsS -H @- $far/v1/query -o /dev/null <<<"X-Consul-Token: $CONSUL_HTTP_TOKEN" \
    -d '{"Name": "geo-", "Template": {"Type": "name_prefix_match"}, "Service": {"Service": "consul"}}'
sleep 15 # for the replication
dump >"$HOME/objects"
for host in web1 web2; do
    CONSUL_HTTP_TOKEN=$app_token url=http://$host:8500 handmade use >"$HOME/use.$host" &
done
cd "$HOME/team"

title 'import --api, through a server of dc1'
CONSUL_HTTP_ADDR=$url succeeds consulgen import --api --kv app/ -o prod.yml
succeeds answer y consulgen apply prod.yml
says 'dc2: The key app/database'
never_says 'snapshot|Restart'
check_adoption
says 'members         unknown' "catalog of dc2 wasn't checked" # An agent knows only those of its own datacenter.

title 'the same inventory, through a server of dc2'
sed -i "s|$url|$far|" prod.yml
succeeds consulgen apply prod.yml --yes </dev/null
check_adoption
! grep error "$HOME"/use.* || false

title 'import --hosts'
sed -i "s/^bastion .*/& ansible_ssh_common_args=''/" ../hosts.ini # a host without Consul
CONSUL_HTTP_TOKEN='' succeeds consulgen import --hosts ../hosts.ini --kv app/ -o prod.yml --force </dev/null
succeeds answer y consulgen apply prod.yml
says 'This takes over the running agents of dc1, dc2'
check_adoption
title 'done'
