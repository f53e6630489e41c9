# shellcheck shell=bash source=common.sh
# A team's own role copies each change and runs setup.sh, as docs/deploy/copy.md says. `apply` runs in between. For
# own-role.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

hosts=output/prod/hosts/dc1

write_inventory() { # LINE...
    printf '%s\n' 'extends: base.yml' 'name: prod' "$@" >prod.yml
    succeeds consulgen build prod.yml
}

copy_files() { rsync -rcK --chmod=Da+rx,Du+w,Dgo-w --rsync-path='umask 022; rsync' "$hosts/$1/rootfs/" "root@$1:/"; }

copy() { copy_files "$1" && on "$1" sh <"$hosts/$1/setup.sh"; } # HOST

run_apply() { succeeds consulgen apply prod.yml --yes --prune-all "$@" </dev/null; }

has_owners() {
    [[ $(on server1 'stat -c "%a %U:%G" /opt/consul/config/consul.hcl /etc/app.d/app.conf' | xargs) == \
        '640 root:consul 640 nobody:nogroup' ]]
}

mkdir "$HOME/team" && cd "$HOME/team"
grep -vFx 'deploy: { vendor: true }' "$INVENTORY" >base.yml
write_inventory
on server1 'install -D /dev/stdin /usr/local/bin/consul' <"$HOME/consul/$(consul_version)/consul"

title 'setup.sh can be repeated after a failure'
on lb1 'echo broken >/etc/nginx/conf.d/broken.conf'
fails nginx copy lb1
on lb1 'rm /etc/nginx/conf.d/broken.conf && systemctl reset-failed'
copy lb1

title 'an existing account stays, and files get their owners in the directories of other users'
on server1 'useradd --system --uid 555 --user-group consul && install -d -o nobody /etc/app.d'
on server1 'systemd-run --quiet --unit other python3 -m http.server 8500 && until ss -Hltn | grep -q :8500; do :; done'
fails 'address already in use' copy server1
on server1 'systemctl stop other'
copy server1
eventually on server1 consul kv put before x
has_owners
[[ $(on server1 stat -c %u /opt/consul/node-id) == 555 ]]

title 'the first apply reports no lost record'
write_inventory 'agent: { log_level: warn }'
fails '--accept unknown-inventory' consulgen apply prod.yml --yes </dev/null
run_apply --accept unknown-inventory
never_says 'was lost'

title 'status and apply accept a change that the role has copied and restarted'
agent='disable_coordinates: true, log_file: /var/log/consul/consul.log'
write_inventory "agent: { $agent }"
copy server1
has_owners
sleep 3 # Times of files and processes are compared in seconds.
stop server1
start server1
eventually has_key server1 before
on server1 'grep -rq . /var/log/consul'
process=$(processes server1)
eventually consulgen status prod.yml
run_apply
[[ $(processes server1) == "$process" ]]

title 'apply removes a service that only a copy has installed'
write_inventory "agent: { $agent }" 'services: { shop: { port: 81 } }'
copy server1
on server1 systemctl reload consul
eventually api server1 agent/service/shop
write_inventory "agent: { $agent }"
run_apply
[[ $(api server1 agent/services) != *shop* && $(processes server1) == "$process" ]]

title 'a copied data_dir starts no empty cluster, and apply moves the data'
write_inventory "agent: { $agent, data_dir: /srv/consul }"
fails 'cannot write to /srv/consul' copy server1
on server1 'systemctl restart consul; sleep 3; ! test -e /srv/consul && ! pgrep -x consul'
run_apply
eventually has_key server1 before

title 'a record that was really lost is reported, also without its copy in Consul'
on server1 'rm /var/lib/consulgen/*.deployment'
api server1 'kv/consulgen?recurse' -X DELETE >/dev/null
run_apply --accept unknown-inventory
says 'The record of earlier runs in dc1 was lost'
