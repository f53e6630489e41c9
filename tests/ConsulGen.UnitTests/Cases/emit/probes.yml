# What is asked from outside: HTTP and TCP checks of services, machines without an agent too, but nothing of an agent's own machine.
# snapshot: cluster/* */c1/*/service-* */consul.scrape.yml
consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      services:
        web:
          port: 80
          checks: [{ http: "http://${address}/health?full=1", interval: 10s }, { http: "http://127.0.0.1:81/", interval: 10s }]
        db: { port: 5432, checks: [{ tcp: "${address}:5432", interval: 10s }, { ttl: 30s }] }
      hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } }
    external_services:
      nas1: { address: 10.0.3.1, registered_by: c1, services: { nfs: { port: 2049, checks: [{ tcp: "${address}:2049", interval: 10s }] } } }
prometheus: { blackbox: "[fd00::9]:9115" }
