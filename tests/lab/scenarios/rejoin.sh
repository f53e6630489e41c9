# shellcheck shell=bash source=common.sh
# A client in `hosts` that has lost all servers joins again by itself.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'one server and one client' '/server[23]:/d' '/web2:/d' '/^gossip:/a rejoin: true'

title 'the server leaves, and comes back without knowing the client'
api server1 agent/leave -X PUT || true
on server1 'systemctl stop consul && rm /opt/consul/serf/local.snapshot && systemctl start consul'
WITHIN=240 eventually on web1 'journalctl -u consul-rejoin | grep "knows no server"'
eventually write_key after-the-restart
