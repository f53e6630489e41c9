# shellcheck shell=bash source=common.sh disable=SC2016 # hosts expand their commands
# Installs the cluster $LAYOUT without ConsulGen, and takes it over with the commands of docs/deploy/take-over.md.
# Start it with take-over.yml. The layouts are package, supervisor, zip and mixed. $VERSION is the release, 1.12 or
# later for zip. With $NEXT, the cluster is upgraded afterwards.
. "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/deploy/take-over.md
servers=(server1 server2 server3) hosts=(server1 server2 server3 web1) agents=4
consul=$HOME/consul/$VERSION/consul
key=$("$consul" keygen)
join='retry_join = ["192.168.1.1", "192.168.1.2", "192.168.1.3"]'
mkdir "$HOME"/{team,secrets,pki} && touch "$output"

put() { on "$1" "install -D ${3:--m 644} /dev/stdin $2"; } # HOST PATH [OPTIONS OF install]
address() { cat "$LAB/run/$1.address"; }
json() { python3 -c "import json, sys; print(*$1, sep='\n')"; } # a Python expression
is_complete() { [[ $(api server1 health/state/passing | grep -o '"serfHealth"' | wc -l) == "$agents" ]]; }
has_web() { api server1 catalog/service/web | grep -q web1; }
tolerates_a_failure() { api server1 operator/autopilot/health | grep -q '"FailureTolerance":1'; }
is_healthy() { is_complete && tolerates_a_failure; }

put_certificates() { # HOST DIRECTORY: for the user consul only
    local role=server
    [[ $1 == server* ]] || role=client
    cd "$HOME/pki"
    [[ -e consul-agent-ca.pem ]] || "$consul" tls ca create >/dev/null
    rm -f dc1-* && "$consul" tls cert create -$role >/dev/null
    on "$1" 'useradd --system consul'
    put "$1" "$2/ca.pem" '-m 600 -o consul' <consul-agent-ca.pem
    put "$1" "$2/agent.pem" '-m 600 -o consul' <dc1-$role-consul-0.pem
    put "$1" "$2/agent.key" '-m 600 -o consul' <dc1-$role-consul-0-key.pem
}

# As HashiCorp's package lays it out, with TLS and ACLs. No file has an agent's name or address.
install_package() {
    local host token
    for host in "${hosts[@]}"; do
        put "$host" /usr/bin/consul '-m 755' <"$consul"
        put_certificates "$host" /etc/consul.d/tls
        put "$host" /usr/lib/systemd/system/consul.service <<'END'
[Unit]
Description="HashiCorp Consul - A service mesh solution"
Requires=network-online.target
After=network-online.target
ConditionFileNotEmpty=/etc/consul.d/consul.hcl

[Service]
Type=notify
EnvironmentFile=-/etc/consul.d/consul.env
User=consul
Group=consul
ExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d/
ExecReload=/bin/kill --signal HUP $MAINPID
KillMode=process
KillSignal=SIGTERM
Restart=on-failure
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
END
        put "$host" /etc/systemd/system/consul.service.d/local.conf <<<$'[Service]\nNice=-1'
        put "$host" /etc/consul.d/consul.env </dev/null
        put "$host" /etc/consul.d/consul.hcl <<END
data_dir = "/opt/consul"
bind_addr = "{{ GetInterfaceIP \"eth0\" }}"
encrypt = "$key"
$join
disable_update_check = true
acl { enabled = true, default_policy = "deny" }
ca_file = "/etc/consul.d/tls/ca.pem"
cert_file = "/etc/consul.d/tls/agent.pem"
key_file = "/etc/consul.d/tls/agent.key"
verify_incoming = true
verify_outgoing = true
verify_server_hostname = true
END
        if [[ $host == server* ]]; then
            put "$host" /etc/consul.d/server.hcl <<<$'server = true\nbootstrap_expect = 3'
        else
            put "$host" /etc/consul.d/web.json <<<'{"service": {"name": "web", "port": 80}}'
        fi
        on "$host" 'mkdir /opt/consul && chown -R consul: /opt/consul /etc/consul.d'
        on "$host" 'systemctl daemon-reload && systemctl enable --quiet --now --no-block consul'
    done
    eventually api server1 acl/bootstrap -X PUT
    CONSUL_HTTP_TOKEN=$(json '[json.load(sys.stdin)["SecretID"]]' <"$HOME/eventually")
    export CONSUL_HTTP_TOKEN && echo "$CONSUL_HTTP_TOKEN" >"$HOME/secrets/management.token"
    # ConsulGen has a policy with this name too.
    api server1 acl/policy -X PUT -o /dev/null -d '{"Name": "dns", "Rules":
        "node_prefix \"\" { policy = \"write\" } service_prefix \"\" { policy = \"write\" }"}'
    for host in "${hosts[@]}"; do
        token=$(api server1 acl/token -X PUT -d '{"Policies": [{"Name": "dns"}]}' |
            json '[json.load(sys.stdin)["SecretID"]]')
        put "$host" /etc/consul.d/tokens.hcl '-m 600 -o consul' \
            <<<"acl { tokens { agent = \"$token\", default = \"$token\" } }"
        on "$host" 'systemctl reload consul'
    done
    on web1 'systemctl restart consul'
    eventually has_web
}

