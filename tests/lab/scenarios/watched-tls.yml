# For LiveMonitoringTests.
name: tls
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, client_addr: "127.0.0.1 ${address}", performance: { raft_multiplier: 1 } }
acl: false
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
    clients: { hosts: { c1: { address: 10.0.1.1 } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
