# shellcheck shell=bash source=common.sh
# The deployment changes the hosts that `consulgen plan` names, in its order, and needs no other consent.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'first start'
cp "$INVENTORY" "$HOME/deployed.yml"
start_writer web1

title 'the leader and a client are replaced, and an entry is removed'
edit "s/$(leader web1): .*/server4: { address: 10.0.0.4 }/" \
    's/web2: { address: 10.0.1.2/web3: { address: 10.0.1.3/' '/kind: service-defaults/d' '/^config_entries/d'
follow_plan

title 'another data_dir'
edit 's|data_dir: /opt/consul|data_dir: /srv/consul|'
follow_plan

title 'a client joins while the gossip key changes'
edit 's/^gossip: {}/secrets: { new_key: { env: NEW_KEY } }\ngossip: { key: { secret: new_key } }/' \
    '/^        web1:/i\        web4: { address: 10.0.1.4 }'
NEW_KEY=$(head -c 32 /dev/urandom | base64) && export NEW_KEY
rotate --rotate gossip.key
follow_plan

title 'a reload, and a server moves to another machine'
edit 's/rack: a/rack: b/' 's/address: 10.0.0.4 /address: 10.0.0.14 /'
prepare && sed -i '/^server4 /d; s/^server4-[0-9]* /server4 /' "$HOME/hosts.ini"
follow_plan

check_writes web1