# Three servers under supervisor, with flags, other node names, and a management token that isn't a UUID.
install_supervisor() {
    local host ip
    hosts=("${servers[@]}") agents=3
    echo xiaopaluliulangji >"$HOME/secrets/management.token"
    for host in "${hosts[@]}"; do
        ip=$(address "$host")
        put "$host" /opt/app/consul/consul '-m 755' <"$consul"
        put "$host" /opt/app/consul/config/consulha.hcl <<<$'server = true # comment\n'"$join"
        put "$host" /opt/app/consul/config/auth.hcl <<<'{ "acl": { "enabled": true, "default_policy": "deny",
            "enable_token_persistence": true, "tokens": { "master": "xiaopaluliulangji" } } }'
        put "$host" /etc/supervisord.d/consul.ini <<END
[program:consul]
command=/opt/app/consul/consul agent -server -http-port=8500 -data-dir=/data/data/consul/ -node=${ip//./e} -bind=$ip \
-bootstrap-expect=3 -client=0.0.0.0 -datacenter=xiaopalu -ui -config-dir=/opt/app/consul/config/
process_name=%(program_name)s
numprocs=1
directory=/opt/app/consul
autostart=true ; comment
autorestart=true ; comment
startsecs=5 ; comment
startretries=3 ; comment
stopsignal=QUIT ; comment
stopwaitsecs=5 ; comment
user=root ; comment
redirect_stderr=true ; comment
stdout_logfile=/var/log/consul.log ; comment
stdout_logfile_maxbytes=10MB ; comment
stdout_logfile_backups=5 ; comment
END
        on "$host" 'systemctl enable --quiet --now supervisor 2>/dev/null'
    done
}

# A unit that runs as root and reads another user's certificates. Agents were joined by hand, and the key was rotated.
install_zip() {
    local host flags old
    for host in "${hosts[@]}"; do
        flags="-bind $(address "$host") -encrypt $key"
        [[ $host != server* ]] || flags+=' -server -bootstrap-expect 3'
        put "$host" /usr/local/bin/consul '-m 755' <"$consul"
        put_certificates "$host" /etc/pki/consul
        put "$host" /etc/default/consul <<<"FLAGS=\"$flags\""
        put "$host" /etc/consul.json <<<'{"data_dir": "/var/lib/consul", "enable_local_script_checks": true}'
        put "$host" /etc/consul/tls.hcl <<<'tls { defaults { ca_file = "/etc/pki/consul/ca.pem",
            cert_file = "/etc/pki/consul/agent.pem", key_file = "/etc/pki/consul/agent.key", verify_outgoing = true } }'
        put "$host" /etc/consul/check.hcl <<<'check { id = "disk", name = "disk", interval = "1s",
            args = ["touch", "/srv/checked"] }'
        put "$host" /etc/systemd/system/discovery.service <<'END'
[Service]
EnvironmentFile=/etc/default/consul
ExecStart=/usr/local/bin/consul agent -config-file /etc/consul.json -config-dir /etc/consul $FLAGS
KillSignal=SIGINT
Restart=always

[Install]
WantedBy=multi-user.target
END
        on "$host" 'systemctl enable --quiet --now discovery'
        eventually on "$host" 'consul join 192.168.1.1'
    done
    eventually is_complete
    old=$key key=$("$consul" keygen)
    on server1 "consul keyring -install $key && consul keyring -use $key && consul keyring -remove $old" >/dev/null
}

