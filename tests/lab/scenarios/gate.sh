# shellcheck shell=bash source=common.sh
# No command deploys a blocked change, no run overwrites a newer state, and the last line is true.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null

domain_of() { api "$1" agent/self | grep -oP '"DNSDomain": *"\K[a-z]+'; }
has_rack() { api "$1" agent/self | grep -q "\"rack\": *\"$2\""; }

title 'a cluster starts while one client is down'
edit '/^firewall:/d'
prepare
stop web2
fails 'Error: web2 is unreachable: ' launch apply --yes --new-cluster
start web2
cp "$INVENTORY" "$HOME/first.yml"

title 'neither apply, nor restore, nor the playbook deploys a blocked change'
before=$(processes server1 server2 server3 web1)
edit 's/^agent:/&\n  domain: corp/'
fails dns-domain-changed launch apply --yes
fails dns-domain-changed launch restore --yes --accept data-lost
prepare
APPROVES=no fails 'no plan has approved' playbook
fails dns-domain-changed consulgen plan "$HOME/first.yml" "$INVENTORY"
never_says consulgen_approval
[[ $(processes server1 server2 server3 web1) == "$before" && $(domain_of web1) == consul ]]
cp "$HOME/first.yml" "$INVENTORY"
succeeds launch apply --yes
check_promise

title 'options for Ansible'
edit 's/rack: a/rack: b/'
with_ansible() { (cd && consulgen apply "$INVENTORY" -o bundles --secrets secrets --yes -- -i hosts.ini "$@"); }
fails 'from the bundle. Nothing was changed.' with_ansible --check
never_says 'up to date'
succeeds with_ansible --limit web1
says 'The selected hosts of prod are up to date.'
has_rack web1 b && has_rack web2 a || exit 1

title 'the playbook takes the approval that the plan prints'
prepare
APPROVES=no succeeds playbook -e "$(consulgen plan "$HOME/first.yml" "$INVENTORY" | grep -o 'consulgen_approval=.*')"
check_promise

title 'a planned change hides no drift'
on server3 'systemctl stop consul'
on web1 'echo "# by hand" >>/etc/consul.d/consul.hcl'
edit 's/rack: b/rack: c/'
fails 'consul is stopped' launch apply --check
says '/etc/consul.d/consul.hcl was edited'
on server3 'systemctl start consul'
eventually api server3 'kv/?keys&consistent'

title 'a colleague deploys while the question is open, after the lock has expired'
mkfifo "$HOME/answer"
exec 5<>"$HOME/answer"
SHELL=$BASH script --quiet --flush --return --command 'launch apply' /dev/null <&5 &>"$HOME/first" &
first=$!
eventually grep -q 'Apply these changes' "$HOME/first"
for server in server1 server2 server3; do
    on $server "sed -i -E 's/\"expires\": [0-9.]+/\"expires\": 1/' /var/lib/consulgen/prod.lock"
done
mkdir "$HOME/colleague" && cp -r "$HOME/secrets" "$HOME/hosts.ini" "$HOME/colleague"
sed 's/rack: c/rack: theirs/' "$INVENTORY" >"$HOME/colleague/prod.yml"
succeeds env -C "$HOME/colleague" consulgen apply prod.yml --secrets secrets --yes -- -i hosts.ini
echo y >&5
! wait $first || false
cp "$HOME/first" "$output"
says 'has taken the lock' 'Nothing was changed'
has_rack web2 theirs

title 'status while SSH is down'
for server in server1 server2 server3; do on $server 'systemctl stop ssh; pkill sshd' || :; done
fails 'leader          unknown' launch status
says 'last backup     unknown'
never_says 'recover|no leader|ssh:'
cat "$output"
for server in server1 server2 server3; do on $server 'systemctl start ssh'; done

title 'a limited run keeps the records of a separate cluster'
succeeds launch destroy --confirm prod
says 'The data of web1, web2 is in'
cd && rm -r secrets bundles
edit '/server[23]:/d' '/web2:/d' '/^\(backup\|gossip\|tls\):/d' '/^config_entries/,+1d' \
    's/^acl:.*/acl: false\nfederation: none/' \
    '$a\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } } }'
prepare
succeeds launch apply --yes --new-cluster
edit 's/rack: c/rack: d/'
succeeds launch apply --yes --limit web1
edit '/^  dc2:/d'
fails 'The host dc2/far1 is left over' launch apply --yes
succeeds launch apply --yes --prune datacenter:dc2
on far1 '! pgrep -x consul'
title 'done'
