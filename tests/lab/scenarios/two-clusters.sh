# shellcheck shell=bash source=common.sh disable=SC2016 # hosts and jq expand their own variables
# One Prometheus watches prod and staging, whose datacenters and nodes have the same names, and Alertmanager posts the
# alerts to a receiver. It needs two-clusters.yml, and artifacts/monitoring/bin on PATH: see .ci/install-monitoring.
#
# Debian sid's Prometheus is set up by the commands of docs/generate/prometheus.md. It lacks Consul's discovery, so
# conda-forge's runs the jobs that need it. The rules wait 15 seconds instead of minutes.
. "${BASH_SOURCE[0]%/*}/common.sh"
docs=$(realpath "${BASH_SOURCE[0]%/*}/../../../docs")
monitor=10.0.9.1
team=$HOME/team
received=$HOME/received

apply_inventory() { # NAME
    succeeds consulgen apply "$1.yml" --yes --new-cluster \
        -- -i "$HOME/$1.ini" -e consulgen_mirror=http://127.0.0.1:8099 </dev/null
    never_says lookup-finds-nothing
}

print_step() { # NUMBER: the commands of that step in the guide, in its block or after "Run"
    sed -n '/^## Set up Prometheus/,/^### /p' "$docs/generate/prometheus.md" | awk -v step="$1." '
        /^[0-9]\. / { is_in_step = $1 == step }
        /^   ```/ { is_in_block = !is_in_block; next }
        is_in_step && is_in_block
        is_in_step && $2 == "Run" { split($0, parts, "`"); print parts[2] }'
}

follow_guide() { # NAME STEP...
    local step
    for step in "${@:2}"; do print_step "$step"; done | sed "s/prod/$1/g" >"$HOME/commands"
    succeeds bash -eo pipefail "$HOME/commands" </dev/null
}

