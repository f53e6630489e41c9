# Names that Consul rejects or changes, keys without a clear value, and queries that find nothing.
consul: { version: 1.21.4 }
vars: { list: [a] }
kv:
  fine/folder/: ""
  consulgen/mine: a
  /first: a
  a//b: a
  a/../b: a
  "last space ": a
  ${datacenter}/a: a
  app/db-password: harmless
  neither: { once: true }
  both: { value: a, file: a.txt }
  list: "${vars.list}"
  hidden: { secret: token }
prepared_queries:
  Web: { service: web }
  empty: { service: "" }
  far: { service: db, failover: { datacenters: [dc2, dc22] } }
  only-far: { service: db }
  nowhere: { service: cache, dns: { ttl: 10 seconds } }
datacenters:
  dc1:
    agent: { primary_datacenter: dc1 }
    prepared_queries: { local: { service: db } }
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
  dc2:
    agent: { primary_datacenter: dc1 }
    services: { db: { port: 5432 } }
    servers: { hosts: { "t[1:3]": { address: "10.2.0.[1:3]" } } }