# Servers with a start script or supervisor, and two clients from one template unit, of which one is stopped.
install_mixed() {
    local host name ports
    agents=5
    for host in "${hosts[@]}"; do
        put "$host" /usr/local/bin/consul '-m 755' <"$consul"
        put "$host" /etc/consul/common.hcl <<<"${join//\",/:8301\",}"$'\n'"bind_addr = \"$(address "$host")\""
        put "$host" /opt/start '-m 755' <<<$'#!/bin/sh\ncd /etc && consul agent -server -bootstrap-expect 3 \\
            -data-dir /var/lib/consul -config-dir consul'
    done
    for host in server1 server2; do
        put $host /etc/systemd/system/consul.service <<<$'[Service]\nExecStart=/opt/start
[Install]\nWantedBy=multi-user.target'
        on $host 'systemctl enable --quiet --now consul'
    done
    put server3 /etc/supervisor/conf.d/old.conf <<<$'[program:registry]
command=consul agent -server -bootstrap-expect 3 -data-dir /var/lib/consul -config-dir /etc/consul'
    on server3 'systemctl enable --quiet --now supervisor 2>/dev/null'
    put web1 /etc/systemd/system/consul@.service <<<$'[Service]
ExecStart=/usr/local/bin/consul agent -config-file=/etc/consul/common.hcl -config-file=/etc/consul/%i.hcl
[Install]\nWantedBy=multi-user.target'
    for name in a b; do
        put web1 /etc/consul/$name.hcl <<<"node_name = \"web1-$name\""$'\n'"data_dir = \"/srv/$name\""$'\n'"$ports"
        on web1 "systemctl enable --quiet --now consul@$name"
        ports='ports { serf_lan = 9301, http = 9500, dns = 9600 }'
    done
}

list_secrets() { # as the cluster has them, with the IDs of nodes and what agents have on disk
    local host path
    api server1 catalog/nodes | json 'sorted((n["Node"], n["ID"], n["Address"]) for n in json.load(sys.stdin))'
    for path in acl/tokens acl/policies; do api server1 $path 2>&1 || true; done
    { api server1 operator/keyring 2>/dev/null || echo '[]'; } |
        json '{k for p in json.load(sys.stdin) for k in p["Keys"]}'
    for host in "${hosts[@]}"; do
        on "$host" 'find /etc/{consul*,pki/consul} -name "agent.*" -o -name ca.pem 2>/dev/null | xargs -r stat -c %n:%Z
            grep -rhoE "[0-9a-f-]{36}|xiaopaluliu\w+" /etc/consul* /opt/app/consul/config 2>/dev/null | sort -u'
    done
}

list_processes() { for host in "${hosts[@]}"; do on "$host" 'pgrep -x consul' | sed "s/^/$host /" || true; done; }
has_all_processes() { [[ $(list_processes | wc -l) == "$agents" ]]; }

try_agent_without_unit() {
    title 'an agent that somebody started by hand'
    on server2 'systemctl stop consul && (setsid /opt/start &>/dev/null </dev/null &)'
    eventually on server2 'consul members'
    fails 'has no unit or supervisor program of its own' consulgen apply prod.yml --check </dev/null
    on server2 'kill $(pgrep -x consul) && while pgrep -x consul >/dev/null; do sleep 1; done; systemctl start consul'
    eventually on server2 'consul kv put key value'
}

try_rollback() { # HOST...
    local host files='find /etc/{consul*,systemd/system,supervisor} -xtype f | sort | xargs cksum'
    title 'the new agent does not start'
    echo '{ extends: prod.yml, name: prod, systemd: { Service: { ExecStartPre: /bin/false } },
      supervisor: { directory: /dev/null } }' >broken.yml
    for host; do
        on "$host" "$files" >"$HOME/files"
        fails 'the old files are back' answer y consulgen apply broken.yml -o broken --limit "$host"
        on "$host" "$files" | diff "$HOME/files" -
        eventually on "$host" 'curl -sf localhost:8500/v1/status/leader | grep 8300'
        # Autopilot can drop a server while it is down, and lets it vote again only some seconds after its return.
        eventually tolerates_a_failure
    done
    list_processes >"$HOME/processes.before"
}

title "install $LAYOUT"
"install_$LAYOUT"
eventually is_healthy
list_secrets >"$HOME/secrets.before"
if [[ $LAYOUT == mixed ]]; then on web1 'systemctl stop consul@b'; fi
list_processes >"$HOME/processes.before"
start_writer server1

