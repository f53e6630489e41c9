consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true, primary_datacenter: dc1 }
gossip: false
tls: false
acl: true
kv:
  app/database: db.service.consul
  app/empty: ""
  app/counter: { value: 1, once: true }
prepared_queries:
  db: { service: db, only_passing: true, failover: { datacenters: [dc2] }, dns: { ttl: 1s } }
datacenters:
  dc1:
    services: { db: { port: 5432, checks: [{ tcp: "127.0.0.1:5432", interval: 1s }] } }
    servers: { hosts: { near: { address: 10.0.0.1 } } }
  dc2:
    kv: { app/far: yes }
    services: { db: { port: 5432 } }
    servers: { hosts: { far: { address: 10.2.0.1 } } }
