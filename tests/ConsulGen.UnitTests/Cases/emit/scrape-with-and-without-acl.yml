# Only the clusters with ACLs have a token, so only their jobs have their names.
# snapshot: prometheus/consul.scrape.yml#credentials_file|targets:
consul: { version: 2.1.1 }
federation: none
agent: { client_addr: 0.0.0.0 }
datacenters:
  a: { acl: true, servers: { hosts: { a1: { address: 10.0.0.1 } } } }
  b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
  c: { acl: true, servers: { hosts: { c1: { address: 10.2.0.1 } } } }
prometheus: { scrape_agents: true, token_file: "/etc/prometheus/${datacenter}.token" }
lint: { ignore: { api-without-acl: the topic, single-server: a short snapshot } }
