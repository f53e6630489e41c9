# Each released version must accept this inventory.
consulgen: 1
name: prod
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul, disable_update_check: true }
gossip: true
tls: false
acl: true
firewall: { tool: nftables }
kv: { app/color: blue }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
datacenters:
  dc1:
    servers:
      agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
      hosts:
        server1: { address: 10.0.0.1 }
        server2: { address: 10.0.0.2 }
        server3: { address: 10.0.0.3 }
    clients:
      services:
        web: { port: 80, checks: [{ http: "http://${address}/", interval: 1s }] }
      hosts:
        web1: { address: 10.0.1.1 }
    load_balancers:
      software: haproxy
      vip: 10.0.0.100
      agent: { ports: { http: 8500 } }
      listeners: { servers: [http] }
      hosts:
        lb1: { address: 10.0.0.11 }
        lb2: { address: 10.0.0.12 }
