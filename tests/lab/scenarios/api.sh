# shellcheck shell=bash source=common.sh
# Something else installs all agents. `consulgen apply` manages the cluster's objects through its API, without Ansible.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
output=$HOME/log # The bundle goes to ~/output.

change 'the other team starts its server' '/server[23]:/d' '/^\(firewall\|backup\|config_entries\)/d' \
    '/service-defaults/d' '/^    clients:/,$d'
cd && mkdir theirs && cp secrets/{ca.pem,gossip.key} theirs && rm -r bundles
export CONSUL_HTTP_TOKEN_FILE=$HOME/secrets/management.token
for program in ansible-playbook ansible-vault ssh; do ln -s /bin/false "bin/$program"; done
echo password >vault-password && export ANSIBLE_VAULT_PASSWORD_FILE=$HOME/vault-password

title 'a policy and an entry'
edit '/^deploy:/d'
edit 's/^name: prod/name: shop\nmanaged: false\ndeploy: { api: "https:\/\/10.0.0.1:8501", secrets: encrypted }/' \
    's/^acl: .*/acl: { policies: { app: { key_prefix: { app\/: write } } } }/' \
    '$a\config_entries: [{ kind: service-defaults, name: web, protocol: http }]'
succeeds consulgen secrets "$INVENTORY" --from theirs
succeeds consulgen apply "$INVENTORY" --yes
api server1 acl/policy/name/app | grep -q app/
api server1 config/service-defaults/web | grep -q '"Protocol":"http"'
succeeds consulgen apply "$INVENTORY" --check
succeeds consulgen status "$INVENTORY"

title 'exec needs no SSH, and its token only reads'
programs=("$HOME"/consul/*)
PATH=${programs[0]}:$PATH
succeeds consulgen exec "$INVENTORY" -- consul members
says server1
fails 'Permission denied' consulgen exec "$INVENTORY" -- consul kv put app/key value
succeeds consulgen exec "$INVENTORY" --token management -- consul snapshot save shop.snap
[[ -s shop.snap && $(api server1 acl/policies) != *consulgen-exec* ]]

title 'the keyring'
succeeds consulgen secrets "$INVENTORY" --rotate gossip.key
succeeds consulgen apply "$INVENTORY" --yes
says "ConsulGen doesn't manage server1"
succeeds consulgen apply "$INVENTORY" --yes --accept hosts-have-new-secrets
grep -q ANSIBLE_VAULT encrypted/gossip.key
key=$(consulgen secrets "$INVENTORY" --show gossip.key)
[[ $(on server1 'cat /opt/consul/serf/local.keyring' | tr -d ' \n') == "[\"$key\"]" ]]

title 'a removal'
edit '/^config_entries/d'
fails '--prune entry:service-defaults/web' consulgen apply "$INVENTORY" --yes
succeeds answer y consulgen apply "$INVENTORY"
says 'name it with --release'
never_says 'is left over'
[[ $(api server1 config/service-defaults/web 2>&1 || :) == *404* ]]

title "a certificate that the cluster's CA didn't issue"
succeeds consulgen secrets "$INVENTORY" -o other --new-cluster
fails 'certificate' consulgen apply "$INVENTORY" --secrets other --yes
title 'done'
