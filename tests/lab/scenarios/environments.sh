#!/usr/bin/env bash
# Follows docs/generate/environments.md and the job of docs/deploy/automation.md with their own files. It starts with
# environments.yml. With NEXT=VERSION, it also upgrades the cluster.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"
docs=${BASH_SOURCE[0]%/*}/../../../docs

task() { # TITLE
    title "$1"
    succeeds answer y consulgen apply staging.yml
    commit
}

commit() { git add . && git -c user.name=lab -c user.email=lab@example.org commit -q --allow-empty -m change; }

members() {
    consulgen secrets staging.yml --show management.token |
        on consul2 'consul members -token-file /dev/stdin' | awk '$3 == "alive" { print $1 }' | xargs
}

retire() { # HOST ADDRESS
    sed -i -e "/^$1 /d" -e "/^\[retired\]/a $1 ansible_host=$2" ansible/staging.ini
}

serve_downloads
mkdir -p "$HOME/team/ansible" && cd "$HOME/team" && git init -q
awk '/^```/ { file = $2; next } file { print >file }' "$docs/generate/environments.md" "$docs/deploy/automation.md"
sed -i "s/version: [0-9.]*/$(grep -o 'version: [0-9.]*' "$INVENTORY")/" base.yml
echo password >"$HOME/.vault-password"
mkdir ansible/group_vars
echo '{ consulgen_mirror: "http://127.0.0.1:8099", db_password: s3cr3t }' >ansible/group_vars/all.yml
ansible-vault encrypt ansible/group_vars/all.yml </dev/null &>"$output"
grep ^ansible_ssh "$HOME/hosts.ini" >>ansible/staging.ini
sed -i '1i [retired]' ansible/staging.ini
exec </dev/null

title 'nothing is written before the confirmation'
fails 'This starts dc1' answer n consulgen apply staging.yml
fails '--new-cluster' consulgen apply staging.yml --yes
[[ ! -e secrets && ! -e output && ! -e staging.json ]]

task 'first start'
if git grep -l -e s3cr3t -e '^-----BEGIN.*PRIVATE'; then exit 1; fi
succeeds consulgen status staging.yml

title 'a copy for other servers gets none of its secrets'
sed 's/10\.1\./10.2./' ansible/staging.ini >ansible/copy.ini
sed 's/staging/copy/; $a name: staging' staging.yml >copy.yml
fails 'secrets/staging belongs to staging.yml' consulgen apply copy.yml --yes --new-cluster
rm copy.yml ansible/copy.ini
[[ ! $(git status --porcelain) ]]

title 'a wrong password'
fails 'Nothing was changed' consulgen apply staging.yml --yes --vault-password-file base.yml

sed -i '/^web1/a web2 ansible_host=10.1.1.2' ansible/staging.ini
title 'add a client, with the job that deploys on merge'
fails 'consulgen prepare' consulgen apply staging.yml --yes --locked
succeeds consulgen prepare staging.yml
commit
succeeds bash -e deploy-on-merge.sh
cat "$output"
(($(wc -l <"$output") <= 15))

title "an old commit can't remove it"
git checkout -q HEAD^
fails '--prune web2' consulgen apply staging.yml --yes --locked
git checkout -q -

on web1 'useradd billing' && on web2 'useradd billing'
sed -i -e 's/^acl: .*/acl: { policies: { billing: { key_prefix: { billing\/: write } } } }/' \
    -e '$a\          apps: { billing: { user: billing, policies: [billing] } }' base.yml
task 'add an app'
on web1 "$(grep '^sudo -u billing' "$docs/generate/environments.md")"

title 'a removal that was committed, but not deployed'
retire web2 10.1.1.2
succeeds consulgen prepare staging.yml
commit && commit
fails 'removed client' consulgen apply staging.yml --check
task 'remove a client'
says 'This removes web2'

sed -i '/^consul3/a consul4 ansible_host=10.1.0.4' ansible/staging.ini
retire consul1 10.1.0.1
task 'replace a server'
[[ $(members) == 'consul2 consul3 consul4 web1' ]]

if [[ ${NEXT-} ]]; then
    echo "consul: { version: $NEXT }" >>staging.yml
    echo 'risks: [{ accept: upgrade-skips-versions, reason: the lab has few releases }]' >>staging.yml
    task 'upgrade'
    on web1 'consul version' | grep -F "v$NEXT"
fi

old=$(on web1 'cat /opt/consul/serf/local.keyring')
succeeds consulgen secrets staging.yml --rotate gossip.key
task 'rotate the gossip key'
succeeds consulgen secrets staging.yml --drop-previous gossip.key
[[ $(on web1 'cat /opt/consul/serf/local.keyring') != *"${old//[][]/}"* ]]

title 'find a change by hand'
on web1 'echo "# by hand" >>/etc/consul.d/consul.hcl'
fails '-(hidden)' consulgen apply staging.yml --check --diff
says '--- /etc/consul.d/consul.hcl'
never_says '# by hand'
task 'repair it'
succeeds consulgen apply staging.yml --check
title 'done'