# As Debian's packages install them, with their units and their default configuration.
install_monitoring() {
    local package_root program
    package_root=$(realpath "$(command -v sid-prometheus)")
    package_root=${package_root%/usr/bin/*}
    add_host monitor $monitor
    on monitor 'useradd --system prometheus && install -d -o prometheus /var/lib/prometheus && rm -rf /etc/prometheus'
    (cd "$package_root" && tar -c {etc,etc/default,usr/bin,usr/share,usr/lib/systemd/system}/prom*) |
        on monitor 'tar -x -C /'
    on monitor 'cat >/etc/prometheus/alertmanager.yml' <<'END'
route: { receiver: hook, group_by: ["..."], group_wait: 1s, group_interval: 2s }
receivers: [{ name: hook, webhook_configs: [{ url: "http://10.255.255.254:9999/" }] }]
END
    on monitor 'echo ARGS=--cluster.listen-address= >/etc/default/prometheus-alertmanager && systemctl daemon-reload'
    for program in prometheus prometheus-alertmanager prometheus-blackbox-exporter; do
        on monitor "systemctl start $program"
    done
    on monitor 'install -m 755 /dev/stdin /usr/local/bin/conda-prometheus' <"$(command -v conda-prometheus)"
}

start_receiver() {
    touch "$received"
    python3 - "$received" <<'END' &
import http.server, json, sys

class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with open(sys.argv[1], "a") as log:
            log.writelines(json.dumps(alert) + "\n" for alert in message["alerts"])
        self.send_response(200)
        self.end_headers()

    def log_message(self, *arguments):
        pass

http.server.HTTPServer(("10.255.255.254", 9999), Receiver).serve_forever()
END
}

shorten_times() { on monitor "sed -i 's/for: .*/for: 15s/' $1"; } # FILES

# Writes the configuration of a Prometheus that lacks scrape_config_files, with the jobs of both inventories. It gets
# only the rule for exporters, because the other Prometheus already sends the other alerts.
join_files() { # DIRECTORY
    mkdir -p "$1/rules"
    python3 - "$1" "$HOME"/jobs/{prod,staging}/prometheus <<'END'
import pathlib, sys, yaml

joined, *bundles = map(pathlib.Path, sys.argv[1:])
config = yaml.safe_load((bundles[0] / "prometheus.yml").read_text())
config["scrape_configs"] = []
for number, bundle in enumerate(bundles):
    config["scrape_configs"] += yaml.safe_load((bundle / "consul.scrape.yml").read_text())["scrape_configs"]
    [group] = yaml.safe_load((bundle / "rules/consul.rules.yml").read_text())["groups"]
    group["rules"] = [rule for rule in group["rules"] if rule["alert"] == "ConsulExporterDown"]
    (joined / f"rules/consul-{number}.rules.yml").write_text(yaml.safe_dump({"groups": [group]}))
(joined / "prometheus.yml").write_text(yaml.safe_dump(config))
END
}

# Keeps the bundles for conda-forge's Prometheus, and builds others for Debian's.
remove_jobs() {
    local name
    cp -r output "$HOME/jobs"
    for name in prod staging; do
        sed -i '/^  jobs:/,/^lint:/ { /^lint:/!d }' "$name.yml"
        succeeds consulgen build "$name.yml"
    done
}

start_discovery() {
    join_files "$HOME/joined"
    cp "$HOME/jobs/prod/prometheus/consul.scrape.yml" "$HOME/joined"
    tar -c -C "$HOME/joined" . | on monitor 'mkdir /srv/jobs && tar -x -C /srv/jobs'
    shorten_times '/srv/jobs/rules/*.yml'
    on monitor 'systemd-run --quiet conda-prometheus --config.file /srv/jobs/prometheus.yml' \
        '--storage.tsdb.path /srv/jobs/data --web.listen-address :9091'
}

has_value() { # PORT QUERY VALUE
    local found
    found=$(curl -fsS "$monitor:$1/api/v1/query" --data-urlencode "query=$2" | jq -r '.data.result[0].value[1]')
    [[ $found != "$3" ]] || return 0
    on monitor 'journalctl --lines 20'
    echo "$2 is $found, and not $3"
    return 1
}

panel_is() { # CLUSTER TITLE VALUE
    local query
    query=$(jq -r --arg title "$2" '.panels[] | select(.title == $title) | .targets[0].expr' \
        "output/$1/grafana/consul.json")
    has_value 9090 "${query//'$datacenter'/dc1}" "$3"
}

# Prints the labels, the interval and the timeout of each target of prod. vmagent has the last two only as labels.
list_targets() { # PORT
    curl -fsS "$monitor:$1/api/v1/targets?state=active" | jq -cS '.data.activeTargets[]
        | select(.labels.consul_cluster == "prod" and .health == "up")
        | [.labels, .scrapeUrl, .discoveredLabels.__scrape_interval__, .discoveredLabels.__scrape_timeout__]' | sort -u
}

vmagent_agrees() {
    list_targets 9091 >"$HOME/targets"
    [[ $(grep -c '"5s","5s"]$' "$HOME/targets") == 6 ]] && list_targets 8429 | diff "$HOME/targets" -
}

are_firing() { # "CLUSTER ALERT"...: at the receiver, exactly these, in alphabetical order
    local found expected
    expected=$(printf '%s\n' "$@")
    found=$(jq -rs 'group_by(.fingerprint)[] | last | select(.status == "firing") | .labels
        | "\(.consul_cluster) \(.alertname)"' "$received" | sort -u)
    [[ $found == "$expected" ]] || { echo "the receiver has [$found], and not [$expected]" && return 1; }
}

expect() { WITHIN=180 eventually are_firing "$@"; }

start_exporter() { # HOST
    on "$1" 'systemd-run --quiet --unit exporter prometheus-node-exporter --collector.disable-defaults'
}

title 'two clusters'
mkdir "$team" && cd "$team"
cp "$INVENTORY" prod.yml
sed -e 's/^name: .*/name: staging/' -e 's/alertmanagers:.*/alertmanagers: []/' \
    -e 's/ignore: {/& single-server: a small lab,/' \
    -e 's/10\.0\.1\.1/10.5.1.1/' -e 's/"server\[1:3\]".*/server1: { address: 10.5.0.1 }/' prod.yml >staging.yml
cp "$HOME/hosts.ini" "$HOME/prod.ini"
sed '/ansible_host=/d' "$HOME/hosts.ini" >"$HOME/staging.ini"
printf '%s\n' 'server1 ansible_host=10.5.0.1' 'web1 ansible_host=10.5.1.1' >>"$HOME/staging.ini"
add_host staging-server1 10.5.0.1
add_host staging-web1 10.5.1.1
on web1 'systemctl disable --now services' # It answers on the exporter's port.
start_exporter web1
start_exporter staging-web1
serve_downloads
apply_inventory prod
apply_inventory staging

title 'the guide'
remove_jobs
start_receiver
install_monitoring
follow_guide prod 2 3 4
follow_guide staging 2 4
succeeds on monitor 'promtool check config /etc/prometheus/prometheus.yml'
says consul-prod.rules.yml consul-staging.rules.yml
eventually has_value 9090 'sum(up{consul_cluster="prod"})' 5
eventually has_value 9090 'sum(up{consul_cluster="staging"})' 3
eventually has_value 9090 'count(up{consul_cluster!=""})' 8
for name in prod staging; do eventually panel_is "$name" Healthy 1; done
shorten_times '/etc/prometheus/rules/*.yml'
follow_guide prod 4

title 'the jobs'
start_discovery
for name in prod staging; do
    eventually has_value 9091 "up{consul_cluster=\"$name\", job=\"node\", node=\"web1\", team=\"bigdata\"}" 1
done
on monitor 'systemd-run --quiet --unit vmagent vmagent -promscrape.config /srv/jobs/consul.scrape.yml' \
    '-remoteWrite.url http://127.0.0.1:1/ -remoteWrite.tmpDataPath /srv/vmagent -httpListenAddr :8429'
eventually vmagent_agrees
on monitor 'systemctl stop vmagent'
sleep 25 # longer than an alert needs
[[ ! -s $received ]]

title 'an exporter stops'
on web1 'systemctl stop exporter'
expect 'prod ConsulExporterDown' 'prod ConsulProbeFailed'
start_exporter web1
expect

title 'a client crashes'
crash web1
expect 'prod ConsulAgentDown' 'prod ConsulExporterDown' 'prod ConsulProbeFailed'
start web1
start_exporter web1
expect

title 'the quorum is lost'
for host in server2 server3; do on "$host" 'systemctl stop consul'; done
expect 'prod ConsulAgentDown' 'prod ConsulNoLeader'
panel_is prod Healthy 0
panel_is prod Servers 1
panel_is staging Healthy 1
for host in server2 server3; do on "$host" 'systemctl start consul'; done
expect

title 'staging has sent nothing, until it fails too'
[[ $(jq -r .labels.consul_cluster "$received" | sort -u) == prod ]]
on staging-server1 'systemctl stop consul'
on monitor 'systemctl stop prometheus-blackbox-exporter'
expect 'prod ConsulBlackboxExporterDown' 'staging ConsulAgentDown' 'staging ConsulBlackboxExporterDown' \
    'staging ConsulNoLeader'
jq -r '[.status, .annotations.summary] | @tsv' "$received"
title 'done'
