# shellcheck shell=bash source=common.sh disable=SC2016 # hosts and jq expand their own variables
# Each alert fires for its fault and is silent without it, in Prometheus and in vmalert. Each panel shows its event. It
# needs alerts.yml. The rules wait 15 seconds instead of minutes, averages cover 30 seconds, and elections count
# for the whole run.
. "${BASH_SOURCE[0]%/*}/common.sh"
servers=(server1 server2 server3)
monitor=$HOME/monitor
prometheus=127.0.0.1:9090
victoria_metrics=127.0.0.1:8428
vmalert=127.0.0.1:8880

start_monitoring() {
    cp -r prometheus "$monitor"
    sed -i -e 's/for: .*/for: 15s/' -e 's/\[5m\]/[30s]/g' -e 's/^  - name: .*/&\n    interval: 5s/' \
        -e 's/\[15m\]/[2h]/' "$monitor/rules/consul.rules.yml"
    prometheus --config.file "$monitor/prometheus.yml" --storage.tsdb.path "$monitor/prometheus" \
        --query.lookback-delta 30s --web.listen-address "$prometheus" &>"$monitor/prometheus.log" &
    scrapers=($!)
    victoria-metrics -promscrape.config "$monitor/consul.scrape.yml" -storageDataPath "$monitor/victoria-metrics" \
        -search.latencyOffset 5s -httpListenAddr "$victoria_metrics" &>"$monitor/victoria-metrics.log" &
    scrapers+=($!)
    # Old versions ignore this variable, but would refuse its option.
    rule_evalDelay=5s vmalert -envflag.enable -rule "$monitor/rules/consul.rules.yml" -httpListenAddr "$vmalert" \
        -datasource.url "http://$victoria_metrics" -notifier.url http://127.0.0.1:1 &>"$monitor/vmalert.log" &
}

list_firing() { # ADDRESS
    curl -fsS "$1/api/v1/alerts" |
        jq -r '[.data.alerts[]? | select(.state == "firing") | .labels.alertname // .name] | unique | join(" ")'
}

are_firing() { # ALERT...: exactly these, in alphabetical order
    local address found
    for address in "$prometheus" "$vmalert"; do
        found=$(list_firing "$address") || return
        [[ $found == "$*" ]] || { echo "$address fires [$found], and not [$*]" && return 1; }
    done
}

keep_firing() { # ALERT...: for longer than another alert would need to fire
    local end=$((SECONDS + 25))
    while ((SECONDS < end)); do
        are_firing "$@" || return
        sleep 2
    done
}

expect() { # ALERT...
    WITHIN=200 eventually keep_firing "$@"
    printf '%s\n' "$@" >>"$monitor/fired"
}

