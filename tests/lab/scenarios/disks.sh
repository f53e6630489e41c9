# shellcheck shell=bash source=common.sh
# Disks that are full, read-only or hung block nothing, and each message says what is wrong.
. "${BASH_SOURCE[0]%/*}/common.sh"

is_leader() { [[ $(leader server1) == "$1" ]]; } # HOST

make_leader() { # HOST
    is_leader "$1" || api server1 "operator/raft/transfer-leader?id=$(on "$1" 'cat /opt/consul/node-id')" -X POST
    eventually is_leader "$1"
}

use_real_disks server3 web1
trap 'thaw server3 2>/dev/null || :; thaw web1 2>/dev/null || :' EXIT
change 'first start'

title 'the log has each request, and no secret'
edit 's/rack: a/rack: b/'
rotate --rotate gossip.key
rotate --rotate management.token
succeeds deploy --log "$HOME/log"
[[ $(stat -c %a "$HOME/log") == 600 ]]
grep -q 'POST /v1/operator/keyring has status 200' "$HOME/log"
grep -q 'web1: install.sh apply .* has exit code 0' "$HOME/log"
grep -rhoP '[0-9a-f-]{36}|[A-Za-z0-9+/]{43}=|^[A-Za-z0-9+/]{64}$' "$HOME/secrets" --exclude=index.json >"$HOME/planted"
[[ -s $HOME/planted ]]
if grep -Ff "$HOME/planted" "$HOME/log"; then false; fi
if find "$HOME/.local/state/consulgen" -type f | grep .; then false; fi

title 'a full disk leaves the old agent running, and the other hosts change'
before=$(processes web1)
fill web1
edit 's/rack: b/rack: c/'
fails 'No space left on device' deploy
says "The log of this run is in $HOME/.local/state/consulgen/prod-"
[[ $(processes web1) == "$before" && $(api web2 agent/self) == *'"rack":"c"'* ]]
on web1 'rm /filler'
succeeds deploy

title 'a hung disk ends the run'
make_leader server1
freeze server3
fails "server3 can't write to its disk" timeout 150 bash -c 'apply --timeout 10'
never_says SIGKILL
thaw server3
freeze web1
fails "hasn't answered" timeout 150 bash -c 'apply --timeout 10'
thaw web1

title 'a snapshot that does not fit leaves nothing behind'
for host in server1 server2 server3; do on $host 'mkdir -p /var/lib/consulgen/snapshots
    mount -t tmpfs -o size=4k tmpfs /var/lib/consulgen/snapshots'; done
fails 'No space left on device' launch restart --yes --limit server1
says no-snapshot
for host in server1 server2 server3; do on $host '! ls /var/lib/consulgen/snapshots/part &&
    umount /var/lib/consulgen/snapshots'; done

title 'a read-only leader reboots'
make_leader server3
make_read_only server3
fails "server3 can't write to its disk: Read-only file system" launch status
{ power_off server3 && mount_again server3 && boot server3; } & # the firmware
succeeds launch restart --reboot --yes --limit server3
succeeds launch status

title 'a hung leader is named, and the advice works'
make_leader server3
edit 's/server3: { address: 10.0.0.3/server4: { address: 10.0.0.4/' '/web1:/d'
prepare
freeze server3
api server1 kv/stuck -X PUT -m 2 &>/dev/null || :
fails "server3 is the leader of dc1, and can't write to its disk" apply --prune server3,web1
on server3 'pkill -KILL -x consul'
eventually write_key elected
thaw server3
eventually has_key server3 elected

title 'a hung server can be replaced, and a read-only client removed'
freeze server3
on server3 'systemctl start consul-backup' &>/dev/null & # Creating its private /tmp makes systemd hang too.
make_read_only web1
succeeds apply --prune server3,web1
[[ $(api server1 status/peers) == *10.0.0.4* && $(api server1 status/peers) != *10.0.0.3* ]]
on web1 '! pgrep -x consul'
[[ $(api server1 catalog/nodes) != *web1* ]]
