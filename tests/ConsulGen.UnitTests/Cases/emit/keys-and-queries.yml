# A datacenter inherits, changes and removes keys and queries. Values keep their spelling.
# snapshot: cluster/*
consul: { version: 1.21.4 }
lint: { ignore: { lookup-finds-nothing: no instance is needed here, single-server: a short snapshot } }
agent: { primary_datacenter: dc1 }
vars: { zone: first }
kv:
  app/version: 1.20
  app/zone: "${vars.zone}"
  app/template: "$${HOME}\nsecond \"line\"\n"
  app/counter: { value: 0, once: true }
prepared_queries:
  db:
    service: consul
    only_passing: true
    node_meta: { rack_id: a }
    failover: { nearest_n: 1, datacenters: [dc2] }
    dns: { ttl: 10s }
datacenters:
  dc1:
    servers: { hosts: { s1: { address: 10.0.0.1 } } }
  dc2:
    vars: { zone: second }
    kv: { app/counter: null, app/template: null, app/far: true }
    prepared_queries: null
    servers: { hosts: { s2: { address: 10.2.0.1 } } }
