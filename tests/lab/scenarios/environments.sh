#!/usr/bin/env bash
# Follows docs/environments.md with its own files and scripts. It starts with environments.yml.
# shellcheck source=common.sh
source "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/environments.md

task() { # TITLE [OPTION OF THE PLAYBOOK...]
    title "$1"
    succeeds ./prepare staging
    cp "$output" "$HOME/plan"
    succeeds ./deploy staging "${@:2}"
    commit
}

commit() { git add . && git -c user.name=lab -c user.email=lab@example.org commit -q --allow-empty -m change; }

members() {
    ansible-vault view --vault-password-file "$HOME/.vault-password" secrets/staging/management.token 2>&1 |
        on consul2 'consul members -token-file /dev/stdin' | awk '$3 == "alive" { print $1 }' | xargs
}

serve_downloads
mkdir -p "$HOME/team/ansible" && cd "$HOME/team" && git init -q && commit
awk '/^```/ { file = $2; next } file { print >file }' "$guide"
chmod +x prepare deploy
sed -i "s/version: [0-9.]*/$(grep -o 'version: [0-9.]*' "$INVENTORY")/" base.yml
echo password >"$HOME/.vault-password"
mkdir ansible/group_vars
echo '{ consulgen_mirror: "http://127.0.0.1:8099", db_password: s3cr3t }' >ansible/group_vars/all.yml
ansible-vault encrypt --vault-password-file "$HOME/.vault-password" ansible/group_vars/all.yml </dev/null &>"$output"
grep ^ansible_ssh "$HOME/hosts.ini" >>ansible/staging.ini
exec </dev/null

title 'first start'
succeeds ./prepare staging --new-cluster
succeeds ./deploy staging -e consulgen_new_cluster=true
commit
if git grep -l -e s3cr3t -e '^-----BEGIN.*PRIVATE'; then exit 1; fi

sed -i '/^web1/a web2 ansible_host=10.1.1.2' ansible/staging.ini
task 'add a client'

on web1 'useradd billing' && on web2 'useradd billing'
sed -i -e 's/^acl: true/acl: { policies: { billing: { key_prefix: { billing\/: write } } } }/' \
    -e '$a\          apps: { billing: { user: billing, policies: [billing] } }' base.yml
task 'add an app'
on web1 "$(grep '^sudo -u billing' "$guide")"

sed -i -e '/^web2/d' -e '1i [retired]\nweb2 ansible_host=10.1.1.2' ansible/staging.ini
task 'remove a client' -e consulgen_prune=web2
grep -q 'consulgen_prune=web2\b' "$HOME/plan"

sed -i -e 's/^consul1 .*/consul4 ansible_host=10.1.0.4/' -e 's/^web2 .*/consul1 ansible_host=10.1.0.1/' \
    ansible/staging.ini
task 'replace a server' -e consulgen_prune=consul1
[[ $(members) == 'consul2 consul3 consul4 web1' ]]

title 'rotate the gossip key'
old=$(on web1 'cat /opt/consul/serf/local.keyring')
succeeds ./prepare staging --rotate gossip.key
succeeds ./deploy staging
commit
succeeds ./prepare staging --drop-previous gossip.key
[[ $(on web1 'cat /opt/consul/serf/local.keyring') != *"${old//[][]/}"* ]]

title 'find a change by hand'
on web1 'echo "# by hand" >>/etc/consul.d/consul.hcl'
succeeds ./deploy staging --check --diff
says '# by hand'
succeeds ./deploy staging
succeeds ./deploy staging --check -e consulgen_fail_on_drift=true
title 'done'
