# shellcheck shell=bash source=common.sh disable=SC2016 # hosts expand their commands
# systemd, supervisor and runit keep the same promises, and each resolver gives all instances of a service. It needs
# service-managers.yml, and the files of systemd-resolved that .ci/install unpacks.
. "${BASH_SOURCE[0]%/*}/common.sh"
repository=${BASH_SOURCE[0]%/*}/../../..
hosts=(systemd1 supervisor1 runit1)

install_runit_service() { # HOST: as the guide says
    sed -n '\|^#!/bin/sh|,/^exec /p' "$repository/docs/generate/systemd.md" |
        on "$1" 'install -D /dev/stdin /etc/service/consul/run'
    on "$1" 'systemd-run --quiet runsvdir /etc/service'
    eventually on "$1" 'sv down consul'
}

install_resolved() { # HOST
    tar -C "$repository/artifacts/systemd-resolved" -c . | on "$1" 'tar -C / -x --keep-directory-symlink'
    on "$1" 'systemd-sysusers && systemctl daemon-reload && systemctl restart dbus systemd-resolved' &>"$output"
}

install_dnsmasq_unit() { # HOST: Debian's dnsmasq-base has none
    printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/dnsmasq -k --no-resolv --conf-dir=/etc/dnsmasq.d' \
        '[Install]' 'WantedBy=multi-user.target' | on "$1" 'cat >/etc/systemd/system/dnsmasq.service'
}

count_is() { # NUMBER HOST COMMAND: of the lines that it prints
    local count
    count=$(on "$2" "$3" | wc -l)
    ((count == $1)) || { echo "$2: $3 prints $count lines, and not $1" && return 1; }
}

has_rack() { [[ $(api "$1" agent/self | jq -r .Meta.rack) == "$2" ]]; } # HOST RACK

all_answer() { for host in "${hosts[@]}"; do api "$host" catalog/nodes || return; done; }

install_runit_service runit1
install_resolved runit1
install_dnsmasq_unit supervisor1
on systemd1 'echo CONSUL_HTTP_ADDR=127.0.0.1:8500 >/etc/default/consul'
change 'first start'

title 'each resolver gives all 30 instances'
for i in {1..30}; do
    api systemd1 catalog/register -X PUT -o /dev/null \
        -d "{\"Node\": \"machine$i\", \"Address\": \"10.9.0.$i\", \"Service\": {\"Service\": \"many\", \"Port\": 80}}"
done
name=many.service.consul.home.arpa
for host in "${hosts[@]}"; do
    resolver=127.0.0.1
    if [[ $host == runit1 ]]; then resolver=127.0.0.53; fi
    for query in A SRV 'A +noedns' 'SRV +tcp'; do count_is 30 "$host" "dig +short @$resolver $name $query"; done
    count_is 30 "$host" "getent hosts $name"
done
for i in {1..30}; do api systemd1 catalog/deregister -X PUT -o /dev/null -d "{\"Node\": \"machine$i\"}"; done

processes "${hosts[@]}" >"$HOME/before"
change 'a deployment reloads' 's/rack: a/rack: b/'
for host in "${hosts[@]}"; do has_rack "$host" b; done

title 'the service manager reloads'
for host in "${hosts[@]}"; do on "$host" 'sed -i "/rack/s/\"b\"/\"c\"/" /etc/consul.d/consul.hcl'; done
on systemd1 'systemctl reload consul'
on supervisor1 'supervisorctl signal HUP consul'
on runit1 'sv hup consul'
for host in "${hosts[@]}"; do eventually has_rack "$host" c; done
processes "${hosts[@]}" | cmp - "$HOME/before"

if on systemd1 'test -e /etc/systemd/system/consul-bind-address.socket'; then
    title 'only the agent gets the socket for its bind address, which answers nothing else'
    socket=/run/consul-bind-address.sock
    on systemd1 "grep -qzx CONSUL_HTTP_ADDR=unix://$socket /proc/$(processes systemd1)/environ"
    succeeds on systemd1 "curl -fsS --unix-socket $socket localhost/v1/agent/self"
    says BindAddr
    fails 404 on systemd1 "consul reload -http-addr unix://$socket"
    on systemd1 ': >/etc/default/consul && systemctl reload consul'
fi

title 'agents come back after a crash'
for host in "${hosts[@]}"; do on "$host" 'pkill -KILL -x consul'; done
eventually all_answer

title 'agents start when their address comes 30 seconds late'
for host in "${hosts[@]}"; do on "$host" 'ip address flush dev eth0 && pkill -KILL -x consul'; done
sleep 30
for host in "${hosts[@]}"; do
    fails 'Failed to connect' api "$host" agent/self
    on "$host" "ip address add $(<"$LAB/run/$host.address")/32 dev eth0 && ip route replace default dev eth0"
done
eventually all_answer

change 'at boot, a unit after Consul finds its API' \
    's/systemd: { Service:/systemd: { Unit: { Before: app.service }, Service:/'
on systemd1 'cat >/etc/systemd/system/app.service && systemctl enable --quiet app' <<'END'
[Unit]
After=consul.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=curl -fsS 127.0.0.1:8500/v1/status/leader
[Install]
WantedBy=multi-user.target
END
stop systemd1
start systemd1
on systemd1 'systemctl is-active --quiet app'

title 'the wait ends, and leaves an agent without an API running'
on systemd1 'echo "ports { http = -1 }" >/etc/consul.d/zz.hcl && timeout 80 systemctl restart consul'
on systemd1 'systemctl is-active --quiet consul && [[ $(systemctl show -p NRestarts --value consul) == 0 ]]'
title 'done'
