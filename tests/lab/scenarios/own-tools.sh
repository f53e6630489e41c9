# shellcheck shell=bash source=common.sh
# A team follows docs/deploy/install-script.md with its playbook. Its commands run as printed, and the agents show each
# result.
. "${BASH_SOURCE[0]%/*}/common.sh"

guide=${BASH_SOURCE[0]%/*}/../../../docs/deploy/install-script.md
hosts=(server1 server2 server3 web1 web2)
output=$HOME/printed # The guide has its bundle in ~/output.

follow_guide() { succeeds bash -e -c "$(print_block sh "$1")" </dev/null; } # NUMBER of a block

send_export() { tar -C "export/$1" -c . | on "$1" 'rm -rf consulgen && mkdir -m 700 consulgen && tar -C consulgen -x'; }

install_hosts() { ansible-playbook -i export/inventory.yml -u root export/install.yml "$@" </dev/null; } # [OPTION...]

count_keys() {
    api server1 operator/keyring | grep -oP '"Keys":\{\K[^}]*' | tr , '\n' | cut -d '"' -f 2 | sort -u | wc -l
}

has_voters() { [[ $(api server2 operator/raft/configuration | grep -o '"Voter":true' | wc -l) == "$1" ]]; } # COUNT

is_passing() { [[ $(api server1 "health/checks/$1" | grep -o '"Status":"passing"' | wc -l) == 2 ]]; } # SERVICE

leader_has_session() { [[ $(api server1 "session/node/$(leader web1)") == *consulgen* ]]; }

copy_programs
version=$(consul_version)
PATH=$HOME/consul/$version:$PATH
cd "$HOME"
print_block yaml 1 | sed "s/version: [0-9.]*/version: $version/" >prod.yml
ln -s prod/management.token "$(mkdir -m 700 secrets && echo secrets)/management.token"

title 'the first start'
follow_guide 1
says "hasn't checked the hosts' files"
on server1 'test -e /etc/consul.d/initial-management.json'
follow_guide 2
for host in "${hosts[@]}"; do send_export "$host"; done
on server1 '! grep -rqF -f - /etc/consul.d consulgen' <secrets/management.token
eventually consulgen status prod.yml
succeeds consulgen status prod.yml
says 'https://10.0.0.1:8501)'
audit=$(grep -oP 'To compare the data .* run: \K.*' "$output")
bash -c "$audit" &>"$output" || [[ $? == 1 ]] # It may have findings.
says '3 servers'
fails 'needs SSH' consulgen restart prod.yml

title 'ping fails without the token of the agent'
accessor=$(api web1 acl/tokens | grep -oP '"AccessorID":"\K[^"]+(?=[^{]*dc1\.web1\.agent)')
api server1 "acl/token/$accessor" -X DELETE
fails "rejects the agent's token" on web1 consulgen/install.sh ping
succeeds consulgen apply prod.yml --yes --adopt token:dc1.web1.agent

title 'a service with its token'
before=$(processes "${hosts[@]}")
edit '/^    clients:/a\      services: { web: { port: 80, check: { http: "http://${address}/", interval: 1s } } }'
follow_guide 3
eventually is_passing web
on web1 CONSUL_HTTP_SSL=true consulgen/install.sh ping # The caller's variables change nothing.
[[ $(processes "${hosts[@]}") == "$before" ]]

title 'a setting that needs a restart'
start_writer web1
edit '/^gossip:/i agent: { ports: { dns: 8601 } }'
follow_guide 3
consul snapshot inspect before.snap >/dev/null
for host in "${hosts[@]}"; do api "$host" agent/self | grep '"DNSPort":8601' >/dev/null; done
check_writes server1

title 'a new gossip key'
old=$(<secrets/prod/gossip.key)
rotate_only=$(print_block sh 4 | head -n 2)
succeeds bash -e -c "$rotate_only"
says 'may have an old value of gossip.key' hosts-have-new-secrets
[[ $(count_keys) == 2 ]]
fails 'may have an old value' consulgen status prod.yml
succeeds bash -e -c "$(print_block sh 4 | tail -n +3)" </dev/null
never_says Pending
[[ $(count_keys) == 1 && $(api server1 operator/keyring) != *"$old"* ]]

title 'a snapshot through the API'
write_key before
succeeds consulgen exec prod.yml --token management -- consul snapshot save a.snap
write_key after
succeeds consulgen restore prod.yml a.snap --yes --accept data-lost
eventually have_keys before server1 server2 server3

title "the lock's session is on the leader, because a dead server would take it along"
if [[ $(leader web1) == server1 ]]; then api server1 operator/raft/transfer-leader -X POST >/dev/null; fi
eventually consulgen status prod.yml
edit '/^gossip:/i config_entries: [{ kind: service-defaults, name: db, protocol: tcp }]'
{
    eventually leader_has_session
    echo y
} | succeeds script --quiet --return --command 'consulgen apply prod.yml' /dev/null
api server1 config/service-defaults/db >/dev/null

title 'a removed client keeps its token while it runs'
edit '/web2:/d'
succeeds consulgen apply prod.yml --yes --prune web2
says 'Consul still runs on web2'
on web2 consulgen/install.sh ping
follow_guide 5
[[ ! -e export/web2 && $(api server1 catalog/nodes) != *web2* && $(api server1 acl/tokens) != *web2* ]]

title "the server at deploy.api is replaced by the plan's commands"
cp prod.yml deployed.yml
echo 'name: prod' >>deployed.yml
edit 's/\[1:3\]/[2:4]/g'
succeeds consulgen plan deployed.yml prod.yml
says 'server1 will stop answering'
edit 's/10.0.0.1:8501/10.0.0.2:8501/'
consulgen plan deployed.yml prod.yml | sed -n '/^Apply/,$s/^  //p' | sed 's/apply prod.yml/& --yes/' >commands
add_host server4 10.0.0.4
on server4 "install -m 755 /dev/stdin /usr/local/bin/consul-$version" <"consul/$version/consul"
succeeds bash -e -c "$(sed '/^#/,$d' commands)"
succeeds install_hosts --limit server4
send_export server4
eventually on server4 consulgen/install.sh ping
eventually has_voters 4
on server1 'consulgen/install.sh ping && consulgen/install.sh remove'
succeeds install_hosts
succeeds bash -e -c "$(sed '1,/^#/d' commands)"
has_voters 3
[[ $(api server2 catalog/nodes) != *server1* && $(api server2 acl/tokens) != *server1* ]]

title 'a switch to SSH and back keeps the record'
edit 's/hosts: external/hosts: ssh/'
succeeds consulgen apply prod.yml --yes --prune policy:restart-servers,policy:restart-clients
edit 's/hosts: ssh/hosts: external/' '/web1:/s/web1: .*/web3: { address: 10.0.1.3 }/'
on web1 consulgen/install.sh remove
fails 'The host dc1/web1 is left over' consulgen apply prod.yml --yes
succeeds consulgen apply prod.yml --yes --prune web1
says 'web3 is not a member'
succeeds consulgen status prod.yml --history
says restore
never_says unfinished
