consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: true
tls: true
acl: true
envoy: true
config_entries:
  - { kind: api-gateway, name: api, listeners: [{ name: db, port: 5434, protocol: tcp }] }
  - { kind: tcp-route, name: db, parents: [{ kind: api-gateway, name: api }], services: [{ name: db }] }
datacenters:
  dc1:
    servers:
      services: { api: { kind: api-gateway }, web: { port: 80, connect: { sidecar_service: {} } } }
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
      services: { db: { port: 5432, connect: { sidecar_service: {} } } }
      hosts: { db1: { address: 10.0.1.1 } }
