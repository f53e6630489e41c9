# shellcheck shell=bash source=common.sh
# Runs that must stop before they change anything, and say why.
. "${BASH_SOURCE[0]%/*}/common.sh"

refuses() { # TEXT COMMAND...
    title "$1"
    fails "$@"
    never_says 'changed=[1-9]'
    cp "$HOME/first.yml" "$INVENTORY"
}

build() { consulgen build "$INVENTORY" -o "$HOME/bundles" --quiet && cd "$HOME/bundles/prod"; }

edit '/web2:/d'
change 'first start'
cp "$INVENTORY" "$HOME/first.yml"
before=$(processes server1 server2 server3 web1)

refuses 'The Ansible inventory lacks server1' ansible-playbook -i other, deploy/site.yml
refuses 'Permission denied' playbook -e ansible_user=nobody
refuses 'The playbook only deploys' playbook -e consulgen_command=destroy -e consulgen_destroy=prod
refuses 'consulgen_timeout must be a number' playbook -e consulgen_timeout=soon
refuses "$PWD/nowhere, doesn't exist" playbook -e consulgen_secrets=nowhere

consulgen secrets "$INVENTORY" -o "$HOME/twin" --new-cluster --quiet >/dev/null
refuses 'These secrets belong to another cluster than server1' playbook -e consulgen_secrets="$HOME/twin"
sed -i 's/"cluster": "prod"/"cluster": "staging"/' "$HOME/twin/index.json"
refuses 'has the secrets of staging, not of prod' playbook -e consulgen_secrets="$HOME/twin"
cp -r "$HOME/secrets" "$HOME/expired" && sed -i 's/"expires": "20../"expires": "2001/' "$HOME/expired/index.json"
refuses 'expired on 2001' playbook -e consulgen_secrets="$HOME/expired"

edit 's/^\(tls\|gossip\):.*/\1: false/'
build
refuses 'consulgen transition tls' playbook
says 'consulgen transition gossip'
edit 's/^consul: { version: [0-9.]*/consul: { install: external, version: 1.99.0/'
build
refuses 'but the inventory has 1.99.0' playbook
[[ $(processes server1 server2 server3 web1) == "$before" ]]

title 'two deployments at once'
edit 's/^agent:/&\n  disable_coordinates: true/'
prepare
playbook &>"$HOME/first" &
first=$!
until grep -q '^> Take a snapshot' "$HOME/first"; do sleep 0.2; done
fails 'is deploying' playbook
says consulgen_take_lock
wait $first
check_promise

title 'all servers are reinstalled'
for server in server1 server2 server3; do
    crash $server
    rm -r "$LAB/$server"/{opt/consul,etc/consul.d,var/lib/consulgen} "$LAB/$server"/etc/systemd/system/*/consul.service
    start $server
done
prepare
fails 'consulgen restore' playbook
never_says 'changed=[1-9]'
succeeds deploy --new-cluster
