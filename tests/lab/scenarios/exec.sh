# shellcheck shell=bash source=common.sh
# `consulgen exec` and `status`, behind a bastion. It starts with exec.yml.
# shellcheck disable=SC2016 # the shell of the session expands them
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
programs=("$HOME"/consul/*)
PATH=${programs[0]}:$PATH
servers=(server1 server2 server3)

session() { consulgen exec "$INVENTORY" "$@"; }

list_ports() { for host in "${servers[@]}"; do on "$host" "ss -Hltn | awk '{ print \$4 }' | sort"; done; }

is_nothing_left() {
    for host in "${servers[@]}"; do on "$host" '! ls /run/consulgen-*.sock && ! pgrep -x python3' || return; done
    api server1 acl/policies >"$HOME/acl" && api server1 acl/tokens >>"$HOME/acl" &&
        ! grep 'consulgen exec' "$HOME/acl" && ! pgrep -f 'sleep 600|ssh .* -L '
}

title 'the first apply names the command'
prepare
cd
export TMPDIR=$HOME/tmp
mkdir "$TMPDIR"
succeeds launch apply --yes --new-cluster
says 'To ask the cluster, run: consulgen exec'
succeeds bash -c "$(sed -n 's/^To ask the cluster, run: //p' "$output")"
says server3 client2

title 'only the management token writes, and saves and restores snapshots'
head -c 300000 /dev/urandom >value
succeeds session --token management -- sh -ec 'consul kv put big - && consul snapshot save prod.snap
    consul kv delete big && consul snapshot restore prod.snap' <value
fails 'Permission denied' session -- sh -c 'consul kv get big | head -c 300000 | cmp - value && consul kv put big x'
fails 'needs the name of a token' session --token other -- true

title 'audit'
session -- consulgen audit --fail-on error &>"$output" || :
cat "$output"
says 'dc1: 3 servers and 2 clients'
never_says 'token lacks|CA of the RPC port'

title 'the exit code, and the shell'
code=0 && SHELL=/bin/sh TERM=vt100 session <<<'[ "$TERM" = vt100 ] && exit 42' || code=$?
((code == 42))
code=0 && session -- no-such-program || code=$?
((code == 127))
is_nothing_left

title 'a blocking query, other users, and a hangup'
ports=$(list_ports)
consulgen exec "$INVENTORY" -- sh -c 'env | grep ^CONSUL_HTTP >variables
    consul watch -type key -key watched cat >watched & echo $! >watcher; exec sleep 600' &
eventually test -s watched
sleep 35 # longer than the timeout of the relay
api server1 kv/watched -X PUT -d changed >/dev/null
WITHIN=10 eventually grep "$(printf changed | base64)" watched
kill "$(<watcher)"
[[ $(list_ports) == "$ports" ]]
sed -n 's/^CONSUL_HTTP_TOKEN=//p' variables >token
[[ -s token && ! $(grep -rlsFf token /proc/[0-9]*/cmdline "$TMPDIR" || :) ]]
socket=$(sed -n 's|^CONSUL_HTTP_ADDR=unix://||p' variables)
curl -fsS --unix-socket "$socket" localhost/v1/status/leader
fails 'connect' setpriv --reuid 4343 --regid 4343 --clear-groups curl -sS --unix-socket "$socket" localhost
[[ $(on "$(leader server1)" 'stat -c "%U %a" /run/consulgen-*.sock') == 'deploy 700' ]]
kill -HUP $!
wait $! || :
is_nothing_left
[[ ! $(ls "$TMPDIR") ]]

title 'consulgen is killed'
consulgen exec "$INVENTORY" -- sh -c 'echo $$ >sleeper; exec sleep 600' &
eventually test -s sleeper
kill -KILL $! "$(<sleeper)"
eventually is_nothing_left

title "the session's server crashes"
server=$(leader server1)
rm -f started
session -- sh -c 'touch started; until [ -e crashed ]; do sleep 1; done
    for _ in $(seq 20); do timeout 5 consul catalog nodes && exit; sleep 1; done; exit 1' &>"$output" &
eventually test -e started
crash "$server"
touch crashed
wait $!
says client2
never_says "wasn't deleted"
start "$server"
eventually is_nothing_left
eventually launch status

