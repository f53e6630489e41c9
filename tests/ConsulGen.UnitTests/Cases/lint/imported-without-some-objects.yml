# The cluster keeps the proxy-defaults, the policy and the intention that were deleted from this inventory.
consulgen: 1
imported: true
consul: { version: 2.1.0 }
acl:
  enabled: true
  roles: { team: { policies: [billing] } }
config_entries:
  - { kind: service-router, name: web, routes: [{ match: { http: { path_prefix: /a } }, destination: { service: a } }] }
  - { kind: service-intentions, name: "*", sources: [{ name: "*", action: deny }] }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { ports: { grpc: 8502 } }
      services:
        web: { port: 80, connect: { sidecar_service: {} } }
        shop:
          port: 81
          connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: web, local_bind_port: 9000 }] } } }
      hosts: { c1: { address: 10.0.1.1 } }
