# shellcheck shell=bash source=common.sh disable=SC2016 # hosts expand their commands
# Each host has the owners, modes, links and unit that a popular installer leaves. The scenario takes them over, changes
# them, reboots them, and undoes the takeover as docs/deploy/take-over.md says. Start it with installers.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/deploy/take-over.md
hosts=(server1 web1 web2) consul=$HOME/consul/$VERSION/consul token=00000000-1111-2222-3333-44444444444
mkdir "$HOME"/{team,secrets,pki} && touch "$output"
echo "${token}0" >"$HOME/secrets/management.token"
cd "$HOME/pki" && "$consul" tls ca create >/dev/null && "$consul" tls cert create -server >/dev/null

put() { on "$1" "install -D ${3:--m 644} /dev/stdin $2"; } # HOST PATH [OPTIONS OF install]
is_complete() { [[ $(api server1 health/state/passing | grep -o '"serfHealth"' | wc -l) == 3 ]]; }
has_saved_members() { # Serf writes its buffer only with a later event (1.7.3 and 1.22.7).
    api server1 event/fire/save -X PUT
    on server1 'grep -c "^alive: web" /opt/consul/serf/local.snapshot' | grep -x 2
}
run_apply() { consulgen apply prod.yml --yes --adopt-all --accept unknown-inventory </dev/null; }
list_files() { on "$1" 'find /etc/consul* -type f -printf "%m %u:%g " -exec cksum {} \; | sort'; }

put_unit() { # HOST PATH DIRECTIVE...
    printf '%s\n' '[Service]' User=consul Group=consul "${@:3}" '[Install]' WantedBy=multi-user.target | put "$1" "$2"
}

put_settings() { # HOST MORE-TOKENS MORE-SETTINGS
    on "$1" 'useradd --system consul && install -d -o consul -g consul /opt/consul'
    put "$1" /etc/consul/tls/ca.crt <consul-agent-ca.pem
    put "$1" /etc/consul/tls/agent.crt <dc1-server-consul-0.pem
    put "$1" /etc/consul/tls/agent.key '-m 600' <dc1-server-consul-0-key.pem
    put "$1" /etc/consul/config.json '-m 600' <<END
{ "data_dir": "/opt/consul", "bind_addr": "$(<"$LAB/run/$1.address")", "disable_update_check": true, $3
  "retry_join": ["192.168.1.1"], "retry_interval": "1s", "log_level": "INFO", "domain": "consul",
  "acl": { "enabled": true, "default_policy": "deny", "tokens": { $2 "agent": "${token}1" } },
  "tls": { "defaults": { "verify_outgoing": true, "ca_file": "/etc/consul/tls/ca.crt",
    "cert_file": "/etc/consul/tls/agent.crt", "key_file": "/etc/consul/tls/agent.key" } } }
END
    on "$1" 'chown -R consul: /etc/consul'
}

# The main file is outside the directory. The unit makes the directory of its PID file, and drops the agent's output.
install_like_ansible_consul() {
    put_settings "$1" "\"initial_management\": \"${token}0\"," \
        '"server": true, "bootstrap_expect": 1, "log_file": "/var/log/consul/consul.log",'
    put "$1" /usr/local/bin/consul '-m 755 -o consul' <"$consul"
    on "$1" 'install -d -m 700 -o consul -g consul /etc/consul{,.d} /opt/consul /var/log/consul'
    put_unit "$1" /lib/systemd/system/consul.service PermissionsStartOnly=true StandardOutput=null StandardError=null \
        'ExecStartPre=-/bin/mkdir -p /run/consul' 'ExecStartPre=/bin/chown consul: /run/consul' \
        "ExecStart=/usr/local/bin/consul agent -config-file=/etc/consul/config.json -config-dir=/etc/consul.d \
        -pid-file=/run/consul/consul.pid"
}

# A drop-in replaces the command of the package's unit. The agent's user owns the parent of its directory.
install_like_autobase() {
    put_settings "$1" '' ''
    put "$1" /usr/bin/consul '-m 755' <"$consul"
    on "$1" 'install -d -m 700 -o consul -g consul /etc/consul{,/conf.d} /opt/consul'
    put_unit "$1" /lib/systemd/system/consul.service Type=notify 'ExecStart=/usr/bin/consul agent'
    printf '%s\n' '[Service]' ExecStart= \
        'ExecStart=/usr/bin/consul agent -config-file=/etc/consul/config.json -config-dir=/etc/consul/conf.d' |
        put "$1" /etc/systemd/system/consul.service.d/override.conf
}

