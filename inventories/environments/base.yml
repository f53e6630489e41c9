# What staging and production share. Each of them adds its hosts, and overrides what differs.
# docs/generate/environments.md explains it.
consulgen: 1
consul: { version: 2.1.1 }
gossip: true
tls: true
acl: true
datacenters:
  dc1:
    servers:
      hosts_from: { group: consul }
    clients:
      groups:
        web:
          hosts_from: { group: web }
          services:
            web: { port: 80, checks: [{ http: "http://${address}/health", interval: 10s }] }
        db:
          hosts_from: { group: db }
          apps:
            patroni: { scope: main }
