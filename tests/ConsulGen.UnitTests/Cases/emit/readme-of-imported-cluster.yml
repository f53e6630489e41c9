# The servers exist, but there are no secrets to collect. Two servers elect a leader, but tolerate no failure.
# snapshot: README.md */consul.rules.yml
consul: { version: 1.21.4 }
imported: true
agent: { client_addr: 0.0.0.0 }
datacenters: { dc1: { servers: { hosts: { "s[1:2]": { address: "10.0.0.[1:2]" } } } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
lint: { ignore: { even-server-count: shows its alerts, api-without-acl: there are no secrets } }
