name: prod
consul: { version: 1.21.4 }
federation: peering
agent: { disable_update_check: true, addresses: { http: 0.0.0.0 } }
tls: {}
backup: { every: 1h }
prometheus: { address: 10.255.255.254, scrape_agents: true, scrape_interval: 5s, alerts: true, alertmanagers: [], dashboard: true }
lint: { ignore: { single-server: a small lab, known-bad-release: a lab, unmaintained-release: a lab } }
acl: false
datacenters:
  dc1:
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      hosts:
        web1: { address: 10.0.1.1 }
  dc2:
    servers:
      hosts:
        other1: { address: 10.2.0.1 }
