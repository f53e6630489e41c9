# Each job repeats the defaults in `global`. The shared file lacks them, so they don't apply to other inventories.
# snapshot: prometheus/*.shared.yml prometheus/consul.scrape.yml
consul: { version: 2.1.0 }
acl: true
agent: { client_addr: 0.0.0.0 }
prometheus:
  scrape_agents: true
  global: { sample_limit: 5000, scrape_interval: 20s, scrape_timeout: 15s, external_labels: { region: eu } }
datacenters:
  dc1:
    servers:
      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
