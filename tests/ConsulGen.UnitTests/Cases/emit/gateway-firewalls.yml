# Firewalls of gateways, sidecars and load balancers that have a WAN address, with calls between datacenters.
# snapshot rules: */near/*.nft#elements|dport */far-s/*.nft#elements|dport */caller/*.nft#elements|dport
# snapshot rules: */far-border/*.nft#elements|dport */wide/*-ufw */near-lb/*/nftables.service.d/*
# snapshot proxies: */callee/secrets.json */callee/install.conf#^(proxy|secret|secret_file)=
# snapshot proxies: */asked/install.conf#^proxy= cluster/far/queries.json */acl.json#"(far.asked|near.callee)\.
# snapshot proxies: */app-envoy-shop-caller* */app-envoy-shop-asked*
# snapshot readme: README.md#^##.Members !README.md#^flowchart README.md#group\.|clients.near\[|wan.far\[
# snapshot readme: README.md#ungrouped
consul: { version: 1.21.4 }
agent: { primary_datacenter: near, limits: { http_max_conns_per_client: 1600 } }
gossip: true
tls: { https: true }
acl: true
firewall: { tool: nftables, allow: { proxies: 172.20.0.0/22 } }
lint: { ignore: { single-server: a short snapshot, server-without-zone: another topic } }
secrets: { own: { file: "/etc/tokens/${node_name}.token" } }
prepared_queries: { asked: { service: stock, connect: true, failover: { datacenters: [near] } } }
# Each of these ways leads one host of far to near, except that of `homebody`.
config_entries:
  - { kind: proxy-defaults, name: global, config: { protocol: http } }
  - { kind: service-intentions, name: "*", sources: [{ name: "*", action: allow }] }
  - { kind: service-resolver, name: redirected, redirect: { service: stock, datacenter: near } }
  - { kind: service-resolver, name: renamed, redirect: { service: redirected } }
  - { kind: service-resolver, name: failing, failover: { "*": { service: stock, datacenters: [near] } } }
  - kind: service-resolver
    name: parted
    default_subset: red
    subsets: { red: { only_passing: true }, blue: { only_passing: false } }
    failover: { red: { service: stock, datacenters: [near] } }
  - { kind: service-resolver, name: homebody, redirect: { service: shop } }
  - { kind: service-splitter, name: split, splits: [{ weight: 60, service: shop }, { weight: 40, service: renamed }] }
  - kind: service-router
    name: routed
    routes: [{ match: { http: { path_prefix: /stock } }, destination: { service: split } }]
datacenters:
  near:
    servers:
      hosts: { near-s: { address: 10.30.0.11, wan_address: 192.0.2.21, agent: { client_addr: 0.0.0.0 } } }
    clients:
      envoy: true
      hosts:
        callee:
          address: 10.30.1.31
          zone: cellar
          services:
            stock:
              port: 8094
              token: { secret: own }
              tags: ["${zone}"]
              connect: { sidecar_service: { port: 20094, address: 10.30.3.31, proxy: { config: { bind_port: 1024 } } } }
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
        far-border: { address: 10.31.1.79, services: { border: { kind: mesh-gateway, port: 8449 } } }
      groups:
        callers:
          services:
            shop:
              port: 8095
              connect:
                sidecar_service:
                  proxy:
                    upstreams:
                      - { destination_name: "${node_name}", destination_type: "${vars.type}", local_bind_port: 9191 }
          vars: { type: service }
          hosts:
            redirected: { address: 10.31.2.10 }
            failing: { address: 10.31.2.12 }
            parted: { address: 10.31.2.14 }
            homebody: { address: 10.31.2.16 }
            split: { address: 10.31.2.18 }
            routed: { address: 10.31.2.20 }
            asked: { address: 10.31.2.22, vars: { type: prepared_query } }
