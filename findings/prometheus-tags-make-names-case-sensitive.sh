#!/bin/sh
# Prometheus 2.34: `services: [WEB]` in consul_sd_configs finds the service "web", but no longer once you add `tags`.
#
# Without tags, Prometheus asks Consul for each name, and Consul ignores case. With tags, Prometheus reads the list of
# all services, and compares their names itself, exactly. It logs nothing.
#
# This affects you if a job spells a service in another case than its registration. Adding a tag that each instance has
# then removes all targets.
#
# Write each name as the service registers it.
#
# Needs micromamba, curl, jq, and the ports 18300 to 19090 on 127.0.0.1.
set -eu
dir=$(mktemp -d)
agent='' prometheus=''
trap '[ -z "$agent" ] || kill -9 "$agent"; [ -z "$prometheus" ] || kill -9 "$prometheus"; rm -rf "$dir"' EXIT
cd "$dir"

micromamba create -q -y -p "$dir/env" -c conda-forge prometheus=2.34.0 consul=1.7.3 > install.log 2>&1 ||
    { cat install.log; exit 1; }
export PATH="$dir/env/bin:$PATH"
consul agent -dev -hcl 'disable_update_check = true
    ports { server = 18300 serf_lan = 18301 serf_wan = -1 http = 18500 grpc = -1 dns = -1 }
    service { name = "web" port = 18501 tags = ["metrics"] }' > agent.log 2>&1 &
agent=$!
for _ in $(seq 60); do ! curl -s 127.0.0.1:18500/v1/catalog/services | grep -q web || break; sleep 1; done

cat > prometheus.yml << 'END'
scrape_configs:
  - { job_name: capitals, consul_sd_configs: [{ server: "127.0.0.1:18500", services: [WEB] }] }
  - { job_name: capitals-and-tag, consul_sd_configs: [{ server: "127.0.0.1:18500", services: [WEB], tags: [metrics] }] }
  - { job_name: exact-and-tag, consul_sd_configs: [{ server: "127.0.0.1:18500", services: [web], tags: [metrics] }] }
END
prometheus --web.listen-address=127.0.0.1:19090 > prometheus.log 2>&1 &
prometheus=$!

list_jobs() {
    curl -s 127.0.0.1:19090/api/v1/targets | jq -r '[.data.activeTargets[].scrapePool] | sort | join(" ")' 2> /dev/null
}
for _ in $(seq 60); do ! list_jobs | grep -q exact-and-tag || break; sleep 1; done
# Prometheus passes on new targets every five seconds.
sleep 11
jobs=$(list_jobs)
echo 'expected: targets for capitals capitals-and-tag exact-and-tag'
echo "actual:   targets for $jobs"
[ "$jobs" = 'capitals exact-and-tag' ]
