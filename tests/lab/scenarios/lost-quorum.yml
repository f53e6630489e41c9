# For LiveAlertTests.
consul: { version: 1.21.4 }
agent: { client_addr: 0.0.0.0, telemetry: { prometheus_retention_time: 5m } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
acl: false
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
