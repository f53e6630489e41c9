# yaml-language-server: $schema=../schemas/inventory.schema.json
# web calls db through the service mesh. docs/integrations/mesh.md explains it.
consulgen: 1
name: mesh
consul: { version: 2.1.1 }
agent: { data_dir: /opt/consul }
gossip: true
tls: true
acl: true
firewall: nftables
config_entries:
  - { kind: service-intentions, name: db, sources: [{ name: web, action: allow }] }
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    servers:
      hosts:
        "server[1:3]": { address: "10.0.0.[1:3]" }
    clients:
      envoy: true
      hosts:
        web1:
          address: 10.0.1.1
          services:
            web:
              port: 8080
              connect:
                sidecar_service:
                  proxy: { upstreams: [{ destination_name: db, local_bind_port: 9191 }] }
        db1:
          address: 10.0.2.1
          services:
            db: { port: 5432, connect: { sidecar_service: {} } }
