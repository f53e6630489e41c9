# The port for peers must listen on the server's own address, unless `client_addr` covers it.
# Only `b` tolerates a failure and only `c` has backups, so their alerts must not use the first datacenter.
# snapshot: */consul.hcl */consul.rules.yml */consul.rules.test.yml#name:."Consul(Peering|NoFailure|Backup)
# snapshot: */consul.scrape.yml#targets:
consul: { version: 2.0.2 }
federation: peering
datacenters:
  a: { servers: { hosts: { a1: { address: a1.example.org, agent: { bind_addr: 10.0.0.1, client_addr: 10.0.0.1 } } } } }
  b:
    servers:
      hosts:
        b1: { address: 10.1.0.1, agent: { client_addr: "127.0.0.1 10.1.0.1" } }
        b2: { address: 10.1.0.2, agent: { client_addr: 0.0.0.0 } }
        b3: { address: 10.1.0.3, agent: { client_addr: "::" } }
  c:
    servers:
      backup: true
      hosts: { c1: { address: 10.2.0.1, agent: { client_addr: 10.2.9.1 } } }
prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], scrape_interval: 30s }
lint: { ignore: { single-server: a short snapshot, api-without-acl: another topic, alert-without-metric: 2.0.2 has no Raft metrics } }
