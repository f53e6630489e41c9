# shellcheck shell=bash source=common.sh
# Features work with their defaults, and open nothing to a caller without a token. It starts with defaults.yml, and
# needs Node.js and Prometheus.
. "${BASH_SOURCE[0]%/*}/common.sh"

request() { curl -sS -m 20 --cacert "$HOME/secrets/ca.pem" "$@"; }
is_passing() { api web1 health/checks/shop | jq -e '.[0].Status == "passing"'; }
are_scraped() { curl -fsS 127.0.0.1:9090/api/v1/targets | jq -e '[.data.activeTargets[].health] == ["up", "up"]'; }

change 'first start'

title 'Node.js runs as a check, and the watch gets its instance'
eventually is_passing
eventually on web1 'grep -q 10.0.1.1 /opt/consul/watched'

title 'a caller without a token gets nothing'
for address in 10.0.0.1 10.0.1.1; do
    fails 'curl: (7)' request "http://$address:8500/v1/status/leader"
    [[ $(request "https://$address:8501/v1/catalog/service/shop") == '[]' ]]
    request -X PUT "https://$address:8501/v1/kv/a" | grep -q 'Permission denied'
done

title 'Prometheus scrapes both agents'
cp -r prometheus "$HOME/monitor"
show_secret prometheus >"$HOME/monitor/consul.token"
show_secret ca.pem >"$HOME/monitor/consul-ca.pem"
sed -i 's|"[^"]*consul-prod/|"|' "$HOME/monitor/prometheus.yml"
prometheus --config.file "$HOME/monitor/prometheus.yml" --storage.tsdb.path "$HOME/monitor/data" \
    --web.listen-address 127.0.0.1:9090 &>"$output" &
eventually are_scraped
title 'done'
