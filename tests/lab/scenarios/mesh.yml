# inventories/mesh.yml with one server, a gateway and Traefik. db1 gets its certificate from auto_encrypt.
consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: true
tls: true
acl: true
firewall: nftables
envoy: true
config_entries:
  - { kind: service-intentions, name: db, sources: [{ name: web, action: allow }, { name: traefik, action: allow }] }
datacenters:
  dc1:
    servers:
      apps: { traefik: { mesh: true } }
      services: { edge: { kind: mesh-gateway, port: 444 } }
      hosts:
        server1: { address: 10.0.0.1 }
    clients:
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
          tls: { clients: auto_encrypt }
          services:
            db:
              port: 5432
              tags: [traefik.enable=true, traefik.consulcatalog.connect=true, "traefik.http.routers.db.rule=Path(`/`)"]
              connect: { sidecar_service: {} }