title 'status'
succeeds launch status
cat "$output"
says 'certificates    valid until' 'free space'
accessor=$(api server1 acl/tokens | python3 -c 'import json, sys
print(*(token["AccessorID"] for token in json.load(sys.stdin) if "client1.agent" in token["Description"]))')
api server1 "acl/token/$accessor" -X DELETE >/dev/null
fails 'The token dc1.client1.agent is missing' launch status
says 'To check the hosts too'

title 'only HTTPS, with client certificates'
edit 's/^agent: .*/agent: { disable_update_check: true, ports: { http: -1, https: 8501 } }/'
prepare
cd
git init --quiet && git add "$INVENTORY" && git -c user.name=lab -c user.email=lab@example.org commit --quiet -m HTTPS
succeeds launch apply --yes --adopt token:dc1.client1.agent
succeeds session --token management -- sh -c 'consul snapshot save tls.snap && consul snapshot restore tls.snap'
succeeds launch status --history
cat "$output"
says "apply  succeeded  root@$HOSTNAME  $(git rev-parse --short=10 HEAD)" 'no commit'

title 'the mesh CA cannot sign'
limit_signing() { # CERTIFICATES PER SECOND
    session --token management -- sh -c 'consul connect ca get-config | sed "$0" >ca.json &&
        consul connect ca set-config -config-file ca.json' "/CSRMax/d; s/\"Config\": {/& \"CSRMaxPerSecond\": $1,\n/"
}
if [[ $(consul_version) != 1.7.* ]]; then # There, the mesh is off by default.
    succeeds launch status
    says 'mesh CA         signs'
    succeeds limit_signing 0.0001
    succeeds launch status # It gets the last certificate for hours.
    fails "CA can't sign certificates" launch status
    cat "$output"
    succeeds limit_signing 50
fi

title "a follower's disk is full"
[[ $(leader server1) == server1 ]] && full=server2 || full=server1
on "$full" 'systemctl stop consul && mv /opt/consul /opt/data && mkdir /opt/consul &&
    mount -t tmpfs -o size=400m tmpfs /opt/consul && cp -a /opt/data/. /opt/consul && systemctl start consul'
eventually launch status
on "$full" '! cat /dev/zero >/opt/consul/filler 2>/dev/null'
fails "$full can't write to its disk: No space left on device" launch status
on "$full" 'truncate -s -20M /opt/consul/filler'
launch apply --check &>"$output" || :
says "$full has only" 'MB of free space'
on "$full" 'rm /opt/consul/filler && systemctl restart consul'
eventually launch status

title 'a certificate that was replaced by hand expires in 3 days'
find_setting() { sed -n "s/^$1=//p" "$LAB/run/vendored/prod/hosts/dc1/server2/install.conf"; }
on server2 "openssl req -new -subj /CN=server.dc1.consul -key $(find_setting rpc_key) \
    -addext subjectAltName=DNS:server.dc1.consul,DNS:localhost,IP:127.0.0.1" |
    openssl x509 -req -copy_extensions copy -days 3 -CA secrets/ca.pem -CAkey secrets/ca-key.pem -set_serial 1 |
    on server2 "cat >$(find_setting rpc_cert) && systemctl restart consul"
eventually fails "the first on $(date -u -d '3 days' +%F): HTTPS of server2, RPC of server2" launch status

title 'sudo needs a password and a terminal'
for host in "${servers[@]}"; do
    on "$host" "usermod -p '$(openssl passwd -6 sesame)' deploy
        printf '%s\n' 'Defaults !fqdn, requiretty' 'deploy ALL=(ALL) ALL' >/etc/sudoers.d/deploy"
done
succeeds setsid -w consulgen exec "$INVENTORY" -K -- consul members <<<sesame
says client2
for host in "${servers[@]}"; do on "$host" "echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy"; done

title 'SSH forwards nothing'
for host in "${servers[@]}"; do
    on "$host" 'echo DisableForwarding yes >>/etc/ssh/sshd_config.d/lab.conf && systemctl reload ssh'
done
fails "doesn't forward Unix sockets" session -- true

title 'status while two servers are off'
crash server1 && crash server3
start=$SECONDS
fails 'server3 is unreachable' env -u ANSIBLE_TIMEOUT consulgen status "$INVENTORY"
cat "$output"
echo "status took $((SECONDS - start)) s"
title 'done'
