consul: { version: 1.21.4 }
config_entries:
  - { kind: proxy-defaults, name: global, config: { protocol: http } }
  - { kind: service-defaults, name: tcp, protocol: tcp }
  - kind: service-router
    name: web
    routes:
      - { match: { http: { path_prefix: /a } }, destination: { service: search, request_timeout: 1m } }
      - { match: { http: { path_prefix: /b } }, destination: { service: both, request_timeout: 1m } }
      - { match: { http: { path_prefix: /c } }, destination: { request_timeout: 15s } }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { ports: { grpc: 8502 } }
      services:
        search: { port: 81, connect: { sidecar_service: {} } }
        exports: { port: 82, connect: { sidecar_service: { proxy: { config: { local_request_timeout_ms: 0 } } } } }
        both: { port: 83, connect: { sidecar_service: { proxy: { config: { local_request_timeout_ms: 60000 } } } } }
        not-called: { port: 84, connect: { sidecar_service: { proxy: { config: { local_request_timeout_ms: 0 } } } } }
        tcp: { port: 85, connect: { sidecar_service: { proxy: { config: { local_request_timeout_ms: 0 } } } } }
        web:
          port: 80
          connect:
            sidecar_service:
              proxy:
                upstreams:
                  - { destination_name: exports, local_bind_port: 9001 }
                  - { destination_name: both, local_bind_port: 9002 }
                  - { destination_name: tcp, local_bind_port: 9003 }
      hosts: { c1: { address: 10.0.1.1 } }
