# For LiveMonitoringTests.
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, performance: { raft_multiplier: 1 } }
backup: { every: 1h }
acl: false
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
