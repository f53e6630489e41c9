# shellcheck shell=bash source=common.sh
# All hosts of puppet.yml run the manifest of docs/reference/install-script.md at the same moment.
. "${BASH_SOURCE[0]%/*}/common.sh"

guide=${BASH_SOURCE[0]%/*}/../../../docs/deploy/install-script.md
hosts=(server1 server2 server3 web1 web2)
install=/opt/consulgen/host/install.sh

update_cluster() { succeeds consulgen apply "$INVENTORY" -o bundles --yes "$@"; } # [OPTION...]

publish() { # [OPTION OF export...]. Each host is its own Puppet server.
    local host
    succeeds consulgen export "$INVENTORY" -o export "$@"
    bash -e -c "$(print_block sh 6)"
    for host in "${hosts[@]}"; do
        on "$host" "umask 077 && mkdir -p /srv/consulgen && cat >/srv/consulgen/$host.tgz" <"packed/$host.tgz"
    done
}

pull() { # HOST...: prints "HOST exits with" 0 for no change, 2 for a change, and 4 or 6 for a failure
    local host pids=() command='puppet apply --detailed-exitcodes --show_diff --color=false site.pp'
    for host; do
        on "$host" "$command --certname $host; echo $host exits with \$?" &>"pull-$host" &
        pids+=($!)
    done
    wait "${pids[@]}"
    cat "${@/#/pull-}" | tee -a all-pulls >"$output"
}

install_directly() { # HOST: as a cron job would, which is faster than Puppet
    on "$1" "tar -C ${install%/*} -xf /srv/consulgen/$1.tgz && $install apply --restart-when-safe"
}

counts() { [[ $(grep -cF -- "$2" "$output" || :) == "$1" ]]; } # NUMBER TEXT

require_restart() { edit "s/reconnect_timeout: [0-9]*h/reconnect_timeout: $1h/"; } # HOURS

count_open() { # PORT HOST...
    local host count=0
    for host in "${@:2}"; do
        if : 2>/dev/null <>"/dev/tcp/$host/$1"; then count=$((count + 1)); fi
    done
    echo $count
}

finds_web() {
    local server
    for server in server1 server2 server3; do
        if [[ $(dig +short +tries=1 -p 8600 "@$server" web.service.consul || :) == 10.0.1.* ]]; then return 0; fi
    done
    return 1
}

watch_cluster() {
    while sleep 0.5; do
        (($(count_open 8300 server1 server2 server3) >= 2)) || echo "no quorum after $SECONDS s"
        (($(count_open 8301 web1 web2) >= 1)) || echo "no client after $SECONDS s"
        finds_web || echo "no instance of web after $SECONDS s"
    done >outages
}

had_no_outage() { ! grep . outages; }

is_healthy() {
    [[ $(api server1 operator/autopilot/health) == *'"FailureTolerance":1'* ]] &&
        [[ $(api server1 'health/service/web?passing' | grep -o '"Service":"web"' | wc -l) == 2 ]]
}

holds() { [[ $(api server1 "kv/consulgen/restart/$2?raw") == "$1" ]]; } # HOST LOCK

prepare
cd "$HOME"
manifest=$(guide=${guide%/deploy/*}/reference/install-script.md print_block puppet 1)
for host in "${hosts[@]}"; do on "$host" 'mkdir -p /var/lib/puppet && cat >site.pp' <<<"$manifest"; done

title 'the first start'
publish --new-cluster
pull "${hosts[@]}"
counts 5 'consul started'
fails 'Permission denied' on server1 'setpriv --reuid 4242 ls /opt/consulgen/host'
update_cluster
eventually is_healthy
watch_cluster &
start_writer web1

title 'no client can block the servers'
fails 'Permission denied' on web1 'consul kv put -token-file /opt/consulgen/host/secrets/agent_token \
    consulgen/restart/servers web1'

title 'a setting that needs a restart'
require_restart 71
publish
pull "${hosts[@]}"
counts 5 'consul restarted'
counts 5 'exits with 2'
on server1 '! test -e /etc/consul.d/initial-management.json'
had_no_outage

title 'the same with one server down'
require_restart 72
publish
on server3 systemctl stop consul
before=$(processes server1 server2)
pull server1 server2 web1 web2
counts 2 'the quorum is 2 of 3 servers, and only 1 would be left'
counts 2 'consul restarted'
says 'returned 4'
[[ $(processes server1 server2) == "$before" ]]
on server1 'grep -q 71h /etc/consul.d/consul.hcl'
pull server3
says 'consul started'
eventually is_healthy
had_no_outage

title 'the lock outlives a restart of 60 s'
require_restart 73
publish
for host in server2 web2; do
    on $host 'install -D /dev/stdin /run/systemd/system/consul.service.d/slow.conf' \
        <<<$'[Service]\nExecStartPre=/bin/sleep 60'
done
pids=()
for host in server2 web2 server1 server3 web1; do
    install_directly $host &>pull-$host &
    pids+=($!)
    if [[ $host == server2 ]]; then eventually holds server2 servers; fi
    if [[ $host == web2 ]]; then eventually holds web2 clients; fi
done
wait "${pids[@]}"
cat "${hosts[@]/#/pull-}" >"$output"
counts 5 'consul restarted'
for host in server2 web2; do on $host 'rm /run/systemd/system/consul.service.d/slow.conf'; done
had_no_outage

title "a change that doesn't start is tried once"
cp "$INVENTORY" good.yml
edit 's/^agent: {/& ports: { dns: 22 },/'
publish
pull "${hosts[@]}"
counts 5 'the old files are back'
before=$(processes "${hosts[@]}")
for host in "${hosts[@]}"; do fails 'has failed before' on "$host" $install apply --restart-when-safe; done
[[ $(processes "${hosts[@]}") == "$before" ]]
had_no_outage

title 'a restart that breaks a health check is rolled back'
cp good.yml "$INVENTORY"
require_restart 74
edit 's|}/", interval|}:81/", status: passing, interval|'
publish
fails 'web fails its health checks' install_directly web1
says 'the old files are back'
cp good.yml "$INVENTORY"
had_no_outage

title 'a reload that breaks a health check is rolled back on one host at a time'
edit 's|}/", interval|}:82/", interval|'
publish
before=$(processes web1 web2)
pull web1 web2
counts 2 'web fails its health checks'
counts 2 'the old files are back'
[[ $(processes web1 web2) == "$before" ]]
is_healthy
cp good.yml "$INVENTORY"
had_no_outage

title 'no client upgrades before the servers'
old=$(grep -oP 'version: \K[0-9.]+' "$INVENTORY")
new=${old%.*}.$((${old##*.} + 1))
printf '#!/bin/sh\nconsul "$@" | sed s/%s/%s/\n' "$old" "$new" |
    on web1 "install -m 755 /dev/stdin /usr/local/bin/consul-$new"
edit "s/$old/$new/"
publish
fails 'the servers must be upgraded first' install_directly web1
cp good.yml "$INVENTORY"
publish

title 'a rotation'
on web1 'mkdir old && tar -C old -xf /srv/consulgen/web1.tgz'
rotate --rotate gossip.key
rotate --rotate tokens.json
publish
fails "Consul rejects this export's token dc1.web1.agent" install_directly web1
update_cluster
pull "${hosts[@]}"
counts 5 'exits with 2'
fails 'older or unrelated values' on web1 old/install.sh apply --restart-when-safe
rotate --drop-previous gossip.key
rotate --drop-previous tokens.json
update_cluster --accept hosts-have-new-secrets
for host in "${hosts[@]}"; do on "$host" $install ping; done

title 'the last run changes nothing'
publish
pull "${hosts[@]}"
counts 5 'exits with 0'
succeeds consulgen status "$INVENTORY" -o bundles
check_writes server1
had_no_outage
cp all-pulls "$output"
counts 0 "$(show_secret gossip.key)"

title "an old export doesn't bring a retired management token back"
publish --new-cluster
rotate --rotate management.token
update_cluster
rotate --drop-previous management.token
update_cluster --accept hosts-have-new-secrets
fails "Consul rejects this export's management token" install_directly server1

title 'the last healthy instance stays'
on web2 systemctl stop services
sleep 5
fails 'the last healthy instance of web' on web1 $install apply --restart-when-safe --repair restart
on web2 systemctl start services

title 'a service that registers itself keeps the lock held until it is back on any host'
api web1 agent/service/register -X PUT -d '{"Name": "shop"}'
on web1 'install -D /dev/stdin /run/systemd/system/consul.service.d/forget.conf && systemctl daemon-reload' \
    <<<$'[Service]\nExecStopPost=/bin/rm -rf /opt/consul/services'
eventually is_healthy
before=$(processes web1)
on web1 $install apply --restart-when-safe --repair restart &>"$output" &
eventually on web1 "pgrep -x --oldest consul | grep -vx $before"
sleep 40
holds web1 clients
api web2 agent/service/register -X PUT -d '{"Name": "shop"}'
wait $!

title "a host that has died doesn't keep the lock"
api server1 kv/consulgen/restart/clients -X PUT -d web3 >/dev/null
succeeds on web1 $install apply --restart-when-safe --repair restart
says 'consul restarted'
had_no_outage
