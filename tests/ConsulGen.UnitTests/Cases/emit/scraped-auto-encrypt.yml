# The service mesh CA signs the certificates of these clients, so Prometheus needs its roots.
# snapshot: prometheus/README.md
consul: { version: 1.21.4 }
gossip: true
tls: { https: true, clients: auto_encrypt }
acl: true
prometheus: { scrape_agents: true }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients: { hosts: { c1: { address: 10.0.1.1 } } }
