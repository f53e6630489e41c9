# A job's name is text for PromQL, also with characters that end a string there.
# snapshot: */consul.scrape.yml#a\\"b */rules/*.yml#a\\+"b
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, telemetry: { prometheus_retention_time: 60s } }
services: { web: { port: 80, tags: [metrics] } }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], jobs: { 'a"b\c': { tags: [metrics] } } }
lint: { ignore: { api-without-acl: not what this case is about } }
