# Prometheus shows nothing for a series that it has not heard of for five minutes.
consul: { version: "1.18" }
agent: { client_addr: 0.0.0.0, telemetry: { prometheus_retention_time: 1h } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], scrape_interval: 10m }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