cd "$HOME/team" && ln -s ../hosts.ini HOSTS
mapfile -t commands < <(sed -n '/^## Take over the hosts/,/^```$/p' "$guide" | grep ^consulgen)
((${#commands[@]} == 2))
if [[ $LAYOUT == mixed ]]; then
    title 'a host that is unreachable, and one without sudo'
    on server2 'mv /etc/sudoers.d/deploy /root'
    consulgen import --hosts HOSTS -o partial.yml &>"$output" </dev/null || true # It can't be its own bastion.
    on server2 'mv /root/deploy /etc/sudoers.d'
    says "bastion/consulgen-facts.json" 'Failed to connect' 'server2/consulgen-facts.json' 'dc1 has members that'
fi
sed -i "s/^bastion .*/& ansible_ssh_common_args=''/" ../hosts.ini # a host without Consul

title "${commands[0]}"
mkdir "$HOME/tmp"
TMPDIR=$HOME/tmp ANSIBLE_VERBOSITY=4 succeeds bash -c "${commands[0]}" </dev/null # The user's Ansible can be verbose.
cp "$output" "$HOME/output.0"
consulgen import --hosts HOSTS -o prod.yml --verify &>"$HOME/verify" </dev/null || [[ $LAYOUT == @(zip|mixed) ]]
list_processes | cmp - "$HOME/processes.before"
case $LAYOUT in
    package) try_rollback web1 ;;
    mixed) try_agent_without_unit; try_rollback server2 server3 web1 ;;
esac

title "${commands[1]}"
succeeds answer y bash -c "${commands[1]} --diff"
cp "$output" "$HOME/output.1"

title 'no output has a secret, and nothing that was collected stays'
[[ ! $(find "$HOME/tmp" -name 'consulgen-*') ]]
{ echo "$key"; cat secrets/prod/{*.token,tokens/*} 2>/dev/null | grep -oE '[0-9a-f-]{36}|xiaopaluliu\w+' || true; } \
    >"$HOME/values"
[[ ! $(cat "$HOME"/output.? "$HOME/verify" prod.yml | grep -Ff "$HOME/values" -e '@file L' || true) ]]

title 'no secret has changed, and no write is lost'
eventually is_healthy
list_secrets | diff "$HOME/secrets.before" -
check_writes server1

title 'each agent has restarted'
list_processes >"$HOME/processes.after"
has_all_processes
[[ ! $(grep -Fxf "$HOME/processes.after" "$HOME/processes.before" || true) ]]
never_says 'Consul also reads'

title 'a second run changes nothing'
succeeds consulgen apply prod.yml --check </dev/null
succeeds consulgen apply prod.yml --yes </dev/null
list_processes | cmp - "$HOME/processes.after"

title 'a reboot starts no old unit'
stop "${hosts[-1]}" && start "${hosts[-1]}"
eventually has_all_processes
eventually is_healthy
has_all_processes
[[ $LAYOUT != mixed ]] || on web1 '[[ ! $(find /etc/systemd/system -type l -name "consul@*") ]]'
[[ $LAYOUT != zip ]] || eventually on web1 'rm /srv/checked && sleep 2 && [[ -e /srv/checked ]]'

if [[ $LAYOUT == package ]]; then
    title 'undo'
    on web1 "set -e; $(sed -n '/^## Undo/,/^```$/p' "$guide" | sed '1,/^```sh/d; $d')"
    eventually is_healthy
    on web1 '[[ $(systemctl show -p FragmentPath,DropInPaths consul) == *lib/systemd*local.conf ]]'
fi

if [[ ${NEXT-} ]]; then
    title "upgrade to $NEXT"
    serve_downloads
    api server1 'kv/writes?recurse' -X DELETE -o /dev/null
    rm "$HOME/written"
    start_writer server1
    sed -i "s/version: $VERSION/version: $NEXT/; s/install: external/install: download/" prod.yml
    succeeds consulgen apply prod.yml --yes --mirror http://127.0.0.1:8099 </dev/null
    [[ $(api server1 agent/members | grep -o "\"build\":\"$NEXT" | wc -l) == "$agents" ]]
    list_secrets | diff "$HOME/secrets.before" -
    check_writes server1
fi
title 'done'