# The command is a link into the data directory. Here, the directory of the log is a link too.
install_like_puppet() {
    put_settings "$1" '' '"log_file": "/var/log/consul/",'
    put "$1" /opt/consul/archives/consul '-m 555' <"$consul"
    on "$1" 'ln -s /opt/consul/archives/consul /usr/local/bin && install -d -o consul /srv/log &&
        ln -s /srv/log /var/log/consul'
    put_unit "$1" /etc/systemd/system/consul.service Type=notify \
        'ExecStart=/usr/local/bin/consul agent -config-dir /etc/consul'
}

title 'install'
install_like_ansible_consul server1
install_like_autobase web1
install_like_puppet web2
on server1 'systemctl enable --quiet --now consul'
eventually api server1 acl/policy -X PUT -d '{"Name": "nodes", "Rules": "node_prefix \"\" { policy = \"write\" }"}'
api server1 acl/token -X PUT -o /dev/null -d '{"SecretID": "'"${token}1"'", "Policies": [{"Name": "nodes"}]}'
eventually api server1 connect/intentions -d '{"SourceName": "a", "DestinationName": "b", "Action": "allow"}'
for host in "${hosts[@]}"; do
    on "$host" 'systemctl enable --quiet --now consul'
    list_files "$host" >"$HOME/$host.files"
    echo "$host ansible_host=$(<"$LAB/run/$host.address") ansible_user=deploy" >>"$HOME/team/hosts"
done
eventually is_complete
eventually has_saved_members
cd "$HOME/team"

title 'import'
succeeds consulgen import --hosts hosts -o prod.yml --verify </dev/null
says 'the same settings' '/etc/consul/config.json stays with its secrets' 'Its own tokens lack `agent:read`'
grep -q "${token}0" secrets/prod/management.token

title 'the files and the inventory allow what the running agents deny'
for host in "${hosts[@]}"; do on "$host" 'sed -i s/deny/allow/ /etc/consul/config.json'; done
sed -i 's/default_policy: deny/default_policy: allow/' prod.yml
fails 'in the running agent' consulgen import --hosts hosts -o prod.yml --verify </dev/null
says 'has changed since the agent started'
fails 'would weaken `acl.default_policy` on server1' run_apply
says 'may weaken `acl.default_policy` on web'
for host in "${hosts[@]}"; do on "$host" 'sed -i s/allow/deny/ /etc/consul/config.json'; done
sed -i 's/default_policy: allow/default_policy: deny/' prod.yml

title 'take over'
succeeds run_apply
ssh deploy@192.168.1.12 consul version >/dev/null

title 'an imported token lacks a right, and intentions would lose their IDs'
cp prod.yml taken.yml
echo 'services: { cache: { port: 81, token: { secret: agent_token } } }' >>prod.yml
sed -i 's/\([aA]ction\): allow/\1: deny/' prod.yml
fails 'needs service "cache"' consulgen apply prod.yml --check </dev/null
says LegacyID
fails 'lacks service "cache": write' run_apply
mv taken.yml prod.yml

title 'take over the CA'
sed -i 's/^tls: .*/tls: { certificates: generated }/' prod.yml
succeeds consulgen secrets prod.yml --from ../pki
succeeds run_apply

title 'errors come from the log file'
succeeds consulgen export prod.yml server1 -o "$HOME/export"
tar -C "$(dirname "$(find "$HOME/export" -name install.conf)")" -c . | on server1 'mkdir export && tar -C export -x'
api server1 kv/ -X PUT &>/dev/null || :
on server1 'bash export/install.sh log' | grep -F '[ERROR]'

title 'reboot'
for host in "${hosts[@]}"; do
    stop "$host"
    start "$host"
done
eventually is_complete
eventually consulgen apply prod.yml --check </dev/null

title 'undo'
for host in web2 web1 server1; do
    succeeds on "$host" "$(sed -n '/^## Undo/,/^```$/p' "$guide" | sed '1,/^```sh/d; $d')"
    list_files "$host" | diff "$HOME/$host.files" -
done
eventually is_complete
title 'done'
