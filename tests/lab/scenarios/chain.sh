# shellcheck shell=bash source=common.sh
# Many different changes of one cluster, while a client writes. After each, promise.py checks the promise.
. "${BASH_SOURCE[0]%/*}/common.sh"

add_client() { echo "/^        web1:/i\\        $1: { address: $2${3-} }"; }
add_server() { echo "/^        server3:/i\\        $1: { address: $2 }"; }
without_restart() { # COMMAND...
    local before
    before=$(processes server3 web1)
    "$@"
    [[ $(processes server3 web1) == "$before" ]]
}

change 'first start'
start_writer web1
without_restart change 'reload' 's/rack: a/rack: b/'
change 'restart' 's/^agent:/&\n  disable_coordinates: true/'
without_restart change 'add a service' 's/^        web: .*/&\n        api: { port: 81 }/'
without_restart change 'add a client' "$(add_client web3 10.0.1.3)"

title 'remove a client without consent'
edit '/web2:/d'
fails '--prune web2' deploy
[[ $(api web1 agent/members) == *web2* ]]
on web2 'consul version && systemctl is-active consul' >/dev/null
without_restart change 'remove a client' -- --prune web2

without_restart change 'remove a service' '/api: { port/d' -- --prune policy:service-api
without_restart change 'add two servers' "$(add_server server4 10.0.0.4)" "$(add_server server5 10.0.0.5)"
without_restart change 'remove two servers' '/server[12]:/d' -- --prune server1,server2 \
    --accept failure-tolerance-lowered
without_restart change 'replace a server' 's/server4: { address: 10.0.0.4/server6: { address: 10.0.0.6/' \
    -- --prune server4

title 'replace a server that is lost'
crash server5
edit 's/server5: { address: 10.0.0.5/server7: { address: 10.0.0.7/'
succeeds deploy --prune server5
says 'of server5 stay on its disk'

title 'move a server to a new machine'
edit 's/10.0.0.6/10.0.0.16/'
prepare && sed -i '/^server6 /d; s/^server6-[0-9]* /server6 /' "$HOME/hosts.ini"
fails '--prune server6' apply
succeeds deploy --prune server6

change 'rename a client' 's/web3:/app3:/' 's/10.0.1.3 }/10.0.1.3, ansible_name: web3 }/' -- --prune web3
change 'a client becomes a server' '/app3:/d' "$(add_server app3 '10.0.1.3, ansible_name: web3')" \
    "$(add_server server8 10.0.0.8)" -- --prune app3,policy:service-api
change 'remove them again' '/app3:/d' '/server8:/d' "$(add_client web4 10.0.1.4)" \
    -- --prune-all --accept failure-tolerance-lowered

title 'rotate the gossip key while a client is off'
stop web4
rotate --rotate gossip.key
without_restart fails web4 deploy
start web4
without_restart succeeds deploy

title 'rotate tokens and a certificate'
rotate --rotate dc1.web1.agent
rotate --rotate management.token
rotate --rotate hosts/dc1/server3-key.pem
succeeds deploy
title 'drop the previous secrets'
rotate --drop-previous dc1.web1.agent
rotate --drop-previous management.token
without_restart succeeds deploy
says 'deleted token'

without_restart change 'change and add entries' \
    's/protocol: http }/protocol: grpc }\n  - { kind: service-defaults, name: db, protocol: tcp }/'
without_restart change 'remove an entry' '/name: db/d' -- --prune entry:service-defaults/db
nas='{ address: 10.0.9.1, registered_by: web1, services: { nfs: { port: 2049 } } }'
without_restart change 'add an external service' \
    "s/^    clients:/    external_services: { nas: $nas }\n&/"
without_restart change 'remove it' '/external_services/d' -- --prune service:nas-nfs,policy:service-nfs
change 'another data_dir' 's|data_dir: /opt/consul|data_dir: /opt/consul/data|'
change 'another unit and JSON' 's/^consul: { /&unit: consul-agent, config_format: json, /'
change 'add a load balancer' \
    's/^    clients:/    load_balancers: { listeners: { clients: [dns] }, hosts: { lb1: { address: 10.0.2.1 } } }\n&/'
change 'remove it' '/load_balancers/d' -- --prune lb1
clients='{ hosts: { far2: { address: 10.2.1.1 } } }'
change 'add a datacenter' 's/^agent:/&\n  primary_datacenter: dc1/' \
    "\$a\\  dc2: { servers: { hosts: { far1: { address: 10.2.0.1 } } }, clients: $clients }" \
    -- --new-cluster
change 'remove it' '/dc2:/d' -- --prune datacenter:dc2,policy:replication
change 'no firewall' '/^firewall/d'
change 'a firewall again' 's/^acl:/firewall: nftables\n&/'
check_writes web1
