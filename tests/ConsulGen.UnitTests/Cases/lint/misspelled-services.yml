# All unknown names are similar to known ones, except for those that redirect or lead elsewhere.
consulgen: 1
consul: { version: 1.18.2 }
config_entries:
  - { kind: proxy-defaults, name: global, config: { protocol: http } }
  - { kind: service-intentions, name: paymant, sources: [{ name: "*", action: deny }, { name: shopp, action: allow }] }
  - { kind: service-resolver, name: old-shop, redirect: { service: front } }
  - { kind: service-resolver, name: payment, redirect: { service: invoices, peer: other } }
  - { kind: service-router, name: front, routes: [{ match: { http: { path_prefix: /old } }, destination: { service: old-shop } }, { destination: { service: fornt } }] }
  - { kind: ingress-gateway, name: ingress, listeners: [{ port: 8080, protocol: http, services: [{ name: "*" }] }] }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { ports: { grpc: 8502 } }
      services:
        payment: { port: 80, connect: { sidecar_service: {} } }
        shop0: { port: 81, connect: { sidecar_service: {} } }
        shop: { port: 82, connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: PAYMENT, local_bind_port: 9191 }] } } } }
        front: { port: 83, connect: { sidecar_service: {} } }
      hosts: { c1: { address: 10.0.1.1 } }
