# shellcheck shell=bash source=common.sh
# setup.sh gives a new agent its data directory, but none of others, and no second one. It fails if the agent
# can't work. For external.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

# The copy has no secrets, so the script ends before it starts anything.
set_up() { fails secrets.json on server1 sh <hosts/dc1/server1/setup.sh; }

leaves() { # SETUP EXPECTED: the owner and mode of /opt/consul afterwards
    title "$1"
    on server1 "rm -rf /opt/consul && $1"
    set_up
    [[ $(on server1 'stat -Lc "%U %a" /opt/consul 2>/dev/null || echo missing') == "$2" ]]
}

rsync -rcK hosts/dc1/server1/rootfs/ root@server1:/

leaves true 'consul 750'
leaves 'mkdir -p /opt/consul/lost+found' 'consul 750'
leaves 'mkdir -p /srv/consul && ln -s /srv/consul /opt/consul' 'consul 750'
leaves 'install -d -o nobody /opt/consul' 'nobody 755'
leaves 'install -d -m 1777 /opt/consul' 'root 1777'
leaves 'mkdir -p /opt/consul/bin' 'root 755'

title 'after a start, a missing or empty directory is a missing disk'
leaves 'touch /var/lib/consulgen/consul.started' missing
leaves 'mkdir /opt/consul' 'root 755'
leaves 'mv /var/lib/consulgen/consul.{started,state}' missing

title 'it fails if the agent has no directory'
succeeds consulgen secrets "$INVENTORY" -o "$HOME/secrets" --new-cluster
succeeds consulgen export "$INVENTORY" server1 -o "$HOME/export" --secrets "$HOME/secrets"
rsync -rcK "$HOME/export/server1/rootfs/" root@server1:/
fails 'cannot write to /opt/consul' on server1 sh <hosts/dc1/server1/setup.sh
on server1 'rm /var/lib/consulgen/consul.state && mkdir -p /opt/consul/bin'
fails 'cannot write to /opt/consul' on server1 sh <hosts/dc1/server1/setup.sh

title 'it fails if the agent does not run'
on server1 'rmdir /opt/consul/bin && install /dev/stdin /usr/local/bin/consul' <<<$'#!/bin/sh\necho broken; exit 1'
fails 'status=1/FAILURE' on server1 sh <hosts/dc1/server1/setup.sh
on server1 '! test -e /var/lib/consulgen/consul.started'
