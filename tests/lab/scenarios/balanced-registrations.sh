# shellcheck shell=bash source=common.sh
# The guide's commands register and deregister through nginx and haproxy. It starts with inventories/ha-lb.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
guide=${BASH_SOURCE[0]%/*}/../../../docs/integrations/self-registration.md
mapfile -t commands < <(print_block sh 1)

cat >"$HOME/service.json" <<'JSON'
{
  "ID": "exporter-1", "Name": "exporter", "Tags": ["node-exporter"], "Address": "172.16.0.1", "Port": 9100,
  "Meta": { "team": "bigdata" }, "EnableTagOverride": false, "Weights": { "Passing": 10, "Warning": 1 },
  "Check": { "HTTP": "http://172.16.0.1:9100/metrics", "Interval": "10s" }
}
JSON

has_instances() { [[ $(sh -c "${commands[1]}" | jq length) == "$1" ]]; }

register_and_deregister() {
    local round
    cd "$HOME"
    for round in {1..20}; do
        sh -c "${commands[0]}"
        # With round robin and two agents, one request in between would lead back to the first agent.
        if ((round % 2)); then eventually has_instances 1; fi
        sh -c "${commands[2]}"
        eventually has_instances 0
    done
    echo "$round of 20 rounds have succeeded"
}

change nginx
register_and_deregister
change haproxy 's/^    load_balancers:/&\n      software: haproxy/'
on lb1 'ss -Hltnp sport = 8500 | grep -q haproxy'
register_and_deregister