panel_has() { # TITLE CONDITION [QUERY NUMBER]: for dc1, in both databases. The condition is PromQL, such as "> 0".
    local query address
    query=$(jq -r --arg title "$1" ".panels[] | select(.title == \$title) | .targets[${3:-0}].expr" grafana/consul.json)
    query=${query//'$datacenter'/dc1}
    query=${query//'$__rate_interval'/1m}
    for address in "$prometheus" "$victoria_metrics"; do
        curl -fsS "$address/api/v1/query" --data-urlencode "query=($query) $2" | jq -e '.data.result != []' ||
            { echo "$address: the panel $1 has no value $2" && return 1; }
    done
}

shows() { eventually panel_has "$@"; }

list_followers() { printf '%s\n' "${servers[@]}" | grep -vx "$(leader web1)"; }

is_led_by() { [[ $(leader web1) == "$1" ]]; } # SERVER

elect_another_leader() {
    local next
    next=$(list_followers | tail -n 1)
    eventually api web1 "operator/raft/transfer-leader?id=$(on "$next" 'cat /opt/consul/node-id')" -X POST
    eventually is_led_by "$next"
    shows Leader "and on (node) up{node=\"$next\"}"
}

drop_packets() { # HOST MATCH
    on "$1" nft -f - <<<"table ip cut { chain in { type filter hook input priority 0; $2 drop; }; }"
}

take_backups() {
    for host in "${servers[@]}" other1; do eventually on "$host" 'systemctl start consul-backup'; done
}

# In dc2, because a new root in dc1 can break the peering. A leader reports the expiry at its election, and then hourly.
rotate_mesh_root() { # LIFETIME KEY-BITS
    api other1 connect/ca/configuration -X PUT -d "{\"Provider\": \"consul\", \"Config\": {\"RootCertTTL\": \"$1\",
        \"IntermediateCertTTL\": \"240h\", \"PrivateKeyType\": \"ec\", \"PrivateKeyBits\": $2}}"
    on other1 'systemctl restart consul'
}

renew_certificate() { # DAYS, of web1
    local path secrets=$HOME/secrets/dc1
    path=$(sed -n 's/^rpc_cert=//p' hosts/dc1/web1/install.conf)
    openssl req -new -key "$secrets/hosts/dc1/web1-key.pem" -subj /CN=client.dc1.consul -days "$1" \
        -CA "$secrets/ca.pem" -CAkey "$secrets/ca-key.pem" -out "$HOME/web1.pem"
    on web1 "cat >$path && systemctl restart consul" <"$HOME/web1.pem"
}

for host in "${servers[@]}" other1; do
    on "$host" 'mkdir -p /var/lib/prometheus/node-exporter'
    on "$host" 'systemd-run --quiet prometheus-node-exporter --collector.disable-defaults --collector.textfile' \
        '--collector.textfile.directory /var/lib/prometheus/node-exporter'
done
change 'first start'
take_backups
start_monitoring

title 'a healthy cluster'
shows Healthy '== 1'
shows 'Failure tolerance' '== 1'
shows Servers '== 3'
shows Clients '== 1'
shows Catalog '== 4'
for panel in 'New failures of members' 'Flapping members' 'Suspected members'; do shows "$panel" '== 0'; done
for panel in Memory 'Open files' CPU 'HTTP latency'; do shows "$panel" '> 0'; done
expect

title 'a client is cut off'
unplug web1
shows 'Suspected members' '> 0'
shows 'New failures of members' '== 1'
shows Clients '== 0'
WITHIN=30 eventually are_firing ConsulAgentDown
plug web1
eventually on web1 'consul join 10.0.0.1' # Just after the link is back, there can be no route yet.
shows 'Flapping members' '> 0' # It also tells the others that their peers have failed.

title 'single requests'
on server1 'dig +short -p 8600 @127.0.0.1 consul.service.consul' >"$output"
api server1 kv/single -X PUT -d x >"$output"
shows 'HTTP requests' '> 0 and on (method, path) consul_api_http_count{method="PUT", path=~"v1_kv.*"}'
for panel in 'DNS queries' Writes 'RPC requests'; do shows "$panel" '> 0'; done

title 'the followers are slow, and writes are rare'
mapfile -t followers < <(list_followers)
for host in "${followers[@]}"; do
    on "$host" 'cat >/root/stutter' <<'END'
import os, signal, sys, time
while True:  # The clock keeps both followers in step.
    time.sleep(1 - time.time() % 1)
    os.kill(int(sys.argv[1]), signal.SIGSTOP)
    time.sleep(0.9)
    os.kill(int(sys.argv[1]), signal.SIGCONT)
END
    on "$host" 'systemd-run --quiet --unit stutter python3 /root/stutter "$(pgrep -x consul)"'
done
current=$(leader web1)
while python3 -c 'import time; time.sleep(13.1 - time.time() % 1)'; do # just after the followers stop
    curl -so /dev/null -X PUT "$current:8500/v1/kv/slow"
done &
writer=$!
# Autopilot rightly calls such followers unhealthy, but not all the time.
api web1 operator/autopilot/configuration | jq '.LastContactThreshold = "3s"' >"$HOME/autopilot"
api web1 operator/autopilot/configuration -X PUT -d "$(<"$HOME/autopilot")" >"$output"
expect ConsulSlowCommit ConsulSlowLeaderContact
shows 'Commit time' '> 100'
shows 'Contact with the leader' '> 200'
kill $writer
for host in "${followers[@]}"; do on "$host" 'systemctl stop stutter && pkill -CONT -x consul'; done

title 'certificates and backups get old. One election is no flapping, and the former leader no longer counts as slow'
rotate_mesh_root 480h 384
elect_another_leader
shows Elections '> 0'
renew_certificate 3
on other1 'sed -i "/^consul_backup_last_success/s/[0-9]*$/$(date -d "4 hours ago" +%s)/" /var/lib/prometheus/*/*.prom'
expect ConsulBackupLate ConsulCertificateExpires ConsulMeshRootExpires
rotate_mesh_root 87600h 256
elect_another_leader
renew_certificate 300
take_backups
expect

title 'the node exporter of a follower is unreachable'
follower=$(list_followers | tail -n 1)
drop_packets "$follower" 'tcp dport 9100'
expect ConsulExporterDown
on "$follower" 'nft delete table ip cut'

title 'a follower gets no writes, and the peer is cut off'
current=$(leader web1)
follower=$(list_followers | tail -n 1)
drop_packets "$follower" 'tcp dport 8300'
drop_packets other1 'tcp sport 8503'
expect ConsulPeeringDown ConsulSlowLeaderContact # Autopilot of 1.22.7 trusts a server that it can't reach.
curl -sS -X PUT "$current:8500/v1/kv/many/[1-300]" >"$output"
expect ConsulNoFailureTolerance ConsulPeeringDown ConsulSlowLeaderContact ConsulUnhealthy
shows Healthy '== 0'
shows 'Failure tolerance' '== 0'
for host in "$follower" other1; do on "$host" 'nft delete table ip cut'; done
expect

title 'a third election'
elect_another_leader
expect ConsulLeaderFlaps

title 'the quorum is lost'
for host in $(list_followers); do on "$host" 'systemctl stop consul'; done
eventually fails error api web1 'catalog/nodes?consistent'
shows Servers '== 1'
for panel in Leader Healthy 'Failure tolerance'; do shows "$panel" '== 0'; done
shows 'RPC requests' '> 0' 1
expect ConsulAgentDown ConsulLeaderFlaps ConsulNoLeader

title 'the job is missing'
sed -i 's/replacement: "consul"$/&\n      - { source_labels: [job], regex: consul, action: drop }/' \
    "$monitor"/{prometheus,consul.scrape}.yml
kill -HUP "${scrapers[@]}"
expect ConsulLeaderFlaps ConsulScrapeJobMissing

title 'each alert has fired'
grep -oP 'alert: "\K\w+' prometheus/rules/consul.rules.yml | sort | diff - <(grep . "$monitor/fired" | sort -u)
