consulgen: 1
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: ["10.0.9.1:9093"] }
gossip: true
tls: true
acl: true
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
