# shellcheck shell=bash source=common.sh
# The hosts of puppet.yml run `install.sh apply --restart-when-safe` while services fail and runs are killed.
. "${BASH_SOURCE[0]%/*}/common.sh"

hosts=(server1 server2 server3 web1 web2)
install='consulgen/install.sh apply --restart-when-safe'

publish() { # [OPTION OF export...]
    local host
    consulgen export "$INVENTORY" -o export --quiet "$@" >/dev/null
    for host in "${hosts[@]}"; do
        tar -C "export/$host" -c . | on "$host" 'rm -rf consulgen && mkdir consulgen && tar -C consulgen -x'
    done
}

pull() { on "$1" "$install ${*:2}"; } # HOST [OPTION...]

kill_pull_when() { # HOST CONDITION
    on "$1" "$install &>/dev/null & until $2; do kill -0 \$! || exit; sleep 0.2; done; kill -KILL \$!"
}

look_up() { dig +short -p 8600 @server1 "$1.service.consul" | sort | xargs; } # SERVICE

resolves() { [[ $(look_up "$1") == "$2" ]]; } # SERVICE ADDRESSES

register() { # HOST SERVICE INTERVAL: with a check of the host's SSH port
    api "$1" agent/service/register -X PUT \
        -d '{"Name": "'"$2"'", "Check": {"TCP": "127.0.0.1:22", "Interval": "'"$3"'", "Status": "passing"}}'
}

pid_of() { on "$1" systemctl show -p MainPID --value consul; } # HOST

has_restarted() { [[ $(pid_of "$1") != @(0|"$2") ]]; } # HOST OLD_PID

is_unlocked() { [[ ! $(api server1 "kv/consulgen/restart/$1?raw") ]]; } # servers|clients

has_new_certificate() { # HOST: asks the running agent
    on "$1" 'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>/dev/null | openssl x509' |
        cmp -s - <(openssl x509 -in "secrets/hosts/dc1/$1.pem")
}

prepare
cd "$HOME"
publish --new-cluster
for host in "${hosts[@]}"; do succeeds pull "$host"; done
succeeds consulgen apply "$INVENTORY" -o bundles --yes
eventually resolves web '10.0.1.1 10.0.1.2'

title 'the last healthy instance keeps its check, but gets its certificate. A failing instance does not wait.'
on web2 systemctl stop services
eventually resolves web 10.0.1.1
edit 's/timeout: 3s/timeout: 4s/'
rotate --rotate web1
publish
fails "a reload isn't safe now: it has the last healthy instance of web" pull web1
has_new_certificate web1
on web1 'grep -q 3s /etc/consul.d/service-web.hcl'
api server1 kv/consulgen/restart/clients -X PUT -d web1 >/dev/null
succeeds pull web2
on web2 systemctl start services
eventually resolves web '10.0.1.1 10.0.1.2'
succeeds pull web1
says 'consul reloaded'
is_unlocked clients
cp "$INVENTORY" good.yml

title 'a killed reload does not make its bad check pass for an old failure'
edit 's|}/", interval|}:81/", interval|'
rotate --drop-previous hosts/dc1/web1-key.pem
rotate --rotate web1
publish
kill_pull_when web1 '[[ $(dig +short -p 8600 @127.0.0.1 web.service.consul) == 10.0.1.2 ]]'
fails 'web fails its health checks' pull web1
resolves web '10.0.1.1 10.0.1.2'

title 'an export that has failed still renews the certificate'
fails 'has failed before' pull web1
has_new_certificate web1

title 'a corrected export that arrives during a bad one is installed'
pull web2 &>"$output" &
eventually resolves web 10.0.1.1
cp good.yml "$INVENTORY"
edit 's/port: 80,/& tags: [corrected],/'
publish
if wait $!; then false; fi
says 'the old files are back'
succeeds pull web2
says 'consul reloaded'

title 'a run is killed after it has moved the API, and the next one does not wait for an hourly check'
register web2 report 1h
edit '/^    clients:/a\      agent: { ports: { http: 8510 } }'
publish
kill_pull_when web2 '[[ $(ss -Hltn sport :8510) ]]'
succeeds pull web2
says 'not waiting for report' 'consul restarted'
is_unlocked clients
edit '/http: 8510/d'
publish

title 'a server and a client with the only instances of a service do not restart together'
register server3 git 2s
register web1 git 2s
eventually resolves git '10.0.0.3 10.0.1.1'
before=$(pid_of web1)
api server1 kv/consulgen/restart/servers -X PUT -d server3 >/dev/null
pull web1 --repair restart &>client-output &
sleep 20
[[ $(pid_of web1) == "$before" ]]
succeeds pull server3 --repair restart
wait $!
has_restarted web1 "$before"

title 'a rollback waits while the quorum needs the server'
before=$(pid_of server3)
edit 's/reconnect_timeout: 70h/reconnect_timeout: 71h/'
publish
pull server3 &>"$output" &
eventually has_restarted server3 "$before"
on server3 systemctl stop ssh
sleep 45
on server2 systemctl stop consul
before=$(pid_of server3)
if wait $!; then false; fi
says "a rollback isn't safe now: the quorum is 2 of 3 servers"
fails "a rollback isn't safe now" pull server3
[[ $(pid_of server3) == "$before" ]]
on server3 systemctl start ssh

title 'a server that is cut off rolls back at once'
unplug server3
sleep 15
pull server3 &>"$output" &
WITHIN=150 eventually on server3 'grep -q 70h /etc/consul.d/consul.hcl'
plug server3
on server2 systemctl start consul
if wait $!; then false; fi
says 'has failed before'
title 'done'
