# The longest prefix decides: what the alerts read comes from dc3, and from clients it is not needed.
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
agent: { client_addr: 0.0.0.0 }
datacenters:
  dc1: { servers: { agent: { telemetry: { metrics_prefix: acme } }, hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } } }
  dc2: { servers: { agent: { telemetry: { prefix_filter: ["-consul.raft", "+consul.raft.commitTime"] } }, hosts: { "b[1:3]": { address: "10.1.0.[1:3]" } } } }
  dc3:
    servers: { agent: { telemetry: { filter_default: false, prefix_filter: ["+consul.raft", "+consul.autopilot", "-consul.raft.apply"] } }, hosts: { "c[1:3]": { address: "10.2.0.[1:3]" } } }
    clients: { agent: { telemetry: { filter_default: false } }, hosts: { c4: { address: 10.2.0.4 } } }
  dc4: { servers: { agent: { telemetry: { filter_default: false } }, hosts: { "d[1:3]": { address: "10.3.0.[1:3]" } } } }
lint: { ignore: { implicit-primary-datacenter: of no matter here } }
