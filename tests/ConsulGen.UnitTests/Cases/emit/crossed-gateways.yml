# Firewalls of gateways, sidecars and load balancers that have a WAN address, with calls between datacenters.
# snapshot: *.nft */wide/*-ufw
# checksums: hosts/* cluster/* README.md
name: crossed-gateways
consul: { version: 1.21.4 }
agent: { primary_datacenter: near, limits: { http_max_conns_per_client: 1600 } }
gossip: true
tls: { https: true }
acl: true
firewall: { tool: nftables, allow: { proxies: 172.20.0.0/22 } }
lint: { ignore: { single-server: a short snapshot } }
config_entries:
  - { kind: service-intentions, name: stock, sources: [{ name: shop, action: allow }] }
datacenters:
  near:
    servers:
      hosts: { near-s: { address: 10.30.0.11, wan_address: 192.0.2.21, agent: { client_addr: 0.0.0.0 } } }
    clients:
      envoy: true
      hosts:
        callee: { address: 10.30.1.31, services: { stock: { port: 8094, connect: { sidecar_service: {} } } } }
        border: { address: 10.30.1.32, services: { border: { kind: mesh-gateway, port: 8448 } } }
        # A range counts as two of the 15 ports that ufw takes in one rule.
        wide:
          address: 10.30.1.33
          firewall: { tool: ufw, allow: { proxies: null } }
          envoy: false
          agent: { ports: { grpc: 8502 }, addresses: { grpc: 127.0.0.1 } }
          services:
            chosen: { port: 8100, connect: { sidecar_service: {} } }
            app1: { port: 8101, connect: { sidecar_service: { port: 20002 } } }
            app2: { port: 8102, connect: { sidecar_service: { port: 20004 } } }
            app3: { port: 8103, connect: { sidecar_service: { port: 20006 } } }
            app4: { port: 8104, connect: { sidecar_service: { port: 20008 } } }
            app5: { port: 8105, connect: { sidecar_service: { port: 20010 } } }
            app6: { port: 8106, connect: { sidecar_service: { port: 20012 } } }
            app7: { port: 8107, connect: { sidecar_service: { port: 20014 } } }
            app8: { port: 8108, connect: { sidecar_service: { port: 20016 } } }
            app9: { port: 8109, connect: { sidecar_service: { port: 20018 } } }
            app10: { port: 8110, connect: { sidecar_service: { port: 20020 } } }
            app11: { port: 8111, connect: { sidecar_service: { port: 20022 } } }
            app12: { port: 8112, connect: { sidecar_service: { port: 20024 } } }
            app13: { port: 8113, connect: { sidecar_service: { port: 20026 } } }
    load_balancers:
      listeners: { servers: [https] }
      hosts: { near-lb: { address: 10.30.2.41, wan_address: 192.0.2.51, firewall: { allow: { proxies: null } } } }
  far:
    port_offset: 70
    servers: { hosts: { far-s: { address: 10.31.0.61, wan_address: 198.51.100.71 } } }
    clients:
      envoy: true
      hosts:
        caller:
          address: 10.31.1.81
          wan_address: 198.51.100.91
          services:
            shop:
              port: 8095
              connect:
                sidecar_service:
                  proxy:
                    upstreams:
                      - destination_name: stock
                        datacenter: near
                        local_bind_port: 9191
                        mesh_gateway: { mode: remote }
