consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: true
tls: true
acl: true
firewall: { tool: nftables, allow: { proxies: [10.9.0.0/16] } }
envoy: true
config_entries:
  - { kind: ingress-gateway, name: in, listeners: [{ port: 5433, protocol: tcp, services: [{ name: db }] }] }
  - { kind: terminating-gateway, name: out, services: [{ name: ext }] }
  - kind: api-gateway
    name: api
    listeners: [{ name: used, port: 5434, protocol: tcp }, { name: unused, port: 5435, protocol: tcp }]
  - kind: tcp-route
    name: db
    parents: [{ kind: api-gateway, name: api, SectionName: used }]
    services: [{ name: db }]
datacenters:
  dc1:
    servers:
      services: { api: { kind: api-gateway }, ext: { port: 443 } }
      hosts: { server1: { address: 10.0.0.1 } }
    clients:
      hosts:
        db1:
          address: 10.0.1.1
          services:
            db:
              port: 5432
              connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: ext, local_bind_port: 9191 }] } } }
        gw1:
          address: 10.0.3.1
          services: { in: { kind: ingress-gateway }, out: { kind: terminating-gateway, port: 8444 } }
