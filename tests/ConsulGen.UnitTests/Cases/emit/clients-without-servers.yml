# The servers aren't in the inventory, so no alert is about them, and the README takes over their secrets.
# snapshot: */consul.rules.yml */consul.rules.test.yml#-.name: README.md
consul: { version: 1.21.4 }
deploy: { vendor: true }
gossip: { key: { secret: key } }
secrets: { key: { env: GOSSIP_KEY } }
datacenters:
  eu:
    clients:
      agent: { retry_join: [consul.example.org], client_addr: 0.0.0.0 }
      hosts: { c1: { address: 10.0.1.1 } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
lint: { ignore: { api-without-acl: another topic } }
