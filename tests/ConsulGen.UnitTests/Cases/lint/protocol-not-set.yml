# Where no entry says what api speaks, it speaks tcp, which is not routed.
consul: { version: 1.18.2 }
config_entries:
  - { kind: service-defaults, name: web, protocol: http }
  - { kind: service-router, name: web, routes: [{ match: { http: { path_prefix: /v2 } } }] }
  - { kind: service-router, name: api, routes: [{ match: { http: { path_prefix: /v2 } } }] }
datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
