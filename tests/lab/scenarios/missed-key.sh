# shellcheck shell=bash source=common.sh
# Hosts get a new gossip key, but are away when the others switch to it and remove the old one.
. "${BASH_SOURCE[0]%/*}/common.sh"

change_keyring() { api server1 operator/keyring -X "$1" -d "{\"Key\": \"$2\"}"; } # METHOD KEY

change 'first start'

title 'a server and a client miss the end of a rotation'
old_key=$(<~/secrets/gossip.key)
rotate --rotate gossip.key
change_keyring POST "$(<~/secrets/gossip.key)"
on web2 'systemctl stop consul'
on server3 'systemctl stop consul'
eventually change_keyring PUT "$(<~/secrets/gossip.key)"
eventually change_keyring DELETE "$old_key"
on server3 'systemctl start --no-block consul'

change 'they join again'
